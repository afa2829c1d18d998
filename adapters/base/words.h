/* adapters/base/words.h — small questions about whole texts, and about lists of words. */
#ifndef COALMINE_BASE_WORDS_H
#define COALMINE_BASE_WORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

struct arena;

static inline bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Are the `len` bytes at `text` this word? */
static inline bool part_is(const char *text, size_t len, const char *word)
{
    return strlen(word) == len && memcmp(text, word, len) == 0;
}

/* Are the two texts equal? NULL equals only NULL. */
static inline bool is_same_text(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

/* Return `text`, or `otherwise` if it is NULL or "". */
static inline const char *or_default(const char *text, const char *otherwise)
{
    return text && *text ? text : otherwise;
}

/* Return `text`, or "out of memory" if it is NULL because its allocation failed. */
static inline const char *or_no_memory(const char *text)
{
    return text ? text : "out of memory";
}

/*
 * Does `text` equal one of `words`, an array that ends with NULL? part_is_one_of() compares the
 * `len` bytes at `text`, and contains_one_of() accepts a word anywhere in `text`.
 */
bool is_one_of(const char *text, const char *const *words);
bool part_is_one_of(const char *text, size_t len, const char *const *words);
bool contains_one_of(const char *text, const char *const *words);
/* Are the `len` bytes at `text` in a space-separated list such as "get list watch"? */
bool part_is_listed(const char *text, size_t len, const char *words);

/*
 * Copy `text`, with `with` in place of every `what`, which must not be "". Returns NULL if memory
 * is out, or if one of the texts is NULL.
 */
const char *text_replaced(struct arena *arena, const char *text, const char *what,
                          const char *with);

/* Comparators for qsort and bsearch, on an array of strings and of uint32_t respectively. */
int compare_texts(const void *left, const void *right);
int compare_uint32(const void *left, const void *right);

#endif
