/*
 * adapters/workload/split.h — weight by pods: the replicas of the target and of its primary.
 *
 * During a release, an annotation of the primary takes the place of a route. It holds the weight,
 * and how many pods the primary has without a release. It is written together with the replicas.
 */
#ifndef COALMINE_WORKLOAD_SPLIT_H
#define COALMINE_WORKLOAD_SPLIT_H

#include "adapters/workload/workload.h"
#include "engine/pod_split.h"

/* On the pods that the Service selects while the users are split. Its value is the Service's name.
 */
#define SERVES_LABEL "coalmine.dev/serves"

struct split {
    bool noted;       /* a release has begun to split the pods */
    int32_t weight;   /* as the engine has asked for it */
    int32_t prepared; /* the canary has the pods for this weight too, and the extra ones are idle */
    int64_t total;    /* the primary's pods without a release; with an autoscaler, its pods now */
    enum split_mode mode;
};

/* The replicas that the primary would have without a release. */
int64_t split_whole_replicas(const cJSON *primary);
/* 0, or -Exxx with a text. */
int split_read(const struct workload_request *q, struct split *ret_split, struct strbuf *reterr);

/* Each clears `ret_plan` and returns its code, as the builders of workload.h do. */

/* Store the weights, and scale nothing. */
int split_note(const struct workload_request *q, int32_t weight, int32_t prepared,
               struct object_plan *ret_plan);
/*
 * Scale both sides for the stored weights. The primary gives up no more pods than the `serving`
 * ones of the canary replace. With `trims`, idle pods of the canary go too.
 */
int split_scale(const struct workload_request *q, int64_t serving, bool trims,
                struct object_plan *ret_plan);
/* The target has no pods any more: give the primary all of its own, and remove the annotation. */
int split_end(const struct workload_request *q, struct object_plan *ret_plan);
/* Every pod of a worker works, so stop those that a sync has started outside a release. */
int split_hold_worker(const struct workload_request *q, struct object_plan *ret_plan);

#endif
