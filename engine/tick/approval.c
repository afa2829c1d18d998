/*
 * Manual steps: the release stays at a step, and is still analysed, until a person approves it.
 *
 * The approval is a stage of the release, so it is stored with the revision and the weight that it
 * is for. A new revision, a new weight or a start from the first step ends it (engine/status.c).
 */
#include "engine/pace.h"
#include "engine/tick/tick.h"

/* A canary that serves for a broken primary skips the steps, but must be approved once. */
static bool needs_approval(const struct tick *t, const struct status *at)
{
    if (skips_steps_at(t, at->canary_weight) && pace_has_weights(t->s) &&
        !pace_is_watching(t->s, at))
        return spec_has_manual_steps(t->s);
    return pace_is_at_manual_step(t->s, at);
}

flow_t wait_for_approval(struct tick *t)
{
    struct status now = t->r->status;

    /* If the save of the last step was lost, the stored stage is of the step before. */
    if (pace_has_weights(t->s) && now.canary_weight != t->r->canary) {
        now.canary_weight = t->r->canary;
        now.stage = RELEASE_STEPS;
    }
    RESUMABLE(t) {
        if (!needs_approval(t, &now) || now.stage == RELEASE_APPROVED)
            return NEXT;
        note_wait(t, FOR_APPROVAL);
        note_gate(t, true);
        if (now.stage == RELEASE_MANUAL)
            return END;
        event(t, EVENT_MANUAL_STEP);
        alert(t, ALERT_MANUAL_STEP);
        enter_stage(t, RELEASE_MANUAL);
        /*
         * Allow another retry for lack of measurements. The version has been measured, and the wait
         * for approval may span many nights without traffic.
         */
        memory(t)->unmeasured = false;
        if (pace_has_weights(t->s))
            prepare_weight(t, t->r->canary)->iterations = pace_step_checks(t->s, t->r->canary) - 1;
        else
            prepare_iterations(t, now.iterations);
        MUST(ASK_SAVE);
    }
    return END;
}

/* The release goes on at its next passed check. An approval does not end a pause. */
flow_t obey_approve(struct tick *t)
{
    const struct status *st = &t->r->status;

    RESUMABLE(t) {
        if (has(t, F_SUSPEND))
            refuse_command(t, REFUSED_SUSPENDED);
        else if (memory(t)->rolling_back)
            refuse_command(t, REFUSED_ROLLBACK);
        else if (!has(t, F_ANALYSING) || st->stage == RELEASE_APPROVED ||
                 !(st->stage == RELEASE_MANUAL || needs_approval(t, st)))
            refuse_command(t, REFUSED_NO_MANUAL_STEP);
        if (t->r->command == COMMAND_NONE)
            return NEXT;
        event(t, EVENT_APPROVED);
        note_wait(t, FOR_NOTHING);
        enter_stage(t, RELEASE_APPROVED);
        prepare_iterations(t, st->iterations);
        MUST(ASK_SAVE);
        t->r->status.stage = RELEASE_APPROVED;
        t->r->stage = RELEASE_UNKNOWN; /* a later save of this tick may be of the next step */
        finish_command(t, COMMAND_APPROVE);
    }
    return NEXT;
}
