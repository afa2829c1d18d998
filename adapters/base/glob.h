/* adapters/base/glob.h — patterns for the names of files. */
#ifndef COALMINE_BASE_GLOB_H
#define COALMINE_BASE_GLOB_H

#include <stdbool.h>

/*
 * Does `path` match the pattern? `*` and `?` stop at slashes, and `**` does not. A pattern without
 * a slash is also tried against the last part of the path.
 */
bool glob_matches(const char *pattern, const char *path);

/* A file, folder or glob whose files are matched as if they lay at `as`. */
struct path_alias {
    const char *path, *as;
};
/* Match as glob_matches() does, after replacing the beginning of `path`. `alias` may be NULL. */
bool glob_matches_alias(const char *pattern, const char *path, const struct path_alias *alias);

#endif
