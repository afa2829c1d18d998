#include "sim/prove/set.h"

#include <stdlib.h>
#include <string.h>

#define SLOTS_MIN 64

static uint32_t hash_of(const uint64_t *row, size_t len)
{
    uint64_t hash = len;

    for (size_t i = 0; i < len; i++)
        hash = hash_with(hash, row[i]);
    return hash_end(hash);
}

/* Where the row is, or the free slot where it belongs. */
static inline size_t slot_of(const struct word_set *s, const void *row, size_t len, uint32_t hash)
{
    size_t at = hash & (s->slot_count - 1);

    for (; s->slots[at] != 0; at = (at + 1) & (s->slot_count - 1)) {
        uint32_t number = (uint32_t)s->slots[at] - 1;

        if (s->slots[at] >> 32 == hash && s->starts[number + 1] - s->starts[number] == len &&
            memcmp(word_set_row(s, number), row, len * sizeof *s->words) == 0)
            break;
    }
    return at;
}

static bool double_slots(struct word_set *s)
{
    size_t count = s->slot_count > 0 ? s->slot_count * 2 : SLOTS_MIN;
    uint64_t *slots = calloc(count, sizeof *slots);

    if (!slots)
        return false;
    for (size_t i = 0; i < s->slot_count; i++) {
        size_t at = (size_t)(s->slots[i] >> 32) & (count - 1);

        if (s->slots[i] == 0)
            continue;
        while (slots[at] != 0)
            at = (at + 1) & (count - 1);
        slots[at] = s->slots[i];
    }
    free(s->slots);
    s->slots = slots;
    s->slot_count = count;
    return true;
}

uint32_t word_set_find(const struct word_set *s, const uint64_t *row, size_t len)
{
    return s->count > 0 ? (uint32_t)s->slots[slot_of(s, row, len, hash_of(row, len))] - 1
                        : SET_NONE;
}

uint32_t word_set_add(struct word_set *s, const uint64_t *row, size_t len)
{
    return word_set_add_hashed(s, row, len, hash_of(row, len));
}

uint32_t word_set_add_hashed(struct word_set *s, const void *row, size_t len, uint32_t hash)
{
    size_t at;

    if (s->count >= s->slot_count / 2 && !double_slots(s))
        return SET_NONE;
    at = slot_of(s, row, len, hash);
    if (s->slots[at] != 0)
        return (uint32_t)s->slots[at] - 1;
    if (!RESERVE(s->words, s->word_cap, s->word_count + len) ||
        !RESERVE(s->starts, s->start_cap, (size_t)s->count + 2))
        return SET_NONE;
    memcpy(s->words + s->word_count, row, len * sizeof *s->words);
    s->starts[s->count] = s->word_count;
    s->word_count += len;
    s->starts[s->count + 1] = s->word_count;
    s->slots[at] = (uint64_t)hash << 32 | (s->count + 1);
    return s->count++;
}

void word_set_clear(struct word_set *s)
{
    if (s->count > 0)
        memset(s->slots, 0, s->slot_count * sizeof *s->slots);
    s->count = 0;
    s->word_count = 0;
}

void word_set_release(struct word_set *s)
{
    free(s->words);
    free(s->starts);
    free(s->slots);
    memset(s, 0, sizeof *s);
}
