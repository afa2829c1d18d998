/*
 * adapters/router/opening.h — would a Canary take requests from a route with another name, without
 * that route's filters? That stops a new Canary, even if the application does not serve yet.
 *
 * The operator finds the routes to compare in its caches, and `render` in the user's files.
 */
#ifndef COALMINE_ROUTER_OPENING_H
#define COALMINE_ROUTER_OPENING_H

#include "adapters/router/router.h"

struct opening_kinds {
    const struct resource *items[4]; /* the kind that the Canary writes, the others, and NULL */
};

/* Return the kinds of routes to search. `object` is the Canary's JSON, with its annotations. */
struct opening_kinds opening_kinds_of(const struct canary *canary, const cJSON *object);

struct opening_rivals {
    const struct resource *kind;
    const cJSON *routes;  /* of that kind, without the one that the Canary replaces */
    const cJSON *effects; /* an enum skipper_effect for each Ingress by NAME.NAMESPACE, or NULL */
};

/*
 * Describe a loss of these routes and its cure, or return NULL. `own` is the reach of the Canary's
 * route (reach.h). The order of the routes does not matter. The caller frees the result.
 */
[[nodiscard]] char *opening_find(const struct canary *canary, const cJSON *own,
                                 const struct opening_rivals *rivals);

#endif
