/* tools/init/objects/routes.h — the routes of meshes and gateways that lead to a Service. */
#ifndef COALMINE_INIT_ROUTES_H
#define COALMINE_INIT_ROUTES_H

#include "adapters/router/route_view.h"
#include "tools/init/objects/objects.h"

#define ROUTE_RULES_MAX 64

struct route {
    const struct object *object;
    enum route_kind kind;
    const char *provider;                      /* that can split its traffic, or NULL */
    const struct node *parents;                /* its gateways, as a list; or NULL */
    const struct node
        *rules[ROUTE_RULES_MAX]; /* those that lead to the Service; Contour's widest first */
    size_t rule_count;
    bool is_tcp, is_default;    /* as the first of them is: see struct route_rule */
    const struct node *backend; /* where the first of them names the Service */
    const char *port;           /* the Service's port, as a number or a name; or NULL */
    bool shared;                /* it also leads somewhere else */
    bool splits;                /* even one of these rules does */
    bool has_other_rule;        /* it has a rule that is not among these */
    bool has_other_port;        /* it also leads to another port of the Service */
};

/* The names of the rules' settings that a Canary does not get, with commas. */
struct route_losses {
    struct strbuf differing;     /* the rules differ in them */
    struct strbuf without_field; /* spec.service has no field for them */
    bool has_too_many_matches;   /* for one rule, so the route's catch-all replaces them */
};

/*
 * Return a regex for the names that Traefik gives the rules that lead to `service`. Each of its
 * alternatives begins with |, and with the separator that follows the namespace.
 */
const char *route_traefik_rules(struct arena *arena, const struct route *r, const char *service);
/*
 * Read the rules of `o` that lead to `service` into *ret_route. Returns false if `o` is no route,
 * or has no such rule.
 */
bool route_read(const struct object *o, const struct object *service, struct route *ret_route);
/*
 * What spec.service must say to replace this HTTPRoute, GRPCRoute or VirtualService: its parents,
 * hosts, matches and settings. The caller frees it, and releases `ret_lost` unless that is NULL.
 */
cJSON *route_as_service(const struct route *r, const char *canary_ns,
                        struct route_losses *ret_lost);
void route_losses_release(struct route_losses *lost);
/*
 * Append the ExtensionRef filters of the route's rules, as a value for coalmine.dev/route-filters.
 * Returns false, and appends nothing, if the rules differ in these filters.
 */
bool route_filters(const struct route *r, struct strbuf *out);
/* Return the path prefix of a Contour rule, or NULL if the rule has any other condition. */
const char *route_only_prefix(const struct node *rule);
/* Give spec.service the path prefix of this HTTPProxy, if it has one. */
void route_add_prefix(cJSON *service, const struct route *r);
/*
 * Append the names of the settings that the first rule of this HTTPProxy or IngressRoute loses when
 * it leads to the operator's route. `model` is the route that the Canary was made from, and
 * `scheme` is the protocol of the operator's route: http, https or h2c.
 */
void route_add_dropped(const struct route *r, const struct route *model, const char *scheme,
                       struct strbuf *out);

#endif
