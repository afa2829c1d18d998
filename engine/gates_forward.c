/*
 * Once the primary has the new version, a release only goes forward.
 *
 * The copy to the primary and the save of its status are two writes, and anything can come between
 * them. The primary's version alone proves no promotion, because the primary may have been created
 * again from the target, or may have run that version before the release. So the status must show
 * beforehand that the promotion is due. Usually its last step shows that. Otherwise
 * MEMORY_PROMOTION_DUE is stored before the copy.
 */
#include "engine/pace.h"
#include "engine/walk.h"

static bool status_shows_promotion_due(const struct walk *w)
{
    const struct status *st = &w->r->status;

    if (remembers(w, MEMORY_PRIMARY_LOST | MEMORY_CARRIES))
        return false;
    if (has(w, F_SKIP))
        return true;
    if (st->failed_checks >= w->s->analysis.threshold)
        return false;
    if (pace_has_weights(w->s))
        return st->canary_weight >= spec_max_weight(w->s);
    return st->iterations > 0 && st->iterations >= w->r->iterations;
}

static bool goes_only_forward(const struct walk *w)
{
    return deviates(w->s, ONLY_FORWARD) && has(w, F_ANALYSING);
}

static bool promotion_was_due(const struct walk *w)
{
    return goes_only_forward(w) &&
           (remembers(w, MEMORY_PROMOTION_DUE) || status_shows_promotion_due(w));
}

bool primary_has_taken_over(const struct walk *w)
{
    return w->r->primary_is_new && promotion_was_due(w);
}

void keep_promotion_due(struct walk *w)
{
    if (promotion_was_due(w))
        remember(w, MEMORY_PROMOTION_DUE);
}

void keep_until_stored(struct walk *w, uint32_t flags)
{
    if (goes_only_forward(w))
        remember(w, flags);
}

/* ---- before the copy ---- */

/* The mark in this process does not prove that it is stored: the answer of a save can be lost. */
flow_t note_promotion_due(struct walk *w)
{
    bool just_stored = w->r->gate == G_PROMOTION_DUE_SAVE;

    keep_promotion_due(w);
    return goes_only_forward(w) && !just_stored && !status_shows_promotion_due(w)
               ? G_PROMOTION_DUE_SAVE
               : NEXT;
}

flow_t gate_promotion_due_enter(struct walk *w)
{
    start_save(w, SAVE_MEMORY)->memory |= MEMORY_PROMOTION_DUE;
    return ASKED;
}

flow_t gate_promotion_due_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    return has(w, F_SKIP) ? G_SKIP_PROMOTE : G_PROMOTE;
}

/* ---- after a copy whose save was lost ---- */

bool restart_waits_for_primary(const struct walk *w)
{
    return goes_only_forward(w) && deviates(w->s, USERS_FOLLOW_PODS) && !has(w, F_SKIP_BLIND) &&
           w->r->primary_pods == PODS_UNKNOWN;
}

flow_t call_rollback_off(struct walk *w)
{
    event(w, EVENT_TOO_LATE);
    if (w->r->command == COMMAND_ABORT)
        refuse_command(w, REFUSED_PROMOTED);
    return G_PROMOTE_SAVE;
}

void forget_rollback(struct walk *w)
{
    if (deviates(w->s, ONLY_FORWARD))
        w->r->memory &=
            ~(uint32_t)(MEMORY_ROLLING_BACK | MEMORY_THRESHOLD_ALERTED | MEMORY_GROUP_FAILED);
}
