/* A route of the operator never leads to a Service that has no pods, or is about to go. */
#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "testbed/simkube/controllers.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define REF(name) "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: " name "},"
#define PATH_TO(name)                                                                              \
    "{path: /" name ", pathType: Prefix, backend: {service: {name: " name ", port: {number: 80}}}}"

static int sightings; /* of what the test waits for */

static int64_t slow_start_ms(void *ctx, const cJSON *pod, int64_t otherwise)
{
    (void)ctx;
    (void)pod;
    (void)otherwise;
    return 25000;
}

static void setup_slow_pods(void)
{
    setup();
    simkube_set_world(w.k, &(struct simkube_world){.pod_start_ms = slow_start_ms});
}

static bool spec_has(const struct resource *r, const char *name, const char *text)
{
    return strstr(shown(json_get(get(r, name), "spec")), text) != NULL;
}

static int64_t ready_pods(const char *deployment)
{
    return json_int(json_get(get(&RESOURCE_DEPLOYMENT, deployment), "status"), "readyReplicas", 0);
}

static int64_t pods_of_service(void)
{
    const cJSON *selector = json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", NULL);

    return ready_pods(json_text(selector, "app"));
}

static void before_next_call(void (*act)(struct opworld *world))
{
    w.act = act;
    w.act_at = w.calls + 1;
}

/* ---- provider nginx behind another controller ---- */

static void ingress(const char *name, const char *class)
{
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: %s, namespace: "
          "test}, spec: {ingressClassName: %s, rules: [{http: {paths: [%s, %s]}}]}}",
          name, class, PATH_TO("podinfo"), PATH_TO("other"));
}

static void expect_pods_behind_ingress(struct opworld *world)
{
    (void)world;
    if (spec_has(&RESOURCE_INGRESS, "web-canary", "podinfo-primary"))
        ck_assert_int_gt(ready_pods("podinfo-primary"), 0);
    if (spec_has(&RESOURCE_INGRESS, "web-canary", "podinfo-canary")) {
        ck_assert_int_gt(ready_pods("podinfo"), 0);
        sightings++;
    }
    before_next_call(expect_pods_behind_ingress);
}

static const struct release {
    const char *analysis, *end;
    double success_rate;
} releases[] = {
    {"{\"iterations\": null, \"stepWeights\": [10, 50]}", "Succeeded", 100},
    {"{\"iterations\": null, \"stepWeights\": [10, 50]}", "Failed", 50},
    {"{\"match\": [{\"headers\": {\"x-beta\": {\"exact\": \"1\"}}}]}", "Succeeded", 100},
};

START_TEST(an_ingress_of_another_controller_always_has_pods)
{
    char patch[200];

    sightings = 0;
    before_next_call(expect_pods_behind_ingress);
    deploy(1, HTTP(80));
    ingress("web", "traefik");
    canary("nginx", "", REF("web"));
    snprintf(patch, sizeof patch, "{\"spec\": {\"analysis\": %s}}", releases[_i].analysis);
    opworld_patch(&w, CANARY, patch);
    run_until("Initialized");
    ck_assert_int_eq(sightings, 0);
    w.metric = releases[_i].success_rate;
    deploy(2, HTTP(80));
    opworld_run_for(&w, 2 * MINUTE);
    run_until(releases[_i].end);
    ck_assert_int_gt(sightings, 0);
    ck_assert(opworld_events_hold(&w, "has the class traefik"));
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
    expect_no_writes();
    ingress("web", "traefik-nginx");
    w.act_at = 0;
    run_until(releases[_i].end);
    ck_assert(spec_has(&RESOURCE_INGRESS, "web-canary", "podinfo-canary"));
}
END_TEST

#define MIDDLEWARES "traefik.ingress.kubernetes.io/router.middlewares"
#define STEP_FOR_AN_HOUR                                                                           \
    "{\"metadata\": {\"annotations\": {\"coalmine.dev/step-lengths\": \"10=1h\"}}, \"spec\": "     \
    "{\"analysis\": {\"iterations\": null, \"stepWeights\": [10]}}}"

static const char *middlewares_of_canary_ingress(void)
{
    const cJSON *metadata = json_get(get(&RESOURCE_INGRESS, "web-canary"), "metadata");

    return json_text(json_get(metadata, "annotations"), MIDDLEWARES);
}

static void protect_ingress(const char *middlewares)
{
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: "
          "test, annotations: {%s: %s}}, spec: {ingressClassName: traefik, rules: [{http: {paths: "
          "[%s]}}]}}",
          MIDDLEWARES, middlewares, PATH_TO("podinfo"));
}

static void expect_authentication(struct opworld *world)
{
    (void)world;
    if (get(&RESOURCE_INGRESS, "web-canary"))
        ck_assert_msg(starts_with(middlewares_of_canary_ingress(), "auth"), "an open route");
    before_next_call(expect_authentication);
}

START_TEST(no_ingress_of_a_new_controller_lacks_its_authentication)
{
    deploy(1, HTTP(80));
    ingress("web", "nginx");
    canary("nginx", "", REF("web"));
    opworld_patch(&w, CANARY, STEP_FOR_AN_HOUR);
    run_until("Initialized");
    protect_ingress("auth");
    run_until("Initialized");
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
    expect_no_writes();
    before_next_call(expect_authentication);
    deploy(2, HTTP(80));
    run_until("Progressing");
    ck_assert_str_eq(middlewares_of_canary_ingress(), "auth");
    protect_ingress("auth2");
    run_until("Progressing");
    ck_assert_str_eq(middlewares_of_canary_ingress(), "auth2");
    w.act_at = 0;
    ingress("web", "nginx");
    run_until("Progressing");
    ck_assert(spec_has(&RESOURCE_INGRESS, "web-canary", "podinfo-canary"));
    ck_assert_str_eq(middlewares_of_canary_ingress(), "");
}
END_TEST

/* Add the idle canary Ingress of 0.17.3, without an owner. `metadata` has further members. */
static void idle_ingress(const char *backend, const char *metadata)
{
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web-canary, "
          "namespace: test, %s}, spec: {ingressClassName: traefik, rules: [{http: {paths: [{path: "
          "/, pathType: Prefix, backend: {service: {name: %s, port: {number: 80}}}}]}}]}}",
          metadata, backend);
}

#define MARKS                                                                                      \
    "annotations: {helm.toolkit.fluxcd.io/driftDetection: disabled, "                              \
    "nginx.ingress.kubernetes.io/canary: 'true', nginx.ingress.kubernetes.io/canary-weight: '0'}"
#define INGRESS "/apis/networking.k8s.io/v1/namespaces/test/ingresses/web"

/* clang-format off */
static const struct upgrade {
    const char *name, *path, *patch, *backend, *metadata;
    bool stays;
} upgrades[] = {
    {"at rest", CANARY, "{}", "podinfo-primary", MARKS, false},
    {"the source leads elsewhere", INGRESS, "{\"spec\": {\"rules\": [{\"host\": \"a.example\"}]}}", "podinfo-primary", MARKS, false},
    {"the source is gone", INGRESS, NULL, "podinfo-primary", MARKS, false},
    {"the target is gone", DEPLOYMENT, NULL, "podinfo-primary", MARKS, false},
    {"the Canary is invalid", CANARY, "{\"metadata\": {\"annotations\": {\"coalmine.dev/step-lengths\": \"x\"}}}", "podinfo-primary", MARKS, false},
    {"the ingressRef has changed", CANARY, "{\"spec\": {\"ingressRef\": {\"name\": \"shop\"}}}", "podinfo-primary", MARKS, false},
    {"the Canary is suspended", CANARY, "{\"spec\": {\"suspend\": true}}", "podinfo-primary", MARKS, true},
    {"another Canary made it", CANARY, "{}", "other-primary", MARKS, true},
    {"the team made it", CANARY, "{}", "podinfo-primary", "annotations: {}", true},
};
/* clang-format on */

START_TEST(an_upgrade_deletes_the_operators_idle_ingress)
{
    const struct upgrade *u = &upgrades[_i];

    deploy(1, HTTP(80));
    ingress("web", "traefik");
    canary("nginx", "", REF("web"));
    run_until("Initialized");
    idle_ingress(u->backend, u->metadata);
    if (u->patch)
        opworld_patch(&w, u->path, u->patch);
    else
        opworld_delete(&w, u->path);
    opworld_run_for(&w, MINUTE);
    ck_assert_msg((get(&RESOURCE_INGRESS, "web-canary") != NULL) == u->stays, "%s", u->name);
}
END_TEST

static void allow_deletes(struct opworld *world)
{
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "web-canary"));
    world->undeletable = NULL;
}

START_TEST(a_refused_delete_is_tried_again)
{
    const bool is_invalid = _i == 1; /* such a Canary gets no regular ticks */

    deploy(1, HTTP(80));
    ingress("web", "traefik");
    canary("nginx", "", REF("web"));
    run_until("Initialized");
    idle_ingress("podinfo-primary", MARKS);
    if (is_invalid)
        opworld_annotate(&w, "step-lengths", "x");
    w.undeletable = "/ingresses/";
    w.later = allow_deletes;
    w.later_ms = MINUTE;
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert(opworld_events_hold(&w, "is idle, and may bypass"));
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
}
END_TEST

/* ---- the VirtualService of a deleted Canary ---- */

static void watch_virtual_service(struct opworld *world)
{
    (void)world;
    if (spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "\"host\":\"podinfo\"")) {
        ck_assert(!spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "podinfo-"));
        ck_assert_int_eq(pods_of_service(), 4);
        sightings++;
    }
    before_next_call(watch_virtual_service);
}

START_TEST(a_deletion_leads_the_route_to_the_service)
{
    const bool has_own_service = _i == 0;

    deploy(1, HTTP(80));
    if (has_own_service)
        service("podinfo", "app: podinfo", "{name: http, port: 80}");
    canary("istio", "", "revertOnDeletion: true,");
    run_until("Initialized");
    sightings = 0;
    before_next_call(watch_virtual_service);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    ck_assert(spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "\"host\":\"podinfo\""));
    ck_assert(sightings > 0);
}
END_TEST

/* ---- the order of steps for Gloo in docs/guides/providers.md ---- */

static bool delegates; /* the user's route leads to the operator's table, not to their Upstream */

static void expect_pods_behind_gloo(struct opworld *world)
{
    const char *name = delegates ? "test-podinfo-primaryupstream-80" : "podinfo";
    const cJSON *kube = json_at(get(&RESOURCE_GLOO_UPSTREAM, name), "spec", "kube", NULL);

    (void)world;
    ck_assert(!delegates || spec_has(&RESOURCE_GLOO_ROUTE_TABLE, "podinfo", name));
    ck_assert_str_eq(json_text(kube, "serviceName"), delegates ? "podinfo-primary" : "podinfo");
    ck_assert_ptr_null(json_get(kube, "selector"));
    ck_assert_int_eq(delegates ? ready_pods("podinfo-primary") : pods_of_service(), 4);
    before_next_call(expect_pods_behind_gloo);
}

static void delegate_once_initialized(struct opworld *world)
{
    delegates = strcmp(opworld_status(world, "podinfo", "phase"), "Initialized") == 0;
    expect_pods_behind_gloo(world);
    before_next_call(delegate_once_initialized);
}

/* Return the guide's YAML from `start` to the end of its block, with the names of this test. */
static const char *from_guide(struct arena *arena, const char *start)
{
    const char *text;
    size_t len;

    ck_assert_int_eq(file_read(arena, "docs/guides/providers.md", 0, &text, &len), 0);
    text = strstr(arena_printf(arena, "%.*s", (int)len, text), start);
    ck_assert_ptr_nonnull(text);
    text = arena_printf(arena, "%.*s", (int)strcspn(text, "`") - 1, text);
    return text_replaced(arena, text_replaced(arena, text, "web", "podinfo"), "shop", "test");
}

START_TEST(gloo_has_all_pods_from_the_installation_to_the_deletion)
{
    struct arena *arena = arena_new(SIZE_MAX);

    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
    opworld_run_for(&w, MINUTE);
    apply("%s", from_guide(arena, "apiVersion: gloo.solo.io/v1\nkind: Upstream"));
    before_next_call(delegate_once_initialized);
    canary("gloo", "",
           arena_printf(arena, "revertOnDeletion: true, %s,", from_guide(arena, "upstreamRef: {")));
    arena_free(arena);
    run_until("Initialized");
    ck_assert(delegates);
    delegates = false;
    expect_pods_behind_gloo(&w);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    expect_pods_behind_gloo(&w);
}
END_TEST

/* ---- the hints of CM735 and CM727 ---- */

enum { PODS_MIN = 3 }; /* of 4, because a rolling update may take a quarter away */

static void expect_pods_behind_istio(struct opworld *world)
{
    (void)world;
    ck_assert_int_ge(pods_of_service(), PODS_MIN);
    if (spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "podinfo-primary"))
        ck_assert_int_ge(ready_pods("podinfo-primary"), PODS_MIN);
    sightings++;
    before_next_call(expect_pods_behind_istio);
}

static void install_and_count_pods(void)
{
    deploy(1, HTTP(80) ", {containerPort: 9090}");
    canary("istio", "", "");
    run_until("Initialized");
    sightings = 0;
    before_next_call(expect_pods_behind_istio);
}

START_TEST(a_merged_route_serves_the_gateway_and_the_mesh)
{
    const cJSON *route;

    install_and_count_pods();
    apply(
        "{apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: public, "
        "namespace: test}, spec: {hosts: [shop.test], gateways: [web], http: [{route: "
        "[{destination: {host: podinfo}}]}]}}");
    run_until("Initialized");
    ck_assert(opworld_events_hold(&w, "or callers in the mesh lose the weights"));
    canary("istio", "hosts: [shop.test], gateways: [web, mesh]", "");
    opworld_delete(&w, "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/public");
    opworld_run_for(&w, 10000); /* one interval */
    route = json_get(get(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo"), "spec");
    ck_assert_str_eq(shown(json_get(route, "gateways")), "[\"web\",\"mesh\"]");
    ck_assert_str_eq(shown(json_get(route, "hosts")), "[\"shop.test\",\"podinfo\"]");
    run_until("Initialized");
    ck_assert_ptr_null(routed());
    ck_assert_int_gt(sightings, 0);
}
END_TEST

START_TEST(a_newly_named_metrics_port_is_discovered_before_its_release_is_analysed)
{
    install_and_count_pods();
    deploy(1, HTTP(80) ", {name: metrics, containerPort: 9090}");
    canary("istio", "portDiscovery: true", "");
    opworld_run_for(&w, 25000); /* no new pod is ready yet */
    ck_assert(spec_has(&RESOURCE_SERVICE, "podinfo-canary", "\"metrics\",\"port\":9090"));
    opworld_run_for(&w, 2 * MINUTE);
    run_until("Succeeded");
    ck_assert(spec_has(&RESOURCE_SERVICE, "podinfo", "\"metrics\",\"port\":9090"));
    ck_assert_int_gt(sightings, 0);
}
END_TEST

static const struct test tests[] = {
    GROUP("backends", .setup = setup_slow_pods, .teardown = teardown),
    TEST_EACH(an_ingress_of_another_controller_always_has_pods, releases),
    TEST(no_ingress_of_a_new_controller_lacks_its_authentication),
    TEST_EACH(an_upgrade_deletes_the_operators_idle_ingress, upgrades),
    TEST_TIMES(a_refused_delete_is_tried_again, 2),
    TEST_TIMES(a_deletion_leads_the_route_to_the_service, 2),
    TEST(gloo_has_all_pods_from_the_installation_to_the_deletion),
    TEST(a_merged_route_serves_the_gateway_and_the_mesh),
    TEST(a_newly_named_metrics_port_is_discovered_before_its_release_is_analysed),
};

int main(void)
{
    return suite_run("route backends", tests, COUNT(tests));
}
