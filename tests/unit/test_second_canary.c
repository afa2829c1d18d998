/* A Canary that is deleted and created again installs as the first one did. */
#include "adapters/base/left_mark.h"
#include "adapters/base/object.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define ROUTE "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/podinfo"
#define AT_PUBLIC "hosts: [shop.test], gateways: [public]"
#define AT_WEB "hosts: [shop.test], gatewayRefs: [{name: web}]"

static void start(void)
{
    setup();
    deploy(1, HTTP(80));
}

static void delete_canary(void)
{
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"));
}

static void install_and_delete(const char *provider, const char *routing)
{
    canary(provider, routing, "");
    run_until("Initialized");
    delete_canary();
}

static const cJSON *route(void)
{
    return get(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo");
}

static void assert_service_has_pods([[maybe_unused]] void *ctx, const struct simkube_write *write)
{
    const cJSON *selector = json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", nullptr);

    ck_assert_msg(selector && simkube_ready_pods(w.k, "test", selector) > 0,
                  "deleted at call %llu: the Service is empty after a write of %s",
                  (unsigned long long)w.act_at, write->resource);
}

/* clang-format off */
static const struct second {
    const char *provider, *first, *second;
    const struct resource *kind;
    const char *has, *lacks; /* parts of the route's spec afterwards */
} seconds[] = {
    {"istio", AT_PUBLIC, "hosts: [store.test], gateways: [public]", &RESOURCE_ISTIO_VIRTUAL_SERVICE, "store.test", "shop.test"},
    {"istio", AT_PUBLIC, "hosts: [shop.test], gateways: [edge]", &RESOURCE_ISTIO_VIRTUAL_SERVICE, "edge", "public"},
    {"istio", AT_PUBLIC ", corsPolicy: {allowOrigin: [a.test]}, timeout: 7s", AT_PUBLIC, &RESOURCE_ISTIO_VIRTUAL_SERVICE, "shop.test", "7s"},
    {"gatewayapi:v1", AT_WEB, AT_WEB ", match: [{uri: {prefix: /shop}}]", &RESOURCE_GATEWAY_V1_HTTPROUTE, "\"/shop\"", "\"/\""},
    {"contour", "match: [{uri: {prefix: /a}}]", "match: [{uri: {prefix: /b}}]", &RESOURCE_CONTOUR_HTTPPROXY, "/b", "/a"},
};
/* clang-format on */

START_TEST(a_second_canary_adopts_the_service_and_the_route)
{
    const struct second *s = &seconds[_i];
    const char *spec;

    install_and_delete(s->provider, s->first);
    canary(s->provider, s->second, "");
    run_until("Initialized");
    spec = shown(json_get(get(s->kind, "podinfo"), "spec"));
    ck_assert_msg(strstr(spec, s->has) && !strstr(spec, s->lacks), "%s", spec);
    ck_assert_ptr_null(strstr(shown(get(s->kind, "podinfo")), LEFT_ANNOTATION));
    ck_assert_ptr_null(strstr(shown(get(&RESOURCE_SERVICE, "podinfo")), "resource-policy"));
    expect_no_writes();

    opworld_delete(&w, CANARY);
    opworld_delete(&w, DEPLOYMENT);
    opworld_run_for(&w, MINUTE);
    ck_assert(!get(&RESOURCE_SERVICE, "podinfo") && !get(s->kind, "podinfo"));
}
END_TEST

START_TEST(both_outlive_a_target_that_is_created_again)
{
    for (int i = 0; i <= _i; i++)
        install_and_delete("istio", AT_PUBLIC);
    opworld_delete(&w, DEPLOYMENT);
    opworld_run_for(&w, MINUTE);
    ck_assert(object_is_left(get(&RESOURCE_SERVICE, "podinfo"), "podinfo"));
    ck_assert(object_is_left(route(), "podinfo"));
    ck_assert(!object_is_left(route(), "other"));
}
END_TEST

static const char *const users_patches[] = {
    "{\"spec\": {\"hosts\": [\"shop.test\", \"by-hand.test\"]}}",
    ("{\"metadata\": {\"annotations\": {\"kubectl.kubernetes.io/last-applied-configuration\": "
     "\"{}\"}}}"),
    "{\"metadata\": {\"annotations\": {\"meta.helm.sh/release-name\": \"shop\"}}}",
};

START_TEST(a_route_that_was_edited_or_applied_is_the_users)
{
    install_and_delete("istio", AT_PUBLIC);
    opworld_patch(&w, ROUTE, users_patches[_i]);
    canary("istio", "hosts: [store.test], gateways: [public]", "");
    run_until("Initializing");
    ck_assert(opworld_events_hold(&w, "serves the host shop.test"));
    ck_assert(json_is_empty(object_owners(route())));
}
END_TEST

START_TEST(the_users_own_service_gets_no_mark)
{
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
    install_and_delete("istio", AT_PUBLIC);
    ck_assert_ptr_null(strstr(shown(get(&RESOURCE_SERVICE, "podinfo")), LEFT_ANNOTATION));
    ck_assert(object_is_left(route(), "podinfo"));
}
END_TEST

START_TEST(a_stopped_second_canary_takes_nothing_along)
{
    install_and_delete("istio", AT_PUBLIC);
    apply("{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: others, "
          "namespace: test}, spec: {podSelector: {matchExpressions: [{key: app, operator: NotIn, "
          "values: [podinfo]}]}}}");
    canary("istio", AT_PUBLIC, "");
    run_until("Initializing");
    delete_canary();
    ck_assert(object_is_left(get(&RESOURCE_SERVICE, "podinfo"), "podinfo"));
    ck_assert(object_is_left(route(), "podinfo"));
}
END_TEST

static void delete_now(struct opworld *v)
{
    opworld_delete(v, CANARY);
}

/* Bit 0: the Service is the user's, and not an earlier Canary's. Bit 1: the route has steps. */
START_TEST(no_deletion_during_an_installation_empties_the_service)
{
    const char *provider = _i & 2 ? "gatewayapi:v1" : "istio";
    const char *routing = _i & 2 ? AT_WEB : AT_PUBLIC;
    struct simkube *before;
    int64_t now_ms;
    uint64_t count = 0;

    if (_i & 1)
        service("podinfo", "app: podinfo", "{name: http, port: 80}");
    install_and_delete(provider, routing);
    canary(provider, routing, "");
    before = w.k;
    now_ms = w.now_ms;
    w.act = delete_now;
    for (uint64_t at = 0; at <= count; at++) { /* the first run counts the calls */
        w.k = simkube_fork(before, 11);
        w.now_ms = now_ms;
        w.calls = 0;
        w.act_at = at;
        simkube_observe(w.k, assert_service_has_pods, nullptr);
        opworld_run_for(&w, 2 * MINUTE);
        count = at == 0 ? w.calls : count;
        ck_assert_msg(at == 0 || !get(&RESOURCE_DEPLOYMENT, "podinfo-primary"),
                      "deleted at call %llu: the primary stays", (unsigned long long)at);
        simkube_free(w.k);
    }
    ck_assert_uint_gt(count, 20);
    w.k = before;
}
END_TEST

static const struct test tests[] = {
    GROUP("all", .setup = start, .teardown = teardown),
    TEST_EACH(a_second_canary_adopts_the_service_and_the_route, seconds),
    TEST_TIMES(both_outlive_a_target_that_is_created_again, 2),
    TEST_EACH(a_route_that_was_edited_or_applied_is_the_users, users_patches),
    TEST(the_users_own_service_gets_no_mark),
    TEST(a_stopped_second_canary_takes_nothing_along),
    TEST_TIMES(no_deletion_during_an_installation_empties_the_service, 4),
};

int main(void)
{
    return suite_run("second canary", tests, COUNT(tests));
}
