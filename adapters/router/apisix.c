/*
 * APISIX: a second ApisixRoute `<routeRef>-<apex>-canary` with a higher priority than the source.
 * Weights only.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/apisix_upstream.h"

#define PRIORITY_RAISE 10000

static const struct field timeout_fields[] = {{"connect", &SHAPE_OF_DURATION, FIELD_KEEP},
                                              {"send", &SHAPE_OF_DURATION, FIELD_KEEP},
                                              {"read", &SHAPE_OF_DURATION, FIELD_KEEP},
                                              END_OF_FIELDS};
SHAPE(timeout);
static const struct field subject_fields[] = {
    {"scope", &SHAPE_OF_STRING, FIELD_KEEP}, {"name", &SHAPE_OF_STRING, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(subject);
static const struct field expr_fields[] = {{"subject", &subject_shape, FIELD_KEEP},
                                           {"op", &SHAPE_OF_STRING, FIELD_KEEP},
                                           {"set", &SHAPE_OF_STRINGS, FIELD_KEEP},
                                           {"value", &SHAPE_OF_STRING, FIELD_POINTER},
                                           END_OF_FIELDS};
SHAPE(expr);
SHAPES(expr);
static const struct field match_fields[] = {
    {"paths", &SHAPE_OF_STRINGS, FIELD_KEEP}, {"methods", &SHAPE_OF_STRINGS, FIELD_OMIT},
    {"hosts", &SHAPE_OF_STRINGS, FIELD_OMIT}, {"remoteAddrs", &SHAPE_OF_STRINGS, FIELD_OMIT},
    {"exprs", &exprs_shape, FIELD_OMIT},      END_OF_FIELDS};
SHAPE(match);
static const struct field backend_fields[] = {{"serviceName", &SHAPE_OF_STRING, FIELD_KEEP},
                                              {"servicePort", &SHAPE_OF_ANY, FIELD_OMIT},
                                              {"resolveGranularity", &SHAPE_OF_STRING, FIELD_OMIT},
                                              {"weight", &SHAPE_OF_INT, FIELD_POINTER},
                                              {"subset", &SHAPE_OF_STRING, FIELD_OMIT},
                                              END_OF_FIELDS};
SHAPE(backend);
SHAPES(backend);
static const struct field plugin_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                             {"enable", &SHAPE_OF_BOOL, FIELD_KEEP},
                                             {"config", &SHAPE_OF_ANY, FIELD_OMIT},
                                             END_OF_FIELDS};
SHAPE(plugin);
SHAPES(plugin);
static const struct field key_auth_fields[] = {{"header", &SHAPE_OF_STRING, FIELD_OMIT},
                                               END_OF_FIELDS};
SHAPE(key_auth);
static const struct field jwt_auth_fields[] = {{"header", &SHAPE_OF_STRING, FIELD_OMIT},
                                               {"query", &SHAPE_OF_STRING, FIELD_OMIT},
                                               {"cookie", &SHAPE_OF_STRING, FIELD_OMIT},
                                               END_OF_FIELDS};
SHAPE(jwt_auth);
static const struct field authentication_fields[] = {{"enable", &SHAPE_OF_BOOL, FIELD_KEEP},
                                                     {"type", &SHAPE_OF_STRING, FIELD_KEEP},
                                                     {"keyAuth", &key_auth_shape, FIELD_KEEP},
                                                     {"jwtAuth", &jwt_auth_shape, FIELD_KEEP},
                                                     END_OF_FIELDS};
SHAPE(authentication);
static const struct field http_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                           {"priority", &SHAPE_OF_INT, FIELD_OMIT},
                                           {"timeout", &timeout_shape, FIELD_POINTER},
                                           {"match", &match_shape, FIELD_KEEP},
                                           {"backends", &backends_shape, FIELD_OMIT},
                                           {"websocket", &SHAPE_OF_BOOL, FIELD_KEEP},
                                           {"plugin_config_name", &SHAPE_OF_STRING, FIELD_OMIT},
                                           {"plugins", &plugins_shape, FIELD_OMIT},
                                           {"authentication", &authentication_shape, FIELD_POINTER},
                                           END_OF_FIELDS};
SHAPE(http);
SHAPES(http);
static const struct field stream_match_fields[] = {{"ingressPort", &SHAPE_OF_INT, FIELD_KEEP},
                                                   END_OF_FIELDS};
SHAPE(stream_match);
static const struct field stream_backend_fields[] = {
    {"serviceName", &SHAPE_OF_STRING, FIELD_KEEP},
    {"servicePort", &SHAPE_OF_ANY, FIELD_OMIT},
    {"resolveGranularity", &SHAPE_OF_STRING, FIELD_OMIT},
    {"subset", &SHAPE_OF_STRING, FIELD_OMIT},
    END_OF_FIELDS};
SHAPE(stream_backend);
static const struct field stream_fields[] = {
    {"name", &SHAPE_OF_STRING, FIELD_KEEP},     {"protocol", &SHAPE_OF_STRING, FIELD_KEEP},
    {"match", &stream_match_shape, FIELD_KEEP}, {"backend", &stream_backend_shape, FIELD_KEEP},
    {"plugins", &plugins_shape, FIELD_OMIT},    END_OF_FIELDS};
SHAPE(stream);
SHAPES(stream);
static const struct field route_fields[] = {
    {"http", &https_shape, FIELD_OMIT}, {"stream", &streams_shape, FIELD_OMIT}, END_OF_FIELDS};
SHAPE(route);

/*
 * A spec to work on; the caller's. A route that lacks what its source says (a class, a filter, a
 * plugin's Secret) serves others than the source, or nobody: by default nothing is left out.
 */
static cJSON *read_spec(const struct call *c, const cJSON *object)
{
    const cJSON *spec = json_get(object, "spec");

    if (!deviates(c->options, WHOLE_ROUTE))
        return shape_decode(&route_shape, spec);
    return spec != NULL ? build_copy(spec) : build_object(NULL);
}

/* The live object with another spec, which is taken over. */
static cJSON *with_spec(const struct call *c, const cJSON *live, cJSON *spec)
{
    cJSON *object;

    if (!deviates(c->options, WHOLE_ROUTE)) {
        shape_encode(&route_shape, spec);
        return call_with_spec(c, &route_shape, live, spec);
    }
    object = build_copy(live);
    build_set(object, "spec", spec);
    return object;
}

static const char *source_name(const struct call *c)
{
    return c->spec->route.name;
}

static char *canary_name(const struct call *c)
{
    return build_text("%s-%s-canary", source_name(c), c->names.apex);
}

/* The first HTTP route with a backend of that name, or NULL. */
static cJSON *find_route(const cJSON *spec, const char *service)
{
    const cJSON *routes = json_get(spec, "http");

    for (cJSON *route = routes == NULL ? NULL : routes->child; route != NULL; route = route->next) {
        const cJSON *backends = json_get(route, "backends");

        for (const cJSON *b = backends == NULL ? NULL : backends->child; b != NULL; b = b->next) {
            if (strcmp(json_text(b, "serviceName"), service) == 0)
                return route;
        }
    }
    return NULL;
}

static int no_backend(struct call *c, const char *service)
{
    return plan_fail(c->plan, -EINVAL, "Can not find %s backend on apisix route %s.%s ", service,
                     source_name(c), c->ns);
}

static int64_t priority(const cJSON *route)
{
    const int64_t given = json_int(route, "priority", 0);

    return given < INT32_MIN ? INT32_MIN : given > INT32_MAX ? INT32_MAX : given;
}

/* Keep in the list `key` of `match` only what `own` lists too. Returns false if nothing is left. */
static bool narrow(cJSON *match, const cJSON *own, const char *key)
{
    cJSON *list = json_get(match, key), *next;

    if (json_is_empty(list))
        return json_is_empty(json_get(own, key));
    for (cJSON *item = list->child; item != NULL; item = next) {
        const cJSON *same = cJSON_GetArrayItem(json_get(own, key), 0);

        next = item->next;
        while (same != NULL && !json_equal(same, item))
            same = same->next;
        if (same == NULL)
            json_free(cJSON_DetachItemViaPointer(list, item));
    }
    return list->child != NULL;
}

/*
 * Narrow `match` to the hosts, paths and methods of `own`. Returns false if they have none in
 * common. APISIX picks the host and the path first, so priorities count only where those are equal.
 */
static bool narrow_match(cJSON *match, const cJSON *own)
{
    if (match == NULL || !narrow(match, own, "hosts") || !narrow(match, own, "paths"))
        return false;
    if (json_is_empty(json_get(own, "methods")))
        return true;
    if (json_is_empty(json_get(match, "methods")))
        build_set(match, "methods", build_copy(json_get(own, "methods")));
    return narrow(match, own, "methods");
}

/*
 * Append to `routes` a raised copy of `other` if it wins over `own` in the source, and would lose
 * to the copy of `own`. Another Canary raises its route itself.
 */
static void keep_in_front(const struct call *c, cJSON *routes, const cJSON *own, const cJSON *other)
{
    const int64_t lead = priority(other) - priority(own);
    const cJSON *backend = cJSON_GetArrayItem(json_get(other, "backends"), 0);
    cJSON *copy;

    if (lead <= 0 || lead > PRIORITY_RAISE)
        return;
    copy = build_copy(other);
    build_set(copy, "priority", build_int(PRIORITY_RAISE + priority(other)));
    if (narrow_match(json_get(copy, "match"), json_get(own, "match")) &&
        !call_has_other_canary(c, json_text(backend, "serviceName")))
        build_append(routes, copy);
    else
        json_free(copy);
}

/* Give the one backend of `route` to the primary and add the canary beside it. */
static void split_route(const struct call *c, cJSON *route)
{
    cJSON *backends = json_get(route, "backends"), *primary = backends->child;
    const int64_t base = deviates(c->options, WHOLE_ROUTE) ? priority(route) : 0;

    build_set(route, "priority", build_int(PRIORITY_RAISE + base));
    build_set(primary, "serviceName", build_str(c->names.primary));
    build_set(primary, "weight", build_int(100));
    build_append(backends,
                 build_object("serviceName", build_str(c->names.canary), "servicePort",
                              build_copy(json_get(primary, "servicePort")), "resolveGranularity",
                              build_copy(json_get(primary, "resolveGranularity")), "weight",
                              build_int(0), "subset", build_copy(json_get(primary, "subset")),
                              NULL));
}

/* The spec of the canary route, made of the source's. */
static int make_spec(struct call *c, const cJSON *source, cJSON **ret_spec)
{
    const char *ref = source_name(c);
    cJSON *spec = read_spec(c, source), *route, *routes;
    int code = 0;

    route = find_route(spec, c->names.apex);
    if (json_is_empty(json_get(spec, "http")))
        code = plan_fail(c->plan, -EINVAL, "APISIX route %s.%s's spec.http is empty", ref, c->ns);
    else if (route == NULL)
        code = no_backend(c, c->names.apex);
    else if (json_count(json_get(route, "backends")) != 1)
        code = plan_fail(c->plan, -EINVAL,
                         "APISIX route %s.%s's http route %s only one http backend is supported",
                         ref, c->ns, json_text(route, "name"));
    if (code != 0) {
        json_free(spec);
        return code;
    }
    routes = build_list(build_copy(route), NULL);
    split_route(c, routes->child);
    if (deviates(c->options, WHOLE_ROUTE)) {
        for (const cJSON *r = json_get(spec, "http")->child; r != NULL; r = r->next)
            keep_in_front(c, routes, route, r);
    }
    build_set(spec, "http", routes);
    if (deviates(c->options, OMIT_STREAMS))
        json_remove(spec, "stream");
    *ret_spec = spec;
    return 0;
}

static cJSON *comparable(const cJSON *spec)
{
    cJSON *copy = build_copy(spec);

    strip_path(cJSON_GetArrayItem(json_get(copy, "http"), 0),
               (const char *const[]){"backends", "weight", NULL});
    return copy;
}

static void set_weights(const struct call *c, cJSON *route, int64_t primary, int64_t canary)
{
    for (cJSON *b = json_get(route, "backends")->child; b != NULL; b = b->next) {
        if (strcmp(json_text(b, "serviceName"), c->names.primary) == 0)
            build_set(b, "weight", build_int(primary));
        else if (strcmp(json_text(b, "serviceName"), c->names.canary) == 0)
            build_set(b, "weight", build_int(canary));
    }
}

static struct routing read_weights(const struct call *c, const cJSON *route)
{
    const cJSON *backends = json_get(route, "backends");

    for (const cJSON *b = backends == NULL ? NULL : backends->child; b != NULL; b = b->next) {
        if (strcmp(json_text(b, "serviceName"), c->names.primary) == 0) {
            int64_t primary = json_int(b, "weight", 100);

            return (struct routing){primary, 100 - primary, false};
        }
    }
    return (struct routing){0, 0, false};
}

static void carry_weights(const struct call *c, const cJSON *live_spec, cJSON *spec)
{
    cJSON *route = find_route(live_spec, c->names.primary);
    struct routing r;

    if (route == NULL || !deviates(c->options, KEEP_WEIGHTS))
        return;
    r = read_weights(c, route);
    set_weights(c, json_get(spec, "http")->child, r.primary, r.canary);
}

static bool holds_whole_number(const cJSON *v)
{
    if (cJSON_IsNumber(v))
        return v->valuedouble >= -9e18 && v->valuedouble <= 9e18 &&
               v->valuedouble == (double)(int64_t)v->valuedouble;
    for (const cJSON *item = v == NULL ? NULL : v->child; item != NULL; item = item->next) {
        if (holds_whole_number(item))
            return true;
    }
    return false;
}

/* Flagger reads a plugin's whole numbers as integers and compares them with a copy in which they
 * are floats. */
static bool seems_to_drift(const struct call *c, const cJSON *spec)
{
    static const char *const lists[] = {"http", "stream"};

    for (size_t i = 0; !deviates(c->options, COMPARE_NUMBERS) && i < 2; i++) {
        const cJSON *routes = json_get(spec, lists[i]);

        for (const cJSON *r = routes == NULL ? NULL : routes->child; r != NULL; r = r->next) {
            const cJSON *plugins = json_get(r, "plugins");

            for (const cJSON *p = plugins == NULL ? NULL : plugins->child; p != NULL; p = p->next) {
                if (holds_whole_number(json_get(p, "config")))
                    return true;
            }
        }
    }
    return false;
}

/* Takes over `spec`. */
static int write_canary(struct call *c, const cJSON *source, const char *name, cJSON *spec)
{
    const cJSON *metadata = json_get(source, "metadata");
    cJSON *live = NULL, *live_spec;
    int code = plan_get(c->plan, &RESOURCE_APISIX_ROUTE, name, &live);

    if (code == -ENOENT) {
        if (!deviates(c->options, WHOLE_ROUTE))
            shape_encode(&route_shape, spec);
        plan_write(c->plan, WRITE_POST, &RESOURCE_APISIX_ROUTE, name,
                   call_new_object(c, &RESOURCE_APISIX_ROUTE, name,
                                   build_copy(json_get(metadata, "labels")),
                                   build_copy(json_get(metadata, "annotations")), spec),
                   "APISIX route %s.%s create error: ", name, c->ns);
        return 0;
    }
    if (code != 0) {
        json_free(spec);
        return plan_fail(c->plan, code, "APISIX route %s.%s query error: %s", name, c->ns,
                         plan_api_error(c->plan));
    }
    live_spec = read_spec(c, live);
    if (specs_differ_strictly(c, comparable(live_spec), comparable(spec)) ||
        seems_to_drift(c, live_spec)) {
        carry_weights(c, live_spec, spec);
        plan_write(c->plan, WRITE_PUT, &RESOURCE_APISIX_ROUTE, name, with_spec(c, live, spec),
                   "APISIX route %s.%s update error: ", name, c->ns);
    } else {
        json_free(spec);
    }
    json_free(live_spec);
    json_free(live);
    return 0;
}

static int apisix_reconcile(struct call *c)
{
    const char *ref = source_name(c);
    cJSON *source = NULL, *spec = NULL;
    int code;

    if (ref[0] == '\0')
        return plan_fail(c->plan, -EINVAL, "apisix route selector is empty");
    code = plan_get(c->plan, &RESOURCE_APISIX_ROUTE, ref, &source);
    if (code != 0)
        return plan_fail(c->plan, code, "APISIX route %s.%s get query error: %s", ref, c->ns,
                         plan_api_error(c->plan));
    code = make_spec(c, source, &spec);
    if (code == 0 && deviates(c->options, COPY_UPSTREAM) &&
        (code = apisix_upstreams_reconcile(c)) != 0)
        json_free(spec);
    if (code == 0) {
        char *name = canary_name(c);

        code = write_canary(c, source, name, spec);
        free(name);
    }
    json_free(source);
    return code;
}

static int read_canary(struct call *c, const char *name, cJSON **ret_live)
{
    int code = plan_get(c->plan, &RESOURCE_APISIX_ROUTE, name, ret_live);

    return code == 0 ? 0
                     : plan_fail(c->plan, code, "apisix route %s.%s query error: %s", name, c->ns,
                                 plan_api_error(c->plan));
}

static int apisix_get(struct call *c, struct routing *ret_routing)
{
    char *name = canary_name(c);
    cJSON *live = NULL, *spec, *route;
    int code = read_canary(c, name, &live);

    if (code == 0) {
        spec = read_spec(c, live);
        route = find_route(spec, c->names.primary);
        if (route == NULL)
            code = no_backend(c, c->names.primary);
        else
            *ret_routing = read_weights(c, route);
        json_free(spec);
    }
    json_free(live);
    free(name);
    return code;
}

static int set_live(struct call *c, const char *name, const cJSON *live,
                    const struct routing *routing)
{
    cJSON *spec = read_spec(c, live);
    cJSON *route = find_route(spec, c->names.primary);

    if (route == NULL) {
        json_free(spec);
        return no_backend(c, c->names.primary);
    }
    set_weights(c, route, routing->primary, routing->canary);
    plan_write(c->plan, WRITE_PUT, &RESOURCE_APISIX_ROUTE, name, with_spec(c, live, spec),
               "apisix route %s.%s update error: ", c->names.apex, c->ns);
    return 0;
}

static int apisix_set(struct call *c, const struct routing *routing)
{
    char *name;
    cJSON *live = NULL;
    int code;

    if (routing->primary == 0 && routing->canary == 0)
        return plan_fail(c->plan, -EINVAL, "RoutingRule %s.%s update failed: no valid weights",
                         c->names.apex, c->ns);
    name = canary_name(c);
    code = read_canary(c, name, &live);
    if (code == 0)
        code = set_live(c, name, live, routing);
    json_free(live);
    free(name);
    return code;
}

const struct router router_apisix = {"apisix", apisix_reconcile, apisix_get, apisix_set,
                                     router_does_nothing, NULL};
