/* What both versions of App Mesh's API have in common. */
#include "adapters/router/appmesh.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/found.h"

#define RETRY_TIMEOUT_MS 250

const char *appmesh_protocol(const struct call *c)
{
    return strstr(c->service->port_name, "grpc") != NULL ? "grpc" : "http";
}

cJSON *appmesh_logging(const struct call *c)
{
    const cJSON *annotations = json_at(c->request->object, "metadata", "annotations", NULL);
    cJSON *file;

    if (strcmp(json_text(annotations, "appmesh.flagger.app/accesslog"), "enabled") != 0)
        return NULL;
    file = build_object("path", build_str("/dev/stdout"), NULL);
    return build_object("accessLog", build_object("file", file, NULL), NULL);
}

/* The hosts, each followed by a comma: App Mesh's controller wants it so. */
static cJSON *domain_list(const cJSON *hosts)
{
    struct strbuf b = STRBUF_INIT;
    cJSON *text;

    for (const cJSON *h = hosts->child; h != NULL; h = h->next)
        strbuf_addf(&b, "%s,", h->valuestring);
    text = build_str(strbuf_str(&b));
    strbuf_release(&b);
    return text;
}

cJSON *appmesh_gateway_annotations(const struct call *c)
{
    const cJSON *hosts = c->service->hosts;
    int64_t attempts = json_int(c->service->retries, "attempts", 0);

    if (json_is_empty(hosts))
        return NULL;
    return build_object("gateway.appmesh.k8s.aws/expose", build_str("true"),
                        "gateway.appmesh.k8s.aws/domain", domain_list(hosts),
                        "gateway.appmesh.k8s.aws/timeout", build_given(c->service->timeout),
                        "gateway.appmesh.k8s.aws/retries",
                        attempts > 0 ? build_strf("%lld", (long long)attempts) : NULL, NULL);
}

/* Every header of every entry of analysis.match; NULL when there is none. */
static cJSON *make_headers(const struct call *c)
{
    cJSON *list = build_list(NULL);

    for (const cJSON *m = c->match == NULL ? NULL : c->match->child; m != NULL; m = m->next) {
        size_t count;
        const cJSON **headers = build_sorted(json_get(m, "headers"), &count);

        for (size_t i = 0; i < count; i++)
            build_append(list, build_object("name", build_str(headers[i]->string), "match",
                                            build_copy(headers[i]), NULL));
        free(headers);
    }
    if (list->child != NULL)
        return list;
    json_free(list);
    return NULL;
}

void appmesh_retry(const struct call *c, int64_t *ret_timeout_ms, int64_t *ret_attempts)
{
    const cJSON *retries = c->service->retries;
    int64_t attempts = json_int(retries, "attempts", 0);

    if (!duration_ms(json_text(retries, "perTryTimeout"), ret_timeout_ms))
        *ret_timeout_ms = RETRY_TIMEOUT_MS;
    *ret_attempts = attempts > 0 ? attempts : 1;
}

/* App Mesh's controller fills these in with v1beta2. They are not compared, and are kept. */
static const char *const controller_owned[] = {"awsName", "meshRef"};

static cJSON *without_owned(cJSON *spec)
{
    for (size_t i = 0; i < sizeof(controller_owned) / sizeof(controller_owned[0]); i++)
        json_remove(spec, controller_owned[i]);
    return spec;
}

static void keep_owned(cJSON *spec, const cJSON *live_spec)
{
    for (size_t i = 0; i < sizeof(controller_owned) / sizeof(controller_owned[0]); i++)
        build_set(spec, controller_owned[i], build_copy(json_get(live_spec, controller_owned[i])));
}

/* ---- nodes ---- */

/* Takes over `spec`. */
static void update_node(struct call *c, const struct appmesh_api *api, const char *name,
                        const cJSON *live, cJSON *spec)
{
    cJSON *labels = call_labels(c), *annotations = call_annotations(c);
    cJSON *live_spec = shape_decode(api->node_shape, json_get(live, "spec"));
    const bool misses = api->misses_annotations && !deviates(c->options, COMPARE_ANNOTATIONS);

    marks_keep(c, live, labels, annotations);
    if (specs_differ_strictly(c, build_copy(spec), without_owned(build_copy(live_spec))) ||
        metadata_differs(live, labels, misses ? labels : annotations)) {
        cJSON *object;

        keep_owned(spec, live_spec);
        shape_encode(api->node_shape, spec);
        object = call_with_spec(c, api->node_shape, live, spec);
        found_note(c, live, build_copy(json_get(live, "spec")), true, annotations);
        object_set_metadata(object, labels, annotations);
        plan_write(c->plan, WRITE_PUT, api->node, name, object, "VirtualNode %s update error ",
                   name);
    } else {
        json_free(spec);
        json_free(labels);
        json_free(annotations);
    }
    json_free(live_spec);
}

int appmesh_reconcile_node(struct call *c, const struct appmesh_api *api, const char *name,
                           cJSON *spec)
{
    cJSON *live = NULL;
    int code = plan_get(c->plan, api->node, name, &live);

    plan_prefix(c->plan, "reconcileVirtualNode failed: ");
    if (code == -ENOENT) {
        shape_encode(api->node_shape, spec);
        plan_write(c->plan, WRITE_POST, api->node, name,
                   call_new_object(c, api->node, name, call_labels(c), call_annotations(c), spec),
                   "VirtualNode %s.%s create error ", name, c->ns);
        return 0;
    }
    if (code != 0) {
        json_free(spec);
        return plan_fail(c->plan, code, "VirtualNode %s get query error %s", name,
                         plan_api_error(c->plan));
    }
    update_node(c, api, name, live, spec);
    json_free(live);
    return 0;
}

/* ---- routes ---- */

static cJSON *make_action(const struct call *c, const struct appmesh_api *api, int64_t primary,
                          int64_t canary)
{
    return build_object("weightedTargets",
                        build_list(api->make_target(c->names.canary, canary),
                                   api->make_target(c->names.primary, primary), NULL),
                        NULL);
}

/* Takes over headers and action. */
static cJSON *make_http(const struct call *c, const struct appmesh_api *api, cJSON *headers,
                        cJSON *action)
{
    cJSON *match =
        build_object("prefix", build_str(call_first_prefix(c)), "headers", headers, NULL);
    cJSON *http = build_object("match", match, "action", action, NULL);

    api->add_policies(c, http);
    return http;
}

static cJSON *make_ab_routes(const struct call *c, const struct appmesh_api *api)
{
    cJSON *rest = build_object("weightedTargets",
                               build_list(api->make_target(c->names.primary, 100), NULL), NULL);

    return build_list(build_object("name", build_strf("%s-a", c->names.apex), api->http,
                                   make_http(c, api, make_headers(c), make_action(c, api, 100, 0)),
                                   "priority", build_int(10), NULL),
                      build_object("name", build_strf("%s-b", c->names.apex), api->http,
                                   make_http(c, api, NULL, rest), "priority", build_int(20), NULL),
                      NULL);
}

cJSON *appmesh_routes(const struct call *c, const struct appmesh_api *api, bool for_canary)
{
    const int64_t canary = for_canary ? 100 : 0;

    if (c->match != NULL && !for_canary)
        return make_ab_routes(c, api);
    return build_list(
        build_object("name", build_str(for_canary ? c->names.canary : c->names.apex), api->http,
                     make_http(c, api, NULL, make_action(c, api, 100 - canary, canary)), NULL),
        NULL);
}

/* The first route has the weights. */
static cJSON *first_http(const struct appmesh_api *api, const cJSON *spec)
{
    return json_get(cJSON_GetArrayItem(json_get(spec, "routes"), 0), api->http);
}

/* A copy in which the weighted targets are there but empty. */
static cJSON *comparable(const struct appmesh_api *api, const cJSON *spec)
{
    cJSON *copy = without_owned(build_copy(spec)), *routes = json_get(copy, "routes");

    for (cJSON *r = routes == NULL ? NULL : routes->child; r != NULL; r = r->next) {
        cJSON *action = json_at(r, api->http, "action", NULL);

        if (json_get(action, "weightedTargets") != NULL)
            build_set(action, "weightedTargets", build_list(NULL));
    }
    return copy;
}

/* Do the targets lead to this Canary's two nodes? The weights of a user's own are not kept. */
static bool is_split(const struct call *c, const struct appmesh_api *api, const cJSON *targets)
{
    int own = 0;

    if (!deviates(c->options, GIVE_BACK))
        return true;
    for (const cJSON *t = targets ? targets->child : NULL; t; t = t->next)
        own += strcmp(api->node_name(t), c->names.canary) == 0 ||
               strcmp(api->node_name(t), c->names.primary) == 0;
    return own == 2 && json_count(targets) == 2;
}

cJSON *appmesh_changed_router(const struct call *c, const struct appmesh_api *api,
                              const cJSON *live, cJSON *spec)
{
    cJSON *live_spec = shape_decode(api->router_shape, json_get(live, "spec")), *object = NULL;
    const cJSON *action = json_get(first_http(api, live_spec), "action");
    const bool splits = is_split(c, api, json_get(action, "weightedTargets"));

    if (!splits || specs_differ_strictly(c, comparable(api, spec), comparable(api, live_spec))) {
        if (splits)
            build_set(first_http(api, spec), "action", build_copy(action));
        keep_owned(spec, live_spec);
        shape_encode(api->router_shape, spec);
        object = call_with_spec(c, api->router_shape, live, spec);
    } else {
        json_free(spec);
    }
    json_free(live_spec);
    return object;
}

/* ---- weights ---- */

static int read_router(struct call *c, const struct appmesh_api *api, const char *name,
                       cJSON **ret_live)
{
    int code = plan_get(c->plan, api->router, name, ret_live);

    return code == 0 ? 0
                     : plan_fail(c->plan, code, "%s %s get query error: %s", api->router->kind,
                                 name, plan_api_error(c->plan));
}

int appmesh_get_weights(struct call *c, const struct appmesh_api *api, const char *name,
                        struct routing *ret_routing)
{
    struct routing r = {0, 0, false};
    cJSON *live = NULL;
    const cJSON *targets;
    int code = read_router(c, api, name, &live);

    if (code != 0)
        return code;
    targets = json_at(first_http(api, json_get(live, "spec")), "action", "weightedTargets", NULL);
    if (json_count(targets) != 2) {
        json_free(live);
        return plan_fail(c->plan, -ENODATA, "%s routes %s not found", api->router->kind, name);
    }
    for (const cJSON *t = targets->child; t != NULL; t = t->next) {
        if (strcmp(api->node_name(t), c->names.canary) == 0)
            r.canary = json_int(t, "weight", 0);
        if (strcmp(api->node_name(t), c->names.primary) == 0)
            r.primary = json_int(t, "weight", 0);
    }
    json_free(live);
    if (r.primary == 0 && r.canary == 0)
        return plan_fail(c->plan, -ENODATA,
                         "%s %s does not contain routes for %s-primary and %s-canary",
                         api->router->kind, name, c->names.apex, c->names.apex);
    *ret_routing = r;
    return 0;
}

int appmesh_set_weights(struct call *c, const struct appmesh_api *api, const char *name,
                        const struct routing *routing)
{
    cJSON *live = NULL, *spec, *http;
    int code = read_router(c, api, name, &live);

    if (code != 0)
        return code;
    spec = shape_decode(api->router_shape, json_get(live, "spec"));
    http = first_http(api, spec);
    if (http == NULL) {
        json_free(spec);
        json_free(live);
        return plan_fail(c->plan, -ENODATA, "%s routes %s not found", api->router->kind, name);
    }
    build_set(http, "action", make_action(c, api, routing->primary, routing->canary));
    shape_encode(api->router_shape, spec);
    plan_write(c->plan, WRITE_PUT, api->router, name,
               call_with_spec(c, api->router_shape, live, spec), "%s %s update error: ",
               api->router->kind, name);
    json_free(live);
    return 0;
}
