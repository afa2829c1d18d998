/*
 * tools/compare/diff_pods.h — how `diff` treats a change of the number of pods, which is no change
 * of policy.
 */
#ifndef COALMINE_COMPARE_DIFF_PODS_H
#define COALMINE_COMPARE_DIFF_PODS_H

#include "tools/compare/diff_pair.h"

/*
 * If the new side has more pods, give the old side as many. More pods only round the shares
 * differently, which must not count against the new policy. Call this before either is simulated.
 */
void diff_share_pods(struct diff_pair *p);
/* Describe the first step whose share of the traffic has grown, or return NULL. */
const char *diff_find_larger_step(const struct diff_pair *p);
/*
 * Describe new `replicas` of the Deployment that coalmine.dev/replicas overrides. Returns NULL if
 * there are none, or if the annotation is edited too.
 */
const char *diff_find_overridden_replicas(const struct diff_pair *p);

#endif
