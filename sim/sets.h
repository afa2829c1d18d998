/*
 * sim/sets.h — the ReplicaSets of a Deployment that is released in place, in virtual time. The
 * engine sizes them during a trial (engine/in_place.h), and a rolling update does so otherwise.
 */
#ifndef COALMINE_SIM_SETS_H
#define COALMINE_SIM_SETS_H

#include "engine/facts.h"
#include "engine/in_place.h"
#include "sim/plan.h"

#define SIM_SETS_MAX 8

struct sim_set {
    revision_t revision;
    ms_t startup_ms;
    bool on_trial; /* it got its pods as the canary, and was not promoted */
    uint8_t state; /* enum side_state */
    int64_t has, started;
    /* `next` pods have started by next_ms. All that were requested later have by last_ms. */
    int64_t next;
    ms_t next_ms, last_ms;
};

struct sim_sets {
    struct sim_set items[SIM_SETS_MAX];
    revision_t stable, canary; /* 0 = there is no canary */
    struct in_place_pods pods; /* sim_sets_move() counts them, and the owner sets the rest */
    ms_t leaving_due_ms;       /* leaving pods stop then; 0 = there are none */
    ms_t next_due_ms;          /* the owner's new value for that; see second_deploy.h */
    ms_t gained_ms;            /* when the stable version last gained a pod */
};

/* The set of a revision. A new one takes the place of the smallest that is not stable. */
struct sim_set *sim_sets_find(struct sim_sets *s, revision_t revision);
/* Make every move that is possible by now. `target` is the revision that the Deployment names. */
void sim_sets_move(struct sim_sets *s, revision_t target, ms_t now_ms);
/* When another move may be possible; MS_NEVER = not by itself. */
ms_t sim_sets_next_ms(const struct sim_sets *s);

/* ---- what the operator answers, for the simulator and the prover alike ---- */

/* ASK_ROUTES_GET */
static inline int32_t sim_stored_weight(const struct status *st)
{
    return phase_facts[st->phase] & F_ANALYSING ? weight_clamp(st->canary_weight) : 0;
}

/* ASK_TARGET */
static inline enum drift sim_drift(const struct status *st, revision_t stable, revision_t target)
{
    if ((target == stable) == (target == st->promoted))
        return DRIFT_NONE;
    return target == stable ? DRIFT_TARGET_SERVES : DRIFT_OTHER_SERVES;
}

/* ASK_PRIMARY_READY: answer.promoted */
static inline bool sim_stable_is_released(const struct status *st, revision_t stable)
{
    return stable == st->applied &&
           ((phase_facts[st->phase] & F_IN_PROGRESS) || st->applied != st->promoted);
}

/* ASK_PRIMARY_READY: does it need all pods? Otherwise one is enough, and there is no deadline. */
static inline bool sim_awaits_promotion(const struct status *st)
{
    return st->phase == PHASE_PROMOTING || st->stage == RELEASE_PROMOTION_LATE;
}

#endif
