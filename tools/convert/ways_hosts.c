/*
 * Finds the other routes on the Canary's hosts. DNS moves a whole host to the new gateway, so the
 * conversion changes their requests too, whichever namespace they are in.
 */
#include <string.h>

#include "adapters/base/words.h"
#include "tools/convert/ways.h"

/* The hosts that move: those on which a request leads to the Canary's Service. */
struct moving {
    const char *hosts[WAYS_MAX];
    size_t count;
};

/* Collect the moving hosts of `w`, which may be NULL. */
static void find_moving(const struct rewriting *r, const struct ways *w, struct moving *ret_moving)
{
    ret_moving->count = 0;
    for (size_t i = 0; w != NULL && i < w->count; i++) {
        if (!w->items[i].in_mesh && strcmp(w->items[i].service, r->before.objects.apex) == 0)
            ret_moving->hosts[ret_moving->count++] = w->items[i].host;
    }
}

static bool moves(const struct moving *moving, const char *host)
{
    for (size_t i = 0; i < moving->count; i++) {
        if (way_takes_host(moving->hosts[i], host))
            return true;
    }
    return false;
}

static bool names_moving_host(const struct moving *moving, const struct object *route)
{
    const struct node *rules = node_get(route->spec, "rules");
    const struct node *hosts = node_get(route->spec, "hosts");

    if (strcmp(route->kind, "HTTPRoute") == 0)
        hosts = node_get(route->spec, "hostnames");
    for (size_t i = 0; i < node_length(hosts); i++) {
        if (moves(moving, convert_text(node_item(hosts, i))))
            return true;
    }
    for (size_t i = 0; strcmp(route->kind, "Ingress") == 0 && i < node_length(rules); i++) {
        if (moves(moving, convert_text(node_get(node_item(rules, i), "host"))))
            return true;
    }
    return false;
}

static bool is_in_namespace(const struct rewriting *r, const struct object *o)
{
    return namespaces_fit(o->ns, convert_namespace(r));
}

/* Does the operator or Argo write this route, such as the canary Ingress? */
static bool is_generated(const struct rewriting *r, const struct object *route)
{
    const struct node *owners = node_at(route->root, "metadata", "ownerReferences", NULL);
    const struct object_spec *o = &r->before.objects;

    if (strcmp(route->kind, "Ingress") != 0)
        return is_in_namespace(r, route) && strcmp(route->name, o->apex) == 0;
    for (size_t i = 0; i < node_length(owners); i++) {
        const struct node *kind = node_get(node_item(owners, i), "kind");

        if (node_is(kind, "Canary") || node_is(kind, "Rollout"))
            return true;
    }
    return o->ingress.given && is_in_namespace(r, route) &&
           starts_with(route->name, o->ingress.name) &&
           strcmp(route->name + strlen(o->ingress.name), "-canary") == 0;
}

/* Name a backend's Service, with its namespace if that is not the Canary's. */
static const char *service_of(const struct rewriting *r, const struct object *route,
                              const struct route_backend *to)
{
    const char *ns = to ? or_default(to->ns, route->ns) : NULL;

    if (to == NULL || namespaces_fit(ns, convert_namespace(r)))
        return to ? to->name : "no Service";
    return or_no_memory(arena_printf(r->arena, "%s.%s", to->name, ns));
}

/*
 * Read an Ingress, which must be one of r->c->all. The result is kept for the next Canary, because
 * each one looks at all Ingresses of its namespace.
 */
static struct route_view ingress_view(const struct rewriting *r, const struct object *ingress)
{
    const struct objects *all = r->c->all;
    struct route_view *kept = r->c->views ? &r->c->views[ingress - all->items] : NULL;

    if (kept && !kept->rules)
        *kept = route_view_read(all->arena, ROUTE_INGRESS, ingress->root);
    return kept && !arena_failed(all->arena)
               ? *kept
               : route_view_read(r->arena, ROUTE_INGRESS, ingress->root);
}

static void add_view(const struct rewriting *r, struct route_view view, const struct object *route,
                     struct ways *w)
{
    const size_t first = w->count;

    for (const struct route_rule *rule = view.rules; rule != NULL; rule = rule->next) {
        const struct route_backend *to = rule->backends;
        struct way all = {"", .form = PATH_PREFIX, .path = "/", .service = service_of(r, route, to),
                          .port = to ? to->port : ""};

        for (size_t i = 0; i == 0 || i < node_length(rule->hosts); i++) {
            all.host = convert_text(node_item(rule->hosts, i));
            for (const struct route_match *m = rule->matches; m != NULL; m = m->next)
                ways_add(r, w, way_of_match(all, route, rule, m));
        }
    }
    ways_end_source(r, w, first);
}

void ways_add_route(const struct rewriting *r, enum route_kind kind, const struct object *route,
                    struct ways *w)
{
    add_view(r, route_view_read(r->arena, kind, route->root), route, w);
}

/* Return the kind of route that the old gateway serves beside the Canary's, or ROUTE_NONE. */
static enum route_kind neighbour_kind(const struct rewriting *r)
{
    if (r->old->needs_ingress_ref || ways_gateway_kind(r->old) != NULL)
        return ROUTE_INGRESS;
    if (r->old == &features_istio)
        return ROUTE_ISTIO;
    return r->old->gateway_refs && !r->new->gateway_refs ? ROUTE_HTTP : ROUTE_NONE;
}

static bool is_neighbour(const struct rewriting *r, enum route_kind kind,
                         const struct object *route)
{
    const char *version = convert_text(node_get(route->root, "apiVersion"));

    return route != r->ingress && route != r->c->replaced_route && !is_generated(r, route) &&
           (kind == ROUTE_INGRESS || route_kind_of(version, route->kind) == kind) &&
           (kind != ROUTE_ISTIO || node_length(node_get(route->spec, "gateways")) > 0);
}

void ways_add_neighbours(const struct rewriting *r, struct ways *w)
{
    const enum route_kind kind = neighbour_kind(r);
    struct object_walk m;
    struct moving moving;

    if (kind == ROUTE_NONE || w->unknown)
        return;
    /* An Ingress of the Canary's namespace may lead to its Service on any host. */
    m = convert_objects(r, "Ingress", convert_namespace(r), NULL);
    for (const struct object *d; r->ingress && !w->too_many && (d = objects_next(&m)) != NULL;) {
        if (is_neighbour(r, kind, d))
            add_view(r, ingress_view(r, d), d, w);
    }
    find_moving(r, w, &moving);
    m = convert_objects(r, route_kind_name(kind), "", NULL);
    for (const struct object *d; !w->too_many && (d = objects_next(&m)) != NULL;) {
        if (!(r->ingress && is_in_namespace(r, d)) && is_neighbour(r, kind, d) &&
            names_moving_host(&moving, d))
            ways_add_route(r, kind, d, w);
    }
    for (struct way *way = w->items; way < w->items + w->count; way++)
        way->concerns_canary = way->concerns_canary || moves(&moving, way->host);
}

/* Is `way` a path of this Canary's Ingress that leads to its Service? */
static bool belongs_to(const struct way *way, const struct object *canary)
{
    const char *target = convert_text(node_at(canary->spec, "targetRef", "name", NULL));
    const char *apex =
        or_default(convert_text(node_at(canary->spec, "service", "name", NULL)), target);

    return convert_is_canary(canary->root) && namespaces_fit(canary->ns, way->source->ns) &&
           node_is(node_at(canary->spec, "ingressRef", "name", NULL), way->source->name) &&
           part_is(way->service, strcspn(way->service, "."), apex);
}

void ways_add_other_canaries(const struct rewriting *r, const struct ways *before,
                             struct ways *after)
{
    struct object_walk m = convert_objects(r, "Canary", "", NULL);
    const struct way *others[WAYS_MAX];
    size_t count = 0;

    for (const struct way *way = before->items; way < before->items + before->count; way++) {
        if (way->concerns_canary && strcmp(way->service, r->before.objects.apex) != 0)
            others[count++] = way;
    }
    for (const struct object *canary; r->ingress && count > 0 && (canary = objects_next(&m));) {
        for (size_t i = 0; i < count; i++) {
            if (belongs_to(others[i], canary))
                ways_add(r, after, *others[i]);
        }
    }
}

static bool leads_to_service(const struct rewriting *r, const struct object *ingress)
{
    const struct route_view view = ingress_view(r, ingress);

    for (const struct route_rule *rule = view.rules; rule != NULL; rule = rule->next) {
        if (rule->backends && strcmp(rule->backends->name, r->before.objects.apex) == 0)
            return true;
    }
    return false;
}

void ways_report_ingresses(const struct rewriting *r, const struct ways *before)
{
    struct object_walk m = convert_objects(r, "Ingress", "", NULL);
    struct moving moving;

    find_moving(r, before, &moving);
    for (const struct object *d; (d = objects_next(&m)) != NULL;) {
        if (d == r->ingress ||
            (!is_generated(r, d) && (names_moving_host(&moving, d) ||
                                     (is_in_namespace(r, d) && leads_to_service(r, d)))))
            ingress_report_settings(r, d);
    }
}
