#include "adapters/base/file_write.h"

#include <errno.h>
#include <stdio.h>

bool file_write(const char *path, const struct strbuf *text)
{
    struct strbuf temporary = STRBUF_INIT;
    FILE *file;
    bool ok;
    int error;

    strbuf_addf(&temporary, "%s.tmp", path);
    errno = ENOMEM;
    file = text->failed || temporary.failed ? NULL : fopen(strbuf_str(&temporary), "wb");
    ok = file && fwrite(strbuf_str(text), 1, text->len, file) == text->len;
    if (file)
        ok = fclose(file) == 0 && ok;
    ok = ok && rename(strbuf_str(&temporary), path) == 0;
    error = errno;
    if (!ok)
        remove(strbuf_str(&temporary));
    strbuf_release(&temporary);
    errno = error;
    return ok;
}
