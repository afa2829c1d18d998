/*
 * adapters/router/gateway_grpc.h — a GRPCRoute in the place of the HTTPRoute, for Canaries that ask
 * for it. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_GATEWAY_GRPC_H
#define COALMINE_ROUTER_GATEWAY_GRPC_H

#include "adapters/manifest/annotations.h"
#include "adapters/router/build.h"

/* Choose the kind of route, HTTPRoute or GRPCRoute, by the provider and the Canary's annotation. */
const struct resource *gateway_route_kind(const char *provider, const cJSON *canary);
bool gateway_is_grpc(const struct call *c);
/* Convert the rules of an HTTPRoute to those of a GRPCRoute, in place. Returns 0, or the code of
 * the call's error if a GRPCRoute cannot express them. */
int gateway_grpc_rules(struct call *c, cJSON *rules);

#endif
