/* Obey or refuse a person's command. Pause, resume and abort act here; promote and retry later. */
#include "engine/tick/tick.h"

void refuse_command(struct tick *t, enum refusal why)
{
    struct note *n = event(t, EVENT_COMMAND_REFUSED);

    n->a = t->r->command;
    n->detail = (uint8_t)why;
    t->r->command = COMMAND_NONE;
}

void refuse_for_release(struct tick *t, enum refusal why)
{
    enum command command = (enum command)t->r->command;

    if (command != COMMAND_NONE && command != COMMAND_PAUSE && command != COMMAND_RESUME)
        refuse_command(t, why);
}

void finish_command(struct tick *t, enum command command)
{
    if (t->r->command == command)
        t->r->command = COMMAND_NONE;
}

/* After a command the tick goes on, unless the Canary is paused or it was a TICK_COMMAND. */
static flow_t after_command(const struct tick *t)
{
    return memory(t)->paused || has(t, F_TARGET_PAUSED | F_COMMAND_ONLY) ? END : NEXT;
}

/* ---- pause and resume ---- */

static flow_t pause_or_resume(struct tick *t)
{
    struct rollout *r = t->r;
    const bool pause = r->command == COMMAND_PAUSE;

    RESUMABLE(t) {
        if (pause && memory(t)->rolling_back)
            refuse_command(t, REFUSED_ROLLBACK);
        else if (pause == memory(t)->paused)
            refuse_command(t, pause ? REFUSED_PAUSED : REFUSED_NOT_PAUSED);
        if (r->command == COMMAND_NONE)
            return after_command(t);
        memory(t)->paused = pause;
        event(t, pause ? EVENT_PAUSED : EVENT_RESUMED);
        note_blocker(t, FOR_NOTHING);
        prepare_save(t, SAVE_MEMORY);
        ASK(ASK_SAVE);
        if (failed(t)) {
            memory(t)->paused = !r->saving.memory.paused; /* undo it; the next tick tries again */
            return end_with_error(t);
        }
        r->command = COMMAND_NONE;
    }
    return after_command(t);
}

/* ---- abort ---- */

bool abort_is_requested(const struct tick *t)
{
    return t->r->command == COMMAND_ABORT || (memory(t)->rolling_back && memory(t)->aborted);
}

/*
 * Has the promotion already reached the primary? Usually it has if the primary runs the new
 * version. But a failed promotion may have left that version there before this retry. In that case,
 * and once a rollback has begun, the promotion must also have been due.
 */
static bool abort_is_too_late(struct tick *t)
{
    if (!t->a->promoted || !has(t, F_ANALYSING))
        return false;
    if (!deviates(t->s, ONLY_FORWARD) ||
        !(memory(t)->primary_lost || memory(t)->primary_ahead || memory(t)->rolling_back))
        return true;
    t->r->primary_is_new = true;
    return primary_has_taken_over(t);
}

/* Must the abort wait for the primary's pods? Not if it has none: roll_back() handles that. */
static bool primary_is_starting(const struct tick *t)
{
    return t->a->outcome == OUTCOME_RETRY &&
           !(t->a->ready_pods == PODS_NONE && deviates(t->s, WAY_BACK));
}

/* The command stays until the end is stored, so an abort that is cut short is repeated. */
static flow_t abort_release(struct tick *t)
{
    RESUMABLE(t) {
        prepare(t, ASK_PRIMARY_READY)->flag = true;
        ASK(ASK_PRIMARY_READY);
        if (abort_is_too_late(t)) {
            refuse_command(t, REFUSED_PROMOTED);
            RETURN(promote(t)); /* the primary has the new revision; only the save was lost */
        }
        t->r->primary_ready = !failed(t);
        if (primary_is_starting(t))
            return end_with_error(t);
        if (!memory(t)->rolling_back) {
            event(t, EVENT_ABORTED);
            alert(t, ALERT_ABORTED);
        }
        CALL(roll_back(t));
    }
    return END;
}

/* ---- all commands ---- */

/*
 * Can there be anything to promote, abort or retry? At rest a new revision may have come with the
 * command, which find_new_revision() finds out.
 */
static bool command_fits(const struct tick *t)
{
    if (t->r->command == COMMAND_RETRY)
        return has(t, F_FAILED);
    return has(t, F_WAITING | F_ANALYSING) ||
           !(has(t, F_INITIALISING | F_IN_PROGRESS) || memory(t)->paused);
}

/* Is the Canary paused at rest? A new revision may be waiting, so the refusal names the pause. */
static bool rests_paused(const struct tick *t)
{
    return memory(t)->paused && t->r->command != COMMAND_RETRY &&
           !has(t, F_INITIALISING | F_IN_PROGRESS);
}

/*
 * An abort ends the pause, so that the fix can start. In a freeze it keeps the pause, or begins it
 * if the abort has replaced a pause that no operator had obeyed.
 */
static bool stays_frozen(const struct tick *t)
{
    return t->r->command == COMMAND_ABORT && t->r->is_frozen && has(t, F_WAITING | F_ANALYSING);
}

flow_t run_user_command(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        if (r->command == COMMAND_PAUSE || r->command == COMMAND_RESUME)
            RETURN(pause_or_resume(t));
        if (r->command == COMMAND_APPROVE) {
            CALL(obey_approve(t));
            return after_command(t);
        }
        if (r->command == COMMAND_NONE)
            return is_paused(t) ? END : NEXT;
        if (has(t, F_SUSPEND))
            refuse_command(t, REFUSED_SUSPENDED);
        else if (!command_fits(t))
            refuse_command(t, rests_paused(t) ? REFUSED_AT_REST : REFUSED_IN_PHASE);
        else if (memory(t)->rolling_back && r->command != COMMAND_ABORT)
            refuse_command(t, REFUSED_ROLLBACK);
        else if (has(t, F_TARGET_PAUSED) && person_promotes(t))
            refuse_command(t, REFUSED_TARGET_PAUSED);
        if (r->command == COMMAND_NONE)
            return after_command(t);
        if (is_paused(t) || stays_frozen(t))
            memory(t)->paused = stays_frozen(t); /* the command's next save stores this */
        if (r->command == COMMAND_ABORT && has(t, F_WAITING | F_ANALYSING))
            CALL(abort_release(t));
    }
    return NEXT;
}
