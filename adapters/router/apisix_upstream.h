/*
 * adapters/router/apisix_upstream.h — settings of the connections to a Service (scheme, retries,
 * health checks) stand in an ApisixUpstream of its name; the Services of a rollout have other names.
 * Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_APISIX_UPSTREAM_H
#define COALMINE_ROUTER_APISIX_UPSTREAM_H

#include "adapters/router/build.h"

/* Plan to copy the apex Service's ApisixUpstream for the primary's and the canary's Service. */
int apisix_upstreams_reconcile(struct call *c);

#endif
