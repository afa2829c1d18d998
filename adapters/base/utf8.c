#include "adapters/base/utf8.h"

#include <string.h>
#include <utf8proc.h>

size_t utf8_read(const char *s, size_t max, uint32_t *ret_c)
{
    int32_t c = 0;
    const utf8proc_ssize_t len = utf8proc_iterate((const uint8_t *)s, (utf8proc_ssize_t)max, &c);

    if (ret_c)
        *ret_c = len > 0 ? (uint32_t)c : 0;
    return len > 0 ? (size_t)len : 0;
}

bool utf8_is_valid(const char *s, size_t len)
{
    for (size_t n; len > 0 && (n = utf8_read(s, len, NULL)) > 0; len -= n)
        s += n;
    return len == 0;
}

size_t utf8_width(uint32_t c)
{
    return (size_t)utf8proc_charwidth((int32_t)c);
}

size_t utf8_bom_length(const char *s, size_t len)
{
    static const char mark[] = "\xef\xbb\xbf";

    return len >= strlen(mark) && memcmp(s, mark, strlen(mark)) == 0 ? strlen(mark) : 0;
}

size_t utf8_cut(const char *text, size_t len)
{
    while (len > 0 && utf8_is_tail(text[len]))
        len--;
    return len;
}

size_t utf8_skip(const char *text, size_t len, size_t count)
{
    size_t at = 0;

    for (; at < len && count > 0; count--) {
        do
            at++;
        while (at < len && utf8_is_tail(text[at]));
    }
    return at;
}
