/*
 * tools/init/export/measured_week.h — a service's requests, errors and latency over the last week.
 */
#ifndef COALMINE_INIT_MEASURED_WEEK_H
#define COALMINE_INIT_MEASURED_WEEK_H

#include "tools/init/series/counters.h"

enum { SLOT_MINUTES = 5, WEEK_MINUTES = WEEK_SLOTS * SLOT_MINUTES };

/* The newest figure is the last one of each array. A negative figure means no data. */
struct measured_week {
    struct metric_range slots;
    double rps[WEEK_SLOTS];
    double errors[WEEK_MINUTES]; /* the share of requests that failed; 0 without data */
    double total_ms[WEEK_SLOTS], timed[WEEK_SLOTS]; /* the sum and the count of the duration */
    struct tail_bucket *buckets;                    /* ascending; +Inf is buckets[bound_count] */
    size_t bound_count;                             /* 0 = there is no histogram */
    size_t bad_versions; /* whose own faults week_faults_remove() has replaced */
};

/* The latency of some slots. */
struct measured_latency {
    double mean_ms; /* 0 = not known */
    bool has_shares;
    double shares[HISTORY_BOUNDS_MAX]; /* of the requests that took at most each bound */
};

/*
 * Query the week of the series `r`. Without `needs_traffic`, query only the latency. A failure is
 * recorded in `s`. The caller frees the result with measured_week_free().
 */
struct measured_week *measured_week_ask(struct init_search *s, const struct requests *r,
                                        bool needs_traffic);
void measured_week_free(struct measured_week *w);
/* Return the time at which this minute of the week begins, since 1970. */
ms_t measured_week_time(const struct measured_week *w, size_t minute);
/* Add up the latency of the slots whose indexes are listed in `slots`. */
void measured_week_latency(const struct measured_week *w, const size_t *slots, size_t count,
                           struct measured_latency *ret_latency);

#endif
