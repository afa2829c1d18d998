/*
 * adapters/router/gateway_grpc.h — a GRPCRoute in the place of the HTTPRoute, for Canaries that ask
 * for it. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_GATEWAY_GRPC_H
#define COALMINE_ROUTER_GATEWAY_GRPC_H

#include "adapters/router/build.h"

/* The annotation of a Canary whose value GRPCRoute asks for it. */
#define ROUTE_KIND_ANNOTATION "coalmine.dev/route-kind"

/* The kind of route for this provider and this Canary, whose annotations count. */
const struct resource *gateway_route_kind(const char *provider, const cJSON *canary);
bool gateway_is_grpc(const struct call *c);
/* The rules of an HTTPRoute as those of a GRPCRoute, in place. 0, or the code of the call's error
 * when they say something that a GRPCRoute cannot. */
int gateway_grpc_rules(struct call *c, cJSON *rules);

#endif
