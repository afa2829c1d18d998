/* adapters/base/file_write.h — write a file whole, or not at all. */
#ifndef COALMINE_BASE_FILE_WRITE_H
#define COALMINE_BASE_FILE_WRITE_H

#include "adapters/base/strbuf.h"

/*
 * Write a file atomically: write a copy beside `path`, sync it and rename it, so that neither a
 * reader nor a crash finds half a file. A replaced file keeps its mode, and its owner if the
 * process may set that. A device or a pipe is written directly. Returns false and sets errno on
 * failure.
 */
bool file_write(const char *path, const struct strbuf *text);

/*
 * Write into the empty `out` the name of this process's temporary file beside `path`. First remove
 * the temporary files that killed commands have left in that folder.
 */
void file_name_temporary(struct strbuf *out, const char *path);
/* Keep other commands from removing this temporary file while the readable `fd` is open. */
void file_mark_in_use(int fd);

/* What a file held when it was read. */
struct file_seen {
    const char *bytes; /* NULL = there was no such file */
    size_t len;
};
/*
 * Replace a file atomically with `text`, provided that its content is still `seen`. Returns false
 * and sets errno on failure, to ESTALE if the content has changed.
 */
bool file_rewrite(const char *path, struct file_seen seen, const struct strbuf *text);
/* Return a message for the errno of a failed file_write() or file_rewrite(). */
const char *file_write_problem(int error);

#endif
