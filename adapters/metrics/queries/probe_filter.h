/*
 * adapters/metrics/queries/probe_filter.h — leaves probes and scrapes out of the built-in queries.
 *
 * An application counts the kubelet's probes as requests, and they succeed while its users fail. So
 * they are left out once other requests suffice for a verdict. Where those are few, or have
 * stopped, probes are the only sign of life, and count.
 * The operator, `metric` and `audit` all ask here.
 */
#ifndef COALMINE_METRICS_PROBE_FILTER_H
#define COALMINE_METRICS_PROBE_FILTER_H

#include "adapters/metrics/queries/builtin.h"

/* A version needs so many other requests in the long window, and one in the short window. */
constexpr uint64_t PROBE_FILTER_REQUESTS = 100;
constexpr ms_t PROBE_FILTER_LONG_MS = 15 * MINUTE_MS;
constexpr ms_t PROBE_FILTER_SHORT_MS = 2 * MINUTE_MS;

/*
 * May probes be left out of this metric? It must be built in, follow engine/counted.h, and read the
 * application's own series. A Canary that ignores some paths itself has its own list.
 */
bool probe_filter_applies(const struct spec *spec, const struct metric_spec *m);
/* Is this path of a probe among those that are left out? */
bool probe_filter_has_path(const char *path);

/* The versions whose requests decide, and how to query their store. */
struct probe_search {
    const struct builtin *series;
    struct metric_model model;
    const char *primary_hash; /* in in-place mode; `model` has the canary's */
    bool asks_canary, asks_primary;
    /* Run a query for a number. No value means 0. Returns false if the query fails. */
    bool (*count)(void *ctx, const char *query, uint64_t *ret_count);
    void *ctx;
};
/*
 * Find the label that has the paths of probes, if those are to be left out now. Sets `*ret_label`
 * to NULL if they count. Returns false if a query has failed.
 */
bool probe_label_choose(struct arena *arena, const struct probe_search *s, const char **ret_label);

/* Add a matcher to a selector, such as NAME{…}. */
const char *selector_with(struct arena *arena, const char *selector, const char *matcher);
/* Build a query whose value stands for the label that has probes among the selector's series. */
const char *probe_label_query(struct arena *arena, const char *selector);
const char *probe_label_of_value(uint64_t value);
/* Build the matcher that leaves the probes out, such as path!~"/healthz|…". */
const char *probe_matcher(struct arena *arena, const char *label);
/* Add that matcher to the queries of `series`, or to a template that was built from them. */
const struct builtin *builtin_without_probes(struct arena *arena, const struct builtin *series,
                                             const char *label);
const char *query_without_probes(struct arena *arena, const struct builtin *series,
                                 const char *label, const char *text);

#endif
