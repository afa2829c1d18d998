/*
 * The way to the primary: gates G21, G23, G24 and the promotion.
 */
#include "engine/pace.h"
#include "engine/walk.h"

/* The save tells of a promotion. If a person asked for it, that ends a pause. */
static flow_t end_pause(struct walk *w)
{
    if (w->r->command == COMMAND_PROMOTE)
        w->r->saving.memory &= ~(uint32_t)MEMORY_PAUSED;
    return ASKED;
}

/* ---- G21: skipAnalysis ---- */

flow_t gate_skip_begin_enter(struct walk *w)
{
    flow_t flow = has(w, F_ANALYSING) && w->r->canary == 0 ? window_before_first_step(w) : NEXT;

    if (flow != NEXT)
        return flow;
    if (has(w, F_SKIP_BLIND) || has(w, F_PROMOTING | F_FINALISING))
        return NEXT;
    return G_SKIP_PROMOTE; /* copy first, route once the primary runs the new revision */
}

flow_t gate_skip_routes_enter(struct walk *w)
{
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

flow_t gate_skip_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, WEIGHT_TOTAL, 0);
    return has(w, F_SKIP_BLIND) ? NEXT : G_SKIP_SCALER;
}

flow_t gate_promote_enter(struct walk *w)
{
    flow_t first = note_promotion_due(w);

    if (first != NEXT)
        return first;
    event(w, EVENT_COPY);
    return ASKED;
}

flow_t gate_skip_promote_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    return has(w, F_SKIP_BLIND) ? G_SKIP_SCALER : G_SKIP_PROMOTED_SAVE;
}

flow_t gate_promoted_save_enter(struct walk *w)
{
    save_phase(w, PHASE_PROMOTING);
    return end_pause(w);
}

flow_t gate_succeeded_save_enter(struct walk *w)
{
    note_promoted_version(w);
    save_phase(w, PHASE_SUCCEEDED);
    w->r->saving.memory &= MEMORY_PAUSED;
    return end_pause(w);
}

static flow_t succeeded(struct walk *w, enum after after)
{
    w->r->after = (uint8_t)after;
    w->r->cursor = 0;
    if (w->r->command == COMMAND_PROMOTE)
        w->r->command = COMMAND_NONE;
    gauge_status(w, PHASE_SUCCEEDED);
    count(w, GAUGE_SUCCESSES, after == AFTER_SKIPPED ? ANALYSIS_SKIPPED : ANALYSIS_COMPLETED);
    return G_POST_ROLLOUT;
}

flow_t gate_skip_save_answered(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? succeeded(w, AFTER_SKIPPED) : raw(w, a);
}

/* ---- promotion ---- */

/* Choose the next row after confirm-promotion, by the strategy and where its traffic is. */
static flow_t promotion_confirmed(struct walk *w)
{
    struct rollout *r = w->r;
    bool equal = r->status.iterations == r->iterations, more = r->status.iterations > r->iterations;

    if (deviates(w->s, CONFIRM_PROMOTION_ONCE) && !deviates(w->s, KEEP_WORD))
        remember(w, MEMORY_PROMOTION_CONFIRMED);
    if (watch_is_due(w))
        return G_WATCH_SAVE;
    if (r->iterations <= 0)
        return G_PROMOTE;
    if (r->match)
        return equal || deviates(w->s, ITERATIONS_REACHED) ? G_PROMOTE : END;
    if (equal)
        return G_BLUE_GREEN_SWITCH;
    if (more && deviates(w->s, ITERATIONS_REACHED) && !w->s->provider_is_kubernetes &&
        r->canary != WEIGHT_TOTAL)
        return G_BLUE_GREEN_SWITCH;
    return G_PROMOTE;
}

flow_t gate_confirm_promotion_enter(struct walk *w)
{
    bool confirmed = w->r->confirmed || remembers(w, MEMORY_PROMOTION_CONFIRMED);
    flow_t flow = NEXT;

    if (!(deviates(w->s, CONFIRM_PROMOTION_ONCE) && confirmed))
        flow = next_hook(w, HOOK_CONFIRM_PROMOTION, PHASE_PROGRESSING);
    return flow == NEXT ? promotion_confirmed(w) : flow;
}

flow_t gate_confirm_promotion_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return hook_passed(w, EVENT_CP_OK);
    return pace_is_watching(w->s, &w->r->status) ? G_STAY_SAVE : G_PROMOTION_REFUSED_SAVE;
}

static flow_t save_phase_and_weight(struct walk *w, enum phase phase)
{
    const struct rollout *r = w->r;
    bool weighted = r->iterations <= 0 && !r->match && !w->s->provider_is_kubernetes;

    save_phase(w, phase);
    w->r->saving.weight = weighted ? r->canary : r->status.canary_weight;
    return ASKED;
}

flow_t gate_promotion_refused_save_enter(struct walk *w)
{
    if (pace_is_watching(w->s, &w->r->status)) { /* the gate is closed again, so keep watching */
        event_hook(w, EVENT_CP_HALT, w->r->cursor);
        return END;
    }
    if (w->r->status.phase != PHASE_WAITING_PROMOTION) {
        if (deviates(w->s, TELL_FIRST))
            tell_halt(w, EVENT_CP_HALT, ALERT_CONFIRM_PROMOTION);
        return save_phase_and_weight(w, PHASE_WAITING_PROMOTION);
    }
    return save_iterations(w, w->r->iterations - 1);
}

flow_t gate_promotion_refused_save_answered(struct walk *w, const struct answer *a)
{
    if (w->r->status.phase == PHASE_WAITING_PROMOTION)
        return a->outcome == OUTCOME_OK ? END : raw(w, a);
    if (a->outcome != OUTCOME_OK)
        log_error(w, LOG_PHASE_FAILED, a);
    if (!deviates(w->s, TELL_FIRST))
        tell_halt(w, EVENT_CP_HALT, ALERT_CONFIRM_PROMOTION);
    return END;
}

flow_t gate_blue_green_switch_enter(struct walk *w)
{
    if (w->s->provider_is_kubernetes)
        return G_BLUE_GREEN_SAVE;
    event(w, w->s->analysis.mirror ? EVENT_MIRROR_OFF : EVENT_TO_CANARY);
    return ask_routes(w, 0, WEIGHT_TOTAL, false);
}

flow_t gate_blue_green_switch_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, 0, WEIGHT_TOTAL);
    return NEXT;
}

flow_t gate_blue_green_save_enter(struct walk *w)
{
    save_iterations(w, w->r->status.iterations + 1);
    if (deviates(w->s, CONFIRM_PROMOTION_ONCE) && !w->r->confirmed)
        w->r->saving.memory |= MEMORY_PROMOTION_CONFIRMED; /* the copy follows in the next tick */
    return ASKED;
}

/* Store the weight too, because the save of the last step may have been lost. */
flow_t gate_promote_save_enter(struct walk *w)
{
    forget_rollback(w);
    save_phase_and_weight(w, PHASE_PROMOTING);
    return end_pause(w);
}

flow_t gate_promote_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    if (w->r->command == COMMAND_PROMOTE)
        w->r->command = COMMAND_NONE;
    return END;
}

/* ---- G23: promoting ---- */

flow_t gate_shift_routes_enter(struct walk *w)
{
    struct rollout *r = w->r;
    int32_t step = w->s->analysis.step_weight_promotion, primary, canary;

    if (w->s->provider_is_kubernetes)
        return G_SHIFT_SAVE;
    if (deviates(w->s, FINISH_PROMOTION)) {
        if (step < 0)
            step = 0;
        if (step > 0 && r->canary <= 0 && r->primary == WEIGHT_TOTAL) {
            r->next_primary = WEIGHT_TOTAL;
            return G_SHIFT_SAVE;
        }
        if (step > 0 && r->canary <= 0) /* somebody else has set both weights to zero */
            return ask_routes(w, WEIGHT_TOTAL, 0, false);
    }
    if (step == 0) {
        event(w, EVENT_TO_PRIMARY);
        return ask_routes(w, WEIGHT_TOTAL, 0, false);
    }
    if (r->canary <= 0)
        return END;
    primary = r->primary + step < WEIGHT_TOTAL ? r->primary + step : WEIGHT_TOTAL;
    canary = r->canary - step > 0 ? r->canary - step : 0;
    return ask_routes(w, primary, canary, false);
}

flow_t gate_shift_routes_answered(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    if (a->outcome != OUTCOME_OK) {
        raw(w, a);
        /* The set-up was refused too, so only the way back to the primary is left. */
        return has(w, F_GUARDING) && r->next_canary > 0 ? G_NO_PODS_ROUTES : END;
    }
    gauge_weights(w, r->next_primary, r->next_canary);
    if (w->s->analysis.step_weight_promotion > 0 ||
        (w->s->analysis.step_weight_promotion < 0 && !deviates(w->s, FINISH_PROMOTION)))
        event(w, EVENT_ADV_PW)->a = r->next_primary;
    return NEXT;
}

flow_t gate_shift_save_enter(struct walk *w)
{
    if (w->s->provider_is_kubernetes || w->r->next_primary == WEIGHT_TOTAL)
        return save_phase(w, PHASE_FINALISING);
    return save_weight(w, w->r->next_canary);
}

/* ---- G24: finalising ---- */

/* A failed promotion that could not be stored may have left the traffic on the canary. */
flow_t gate_finalising_routes_enter(struct walk *w)
{
    if (w->s->provider_is_kubernetes || w->r->canary == 0 || !deviates(w->s, ROUTE_BEFORE_SCALE))
        return NEXT;
    event(w, EVENT_TO_PRIMARY);
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

flow_t gate_finalising_save_answered(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? succeeded(w, AFTER_DONE) : raw(w, a);
}
