/* tools/init/min_ready.h — how much longer probes' delays and minReadySeconds make a release. */
#ifndef COALMINE_INIT_MIN_READY_H
#define COALMINE_INIT_MIN_READY_H

#include "tools/init/app.h"

/*
 * Add up the waits of all waves of pods, each of which waits for the one before. In in-place mode,
 * minReadySeconds runs beside the check of a step, which takes `check_ms`.
 */
ms_t min_ready_delay_ms(const struct app *app, const struct analysis *a, ms_t check_ms);

#endif
