/* What served before still serves: takeovers, autoscalers, and routes not in use. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define HPAS "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers/"

/* ---- takeovers ---- */

/* The Canary's own port is TCP 80. */
static const struct {
    const char *found, *of_canary, *protocol, *kept_name, *added_name;
} other_ports[] = {
    {"{port: 80, protocol: UDP}", "", "UDP", "port-80", "http"},
    {"{port: 80, protocol: UDP, name: dns}", "portName: dns", "UDP", "dns", "port-80"},
    {"{port: 81}", "", "TCP", "port-81", "http"},
    {"{port: 81, name: http}", "", "TCP", "http", "http-80"},
    {"{port: 81, name: grpc}", "portName: grpc", "TCP", "grpc", "grpc-80"},
};

START_TEST(a_takeover_keeps_a_port_that_is_not_the_canarys)
{
    static const char *const names[] = {"podinfo", "podinfo-primary", "podinfo-canary"};

    deploy(1, "{containerPort: 80, protocol: UDP}");
    service("podinfo", "app: podinfo", other_ports[_i].found);
    canary("kubernetes", other_ports[_i].of_canary, "");
    run_until("Initialized");
    for (size_t i = 0; i < COUNT(names); i++) {
        const cJSON *ports = json_at(get(&RESOURCE_SERVICE, names[i]), "spec", "ports", NULL);

        ck_assert_uint_eq(json_count(ports), 2);
        ck_assert_str_eq(json_text(ports->child, "name"), other_ports[_i].kept_name);
        ck_assert_str_eq(json_text(ports->child, "protocol"), other_ports[_i].protocol);
        ck_assert_str_eq(json_text(ports->child->next, "name"), other_ports[_i].added_name);
    }
    expect_no_writes();
}
END_TEST

#define ISTIO "{apiVersion: networking.istio.io/v1beta1, kind: VirtualService, "
#define GATEWAY "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, "
#define CONTOUR "{apiVersion: projectcontour.io/v1, kind: HTTPProxy, "
#define TRAEFIK "{apiVersion: traefik.io/v1alpha1, kind: TraefikService, "
#define GLOO "{apiVersion: gateway.solo.io/v1, kind: RouteTable, "
#define UPSTREAM(name) "routeAction: {single: {upstream: {name: " name "}}}"
#define NAMED(name) "metadata: {name: " name ", namespace: test}, spec: "
#define TO_APP "route: [{destination: {host: podinfo}}]"
#define BACKEND "backendRefs: [{name: podinfo, port: 80}]"
#define AT_WEB "gatewayRefs: [{name: web}]"
#define OWN NAMED("podinfo")

static const struct takeover {
    const char *provider, *object, *service, *said, *corrected;
} takeovers[] = {
    {"istio", ISTIO OWN "{hosts: [shop.example.com], gateways: [web], http: [{" TO_APP "}]}}",
     "gateways: [web]", "serves the host shop.example.com",
     "gateways: [test/web], hosts: ['*.example.com']"},
    {"istio", ISTIO OWN "{hosts: [podinfo], gateways: [mesh, web], http: [{" TO_APP "}]}}", "",
     "is attached to test/web", "gateways: [web, mesh]"},
    {"istio", ISTIO OWN "{hosts: [podinfo], http: [{rewrite: {uri: /v1}, " TO_APP "}]}}", "",
     "repeat that in spec.service.rewrite", "rewrite: {uri: /v1}"},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{timeouts: {request: 5m}, " BACKEND "}]}}",
     AT_WEB, "applies timeout to /", AT_WEB ", timeout: 5m"},
    {"istio",
     ISTIO OWN "{hosts: [podinfo], http: [{match: [{uri: {prefix: /slow}}], timeout: 5m, " TO_APP
               "}, {" TO_APP "}]}}",
     "", "treats / differently from /slow", NULL},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{retry: {attempts: 2}, " BACKEND "}]}}",
     AT_WEB, "applies retry to /", NULL},
    {"traefik",
     TRAEFIK OWN "{weighted: {services: [{name: podinfo, port: 80}, {name: old, port: 80}]}}}", "",
     "leads / to old", NULL},
    {"traefik", TRAEFIK OWN "{weighted: {services: [{name: podinfo, port: 81}]}}}", "",
     "leads / to port 81", NULL},
    {"traefik", TRAEFIK OWN "{mirroring: {name: podinfo, port: 80}}}", "", "applies mirroring",
     NULL},
    {"gloo", GLOO OWN "{routes: [{" UPSTREAM("test-podinfo-api-80") "}]}}", "",
     "leads / to Upstream test-podinfo-api-80", NULL},
    {"gloo", GLOO OWN "{routes: [{options: {prefixRewrite: /}, " UPSTREAM("test-podinfo-80") "}]}}",
     "", "applies options to /", NULL},
    {"gloo", GLOO OWN "{routes: [{matchers: [{prefix: /api}], " UPSTREAM("test-podinfo-80") "}]}}",
     "", "is limited to /api", NULL},
    {"istio", ISTIO OWN "{hosts: [podinfo], tcp: [{" TO_APP "}]}}", "", "serves TCP",
     "appProtocol: TCP"},
    {"istio",
     ISTIO OWN "{hosts: [podinfo], http: [{match: [{uri: {prefix: /api}}], route: [{destination: "
               "{host: api}}]}, {" TO_APP "}]}}",
     "", "leads /api to api", NULL},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{matches: [{path: {value: /api}}], " BACKEND
                 "}]}}",
     AT_WEB, "is limited to /api", AT_WEB ", match: [{uri: {prefix: /api}}]"},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], hostnames: [a.example.com], rules: [{" BACKEND "}]}}",
     AT_WEB, "is limited to the host a.example.com", AT_WEB ", hosts: [a.example.com]"},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{filters: [{type: ExtensionRef}], " BACKEND
                 "}]}}",
     AT_WEB, "applies ExtensionRef to /", NULL},
    {"contour",
     CONTOUR OWN "{routes: [{conditions: [{prefix: /ws}], enableWebsockets: true, services: "
                 "[{name: podinfo, port: 80}]}, {services: [{name: podinfo, port: 80}]}]}}",
     "", "treats / differently from /ws", NULL},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{matches: [{path: {value: /admin}, headers: "
                 "[{name: X-Staff, value: a}], method: GET}], " BACKEND "}]}}",
     AT_WEB ", match: [{uri: {prefix: /admin}, method: {exact: GET}}]",
     "has a match condition (header x-staff) for /admin",
     AT_WEB ", match: [{uri: {prefix: /admin}, method: {exact: GET}, headers: {x-staff: {exact: "
            "a}}}]"},
    {"istio",
     ISTIO OWN "{hosts: [podinfo], http: [{match: [{queryParams: {key: {exact: a}}}], " TO_APP "}]}}",
     "match: [{queryParams: {key: {prefix: a}}}]", "(query parameter key) for /",
     "match: [{queryParams: {key: {exact: a}}}]"},
    {"istio",
     ISTIO OWN "{hosts: [podinfo], gateways: [mesh, web], http: [{match: [{uri: {prefix: /admin}, "
               "gateways: [mesh]}], " TO_APP "}]}}",
     "gateways: [mesh, web], match: [{uri: {prefix: /admin}}]", "(gateways) for /admin",
     "match: [{uri: {prefix: /admin}, gateways: [mesh]}]"},
    {"contour",
     CONTOUR OWN "{routes: [{conditions: [{prefix: /admin}, {header: {name: x-staff, present: "
                 "true}}], services: [{name: podinfo, port: 80}]}]}}",
     "match: [{uri: {prefix: /admin}}]", "move it to the HTTPProxy that includes", NULL},
    {"istio", ISTIO OWN "{hosts: [podinfo], tcp: [{match: [{sourceLabels: {a: b}}], " TO_APP "}]}}",
     "appProtocol: TCP", "applies sourceLabels to TCP", NULL},
    {"gloo",
     GLOO OWN "{routes: [{routeAction: {multi: {destinations: [{options: {headerManipulation: {}}, "
              "destination: {upstream: {name: test-podinfo-80}}}]}}}]}}",
     "", "applies options to /", NULL},
    {"istio", ISTIO OWN "{hosts: [podinfo], http: [{mirror: {host: audit}, " TO_APP "}]}}", "",
     "applies mirror to /", NULL},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{filters: [{type: RequestMirror, "
                 "requestMirror: {backendRef: {name: audit, port: 80}}}], " BACKEND "}]}}",
     AT_WEB ", mirror: [{backendRef: {name: other, port: 80}}]", "mirrors / to audit",
     "mirror: [{backendRef: {name: audit, port: 80}}]"},
    {"istio",
     ISTIO OWN "{hosts: [podinfo], http: [{route: [{destination: {host: podinfo}, headers: "
               "{request: {remove: [x-user]}}}]}]}}",
     "", "a destination's headers (request remove x-user)", "headers: {request: {remove: [x-user]}}"},
    {"gatewayapi:v1",
     GATEWAY OWN "{parentRefs: [{name: web}], rules: [{timeouts: {backendRequest: 2s}, " BACKEND
                 "}]}}",
     AT_WEB, "applies timeouts.backendRequest to /", "backendTimeout: 2s"},
    {"kubernetes",
     "{apiVersion: v1, kind: Service, " NAMED("public") "{selector: {app: podinfo}, ports: [{port: "
                                                        "80}]}}",
     "", "Service public.test selects app=podinfo", "name: public"},
};

START_TEST(a_takeover_that_would_lose_users_stops_before_its_first_write)
{
    const struct takeover *c = &takeovers[_i];

    deploy(1, HTTP(80));
    opworld_apply(&w, c->object);
    canary(c->provider, c->service, "");
    run_until("Initializing");
    ck_assert_msg(opworld_events_hold(&w, c->said), "%.2000s", strbuf_str(&w.log));
    ck_assert_ptr_null(get(&RESOURCE_SERVICE, "podinfo-canary"));
    ck_assert_ptr_null(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"));
    if (c->corrected == NULL)
        return;
    canary(c->provider, c->corrected, "");
    run_until("Initialized");
}
END_TEST

static const char *const harmless_routes[] = {
    /* The second rule serves what the condition of the first keeps out. */
    ISTIO OWN "{hosts: [podinfo], http: [{match: [{headers: {a: {exact: b}}}], " TO_APP "}, {" TO_APP
              "}]}}",
    ISTIO OWN "{hosts: [podinfo], http: [{mirror: {host: audit}, route: [{destination: {host: "
              "podinfo-primary}}]}]}}",
};

START_TEST(a_redundant_condition_or_a_route_to_the_primary_stops_nothing)
{
    deploy(1, HTTP(80));
    opworld_apply(&w, harmless_routes[_i]);
    canary("istio", "", "");
    run_until("Initialized");
}
END_TEST

START_TEST(an_installed_canary_is_not_stopped)
{
    deploy(1, HTTP(80));
    canary("istio", "", "");
    run_until("Initialized");
    opworld_delete(&w, "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/podinfo");
    apply(ISTIO OWN "{hosts: [podinfo], http: [{mirror: {host: audit}, " TO_APP "}]}}");
    deploy(2, HTTP(80));
    run_until("Succeeded");
}
END_TEST

START_TEST(a_service_that_keeps_some_pods_stops_nothing)
{
    deploy(1, HTTP(80));
    service("team", "team: shop", "{port: 80}");
    service("other-version", "app: podinfo, version: two", "{port: 80}");
    canary("istio", "", "");
    run_until("Initialized");
    ck_assert_ptr_null(routed());
}
END_TEST

START_TEST(a_route_table_that_only_leads_to_the_app_is_taken_over)
{
    static const char *const actions[] = {
        UPSTREAM("test-podinfo-80"), UPSTREAM("own"),
        "routeAction: {single: {kube: {ref: {name: podinfo, namespace: test}, port: 80}}}"};

    deploy(1, HTTP(80));
    apply("{apiVersion: gloo.solo.io/v1, kind: Upstream, " NAMED("own") "{useHttp2: true}}");
    apply(GLOO OWN "{routes: [{matchers: [{prefix: /}], %s}]}}", actions[_i]);
    canary("gloo", "", "upstreamRef: {apiVersion: gloo.solo.io/v1, kind: Upstream, name: own},");
    run_until("Initialized");
}
END_TEST

static const struct patience {
    const char *provider, *object, *list, *timeout, *retries, *want_timeout, *want_retries;
    const struct resource *kind;
} patiences[] = {
    {"istio",
     ISTIO OWN "{hosts: [podinfo], http: [{timeout: 7s, retries: {attempts: 4}, " TO_APP "}]}}",
     "http", "timeout", "retries", "\"7s\"", "{\"attempts\":4}", &RESOURCE_ISTIO_VIRTUAL_SERVICE},
    {"contour",
     CONTOUR OWN "{routes: [{timeoutPolicy: {idle: 1h, response: 7s}, retryPolicy: {count: 4}, "
                 "services: [{name: podinfo, port: 80}]}]}}",
     "routes", "timeoutPolicy", "retryPolicy", "{\"idle\":\"1h\",\"response\":\"7s\"}",
     "{\"count\":4}", &RESOURCE_CONTOUR_HTTPPROXY},
};

static const char *setting_of(const struct patience *p, const char *name)
{
    return shown(json_get(json_at(get(p->kind, "podinfo"), "spec", p->list, NULL)->child, name));
}

START_TEST(a_route_keeps_its_timeout_and_retries_until_the_canary_has_some)
{
    const struct patience *p = &patiences[_i];

    deploy(1, HTTP(80));
    opworld_apply(&w, p->object);
    canary(p->provider, "", "");
    run_until("Initialized");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_str_eq(setting_of(p, p->timeout), p->want_timeout);
    canary(p->provider, "timeout: 9s", "");
    run_until("Succeeded");
    ck_assert_ptr_nonnull(strstr(setting_of(p, p->timeout), "9s"));
    opworld_patch(&w, CANARY, "{\"spec\":{\"service\":{\"timeout\":null}}}");
    run_until("Succeeded");
    ck_assert_str_eq(setting_of(p, p->timeout), "");
    ck_assert_str_eq(setting_of(p, p->retries), p->want_retries);
    expect_no_writes();
}
END_TEST

static int sides_with_transport;

static void count_transports(struct opworld *v)
{
    for (int i = 0; i < 170; i++) {
        const cJSON *services = json_at(get(&RESOURCE_TRAEFIK_SERVICE, "podinfo"), "spec",
                                        "weighted", "services", NULL);

        for (const cJSON *s = services->child; s != NULL; s = s->next) {
            ck_assert_str_eq(json_text(s, "serversTransport"), "mtls");
            sides_with_transport |= strstr(json_text(s, "name"), "canary") ? 2 : 1;
        }
        v->clock.sleep_ms(v->clock.self, 1000);
    }
}

START_TEST(both_sides_get_the_settings_of_a_traefik_service)
{
    deploy(1, HTTP(80));
    apply(TRAEFIK OWN
          "{weighted: {sticky: {cookie: {name: side}}, services: [{name: podinfo, port: "
          "80, serversTransport: mtls}]}}}");
    canary("traefik", "", "");
    run_until("Initialized");
    deploy(2, HTTP(80));
    w.later = count_transports;
    w.later_ms = 1;
    run_until("Succeeded");
    ck_assert_int_eq(sides_with_transport, 3);
    ck_assert_ptr_nonnull(
        json_at(get(&RESOURCE_TRAEFIK_SERVICE, "podinfo"), "spec", "weighted", "sticky", NULL));
}
END_TEST

START_TEST(a_root_proxy_keeps_its_host_protocol_and_policies)
{
    static const char *const kept[] = {"shop.example.com", "\"secretName\":\"tls\"",
                                       "\"h2c\"",          "enableWebsockets",
                                       "10.0.0.0/8",       "x-from"};

    deploy(1, HTTP(80));
    apply(CONTOUR OWN "{virtualhost: {fqdn: shop.example.com, tls: {secretName: tls}}, routes: "
                      "[{enableWebsockets: true, ipAllowPolicy: [{cidr: 10.0.0.0/8}], services: "
                      "[{name: podinfo, port: 80, protocol: h2c, requestHeadersPolicy: {set: "
                      "[{name: x-from, value: edge}]}}]}]}}");
    canary("contour", "", "");
    run_until("Initialized");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    for (size_t i = 0; i < COUNT(kept); i++)
        ck_assert_msg(
            strstr(shown(json_get(get(&RESOURCE_CONTOUR_HTTPPROXY, "podinfo"), "spec")), kept[i]),
            "%s is lost", kept[i]);
    expect_no_writes();
}
END_TEST

/* ---- routes that are not in use ---- */

static void add_public(struct opworld *v)
{
    (void)v;
    service("public", "app: podinfo", "{port: 80}");
}

START_TEST(a_canary_that_runs_is_warned_of_a_new_service_and_goes_on)
{
    deploy(1, HTTP(80));
    canary("istio", "", "");
    w.later = add_public;
    w.later_ms = 2 * MINUTE; /* it sleeps by then */
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), "ServiceWithoutPods");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    opworld_delete_later(&w, "/api/v1/namespaces/test/services/public", MINUTE);
    run_until("Succeeded");
    ck_assert_ptr_null(routed());
}
END_TEST

static void add_worker(void)
{
    deploy(1, HTTP(80));
    apply("{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, namespace: "
          "test, annotations: {coalmine.dev/weight-by: pods}}, spec: {provider: kubernetes, "
          "targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, analysis: "
          "{interval: 10s, threshold: 2, stepWeights: [25, 50]}}}");
}

static size_t pods_behind(const char *name)
{
    return simkube_ready_pods(w.k, "test",
                              json_at(get(&RESOURCE_SERVICE, name), "spec", "selector", NULL));
}

START_TEST(a_new_worker_does_not_empty_the_service_with_its_name)
{
    service("podinfo", "app: podinfo", "{port: 80}");
    add_worker();
    run_until("Initializing");
    ck_assert(opworld_events_hold(&w, "Service podinfo.test selects app=podinfo"));
    ck_assert(!opworld_events_hold(&w, "spec.service.name"));
    ck_assert_uint_eq(pods_behind("podinfo"), 4);
    opworld_patch(&w, "/api/v1/namespaces/test/services/podinfo",
                  "{\"spec\":{\"selector\":{\"app\":null,\"team\":\"shop\"}}}");
    run_until("Initialized");
    ck_assert_uint_eq(pods_behind("podinfo"), 4);
}
END_TEST

START_TEST(a_worker_that_runs_is_warned_of_the_service_with_its_name)
{
    add_worker();
    run_until("Initialized");
    service("podinfo", "app: podinfo", "{port: 80}");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_str_eq(json_text(routed(), "reason"), "ServiceWithoutPods");
}
END_TEST

static bool keda_is_paused(void)
{
    return json_at(get(&RESOURCE_SCALED_OBJECT, "podinfo"), "metadata", "annotations",
                   "autoscaling.keda.sh/paused-replicas", NULL) != NULL;
}

static void run_into(const char *phase)
{
    while (strcmp(opworld_status(&w, "podinfo", "phase"), phase) != 0 ||
           json_int(json_get(get(&RESOURCE_CANARY, "podinfo"), "status"), "canaryWeight", 0) == 0) {
        ck_assert_int_lt(w.now_ms, 15 * MINUTE);
        opworld_run_for(&w, 11000);
    }
}

/* Pause the release of a worker with KEDA in this phase, and deploy again. No pod may start. */
static void deploy_worker_in_a_pause(const char *phase)
{
    apply("{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: podinfo, "
          "namespace: test}, spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 4}}");
    add_worker();
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"autoscalerRef\":{\"apiVersion\":\"keda.sh/v1alpha1\","
                  "\"kind\":\"ScaledObject\",\"name\":\"podinfo\"}}}");
    run_until("Initialized");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_into(phase);
    opworld_command(&w, "pause");
    opworld_run_for(&w, MINUTE);
    ck_assert(!keda_is_paused());
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, MINUTE);
    ck_assert(keda_is_paused());
    ck_assert_int_eq(
        json_int(json_get(get(&RESOURCE_DEPLOYMENT, "podinfo"), "spec"), "replicas", 1), 0);
}

START_TEST(keda_starts_no_worker_that_was_deployed_in_a_pause)
{
    deploy_worker_in_a_pause(_i ? "Promoting" : "Progressing");
    opworld_command(&w, "resume");
    run_into("Progressing");
    ck_assert(!keda_is_paused());
    run_until("Succeeded");
    ck_assert(keda_is_paused());
}
END_TEST

START_TEST(keda_stays_paused_after_an_abort_until_the_next_release)
{
    deploy_worker_in_a_pause("Progressing");
    opworld_command(&w, "abort");
    run_until("Failed");
    opworld_run_for(&w, MINUTE);
    ck_assert(keda_is_paused());
    opworld_set_image(&w, "podinfo", "podinfo:4");
    run_into("Progressing");
    ck_assert(!keda_is_paused());
}
END_TEST

START_TEST(keda_is_resumed_when_the_canary_of_a_paused_worker_is_deleted)
{
    deploy_worker_in_a_pause(_i % 2 ? "Promoting" : "Progressing");
    if (_i >= 2)
        opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
    opworld_delete_later(&w, CANARY, MINUTE);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    if (_i % 2 == 0) { /* the pause has held this version's release, so it waits for a deploy */
        ck_assert(keda_is_paused());
        opworld_set_image(&w, "podinfo", "podinfo:4");
        opworld_run_for(&w, 3 * MINUTE);
    }
    ck_assert(!keda_is_paused());
}
END_TEST

START_TEST(a_service_that_goes_with_its_namespace_is_not_reported)
{
    deploy(1, HTTP(80));
    canary("istio", "", _i ? "revertOnDeletion: true," : "");
    run_until("Initialized");
    opworld_delete_later(&w, "/api/v1/namespaces/test", MINUTE);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_SERVICE, "podinfo"));
    ck_assert(!opworld_said(&w, "a new cluster IP"));
}
END_TEST

START_TEST(an_older_route_for_the_host_shows_in_the_status)
{
    static const char other[] =
        ISTIO NAMED("web") "{hosts: [shop.example.com], gateways: [web], http: [{" TO_APP "}]}}";

    deploy(1, HTTP(80));
    if (_i == 0)
        opworld_apply(&w, other);
    opworld_run_for(&w, 5000);
    canary("istio", "hosts: [shop.example.com], gateways: [web]", "");
    run_until("Initialized");
    opworld_apply(&w, other);
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), _i == 0 ? "RouteHidden" : "");
    ck_assert_int_eq(opworld_events_hold(&w, "VirtualService web.test is older"), _i == 0);
}
END_TEST

static const struct way_in {
    const char *backend;
    bool bypasses;
} ways_in[] = {
    {"host: podinfo", true},
    {"host: podinfo.test.svc.cluster.local, port: {number: 80}", true},
    {"host: podinfo, port: {number: 9090}", false},
    {"host: podinfo.other", false},
    {"host: podinfo-canary", false},
};

START_TEST(a_route_that_leads_past_the_weights_shows_in_the_status_and_stops_nothing)
{
    const struct way_in *way = &ways_in[_i];

    deploy(1, HTTP(80));
    canary("istio", "", "");
    run_until("Initialized");
    apply(ISTIO NAMED("public") "{hosts: [shop.example.com], gateways: [web], http: [{route: "
                                "[{destination: {%s}}]}]}}",
          way->backend);
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), way->bypasses ? "RouteBypassed" : "");
    ck_assert_int_eq(opworld_events_hold(&w, "VirtualService public.test leads to"), way->bypasses);
    deploy(2, HTTP(80));
    run_until("Succeeded");
}
END_TEST

static void gateway_says(const char *accepted)
{
    char patch[300];

    snprintf(
        patch, sizeof patch,
        "{\"status\":{\"parents\":[{\"parentRef\":{\"name\":\"web\"},\"conditions\":[{\"type\":"
        "\"Accepted\",\"status\":\"%s\"}]}]}}",
        accepted);
    opworld_patch(&w, "/apis/gateway.networking.k8s.io/v1/namespaces/test/httproutes/podinfo",
                  patch);
    run_until("Initialized");
}

START_TEST(what_a_gateway_says_shows_in_the_status_at_rest)
{
    deploy(1, HTTP(80));
    canary("gatewayapi:v1", AT_WEB, "");
    opworld_run_for(&w, MINUTE / 2);
    ck_assert_ptr_null(routed());
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), "RouteUnanswered");
    gateway_says("False");
    ck_assert_str_eq(json_text(routed(), "reason"), "RouteRefused");
    gateway_says("True");
    ck_assert_ptr_null(routed());
}
END_TEST

static void edit_to_a_bad_pattern(struct opworld *v)
{
    opworld_patch(v, CANARY,
                  "{\"spec\":{\"analysis\":{\"match\":[{\"headers\":{\"a\":{\"regex\":\"(?!b)\"}}}]"
                  "}}}");
}

/* _i 0: at rest; 1: while the testers are on the new version, which must give them back. */
START_TEST(a_bad_pattern_is_never_written)
{
    const cJSON *routes;

    deploy(1, HTTP(80));
    canary("contour", "", "progressDeadlineSeconds: 60,");
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"iterations\":9,\"match\":[{\"headers\":{\"a\":{"
                  "\"regex\":\"b.*\"}}}]}}}");
    run_until("Initialized");
    w.later = edit_to_a_bad_pattern;
    w.later_ms = _i == 0 ? 1 : 45000;
    if (_i == 1)
        deploy(2, HTTP(80));
    run_until(_i == 0 ? "Initialized" : "Failed");
    routes = json_at(get(&RESOURCE_CONTOUR_HTTPPROXY, "podinfo"), "spec", "routes", NULL);
    ck_assert_ptr_nonnull(strstr(shown(routes), "b.*"));
    ck_assert_int_eq(json_int(json_get(routes->child, "services")->child, "weight", 0), 100);
    ck_assert_str_eq(json_text(routed(), "reason"), "RouteInvalid");
}
END_TEST

START_TEST(an_ab_test_on_a_tcp_port_never_starts)
{
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: tcp-db, port: 80}");
    canary("istio", "", "");
    run_until("Initialized");
    opworld_patch(
        &w, CANARY,
        "{\"spec\":{\"analysis\":{\"match\":[{\"headers\":{\"a\":{\"exact\":\"b\"}}}]}}}");
    deploy(2, HTTP(80));
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), "RouteInvalid");
    opworld_patch(&w, CANARY, "{\"spec\":{\"analysis\":{\"match\":null}}}");
    run_until("Succeeded");
    ck_assert_ptr_null(routed());
}
END_TEST

static const struct bypass {
    const char *port, *service; /* NULL = the Service has no address */
    bool bypassed;
} bypasses[] = {
    {"name: https", "", true},
    {"name: api, appProtocol: tls", "gateways: [public, mesh], hosts: [shop.test]", true},
    {"name: web", "appProtocol: https", true},
    {NULL, "headless: true", true},
    {NULL, "", true},
    {"name: https", "gateways: [public], hosts: [shop.test]", false},
    {"name: https", "portName: tcp", false},
    {"name: https, appProtocol: http", "", false},
};

START_TEST(sidecars_that_bypass_the_route_show_in_the_status)
{
    const struct bypass *b = &bypasses[_i];

    deploy(1, HTTP(80));
    apply("{apiVersion: v1, kind: Service, " OWN
          "{%sselector: {app: podinfo}, ports: [{%s, port: 80}]}}",
          b->port ? "" : "clusterIP: None, ", b->port ? b->port : "name: web");
    canary("istio", b->service, "");
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), b->bypassed ? "RouteBypassed" : "");
    deploy(2, HTTP(80));
    run_until("Succeeded");
}
END_TEST

/* ---- autoscalers ---- */

#define BY_HPA(name)                                                                               \
    "autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: " name "},"
#define BY_KEDA "autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo},"

static void hpa(const char *name, const char *scales, int least, const char *annotations)
{
    apply("{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: %s, "
          "namespace: test, annotations: {%s}}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: "
          "Deployment, name: %s}, minReplicas: %d, maxReplicas: 20, metrics: [{type: Object, "
          "object: {describedObject: {kind: Deployment, name: %s}, metric: {name: rps}, target: "
          "{type: Value, value: '10'}}}]}}",
          name, annotations, scales, least, scales);
}

static bool add_if_of_primary(void *names, const cJSON *scaler)
{
    if (strstr(shown(json_at(scaler, "spec", "scaleTargetRef", NULL)), "podinfo-primary"))
        strbuf_addf(names, "%s %s;", json_text(scaler, "kind"),
                    json_text(json_get(scaler, "metadata"), "name"));
    return true;
}

static void expect_scalers(const char *want)
{
    struct strbuf names = STRBUF_INIT;

    simkube_each(w.k, "autoscaling", "horizontalpodautoscalers", "test", add_if_of_primary, &names);
    simkube_each(w.k, "keda.sh", "scaledobjects", "test", add_if_of_primary, &names);
    ck_assert_str_eq(strbuf_str(&names), want);
    strbuf_release(&names);
}

static const struct rescaling {
    const char *before, *after, *left;
} rescalings[] = {
    {BY_HPA("podinfo"), NULL, ""},
    {BY_HPA("podinfo"), BY_HPA("other"), "HorizontalPodAutoscaler other-primary;"},
    {BY_HPA("podinfo"), BY_KEDA, "ScaledObject podinfo-primary;"},
    {BY_KEDA, BY_HPA("podinfo"), "HorizontalPodAutoscaler podinfo-primary;"},
    {BY_KEDA, NULL, ""},
};

static void install_scaled(const char *scaler)
{
    deploy(1, HTTP(80));
    hpa("podinfo", "podinfo", 2, "");
    hpa("other", "podinfo", 3, "");
    apply("{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, " OWN
          "{scaleTargetRef: {name: podinfo}}}");
    canary("istio", "", scaler);
    run_until("Initialized");
}

static void release_with(const char *scaler)
{
    if (scaler != NULL)
        canary("istio", "", scaler);
    else
        opworld_patch(&w, CANARY, "{\"spec\":{\"autoscalerRef\":null}}");
    deploy(2, HTTP(80));
    run_until("Succeeded");
}

START_TEST(an_autoscaler_that_is_no_longer_named_goes)
{
    install_scaled(rescalings[_i].before);
    release_with(rescalings[_i].after);
    expect_scalers(rescalings[_i].left);
}
END_TEST

START_TEST(an_autoscaler_that_may_not_be_deleted_stops_no_release)
{
    install_scaled(BY_HPA("podinfo"));
    w.undeletable = "horizontalpodautoscalers";
    release_with(NULL);
    ck_assert(opworld_events_hold(&w, "it still scales podinfo-primary, so delete it"));
}
END_TEST

START_TEST(a_hand_made_autoscaler_stays_as_it_is_and_alone)
{
    const char *name = _i == 0 ? "podinfo-primary" : "production";

    hpa(name, "podinfo-primary", 8, "");
    install_scaled("");
    release_with(BY_HPA("podinfo"));
    expect_scalers(_i == 0 ? "HorizontalPodAutoscaler podinfo-primary;"
                           : "HorizontalPodAutoscaler production;");
    ck_assert_int_eq(json_int(json_get(get(&RESOURCE_HPA, name), "spec"), "minReplicas", 0), 8);
}
END_TEST

#define SCALED_OBJECT "/apis/keda.sh/v1alpha1/namespaces/test/scaledobjects/podinfo"

static const char *scaled_message(void)
{
    const cJSON *status = json_get(get(&RESOURCE_CANARY, "podinfo"), "status");

    return json_text(condition_find(status, "Scaled"), "message");
}

static int64_t primary_bound(const char *name)
{
    return json_int(json_get(get(&RESOURCE_SCALED_OBJECT, "podinfo-primary"), "spec"), name, -1);
}

START_TEST(a_higher_bound_is_copied_at_once_and_a_lower_one_waits_in_the_status)
{
    install_scaled(BY_KEDA);
    opworld_patch(&w, SCALED_OBJECT, "{\"spec\":{\"minReplicaCount\":3,\"maxReplicaCount\":8}}");
    run_until("Initialized");
    ck_assert_int_eq(primary_bound("minReplicaCount"), 3);
    ck_assert_int_eq(primary_bound("maxReplicaCount"), 100); /* KEDA's default */
    ck_assert_str_eq(scaled_message(), "maxReplicaCount 8 will reach podinfo-primary.test with the "
                                       "next promotion; until then it has 3 to 100 pods. To start "
                                       "a release, change the pod template. That release does "
                                       "not try the autoscaler's edit, because the canary gets "
                                       "its share of the primary's pods");
    expect_no_writes();
    release_with(BY_KEDA);
    ck_assert_int_eq(primary_bound("maxReplicaCount"), 8);
    ck_assert_str_eq(scaled_message(), "");
}
END_TEST

START_TEST(the_primarys_autoscaler_follows_the_annotations_of_its_source)
{
    const cJSON *copy;

    deploy(1, HTTP(80));
    hpa("podinfo", "podinfo", 2,
        "old: x, metric-config.object.rps.prometheus/query: 'r{app=\"podinfo\"}'");
    canary("istio", "", BY_HPA("podinfo"));
    run_until("Initialized");
    opworld_patch(&w, HPAS "podinfo-primary",
                  "{\"metadata\":{\"annotations\":{\"theirs\":\"y\"}}}");
    opworld_patch(&w, HPAS "podinfo", "{\"metadata\":{\"annotations\":{\"old\":null}}}");
    release_with(BY_HPA("podinfo"));
    opworld_patch(&w, HPAS "podinfo-primary", /* test_waiting_edits.c covers these hashes */
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/settings\":null}}}");
    copy = get(&RESOURCE_HPA, "podinfo-primary");
    ck_assert_str_eq(
        shown(json_at(copy, "metadata", "annotations", NULL)),
        "{\"coalmine.dev/bounds\":\"2 20 0\","
        "\"coalmine.dev/copied\":\"metric-config.object.rps.prometheus/query\","
        "\"metric-config.object.rps.prometheus/query\":\"r{app=\\\"podinfo-primary\\\"}"
        "\",\"theirs\":\"y\"}");
    ck_assert_ptr_nonnull(
        strstr(shown(json_at(copy, "spec", "metrics", NULL)), "\"name\":\"podinfo-primary\""));
}
END_TEST

/* ---- deletion ---- */

static int alerts;

static int count_alert(struct opworld *v, const struct http_request *req, struct http_response *ret)
{
    (void)v;
    alerts += strstr(req->body, "was rejected") != NULL;
    return http_response_fill(ret, 200, NULL, 0, "ok", 2);
}

/* Bit 0: with revertOnDeletion; bit 1: the last release has failed. */
START_TEST(deleting_a_canary_with_a_rejected_version_alerts_once)
{
    bool failed = _i & 2;

    alerts = 0;
    w.on_chat = count_alert;
    w.options.notify_type = "slack";
    w.options.notify_url = "http://chat/";
    w.options.notify_channel = "releases";
    deploy(1, HTTP(80));
    canary("istio", "", _i & 1 ? "revertOnDeletion: true," : "");
    run_until("Initialized");
    w.metric = failed ? 10 : 100;
    deploy(2, HTTP(80));
    run_until(failed ? "Failed" : "Succeeded");
    opworld_delete_later(&w, CANARY, 5000);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    ck_assert_int_eq(opworld_events_hold(&w, "podinfo-primary keeps serving"), failed);
    ck_assert_int_eq(get(&RESOURCE_DEPLOYMENT, "podinfo-primary") != NULL, failed);
    ck_assert_int_eq(alerts, failed);
}
END_TEST

START_TEST(a_builtin_metric_without_values_names_its_series)
{
    deploy(1, "");
    apply("{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, namespace: "
          "test}, spec: {provider: kubernetes, metricsServer: 'http://empty', targetRef: "
          "{apiVersion: apps/v1, kind: Deployment, name: podinfo}, service: {port: 80}, analysis: "
          "{interval: 10s, threshold: 2, iterations: 2, metrics: [{name: %s, thresholdRange: {max: "
          "100}}]}}}",
          _i ? "request-duration" : "request-success-rate");
    run_until("Initialized");
    deploy(2, "");
    run_until("Progressing"); /* the primary has no values either, so it waits for traffic */
    ck_assert_int_gt(opworld_said(&w, "needs the series http_request_duration_seconds"), 0);
    ck_assert_int_gt(opworld_said(&w, "which the application must export"), 0);
}
END_TEST

static const struct test tests[] = {
    GROUP("takeovers", .setup = setup, .teardown = teardown),
    TEST_EACH(a_takeover_that_would_lose_users_stops_before_its_first_write, takeovers),
    TEST_EACH(a_redundant_condition_or_a_route_to_the_primary_stops_nothing, harmless_routes),
    TEST(an_installed_canary_is_not_stopped),
    TEST(a_service_that_keeps_some_pods_stops_nothing),
    TEST_EACH(a_takeover_keeps_a_port_that_is_not_the_canarys, other_ports),
    TEST_TIMES(a_route_table_that_only_leads_to_the_app_is_taken_over, 3),
    TEST(both_sides_get_the_settings_of_a_traefik_service),
    TEST_EACH(a_route_keeps_its_timeout_and_retries_until_the_canary_has_some, patiences),
    TEST(a_root_proxy_keeps_its_host_protocol_and_policies),
    GROUP("paused workers", .setup = setup, .teardown = teardown),
    TEST_TIMES(keda_starts_no_worker_that_was_deployed_in_a_pause, 2),
    TEST(keda_stays_paused_after_an_abort_until_the_next_release),
    TEST_TIMES(keda_is_resumed_when_the_canary_of_a_paused_worker_is_deleted, 4),
    GROUP("routes", .setup = setup, .teardown = teardown),
    TEST(a_canary_that_runs_is_warned_of_a_new_service_and_goes_on),
    TEST_TIMES(a_service_that_goes_with_its_namespace_is_not_reported, 2),
    TEST(a_new_worker_does_not_empty_the_service_with_its_name),
    TEST(a_worker_that_runs_is_warned_of_the_service_with_its_name),
    TEST_TIMES(an_older_route_for_the_host_shows_in_the_status, 2),
    TEST_EACH(a_route_that_leads_past_the_weights_shows_in_the_status_and_stops_nothing, ways_in),
    TEST(what_a_gateway_says_shows_in_the_status_at_rest),
    TEST_TIMES(a_bad_pattern_is_never_written, 2),
    TEST(an_ab_test_on_a_tcp_port_never_starts),
    TEST_EACH(sidecars_that_bypass_the_route_show_in_the_status, bypasses),
    GROUP("autoscalers", .setup = setup, .teardown = teardown),
    TEST_EACH(an_autoscaler_that_is_no_longer_named_goes, rescalings),
    TEST(an_autoscaler_that_may_not_be_deleted_stops_no_release),
    TEST_TIMES(a_hand_made_autoscaler_stays_as_it_is_and_alone, 2),
    TEST(a_higher_bound_is_copied_at_once_and_a_lower_one_waits_in_the_status),
    TEST(the_primarys_autoscaler_follows_the_annotations_of_its_source),
    GROUP("metrics", .setup = setup, .teardown = teardown),
    TEST_TIMES(a_builtin_metric_without_values_names_its_series, 2),
    GROUP("deletion", .setup = setup, .teardown = teardown),
    TEST_TIMES(deleting_a_canary_with_a_rejected_version_alerts_once, 4),
};

int main(void)
{
    return suite_run("keep serving", tests, COUNT(tests));
}
