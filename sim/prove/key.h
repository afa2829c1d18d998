/*
 * sim/prove/key.h — decides which states of the prover are equivalent.
 *
 * The key of a state consists of all its bytes, so it includes any new field of the rollout. Three
 * rules keep the graph small: key_forget() clears irrelevant fields, revisions are renumbered in
 * order of appearance, and a range of counter values below a limit is "folded" into one value.
 */
#ifndef COALMINE_SIM_PROVE_KEY_H
#define COALMINE_SIM_PROVE_KEY_H

#include "sim/prove/move.h"

enum count_kind { TALLY_FAILED, TALLY_UNREAD, TALLY_UNJUDGED, TALLY_KINDS };

/*
 * The engine treats the values from `low` to `high` alike, and `high` stands for all of them. Only
 * a failed or unread check tells `high` from the others, so fork.c tries such a check with both.
 */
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

/* Set the counter and its stored copy to `value`, each only if it is within `range`. */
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
    } else {
        r->release.unjudged = (uint16_t)count_folded(r->release.unjudged, range, value);
        r->unjudged_kept = (uint16_t)count_folded(r->unjudged_kept, range, value);
    }
}

/* Clear the fields that cannot affect any later decision. */
void key_forget(struct prove_state *s, const struct spec *spec);
/*
 * Clear the state of the checks once a release has reached its failure threshold, because it makes
 * no more checks. Call this only when the counter is final: with a folded counter, a move that
 * reaches the threshold also represents one that does not.
 */
void key_forget_checks(struct prove_state *s, const struct spec *spec);
/*
 * Two parts of key_forget() that may run within a tick. The first clears the sums of a metric's
 * statistical test after its check. The second clears whether the primary is past its deadline,
 * after ASK_PRIMARY_READY.
 */
void key_forget_evidence(struct prove_state *s, const struct spec *spec, uint32_t metric);
void key_forget_deadline(struct prove_state *s);

/* How many bytes of a state this policy uses. The rest is space for more metrics. */
size_t key_size(const struct spec *spec);
/* The most words that key_pack() writes for `size` bytes. */
#define KEY_WORDS(size) ((size) / 8 + (size) / 512 + 2)
/* Compress `bytes` to its non-zero words and bit masks of their positions. Returns the length. */
size_t key_pack(const void *bytes, size_t size, uint64_t *ret_key);
void key_unpack(const uint64_t *key, void *ret_bytes, size_t size);
/* Does the key contain a timestamp? The prover cannot tell when such a deadline would expire. */
bool key_holds_time(const uint64_t *key, size_t len, size_t size);
/* Clear what blocked the last tick, if that only affects the text of an alert. */
void prove_forget_obstacle(struct rollout *r);

#endif
