/*
 * sim/prove/key.h — which states of the prover count as the same.
 *
 * The key of a state is all of its bytes, so a new field of the rollout is part of it by being
 * there. Only what key_forget() names is left out, revisions are numbered as they appear, and the
 * values of a count that are short of its limit are one value.
 */
#ifndef COALMINE_SIM_PROVE_KEY_H
#define COALMINE_SIM_PROVE_KEY_H

#include "sim/prove/move.h"

enum count_kind { TALLY_FAILED, TALLY_UNREAD, TALLY_UNJUDGED, TALLY_GATHERED, TALLY_KINDS };

/* The engine treats the values from `low` to `high` alike, and `high` stands for all of them. */
struct count_range {
    int32_t low, high;
};
void count_ranges(const struct spec *spec, bool exact, struct count_range ret_ranges[TALLY_KINDS]);
static inline bool count_is_in(struct count_range range, int32_t value)
{
    return value >= range.low && value <= range.high;
}

static inline int32_t count_get(const struct prove_state *s, enum count_kind kind)
{
    if (kind == TALLY_FAILED)
        return s->rollout.failed_unsaved > s->world.stored.failed_checks
                   ? s->rollout.failed_unsaved
                   : s->world.stored.failed_checks;
    if (kind == TALLY_GATHERED)
        return s->rollout.release.memory.gather_checks;
    return kind == TALLY_UNREAD ? s->rollout.release.memory.unread_checks
                                : s->rollout.release.unjudged;
}

static inline int32_t count_folded(int32_t count, struct count_range range, int32_t value)
{
    return count_is_in(range, count) ? value : count;
}

static inline void unread_fold(struct release_memory *m, struct count_range range, int32_t value)
{
    m->unread_checks = (uint16_t)count_folded(m->unread_checks, range, value);
}

static inline void gathered_fold(struct release_memory *m, struct count_range range, int32_t value)
{
    m->gather_checks = (uint16_t)count_folded(m->gather_checks, range, value);
}

/* Where the count or its stored copy lies in `range`, it becomes `value`. */
static inline void count_fold(struct prove_state *s, enum count_kind kind, struct count_range range,
                              int32_t value)
{
    struct rollout *r = &s->rollout;

    if (kind == TALLY_FAILED) {
        s->world.stored.failed_checks = count_folded(s->world.stored.failed_checks, range, value);
        if (r->failed_unsaved > 0)
            r->failed_unsaved = count_folded(r->failed_unsaved, range, value);
    } else if (kind == TALLY_UNREAD) {
        unread_fold(&r->release.memory, range, value);
        unread_fold(&s->world.memory, range, value);
    } else if (kind == TALLY_GATHERED) {
        gathered_fold(&r->release.memory, range, value);
        gathered_fold(&s->world.memory, range, value);
    } else {
        r->release.unjudged = (uint16_t)count_folded(r->release.unjudged, range, value);
        r->unjudged_kept = (uint16_t)count_folded(r->unjudged_kept, range, value);
    }
}

/* Clear what no later tick decides by. */
void key_forget(struct prove_state *s, const struct spec *spec);
/*
 * A release that has used up its threshold makes no more checks. Call this only when the count is
 * final: a move that uses up a folded count also stands for one that does not.
 */
void key_forget_checks(struct prove_state *s, const struct spec *spec);
/* Two parts of key_forget() can be cleared within a tick: the sums of a metric's judge once it has
 * looked, and whether the primary is past its deadline once it has been asked. */
void key_forget_evidence(struct prove_state *s, const struct spec *spec, uint32_t metric);
void key_forget_deadline(struct prove_state *s);

/* The bytes of a state that this policy uses. The rest is room for more judges. */
size_t key_size(const struct spec *spec);
/* The most words that key_pack() makes of so many bytes. */
#define KEY_WORDS(size) ((size) / 8 + (size) / 512 + 2)
/* Write the words of `bytes` that are not zero, with masks that say which. Returns how many. */
size_t key_pack(const void *bytes, size_t size, uint64_t *ret_key);
void key_unpack(const uint64_t *key, void *ret_bytes, size_t size);
/* Is there a point in time in it? The prover cannot tell when that would run out. */
bool key_holds_time(const uint64_t *key, size_t len, size_t size);
/* Forget where the last tick stopped, if that only chooses the words of an alert. */
void prove_forget_obstacle(struct rollout *r);

#endif
