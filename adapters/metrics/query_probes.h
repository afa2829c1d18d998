/* adapters/metrics/query_probes.h — whether a query counts the kubelet's probes as requests. */
#ifndef COALMINE_METRICS_QUERY_PROBES_H
#define COALMINE_METRICS_QUERY_PROBES_H

#include <stdbool.h>

#include "adapters/base/arena.h"

/* The path of every gRPC probe. */
#define GRPC_PROBE_PATH "/grpc.health.v1.Health/Check"

/*
 * `query` is rendered, and may be of any language. `path` is that of the probe; NULL = it is not
 * known, so any filter of paths is taken to leave the probe out.
 */
bool query_may_count_probe(struct arena *arena, const char *query, bool is_promql,
                           const char *path);

#endif
