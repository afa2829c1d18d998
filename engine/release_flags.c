#include "engine/release_flags.h"

#include <stddef.h>

#include "engine/facts.h"

const char *release_flags_conflict(const struct status *status, const struct release_memory *m)
{
    const uint32_t phase = status->phase < PHASE_COUNT ? phase_facts[status->phase] : 0;
    const bool analyses = phase & F_ANALYSING, waits = phase & F_WAITING;
    const bool promotes = phase & (F_PROMOTING | F_FINALISING), has_failed = phase & F_FAILED;
    const bool turns = m->way_back == BACK_TURNS, has_turned = m->way_back == BACK_LEAVES_CANARY;
    /* clang-format off */
    const struct {
        bool when, then;
        const char *rule;
    } rules[] = {
        {turns,               analyses,                   "a turn back is stored as an analysis"},
        {turns || has_turned, m->primary_ahead,           "a turn back finds the primary ahead"},
        {has_turned,          promotes,                   "traffic leaves a turned canary only in the promotion"},
        {m->way_back == BACK_SERVES_AT_ONCE, promotes,    "a canary serves at once only in the promotion"},
        {m->return_waits,     promotes,                   "traffic waits for its return only in the promotion"},
        {m->rolling_back,     analyses || waits,          "a rollback excludes a promotion, and ends with its release"},
        {m->promotion_due,    analyses || promotes,       "a promotion is due only in a release that has begun"},
        {m->stale_pods,       analyses || promotes,       "pods are stale only in a release that has begun"},
        {m->unapproved != 0,  analyses || waits,          "a version lacks its approval only before its promotion"},
        {m->aborted,          has_failed || waits || m->rolling_back, "an abort leads to a rollback"},
        {m->primary_lost,     status->phase != PHASE_SUCCEEDED, "a success has repaired a lost primary"},
    };
    /* clang-format on */

    if (status->phase >= PHASE_TERMINATING) /* a deletion may come at any moment */
        return NULL;
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        if (rules[i].when && !rules[i].then)
            return rules[i].rule;
    }
    return NULL;
}
