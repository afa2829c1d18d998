/*
 * engine/hash.h — FNV-1a, for tables, fingerprints and revisions. Some results are stored, so these
 * functions must never change.
 */
#ifndef COALMINE_ENGINE_HASH_H
#define COALMINE_ENGINE_HASH_H

#include <stddef.h>
#include <stdint.h>

#define FNV1A_32_INIT 2166136261u
#define FNV1A_64_INIT UINT64_C(14695981039346656037)

/* Each function continues from `hash`. Start with FNV1A_…_INIT. */
static inline uint32_t fnv1a_32(uint32_t hash, const char *bytes, size_t len)
{
    for (size_t i = 0; i < len; i++)
        hash = (hash ^ (unsigned char)bytes[i]) * 16777619u;
    return hash;
}

static inline uint64_t fnv1a_64(uint64_t hash, const char *bytes, size_t len)
{
    for (size_t i = 0; i < len; i++)
        hash = (hash ^ (unsigned char)bytes[i]) * UINT64_C(1099511628211);
    return hash;
}

/* The same over a text, without its terminator. */
static inline uint32_t fnv1a_32_text(uint32_t hash, const char *text)
{
    for (; *text; text++)
        hash = fnv1a_32(hash, text, 1);
    return hash;
}

static inline uint64_t fnv1a_64_text(uint64_t hash, const char *text)
{
    for (; *text; text++)
        hash = fnv1a_64(hash, text, 1);
    return hash;
}

#endif
