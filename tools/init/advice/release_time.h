/* tools/init/advice/release_time.h — how long a release of a first Canary takes with its pods. */
#ifndef COALMINE_INIT_RELEASE_TIME_H
#define COALMINE_INIT_RELEASE_TIME_H

#include "tools/init/app.h"
#include "tools/whatif/healthy_release.h"

/*
 * Simulate a healthy release of the Canary that `init` writes. The result's pods_ms is the time to
 * add to forecast_ticks_ms(), in whole minutes. It is 0 unless the pods are slow.
 */
struct healthy_release release_time_simulate(const struct app *app);
/* Return the longest time that a release can take. `r` is from release_time_simulate(). */
ms_t release_time_longest_ms(const struct app *app, struct healthy_release r);
/* The same for a Canary without metrics, once the user has added the built-in ones. */
ms_t release_time_longest_with_metric_ms(const struct app *app, struct healthy_release r);
/* Append the longest time, and the number of pods if it depends on that: "46m with 4 pods". */
void release_time_say_longest(struct strbuf *out, const struct app *app, struct healthy_release r);

#endif
