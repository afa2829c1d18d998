/* Flattens Services, routes and DestinationRules into lists of settings. */
#include "adapters/router/settings.h"

#include "adapters/base/words.h"
#include "adapters/manifest/labels.h"
#include "adapters/router/auth_metadata.h"
#include "engine/hash.h"

enum { SETTINGS_MAX = 4096, SHOWN_MAX = 20 };

/* clang-format off */
/* The entries of these four tables match the end of a field's path. */
static const char *const defaults[] = {
    "type=ClusterIP", "sessionAffinity=None", "internalTrafficPolicy=Cluster",
    "externalTrafficPolicy=Cluster", "publishNotReadyAddresses=false", "ipFamilyPolicy=SingleStack",
    "allocateLoadBalancerNodePorts=true", "clientIP.timeoutSeconds=10800", "type=Exact", NULL};
static const char *const assigned_by_server[] = {
    "clusterIP", "clusterIPs", "ipFamilies", "nodePort", "healthCheckNodePort", NULL};
static const char *const route_addresses[] = {
    "hostnames", "hosts", "parentRefs.group", "parentRefs.kind", "parentRefs.name",
    "parentRefs.namespace", "parentRefs.sectionName", "matches.path", "match.uri", "match.name",
    "http.name", "conditions.prefix", "matchers.prefix", "weight", "backendRefs.group",
    "backendRefs.kind", "backendRefs.name", "backendRefs.namespace", "destination.host",
    "destination.port", "services.kind", "services.name", "services.namespace", "routeAction", NULL};
static const char *const nothing[] = {NULL};

/* Deploy tools write these for their own use, or to say which application an object belongs to. */
static const char *const tool_keys[] = {"chart", "release", "heritage", NULL};
static const char *const tool_domains[] = {
    "app.kubernetes.io/", "kubectl.kubernetes.io/", "config.kubernetes.io/", "config.k8s.io/",
    "applyset.kubernetes.io/", "helm.sh/", "argocd.argoproj.io/", "fluxcd.io/", "kapp.k14s.io/",
    "skaffold.dev/", "werf.io/", "coalmine.dev/", "flagger.kubernetes.io/", NULL};
/* clang-format on */

/* ---- lists ---- */

void settings_add(struct settings *s, const struct setting *setting)
{
    struct setting *copy = s->count < SETTINGS_MAX ? arena_alloc(s->arena, sizeof *copy) : NULL;

    if (copy == NULL || setting->text == NULL)
        return;
    *copy = *setting;
    copy->next = NULL;
    *(s->last ? &s->last->next : &s->first) = copy;
    s->last = copy;
    s->count++;
}

static void add(struct settings *s, const char *text, struct setting setting)
{
    const uint64_t id = text ? fnv1a_64(FNV1A_64_INIT, text, strlen(text) + 1) : 0;

    setting.id = fnv1a_64_text(id, setting.value);
    setting.text = text;
    settings_add(s, &setting);
}

bool settings_have(const struct settings *s, const struct setting *setting)
{
    const struct setting *one = s->first;

    while (one != NULL && one->id != setting->id)
        one = one->next;
    return one != NULL;
}

struct settings settings_lost(const struct settings *had, const struct settings *has)
{
    struct settings lost = {.arena = had->arena};

    for (const struct setting *one = had->first; one != NULL; one = one->next) {
        if (!settings_have(has, one) && (one->port == NULL || settings_have(has, one->port)))
            settings_add(&lost, one);
    }
    return lost;
}

const char *settings_text(const struct settings *s)
{
    const char *shown[SHOWN_MAX + 1] = {NULL};
    const char *text = "";
    size_t count = 0;

    for (const struct setting *one = s->first; one != NULL && text != NULL; one = one->next) {
        if (is_one_of(one->text, shown))
            continue;
        if (count == SHOWN_MAX)
            return or_no_memory(arena_printf(s->arena, "%s, and more", text));
        text = arena_printf(s->arena, "%s%s%s", text, count > 0 ? ", " : "", one->text);
        shown[count++] = one->text;
    }
    return or_no_memory(text);
}

/* ---- labels and annotations ---- */

static bool is_of_deploy_tool(const char *key)
{
    for (const char *const *domain = tool_domains; *domain != NULL; domain++) {
        const char *at = strstr(key, *domain);

        if (at && (at == key || at[-1] == '.'))
            return true;
    }
    return is_one_of(key, tool_keys) || is_version_label(key);
}

static void add_plugins(struct settings *s, const char *value)
{
    cJSON *plugins = cJSON_CreateArray();

    if (plugins == NULL)
        return;
    kong_plugins_add(plugins, value);
    for (const cJSON *name = plugins->child; name != NULL; name = name->next)
        add(s, arena_printf(s->arena, "Kong plugin %s", name->valuestring),
            (struct setting){SETTING_KONG_PLUGIN, KONG_PLUGINS, .value = ""});
    json_free(plugins);
}

static void add_keys(struct settings *s, enum setting_kind kind, const struct node *map)
{
    const char *noun = kind == SETTING_LABEL ? "label" : "annotation";

    for (size_t i = 0; i < node_member_count(map); i++) {
        const struct member *m = &map->u.map.members[i];
        const char *value = or_default(node_scalar(m->value), "");

        if (strcmp(m->key, KONG_PLUGINS) == 0)
            add_plugins(s, value);
        else if (!is_of_deploy_tool(m->key))
            add(s, arena_printf(s->arena, "%s %s", noun, m->key),
                (struct setting){kind, m->key, .value = value});
    }
}

void settings_of_metadata(struct settings *s, const struct node *root)
{
    add_keys(s, SETTING_ANNOTATION, node_at(root, "metadata", "annotations", NULL));
    add_keys(s, SETTING_LABEL, node_at(root, "metadata", "labels", NULL));
}

/* ---- fields ---- */

struct walk {
    struct settings *out;
    const char *const *skipped_keys;  /* at the top */
    const char *const *skipped_paths; /* at any depth */
    const struct setting *port;
    const char *service;            /* only in a route */
    const struct route_rule *rules; /* likewise */
};

static bool ends_with_one_of(const char *path, const char *const *ends)
{
    for (const char *rest = path; rest != NULL; rest = strchr(rest, '.')) {
        rest += *rest == '.';
        if (is_one_of(rest, ends))
            return true;
    }
    return false;
}

static bool is_foreign_rule(const struct walk *w, const struct node *n)
{
    const struct route_rule *rule = w->rules;

    while (rule != NULL && rule->node != n)
        rule = rule->next;
    for (const struct route_backend *to = rule ? rule->backends : NULL; to; to = to->next) {
        if (starts_with(to->name, w->service) &&
            is_one_of(to->name + strlen(w->service), (const char *const[]){"", "-primary", NULL}))
            return false;
    }
    return rule != NULL;
}

/*
 * Add a field as a setting, unless it is empty or a default. For a route, the setting's text leaves
 * out the value, because a header may hold a token.
 */
static void add_field(const struct walk *w, const char *path, const char *value)
{
    const char *text = arena_printf(w->out->arena, "%s=%.80s", path, value);

    if (text == NULL || *value == '\0' || ends_with_one_of(text, defaults))
        return;
    if (w->port != NULL)
        text = arena_printf(w->out->arena, "%s of %s", text, w->port->text);
    add(w->out, w->service ? path : text,
        (struct setting){SETTING_FIELD, path, value, .port = w->port});
}

static void add_fields(const struct walk *w, const char *path, const struct node *n)
{
    if (n == NULL || path == NULL || w->out->count == SETTINGS_MAX ||
        is_one_of(path, w->skipped_keys) ||
        (ends_with_one_of(path, w->skipped_paths) &&
         !(strcmp(path, "clusterIP") == 0 && node_is(n, "None"))))
        return;
    if (n->kind == NODE_BOOL)
        add_field(w, path, n->u.boolean ? "true" : "false");
    else if (node_scalar(n) != NULL)
        add_field(w, path, n->text);
    for (size_t i = 0; i < node_length(n); i++) {
        /* The operator sets Linkerd's header to the name of the backend. */
        if (!is_foreign_rule(w, node_item(n, i)) &&
            !node_is(node_get(node_item(n, i), "name"), "l5d-dst-override"))
            add_fields(w, path, node_item(n, i));
    }
    for (size_t i = 0; i < node_member_count(n); i++) {
        const struct member *m = &n->u.map.members[i];

        add_fields(w, *path ? arena_printf(w->out->arena, "%s.%.80s", path, m->key) : m->key,
                   m->value);
    }
}

/*
 * Return the fields to skip because the API server has assigned them. An address or a node port is
 * the user's choice only in a manifest.
 */
static const char *const *assigned_fields(const struct node *root)
{
    return node_at(root, "metadata", "uid", NULL) || node_at(root, "spec", "clusterIPs", NULL)
               ? assigned_by_server
               : nothing;
}

void settings_of_spec(struct settings *s, const struct node *root)
{
    static const char *const keys[] = {"ports", "selector", "host", NULL};

    add_fields(&(struct walk){s, keys, .skipped_paths = assigned_fields(root)}, "",
               node_get(root, "spec"));
}

void settings_of_route(struct settings *s, const struct node *root, const char *service)
{
    static const char *const keys[] = {"gateways", NULL};
    const enum route_kind kind =
        route_kind_of(node_text(node_get(root, "apiVersion")), node_text(node_get(root, "kind")));

    if (kind == ROUTE_NONE)
        return;
    settings_of_metadata(s, root);
    add_fields(&(struct walk){s, keys, route_addresses, .service = service,
                              .rules = route_view_read(s->arena, kind, root).rules},
               "", node_get(root, "spec"));
}

/* ---- ports ---- */

/* The number of the port with this name; otherwise `name` itself. */
static const char *port_number(const struct node *containers, const char *name)
{
    for (size_t i = 0; i < node_length(containers); i++) {
        const struct node *ports = node_get(node_item(containers, i), "ports");

        for (size_t k = 0; k < node_length(ports); k++) {
            if (node_is(node_get(node_item(ports, k), "name"), name))
                return or_default(node_scalar(node_get(node_item(ports, k), "containerPort")),
                                  name);
        }
    }
    return name;
}

void settings_of_ports(struct settings *s, const struct node *root, const struct node *pod_spec)
{
    static const char *const keys[] = {"port", "protocol", "targetPort", NULL};
    const struct node *ports = node_at(root, "spec", "ports", NULL);
    struct walk w = {s, keys, .skipped_paths = assigned_fields(root)};

    for (size_t i = 0; i < node_length(ports); i++) {
        const struct node *port = node_item(ports, i);
        const char *number = or_default(node_scalar(node_get(port, "port")), "0");
        const char *protocol = or_default(node_str(node_get(port, "protocol")), "TCP");
        const char *target = or_default(node_scalar(node_get(port, "targetPort")), number);

        add(s,
            strcmp(protocol, "TCP") == 0 ? arena_printf(s->arena, "port %s", number)
                                         : arena_printf(s->arena, "port %s/%s", number, protocol),
            (struct setting){SETTING_PORT, number, .value = ""});
        w.port = s->last;
        add_fields(&w, "", port);
        target = port_number(node_get(pod_spec, "containers"), target);
        if (pod_spec != NULL)
            add_field(&w, "targetPort", port_number(node_get(pod_spec, "initContainers"), target));
    }
}
