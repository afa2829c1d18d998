/*
 * tools/init/policy/min_ready.h — how much longer probes' delays and minReadySeconds make a
 * release.
 */
#ifndef COALMINE_INIT_MIN_READY_H
#define COALMINE_INIT_MIN_READY_H

#include "tools/init/app.h"

/*
 * Estimate from above how long a release waits for new pods to become available, for its worst
 * case. They start in batches, one after another.
 */
ms_t min_ready_delay_ms(const struct app *app, const struct analysis *a);

#endif
