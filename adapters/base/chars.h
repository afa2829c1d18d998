/* adapters/base/chars.h — single characters of ASCII and UTF-8, and the ends of texts. */
#ifndef COALMINE_BASE_CHARS_H
#define COALMINE_BASE_CHARS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Whatever the locale. */
static inline bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}
static inline bool is_between(char c, char low, char high)
{
    return c >= low && c <= high;
}
static inline bool is_letter(char c)
{
    return is_between(c, 'a', 'z') || is_between(c, 'A', 'Z');
}
static inline bool is_letter_or_digit(char c)
{
    return is_letter(c) || is_digit(c);
}
static inline bool is_name_char(char c)
{
    return is_letter_or_digit(c) || c == '-' || c == '_';
}
static inline bool is_in_set(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}
static inline char lower(char c)
{
    return c >= 'A' && c <= 'Z' ? (char)(c - 'A' + 'a') : c;
}

/* Do the first `len` bytes of the text end like this? */
static inline bool part_ends_with(const char *text, size_t len, const char *end)
{
    const size_t end_len = strlen(end);

    return len >= end_len && memcmp(text + len - end_len, end, end_len) == 0;
}
static inline bool ends_with(const char *text, const char *end)
{
    return part_ends_with(text, strlen(text), end);
}

/* Count the UTF-8 characters in the `len` bytes at `text`, or in a whole text. */
static inline size_t part_characters(const char *text, size_t len)
{
    size_t count = 0;

    for (size_t i = 0; i < len; i++)
        count += ((unsigned char)text[i] & 0xc0) != 0x80;
    return count;
}
static inline size_t characters_in(const char *text)
{
    return part_characters(text, strlen(text));
}

/* The value of a hexadecimal digit of either case; -1 when it is none. */
int hex_digit(char c);
/* Write a character as UTF-8, one to four bytes, without a NUL; returns where it ends. */
char *utf8_put(char *out, uint32_t c);

#endif
