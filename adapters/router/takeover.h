/*
 * adapters/router/takeover.h — what an application would lose to a Canary's route, and whether it
 * serves without the Canary (base/losses.h).
 *
 * This is the only search for such losses. The operator answers the reads from its caches, and
 * `render` from the user's files. `check` and `init` run it through takeover_files.h.
 */
#ifndef COALMINE_ROUTER_TAKEOVER_H
#define COALMINE_ROUTER_TAKEOVER_H

#include "adapters/base/losses.h"
#include "adapters/router/router.h"
#include "adapters/router/takeover_files.h"

struct takeover {
    const struct router_request *request;
    const cJSON *target;  /* is read only if there is no primary */
    const cJSON *primary; /* NULL if the Canary is new */
    /*
     * The routes of the Canary's kind, by NAME.NAMESPACE. These include at least the one with the
     * Service's name, and those that lead to the Service or share a host with the Canary.
     */
    const cJSON *routes;
    const struct takeover_files *files; /* NULL, except in a review */
};

/* Do pods with these labels match the Service's selector? True if it has no selector. */
bool service_selects_labels(const cJSON *service, const cJSON *labels);
/* Does the target want pods? The operator stops it once a primary serves. */
bool takeover_target_serves(const cJSON *target);
/*
 * Does the application serve without the Canary? That needs the target's pods, a Service that
 * selects them, and a route for the Canary's host if that is at a gateway. A load balancer to which
 * the Canary would add a port counts in any case, because an alert would not close that port.
 */
bool takeover_serves_alone(const struct takeover *t);
/* Is route `a` older than `b`? Of two with the same age, proxies prefer the first by name. */
bool route_is_older(const cJSON *a, const cJSON *b);
/* Do the rules read t->routes? Most compare a route only before its takeover. */
bool takeover_needs_routes(const struct router_request *q, bool has_primary);
void takeover_find_losses(const struct takeover *t, struct losses *found);

#endif
