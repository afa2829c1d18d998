#include "engine/release.h"

const char *release_stage_name(enum release_stage stage)
{
    static const char *const names[RELEASE_STAGE_COUNT] = {
        [RELEASE_UNKNOWN] = "",
        [RELEASE_STARTING] = "Starting",
        [RELEASE_STEPS] = "Steps",
        [RELEASE_WATCH_DUE] = "WatchDue",
        [RELEASE_WATCH] = "Watch",
        [RELEASE_LACKS_REQUESTS] = "LacksRequests",
        [RELEASE_MANUAL] = "ManualStep",
        [RELEASE_APPROVED] = "Approved",
        [RELEASE_PROMOTION_LATE] = "PromotionLate",
    };

    return stage < RELEASE_STAGE_COUNT ? names[stage] : "";
}

static const struct wait_words {
    const char *name, *what, *advice;
} wait_words[FOR_COUNT] = {
#define WAIT_WORDS(id, name, what, advice) [FOR_##id] = {name, what, advice},
    WAITS(WAIT_WORDS)
#undef WAIT_WORDS
};

static const struct wait_words *words_of(enum release_wait wait)
{
    return &wait_words[wait < FOR_COUNT ? wait : FOR_NOTHING];
}

const char *release_wait_name(enum release_wait wait)
{
    return words_of(wait)->name;
}

const char *release_wait_text(enum release_wait wait)
{
    return words_of(wait)->what;
}

const char *release_wait_advice(enum release_wait wait)
{
    return words_of(wait)->advice;
}

uint64_t release_memory_hash(const struct release_memory *m)
{
    uint64_t hash = 0;

#define HASH_MEMBER(type, member, key, bit) hash = hash * 3 + (uint64_t)m->member;
    RELEASE_MEMORY(HASH_MEMBER)
#undef HASH_MEMBER
    return hash;
}

bool release_memory_equal(const struct release_memory *a, const struct release_memory *b)
{
#define COMPARE_MEMBER(type, member, key, bit)                                                     \
    if (a->member != b->member)                                                                    \
        return false;
    RELEASE_MEMORY(COMPARE_MEMBER)
#undef COMPARE_MEMBER
    return true;
}
