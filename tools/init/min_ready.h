/* tools/init/min_ready.h — how much longer a Deployment's minReadySeconds makes a release. */
#ifndef COALMINE_INIT_MIN_READY_H
#define COALMINE_INIT_MIN_READY_H

#include "tools/init/app.h"

/*
 * Each wave of pods waits for the one before. In in-place mode, that wait runs beside the check of
 * a step, which takes `check_ms`.
 */
ms_t min_ready_delay_ms(const struct app *app, const struct analysis *a, ms_t check_ms);

#endif
