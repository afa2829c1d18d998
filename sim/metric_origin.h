/* sim/metric_origin.h — which part of a metric's source answers a check. */
#ifndef COALMINE_SIM_METRIC_ORIGIN_H
#define COALMINE_SIM_METRIC_ORIGIN_H

#include "sim/metric.h"

/* A check of a metric, as a record shows it. */
struct metric_moment {
    ms_t at_ms;          /* scenario time */
    revision_t revision; /* under test */
    /* The source was evaluated this often before. A query that a fault has failed does not count. */
    uint32_t calls_min, calls_max;
};

/* Check whether `source` may take its answer from `part`. Both sides of a pair count. */
bool metric_may_read(const struct metric_source *source, const struct metric_source *part,
                     const struct metric_moment *moment);

#endif
