#include "adapters/router/build.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/second_owner.h"
#include "adapters/router/found.h"
#include "adapters/router/keep_unknown.h"
#include "engine/num.h"

/* ---- one call ---- */

const char *call_label(struct call *c, const char *format, ...)
{
    va_list args;

    strbuf_clear(&c->label);
    va_start(args, format);
    strbuf_addv(&c->label, format, args);
    va_end(args);
    return strbuf_str(&c->label);
}

bool call_has_other_canary(const struct call *c, const char *service)
{
    char *name = build_join(service, "-canary");
    cJSON *found = NULL;
    bool has = *service && strcmp(service, c->names.apex) != 0 &&
               strcmp(service, c->names.primary) != 0 && strcmp(service, c->names.canary) != 0 &&
               plan_get(c->plan, &RESOURCE_SERVICE, name, &found) == 0;

    json_free(found);
    free(name);
    return has;
}

cJSON *call_new_object(struct call *c, const struct resource *r, const char *name, cJSON *labels,
                       cJSON *annotations, cJSON *spec)
{
    struct strbuf version = STRBUF_INIT;
    cJSON *metadata = build_object("name", build_str(name), "namespace",
                                   r->cluster_scoped ? NULL : build_str(c->ns), "labels", labels,
                                   "annotations", annotations, NULL);
    cJSON *object;

    if (json_is_empty(labels))
        json_remove(metadata, "labels");
    if (json_is_empty(annotations))
        json_remove(metadata, "annotations");
    if (c->options->set_owner_references && !r->cluster_scoped)
        build_set(metadata, "ownerReferences", owner_references(c->request->object));
    resource_api_version(r, &version);
    object = build_object("apiVersion", build_str(strbuf_str(&version)), "kind", build_str(r->kind),
                          "metadata", metadata, "spec", spec, NULL);
    strbuf_release(&version);
    return object;
}

cJSON *call_with_spec(const struct call *c, const struct shape *shape, const cJSON *live,
                      cJSON *spec)
{
    cJSON *object = build_copy(live);

    if (deviates(c->options, KEEP_UNKNOWN_FIELDS))
        shape_keep_unknown(shape, spec, json_get(live, "spec"));
    build_set(object, "spec", spec);
    return object;
}

void object_set_metadata(cJSON *object, cJSON *labels, cJSON *annotations)
{
    cJSON *metadata = build_child(object, "metadata");

    build_set_or_remove(metadata, "labels", labels);
    build_set_or_remove(metadata, "annotations", annotations);
}

static const cJSON *apex_metadata(const struct call *c)
{
    return c->options->apex_metadata != NULL ? c->options->apex_metadata : c->service->apex;
}

cJSON *call_labels(const struct call *c)
{
    const cJSON *labels = json_get(apex_metadata(c), "labels");

    return labels != NULL ? build_copy(labels) : build_object(NULL);
}

void annotations_add_flux(cJSON *annotations)
{
    build_set(annotations, "kustomize.toolkit.fluxcd.io/reconcile", build_str("disabled"));
    build_set(annotations, "helm.toolkit.fluxcd.io/driftDetection", build_str("disabled"));
}

cJSON *call_annotations(const struct call *c)
{
    const cJSON *given = json_get(apex_metadata(c), "annotations");
    cJSON *annotations = given != NULL ? build_copy(given) : build_object(NULL);

    given_note(c, json_get(apex_metadata(c), "labels"), annotations);
    if (c->given != NULL)
        given_write(annotations, "spec", build_copy(c->given));
    annotations_add_flux(annotations);
    return annotations;
}

bool metadata_differs(const cJSON *live, const cJSON *labels, const cJSON *annotations)
{
    return !maps_equal(labels, json_at(live, "metadata", "labels", NULL)) ||
           !maps_equal(annotations, json_at(live, "metadata", "annotations", NULL));
}

void strip_path(cJSON *v, const char *const *path)
{
    if (v == NULL)
        return;
    if (cJSON_IsArray(v)) {
        for (cJSON *item = v->child; item != NULL; item = item->next)
            strip_path(item, path);
    } else if (path[1] == NULL) {
        json_remove(v, path[0]);
    } else {
        strip_path(json_get(v, path[0]), path + 1);
    }
}

bool specs_differ_strictly(const struct call *c, cJSON *a, cJSON *b)
{
    bool differ;

    if (deviates(c->options, EMPTY_IS_ABSENT)) {
        json_drop_empty(a);
        json_drop_empty(b);
    }
    differ = !json_equal(a, b);
    json_free(a);
    json_free(b);
    return differ;
}

static bool simple_differs(const struct call *c, const struct simple_route *route, const cJSON *a,
                           const cJSON *b)
{
    cJSON *left = build_copy(a), *right = build_copy(b);

    route->strip(left);
    route->strip(right);
    return specs_differ_strictly(c, left, right);
}

/* As call_with_spec, for a route whose inner fields are kept as well where it says so. */
static cJSON *route_with_spec(const struct call *c, const struct simple_route *route,
                              const cJSON *live, cJSON *spec)
{
    if (route->keeps_nested && deviates(c->options, KEEP_NESTED))
        keep_unknown_within(route->shape, spec, json_get(live, "spec"));
    return call_with_spec(c, route->shape, live, spec);
}

static void update_simple(struct call *c, const struct simple_route *route, const cJSON *live)
{
    cJSON *labels = call_labels(c), *annotations = call_annotations(c);
    cJSON *spec = route->make(c, 100, 0),
          *live_spec = shape_decode(route->shape, json_get(live, "spec"));
    const bool spec_differs = simple_differs(c, route, spec, live_spec);
    cJSON *object = NULL;
    struct routing r;

    marks_keep(c, live, labels, annotations);
    if (!spec_differs && route->manages_metadata)
        object = given_record_alone(live, labels, annotations);
    if (object == NULL && (spec_differs || (route->manages_metadata &&
                                            metadata_differs(live, labels, annotations)))) {
        if (deviates(c->options, KEEP_WEIGHTS) && route->read(c, live_spec, &r) && r.canary > 0) {
            json_free(spec);
            spec = route->make(c, r.primary, r.canary);
        }
        shape_encode(route->shape, spec);
        object = route_with_spec(c, route, live, spec);
        if (route->manages_metadata) {
            found_note(c, live, build_copy(json_get(live, "spec")), true, annotations);
            object_set_metadata(object, labels, annotations);
            labels = annotations = NULL;
        } else {
            found_note_alone(c, live, object);
        }
    } else {
        json_free(spec);
    }
    if (object != NULL)
        plan_write(c->plan, WRITE_PUT, route->resource, route->name, object,
                   "%s update error: ", route->label);
    json_free(labels);
    json_free(annotations);
    json_free(live_spec);
}

int reconcile_simple(struct call *c, const struct simple_route *route, cJSON *created)
{
    cJSON *live = NULL;
    int code = plan_get(c->plan, route->resource, route->name, &live);

    if (code == -ENOENT) {
        if (created == NULL) {
            cJSON *spec = route->make(c, 100, 0);

            shape_encode(route->shape, spec);
            created = call_new_object(c, route->resource, route->name,
                                      route->manages_metadata ? call_labels(c) : NULL,
                                      route->manages_metadata ? call_annotations(c) : NULL, spec);
        }
        plan_write(c->plan, WRITE_POST, route->resource, route->name, created,
                   "%s create error: ", route->label);
        return 0;
    }
    json_free(created);
    if (code != 0)
        return plan_fail(c->plan, code, "%s get query error: %s", route->label,
                         plan_api_error(c->plan));
    update_simple(c, route, live);
    json_free(live);
    return 0;
}

void put_spec(struct call *c, const struct simple_route *route, const cJSON *live, cJSON *spec,
              const char *error)
{
    shape_encode(route->shape, spec);
    plan_write(c->plan, WRITE_PUT, route->resource, route->name,
               route_with_spec(c, route, live, spec), "%s%s", route->label, error);
}

int read_simple(struct call *c, const struct simple_route *route, cJSON **ret_live)
{
    int code = plan_get(c->plan, route->resource, route->name, ret_live);

    return code == 0 ? 0
                     : plan_fail(c->plan, code, "%s %s %s", route->label, route->read_error,
                                 plan_api_error(c->plan));
}

int weights_of_simple(struct call *c, const struct simple_route *route, const cJSON *live,
                      struct routing *ret_routing)
{
    cJSON *spec = shape_decode(route->shape, json_get(live, "spec"));
    const bool found = route->read(c, spec, ret_routing);

    json_free(spec);
    if (found)
        return 0;
    if (route->sides != NULL)
        return plan_fail(c->plan, -ENODATA, "%s %s not found", route->label, route->sides);
    return plan_fail(c->plan, -ENODATA, "%s does not contain routes for %s and %s", route->label,
                     c->names.primary, c->names.canary);
}

int get_simple(struct call *c, struct routing *ret_routing)
{
    const struct simple_route route = c->router->simple(c);
    cJSON *live = NULL;
    int code = read_simple(c, &route, &live);

    if (code == 0)
        code = weights_of_simple(c, &route, live, ret_routing);
    json_free(live);
    return code;
}

int set_simple(struct call *c, const struct routing *routing)
{
    const struct simple_route route = c->router->simple(c);
    cJSON *live = NULL;
    int code;

    if (routing->primary == 0 && routing->canary == 0)
        return plan_fail(c->plan, -EINVAL, "RoutingRule %s.%s update failed: no valid weights",
                         c->names.apex, c->ns);
    code = plan_get(c->plan, route.resource, route.name, &live);
    if (code != 0)
        return plan_fail(c->plan, code, "%s query error: %s", route.label, plan_api_error(c->plan));
    put_spec(c, &route, live, route.make(c, routing->primary, routing->canary), " update error: ");
    json_free(live);
    return 0;
}

bool call_has_second_owner(const struct call *c, const cJSON *live)
{
    return second_owner_find(live, c->spec->target.name, "") ||
           second_owner_find(live, c->spec->target.name, "-primary");
}

bool call_outlives_canary(const struct call *c, const cJSON *live)
{
    return json_at(c->request->object, "metadata", "deletionTimestamp", NULL) &&
           second_owner_find(live, c->spec->target.name, "");
}

int finalize_simple(struct call *c)
{
    const struct simple_route route = c->router->simple(c);

    return found_give_back(c, route.resource, route.name);
}

void string_match_print(struct strbuf *b, const cJSON *match)
{
    strbuf_addf(b, "{Exact:%s Prefix:%s Suffix:%s Regex:%s}", json_text(match, "exact"),
                json_text(match, "prefix"), json_text(match, "suffix"), json_text(match, "regex"));
}

void string_match_map_print(struct strbuf *b, const cJSON *map)
{
    size_t count;
    const cJSON **members = build_sorted(map, &count);

    strbuf_adds(b, "map[");
    for (size_t i = 0; i < count; i++) {
        strbuf_addf(b, "%s%s:", i > 0 ? " " : "", members[i]->string);
        string_match_print(b, members[i]);
    }
    strbuf_addc(b, ']');
    free(members);
}

const char *call_first_prefix(const struct call *c)
{
    const char *prefix =
        json_text(json_get(cJSON_GetArrayItem(c->service->match, 0), "uri"), "prefix");

    return prefix[0] != '\0' ? prefix : "/";
}

cJSON *retry_events(const cJSON *retries, const char *otherwise)
{
    const char *rest = json_text(retries, "retryOn");
    cJSON *events = build_list(NULL);

    if (rest[0] == '\0') {
        build_append(events, build_str(otherwise));
        return events;
    }
    for (;;) {
        size_t len = strcspn(rest, ",");

        build_append(events, build_strf("%.*s", (int)len, rest));
        if (rest[len] == '\0')
            return events;
        rest += len + 1;
    }
}

cJSON *call_retries(const struct call *c)
{
    cJSON *retries = build_copy(c->service->retries);
    const char *given = json_text(retries, "retryOn");
    struct strbuf events = STRBUF_INIT;

    if (!deviates(c->options, SPELL_RETRIES) || strchr(given, ' ') == NULL)
        return retries;
    for (; *given != '\0'; given++) {
        if (*given != ' ')
            strbuf_addc(&events, *given);
    }
    json_remove(retries, "retryOn");
    build_set(retries, "retryOn", build_given(strbuf_str(&events)));
    strbuf_release(&events);
    return retries;
}

bool duration_ms(const char *s, int64_t *ret_ms)
{
    const char *unit;
    size_t unit_len;
    int64_t nanoseconds;

    if (duration_parse(s, strlen(s), &nanoseconds, &unit, &unit_len) != DURATION_OK)
        return false;
    *ret_ms = nanoseconds / NS_PER_MS;
    return true;
}

int router_does_nothing(struct call *c)
{
    (void)c;
    return 0;
}

cJSON *delete_options_for(const cJSON *live)
{
    cJSON *uid = build_copy(json_at(live, "metadata", "uid", NULL));

    return build_object("preconditions", build_object("uid", uid, NULL), NULL);
}
