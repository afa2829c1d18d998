/*
 * adapters/base/empty_metric.h — which metric of a check had no values for either version.
 *
 * The engine waits for traffic in that case. But the series may not exist at all, so the status and
 * the reason of a rollback name the metric.
 */
#ifndef COALMINE_BASE_EMPTY_METRIC_H
#define COALMINE_BASE_EMPTY_METRIC_H

#include "engine/engine.h"

#define EMPTY_METRIC_ADVICE "run its query with coalmine metric"

/* What the answers of one check show about metrics without values. Initialise it to zero. */
struct empty_metric {
    const char *name; /* of the first such metric, in the spec's memory; or NULL */
    const char *late; /* its answer's text, if that gives an older value's age; borrowed, or NULL */
    uint32_t late_len;
    bool has_answers;
    bool has_requests, lacks_requests; /* some metric of requests had values; some had none */
};

void empty_metric_add(struct empty_metric *e, const struct metric_spec *m, const struct answer *a);
/*
 * Return the name of the first metric that had no values, if another metric shows that there is
 * traffic. Otherwise return NULL.
 */
const char *empty_metric_without_series(const struct empty_metric *e);

#endif
