/*
 * engine/pods_ready.h — the rules of readiness that the operator and the simulator share: how many
 * pods a side needs, and how long a DaemonSet may take to get them.
 */
#ifndef COALMINE_ENGINE_PODS_READY_H
#define COALMINE_ENGINE_PODS_READY_H

#include "engine/engine.h"

/*
 * Return how many of a side's `pods` must be available at this ready threshold, in percent. 75% of
 * one pod rounds down to none, but a side needs one unless its threshold is 0.
 */
int64_t needed_of(const struct spec *s, int64_t pods, int32_t threshold);

/*
 * Return how many of a new primary's `pods` must be available before the installation stops the
 * target. That is at least one with any threshold, or the Service would be left without endpoints.
 */
int64_t needed_to_install(const struct spec *s, int64_t pods, int32_t threshold);

/* What a driver knows when it looks at one side of a DaemonSet. */
struct daemonset_update {
    struct waiting wait; /* as the last tick has recorded it */
    bool is_promoting;
    bool is_primary;   /* the side that the driver looks at */
    uint16_t progress; /* of that side; see pods_progress() */
    ms_t now_ms;
};

/*
 * May a DaemonSet go on past its first deadline, because its update keeps getting new pods?
 * Kubernetes has no deadline for a DaemonSet, so the update gets that of the recorded wait.
 */
bool daemonset_has_time(const struct spec *s, const struct daemonset_update *u);

#endif
