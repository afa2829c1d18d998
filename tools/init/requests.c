#include "tools/init/requests.h"

#include <assert.h>

#include "adapters/metrics/promql_tree.h"
#include "tools/init/prometheus.h"

#define ISTIO(who, reporter)                                                                       \
    {                                                                                              \
        .counted_by = (who), .counter = ISTIO_REQUESTS,                                            \
        .matchers = reporter ", " ISTIO_NAMESPACE "=\"{{ namespace }}\", " ISTIO_WORKLOAD          \
                             "=\"{{ target }}\"",                                                  \
        .good = ISTIO_SERVED, .duration = ISTIO_DURATION                                           \
    }
#define TRAEFIK(before, after)                                                                     \
    {                                                                                              \
        .counted_by = "Traefik", .counter = TRAEFIK_REQUESTS,                                      \
        .matchers = "service=~\"" before "{{ namespace }}-{{ service }}-canary-" after "\"",       \
        .trial_matchers = "service=~\"" before "{{ namespace }}-{{ service }}-" after "\"",        \
        .good = TRAEFIK_SERVED, .duration = TRAEFIK_DURATION, .in_seconds = true                   \
    }

/* Probes and scrapes pass no gateway, and Istio's agent takes them past the sidecar. */
static const struct requests proxies[] = {
    [PROXY_ISTIO_SIDECAR] = ISTIO("the pods' Istio sidecars", "reporter=\"destination\""),
    [PROXY_ISTIO_CALLER] = ISTIO("the callers' Istio proxies", "reporter=~\"source|waypoint\""),
    [PROXY_LINKERD] = {.counted_by = "the pods' Linkerd proxies",
                       .counter = LINKERD_REQUESTS,
                       .matchers = "namespace=\"{{ namespace }}\", deployment=\"{{ target }}\", "
                                   "direction=\"inbound\", route_name!=\"probe\", "
                                   "target_port!=\"4191\"",
                       .good = LINKERD_SERVED,
                       .duration = LINKERD_DURATION,
                       .caveat = "Linkerd has no label for the path, so scrapes of the application "
                                 "count as requests"},
    [PROXY_CONTOUR] =
        {.counted_by = "Contour's Envoy",
         .counter = ENVOY_REQUESTS,
         .matchers = ENVOY_CLUSTER "=~\"{{ namespace }}_{{ service }}-canary_[0-9a-zA-Z-]+\"",
         .trial_matchers = ENVOY_CLUSTER "=~\"{{ namespace }}_{{ service }}_[0-9a-zA-Z-]+\"",
         .good = ENVOY_SERVED,
         .duration = ENVOY_DURATION},
    [PROXY_TRAEFIK_GATEWAY] = TRAEFIK("(.*-svc-)?", "[0-9a-z-]+@kubernetesgateway"),
    [PROXY_TRAEFIK] = TRAEFIK("", "[0-9a-zA-Z-]+@kubernetescrd"),
    [PROXY_NGINX] = {.counted_by = "ingress-nginx",
                     .counter = NGINX_REQUESTS,
                     .matchers = "namespace=\"{{ namespace }}\", ingress=\"{{ ingress }}\", "
                                 "canary!=\"\"",
                     .trial_matchers = "namespace=\"{{ namespace }}\", ingress=\"{{ ingress }}\"",
                     .good = NGINX_SERVED,
                     .duration = NGINX_DURATION,
                     .in_seconds = true,
                     .is_mean = true},
};

const struct requests *requests_of_proxy(enum proxy proxy)
{
    assert(proxy < PROXY_NONE);
    return &proxies[proxy];
}

static const char *sum_of(struct arena *arena, const char *by, const char *name, const char *suffix,
                          const char *matchers)
{
    const char *selector = prometheus_selector(arena, name, suffix, matchers);

    return arena_printf(arena, "sum%s(%s)", by, promql_count(arena, selector, "{{ interval }}"));
}

/* Two native histograms cannot be compared with >=, so they are counted by increase(). */
static const char *native_sum_of(struct arena *arena, const char *name, const char *matchers)
{
    return arena_printf(arena, "sum(increase(%s[{{ interval }}]))",
                        prometheus_selector(arena, name, "", matchers));
}

const char *requests_counted(const struct requests *r, struct arena *arena, const char *matchers)
{
    if (r->is_native)
        return arena_printf(arena, "histogram_count(%s)",
                            native_sum_of(arena, r->counter, matchers));
    return sum_of(arena, "", r->counter, "", matchers);
}

/* Until a request succeeds there is no series of good ones, which means 0 %. */
const char *requests_success_query(const struct requests *r, struct arena *arena)
{
    const char *good = arena_printf(arena, "%s,\n  %s", r->matchers, r->good);

    return arena_printf(arena, "100 * (%s or vector(0))\n/ %s\n", requests_counted(r, arena, good),
                        requests_counted(r, arena, r->matchers));
}

const char *requests_duration_query(const struct requests *r, struct arena *arena)
{
    const char *matchers = r->duration_matchers ? r->duration_matchers : r->matchers;
    const char *scale = r->in_seconds ? "1000 * " : "";

    assert(r->duration != NULL);
    if (r->duration_is_native)
        return arena_printf(arena, "%shistogram_quantile(0.99, %s)\n", scale,
                            native_sum_of(arena, r->duration, matchers));
    if (r->is_mean)
        return arena_printf(arena, "%s%s\n/ %s\n", scale,
                            sum_of(arena, "", r->duration, "_sum", matchers),
                            sum_of(arena, "", r->duration, "_count", matchers));
    return arena_printf(arena, "%shistogram_quantile(0.99, %s)\n", scale,
                        sum_of(arena, " by (le) ", r->duration, "_bucket", matchers));
}

static const char *around(struct arena *arena, const char *before, const char *matchers,
                          const char *after)
{
    return matchers ? arena_printf(arena, "%s%s%s", before, matchers, after) : NULL;
}

struct requests requests_with(const struct requests *r, struct arena *arena, const char *before,
                              const char *after)
{
    struct requests changed = *r;

    changed.matchers = around(arena, before, r->matchers, after);
    changed.trial_matchers = around(arena, before, r->trial_matchers, after);
    changed.duration_matchers = around(arena, before, r->duration_matchers, after);
    return changed;
}
