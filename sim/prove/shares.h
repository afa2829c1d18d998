/*
 * sim/prove/shares.h — the share of the traffic that a weight gives with replica-based steps.
 *
 * Shares are rounded up or down to whole pods, so the largest one can come at any number of pods
 * that an autoscaler allows.
 */
#ifndef COALMINE_SIM_PROVE_SHARES_H
#define COALMINE_SIM_PROVE_SHARES_H

#include "engine/spec.h"

/* The numbers of pods that an autoscaler allows. {0} means that no autoscaler is known. */
struct pod_range {
    int32_t fewest, most;
};

struct share {
    int32_t percent;
    int32_t pods; /* the number of pods that gives this share; 0 = pods do not matter */
};

/* Find the largest share of `weight`, at the spec's number of pods or at any in `range`. */
struct share share_largest(const struct spec *spec, struct pod_range range, int32_t weight);
/* Like share_largest(), but also count the moments in which old pods are missing. */
struct share share_peak(const struct spec *spec, struct pod_range range, int32_t weight);

/* A policy at one of its weights. */
struct share_side {
    const struct spec *spec;
    struct pod_range range;
    int32_t weight;
};
/*
 * Check whether `is` can have a larger share than `was`, and if so, return both shares. They are
 * compared at each number of pods that both can have. At a number that only `is` can have, the
 * largest share of `was` counts.
 */
bool share_can_exceed(struct share_side is, struct share_side was, struct share *ret_is,
                      struct share *ret_was);

#endif
