#include "adapters/flight/known_specs.h"

#include <stdlib.h>
#include <string.h>

#include "engine/hash.h"

#define SIZE_MIN 64 /* a power of two, as all sizes */

static uint64_t key_of(const char *hash)
{
    uint64_t key = fnv1a_64_text(FNV1A_64_INIT, hash);

    return key ? key : 1;
}

/* Where the key is, or where it would go; at least half of the slots are free. */
static size_t slot_of(const struct known *k, uint64_t key)
{
    size_t at = (size_t)(key ^ key >> 32) & (k->size - 1);

    while (k->slots[at] != 0 && k->slots[at] != key)
        at = (at + 1) & (k->size - 1);
    return at;
}

static bool grow(struct known *k)
{
    struct known more = {.count = k->count, .size = k->size ? k->size * 2 : SIZE_MIN};

    more.slots = calloc(more.size, sizeof(*more.slots));
    if (more.slots == NULL)
        return false;
    for (size_t i = 0; i < k->size; i++) {
        if (k->slots[i] != 0)
            more.slots[slot_of(&more, k->slots[i])] = k->slots[i];
    }
    free(k->slots);
    *k = more;
    return true;
}

void known_add(struct known *k, const char *hash)
{
    uint64_t key = key_of(hash);
    size_t at;

    if (known_has(k, hash))
        return;
    if (k->count == KNOWN_MAX)
        known_clear(k);
    if (k->count * 2 >= k->size && !grow(k))
        return;
    at = slot_of(k, key);
    k->slots[at] = key;
    k->count++;
}

bool known_has(const struct known *k, const char *hash)
{
    return k->size > 0 && k->slots[slot_of(k, key_of(hash))] != 0;
}

void known_clear(struct known *k)
{
    free(k->slots);
    memset(k, 0, sizeof(*k));
}
