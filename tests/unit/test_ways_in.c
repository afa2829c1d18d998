/* The operator names routes of every kind that lead past the weights, and asks the server little. */
#include "adapters/router/reach.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define HOUR (60 * MINUTE)
#define OBJECT(api, kind, name)                                                                    \
    "{apiVersion: " api ", kind: " kind ", metadata: {namespace: test, name: " name "}, spec: "
#define GATEWAY_ROUTE(kind, name)                                                                  \
    OBJECT("gateway.networking.k8s.io/v1", kind, name)                                             \
    "{parentRefs: [{name: old}], rules: [{backendRefs: [{name: podinfo, port: 80}]}]}}"
#define HTTP_ROUTE(name) GATEWAY_ROUTE("HTTPRoute", name)
#define PATH(service)                                                                              \
    "{path: /" service ", pathType: Prefix, backend: {service: {name: " service                    \
    ", port: {number: 80}}}}"
#define INGRESS(name)                                                                              \
    OBJECT("networking.k8s.io/v1", "Ingress", name)                                                \
    "{rules: [{host: shop.test, http: {paths: [" PATH("podinfo") "]}}]}}"
#define VIRTUAL_SERVICE                                                                            \
    OBJECT("networking.istio.io/v1beta1", "VirtualService", "old")                                 \
    "{hosts: [shop.test], gateways: [old], http: [{route: [{destination: {host: podinfo}}]}]}}"
#define PROXY                                                                                      \
    OBJECT("projectcontour.io/v1", "HTTPProxy", "old")                                             \
    "{routes: [{services: [{name: podinfo, port: 80}]}]}}"
#define AT_WEB "gatewayRefs: [{name: web}]"
#define OWN_INGRESS "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: own},"

static void start(void)
{
    setup();
    w.options.watch_all_routes = true;
    deploy(1, HTTP(80));
}

static bool is_named(const char *route)
{
    char text[100];

    snprintf(text, sizeof text, "%s" REACH_LEADS_TO "podinfo.test", route);
    return strstr(json_text(routed(), "message"), text) != NULL;
}

static size_t count_in(const struct strbuf *text, const char *part)
{
    size_t count = 0;

    for (const char *at = strbuf_str(text); (at = strstr(at, part)) != NULL; at++)
        count++;
    return count;
}

/* ---- which routes are named ---- */

static const struct way_in {
    const char *provider, *service, *more, *route;
    const char *named; /* NULL = none is */
} ways_in[] = {
    {"gatewayapi:v1", AT_WEB, "", INGRESS("podinfo"), "Ingress podinfo.test"},
    {"gatewayapi:v1", AT_WEB, "", VIRTUAL_SERVICE, "VirtualService old.test"},
    {"gatewayapi:v1", AT_WEB, "", GATEWAY_ROUTE("GRPCRoute", "old"), "GRPCRoute old.test"},
    {"istio", "", "", HTTP_ROUTE("podinfo"), "HTTPRoute podinfo.test"},
    {"istio", "", "", PROXY, "HTTPProxy old.test"},
    {"istio", "", "", INGRESS("old"), "Ingress old.test"},
    {"istio", "", "",
     INGRESS("old, annotations: {nginx.ingress.kubernetes.io/service-upstream: 'true'}"), NULL},
    {"linkerd", "", "", INGRESS("old"), "Ingress old.test"},
    {"linkerd", "", "", HTTP_ROUTE("old"), NULL}, /* its gateway may be in the mesh */
    {"contour", "", "", PROXY, "HTTPProxy old.test"},
    {"contour", "", "",
     OBJECT("traefik.io/v1alpha1", "TraefikService",
            "old") "{weighted: {services: [{name: podinfo, port: 80}]}}}",
     "TraefikService old.test"},
    {"traefik", "", "",
     OBJECT("apisix.apache.org/v2", "ApisixRoute",
            "old") "{http: [{backends: [{serviceName: podinfo, servicePort: 80}]}]}}",
     "ApisixRoute old.test"},
    {"traefik", "", "",
     OBJECT("gateway.solo.io/v1", "RouteTable",
            "old") "{routes: [{routeAction: {single: {upstream: {name: test-podinfo-80}}}}]}}",
     "RouteTable old.test"},
    {"nginx", "", OWN_INGRESS, HTTP_ROUTE("old"), "HTTPRoute old.test"},
    {"nginx", "", OWN_INGRESS, INGRESS("old"), NULL},
    {"skipper", "", OWN_INGRESS, INGRESS("podinfo"), "Ingress podinfo.test"},
    {"kubernetes", "", "", INGRESS("old"), NULL},
};

START_TEST(a_route_of_any_kind_is_named_while_the_canary_sleeps)
{
    const struct way_in *way = &ways_in[_i];

    opworld_add_kind(&w, &RESOURCE_INGRESS);
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_GRPCROUTE);
    opworld_add_kind(&w, &RESOURCE_APISIX_ROUTE);
    opworld_add_kind(&w, &RESOURCE_SMI_V1ALPHA1);
    if (*way->more)
        apply(INGRESS("own"));
    canary(way->provider, way->service, way->more);
    run_until("Initialized");
    ck_assert(!opworld_events_hold(&w, REACH_LEADS_TO));
    w.later_yaml = way->route;
    w.later_ms = 2 * MINUTE;
    run_until("Initialized");
    ck_assert_int_eq(opworld_events_hold(&w, REACH_LEADS_TO), way->named != NULL);
    ck_assert_msg(way->named == NULL || is_named(way->named), "%s", shown(routed()));
}
END_TEST

START_TEST(several_routes_are_named_until_they_go_and_stop_no_release)
{
    apply(HTTP_ROUTE("old"));
    apply(PROXY);
    canary("istio", "", "");
    run_until("Initialized");
    ck_assert(is_named("HTTPRoute old.test"));
    ck_assert(is_named("HTTPProxy old.test"));
    deploy(2, HTTP(80));
    opworld_delete_later(&w, "/apis/projectcontour.io/v1/namespaces/test/httpproxies/old",
                         2 * MINUTE);
    run_until("Succeeded");
    ck_assert(is_named("HTTPRoute old.test"));
    ck_assert(!is_named("HTTPProxy old.test"));
}
END_TEST

START_TEST(a_new_process_writes_nothing_while_it_waits_for_a_list)
{
    apply(HTTP_ROUTE("old"));
    canary("istio", "", "");
    w.late_list = "/httproutes?";
    w.late_ms = 25000;
    run_until("Initialized");
    ck_assert(is_named("HTTPRoute old.test"));
    expect_no_writes();
}
END_TEST

/* ---- kinds that are missing or forbidden ---- */

static void allow(const char *groups)
{
    w.user = "operator";
    apply("{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: op}, "
          "rules: [{apiGroups: ['', apps, autoscaling, flagger.app, networking.istio.io, %s], "
          "resources: ['*'], verbs: ['*']}, {apiGroups: [policy, networking.k8s.io], resources: "
          "[poddisruptionbudgets, networkpolicies], verbs: [list, watch]}]}",
          groups);
    apply("{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: "
          "op}, roleRef: {kind: ClusterRole, name: op}, subjects: [{kind: User, name: operator}]}");
}

/* Of the seven other kinds, HTTPRoutes are there, GRPCRoutes are not, and five are forbidden. */
START_TEST(missing_and_forbidden_kinds_cost_a_few_calls_an_hour_and_no_warning)
{
    uint64_t calls[2];

    allow("gateway.networking.k8s.io");
    apply(PROXY);
    canary("istio", "", "");
    run_until("Initialized");
    /* Only later releases write the same: each first clears the counts of the one before. */
    deploy(2, HTTP(80));
    run_until("Succeeded");
    for (int all = 0; all < 2; all++) {
        w.options.watch_all_routes = all;
        deploy(3 + all, HTTP(80));
        w.calls = 0;
        opworld_run_for(&w, HOUR + MINUTE);
        calls[all] = w.calls;
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    }
    /* seven questions and two lists; after the hour, five questions and one list */
    ck_assert_uint_eq(calls[1] - calls[0], 7 + 2 + 5 + 1);
    ck_assert_uint_eq(w.refusals, 0);
    ck_assert_uint_eq(count_in(&w.log, "watching"), 0);
    ck_assert_ptr_null(routed());
}
END_TEST

static void install_grpc_routes(struct opworld *v)
{
    opworld_add_kind(v, &RESOURCE_GATEWAY_V1_GRPCROUTE);
    apply(GATEWAY_ROUTE("GRPCRoute", "old"));
    allow("gateway.networking.k8s.io, projectcontour.io");
}

START_TEST(a_kind_or_a_right_that_comes_later_is_seen_after_an_hour)
{
    allow("gateway.networking.k8s.io");
    apply(PROXY);
    canary("istio", "", "");
    w.later = install_grpc_routes;
    w.later_ms = 5 * MINUTE;
    opworld_run_for(&w, HOUR + 5 * MINUTE);
    ck_assert(is_named("GRPCRoute old.test"));
    ck_assert(is_named("HTTPProxy old.test"));
}
END_TEST

static void move_to_contour(struct opworld *v)
{
    (void)v;
    allow("projectcontour.io");
    canary("contour", "", "");
}

START_TEST(a_kind_that_a_canary_needs_is_watched_at_once)
{
    allow("none");
    canary("istio", "", "");
    w.later = move_to_contour;
    w.later_ms = 2 * MINUTE;
    run_until("Initialized");
    ck_assert_ptr_nonnull(get(&RESOURCE_CONTOUR_HTTPPROXY, "podinfo"));
    ck_assert_uint_gt(count_in(&w.watches, "/httpproxies?"), 0);
}
END_TEST

START_TEST(flaggers_profile_makes_the_same_calls)
{
    uint64_t calls[2];

    w.options.deviations = PROFILE_FLAGGER_1_44;
    apply(HTTP_ROUTE("old"));
    canary("istio", "", "");
    run_until("Initialized");
    for (int all = 0; all < 2; all++) {
        w.options.watch_all_routes = all;
        w.calls = 0;
        run_until("Initialized");
        calls[all] = w.calls;
    }
    ck_assert_uint_eq(calls[1], calls[0]);
    ck_assert_ptr_null(routed());
}
END_TEST

static const struct test tests[] = {
    GROUP("named", .setup = start, .teardown = teardown),
    TEST_EACH(a_route_of_any_kind_is_named_while_the_canary_sleeps, ways_in),
    TEST(several_routes_are_named_until_they_go_and_stop_no_release),
    TEST(a_new_process_writes_nothing_while_it_waits_for_a_list),
    GROUP("absent", .setup = start, .teardown = teardown),
    TEST(missing_and_forbidden_kinds_cost_a_few_calls_an_hour_and_no_warning),
    TEST(a_kind_or_a_right_that_comes_later_is_seen_after_an_hour),
    TEST(a_kind_that_a_canary_needs_is_watched_at_once),
    TEST(flaggers_profile_makes_the_same_calls),
};

int main(void)
{
    return suite_run("ways in", tests, COUNT(tests));
}
