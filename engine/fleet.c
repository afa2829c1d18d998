#include "engine/fleet.h"

#include "engine/fleet_parts.h"

void fleet_add(struct fleet *f, struct fleet_member *m)
{
    f->unknown += m->space != NULL;
    m->id = m->name ? fleet_member_id(m) : 0;
}

void fleet_remove(struct fleet *f, struct fleet_member *m)
{
    f->unknown -= m->space && !m->known;
    turn_give_up(f, m);
    m->space = NULL;
    fleet_set_group(f, m, NULL);
    turns_hand_out(f, NULL);
}

void fleet_set_group(struct fleet *f, struct fleet_member *m, struct fleet_group *group)
{
    struct fleet_group *before = m->group;

    if (group == before)
        return;
    if (before) {
        *(m->previous ? &m->previous->next : &before->first) = m->next;
        if (m->next)
            m->next->previous = m->previous;
        before->member_count--;
        m->set.count = 0;
        group_update(f, before);
    }
    m->group = group;
    m->previous = NULL;
    m->next = group ? group->first : NULL;
    if (m->next)
        m->next->previous = m;
    if (group) {
        group->first = m;
        group->member_count++;
    }
}

void fleet_tick_begins(struct fleet_member *m, enum tick_kind kind)
{
    struct membership *c = &m->rollout->membership;

    c->in_group = m->group != NULL;
    c->takes_turns = m->space != NULL;
    if (kind == TICK_ANALYSIS) {
        m->wants_turn = c->at_gate = false;
        group_remind(m);
    }
    if (m->group && m->request == REQUEST_START_OVER)
        c->state = MEMBER_AHEAD;
}

enum outcome fleet_answer(struct fleet *f, struct fleet_member *m, const struct ask *ask,
                          struct text *why)
{
    if (ask->index == QUESTION_TURN)
        return m->space ? turn_answer(f, m, ask->flag, why) : OUTCOME_OK;
    if (m->group) {
        if (ask->index == QUESTION_START || ask->index == QUESTION_REJOIN)
            fleet_saw_target(m, m->rollout->target, m->rollout->configs_now);
        set_update(m);
        return group_answer(m, ask, why);
    }
    return OUTCOME_RETRY; /* the member left its group in this tick; the next tick does not ask */
}

void fleet_update(struct fleet *f, struct fleet_member *m)
{
    if (m->space && m->known)
        turn_update(f, m);
    else if (m->space)
        turn_load(f, m);
    m->known = true;
    if (m->group) {
        set_update(m);
        group_update(f, m->group);
    }
    turns_hand_out(f, NULL);
}

void fleet_call(struct fleet *f, struct fleet_member *m, enum tick_kind kind)
{
    m->call = (uint8_t)kind;
    if (m->called)
        return;
    m->called = true;
    m->next_called = NULL;
    *(f->called ? &f->last_called->next_called : &f->called) = m;
    f->last_called = m;
}

struct fleet_member *fleet_next_called(struct fleet *f)
{
    struct fleet_member *m = f->called;

    if (m) {
        f->called = m->next_called;
        m->called = false;
    }
    return m;
}

/*
 * A check must never come early. So a call checks only a release that has not started, and a step
 * that a call makes restarts the interval.
 */
bool fleet_call_stands(const struct fleet_member *m, bool *ret_restarts)
{
    *ret_restarts = m->call == TICK_ANALYSIS || m->request == REQUEST_MOVE;
    if (m->call == TICK_ANALYSIS)
        return member_is(m, F_STARTING);
    return m->group && m->request != REQUEST_NONE;
}

/* A member without users is left to finish, because a pre-rollout hook may be a migration. */
bool fleet_call_is_urgent(const struct fleet_member *m)
{
    const struct rollout *r = m->rollout;

    return m->group && m->request == REQUEST_GO_BACK && r->command == COMMAND_NONE &&
           r->membership.weight > 0 && r->ask_kind != ASK_PROMOTE;
}
