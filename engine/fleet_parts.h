/* engine/fleet_parts.h — how the parts of engine/fleet.h call each other. Internal. */
#ifndef COALMINE_ENGINE_FLEET_PARTS_H
#define COALMINE_ENGINE_FLEET_PARTS_H

#include "engine/facts.h"
#include "engine/fleet.h"

/* Does its stored phase have one of these facts? */
static inline bool member_is(const struct fleet_member *m, uint32_t facts)
{
    uint8_t phase = m->rollout->stored.phase;

    return phase < PHASE_COUNT && (phase_facts[phase] & facts) != 0;
}

static inline const struct release_memory *memory_of_member(const struct fleet_member *m)
{
    return &m->rollout->release.memory;
}

void fleet_call(struct fleet *f, struct fleet_member *m, enum tick_kind kind);

/* ---- fleet_group.c ---- */

/*
 * What the group wants of a member. A member is called once for each new request, so calls cannot
 * loop. An idle member checks its target at each step of the others, because its own interval may
 * be much longer.
 */
enum group_request {
    REQUEST_NONE,
    REQUEST_GO_BACK,
    REQUEST_CLEAR_FAILURE,
    REQUEST_START_OVER,
    REQUEST_RECALL,
    REQUEST_COUNT_STEPS, /* the member has just been loaded */
    REQUEST_MOVE,
    REQUEST_LOOK /* + step */
};

enum outcome group_answer(struct fleet_member *m, const struct ask *ask, struct text *why);
/* Call the members that have something new to do. */
void group_update(struct fleet *f, struct fleet_group *group);
/*
 * Call this at the start of a regular tick. It clears a request that belongs to a group rollback,
 * so that the member is called again if the request still applies.
 */
void group_remind(struct fleet_member *m);

/* ---- fleet_set.c ---- */

/* Does the member have a revision that it has not begun to release? */
bool member_has_news(const struct fleet_member *m);
/* Is a member at rest about to start, so that the others have to wait for it? */
bool member_is_expected(const struct fleet_member *m);

/* The member that blocks the release of m's set, and the reason. `by` is NULL if none does. */
struct set_hold {
    const struct fleet_member *by;
    const char *why;
    const struct fleet_member *to_change; /* a fix or a revert of this member ends the block */
};
struct set_hold set_hold_of(const struct fleet_member *m);
/* Is any member of m's set waiting to start, or being analysed? */
bool set_is_under_way(const struct fleet_member *m);
/*
 * May the member start without the rest of its set? Yes for a retry command, the repair of a broken
 * primary and, with `reverts_pass`, a return to an earlier version.
 */
bool may_leave_set(const struct fleet_member *m, bool reverts_pass);
void set_update(struct fleet_member *m);

/* ---- fleet_turns.c ---- */

enum outcome turn_answer(struct fleet *f, struct fleet_member *m, bool revert, struct text *why);
/* Is the member paused, suspended, stuck, or stopped by a gate or a window? That may take days. */
bool member_waits_for_person(const struct fleet_member *m);
void turn_load(struct fleet *f, struct fleet_member *m);
void turn_update(struct fleet *f, struct fleet_member *m);
/* Give up the member's turn, or its place in the queue. */
void turn_give_up(struct fleet *f, struct fleet_member *m);
/* Give free turns to waiting members, and call them. `asking` needs no call, and may be NULL. */
void turns_hand_out(struct fleet *f, const struct fleet_member *asking);

#endif
