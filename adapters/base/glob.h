/* adapters/base/glob.h — patterns for the names of files. */
#ifndef COALMINE_BASE_GLOB_H
#define COALMINE_BASE_GLOB_H

#include <stdbool.h>

/*
 * Does `path` match the pattern? `*` and `?` stop at slashes, and `**` does not. A pattern without
 * a slash is also tried against the last part of the path.
 */
bool glob_matches(const char *pattern, const char *path);

#endif
