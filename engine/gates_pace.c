/*
 * Steps of their own length, the watch before the promotion, and the rollback that does not wait
 * for the next tick. engine/pace.h says how checks are counted.
 */
#include "engine/pace.h"
#include "engine/walk.h"

/* A canary that stands in for the primary has all users too, but nowhere to send them back to. */
static bool is_watching(const struct walk *w)
{
    bool stands_in =
        remembers(w, MEMORY_CARRIES) || (remembers(w, MEMORY_PRIMARY_LOST) && !w->r->primary_ready);

    return pace_is_watching(w->s, &w->r->status) && !stands_in;
}

/* ---- staying where the release is ---- */

/* The count to store if this check passes. A step whose save was lost has no checks yet. */
static int32_t count_with_this_check(const struct walk *w)
{
    const struct status *st = &w->r->status;

    if (st->canary_weight != w->r->canary || st->iterations < 0)
        return 1;
    return st->iterations < INT32_MAX ? st->iterations + 1 : INT32_MAX;
}

static int32_t checks_at_this_weight(const struct walk *w)
{
    int32_t checks = 0, weight = 0;

    if (!skips_steps(w) || !pace_has_weights(w->s))
        return pace_step_checks(w->s, w->r->canary);
    while ((weight = pace_next_weight(w->s, weight)) > 0)
        checks += pace_step_checks(w->s, weight);
    return checks;
}

bool stays_for_more_checks(const struct walk *w)
{
    const struct rollout *r = w->r;

    if (skips_steps(w) && count_with_this_check(w) < checks_at_this_weight(w))
        return true;
    if (is_watching(w))
        return count_with_this_check(w) - pace_watch_start(w->s) < pace_watch_checks(w->s);
    if (r->status.phase == PHASE_WAITING_PROMOTION && r->canary >= spec_max_weight(w->s))
        return false; /* the last step has had its checks */
    return count_with_this_check(w) < pace_step_checks(w->s, r->canary);
}

/* Keep watching while confirm-promotion is closed. The count stops at the watch's length. */
static flow_t stay_at_gate(struct walk *w)
{
    int32_t stored = w->r->status.iterations;

    if (stored - pace_watch_start(w->s) >= pace_watch_checks(w->s))
        return save_iterations(w, stored);
    tell_halt(w, EVENT_CP_HALT, ALERT_CONFIRM_PROMOTION);
    return save_iterations(w, count_with_this_check(w));
}

flow_t gate_stay_save_enter(struct walk *w)
{
    int32_t checks = count_with_this_check(w);

    if (!stays_for_more_checks(w))
        return stay_at_gate(w);
    if (is_watching(w)) {
        event(w, EVENT_WATCH)->a = pace_watch_checks(w->s);
    } else {
        struct note *n = event(w, EVENT_STAY);

        n->a = w->r->canary;
        n->b = checks_at_this_weight(w);
    }
    if (!pace_has_weights(w->s))
        return save_iterations(w, checks);
    save_weight(w, w->r->canary);
    w->r->saving.iterations = checks;
    return ASKED;
}

/* ---- the watch ---- */

/* A primary that cannot serve offers no way back, so the release that repairs it has no watch. */
bool watch_is_due(const struct walk *w)
{
    return w->s->watch_ms > 0 && !is_watching(w) && w->r->primary_ready;
}

/* Store the watch before moving users, so that one failed check rolls back even after a crash. */
flow_t gate_watch_save_enter(struct walk *w)
{
    event(w, EVENT_WATCH)->a = pace_watch_checks(w->s);
    save_sync(w, PHASE_PROGRESSING, WEIGHT_TOTAL, w->r->status.failed_checks,
              pace_watch_start(w->s));
    w->r->saving.record = RECORD_APPLIED;
    return ASKED;
}

bool watch_lacks_users(const struct walk *w)
{
    return is_watching(w) && w->r->canary < WEIGHT_TOTAL && may_advance(w);
}

flow_t gate_watch_routes_answered(struct walk *w, const struct answer *a)
{
    if (gate_carry_routes_answered(w, a) == NEXT && has(w, F_COUNTED))
        w->r->stopped_at = G_WATCH_ROUTES;
    return END;
}

/* ---- rolling back in the same tick ---- */

static bool uses_up_threshold(const struct walk *w)
{
    return w->r->status.failed_checks + 1 >= w->s->analysis.threshold;
}

void fail_watch(struct walk *w)
{
    if (!is_watching(w) || uses_up_threshold(w))
        return; /* the threshold has an Event and an alert of its own */
    event(w, EVENT_RB_WATCH)->a = w->r->status.failed_checks + 1;
    alert(w, ALERT_WATCH);
    remember(w, MEMORY_ROLLING_BACK);
}

/* Users go back even if the verdict could not be stored. */
flow_t gate_check_failed_save_answered(struct walk *w, const struct answer *a)
{
    flow_t flow = gate_raw_or_end(w, a);

    if (!is_watching(w) && !(w->s->rolls_back_at_once && uses_up_threshold(w)))
        return flow;
    w->r->status.failed_checks++;
    return G_ROLLBACK;
}
