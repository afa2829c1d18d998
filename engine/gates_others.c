/*
 * A rollout that belongs to a group or takes turns asks the others before it starts or moves.
 * engine/fleet.h answers.
 *
 * These rows are detours. others_come_first() says which rows of the table they precede, and they
 * return there unless the answer forbids it. A tick asks each question once.
 */
#include "engine/fleet_parts.h"
#include "engine/pace.h"
#include "engine/walk.h"

#define STEP_PROMOTION UINT16_MAX

/* How many steps has a release taken when it has this status and weight? */
static uint16_t step_of(const struct walk *w, const struct status *status, int32_t weight)
{
    int32_t steps = pace_is_watching(w->s, status);

    if (remembers(w, MEMORY_CARRIES))
        return 0; /* it has users only because the primary is down */
    if (pace_has_weights(w->s)) {
        for (int32_t at = pace_next_weight(w->s, 0); at > 0 && at <= weight;
             at = pace_next_weight(w->s, at))
            steps++;
    } else {
        /* Waiting for approval repeats the last iteration. The switch after it is a step. */
        steps = status->iterations;
        if (status->phase == PHASE_WAITING_PROMOTION && steps < pace_iterations(w->s))
            steps = pace_iterations(w->s);
    }
    return (uint16_t)(steps < 0 ? 0 : steps < STEP_PROMOTION ? steps : STEP_PROMOTION - 1);
}

/* Make the member pass its check again. */
static void forget_pass(struct walk *w, enum group_stage stage)
{
    w->r->company.stage = (uint8_t)stage;
    if (has(w, F_ANALYSING) && !was_taken_back(w->r->memory))
        w->r->memory &= ~(uint32_t)MEMORY_WAITS_OTHERS;
}

/* ---- where the detours are ---- */

static bool has_asked(const struct walk *w, enum fleet_question question)
{
    return (w->r->company.asked >> question & 1) != 0;
}

/* Does this row give the new version more than it has? */
static bool moves_forward(const struct walk *w, enum gate row)
{
    if (row == G_CANARY_STEP)
        return w->r->canary < spec_max_weight(w->s);
    if (row == G_AB_ROUTES || row == G_BLUE_GREEN_MIRROR)
        /* WaitingPromotion only repeats the last iteration */
        return w->r->status.phase != PHASE_WAITING_PROMOTION;
    if (row == G_WATCH_ROUTES) /* the watch was stored in an earlier tick, and lacks its users */
        return pace_is_watching(w->s, &w->r->status);
    return row == G_BLUE_GREEN_SWITCH || row == G_WATCH_SAVE || row == G_PROMOTE;
}

/* Does this row move users for another reason, as when pods are lost? */
static bool disturbs(enum gate row)
{
    return gate_asks(row) == ASK_ROUTES_SET && (row < G_CANARY_STEP || row > G_PROMOTE) &&
           row != G_WATCH_ROUTES;
}

/* The step that the member leaves when it takes this row. */
static uint16_t step_before(const struct walk *w, enum gate row)
{
    const struct status last = {.phase = PHASE_WAITING_PROMOTION};

    if (row == G_PROMOTE)
        return STEP_PROMOTION;
    return row == G_WATCH_ROUTES ? step_of(w, &last, WEIGHT_TOTAL)
                                 : step_of(w, &w->r->status, w->r->canary);
}

static flow_t before_move(struct walk *w, enum gate row)
{
    struct company *c = &w->r->company;
    uint16_t step = step_before(w, row);

    if (c->stage == STAGE_MOVING && c->step == step)
        return NEXT;
    if (row == G_PROMOTE && !remembers(w, MEMORY_WAITS_OTHERS))
        return G_GROUP_READY_SAVE;
    if (row != G_PROMOTE)
        w->r->memory &= ~(uint32_t)MEMORY_WAITS_OTHERS;
    c->step = step;
    return G_GROUP_MOVE;
}

/* Skip the checks of a member that has passed them and waited, unless it has lost users since. */
static flow_t before_checks(struct walk *w)
{
    const struct rollout *r = w->r;
    bool in_place = remembers(w, MEMORY_WAITS_OTHERS)
                        ? r->canary >= (pace_has_weights(w->s) ? spec_max_weight(w->s) : 0)
                        : step_of(w, &r->status, r->canary) == r->company.step;

    if (in_place && !watch_lacks_users(w))
        return G_DISPATCH;
    forget_pass(w, STAGE_CHECKING);
    return has(w, F_COMMAND_ONLY) ? END : NEXT;
}

/* At rest without a new revision, a member that was taken back may rejoin with its old one. */
static flow_t before_rest(struct walk *w)
{
    if (!has(w, F_FAILED) || w->r->target != w->r->status.applied)
        w->r->memory &= ~(uint32_t)MEMORY_WAITS_OTHERS;
    else if (remembers(w, MEMORY_WAITS_OTHERS | MEMORY_RETRYING) && w->r->command == COMMAND_NONE &&
             !has_asked(w, QUESTION_REJOIN))
        return G_GROUP_REJOIN;
    return NEXT;
}

static flow_t group_comes_first(struct walk *w, enum gate row)
{
    enum group_stage stage = w->r->company.stage;
    bool passed = stage == STAGE_MOVING || stage == STAGE_RECALLED;

    if (disturbs(row))
        forget_pass(w, STAGE_CHECKING);
    if (row == G_UNCHANGED)
        return before_rest(w);
    if (row == G_STATUS_GAUGE && phase_is_at_rest(w->r->status.phase))
        return has_asked(w, QUESTION_START) ? NEXT : G_GROUP_START;
    if (row == G_ANALYSIS_BEGIN && passed)
        return before_checks(w);
    if (row == G_WATCH_ROUTES && pace_has_weights(w->s) && w->r->canary < spec_max_weight(w->s) &&
        primary_may_serve(w))
        return G_LOST_ROUTES; /* the member was starting over, and must not jump ahead */
    if (row == G_CONFIRM_TRAFFIC && passed)
        return G_CANARY_STEP;
    return moves_forward(w, row) && !starts_revert(w) ? before_move(w, row) : NEXT;
}

flow_t others_come_first(struct walk *w, enum gate row)
{
    struct company *c = &w->r->company;
    flow_t flow;

    if (row == G_CONFIRM_TRAFFIC || row == G_PROMOTION_REFUSED_SAVE || row == G_CANARY_STEP)
        c->at_gate = row != G_CANARY_STEP;
    if (w->r->command == COMMAND_PROMOTE)
        return NEXT; /* a person has decided */
    flow = c->in_group ? group_comes_first(w, row) : NEXT;
    if (flow == NEXT && c->takes_turns && !has_asked(w, QUESTION_TURN) &&
        (row == G_NEW_REVISION || row == G_WATCH_ROUTES || moves_forward(w, row)))
        flow = G_TURN;
    if (flow != NEXT)
        c->resume = (uint8_t)row;
    return flow;
}

static flow_t ask_others(struct walk *w, enum fleet_question question)
{
    w->r->company.asked |= (uint8_t)(1u << question);
    ask(w, ASK_OTHERS)->index = (uint16_t)question;
    return ASKED;
}

static flow_t resume(const struct walk *w)
{
    return w->r->company.resume;
}

/* ---- the beginning and the end of a tick ---- */

/*
 * Only the readiness for promotion survives a restart. It counts again once the member has seen
 * that it still has its pods and users. Before any other step, the check is repeated.
 */
void company_load(struct rollout *r)
{
    bool ready =
        (r->memory & MEMORY_WAITS_OTHERS) != 0 &&
        (r->stored.phase == PHASE_PROGRESSING || r->stored.phase == PHASE_WAITING_PROMOTION);

    r->company.stage = ready ? STAGE_RECALLED : STAGE_CHECKING;
    r->company.step = r->company.steps_least = r->company.steps_most = 0;
    r->company.counted = r->company.climbs = false;
    r->company.weight = weight_clamp(r->stored.canary_weight);
}

void company_follow_routes(struct rollout *r, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK && r->ask_kind == ASK_ROUTES_GET)
        r->company.weight = weight_clamp(a->canary);
    if (a->outcome == OUTCOME_OK && r->ask_kind == ASK_ROUTES_SET)
        r->company.weight = weight_clamp(r->next_canary);
}

/* Is this a TICK_GROUP, which only follows the group? */
static bool is_for_group_only(const struct walk *w)
{
    return has(w, F_COMMAND_ONLY) && w->r->command == COMMAND_NONE;
}

static flow_t resume_tick(const struct walk *w)
{
    return is_for_group_only(w) ? END : resume(w);
}

flow_t group_news_first(struct walk *w, enum gate row)
{
    if (!w->r->company.in_group)
        return (flow_t)row;
    w->r->company.resume = (uint8_t)row;
    if (has(w, F_WAITING | F_ANALYSING))
        return w->r->company.stage == STAGE_AHEAD ? G_AHEAD_PRIMARY : G_GROUP_NEWS;
    return remembers(w, MEMORY_MARKS) && has(w, F_STARTING) ? G_GROUP_ALL_BACK : resume_tick(w);
}

/* Does the release go step by step, with a primary that users can go back to? */
static bool goes_by_steps(const struct walk *w)
{
    return (phase_facts[w->r->stored.phase] & (F_WAITING | F_ANALYSING)) && !has(w, F_SKIP) &&
           w->r->command != COMMAND_PROMOTE && !starts_revert(w) &&
           !(w->r->company.weight == WEIGHT_TOTAL &&
             remembers(w, MEMORY_CARRIES | MEMORY_PRIMARY_LOST));
}

/*
 * Count the member's steps for the fleet. A member with fewer steps than the others is not behind
 * once it has taken them all.
 */
static void note_steps(struct walk *w)
{
    const struct status *stored = &w->r->stored;
    struct company *c = &w->r->company;
    bool by_steps = stored->phase < PHASE_COUNT && goes_by_steps(w);
    int32_t weight = c->weight;

    c->steps_least = c->steps_most = 0;
    c->counted = true;
    c->climbs = by_steps;
    if (!by_steps || stored->phase == PHASE_WAITING)
        return;
    c->steps_least = step_of(w, stored, weight);
    if (c->steps_least > 0 && weight < WEIGHT_TOTAL && pace_is_watching(w->s, stored))
        c->steps_least--;
    c->steps_most =
        step_of(w, stored, weight > stored->canary_weight ? weight : stored->canary_weight);
    c->climbs = pace_has_weights(w->s) ? pace_next_weight(w->s, weight) > 0
                                       : c->steps_least < pace_iterations(w->s);
}

/* A member that was allowed to move but is still at its step, as after mirroring, delays nobody. */
void company_end_tick(struct walk *w)
{
    const struct status *stored = &w->r->stored;
    struct company *c = &w->r->company;
    bool analysing = stored->phase == PHASE_PROGRESSING || stored->phase == PHASE_WAITING_PROMOTION;
    int32_t weight = deviates(w->s, TELL_FIRST) ? w->r->routed / 2 : stored->canary_weight;
    uint16_t step = 0;

    c->asked = c->resume = 0;
    if (c->in_group)
        note_steps(w);
    if (analysing && c->in_group &&
        (c->stage == STAGE_PASSED || (has(w, F_MEND) && c->stage != STAGE_CHECKING)))
        return; /* a correction that moved users has already reset the stage */
    if (analysing && c->in_group)
        step = remembers(w, MEMORY_WAITS_OTHERS) ? STEP_PROMOTION : step_of(w, stored, weight);
    if (c->stage != STAGE_MOVING && step > c->step)
        step = c->step; /* after a crash the routes may have less than the status says */
    if (!analysing || c->stage != STAGE_MOVING || step != c->step)
        c->stage = STAGE_CHECKING;
    c->step = step;
}

/* ---- back together ---- */

static flow_t go_back(struct walk *w, const struct answer *a)
{
    bool has_verdict =
        remembers(w, MEMORY_MARKS) ||
        (has(w, F_ANALYSING) && w->r->status.failed_checks >= w->s->analysis.threshold);

    w->r->company.stage = STAGE_CHECKING;
    if (!has_verdict) {
        add_text(event(w, EVENT_RB_GROUP), a);
        add_text(alert(w, ALERT_GROUP), a);
        remember(w, MEMORY_TAKEN_BACK);
    }
    return G_ROLLBACK;
}

uint32_t group_marks(const struct walk *w)
{
    if (!w->r->company.in_group)
        return 0;
    return was_taken_back(w->r->memory) && w->r->command != COMMAND_ABORT ? MEMORY_TAKEN_BACK
                                                                          : MEMORY_GROUP_FAILED;
}

flow_t gate_group_all_back_enter(struct walk *w)
{
    return ask_others(w, QUESTION_ALL_BACK);
}

flow_t gate_group_all_back_answered(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? NEXT : resume_tick(w);
}

flow_t gate_group_unmark_enter(struct walk *w)
{
    start_save(w, SAVE_MEMORY)->memory &= ~(uint32_t)MEMORY_MARKS;
    return ASKED;
}

flow_t gate_group_unmark_answered(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? resume_tick(w) : raw(w, a);
}

/* ---- starting together ---- */

flow_t gate_group_start_enter(struct walk *w)
{
    return ask_others(w, QUESTION_START);
}

/*
 * The member waits at rest. In phase Waiting it would become part of the release that is being
 * rolled back.
 */
flow_t gate_group_start_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return resume(w);
    add_text(event(w, EVENT_GROUP_WAIT), a);
    return END;
}

flow_t gate_group_rejoin_enter(struct walk *w)
{
    return ask_others(w, QUESTION_REJOIN);
}

flow_t gate_group_rejoin_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return resume(w);
    event(w, EVENT_GROUP_REJOIN);
    w->r->memory = (w->r->memory & ~(uint32_t)MEMORY_WAITS_OTHERS) | MEMORY_RETRYING;
    return G_PRIMARY_READY;
}

/* ---- staying within one step of the others ---- */

static flow_t start_over(struct walk *w, const struct answer *a)
{
    add_text(event(w, EVENT_GROUP_AHEAD), a);
    forget_pass(w, STAGE_CHECKING);
    return G_AHEAD_ROUTES;
}

/* Do not start over if the promotion has begun, or if the primary cannot take the users. */
flow_t gate_ahead_primary_answered(struct walk *w, const struct answer *a)
{
    bool serves = a->outcome == OUTCOME_OK || a->ready_pods == PODS_SOME;

    if (!serves || a->promoted)
        forget_pass(w, STAGE_CHECKING);
    return G_GROUP_NEWS;
}

flow_t gate_ahead_routes_enter(struct walk *w)
{
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

/* If the routes cannot be written, the tick goes on and still looks after their users. */
flow_t gate_ahead_routes_answered(struct walk *w, const struct answer *a)
{
    if (gate_lost_routes_answered(w, a) == END)
        return resume_tick(w);
    w->r->memory &= ~(uint32_t)(MEMORY_MIRROR_TRIED | MEMORY_PROMOTION_CONFIRMED);
    return G_LOWERED_SAVE;
}

/* ---- forward together ---- */

flow_t gate_group_news_enter(struct walk *w)
{
    return ask_others(w, QUESTION_NEWS);
}

flow_t gate_group_news_answered(struct walk *w, const struct answer *a)
{
    struct company *c = &w->r->company;
    bool follows = w->r->command == COMMAND_NONE && !has(w, F_SUSPEND);
    bool passed = c->stage == STAGE_PASSED && follows && !remembers(w, MEMORY_PAUSED);

    if (a->outcome == OUTCOME_FAILED && follows && !(has(w, F_ANALYSING) && starts_revert(w)))
        return go_back(w, a);
    if (c->stage == STAGE_AHEAD && a->outcome == OUTCOME_RETRY && follows)
        return start_over(w, a);
    if (c->stage == STAGE_RECALLED && follows && !remembers(w, MEMORY_PAUSED))
        return resume(w);
    if (passed && a->outcome == OUTCOME_OK) {
        c->stage = STAGE_MOVING;
        return resume(w);
    }
    /*
     * Do not check again while another member does. With slow, overlapping checks there would never
     * be a moment when all have passed.
     */
    if (is_for_group_only(w) || (passed && a->outcome == OUTCOME_NO_VALUE))
        return END;
    /* a waiting member is still judged */
    forget_pass(w, passed ? STAGE_RECHECKING : STAGE_CHECKING);
    return resume(w);
}

/*
 * Store that the member is ready. Once all have, all are promoted, even if the process dies between
 * two promotions.
 */
flow_t gate_group_ready_enter(struct walk *w)
{
    start_save(w, SAVE_MEMORY)->memory |= MEMORY_WAITS_OTHERS;
    return ASKED;
}

flow_t gate_group_ready_answered(struct walk *w, const struct answer *a)
{
    return a->outcome == OUTCOME_OK ? resume(w) : raw(w, a);
}

flow_t gate_group_move_enter(struct walk *w)
{
    struct company *c = &w->r->company;

    c->has_waited = c->stage == STAGE_RECHECKING;
    c->stage = STAGE_PASSED;
    return ask_others(w, QUESTION_MOVE);
}

/*
 * All but the last member wait briefly at each step. Only a wait of a whole interval gets an Event.
 */
flow_t gate_group_move_answered(struct walk *w, const struct answer *a)
{
    struct company *c = &w->r->company;
    bool has_waited = c->has_waited;

    c->has_waited = false;
    if (a->outcome == OUTCOME_FAILED)
        return go_back(w, a);
    if (a->outcome == OUTCOME_OK) {
        c->stage = STAGE_MOVING;
        return resume(w);
    }
    if (has_waited)
        add_text(event(w, EVENT_GROUP_WAIT), a);
    return END;
}

/* ---- turns ---- */

flow_t gate_turn_enter(struct walk *w)
{
    ask_others(w, QUESTION_TURN);
    w->out->ask.flag = returns_to_earlier_version(w);
    return ASKED;
}

flow_t gate_turn_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return resume(w);
    if (!has(w, F_STARTING) || !waits_for(w, MEMORY_WAITS_OTHERS))
        add_text(event(w, EVENT_TURN_WAIT), a);
    return has(w, F_STARTING) ? wait_to_start(w, MEMORY_WAITS_OTHERS) : END;
}
