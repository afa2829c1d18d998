/*
 * sim/models/group.h — simulates a group release from the members' state tables (policy.h).
 *
 * The tables come from the engine (policy_options.in_group). This file adds the rules of
 * engine/fleet.h: members wait for the slowest one, and if one rolls back, all do.
 */
#ifndef COALMINE_SIM_MODELS_GROUP_H
#define COALMINE_SIM_MODELS_GROUP_H

#include "engine/fleet.h"
#include "sim/models/policy.h"

struct group_walker {
    const struct policy *policy;
    uint32_t state;
    ms_t due_ms;    /* when its next tick is due */
    uint32_t place; /* orders ticks that are due at the same time */
};

struct group_walk {
    struct group_walker members[GROUP_MEMBERS_MAX];
    uint32_t count, places;
    /* Returns the table's input for a member's next tick: the results of its metrics and gates. */
    uint32_t (*symbol)(void *ctx, uint32_t member, uint32_t state, ms_t at_ms);
    void *ctx;
};

/* All members get a new revision at time 0. The caller has set their policies. */
void group_walk_begin(struct group_walk *g);
/* Run the ticks that are due at `at_ms`. Returns how members[0] has ended, if it has. */
enum policy_end group_walk_to(struct group_walk *g, ms_t at_ms);

#endif
