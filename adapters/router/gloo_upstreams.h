/* adapters/router/gloo_upstreams.h — the user's Upstreams for a Canary's Service. */
#ifndef COALMINE_ROUTER_GLOO_UPSTREAMS_H
#define COALMINE_ROUTER_GLOO_UPSTREAMS_H

#include "adapters/router/router.h"
#include "adapters/router/takeover_files.h"

#define GLOO_SELECTOR_HINT                                                                         \
    "first route to an Upstream of your own that has no selector (docs/guides/providers.md#gloo)"

/* The settings that say how Gloo speaks to the pods, with NULL at the end. */
extern const char *const gloo_protocol_settings[];

/* The place in a route that names an Upstream. */
struct gloo_destination {
    struct loss_object route;
    const char *field;
    struct gloo_destination *next;
};

struct gloo_upstream {
    const cJSON *object;
    bool is_discovered;
    bool is_routed;                   /* one of the user's routes leads to it */
    struct gloo_destination *staying; /* in the routes that the Canary does not replace */
    struct gloo_upstream *next;
};

struct gloo_upstreams {
    struct gloo_upstream *first;
    bool has_route; /* one of the user's routes leads to the Service, in any way */
    cJSON *objects;
    struct arena *arena;
};

/*
 * Find the Upstreams of the Canary's Service in all namespaces, and the routes to them. With
 * `files`, which may be NULL, also assume those that Gloo discovers, and leave `has_route`
 * incomplete.
 */
struct gloo_upstreams gloo_upstreams_find(const struct router_request *q,
                                          const struct takeover_files *files);
void gloo_upstreams_release(struct gloo_upstreams *all);
/*
 * Return the Upstream that shows how Gloo speaks to the Canary's port, or NULL if that is plain
 * HTTP/1.1. An Upstream without a route counts only if the user wrote it, and no route exists.
 */
const cJSON *gloo_upstreams_protocol(const struct gloo_upstreams *all, int64_t port);

#endif
