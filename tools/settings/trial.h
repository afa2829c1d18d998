/* tools/settings/trial.h — one run of a scenario under one setting, and what it shows. */
#ifndef COALMINE_SETTINGS_TRIAL_H
#define COALMINE_SETTINGS_TRIAL_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

struct trial {
    const struct scenario *scenario;
    const struct scenario_run *run;
    const struct scenario_run *written; /* the same run without --set */
    struct sim *sim;
    struct record *record;
    struct canary_result *results; /* one for each Canary */
    bool wants_gauges;
};

/* Simulate t->run into t->record and t->results. Returns false when memory is out. */
bool trial_run(const struct trial *t);
/* Append how the recorded run ended, and how often each metric and webhook failed. */
void trial_say_result(struct strbuf *out, const struct trial *t);
/* Return the largest share of the traffic in the recorded run, as expect.maxWeight counts it. */
int trial_max_weight(const struct trial *t);

#endif
