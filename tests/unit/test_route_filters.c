/* No route of a Canary opens what the user's route protects. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define ROUTES "/apis/gateway.networking.k8s.io/v1/namespaces/test/httproutes/"
#define EXTENSION(name)                                                                            \
    "{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: " name "}}"
#define LOGIN "filters: [" EXTENSION("login") "], "
#define SAYS_LOGIN "traefik.io/Middleware/login"
#define SAYS_LIMIT "traefik.io/Middleware/limit"
#define NO_USER "{type: RequestHeaderModifier, requestHeaderModifier: {remove: [X-User]}}"
#define PATH(value) "matches: [{path: {value: " value "}}], "
#define TO_APP "backendRefs: [{name: podinfo, port: 80}]"
#define SHOP "hosts: [shop.test]"
#define STEPS "stepWeights: [30, 60]"

static void route(const char *name, const char *rules)
{
    apply("{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s, "
          "namespace: test}, spec: {parentRefs: [{name: web}], hostnames: [shop.test], rules: "
          "[%s]}}",
          name, rules);
}

/* `filters` is the annotation's value, or NULL. */
static void gateway_canary(const char *filters, const char *in_service, const char *strategy)
{
    apply("{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, namespace: "
          "test, annotations: {%s: '%s'}}, spec: {provider: 'gatewayapi:v1', revertOnDeletion: "
          "true, targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, service: "
          "{port: 80, gatewayRefs: [{name: web}], %s}, analysis: {interval: 10s, threshold: 2, "
          "%s}}}",
          filters ? "coalmine.dev/route-filters" : "other", filters ? filters : "", in_service,
          strategy);
}

static void annotate(const char *json_value)
{
    char *patch = build_text("{\"metadata\":{\"annotations\":{\"coalmine.dev/route-filters\":%s}}}",
                             json_value);

    ck_assert_int_eq(opworld_try(&w, "PATCH", CANARY, patch), 200);
    free(patch);
}

static const cJSON *own_route(void)
{
    return get(&RESOURCE_GATEWAY_V1_HTTPROUTE, "podinfo");
}

/* ---- before the first write ---- */

/* clang-format off */
static const struct meeting {
    const char *name, *rules, *filters, *service;
    const char *said; /* NULL = the Canary is installed */
} meetings[] = {
    {"other", "{" LOGIN TO_APP "}", NULL, SHOP, "route-filters: " SAYS_LOGIN},
    {"other", "{" LOGIN TO_APP "}", "none", SHOP, "applies ExtensionRef to /"},
    {"other", "{" LOGIN TO_APP "}", SAYS_LIMIT, SHOP, "applies ExtensionRef to /"},
    {"other", "{" LOGIN TO_APP "}", SAYS_LIMIT ", " SAYS_LOGIN, SHOP, NULL},
    {"podinfo", "{" LOGIN TO_APP "}", NULL, SHOP, "route-filters: " SAYS_LOGIN},
    {"podinfo", "{" LOGIN TO_APP "}", SAYS_LOGIN, SHOP, NULL},
    /* hosts */
    {"other", "{" LOGIN TO_APP "}", NULL, "hosts: [inside.test]", NULL},
    {"other", "{" LOGIN TO_APP "}", NULL, "hosts: ['*.test']", "applies ExtensionRef"},
    {"other", "{" PATH("/admin") LOGIN TO_APP "}", NULL, "", "ExtensionRef to /admin"},
    /* paths: the more exact match wins */
    {"other", "{" PATH("/admin") LOGIN TO_APP "}", NULL, SHOP, NULL},
    {"other", "{" LOGIN TO_APP "}", NULL, SHOP ", match: [{uri: {exact: /a}}]", "ExtensionRef to /"},
    {"other", "{" PATH("/api/") LOGIN TO_APP "}", NULL, SHOP ", match: [{uri: {prefix: /api}}]", "to /api/"},
    {"other", "{" PATH("/api") LOGIN TO_APP "}", NULL, SHOP ", match: [{uri: {prefix: /apiv2}}]", NULL},
    {"other", "{" PATH("/admin") LOGIN TO_APP "}", NULL, SHOP ", match: [{uri: {regex: '/a.*'}}]", "to /admin"},
    {"other", "{" PATH("/a") LOGIN "backendRefs: [{name: docs, port: 80}]}", NULL, "", NULL},
    /* order */
    {"other", "{filters: [" EXTENSION("login") ", " EXTENSION("limit") "], " TO_APP "}",
     SAYS_LIMIT ", " SAYS_LOGIN, SHOP, "in another order"},
    {"podinfo", "{filters: [" NO_USER ", " EXTENSION("login") "], " TO_APP "}", SAYS_LOGIN,
     SHOP ", headers: {request: {remove: [x-user]}}", "before an ExtensionRef"},
    /* other filters, and names */
    {"other", "{filters: [" NO_USER "], " TO_APP "}", NULL, SHOP ", headers: {request: {set: {a: b}}}",
     "headers (request remove x-user)"},
    {"other", "{filters: [" NO_USER "], " TO_APP "}", NULL, SHOP ", headers: {request: {remove: [x-user]}}", NULL},
    {"other", "{filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP}}], " TO_APP "}", NULL, SHOP,
     "applies ExternalAuth"},
    {"podinfo", "{backendRefs: [{name: podinfo, port: 80, filters: [" EXTENSION("login") "]}]}", SAYS_LOGIN,
     SHOP, "has filters on the backend podinfo"},
    {"podinfo", "{name: admin, " TO_APP "}", NULL, SHOP, "has the name admin"},
    {"other", "{name: admin, " TO_APP "}", NULL, SHOP, "has the name admin"},
    {"other", "{timeouts: {request: 5s}, " TO_APP "}", NULL, SHOP, NULL},
};
/* clang-format on */

static void expect_stop(const char *said)
{
    run_until("Initializing");
    ck_assert_msg(opworld_events_hold(&w, said), "%.2000s", strbuf_str(&w.log));
    ck_assert_ptr_null(get(&RESOURCE_SERVICE, "podinfo-canary"));
    ck_assert_ptr_null(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"));
}

START_TEST(a_new_canary_stops_exactly_if_requests_would_lose_something)
{
    const struct meeting *m = &meetings[_i];

    deploy(1, HTTP(80));
    route(m->name, m->rules);
    gateway_canary(m->filters, m->service, STEPS);
    if (m->said == NULL)
        run_until("Initialized");
    else
        expect_stop(m->said);
}
END_TEST

START_TEST(a_grpc_route_is_compared_with_an_http_route)
{
    w.options.watch_all_routes = true;
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_GRPCROUTE);
    deploy(1, HTTP(80));
    apply("{apiVersion: gateway.networking.k8s.io/v1, kind: GRPCRoute, metadata: {name: podinfo, "
          "namespace: test}, spec: {parentRefs: [{name: web}], rules: [{" LOGIN TO_APP "}]}}");
    gateway_canary(NULL, SHOP, STEPS);
    expect_stop("GRPCRoute podinfo.test applies ExtensionRef");
}
END_TEST

START_TEST(an_ingress_with_a_middleware_of_traefik_is_compared_too)
{
    w.options.watch_all_routes = true;
    deploy(1, HTTP(80));
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: front, namespace: "
          "test, annotations: {traefik.ingress.kubernetes.io/router.middlewares: "
          "'test-login@kubernetescrd, test-limit@kubernetescrd'}}, spec: {rules: [{http: {paths: "
          "[{path: /, pathType: Prefix, backend: {service: {name: podinfo, port: {number: "
          "80}}}}]}}]}}");
    gateway_canary(NULL, SHOP, STEPS);
    expect_stop(SAYS_LOGIN ", " SAYS_LIMIT);
    gateway_canary(SAYS_LOGIN ", " SAYS_LIMIT, SHOP, STEPS);
    run_until("Initialized");
}
END_TEST

START_TEST(a_virtual_service_of_another_name_is_compared_too)
{
    deploy(1, HTTP(80));
    apply("{apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: {name: front, "
          "namespace: test}, spec: {hosts: [shop.test], gateways: [web], http: [{headers: "
          "{request: {remove: [x-user]}}, route: [{destination: {host: podinfo}}]}]}}");
    canary("istio", SHOP ", gateways: [web]", "");
    expect_stop("VirtualService front.test applies headers to /");
}
END_TEST

START_TEST(an_installed_canary_gets_a_warning_and_goes_on)
{
    deploy(1, HTTP(80));
    gateway_canary(NULL, SHOP, STEPS);
    run_until("Initialized");
    route("younger", "{" LOGIN TO_APP "}");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(strstr(json_text(routed(), "message"), "younger.test applies Ext"));
    ck_assert(opworld_events_hold(&w, "takes those requests without that"));
    annotate("\"" SAYS_LOGIN "\"");
    run_until("Succeeded");
    ck_assert_ptr_null(strstr(json_text(routed(), "message"), "younger.test applies Ext"));
}
END_TEST

/* ---- authentication in labels and annotations ---- */

#define KONG(names) "annotations: {konghq.com/plugins: '" names "'}"
#define WAYPOINT(name) "labels: {istio.io/use-waypoint: " name "}"
#define ON_BOTH(metadata) "primary: {" metadata "}, canary: {" metadata "}"

static void service_with(const char *name, const char *metadata)
{
    apply("{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: test, %s}, spec: "
          "{selector: {app: podinfo}, ports: [{name: http, port: 80}]}}",
          name, metadata);
}

/* clang-format off */
static const struct protection {
    const char *provider, *on_service, *route, *on_route, *in_canary;
    const char *said; /* NULL = the Canary is installed */
} protections[] = {
    {"gatewayapi:v1", KONG("login"), NULL, NULL, "", "konghq.com/plugins=login"},
    {"gatewayapi:v1", KONG("login"), NULL, NULL, "primary: {" KONG("login") "}", "konghq.com/plugins=login"},
    {"gatewayapi:v1", KONG("login, limit"), NULL, NULL, ON_BOTH(KONG("limit")), "konghq.com/plugins=login"},
    {"gatewayapi:v1", KONG("login, limit"), NULL, NULL, ON_BOTH(KONG("limit,login,more")), NULL},
    {"gatewayapi:v1", KONG("login"), NULL, NULL, "apex: {" KONG("login") "}", NULL},
    {"istio", KONG("login"), NULL, NULL, "", NULL},
    {"gatewayapi:v1", "", "other", KONG("login"), "", "applies the Kong plugin login"},
    {"gatewayapi:v1", "", "other", KONG("login"), "apex: {" KONG("login") "}", NULL},
    {"gatewayapi:v1", "", "other", KONG("login"), ON_BOTH(KONG("login")), NULL},
    {"gatewayapi:v1", "", "podinfo", KONG("login"), "", NULL},
    {"gatewayapi:v1", "", "podinfo", KONG("login"), "apex: {" KONG("limit") "}", "applies the Kong plugin login"},
    {"gatewayapi:v1", WAYPOINT("w"), NULL, NULL, "apex: {" WAYPOINT("w") "}", "istio.io/use-waypoint=w"},
    {"istio", WAYPOINT("w"), NULL, NULL, ON_BOTH(WAYPOINT("none")), "istio.io/use-waypoint=w"},
    {"istio", WAYPOINT("w"), NULL, NULL, ON_BOTH(WAYPOINT("w")), NULL},
    {"istio", WAYPOINT("none"), NULL, NULL, "", NULL},
    {"kubernetes", WAYPOINT("w") ", " KONG("login"), NULL, NULL, "", NULL},
};
/* clang-format on */

START_TEST(a_new_canary_stops_exactly_if_requests_would_lose_a_plugin_or_a_waypoint)
{
    const struct protection *p = &protections[_i];
    char *in_service = build_join(SHOP ", gatewayRefs: [{name: web}], ", p->in_canary);

    deploy(1, HTTP(80));
    service_with("podinfo", p->on_service);
    if (p->route != NULL)
        apply("{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s, "
              "namespace: test, %s}, spec: {parentRefs: [{name: web}], hostnames: [shop.test], "
              "rules: [{" TO_APP "}]}}",
              p->route, p->on_route);
    canary(p->provider, in_service, "");
    free(in_service);
    if (p->said == NULL)
        run_until("Initialized");
    else
        expect_stop(p->said);
    if (p->route != NULL && strcmp(p->route, "podinfo") == 0)
        ck_assert_str_eq(shown(json_at(own_route(), "metadata", "annotations", "konghq.com/plugins", NULL)),
                         "\"login\"");
}
END_TEST

START_TEST(an_installed_canary_warns_of_a_plugin_on_its_service)
{
    deploy(1, HTTP(80));
    service_with("podinfo", "");
    gateway_canary(NULL, SHOP, STEPS);
    run_until("Initialized");
    ck_assert_int_eq(opworld_try(&w, "PATCH", "/api/v1/namespaces/test/services/podinfo",
                                 "{\"metadata\":{\"annotations\":{\"konghq.com/plugins\":\"login\"}}}"),
                     200);
    run_until("Initialized");
    ck_assert(opworld_events_hold(&w, "konghq.com/plugins=login"));
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(strstr(json_text(routed(), "message"), "may skip authentication"));
    gateway_canary(NULL, SHOP ", " ON_BOTH(KONG("login")), STEPS);
    run_until("Succeeded");
    ck_assert_ptr_null(strstr(json_text(routed(), "message"), "may skip authentication"));
}
END_TEST

/* ---- every rule of every write ---- */

static size_t rules_seen, rules_open;

static void observe(void *ctx, const struct simkube_write *write)
{
    const cJSON *rule;

    (void)ctx;
    if (strcmp(write->resource, "httproutes") != 0 || write->verb == SIMKUBE_DELETED)
        return;
    cJSON_ArrayForEach(rule, json_at(write->after, "spec", "rules", NULL))
    {
        const cJSON *first = cJSON_GetArrayItem(json_get(rule, "filters"), 0);

        rules_seen++;
        rules_open += strcmp(json_text(json_get(first, "extensionRef"), "name"), "login") != 0;
    }
}

static void watch_rules(void)
{
    rules_seen = rules_open = 0;
    ck_assert_int_eq(simkube_observe(w.k, observe, NULL), 0);
}

static void delete_canary(void)
{
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
}

static const char *const strategies[] = {
    STEPS,
    STEPS ", sessionAffinity: {cookieName: new, primaryCookieName: old}",
    "iterations: 2, match: [{headers: {x-beta: {exact: a}}}]",
    "iterations: 2, mirror: true",
};
static const char *const later_values[] = {"\"" SAYS_LOGIN "\"", "null", "\"\""};

START_TEST(the_login_is_first_in_every_rule_from_the_takeover_to_the_hand_back)
{
    deploy(1, HTTP(80));
    route("podinfo", "{" LOGIN TO_APP "}");
    watch_rules();
    gateway_canary(SAYS_LOGIN, SHOP ", headers: {request: {set: {a: b}}}",
                   strategies[_i % COUNT(strategies)]);
    run_until("Initialized");
    annotate(later_values[_i / COUNT(strategies)]);
    deploy(2, HTTP(80));
    run_until("Succeeded");
    delete_canary();
    ck_assert_uint_ge(rules_seen, 6); /* three writes each way */
    ck_assert_uint_eq(rules_open, 0);
}
END_TEST

START_TEST(a_wrong_annotation_neither_removes_the_login_nor_makes_a_route_without_it)
{
    deploy(1, HTTP(80));
    watch_rules();
    gateway_canary(SAYS_LOGIN, SHOP, "stepWeights: [10, 20, 30, 40, 50, 60]");
    run_until("Initialized");
    deploy(2, HTTP(80));
    opworld_run_for(&w, 40000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    annotate("\"login\"");
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert(opworld_events_hold(&w, "'login' is not GROUP/KIND/NAME"));
    opworld_delete(&w, ROUTES "podinfo");
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_uint_ge(rules_seen, 2);
    ck_assert_uint_eq(rules_open, 0);
}
END_TEST

START_TEST(only_none_removes_a_filter)
{
    deploy(1, HTTP(80));
    gateway_canary(SAYS_LOGIN, SHOP, STEPS);
    run_until("Initialized");
    annotate("null");
    run_until("Initialized");
    expect_no_writes();
    ck_assert_ptr_nonnull(strstr(shown(json_get(own_route(), "spec")), "login"));
    annotate("\"none\"");
    run_until("Initialized");
    ck_assert_ptr_null(strstr(shown(json_get(own_route(), "spec")), "filters"));
}
END_TEST

START_TEST(a_login_that_came_during_a_mirror_applies_at_once_and_is_handed_back)
{
    deploy(1, HTTP(80));
    route("podinfo", "{" TO_APP "}");
    gateway_canary(NULL, SHOP, "iterations: 100, mirror: true");
    run_until("Initialized");
    deploy(2, HTTP(80));
    run_until("Progressing");
    watch_rules();
    annotate("\"" SAYS_LOGIN "\"");
    opworld_run_for(&w, 15000);
    ck_assert_uint_ge(rules_seen, 1);
    delete_canary();
    ck_assert_ptr_null(strstr(shown(json_get(own_route(), "spec")), "primary"));
    ck_assert_uint_eq(rules_open, 0);
}
END_TEST

START_TEST(flaggers_profile_refuses_the_annotation)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    deploy(1, HTTP(80));
    gateway_canary(SAYS_LOGIN, SHOP, STEPS);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.log), "would write the route without"));
    ck_assert_ptr_null(own_route());
}
END_TEST

static const struct test tests[] = {
    GROUP("filters", .setup = setup, .teardown = teardown),
    TEST_EACH(a_new_canary_stops_exactly_if_requests_would_lose_something, meetings),
    TEST(a_grpc_route_is_compared_with_an_http_route),
    TEST(an_ingress_with_a_middleware_of_traefik_is_compared_too),
    TEST(a_virtual_service_of_another_name_is_compared_too),
    TEST(an_installed_canary_gets_a_warning_and_goes_on),
    TEST_EACH(a_new_canary_stops_exactly_if_requests_would_lose_a_plugin_or_a_waypoint,
              protections),
    TEST(an_installed_canary_warns_of_a_plugin_on_its_service),
    TEST_TIMES(the_login_is_first_in_every_rule_from_the_takeover_to_the_hand_back,
               COUNT(strategies) * COUNT(later_values)),
    TEST(a_wrong_annotation_neither_removes_the_login_nor_makes_a_route_without_it),
    TEST(only_none_removes_a_filter),
    TEST(a_login_that_came_during_a_mirror_applies_at_once_and_is_handed_back),
    TEST(flaggers_profile_refuses_the_annotation),
};

int main(void)
{
    return suite_run("route filters", tests, COUNT(tests));
}
