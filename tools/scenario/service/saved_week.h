/*
 * tools/scenario/service/saved_week.h — the table `week` of a MetricSeries: a service's requests, errors
 * and latency over time. The format is docs/reference/metricseries.md.
 */
#ifndef COALMINE_SCENARIO_SAVED_WEEK_H
#define COALMINE_SCENARIO_SAVED_WEEK_H

#include "sim/metric.h"
#include "tools/scenario/data/field.h"

#define WEEK_NO_DATA "no data"

constexpr int WEEK_DAYS_MAX = 31;
constexpr int WEEK_RPS_MAX = 10000000;

/* A period that lasts until the next row's start, or until the table's end. */
struct week_row {
    ms_t start_ms; /* since 1970 */
    bool has_data;
    double rps, errors;
    double mean_ms;       /* 0 = not known */
    const double *shares; /* of the requests that took at most each bound; NULL = not known */
};

struct saved_week {
    struct week_row *rows; /* the oldest first */
    size_t row_count;      /* at least 1 */
    ms_t end_ms;
    double *bounds_ms; /* ascending */
    uint32_t bound_count;
    bool has_means;
    /* The bounds are the histogram's own, so no query gives a percentile above the last one. */
    bool has_real_bounds;
};

/* Parse the field `week`. Returns NULL if `n` is NULL, or after reporting its mistakes. */
const struct saved_week *saved_week_read(struct field_reader *r, const struct node *n,
                                         bool has_real_bounds);
/*
 * Return the latency of the row that is slower than the share `rank` of the week's time. A table
 * without shares gives `usual`, stretched to the row's mean.
 */
struct latency saved_week_latency(const struct saved_week *w, double rank,
                                  const struct latency *usual);

#endif
