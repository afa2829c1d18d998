/*
 * Kuma as Flagger 1.44 splits traffic in it: one TrafficRoute per Canary. Weights only. The object
 * belongs to no namespace, has no owner and outlives the Canary. kuma_mesh.c has what replaces it.
 */
#include <errno.h>
#include <string.h>

#include "adapters/router/kuma.h"

#define SERVICE_TAG "kuma.io/service"

static const struct field selector_fields[] = {{"match", &SHAPE_OF_STRING_MAP, FIELD_OMIT},
                                               END_OF_FIELDS};
static const struct shape selector_shape = {SHAPE_STRUCT, NULL, selector_fields};
static const struct shape selectors_shape = {SHAPE_LIST, &selector_shape, NULL};
static const struct field split_fields[] = {{"weight", &SHAPE_OF_INT, FIELD_KEEP},
                                            {"destination", &SHAPE_OF_STRING_MAP, FIELD_OMIT},
                                            END_OF_FIELDS};
static const struct shape split_shape = {SHAPE_STRUCT, NULL, split_fields};
static const struct shape splits_shape = {SHAPE_LIST, &split_shape, NULL};
static const struct field conf_fields[] = {{"split", &splits_shape, FIELD_OMIT}, END_OF_FIELDS};
static const struct shape conf_shape = {SHAPE_STRUCT, NULL, conf_fields};
static const struct field spec_fields[] = {{"sources", &selectors_shape, FIELD_OMIT},
                                           {"destinations", &selectors_shape, FIELD_OMIT},
                                           {"conf", &conf_shape, FIELD_POINTER},
                                           END_OF_FIELDS};
static const struct shape spec_shape = {SHAPE_STRUCT, NULL, spec_fields};

cJSON *kuma_service(const struct call *c, const char *service)
{
    return build_strf("%s_%s_svc_%lld", service, c->ns, (long long)c->port);
}

static cJSON *service_tag(const struct call *c, const char *service)
{
    return build_object(SERVICE_TAG, kuma_service(c, service), NULL);
}

static cJSON *make_conf(const struct call *c, int64_t primary, int64_t canary)
{
    return build_object("split",
                        build_list(build_object("weight", build_int(primary), "destination",
                                                service_tag(c, c->names.primary), NULL),
                                   build_object("weight", build_int(canary), "destination",
                                                service_tag(c, c->names.canary), NULL),
                                   NULL),
                        NULL);
}

static cJSON *make_spec(const struct call *c, int64_t primary, int64_t canary)
{
    cJSON *everybody = build_object("match", build_object(SERVICE_TAG, build_str("*"), NULL), NULL);
    cJSON *apex = build_object("match", service_tag(c, c->names.apex), NULL);

    return build_object("sources", build_list(everybody, NULL), "destinations",
                        build_list(apex, NULL), "conf", make_conf(c, primary, canary), NULL);
}

static void strip_spec(cJSON *spec)
{
    strip_path(spec, (const char *const[]){"conf", "split", "weight", NULL});
}

static bool read_spec(const struct call *c, const cJSON *spec, struct routing *ret_routing)
{
    const cJSON *splits = json_at(spec, "conf", "split", NULL);
    size_t len = strlen(c->names.primary);
    struct routing r = {0, 0, false};

    for (const cJSON *s = splits == NULL ? NULL : splits->child; s != NULL; s = s->next) {
        const char *tag = json_text(json_get(s, "destination"), SERVICE_TAG);

        if (strcspn(tag, "_") == len && strncmp(tag, c->names.primary, len) == 0) {
            r.primary = json_int(s, "weight", 0);
            r.canary = 100 - r.primary;
        }
    }
    *ret_routing = r;
    return r.primary != 0 || r.canary != 0;
}

static struct simple_route route_of(struct call *c)
{
    return (struct simple_route){
        .resource = &RESOURCE_KUMA_TRAFFIC_ROUTE,
        .name = c->names.apex,
        .shape = &spec_shape,
        .label = call_label(c, "TrafficRoute %s", c->names.apex),
        .read_error = "get query error",
        .manages_metadata = true,
        .make = make_spec,
        .strip = strip_spec,
        .read = read_spec,
    };
}

const char *kuma_mesh_of(const struct call *c)
{
    const cJSON *annotations = json_at(c->request->object, "metadata", "annotations", NULL);

    return json_str_or(annotations, KUMA_MESH, "default");
}

/* Does the destination of this entry lie in the Canary's namespace, whatever the port? */
static bool leads_to(const struct call *c, const cJSON *tags, const char *service)
{
    const char *tag = json_text(tags, SERVICE_TAG);
    size_t service_len = strlen(service), ns_len = strlen(c->ns);

    return strncmp(tag, service, service_len) == 0 && tag[service_len] == '_' &&
           strncmp(tag + service_len + 1, c->ns, ns_len) == 0 &&
           strncmp(tag + service_len + 1 + ns_len, "_svc_", 5) == 0;
}

int kuma_find_traffic_route(struct call *c, cJSON **ret_live, struct routing *ret_routing)
{
    cJSON *live = NULL, *spec;
    const cJSON *to, *split;
    bool ours = false;
    int code = plan_get(c->plan, &RESOURCE_KUMA_TRAFFIC_ROUTE, c->names.apex, &live);

    if (code != 0)
        return code;
    spec = shape_decode(&spec_shape, json_get(live, "spec"));
    to = cJSON_GetArrayItem(json_get(spec, "destinations"), 0);
    split = json_at(spec, "conf", "split", NULL);
    for (const cJSON *s = split ? split->child : NULL; s != NULL; s = s->next)
        ours |= leads_to(c, json_get(s, "destination"), c->names.primary);
    ours = ours && leads_to(c, json_get(to, "match"), c->names.apex) &&
           read_spec(c, spec, ret_routing);
    json_free(spec);
    if (!ours) {
        json_free(live);
        return -ENOENT;
    }
    *ret_live = live;
    return 0;
}

static void set_mesh(const struct call *c, const struct resource *r, cJSON *object)
{
    if (r == &RESOURCE_KUMA_TRAFFIC_ROUTE)
        build_set(object, "mesh", build_str(kuma_mesh_of(c)));
    else
        build_set(build_child(build_child(object, "metadata"), "labels"), KUMA_MESH,
                  build_str(kuma_mesh_of(c)));
}

static const char *mesh_in(const struct resource *r, const cJSON *object)
{
    return r == &RESOURCE_KUMA_TRAFFIC_ROUTE
               ? json_text(object, "mesh")
               : json_text(json_at(object, "metadata", "labels", NULL), KUMA_MESH);
}

void kuma_follow_mesh(struct call *c, const struct simple_route *route, size_t planned)
{
    cJSON *live = NULL;

    if (c->plan->count > planned) {
        set_mesh(c, route->resource, c->plan->writes[planned].object);
        return;
    }
    if (!deviates(c->options, FOLLOW_MESH) ||
        plan_get(c->plan, route->resource, route->name, &live) != 0)
        return;
    if (strcmp(mesh_in(route->resource, live), kuma_mesh_of(c)) == 0) {
        json_free(live);
        return;
    }
    live = build_own(live);
    set_mesh(c, route->resource, live);
    plan_write(c->plan, WRITE_PUT, route->resource, route->name, live,
               "%s update error: ", route->label);
}

static int traffic_route_reconcile(struct call *c)
{
    struct simple_route route = route_of(c);
    cJSON *created = call_new_object(c, route.resource, route.name, call_labels(c),
                                     call_annotations(c), make_spec(c, 100, 0));
    size_t planned = c->plan->count;
    int code;

    set_mesh(c, route.resource, created);
    code = reconcile_simple(c, &route, created);
    if (code == 0 && deviates(c->options, FOLLOW_MESH))
        kuma_follow_mesh(c, &route, planned);
    return code;
}

static int traffic_route_set(struct call *c, const struct routing *routing)
{
    struct simple_route route = route_of(c);
    cJSON *live = NULL, *spec;
    int code = read_simple(c, &route, &live);

    if (code != 0)
        return code;
    spec = shape_decode(&spec_shape, json_get(live, "spec"));
    build_set(spec, "conf", make_conf(c, routing->primary, routing->canary));
    put_spec(c, &route, live, spec, " update error ");
    json_free(live);
    return 0;
}

/* ---- either way ---- */

bool kuma_has_mesh_routes(const struct call *c)
{
    return deviates(c->options, MESH_ROUTES) && !c->options->old_kuma;
}

static int kuma_reconcile(struct call *c)
{
    return kuma_has_mesh_routes(c) ? kuma_mesh_reconcile(c) : traffic_route_reconcile(c);
}

static int kuma_get(struct call *c, struct routing *ret_routing)
{
    return kuma_has_mesh_routes(c) ? kuma_mesh_get(c, ret_routing) : get_simple(c, ret_routing);
}

static int kuma_set(struct call *c, const struct routing *routing)
{
    return kuma_has_mesh_routes(c) ? kuma_mesh_set(c, routing) : traffic_route_set(c, routing);
}

static int kuma_finalize(struct call *c)
{
    return kuma_has_mesh_routes(c) ? kuma_mesh_finalize(c) : finalize_simple(c);
}

const struct router router_kuma = {"kuma", kuma_reconcile, kuma_get, kuma_set, kuma_finalize,
                                   route_of};
