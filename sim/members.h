/* sim/members.h — sets up groups and concurrency limits (engine/fleet.h) for simulated Canaries. */
#ifndef COALMINE_SIM_MEMBERS_H
#define COALMINE_SIM_MEMBERS_H

#include "engine/fleet.h"
#include "sim/plan.h"

struct members {
    struct fleet fleet;
    struct members_slot *slots; /* a hash table; NULL = the Canaries do not depend on each other */
    size_t slot_count;
    struct set_entry *entries; /* storage for each Canary's fleet_member.set */
    const struct sim_plan *plan;
};

/* Begin a run. `all` must be zeroed, or come from an earlier run. 0 or -ENOMEM. */
int members_begin(struct members *all, const struct sim_plan *plan);
void members_release(struct members *all);
/* Add a newly created Canary. `index` is its position in the plan. */
void members_add(struct members *all, struct fleet_member *m, const struct spec *spec,
                 struct rollout *rollout, void *owner, size_t index);

#endif
