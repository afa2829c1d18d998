/*
 * How a rollout ends: rollback, failed promotion, cancel, post-rollout hooks, finalizer.
 */
#include "engine/walk.h"

/* ---- §5.1 rollback ---- */

flow_t gate_rollback_enter(struct walk *w)
{
    if (primary_has_taken_over(w))
        return call_rollback_off(w);
    if (deviates(w->s, FINISH_ROLLBACK))
        remember(w, MEMORY_ROLLING_BACK);
    if (w->r->status.failed_checks >= w->s->analysis.threshold) {
        event(w, EVENT_RB_THRESHOLD)->a = w->r->status.failed_checks;
        alert_once(w, ALERT_THRESHOLD, MEMORY_THRESHOLD_ALERTED, NULL);
    }
    return deviates(w->s, SAFE_ROLLBACK) && !w->r->primary_ready ? NEXT : G_ROLLBACK_ROUTES;
}

flow_t gate_rollback_primary_answered(struct walk *w, const struct answer *a)
{
    bool follows = deviates(w->s, USERS_FOLLOW_PODS);

    w->r->primary_is_new |= follows && a->promoted;
    if (primary_has_taken_over(w))
        return call_rollback_off(w);
    w->r->primary_ready = a->outcome == OUTCOME_OK || (follows && a->ready_pods == PODS_SOME);
    if (w->r->primary_ready)
        return G_ROLLBACK_ROUTES;
    if (follows)
        w->r->primary_pods = a->ready_pods;
    if (follows && a->outcome == OUTCOME_RETRY && a->ready_pods == PODS_UNKNOWN)
        return raw(w, a); /* the primary's pods are unknown, so the next tick asks again */
    return NEXT;
}

flow_t gate_rollback_canary_answered(struct walk *w, const struct answer *a)
{
    bool some = deviates(w->s, USERS_FOLLOW_PODS) && a->ready_pods == PODS_SOME;

    if ((a->outcome != OUTCOME_OK && !some) || a->no_pods)
        return G_ROLLBACK_ROUTES; /* neither side serves, so traffic waits for the primary */
    if (!w->s->provider_is_kubernetes)
        event(w, EVENT_HELD_ON_CANARY);
    remember(w, MEMORY_PRIMARY_LOST);
    return G_PROMOTION_FAILED_ROUTES;
}

flow_t gate_rollback_routes_enter(struct walk *w)
{
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

flow_t gate_rollback_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a); /* the phase stays, so the whole sequence is repeated */
    event_in(w, EVENT_FAILED, PHASE_FAILED);
    gauge_weights(w, WEIGHT_TOTAL, 0);
    return NEXT;
}

/* Record the analysed revision as failed. A newer target is then still detected as a release. */
static flow_t save_failed(struct walk *w, int32_t weight, uint32_t kept)
{
    save_end(w, PHASE_FAILED, weight, kept);
    if (deserves_another_try(w))
        w->r->saving.memory |= MEMORY_UNMEASURED;
    if (w->r->command == COMMAND_ABORT && deviates(w->s, KEEP_WORD))
        w->r->saving.memory |= MEMORY_ABORTED;
    w->r->saving.memory |= group_marks(w);
    if (deviates(w->s, KEEP_REVISION) && has(w, F_ANALYSING | F_PROMOTING | F_FINALISING))
        w->r->saving.record = RECORD_APPLIED;
    return ASKED;
}

flow_t gate_rollback_save_enter(struct walk *w)
{
    return save_failed(w, 0, 0);
}

/* Clear the command at the end of a rollout. Refuse it if it asked for something else. */
static void end_command(struct walk *w, enum command obeyed)
{
    if (w->r->command == obeyed)
        w->r->command = COMMAND_NONE;
    else
        refuse_for_release(w, REFUSED_IN_PHASE);
}

/* Revert only a version that ran and failed by its own fault. */
bool rollout_wants_git_revert(const struct rollout *r, const struct spec *spec)
{
    return spec->git_secret && r->ask_kind == ASK_SAVE && r->saving.phase == PHASE_FAILED &&
           (r->facts & F_STARTING) == 0 && !was_taken_back(r->saving.memory) &&
           !(r->saving.memory & MEMORY_UNMEASURED);
}

flow_t gate_failed_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK) {
        log_error(w, LOG_SAVE_FAILED, a);
        return END;
    }
    end_command(w, COMMAND_ABORT);
    if (rollout_wants_git_revert(w->r, w->s))
        event_in(w, EVENT_GIT_REVERT, PHASE_FAILED);
    w->r->after = AFTER_FAILED;
    w->r->cursor = 0;
    gauge_status(w, PHASE_FAILED);
    count(w, GAUGE_FAILURES, ANALYSIS_COMPLETED);
    return G_POST_ROLLOUT;
}

/* ---- §5.2 failed promotion ---- */

flow_t gate_promotion_failed_enter(struct walk *w)
{
    const struct note *cause;
    struct answer a;

    /* Only G16 jumps here, right after it has reported why the primary is not ready. */
    assert(w->out->note_count > 0);
    cause = &w->out->notes[w->out->note_count - 1];
    memset(&a, 0, sizeof a);
    a.text = cause->text;
    a.text_len = cause->text_len;
    add_text(event(w, EVENT_PROMO_FAILED), &a);
    alert_once(w, ALERT_PROMOTION_FAILED,
               deviates(w->s, ONLY_FORWARD) ? MEMORY_THRESHOLD_ALERTED : MEMORY_PROMOTION_ALERTED,
               &a);
    return deviates(w->s, SAFE_ROLLBACK) ? NEXT : G_PROMOTION_FAILED_ROUTES;
}

flow_t gate_promotion_failed_ready_answered(struct walk *w, const struct answer *a)
{
    if (a->no_pods)
        return G_ROLLBACK_ROUTES; /* a canary without pods cannot hold the traffic */
    if (a->outcome == OUTCOME_OK ||
        (deviates(w->s, USERS_FOLLOW_PODS) && a->ready_pods == PODS_SOME))
        return w->r->primary_pods == PODS_SOME ? G_PUSHED_TARGET : NEXT;
    raw(w, a);
    return a->ready_pods == PODS_NONE && w->r->primary_pods == PODS_SOME ? G_ROLLBACK_ROUTES : END;
}

/*
 * With provider kubernetes the Service always selects the primary, so the canary cannot take over.
 */
static bool cannot_hold(const struct walk *w)
{
    return w->s->provider_is_kubernetes && deviates(w->s, SAFE_ROLLBACK);
}

flow_t gate_promotion_failed_routes_enter(struct walk *w)
{
    if (w->r->primary_pods == PODS_NONE && !cannot_hold(w))
        remember(w, MEMORY_CARRIES);
    return cannot_hold(w) ? G_PROMOTION_FAILED_SAVE : ask_routes(w, 0, WEIGHT_TOTAL, false);
}

flow_t gate_promotion_failed_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, 0, WEIGHT_TOTAL);
    return NEXT;
}

flow_t gate_promotion_failed_save_enter(struct walk *w)
{
    if (remembers_lost_primary(w))
        remember(w, MEMORY_PRIMARY_LOST);
    return save_failed(w, cannot_hold(w) ? 0 : WEIGHT_TOTAL, MEMORY_PRIMARY_LOST | MEMORY_CARRIES);
}

/* ---- the target went back to the promoted revision: cancel ---- */

flow_t gate_cancel_routes_enter(struct walk *w)
{
    if (deviates(w->s, SAFE_ROLLBACK) && !w->r->primary_ready)
        /* keep the canary, which may serve all users, until the primary is back */
        return G_CANARY_READY;
    event(w, EVENT_REVERTED);
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

flow_t gate_cancel_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, WEIGHT_TOTAL, 0);
    return NEXT;
}

flow_t gate_cancel_save_enter(struct walk *w)
{
    save_end(w, PHASE_SUCCEEDED, 0, 0);
    w->r->saving.record = RECORD_PROMOTED;
    return ASKED;
}

flow_t gate_cancel_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    end_command(w, COMMAND_ABORT);
    gauge_status(w, PHASE_SUCCEEDED);
    return END;
}

/* ---- post-rollout hooks, the last step of a rollout ---- */

static flow_t post_rollout_end(struct walk *w)
{
    if (w->r->after == AFTER_DONE) {
        event_in(w, EVENT_DONE, PHASE_SUCCEEDED);
        alert(w, ALERT_DONE);
    } else if (w->r->after == AFTER_SKIPPED) {
        event_in(w, EVENT_DONE_SKIP, PHASE_SUCCEEDED);
        alert(w, ALERT_SKIPPED);
    }
    return END;
}

flow_t gate_post_rollout_enter(struct walk *w)
{
    enum phase payload = w->r->after == AFTER_FAILED ? PHASE_FAILED : PHASE_SUCCEEDED;
    flow_t flow = next_hook(w, HOOK_POST_ROLLOUT, payload);

    return flow == NEXT ? post_rollout_end(w) : flow;
}

flow_t gate_post_rollout_answered(struct walk *w, const struct answer *a)
{
    bool ok = a->outcome == OUTCOME_OK;
    struct note *n = event(w, ok ? EVENT_POST_OK : EVENT_POST_FAIL);

    n->index = (uint16_t)w->r->cursor;
    if (w->r->after != AFTER_FAILED)
        n->phase = PHASE_SUCCEEDED;
    if (ok) {
        w->r->cursor++;
        return AGAIN;
    }
    add_text(n, a);
    return post_rollout_end(w); /* the remaining hooks are not called */
}

/* ---- §9 the finalizer ---- */

flow_t gate_finalize_load_answered(struct walk *w, const struct answer *a)
{
    flow_t flow = take_status(w, a);

    w->r->cursor = 0;
    if (flow == NEXT && w->r->status.phase == PHASE_TERMINATING)
        return G_FINALIZE_RESUME;
    return flow;
}

flow_t gate_finalize_save_enter(struct walk *w)
{
    if (deviates(w->s, TELL_FIRST))
        event(w, EVENT_TERMINATING);
    return save_phase(w, PHASE_TERMINATING);
}

static flow_t log_and_end(struct walk *w, const struct answer *a)
{
    log_error(w, LOG_FINALIZE_FAILED, a);
    return END;
}

flow_t gate_log_or_next(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? NEXT : log_and_end(w, a);
}

flow_t gate_finalize_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return log_and_end(w, a);
    if (!deviates(w->s, TELL_FIRST))
        event(w, EVENT_TERMINATING);
    return NEXT;
}

/* Wait 3, 6 and 12 s between attempts, and make as many attempts as fit the interval. */
flow_t gate_finalize_ready_enter(struct walk *w)
{
    static const int32_t waits_ms[] = {0, 3000, 6000, 12000};

    ask(w, ASK_CANARY_READY)->wait_ms = waits_ms[w->r->cursor < 4 ? w->r->cursor : 3];
    return ASKED;
}

flow_t gate_finalize_ready_answered(struct walk *w, const struct answer *a)
{
    ms_t interval = w->s->analysis.interval_ms;
    uint32_t attempts = interval < 12000 ? 2 : interval < 24000 ? 3 : 4;

    if (a->outcome == OUTCOME_OK)
        return NEXT;
    if (a->outcome == OUTCOME_RETRY && ++w->r->cursor < attempts)
        return AGAIN;
    return log_and_end(w, a);
}

flow_t gate_finalize_remove_enter(struct walk *w)
{
    if (deviates(w->s, TELL_FIRST))
        event(w, EVENT_TERMINATED);
    return ASKED;
}

flow_t gate_finalize_remove_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return log_and_end(w, a);
    if (!deviates(w->s, TELL_FIRST))
        event(w, EVENT_TERMINATED);
    return END;
}
