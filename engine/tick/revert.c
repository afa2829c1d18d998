/*
 * Quick reverts: a version that the primary ran until recently needs no new analysis.
 *
 * rollout.release.versions is a stack with the primary's version on top. A promotion pushes a
 * version. A revert pops the versions above its own, so a version that someone took back is
 * analysed if it comes again.
 */
#include "engine/tick/tick.h"

/* A limit on rollouts needs the versions too, because a revert gets the first turn. */
static bool keeps_versions(const struct tick *t)
{
    return t->s->quick_revert_ms > 0 || t->r->membership.takes_turns;
}

/* The version's place in the stack, or VERSIONS_MAX. */
static uint32_t find_version(const struct rollout *r, revision_t target, revision_t configs)
{
    for (uint32_t i = 0; i < VERSIONS_MAX && r->release.versions[i].target != 0; i++)
        if (r->release.versions[i].target == target && r->release.versions[i].configs == configs)
            return i;
    return VERSIONS_MAX;
}

static bool ran_lately(const struct tick *t, revision_t target, revision_t configs)
{
    uint32_t place = t->s->quick_revert_ms > 0 ? find_version(t->r, target, configs) : VERSIONS_MAX;

    return place > 0 && place < VERSIONS_MAX &&
           t->r->release.versions[place].replaced_ms >= t->r->now_ms - t->s->quick_revert_ms;
}

bool is_quick_revert(const struct tick *t)
{
    return ran_lately(t, t->r->status.applied, t->r->status.configs);
}

bool starts_revert(const struct tick *t)
{
    const struct rollout *r = t->r;
    revision_t revision = has(t, F_STARTING) ? r->target : r->status.applied;

    if ((memory(t)->primary_lost || memory(t)->primary_ahead) && revision == r->status.promoted)
        return true; /* it repairs a promotion that failed */
    return has(t, F_STARTING) ? ran_lately(t, r->target, r->configs_now) : is_quick_revert(t);
}

bool is_emergency(const struct tick *t)
{
    return deviates(t->s, EMERGENCIES_FIRST) &&
           (starts_revert(t) || t->r->primary_pods == PODS_NONE);
}

bool returns_to_earlier_version(const struct tick *t)
{
    const struct rollout *r = t->r;
    revision_t configs = has(t, F_STARTING) ? r->configs_now : r->status.configs;

    return starts_revert(t) || find_version(r, r->target, configs) < VERSIONS_MAX;
}

void note_revert(struct tick *t)
{
    struct rollout *r = t->r;
    uint32_t place;

    if (!ran_lately(t, r->target, r->configs_now))
        return;
    place = find_version(r, r->target, r->configs_now);
    assert(place < VERSIONS_MAX); /* a version that ran lately is in the stack */
    r->release.versions[place].replaced_ms = r->now_ms;
}

void note_promoted_version(struct tick *t)
{
    const struct status *st = &t->r->status;
    struct promoted_version *stack = t->r->release.versions;
    uint32_t place = find_version(t->r, st->applied, st->configs);

    if (!keeps_versions(t)) {
        memset(stack, 0, sizeof t->r->release.versions);
        return;
    }
    if (place < VERSIONS_MAX) {
        memmove(stack, stack + place, (VERSIONS_MAX - place) * sizeof *stack);
        memset(stack + VERSIONS_MAX - place, 0, place * sizeof *stack);
    } else if (stack[0].target == st->promoted) { /* keep the top only if the primary ran it */
        stack[0].replaced_ms = t->r->now_ms;
        memmove(stack + 1, stack, (VERSIONS_MAX - 1) * sizeof *stack);
    }
    stack[0] = (struct promoted_version){st->applied, st->configs, 0};
}

/*
 * Take the primary's version from the status if the stack has another on top. The annotation may
 * have been stored without its status.
 */
static void note_first_version(struct tick *t)
{
    const struct status *st = &t->r->status;
    bool succeeded = st->phase == PHASE_INITIALIZED || st->phase == PHASE_SUCCEEDED;

    if (t->r->release.versions[0].target != st->promoted && (succeeded || st->configs == 0))
        t->r->release.versions[0] = (struct promoted_version){st->promoted, st->configs, 0};
}

/* Read both the target and its configs, because G15 stops at the first that has changed. */
flow_t read_version(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        if (!keeps_versions(t))
            return NEXT;
        note_first_version(t);
        ASK(ASK_TARGET);
        r->target = t->a->target;
        r->configs_now = r->status.configs;
        if (!failed(t) && t->s->tracks_configs) {
            ASK(ASK_CONFIGS);
            r->configs_now = t->a->configs;
        }
    }
    return failed(t) ? end_with_error(t) : NEXT;
}
