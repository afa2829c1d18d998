/* How far a member of a group has got. engine/fleet.h compares the members by these counts. */
#include "engine/pace.h"
#include "engine/tick/tick.h"

uint16_t steps_taken(const struct tick *t, const struct status *status, int32_t weight)
{
    int32_t steps = pace_is_watching(t->s, status);

    if (memory(t)->stands_in)
        return 0; /* it has traffic only because the primary is down */
    if (pace_has_weights(t->s)) {
        for (int32_t at = pace_next_weight(t->s, 0); at > 0 && at <= weight;
             at = pace_next_weight(t->s, at))
            steps++;
    } else {
        /* WaitingPromotion repeats the last iteration. The blue/green switch is one more step. */
        steps = status->iterations;
        if (status->phase == PHASE_WAITING_PROMOTION && steps < pace_iterations(t->s))
            steps = pace_iterations(t->s);
    }
    return (uint16_t)(steps < 0 ? 0 : steps < STEP_PROMOTION ? steps : STEP_PROMOTION - 1);
}

/*
 * Only ready_with_group survives an operator restart. It counts again once the member has seen that
 * it still has its pods and traffic. Before any other step, the check is repeated.
 */
void membership_load(struct rollout *r)
{
    bool ready = r->release.memory.ready_with_group && (r->stored.phase == PHASE_PROGRESSING ||
                                                        r->stored.phase == PHASE_WAITING_PROMOTION);

    r->membership.state = ready ? MEMBER_RECALLED : MEMBER_CHECKING;
    r->membership.step = r->membership.steps_least = r->membership.steps_most = 0;
    r->membership.counted = r->membership.climbs = false;
    r->membership.weight = weight_clamp(r->stored.canary_weight);
}

void membership_follow_routes(struct rollout *r, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK && r->ask_kind == ASK_ROUTES_GET)
        r->membership.weight = weight_clamp(a->canary);
    if (a->outcome == OUTCOME_OK && r->ask_kind == ASK_ROUTES_SET)
        r->membership.weight = weight_clamp(r->next_canary);
}

/* Does the release go step by step, with a primary that traffic can go back to? */
static bool goes_by_steps(const struct tick *t)
{
    const bool is_before_promotion = phase_facts[t->r->stored.phase] & (F_WAITING | F_ANALYSING);
    const bool skips_analysis = t->s->skip_analysis || t->r->command == COMMAND_PROMOTE;
    const bool replaces_lost_primary = t->r->membership.weight == WEIGHT_TOTAL &&
                                       (memory(t)->stands_in || memory(t)->primary_lost);

    return is_before_promotion && !skips_analysis && !starts_revert(t) && !replaces_lost_primary;
}

/*
 * Count the member's steps for the fleet. A member with fewer steps than the others is not behind
 * once it has taken them all.
 */
static void note_steps(struct tick *t)
{
    const struct status *stored = &t->r->stored;
    struct membership *c = &t->r->membership;
    bool by_steps = stored->phase < PHASE_COUNT && goes_by_steps(t);
    int32_t weight = c->weight;

    c->steps_least = c->steps_most = 0;
    c->counted = true;
    c->climbs = by_steps;
    if (!by_steps || stored->phase == PHASE_WAITING)
        return;
    c->steps_least = steps_taken(t, stored, weight);
    if (c->steps_least > 0 && weight < WEIGHT_TOTAL && pace_is_watching(t->s, stored))
        c->steps_least--;
    c->steps_most =
        steps_taken(t, stored, weight > stored->canary_weight ? weight : stored->canary_weight);
    c->climbs = pace_has_weights(t->s) ? pace_next_weight(t->s, weight) > 0
                                       : c->steps_least < pace_iterations(t->s);
}

/*
 * Update the member's step and state. A member that was allowed to advance but is still at its
 * step, as after mirroring, stays MEMBER_MOVING, so that it blocks no other member.
 */
void membership_end_tick(struct tick *t)
{
    const struct status *stored = &t->r->stored;
    struct membership *c = &t->r->membership;
    bool analysing = stored->phase == PHASE_PROGRESSING || stored->phase == PHASE_WAITING_PROMOTION;
    int32_t weight = deviates(t->s, TELL_FIRST) ? t->r->routed / 2 : stored->canary_weight;
    uint16_t step = 0;

    c->has_turn = false;
    if (c->in_group)
        note_steps(t);
    if (analysing && c->in_group &&
        (c->state == MEMBER_PASSED || (has(t, F_MEND) && c->state != MEMBER_CHECKING)))
        return; /* a correction that moved traffic has already reset the state */
    if (analysing && c->in_group)
        step = memory(t)->ready_with_group ? STEP_PROMOTION : steps_taken(t, stored, weight);
    if (c->state != MEMBER_MOVING && step > c->step)
        step = c->step; /* after a crash the routes may have less than the status says */
    if (!analysing || c->state != MEMBER_MOVING || step != c->step)
        c->state = MEMBER_CHECKING;
    c->step = step;
}
