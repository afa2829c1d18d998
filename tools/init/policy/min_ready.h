/*
 * tools/init/policy/min_ready.h — how much longer probes' delays and minReadySeconds make a
 * release.
 */
#ifndef COALMINE_INIT_MIN_READY_H
#define COALMINE_INIT_MIN_READY_H

#include "tools/init/app.h"

/*
 * Estimate how long a release waits for new pods to become available. They start in batches, one
 * after another. In in-place mode, minReadySeconds overlaps a step's check, which takes `check_ms`.
 */
ms_t min_ready_delay_ms(const struct app *app, const struct analysis *a, ms_t check_ms);

#endif
