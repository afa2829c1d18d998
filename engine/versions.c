/* Reads the history of production. */
#include "engine/versions.h"

#include "engine/hurry.h"

#define CONFIG_REVERT_MS_MAX ((ms_t)24 * 3600 * 1000)

uint32_t version_hash(revision_t target, revision_t configs)
{
    const uint32_t hash = (uint32_t)(target * 1000003 + configs);

    return hash != 0 ? hash : 1;
}

static bool version_is(const struct promoted_version *v, revision_t target, revision_t configs)
{
    if (v->target == VERSION_HASH_ONLY)
        return v->configs == version_hash(target, configs);
    return v->target == target && v->configs == configs;
}

uint32_t version_place(const struct rollout *r, revision_t target, revision_t configs)
{
    for (uint32_t i = 0; i < VERSIONS_MAX && r->release.versions[i].target != 0; i++)
        if (version_is(&r->release.versions[i], target, configs))
            return i;
    return VERSIONS_MAX;
}

uint32_t version_last_good(const struct rollout *r)
{
    for (uint32_t i = 0; i < VERSIONS_MAX && r->release.versions[i].target != 0; i++)
        if (r->release.versions[i].replaced_ms == 0)
            return i;
    return VERSIONS_MAX;
}

/* ---- quick reverts ---- */

bool promotion_was_replaced(const struct rollout *r)
{
    const ms_t top_ms = r->release.versions[0].replaced_ms;
    const bool top_was_last_good =
        top_ms == 0 || (top_ms == TAKEN_BACK_MS && version_last_good(r) == VERSIONS_MAX);

    return primary_may_differ(&r->release.memory) && !top_was_last_good;
}

/* Undoing a replaced promotion needs no annotation, as undoing one that is under way needs none. */
static bool promotion_may_be_undone(const struct rollout *r, const struct spec *s)
{
    if (!spec_has_shortcuts(s) || s->forbids_quick_revert)
        return false;
    return s->quick_revert_ms > 0 ? primary_may_differ(&r->release.memory)
                                  : promotion_was_replaced(r);
}

bool version_is_recent(const struct rollout *r, const struct spec *s, uint32_t place)
{
    const struct promoted_version *v = place < VERSIONS_MAX ? &r->release.versions[place] : NULL;

    if (v == NULL || v->target == VERSION_HASH_ONLY || v->replaced_ms == TAKEN_BACK_MS)
        return false;
    if (place == 0 || v->replaced_ms == 0) /* no version has succeeded since, so no time runs */
        return promotion_may_be_undone(r, s);
    return s->quick_revert_ms > 0 && v->replaced_ms >= r->now_ms - s->quick_revert_ms;
}

bool rollout_ran_lately(const struct rollout *r, const struct spec *spec, revision_t target,
                        revision_t configs)
{
    return version_is_recent(r, spec, version_place(r, target, configs));
}

bool rollout_is_quick_revert(const struct rollout *r, const struct spec *spec)
{
    return r->release.memory.way_back == BACK_TURNS ||
           rollout_ran_lately(r, spec, r->stored.applied, r->stored.configs);
}

/* ---- reverted versions ---- */

/* A checksum or a restart may change the pod template with a config, so the images count too. */
static bool changes_only_configs(const struct rollout *r, const struct status *status,
                                 uint32_t place)
{
    const uint32_t *images = r->release.images;
    const bool has_same_images = images[0] != 0 && images[place] == images[0];

    return status->applied == status->promoted ||
           (has_same_images && status->configs != r->release.versions[0].configs);
}

/* A config that returns to a value of long ago is an ordinary change, which people may undo. */
uint32_t version_reverted_to(const struct rollout *r, const struct spec *s,
                             const struct status *status)
{
    const uint32_t place = version_place(r, status->applied, status->configs);
    const ms_t replaced_ms = place < VERSIONS_MAX ? r->release.versions[place].replaced_ms : 0;
    const bool is_old = replaced_ms != 0 && replaced_ms < r->now_ms - CONFIG_REVERT_MS_MAX &&
                        !version_is_recent(r, s, place);

    return is_old && changes_only_configs(r, status, place) ? VERSIONS_MAX : place;
}

bool promoted_is_taken_back(const struct rollout *r)
{
    return r->release.versions[0].target != 0 && version_last_good(r) == VERSIONS_MAX;
}

bool release_reverts_promoted(const struct rollout *r, const struct spec *s)
{
    const uint32_t place = version_reverted_to(r, s, &r->stored);

    return promoted_is_taken_back(r) || (place < VERSIONS_MAX && place > version_last_good(r));
}
