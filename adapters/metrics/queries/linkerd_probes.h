/*
 * adapters/metrics/queries/linkerd_probes.h — the part of a query that leaves probes out of Linkerd's
 * series.
 *
 * Linkerd puts every GET of a probe's path on the route `probe`. A meshed caller has TLS, but an
 * unmeshed one shares the kubelet's series. So that series counts only in a pod that gets more on
 * it than usual probes would send.
 *
 * promql_tree() drops this part, because simulated services have no probes.
 */
#ifndef COALMINE_METRICS_LINKERD_PROBES_H
#define COALMINE_METRICS_LINKERD_PROBES_H

#include "adapters/base/arena.h"
#include "adapters/metrics/promql/exporters.h"

#define LINKERD_NO_ADMIN "target_port!=\"4191\"" /* the proxy's own probes and scrapes */
#define LINKERD_NO_PROBE_PATH "route_name!=\"probe\""

#define LINKERD_UNLESS "unless on (instance, pod, route_name, tls)"
#define LINKERD_PROBES(matchers, window)                                                           \
    LINKERD_REQUESTS "{" matchers ", route_name=\"probe\", tls!=\"true\"}[" window "]"
/* This follows a vector of single series. `matchers` select the pods, and no status. */
#define LINKERD_UNLESS_PROBES(matchers, window)                                                      \
    LINKERD_UNLESS " (last_over_time(" LINKERD_PROBES(                                               \
        matchers,                                                                                    \
        window) ") unless on (instance, pod) sum by (instance, pod) (rate(" LINKERD_PROBES(matchers, \
                                                                                           window) ")) > 0.5)"

/* Build the expression `each` without the series of probes. Returns NULL if memory is out. */
static inline const char *linkerd_without_probes(struct arena *arena, const char *each,
                                                 const char *matchers, const char *window)
{
    if (!each || !matchers || !window)
        return NULL;
    return arena_printf(arena, "(%s)\n" LINKERD_UNLESS_PROBES("\n  %s", "%s"), each, matchers,
                        window, matchers, window);
}

#endif
