/*
 * adapters/metrics/queries/query_in_place.h — which versions a query selects in a release in place.
 *
 * Both versions have the same workload name and labels there. Only the pod-template-hash and the
 * Service NAME-canary tell them apart. The operator, `check` and the what-if model all ask here.
 */
#ifndef COALMINE_METRICS_QUERY_IN_PLACE_H
#define COALMINE_METRICS_QUERY_IN_PLACE_H

#include "adapters/metrics/metric.h"
#include "adapters/metrics/queries/query_meaning.h"
#include "engine/spec.h"

struct node;

struct in_place_query {
    const char *text; /* the template, not yet rendered */
    bool is_promql;
    struct metric_model model;
    const struct node *selector; /* the Deployment's matchLabels; NULL = unknown */
};

/*
 * Decide which versions a query selects in in-place mode. Returns QUERY_OF_BOTH only if nothing in
 * the query appears to tell them apart. Returns QUERY_OF_UNKNOWN if the query cannot be rendered,
 * or may be about something else, such as a database.
 */
enum query_versions query_in_place(struct arena *arena, const struct in_place_query *q);
/* Does a part of the query select only NAME-primary, which does not exist in in-place mode? */
bool query_in_place_needs_primary(struct arena *arena, const struct in_place_query *q);

/* Is a query that selects these versions barred from deciding a release? */
bool query_in_place_is_refused(enum query_versions versions);
/*
 * Say what is wrong with selecting `versions` in in-place mode, in words that follow "the query" in
 * a message.
 */
const char *query_in_place_fault(enum query_versions versions);
/* Say how to fix a query that does not select just the new version in in-place mode. */
const char *query_in_place_hint(const struct in_place_query *q);

/* A query for a metric's statistical test, and the annotation that sets it. */
struct judge_query {
    const char *annotation; /* "judge-errors" */
    const char *text;
};
enum { JUDGE_QUERIES_MAX = 3 };
/* List the queries that are set for the metric's statistical test, and return their count. */
size_t metric_judge_queries(const struct metric_spec *m,
                            struct judge_query ret_queries[JUDGE_QUERIES_MAX]);

#endif
