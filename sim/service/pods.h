/*
 * sim/service/pods.h — the waves in which a Deployment replaces its pods. The simulator starts
 * them one after another (sim/world_pods.c). A worst case adds them up instead.
 */
#ifndef COALMINE_SIM_SERVICE_PODS_H
#define COALMINE_SIM_SERVICE_PODS_H

#include "engine/spec.h"

#define POD_START_MS (2 * SECOND_MS) /* what a worst case adds to the delay of a pod's probes */

/* Count the pods of one wave of a rolling update. That is at least one, unless `replicas` is 0. */
int64_t pods_per_update(const struct pod_total *strategy, int64_t replicas);
/* Count the pods of one wave of a replica-based step. That is at least one. */
int64_t pods_per_step(const struct pod_total *strategy, int64_t replicas);
/*
 * Return what a worst case adds for quick pods to a release whose pods need no time. Only in-place
 * mode needs that, because in the others a tick passes for the start and one for the promotion.
 */
ms_t pods_allowance_ms(const struct spec *spec);
/*
 * Return the most that the delay of the probes and minReadySeconds add beyond that allowance. It is
 * 0 if the canary starts within an interval, and the promotion takes less than another one.
 */
ms_t pods_extra_ms(const struct spec *spec, const struct pod_total *strategy, int64_t replicas,
                   ms_t probes_ms);

#endif
