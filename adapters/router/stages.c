/*
 * Moves the users of a route to another Service in three writes.
 *
 * Contour gives Envoy a cluster for a Service only while some route names it, and sends clusters
 * and routes on separate streams. If one write changes both, Envoy answers 503 until it has the
 * other half. So the new Service comes first with weight 0, and the old one stays with weight 0.
 */
#include <string.h>

#include "adapters/router/build.h"

/* The JSON keys of the rules and backends in one kind of route, and a backend's default weight. */
struct layout {
    const char *rules, *backends;
    int64_t default_weight;
};

static const struct layout *layout_of(const struct call *c)
{
    static const struct layout contour = {"routes", "services", 0},
                               gateway = {"rules", "backendRefs", 1};

    if (c->router == &router_contour)
        return &contour;
    return c->router == &router_gateway ? &gateway : NULL;
}

static int64_t weight_of(const struct layout *l, const cJSON *backend)
{
    return json_int(backend, "weight", l->default_weight);
}

static bool is_mirror(const cJSON *backend)
{
    return cJSON_IsTrue(json_get(backend, "mirror"));
}

/* Do the backends share the requests equally? In Contour they do when no Service has a weight. */
static bool shares_equally(const struct layout *l, const cJSON *backends)
{
    const cJSON *b;

    cJSON_ArrayForEach(b, backends)
    {
        if (!is_mirror(b) && weight_of(l, b) > 0)
            return false;
    }
    return l->default_weight == 0;
}

/*
 * Find the route's first backend for the Service `name`, or return NULL. Skips mirrors, and with
 * `serving` also backends that get no requests.
 */
static const cJSON *find_backend(const struct layout *l, const cJSON *route, const char *name,
                                 bool serving)
{
    const cJSON *rule, *b;

    cJSON_ArrayForEach(rule, json_at(route, "spec", l->rules, NULL))
    {
        const cJSON *backends = json_get(rule, l->backends);

        cJSON_ArrayForEach(b, backends)
        {
            if (strcmp(json_text(b, "name"), name) == 0 && !is_mirror(b) &&
                (!serving || weight_of(l, b) > 0 || shares_equally(l, backends)))
                return b;
        }
    }
    return NULL;
}

static void add_idle(const struct layout *l, cJSON *backends, const cJSON *backend)
{
    cJSON *idle = build_copy(backend), *b;

    if (json_count(backends) == 1) {
        build_set(backends->child, "weight", build_int(100));
    } else if (shares_equally(l, backends)) {
        cJSON_ArrayForEach(b, backends)
        {
            if (!is_mirror(b))
                build_set(b, "weight", build_int(1));
        }
    }
    build_set(idle, "weight", build_int(0));
    build_append(backends, idle);
}

/*
 * Copy the spec of `route`, and add at weight 0 those of the Canary's three Services that it lacks
 * and that the route `other` sends requests to. Returns NULL if there are none.
 */
static cJSON *with_idle(const struct call *c, const struct layout *l, const cJSON *route,
                        const cJSON *other)
{
    const char *const names[] = {c->names.apex, c->names.primary, c->names.canary};
    cJSON *spec = build_copy(json_get(route, "spec")), *rule;
    bool added = false;

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const cJSON *backend = find_backend(l, other, names[i], true);

        if (backend == NULL || find_backend(l, route, names[i], false) != NULL)
            continue;
        cJSON_ArrayForEach(rule, json_get(spec, l->rules))
        {
            if (json_is_empty(json_get(rule, l->backends)))
                continue;
            add_idle(l, json_get(rule, l->backends), backend);
            added = true;
        }
    }
    if (added)
        return spec;
    json_free(spec);
    return NULL;
}

static bool stage_write(struct call *c, const struct layout *l, struct object_write *w,
                        const cJSON *live)
{
    cJSON *spec = with_idle(c, l, live, w->object);

    if (spec == NULL)
        spec = with_idle(c, l, w->object, live);
    if (spec == NULL)
        return false;
    /* A route that is given back keeps its notes until the last write, in case of a crash. */
    if (find_backend(l, w->object, c->names.primary, false) == NULL)
        build_set(w->object, "metadata", build_copy(json_get(live, "metadata")));
    build_set(w->object, "spec", spec);
    return true;
}

bool router_stage(const struct router_request *q, struct object_plan *plan)
{
    struct object_write *w = plan->code == 0 && plan->count == 1 ? &plan->writes[0] : NULL;
    const struct layout *l;
    struct object_plan reads;
    cJSON *live = NULL;
    struct call c;
    bool staged;

    call_begin(&c, q, &reads);
    l = layout_of(&c);
    staged = l != NULL && w != NULL && w->verb == WRITE_PUT && deviates(c.options, KEEP_SERVING) &&
             plan_get(&reads, w->resource, w->name, &live) == 0 && stage_write(&c, l, w, live);
    json_free(live);
    (void)call_end(&c);
    plan_release(&reads);
    return staged;
}
