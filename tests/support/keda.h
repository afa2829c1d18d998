/*
 * tests/support/keda.h — a stand-in for KEDA 2.20 in an opworld. It follows the scale executor of
 * KEDA: pauses, triggers, cooldowns and the idle count.
 * It makes no HPA, so the number of pods does not follow the load.
 */
#ifndef COALMINE_TEST_KEDA_H
#define COALMINE_TEST_KEDA_H

#include "tests/support/opworld.h"

#define KEDA_PAUSE "autoscaling.keda.sh/paused-replicas"

/* What KEDA remembers of one ScaledObject. Set `name`, and leave the rest zero. */
struct keda_loop {
    const char *name;
    bool exists, is_paused, was_active;
    int64_t generation, created_ms, active_ms, poll_ms;
};

/*
 * Scale the workload of one ScaledObject, if that is new, resumed or edited, or its pollingInterval
 * has passed. Call this every second. `is_active` is what its triggers say now.
 */
void keda_step(struct opworld *w, struct keda_loop *loop, bool is_active);

#endif
