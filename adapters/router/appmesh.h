/*
 * adapters/router/appmesh.h — what both versions of the App Mesh API share. Private to
 * adapters/router.
 */
#ifndef COALMINE_ROUTER_APPMESH_H
#define COALMINE_ROUTER_APPMESH_H

#include "adapters/router/build.h"

/* How the two versions differ. */
struct appmesh_api {
    const struct resource *node, *router; /* in v1beta1, the VirtualService has the routes */
    const struct shape *node_shape, *router_shape;
    const char *http;         /* the member of a route that has its match and its action */
    bool misses_annotations;  /* Flagger compares a node's annotations with the wanted labels */
    cJSON *(*make_target)(const char *node, int64_t weight);
    const char *(*node_name)(const cJSON *target);
    /* Add what else a route has, such as its retries. */
    void (*add_policies)(const struct call *c, cJSON *http);
};

/* "grpc" when the port's name says so, else "http". */
const char *appmesh_protocol(const struct call *c);
/* Whether the Canary's annotation switches the access log on; then the logging section, else
 * NULL. */
cJSON *appmesh_logging(const struct call *c);
/* Annotations for the App Mesh gateway; NULL when there are no hosts. */
cJSON *appmesh_gateway_annotations(const struct call *c);
/* retries.perTryTimeout in ms (250 when it is no duration) and retries.attempts (1 when not
 * positive). */
void appmesh_retry(const struct call *c, int64_t *ret_timeout_ms, int64_t *ret_attempts);

/* Make or update a VirtualNode. Takes over `spec`. */
int appmesh_reconcile_node(struct call *c, const struct appmesh_api *api, const char *name,
                           cJSON *spec);
/* The routes at rest. `for_canary`: those by which the canary is reached directly. */
cJSON *appmesh_routes(const struct call *c, const struct appmesh_api *api, bool for_canary);
/* The live router with `spec` and its present weights; NULL if it has that. Takes over `spec`. */
cJSON *appmesh_changed_router(const struct call *c, const struct appmesh_api *api,
                              const cJSON *live, cJSON *spec);
/* The weights of the router `name`. */
int appmesh_get_weights(struct call *c, const struct appmesh_api *api, const char *name,
                        struct routing *ret_routing);
int appmesh_set_weights(struct call *c, const struct appmesh_api *api, const char *name,
                        const struct routing *routing);

#endif
