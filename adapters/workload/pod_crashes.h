/*
 * adapters/workload/pod_crashes.h — which restarts speak against a new version.
 * docs/reference/restarts.md has the rules.
 */
#ifndef COALMINE_WORKLOAD_POD_CRASHES_H
#define COALMINE_WORKLOAD_POD_CRASHES_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

/* What earlier checks for pod crashes have seen in this release. Times are wall times. */
struct pod_history {
    int64_t judged_ms;       /* containers that ended until then are judged */
    int64_t ready_before_ms; /* pods that were created before then count as seen ready */
    uint32_t *ready;         /* sorted hashes of the names of the pods that were seen ready */
    size_t ready_count;
};
void pod_history_release(struct pod_history *history);

struct pod_question {
    const cJSON *pods, *primary_pods; /* arrays; the second may be NULL */
    int64_t now_ms;
    int64_t
        lost_all_ms; /* when the workload last had ready pods, if it has lost them all; else 0 */
    int64_t recovery_ms; /* how long a pod may stay unready after a restart that is usual */
    bool is_worker;      /* its pods work whether they are ready or not */
    bool has_users;
    bool ignores_restarts; /* then only CrashLoopBackOff and pods that hang are reported */
};

struct pod_survey {
    uint32_t crashes;    /* a container in CrashLoopBackOff counts twice */
    const char *cause;   /* "podinfo in pod podinfo-5d8f7-x2c4q: OOMKilled" */
    bool has_relapse;    /* a pod that was seen ready is still there, and is not ready */
    const char *trouble; /* why the first pod that is not ready is not */
};

/*
 * Find the crashes that `history` does not know yet, and update it. Crash loops and hung containers
 * are reported again on each call. Only the pods of the newest template count, because the others
 * belong to a version that is being replaced. Pods that are preempted, deleted, on a lost node or
 * evicted for the node's sake have not crashed.
 */
struct pod_survey pod_survey(struct arena *arena, const struct pod_question *q,
                             struct pod_history *history);

#endif
