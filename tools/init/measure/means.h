/* tools/init/measure/means.h — the mean latency of a service, from a sum and a count. */
#ifndef COALMINE_INIT_MEANS_H
#define COALMINE_INIT_MEANS_H

#include "tools/init/measure/traffic.h"

struct requests;
struct init_search;

struct means {
    double low_ms, high_ms; /* the lower and the higher of today's mean and the usual one */
    /* Of each ordinary slot: `high_ms`, or its own mean less what chance may have added. */
    double single_slots_ms[WEEK_SLOTS];
    /* The same, or the mean of the slot and its neighbours, to which chance adds less. */
    double slots_ms[WEEK_SLOTS];
    size_t count; /* 0 = the mean is not judged */
};

/*
 * Ask Prometheus for the mean latency in each slot of the last week. `today_ms` is the mean that
 * has been measured already.
 */
void means_ask(struct init_search *s, const struct requests *trial, double today_ms,
               struct means *ret_means);
/*
 * Return a note on the route that had over half of the total request time but under a tenth of the
 * requests in the last `past`, such as "1h". Returns NULL if there is no such route.
 */
const char *means_slow_route(struct init_search *s, const struct requests *trial, const char *past);
/* The chance that the mean of so many requests exceeds the bound, if `mean_ms` is the true one. */
double means_exceed(double mean_ms, double requests, double bound_ms);
/* Round `ms` up to a latency bound in the sequence 10, 12, 15, 18, 20, and so on. */
double means_bound_from(double ms);
/*
 * Return the lowest round latency bound that is at least twice `usual_ms`, and at least 10 ms above
 * `usual_ms`.
 */
double means_least_bound(double usual_ms);
/* Write the query of a duration's `part`, which is "sum" or "count". `by` groups it, or is "". */
const char *means_slots_query(struct arena *arena, const struct requests *r, const char *part,
                              const char *by);

#endif
