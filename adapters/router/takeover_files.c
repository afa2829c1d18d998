#include "adapters/router/takeover_files.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/attachment.h"
#include "adapters/router/reach.h"
#include "adapters/router/takeover_rules.h"

static const char *api_of(const struct node *root)
{
    return node_text(node_get(root, "apiVersion"));
}

static const char *name_of(const struct node *root)
{
    return node_text(node_at(root, "metadata", "name", nullptr));
}

bool takeover_is_kind(const struct node *root, const struct resource *kind)
{
    return node_is(node_get(root, "kind"), kind->kind) &&
           resource_in_group(api_of(root), kind->group);
}

/* ---- keys ---- */

bool takeover_may_read(const struct node *root)
{
    const char *api = api_of(root);

    if (node_get(root, "spec") == nullptr && node_get(root, "specs") == nullptr)
        return node_is(node_get(root, "kind"), "Namespace");
    return !starts_with(api, "apiextensions.k8s.io/") && !starts_with(api, "apps/") &&
           !starts_with(api, "batch/") && !starts_with(api, "monitoring.coreos.com/");
}

struct key_sink {
    void (*add)(void *ctx, struct takeover_key key);
    void *ctx;
};

static void add_key(struct key_sink sink, const char *ns, const char *topic, const char *name)
{
    if (*name != '\0')
        sink.add(sink.ctx, (struct takeover_key){ns, topic, name});
}

static void add_route_keys(struct key_sink sink, struct route_view view, enum route_kind kind)
{
    for (size_t i = 0; kind == ROUTE_ISTIO && i < node_length(view.hosts); i++)
        add_key(sink, nullptr, KEY_ROUTE_AT_HOST, node_text(node_item(view.hosts, i)));
    for (const struct route_rule *rule = view.rules; rule != nullptr; rule = rule->next) {
        for (const struct route_backend *to = rule->backends; to != nullptr; to = to->next) {
            if (to->kind == BACKEND_SERVICE)
                add_key(sink, to->ns, KEY_ROUTE_TO_SERVICE, to->name);
            else if (to->kind == BACKEND_UPSTREAM)
                add_key(sink, nullptr, KEY_ROUTE_TO_UPSTREAM, to->name);
        }
    }
}

static void add_policy_keys(struct key_sink sink, const struct node *spec)
{
    const struct node *selectors = node_get(spec, "targetSelectors");
    struct attachment to;

    for (size_t cursor = 0; attachment_next(spec, &cursor, &to);)
        add_key(sink, to.ns, to.kind, to.name->text);
    for (size_t i = 0; i < node_length(selectors); i++)
        add_key(sink, "", node_text(node_get(node_item(selectors, i), "kind")), KEY_BY_LABELS);
}

void takeover_keys(struct arena *scratch, const struct node *root,
                   void (*add)(void *ctx, struct takeover_key key), void *ctx)
{
    const struct key_sink sink = {add, ctx};
    const enum route_kind route = route_kind_of(api_of(root), node_text(node_get(root, "kind")));

    if (route != ROUTE_NONE) {
        add_route_keys(sink, route_view_read(scratch, route, root), route);
    } else if (takeover_is_kind(root, &RESOURCE_GLOO_UPSTREAM)) {
        const struct node *kube = node_at(root, "spec", "kube", nullptr);

        add_key(sink, nullptr, KEY_UPSTREAM_NAMED, name_of(root));
        add_key(sink, node_str(node_get(kube, "serviceNamespace")), KEY_UPSTREAM_OF_SERVICE,
                node_text(node_get(kube, "serviceName")));
    } else {
        add_policy_keys(sink, node_get(root, "spec"));
    }
}

const struct takeover_object *takeover_find(const struct takeover_files *files, const char *ns,
                                            const char *topic, const char *name)
{
    return files->find(files->self, (struct takeover_key){ns, topic, name});
}

const char *takeover_guess_namespace(const struct takeover_files *files, const char *service)
{
    static const char *const topics[] = {KEY_ROUTE_TO_SERVICE, "Service", "HTTPRoute", "GRPCRoute"};

    for (size_t i = 0; i < sizeof topics / sizeof *topics; i++) {
        for (auto o = takeover_find(files, nullptr, topics[i], service); o->root; o++) {
            if (*o->ns != '\0')
                return o->ns;
        }
    }
    return nullptr;
}

/* ---- objects and their fields ---- */

struct takeover_place takeover_place_of(const struct node *root, const char *ns)
{
    return (struct takeover_place){node_text(node_get(root, "kind")), ns, name_of(root),
                                   node_at(root, "metadata", "labels", nullptr)};
}

cJSON *takeover_json_of(const struct takeover_object *o, const char *default_ns)
{
    cJSON *object = or_abort(node_to_json(o->root));

    build_set(build_child(object, "metadata"), "namespace",
              build_str(or_default(o->ns, default_ns)));
    return object;
}

const char *takeover_field_of(struct arena *arena, const struct node *root,
                              const struct node *wanted)
{
    if (root == wanted)
        return "";
    for (size_t i = 0; i < node_length(root); i++) {
        const char *rest = takeover_field_of(arena, node_item(root, i), wanted);

        if (rest != nullptr)
            return or_abort(arena_printf(arena, "[%zu]%s", i, rest));
    }
    for (size_t i = 0; i < node_member_count(root); i++) {
        const struct member *m = &root->u.map.members[i];
        const char *rest = takeover_field_of(arena, m->value, wanted);

        if (rest != nullptr)
            return or_abort(arena_printf(arena, ".%s%s", m->key, rest));
    }
    return nullptr;
}

/* ---- the review ---- */

static void add_routes(cJSON *routes, const struct takeover_object *list,
                       const struct resource *kind, const char *default_ns)
{
    for (const struct takeover_object *o = list; o->root != nullptr; o++) {
        char *full_name = build_text("%s.%s", name_of(o->root), or_default(o->ns, default_ns));

        if (takeover_is_kind(o->root, kind) && json_get(routes, full_name) == nullptr)
            build_set(routes, full_name, takeover_json_of(o, default_ns));
        free(full_name);
    }
}

/* Can the Canary's route have a rule for some clients, and so take the paths of a neighbour? */
static bool picks_clients(const struct canary *canary)
{
    const struct object_spec *o = &canary->objects;

    return o->analysis.affinity.given || !json_is_empty(o->analysis.match) ||
           canary->spec.tester_header != nullptr;
}

/* List the routes for struct takeover. The caller frees the result. */
static cJSON *routes_of(const struct router_request *q, const struct takeover_files *files)
{
    const struct resource *kind = reach_resource(q->canary, q->object);
    const char *ns = q->canary->spec.ns, *apex = q->canary->objects.apex;
    const cJSON *hosts = picks_clients(q->canary) ? q->canary->objects.service.hosts : nullptr;
    cJSON *routes = build_object(nullptr);
    cJSON *live = kind ? takeover_read(q, kind, apex) : nullptr;
    const cJSON *host;

    if (kind == nullptr)
        return routes;
    if (live != nullptr) {
        char *full_name = build_text("%s.%s", apex, ns);

        build_set(routes, full_name, live);
        free(full_name);
    }
    add_routes(routes, takeover_find(files, ns, KEY_ROUTE_TO_SERVICE, apex), kind, ns);
    cJSON_ArrayForEach(host, hosts)
    {
        const char *name = or_default(cJSON_GetStringValue(host), "");

        add_routes(routes, takeover_find(files, nullptr, KEY_ROUTE_AT_HOST, name), kind, ns);
    }
    return routes;
}

void takeover_review(const struct router_request *q, const struct takeover_files *files,
                     const cJSON *target, struct losses *found)
{
    cJSON *routes = routes_of(q, files);

    takeover_find_losses(
        &(struct takeover){.request = q, .target = target, .routes = routes, .files = files},
        found);
    json_free(routes);
}
