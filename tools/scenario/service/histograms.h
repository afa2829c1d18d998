/* tools/scenario/service/histograms.h — whose histograms a Canary's percentiles read. */
#ifndef COALMINE_SCENARIO_HISTOGRAMS_H
#define COALMINE_SCENARIO_HISTOGRAMS_H

#include "sim/service/buckets.h"

struct arena;
struct known_series;

struct histograms {
    /* These two have a bit for each enum bucket_set. */
    unsigned read;    /* by some percentile of the Canary */
    unsigned changed; /* a MetricSeries lists an edge that is no default */

    const struct known_series *known;   /* or NULL */
    const struct proxy_buckets *listed; /* by `known`, for the first percentile; or NULL */
    bool reads_others;                  /* some percentile is not read in those buckets */
};

/* Begin without a percentile. `known` is the Canary's MetricSeries, or NULL. */
struct histograms histograms_begin(const struct known_series *known);
/* Note that a percentile reads the histogram of `family`, such as "traefik"; NULL = no proxy's. */
void histograms_add(struct histograms *h, const char *family);
/*
 * Choose the one list of buckets that a simulation has for all percentiles. That is a proxy's list
 * if all of them read that proxy's default buckets, and otherwise Istio's.
 */
enum bucket_set histograms_buckets(const struct histograms *h);
/* Note that a percentile is computed from the series `name`; NULL = from none that is simulated. */
void histograms_add_series(struct histograms *h, struct arena *arena, const char *name);
/* Return the buckets that the MetricSeries lists, if all percentiles read them. Otherwise NULL. */
const struct proxy_buckets *histograms_listed(const struct histograms *h);

#endif
