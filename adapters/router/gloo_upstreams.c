#include "adapters/router/gloo_upstreams.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/reach.h"
#include "adapters/router/takeover_rules.h"

static const struct resource gloo_virtual_services = {"gateway.solo.io", "v1", "virtualservices",
                                                      "VirtualService", false};

const char *const gloo_protocol_settings[] = {"sslConfig", "useHttp2", NULL};

bool gloo_selector_misses_primary(const struct node *selector, const char *label, const char *value)
{
    return label != NULL && node_is(node_get(selector, label), value);
}

static bool is_named(const cJSON *object, const char *ns, const char *name)
{
    const cJSON *metadata = json_get(object, "metadata");

    return is_same_text(json_text(metadata, "namespace"), ns) &&
           is_same_text(json_text(metadata, "name"), name);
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

static void add_backend(struct gloo_upstreams *all, const struct canary *canary,
                        const struct route_backend *to, const char *route_ns, bool is_replaced)
{
    const char *ns = or_default(to->ns, route_ns);

    all->has_route |= to->kind == BACKEND_SERVICE && is_same_text(ns, canary->spec.ns) &&
                      is_same_text(to->name, canary->objects.apex);
    for (struct gloo_upstream *u = all->first; u != NULL; u = u->next) {
        if (to->kind == BACKEND_UPSTREAM && is_named(u->object, ns, to->name)) {
            all->has_route = u->is_routed = true;
            u->stays_routed |= !is_replaced;
        }
    }
}

static void add_routes(struct gloo_upstreams *all, const struct router_request *q,
                       const struct resource *kind, enum route_kind view)
{
    const struct canary *canary = q->canary;
    cJSON *routes = takeover_list(q, kind, NULL);

    for (const cJSON *route = routes->child; route != NULL; route = route->next) {
        const char *ns = json_text(json_get(route, "metadata"), "namespace");
        const bool is_replaced = kind == reach_resource(canary, q->object) &&
                                 is_named(route, canary->spec.ns, canary->objects.apex);
        struct arena *arena = or_abort(arena_new_small(SIZE_MAX));
        const struct node *root = node_from_json(arena, NULL, route);

        for (const struct route_rule *r = route_view_read(arena, view, root).rules; r;
             r = r->next) {
            for (const struct route_backend *to = r->backends; to != NULL; to = to->next)
                add_backend(all, canary, to, ns, is_replaced);
        }
        arena_free(arena);
    }
    json_free(routes);
}

struct gloo_upstreams gloo_upstreams_find(const struct router_request *q)
{
    struct gloo_upstreams all = {.objects = takeover_list(q, &RESOURCE_GLOO_UPSTREAM, NULL),
                                 .arena = or_abort(arena_new_small(SIZE_MAX))};

    for (const cJSON *object = all.objects->child; object != NULL; object = object->next)
        add_upstream(&all, q->canary, object);
    if (all.first != NULL || reach_resource(q->canary, q->object) == &RESOURCE_GLOO_ROUTE_TABLE) {
        add_routes(&all, q, &gloo_virtual_services, ROUTE_GLOO);
        add_routes(&all, q, &RESOURCE_GLOO_ROUTE_TABLE, ROUTE_GLOO_TABLE);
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
