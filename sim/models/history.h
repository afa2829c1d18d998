/*
 * sim/models/history.h — a service's recorded requests, failures and latency, in time slots.
 *
 * A backtest starts releases at many slots, and gives the canary its share of the recorded
 * requests.
 */
#ifndef COALMINE_SIM_MODELS_HISTORY_H
#define COALMINE_SIM_MODELS_HISTORY_H

#include "engine/units.h"

#define HISTORY_GAP UINT32_MAX /* the request count of a slot without data */
#define HISTORY_BOUNDS_MAX 512 /* Micrometer exports 68 by default */
#define HISTORY_SLOTS_MAX 600000u /* more than a year of minutes */

enum history_column {
    HISTORY_REQUESTS,
    HISTORY_FAILED,
    HISTORY_TIMED,  /* requests that the histogram of latency has counted */
    HISTORY_SLOWER, /* of those, the ones above the first bound; one column for each bound */
};

struct history {
    ms_t start_ms, step_ms; /* wall time of the first slot, and the length of each */
    ms_t scrape_ms;         /* scrape interval, which shortens a rate's window; 0 = ignore */
    uint32_t count;
    uint32_t bound_count;                 /* 0 = latency is not known */
    double bounds_ms[HISTORY_BOUNDS_MAX]; /* the histogram's bucket bounds, ascending */
    /* The latency was not measured, so a backtest checks it only with a slowdown or an incident. */
    bool latency_is_assumed;
    bool has_means;                       /* a last column has the mean latency of each slot */
    uint32_t *values;                     /* column after column */
};

static inline uint32_t history_column_count(const struct history *h)
{
    return HISTORY_SLOWER + h->bound_count + h->has_means;
}

static inline uint32_t *history_column(const struct history *h, uint32_t column)
{
    return h->values + (size_t)column * h->count;
}

/* With `has_means`: in microseconds; 0 = not recorded. It is the only column that is no count. */
static inline uint32_t *history_means(const struct history *h)
{
    return history_column(h, HISTORY_SLOWER + h->bound_count);
}

/* Make room for `count` slots with `bound_count` bounds, all 0. Returns 0 or -ENOMEM. */
int history_allocate(struct history *h);
void history_release(struct history *h);
/* The share of a slot's requests that took longer than `ms`; linear within a bucket. */
double history_slower(const struct history *h, uint32_t slot, double ms);
/*
 * The latency that represents a bucket in a mean: its midpoint, or 1.25 times the lower bound for
 * the last bucket, which has no upper bound.
 */
double history_middle_ms(const double *bounds_ms, uint32_t bound_count, uint32_t bucket);
/* The mean latency of the slots [first, end): as recorded, or else by the buckets. 0 = unknown. */
double history_mean_ms(const struct history *h, uint32_t first, uint32_t end);
void history_set_mean(const struct history *h, uint32_t slot, double mean_ms);
/* Add the column of means, all 0. Returns 0 or -ENOMEM. */
int history_add_means(struct history *h);

struct history_sum {
    uint64_t requests, failed;
    uint32_t slots, gaps; /* with and without data */
};
/* Sum the slots [first, first + count), ignoring any beyond the end. */
struct history_sum history_sum(const struct history *h, uint32_t first, uint32_t count);

#endif
