/* sim/verdict.h — builds metric answers that produce a chosen verdict, such as pass or fail. */
#ifndef COALMINE_SIM_VERDICT_H
#define COALMINE_SIM_VERDICT_H

#include "sim/metric.h"

enum wanted_verdict { WANTED_GOOD, WANTED_BAD, WANTED_TOO_FEW, WANTED_DISASTER };

/* Does the metric compare the canary with the primary, and not with bounds? */
bool metric_is_compared(const struct metric_spec *m);
/* The bounds that apply to one kind of query (`what`) of a metric. */
struct threshold_range metric_bounds_for(const struct metric_spec *m, enum metric_ask what);
bool bounds_allow(const struct threshold_range *b, double value);
/* Can a query return this value? For example, a success rate cannot exceed 100. */
bool value_is_possible(enum metric_ask what, double value);
/* Find a value that produces this verdict. False if there is none. */
bool verdict_value(const struct metric_spec *m, enum metric_ask what, enum wanted_verdict wanted,
                   double *ret_value);
/* Add the counts and samples that make the metric's statistical test reach this verdict. */
void verdict_feed(const struct metric_spec *m, enum wanted_verdict wanted, struct answer *out);
/* A metric source that produces this verdict for every metric. */
const struct metric_source *verdict_source(enum wanted_verdict wanted);

#endif
