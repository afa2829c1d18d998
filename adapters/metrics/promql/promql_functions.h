/* adapters/metrics/promql/promql_functions.h — the functions and aggregations that Prometheus knows. */
#ifndef COALMINE_METRICS_PROMQL_FUNCTIONS_H
#define COALMINE_METRICS_PROMQL_FUNCTIONS_H

#include "adapters/metrics/promql/promql_tree.h"

/*
 * The argument and result types of a function or aggregation. `args` has a letter for each
 * argument: s scalar, v vector, m range vector, t string. A capital marks an optional argument, and
 * a final `*` repeats the last.
 */
struct promql_signature {
    const char *name, *args;
    enum promql_type gives;
};

/* Look up a PromQL function by its exact name, or return NULL. */
const struct promql_signature *promql_function(const char *name, size_t len);
/* Look up a PromQL aggregation, ignoring case, or return NULL. */
const struct promql_signature *promql_aggregation(const char *name, size_t len);
/* The function or aggregation that a misspelt name may mean, or NULL. */
const char *promql_nearest_function(const char *name, size_t len);

#endif
