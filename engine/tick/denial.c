/*
 * A request that the driver's settings forbid says nothing about the version, so it fails no check.
 * But no check passes either. The tick still runs the other checks, which may roll the version
 * back, and then ends without a step. That wait has no deadline, because a person ends it.
 */
#include "engine/tick/tick.h"

void note_denial(struct tick *t, enum denial denial)
{
    const bool is_paused_or_steered = has(t, F_COMMAND | F_SUSPEND);

    /* One Event for the whole wait, because a Canary may send few. */
    if (!is_denied(t) && !is_paused_or_steered && t->r->release.waiting.what != FOR_PERMISSION)
        with_text(t, event(t, EVENT_DENIED));
    if (denial > t->r->denial)
        t->r->denial = (uint8_t)denial;
}

flow_t wait_for_permission(struct tick *t)
{
    if (t->r->canary_overdue)
        note_blocker(t, FOR_MISSING_PODS); /* the pods' deadline keeps running */
    else
        reset_unjudged(t); /* afterwards, the checks get all their time again */
    t->r->gaps = 0;
    note_wait(t, FOR_PERMISSION);
    return END;
}
