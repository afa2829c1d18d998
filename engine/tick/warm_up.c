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
    memory(t)->warm_up = (uint16_t)(memory(t)->warm_up > checks ? checks : memory(t)->warm_up - 1);
    t->r->pending |= PENDING_MEMORY;
}
