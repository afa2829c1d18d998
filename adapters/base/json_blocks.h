/*
 * adapters/base/json_blocks.h — each thread keeps a few freed blocks for its next JSON nodes.
 *
 * Trees come and go whole. That overflows malloc's own small cache, and its slow paths then take a
 * sixth of the operator's instructions. Every block still comes from malloc, so free() may take it.
 */
#ifndef COALMINE_BASE_JSON_BLOCKS_H
#define COALMINE_BASE_JSON_BLOCKS_H

#include <cjson/cJSON.h>
#include <stdlib.h>

#include "adapters/base/asan.h"

/* Class 0 is a bare node. Classes 1 to 4 have room for 8, 24, 40 and 56 bytes behind it. */
constexpr unsigned JSON_BLOCK_CLASSES = 5;

struct json_blocks {
    cJSON *first[JSON_BLOCK_CLASSES];  /* lists by `next` */
    unsigned room[JSON_BLOCK_CLASSES]; /* how many more blocks each list takes */
};
extern thread_local struct json_blocks json_blocks;

/* The class for `extra` bytes behind a node, or JSON_BLOCK_CLASSES if they are too many. */
static inline unsigned json_block_class(size_t extra)
{
    const size_t size_class = extra > 0 ? (extra + 23) / 16 : 0;

    return size_class < JSON_BLOCK_CLASSES ? (unsigned)size_class : JSON_BLOCK_CLASSES;
}

/* Get an uninitialised node with `extra` bytes behind it. Returns nullptr if memory is out. */
[[nodiscard]] static inline cJSON *json_block_take(size_t extra)
{
    const unsigned size_class = json_block_class(extra);
    cJSON *v;

    /* Spare bytes would hide a write behind the text from AddressSanitizer. */
    if (HAS_ASAN || size_class == JSON_BLOCK_CLASSES)
        return malloc(sizeof *v + extra);
    v = json_blocks.first[size_class];
    if (!v)
        return malloc(sizeof *v + (size_class > 0 ? size_class * 16 - 8 : 0));
    json_blocks.first[size_class] = v->next;
    json_blocks.room[size_class]++;
    return v;
}

/* Free a block that finds no room. The first call of a thread also opens its lists. */
void json_block_overflow(cJSON *v);

static inline void json_block_give(cJSON *v, unsigned size_class)
{
    if (size_class == JSON_BLOCK_CLASSES || json_blocks.room[size_class] == 0) {
        json_block_overflow(v);
        return;
    }
    v->next = json_blocks.first[size_class];
    json_blocks.first[size_class] = v;
    json_blocks.room[size_class]--;
}

/* Free the blocks that this thread keeps. */
void json_blocks_release(void);

#endif
