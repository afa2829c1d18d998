/*
 * One tick, from top to bottom. Each call may end it. The wrap-up follows however it ends
 * (wrap_up.c). docs/design/semantics.md has the exact rules, and the comments name its gates.
 */
#include "engine/tick/tick.h"

/* Phase Waiting detects a revert in the same way as a phase at rest. */
static bool looks_for_revision(const struct tick *t)
{
    return !has(t, F_IN_PROGRESS) || (has(t, F_WAITING) && deviates(t->s, REVERT_WHILE_WAITING));
}

/* Phases Progressing and WaitingPromotion, with a canary that can be analysed. */
static flow_t analyse(struct tick *t)
{
    RESUMABLE(t) {
        /* A promote that has had to wait for a regular tick asks the rollback hooks first. */
        if (!person_promotes(t) || (t->r->pending & PENDING_SWITCH))
            CALL(ask_rollback_hooks(t)); /* G22 */
        if (person_promotes(t)) {
            event(t, EVENT_PROMOTED_NOW);
            RETURN(promote(t));
        }
        if (threshold_is_reached(t)) /* G25, by the checks of earlier ticks */
            RETURN(roll_back(t));
        CALL(run_check(t)); /* G26, G27 */
        if (is_denied(t))
            return wait_for_permission(t);
        CALL(advance(t)); /* G28, G29 */
    }
    return END;
}

flow_t run_tick(struct tick *t)
{
    RESUMABLE(t) {
        CALL(load_status(t)); /* G01 */
        set_pending_work(t);
        keep_wait_in_place(t);
        if (has(t, F_MEND))
            RETURN(mend(t));
        if (t->r->membership.in_group)
            CALL(follow_group(t)); /* G30 */
        if (has(t, F_ANALYSING))
            CALL(end_if_unjudged(t));
        if (has(t, F_COMMAND))
            CALL(run_user_command(t));
        if (has(t, F_SUSPEND)) /* G02 */
            event(t, EVENT_SUSPEND);
        if (has(t, F_UNCHECKED))
            note_wait(t, FOR_SPEC);
        if (has(t, F_SUSPEND | F_UNCHECKED))
            return END;

        CALL(set_up(t)); /* G06 to G14 */
        if (looks_for_revision(t))
            CALL(find_new_revision(t)); /* G15 */
        if (!skips_blindly(t))
            CALL(wait_for_primary(t)); /* G16 */
        CALL(read_routes(t));          /* G17 */
        if (has(t, F_STARTING))
            RETURN(start_release(t)); /* G18 */

        gauge_status(t, (enum phase)t->r->status.phase);
        CALL(turn_back_if_reverted(t)); /* G32 */
        if (has(t, F_ANALYSING)) {      /* G19 */
            note_blocker(t, FOR_NOTHING);
            CALL(restart_if_pushed(t));
            if (memory(t)->unapproved)
                CALL(ask_own_approval_again(t));
            CALL(t->r->reverted ? cancel_release(t) : restart_if_lowered(t));
        }
        CALL(wait_for_canary(t)); /* G20; a rollback that is due begins here */
        if (t->s->skip_analysis && memory(t)->unapproved && !person_promotes(t))
            return hold_unapproved(t);
        if (t->s->skip_analysis)
            RETURN(skip_analysis(t)); /* G21 */
        if (has(t, F_PROMOTING | F_FINALISING))
            RETURN(finish_promotion(t)); /* G23, G24 */
        CALL(analyse(t));
    }
    return END;
}
