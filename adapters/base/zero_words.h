/*
 * adapters/base/zero_words.h — stores structs that are mostly zero without their zero words. Sizes
 * are in bytes, and must be multiples of a word.
 */
#ifndef COALMINE_BASE_ZERO_WORDS_H
#define COALMINE_BASE_ZERO_WORDS_H

#include <stddef.h>
#include <stdint.h>

/* The most words that words_pack() writes for `size` bytes. */
#define PACKED_WORDS_MAX(size) ((size) / sizeof(uint32_t) * 33 / 32 + 1)

/* Append `size` bytes at `to`, and return the end. */
[[nodiscard]] uint32_t *words_pack(uint32_t *to, const void *from, size_t size);
/* Read `size` bytes into `to`, which is all zero, and return the end of what was read. */
const uint32_t *words_unpack(void *to, size_t size, const uint32_t *from);

#endif
