/*
 * adapters/workload/split.h — weight by pods: the replicas of the target and of its primary.
 *
 * During a release, a note on the primary (notes.h) takes the place of a route. It holds the
 * weight, and how many pods the primary has without a release. It is written together with the
 * replicas. engine/pod_split.h decides the numbers.
 */
#ifndef COALMINE_WORKLOAD_SPLIT_H
#define COALMINE_WORKLOAD_SPLIT_H

#include "adapters/workload/workload.h"
#include "engine/pod_split.h"

/* On the pods that the Service selects while the users are split. Its value is the Service's name.
 */
#define SERVES_LABEL "coalmine.dev/serves"

/* The replicas that the primary would have without a release. */
int64_t split_whole_replicas(const cJSON *canary, const cJSON *primary);
/* Does the primary need new pods although none is starting? A full quota looks like that. */
bool split_primary_lacks_room(const cJSON *primary);
/*
 * Read the state of the replica-based steps, such as the weight and the total of pods, from the
 * primary's metadata and from the target. Returns 0, or -Exxx with the reason in `reterr`.
 */
int split_read(const struct workload_request *q, struct split *ret_split, struct strbuf *reterr);

/* Each clears `ret_plan` and returns its code, as the builders of workload.h do. */

/*
 * Plan to store the canary's `weight` on the primary, and scale nothing. `prepared` is a weight for
 * which the canary gets idle pods in advance.
 */
int split_note(const struct workload_request *q, int32_t weight, int32_t prepared, enum phase phase,
               struct object_plan *ret_plan);

/* The facts of a release that replica-based steps need, and that the Deployments do not show. */
struct split_moment {
    enum phase phase;
    int64_t serving;       /* pods of the canary that are ready and get traffic */
    bool evacuates_canary; /* traffic leaves the canary, and cannot wait for a trade of pods */
    bool is_ending;        /* it does so because the release has failed */
    bool is_outdated;      /* in a promotion: an edit takes the judged version from the canary */
    bool is_pushed;        /* that edit replaces its pods */
    bool turns_back;       /* a revert undoes the promotion before this release */
    bool users_drain;      /* traffic has just left the canary, so its pods must not stop yet */
    bool pods_start; /* the release begins, and the target's replicas are still the manifest's */
};
/* Plan the next scaling of the primary and the target towards the stored weights. */
int split_scale(const struct workload_request *q, const struct split_moment *moment,
                struct object_plan *ret_plan);
/*
 * Plan the end of the replica-based steps: give the primary its full replicas, and remove the
 * stored weights from it. Call this once the target has no pods.
 */
int split_end(const struct workload_request *q, struct object_plan *ret_plan);
/*
 * Plan the cleanup between releases. If replica-based steps have left their state on the primary,
 * remove it, restore the primary's replicas, and scale the target to zero. Without a Service,
 * always stop the target's pods, which a GitOps sync may have started, because each pod takes work.
 */
int split_rest(const struct workload_request *q, struct object_plan *ret_plan);

#endif
