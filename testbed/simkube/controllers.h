/*
 * testbed/simkube/controllers.h — the controllers of the simulated cluster and what a test may script of
 * them.
 *
 * Deployments, ReplicaSets, DaemonSets, HPAs, pods, namespaces and the garbage collector act as the
 * real ones do, each `controller_delay_ms` after the change that concerns it, in virtual time
 * (simkube_advance). Pods become ready `pod_start_ms` after they were created, never when labelled
 * `test/ready: never` or when the world says so.
 */
#ifndef COALMINE_SIMKUBE_CONTROLLERS_H
#define COALMINE_SIMKUBE_CONTROLLERS_H

#include <stdbool.h>
#include <stdint.h>

#include "adapters/base/json.h"

struct simkube;

/* Hooks of the world around the cluster; any may be NULL. They must not write to the cluster. */
struct simkube_world {
    void *ctx;
    /*
     * Milliseconds from a pod's creation until it is ready, or a negative number: never. `pod` is
     * borrowed.
     */
    int64_t (*pod_start_ms)(void *ctx, const cJSON *pod, int64_t otherwise);
    /*
     * What an HPA sees of its target, in percent of the requested resource (average over pods), or
     * a negative number: no value. `metric` is the resource's name, such as "cpu".
     */
    int64_t (*utilisation)(void *ctx, const char *namespace_name, const cJSON *hpa,
                           const char *metric);
};

void simkube_set_world(struct simkube *k, const struct simkube_world *world);
/* Set a pod's readiness by hand (a container failing or recovering). Returns 0 or -ENOENT. */
int simkube_set_pod_ready(struct simkube *k, const char *namespace_name, const char *name,
                          bool ready);
enum simkube_exit {
    SIMKUBE_EXIT_NONE,
    SIMKUBE_EXIT_CLEAN, /* with code 0; the container starts again at once */
    SIMKUBE_EXIT_ERROR, /* with code 1; likewise */
    SIMKUBE_EXIT_LOOP,  /* with code 1, and it waits in CrashLoopBackOff */
};
/* The containers of a ready pod exit, and the pod is not ready until it is set so.
 * Returns 0, or -ENOENT where there is no such ready pod. */
int simkube_crash_pod(struct simkube *k, const char *namespace_name, const char *name,
                      enum simkube_exit how);
/* The kubelet evicts a ready pod, for its own use of storage or for the node's sake. 0 or -ENOENT. */
int simkube_evict_pod(struct simkube *k, const char *namespace_name, const char *name,
                      bool for_node);

#endif
