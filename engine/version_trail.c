#include "engine/version_trail.h"

static uint32_t hash_of(revision_t target, revision_t configs)
{
    const uint32_t hash = (uint32_t)(target * 1000003 + configs);

    return hash != 0 ? hash : 1;
}

void trail_follow(struct version_trail *trail, const struct status *before)
{
    /* In other phases, the status may have the configs of a version that never succeeded. */
    const bool names_production =
        before->phase == PHASE_INITIALIZED || before->phase == PHASE_SUCCEEDED;
    const uint32_t production = hash_of(before->promoted, before->configs);

    if (!names_production || production == trail->current)
        return;
    /* After a revert, a return to the version that it removed is a new attempt, and no revert. */
    trail->previous = production == trail->previous ? 0 : trail->current;
    trail->current = production;
}

bool trail_is_reverted_by(const struct version_trail *trail, const struct status *status)
{
    return hash_of(status->applied, status->configs) == trail->previous;
}
