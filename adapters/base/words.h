/* adapters/base/words.h — small questions about whole texts, and about lists of words. */
#ifndef COALMINE_BASE_WORDS_H
#define COALMINE_BASE_WORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

static inline bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Are the `len` bytes at `text` this word? */
static inline bool part_is(const char *text, size_t len, const char *word)
{
    return strlen(word) == len && memcmp(text, word, len) == 0;
}

/* Two NULLs are the same, too. */
static inline bool is_same_text(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

/* NULL and "" give `otherwise`. */
static inline const char *or_default(const char *text, const char *otherwise)
{
    return text && *text ? text : otherwise;
}

/* For a message that could not be allocated. */
static inline const char *or_no_memory(const char *text)
{
    return text ? text : "out of memory";
}

/* The last entry of `words` is NULL. */
bool is_one_of(const char *text, const char *const *words);
bool part_is_one_of(const char *text, size_t len, const char *const *words);
bool contains_one_of(const char *text, const char *const *words);
/* Here spaces separate the words: "get list watch". */
bool part_is_listed(const char *text, size_t len, const char *words);

/* For qsort and bsearch on an array of texts, or of their hashes. */
int compare_texts(const void *left, const void *right);
int compare_uint32(const void *left, const void *right);

#endif
