/*
 * Set-up and "is there anything to do?": gates G01 to G17.
 */
#include "engine/walk.h"

/* ---- set-up, G01 to G14 ---- */

/* Shared by rows whose success means no more than "go on". */
flow_t gate_raw_or_next(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? NEXT : raw(w, a);
}

/*
 * Nothing can be set up without a target. If a release is under way, go on to G20, which moves its
 * users away from the missing pods.
 */
flow_t gate_services_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK && a->no_pods && deviates(w->s, MISSING_TARGET) &&
        has(w, F_ANALYSING | F_PROMOTING | F_FINALISING))
        return G_PRIMARY_READY;
    return gate_raw_or_next(w, a);
}

flow_t take_status(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    if (a->outcome != OUTCOME_OK) {
        log_error(w, LOG_LOAD_FAILED, a);
        return END;
    }
    if (a->status)
        r->stored = *a->status;
    r->status = r->stored;
    if (r->status.phase >= PHASE_COUNT)
        r->status.phase = PHASE_NONE;
    /* Weight 100 in phase Failed shows a failed promotion, even if the memory was lost. */
    if (remembers_lost_primary(w) && r->status.phase == PHASE_FAILED &&
        r->status.canary_weight == WEIGHT_TOTAL)
        remember(w, MEMORY_PRIMARY_LOST);
    take_confirmation(w);
    r->iterations = w->s->analysis.iterations;
    r->match = w->s->analysis.match_count > 0;
    tick_set_facts(w);
    if (!has(w, F_ANALYSING))
        r->failed_unsaved = 0;
    if (!has(w, F_ANALYSING) && deviates(w->s, ONLY_FORWARD)) /* left by a promotion found late */
        r->unjudged = r->unjudged_kept = 0;
    if (r->failed_unsaved > 0 && r->status.failed_checks < r->failed_unsaved)
        r->status.failed_checks = r->failed_unsaved; /* a lost save must not delay a rollback */
    return NEXT;
}

flow_t gate_load_answered(struct walk *w, const struct answer *a)
{
    if (take_status(w, a) == END)
        return END;
    take_duties(w);
    if (has(w, F_MEND))
        return has(w, F_INITIALISING | F_SUSPEND) ? END : G_MEND_SERVICES;
    return group_news_first(w, release_is_under_way(w) ? G_UNJUDGED : G_COMMAND);
}

/* After a command the tick goes on, unless the Canary is paused or it was a TICK_COMMAND. */
static flow_t command_is_done(const struct walk *w)
{
    return remembers(w, MEMORY_PAUSED) || has(w, F_COMMAND_ONLY) ? END : NEXT;
}

static flow_t pause_or_resume(struct walk *w)
{
    struct rollout *r = w->r;
    bool pause = r->command == COMMAND_PAUSE;

    if (pause && remembers(w, MEMORY_ROLLING_BACK))
        refuse_command(w, REFUSED_ROLLBACK);
    else if (pause == remembers(w, MEMORY_PAUSED))
        refuse_command(w, pause ? REFUSED_PAUSED : REFUSED_NOT_PAUSED);
    if (r->command == COMMAND_NONE)
        return command_is_done(w);
    r->memory ^= MEMORY_PAUSED;
    event(w, pause ? EVENT_PAUSED : EVENT_RESUMED);
    return G_COMMAND_SAVE;
}

/*
 * Can there be anything to promote, abort or retry? At rest a new revision may have come with the
 * command, which DETECT_TARGET finds out.
 */
static bool command_fits(const struct walk *w)
{
    if (w->r->command == COMMAND_RETRY)
        return has(w, F_FAILED);
    return has(w, F_WAITING | F_ANALYSING) ||
           !(has(w, F_INITIALISING | F_IN_PROGRESS) || remembers(w, MEMORY_PAUSED));
}

/* Is the Canary paused at rest? A new revision may be waiting, so the refusal names the pause. */
static bool rests_paused(const struct walk *w)
{
    return remembers(w, MEMORY_PAUSED) && w->r->command != COMMAND_RETRY &&
           !has(w, F_INITIALISING | F_IN_PROGRESS);
}

/*
 * Pause and resume act here. An abort jumps straight to the rollback, so that no other row can
 * delay it. Promote and retry end a pause, and act in later rows.
 */
flow_t gate_command_enter(struct walk *w)
{
    struct rollout *r = w->r;
    bool rolls_back = remembers(w, MEMORY_ROLLING_BACK);

    if (r->command == COMMAND_PAUSE || r->command == COMMAND_RESUME)
        return pause_or_resume(w);
    if (r->command == COMMAND_NONE)
        return remembers(w, MEMORY_PAUSED) ? END : NEXT;
    if (has(w, F_SUSPEND))
        refuse_command(w, REFUSED_SUSPENDED);
    else if (!command_fits(w))
        refuse_command(w, rests_paused(w) ? REFUSED_AT_REST : REFUSED_IN_PHASE);
    else if (rolls_back && r->command != COMMAND_ABORT)
        refuse_command(w, REFUSED_ROLLBACK);
    if (r->command == COMMAND_NONE)
        return command_is_done(w);
    if (is_paused(w))
        r->memory &= ~(uint32_t)MEMORY_PAUSED; /* the command's next save stores this */
    return r->command == COMMAND_ABORT && has(w, F_WAITING | F_ANALYSING) ? G_ABORT_PRIMARY : NEXT;
}

flow_t gate_command_save_enter(struct walk *w)
{
    start_save(w, SAVE_MEMORY);
    return ASKED;
}

flow_t gate_command_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK) {
        w->r->memory ^= MEMORY_PAUSED; /* undo it; the next tick tries again */
        return raw(w, a);
    }
    w->r->command = COMMAND_NONE;
    return command_is_done(w);
}

flow_t gate_suspend_enter(struct walk *w)
{
    event(w, EVENT_SUSPEND);
    return END;
}

flow_t gate_providers_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        event(w, EVENT_PROV_OK);
    else
        add_text(event(w, EVENT_PROV_ERR), a);
    return NEXT; /* never blocks */
}

flow_t gate_primary_init_enter(struct walk *w)
{
    ask(w, ASK_PRIMARY_INIT)->flag = has(w, F_INITIALISING) && !has(w, F_SKIP_BLIND);
    return ASKED;
}

flow_t gate_primary_init_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return NEXT;
    raw(w, a);
    if (a->outcome == OUTCOME_RETRY)
        return END;
    if (deviates(w->s, FIRST_INSTALL_HOLDS)) {
        /* The target still serves all users, so there is nothing to roll back. */
        alert_once(w, ALERT_DEADLINE, MEMORY_DEADLINE_ALERTED, a);
        return END;
    }
    return G_ROLLBACK;
}

flow_t gate_scaler_init_enter(struct walk *w)
{
    ask(w, ASK_SCALER_PRIMARY)->flag = true;
    return ASKED;
}

flow_t gate_scale_down_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return NEXT;
    add_text(event(w, EVENT_SCALE0_ERR), a);
    return END;
}

flow_t gate_initialised_save_enter(struct walk *w)
{
    return save_sync(w, PHASE_INITIALIZED, 0, 0, 0);
}

/* RAW with a prefix: note.detail says which. */
static flow_t raw_prefixed(struct walk *w, const struct answer *a, unsigned prefix)
{
    struct note *n = event(w, EVENT_RAW);

    add_text(n, a);
    n->detail = (uint8_t)prefix;
    return END;
}

flow_t gate_initialised_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return NEXT;
    w->r->status.phase = PHASE_INITIALIZED; /* the Event's payload names the new phase */
    return raw_prefixed(w, a, RAW_SYNC_FAILED);
}

flow_t gate_initialised_load_answered(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    if (a->outcome != OUTCOME_OK)
        return raw_prefixed(w, a, RAW_GET_FAILED);
    if (a->status)
        r->stored = *a->status;
    r->status.phase = PHASE_INITIALIZED;
    r->status.applied = r->stored.applied;
    r->status.configs = r->stored.configs;
    tick_set_facts(w);
    gauge_status(w, PHASE_INITIALIZED);
    event(w, EVENT_INIT);
    alert(w, ALERT_INITIALIZED);
    return NEXT;
}

/* ---- G15: is there anything to do? ---- */

flow_t gate_failed_sync_enter(struct walk *w)
{
    const struct status *st = &w->r->status;

    return save_sync(w, PHASE_FAILED, st->canary_weight, st->failed_checks, st->iterations);
}

flow_t gate_detect_target_answered(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    r->target = a->target;
    r->configs_now = r->status.configs;
    if (r->command == COMMAND_RETRY && has(w, F_FAILED)) {
        if (!remembers(w, MEMORY_RETRYING))
            event(w, EVENT_RETRIED);
        remember(w, MEMORY_RETRYING);
        return G_PRIMARY_READY;
    }
    if (has(w, F_WAITING) && remembers(w, MEMORY_RETRYING) && r->target == r->status.applied)
        return G_PRIMARY_READY;
    /*
     * In phase Waiting the stored revision is still the old one, so any revision but the promoted
     * one goes on.
     */
    return target_changed(w) ? G_PRIMARY_READY : NEXT;
}

flow_t gate_detect_configs_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    w->r->configs_now = a->configs;
    if (a->configs == w->r->status.configs)
        return NEXT;
    return target_is_aborted(w) ? G_CONFIGS_WAIT : G_PRIMARY_READY;
}

/*
 * Store the revision that this tick has compared. Reading the target again would record a release
 * that came meanwhile as ended, and it would never start.
 */
static flow_t save_unchanged(struct walk *w, enum phase phase, int32_t weight, int32_t failed,
                             int32_t iterations)
{
    save_sync(w, phase, weight, failed, iterations);
    w->r->saving.record = w->r->target == w->r->status.applied ? RECORD_APPLIED : RECORD_PROMOTED;
    return ASKED;
}

flow_t gate_unchanged_enter(struct walk *w)
{
    struct rollout *r = w->r;
    const struct status *st = &r->status;
    bool lost = remembers(w, MEMORY_PRIMARY_LOST);
    bool unmeasured = has(w, F_FAILED) && remembers(w, MEMORY_UNMEASURED);

    if (unmeasured && r->command == COMMAND_ABORT)
        return G_PROBE_ABORT_SAVE;
    if (r->command != COMMAND_NONE)
        refuse_command(w, REFUSED_IN_PHASE);
    if (has(w, F_DETECT_WAITING)) {
        event(w, EVENT_REVERTED);
        r->memory &= ~(uint32_t)(MEMORY_RETRYING | MEMORY_UNMEASURED | MEMORY_WAITS);
        if (st->applied == st->promoted && !lost)
            return save_unchanged(w, PHASE_SUCCEEDED, 0, 0, 0);
        return save_unchanged(w, PHASE_FAILED, lost ? st->canary_weight : 0, 0, 0);
    }
    if (has(w, F_FAILED) && !has(w, F_EARLY_SYNC) && r->target != st->applied) {
        /* Back at the promoted revision: the failed one may be tried again later. */
        r->memory &= ~(uint32_t)MEMORY_UNMEASURED;
        return save_unchanged(w, PHASE_FAILED, st->canary_weight, st->failed_checks,
                              st->iterations);
    }
    gauge_status(w, (enum phase)st->phase);
    if (r->duties & DUTY_USERS)
        r->facts |= F_UNCHANGED;
    return unmeasured && !has(w, F_COMMAND_ONLY) ? G_PROBE_OPEN : END;
}

flow_t gate_unchanged_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_status(w, (enum phase)w->r->stored.phase);
    return END;
}

/* ---- G16, G17 ---- */

flow_t gate_primary_ready_answered(struct walk *w, const struct answer *a)
{
    bool blind = has(w, F_SKIP) && !has(w, F_PROMOTING | F_FINALISING);

    look_at_primary(w, a);
    if (a->outcome == OUTCOME_OK || blind)
        return NEXT;
    raw(w, a);
    if (w->r->primary_ready || goes_on_without_primary(w, a))
        return NEXT;
    if (a->outcome == OUTCOME_RETRY)
        return END;
    if (has(w, F_PROMOTING | F_FINALISING))
        return G_PROMOTION_FAILED;
    if (deviates(w->s, SAFE_ROLLBACK) && remembers(w, MEMORY_PRIMARY_LOST))
        /* the canary holds the traffic, and only a new revision can repair the primary */
        return NEXT;
    if (deviates(w->s, HOLD_NEW_REVISION) && has(w, F_STARTING))
        return END;
    return G_ROLLBACK;
}

/*
 * Announce a step that the routes show but no Event has reported, because its answer was lost or
 * the process died.
 */
static void tell_what_is_routed(struct walk *w)
{
    struct rollout *r = w->r;
    uint8_t share = routed_share(r->canary, r->mirrored);
    bool by_weight = !w->s->provider_is_kubernetes;

    if (by_weight && share > r->routed && r->status.phase == PHASE_PROGRESSING &&
        r->iterations <= 0 && !has(w, F_SKIP))
        event(w, EVENT_ADV_W)->a = r->canary;
    else if (by_weight && share < r->routed && r->primary > 0 &&
             r->status.phase == PHASE_PROMOTING && w->s->analysis.step_weight_promotion > 0)
        event(w, EVENT_ADV_PW)->a = r->primary;
    r->routed = share;
}

/*
 * The gateway refuses the route, so requests fail. An analysis is rolled back. A promotion goes on,
 * because it leads to the primary anyway. At other times no release begins.
 */
static flow_t route_is_refused(struct walk *w, const struct answer *a)
{
    bool told = remembers(w, MEMORY_ROLLING_BACK);

    if (has(w, F_PROMOTING | F_FINALISING) || (has(w, F_ANALYSING) && promotion_has_begun(w)))
        return NEXT;
    if (!has(w, F_ANALYSING) || (a->canary == 0 && !a->mirrored && !told))
        return raw(w, a);
    if (!told) {
        add_text(event(w, EVENT_RB_REFUSED), a);
        add_text(alert(w, ALERT_REFUSED), a);
    }
    return G_ROLLBACK;
}

flow_t gate_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK && a->outcome != OUTCOME_FAILED)
        return raw(w, a);
    w->r->primary = a->primary;
    w->r->canary = a->canary;
    w->r->mirrored = a->mirrored;
    gauge_weights(w, a->primary, a->canary);
    if (deviates(w->s, TELL_FIRST))
        tell_what_is_routed(w);
    return a->outcome == OUTCOME_OK ? NEXT : route_is_refused(w, a);
}
