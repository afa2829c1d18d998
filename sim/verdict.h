/* sim/verdict.h — answers of a metric source that are made to order: good, bad, or too few. */
#ifndef COALMINE_SIM_VERDICT_H
#define COALMINE_SIM_VERDICT_H

#include "sim/metric.h"

enum wanted_verdict { WANTED_GOOD, WANTED_BAD, WANTED_TOO_FEW, WANTED_DISASTER };

/* Does its judge compare the two sides, and leave the bounds alone? */
bool metric_is_compared(const struct metric_spec *m);
/* The bounds that count for one of the things that are asked of a metric. */
struct threshold_range metric_bounds_for(const struct metric_spec *m, enum metric_ask what);
bool bounds_allow(const struct threshold_range *b, double value);
/* No success rate is above 100, for instance. */
bool value_is_possible(enum metric_ask what, double value);
/* A value that leads to this verdict. False = none does. */
bool verdict_value(const struct metric_spec *m, enum metric_ask what, enum wanted_verdict wanted,
                   double *ret_value);
/* Add the counts and samples that bring the metric's judge to this verdict. */
void verdict_feed(const struct metric_spec *m, enum wanted_verdict wanted, struct answer *out);
/* A source that always answers so, whatever metric it is asked for. */
const struct metric_source *verdict_source(enum wanted_verdict wanted);

#endif
