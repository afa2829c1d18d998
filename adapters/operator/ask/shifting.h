/*
 * adapters/operator/ask/shifting.h — how the work of a Canary shifts to its new version.
 *
 * The engine asks for weights and pods in the same way for every Canary. What the operator does for
 * them differs: it writes routes, it trades pods behind one Service or those of a worker, or it
 * sizes the ReplicaSets of the user's Deployment. shifting.c has a row for each way, and other
 * files ask that row instead of the spec.
 */
#ifndef COALMINE_OPERATOR_ASK_SHIFTING_H
#define COALMINE_OPERATOR_ASK_SHIFTING_H

#include "adapters/operator/base/tick.h"
#include "engine/enough_pods.h"

typedef void perform_one(struct op_tick *t, const struct ask *ask, struct answer *answer);

/* A function is NULL only if `asks` replaces all asks that would call it. */
struct shifting {
    perform_one *const *asks; /* by kind, where they differ from perform.c's table; or NULL */
    bool has_service;    /* without one, every running pod works, whether it is ready or not */
    bool moves_selector; /* a release writes the selector of the Service, if there is one */
    bool sizes_sides;    /* the steps decide how many pods each side has */
    bool caps_scaler;    /* a release holds both bounds of the autoscaler, and never gives up */
    bool selects_hash;   /* the main Service is the user's, and the canary's follows each push */
    bool holds_pushes;   /* a push has no pod until `hold` or a tick has run */

    /* ---- the two sides ---- */

    /* The owner of a side's pods; the caller frees it. NULL = it cannot be read. */
    cJSON *(*side)(struct op_tick *t, bool canary);
    void (*canary_ready)(struct op_tick *t, struct workload_readiness *ret_readiness);

    /* ---- weights ---- */

    void (*get)(struct op_tick *t, struct answer *answer);
    /* ASK_ROUTES_SET and ASK_ROUTES_RECONCILE. */
    void (*write)(struct op_tick *t, const struct ask *ask, struct answer *answer);
    /* Set t->ask->apex_selector, if the stored weight decides it. */
    void (*read_selector)(struct op_tick *t);

    /* ---- the pods of a release, from its start to its end ---- */

    void (*scale_up)(struct op_tick *t, struct answer *answer);
    /* The target had so many pods, and they were stopped to be replaced. */
    void (*scale_up_again)(struct op_tick *t, int64_t pods, struct answer *answer);
    /* The version was copied to the primary. */
    void (*promoted)(struct op_tick *t);
    /* The target was scaled to zero. */
    void (*ended)(struct op_tick *t, struct answer *answer);

    /* ---- capacity ---- */

    /* If users could not reach the canary's pods at this step, answer so and return true. */
    bool (*is_unreachable)(struct op_tick *t, const struct ask *ask, struct answer *answer);
    /* NULL if the weight does not split the pods, or the split cannot be read. */
    const struct split *(*split)(struct op_tick *t, struct split *ret_split);
    /* Request the pods for a move. False if the side is simply to grow (enough_pods.c). */
    bool (*trade)(struct op_tick *t, const struct pods_move *m, struct answer *answer);
    /* Does the release have to reckon with an autoscaler that the Canary does not name? */
    bool (*primary_has_scaler)(struct op_tick *t);

    /* ---- between ticks; what fails here is done by the next tick ---- */

    /* Must changes of the target wake the Canary even outside a release? */
    bool (*watches_target)(const struct op_tick *t, const struct status *status);
    /* During a release, have changes of further objects wake the Canary. */
    void (*watch_more)(struct op_tick *t);
    /* Such a change has come: give both sides the pods that they should have now. */
    void (*follow)(struct op_tick *t);
    /* The same while a tick waits for a webhook or a metric server (meanwhile.c). */
    void (*meanwhile)(struct op_tick *t);
    /* In any phase, stop the pods that a sync or a freed autoscaler has added. */
    void (*trim)(struct op_tick *t);
    /* After a run of any kind: stop a rejected or paused worker, or size the ReplicaSets. */
    void (*hold)(struct op_tick *t);
};

const struct shifting *shifting_of(const struct op_tick *t);

#endif
