/* adapters/metrics/queries/query_labels.h — which labels the result of a PromQL expression has. */
#ifndef COALMINE_METRICS_QUERY_LABELS_H
#define COALMINE_METRICS_QUERY_LABELS_H

#include "adapters/metrics/promql/promql_tree.h"

/* Stands for the label that tells apart the pods from which a series is scraped. */
#define QUERY_POD_LABEL "pod"

enum label_presence {
    PRESENCE_UNKNOWN,
    PRESENCE_ALWAYS,
    PRESENCE_NEVER,
    PRESENCE_MIXED, /* only one side of an `or` has it */
};
/*
 * Does the result of `t` have `label`? The series are assumed to have a label if by(…) names it, or
 * if a matcher rejects its empty value. The pod label is assumed too, except for recording rules.
 */
enum label_presence query_label_presence(const struct promql_tree *t, const char *label);
/* List the labels that matchers, by(…) and on(…) name, each once. Add "pod" if none names a pod. */
struct promql_label *query_named_labels(struct arena *arena, const struct promql_tree *t);
/* Append a name, unless the list has it. */
void query_labels_add(struct arena *arena, struct promql_label **list, const char *name);

/* Find a label that may split the query's result into several series, or return NULL. */
const char *query_splitting_label(struct arena *arena, const struct promql_tree *t);
/* Check whether the query selects an app and sums nothing, so that each pod has its own result. */
bool query_keeps_pods_of_app(const struct promql_tree *t);
#define QUERY_SPLIT_TEXT                                                                           \
    "the result keeps the label '%.40s', so it can have several series, and then the metric "      \
    "cannot be read"
#define QUERY_SPLIT_HINT                                                                           \
    "take the worst series: min(…) for a success rate, max(…) for errors or a duration"

#endif
