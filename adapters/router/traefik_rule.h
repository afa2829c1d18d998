/* adapters/router/traefik_rule.h — the hosts and paths in the `match` of an IngressRoute. */
#ifndef COALMINE_ROUTER_TRAEFIK_RULE_H
#define COALMINE_ROUTER_TRAEFIK_RULE_H

#include "adapters/router/route_view.h"

#define TRAEFIK_TERMS_MAX 64

/* The alternatives of a rule. Each has only its host, form, path and `when`. */
struct traefik_terms {
    struct route_match items[TRAEFIK_TERMS_MAX];
    size_t count;
};

/*
 * Read a rule of Traefik 2 or 3, such as "Host(`a`) && (PathPrefix(`/x`) || Path(`/y`))". A rule
 * that is wrong or too large becomes one condition on all requests. Texts go into the arena.
 */
void traefik_rule_read(struct arena *arena, const char *rule, struct traefik_terms *ret_terms);

#endif
