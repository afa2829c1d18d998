#include "sim/service/buckets.h"

#include <string.h>

#define ROUNDING_MS 1e-6

/* These are Envoy's too. */
const double model_bucket_bounds[MODEL_BUCKETS - 1] = {
    0.5,  1,    5,     10,    25,    50,     100,    250,     500,    1000,
    2500, 5000, 10000, 30000, 60000, 300000, 600000, 1800000, 3600000};

/* Source: linkerd2-proxy, latency.rs. There is no room for those below 5 ms and above 30 s. */
static const double linkerd_bounds[] = {5,   10,   20,   30,   40,   50,   100,   200,   300,  400,
                                        500, 1000, 2000, 3000, 4000, 5000, 10000, 20000, 30000};
/* Source: Traefik, pkg/observability/metrics/prometheus.go. */
static const double traefik_bounds[] = {100, 300, 1200, 5000};
/* Source: APISIX, exporter.lua. */
static const double apisix_bounds[] = {1,   2,    5,    10,   20,    50,    100,  200,
                                       500, 1000, 2000, 5000, 10000, 30000, 60000};

#define BOUNDS(list) (list), sizeof(list) / sizeof *(list)
const struct proxy_buckets model_buckets[] = {
    [BUCKETS_ISTIO] = {"Istio", BOUNDS(model_bucket_bounds)},
    [BUCKETS_ENVOY] = {"Envoy", BOUNDS(model_bucket_bounds)},
    [BUCKETS_LINKERD] = {"Linkerd", BOUNDS(linkerd_bounds)},
    [BUCKETS_TRAEFIK] = {"Traefik", BOUNDS(traefik_bounds)},
    [BUCKETS_APISIX] = {"APISIX", BOUNDS(apisix_bounds)},
};

bool model_buckets_of(const char *family, enum bucket_set *ret_set)
{
    static const struct {
        const char *family;
        enum bucket_set set;
    } families[] = {
        {"istio", BUCKETS_ISTIO},     {"appmesh", BUCKETS_ENVOY},   {"contour", BUCKETS_ENVOY},
        {"gloo", BUCKETS_ENVOY},      {"knative", BUCKETS_ENVOY},   {"kuma", BUCKETS_ENVOY},
        {"linkerd", BUCKETS_LINKERD}, {"traefik", BUCKETS_TRAEFIK}, {"apisix", BUCKETS_APISIX}};

    for (size_t i = 0; family && i < sizeof families / sizeof *families; i++)
        if (strcmp(families[i].family, family) == 0) {
            *ret_set = families[i].set;
            return true;
        }
    return false;
}

uint32_t buckets_edges_up_to(const struct proxy_buckets *b, double ms)
{
    uint32_t count = 0;

    while (count < b->count && b->bounds_ms[count] <= ms)
        count++;
    return count;
}

bool buckets_have_edge(const struct proxy_buckets *b, double ms)
{
    return buckets_edges_up_to(b, ms - ROUNDING_MS) < buckets_edges_up_to(b, ms + ROUNDING_MS);
}
