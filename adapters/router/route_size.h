/*
 * adapters/router/route_size.h — the size of a route, before it is built. A route repeats parts of
 * its Canary, so a small Canary could exhaust the memory that all namespaces share.
 * Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_ROUTE_SIZE_H
#define COALMINE_ROUTER_ROUTE_SIZE_H

#include "adapters/router/build.h"

/*
 * Fail the plan with -EINVAL if the route's estimated size exceeds the limit, and return the plan's
 * code. A router calls this again once `c` has the Service's ports and the live route's settings.
 */
int route_size_check(struct call *c);

#endif
