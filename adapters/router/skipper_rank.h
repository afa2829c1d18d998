/*
 * adapters/router/skipper_rank.h — which requests Skipper's canary Ingress takes from others.
 *
 * Skipper first picks the longest path. Among the routes for that path, the highest rank wins: the
 * number of its conditions plus its Weight(). The canary Ingress raises the ranks of its source, so
 * it can overtake an Ingress that outranks the source.
 */
#ifndef COALMINE_ROUTER_SKIPPER_RANK_H
#define COALMINE_ROUTER_SKIPPER_RANK_H

#include "adapters/base/strbuf.h"
#include "adapters/yaml/node.h"

#define SKIPPER_PREDICATE "zalando.org/skipper-predicate"
#define SKIPPER_FILTER "zalando.org/skipper-filter"
#define SKIPPER_ROUTES "zalando.org/skipper-routes"
#define SKIPPER_WEIGHTS "zalando.org/backend-weights"

/*
 * Append the source's `routes` to `out` as the canary Ingress needs them. Those that rank at least
 * as high as the source's own `predicate` are raised, so that they stay ahead of the split.
 */
void skipper_raise_routes(const char *routes, const char *predicate, struct strbuf *out);

/* The routes that Skipper makes of one Ingress, as a list. */
struct skipper_route;
/* Read the routes of an Ingress. Returns NULL if it has none, or is a canary Ingress. */
const struct skipper_route *skipper_routes_read(struct arena *arena, const struct node *ingress);

typedef void skipper_key_found(void *ctx, const char *key);
/*
 * skipper_keys() calls `found` with each key under which to index an Ingress. skipper_rival_keys()
 * calls it with the keys of all Ingresses that may compete with the `source`.
 */
void skipper_keys(const struct skipper_route *routes, skipper_key_found *found, void *ctx);
void skipper_rival_keys(const struct skipper_route *source, skipper_key_found *found, void *ctx);

/* What a release does to another Ingress. A later value outweighs an earlier one. */
enum skipper_effect {
    SKIPPER_KEEPS,
    SKIPPER_TIES, /* it has the source's own conditions, so Skipper picks either between releases */
    SKIPPER_LOSES
};
enum skipper_effect skipper_effect_on(const struct skipper_route *other,
                                      const struct skipper_route *source);

/* The sentences for SKIPPER_LOSES. They take the names of both Ingresses, and of the source. */
#define SKIPPER_TAKES "the canary Ingress takes its requests during a release"
#define SKIPPER_LOSS_FORMAT                                                                        \
    "Ingress %s overlaps Ingress %s, and " SKIPPER_TAKES ", without its filters and backend"
#define SKIPPER_HINT_FORMAT                                                                        \
    "add Weight(200) to the skipper-predicate and to each of the skipper-routes of all "           \
    "overlapping Ingresses that outrank %s, the highest first; raising only one can take "         \
    "requests from another"
/* For SKIPPER_TIES, in place of reach_bypass.effect. */
#define SKIPPER_TIE_EFFECT "Skipper picks either Ingress, but only the Canary's during a release"

#endif
