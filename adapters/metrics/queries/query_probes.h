/* adapters/metrics/queries/query_probes.h — whether a query counts the kubelet's probes as requests. */
#ifndef COALMINE_METRICS_QUERY_PROBES_H
#define COALMINE_METRICS_QUERY_PROBES_H

#include <stdbool.h>

#include "adapters/base/arena.h"

/* The path of every gRPC probe. */
#define GRPC_PROBE_PATH "/grpc.health.v1.Health/Check"

/*
 * Might the rendered `query`, in any language, count the kubelet's probes of `path` as requests? If
 * the path is unknown (NULL), any filter on paths is assumed to exclude the probes.
 */
bool query_may_count_probe(struct arena *arena, const char *query, bool is_promql,
                           const char *path);

#endif
