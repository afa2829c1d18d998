/* sim/metric_rows.h — the sample of a `struct metric_points` that answers a query. */
#ifndef COALMINE_SIM_METRIC_ROWS_H
#define COALMINE_SIM_METRIC_ROWS_H

#include "sim/metric.h"

/* Return the sample that counts at the scenario time `at_ms`, even an empty one, or NULL. */
const struct metric_point *metric_points_at(const struct metric_points *m, ms_t at_ms);
/* The function `evaluate` of such a source, for a caller that wraps it. */
void metric_points_evaluate(const struct metric_source *self, const struct metric_query *q,
                            struct answer *out);

#endif
