#include "adapters/flight/packed_release.h"

#include <stdlib.h>
#include <string.h>

/* The padding of structs is packed too, and nothing depends on what it holds. */
#if __has_include(<valgrind/memcheck.h>)
#include <valgrind/memcheck.h>
#define ACCEPT_PADDING(from, size) ((void)VALGRIND_MAKE_MEM_DEFINED(from, size))
#else
#define ACCEPT_PADDING(from, size) ((void)0)
#endif

constexpr size_t WORD = sizeof(uint32_t);
constexpr size_t GROUP_WORDS = 32;

/* Each group of words is stored as a bit for each word, followed by the words that are not zero. */
struct packed_release {
    struct arena *arena; /* the release's texts stay where they are */
    uint32_t heard_count, tick_count;
    uint32_t words[]; /* the struct, its answers, and its ticks */
};

static_assert(sizeof(struct release) % WORD == 0 && sizeof(struct heard) % WORD == 0 &&
              sizeof(struct release_tick) % WORD == 0);

static size_t words_at_most(size_t size)
{
    return size / WORD + size / WORD / GROUP_WORDS + 1;
}

/* Append `size` bytes at `to`, and return the end. */
static uint32_t *pack(uint32_t *to, const void *from, size_t size)
{
    uint32_t *bits = to;

    ACCEPT_PADDING(from, size);
    for (size_t i = 0; i < size / WORD; i++) {
        if (i % GROUP_WORDS == 0) {
            bits = to++;
            *bits = 0;
        }
        memcpy(to, (const char *)from + i * WORD, WORD);
        if (*to != 0) {
            *bits |= 1U << i % GROUP_WORDS;
            to++;
        }
    }
    return to;
}

/* Read `size` bytes into `to`, which is all zero, and return the end of what was read. */
static const uint32_t *unpack(void *to, size_t size, const uint32_t *from)
{
    for (size_t group = 0; group < size / WORD; group += GROUP_WORDS)
        for (size_t i = group, bits = *from++; bits != 0; i++, bits >>= 1)
            if (bits & 1)
                memcpy((char *)to + i * WORD, from++, WORD);
    return from;
}

struct packed_release *release_pack(struct release *r)
{
    const size_t heard_size = r->heard_count * sizeof *r->heard;
    const size_t ticks_size = r->tick_count * sizeof *r->ticks;
    uint32_t *words = malloc(
        WORD * (words_at_most(sizeof *r) + words_at_most(heard_size) + words_at_most(ticks_size)));
    struct packed_release *p;
    uint32_t *end;
    size_t size;

    if (!words)
        return nullptr;
    end = pack(words, r, sizeof *r);
    end = pack(end, r->heard, heard_size);
    end = pack(end, r->ticks, ticks_size);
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
    from = unpack(r, sizeof *r, from);
    from = unpack(heard, p->heard_count * sizeof *heard, from);
    (void)unpack(ticks, p->tick_count * sizeof *ticks, from);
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
