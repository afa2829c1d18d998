/*
 * The warm-up: after a step that adds pods, the first checks excuse slow responses
 * (engine/metric_judge.c). It is counted in checks instead of time, so that a pause does not use it
 * up and an operator restart does not renew it.
 */
#include "engine/pace.h"
#include "engine/tick/tick.h"

void begin_warm_up(struct tick *t, bool is_first_step)
{
    const int32_t checks = pace_warm_up_checks(t->s);

    if (checks > 0 && (is_first_step || pace_warms_up_again(t->s)))
        memory(t)->warm_up = (uint16_t)(checks + 1);
}

void count_warm_up(struct tick *t)
{
    const int32_t checks = pace_warm_up_checks(t->s); /* the Canary may have been edited */

    if (memory(t)->warm_up == 0)
        return;
    t->r->pending |= PENDING_MEMORY;
    /* In in-place mode, a step starts its pods after it is stored. The count begins with them. */
    if (t->s->in_place && t->r->canary_short && checks > 0 && memory(t)->warm_up > checks)
        return;
    memory(t)->warm_up = (uint16_t)(memory(t)->warm_up > checks ? checks : memory(t)->warm_up - 1);
}

void keep_warm_up(struct tick *t)
{
    if (memory(t)->warm_up > 0)
        begin_warm_up(t, true);
}

void wait_for_warm_up(struct tick *t)
{
    if (t->s->in_place && t->r->canary_short)
        note_blocker(t, FOR_MISSING_PODS);
    else if (t->s->in_place && t->r->release.unjudged >= spec_unjudged_checks(t->s))
        tick_does_not_count(t); /* pods that came just in time still get their warm-up */
    note_wait(t, FOR_WARM_UP);
}
