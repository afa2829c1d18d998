/* Each group of words is stored as a bit for each word, followed by the words that are not zero. */
#include "adapters/base/zero_words.h"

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

uint32_t *words_pack(uint32_t *to, const void *from, size_t size)
{
    const size_t count = size / WORD;

    ACCEPT_PADDING(from, size);
    for (size_t group = 0; group < count; group += GROUP_WORDS) {
        const size_t end = count - group < GROUP_WORDS ? count : group + GROUP_WORDS;
        uint32_t *const head = to++;
        uint32_t bits = 0, word;

        for (size_t i = group; i < end; i++) {
            memcpy(&word, (const char *)from + i * WORD, WORD);
            if (word != 0) {
                bits |= 1U << (i - group);
                *to++ = word;
            }
        }
        *head = bits;
    }
    return to;
}

const uint32_t *words_unpack(void *to, size_t size, const uint32_t *from)
{
    for (size_t group = 0; group < size / WORD; group += GROUP_WORDS)
        for (size_t i = group, bits = *from++; bits != 0; i++, bits >>= 1)
            if (bits & 1)
                memcpy((char *)to + i * WORD, from++, WORD);
    return from;
}
