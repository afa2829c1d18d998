/*
 * A property of every provider: after any edits, the objects are those of a new installation, plus
 * the team's settings that the Canary has never named. The team edits its Service too, unless that
 * has left Git. A deletion then leaves what takeover.md says.
 *
 * EDIT_SEEDS=N tries N seeds for each provider.
 */
#include "adapters/base/words.h"
#include "adapters/router/features.h"
#include "adapters/yaml/node.h"
#include "sim/rng.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define PORTS HTTP(80) ", {name: next, containerPort: 81}, {name: app, containerPort: 8080}"
#define TO_APP "{name: podinfo, port: 80"
#define NGINX "nginx.ingress.kubernetes.io/"
#define INGRESS_REF "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},"

enum { SEEDS = 5, EDITS = 4, VALUES = 3, COOKIE_LENGTH = 10 };

enum place { IN_SERVICE, IN_ANALYSIS, IN_INGRESS, IN_UPSTREAM };
enum variant { PLAIN, AB_TEST, AFFINITY, MIRROR, STRATEGIES };
enum field_id { PORT, TARGET_PORT, PORT_NAME, APP_PROTOCOL, TIMEOUT, RETRIES, HOSTS, MATCH };

/* clang-format off */
/* What an edit can change. The first value is that of the team's objects. */
static const struct choice {
    enum place place;
    const char *values[VALUES];
} choices[] = {
    [PORT]         = {IN_SERVICE, {"port: 80,", "port: 80,", "port: 81,"}},
    [TARGET_PORT]  = {IN_SERVICE, {"", "targetPort: 8080,", "targetPort: 80,"}},
    [PORT_NAME]    = {IN_SERVICE, {"", "portName: grpc,", "portName: web,"}},
    [APP_PROTOCOL] = {IN_SERVICE, {"", "appProtocol: grpc,", "appProtocol: http,"}},
    [TIMEOUT]      = {IN_SERVICE, {"", "timeout: 5s,", "timeout: 9s,"}},
    [RETRIES]      = {IN_SERVICE, {"", "retries: {attempts: 3},", "retries: {attempts: 1, perTryTimeout: 1s},"}},
    [HOSTS]        = {IN_SERVICE, {"hosts: [shop.test],", "hosts: [shop.test, new.test],", "hosts: [new.test],"}},
    [MATCH]        = {IN_SERVICE, {"", "match: [{uri: {prefix: /api}}],", ""}},
    {IN_SERVICE,  {"", "portDiscovery: true,", ""}},
    {IN_SERVICE,  {"", "headers: {request: {set: {x-env: a}}},", ""}},
    {IN_SERVICE,  {"", "trafficPolicy: {tls: {mode: DISABLE}},", "trafficPolicy: {loadBalancer: {simple: RANDOM}},"}},
    {IN_SERVICE,  {"", "primary: {labels: {tier: a}},", "canary: {annotations: {note: b}},"}},
    {IN_ANALYSIS, {"iterations: 2", "iterations: 3", "stepWeight: 20, maxWeight: 40"}},
    {IN_INGRESS,  {"", "kubernetes.io/ingress.class: inside,", "kubernetes.io/ingress.class: outside,"}},
    {IN_INGRESS,  {"", "%s: a,", "%s: b,"}},
    {IN_UPSTREAM, {"", "useHttp2: true, connectionConfig: {connectTimeout: 1s},", "connectionConfig: {maxRequestsPerConnection: 2},"}},
};

static const struct provider {
    const char *name, *service, *refs;
    const char *annotation;              /* of the controller of an Ingress */
    const struct resource *kind;         /* of the team's route, which the Canary takes over */
    const char *route;                   /* its spec */
    const char *rules, *settings[2];     /* where it has the team's timeout and retries */
    bool is_restored;                    /* at a deletion, even after an edit */
    const struct resource *more[4];      /* its kinds beside `kinds` below */
} providers[] = {
    {"istio", "gateways: [web]", "", .kind = &RESOURCE_ISTIO_VIRTUAL_SERVICE,
     "{hosts: [shop.test], gateways: [web], http: [{timeout: 5s, retries: {attempts: 3}, route: "
     "[{destination: {host: podinfo}}]}]}", "http", {"timeout", "retries"}},
    {"contour", "", "", .kind = &RESOURCE_CONTOUR_HTTPPROXY,
     "{routes: [{timeoutPolicy: {response: 7s}, retryPolicy: {count: 3}, services: [" TO_APP "}]}]}",
     "routes", {"timeoutPolicy", "retryPolicy"}},
    {"gatewayapi:v1", "gatewayRefs: [{name: web}]", "", .kind = &RESOURCE_GATEWAY_V1_HTTPROUTE,
     "{hostnames: [shop.test], parentRefs: [{name: web}], rules: [{backendRefs: [" TO_APP "}]}]}"},
    {"gatewayapi:v1beta1", "gatewayRefs: [{name: web}]", "", .more = {&RESOURCE_GATEWAY_V1BETA1_HTTPROUTE}},
    {"traefik", "", "", .kind = &RESOURCE_TRAEFIK_SERVICE, "{weighted: {services: [" TO_APP "}]}}"},
    {"gloo", "", "upstreamRef: {apiVersion: gloo.solo.io/v1, kind: Upstream, name: own},",
     .kind = &RESOURCE_GLOO_ROUTE_TABLE,
     "{routes: [{routeAction: {single: {upstream: {name: own, namespace: test}}}}]}", .is_restored = true},
    {"nginx", "", INGRESS_REF, .annotation = NGINX "configuration-snippet"},
    {"skipper", "", INGRESS_REF, .annotation = "zalando.org/skipper-predicate"},
    {"apisix", "", "routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: web},",
     .more = {&RESOURCE_APISIX_ROUTE, &RESOURCE_APISIX_UPSTREAM}},
    {"linkerd", "", "", .more = {&RESOURCE_SMI_V1ALPHA1}},
    {"osm", "", "", .more = {&RESOURCE_SMI_V1ALPHA2}},
    {"smi:v1alpha3", "", "", .more = {&RESOURCE_SMI_V1ALPHA3}},
    {"kuma", "", "", .more = {&RESOURCE_KUMA_MESH_HTTP_ROUTE, &RESOURCE_KUMA_MESH_TCP_ROUTE, &RESOURCE_KUMA_TRAFFIC_ROUTE}},
    {"appmesh", "meshName: mesh", "", .more = {&RESOURCE_APPMESH_V1BETA1_NODE, &RESOURCE_APPMESH_V1BETA1_SERVICE}},
    {"appmesh:v1beta2", "", "",
     .more = {&RESOURCE_APPMESH_V1BETA2_NODE, &RESOURCE_APPMESH_V1BETA2_ROUTER, &RESOURCE_APPMESH_V1BETA2_SERVICE}},
    {"kubernetes", "", "", .more = {NULL}},
};

static const struct resource *const kinds[] = {
    &RESOURCE_SERVICE, &RESOURCE_INGRESS, &RESOURCE_ISTIO_VIRTUAL_SERVICE, &RESOURCE_ISTIO_DESTINATION_RULE,
    &RESOURCE_CONTOUR_HTTPPROXY, &RESOURCE_GATEWAY_V1_HTTPROUTE, &RESOURCE_TRAEFIK_SERVICE,
    &RESOURCE_GLOO_ROUTE_TABLE, &RESOURCE_GLOO_UPSTREAM,
};
/* clang-format on */

/* The fields of the team's port 80, in the order of enum field_id. */
struct team_port {
    const char *fields[APP_PROTOCOL + 1];
};

/* The team's Service may repeat a value of the Canary, or have its own, which comes first. */
static const struct team_port port_values[VALUES] = {
    {{"", "targetPort: 8080,", "name: shop,", "appProtocol: http2,"}},
    {{"", "targetPort: 8080,", "name: grpc,", "appProtocol: grpc,"}},
    {{"", "targetPort: 80,", "name: web,", "appProtocol: http,"}},
};

struct life {
    const struct provider *provider;
    uint32_t first[COUNT(choices)], now[COUNT(choices)]; /* indexes into the values */
    bool was_named[COUNT(choices)];
    enum variant strategy;
    struct rng strategies; /* draws `strategy` */
    bool has_service, has_route; /* the team had them before the Canary */
    struct team_port port;       /* what it has wherever the Canary names nothing */
    uint32_t added_target;       /* the same for the targetPort of port 81, as an index */
    bool is_in_git;              /* the team still applies its Service */
    struct rng team;             /* draws the team's edits */
    struct strbuf story;         /* for a failure's message */
};

/* ---- the user's objects ---- */

/* Join the current values of one place. The caller frees the text. */
static char *values_in(const struct life *l, const uint32_t *chosen, enum place place)
{
    struct strbuf text = STRBUF_INIT;

    strbuf_adds(&text, " ");
    for (size_t i = 0; i < COUNT(choices); i++) {
        const char *value = choices[i].place == place ? choices[i].values[chosen[i]] : "";

        if (starts_with(value, "%s"))
            strbuf_addf(&text, "%s%s", or_default(l->provider->annotation, "a"), value + 2);
        else
            strbuf_adds(&text, value);
    }
    return strbuf_detach(&text);
}

/* Return the analysis of the current strategy, if the provider has it. The caller frees it. */
static char *analysis_of(const struct life *l)
{
    const struct provider_features *has = provider_features_find(l->provider->name);

    if (l->strategy == AB_TEST && has->ab_headers != 0)
        return build_dup("iterations: 2, match: [{headers: {x-beta: {exact: a}}}]");
    if (l->strategy == AFFINITY && has->affinity != AFFINITY_NONE)
        return build_dup("stepWeight: 20, maxWeight: 40, sessionAffinity: {cookieName: side}");
    if (l->strategy == MIRROR && has->mirror != MIRROR_NONE)
        return build_dup("iterations: 2, mirror: true");
    return values_in(l, l->now, IN_ANALYSIS);
}

static cJSON *json_of_yaml(const char *text)
{
    struct arena *arena = arena_new(0);
    struct diags diags;
    struct documents documents;
    cJSON *json;

    diags_init(&diags, arena);
    ck_assert_int_eq(node_parse_all(arena, &diags, "text", text, strlen(text), NULL, &documents),
                     0);
    json = node_to_json(documents.items[0].root);
    diags_release(&diags);
    arena_free(arena);
    return json;
}

/* Create an object, or replace its spec and, in an Ingress, its annotations. */
static void put(const struct resource *r, const char *name, const char *annotations,
                const char *spec)
{
    char *path =
        build_text("/apis/%s/%s/namespaces/test/%s/%s", r->group, r->version, r->plural, name);
    char *text = build_text("{metadata: {annotations: {%s}}, spec: %s}", annotations, spec);
    cJSON *wanted = json_of_yaml(text);
    cJSON *object = build_copy(get(r, name));

    if (object == NULL) {
        apply("{apiVersion: %s/%s, kind: %s, metadata: {name: %s, namespace: test, annotations: "
              "{%s}}, spec: %s}",
              r->group, r->version, r->kind, name, annotations, spec);
    } else {
        build_set(object, "spec", build_copy(json_get(wanted, "spec")));
        if (r == &RESOURCE_INGRESS)
            build_set(json_get(object, "metadata"), "annotations",
                      build_copy(json_at(wanted, "metadata", "annotations", NULL)));
        free(text);
        text = json_print(object);
        ck_assert_int_eq(opworld_try(&w, "PUT", path, text), 200);
    }
    json_free(object);
    json_free(wanted);
    free(text);
    free(path);
}

/* Apply the Canary and the object that it refers to. */
static void apply_sources(struct life *l)
{
    char *service = values_in(l, l->now, IN_SERVICE);
    char *analysis = analysis_of(l);
    char *annotations = values_in(l, l->now, IN_INGRESS);
    char *settings = values_in(l, l->now, IN_UPSTREAM);
    char *upstream = build_text("{%s static: {}}", settings);
    char *spec = build_text(
        "{provider: '%s', revertOnDeletion: true, %s targetRef: {apiVersion: apps/v1, kind: "
        "Deployment, name: podinfo}, service: {%s %s}, analysis: {interval: 10s, threshold: 2, "
        "%s}}",
        l->provider->name, l->provider->refs, service, l->provider->service, analysis);

    if (starts_with(l->provider->refs, "ingressRef"))
        put(&RESOURCE_INGRESS, "web", annotations,
            "{rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: "
            "{service: {name: podinfo, port: {number: 80}}}}]}}]}");
    if (starts_with(l->provider->refs, "upstreamRef"))
        put(&RESOURCE_GLOO_UPSTREAM, "own", "", upstream);
    if (starts_with(l->provider->refs, "routeRef"))
        put(&RESOURCE_APISIX_ROUTE, "web", "",
            "{http: [{name: all, match: {paths: [/*]}, backends: [{serviceName: podinfo, "
            "servicePort: 80}]}]}");
    put(&RESOURCE_CANARY, "podinfo", "", spec);
    strbuf_addf(&l->story, "\n%s |%s |%s |%s", service, analysis, annotations, settings);
    free(service);
    free(analysis);
    free(annotations);
    free(settings);
    free(upstream);
    free(spec);
}

static void begin_world(const struct life *l)
{
    const char *const *field = l->port.fields;
    char *ports = build_text("{port: 80, %s %s %s}, {name: admin, port: 9000}", field[TARGET_PORT],
                             field[PORT_NAME], field[APP_PROTOCOL]);

    setup();
    for (const struct resource *const *r = l->provider->more; *r != NULL; r++)
        opworld_add_kind(&w, *r);
    deploy(1, PORTS);
    if (l->has_service)
        service("podinfo", "app: podinfo", ports);
    free(ports);
}

/* ---- edits ---- */

/* Note which of the team's settings become the Canary's, now that `before` is edited. */
static void note_names(struct life *l, const uint32_t *before)
{
    const bool was_on_teams_port = before[PORT] != 2;
    const bool is_on_teams_port = l->now[PORT] != 2;
    const uint32_t target = l->now[TARGET_PORT];

    for (size_t i = 0; i < COUNT(choices); i++)
        l->was_named[i] |= l->now[i] != 0;
    /* A value that the Canary changes stays, if the team's Service agreed with the Canary. */
    for (int f = TARGET_PORT; f <= APP_PROTOCOL && was_on_teams_port && is_on_teams_port; f++) {
        const bool agreed = strcmp(l->port.fields[f], port_values[before[f]].fields[f]) == 0;

        if (before[f] != 0 && l->now[f] != 0 && agreed)
            l->port.fields[f] = port_values[l->now[f]].fields[f];
    }
    /* If the Canary moves to another port, the team's port keeps leading to the same pods. */
    if (was_on_teams_port && !is_on_teams_port && before[TARGET_PORT] != 0)
        l->port.fields[TARGET_PORT] = port_values[before[TARGET_PORT]].fields[TARGET_PORT];
    if (was_on_teams_port ||
        (target != 0 && before[TARGET_PORT] != 0 && target != before[TARGET_PORT]))
        l->added_target = target;
}

/* Write one field of the team's port. A value that the Service has already is no write. */
static void edit_service(struct life *l)
{
    const size_t f = TARGET_PORT + (size_t)rng_below(&l->team, 3);
    const char *value = port_values[rng_below(&l->team, VALUES)].fields[f];
    cJSON *ports = build_copy(json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "ports", NULL));
    cJSON *patch = build_object("spec", build_object("ports", ports, NULL), NULL);
    char *text = build_text("{%s}", value);
    cJSON *field = json_of_yaml(text);
    bool is_new = !json_equal(json_get(ports->child, field->child->string), field->child);

    for (const cJSON *p = ports->child; p != NULL && f == PORT_NAME; p = p->next)
        is_new &= !json_equal(json_get(p, "name"), field->child);
    if (is_new) {
        build_set(ports->child, field->child->string, build_copy(field->child));
        opworld_patch(&w, "/api/v1/namespaces/test/services/podinfo", shown(patch));
        l->port.fields[f] = value;
        strbuf_addf(&l->story, "\nthe team writes %s", value);
        opworld_run_for(&w, 15000);
    }
    json_free(field);
    json_free(patch);
    free(text);
}

static void choose_first(struct life *l, struct rng *rng)
{
    l->has_service = rng_below(rng, 3) > 0;
    l->has_route = rng_below(rng, 3) > 0 && l->provider->kind != NULL;
    l->port = port_values[0];
    l->is_in_git &= l->has_service;
    for (size_t i = 0; i < COUNT(choices); i++)
        l->now[i] = (uint32_t)rng_below(rng, VALUES);
    if (l->has_route) /* or the takeover would stop */
        l->now[PORT] = l->now[HOSTS] = l->now[MATCH] = 0;
    l->strategy = (enum variant)rng_below(&l->strategies, STRATEGIES);
    l->added_target = l->now[TARGET_PORT];
    memcpy(l->first, l->now, sizeof l->now);
}

/* Change a third of the fields. Now and then, the last edit reverts all others. */
static void edit(struct life *l, struct rng *rng, bool is_last)
{
    const bool reverts = rng_below(rng, 4) == 0 && is_last && !l->is_in_git;
    const bool service_is_first = rng_below(&l->team, 2) == 0;
    uint32_t before[COUNT(choices)];

    if (l->is_in_git && service_is_first)
        edit_service(l);
    memcpy(before, l->now, sizeof before);
    for (size_t i = 0; i < COUNT(choices); i++) {
        if (reverts)
            l->now[i] = l->first[i];
        else if (rng_below(rng, 3) == 0)
            l->now[i] = (uint32_t)rng_below(rng, VALUES);
    }
    l->strategy = (enum variant)rng_below(&l->strategies, STRATEGIES);
    note_names(l, before);
    apply_sources(l);
    opworld_run_for(&w, 25000);
    if (l->is_in_git && !service_is_first)
        edit_service(l);
}

/* ---- comparing ---- */

static int by_number(const void *a, const void *b)
{
    return (int)(json_int(*(cJSON *const *)a, "port", 0) - json_int(*(cJSON *const *)b, "port", 0));
}

static void sort_ports(cJSON *spec)
{
    cJSON *list = json_get(spec, "ports");
    cJSON *ports[8];
    size_t count = 0;

    while (count < COUNT(ports) && cJSON_GetArrayItem(list, 0) != NULL)
        ports[count++] = cJSON_DetachItemFromArray(list, 0);
    qsort((void *)ports, count, sizeof(cJSON *), by_number);
    for (size_t i = 0; i < count; i++)
        build_append(list, ports[i]);
}

/* Copy the labels and annotations that the tests set, or that steer a proxy. */
static cJSON *marks_of(const cJSON *object)
{
    static const char *const maps[] = {"labels", "annotations"};
    cJSON *marks = build_object(NULL);

    for (size_t i = 0; i < COUNT(maps); i++) {
        for (const cJSON *m = build_members(json_at(object, "metadata", maps[i], NULL)); m != NULL;
             m = m->next) {
            if (!strchr(m->string, '/') || strstr(m->string, "ingress") ||
                strstr(m->string, "zalando"))
                build_set(marks, m->string, build_copy(m));
        }
    }
    return marks;
}

/* Copy a spec, with the random value of the cookie `side` masked. */
static cJSON *without_cookie(const cJSON *spec)
{
    char *text = json_print(spec);
    const char *cookie = strstr(text, "\"side=");
    char value[COOKIE_LENGTH + 1] = "";
    cJSON *copy;

    if (cookie != NULL)
        (void)snprintf(value, sizeof value, "%s", strchr(cookie, '=') + 1);
    for (char *at = text; cookie != NULL && (at = strstr(at, value)) != NULL; at += COOKIE_LENGTH)
        memset(at, 'x', COOKIE_LENGTH);
    copy = json_parse(text, strlen(text), NULL);
    ck_assert_ptr_nonnull(copy);
    free(text);
    return copy;
}

static bool add_object(void *ctx, const cJSON *object)
{
    const char *name = json_text(json_get(object, "metadata"), "name");
    cJSON *spec = without_cookie(json_get(object, "spec"));
    char *key = build_text("%s %s", json_text(object, "kind"), name);

    json_remove(spec, "clusterIP");
    json_remove(spec, "clusterIPs");
    sort_ports(spec);
    build_set(ctx, key, build_object("spec", spec, "marks", marks_of(object), NULL));
    free(key);
    return true;
}

/* Return the spec and the marks of all Services and routes, by "KIND NAME". */
static cJSON *snapshot(const struct life *l)
{
    cJSON *all = build_object(NULL);

    for (size_t i = 0; i < COUNT(kinds); i++)
        simkube_each(w.k, kinds[i]->group, kinds[i]->plural, "test", add_object, all);
    for (const struct resource *const *r = l->provider->more; *r != NULL; r++)
        simkube_each(w.k, (*r)->group, (*r)->plural, "test", add_object, all);
    return all;
}

static cJSON *spec_in(const cJSON *objects, const struct resource *r)
{
    char *key = build_text("%s podinfo", r->kind);
    cJSON *spec = json_at(objects, key, "spec", NULL);

    free(key);
    return spec;
}

static void expect_equal(const struct life *l, const char *what, const cJSON *is, const cJSON *want)
{
    char *text = build_dup(shown(is));

    ck_assert_msg(json_equal(is, want), "%s\nis   %.900s\nwant %.900s\n%.2000s", what, text,
                  shown(want), strbuf_str(&l->story));
    free(text);
}

/* Add the team's timeout and retries to the route in `objects`, unless the Canary named them. */
static void add_teams_settings(const struct life *l, const cJSON *teams, cJSON *objects)
{
    const struct provider *p = l->provider;
    cJSON *rule;

    if (!l->has_route || p->rules == NULL)
        return;
    cJSON_ArrayForEach(rule, json_get(spec_in(objects, p->kind), p->rules))
    {
        const cJSON *theirs = json_get(spec_in(teams, p->kind), p->rules)->child;

        for (int i = 0; i < 2; i++) {
            if (!l->was_named[TIMEOUT + i])
                build_set(rule, p->settings[i], build_copy(json_get(theirs, p->settings[i])));
        }
    }
}

/* Gloo's Upstreams have the port in their name, and those of an earlier port stay, unused. */
static void expect_like_new(const struct life *l, const cJSON *teams, const cJSON *edited,
                            cJSON *fresh)
{
    add_teams_settings(l, teams, fresh);
    for (const cJSON *o = fresh->child; o != NULL; o = o->next)
        expect_equal(l, o->string, json_get(edited, o->string), o);
    for (const cJSON *o = edited->child; o != NULL; o = o->next) {
        if (!starts_with(o->string, "Upstream "))
            expect_equal(l, o->string, o, json_get(fresh, o->string));
    }
}

/* ---- the deletion ---- */

static void remove_backends(cJSON *v)
{
    json_remove(v, "route");
    json_remove(v, "services");
    json_remove(v, "backendRefs");
    for (cJSON *child = v->child; child != NULL; child = child->next)
        remove_backends(child);
}

static void expect_given_back(const struct life *l, const cJSON *teams, cJSON *last, cJSON *left)
{
    const struct resource *kind = l->provider->kind;
    char *first = values_in(l, l->first, IN_SERVICE);
    char *now = values_in(l, l->now, IN_SERVICE);
    const bool is_edited = strcmp(first, now) != 0;
    const cJSON *service = spec_in(left, &RESOURCE_SERVICE);
    cJSON *selector = build_object("app", build_str("podinfo"), NULL);
    const bool keeps_rules = (is_edited || !l->has_route) && !l->provider->is_restored;

    expect_equal(l, "the selector that is left", json_get(service, "selector"), selector);
    if (l->has_service)
        expect_equal(l, "the ports that are left", json_get(service, "ports"),
                     json_get(spec_in(is_edited ? last : teams, &RESOURCE_SERVICE), "ports"));
    if (kind != NULL && keeps_rules) {
        const char *text = shown(spec_in(left, kind));

        ck_assert_msg(strstr(text, "\"podinfo\"") && !strstr(text, "podinfo-"), "%s", text);
        remove_backends(spec_in(left, kind));
        remove_backends(spec_in(last, kind));
        expect_equal(l, "the rules that are left", spec_in(left, kind), spec_in(last, kind));
    } else if (kind != NULL) {
        expect_equal(l, "the route that is left", spec_in(left, kind), spec_in(teams, kind));
    }
    json_free(selector);
    free(first);
    free(now);
}

/* ---- one life ---- */

static void expect_phase(const struct life *l, int64_t after_ms, const char *phase)
{
    opworld_run_for(&w, after_ms);
    ck_assert_msg(strcmp(opworld_status(&w, "podinfo", "phase"), phase) == 0, "not %s: %s\n%.2000s",
                  phase, strbuf_str(&l->story), strbuf_str(&w.log));
}

static void refuse_write(void *life, const struct simkube_write *write)
{
    const struct life *l = life;

    ck_assert_msg(is_one_of(write->resource, (const char *const[]){"canaries", "events", NULL}),
                  "written at rest: %.900s\n%.2000s", shown(write->after), strbuf_str(&l->story));
}

static void expect_rest(struct life *l)
{
    ck_assert_int_eq(simkube_observe(w.k, refuse_write, l), 0);
    opworld_run_for(&w, 30000);
    simkube_unobserve(w.k, refuse_write, l);
}

/* Take one snapshot at rest, and one after a release. */
static void rest_and_release(const struct life *l, cJSON *ret_objects[2])
{
    ret_objects[0] = snapshot(l);
    deploy(2, PORTS);
    expect_phase(l, 3 * MINUTE, "Succeeded");
    ret_objects[1] = snapshot(l);
}

/* Apply the last Canary, with the targetPort that a port which the operator added has kept. */
static void install_anew(struct life *l)
{
    const uint32_t target = l->now[TARGET_PORT];

    if (l->has_service && l->now[PORT] == 2 && target == 0 && l->added_target != 0) {
        l->now[TARGET_PORT] = l->added_target;
        apply_sources(l);
        opworld_run_for(&w, MINUTE);
        l->now[TARGET_PORT] = target;
    }
    apply_sources(l);
}

static void live(const struct provider *provider, uint64_t seed, bool is_in_git)
{
    struct life l = {.provider = provider,
                     .strategies = rng_init(seed, 1, 0),
                     .is_in_git = is_in_git,
                     .team = rng_init(seed, 2, 0),
                     .story = STRBUF_INIT};
    struct rng rng = rng_init(seed, 0, 0);
    cJSON *teams, *edited[2], *fresh[2], *left;

    choose_first(&l, &rng);
    strbuf_addf(&l.story, "%s, seed %llu, the team's Service: %d, its route: %d", provider->name,
                (unsigned long long)seed, l.has_service, l.has_route);
    begin_world(&l);
    if (l.has_route)
        put(provider->kind, "podinfo", "", provider->route);
    teams = snapshot(&l);
    note_names(&l, l.now);
    apply_sources(&l);
    expect_phase(&l, MINUTE, "Initialized");
    for (int i = 1; i <= EDITS; i++)
        edit(&l, &rng, i == EDITS);
    expect_rest(&l);
    rest_and_release(&l, edited);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    left = snapshot(&l);
    teardown();

    begin_world(&l);
    install_anew(&l);
    expect_phase(&l, MINUTE, "Initialized");
    rest_and_release(&l, fresh);
    teardown();

    for (int i = 0; i < 2; i++)
        expect_like_new(&l, teams, edited[i], fresh[i]);
    expect_given_back(&l, teams, edited[1], left);
    for (int i = 0; i < 2; i++) {
        json_free(edited[i]);
        json_free(fresh[i]);
    }
    json_free(teams);
    json_free(left);
    strbuf_release(&l.story);
}

START_TEST(edited_objects_equal_those_of_a_new_installation)
{
    const char *wanted = getenv("EDIT_SEEDS");
    const uint64_t seeds = wanted ? strtoull(wanted, NULL, 10) : SEEDS;

    for (uint64_t seed = 0; seed < seeds; seed++) {
        live(&providers[_i], seed * COUNT(providers) + (uint64_t)_i, false);
        if (seed % 2 == 0)
            live(&providers[_i], seed * COUNT(providers) + (uint64_t)_i, true);
    }
}
END_TEST

/* The Canary names the team's own targetPort, and a revert removes it again. */
START_TEST(a_reverted_edit_gives_the_teams_ports_back)
{
    live(&providers[COUNT(providers) - 1], 501, false);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(edited_objects_equal_those_of_a_new_installation, providers),
    TEST(a_reverted_edit_gives_the_teams_ports_back),
};

int main(void)
{
    return suite_run("edits", tests, COUNT(tests));
}
