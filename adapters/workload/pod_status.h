/* adapters/workload/pod_status.h — whose a pod is, and what its status says. */
#ifndef COALMINE_WORKLOAD_POD_STATUS_H
#define COALMINE_WORKLOAD_POD_STATUS_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

/* The matchLabels of a workload as a label selector: "app=podinfo,tier=web". NULL = it has none. */
const char *pod_selector(struct arena *arena, const cJSON *workload);
/* A selector that finds the pods of two workloads in one list. NULL = they share no label. */
const char *pod_selector_of_both(struct arena *arena, const cJSON *a, const cJSON *b);
/*
 * Is it a pod of this Deployment, ReplicaSet or DaemonSet? Jobs and other Deployments often have
 * the same labels, so ask this of every pod that pod_selector() finds.
 */
bool pod_belongs_to(const cJSON *pod, const cJSON *workload);
bool pod_is_ready(const cJSON *pod);
/* Return the wall time at which the pod became ready, or 0 if it is not ready. */
int64_t pod_ready_since_ms(const cJSON *pod);
/* Is the pod being deleted, or has it stopped for good? */
bool pod_ends(const cJSON *pod);
/* Return the pod's hash label, which is the same for all pods of one version of a workload. */
const char *pod_template_hash(const cJSON *pod);
/* Why a pod is not ready: "ImagePullBackOff: Back-off pulling image …"; NULL = it is ready. */
const char *pod_trouble(struct arena *arena, const cJSON *pod);

#endif
