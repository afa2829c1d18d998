/*
 * adapters/metrics/query_in_place.h — which versions a query selects in a release in place.
 *
 * Both versions have the same workload name and labels there. Only the pod-template-hash and the
 * Service NAME-canary tell them apart. The operator, `check` and the what-if model all ask here.
 */
#ifndef COALMINE_METRICS_QUERY_IN_PLACE_H
#define COALMINE_METRICS_QUERY_IN_PLACE_H

#include "adapters/metrics/metric.h"
#include "adapters/metrics/query_meaning.h"
#include "engine/spec.h"

struct node;

struct in_place_query {
    const char *text; /* the template, not yet rendered */
    bool is_promql;
    struct metric_model model;
    const struct node *selector; /* the Deployment's matchLabels; NULL = unknown */
};

/*
 * QUERY_OF_BOTH is certain. A query that may be about something else, such as a database, is
 * QUERY_OF_UNKNOWN. So is one that cannot be rendered.
 */
enum query_versions query_in_place(struct arena *arena, const struct in_place_query *q);
/* Check whether a part of the query selects only NAME-primary, which does not exist in place. */
bool query_in_place_needs_primary(struct arena *arena, const struct in_place_query *q);

/* Must such a query not decide a release? */
bool query_in_place_is_refused(enum query_versions versions);
/* What follows "the query" in a message, and the way out. */
const char *query_in_place_fault(enum query_versions versions);
const char *query_in_place_hint(const struct in_place_query *q);

/* A query that an annotation gives to a metric's judge. */
struct judge_query {
    const char *annotation; /* "judge-errors" */
    const char *text;
};
enum { JUDGE_QUERIES_MAX = 3 };
/* Returns how many the metric has. */
size_t metric_judge_queries(const struct metric_spec *m,
                            struct judge_query ret_queries[JUDGE_QUERIES_MAX]);

#endif
