/*
 * tools/scenario/data/histogram.h — a recorded distribution of latency: the buckets of a Prometheus
 * histogram.
 */
#ifndef COALMINE_SCENARIO_HISTOGRAM_H
#define COALMINE_SCENARIO_HISTOGRAM_H

#include "adapters/base/diag.h"
#include "sim/service/latency.h"

/*
 * Three forms: the answer of /api/v1/query with a label `le`, or of query_range (the increase from
 * the first sample to the last); the text that a server exposes, lines NAME_bucket{le="…"} of one
 * histogram, its series summed; a table of bounds and cumulated counts. Bounds are in units of
 * `unit_ms`. If that is 0, the name of the series or of a table's column tells the unit. Without
 * one they are milliseconds, unless they look like seconds. Returns 0, -EINVAL with `diags`, or
 * -ENOMEM.
 */
int histogram_read(struct latency *ret_latency, struct arena *arena, struct diags *diags,
                   const char *file, const char *text, size_t len, double unit_ms);

#endif
