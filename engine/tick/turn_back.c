/*
 * A revert during the promotion turns the primary back: gate G32.
 *
 * The revert becomes a release of its own, which needs neither checks nor pods of the canary. It is
 * stored before the copy. So whatever comes between the two writes finds an ordinary release whose
 * primary is ahead.
 *
 * Behind a router, any other urgent push replaces the promotion too. Its canary serves sooner than
 * the primary's update could end.
 */
#include "engine/tick/tick.h"

/* A primary that was ahead before this promotion did not have the promoted version's configs. */
bool turn_is_due(const struct tick *t)
{
    const struct release_memory *m = memory(t);
    const bool was_ahead = (m->primary_ahead || m->primary_lost) && m->way_back != BACK_TURNS;

    return has(t, F_TURNED_BACK) && !(was_ahead && t->r->status.configs != 0) &&
           !promoted_is_taken_back(t->r) && !has(t, F_SUSPEND) && !is_paused(t) &&
           (has(t, F_PROMOTING | F_FINALISING) || primary_has_taken_over(t));
}

static bool promotion_gives_way(const struct tick *t)
{
    return has(t, F_URGENT_PUSH) && has(t, F_PROMOTING | F_FINALISING) &&
           canary_may_start_all_pods(t) && !has(t, F_SUSPEND) && !is_paused(t);
}

static void prepare_turn(struct tick *t)
{
    struct rollout *r = t->r;
    const int32_t weight = has_routes(t) ? r->canary : 0;
    const bool stands_in = weight == WEIGHT_TOTAL && r->primary_pods == PODS_NONE;
    struct save *save;

    if (has(t, F_ANALYSING))
        refuse_for_release(t, REFUSED_CHANGED);
    enter_stage(t, RELEASE_STARTING);
    reset_unjudged(t);
    save = prepare_sync(t, PHASE_PROGRESSING, weight, 0, 0);
    save->revision = REVISION_REVERTED;
    save->begins = true;
    save->memory = (struct release_memory){
        .way_back = BACK_TURNS, .primary_ahead = true, .stands_in = stands_in};
    memory(t)->way_back = BACK_TURNS; /* its answer may be lost */
    memory(t)->primary_ahead = true;
}

flow_t turn_back_if_reverted(struct tick *t)
{
    RESUMABLE(t) {
        if (!turn_is_due(t) && !promotion_gives_way(t))
            return NEXT;
        EACH_HOOK(HOOK_CONFIRM_ROLLOUT, t->r->status.phase) {
            ASK(ASK_HOOK);
            if (failed(t)) {
                hook_event(t, EVENT_CR_HALT);
                t->r->facts &= ~(uint32_t)(F_TURNED_BACK | F_URGENT_PUSH);
                return NEXT;
            }
            hook_event(t, EVENT_CR_OK);
        }
        note_wait(t, FOR_NOTHING);
        if (promotion_gives_way(t))
            RETURN(replace_promotion(t));
        event(t, EVENT_TURN_BACK);
        lose_place_in_group(t);
        prepare_turn(t);
        t->r->pending &= (uint8_t)~PENDING_SWITCH; /* the turn is the rollback */
        MUST(ASK_SAVE);
        t->r->pods_failed = t->r->primary_is_new = false;
        gauge_status(t, PHASE_PROGRESSING);
    }
    return END;
}

/* With strategy Recreate the copy stops all pods of the primary, so the canary needs its own. */
bool turns_back_now(const struct tick *t)
{
    return memory(t)->way_back == BACK_TURNS && has(t, F_ANALYSING) &&
           !(t->r->recreates && has_routes(t));
}

/* By pods, the primary is shrunk until its update is over, and the canary's pods are replaced. */
bool turn_leaves_users_behind(const struct tick *t)
{
    const struct rollout *r = t->r;

    return memory(t)->way_back == BACK_LEAVES_CANARY && spec_has_router(t->s) && r->canary > 0 &&
           !r->recreates && r->primary_pods == PODS_SOME && !memory(t)->stands_in;
}

/* The primary's update was over, so it has no old pod left. New pods of the canary serve sooner. */
static bool turn_needs_canary(const struct tick *t)
{
    return canary_may_start_all_pods(t) && !has(t, F_PRIMARY_SHORT) && !t->r->recreates &&
           !t->s->keeps_revisions && !memory(t)->stands_in;
}

static flow_t start_canary_anew(struct tick *t)
{
    RESUMABLE(t) {
        if (t->r->stored.canary_weight > 0) {
            prepare_weight(t, 0);
            MUST(ASK_SAVE);
        }
        MUST(ASK_REPLACE_PODS);
        prepare_save(t, SAVE_MEMORY)->memory.way_back = BACK_SERVES_AT_ONCE;
        MUST(ASK_SAVE);
    }
    return END;
}

/* Users may wait a minute for a primary that lacks pods, so then the copy comes first. */
flow_t turn_back(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        if (turn_needs_canary(t) && r->canary > 0) {
            event(t, EVENT_TO_PRIMARY);
            TRY(move_users(t, USERS_LEAVE, 0));
            if (!failed(t))
                r->canary = 0;
        }
        TRY(promote(t));
        if (turn_leaves_users_behind(t))
            RETURN(return_users_to_primary(t));
        if (turn_needs_canary(t) && memory(t)->way_back == BACK_LEAVES_CANARY && r->canary == 0)
            CALL(start_canary_anew(t));
    }
    return END;
}
