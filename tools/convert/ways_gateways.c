/* Follows requests through the objects of Contour, Traefik, Gloo and APISIX. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/yaml/node.h"
#include "tools/convert/ways.h"
#include "adapters/manifest/labels.h"

/* Objects may include each other in a circle. */
enum { DEPTH_MAX = 8, VISITS_MAX = 4 * WAYS_MAX };

struct walk {
    const struct rewriting *r;
    const struct canary *canary;
    struct ways *w;
    const struct object *root; /* the object with the host */
    size_t first;              /* of its ways */
    int depth, visits;
};

static const char *text_at(const struct node *map, const char *name)
{
    return convert_text(node_get(map, name));
}

/* Return the namespace that `ref` names, or else that of the object `d`. `ref` may be NULL. */
static const char *namespace_in(const struct object *d, const struct node *ref)
{
    const char *given = text_at(ref, "namespace");

    return *given ? given : text_at(node_get(d->root, "metadata"), "namespace");
}

static bool is_here(const struct walk *k, const char *ns)
{
    const char *own = convert_namespace(k->r);

    return !*ns || !*own || strcmp(ns, own) == 0;
}

static bool is_apex(const struct walk *k, const char *ns, const char *name)
{
    return is_here(k, ns) && strcmp(name, k->canary->objects.apex) == 0;
}

static const char *joined(const struct walk *k, const char *a, const char *between, const char *b)
{
    const char *text = arena_printf(k->r->arena, "%s%s%s", a, between, b);

    return text ? text : "";
}

static bool may_enter(struct walk *k)
{
    k->w->too_many |= ++k->visits > VISITS_MAX;
    return k->depth < DEPTH_MAX && !k->w->too_many;
}

static void lead(struct walk *k, struct way way, const char *ns, const char *name, const char *port)
{
    way.service = !*name ? "no Service" : is_here(k, ns) ? name : joined(k, name, ".", ns);
    way.port = port;
    ways_add(k->r, k->w, way);
}

static void lead_to_canary(struct walk *k, struct way way)
{
    lead(k, way, "", k->canary->objects.apex, text_at(k->r->service, "port"));
}

static const char *namespace_of(const struct object *d, const struct route_backend *to)
{
    return to && *to->ns ? to->ns : namespace_in(d, NULL);
}

/*
 * Add the routing entry `way` with the backend `to`, which may be NULL. The Canary's TraefikService
 * counts as the Canary's Service and port.
 */
static void lead_to(struct walk *k, struct way way, const struct route_backend *to)
{
    const char *ns = namespace_of(way.source, to);

    if (to != NULL && to->kind == BACKEND_ROUTE && is_apex(k, ns, to->name))
        lead_to_canary(k, way);
    else
        lead(k, way, ns, to ? to->name : "", to ? to->port : "");
}

static const struct way everything = {.host = "", .form = PATH_TEXT_PREFIX, .path = "/"};

/*
 * Add a routing entry for each match and host of a Traefik or APISIX rule. Such rules never
 * delegate to another object.
 */
static void lead_rule(struct walk *k, const struct route_rule *rule)
{
    struct way way = everything;

    for (size_t h = 0; (h == 0 || h < node_length(rule->hosts)) && !k->w->too_many; h++) {
        way.host = convert_text(node_item(rule->hosts, h));
        for (const struct route_match *m = rule->matches; m != NULL; m = m->next)
            lead_to(k, way_of_match(way, k->root, rule, m), rule->backends);
    }
}

static bool has_several_backends(const struct route_rule *rule)
{
    return rule->backends != NULL && rule->backends->next != NULL;
}

/* ---- settings ---- */

static bool leads_to_canary(const struct walk *k, size_t from)
{
    while (from < k->w->count && !way_is_own(k->r, &k->w->items[from]))
        from++;
    return from < k->w->count;
}

static void add_setting(struct walk *k, struct convert_setting setting)
{
    struct ways *w = k->w;

    for (size_t i = 0; i < w->setting_count; i++) {
        if (w->settings[i].member == setting.member)
            return;
    }
    w->too_many |= w->setting_count == WAYS_MAX;
    if (!w->too_many)
        w->settings[w->setting_count++] = setting;
}

/*
 * Note the members of `map` as settings that the conversion loses, if a routing entry from index
 * `from` on leads to the Canary. `known` lists the members to skip, as in " name port ".
 */
static void note_settings(struct walk *k, size_t from, const struct object *d,
                          const struct node *map, const char *known)
{
    if (map == NULL || map->kind != NODE_MAP || !leads_to_canary(k, from))
        return;
    for (const struct member *m = map->u.map.members; m < map->u.map.members + map->u.map.count;
         m++) {
        if (!strstr(known, joined(k, " ", m->key, " ")) &&
            !(m->value->kind == NODE_BOOL && !m->value->u.boolean && !strstr(m->key, "passHost")))
            add_setting(k, (struct convert_setting){d, m, m->key});
    }
}

/* ---- Contour ---- */

static const char *path_below(const struct walk *k, const char *prefix, const char *path)
{
    size_t len = strlen(prefix);

    if (strcmp(path, "/") == 0)
        return prefix;
    return joined(k, prefix, "", path + (len > 0 && prefix[len - 1] == '/' && *path == '/'));
}

static struct way contour_narrow(const struct walk *k, struct way way, const struct object *d,
                                 const struct route_rule *rule)
{
    struct way below = way_of_match(way, d, rule, rule->matches);

    below.path = path_below(k, way.path, rule->matches->path);
    return below;
}

/*
 * Add the routing entries of the HTTPProxy `d` and of those that it includes, below the host and
 * path of `way`. `d` is NULL if the proxy is not among the files. `is_own` means that the operator
 * writes this proxy for the Canary.
 */
static void contour_proxy(struct walk *k, const struct object *d, bool is_own, struct way way)
{
    const struct route_view view = route_view_read(k->r->arena, ROUTE_CONTOUR, d ? d->root : NULL);
    const cJSON *match = cJSON_GetArrayItem(k->canary->objects.service.match, 0);
    struct way own = way;

    own.path = path_below(k, way.path, json_str_or(json_get(match, "uri"), "prefix", "/"));
    if (is_own)
        lead_to_canary(k, own);
    for (const struct route_rule *rule = view.rules; rule != NULL; rule = rule->next) {
        size_t from = is_own ? k->w->count - 1 : k->w->count;

        if (!is_own)
            lead_to(k, contour_narrow(k, way, d, rule), rule->backends);
        note_settings(k, from, d, rule->node,
                      is_own ? " conditions services timeoutPolicy retryPolicy "
                             : " conditions services ");
        if (rule->backends != NULL)
            note_settings(k, from, d, rule->backends->node, " name port weight ");
    }
    for (const struct route_rule *i = view.includes; i && i->backends && may_enter(k);
         i = i->next) {
        const char *ns = namespace_of(d, i->backends), *name = i->backends->name;
        const struct object *next = convert_find(k->r, "HTTPProxy", ns, name);
        struct way below = contour_narrow(k, way, d, i);

        if (next == NULL && !is_apex(k, ns, name))
            lead(k, below, ns, joined(k, "HTTPProxy", " ", name), "");
        k->depth++;
        contour_proxy(k, next, is_apex(k, ns, name), below);
        k->depth--;
    }
}

static void contour_root(struct walk *k, const struct node *spec, const struct route_view *view)
{
    struct way way = everything;

    way.host = convert_text(node_item(view->hosts, 0));
    way.source = k->root;
    way.place = node_get(spec, "virtualhost");
    way.field = ".spec.virtualhost";
    if (way.place == NULL)
        return;
    contour_proxy(k, k->root, is_apex(k, namespace_in(k->root, NULL), k->root->name), way);
    note_settings(k, k->first, k->root, way.place, " fqdn ");
}

/* ---- Traefik ---- */

static void traefik_root(struct walk *k, const struct node *spec, const struct route_view *view)
{
    for (const struct route_rule *rule = view->rules; rule != NULL; rule = rule->next) {
        size_t from = k->w->count;

        lead_rule(k, rule);
        note_settings(k, from, k->root, rule->node,
                      has_several_backends(rule) ? " kind match syntax "
                                                 : " kind match syntax services ");
        if (rule->backends != NULL)
            note_settings(k, from, k->root, rule->backends->node,
                          " kind name namespace port weight ");
    }
    note_settings(k, k->first, k->root, spec, " routes entryPoints ingressClassName ");
}

/* ---- Gloo ---- */

static void gloo_routes(struct walk *k, const struct object *d, const struct route_rule *rules,
                        struct way way);

/*
 * Check whether an earlier route takes the requests of `way`. Gloo uses the first route that
 * matches.
 */
static bool is_hidden(const struct walk *k, const struct way *way)
{
    for (const struct way *e = k->w->items + k->first; e < k->w->items + k->w->count; e++) {
        if (!e->when && strcmp(e->host, way->host) == 0 && way_takes(e, way))
            return true;
    }
    return false;
}

static bool is_selected(const struct object *d, const struct node *selector, const char *ns,
                        const struct node *labels)
{
    const struct node *spaces = node_get(selector, "namespaces"),
                      *wanted = node_get(selector, "labels");
    const char *home = namespace_in(d, NULL);
    bool in_space = !*ns || (node_length(spaces) == 0 && (!*home || strcmp(home, ns) == 0));

    for (size_t i = 0; i < node_length(spaces); i++)
        in_space |= node_is(node_item(spaces, i), "*") || node_is(node_item(spaces, i), ns);
    return in_space && labels_include(labels, wanted) && !node_get(selector, "expressions");
}

static const struct node *delegated_reference(const struct node *action)
{
    return node_get(action, "ref") ? node_get(action, "ref") : action;
}

/*
 * Return the name of the RouteTable that `action` delegates to, or NULL if a selector chooses the
 * tables.
 */
static const char *delegated_name(const struct node *action)
{
    return node_get(action, "selector") ? NULL : text_at(delegated_reference(action), "name");
}

static bool delegates_to(const struct object *d, const struct node *action, const char *ns,
                         const char *name, const struct node *labels)
{
    const struct node *ref = delegated_reference(action);
    const char *ref_ns = namespace_in(d, ref);

    if (node_get(action, "selector") != NULL)
        return is_selected(d, node_get(action, "selector"), ns, labels);
    return strcmp(text_at(ref, "name"), name) == 0 && (!*ns || !*ref_ns || strcmp(ref_ns, ns) == 0);
}

static void gloo_delegate(struct walk *k, const struct object *d, const struct node *action,
                          struct way way)
{
    struct object_walk m = convert_objects(k->r, "RouteTable", "", delegated_name(action));
    size_t from = k->w->count;

    for (const struct object *t; !k->w->too_many && (t = objects_next(&m)) != NULL;) {
        const char *ns = namespace_in(t, NULL);

        if (is_apex(k, ns, t->name) ||
            !delegates_to(d, action, ns, t->name, node_at(t->root, "metadata", "labels", NULL)) ||
            !may_enter(k))
            continue;
        k->depth++;
        gloo_routes(k, t, route_view_read(k->r->arena, ROUTE_GLOO_TABLE, t->root).rules, way);
        k->depth--;
    }
    if (delegates_to(d, action, convert_namespace(k->r), k->canary->objects.apex,
                     node_at(k->r->service, "apex", "labels", NULL)))
        lead_to_canary(k, way);
    if (k->w->count == from)
        lead(k, way, "", "another RouteTable", "");
}

static void gloo_action(struct walk *k, const struct object *d, const struct route_rule *rule,
                        struct way way)
{
    const struct route_backend *to = has_several_backends(rule) ? NULL : rule->backends;
    const char *own = joined(k, k->canary->objects.apex, "-", text_at(k->r->service, "port"));

    if (node_get(rule->node, "delegateAction") != NULL)
        gloo_delegate(k, d, node_get(rule->node, "delegateAction"), way);
    else if (to == NULL)
        lead(k, way, "", node_get(rule->node, "routeAction") ? "several Upstreams" : "", "");
    else if (to->kind == BACKEND_SERVICE)
        lead_to(k, way, to);
    else if (strcmp(to->name, joined(k, k->canary->spec.ns, "-", own)) == 0)
        lead_to_canary(k, way);
    else
        lead(k, way, "", to->name, "");
}

/*
 * Add the routing entries of a list of Gloo routes. A route in a RouteTable names the whole path,
 * and a route without a path inherits that of its parent, `way`.
 */
static void gloo_routes(struct walk *k, const struct object *d, const struct route_rule *rules,
                        struct way way)
{
    for (const struct route_rule *rule = rules; rule && !k->w->too_many; rule = rule->next) {
        size_t from = k->w->count;

        for (const struct route_match *m = rule->matches; m != NULL; m = m->next) {
            struct way one = way_of_match(way, d, rule, m);

            if (!is_hidden(k, &one))
                gloo_action(k, d, rule, one);
        }
        note_settings(k, from, d, node_get(rule->node, "options"), "");
        note_settings(k, from, d, rule->node,
                      " name matchers delegateAction routeAction options inheritableMatchers "
                      "inheritablePathMatchers ");
    }
}

static void gloo_root(struct walk *k, const struct node *spec, const struct route_view *view)
{
    const struct node *host = node_get(spec, "virtualHost");
    struct way way = everything;

    for (size_t i = 0; i == 0 || i < node_length(view->hosts); i++) {
        const char *domain = convert_text(node_item(view->hosts, i));

        way.host = strcmp(domain, "*") == 0 ? "" : domain;
        gloo_routes(k, k->root, view->rules, way);
    }
    note_settings(k, k->first, k->root, node_get(host, "options"), "");
    note_settings(k, k->first, k->root, host, " domains routes options ");
    note_settings(k, k->first, k->root, spec, " virtualHost displayName ");
}

/* ---- APISIX ---- */

static void apisix_rule(struct walk *k, const struct route_rule *rule)
{
    const struct node *plugins = node_get(rule->node, "plugins");
    size_t from = k->w->count;

    lead_rule(k, rule);
    note_settings(k, from, k->root, rule->node,
                  has_several_backends(rule) ? " name match plugins priority "
                                             : " name match plugins priority backends ");
    for (size_t i = 0; i < node_length(plugins) && leads_to_canary(k, from); i++) {
        const struct member *name = node_member(node_item(plugins, i), "name");

        /* queries.c speaks of the metrics */
        if (name && !node_is(name->value, "prometheus") &&
            strcmp(text_at(node_item(plugins, i), "enable"), "false") != 0)
            add_setting(k, (struct convert_setting){k->root, name, convert_text(name->value)});
    }
}

static void apisix_root(struct walk *k, const struct node *spec, const struct route_view *view)
{
    const struct object_spec *o = &k->canary->objects;

    (void)spec;
    /* The operator makes this twin. */
    if (o->route.given && strcmp(k->root->name, joined(k, joined(k, o->route.name, "-", o->apex),
                                                       "-", "canary")) == 0)
        return;
    for (const struct route_rule *rule = view->rules; rule != NULL; rule = rule->next)
        apisix_rule(k, rule);
}

/* ---- all of them ---- */

// clang-format off
static const struct gateway {
    const struct provider_features *features;
    enum route_kind kind;
    void (*follow)(struct walk *k, const struct node *spec, const struct route_view *view);
} gateways[] = {
    {&features_apisix,  ROUTE_APISIX,  apisix_root},
    {&features_contour, ROUTE_CONTOUR, contour_root},
    {&features_gloo,    ROUTE_GLOO,    gloo_root},
    {&features_traefik, ROUTE_TRAEFIK, traefik_root},
};
// clang-format on

static const struct gateway *gateway_of(const struct provider_features *f)
{
    for (size_t i = 0; i < sizeof gateways / sizeof *gateways; i++) {
        if (gateways[i].features == f)
            return &gateways[i];
    }
    return NULL;
}

const char *ways_gateway_kind(const struct provider_features *f)
{
    const struct gateway *g = gateway_of(f);

    return g ? route_kind_name(g->kind) : NULL;
}

void ways_add_gateway(const struct rewriting *r, const struct canary *canary,
                      const struct provider_features *f, struct ways *w)
{
    const struct gateway *g = gateway_of(f);
    struct object_walk m = convert_objects(r, g ? route_kind_name(g->kind) : "", "", NULL);
    struct walk k = {.r = r, .canary = canary, .w = w};

    while (g && !w->too_many && (k.root = objects_next(&m)) != NULL) {
        const struct node *root = k.root->root;
        struct route_view view;

        if (route_kind_of(text_at(root, "apiVersion"), text_at(root, "kind")) != g->kind)
            continue;
        k.first = w->count;
        view = route_view_read(r->arena, g->kind, root);
        g->follow(&k, node_get(root, "spec"), &view);
        ways_end_source(r, w, k.first);
    }
    w->unknown = !leads_to_canary(&k, 0);
}
