#include "tools/init/objects/routes.h"

#include <openssl/sha.h>

#include "adapters/base/json_build.h"
#include "adapters/router/limits.h"
#include "adapters/yaml/node.h"

/* clang-format off */
static const char *const providers[ROUTE_INGRESS] = {
    [ROUTE_HTTP]    = "gatewayapi:v1",
    [ROUTE_GRPC]    = "gatewayapi:v1",
    [ROUTE_ISTIO]   = "istio",
    [ROUTE_TRAEFIK] = "traefik",
    [ROUTE_CONTOUR] = "contour",
    [ROUTE_APISIX]  = "apisix",
};
/* clang-format on */

static bool leads_to(const struct route *r, const struct route_backend *to,
                     const struct object *service)
{
    return to->kind == BACKEND_SERVICE && text_is(to->name, service->name) &&
           namespaces_fit(*to->ns ? to->ns : r->object->ns, service->ns);
}

/*
 * Can this rule join those already in `r`? A Canary routes one port, with either HTTP rules or TCP
 * rules.
 */
static bool fits(const struct route *r, const struct route_rule *rule, const char *port)
{
    return r->rule_count == 0 || (r->rule_count < ROUTE_RULES_MAX && rule->is_tcp == r->is_tcp &&
                                  (!r->port || text_is(r->port, port)));
}

/* Does this backend have the weight 0? Istio writes the weight beside the destination. */
static bool is_drained(const struct route_rule *rule, const struct route_backend *to)
{
    const struct node *entry = to->node, *item;

    for (size_t i = 0; (item = node_item(node_get(rule->node, "route"), i)) != NULL; i++)
        if (node_get(item, "destination") == to->node)
            entry = item;
    return text_is(node_scalar(node_get(entry, "weight")), "0");
}

const char *route_only_prefix(const struct node *rule)
{
    const struct node *conditions = node_get(rule, "conditions");

    if (node_length(conditions) == 0)
        return "/";
    return node_length(conditions) == 1 ? text_of(node_item(conditions, 0), "prefix") : NULL;
}

/* Is this Contour rule a shorter prefix of the paths of `other`? The Canary replaces one rule. */
static bool is_wider(const struct node *rule, const struct node *other)
{
    const char *prefix = route_only_prefix(rule), *others = route_only_prefix(other);

    return prefix && text_starts(others, prefix) && !text_is(others, prefix);
}

static void meet_rule(struct route *r, const struct route_rule *rule, const struct object *service)
{
    const size_t before = r->rule_count;
    bool leads_elsewhere = false;

    r->shared |= rule->backends == NULL; /* a redirect, for instance */
    for (const struct route_backend *to = rule->backends; to != NULL; to = to->next) {
        if (!leads_to(r, to, service) || !fits(r, rule, to->port)) {
            r->shared = true;
            leads_elsewhere |= !is_drained(rule, to);
            r->has_other_port |= leads_to(r, to, service) && r->port && !text_is(r->port, to->port);
            continue;
        }
        if (r->rule_count == 0) {
            r->backend = to->node;
            r->port = *to->port ? to->port : NULL;
            r->is_tcp = rule->is_tcp;
            r->is_default = rule->is_default;
        }
        if (r->rule_count == before)
            r->rules[r->rule_count++] = rule->node;
        if (r->kind == ROUTE_CONTOUR && is_wider(rule->node, r->rules[0])) {
            r->rules[before] = r->rules[0];
            r->rules[0] = rule->node;
            r->backend = to->node;
        }
    }
    r->splits |= leads_elsewhere && r->rule_count > before;
    r->has_other_rule |= r->rule_count == before;
}

static const char *ingress_provider(const struct object *ingress, const char *class)
{
    const struct node *annotations = node_at(ingress->root, "metadata", "annotations", NULL);

    if (*class)
        return strstr(class, "nginx") ? "nginx" : strstr(class, "skipper") ? "skipper" : NULL;
    for (size_t i = 0; annotations && annotations->kind == NODE_MAP && i < annotations->u.map.count;
         i++)
        if (text_starts(annotations->u.map.members[i].key, "nginx.ingress.kubernetes.io/"))
            return "nginx";
    return NULL;
}

bool route_read(const struct object *o, const struct object *service, struct route *ret_route)
{
    const char *version = text_of(o->root, "apiVersion");
    const enum route_kind kind = version && o->kind ? route_kind_of(version, o->kind) : ROUTE_NONE;
    struct route_view view;
    struct arena *arena;

    if (kind > ROUTE_INGRESS)
        return false;
    arena = arena_new(0);
    view = route_view_read(arena, kind, o->root);
    *ret_route = (struct route){.object = o, .kind = kind, .parents = view.parents};
    for (const struct route_rule *rule = view.rules; rule != NULL; rule = rule->next)
        meet_rule(ret_route, rule, service);
    if (kind != ROUTE_INGRESS)
        ret_route->provider = providers[kind];
    else if (!ret_route->is_default) /* only the paths of an Ingress can be split */
        ret_route->provider = ingress_provider(o, view.ingress_class);
    arena_free(arena);
    return ret_route->rule_count > 0;
}

/* ---- Traefik's names of rules ---- */

enum { RULE_HASH_BYTES = 10 };
#define ANY_RULE "|-%s-[0-9a-f]{20}|_%s_[0-9]+_lb"

/*
 * Append both names of a rule. Traefik calls it ROUTE-HASH, where the hash is the start of the
 * SHA-256 of its `match`, or ROUTE_INDEX_lb with safeNaming.
 */
static void add_rule_name(struct strbuf *out, const struct object *route, const struct node *rule)
{
    const struct node *rules = node_get(route->spec, "routes");
    const char *match = node_text(node_get(rule, "match"));
    unsigned char digest[SHA256_DIGEST_LENGTH];

    SHA256((const unsigned char *)match, strlen(match), digest);
    strbuf_addf(out, "|-%s-", route->name);
    for (size_t i = 0; i < RULE_HASH_BYTES; i++)
        strbuf_addf(out, "%02x", digest[i]);
    for (size_t i = 0; i < node_length(rules); i++)
        if (node_item(rules, i) == rule)
            strbuf_addf(out, "|_%s_%zu_lb", route->name, i);
}

const char *route_traefik_rules(struct arena *arena, const struct route *r, const char *service)
{
    const char *route = r->object && r->kind == ROUTE_TRAEFIK ? r->object->name : NULL, *text;
    struct strbuf out = STRBUF_INIT;

    if (service && !text_is(route, service)) /* the usual name of a route that we were not given */
        strbuf_addf(&out, ANY_RULE, service, service);
    if (route && !r->shared) /* this also finds a rule from before an edit */
        strbuf_addf(&out, ANY_RULE, route, route);
    for (size_t i = 0; route && r->shared && i < r->rule_count; i++)
        add_rule_name(&out, r->object, r->rules[i]);
    text = arena_strdup(arena, strbuf_str(&out));
    strbuf_release(&out);
    return text ? text : "";
}

/* ---- a route as spec.service ---- */

static void copy_member(cJSON *to, const char *key, const struct node *value)
{
    if (value && value->kind != NODE_NULL)
        json_set(to, key, node_to_json(value));
}

static cJSON *condition(const char *form, const char *value)
{
    cJSON *made = cJSON_CreateObject();

    json_set_str(made, form, value ? value : "/");
    return made;
}

static void add_named_conditions(cJSON *entry, const struct node *match, const char *key)
{
    const struct node *item;

    for (size_t i = 0; (item = node_item(node_get(match, key), i)) != NULL; i++) {
        const bool is_regex = text_is(text_of(item, "type"), "RegularExpression");

        if (text_of(item, "name"))
            json_set(json_child_object(entry, key), text_of(item, "name"),
                     condition(is_regex ? "regex" : "exact", text_of(item, "value")));
    }
}

static cJSON *gateway_match(const struct route_match *match)
{
    const char *method = node_str(node_get(match->node, "method"));
    cJSON *entry = cJSON_CreateObject();

    if (*match->path || node_get(match->node, "path"))
        json_set(entry, "uri",
                 condition(path_form_key(match->form), *match->path ? match->path : NULL));
    if (method)
        json_set(entry, "method", condition("exact", method));
    add_named_conditions(entry, match->node, "headers");
    add_named_conditions(entry, match->node, "queryParams");
    return entry;
}

static bool matches_everything(const cJSON *entry)
{
    return cJSON_GetArraySize(entry) == text_is(json_str(json_get(entry, "uri"), "prefix"), "/");
}

/*
 * Set `match` of spec.service to the matches of all rules, unless one of them takes every request.
 * An HTTPRoute keeps several matches even then, because /api/auth wins against the /api of another
 * backend, and / does not. It keeps them only if they fit into one rule.
 */
static void add_matches(cJSON *service, const struct route *r, const struct route_rule *rule,
                        struct route_losses *lost)
{
    cJSON *entries = cJSON_CreateArray();
    bool everything = false;

    for (size_t i = 0; rule != NULL && i < r->rule_count; rule = rule->next) {
        if (rule->node != r->rules[i])
            continue;
        i++;
        for (const struct route_match *m = rule->matches; m != NULL; m = m->next) {
            cJSON *entry =
                r->kind == ROUTE_ISTIO && m->node ? node_to_json(m->node) : gateway_match(m);

            if (r->kind == ROUTE_HTTP && json_is_empty(entry))
                json_set(entry, "uri", condition("prefix", "/"));
            everything = everything || matches_everything(entry);
            cJSON_AddItemToArray(entries, entry);
        }
    }
    lost->has_too_many_matches =
        everything && r->kind == ROUTE_HTTP && json_count(entries) > GATEWAY_MATCHES_MAX;
    if (lost->has_too_many_matches ||
        (everything && (r->kind != ROUTE_HTTP || json_count(entries) == 1)))
        json_free(entries);
    else
        json_set(service, "match", entries);
}

static bool is_one_of(const char *key, const char *const *names)
{
    while (*names && !text_is(key, *names))
        names++;
    return *names != NULL;
}

static void add_extensions(const struct node *rule, struct strbuf *out)
{
    const struct node *filter;

    for (size_t i = 0; (filter = node_item(node_get(rule, "filters"), i)) != NULL; i++) {
        const struct node *ref = node_get(filter, "extensionRef");

        if (ref != NULL)
            strbuf_addf(out, "%s%s/%s/%s", out->len > 0 ? ", " : "",
                        node_text(node_get(ref, "group")), node_text(node_get(ref, "kind")),
                        node_text(node_get(ref, "name")));
    }
}

bool route_filters(const struct route *r, struct strbuf *out)
{
    struct strbuf first = STRBUF_INIT, other = STRBUF_INIT;
    bool agree = true;

    add_extensions(r->rules[0], &first);
    for (size_t i = 1; i < r->rule_count && agree; i++) {
        strbuf_clear(&other);
        add_extensions(r->rules[i], &other);
        agree = text_is(strbuf_str(&first), strbuf_str(&other));
    }
    strbuf_adds(out, agree ? strbuf_str(&first) : "");
    strbuf_release(&first);
    strbuf_release(&other);
    return agree;
}

static bool all_rules_agree(const struct route *r, const struct member *setting)
{
    cJSON *value = node_to_json(setting->value);
    bool agree = true;

    for (size_t i = 0; i < r->rule_count && agree; i++) {
        const struct node *other = node_get(r->rules[i], setting->key);
        cJSON *json = other ? node_to_json(other) : NULL;

        agree = json_equal(value, json);
        json_free(json);
    }
    json_free(value);
    return agree;
}

static bool is_in_earlier_rule(const struct route *r, size_t index, const char *key)
{
    while (index > 0 && node_get(r->rules[index - 1], key) == NULL)
        index--;
    return index > 0;
}

static void add_setting(cJSON *service, const struct route *r, const struct member *m,
                        struct route_losses *lost)
{
    static const char *const as_in_istio[] = {"rewrite", "retries",    "timeout",
                                              "headers", "corsPolicy", NULL};
    const bool is_timeouts = text_is(m->key, "timeouts");
    const bool has_field = r->kind == ROUTE_ISTIO ? is_one_of(m->key, as_in_istio) : is_timeouts;
    struct strbuf *list = has_field ? &lost->differing : &lost->without_field;

    if (!has_field || !all_rules_agree(r, m)) {
        strbuf_addf(list, "%s%s", list->len > 0 ? ", " : "", m->key);
    } else if (is_timeouts) {
        copy_member(service, "timeout", node_get(m->value, "request"));
        copy_member(service, "backendTimeout", node_get(m->value, "backendRequest"));
    } else {
        copy_member(service, m->key, m->value);
    }
}

/*
 * Copy the settings that all rules share to spec.service, if it has a field for them, and name the
 * others in `lost`. A Canary has one set of settings for all its matches.
 */
static void add_settings(cJSON *service, const struct route *r, struct route_losses *lost)
{
    /* `check` names the filters and the names that would be lost. */
    static const char *const read[] = {"name",        "match",   "matches", "route",
                                       "backendRefs", "filters", NULL};

    for (size_t i = 0; i < r->rule_count; i++) {
        for (size_t k = 0; k < r->rules[i]->u.map.count; k++) {
            const struct member *m = &r->rules[i]->u.map.members[k];

            if (!is_one_of(m->key, read) && !is_in_earlier_rule(r, i, m->key))
                add_setting(service, r, m, lost);
        }
    }
}

/*
 * Drop the defaults from the gatewayRefs, and add the old route's namespace where it is needed. The
 * new route stands in the Canary's namespace, which may not be the old route's.
 */
static void complete_parents(cJSON *service, const struct object *route, const char *canary_ns)
{
    cJSON *parent;

    cJSON_ArrayForEach(parent, json_get(service, "gatewayRefs"))
    {
        if (text_is(json_str(parent, "kind"), "Gateway")) { /* defaults of the API server */
            json_remove(parent, "kind");
            json_remove(parent, "group");
        }
        if (cJSON_IsObject(parent) && !json_get(parent, "namespace") &&
            !namespaces_fit(route->ns, canary_ns))
            json_set_str(parent, "namespace", route->ns);
    }
}

/* Add the namespace `ns` to the short names in `gateways` of an Istio route or match. */
static void complete_gateways(struct arena *arena, cJSON *holder, const char *ns)
{
    cJSON *gateways = json_get(holder, "gateways");

    for (int i = 0; cJSON_IsArray(gateways) && i < cJSON_GetArraySize(gateways); i++) {
        const char *name = cJSON_GetStringValue(cJSON_GetArrayItem(gateways, i));

        if (text_starts(name, "./"))
            name += strlen("./");
        if (name && !strpbrk(name, "./") && !text_is(name, "mesh"))
            cJSON_ReplaceItemInArray(gateways, i,
                                     build_str(arena_printf(arena, "%s/%s", ns, name)));
    }
}

cJSON *route_as_service(const struct route *r, const char *canary_ns, struct route_losses *ret_lost)
{
    struct arena *arena = arena_new(0);
    const struct route_view view = route_view_read(arena, r->kind, r->object->root);
    cJSON *service = cJSON_CreateObject();
    struct route_losses lost = {STRBUF_INIT, STRBUF_INIT, false};

    copy_member(service, r->kind == ROUTE_ISTIO ? "gateways" : "gatewayRefs", view.parents);
    complete_parents(service, r->object, canary_ns);
    copy_member(service, "hosts", view.hosts);
    if (r->kind == ROUTE_ISTIO && node_length(view.hosts) == 0)
        json_set_bool(service, "delegation", true);
    add_matches(service, r, view.rules, &lost);
    if (!namespaces_fit(r->object->ns, canary_ns)) {
        complete_gateways(arena, service, r->object->ns);
        for (cJSON *m = cJSON_GetArrayItem(json_get(service, "match"), 0); m; m = m->next)
            complete_gateways(arena, m, r->object->ns);
    }
    add_settings(service, r, &lost);
    if (ret_lost != NULL)
        *ret_lost = lost;
    else
        route_losses_release(&lost);
    arena_free(arena);
    return service;
}

void route_losses_release(struct route_losses *lost)
{
    strbuf_release(&lost->differing);
    strbuf_release(&lost->without_field);
}

void route_add_prefix(cJSON *service, const struct route *r)
{
    struct arena *arena = arena_new(0);
    const struct route_rule *rule = route_view_read(arena, r->kind, r->object->root).rules;

    while (rule != NULL && rule->node != r->rules[0])
        rule = rule->next;
    if (rule && rule->matches->form == PATH_TEXT_PREFIX && strlen(rule->matches->path) > 1)
        json_set(service, "match", build_list(gateway_match(rule->matches), NULL));
    arena_free(arena);
}

/* ---- a rule that will lead to the operator's route ---- */

static void add_name(struct strbuf *list, const char *name)
{
    strbuf_addf(list, "%s%s", list->len > 0 ? ", " : "", name);
}

/* Does this setting of a rule or backend only say what the operator's route does anyway? */
static bool changes_nothing(const struct member *m, const char *scheme)
{
    const char *value = node_scalar(m->value);

    if (text_is(m->key, "scheme") || text_is(m->key, "protocol"))
        return text_is(value, scheme);
    if (text_is(m->key, "strategy"))
        return text_is(value, "RoundRobin") || text_is(value, "wrr");
    return m->value->kind == NODE_NULL ||
           text_is(value, text_is(m->key, "passHostHeader") ? "true" : "false");
}

void route_add_dropped(const struct route *r, const struct route *model, const char *scheme,
                       struct strbuf *out)
{
    static const char *const of_backend[] = {"name", "namespace", "kind", "port", "weight", NULL};
    const struct node *rule = r->rules[0];

    for (size_t i = 0; i < node_member_count(r->backend); i++) {
        const struct member *m = &r->backend->u.map.members[i];

        if (!is_one_of(m->key, of_backend) && !changes_nothing(m, scheme))
            add_name(out, m->key);
    }
    if (r->kind != ROUTE_CONTOUR) /* Traefik's rule stays, but an include replaces Contour's */
        return;
    if (!text_is(route_only_prefix(rule), route_only_prefix(model->rules[0])))
        add_name(out, "conditions");
    if (node_length(node_get(rule, "services")) > 1)
        add_name(out, "other services");
    for (size_t i = 0; i < node_member_count(rule); i++) {
        const struct member *m = &rule->u.map.members[i];

        if (!text_is(m->key, "conditions") && !text_is(m->key, "services") &&
            !changes_nothing(m, scheme))
            add_name(out, m->key);
    }
}
