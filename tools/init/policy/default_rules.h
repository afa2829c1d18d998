/* tools/init/policy/default_rules.h — how a Canary without `gather` treats a version's errors. */
#ifndef COALMINE_INIT_DEFAULT_RULES_H
#define COALMINE_INIT_DEFAULT_RULES_H

#include "tools/init/app.h"

/* The fewest requests of a check on which a mean or a share of 4xx is judged without `gather`. */
#define PLAIN_REQUESTS_LEAST 50

struct default_rules_trial {
    const int32_t *shares; /* of the traffic at each check, in percent; equal ones are one step */
    size_t checks;
    ms_t interval_ms; /* also the metric's window */
    int threshold, success_min, disaster;
    double rps, errors;
};

/* Would the new Canary follow the rules of engine/counted.h if it had no `gather`? */
bool default_rules_apply(const struct app *app);
/* Simulate releases as `sweep` does, and return the share of them that is rolled back. */
double default_rules_stopped(const struct default_rules_trial *t);

#endif
