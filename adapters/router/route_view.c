#include "adapters/router/route_view.h"

#include "adapters/base/resource.h"
#include "adapters/router/traefik_rule.h"
#include "adapters/yaml/node.h"

struct reader {
    struct arena *arena;
    struct route_view view;
    struct route_rule *rule; /* that is being read */
    struct route_rule **next_rule;
    struct route_match **next_match;
    struct route_backend **next_backend;
};

typedef void read_part(struct reader *r, const struct node *part);

static const char *text_at(const struct node *map, const char *key)
{
    const struct node *n = node_get(map, key);

    return n && n->kind != NODE_NULL && n->text ? n->text : "";
}

/* Does `map` have a value under any of `keys`, which end with NULL? Empty values do not count. */
static bool says_any(const struct node *map, const char *const *keys)
{
    for (; *keys != NULL; keys++) {
        const struct node *n = node_get(map, *keys);

        if (node_item(n, 0) || (n && n->kind == NODE_MAP && n->u.map.count > 0) ||
            *text_at(map, *keys))
            return true;
    }
    return false;
}

#define SAYS_ANY(map, ...) says_any(map, (const char *const[]){__VA_ARGS__, NULL})

static void read_each(struct reader *r, const struct node *list, read_part *read)
{
    for (size_t i = 0; node_item(list, i) != NULL; i++)
        read(r, node_item(list, i));
}

/* ---- rules ---- */

static void add_match(struct reader *r, struct route_match match)
{
    struct route_match *kept = arena_alloc(r->arena, sizeof *kept);

    if (kept == NULL || match.path == NULL)
        return;
    *kept = match;
    kept->host = match.host ? match.host : "";
    *r->next_match = kept;
    r->next_match = &kept->next;
}

static void add_backend(struct reader *r, struct route_backend backend)
{
    struct route_backend *kept = arena_alloc(r->arena, sizeof *kept);

    if (kept == NULL || backend.node == NULL || backend.name == NULL || backend.ns == NULL)
        return;
    *kept = backend;
    *r->next_backend = kept;
    r->next_backend = &kept->next;
}

/*
 * Append a rule to the view, and fill it in with `read`. A rule without matches gets one that takes
 * every request.
 */
static void add_rule(struct reader *r, const char *field, const struct node *node, read_part *read)
{
    struct route_rule *rule = arena_alloc(r->arena, sizeof *rule);

    if (rule == NULL)
        return;
    *rule = (struct route_rule){.node = node, .field = field, .hosts = r->view.hosts};
    r->rule = rule;
    r->next_match = &rule->matches;
    r->next_backend = &rule->backends;
    read(r, node);
    if (rule->matches == NULL)
        add_match(r, (struct route_match){.form = PATH_TEXT_PREFIX, .path = ""});
    if (rule->matches == NULL)
        return;
    *r->next_rule = rule;
    r->next_rule = &rule->next;
}

static void add_rules(struct reader *r, const char *field, const struct node *list, read_part *read)
{
    for (size_t i = 0; node_item(list, i) != NULL; i++)
        add_rule(r, field, node_item(list, i), read);
}

const char *path_form_key(enum path_form form)
{
    return form == PATH_EXACT ? "exact" : form == PATH_REGEX ? "regex" : "prefix";
}

/* Read a path of the form {FORM: PATH}, as Istio, Contour and Gloo write it. */
static struct route_match match_of_path(const struct node *matcher)
{
    enum path_form form = PATH_TEXT_PREFIX;

    if (*text_at(matcher, "exact"))
        form = PATH_EXACT;
    else if (*text_at(matcher, "regex"))
        form = PATH_REGEX;
    return (struct route_match){.form = form, .path = text_at(matcher, path_form_key(form))};
}

/*
 * Add a backend of the form {kind, name, namespace, port}, as the Gateway API, Contour and Traefik
 * write it.
 */
static void read_reference(struct reader *r, const struct node *ref)
{
    const char *kind = text_at(ref, "kind");
    struct route_backend backend = {BACKEND_SERVICE, text_at(ref, "name"),
                                    text_at(ref, "namespace"), text_at(ref, "port"), .node = ref};

    if (*kind && strcmp(kind, "Service") != 0)
        backend.kind = strcmp(kind, "TraefikService") == 0 ? BACKEND_ROUTE : BACKEND_OTHER;
    add_backend(r, backend);
}

/* ---- the Gateway API ---- */

static void gateway_match(struct reader *r, const struct node *node)
{
    const struct node *path = node_get(node, "path"), *method = node_get(node, "method");
    const char *service = text_at(method, "service"), *call = text_at(method, "method");
    struct route_match match = {.form = PATH_PREFIX,
                                .path = text_at(path, "value"),
                                .when = SAYS_ANY(node, "headers", "queryParams") ||
                                        (!*service && SAYS_ANY(node, "method")),
                                .node = node};

    if (*service) /* of gRPC */
        match.path = arena_printf(r->arena, "/%s%s%s", service, *call ? "/" : "", call);
    if (node_is(node_get(path, "type"), "Exact") || (*service && *call))
        match.form = PATH_EXACT;
    else if (node_is(node_get(path, "type"), "RegularExpression"))
        match.form = PATH_REGEX;
    add_match(r, match);
}

static void gateway_rule(struct reader *r, const struct node *rule)
{
    read_each(r, node_get(rule, "matches"), gateway_match);
    read_each(r, node_get(rule, "backendRefs"), read_reference);
}

static void read_gateway(struct reader *r, const struct node *spec)
{
    r->view.hosts = node_get(spec, "hostnames");
    r->view.parents = node_get(spec, "parentRefs");
    add_rules(r, ".spec.rules", node_get(spec, "rules"), gateway_rule);
}

/* ---- Istio ---- */

static void istio_match(struct reader *r, const struct node *node)
{
    struct route_match match = match_of_path(node_get(node, "uri"));

    match.node = node;
    match.when = SAYS_ANY(node, "headers", "withoutHeaders", "queryParams", "method", "scheme",
                          "authority", "sourceLabels", "sourceNamespace");
    add_match(r, match);
}

struct route_backend route_view_host(struct arena *arena, const char *host)
{
    const char *dot = strchr(host, '.'), *domain = dot ? strchr(dot + 1, '.') : NULL;
    struct route_backend backend = {BACKEND_SERVICE, host, "", .port = ""};

    if (domain && strncmp(domain, ".svc", strlen(".svc")) != 0) {
        backend.kind = BACKEND_OTHER;
    } else if (dot) {
        backend.name = arena_strndup(arena, host, (size_t)(dot - host));
        backend.ns = arena_strndup(arena, dot + 1, strcspn(dot + 1, "."));
    }
    return backend;
}

static void istio_destination(struct reader *r, const struct node *item)
{
    const struct node *to = node_get(item, "destination");
    struct route_backend backend = route_view_host(r->arena, text_at(to, "host"));

    backend.port = text_at(node_get(to, "port"), "number");
    backend.node = to;
    add_backend(r, backend);
}

static void istio_rule(struct reader *r, const struct node *rule)
{
    read_each(r, node_get(rule, "match"), istio_match);
    read_each(r, node_get(rule, "route"), istio_destination);
}

static void istio_tcp_rule(struct reader *r, const struct node *rule)
{
    r->rule->is_tcp = true;
    istio_rule(r, rule);
}

static void read_istio(struct reader *r, const struct node *spec)
{
    r->view.hosts = node_get(spec, "hosts");
    r->view.parents = node_get(spec, "gateways");
    add_rules(r, ".spec.http", node_get(spec, "http"), istio_rule);
    add_rules(r, ".spec.tcp", node_get(spec, "tcp"), istio_tcp_rule);
}

struct route_match *route_view_matches(struct arena *arena, const struct node *list)
{
    struct route_match *first = NULL;
    struct reader r = {arena, .next_match = &first};

    read_each(&r, list, istio_match);
    if (first == NULL)
        istio_match(&r, NULL);
    return first;
}

/* ---- Contour ---- */

/* Add one match for all conditions of a Contour rule. All must be true, and one may be a path. */
static void contour_conditions(struct reader *r, const struct node *rule)
{
    struct route_match match = match_of_path(NULL);
    const struct node *condition;
    bool when = false;

    for (size_t i = 0; (condition = node_item(node_get(rule, "conditions"), i)) != NULL; i++) {
        if (*match_of_path(condition).path)
            match = match_of_path(condition);
        when |= SAYS_ANY(condition, "header", "queryParameter");
    }
    match.when = when;
    add_match(r, match);
}

static void contour_rule(struct reader *r, const struct node *rule)
{
    contour_conditions(r, rule);
    read_each(r, node_get(rule, "services"), read_reference);
}

static void contour_include(struct reader *r, const struct node *include)
{
    contour_conditions(r, include);
    add_backend(r, (struct route_backend){BACKEND_ROUTE, text_at(include, "name"),
                                          text_at(include, "namespace"), "", .node = include});
}

static void read_contour(struct reader *r, const struct node *spec)
{
    const struct member *host = node_member(node_get(spec, "virtualhost"), "fqdn");
    struct node *hosts = host ? arena_alloc(r->arena, sizeof *hosts) : NULL;
    struct node **items = hosts ? arena_alloc(r->arena, sizeof(struct node *)) : NULL;

    if (items != NULL) {
        *items = host->value;
        *hosts = (struct node){.kind = NODE_LIST, .u.list = {items, 1}};
        r->view.hosts = hosts;
    }
    add_rules(r, ".spec.routes", node_get(spec, "routes"), contour_rule);
    r->next_rule = &r->view.includes;
    add_rules(r, ".spec.includes", node_get(spec, "includes"), contour_include);
}

/* ---- Traefik ---- */

static void traefik_services(struct reader *r, const struct node *holder)
{
    read_each(r, node_get(holder, "services"), read_reference);
}

static void traefik_rule(struct reader *r, const struct node *rule)
{
    struct traefik_terms terms;

    traefik_rule_read(r->arena, text_at(rule, "match"), &terms);
    for (size_t i = 0; i < terms.count; i++)
        add_match(r, terms.items[i]);
    traefik_services(r, rule);
}

static void read_traefik(struct reader *r, const struct node *spec)
{
    add_rules(r, ".spec.routes", node_get(spec, "routes"), traefik_rule);
}

static void read_traefik_service(struct reader *r, const struct node *spec)
{
    add_rule(r, ".spec.weighted", node_get(spec, "weighted"), traefik_services);
}

/* ---- Gloo ---- */

static void gloo_match(struct reader *r, const struct node *node)
{
    struct route_match match = match_of_path(node);

    match.node = node;
    match.when = SAYS_ANY(node, "headers", "queryParameters", "methods");
    add_match(r, match);
}

static void gloo_destination(struct reader *r, const struct node *to)
{
    const struct node *kube = node_get(to, "kube");
    const struct node *ref = kube ? node_get(kube, "ref") : node_get(to, "upstream");

    add_backend(r, (struct route_backend){kube ? BACKEND_SERVICE : BACKEND_UPSTREAM,
                                          text_at(ref, "name"), text_at(ref, "namespace"),
                                          text_at(kube, "port"), .node = to});
}

static void gloo_rule(struct reader *r, const struct node *rule)
{
    const struct node *action = node_get(rule, "routeAction");
    const struct node *several = node_at(action, "multi", "destinations", NULL);

    read_each(r, node_get(rule, "matchers"), gloo_match);
    gloo_destination(r, node_get(action, "single"));
    for (size_t i = 0; node_item(several, i) != NULL; i++)
        gloo_destination(r, node_get(node_item(several, i), "destination"));
}

static void read_gloo(struct reader *r, const struct node *spec)
{
    const struct node *host = node_get(spec, "virtualHost");

    r->view.hosts = node_get(host, "domains");
    add_rules(r, ".spec.virtualHost.routes", node_get(host, "routes"), gloo_rule);
}

static void read_gloo_table(struct reader *r, const struct node *spec)
{
    add_rules(r, ".spec.routes", node_get(spec, "routes"), gloo_rule);
}

/* ---- APISIX ---- */

static void apisix_backend(struct reader *r, const struct node *to)
{
    add_backend(r, (struct route_backend){BACKEND_SERVICE, text_at(to, "serviceName"), "",
                                          text_at(to, "servicePort"), .node = to});
}

/* Read the hosts, paths and backends of an APISIX rule. A star at the end makes a path a prefix. */
static void apisix_rule(struct reader *r, const struct node *rule)
{
    const struct node *match = node_get(rule, "match"), *item;
    const bool when = SAYS_ANY(match, "methods", "exprs", "remoteAddrs", "filter_func");

    r->rule->hosts = node_get(match, "hosts");
    for (size_t i = 0; (item = node_item(node_get(match, "paths"), i)) != NULL; i++) {
        const char *path = node_str(item) ? item->text : "";
        const size_t len = strlen(path);
        const bool is_prefix = len > 1 && path[len - 1] == '*';

        add_match(r, (struct route_match){.form = is_prefix ? PATH_TEXT_PREFIX : PATH_EXACT,
                                          .path = arena_strndup(r->arena, path, len - is_prefix),
                                          .when = when});
    }
    read_each(r, node_get(rule, "backends"), apisix_backend);
}

static void read_apisix(struct reader *r, const struct node *spec)
{
    add_rules(r, ".spec.http", node_get(spec, "http"), apisix_rule);
}

/* ---- OpenShift ---- */

/*
 * Read an OpenShift Route as one rule. A number in targetPort is a port of the pods, so only a name
 * identifies a port of the Service.
 */
static void openshift_rule(struct reader *r, const struct node *spec)
{
    const char *port = node_text(node_at(spec, "port", "targetPort", NULL));
    const struct node *to = node_get(spec, "to");

    if (port[strspn(port, "0123456789")] == '\0')
        port = "";
    add_match(r, (struct route_match){text_at(spec, "host"), PATH_PREFIX,
                                      .path = text_at(spec, "path")});
    for (size_t i = 0; to != NULL; to = node_item(node_get(spec, "alternateBackends"), i++))
        add_backend(
            r, (struct route_backend){BACKEND_SERVICE, text_at(to, "name"), "", port, .node = to});
}

static void read_openshift(struct reader *r, const struct node *spec)
{
    add_rule(r, ".spec", spec, openshift_rule);
}

/* ---- Ingresses ---- */

static void ingress_backend(struct reader *r, const struct node *to)
{
    const struct node *service = node_get(to, "service"), *port = node_get(service, "port");
    const struct node *other = node_get(to, "resource");

    if (service == NULL && other == NULL) /* until v1beta1, it had the fields that APISIX has */
        apisix_backend(r, to);
    else
        add_backend(r, (struct route_backend){
                           service ? BACKEND_SERVICE : BACKEND_OTHER,
                           text_at(service ? service : other, "name"), "",
                           text_at(port, node_get(port, "name") ? "name" : "number"),
                           .node = service ? service : other});
}

static void ingress_path(struct reader *r, const struct node *item)
{
    const struct node *type = node_get(item, "pathType");
    struct route_match match = {.form = PATH_TEXT_PREFIX, .path = text_at(item, "path")};

    if (node_is(type, "Exact"))
        match.form = PATH_EXACT;
    else if (strpbrk(match.path, "*+?()[]{}|^$\\"))
        match.form = PATH_REGEX;
    else if (node_is(type, "Prefix"))
        match.form = PATH_PREFIX;
    add_match(r, match);
    ingress_backend(r, node_get(item, "backend"));
}

/*
 * Read an Ingress's default backend as a rule. It gets each host's requests that no path takes, or
 * all requests if there are no rules.
 */
static void ingress_default(struct reader *r, const struct node *spec)
{
    const struct node *rules = node_get(spec, "rules");

    r->rule->is_default = true;
    r->rule->node = node_get(spec, node_get(spec, "backend") ? "backend" : "defaultBackend");
    for (size_t i = 0; node_item(rules, i) != NULL; i++)
        add_match(
            r, (struct route_match){text_at(node_item(rules, i), "host"), PATH_PREFIX, .path = ""});
    ingress_backend(r, r->rule->node);
}

static void read_ingress(struct reader *r, const struct node *spec)
{
    const struct node *rule;

    for (size_t i = 0; (rule = node_item(node_get(spec, "rules"), i)) != NULL; i++) {
        struct route_rule **first = r->next_rule;

        add_rules(r, ".spec.rules", node_at(rule, "http", "paths", NULL), ingress_path);
        for (struct route_rule *path = *first; path != NULL; path = path->next)
            path->matches->host = text_at(rule, "host");
    }
    if (SAYS_ANY(spec, "defaultBackend", "backend"))
        add_rule(r, ".spec.rules", spec, ingress_default);
}

/* ---- all kinds ---- */

/* clang-format off */
static const struct {
    const char *kind, *group, *former_group;
    read_part *read;
} kinds[ROUTE_NONE] = {
    [ROUTE_HTTP]            = {"HTTPRoute",      "gateway.networking.k8s.io", NULL,                  read_gateway},
    [ROUTE_GRPC]            = {"GRPCRoute",      "gateway.networking.k8s.io", NULL,                  read_gateway},
    [ROUTE_ISTIO]           = {"VirtualService", "networking.istio.io",       NULL,                  read_istio},
    [ROUTE_TRAEFIK]         = {"IngressRoute",   "traefik.io",                "traefik.containo.us", read_traefik},
    [ROUTE_CONTOUR]         = {"HTTPProxy",      "projectcontour.io",         NULL,                  read_contour},
    [ROUTE_APISIX]          = {"ApisixRoute",    "apisix.apache.org",         NULL,                  read_apisix},
    [ROUTE_OPENSHIFT]       = {"Route",          "route.openshift.io",        NULL,                  read_openshift},
    [ROUTE_INGRESS]         = {"Ingress",        "networking.k8s.io",         NULL,                  read_ingress},
    [ROUTE_TRAEFIK_SERVICE] = {"TraefikService", "traefik.io",                NULL,                  read_traefik_service},
    [ROUTE_GLOO]            = {"VirtualService", "gateway.solo.io",           NULL,                  read_gloo},
    [ROUTE_GLOO_TABLE]      = {"RouteTable",     "gateway.solo.io",           NULL,                  read_gloo_table},
};
/* clang-format on */

enum route_kind route_kind_of(const char *api_version, const char *kind)
{
    for (enum route_kind k = 0; k < ROUTE_NONE; k++) {
        if (strcmp(kind, kinds[k].kind) == 0 &&
            (resource_in_group(api_version, kinds[k].group) ||
             (kinds[k].former_group && resource_in_group(api_version, kinds[k].former_group))))
            return k;
    }
    return ROUTE_NONE;
}

const char *route_kind_name(enum route_kind kind)
{
    return kind < ROUTE_NONE ? kinds[kind].kind : "";
}

struct route_view route_view_read(struct arena *arena, enum route_kind kind,
                                  const struct node *root)
{
    const struct node *spec = node_get(root, "spec");
    struct reader r = {arena, .view.ingress_class = text_at(spec, "ingressClassName")};

    if (!*r.view.ingress_class)
        r.view.ingress_class =
            text_at(node_at(root, "metadata", "annotations", NULL), "kubernetes.io/ingress.class");
    r.next_rule = &r.view.rules;
    if (kind < ROUTE_NONE && arena != NULL)
        kinds[kind].read(&r, spec);
    /* NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): only r.next_rule points into r */
    return r.view;
}
