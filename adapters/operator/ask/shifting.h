/*
 * adapters/operator/ask/shifting.h — the ways to shift traffic or work to a new version.
 *
 * The engine asks for weights and pods in the same way for every Canary. Depending on the mode, the
 * operator writes routes, changes the replicas of both sides (behind one Service, or of a worker),
 * or resizes the ReplicaSets of the user's Deployment. shifting.c has a struct shifting for each
 * mode. Code that moves traffic or pods calls that struct. Rules that exist in one mode only, such
 * as those for the guard of in-place mode, test the spec themselves.
 */
#ifndef COALMINE_OPERATOR_ASK_SHIFTING_H
#define COALMINE_OPERATOR_ASK_SHIFTING_H

#include "adapters/operator/base/tick.h"
#include "engine/enough_pods.h"

typedef void perform_one(struct op_tick *t, const struct ask *ask, struct answer *answer);

/*
 * The traits and operations of one way to shift traffic. A function may be NULL only if `asks`
 * overrides every request of the engine that would call it.
 */
struct shifting {
    perform_one *const *asks; /* overrides of perform.c's table, by kind of ask; or NULL */
    bool has_service;         /* false for a worker, whose pods take work even when not ready */
    bool moves_selector; /* a release writes the selector of the Service, if there is one */
    bool sizes_sides;    /* the steps decide how many pods each side has */
    /*
     * A release sets the autoscaler's minimum and maximum, and restores them however often another
     * tool reverts them.
     */
    bool caps_scaler;
    /*
     * The canary's Service selects each new version by its pod-template-hash, and the main Service
     * stays the user's.
     */
    bool selects_hash;
    bool holds_pushes; /* a deploy gets no pod until `hold` or a tick has run */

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
    /* Scale the target back to `pods`, after its pods were stopped to be replaced. */
    void (*scale_up_again)(struct op_tick *t, int64_t pods, struct answer *answer);
    /* Called after the version was copied to the primary. */
    void (*promoted)(struct op_tick *t);
    /* Called after the target was scaled to zero. */
    void (*ended)(struct op_tick *t, struct answer *answer);

    /* ---- capacity ---- */

    /* If traffic could not reach the canary's pods at this step, answer so and return true. */
    bool (*is_unreachable)(struct op_tick *t, const struct ask *ask, struct answer *answer);
    /* NULL if the weight does not split the pods, or the split cannot be read. */
    const struct split *(*split)(struct op_tick *t, struct split *ret_split);
    /* Resize both sides for a traffic shift. False = enough_pods.c just scales one side up. */
    bool (*trade)(struct op_tick *t, const struct pods_move *m, struct answer *answer);
    /* Does the primary have an autoscaler that the Canary does not name? */
    bool (*primary_has_scaler)(struct op_tick *t);

    /* ---- between ticks; what fails here is done by the next tick ---- */

    /* Must changes of the target wake the Canary even outside a release? */
    bool (*watches_target)(const struct op_tick *t, const struct status *status);
    /* During a release, have changes of further objects wake the Canary. */
    void (*watch_more)(struct op_tick *t);
    /* After a watched object has changed, give both sides the pods that they should have now. */
    void (*follow)(struct op_tick *t);
    /* The same while a tick waits for a webhook or a metric server (meanwhile.c). */
    void (*meanwhile)(struct op_tick *t);
    /* In any phase, stop the pods that a GitOps sync or an uncapped autoscaler has added. */
    void (*trim)(struct op_tick *t);
    /* After a run of any kind: stop a rejected or paused worker, or size the ReplicaSets. */
    void (*hold)(struct op_tick *t);
};

const struct shifting *shifting_of(const struct op_tick *t);

#endif
