#include "sim/members.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "engine/hash.h"

/* What belongs to the key of a group, or to the name of a namespace. */
struct members_slot {
    const char *key;
    struct fleet_group group;
    struct fleet_namespace space;
};

static bool depend_on_each_other(const struct sim_plan *plan)
{
    bool any = limits_are_set(&plan->limits);

    for (uint32_t i = 0; i < plan->canary_count && !any; i++)
        any = plan->canaries[i].specs[0]->group_key != NULL;
    return any && plan->canary_count > 1;
}

static uint32_t set_capacity(const struct sim_plan *plan)
{
    return plan->canary_count < GROUP_MEMBERS_MAX ? plan->canary_count : GROUP_MEMBERS_MAX;
}

int members_begin(struct members *all, const struct sim_plan *plan)
{
    members_release(all);
    *all = (struct members){.fleet.limit = plan->limits.all, .plan = plan};
    if (!depend_on_each_other(plan))
        return 0;
    all->slot_count = 3 * (size_t)plan->canary_count; /* each may need two */
    all->slots = calloc(all->slot_count, sizeof *all->slots);
    all->entries = calloc(plan->canary_count, set_capacity(plan) * sizeof *all->entries);
    return all->slots && all->entries ? 0 : -ENOMEM;
}

void members_release(struct members *all)
{
    free(all->slots);
    free(all->entries);
}

static struct members_slot *slot_of(struct members *all, const char *key)
{
    size_t at = fnv1a_32_text(FNV1A_32_INIT, key) % all->slot_count;

    while (all->slots[at].key && strcmp(all->slots[at].key, key) != 0)
        at = (at + 1) % all->slot_count;
    all->slots[at].key = key;
    return &all->slots[at];
}

void members_add(struct members *all, struct fleet_member *m, const struct spec *spec,
                 struct rollout *rollout, void *owner, size_t index)
{
    *m = (struct fleet_member){
        .name = spec->name, .ns = spec->ns, .rollout = rollout, .owner = owner};
    if (all->slots && limits_are_set(&all->plan->limits)) {
        m->space = &slot_of(all, spec->ns)->space;
        (void)limit_of_namespace(&all->plan->limits, spec->ns, &m->space->limit);
    }
    fleet_add(&all->fleet, m);
    if (all->slots && spec->group_key) {
        struct fleet_group *group = &slot_of(all, spec->group_key)->group;

        group->name = spec->group;
        m->set.capacity = set_capacity(all->plan);
        m->set.entries = all->entries + index * m->set.capacity;
        fleet_set_group(&all->fleet, m, group);
    }
}
