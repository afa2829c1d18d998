/*
 * Gloo Edge: two Upstreams and one RouteTable per Canary, to be delegated to by the user's
 * VirtualService.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/build.h"
#include "adapters/router/given.h"
#include "adapters/router/gloo_upstreams.h"

/* ---- RouteTable ---- */

static const struct field header_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_OMIT},
                                             {"value", &SHAPE_OF_STRING, FIELD_OMIT},
                                             {"regex", &SHAPE_OF_BOOL, FIELD_OMIT},
                                             {"invertMatch", &SHAPE_OF_BOOL, FIELD_OMIT},
                                             END_OF_FIELDS};
static const struct shape header_shape = {SHAPE_STRUCT, NULL, header_fields};
static const struct shape headers_shape = {SHAPE_LIST, &header_shape, NULL};
static const struct field query_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_OMIT},
                                            {"value", &SHAPE_OF_STRING, FIELD_OMIT},
                                            {"regex", &SHAPE_OF_BOOL, FIELD_OMIT},
                                            END_OF_FIELDS};
static const struct shape query_shape = {SHAPE_STRUCT, NULL, query_fields};
static const struct shape queries_shape = {SHAPE_LIST, &query_shape, NULL};
static const struct field matcher_fields[] = {{"headers", &headers_shape, FIELD_OMIT},
                                              {"queryParameters", &queries_shape, FIELD_OMIT},
                                              {"methods", &SHAPE_OF_STRINGS, FIELD_OMIT},
                                              END_OF_FIELDS};
static const struct shape matcher_shape = {SHAPE_STRUCT, NULL, matcher_fields};
static const struct shape matchers_shape = {SHAPE_LIST, &matcher_shape, NULL};
static const struct field ref_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_OMIT},
                                          {"namespace", &SHAPE_OF_STRING, FIELD_OMIT},
                                          END_OF_FIELDS};
static const struct shape ref_shape = {SHAPE_STRUCT, NULL, ref_fields};
static const struct field upstream_ref_fields[] = {{"upstream", &ref_shape, FIELD_KEEP},
                                                   END_OF_FIELDS};
static const struct shape upstream_ref_shape = {SHAPE_STRUCT, NULL, upstream_ref_fields};
static const struct field weighted_fields[] = {{"destination", &upstream_ref_shape, FIELD_KEEP},
                                               {"weight", &SHAPE_OF_INT, FIELD_OMIT},
                                               END_OF_FIELDS};
static const struct shape weighted_shape = {SHAPE_STRUCT, NULL, weighted_fields};
static const struct shape weighteds_shape = {SHAPE_LIST, &weighted_shape, NULL};
static const struct field multi_fields[] = {{"destinations", &weighteds_shape, FIELD_OMIT},
                                            END_OF_FIELDS};
static const struct shape multi_shape = {SHAPE_STRUCT, NULL, multi_fields};
static const struct field action_fields[] = {{"multi", &multi_shape, FIELD_KEEP}, END_OF_FIELDS};
static const struct shape action_shape = {SHAPE_STRUCT, NULL, action_fields};
static const struct field route_fields[] = {{"matchers", &matchers_shape, FIELD_OMIT},
                                            {"routeAction", &action_shape, FIELD_KEEP},
                                            {"inheritablePathMatchers", &SHAPE_OF_BOOL, FIELD_OMIT},
                                            END_OF_FIELDS};
static const struct shape route_shape = {SHAPE_STRUCT, NULL, route_fields};
static const struct shape routes_shape = {SHAPE_LIST, &route_shape, NULL};
static const struct field table_fields[] = {{"routes", &routes_shape, FIELD_OMIT}, END_OF_FIELDS};
static const struct shape table_shape = {SHAPE_STRUCT, NULL, table_fields};

/* `role` is "primary" or "canary". The caller's. */
static char *upstream_name(const struct call *c, const char *role)
{
    return build_text("%s-%s-%supstream-%lld", c->ns, c->names.apex, role, (long long)c->port);
}

static cJSON *make_destination(const struct call *c, const char *role, int64_t weight)
{
    char *name = upstream_name(c, role);
    cJSON *upstream = build_object("name", build_str(name), "namespace", build_str(c->ns), NULL);

    free(name);
    return build_object("destination", build_object("upstream", upstream, NULL), "weight",
                        weight != 0 ? build_int(weight) : NULL, NULL);
}

static cJSON *header_matcher(const cJSON *matcher)
{
    const cJSON *regex = json_get(matcher, "regex");

    return build_object("name", build_str(matcher->string), "value",
                        build_copy(regex != NULL ? regex : json_get(matcher, "exact")), "regex",
                        regex != NULL ? build_bool(true) : NULL, NULL);
}

static void add_matchers(cJSON *headers, cJSON *methods, const cJSON *entry)
{
    size_t count;
    const cJSON **sorted = build_sorted(json_get(entry, "headers"), &count);

    for (size_t i = 0; i < count; i++)
        build_append(headers, header_matcher(sorted[i]));
    if (json_get(entry, "method") != NULL)
        build_append(methods, build_str(json_text(json_get(entry, "method"), "exact")));
    free(sorted);
}

/* One matcher for each entry, of which one has to match; in Flagger one that demands the headers of
 * all entries together. NULL when there is none. */
static cJSON *make_matchers(const struct call *c)
{
    cJSON *matchers = build_list(NULL);
    const cJSON *m = c->match ? c->match->child : NULL;

    while (m != NULL) {
        cJSON *headers = build_list(NULL), *methods = build_list(NULL), *matcher;

        do {
            add_matchers(headers, methods, m);
            m = m->next;
        } while (m != NULL && !deviates(c->options, AB_ALTERNATIVES));
        matcher = build_object("headers", headers, "methods", methods, NULL);
        json_drop_empty(matcher);
        if (matcher->child != NULL)
            build_append(matchers, matcher);
        else
            json_free(matcher);
    }
    if (matchers->child != NULL)
        return matchers;
    json_free(matchers);
    return NULL;
}

/* Takes over `matchers`. */
static cJSON *make_route(const struct call *c, cJSON *matchers, int64_t primary, int64_t canary)
{
    cJSON *destinations = build_list(make_destination(c, "primary", primary),
                                     make_destination(c, "canary", canary), NULL);

    return build_object(
        "matchers", matchers, "routeAction",
        build_object("multi", build_object("destinations", destinations, NULL), NULL),
        "inheritablePathMatchers", build_bool(true), NULL);
}

static cJSON *make_table(const struct call *c, int64_t primary, int64_t canary)
{
    cJSON *matchers = make_matchers(c);
    bool fallback = matchers != NULL && deviates(c->options, AB_FALLBACK);
    cJSON *routes = build_list(make_route(c, matchers, primary, canary), NULL);

    if (fallback)
        build_append(routes, make_route(c, NULL, 100, 0));
    return build_object("routes", routes, NULL);
}

static void strip_table(cJSON *spec)
{
    strip_path(spec, (const char *const[]){"routes", "routeAction", "multi", "destinations",
                                           "weight", NULL});
}

static bool read_table(const struct call *c, const cJSON *spec, struct routing *ret_routing)
{
    const cJSON *first = cJSON_GetArrayItem(json_get(spec, "routes"), 0);
    const cJSON *destinations = json_at(first, "routeAction", "multi", "destinations", NULL);
    char *name = upstream_name(c, "primary");

    *ret_routing = (struct routing){0, 0, false};
    for (const cJSON *d = destinations == NULL ? NULL : destinations->child; d != NULL;
         d = d->next) {
        if (strcmp(json_text(json_at(d, "destination", "upstream", NULL), "name"), name) == 0) {
            ret_routing->primary = json_int(d, "weight", 0);
            ret_routing->canary = 100 - ret_routing->primary;
            break;
        }
    }
    free(name);
    return json_count(destinations) >= 2;
}

static struct simple_route route_of(struct call *c)
{
    return (struct simple_route){
        .resource = &RESOURCE_GLOO_ROUTE_TABLE,
        .name = c->names.apex,
        .shape = &table_shape,
        .label = call_label(c, "RouteTable %s.%s", c->names.apex, c->ns),
        .read_error = "get query error:",
        .sides = "destinations",
        .manages_metadata = true,
        .make = make_table,
        .strip = strip_table,
        .read = read_table,
    };
}

/* ---- Upstreams ---- */

/* Fields of the user's Upstream that a copy takes over. */
static const char *const upstream_copied[] = {
    "labels",
    "sslConfig",
    "circuitBreakers",
    "connectionConfig",
    "loadBalancerConfig",
    "useHttp2",
    "initialStreamWindowSize",
    "initialConnectionWindowSize",
    "httpProxyHostName",
};

/* What an Upstream leads to, and what others say of it; all else are settings. */
static const char *const upstream_own[] = {"ai",
                                           "aws",
                                           "awsEc2",
                                           "azure",
                                           "consul",
                                           "gcp",
                                           "kube",
                                           "pipe",
                                           "static",
                                           "discoveryMetadata",
                                           "namespacedStatuses"};

static bool is_listed(const char *const *list, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(list[i], name) == 0)
            return true;
    }
    return false;
}
#define IS_LISTED(list, name) is_listed(list, sizeof(list) / sizeof((list)[0]), name)

/* The Upstream that spec.upstreamRef names; *ret_config stays NULL when there is no reference. */
static int config_upstream(struct call *c, cJSON **ret_config)
{
    const struct object_ref *ref = &c->spec->upstream;
    const char *ns = ref->ns;
    int code;

    if (!ref->given)
        return 0;
    if (ns[0] == '\0' && deviates(c->options, UPSTREAM_BESIDE_CANARY))
        ns = c->ns;
    code = plan_get_in(c->plan, &RESOURCE_GLOO_UPSTREAM, ns, ref->name, ret_config);
    if (code != 0)
        return plan_fail(c->plan, code, "config upstream %s.%s get query error: %s", ref->name,
                         deviates(c->options, UPSTREAM_BESIDE_CANARY) ? ns : c->ns,
                         plan_api_error(c->plan));
    return 0;
}

/* Go writes no zero values, and a copy goes through Go's types. */
static bool is_zero_value(const cJSON *v)
{
    int64_t number;

    return cJSON_IsFalse(v) || cJSON_IsNull(v) ||
           (cJSON_IsString(v) && v->valuestring[0] == '\0') ||
           (json_as_int(v, &number) && number == 0) ||
           ((cJSON_IsArray(v) || cJSON_IsObject(v)) && v->child == NULL);
}

static bool is_copied(const struct call *c, const cJSON *member)
{
    if (deviates(c->options, ALL_SETTINGS))
        return !cJSON_IsNull(member) && !IS_LISTED(upstream_own, member->string);
    return IS_LISTED(upstream_copied, member->string) && !is_zero_value(member);
}

/* Return the annotations of `live`, which may be NULL, with a record of the copied settings. */
static cJSON *with_record(const struct call *c, const cJSON *live, const cJSON *config)
{
    const cJSON *had = json_at(live, "metadata", "annotations", NULL);
    cJSON *annotations = had ? build_copy(had) : build_object(NULL);
    cJSON *names = build_list(NULL);
    size_t count;
    const cJSON **settings = build_sorted(json_get(config, "spec"), &count);

    for (size_t i = 0; i < count && deviates(c->options, ALL_SETTINGS); i++) {
        if (is_copied(c, settings[i]))
            build_append(names, build_str(settings[i]->string));
    }
    free((void *)settings);
    given_write(annotations, "spec", names);
    return annotations;
}

/*
 * Should the `live` Upstream lose its selector? Gloo uses only those pods of the Service that match
 * it too, so it finds none once the Service selects others. A selector that an earlier version
 * wrote stays until it is outdated or a release runs, because an upgrade changes no route at rest.
 */
static bool drops_selector(const struct call *c, const cJSON *live, const cJSON *service)
{
    const cJSON *selector = json_at(live, "spec", "kube", "selector", NULL);

    return !json_is_empty(selector) &&
           (strcmp(c->phase, "Progressing") == 0 ||
            !json_equal(selector, json_at(service, "spec", "selector", NULL)));
}

/*
 * Without spec.upstreamRef, give the `spec` of a new Upstream the HTTP/2 and TLS settings with
 * which Gloo calls the pods today: those of the other side's Upstream, or else of the user's. They
 * are not recorded, so they stay when the user's Upstream goes.
 */
static void copy_protocol(struct call *c, cJSON *spec, const char *other_role)
{
    char *other_name = upstream_name(c, other_role);
    struct gloo_upstreams all = {0};
    cJSON *other = NULL;
    const cJSON *source;

    if (plan_get(c->plan, &RESOURCE_GLOO_UPSTREAM, other_name, &other) != 0)
        all = gloo_upstreams_find(c->request, NULL);
    source = other ? other : gloo_upstreams_protocol(&all, c->port);
    for (const char *const *setting = gloo_protocol_settings; *setting != NULL; setting++)
        build_set(spec, *setting, build_copy(json_at(source, "spec", *setting, NULL)));
    gloo_upstreams_release(&all);
    json_free(other);
    free(other_name);
}

static cJSON *make_upstream(struct call *c, const cJSON *service, const cJSON *config,
                            const char *role, const char *name)
{
    const cJSON *selector =
        deviates(c->options, ALL_SETTINGS) ? NULL : json_at(service, "spec", "selector", NULL);
    cJSON *spec = build_object(NULL);

    for (const cJSON *m = build_members(json_get(config, "spec")); m != NULL; m = m->next) {
        if (is_copied(c, m))
            build_set(spec, m->string, build_copy(m));
    }
    if (config == NULL && deviates(c->options, ALL_SETTINGS))
        copy_protocol(c, spec, strcmp(role, "primary") == 0 ? "canary" : "primary");
    build_set(
        spec, "kube",
        build_object("serviceName", build_str(json_text(json_get(service, "metadata"), "name")),
                     "serviceNamespace", build_str(c->ns), "servicePort", build_int(c->port),
                     "selector", build_copy(selector), NULL));
    return call_new_object(c, &RESOURCE_GLOO_UPSTREAM, name, NULL, with_record(c, NULL, config),
                           spec);
}

/*
 * Merge `spec` and `annotations` into the Upstream, unless it has changed since `live`. Takes over
 * both; `annotations` may be NULL.
 */
static void patch_upstream(struct call *c, const cJSON *live, const char *name, cJSON *spec,
                           cJSON *annotations)
{
    cJSON *version = build_copy(json_at(live, "metadata", "resourceVersion", NULL));
    cJSON *metadata = build_object("resourceVersion", version, "annotations", annotations, NULL);

    plan_write(c->plan, WRITE_PATCH, &RESOURCE_GLOO_UPSTREAM, name,
               build_object("metadata", metadata, "spec", spec, NULL),
               "upstream %s.%s spec patch error: ", name, c->ns);
}

/* Build the merge patch that turns `had` into `wanted`. The caller frees it. */
static cJSON *replacement(const cJSON *had, const cJSON *wanted)
{
    cJSON *patch = wanted ? build_copy(wanted) : or_abort(cJSON_CreateNull());

    for (const cJSON *m = cJSON_IsObject(wanted) ? build_members(had) : NULL; m; m = m->next)
        build_set(patch, m->string, replacement(m, json_get(wanted, m->string)));
    return patch;
}

/* All settings follow the user's Upstream, not only how the load is balanced. */
static void sync_settings(struct call *c, const cJSON *live, const cJSON *config,
                          const cJSON *service, const char *name)
{
    const cJSON *had = json_at(live, "metadata", "annotations", NULL);
    cJSON *changed = build_object(NULL);
    cJSON *annotations = with_record(c, live, config);

    for (const cJSON *m = build_members(json_get(config, "spec")); m != NULL; m = m->next) {
        const cJSON *now = json_at(live, "spec", m->string, NULL);

        if (is_copied(c, m) && !json_equal(m, now))
            build_set(changed, m->string, replacement(now, m));
    }
    for (const cJSON *m = build_members(json_get(live, "spec")); m != NULL; m = m->next) {
        const bool is_given = strcmp(m->string, "loadBalancerConfig") == 0 && config != NULL
                                  ? deviates(c->options, REMOVE_LOAD_BALANCER)
                                  : given_has_setting(live, m->string);

        if (is_given && json_at(config, "spec", m->string, NULL) == NULL)
            build_set(changed, m->string, cJSON_CreateNull());
    }
    if (drops_selector(c, live, service))
        build_set(changed, "kube", build_object("selector", or_abort(cJSON_CreateNull()), NULL));
    if (!maps_equal(had, annotations))
        patch_upstream(c, live, name, changed, replacement(had, annotations));
    else if (changed->child != NULL)
        patch_upstream(c, live, name, changed, NULL);
    else
        json_free(changed);
    json_free(annotations);
}

static void sync_upstream(struct call *c, const cJSON *live, const cJSON *config, const char *name)
{
    const cJSON *wanted = json_at(config, "spec", "loadBalancerConfig", NULL);
    const cJSON *given = json_at(live, "spec", "loadBalancerConfig", NULL);
    cJSON *value = wanted != NULL ? build_copy(wanted) : NULL;

    if (wanted == NULL && given != NULL && deviates(c->options, REMOVE_LOAD_BALANCER))
        value = cJSON_CreateNull();
    if (config != NULL && (wanted == NULL) != (given == NULL)) {
        /* only one of the two asks for a load balancer: `value` is written as it is */
    } else if (config == NULL || json_equal(wanted, given) || (wanted == NULL && given == NULL)) {
        json_free(value);
        return;
    }
    patch_upstream(c, live, name, build_object("loadBalancerConfig", value, NULL), NULL);
}

static int reconcile_upstream(struct call *c, const char *role, const char *service_name)
{
    char *name = upstream_name(c, role);
    cJSON *service = NULL, *live = NULL, *config = NULL;
    int code = plan_get(c->plan, &RESOURCE_SERVICE, service_name, &service);

    if (code != 0) {
        (void)plan_fail(c->plan, code, "service %s.%s get query error: %s", service_name, c->ns,
                        plan_api_error(c->plan));
        goto out;
    }
    code = plan_get(c->plan, &RESOURCE_GLOO_UPSTREAM, name, &live);
    if (code != 0 && code != -ENOENT) {
        (void)plan_fail(c->plan, code, "upstream %s.%s get query error: %s", name, c->ns,
                        plan_api_error(c->plan));
        goto out;
    }
    code = config_upstream(c, &config);
    if (code != 0)
        goto out;
    if (live == NULL)
        plan_write(c->plan, WRITE_POST, &RESOURCE_GLOO_UPSTREAM, name,
                   make_upstream(c, service, config, role, name),
                   "upstream %s.%s create query error: ", name, c->ns);
    else if (deviates(c->options, ALL_SETTINGS))
        sync_settings(c, live, config, service, name);
    else
        sync_upstream(c, live, config, name);
out:
    json_free(service);
    json_free(live);
    json_free(config);
    free(name);
    return code;
}

/* ---- the calls ---- */

static int gloo_reconcile(struct call *c)
{
    struct simple_route route;
    int code;

    plan_prefix(c->plan, "error creating flagger primary upstream: ");
    code = reconcile_upstream(c, "primary", c->names.primary);
    if (code != 0)
        return code;
    plan_prefix(c->plan, "error creating flagger canary upstream: ");
    code = reconcile_upstream(c, "canary", c->names.canary);
    if (code != 0)
        return code;
    plan_prefix(c->plan, "");
    route = route_of(c);
    return reconcile_simple(c, &route, NULL);
}

const struct router router_gloo = {"gloo", gloo_reconcile, get_simple, set_simple, finalize_simple,
                                   route_of};
