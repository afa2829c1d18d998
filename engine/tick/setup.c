/* Read the status, and create or correct the objects that a Canary owns: gates G01 to G14. */
#include "engine/tick/tick.h"

/* ---- the status ---- */

static void set_facts(struct tick *t)
{
    struct rollout *r = t->r;

    r->facts = phase_facts[r->status.phase] | (r->facts & F_OF_TICK);
    if (t->s->suspend)
        r->facts |= F_SUSPEND;
    if (r->command != COMMAND_NONE || (memory(t)->paused || memory(t)->rolling_back))
        r->facts |= F_COMMAND;
}

/*
 * Consume a stored approval of confirm-promotion. It is valid only in the tick after it was given.
 */
static void take_confirmation(struct tick *t)
{
    t->r->confirmed = false;
    if (!deviates(t->s, KEEP_WORD) || has(t, F_COMMAND_ONLY | F_MEND))
        return;
    t->r->confirmed = memory(t)->promotion_confirmed;
    memory(t)->promotion_confirmed = false;
}

static void take_status(struct tick *t)
{
    struct rollout *r = t->r;

    if (t->a->status)
        r->stored = *t->a->status;
    r->status = r->stored;
    if (r->status.phase >= PHASE_COUNT)
        r->status.phase = PHASE_NONE;
    /* Weight 100 in phase Failed shows a failed promotion, even if the memory was lost. */
    if (remembers_lost_primary(t) && r->status.phase == PHASE_FAILED &&
        r->status.canary_weight == WEIGHT_TOTAL)
        memory(t)->primary_lost = true;
    take_confirmation(t);
    r->iterations = t->s->analysis.iterations;
    r->match = t->s->analysis.match_count > 0;
    r->is_frozen = t->a->is_frozen;
    set_facts(t);
    if (t->a->target_paused && has(t, F_IN_PROGRESS))
        r->facts |= F_TARGET_PAUSED | F_COMMAND;
    if (t->a->alerts_denied && has(t, F_ANALYSING) && !has(t, F_MEND))
        note_denial(t, DENIAL_SOME);
    if (!has(t, F_ANALYSING))
        r->failed_unsaved = 0;
    if (!has(t, F_ANALYSING | F_WAITING)) /* the answer to the save that cleared it was lost */
        memory(t)->unapproved = UNAPPROVED_NOT;
    if (!has(t, F_ANALYSING) && deviates(t->s, ONLY_FORWARD)) /* a promotion may leave a count */
        r->release.unjudged = r->unjudged_kept = 0;
    if (r->failed_unsaved > 0 && r->status.failed_checks < r->failed_unsaved)
        r->status.failed_checks = r->failed_unsaved; /* a lost save must not delay a rollback */
}

flow_t load_status(struct tick *t)
{
    RESUMABLE(t) {
        ASK(ASK_LOAD);
        if (failed(t))
            return end_with_log(t, LOG_LOAD_FAILED);
        take_status(t);
    }
    return NEXT;
}

/* ---- the objects ---- */

/*
 * Was the target deleted during a release? Nothing can be set up then, but the tick must continue,
 * so that traffic leaves the canary (G20).
 */
static bool release_has_lost_target(const struct tick *t)
{
    return t->a->no_pods && deviates(t->s, MISSING_TARGET) &&
           has(t, F_ANALYSING | F_PROMOTING | F_FINALISING);
}

static flow_t primary_is_not_set_up(struct tick *t)
{
    RESUMABLE(t) {
        if (t->s->in_place && t->a->no_pods) /* a new Deployment starts, and nothing is wrong */
            return END;
        report_error(t);
        if (t->a->outcome == OUTCOME_RETRY)
            return END;
        if (!deviates(t->s, FIRST_INSTALL_HOLDS))
            RETURN(roll_back(t));
        /* The target still serves all traffic, so there is nothing to roll back. */
        if (alert_is_due(t, &memory(t)->deadline_alerted))
            with_text(t, alert(t, ALERT_DEADLINE));
    }
    return END;
}

static flow_t end_with_prefixed_error(struct tick *t, enum raw_prefix prefix)
{
    report_error(t)->detail = (uint8_t)prefix;
    return END;
}

/* The driver has stored phase Failed, because a backup says that the target was aborted. */
static flow_t keep_restored_abort(struct tick *t)
{
    memory(t)->aborted = true;
    t->r->status = t->r->stored;
    set_facts(t);
    gauge_status(t, PHASE_FAILED);
    event(t, EVENT_INIT);
    alert(t, ALERT_INITIALIZED);
    return END;
}

static flow_t store_initialised(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        prepare_sync(t, PHASE_INITIALIZED, 0, 0, 0);
        ASK(ASK_SAVE);
        if (failed(t)) {
            r->status.phase = PHASE_INITIALIZED; /* the Event's payload names the new phase */
            return end_with_prefixed_error(t, RAW_SYNC_FAILED);
        }
        ASK(ASK_LOAD);
        if (failed(t))
            return end_with_prefixed_error(t, RAW_GET_FAILED);
        if (t->a->status)
            r->stored = *t->a->status;
        if (r->stored.phase == PHASE_FAILED)
            return keep_restored_abort(t);
        r->status.phase = PHASE_INITIALIZED;
        r->status.applied = r->stored.applied;
        r->status.configs = r->stored.configs;
        set_facts(t);
        gauge_status(t, PHASE_INITIALIZED);
        event(t, EVENT_INIT);
        alert(t, ALERT_INITIALIZED);
    }
    return NEXT;
}

static flow_t stop_target(struct tick *t)
{
    RESUMABLE(t) {
        ASK(ASK_SCALE_ZERO);
        if (failed(t)) {
            with_text(t, event(t, EVENT_SCALE0_ERR));
            return END;
        }
    }
    return NEXT;
}

/* During the installation, the answer says whether a route from a backup leads to the target. */
static flow_t reconcile_routes(struct tick *t)
{
    RESUMABLE(t) {
        MUST(ASK_ROUTES_RECONCILE);
        if (has(t, F_INITIALISING)) {
            t->r->canary = t->a->canary;
            t->r->mirrored = t->a->mirrored;
        }
    }
    return NEXT;
}

flow_t set_up(struct tick *t)
{
    const struct spec *s = t->s;
    const bool users_first = deviates(s, CAPACITY_FIRST); /* reroute, then stop the target */

    RESUMABLE(t) {
        note_blocker(t, FOR_OBJECTS);
        ASK(ASK_SERVICES);
        if (failed(t))
            return release_has_lost_target(t) ? NEXT : end_with_error(t);
        if (has(t, F_INITIALISING) && !s->skip_analysis) {
            ASK(ASK_PROVIDERS); /* this never blocks */
            if (failed(t))
                with_text(t, event(t, EVENT_PROV_ERR));
            else
                event(t, EVENT_PROV_OK);
        }
        if (s->provider_is_appmesh) /* its pods need their routes to become ready */
            CALL(reconcile_routes(t));
        prepare(t, ASK_PRIMARY_INIT)->flag = has(t, F_INITIALISING) && !skips_blindly(t);
        ASK(ASK_PRIMARY_INIT);
        if (failed(t))
            RETURN(primary_is_not_set_up(t));
        if (s->has_autoscaler) {
            prepare(t, ASK_SCALER_PRIMARY)->flag = true;
            MUST(ASK_SCALER_PRIMARY);
        }
        if (has(t, F_INITIALISING) && !users_first && s->has_autoscaler)
            MUST(ASK_SCALER_PAUSE);
        MUST(ASK_APEX);
        if (has(t, F_INITIALISING) && !users_first)
            CALL(stop_target(t));
        if (!s->provider_is_appmesh)
            CALL(reconcile_routes(t));
        if (has(t, F_INITIALISING) && users_first && (t->r->canary > 0 || t->r->mirrored))
            CALL(shift_traffic(t, USERS_LEAVE, 0));
        if (has(t, F_INITIALISING) && users_first && s->has_autoscaler)
            MUST(ASK_SCALER_PAUSE);
        if (has(t, F_INITIALISING) && users_first)
            CALL(stop_target(t));
        if (has(t, F_INITIALISING))
            CALL(store_initialised(t));
    }
    return NEXT;
}

flow_t mend(struct tick *t)
{
    RESUMABLE(t) {
        if (has(t, F_INITIALISING | F_SUSPEND | F_REACT))
            return END;
        MUST(ASK_SERVICES);
        MUST(ASK_APEX);
        MUST(ASK_ROUTES_RECONCILE);
    }
    return END;
}
