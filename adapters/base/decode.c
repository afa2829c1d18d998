#include "adapters/base/decode.h"

#include <stdint.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/utf8.h"

/* The unit of UTF-16 at `s`. */
static uint32_t unit_at(const char *s, bool big)
{
    uint32_t first = (unsigned char)s[0], second = (unsigned char)s[1];

    return big ? first << 8 | second : second << 8 | first;
}

static bool from_utf16(struct arena *arena, const char **text, size_t *len, bool big)
{
    const char *s = *text;
    size_t units = *len / 2; /* an odd byte at the end is half a character: left out */
    char *out = arena_take(arena, units * 3 + 1), *end = out;

    if (!out)
        return false;
    for (size_t i = 0; i < units; i++) {
        uint32_t c = unit_at(s + 2 * i, big), low;

        if (c >= 0xd800 && c < 0xdc00 && i + 1 < units &&
            ((low = unit_at(s + 2 * i + 2, big)) & 0xfc00) == 0xdc00) {
            c = 0x10000 + ((c & 0x3ff) << 10 | (low & 0x3ff));
            i++;
        } else if ((c & 0xf800) == 0xd800) {
            c = 0xfffd;
        }
        end = utf8_put(end, c);
    }
    *end = '\0';
    *text = out;
    *len = (size_t)(end - out);
    return true;
}

bool text_decode(struct arena *arena, const char **text, size_t *len)
{
    const char *s = *text;
    const size_t mark = utf8_bom_length(s, *len);

    if (mark > 0) {
        *text += mark;
        *len -= mark;
        return true;
    }
    if (*len >= 2 && (memcmp(s, "\xff\xfe", 2) == 0 || memcmp(s, "\xfe\xff", 2) == 0)) {
        *text += 2;
        *len -= 2;
        return from_utf16(arena, text, len, s[0] == '\xfe');
    }
    if (*len >= 4 && (s[0] == '\0') != (s[1] == '\0') && (s[0] == '\0') == (s[2] == '\0') &&
        (s[1] == '\0') == (s[3] == '\0'))
        return from_utf16(arena, text, len, s[0] == '\0');
    return true;
}

const char *text_other_kind(const char *text, size_t len)
{
    static const struct {
        const char *begins, *what;
    } kinds[] = {
        {"PK\x03\x04", "this is a workbook or an archive: save its sheet as CSV"},
        {"\xd0\xcf\x11\xe0", "this is a workbook: save its sheet as CSV"},
        {"\x1f\x8b", "this is packed: run gunzip first"},
        {"%PDF", "this is a PDF"},
        {"<!DOCTYPE", "this is a web page, where one has to sign in perhaps"},
        {"<!doctype", "this is a web page, where one has to sign in perhaps"},
        {"<html", "this is a web page, where one has to sign in perhaps"},
        {"HTTP/", "the headers of the answer stand above it: leave them out"},
    };

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        size_t n = strlen(kinds[i].begins);

        if (len >= n && memcmp(text, kinds[i].begins, n) == 0)
            return kinds[i].what;
    }
    return NULL;
}

bool text_next_line(const char *text, size_t len, size_t *at, struct text_line *line)
{
    size_t start = *at, end = start;

    if (start >= len)
        return false;
    while (end < len && text[end] != '\n' && text[end] != '\r')
        end++;
    line->s = text + start;
    line->len = end - start;
    line->number++;
    *at = end + (end + 1 < len && text[end] == '\r' && text[end + 1] == '\n' ? 2 : 1);
    return true;
}
