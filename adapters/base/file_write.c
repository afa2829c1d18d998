#include "adapters/base/file_write.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static bool write_all(const char *path, const struct strbuf *text)
{
    FILE *file = fopen(path, "wb");
    bool ok = file && fwrite(strbuf_str(text), 1, text->len, file) == text->len;

    return file && fclose(file) == 0 && ok;
}

bool file_write(const char *path, const struct strbuf *text)
{
    struct strbuf temporary = STRBUF_INIT;
    struct stat found;
    bool ok;
    int error;

    /* A rename would replace a device or a pipe, such as /dev/null, with a file. */
    if (!text->failed && stat(path, &found) == 0 && !S_ISREG(found.st_mode))
        return write_all(path, text);
    strbuf_addf(&temporary, "%s.%ld.tmp", path, (long)getpid());
    errno = ENOMEM;
    ok = !text->failed && !temporary.failed && write_all(strbuf_str(&temporary), text) &&
         rename(strbuf_str(&temporary), path) == 0;
    error = errno;
    if (!ok)
        remove(strbuf_str(&temporary));
    strbuf_release(&temporary);
    errno = error;
    return ok;
}
