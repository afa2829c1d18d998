/*
 * From a new revision to a ready canary: gates G18 to G20.
 */
#include "engine/pace.h"
#include "engine/plant.h"
#include "engine/walk.h"

/* ---- G18: start ---- */

flow_t gate_status_gauge_enter(struct walk *w)
{
    gauge_status(w, (enum phase)w->r->status.phase);
    w->r->cursor = 0;
    return has(w, F_STARTING) ? NEXT : G_RESTART_TARGET;
}

flow_t gate_rolling_back_enter(struct walk *w)
{
    if (remembers(w, MEMORY_ROLLING_BACK))
        return G_ROLLBACK; /* an earlier tick began it and was cut short */
    if (w->r->command != COMMAND_PROMOTE || !has(w, F_ANALYSING))
        return NEXT;
    /* A promote that has had to wait for a regular tick asks the rollback hooks first. */
    return (w->r->duties & DUTY_SWITCH) ? NEXT : G_PROMOTE_NOW;
}

flow_t gate_abort_primary_enter(struct walk *w)
{
    ask(w, ASK_PRIMARY_READY)->flag = true;
    return ASKED;
}

/*
 * After a failed promotion, the primary has the version before the retry has earned it. A rollback
 * that has begun is called off only for a promotion that was due.
 */
static bool abort_is_too_late(struct walk *w, const struct answer *a)
{
    if (!a->promoted || !has(w, F_ANALYSING))
        return false;
    if (!deviates(w->s, ONLY_FORWARD) ||
        !remembers(w, MEMORY_PRIMARY_LOST | MEMORY_PRIMARY_AHEAD | MEMORY_ROLLING_BACK))
        return true;
    w->r->primary_is_new = true;
    return primary_has_taken_over(w);
}

/*
 * The command stays until the end is stored, so an abort that is cut short is repeated. A serving
 * primary takes the traffic. The abort waits for a primary that is just starting. The rollback
 * itself handles a primary without pods.
 */
flow_t gate_abort_primary_answered(struct walk *w, const struct answer *a)
{
    bool told = remembers(w, MEMORY_ROLLING_BACK);

    if (abort_is_too_late(w, a)) {
        refuse_command(w, REFUSED_PROMOTED);
        return G_PROMOTE; /* the primary already runs the new revision; only the save was lost */
    }
    w->r->primary_ready = a->outcome == OUTCOME_OK;
    if (a->outcome == OUTCOME_RETRY && !(a->ready_pods == PODS_NONE && deviates(w->s, WAY_BACK)))
        return raw(w, a);
    if (!told) {
        event(w, EVENT_ABORTED);
        alert(w, ALERT_ABORTED);
    }
    return G_ROLLBACK;
}

flow_t gate_start_rollback_hooks_enter(struct walk *w)
{
    bool decided = w->r->command == COMMAND_PROMOTE; /* by a person */

    if (has(w, F_WAITING) && has(w, F_ROLLBACK_WAITING) && !decided &&
        next_hook(w, HOOK_ROLLBACK, PHASE_WAITING) == ASKED)
        return ASKED;
    w->r->cursor = 0;
    return G_VERSION_TARGET;
}

flow_t gate_rollback_hooks_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return hook_passed(w, EVENT_RBH_NO);
    event_hook(w, EVENT_RBH_YES, w->r->cursor);
    event(w, EVENT_RB_MANUAL);
    alert(w, ALERT_MANUAL);
    return G_ROLLBACK;
}

flow_t gate_confirm_rollout_enter(struct walk *w)
{
    if (w->r->command == COMMAND_PROMOTE)
        return NEXT; /* a person has approved */
    return next_hook(w, HOOK_CONFIRM_ROLLOUT, (enum phase)w->r->stored.phase);
}

flow_t gate_confirm_rollout_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return hook_passed(w, EVENT_CR_OK);
    if (w->r->stored.phase == PHASE_WAITING && !remembers(w, MEMORY_WAITS))
        return END;
    w->r->memory &= ~(uint32_t)MEMORY_WAITS; /* now it waits for this approval */
    return G_WAITING_SAVE;
}

flow_t gate_waiting_save_enter(struct walk *w)
{
    if (deviates(w->s, TELL_FIRST))
        tell_halt(w, EVENT_CR_HALT, ALERT_CONFIRM_ROLLOUT);
    return save_phase(w, PHASE_WAITING);
}

flow_t gate_waiting_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        log_error(w, LOG_PHASE_FAILED, a);
    else if (remembers(w, MEMORY_RETRYING) && w->r->command == COMMAND_RETRY)
        w->r->command = COMMAND_NONE;
    if (!deviates(w->s, TELL_FIRST))
        tell_halt(w, EVENT_CR_HALT, ALERT_CONFIRM_ROLLOUT);
    return END;
}

flow_t gate_new_revision_enter(struct walk *w)
{
    event_in(w, EVENT_NEWREV, PHASE_PROGRESSING);
    alert(w, ALERT_NEW_REVISION);
    return NEXT;
}

/* In the default profile the rollout is stored before its pods are scaled up. */
static flow_t start(struct walk *w)
{
    return deviates(w->s, SCALE_UP_AGAIN) ? G_START_SAVE : NEXT;
}

/*
 * After a failed promotion the canary may hold the traffic. If the primary is back, it takes the
 * traffic, so that the new revision goes step by step. Otherwise the canary keeps it.
 */
flow_t gate_start_routes_enter(struct walk *w)
{
    const struct rollout *r = w->r;
    /* Leave the canary no partial share, which would count as steps of the new revision. */
    bool takes = r->primary_ready || (r->primary_pods == PODS_SOME && r->canary < WEIGHT_TOTAL);

    if (!remembers(w, MEMORY_PRIMARY_LOST) || !deviates(w->s, SAFE_ROLLBACK) || !takes ||
        r->canary == 0 || w->s->provider_is_kubernetes)
        return start(w);
    event(w, EVENT_TO_PRIMARY);
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

flow_t gate_start_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    w->r->primary = WEIGHT_TOTAL;
    w->r->canary = 0;
    gauge_weights(w, WEIGHT_TOTAL, 0);
    return start(w);
}

flow_t gate_start_scale_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return deviates(w->s, SCALE_UP_AGAIN) ? END : NEXT;
    add_text(event(w, EVENT_RAW_E), a);
    return END;
}

flow_t gate_start_save_enter(struct walk *w)
{
    bool held = (deviates(w->s, SAFE_ROLLBACK) && remembers(w, MEMORY_PRIMARY_LOST)) ||
                (remembers(w, MEMORY_CARRIES) && !w->r->primary_ready);

    forget_rollout(w);
    return save_sync(w, PHASE_PROGRESSING, held ? w->r->canary : 0, 0, 0);
}

flow_t gate_start_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK) {
        log_error(w, LOG_SAVE_FAILED, a);
        return END;
    }
    if (w->r->command == COMMAND_RETRY)
        w->r->command = COMMAND_NONE;
    gauge_status(w, PHASE_PROGRESSING);
    if (!deviates(w->s, SCALE_UP_AGAIN))
        return END;
    /* Scale up after the save. If the tick is cut short, CANARY_READY scales up later. */
    return has(w, F_SCALER) ? G_START_RESUME : G_START_SCALE;
}

/* ---- G19: has the revision changed under way? ---- */

flow_t gate_restart_target_answered(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    r->reverted = false;
    if (a->outcome != OUTCOME_OK)
        return NEXT; /* a target that cannot be read counts as unchanged */
    r->target = a->target;
    if (target_changed(w))
        return G_RESTART_ROUTES;
    r->reverted = deviates(w->s, REVERT_CANCELS) && r->target != r->status.applied;
    return NEXT;
}

flow_t gate_restart_configs_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK && a->configs != w->r->status.configs)
        return G_RESTART_ROUTES;
    return NEXT;
}

/*
 * Before a cancel, ask whether the version was already copied to the primary and only the save was
 * lost.
 */
flow_t gate_restart_reverted_enter(struct walk *w)
{
    if (!w->r->reverted)
        return weight_was_lowered(w) ? G_LOWERED_ROUTES : G_CANARY_READY;
    ask(w, ASK_PRIMARY_READY)->flag = true;
    return ASKED;
}

flow_t gate_restart_reverted_answered(struct walk *w, const struct answer *a)
{
    (void)w;
    return a->promoted ? G_RESTART_ROUTES : G_CANCEL_ROUTES;
}

flow_t gate_restart_routes_enter(struct walk *w)
{
    if (restart_waits_for_primary(w))
        return END;
    event(w, EVENT_RESTART);
    return primary_may_serve(w) ? ask_routes(w, WEIGHT_TOTAL, 0, false) : G_RESTART_SAVE;
}

flow_t gate_restart_save_enter(struct walk *w)
{
    uint32_t before = w->r->memory;

    refuse_for_release(w, REFUSED_CHANGED);
    if (!PLANTED(KEEP_APPROVAL))
        forget_rollout(w);
    /* The new revision has not earned this share, so it starts over when the primary is back. */
    if (!primary_may_serve(w) && pace_has_weights(w->s) && deviates(w->s, USERS_FOLLOW_PODS))
        remember(w, MEMORY_CARRIES);
    save_sync(w, PHASE_PROGRESSING, primary_may_serve(w) ? 0 : w->r->canary, 0, 0);
    keep_until_stored(w, before & MEMORY_PROMOTION_DUE);
    return ASKED;
}

flow_t gate_restart_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    w->r->primary_is_new = false; /* the primary's version was compared with the old revision */
    return w->r->primary_pods == PODS_NONE ? G_CARRY_READY : END;
}

flow_t gate_raw_or_end(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? END : raw(w, a);
}

/* ---- G20: is the canary ready? ---- */

/*
 * The target was deleted, so the canary cannot get pods. Users go back to the primary, and the
 * rollout waits for the target. It does not fail, because some tools replace an object by deleting
 * it and creating it a moment later.
 */
static flow_t canary_is_lost(const struct walk *w)
{
    bool routed = !w->s->provider_is_kubernetes && w->r->canary > 0;

    return routed && w->r->primary_ready ? G_LOST_ROUTES : END;
}

flow_t gate_lost_routes_enter(struct walk *w)
{
    event(w, EVENT_TO_PRIMARY);
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

flow_t gate_lost_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, WEIGHT_TOTAL, 0);
    return NEXT;
}

flow_t gate_lost_save_enter(struct walk *w)
{
    start_save(w, SAVE_WEIGHT);
    return ASKED;
}

flow_t gate_canary_ready_answered(struct walk *w, const struct answer *a)
{
    bool lost = a->outcome == OUTCOME_RETRY && a->no_pods && deviates(w->s, MISSING_TARGET);
    flow_t flow = rollback_is_due(w) ? G_ROLLBACK : follow_pods(w, a);

    if (flow != NEXT)
        return flow;
    if (a->no_pods && w->r->canary == 0)
        set_clock_back(w); /* the clock starts when pods are requested */
    if (a->outcome == OUTCOME_OK && a->no_pods && has(w, F_ANALYSING) &&
        deviates(w->s, SCALE_UP_AGAIN))
        return G_RESCALE_RESUME;
    if (a->outcome == OUTCOME_OK)
        return NEXT;
    raw(w, a);
    if ((a->outcome != OUTCOME_RETRY || lost) && deviates(w->s, FINALISING_SUCCEEDS) &&
        has(w, F_PROMOTING | F_FINALISING) && w->r->primary_ready)
        return finish_promotion(w);
    return lost ? canary_is_lost(w) : canary_lacks_pods(w, a);
}
