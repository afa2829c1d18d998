/*
 * Once the primary has the new version, a release only goes forward.
 *
 * The copy to the primary and the save of its status are two writes, and anything can come between
 * them. The primary's version alone proves no promotion, because the primary may have been created
 * again from the target, or may have run that version before the release. So the status must show
 * beforehand that the promotion is due. Usually the save of its last step stores that. Otherwise
 * `promotion_due` is stored before the copy.
 */
#include "engine/pace.h"
#include "engine/tick/tick.h"

static bool status_shows_promotion_due(const struct tick *t)
{
    const struct status *st = &t->r->status;

    if (memory(t)->primary_lost || memory(t)->stands_in)
        return false;
    if (t->s->skip_analysis)
        return true;
    if (st->failed_checks >= t->s->analysis.threshold)
        return false;
    if (st->steps != STEPS_UNKNOWN)
        return st->steps == STEPS_TAKEN;
    return status_shows_last_step(st, t->s, t->r->iterations);
}

static bool goes_only_forward(const struct tick *t)
{
    return deviates(t->s, ONLY_FORWARD) && has(t, F_ANALYSING);
}

static bool promotion_was_due(const struct tick *t)
{
    return goes_only_forward(t) && (memory(t)->promotion_due || status_shows_promotion_due(t));
}

bool primary_has_taken_over(const struct tick *t)
{
    if (t->s->in_place) /* nothing is copied, so a version that is stable has been promoted */
        return t->r->primary_is_new && goes_only_forward(t);
    return t->r->primary_is_new && promotion_was_due(t);
}

void keep_promotion_due(struct tick *t)
{
    if (promotion_was_due(t))
        memory(t)->promotion_due = true;
}

void keep_stand_in_until_stored(struct tick *t, bool stood_in)
{
    if (stood_in && goes_only_forward(t))
        memory(t)->stands_in = true;
}

void keep_due_until_stored(struct tick *t, bool was_due)
{
    if (was_due && goes_only_forward(t))
        memory(t)->promotion_due = true;
}

/*
 * This ignores memory.promotion_due. The answer to a save can be lost, so the flag in this process
 * does not prove that it is stored.
 */
bool must_store_promotion_due(const struct tick *t)
{
    return goes_only_forward(t) && !status_shows_promotion_due(t);
}

/* ---- after a copy whose save was lost ---- */

bool promotion_has_begun(const struct tick *t)
{
    const struct rollout *r = t->r;

    if (!r->primary_is_new || r->reverted)
        return false;
    if (primary_has_taken_over(t) && !skips_blindly(t))
        return true;
    if (memory(t)->primary_lost)
        return false;
    if (t->s->skip_analysis || is_quick_revert(t) || r->command == COMMAND_PROMOTE)
        return !skips_blindly(t); /* these need no last check */
    if (r->iterations > 0)
        return r->status.iterations >= r->iterations;
    return (r->canary >= spec_max_weight(t->s) ||
            r->status.canary_weight >= spec_max_weight(t->s)) &&
           !memory(t)->stands_in;
}

bool restart_waits_for_primary(const struct tick *t)
{
    return goes_only_forward(t) && deviates(t->s, USERS_FOLLOW_PODS) && !skips_blindly(t) &&
           t->r->primary_pods == PODS_UNKNOWN;
}
