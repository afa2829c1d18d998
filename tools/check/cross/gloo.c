/*
 * What copy mode breaks behind Gloo: CM776 for lost HTTP/2 or TLS, and CM777 for a delegation that
 * the Canary's RouteTable does not fit.
 */
#include "adapters/base/json_build.h"
#include "adapters/base/resource.h"
#include "adapters/base/words.h"
#include "adapters/manifest/protocol.h"
#include "adapters/router/route_view.h"
#include "tools/check/cross/cross.h"

/* The topics of the keys in x->compared. A name completes each of them. */
#define UPSTREAM_OF_SERVICE "Upstream of Service"
#define ROUTE_TO_UPSTREAM "route to Upstream"
#define ROUTE_TO_TABLE "route to RouteTable"

enum { DELEGATIONS_MAX = 3 };

static const char *text_at(const struct node *map, const char *key)
{
    return or_default(node_scalar(node_get(map, key)), "");
}

static enum route_kind route_of(const struct node *root)
{
    return route_kind_of(text_at(root, "apiVersion"), text_at(root, "kind"));
}

static const struct route_rule *rules_of(struct check *c, const struct node *root)
{
    return route_view_read(check_scratch(c), route_of(root), root).rules;
}

/* Return the map that names the RouteTable to which the rule delegates, or NULL. */
static const struct node *table_of(const struct route_rule *rule)
{
    const struct node *action = node_get(rule->node, "delegateAction");

    return node_get(action, "ref") ? node_get(action, "ref") : action;
}

/* ---- reading ---- */

static void keep(struct cross *x, struct compared o, const char *topic, const char *name)
{
    o.key = cross_key(topic, name);
    if (*name != '\0')
        cross_push(x, &x->compared, &o);
}

void cross_read_gloo(struct cross *x, struct check *c, const struct node *root, struct compared o,
                     uint32_t line_base)
{
    const char *name = text_at(node_get(root, "metadata"), "name");
    const enum route_kind route = route_of(root);
    const bool is_upstream =
        node_is(node_get(root, "kind"), RESOURCE_GLOO_UPSTREAM.kind) &&
        resource_in_group(text_at(root, "apiVersion"), RESOURCE_GLOO_UPSTREAM.group);

    if (*name == '\0' || (!is_upstream && route != ROUTE_GLOO && route != ROUTE_GLOO_TABLE))
        return;
    o.name = cross_name(x, name);
    o.root = cross_keep_document(x, root, line_base);
    if (is_upstream) {
        const struct node *kube = node_at(root, "spec", "kube", NULL);

        o.service_ns = cross_name(x, text_at(kube, "serviceNamespace"));
        keep(x, o, UPSTREAM_OF_SERVICE, text_at(kube, "serviceName"));
        return;
    }
    for (const struct route_rule *r = rules_of(c, root); r != NULL; r = r->next) {
        keep(x, o, ROUTE_TO_TABLE, text_at(table_of(r), "name"));
        for (const struct route_backend *to = r->backends; to != NULL; to = to->next)
            if (to->kind == BACKEND_UPSTREAM)
                keep(x, o, ROUTE_TO_UPSTREAM, to->name);
    }
}

/* ---- the objects around a Canary ---- */

struct search {
    struct pass *p;
    const struct canary_record *cd;
    const struct summary *service; /* or NULL */
    const char *canary, *apex;
};

static const void *const *objects_for(const struct search *s, const char *topic, const char *name)
{
    return cross_around(s->p, &s->p->compared, s->cd, cross_key(topic, name));
}

static const struct compared *next_object(const struct search *s, const void *const **list)
{
    return cross_next_compared(s->p->x, s->cd, list);
}

/* May the namespace in a reference of `route` mean `ns`? Without one, it means the route's. */
static bool means_namespace(const struct search *s, const struct compared *route,
                            const char *written, uint32_t ns)
{
    return same_namespace(*written ? cross_known_name(s->p->x, written) : route->ns, ns);
}

/* Return the destination of `route` that is this Upstream, or NULL. `ns` 0 matches any. */
static const struct node *find_destination(const struct search *s, const struct compared *route,
                                           const char *upstream, uint32_t ns)
{
    for (const struct route_rule *r = rules_of(s->p->c, route->root); r != NULL; r = r->next)
        for (const struct route_backend *to = r->backends; to != NULL; to = to->next)
            if (to->kind == BACKEND_UPSTREAM && is_same_text(to->name, upstream) &&
                means_namespace(s, route, to->ns, ns))
                return to->node;
    return NULL;
}

static void use(const struct search *s, const struct compared *o)
{
    cross_use(s->p->x, text_at(o->root, "kind"), &o->seat, o->ns, o->name);
}

static void report(const struct search *s, enum rule_id rule, const struct compared *route,
                   const struct node *at, const char *hint, const char *what)
{
    use(s, route);
    check_find_about(s->p->c, caused_by(s->canary), check_rules[rule].severity, rule,
                     route->seat.file, at->line, at->col, ".spec", hint, what);
}

/* ---- HTTP/2 and TLS ---- */

/* Return "TLS" or "HTTP/2" if Gloo derives that from the Service for the Canary's port, or NULL. */
static const char *protocol_of_service(const struct search *s)
{
    const struct node *port = cross_service_port(s->cd, s->service);
    const struct node *annotations =
        s->service && port ? node_at(s->service->root, "metadata", "annotations", NULL) : NULL;
    const char *config = text_at(annotations, "gloo.solo.io/upstream_config");
    const char *http2 = text_at(annotations, "gloo.solo.io/h2_service");

    if (strstr(config, "sslConfig") || strstr(config, "ssl_config"))
        return "TLS";
    if (*http2 != '\0')
        return is_same_text(http2, "true") ? "HTTP/2" : NULL;
    return port_speaks_h2c(text_at(port, "appProtocol"), text_at(port, "name")) ? "HTTP/2" : NULL;
}

/* Return "TLS" or "HTTP/2" if a route calls the Canary's port like that through `upstream`. */
static const char *protocol_of_upstream(const struct search *s, const struct compared *upstream)
{
    const struct node *spec = node_get(upstream->root, "spec");
    const char *name = cross_text(s->p->x, upstream->name);
    const void *const *routes = objects_for(s, ROUTE_TO_UPSTREAM, name);
    const bool has_port = is_same_text(text_at(node_get(spec, "kube"), "servicePort"),
                                       text_at(s->cd->service, "port"));

    for (const struct compared *route; has_port && (route = next_object(s, &routes)) != NULL;) {
        if (find_destination(s, route, name, upstream->ns) == NULL)
            continue;
        if (node_get(spec, "sslConfig"))
            return "TLS";
        if (check_bool(node_get(spec, "useHttp2")))
            return "HTTP/2";
    }
    return NULL;
}

/* Does a route lead to the Upstream that Gloo derives from the Service for the Canary's port? */
static bool routes_to_discovered(const struct search *s)
{
    const char *ns = or_default(cross_text(s->p->x, s->cd->ns), s->p->x->default_ns);
    const void *const *routes =
        objects_for(s, ROUTE_TO_UPSTREAM,
                    check_text(s->p->c, "%s-%s-%s", ns, s->apex, text_at(s->cd->service, "port")));

    return next_object(s, &routes) != NULL;
}

static void check_protocol(const struct search *s)
{
    const void *const *list = objects_for(s, UPSTREAM_OF_SERVICE, s->apex);
    const char *protocol = NULL;

    for (const struct compared *o; !protocol && (o = next_object(s, &list)) != NULL;)
        protocol = protocol_of_upstream(s, o);
    if ((protocol != NULL || routes_to_discovered(s)) && !check_options(s->p->c)->copies_nothing)
        return; /* the operator copies the settings of that Upstream */
    if (protocol == NULL)
        protocol = protocol_of_service(s);
    if (protocol != NULL)
        check_find_at(s->p->c, check_rules[CM776].severity, CM776, s->cd->seat.file, s->cd->line,
                      s->cd->col, ".spec",
                      "name an Upstream with useHttp2 or sslConfig in spec.upstreamRef",
                      check_text(s->p->c,
                                 "Gloo calls Service %s with %s, which the Upstreams of Canary %s "
                                 "lack",
                                 s->apex, protocol, s->canary));
}

/* ---- delegation ---- */

static bool delegates_to(const struct search *s, const struct compared *route,
                         const struct route_rule *rule, uint32_t ns, uint32_t table)
{
    return is_same_text(text_at(table_of(rule), "name"), cross_text(s->p->x, table)) &&
           means_namespace(s, route, text_at(table_of(rule), "namespace"), ns);
}

/* Does this rule of `route` have inheritableMatchers, or inherit it within `depth` delegations? */
static bool hands_matchers_down(const struct search *s, const struct compared *route,
                                const struct route_rule *rule, int depth)
{
    const struct node *setting = node_get(rule->node, "inheritableMatchers");
    const void *const *parents;

    if (setting != NULL || depth == 0 || route_of(route->root) != ROUTE_GLOO_TABLE)
        return check_bool(setting);
    parents = objects_for(s, ROUTE_TO_TABLE, cross_text(s->p->x, route->name));
    for (const struct compared *parent; (parent = next_object(s, &parents)) != NULL;)
        for (const struct route_rule *r = rules_of(s->p->c, parent->root); r != NULL; r = r->next)
            if (delegates_to(s, parent, r, route->ns, route->name))
                return hands_matchers_down(s, parent, r, depth - 1);
    return false;
}

static void check_delegations(const struct search *s)
{
    const void *const *routes = objects_for(s, ROUTE_TO_TABLE, s->apex);

    for (const struct compared *route; (route = next_object(s, &routes)) != NULL;)
        for (const struct route_rule *r = rules_of(s->p->c, route->root); r != NULL; r = r->next)
            if (r->matches->when && delegates_to(s, route, r, s->cd->ns, s->cd->apex) &&
                !hands_matchers_down(s, route, r, DELEGATIONS_MAX))
                report(s, CM777, route, r->node, "set inheritableMatchers: true in this route",
                       check_text(s->p->c,
                                  "the RouteTable of Canary %s lacks this route's methods, headers "
                                  "or query parameters, so Gloo drops its routes",
                                  s->canary));
}

void cross_check_gloo(struct pass *p, const struct canary_record *cd)
{
    struct search s = {.p = p,
                       .cd = cd,
                       .canary = cross_text(p->x, cd->name),
                       .apex = cross_text(p->x, cd->apex)};
    const bool has_primary = !cd->in_place && !cd->is_worker && check_has_template(cd->target_kind);

    if (!has_primary || !is_same_text(json_text(cd->reach, "kind"), "RouteTable"))
        return;
    s.service = cross_meant(p->x, cd, KIND_SERVICE, cd->ns, cd->apex);
    check_delegations(&s);
    if (!json_get(cd->reach, "upstream"))
        check_protocol(&s);
}
