/* sim/members.h — the Canaries of a plan as a fleet: their groups, and the limits on them. */
#ifndef COALMINE_SIM_MEMBERS_H
#define COALMINE_SIM_MEMBERS_H

#include "engine/fleet.h"
#include "sim/plan.h"

struct members {
    struct fleet fleet;
    struct members_slot *slots; /* a hash table; NULL = the Canaries do not depend on each other */
    size_t slot_count;
    struct set_entry *entries; /* room for the set of each Canary */
    const struct sim_plan *plan;
};

/* Begin a run. `all` is zeros or from an earlier run. 0 or -ENOMEM. */
int members_begin(struct members *all, const struct sim_plan *plan);
void members_release(struct members *all);
/* A Canary is born. `index` is its place in the plan. */
void members_add(struct members *all, struct fleet_member *m, const struct spec *spec,
                 struct rollout *rollout, void *owner, size_t index);

#endif
