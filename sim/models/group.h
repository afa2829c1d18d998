/*
 * sim/models/group.h — the members of a group walk their tables together.
 *
 * The tables come from the engine (policy_options.in_group). What is left is the part of
 * engine/fleet.h: the slowest member lets the others go, and a rollback takes all back.
 */
#ifndef COALMINE_SIM_MODELS_GROUP_H
#define COALMINE_SIM_MODELS_GROUP_H

#include "engine/fleet.h"
#include "sim/models/policy.h"

struct group_walker {
    const struct policy *policy;
    uint32_t state;
    ms_t due_ms;    /* of its next tick */
    uint32_t place; /* among the ticks that are due at the same time */
};

struct group_walk {
    struct group_walker members[GROUP_MEMBERS_MAX];
    uint32_t count, places;
    /* What the metrics and gates of a member say in the tick that follows this state. */
    uint32_t (*symbol)(void *ctx, uint32_t member, uint32_t state, ms_t at_ms);
    void *ctx;
};

/* All members get a new revision at time 0. The caller has set their policies. */
void group_walk_begin(struct group_walk *g);
/* Play the ticks that are due at this time. Returns how the first member has ended, if it has. */
enum policy_end group_walk_to(struct group_walk *g, ms_t at_ms);

#endif
