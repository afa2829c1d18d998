/*
 * Every running pod of a worker takes work. A sync may restore the target's replicas at any time,
 * and the ticks of a Canary that is paused, suspended or invalid end before they would notice.
 */
#include "adapters/operator/ask/by_pods.h"

/*
 * Must this worker (a target without a Service) have no pods, because its version was rejected or
 * its release is paused before it begins?
 */
static bool worker_is_held(const struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    const struct release_memory *memory = &r->release.memory;

    if (t->job->loaded != t->uid || canary_is_deleted(t->canary) || r->stored.canary_weight > 0 ||
        memory->primary_lost || memory->stands_in)
        return false;
    return r->stored.phase == PHASE_FAILED ||
           (memory->paused && !t->spec->suspend &&
            (phase_is_at_rest(r->stored.phase) || r->stored.phase == PHASE_WAITING));
}

static bool target_wants_pods(struct op_tick *t)
{
    cJSON *target = side_get(t, true);
    bool wants = target && json_int(json_get(target, "spec"), "replicas", 1) > 0;

    json_free(target);
    return wants;
}

/*
 * Stop the pods of a worker (a target without a Service) that was rejected, or is paused before its
 * release. If this fails, the next tick or the next change of the target does it.
 */
void worker_hold(struct op_tick *t)
{
    struct object_plan plan;
    struct requests r;
    struct status now;

    if (!worker_is_held(t) || tick_is_orphan(t) || !target_wants_pods(t))
        return;
    /* A save whose answer was lost may have begun the next release. */
    status_read(newest(t), &now);
    if (now.phase != t->job->rollout->stored.phase || now.canary_weight > 0)
        return;
    t->status = now;
    if (now.phase != PHASE_FAILED && !target_is_unpromoted(t))
        return;
    requests_init(t, &r);
    (void)split_rest(&r.workload, &plan);
    (void)write_apart(t, &plan);
}

void worker_trim(struct op_tick *t)
{
    struct answer unused = {0};

    if (t->spec->suspend || t->refused || worker_is_held(t) || !target_wants_pods(t))
        return;
    status_read(newest(t), &t->status);
    by_pods_reconcile(t, &unused);
}

bool worker_watches_target(const struct op_tick *t, const struct status *status)
{
    return status->phase == PHASE_WAITING || worker_is_held(t);
}

/*
 * Wake the Canary whenever the primary or the target's autoscaler changes, because every pod that
 * an autoscaler adds takes work.
 */
void worker_watch_more(struct op_tick *t)
{
    const struct object_spec *objects = &t->decoded->objects;

    by_pods_watch_primary(t);
    if (objects->scaler_kind != SCALER_NONE)
        workload_changes_follow_too(
            t->job, objects->scaler_kind == SCALER_KEDA ? &RESOURCE_SCALED_OBJECT : &RESOURCE_HPA,
            objects->scaler.name);
}

/*
 * Adjust the replicas of a worker (a target without a Service) between ticks, from the release's
 * first step on. Before that step, the engine decides whether its pods may run.
 */
void worker_follow(struct op_tick *t)
{
    const struct status *stored = &t->job->rollout->stored;

    if (stored->canary_weight != 0 || stored->phase >= PHASE_PROMOTING)
        by_pods_follow(t);
}
