/*
 * adapters/router/live_route.h — a route that stays as it is when its Canary is deleted, and leads
 * to the user's Service. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_LIVE_ROUTE_H
#define COALMINE_ROUTER_LIVE_ROUTE_H

#include "adapters/router/build.h"

/*
 * Can this provider's route stay when its Canary is deleted? True for Istio, the Gateway API,
 * Contour and Traefik. The functions below support only these.
 */
bool live_route_can_stay(const struct call *c);
/*
 * Edit a route's `spec` so that the apex Service gets all requests of the primary and the canary.
 * This works at any step of a release.
 */
void live_route_lead_to_service(const struct call *c, cJSON *spec);
/* Does `route` have a gateway, a host or a path that `other` lacks? */
bool live_route_serves_more(const struct call *c, const struct resource *r, const cJSON *route,
                            const cJSON *other);
/* Does `route` have a gateway, a host, a path or a setting that `other` lacks? */
bool live_route_has_more(const struct call *c, const struct resource *r, const cJSON *route,
                         const cJSON *other);
/* Do two routes differ in a gateway, a host, a path or a setting? */
bool live_route_differs(const struct call *c, const struct resource *r, const cJSON *a,
                        const cJSON *b);

#endif
