/*
 * AWS App Mesh, API v1beta1: three VirtualNodes and two VirtualServices per Canary.
 */
#include "adapters/router/appmesh.h"
#include "adapters/router/found.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* ---- what Flagger knows of the types ---- */

/* SHAPE_OF_ANY: what a Canary never asks for is compared as it stands. */
static const struct field port_mapping_fields[] = {
    {"port", &SHAPE_OF_INT, FIELD_KEEP}, {"protocol", &SHAPE_OF_STRING, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(port_mapping);
static const struct field listener_fields[] = {{"portMapping", &port_mapping_shape, FIELD_KEEP},
                                               {"healthCheck", &SHAPE_OF_ANY, FIELD_POINTER},
                                               END_OF_FIELDS};
SHAPE(listener);
SHAPES(listener);
static const struct field dns_fields[] = {{"hostName", &SHAPE_OF_STRING, FIELD_KEEP},
                                          END_OF_FIELDS};
SHAPE(dns);
static const struct field discovery_fields[] = {
    {"cloudMap", &SHAPE_OF_ANY, FIELD_POINTER}, {"dns", &dns_shape, FIELD_POINTER}, END_OF_FIELDS};
SHAPE(discovery);
static const struct field backend_service_fields[] = {
    {"virtualServiceName", &SHAPE_OF_STRING, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(backend_service);
static const struct field backend_fields[] = {
    {"virtualService", &backend_service_shape, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(backend);
SHAPES(backend);
static const struct field node_fields[] = {{"meshName", &SHAPE_OF_STRING, FIELD_KEEP},
                                           {"listeners", &listeners_shape, FIELD_OMIT},
                                           {"serviceDiscovery", &discovery_shape, FIELD_POINTER},
                                           {"backends", &backends_shape, FIELD_OMIT},
                                           {"logging", &SHAPE_OF_ANY, FIELD_POINTER},
                                           END_OF_FIELDS};
SHAPE(node);

static const struct field router_listener_fields[] = {
    {"portMapping", &port_mapping_shape, FIELD_KEEP}, END_OF_FIELDS};
SHAPE(router_listener);
SHAPES(router_listener);
static const struct field router_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                             {"listeners", &router_listeners_shape, FIELD_OMIT},
                                             END_OF_FIELDS};
SHAPE(router);
static const struct field header_method_fields[] = {
    {"exact", &SHAPE_OF_STRING, FIELD_POINTER},  {"prefix", &SHAPE_OF_STRING, FIELD_POINTER},
    {"range", &SHAPE_OF_ANY, FIELD_POINTER},     {"regex", &SHAPE_OF_STRING, FIELD_POINTER},
    {"suffix", &SHAPE_OF_STRING, FIELD_POINTER}, END_OF_FIELDS};
SHAPE(header_method);
static const struct field header_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                             {"invert", &SHAPE_OF_BOOL, FIELD_POINTER},
                                             {"match", &header_method_shape, FIELD_POINTER},
                                             END_OF_FIELDS};
SHAPE(header);
SHAPES(header);
static const struct field match_fields[] = {{"prefix", &SHAPE_OF_STRING, FIELD_KEEP},
                                            {"method", &SHAPE_OF_STRING, FIELD_POINTER},
                                            {"headers", &headers_shape, FIELD_OMIT},
                                            {"scheme", &SHAPE_OF_STRING, FIELD_POINTER},
                                            END_OF_FIELDS};
SHAPE(match);
static const struct field target_fields[] = {{"virtualNodeName", &SHAPE_OF_STRING, FIELD_KEEP},
                                             {"weight", &SHAPE_OF_INT, FIELD_KEEP},
                                             END_OF_FIELDS};
SHAPE(target);
SHAPES(target);
static const struct field action_fields[] = {{"weightedTargets", &targets_shape, FIELD_KEEP},
                                             END_OF_FIELDS};
SHAPE(action);
static const struct field retry_fields[] = {{"perRetryTimeoutMillis", &SHAPE_OF_INT, FIELD_POINTER},
                                            {"maxRetries", &SHAPE_OF_INT, FIELD_POINTER},
                                            {"httpRetryEvents", &SHAPE_OF_STRINGS, FIELD_OMIT},
                                            {"tcpRetryEvents", &SHAPE_OF_STRINGS, FIELD_OMIT},
                                            END_OF_FIELDS};
SHAPE(retry);
static const struct field http_fields[] = {{"match", &match_shape, FIELD_KEEP},
                                           {"action", &action_shape, FIELD_KEEP},
                                           {"retryPolicy", &retry_shape, FIELD_POINTER},
                                           END_OF_FIELDS};
SHAPE(http);
static const struct field route_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_KEEP},
                                            {"http", &http_shape, FIELD_POINTER},
                                            {"tcp", &SHAPE_OF_ANY, FIELD_POINTER},
                                            {"priority", &SHAPE_OF_INT, FIELD_POINTER},
                                            END_OF_FIELDS};
SHAPE(route);
SHAPES(route);
static const struct field service_fields[] = {{"meshName", &SHAPE_OF_STRING, FIELD_KEEP},
                                              {"virtualRouter", &router_shape, FIELD_POINTER},
                                              {"routes", &routes_shape, FIELD_OMIT},
                                              END_OF_FIELDS};
SHAPE(service);

/* ---- nodes ---- */

static cJSON *make_port_mapping(const struct call *c)
{
    cJSON *mapping =
        build_object("port", build_int(c->port), "protocol", build_str(appmesh_protocol(c)), NULL);

    return build_list(build_object("portMapping", mapping, NULL), NULL);
}

static cJSON *make_backends(const struct call *c)
{
    const cJSON *given = c->service->backends;
    cJSON *list;

    if (json_is_empty(given))
        return NULL;
    list = build_list(NULL);
    for (const cJSON *b = given->child; b != NULL; b = b->next) {
        cJSON *service = build_object("virtualServiceName", build_str(b->valuestring), NULL);

        build_append(list, build_object("virtualService", service, NULL));
    }
    return list;
}

/* `host` is the service whose address the node has. */
static cJSON *make_node(const struct call *c, const char *host)
{
    cJSON *dns = build_object("hostName", build_strf("%s.%s", host, c->ns), NULL);

    return build_object("meshName", build_str(c->service->mesh_name), "listeners",
                        make_port_mapping(c), "serviceDiscovery", build_object("dns", dns, NULL),
                        "backends", make_backends(c), "logging", appmesh_logging(c), NULL);
}

/* ---- services ---- */

static cJSON *make_target(const char *node, int64_t weight)
{
    return build_object("virtualNodeName", build_str(node), "weight", build_int(weight), NULL);
}

static cJSON *make_retry(const struct call *c)
{
    int64_t timeout_ms, attempts;

    if (c->service->retries == NULL)
        return NULL;
    appmesh_retry(c, &timeout_ms, &attempts);
    return build_object("perRetryTimeoutMillis", build_int(timeout_ms), "maxRetries",
                        build_int(attempts), "httpRetryEvents",
                        retry_events(c->service->retries, "gateway-error"), NULL);
}

static void add_policies(const struct call *c, cJSON *http)
{
    build_set(http, "retryPolicy", make_retry(c));
}

static const char *node_name(const cJSON *target)
{
    return json_text(target, "virtualNodeName");
}

static const struct appmesh_api api = {.node = &RESOURCE_APPMESH_V1BETA1_NODE,
                                       .router = &RESOURCE_APPMESH_V1BETA1_SERVICE,
                                       .node_shape = &node_shape,
                                       .router_shape = &service_shape,
                                       .http = "http",
                                       .misses_annotations = true,
                                       .make_target = make_target,
                                       .node_name = node_name,
                                       .add_policies = add_policies};

/* `for_canary`: the service by which the canary is reached directly. */
static cJSON *make_service(const struct call *c, bool for_canary)
{
    const char *router = for_canary ? c->names.canary : c->names.apex;

    return build_object(
        "meshName", build_str(c->service->mesh_name), "virtualRouter",
        build_object("name", build_str(router), "listeners", make_port_mapping(c), NULL), "routes",
        appmesh_routes(c, &api, for_canary), NULL);
}

/* Takes over `spec`. */
static void update_service(struct call *c, const char *name, const cJSON *live, cJSON *spec,
                           bool for_canary)
{
    cJSON *object = appmesh_changed_router(c, &api, live, spec);

    if (object == NULL)
        return;
    build_set(build_child(object, "metadata"), "annotations",
              for_canary ? NULL : appmesh_gateway_annotations(c));
    found_note_alone(c, live, object);
    plan_write(c->plan, WRITE_PUT, &RESOURCE_APPMESH_V1BETA1_SERVICE, name, object,
               "VirtualService %s update error: ", name);
}

static int reconcile_service(struct call *c, const char *service, bool for_canary)
{
    char *name = build_text("%s.%s", service, c->ns);
    cJSON *live = NULL, *spec = make_service(c, for_canary);
    int code = plan_get(c->plan, &RESOURCE_APPMESH_V1BETA1_SERVICE, name, &live);

    plan_prefix(c->plan, "reconcileVirtualService failed: ");
    if (code == -ENOENT) {
        shape_encode(&service_shape, spec);
        plan_write(c->plan, WRITE_POST, &RESOURCE_APPMESH_V1BETA1_SERVICE, name,
                   call_new_object(c, &RESOURCE_APPMESH_V1BETA1_SERVICE, name, NULL,
                                   for_canary ? NULL : appmesh_gateway_annotations(c), spec),
                   "VirtualService %s create error ", name);
        code = 0;
    } else if (code != 0) {
        json_free(spec);
        (void)plan_fail(c->plan, code, "VirtualService %s get query error: %s", name,
                        plan_api_error(c->plan));
    } else {
        update_service(c, name, live, spec, for_canary);
    }
    json_free(live);
    free(name);
    return code;
}

/* ---- the calls ---- */

static int appmesh_reconcile(struct call *c)
{
    int code;

    if (c->service->mesh_name[0] == '\0')
        return plan_fail(c->plan, -EINVAL, "mesh name cannot be empty");
    code = appmesh_reconcile_node(c, &api, c->names.apex, make_node(c, c->names.primary));
    if (code == 0)
        code = appmesh_reconcile_node(c, &api, c->names.primary, make_node(c, c->names.primary));
    if (code == 0)
        code = appmesh_reconcile_node(c, &api, c->names.canary, make_node(c, c->names.canary));
    if (code == 0)
        code = reconcile_service(c, c->names.apex, false);
    if (code == 0)
        code = reconcile_service(c, c->names.canary, true);
    return code;
}

static int appmesh_get(struct call *c, struct routing *ret_routing)
{
    return appmesh_get_weights(c, &api, call_label(c, "%s.%s", c->names.apex, c->ns), ret_routing);
}

static int appmesh_set(struct call *c, const struct routing *routing)
{
    return appmesh_set_weights(c, &api, call_label(c, "%s.%s", c->names.apex, c->ns), routing);
}

static int appmesh_finalize(struct call *c)
{
    char *service = build_text("%s.%s", c->names.apex, c->ns);
    int code = found_give_back(c, &RESOURCE_APPMESH_V1BETA1_NODE, c->names.apex);

    if (code == 0)
        code = found_give_back(c, &RESOURCE_APPMESH_V1BETA1_SERVICE, service);
    free(service);
    return code;
}

const struct router router_appmesh = {"appmesh", appmesh_reconcile, appmesh_get, appmesh_set,
                                      appmesh_finalize, NULL};
