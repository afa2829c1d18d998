/*
 * adapters/router/reach.h — which requests a route takes, and where it leads them.
 *
 * A reach says that in one form for VirtualServices, HTTPRoutes, GRPCRoutes, HTTPProxies,
 * TraefikServices and RouteTables, and for the route that a Canary asks for. It is JSON, so that
 * `check` can keep it as text.
 */
#ifndef COALMINE_ROUTER_REACH_H
#define COALMINE_ROUTER_REACH_H

#include "adapters/base/json.h"
#include "adapters/base/resource.h"
#include "adapters/base/strbuf.h"
#include "adapters/manifest/canary.h"
#include "adapters/router/route_view.h"

/* The kind of a Canary's route; NULL where it is none of these. `object` has its annotations. */
const struct resource *reach_resource(const struct canary *canary, const cJSON *object);
/* Does a Canary give hosts to a route of this kind, which may be NULL? */
bool reach_has_hosts(const struct resource *r);
/* The kind of the user's route that a Canary refers to and writes a twin of; or NULL. */
const struct resource *reach_referred_resource(const struct canary *canary);

/* These make a reach, which the caller frees. `ns` is the namespace of the route or the Canary. */
cJSON *reach_of_route(const struct node *root, enum route_kind kind, const char *ns);
cJSON *reach_of_object(const cJSON *route, const struct resource *r, const char *ns);
/* It lacks the Canary's name until reach_name adds it, so that many Canaries have the same one. */
cJSON *reach_of_canary(const struct canary *canary, const struct resource *r, const char *ns);
void reach_name(cJSON *reach, const char *apex);

/* Call `found` with a text for each host at each parent. Routes that compete have one in common. */
void reach_keys(const cJSON *reach, void (*found)(void *ctx, const char *key), void *ctx);
/* The same for each Service that a route leads to, and the key of a Canary's Service to free. */
void reach_backend_keys(const cJSON *reach, void (*found)(void *ctx, const char *key), void *ctx);
char *reach_service_key(const cJSON *own);

/*
 * Would users lose something if the Canary wrote over the route `found`, which has its name? Then
 * `what` gets the loss and `instead` what to change.
 */
bool reach_is_lost(const cJSON *found, const cJSON *canary, struct strbuf *what,
                   struct strbuf *instead);
/* Does `other` take requests that `own` is meant for, if it is the older one? `what` says which. */
bool reach_hides(const cJSON *other, const cJSON *own, struct strbuf *what);
/*
 * Does `other` lead other requests straight to the Canary's Service? Proxies do not chain routes,
 * so those requests reach only the primary. The hint says what to change.
 */
bool reach_bypasses(const cJSON *other, const cJSON *own);
const char *reach_bypass_hint(const cJSON *own);
#define REACH_BYPASS_TEXT "%s %s leads to Service %s, so its requests never reach the new version"
bool reach_has_same_paths(const cJSON *a, const cJSON *b);
/* Is its only path `/`, as without a match? Any two such reaches have the same paths. */
bool reach_has_only_root(const cJSON *reach);
/* Of a Canary's reach as json_print() gives it: can it hide a Canary with other paths, or be
 * hidden? */
bool reach_text_may_hide(const char *text);

#endif
