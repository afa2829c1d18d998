#include "testbed/story/users.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/num.h"
#include "testbed/story/in_place.h"

#define SERVES_LABEL "coalmine.dev/serves"

const char *users_service(const cJSON *canary)
{
    const cJSON *spec = json_get(canary, "spec");
    const char *name = json_str(json_get(spec, "service"), "name");

    return name && *name ? name : json_str_or(json_get(spec, "targetRef"), "name", "");
}

/* Which side is this backend of: podinfo-primary, podinfo-canary.test.svc …; SIDES = neither. */
static enum story_side side_of(const char *host, const char *service)
{
    static const char *const ends[] = {"-primary", "-canary"};
    size_t len = strlen(service);

    for (int i = 0; i < SIDES && strncmp(host, service, len) == 0; i++) {
        size_t end = len + strlen(ends[i]);

        if (strncmp(host + len, ends[i], end - len) == 0 && (host[end] == '\0' || host[end] == '.'))
            return (enum story_side)i;
    }
    return SIDES;
}

static const char *host_of(const cJSON *backend)
{
    const char *host = json_str(json_get(backend, "destination"), "host");

    return host ? host : json_str_or(backend, "name", "");
}

/* ---- meshes: lists of backends with weights, wherever they stand ---- */

static void add_backends(const cJSON *list, const char *service, struct route_shares *r)
{
    int64_t otherwise = cJSON_GetArraySize(list) > 1 ? 0 : 100;
    int share[SIDES + 1] = {0}, sum;
    bool any = false;
    const cJSON *b;

    cJSON_ArrayForEach(b, list)
    {
        enum story_side side = side_of(host_of(b), service);

        any = any || side != SIDES;
        share[side] += (int)json_int(b, "weight", otherwise);
    }
    if (!any)
        return;
    sum = share[SIDE_PRIMARY] + share[SIDE_CANARY] + share[SIDES];
    if (sum != 100)
        r->bad_sum = sum ? sum : -1;
    r->known = true;
    r->weight = share[SIDE_CANARY];
    for (int i = 0; i < SIDES; i++)
        r->share[i] = share[i] > r->share[i] ? share[i] : r->share[i];
}

/* Every list below `v` whose items are backends. */
static void add_lists(const cJSON *v, const char *service, struct route_shares *r)
{
    const cJSON *m;

    if (cJSON_IsArray(v) && v->child && *host_of(v->child))
        add_backends(v, service, r);
    if (!cJSON_IsArray(v) && !cJSON_IsObject(v))
        return;
    cJSON_ArrayForEach(m, v)
    {
        if (m->string == NULL || strcmp(m->string, "mirror") != 0)
            add_lists(m, service, r);
    }
}

static const struct {
    const char *group, *plural;
} meshes[] = {{"networking.istio.io", "virtualservices"},
              {"gateway.networking.k8s.io", "httproutes"},
              {"projectcontour.io", "httpproxies"},
              {"traefik.io", "traefikservices"}};
enum { MESH_COUNT = sizeof(meshes) / sizeof(meshes[0]) };

bool users_are_routed_by(const char *plural)
{
    for (size_t i = 0; i < MESH_COUNT; i++) {
        if (strcmp(plural, meshes[i].plural) == 0)
            return true;
    }
    return false;
}

/* A Service leads all users to one side. */
static struct route_shares routes_by_selector(const cJSON *selector)
{
    enum story_side side = SIDE_CANARY;
    struct route_shares r = {.known = true};
    const cJSON *label;

    if (json_get(selector, SERVES_LABEL))
        return (struct route_shares){0}; /* only the pods can tell */
    cJSON_ArrayForEach(label, selector)
    {
        if (cJSON_IsString(label) && strstr(label->valuestring, "-primary"))
            side = SIDE_PRIMARY;
    }
    r.share[side] = 100;
    r.weight = r.share[SIDE_CANARY];
    return r;
}

struct route_shares users_in_object(const cJSON *object, const char *service)
{
    const cJSON *spec = json_get(object, "spec");
    struct route_shares r = {0};

    if (json_get(spec, "selector"))
        return routes_by_selector(json_get(spec, "selector"));
    add_lists(spec, service, &r);
    return r;
}

static struct route_shares routes_of_mesh(const struct simkube *k, const char *service, size_t mesh)
{
    return users_in_object(story_get(k, meshes[mesh].group, meshes[mesh].plural, service), service);
}

struct route_shares users_in_routes(const struct simkube *k, const char *service, bool with_service)
{
    struct route_shares most =
        users_in_object(with_service ? story_get(k, "", "services", service) : NULL, service);

    for (size_t i = 0; i < MESH_COUNT; i++) {
        struct route_shares r = routes_of_mesh(k, service, i);

        if (!most.known || r.share[SIDE_CANARY] > most.share[SIDE_CANARY])
            most = r;
    }
    return most;
}

/* ---- Ingresses: one for all users, another that takes a share of them ---- */

struct ingresses {
    const char *service;
    struct story_users *users;
};

static bool leads_to(const cJSON *v, const char *service, enum story_side side)
{
    const cJSON *m;

    if (side_of(json_str_or(json_get(v, "service"), "name", ""), service) == side)
        return true;
    cJSON_ArrayForEach(m, v)
    {
        if (leads_to(m, service, side))
            return true;
    }
    return false;
}

/* ingress-nginx: the share of a second Ingress, which leads to the canary or to the primary. */
static void add_nginx(const cJSON *annotation, bool to_canary, struct story_users *u)
{
    static const char suffix[] = "/canary-weight";
    size_t len = strlen(annotation->string);
    double weight;

    if (len < sizeof(suffix) || strcmp(annotation->string + len - sizeof(suffix) + 1, suffix) != 0 ||
        !cJSON_IsString(annotation) ||
        !num_parse(annotation->valuestring, strlen(annotation->valuestring), &weight))
        return;
    u->known = u->by_nginx = true;
    u->share[SIDE_CANARY] = to_canary ? (int)weight : 0;
    u->share[SIDE_PRIMARY] = 100 - u->share[SIDE_CANARY];
}

/* Skipper: {"podinfo-canary":20,"podinfo-primary":80}. */
static void add_skipper(const cJSON *annotations, const char *service, struct story_users *u)
{
    const char *text = json_str_or(annotations, "zalando.org/backend-weights", "");
    cJSON *weights = json_parse(text, strlen(text), NULL);
    const cJSON *m;

    cJSON_ArrayForEach(m, weights)
    {
        enum story_side side = side_of(m->string, service);

        if (side == SIDES)
            continue;
        u->known = true;
        u->share[side] = (int)json_int(weights, m->string, 0);
    }
    json_free(weights);
}

static bool add_ingress(void *ctx, const cJSON *ingress)
{
    struct ingresses *i = ctx;
    const cJSON *annotations = json_at(ingress, "metadata", "annotations", NULL), *m;
    const cJSON *rules = json_at(ingress, "spec", "rules", NULL);
    const bool to_canary = leads_to(rules, i->service, SIDE_CANARY);

    /* An Ingress that rests on the primary must not hide the share of another route. */
    if (to_canary || (!i->users->known && leads_to(rules, i->service, SIDE_PRIMARY)))
        cJSON_ArrayForEach(m, annotations) add_nginx(m, to_canary, i->users);
    if (to_canary)
        add_skipper(annotations, i->service, i->users);
    return true;
}

/* ---- all of them ---- */

static void add_routes(const struct simkube *k, const char *service, struct story_users *u)
{
    struct ingresses ingresses = {service, u};

    for (size_t mesh = 0; mesh < MESH_COUNT; mesh++) {
        struct route_shares r = routes_of_mesh(k, service, mesh);

        u->known = u->known || r.known;
        for (int i = 0; i < SIDES; i++)
            u->share[i] = r.share[i] > u->share[i] ? r.share[i] : u->share[i];
    }
    simkube_each(k, "networking.k8s.io", "ingresses", NULL, add_ingress, &ingresses);
}

static const cJSON *selector_of(const struct simkube *k, const char *service, const char *end)
{
    char name[300];

    snprintf(name, sizeof(name), "%s%s", service, end);
    return json_at(story_get(k, "", "services", name), "spec", "selector", NULL);
}

void users_spread(struct story_users *u, const size_t pods[SIDES])
{
    size_t all = pods[SIDE_PRIMARY] + pods[SIDE_CANARY];

    u->share[SIDE_CANARY] = all > 0 ? (int)((200 * pods[SIDE_CANARY] + all) / (2 * all)) : 0;
    u->share[SIDE_PRIMARY] = 100 - u->share[SIDE_CANARY];
}

/* A Service that selects pods of both sides spreads its users evenly over the ready ones. */
static void add_pods(const struct simkube *k, const cJSON *apex, const cJSON *const sides[SIDES],
                     struct story_users *u)
{
    size_t serving[SIDES];

    for (int i = 0; i < SIDES; i++) {
        cJSON *both = build_own(build_copy(sides[i]));

        build_set(both, SERVES_LABEL, build_copy(json_get(apex, SERVES_LABEL)));
        serving[i] = simkube_ready_pods(k, STORY_NS, both);
        json_free(both);
    }
    users_spread(u, serving);
    u->left_out = u->ready[SIDE_PRIMARY] - serving[SIDE_PRIMARY];
}

/* A worker has no Service: every ready pod takes its part of the work. */
static struct story_users work_of(const struct simkube *k, const char *target)
{
    struct story_users u = {.known = true, .fixed = true, .work = true};

    for (int i = 0; i < SIDES; i++) {
        const cJSON *labels;
        char name[300];

        snprintf(name, sizeof(name), "%s%s", target, i == SIDE_PRIMARY ? "-primary" : "");
        labels = json_at(story_get(k, "apps", "deployments", name), "spec", "selector",
                         "matchLabels", NULL);
        u.ready[i] = labels ? story_ready_pods(k, labels) : 0;
    }
    users_spread(&u, u.ready);
    return u;
}

/*
 * The main Ingress leads to the Service itself. If that has no endpoints, ingress-nginx answers 503
 * before it looks at the canary's weight (get_balancer in its balancer.lua).
 */
static void add_main_ingress(const struct simkube *k, const cJSON *apex, const cJSON *to_canary,
                             struct story_users *u)
{
    u->is_cut_off = story_ready_pods(k, apex) == 0;
    if (json_equal(apex, to_canary)) {
        u->share[SIDE_CANARY] = 100;
        u->share[SIDE_PRIMARY] = 0;
    }
}

static bool has_provider_nginx(const cJSON *canary)
{
    const cJSON *spec = json_get(canary, "spec");

    return json_get(spec, "ingressRef") &&
           strcmp(json_str_or(spec, "provider", "nginx"), "nginx") == 0;
}

static struct story_users users_of_service(const struct simkube *k, const cJSON *canary)
{
    const char *service = users_service(canary);
    const cJSON *sides[SIDES] = {selector_of(k, service, "-primary"),
                                 selector_of(k, service, "-canary")},
                *apex = selector_of(k, service, "");
    struct story_users u = {0};

    add_routes(k, service, &u);
    for (int i = 0; i < SIDES; i++) {
        u.ready[i] = sides[i] ? story_ready_pods(k, sides[i]) : 0;
        if (!u.known && apex && sides[i] && json_equal(apex, sides[i]))
            u.share[i] = 100; /* no routes: the Service itself leads there */
    }
    if (json_get(apex, SERVES_LABEL) && sides[SIDE_PRIMARY] && sides[SIDE_CANARY])
        add_pods(k, apex, sides, &u);
    if (u.by_nginx && apex)
        add_main_ingress(k, apex, sides[SIDE_CANARY], &u);
    /* Without a canary Ingress the weight is 0, and the next step creates that Ingress. */
    u.fixed = !u.known && !has_provider_nginx(canary);
    u.known = u.known || u.share[SIDE_PRIMARY] + u.share[SIDE_CANARY] > 0;
    return u;
}

struct story_users users_of(const struct simkube *k, const cJSON *canary)
{
    const cJSON *spec = json_get(canary, "spec");
    const char *phase = json_text(json_get(canary, "status"), "phase");

    if (story_is_in_place(k, canary)) {
        const struct owned_sets o =
            owned_sets_of(k, json_text(json_get(spec, "targetRef"), "name"));

        return owned_sets_users(k, &o);
    }
    if (!json_get(spec, "service") && *phase && strcmp(phase, "Initializing") != 0)
        return work_of(k, users_service(canary));
    return users_of_service(k, canary);
}

bool users_are_lost(const struct story_users *u)
{
    return u->is_cut_off || (u->share[SIDE_PRIMARY] > 0 && u->ready[SIDE_PRIMARY] == 0) ||
           (u->share[SIDE_CANARY] > 0 && u->ready[SIDE_CANARY] == 0);
}

bool users_lead(cJSON *v, const char *service, const int share[SIDES])
{
    enum story_side side = side_of(host_of(v), service);
    bool any = false;
    cJSON *m;

    /* Contour leaves a weight of 0 out. Its backends are items of a list; a mirror is not. */
    if (side != SIDES && (json_get(v, "destination") || json_get(v, "weight") ||
                          (v->string == NULL && json_get(v, "port")))) {
        json_set_int(v, "weight", share[side]);
        return true;
    }
    cJSON_ArrayForEach(m, v) any |= users_lead(m, service, share);
    return any;
}
