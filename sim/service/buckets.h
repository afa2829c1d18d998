/* sim/service/buckets.h — the default buckets of the proxies' latency histograms. */
#ifndef COALMINE_SIM_SERVICE_BUCKETS_H
#define COALMINE_SIM_SERVICE_BUCKETS_H

#include <stdbool.h>
#include <stdint.h>

/* The most buckets that a model keeps apart. The last one has no upper edge. */
#define MODEL_BUCKETS 20
/* The upper edges of Istio's buckets, in milliseconds. */
extern const double model_bucket_bounds[MODEL_BUCKETS - 1];

/* Istio's buckets also stand in for those that are not known, such as an application's. */
enum bucket_set { BUCKETS_ISTIO, BUCKETS_ENVOY, BUCKETS_LINKERD, BUCKETS_TRAEFIK, BUCKETS_APISIX };

struct proxy_buckets {
    const char *proxy;
    const double *bounds_ms;
    uint32_t count; /* without +Inf, so below MODEL_BUCKETS */
};
extern const struct proxy_buckets model_buckets[]; /* by enum bucket_set */

/*
 * Find the buckets of a family of built-in metrics, such as "gloo". Returns false if `family` is
 * NULL, or if its buckets are not known.
 */
bool model_buckets_of(const char *family, enum bucket_set *ret_set);
/* Count the edges up to and including `ms`. That is also the index of the next edge above it. */
uint32_t buckets_edges_up_to(const struct proxy_buckets *b, double ms);
/* Is `ms` one of the edges? It may differ by the rounding error of a conversion from seconds. */
bool buckets_have_edge(const struct proxy_buckets *b, double ms);

#endif
