#include "adapters/router/gloo_upstreams.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/objects.h"
#include "adapters/router/reach.h"
#include "adapters/router/takeover_rules.h"

static const struct resource gloo_virtual_services = {"gateway.solo.io", "v1", "virtualservices",
                                                      "VirtualService", false};

const char *const gloo_protocol_settings[] = {"sslConfig", "useHttp2", NULL};

/* An unknown namespace, as in files, fits any. */
static bool is_named(const cJSON *object, const char *ns, const char *name)
{
    const struct loss_object o = loss_object_of(object);

    return is_same_text(o.name, name) && namespaces_fit(o.ns, ns);
}

static void add_upstream(struct gloo_upstreams *all, const struct canary *canary,
                         const cJSON *object)
{
    const cJSON *kube = json_at(object, "spec", "kube", NULL);
    struct gloo_upstream **end = &all->first;
    const char *discovered_name;

    if (!is_same_text(json_text(kube, "serviceName"), canary->objects.apex) ||
        !is_same_text(json_text(kube, "serviceNamespace"), canary->spec.ns))
        return;
    discovered_name = arena_printf(all->arena, "%s-%s-%lld", canary->spec.ns, canary->objects.apex,
                                   (long long)json_int(kube, "servicePort", 0));
    while (*end != NULL)
        end = &(*end)->next;
    *end = or_abort(arena_alloc(all->arena, sizeof **end));
    **end = (struct gloo_upstream){
        .object = object,
        .is_discovered =
            json_at(object, "metadata", "labels", "discovered_by", NULL) ||
            is_same_text(json_text(json_get(object, "metadata"), "name"), discovered_name)};
}

/* One of the user's routes. */
struct gloo_route {
    const struct node *root;
    struct loss_object id;
    bool is_replaced;
};

static void add_destination(struct arena *arena, struct gloo_upstream *u,
                            const struct gloo_route *route, const struct node *node)
{
    struct gloo_destination *to = or_abort(arena_alloc(arena, sizeof *to));

    *to = (struct gloo_destination){.route = {route->id.kind,
                                              or_abort(arena_strdup(arena, route->id.ns)),
                                              or_abort(arena_strdup(arena, route->id.name))},
                                    .field = takeover_field_of(arena, route->root, node),
                                    .next = u->staying};
    u->staying = to;
}

static void add_backend(struct gloo_upstreams *all, const struct canary *canary,
                        const struct gloo_route *route, const struct route_backend *to)
{
    const char *ns = or_default(to->ns, route->id.ns);

    all->has_route |= to->kind == BACKEND_SERVICE && is_same_text(ns, canary->spec.ns) &&
                      is_same_text(to->name, canary->objects.apex);
    for (struct gloo_upstream *u = all->first; u != NULL; u = u->next) {
        if (to->kind != BACKEND_UPSTREAM || !is_named(u->object, ns, to->name))
            continue;
        all->has_route = u->is_routed = true;
        if (!route->is_replaced)
            add_destination(all->arena, u, route, to->node);
    }
}

static void add_route(struct gloo_upstreams *all, const struct router_request *q,
                      const struct resource *kind, struct takeover_object o)
{
    const struct canary *canary = q->canary;
    const char *name = node_text(node_at(o.root, "metadata", "name", NULL));
    const enum route_kind view = kind == &gloo_virtual_services ? ROUTE_GLOO : ROUTE_GLOO_TABLE;
    const struct gloo_route route = {.root = o.root,
                                     .id = {kind->kind, o.ns, name},
                                     .is_replaced = kind == reach_resource(canary, q->object) &&
                                                    is_same_text(name, canary->objects.apex) &&
                                                    namespaces_fit(o.ns, canary->spec.ns)};
    struct arena *arena = or_abort(arena_new_small(SIZE_MAX));

    for (const struct route_rule *r = route_view_read(arena, view, o.root).rules; r; r = r->next) {
        for (const struct route_backend *to = r->backends; to != NULL; to = to->next)
            add_backend(all, canary, &route, to);
    }
    arena_free(arena);
}

/* ---- in a cluster ---- */

static void add_listed_routes(struct gloo_upstreams *all, const struct router_request *q,
                              const struct resource *kind)
{
    cJSON *routes = takeover_list(q, kind, NULL);

    for (const cJSON *route = routes->child; route != NULL; route = route->next) {
        struct arena *arena = or_abort(arena_new_small(SIZE_MAX));

        add_route(all, q, kind,
                  (struct takeover_object){or_abort(node_from_json(arena, NULL, route)),
                                           loss_object_of(route).ns});
        arena_free(arena);
    }
    json_free(routes);
}

/* ---- in files ---- */

/* Build the Upstream that Gloo derives from a port of the Service, with the Service's selector. */
static cJSON *discovered_upstream(const struct canary *canary, const cJSON *service,
                                  const char *name, int64_t port)
{
    cJSON *kube =
        build_object("serviceName", build_str(canary->objects.apex), "serviceNamespace",
                     build_str(canary->spec.ns), "servicePort", build_int(port), "selector",
                     build_copy(json_at(service, "spec", "selector", NULL)), NULL);

    return build_object("metadata", build_object("name", build_str(name), NULL), "spec",
                        build_object("kube", kube, NULL), NULL);
}

/* Append the discovered Upstreams that the files route to, but do not contain. */
static void add_discovered(cJSON *list, const struct router_request *q,
                           const struct takeover_files *files)
{
    const struct canary *canary = q->canary;
    cJSON *service = takeover_read(q, &RESOURCE_SERVICE, canary->objects.apex);
    const cJSON *port;

    cJSON_ArrayForEach(port, json_at(service, "spec", "ports", NULL))
    {
        const int64_t number = json_int(port, "port", 0);
        char *name = build_text("%s-%s-%lld", canary->spec.ns, canary->objects.apex,
                                (long long)number);

        if (takeover_find(files, NULL, KEY_ROUTE_TO_UPSTREAM, name)->root != NULL &&
            takeover_find(files, NULL, KEY_UPSTREAM_NAMED, name)->root == NULL)
            build_append(list, discovered_upstream(canary, service, name, number));
        free(name);
    }
    json_free(service);
}

static cJSON *upstreams_in_files(const struct router_request *q, const struct takeover_files *files)
{
    const char *ns = q->canary->spec.ns, *apex = q->canary->objects.apex;
    cJSON *list = build_list(NULL);

    for (auto o = takeover_find(files, ns, KEY_UPSTREAM_OF_SERVICE, apex); o->root != NULL; o++) {
        cJSON *upstream = takeover_json_of(o, "");
        cJSON *kube = json_at(upstream, "spec", "kube", NULL);

        if (cJSON_IsObject(kube) && *json_text(kube, "serviceNamespace") == '\0')
            build_set(kube, "serviceNamespace", build_str(ns));
        build_append(list, upstream);
    }
    add_discovered(list, q, files);
    return list;
}

static void add_routes_in_files(struct gloo_upstreams *all, const struct router_request *q,
                                const struct takeover_files *files)
{
    for (const struct gloo_upstream *u = all->first; u != NULL; u = u->next) {
        const char *name = loss_object_of(u->object).name;

        for (auto o = takeover_find(files, NULL, KEY_ROUTE_TO_UPSTREAM, name); o->root; o++) {
            if (takeover_is_kind(o->root, &gloo_virtual_services))
                add_route(all, q, &gloo_virtual_services, *o);
            else if (takeover_is_kind(o->root, &RESOURCE_GLOO_ROUTE_TABLE))
                add_route(all, q, &RESOURCE_GLOO_ROUTE_TABLE, *o);
        }
    }
}

/* ---- both ---- */

struct gloo_upstreams gloo_upstreams_find(const struct router_request *q,
                                          const struct takeover_files *files)
{
    struct gloo_upstreams all = {.objects = files ? upstreams_in_files(q, files)
                                                  : takeover_list(q, &RESOURCE_GLOO_UPSTREAM, NULL),
                                 .arena = or_abort(arena_new_small(SIZE_MAX))};

    for (const cJSON *object = all.objects->child; object != NULL; object = object->next)
        add_upstream(&all, q->canary, object);
    if (files != NULL) {
        add_routes_in_files(&all, q, files);
    } else if (all.first || reach_resource(q->canary, q->object) == &RESOURCE_GLOO_ROUTE_TABLE) {
        add_listed_routes(&all, q, &gloo_virtual_services);
        add_listed_routes(&all, q, &RESOURCE_GLOO_ROUTE_TABLE);
    }
    return all;
}

void gloo_upstreams_release(struct gloo_upstreams *all)
{
    json_free(all->objects);
    arena_free(all->arena);
}

const cJSON *gloo_upstreams_protocol(const struct gloo_upstreams *all, int64_t port)
{
    for (const struct gloo_upstream *u = all->first; u != NULL; u = u->next) {
        const cJSON *spec = json_get(u->object, "spec");

        if ((all->has_route ? u->is_routed : !u->is_discovered) &&
            json_int(json_get(spec, "kube"), "servicePort", 0) == port &&
            (json_get(spec, "sslConfig") || json_bool(spec, "useHttp2", false)))
            return u->object;
    }
    return NULL;
}
