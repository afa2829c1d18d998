/* sim/metric_origin.h — which part of a metric's source answers a check. */
#ifndef COALMINE_SIM_METRIC_ORIGIN_H
#define COALMINE_SIM_METRIC_ORIGIN_H

#include "sim/metric.h"

/*
 * Check whether `source` may take its answer from `part`, at the scenario time `at_ms` and with
 * `revision` under test. Both sides of a pair count, and so does each entry of a list of checks.
 */
bool metric_may_read(const struct metric_source *source, const struct metric_source *part,
                     ms_t at_ms, revision_t revision);

#endif
