/* adapters/base/file_write.h — write a file whole, or not at all. */
#ifndef COALMINE_BASE_FILE_WRITE_H
#define COALMINE_BASE_FILE_WRITE_H

#include "adapters/base/strbuf.h"

/* Writes beside `path` and renames, so that no reader sees a half of it. False, with errno. */
bool file_write(const char *path, const struct strbuf *text);

#endif
