#include "adapters/flight/packed_release.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/zero_words.h"

constexpr size_t WORD = sizeof(uint32_t);

struct packed_release {
    struct arena *arena; /* the release's texts stay where they are */
    uint32_t heard_count, tick_count;
    uint32_t words[]; /* the struct, its answers, and its ticks */
};

static_assert(sizeof(struct release) % WORD == 0 && sizeof(struct heard) % WORD == 0 &&
              sizeof(struct release_tick) % WORD == 0);

struct packed_release *release_pack(struct release *r)
{
    const size_t heard_size = r->heard_count * sizeof *r->heard;
    const size_t ticks_size = r->tick_count * sizeof *r->ticks;
    uint32_t *words = malloc(WORD * (PACKED_WORDS_MAX(sizeof *r) + PACKED_WORDS_MAX(heard_size) +
                                     PACKED_WORDS_MAX(ticks_size)));
    struct packed_release *p;
    uint32_t *end;
    size_t size;

    if (!words)
        return nullptr;
    end = words_pack(words, r, sizeof *r);
    end = words_pack(end, r->heard, heard_size);
    end = words_pack(end, r->ticks, ticks_size);
    size = (size_t)(end - words) * WORD;
    p = malloc(sizeof *p + size);
    if (p) {
        *p = (struct packed_release){r->arena, r->heard_count, r->tick_count};
        memcpy(p->words, words, size);
        r->arena = nullptr;
        release_free(r);
    }
    free(words);
    return p;
}

struct release *release_unpack(struct packed_release *p)
{
    struct release *r = calloc(1, sizeof *r);
    struct heard *heard = calloc(p->heard_count + 1, sizeof *heard);
    struct release_tick *ticks = calloc(p->tick_count + 1, sizeof *ticks);
    const uint32_t *from = p->words;

    if (!r || !heard || !ticks) {
        free(r);
        free(heard);
        free(ticks);
        return nullptr;
    }
    from = words_unpack(r, sizeof *r, from);
    from = words_unpack(heard, p->heard_count * sizeof *heard, from);
    words_unpack(ticks, p->tick_count * sizeof *ticks, from);
    r->heard = heard;
    r->heard_cap = p->heard_count + 1;
    r->ticks = ticks;
    r->tick_cap = p->tick_count + 1;
    free(p);
    return r;
}

void packed_release_free(struct packed_release *p)
{
    if (p)
        arena_free(p->arena);
    free(p);
}
