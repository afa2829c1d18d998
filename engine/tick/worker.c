/*
 * Keeps a worker's pods from running unchecked before the first step.
 *
 * A worker has no Service, so its pods take work as soon as they start. While the first step waits,
 * they are either analysed or stopped. The same applies in in-place mode, where the Service selects
 * every pod.
 */
#include "engine/pace.h"
#include "engine/tick/tick.h"

bool worker_awaits_first_step(const struct tick *t)
{
    return spec_pods_work_at_once(t->s) && t->r->status.phase == PHASE_PROGRESSING &&
           !has_taken_a_step(t) && !t->s->skip_analysis && !person_promotes(t);
}

/* ---- analysed: the wait comes after the pre-rollout hooks, which need the pods ---- */

static bool waits_with_pods(unsigned wait)
{
    return wait == FOR_GATE || wait == FOR_GROUP || wait == FOR_TURN || wait == FOR_ROUTES ||
           wait == FOR_MISSING_PODS || wait == FOR_PERMISSION;
}

void note_waiting_worker(struct tick *t)
{
    if (!worker_awaits_first_step(t)) {
        memory(t)->worker_waits = false;
    } else if (waits_with_pods(t->r->release.waiting.what) && !memory(t)->worker_waits) {
        memory(t)->worker_waits = true;
        begin_warm_up(t, true); /* the checks of these pods begin now */
    }
}

int32_t rollout_checked_weight(const struct rollout *r, const struct spec *spec)
{
    return r->canary == 0 && r->release.memory.worker_waits ? pace_next_weight(spec, 0) : r->canary;
}

/* This runs early, because a tick that ends before its check overwrites the recorded wait. */
void keep_wait_in_place(struct tick *t)
{
    if (t->s->in_place && t->r->status.canary_weight == 0)
        note_waiting_worker(t);
}

/* ---- stopped: no check is possible, or the new version should get no work ---- */

bool worker_must_stop(const struct tick *t)
{
    const struct rollout *r = t->r;
    bool lasts = r->waits == r->release.waiting.what; /* one failed request stops no pods */

    if (!worker_awaits_first_step(t) || r->stored.phase != PHASE_PROGRESSING ||
        r->stored.canary_weight > 0 || r->primary_pods == PODS_NONE)
        return false;
    if (r->waits == FOR_OBJECTS || r->waits == FOR_PRIMARY)
        return lasts;
    return r->waits == FOR_WINDOW || r->waits == FOR_OLD_ERRORS || r->waits == FOR_SPEC;
}

flow_t stop_waiting_worker(struct tick *t)
{
    RESUMABLE(t) {
        event(t, EVENT_WORKER_STOPPED);
        CALL(stop_canary(t));
        memory(t)->worker_waits = false;
    }
    return END;
}
