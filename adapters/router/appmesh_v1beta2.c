/*
 * AWS App Mesh, API v1beta2: two VirtualNodes, two VirtualRouters and two VirtualServices per
 * Canary.
 */
#include "adapters/router/appmesh.h"
#include "adapters/router/found.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* ---- what Flagger knows of the types ---- */

/* SHAPE_OF_ANY: what a Canary never asks for is compared as it stands. */
static const struct field duration_fields[] = {
    {"unit", &SHAPE_OF_STRING, FIELD_KEEP}, {"value", &SHAPE_OF_INT, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(duration);
static const struct field http_timeout_fields[] = {{"perRequest", &duration_shape, FIELD_POINTER},
                                                   {"idle", &duration_shape, FIELD_POINTER},
                                                   END_OF_FIELDS};
SHAPE(http_timeout);
static const struct field port_mapping_fields[] = {
    {"port", &SHAPE_OF_INT, FIELD_KEEP}, {"protocol", &SHAPE_OF_STRING, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(port_mapping);
static const struct field listener_fields[] = {{"portMapping", &port_mapping_shape, FIELD_KEEP},
                                               {"healthCheck", &SHAPE_OF_ANY, FIELD_POINTER},
                                               {"outlierDetection", &SHAPE_OF_ANY, FIELD_POINTER},
                                               {"connectionPool", &SHAPE_OF_ANY, FIELD_POINTER},
                                               {"tls", &SHAPE_OF_ANY, FIELD_POINTER},
                                               {"timeout", &SHAPE_OF_ANY, FIELD_POINTER},
                                               END_OF_FIELDS};
SHAPE(listener);
SHAPES(listener);
static const struct shape any_list_shape = {SHAPE_LIST, &SHAPE_OF_ANY, NULL};
static const struct field node_fields[] = {{"awsName", &SHAPE_OF_STRING, FIELD_POINTER},
                                           {"podSelector", &SHAPE_OF_ANY, FIELD_POINTER},
                                           {"listeners", &listeners_shape, FIELD_OMIT},
                                           {"serviceDiscovery", &SHAPE_OF_ANY, FIELD_POINTER},
                                           {"backends", &any_list_shape, FIELD_OMIT},
                                           {"backendDefaults", &SHAPE_OF_ANY, FIELD_POINTER},
                                           {"logging", &SHAPE_OF_ANY, FIELD_POINTER},
                                           {"meshRef", &SHAPE_OF_ANY, FIELD_POINTER},
                                           END_OF_FIELDS};
SHAPE(node);

static const struct field router_listener_fields[] = {
    {"portMapping", &port_mapping_shape, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(router_listener);
SHAPES(router_listener);
static const struct field header_method_fields[] = {
    {"exact", &SHAPE_OF_STRING, FIELD_POINTER},  {"prefix", &SHAPE_OF_STRING, FIELD_POINTER},
    {"range", &SHAPE_OF_ANY, FIELD_POINTER},     {"regex", &SHAPE_OF_STRING, FIELD_POINTER},
    {"suffix", &SHAPE_OF_STRING, FIELD_POINTER}, END_OF_FIELDS};
SHAPE(header_method);
static const struct field header_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                             {"match", &header_method_shape, FIELD_POINTER},
                                             {"invert", &SHAPE_OF_BOOL, FIELD_POINTER},
                                             END_OF_FIELDS};
SHAPE(header);
SHAPES(header);
static const struct field match_fields[] = {{"headers", &headers_shape, FIELD_OMIT},
                                            {"method", &SHAPE_OF_STRING, FIELD_POINTER},
                                            {"prefix", &SHAPE_OF_STRING, FIELD_KEEP},
                                            {"scheme", &SHAPE_OF_STRING, FIELD_POINTER},
                                            END_OF_FIELDS};
SHAPE(match);
static const struct field target_fields[] = {{"virtualNodeRef", &SHAPE_OF_ANY, FIELD_POINTER},
                                             {"virtualNodeARN", &SHAPE_OF_STRING, FIELD_POINTER},
                                             {"weight", &SHAPE_OF_INT, FIELD_KEEP},
                                             END_OF_FIELDS};
SHAPE(target);
SHAPES(target);
static const struct field action_fields[] = {{"weightedTargets", &targets_shape, FIELD_KEEP},
                                             END_OF_FIELDS};
SHAPE(action);
static const struct field retry_fields[] = {{"httpRetryEvents", &SHAPE_OF_STRINGS, FIELD_OMIT},
                                            {"tcpRetryEvents", &SHAPE_OF_STRINGS, FIELD_OMIT},
                                            {"maxRetries", &SHAPE_OF_INT, FIELD_KEEP},
                                            {"perRetryTimeout", &duration_shape, FIELD_KEEP},
                                            END_OF_FIELDS};
SHAPE(retry);
static const struct field http_fields[] = {{"match", &match_shape, FIELD_KEEP},
                                           {"action", &action_shape, FIELD_KEEP},
                                           {"retryPolicy", &retry_shape, FIELD_POINTER},
                                           {"timeout", &http_timeout_shape, FIELD_POINTER},
                                           END_OF_FIELDS};
SHAPE(http);
static const struct field route_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                            {"grpcRoute", &SHAPE_OF_ANY, FIELD_POINTER},
                                            {"httpRoute", &http_shape, FIELD_POINTER},
                                            {"http2Route", &http_shape, FIELD_POINTER},
                                            {"tcpRoute", &SHAPE_OF_ANY, FIELD_POINTER},
                                            {"priority", &SHAPE_OF_INT, FIELD_POINTER},
                                            END_OF_FIELDS};
SHAPE(route);
SHAPES(route);
static const struct field router_fields[] = {{"awsName", &SHAPE_OF_STRING, FIELD_POINTER},
                                             {"listeners", &router_listeners_shape, FIELD_OMIT},
                                             {"routes", &routes_shape, FIELD_OMIT},
                                             {"meshRef", &SHAPE_OF_ANY, FIELD_POINTER},
                                             END_OF_FIELDS};
SHAPE(router);

/* ---- parts ---- */

static int64_t container_port(const struct call *c)
{
    const cJSON *target = c->service->target_port;
    int64_t port;

    return !cJSON_IsString(target) && target != NULL && json_as_int(target, &port) && port > 0
               ? port
               : c->port;
}

static cJSON *make_port_mapping(const struct call *c)
{
    return build_object("port", build_int(container_port(c)), "protocol",
                        build_str(appmesh_protocol(c)), NULL);
}

static cJSON *make_duration(int64_t ms)
{
    return build_object("unit", build_str("ms"), "value", build_int(ms), NULL);
}

/* NULL when spec.service.timeout is no duration. */
static cJSON *make_timeout(const struct call *c)
{
    int64_t ms;

    if (!duration_ms(c->service->timeout, &ms))
        return NULL;
    return build_object("perRequest", make_duration(ms), NULL);
}

/* ---- nodes ---- */

static cJSON *make_backend(const char *name)
{
    cJSON *service;

    if (strncmp(name, "arn:aws", strlen("arn:aws")) == 0)
        service = build_object("virtualServiceARN", build_str(name), NULL);
    else
        service =
            build_object("virtualServiceRef", build_object("name", build_str(name), NULL), NULL);
    return build_object("virtualService", service, NULL);
}

static cJSON *make_backends(const struct call *c)
{
    const cJSON *given = c->service->backends;
    cJSON *list;

    if (json_is_empty(given))
        return NULL;
    list = build_list(NULL);
    for (const cJSON *b = given->child; b != NULL; b = b->next)
        build_append(list, make_backend(b->valuestring));
    return list;
}

/* Label value of the pods behind a node. */
static cJSON *pod_label(const struct call *c, bool is_primary)
{
    const char *value = c->spec->target.name;

    if (deviates(c->options, SELECT_BY_LABEL) && c->options->selector_value != NULL)
        value = c->options->selector_value;
    return build_strf("%s%s", value, is_primary ? "-primary" : "");
}

static cJSON *make_node(const struct call *c, bool is_primary)
{
    const char *label = c->options->selector_label != NULL ? c->options->selector_label : "app";
    const char *service = is_primary ? c->names.primary : c->names.canary;
    cJSON *timeout = make_timeout(c);
    cJSON *listener =
        build_object("portMapping", make_port_mapping(c), "timeout",
                     timeout != NULL ? build_object("http", timeout, NULL) : NULL, NULL);
    cJSON *dns =
        build_object("hostname", build_strf("%s.%s.svc.cluster.local.", service, c->ns), NULL);
    cJSON *labels = build_object(label, pod_label(c, is_primary), NULL);

    return build_object("listeners", build_list(listener, NULL), "serviceDiscovery",
                        build_object("dns", dns, NULL), "podSelector",
                        build_object("matchLabels", labels, NULL), "logging", appmesh_logging(c),
                        "backends", make_backends(c), NULL);
}

/* ---- routers ---- */

static cJSON *make_target(const char *node, int64_t weight)
{
    return build_object("virtualNodeRef", build_object("name", build_str(node), NULL), "weight",
                        build_int(weight), NULL);
}

static cJSON *make_retry(const struct call *c)
{
    int64_t timeout_ms, attempts;

    if (c->service->retries == NULL)
        return NULL;
    appmesh_retry(c, &timeout_ms, &attempts);
    return build_object("httpRetryEvents", retry_events(c->service->retries, "gateway-error"),
                        "maxRetries", build_int(attempts), "perRetryTimeout",
                        make_duration(timeout_ms), NULL);
}

static void add_policies(const struct call *c, cJSON *http)
{
    build_set(http, "retryPolicy", make_retry(c));
    build_set(http, "timeout", make_timeout(c));
}

static const char *node_name(const cJSON *target)
{
    return json_text(json_get(target, "virtualNodeRef"), "name");
}

static const struct appmesh_api api = {.node = &RESOURCE_APPMESH_V1BETA2_NODE,
                                       .router = &RESOURCE_APPMESH_V1BETA2_ROUTER,
                                       .node_shape = &node_shape,
                                       .router_shape = &router_shape,
                                       .http = "httpRoute",
                                       .make_target = make_target,
                                       .node_name = node_name,
                                       .add_policies = add_policies};

static cJSON *make_router(const struct call *c, bool for_canary)
{
    cJSON *listener = build_object("portMapping", make_port_mapping(c), NULL);

    return build_object("listeners", build_list(listener, NULL), "routes",
                        appmesh_routes(c, &api, for_canary), NULL);
}

/* A user's own service may lead to a node, or to a router of another name. Takes over `spec`. */
static void adopt_service(struct call *c, const char *name, const cJSON *live, cJSON *spec)
{
    cJSON *object = build_copy(live);

    build_set(build_child(object, "spec"), "provider", build_copy(json_get(spec, "provider")));
    found_note_alone(c, live, object);
    plan_write(c->plan, WRITE_PUT, &RESOURCE_APPMESH_V1BETA2_SERVICE, name, object,
               "VirtualService %s update error ", name);
    json_free(spec);
}

/* The router, and the service that leads to it: written together, once. Takes over `spec`. */
static int create_router(struct call *c, const char *name, cJSON *spec, bool for_canary)
{
    cJSON *ref =
        build_object("virtualRouterRef", build_object("name", build_str(name), NULL), NULL);
    cJSON *service = build_object("provider", build_object("virtualRouter", ref, NULL), NULL);
    cJSON *live = NULL;
    int code = deviates(c->options, GIVE_BACK)
                   ? plan_get(c->plan, &RESOURCE_APPMESH_V1BETA2_SERVICE, name, &live)
                   : -ENOENT;

    if (code != 0 && code != -ENOENT) {
        json_free(service);
        json_free(spec);
        return plan_fail(c->plan, code, "VirtualService %s get query error: %s", name,
                         plan_api_error(c->plan));
    }
    shape_encode(&router_shape, spec);
    plan_write(c->plan, WRITE_POST, &RESOURCE_APPMESH_V1BETA2_ROUTER, name,
               call_new_object(c, &RESOURCE_APPMESH_V1BETA2_ROUTER, name, NULL, NULL, spec),
               "VirtualRouter %s create error ", name);
    if (live != NULL)
        adopt_service(c, name, live, service);
    else
        plan_write(c->plan, WRITE_POST, &RESOURCE_APPMESH_V1BETA2_SERVICE, name,
                   call_new_object(c, &RESOURCE_APPMESH_V1BETA2_SERVICE, name, NULL,
                                   for_canary ? NULL : appmesh_gateway_annotations(c), service),
                   "VirtualService %s create error ", name);
    json_free(live);
    return 0;
}

/* Takes over `spec`. */
static void update_router(struct call *c, const char *name, const cJSON *live, cJSON *spec)
{
    cJSON *object = appmesh_changed_router(c, &api, live, spec);

    if (object == NULL)
        return;
    found_note_alone(c, live, object);
    plan_write(c->plan, WRITE_PUT, &RESOURCE_APPMESH_V1BETA2_ROUTER, name, object,
               "VirtualRouter %s update error: ", name);
}

static int reconcile_router(struct call *c, bool for_canary)
{
    const char *name = for_canary ? c->names.canary : c->names.apex;
    cJSON *live = NULL, *spec = make_router(c, for_canary);
    int code = plan_get(c->plan, &RESOURCE_APPMESH_V1BETA2_ROUTER, name, &live);

    plan_prefix(c->plan, for_canary ? "reconcileVirtualRouter failed: "
                                    : "reconcileVirtualService failed: ");
    if (code == -ENOENT)
        return create_router(c, name, spec, for_canary);
    if (code != 0) {
        json_free(spec);
        return plan_fail(c->plan, code, "VirtualRouter %s get query error: %s", name,
                         plan_api_error(c->plan));
    }
    update_router(c, name, live, spec);
    json_free(live);
    return 0;
}

/* ---- the calls ---- */

static int check_retry_events(struct call *c)
{
    cJSON *retry = deviates(c->options, NAME_REFUSAL) ? make_retry(c) : NULL;
    const cJSON *events = json_get(retry, "httpRetryEvents");
    int code = 0;

    for (const cJSON *e = events ? events->child : NULL; e && code == 0; e = e->next) {
        const char *name = e->valuestring;

        if (strcmp(name, "server-error") != 0 && strcmp(name, "gateway-error") != 0 &&
            strcmp(name, "client-error") != 0 && strcmp(name, "stream-error") != 0)
            code = plan_fail(c->plan, -EINVAL,
                             "App Mesh cannot retry on '%s'; it takes server-error, "
                             "gateway-error, client-error and stream-error",
                             name);
    }
    json_free(retry);
    return code;
}

static int appmesh_reconcile(struct call *c)
{
    int code = appmesh_reconcile_node(c, &api, c->names.primary, make_node(c, true));

    if (code == 0)
        code = appmesh_reconcile_node(c, &api, c->names.canary, make_node(c, false));
    if (code == 0)
        code = reconcile_router(c, false);
    if (code == 0)
        code = reconcile_router(c, true);
    /* Objects that stand already have been accepted, whatever they say. */
    if (code == 0 && c->plan->count > 0)
        code = check_retry_events(c);
    return code;
}

static int appmesh_get(struct call *c, struct routing *ret_routing)
{
    return appmesh_get_weights(c, &api, c->names.apex, ret_routing);
}

static int appmesh_set(struct call *c, const struct routing *routing)
{
    return appmesh_set_weights(c, &api, c->names.apex, routing);
}

static int appmesh_finalize(struct call *c)
{
    int code = found_give_back(c, &RESOURCE_APPMESH_V1BETA2_ROUTER, c->names.apex);

    return code == 0 ? found_give_back(c, &RESOURCE_APPMESH_V1BETA2_SERVICE, c->names.apex) : code;
}

const struct router router_appmesh_v1beta2 = {"appmesh:v1beta2", appmesh_reconcile, appmesh_get,
                                              appmesh_set, appmesh_finalize, NULL};
