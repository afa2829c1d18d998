/*
 * Quick reverts: a version that the primary ran until recently needs no new analysis.
 *
 * rollout.versions is a stack with the primary's version on top. A promotion pushes a version. A
 * revert pops the versions above its own, so a version that someone took back is analysed if it
 * comes again.
 */
#include "engine/walk.h"

/* A limit on rollouts needs the versions too, because a revert gets the first turn. */
static bool keeps_versions(const struct walk *w)
{
    return w->s->quick_revert_ms > 0 || w->r->company.takes_turns;
}

/* The version's place in the stack, or VERSIONS_MAX. */
static uint32_t find_version(const struct rollout *r, revision_t target, revision_t configs)
{
    for (uint32_t i = 0; i < VERSIONS_MAX && r->versions[i].target != 0; i++)
        if (r->versions[i].target == target && r->versions[i].configs == configs)
            return i;
    return VERSIONS_MAX;
}

static bool ran_lately(const struct walk *w, revision_t target, revision_t configs)
{
    uint32_t place = w->s->quick_revert_ms > 0 ? find_version(w->r, target, configs) : VERSIONS_MAX;

    return place > 0 && place < VERSIONS_MAX &&
           w->r->versions[place].replaced_ms >= w->r->now_ms - w->s->quick_revert_ms;
}

bool is_quick_revert(const struct walk *w)
{
    return ran_lately(w, w->r->status.applied, w->r->status.configs);
}

bool starts_revert(const struct walk *w)
{
    const struct rollout *r = w->r;

    if (remembers(w, MEMORY_PRIMARY_LOST | MEMORY_PRIMARY_AHEAD) && r->target == r->status.promoted)
        return true; /* it repairs a promotion that failed */
    return has(w, F_STARTING) ? ran_lately(w, r->target, r->configs_now) : is_quick_revert(w);
}

bool returns_to_earlier_version(const struct walk *w)
{
    const struct rollout *r = w->r;
    revision_t configs = has(w, F_STARTING) ? r->configs_now : r->status.configs;

    return starts_revert(w) || find_version(r, r->target, configs) < VERSIONS_MAX;
}

void note_revert(struct walk *w)
{
    struct rollout *r = w->r;
    uint32_t place;

    if (!ran_lately(w, r->target, r->configs_now))
        return;
    place = find_version(r, r->target, r->configs_now);
    assert(place < VERSIONS_MAX); /* a version that ran lately is in the stack */
    r->versions[place].replaced_ms = r->now_ms;
}

void note_promoted_version(struct walk *w)
{
    const struct status *st = &w->r->status;
    struct promoted_version *stack = w->r->versions;
    uint32_t place = find_version(w->r, st->applied, st->configs);

    if (!keeps_versions(w)) {
        memset(stack, 0, sizeof w->r->versions);
        return;
    }
    if (place < VERSIONS_MAX) {
        memmove(stack, stack + place, (VERSIONS_MAX - place) * sizeof *stack);
        memset(stack + VERSIONS_MAX - place, 0, place * sizeof *stack);
    } else if (stack[0].target == st->promoted) { /* keep the top only if the primary ran it */
        stack[0].replaced_ms = w->r->now_ms;
        memmove(stack + 1, stack, (VERSIONS_MAX - 1) * sizeof *stack);
    }
    stack[0] = (struct promoted_version){st->applied, st->configs, 0};
}

/*
 * Take the primary's version from the status if the stack has another on top. The annotation may
 * have been stored without its status.
 */
static void note_first_version(struct walk *w)
{
    const struct status *st = &w->r->status;
    bool succeeded = st->phase == PHASE_INITIALIZED || st->phase == PHASE_SUCCEEDED;

    if (w->r->versions[0].target != st->promoted && (succeeded || st->configs == 0))
        w->r->versions[0] = (struct promoted_version){st->promoted, st->configs, 0};
}

/* Read both the target and its configs, because G15 stops at the first that has changed. */
flow_t gate_version_target_enter(struct walk *w)
{
    if (!keeps_versions(w))
        return G_WINDOW;
    note_first_version(w);
    return ASKED;
}

flow_t gate_version_target_answered(struct walk *w, const struct answer *a)
{
    w->r->target = a->target;
    w->r->configs_now = w->r->status.configs;
    return gate_raw_or_next(w, a);
}

flow_t gate_version_configs_answered(struct walk *w, const struct answer *a)
{
    w->r->configs_now = a->configs;
    return gate_raw_or_next(w, a);
}
