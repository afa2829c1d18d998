/*
 * Quick reverts: a version that the primary ran until recently needs no new analysis.
 *
 * rollout.release.versions is a stack with the primary's version on top. A promotion pushes a
 * version. When the primary returns to the images of an earlier version, those above that one are
 * dropped. So a version that someone took back is analysed if it comes again.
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

bool rollout_ran_lately(const struct rollout *r, const struct spec *spec, revision_t target,
                        revision_t configs)
{
    uint32_t place = spec->quick_revert_ms > 0 ? find_version(r, target, configs) : VERSIONS_MAX;

    if (place == 0) /* no version has succeeded since, so its time has not begun */
        return spec_has_shortcuts(spec) && primary_may_differ(&r->release.memory) &&
               r->release.versions[0].replaced_ms != TAKEN_BACK_MS;
    return place < VERSIONS_MAX &&
           r->release.versions[place].replaced_ms >= r->now_ms - spec->quick_revert_ms;
}

bool rollout_is_quick_revert(const struct rollout *r, const struct spec *spec)
{
    return r->release.memory.way_back == BACK_TURNS ||
           rollout_ran_lately(r, spec, r->stored.applied, r->stored.configs);
}

bool is_quick_revert(const struct tick *t)
{
    return memory(t)->way_back == BACK_TURNS ||
           rollout_ran_lately(t->r, t->s, t->r->status.applied, t->r->status.configs);
}

bool starts_revert(const struct tick *t)
{
    const struct rollout *r = t->r;
    revision_t revision = has(t, F_STARTING) ? r->target : r->status.applied;
    const bool repairs_promotion = primary_may_differ(memory(t)) && revision == r->status.promoted;

    if (repairs_promotion)
        return true;
    return has(t, F_STARTING) ? rollout_ran_lately(r, t->s, r->target, r->configs_now)
                              : is_quick_revert(t);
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

void note_earlier_version(struct tick *t)
{
    const struct answer *a = t->a;
    struct promoted_version *stack = t->r->release.versions;
    const bool names_earlier_version =
        a->stands_for > 0 && a->stands_for < VERSIONS_MAX && stack[a->stands_for].target != 0;

    if (failed(t) || !names_earlier_version)
        return;
    stack[a->stands_for].target = a->target;
    stack[a->stands_for].configs = a->configs;
}

void note_revert(struct tick *t)
{
    struct rollout *r = t->r;
    uint32_t place;

    if (!rollout_ran_lately(r, t->s, r->target, r->configs_now))
        return;
    place = find_version(r, r->target, r->configs_now);
    assert(place < VERSIONS_MAX); /* a version that ran lately is in the stack */
    if (place > 0)
        r->release.versions[place].replaced_ms = r->now_ms;
}

/* The primary returns to the version at this place. */
static void take_back_newer(struct promoted_version *stack, uint32_t place)
{
    for (uint32_t i = 0; place < VERSIONS_MAX && i < place; i++)
        stack[i].replaced_ms = TAKEN_BACK_MS;
}

/*
 * The images may return by a promotion, or because somebody undoes the primary. A revert of configs
 * alone leaves the images as they are, so the copy of an earlier version counts too.
 */
void note_primary_images(struct tick *t)
{
    struct rollout *r = t->r;
    uint32_t place = 0;

    r->primary_images = t->a->images;
    if (t->a->images == 0)
        return;
    while (place < VERSIONS_MAX && r->release.images[place] != t->a->images)
        place++;
    take_back_newer(r->release.versions, place);
    if (t->a->promoted)
        take_back_newer(r->release.versions, find_version(r, r->status.applied, r->status.configs));
}

bool promoted_is_taken_back(const struct rollout *r)
{
    const struct promoted_version *top = &r->release.versions[0];

    return top->target == r->stored.promoted && top->replaced_ms == TAKEN_BACK_MS;
}

/* Edits of a config must not push earlier images off the stack, or their return goes unnoticed. */
static bool oldest_makes_room(const uint32_t *images, uint32_t earlier)
{
    const uint32_t oldest = images[VERSIONS_MAX - 1];

    return oldest == images[VERSIONS_MAX - 2] && earlier != 0 && earlier != oldest;
}

void note_promoted_version(struct tick *t)
{
    const struct status *st = &t->r->status;
    const uint32_t place = find_version(t->r, st->applied, st->configs);
    struct promoted_version *stack = t->r->release.versions, old[VERSIONS_MAX];
    uint32_t *images = t->r->release.images, old_images[VERSIONS_MAX], count = 1;

    memcpy(old, stack, sizeof old);
    memcpy(old_images, images, sizeof old_images);
    memset(stack, 0, sizeof old);
    memset(images, 0, sizeof old_images);
    if (!keeps_versions(t))
        return;
    take_back_newer(old, place);
    if (old[0].replaced_ms != TAKEN_BACK_MS) /* keep the top only if the primary ran it */
        old[0].replaced_ms = old[0].target == st->promoted ? t->r->now_ms : TAKEN_BACK_MS;
    stack[0] = (struct promoted_version){.target = st->applied, .configs = st->configs};
    if (has(t, F_PROMOTING | F_FINALISING)) /* or this tick has seen the images before the copy */
        images[0] = t->r->primary_images;
    for (uint32_t i = 0; i < VERSIONS_MAX; i++) {
        if (i == place || old[i].replaced_ms == TAKEN_BACK_MS)
            continue;
        if (count == VERSIONS_MAX) {
            if (!oldest_makes_room(images, old_images[i]))
                break;
            count--;
        }
        images[count] = old_images[i];
        stack[count++] = old[i];
    }
}

/*
 * Take the primary's version from the status if the stack has another on top. The annotation may
 * have been stored without its status.
 */
static void note_first_version(struct tick *t)
{
    const struct status *st = &t->r->status;
    const bool succeeded = st->phase == PHASE_INITIALIZED || st->phase == PHASE_SUCCEEDED;
    /* After a failure, the status has the configs of the version that failed. */
    const bool status_has_its_configs = succeeded || st->configs == 0;
    struct promoted_version *top = &t->r->release.versions[0];
    uint32_t *images = &t->r->release.images[0];

    if (top->target != st->promoted && status_has_its_configs) {
        *images = 0;
        *top = (struct promoted_version){.target = st->promoted, .configs = st->configs};
    }
    if (primary_may_differ(memory(t)))
        return; /* its images may be those of another version */
    if (top->target == st->promoted && *images == 0)
        *images = t->r->primary_images;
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
        note_earlier_version(t);
        r->target = t->a->target;
        r->configs_now = r->status.configs;
        if (!failed(t) && t->s->tracks_configs) {
            ASK(ASK_CONFIGS);
            r->configs_now = t->a->configs;
        }
    }
    return failed(t) ? end_with_error(t) : NEXT;
}
