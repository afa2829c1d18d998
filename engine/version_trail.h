/*
 * engine/version_trail.h — the last two versions that production has had.
 *
 * A deploy of the old version normally reverses a promotion without any check. If that promotion
 * is itself a revert, the old version is the broken one. The drivers use this trail to tell.
 */
#ifndef COALMINE_ENGINE_VERSION_TRAIL_H
#define COALMINE_ENGINE_VERSION_TRAIL_H

#include "engine/engine.h"

/* Each is a hash of a pod template and its configs; 0 = unknown. */
struct version_trail {
    uint32_t current, previous;
};

/* Call it when a release begins, with the status from before that. */
void trail_follow(struct version_trail *trail, const struct status *before);
/* Does the release that this status names bring the previous version back? */
bool trail_is_reverted_by(const struct version_trail *trail, const struct status *status);

#endif
