/* A map from text to pointer. Nobody iterates it, so its order shows nowhere. */
#include <stdlib.h>
#include <string.h>

#include "testbed/simkube/internal.h"
#include "engine/hash.h"

static char tombstone[1];

/* Eight bytes at a time: keys are long, and every write looks up several. */
static uint64_t text_hash(const char *s)
{
    size_t len = strlen(s);
    uint64_t h = fnv1a_64(FNV1A_64_INIT, s, len % 8), word;

    for (size_t i = len % 8; i < len; i += 8) {
        memcpy(&word, s + i, sizeof(word));
        h = (h ^ h >> 32 ^ word) * 0x9e3779b97f4a7c15u;
    }
    h = (h ^ h >> 32) * 0x9e3779b97f4a7c15u;
    return h >> 32;
}

static size_t map_slot(const struct sk_map *m, const char *key)
{
    size_t i = (size_t)text_hash(key) & (m->cap - 1);
    size_t free_slot = SIZE_MAX;

    for (;; i = (i + 1) & (m->cap - 1)) {
        const char *have = m->items[i].key;

        if (!have)
            return free_slot != SIZE_MAX ? free_slot : i;
        if (have == tombstone) {
            if (free_slot == SIZE_MAX)
                free_slot = i;
        } else if (strcmp(have, key) == 0) {
            return i;
        }
    }
}

void *sk_map_get(const struct sk_map *m, const char *key)
{
    const struct sk_map_entry *e;

    if (m->count == 0)
        return NULL;
    e = &m->items[map_slot(m, key)];
    return e->key && e->key != tombstone ? e->value : NULL;
}

static bool map_grow(struct sk_map *m)
{
    struct sk_map bigger = {0};

    bigger.cap = 64;
    while (bigger.cap < m->count * 4)
        bigger.cap *= 2;
    bigger.items = calloc(bigger.cap, sizeof(*bigger.items));
    if (!bigger.items)
        return false;
    for (size_t i = 0; i < m->cap; i++) {
        if (!m->items[i].key || m->items[i].key == tombstone)
            continue;
        bigger.items[map_slot(&bigger, m->items[i].key)] = m->items[i];
        bigger.count++;
        bigger.used++;
    }
    free(m->items);
    *m = bigger;
    return true;
}

bool sk_map_put(struct sk_map *m, const char *key, void *value)
{
    struct sk_map_entry *e;

    if (m->used * 2 >= m->cap && !map_grow(m))
        return false;
    e = &m->items[map_slot(m, key)];
    if (!e->key || e->key == tombstone) {
        bool fresh = !e->key;
        char *copy = strdup(key);

        if (!copy)
            return false;
        e->key = copy;
        m->count++;
        m->used += fresh;
    }
    e->value = value;
    return true;
}

void sk_map_remove(struct sk_map *m, const char *key)
{
    struct sk_map_entry *e;

    if (m->count == 0)
        return;
    e = &m->items[map_slot(m, key)];
    if (!e->key || e->key == tombstone)
        return;
    free(e->key);
    e->key = tombstone;
    e->value = NULL;
    m->count--;
}

void sk_map_release(struct sk_map *m, void (*free_value)(void *))
{
    for (size_t i = 0; i < m->cap; i++) {
        if (!m->items[i].key || m->items[i].key == tombstone)
            continue;
        if (free_value)
            free_value(m->items[i].value);
        free(m->items[i].key);
    }
    free(m->items);
    memset(m, 0, sizeof(*m));
}
