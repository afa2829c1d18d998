/* tools/scenario/service/histograms.h — whose histograms a Canary's percentiles read. */
#ifndef COALMINE_SCENARIO_HISTOGRAMS_H
#define COALMINE_SCENARIO_HISTOGRAMS_H

#include "sim/service/buckets.h"

struct known_series;

/* Both members have a bit for each enum bucket_set. */
struct histograms {
    unsigned read;    /* by some percentile of the Canary */
    unsigned changed; /* a MetricSeries lists an edge that is no default */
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

#endif
