/*
 * engine/enough_pods.h — users return to the primary only when it has the pods for them.
 *
 * While the canary has the users, an autoscaler removes the primary's idle pods. So before an
 * ASK_ROUTES_SET gives the primary a larger share, every driver requests the pods for that share
 * and waits for them. It does not wait if the canary has no ready pod. The driver waits, not the
 * engine, because the wait is shorter than most intervals.
 */
#ifndef COALMINE_ENGINE_ENOUGH_PODS_H
#define COALMINE_ENGINE_ENOUGH_PODS_H

#include "engine/units.h"

#define PODS_WAIT_MS_MAX 60000
/* The autoscaler must keep those pods during the wait, and until it has measured their load. */
#define PODS_RAISED_MS 120000

/* How many pods a share of the traffic needs, if `all` pods serve all of it. */
static inline int64_t pods_for_share(int64_t all, int32_t weight)
{
    return (all * weight + WEIGHT_TOTAL - 1) / WEIGHT_TOTAL;
}

#endif
