/*
 * engine/pod_split.h — weight by pods: how many pods each side has at a weight, and the share that
 * this gives the new version. The engine itself decides by the weight that the Canary asks for.
 */
#ifndef COALMINE_ENGINE_POD_SPLIT_H
#define COALMINE_ENGINE_POD_SPLIT_H

#include "engine/spec.h"

enum split_mode {
    SPLIT_SURGE,      /* both sides together have the Deployment's pods, or one more */
    SPLIT_NO_SURGE,   /* maxSurge: 0, so never one more */
    SPLIT_AUTOSCALED, /* the primary keeps its pods, and the canary gets as many at most */
};

/* The pods that get users. At weight 100 the primary has none of these, but keeps its pods. */
struct pod_split {
    int64_t canary, primary;
};

/* From 1 to 99 % each side has a pod. A total below 1 counts as 1. */
struct pod_split pod_split_of(int64_t total, enum split_mode mode, int32_t weight);
/* The canary's share in percent, rounded, but 0 or 100 only if that is exact. */
int32_t pod_split_percent(struct pod_split split);

/* Is the number of pods known, so that shares can be told from weights? */
static inline bool spec_knows_pods(const struct spec *s)
{
    return s->weight_by_pods && s->pods.replicas > 0;
}
enum split_mode spec_split_mode(const struct spec *s);
/* Does a later step take a second tick, because `maxSurge: 0` starts its pods no earlier? */
static inline bool spec_repeats_steps(const struct spec *s)
{
    return s->weight_by_pods && !s->is_worker && spec_split_mode(s) == SPLIT_NO_SURGE;
}
struct pod_split spec_pod_split(const struct spec *s, int32_t weight);
/* The share of the new version at a weight, in percent: the weight, unless spec_knows_pods(). */
int32_t spec_share(const struct spec *s, int32_t weight);

#endif
