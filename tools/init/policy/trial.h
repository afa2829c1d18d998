/*
 * tools/init/policy/trial.h — simulates releases with some steps and a minimum success rate, as
 * `sweep` does. So the verdicts and waits that `init` forecasts are those of the engine.
 */
#ifndef COALMINE_INIT_TRIAL_H
#define COALMINE_INIT_TRIAL_H

#include "tools/init/app.h"

struct trial {
    const struct analysis *analysis;
    const int32_t *shares; /* of the traffic at each check, in percent; equal ones are one step */
    size_t checks;
    ms_t interval_ms; /* also the metrics' window */
    int threshold;
    bool has_latency; /* a bound on the latency, which holds, but may wait for more requests */
    double rps;       /* to the service */
    double own_rps;   /* to the new version at any weight, such as probes */
};

/*
 * Return the share of releases that is rolled back, if `errors` of their requests fail. With a
 * positive `border`, the share is only exact enough to tell on which side of that it lies.
 */
double trial_stopped(const struct trial *t, double errors, double border);
/* Return how long the median flawless release waits for requests, or MS_NEVER if it fails. */
ms_t trial_waits_ms(const struct trial *t);

#endif
