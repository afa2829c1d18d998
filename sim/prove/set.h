/*
 * sim/prove/set.h — a hash set of short arrays ("rows") of 64-bit words, numbered in insertion
 * order. A zeroed struct is an empty set.
 */
#ifndef COALMINE_SIM_PROVE_SET_H
#define COALMINE_SIM_PROVE_SET_H

#include "engine/units.h"
#include "sim/array.h"

#define SET_NONE UINT32_MAX

struct word_set {
    uint32_t count;
    uint64_t *words;
    size_t word_count, word_cap;
    size_t *starts; /* each row's offset in `words`, and then the end of the last row */
    size_t start_cap;
    uint64_t *slots; /* upper half of the hash, and number + 1; 0 = free */
    size_t slot_count;
};

static inline uint64_t hash_with(uint64_t hash, uint64_t word)
{
    return (hash ^ hash >> 29) * UINT64_C(0x9e3779b97f4a7c15) + word;
}

static inline uint32_t hash_end(uint64_t hash)
{
    return (uint32_t)((hash ^ hash >> 32) * UINT64_C(0xbf58476d1ce4e5b9) >> 32);
}

/* Add the row if it is new, and return its number. SET_NONE when memory is out. */
uint32_t word_set_add(struct word_set *s, const uint64_t *row, size_t len);
/* Like word_set_add(), with the caller's own hash. Do not use both functions on one set. */
uint32_t word_set_add_hashed(struct word_set *s, const void *row, size_t len, uint32_t hash);
uint32_t word_set_find(const struct word_set *s, const uint64_t *row, size_t len);
/* Valid until the next row is added. */
static inline const uint64_t *word_set_row(const struct word_set *s, uint32_t number)
{
    return s->words + s->starts[number];
}
void word_set_clear(struct word_set *s);
void word_set_release(struct word_set *s);

#endif
