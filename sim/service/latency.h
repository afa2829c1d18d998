/* sim/service/latency.h — how long the requests of a version take. */
#ifndef COALMINE_SIM_SERVICE_LATENCY_H
#define COALMINE_SIM_SERVICE_LATENCY_H

#include <stdint.h>

/* The latency that is assumed where the Canary's bounds have room for it. */
#define LATENCY_ASSUMED_MEDIAN_MS 50.0
#define LATENCY_ASSUMED_P99_MS 200.0

#define LATENCY_KNOTS_MAX 66
#define LATENCY_NO_BOUND 1e300

/*
 * A distribution through known points, its "knots": the share q[i] of the requests takes at most
 * ms[i]. The first share is 0. If the last one is below 1, the other requests exceed every bound,
 * and count with the last time in a mean. Straight lines join the knots, unless the latency is a
 * curve. Multiplying all times, including the mean, keeps a curve valid.
 */
struct latency {
    uint32_t count; /* 0 = the latency is not known */
    double q[LATENCY_KNOTS_MAX], ms[LATENCY_KNOTS_MAX];
    double mean_ms;              /* as measured; 0 = that of the distribution */
    double sigma;                /* of a curve's log-normal tails; 0 = it is no curve */
    double z[LATENCY_KNOTS_MAX]; /* of a curve: each share as a quantile of the standard normal */
};

/* If both times are equal, every request takes that long. */
struct latency latency_log_normal(double median_ms, double p99_ms);
/*
 * Join the knots by pieces of log-normal distributions, and add a tail beyond p99. The last knot
 * must repeat the time of the highest percentile at the share 1. A latency that states p100 is a
 * complete histogram, and keeps its straight lines. But a p100 that jumps away from p99 is a single
 * request, and is left out.
 */
void latency_make_curve(struct latency *l);
/*
 * Make a latency of a histogram's growing bounds and cumulated shares, which this overwrites. If
 * there are too many, drop those around which the share of slower requests changes least. Room for
 * one more knot remains.
 */
struct latency latency_of_histogram(double *bounds_ms, double *shares, uint32_t count);
struct latency latency_slowed(struct latency l, double factor);

/* Return the share of the requests that take at most `ms`. */
double latency_share(const struct latency *l, double ms);
/* Return the time that the share `q` of the requests does not exceed. */
double latency_quantile(const struct latency *l, double q);
/* Return a time that practically no request exceeds. */
double latency_longest_ms(const struct latency *l);
double latency_mean(const struct latency *l);
/* Return what the requests of at most `ms` add to the mean. LATENCY_NO_BOUND gives the mean. */
double latency_mean_up_to(const struct latency *l, double ms);

#endif
