/* How users reach the pods: the provider, the Service and the router's objects. */
#include "adapters/router/route_view.h"
#include "adapters/yaml/node.h"
#include "adapters/manifest/labels.h"
#include "tools/argo/converting.h"

#define GATEWAY_PLUGIN "argoproj-labs/gatewayAPI"

static const struct object *find(const struct converting *v, const char *kind, const char *name)
{
    return argo_find(v->all, v->r.object, kind, name, NULL);
}

struct argo_at convert_at_router(const struct converting *v)
{
    return v->r.routing ? convert_at(v, v->r.routing)
                        : argo_member(convert_at(v, v->r.spec), "strategy");
}

static cJSON *copy_of(const struct node *n)
{
    return n && n->kind != NODE_NULL ? node_to_json(n) : NULL;
}

/* ---- the Service ---- */

/* The Services that select the pods, and that the Rollout does not name. */
static struct argo_list *other_services(const struct converting *v)
{
    struct argo_list *list =
        argo_services(v->arena, v->all, v->r.object, node_at(v->pods, "metadata", "labels", NULL));

    for (struct argo_list **at = &list; *at;) {
        const char *name = (*at)->object->name;

        if (strcmp(name, v->r.new_service) == 0 || strcmp(name, v->r.stable_service) == 0)
            *at = (*at)->next;
        else
            at = &(*at)->next;
    }
    return list;
}

/*
 * Return the name of the Service that clients call. For a canary strategy without trafficRouting,
 * prefer a Service that selects the pods of both versions.
 */
static const char *apex_of(const struct converting *v)
{
    const char *root = argo_text(node_at(v->r.routing, "smi", "rootService", NULL));
    const struct object *first = NULL;

    if (!*root)
        root = argo_text(node_at(v->r.routing, "alb", "rootService", NULL));
    if (*root || (*v->r.stable_service && (v->r.routing || !v->r.canary)))
        return *root ? root : v->r.stable_service;
    for (const struct argo_list *s = other_services(v); s; s = s->next) {
        if (strcmp(s->object->name, v->target) == 0)
            return v->target;
        if (!first || s->object < first)
            first = s->object;
    }
    if (first)
        return first->name;
    return *v->r.stable_service ? v->r.stable_service : v->target;
}

/*
 * Report the Service `o` if it would still select only the target, which has no pods between
 * releases. `o` may be NULL.
 */
static void name_if_emptied(struct converting *v, const struct object *o)
{
    if (o && strcmp(o->name, v->apex) != 0 &&
        version_label_of(node_at(o->root, "spec", "selector", NULL)))
        convert_tell(
            v, MISSING, (struct argo_at){o, o->root},
            "let it select a label that both versions have, or delete it",
            "Service %.80s would have no pods between releases, so the Canary does not start",
            o->name);
}

/* Is `m`, a member of a Service's spec, at its default, or filled in by the Canary or the server? */
static bool is_plain_service_field(const struct member *m)
{
    if (strcmp(m->key, "clusterIP") == 0)
        return !node_is(m->value, "None");
    return argo_find_word("selector ports clusterIPs ipFamilies ipFamilyPolicy", m->key) ||
           m->value->kind == NODE_NULL || !argo_bool(m->value, true) ||
           node_is(m->value, "ClusterIP") || node_is(m->value, "Cluster") ||
           node_is(m->value, "None");
}

/* Report the settings of the new version's Service, which the Canary writes anew without them. */
static void lose_retired_service(struct converting *v)
{
    static const char *const parts[] = {"labels", "annotations"};
    const struct object *o = v->retired;
    cJSON *written = node_to_json(o->root);

    convert_remove_live_parts(written);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (!json_is_empty(json_at(written, "metadata", parts[i], NULL)))
            convert_tell(v, LOST, (struct argo_at){o, node_at(o->root, "metadata", parts[i], NULL)},
                         "if a ServiceMonitor reads them, copy them to spec.service.canary",
                         "the Canary writes the new version's Service without these %s", parts[i]);
    json_free(written);
    for (size_t i = 0; i < node_member_count(o->spec); i++) {
        const struct member *m = &o->spec->u.map.members[i];

        if (!is_plain_service_field(m))
            convert_tell(v, LOST, (struct argo_at){o, m->value}, NULL,
                         "the Canary writes the new version's Service without this %.60s", m->key);
    }
}

static void name_other_services(struct converting *v)
{
    const char *own = arena_printf(v->arena, "%s-canary", v->apex);
    const struct node *named = v->r.canary ? node_get(v->r.canary, "canaryService")
                                           : node_get(v->r.blue_green, "previewService");

    for (const struct argo_list *s = other_services(v); s; s = s->next)
        name_if_emptied(v, s->object);
    name_if_emptied(v, find(v, "Service", v->r.stable_service));
    if (!own || !*v->r.new_service)
        return;
    v->retired = find(v, "Service", v->r.new_service);
    if (v->retired)
        lose_retired_service(v);
    if (strcmp(v->r.new_service, own) != 0)
        convert_tell(v, MISSING, convert_at(v, named),
                     arena_printf(v->arena,
                                  "delete Service %s: the Canary does not start beside it",
                                  v->r.new_service),
                     "the new version's Service is now %.80s", own);
    else if (v->retired)
        convert_tell(v, NOTE, (struct argo_at){v->retired, v->retired->root}, NULL,
                     "Service %.80s is left out, because the Canary writes it", own);
}

static int64_t container_port(const struct converting *v)
{
    const struct node *containers = node_at(v->pods, "spec", "containers", NULL), *container;
    int64_t port = 0;

    for (size_t i = 0; port <= 0 && (container = node_item(containers, i)) != NULL; i++)
        port = argo_int(node_get(node_item(node_get(container, "ports"), 0), "containerPort"), 0);
    for (size_t i = 0; port <= 0 && (container = node_item(containers, i)) != NULL; i++) {
        const struct node *probe = node_get(container, "readinessProbe");

        port = argo_int(node_at(probe, "httpGet", "port", NULL),
                        argo_int(node_at(probe, "tcpSocket", "port", NULL), 0));
    }
    return port;
}

/*
 * Check whether the Rollout seems to get no requests: it has no Service or router, and its pods
 * have no port.
 */
static bool is_worker(const struct converting *v)
{
    if (!v->r.canary || !v->pods || v->r.routing || convert_has_router(v) || *v->r.stable_service ||
        *v->r.new_service || container_port(v) > 0)
        return false;
    return !other_services(v) && !find(v, "Service", v->apex);
}

static cJSON *service_spec(struct converting *v)
{
    static const char *const fields[][2] = {{"port", "port"},
                                            {"targetPort", "targetPort"},
                                            {"name", "portName"},
                                            {"appProtocol", "appProtocol"}};
    const struct object *service = find(v, "Service", v->apex);
    const struct node *ports = service ? node_at(service->root, "spec", "ports", NULL) : NULL,
                      *first = node_item(ports, 0);
    cJSON *spec =
        build_object("name", strcmp(v->apex, v->target) ? build_str(v->apex) : NULL, NULL);

    if (!service || argo_int(node_get(first, "port"), 0) <= 0) {
        const int64_t guess = container_port(v) > 0 ? container_port(v) : 80;

        build_set(spec, "port", build_int(guess));
        convert_tell(v, MISSING, argo_member(convert_at(v, v->r.spec), "template"),
                     "name the file of the Service, too, or correct spec.service of the Canary",
                     "Service %.80s is not among the files, so its port %lld is a guess", v->apex,
                     (long long)guess);
        return spec;
    }
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        if (argo_get(first, fields[i][0]))
            build_set(spec, fields[i][1], node_to_json(argo_get(first, fields[i][0])));
    if (node_length(ports) > 1) {
        build_set(spec, "portDiscovery", build_bool(true));
        convert_tell(v, LOST, (struct argo_at){service, node_item(ports, 1)}, NULL,
                     "a Canary names one port; further ports are those of the containers");
    }
    convert_tell(
        v, NOTE, (struct argo_at){service, service->root},
        "a sync would set its selector back: prepare your deploy tool "
        "(docs/guides/deploy-tools.md)",
        "the Canary takes over Service %.80s", v->apex);
    return spec;
}

/* ---- routers ---- */

static const char *provider_of(struct converting *v)
{
    /* clang-format off */
    static const struct {
        const char *router, *provider;
    } routers[] = {
        {"istio", "istio"}, {"nginx", "nginx"}, {"traefik", "traefik"}, {"apisix", "apisix"},
        {"smi", "smi:v1alpha1"}, {"appMesh", "appmesh:v1beta2"},
        {GATEWAY_PLUGIN, "gatewayapi:v1"}, {"argoproj-labs/contour", "contour"},
    };
    /* clang-format on */
    const struct node *plugins = node_get(v->r.routing, "plugins");

    for (size_t i = 0; i < sizeof routers / sizeof *routers; i++) {
        const bool is_plugin = strchr(routers[i].router, '/') != NULL;

        if (!argo_get(is_plugin ? plugins : v->r.routing, routers[i].router))
            continue;
        convert_lose_others(v, plugins, routers[i].router);
        convert_lose_others(
            v, v->r.routing,
            arena_printf(v->arena, "%s plugins maxTrafficWeight managedRoutes", routers[i].router));
        return routers[i].provider;
    }
    if (v->r.routing)
        convert_tell(v, LOST, convert_at_router(v),
                     v->c->provider ? "carry its hosts, paths and settings over by hand"
                                    : "choose one with --provider",
                     "a Canary has no provider for this router");
    return "kubernetes";
}

static void replaced_by_canary(struct converting *v, const struct object *route)
{
    v->route = route;
    if (v->changes_router) {
        convert_tell(v, MISSING, (struct argo_at){route, route->root},
                     "compare it with 'coalmine render', and delete it once the new route serves",
                     "the Canary's route for %s replaces this %s", v->c->provider, route->kind);
        return;
    }
    convert_tell(
        v, MISSING, (struct argo_at){route, route->root},
        strcmp(route->name, v->apex) == 0
            ? "compare it with 'coalmine render', and protect it before it leaves Git "
              "(docs/guides/deploy-tools.md)"
            : "compare it with 'coalmine render', and delete it once the Canary is installed",
        "the Canary writes its own %s %.80s, with the hosts, gateways and paths of this one",
        route->kind, v->apex);
}

/*
 * Find the HTTP rule whose weights Argo shifts: the first with several backends, or else the first
 * of all, or NULL. Report the other HTTP rules as lost in the conversion.
 */
static const struct route_rule *weighted_rule(struct converting *v, const struct object *route,
                                              const struct route_view *view)
{
    const struct route_rule *found = NULL, *rule;

    for (rule = view->rules; rule && !rule->is_tcp; rule = rule->next)
        if (!found && rule->backends && rule->backends->next)
            found = rule;
    if (!found && view->rules != rule)
        found = view->rules;
    for (rule = view->rules; rule && !rule->is_tcp; rule = rule->next)
        if (rule != found)
            convert_tell(v, LOST, (struct argo_at){route, rule->node},
                         "move it into a route of its own", "the route of a Canary has one rule");
    return found;
}

/* Report the members of each backend in `list`, except the space-separated names in `handled`. */
static void lose_backend_settings(struct converting *v, const struct object *route,
                                  const struct node *list, const char *handled)
{
    for (size_t i = 0; i < node_length(list); i++)
        convert_lose_members(v, (struct argo_at){route, node_item(list, i)}, handled);
}

static void carry_istio_rule(struct converting *v, const struct object *route, cJSON *service)
{
    static const char *const same[] = {"match",      "rewrite", "headers",
                                       "corsPolicy", "timeout", "retries"};
    const struct route_view view = route_view_read(v->arena, ROUTE_ISTIO, route->root);
    const struct route_rule *weighted = weighted_rule(v, route, &view);
    const struct node *rule = weighted ? weighted->node : NULL;

    build_set(service, "hosts", copy_of(view.hosts));
    build_set(service, "gateways", copy_of(view.parents));
    for (size_t i = 0; i < sizeof same / sizeof *same; i++)
        if (argo_get(rule, same[i]))
            build_set(service, same[i], node_to_json(argo_get(rule, same[i])));
    convert_lose_members(v, (struct argo_at){route, node_get(route->root, "spec")},
                         "hosts gateways http");
    lose_backend_settings(v, route, node_get(rule, "route"), "destination weight");
    for (size_t i = 0; rule && rule->kind == NODE_MAP && i < rule->u.map.count; i++)
        if (!json_get(service, rule->u.map.members[i].key) &&
            !argo_find_word("name route", rule->u.map.members[i].key))
            convert_tell(v, LOST, (struct argo_at){route, rule->u.map.members[i].value}, NULL,
                         "this part of the route is not converted");
}

static void carry_gateway_rule(struct converting *v, const struct object *route,
                               const struct route_view *view, cJSON *service)
{
    const struct route_rule *weighted = weighted_rule(v, route, view);
    const struct node *rule = weighted ? weighted->node : NULL;
    const struct node *filters = argo_get(rule, "filters");

    for (const struct route_match *m = rule ? weighted->matches : NULL; m && m->node; m = m->next) {
        if (m->node->kind != NODE_MAP || m->node->u.map.count > (argo_get(m->node, "path") != NULL))
            convert_tell(v, LOST, (struct argo_at){route, m->node},
                         "add the rest to spec.service.match",
                         "only the path of a match is converted");
        if (!*m->path)
            continue;
        if (!json_get(service, "match"))
            build_set(service, "match", build_list(NULL));
        build_append(json_get(service, "match"),
                     build_object("uri",
                                  build_object(path_form_key(m->form), build_str(m->path), NULL),
                                  NULL));
    }
    convert_lose_members(v, (struct argo_at){route, rule}, "name matches backendRefs filters");
    lose_backend_settings(v, route, node_get(rule, "backendRefs"),
                          "group kind name namespace port weight");
    if (filters)
        convert_tell(v, LOST, (struct argo_at){route, filters},
                     "write them as rewrite and headers of spec.service",
                     "filters are not converted");
}

static void istio(struct converting *v, cJSON *service)
{
    const struct node *settings = node_get(v->r.routing, "istio");
    const struct node *one = argo_get(settings, "virtualService"),
                      *several = node_get(settings, "virtualServices");
    const char *name = argo_text(node_get(one ? one : node_item(several, 0), "name"));
    const struct object *routes = find(v, "VirtualService", name);

    if (routes) {
        carry_istio_rule(v, routes, service);
        replaced_by_canary(v, routes);
    } else {
        convert_tell(v, MISSING, convert_at_router(v),
                     "name its file, too, or add them to spec.service",
                     "the Canary needs the hosts and gateways of VirtualService %.80s",
                     *name ? name : v->apex);
    }
    convert_lose_others(v, one ? one : node_item(several, 0), "name routes");
    if (node_item(several, 1))
        convert_tell(v, LOST, convert_at(v, node_item(several, 1)), NULL,
                     "a Canary shifts the weights of one VirtualService");
    if (argo_get(settings, "destinationRule"))
        convert_tell(v, LOST, convert_at(v, node_get(settings, "destinationRule")),
                     "copy its trafficPolicy to spec.service",
                     "a Canary routes to two Services, and not to subsets");
}

static cJSON *gateway_reference(struct converting *v)
{
    const struct object *gateway = argo_first(v->all, v->r.object, "Gateway");
    const char *given = v->c->gateway, *slash = given ? strchr(given, '/') : NULL;

    if (given)
        return build_object("name", build_str(slash ? slash + 1 : given), "namespace",
                            slash ? build_strf("%.*s", (int)(slash - given), given) : NULL, NULL);
    if (gateway)
        return build_object("name", build_str(gateway->name), "namespace", build_given(gateway->ns),
                            NULL);
    convert_tell(v, MISSING, convert_at_router(v),
                 "name the file of the HTTPRoute, too, or use --gateway",
                 "the name of the Gateway in spec.service.gatewayRefs is a guess");
    return build_object("name", build_str("gateway"), NULL);
}

static void gateway_api(struct converting *v, cJSON *service)
{
    const struct node *settings = node_at(v->r.routing, "plugins", GATEWAY_PLUGIN, NULL);
    const struct node *one = argo_get(settings, "httpRoute");
    const struct node *several = node_get(settings, "httpRoutes");
    const char *name = argo_text(one ? one : node_get(node_item(several, 0), "name"));
    const struct object *route = find(v, "HTTPRoute", name);
    const struct route_view view = route_view_read(v->arena, ROUTE_HTTP, route ? route->root : NULL);
    cJSON *parents = v->c->gateway && !v->changes_router ? NULL : copy_of(view.parents);

    convert_lose_others(v, settings, "httpRoute httpRoutes namespace");
    if (node_item(several, one ? 0 : 1))
        convert_tell(v, LOST, convert_at(v, node_item(several, one ? 0 : 1)), NULL,
                     "a Canary shifts the weights of one HTTPRoute");
    build_set(service, "gatewayRefs", parents ? parents : build_list(gateway_reference(v), NULL));
    build_set(service, "hosts", copy_of(view.hosts));
    if (route) {
        carry_gateway_rule(v, route, &view, service);
        replaced_by_canary(v, route);
    } else {
        convert_tell(v, MISSING, convert_at_router(v), "add them as spec.service.hosts",
                     "the Canary's HTTPRoute needs the host names of the service");
    }
}

/*
 * Set `field` of the Canary's spec to refer to the user's route object, and guess the name if it is
 * empty. The Canary writes a second object beside the user's.
 */
static void refer_to(struct converting *v, const char *field, const char *version, const char *kind,
                     const char *name)
{
    const struct object *any = argo_first(v->all, v->r.object, kind);

    if (!*name) {
        name = any ? any->name : v->target;
        convert_tell(v, MISSING, convert_at_router(v), NULL, "the name %.80s in spec.%s is a guess",
                     name, field);
    }
    build_set(v->spec, field,
              build_object("apiVersion", build_str(version), "kind", build_str(kind), "name",
                           build_str(name), NULL));
}

static void ingress(struct converting *v)
{
    const struct node *settings = node_get(v->r.routing, "nginx"),
                      *one = argo_get(settings, "stableIngress"),
                      *several = node_get(settings, "stableIngresses");

    refer_to(v, "ingressRef", "networking.k8s.io/v1", "Ingress",
             argo_text(one ? one : node_item(several, 0)));
    if (node_item(several, 1))
        convert_tell(v, LOST, convert_at(v, node_item(several, 1)), NULL,
                     "a Canary shifts the weights of one Ingress");
    convert_lose_others(v, settings, "stableIngress stableIngresses");
}

static bool is(const struct converting *v, const char *provider)
{
    return strncmp(v->provider, provider, strlen(provider)) == 0;
}

/*
 * Choose the provider that the Canary is made for. A Rollout with a router first becomes a Canary
 * for that router, so that the change of provider compares the two as for any other Canary.
 */
static void choose_provider(struct converting *v)
{
    const char *own = provider_of(v), *wanted = v->c->provider;

    v->provider = own;
    if (wanted == NULL || strcmp(wanted, own) == 0)
        return;
    if (strcmp(wanted, "kubernetes") == 0) { /* its steps are replica-based */
        convert_tell(v, LOST, convert_at_router(v), "let the route lead only to the stable Service",
                     "provider kubernetes leaves the route as it is, and sets no weights in it");
        v->provider = wanted;
        return;
    }
    v->changes_router = convert_has_router(v);
    v->gains_router = !v->changes_router;
    v->provider = v->changes_router ? own : wanted;
}

void convert_routing(struct converting *v)
{
    cJSON *service;

    choose_provider(v);
    v->apex = apex_of(v);
    build_set(v->spec, "provider", build_str(v->provider));
    if (is_worker(v) && convert_stays_partial(v)) {
        convert_tell(v, NOTE, argo_member(convert_at(v, v->r.spec), "template"),
                     "if it gets requests, name the file of its Service, too",
                     "these pods have no port and no Service, so the Canary releases a worker");
        return;
    }
    service = service_spec(v);
    build_set(v->spec, "service", service);
    name_other_services(v);
    if (is(v, "istio"))
        istio(v, service);
    else if (is(v, "gatewayapi"))
        gateway_api(v, service);
    else if (is(v, "nginx") || is(v, "skipper"))
        ingress(v);
    else if (is(v, "apisix"))
        refer_to(v, "routeRef", "apisix.apache.org/v2", "ApisixRoute",
                 argo_text(node_at(v->r.routing, "apisix", "route", "name", NULL)));
    else if (convert_has_router(v) && !v->changes_router)
        convert_tell(v, MISSING, convert_at_router(v), "'coalmine render' prints them",
                     "the Canary writes its own objects for %s: send your traffic through those",
                     v->provider);
}
