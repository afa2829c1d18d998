/* An edit that moves the route leaves no weight on the canary, and hides nothing in silence. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define REF(name) "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: " name "},"
#define OWN "metadata: {name: podinfo, namespace: test}, spec: "
#define REVERTS "revertOnDeletion: true,"
#define AT_WEB "gatewayRefs: [{name: web}]"
#define LEFT " is left from"

static bool spec_has(const struct resource *r, const char *name, const char *text)
{
    return strstr(shown(json_get(get(r, name), "spec")), text) != NULL;
}

/* ---- ingressRef ---- */

static void ingress(const char *name)
{
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: %s, namespace: "
          "test}, spec: {rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, "
          "backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}",
          name);
}

static void install_with_ingress(const char *provider)
{
    deploy(1, HTTP(80));
    ingress("web");
    ingress("shop");
    canary(provider, "", REF("web"));
    run_until("Initialized");
}

START_TEST(the_old_canary_ingress_is_deleted)
{
    const char *provider = _i % 2 ? "skipper" : "nginx";

    w.options.separate_mesh = _i / 2 == 1; /* then it has no owner */
    install_with_ingress(provider);
    canary(provider, "", REF("shop"));
    run_until("Initialized");
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "web"));
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "shop-canary"));
    expect_no_writes();
}
END_TEST

/* docs/migrate/leave-ingress-nginx.md leaves only the user's Ingress to delete. */
START_TEST(another_provider_needs_no_canary_ingress)
{
    install_with_ingress("nginx");
    canary("gatewayapi:v1", AT_WEB, "");
    run_until("Initialized");
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "web"));
    ck_assert(!opworld_events_hold(&w, LEFT));
}
END_TEST

START_TEST(a_users_ingress_with_that_name_stays)
{
    install_with_ingress("nginx");
    opworld_delete(&w, "/apis/networking.k8s.io/v1/namespaces/test/ingresses/web-canary");
    ingress("web-canary");
    canary("nginx", "", REF("shop"));
    run_until("Initialized");
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "web-canary"));
}
END_TEST

START_TEST(a_refused_deletion_warns_holds_no_release_and_is_tried_again)
{
    install_with_ingress("nginx");
    w.undeletable = "/ingresses/";
    canary("nginx", "", REF("shop"));
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert(opworld_events_hold(&w, "Ingress web-canary.test" LEFT));
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "web-canary"));
    w.undeletable = NULL;
    run_until("Succeeded");
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
}
END_TEST

/* ---- coalmine.dev/route-kind ---- */

static void begin_release(void)
{
    opworld_patch(&w, CANARY,
                  "{\"spec\": {\"analysis\": {\"iterations\": null, \"stepWeight\": 1, "
                  "\"maxWeight\": 25}}}");
    deploy(2, HTTP(80));
    run_until("Progressing");
}

START_TEST(another_route_kind_waits_for_the_release)
{
    const bool is_users = _i == 1;

    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_GRPCROUTE);
    deploy(1, HTTP(80));
    if (is_users)
        apply("{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, " OWN
              "{parentRefs: [{name: web}], rules: [{backendRefs: [{name: podinfo, port: 80}]}]}}");
    canary("gatewayapi:v1", AT_WEB, "");
    run_until("Initialized");
    begin_release();
    opworld_annotate(&w, "route-kind", "GRPCRoute");
    opworld_run_for(&w, 20000);
    ck_assert_ptr_null(get(&RESOURCE_GATEWAY_V1_GRPCROUTE, "podinfo"));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(get(&RESOURCE_GATEWAY_V1_GRPCROUTE, "podinfo"));
    ck_assert(spec_has(&RESOURCE_GATEWAY_V1_HTTPROUTE, "podinfo",
                       is_users ? "[{\"name\":\"podinfo\",\"port\":80}]"
                                : "\"name\":\"podinfo-canary\",\"port\":80,\"weight\":0"));
    ck_assert(opworld_events_hold(&w, "HTTPRoute podinfo.test" LEFT) != is_users);
}
END_TEST

/* Earlier versions did not store the kind in the condition Pinned. */
START_TEST(an_upgrade_during_a_release_keeps_the_grpc_route)
{
    cJSON *status, *pinned, *place;
    char *patch;

    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_GRPCROUTE);
    deploy(1, HTTP(80));
    canary("gatewayapi:v1", AT_WEB, "");
    opworld_annotate(&w, "route-kind", "GRPCRoute");
    opworld_annotate(&w, "series", "grpc_server_handled_total status=grpc_code codes=grpc");
    run_until("Initialized");
    begin_release();
    status = build_copy(json_get(get(&RESOURCE_CANARY, "podinfo"), "status"));
    pinned = condition_find(status, "Pinned");
    place = json_parse(json_text(pinned, "message"), strlen(json_text(pinned, "message")), NULL);
    ck_assert_ptr_nonnull(json_get(place, "routeKind"));
    json_remove(place, "routeKind");
    build_set(pinned, "message", build_str(shown(place)));
    status = build_object("status", status, NULL);
    patch = json_print(status);
    opworld_patch(&w, CANARY "/status", patch);
    run_until("Succeeded");
    ck_assert_ptr_null(get(&RESOURCE_GATEWAY_V1_HTTPROUTE, "podinfo"));
    ck_assert(!opworld_events_hold(&w, "until the rollout under way is over"));
    free(patch);
    json_free(place);
    json_free(status);
}
END_TEST

/* ---- service.name ---- */

START_TEST(a_new_name_and_provider_leave_no_route_in_silence)
{
    const bool is_users = _i == 1;

    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{port: 80}");
    if (is_users)
        apply("{apiVersion: networking.istio.io/v1beta1, kind: VirtualService, " OWN
              "{hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}");
    canary("istio", "", REVERTS);
    run_until("Initialized");
    canary("gatewayapi:v1", "name: shop, " AT_WEB, REVERTS);
    run_until("Initialized");
    ck_assert(spec_has(&RESOURCE_SERVICE, "podinfo", "podinfo-primary"));
    ck_assert(spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "podinfo-") != is_users);
    ck_assert(opworld_events_hold(&w, "VirtualService podinfo.test" LEFT) != is_users);
}
END_TEST

static void forbid_reading(const char *path)
{
    w.failing.for_good = true;
    w.failing.how = FAIL_403;
    (void)snprintf(w.failing.path, sizeof w.failing.path, "%s", path);
}

START_TEST(lost_permissions_for_the_old_provider_hold_no_deletion)
{
    deploy(1, HTTP(80));
    canary("istio", "", REVERTS);
    run_until("Initialized");
    forbid_reading("/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/podinfo");
    canary("gatewayapi:v1", AT_WEB, REVERTS);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
}
END_TEST

static const char *selector_of(const char *name)
{
    return shown(json_at(get(&RESOURCE_SERVICE, name), "spec", "selector", NULL));
}

/* Another writer changes the Service between the operator's read and its write. */
static void cause_conflict(struct opworld *world)
{
    char *patch = build_text("{\"metadata\": {\"labels\": {\"touch\": \"%llu\"}}}",
                             (unsigned long long)world->calls);

    opworld_patch(world, "/api/v1/namespaces/test/services/podinfo", patch);
    world->act_at = world->calls + 1;
    free(patch);
}

START_TEST(a_deletion_waits_until_the_earlier_service_is_given_back)
{
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{port: 80}");
    service("shop", "team: shop", "{port: 80}");
    canary("istio", "", REVERTS);
    run_until("Initialized");
    canary("istio", "name: shop", REVERTS);
    run_until("Initialized");
    opworld_delete(&w, CANARY);
    w.act = cause_conflict;
    w.act_at = w.calls + 1;
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert_ptr_nonnull(get(&RESOURCE_CANARY, "podinfo"));
    w.act_at = 0;
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    ck_assert_str_eq(selector_of("podinfo"), "{\"app\":\"podinfo\"}");
    ck_assert_str_eq(selector_of("shop"), "{\"team\":\"shop\"}");
}
END_TEST

static const struct test tests[] = {
    GROUP("moves", .setup = setup, .teardown = teardown),
    TEST_TIMES(the_old_canary_ingress_is_deleted, 4),
    TEST(another_provider_needs_no_canary_ingress),
    TEST(a_users_ingress_with_that_name_stays),
    TEST(a_refused_deletion_warns_holds_no_release_and_is_tried_again),
    TEST_TIMES(another_route_kind_waits_for_the_release, 2),
    TEST(an_upgrade_during_a_release_keeps_the_grpc_route),
    TEST_TIMES(a_new_name_and_provider_leave_no_route_in_silence, 2),
    TEST(lost_permissions_for_the_old_provider_hold_no_deletion),
    TEST(a_deletion_waits_until_the_earlier_service_is_given_back),
};

int main(void)
{
    return suite_run("moved routes", tests, COUNT(tests));
}
