/*
 * tools/scenario/service/known_series.h — a MetricSeries document: the names and labels that an
 * application's series really have, and its usual traffic. The format is
 * docs/reference/metricseries.md.
 */
#ifndef COALMINE_SCENARIO_KNOWN_SERIES_H
#define COALMINE_SCENARIO_KNOWN_SERIES_H

#include "sim/metric.h"
#include "tools/scenario/service/saved_week.h"

#define KNOWN_SERIES_KIND "MetricSeries"

/* The labels and unit that a MetricSeries lists for one series name. All lists end with NULL. */
struct known_family {
    const char **labels;
    const char ***values; /* of each label; an empty list allows any */
    double unit_ms;       /* 0 = as the name says */
};

struct known_series {
    const char *file;
    const char **names;
    struct known_family *families; /* of each name */
    bool has_requests;
    struct rate_step requests;
    double night_rps;       /* 0 = not given */
    struct latency latency; /* count 0 = not given */
    bool has_errors;
    double errors; /* the share of requests that usually fail */
    const struct saved_week *week; /* or NULL */
};

/*
 * Check whether a latency was stated by its mean alone, so that its percentiles are made up. Its
 * median is then that mean. Older files have it as a p50, with twice as much as the p100.
 */
bool latency_has_only_mean(const struct latency *l);
/*
 * Check whether a latency states its mean (if `mean` is true) or its percentiles (if false).
 * Neither follows from the other.
 */
bool latency_states(const struct latency *l, bool mean);

struct manifests;
/* Find the MetricSeries that is named after the Canary's target, or return NULL. */
const struct document *known_series_find(const struct manifests *files, const struct spec *spec);
/* Parse a MetricSeries. Returns NULL after adding errors to `diags`, or if memory runs out. */
const struct known_series *known_series_read(struct arena *arena, struct diags *diags,
                                             const struct document *doc);

/* Look up a series name. Returns NULL if the MetricSeries does not list it. */
const struct known_family *known_family_of(const struct known_series *known, const char *name);
/* Return the listed values of a label, or NULL if the series lacks the label. */
const char *const *known_values_of(const struct known_family *family, const char *label);

#endif
