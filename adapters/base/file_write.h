/* adapters/base/file_write.h — write a file whole, or not at all. */
#ifndef COALMINE_BASE_FILE_WRITE_H
#define COALMINE_BASE_FILE_WRITE_H

#include "adapters/base/strbuf.h"

/*
 * Writes beside `path`, syncs and renames, so that no reader and no crash sees a half of it. A file
 * that is replaced keeps its mode, and its owner where the process may give it away. False, with
 * errno.
 */
bool file_write(const char *path, const struct strbuf *text);

/* What a file held when it was read. */
struct file_seen {
    const char *bytes; /* NULL = there was no such file */
    size_t len;
};
/* The same, unless the file is no longer as it was `seen`: then errno is ESTALE. */
bool file_rewrite(const char *path, struct file_seen seen, const struct strbuf *text);
/* Why one of them has failed, for people. */
const char *file_write_problem(int error);

#endif
