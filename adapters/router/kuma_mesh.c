/*
 * Kuma from 2.9 on: a MeshHTTPRoute and a MeshTCPRoute in the Canary's namespace. Weights only.
 *
 * Kuma asks the first where the Service speaks HTTP, and the second where it does not. Both name
 * the Service twice: by its tag `podinfo_test_svc_80`, and as the MeshService that replaces the tag
 * where the mesh has `meshServices.mode: Exclusive`. There the second entry wins, as it names a
 * port.
 */
#include <errno.h>
#include <string.h>

#include "adapters/router/destination.h"
#include "adapters/router/found.h"
#include "adapters/router/kuma.h"
#include "adapters/router/service_found.h"

static const struct field spec_fields[] = {
    {"targetRef", &SHAPE_OF_ANY, FIELD_OMIT}, {"to", &SHAPE_OF_ANY, FIELD_OMIT}, END_OF_FIELDS};
static const struct shape spec_shape = {SHAPE_STRUCT, NULL, spec_fields};

/* ---- the spec ---- */

static cJSON *tagged_backend(const struct call *c, const char *service, int64_t weight)
{
    return build_object("kind", build_str("MeshService"), "name", kuma_service(c, service),
                        "weight", build_int(weight), NULL);
}

static cJSON *named_backend(const struct call *c, const char *service, int64_t weight)
{
    return build_object("kind", build_str("MeshService"), "name", build_str(service), "port",
                        build_int(c->port), "weight", build_int(weight), NULL);
}

typedef cJSON *make_backend(const struct call *c, const char *service, int64_t weight);

static cJSON *make_to(const struct call *c, cJSON *target, make_backend *backend, bool http,
                      int64_t primary, int64_t canary)
{
    cJSON *everything = build_object(
        "path", build_object("type", build_str("PathPrefix"), "value", build_str("/"), NULL), NULL);
    cJSON *refs = build_list(backend(c, c->names.primary, primary),
                             backend(c, c->names.canary, canary), NULL);
    cJSON *rule = build_object("default", build_object("backendRefs", refs, NULL), NULL);

    if (http)
        build_set(rule, "matches", build_list(everything, NULL));
    else
        json_free(everything);
    return build_object("targetRef", target, "rules", build_list(rule, NULL), NULL);
}

static cJSON *make_spec(const struct call *c, bool http, int64_t primary, int64_t canary)
{
    cJSON *tag = build_object("kind", build_str("MeshService"), "name",
                              kuma_service(c, c->names.apex), NULL);
    cJSON *name = build_object(
        "kind", build_str("MeshService"), "name", build_str(c->names.apex), "sectionName",
        build_str(c->found_port_name && c->found_port_name[0] ? c->found_port_name
                                                              : c->spec->port_name),
        NULL);

    return build_object("targetRef", build_object("kind", build_str("Mesh"), NULL), "to",
                        build_list(make_to(c, tag, tagged_backend, http, primary, canary),
                                   make_to(c, name, named_backend, http, primary, canary), NULL),
                        NULL);
}

static cJSON *make_http(const struct call *c, int64_t primary, int64_t canary)
{
    return make_spec(c, true, primary, canary);
}

static cJSON *make_tcp(const struct call *c, int64_t primary, int64_t canary)
{
    return make_spec(c, false, primary, canary);
}

static void strip_spec(cJSON *spec)
{
    strip_path(spec,
               (const char *const[]){"to", "rules", "default", "backendRefs", "weight", NULL});
}

static bool read_spec(const struct call *c, const cJSON *spec, struct routing *ret_routing)
{
    const cJSON *to = cJSON_GetArrayItem(json_get(spec, "to"), 0);
    const cJSON *rule = cJSON_GetArrayItem(json_get(to, "rules"), 0);
    const cJSON *refs = json_at(rule, "default", "backendRefs", NULL);
    cJSON *primary = kuma_service(c, c->names.primary);
    bool found = false;

    for (const cJSON *ref = refs ? refs->child : NULL; ref != NULL && !found; ref = ref->next) {
        if (strcmp(json_text(ref, "name"), primary->valuestring) == 0) {
            int64_t weight = json_int(ref, "weight", 1);

            *ret_routing = (struct routing){weight, 100 - weight, false};
            found = true;
        }
    }
    json_free(primary);
    return found;
}

/* ---- the two objects ---- */

static struct simple_route route_of(struct call *c, bool http)
{
    return (struct simple_route){
        .resource = http ? &RESOURCE_KUMA_MESH_HTTP_ROUTE : &RESOURCE_KUMA_MESH_TCP_ROUTE,
        .name = c->names.apex,
        .shape = &spec_shape,
        .label = call_label(c, "%s %s.%s", http ? "MeshHTTPRoute" : "MeshTCPRoute", c->names.apex,
                            c->ns),
        .manages_metadata = true,
        .make = http ? make_http : make_tcp,
        .strip = strip_spec,
        .read = read_spec,
    };
}

static int reconcile_one(struct call *c, bool http, const struct routing *initial)
{
    struct simple_route route = route_of(c, http);
    cJSON *created =
        call_new_object(c, route.resource, route.name, call_labels(c), call_annotations(c),
                        route.make(c, initial->primary, initial->canary));
    size_t planned = c->plan->count;
    int code = reconcile_simple(c, &route, created);

    if (code == 0)
        kuma_follow_mesh(c, &route, planned);
    return code;
}

/*
 * Plan to restore the TrafficRoute `old` if it existed before the Canary, or else to delete it.
 * Takes ownership of `old`.
 */
static void drop_traffic_route(struct call *c, cJSON *old)
{
    cJSON *found = found_spec(old);

    if (found != NULL) {
        plan_write(c->plan, WRITE_PUT, &RESOURCE_KUMA_TRAFFIC_ROUTE, c->names.apex,
                   found_restore(old, found, false),
                   "TrafficRoute %s update error: ", c->names.apex);
        return;
    }
    plan_write(c->plan, WRITE_DELETE, &RESOURCE_KUMA_TRAFFIC_ROUTE, c->names.apex,
               delete_options_for(old), "TrafficRoute %s delete error: ", c->names.apex);
    json_free(old);
}

/*
 * Plan the MeshHTTPRoute and the MeshTCPRoute. If Flagger or an earlier version left a TrafficRoute
 * for this Canary, the new routes begin with its weights. It is then dropped, because while a mesh
 * has any TrafficRoute, Kuma gives no route to Services that no route names.
 */
int kuma_mesh_reconcile(struct call *c)
{
    struct simple_route http = route_of(c, true);
    struct routing initial = {100, 0, false};
    cJSON *live = NULL, *old = NULL;
    /* Read first, so that without Kuma the kind that is missed is the one to install. */
    int code = plan_get(c->plan, http.resource, http.name, &live);

    json_free(live);
    if (code == 0 || code == -ENOENT) {
        int ports = service_look_at_ports(c);

        if (ports != 0)
            return ports;
    }
    if (code != 0 && code != -ENOENT)
        return plan_fail(c->plan, code, "%s get query error: %s", http.label,
                         plan_api_error(c->plan));
    code = kuma_find_traffic_route(c, &old, &initial);
    if (code != 0 && code != -ENOENT)
        return plan_fail(c->plan, code, "TrafficRoute %s get query error: %s", c->names.apex,
                         plan_api_error(c->plan));
    code = reconcile_one(c, true, &initial);
    if (code == 0)
        code = reconcile_one(c, false, &initial);
    if (code == 0 && old != NULL) {
        drop_traffic_route(c, old);
        old = NULL;
    }
    json_free(old);
    return code;
}

/* ---- a user's route of the same name ---- */

/* Does this reference mean all pods of the apex Service? */
static bool names_apex(const struct call *c, const cJSON *ref)
{
    const char *by_label = json_text(json_get(ref, "labels"), "kuma.io/display-name");

    return destination_is_service(json_str_or(ref, "name", by_label), c->ns, c->names.apex) &&
           json_is_empty(json_get(ref, "tags"));
}

/*
 * Describe the first thing that these rules do and the Canary's would not, or return NULL. Matches
 * alone lose nothing, because Kuma sends the requests that match no rule to the Service too.
 */
static const char *loss_in(const struct call *c, const cJSON *rules)
{
    for (const cJSON *rule = rules ? rules->child : NULL; rule != NULL; rule = rule->next) {
        const cJSON *refs = json_at(rule, "default", "backendRefs", NULL);

        if (!json_is_empty(json_at(rule, "default", "filters", NULL)))
            return "has a filter";
        for (const cJSON *ref = refs ? refs->child : NULL; ref != NULL; ref = ref->next) {
            if (!names_apex(c, ref) && json_int(ref, "weight", 1) > 0)
                return "leads to another Service or to a subset";
        }
    }
    return NULL;
}

static void refuse_loss(struct call *c, const struct resource *r)
{
    const char *loss = NULL;
    const cJSON *list = NULL;
    cJSON *live = NULL;

    if (plan_get(c->plan, r, c->names.apex, &live) == 0 && found_is_untouched(c, live))
        list = json_at(live, "spec", "to", NULL);
    for (const cJSON *to = list ? list->child : NULL; to != NULL && !loss; to = to->next)
        loss = names_apex(c, json_get(to, "targetRef")) ? loss_in(c, json_get(to, "rules"))
                                                        : "has rules for another Service";
    if (loss != NULL)
        (void)plan_fail(c->plan, -EEXIST,
                        "%s %s.%s %s, and the Canary would replace it without that: move those "
                        "rules into a route with another name",
                        r->kind, c->names.apex, c->ns, loss);
    json_free(live);
}

int kuma_mesh_may_take_over(struct call *c)
{
    refuse_loss(c, &RESOURCE_KUMA_MESH_HTTP_ROUTE);
    if (c->plan->code == 0)
        refuse_loss(c, &RESOURCE_KUMA_MESH_TCP_ROUTE);
    return c->plan->code;
}

/* ---- weights ---- */

int kuma_mesh_get(struct call *c, struct routing *ret_routing)
{
    struct simple_route route = route_of(c, true);
    cJSON *live = NULL;
    int code = plan_get(c->plan, route.resource, route.name, &live);

    if (code != 0)
        return plan_fail(c->plan, code, "%s get query error: %s", route.label,
                         plan_api_error(c->plan));
    if (!read_spec(c, json_get(live, "spec"), ret_routing))
        code = plan_fail(c->plan, -ENODATA, "%s does not contain routes for %s and %s", route.label,
                         c->names.primary, c->names.canary);
    json_free(live);
    return code;
}

int kuma_mesh_set(struct call *c, const struct routing *routing)
{
    int ports = service_look_at_ports(c);

    if (ports != 0)
        return ports;
    for (int http = 1; http >= 0; http--) {
        struct simple_route route = route_of(c, http);
        cJSON *live = NULL;
        int code = plan_get(c->plan, route.resource, route.name, &live);

        if (code != 0)
            return plan_fail(c->plan, code, "%s get query error: %s", route.label,
                             plan_api_error(c->plan));
        put_spec(c, &route, live, route.make(c, routing->primary, routing->canary),
                 " update error: ");
        json_free(live);
    }
    return 0;
}

int kuma_mesh_finalize(struct call *c)
{
    int code = found_give_back(c, &RESOURCE_KUMA_MESH_HTTP_ROUTE, c->names.apex);

    return code != 0 ? code : found_give_back(c, &RESOURCE_KUMA_MESH_TCP_ROUTE, c->names.apex);
}
