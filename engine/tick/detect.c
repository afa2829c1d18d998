/* Detects whether the target or its configs need a release: gate G15. */
#include "engine/plant.h"
#include "engine/tick/tick.h"

static bool primary_runs_promoted(const struct tick *t)
{
    return !((memory(t)->primary_lost || memory(t)->primary_ahead) &&
             deviates(t->s, REVERT_AFTER_FAILED_PROMOTION));
}

bool target_changed(const struct tick *t)
{
    const struct status *st = &t->r->status;

    if (st->applied == 0)
        return true;
    if (t->r->target == st->promoted && primary_runs_promoted(t))
        return false; /* a revert to the promoted revision starts nothing */
    return t->r->target != st->applied;
}

bool configs_are_reverted(const struct tick *t)
{
    return t->a->drift == DRIFT_SAME_VERSION && t->a->configs != t->r->status.configs &&
           deviates(t->s, KEEP_REVISION) && primary_runs_promoted(t);
}

enum saved_revision compared_revision(const struct tick *t)
{
    if (has(t, F_CONFIGS_REVERTED))
        return REVISION_REVERTED;
    return t->r->target == t->r->status.applied ? REVISION_APPLIED : REVISION_PROMOTED;
}

/* ---- nothing is new ---- */

/*
 * Store a phase at rest with the revision that this tick has compared. Reading the target again
 * could record a newer deploy as finished, and its release would never start.
 */
static flow_t store_rest(struct tick *t, enum phase phase, int32_t weight, int32_t failed_checks,
                         int32_t iterations)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        prepare_sync(t, phase, weight, failed_checks, iterations)->revision =
            (uint8_t)compared_revision(t);
        r->saving.memory.unapproved = UNAPPROVED_NOT;
        MUST(ASK_SAVE);
        gauge_status(t, (enum phase)r->stored.phase);
    }
    return END;
}

/*
 * The target was reverted while its release waited, so the Canary goes back to its last result. If
 * the waiting version had replaced another one, the release is cancelled as during the analysis.
 */
static flow_t stop_waiting(struct tick *t)
{
    const struct status *st = &t->r->status;

    RESUMABLE(t) {
        if (memory(t)->unapproved)
            CALL(resume_if_primary_is_down(t));
        event(t, EVENT_REVERTED);
        memory(t)->retrying = memory(t)->unmeasured = false;
        forget_waits(t);
        if (!memory(t)->primary_lost &&
            (memory(t)->unapproved || (st->applied == st->promoted && !has(t, F_CONFIGS_REVERTED))))
            RETURN(store_rest(t, PHASE_SUCCEEDED, 0, 0, 0));
        CALL(store_rest(t, PHASE_FAILED, memory(t)->primary_lost ? st->canary_weight : 0, 0, 0));
    }
    return END;
}

static flow_t cancel_second_try(struct tick *t)
{
    RESUMABLE(t) {
        event(t, EVENT_ABORTED);
        prepare_save(t, SAVE_MEMORY);
        t->r->saving.memory.unmeasured = t->r->saving.memory.retrying = false;
        MUST(ASK_SAVE);
        t->r->command = COMMAND_NONE;
    }
    return END;
}

static bool awaits_second_try(const struct tick *t)
{
    return has(t, F_FAILED) && memory(t)->unmeasured;
}

/* Returns NEXT only if the last release is tried again. */
static flow_t rest(struct tick *t)
{
    struct rollout *r = t->r;
    const struct status *st = &r->status;

    RESUMABLE(t) {
        if (prepare_rejoin(t)) {
            ASK(ASK_OTHERS);
            if (!failed(t)) {
                rejoin_group(t);
                return NEXT;
            }
        }
        if (awaits_second_try(t) && r->command == COMMAND_ABORT)
            RETURN(cancel_second_try(t));
        if (r->command != COMMAND_NONE)
            refuse_command(t, REFUSED_IN_PHASE);
        if (has(t, F_WAITING))
            RETURN(stop_waiting(t));
        if (has(t, F_FAILED) && deviates(t->s, KEEP_REVISION) &&
            compared_revision(t) != REVISION_APPLIED) {
            /* Back at the promoted revision: the failed one may be tried again later. */
            memory(t)->unmeasured = false;
            RETURN(
                store_rest(t, PHASE_FAILED, st->canary_weight, st->failed_checks, st->iterations));
        }
        gauge_status(t, (enum phase)st->phase);
        if (r->pending & PENDING_USERS)
            r->facts |= F_UNCHANGED;
        if (st->stage == RELEASE_PROMOTION_LATE && !has(t, F_COMMAND_ONLY))
            RETURN(resume_promotion(t));
        if (awaits_second_try(t) && !has(t, F_COMMAND_ONLY))
            RETURN(retry_if_sources_answer(t));
    }
    return END;
}

/* ---- something may be new ---- */

static bool retries_failed_revision(struct tick *t)
{
    struct rollout *r = t->r;

    if (r->command == COMMAND_RETRY && has(t, F_FAILED)) {
        if (!memory(t)->retrying)
            event(t, EVENT_RETRIED);
        memory(t)->retrying = true;
        return true;
    }
    return has(t, F_WAITING) && memory(t)->retrying && r->target == r->status.applied;
}

/*
 * Is the target a version that a person has aborted? If the aborted release changed only configs,
 * the primary runs the target, and the next edit is a release.
 */
static bool target_is_aborted(const struct tick *t)
{
    const struct rollout *r = t->r;

    return deviates(t->s, KEEP_WORD) && memory(t)->aborted && r->target == r->status.applied &&
           (r->target != r->status.promoted || memory(t)->primary_ahead);
}

/*
 * Send the Event once without release-record, as in flight records of 0.4.1. failure_alerted is
 * unused at rest, so it records that the Event was sent.
 */
static flow_t mark_that_configs_wait(struct tick *t)
{
    RESUMABLE(t) {
        if (memory(t)->failure_alerted)
            return NEXT;
        event(t, EVENT_CONFIGS_WAIT);
        prepare_save(t, SAVE_MEMORY)->memory.failure_alerted = true;
        MUST(ASK_SAVE);
    }
    return END;
}

/*
 * Report once that edited configs wait for a retry of the aborted version. They are not stored, so
 * that they still count as new when the target is reverted.
 */
static flow_t tell_once_that_configs_wait(struct tick *t)
{
    RESUMABLE(t) {
        if (has(t, F_COMMAND | F_WAITING))
            return NEXT;
        if (!deviates(t->s, RELEASE_RECORD))
            RETURN(mark_that_configs_wait(t));
        if (t->r->release.waiting.what != FOR_RETRY)
            event(t, EVENT_CONFIGS_WAIT);
        note_wait(t, FOR_RETRY);
    }
    return NEXT;
}

/*
 * Was the template reverted while the configs still differ from the primary's? They then need a
 * release. The status cannot show this, because it has the failed release's configs. The new
 * release makes the target the applied revision, so it is not repeated if it fails.
 */
static bool revert_leaves_configs(const struct tick *t)
{
    return deviates(t->s, KEEP_REVISION) && t->a->drift == DRIFT_OTHER_CONFIGS &&
           t->r->target != t->r->status.applied && !PLANTED(REVERT_LEAVES_CONFIGS);
}

/*
 * Record a version that already serves all traffic without an analysis. Its release skips the
 * gates, and then finds that the promotion is done.
 */
static flow_t accept_unjudged(struct tick *t)
{
    RESUMABLE(t) {
        event(t, EVENT_LET_THROUGH);
        memory(t)->primary_ahead = true;
        t->r->facts |= F_APPROVED;
        CALL(begin_release(t));
    }
    return END;
}

flow_t find_new_revision(struct tick *t)
{
    struct rollout *r = t->r;
    const struct status *st = &r->status;

    RESUMABLE(t) {
        note_wait(t, FOR_NOTHING);
        if (has(t, F_FAILED) && !deviates(t->s, KEEP_REVISION)) {
            prepare_sync(t, PHASE_FAILED, st->canary_weight, st->failed_checks, st->iterations);
            MUST(ASK_SAVE);
        }
        MUST(ASK_TARGET);
        if (!reverts_have_priority(t)) /* otherwise read_version() does this */
            note_earlier_version(t);
        r->target = t->a->target;
        r->configs_now = st->configs;
        if (t->a->drift == DRIFT_TARGET_SERVES &&
            !(st->stage == RELEASE_PROMOTION_LATE && r->target == st->applied))
            RETURN(accept_unjudged(t));
        memory(t)->primary_ahead |= t->a->drift == DRIFT_OTHER_SERVES;
        if (t->a->drift == DRIFT_OTHER_SERVES && !has(t, F_FAILED))
            return NEXT;
        /* In phase Waiting the stored revision is still the old one, so the target counts as new.
         */
        if (retries_failed_revision(t) || target_changed(t))
            return NEXT;
        if (t->s->tracks_configs) {
            MUST(ASK_CONFIGS);
            note_earlier_version(t);
            r->configs_now = t->a->configs;
            if (revert_leaves_configs(t))
                return NEXT;
            if (has(t, F_FAILED | F_WAITING) && configs_are_reverted(t))
                r->facts |= F_CONFIGS_REVERTED;
        }
        if (r->configs_now != st->configs && !has(t, F_CONFIGS_REVERTED)) {
            if (!target_is_aborted(t))
                return NEXT;
            CALL(tell_once_that_configs_wait(t));
        }
        if (memory(t)->unapproved && compared_revision(t) == REVISION_APPLIED)
            return NEXT; /* the status already names the version that waits */
        CALL(rest(t));
    }
    return NEXT;
}
