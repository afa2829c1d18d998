/*
 * sim/sets.h — simulates the ReplicaSets of a Deployment in in-place mode. The engine sizes them
 * during the analysis (engine/in_place.h), and a rolling update does so at other times.
 */
#ifndef COALMINE_SIM_SETS_H
#define COALMINE_SIM_SETS_H

#include "engine/facts.h"
#include "engine/in_place.h"
#include "sim/plan.h"

#define SIM_SETS_MAX 8
#define FRESH_BATCHES_MAX 3

struct sim_set {
    revision_t revision;
    ms_t startup_ms;
    bool on_trial; /* it got its pods as the canary, and was not promoted */
    uint8_t state; /* enum side_state */
    int64_t has, started;
    /* At next_ms, `started` becomes `next`. Pods that were requested later start by last_ms. */
    int64_t next;
    ms_t next_ms, last_ms;
    /* Started pods that wait for minReadySeconds, oldest first. Unused batches have no pods. */
    struct fresh_batch {
        int64_t pods;
        ms_t due_ms;
    } fresh[FRESH_BATCHES_MAX];
};

struct sim_sets {
    struct sim_set items[SIM_SETS_MAX];
    revision_t stable, canary; /* 0 = there is no canary */
    struct in_place_pods pods; /* sim_sets_move() sets the counts, and the caller the rest */
    ms_t leaving_due_ms;       /* deadline for stopping the SET_LEAVING pods; 0 = there are none */
    ms_t next_due_ms;          /* the caller's next leaving_due_ms; see engine/second_deploy.h */
    ms_t gained_ms;            /* when the stable version last gained a pod */
    struct recovery_wait recovery;
    bool awaits_recovery;
    bool may_grow; /* the caller's part of pods.may_grow */
};

/* Find or create a revision's set. A new set replaces the smallest one that is not stable. */
struct sim_set *sim_sets_find(struct sim_sets *s, revision_t revision);
/* Resize the sets as far as possible by `now_ms`. `target` is the Deployment's revision. */
void sim_sets_move(struct sim_sets *s, revision_t target, ms_t now_ms);
/* When sim_sets_move() may have more to do; MS_NEVER = only after an outside change. */
ms_t sim_sets_next_ms(const struct sim_sets *s);

/* ---- what the operator answers, for the simulator and the prover alike ---- */

/* The canary's weight in the answer to ASK_ROUTES_GET. */
static inline int32_t sim_stored_weight(const struct status *st)
{
    return phase_facts[st->phase] & F_ANALYSING ? weight_clamp(st->canary_weight) : 0;
}

/* answer.drift for ASK_TARGET. */
static inline enum drift sim_drift(const struct status *st, revision_t stable, revision_t target)
{
    if ((target == stable) == (target == st->promoted))
        return DRIFT_NONE;
    return target == stable ? DRIFT_TARGET_SERVES : DRIFT_OTHER_SERVES;
}

/* answer.promoted for ASK_PRIMARY_READY. */
static inline bool sim_stable_is_released(const struct status *st, revision_t stable)
{
    return stable == st->applied &&
           ((phase_facts[st->phase] & F_IN_PROGRESS) || st->applied != st->promoted);
}

/* Does ASK_PRIMARY_READY require all pods? Otherwise one is enough, and there is no deadline. */
static inline bool sim_awaits_promotion(const struct status *st)
{
    return st->phase == PHASE_PROMOTING || st->stage == RELEASE_PROMOTION_LATE;
}

#endif
