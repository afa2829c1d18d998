/* adapters/router/traefik_rule.h — the hosts and paths in the `match` of an IngressRoute. */
#ifndef COALMINE_ROUTER_TRAEFIK_RULE_H
#define COALMINE_ROUTER_TRAEFIK_RULE_H

#include "adapters/router/route_view.h"

#define TRAEFIK_TERMS_MAX 64

/*
 * A Traefik rule as a list of matches, any of which is enough. Only their host, form, path and
 * `when` are set.
 */
struct traefik_terms {
    struct route_match items[TRAEFIK_TERMS_MAX];
    size_t count;
};

/*
 * Parse a rule of Traefik 2 or 3, such as "Host(`a`) && (PathPrefix(`/x`) || Path(`/y`))". An
 * invalid or too large rule gives one match for all hosts and paths, marked as conditional. Strings
 * go into the arena.
 */
void traefik_rule_read(struct arena *arena, const char *rule, struct traefik_terms *ret_terms);

#endif
