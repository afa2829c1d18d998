/* A new Canary copies what it can, stops for a proven loss, and reports the rest. */
#include "adapters/router/attachment.h"
#include "adapters/workload/policy_selectors.h"
#include "tests/support/serving_files.h"
#include "tests/support/suite.h"

#define OBJECT(api, kind, name, spec)                                                              \
    "---\n{apiVersion: " api ", kind: " kind ", metadata: {name: " name ", namespace: test}, "     \
    "spec: {" spec "}}\n"
#define ISTIO(name, spec) OBJECT("networking.istio.io/v1beta1", "VirtualService", name, spec)
#define TO_APP "route: [{destination: {host: podinfo}}]"
#define PREFIX(path) "match: [{uri: {prefix: " path "}}]"
#define AT(gateways) "hosts: [shop.test], gateways: [" gateways "]"

#define HTTP_ROUTE(name, path)                                                                     \
    "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: " name      \
    ", namespace: test, labels: {tier: staff}}, spec: {parentRefs: [{name: web}], hostnames: "     \
    "[shop.test], rules: [{matches: [{path: {value: " path "}}], backendRefs: [{name: podinfo, "   \
    "port: 80}]}]}}\n"
#define AT_WEB "hosts: [shop.test], gatewayRefs: [{name: web}]"
#define REF(kind, name) "{kind: " kind ", name: " name "}"
#define FOR_ROUTE(name) "targetRefs: [" REF("HTTPRoute", name) "]"
#define SECURITY(name, spec) OBJECT("gateway.envoyproxy.io/v1alpha1", "SecurityPolicy", name, spec)
#define LOGIN(targets) SECURITY("login", "jwt: {providers: []}, " targets)
#define BY_LABEL "targetSelectors: [{kind: HTTPRoute, matchLabels: {tier: staff}}]"
#define TLS(name, refs)                                                                            \
    OBJECT("gateway.networking.k8s.io/v1", "BackendTLSPolicy", name, "targetRefs: [" refs "]")
#define PORT(service, port) "{kind: Service, name: " service ", sectionName: " port "}"
#define SIDES(port) PORT("podinfo-primary", port) ", " PORT("podinfo-canary", port)
#define AT_EDGE                                                                                    \
    "---\n{apiVersion: v1, kind: Namespace, metadata: {name: edge}}\n"                             \
    "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: shop, "     \
    "namespace: edge}, spec: {parentRefs: [{name: web, namespace: test}], hostnames: "             \
    "[shop.test], rules: [{backendRefs: [{name: podinfo, namespace: test, port: 80}]}]}}\n"        \
    "---\n{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: "    \
    "login, namespace: edge}, spec: {jwt: {providers: []}, " FOR_ROUTE("shop") "}}\n"

#define UPSTREAM(name, kube, more)                                                                 \
    OBJECT("gloo.solo.io/v1", "Upstream", name,                                                    \
           "kube: {serviceName: podinfo, serviceNamespace: test, servicePort: 80, " kube           \
           "}, " more)
#define SELECTOR "selector: {app: podinfo}"
#define TO_UPSTREAM(name) "routes: [{routeAction: {single: {upstream: {name: " name "}}}}]"
#define SITE(upstream)                                                                             \
    OBJECT("gateway.solo.io/v1", "VirtualService", "site",                                         \
           "virtualHost: {" TO_UPSTREAM(upstream) "}")
#define TABLE(upstream) OBJECT("gateway.solo.io/v1", "RouteTable", "podinfo", TO_UPSTREAM(upstream))

#define SCALED(query, more)                                                                        \
    OBJECT("keda.sh/v1alpha1", "ScaledObject", "podinfo",                                          \
           "scaleTargetRef: {name: podinfo}, minReplicaCount: 2, triggers: [{type: prometheus, "   \
           "name: load, metadata: {query: '" query "'}}], " more)
#define SCALER(queries)                                                                            \
    "autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo, "            \
    "primaryScalerQueries: {" queries "}},"
#define OWN_QUERY "sum(busy{app=\"podinfo\"})"
#define TRAEFIK(more)                                                                              \
    OBJECT("traefik.io/v1alpha1", "TraefikService", "podinfo",                                     \
           "weighted: {services: [{name: podinfo, port: 80, " more "}]}")

static void start(void)
{
    setup();
    opworld_add_kind(&w, &(struct resource){"gateway.solo.io", "v1", "virtualservices",
                                            "VirtualService", false});
    for (const struct attaching_kind *kind = attaching_kinds; kind->resource.plural; kind++)
        opworld_add_kind(&w, &kind->resource);
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
}

static bool has(const struct resource *kind, const char *name, const char *text)
{
    return strstr(shown(json_get(get(kind, name), "spec")), text) != NULL;
}

static void release(int version)
{
    deploy(version, HTTP(80));
    run_until("Succeeded");
}

/* ---- stops and alerts ---- */

enum result { INSTALLS, ALERTS, STOPS };

/* clang-format off */
static const struct meeting {
    enum result result;
    const char *said; /* with INSTALLS, the reason that must not be reported */
    const char *provider, *service, *more, *objects;
} meetings[] = {
    /* paths at another gateway */
    {STOPS, "/admin at test/public", "istio", AT("staff, public") ", " PREFIX("/admin"), "",
     ISTIO("podinfo", AT("staff") ", http: [{" PREFIX("/admin") ", " TO_APP "}]")},
    {INSTALLS, "serves paths", "istio", AT("staff, public") ", " PREFIX("/admin"), "",
     ISTIO("podinfo", AT("staff, public") ", http: [{" PREFIX("/admin") ", " TO_APP "}]")},
    {INSTALLS, "serves paths", "istio", AT("staff, mesh"), "", ISTIO("podinfo", AT("staff") ", http: [{" TO_APP "}]")},
    {INSTALLS, "serves paths", "istio", AT("staff, public"), "", ""},
    /* settings of one rule */
    {STOPS, "/api gets the rewrite of /web", "istio",
     AT("public") ", rewrite: {uri: /}, match: [{uri: {prefix: /web}}, {uri: {prefix: /api}}]", "",
     ISTIO("podinfo", AT("public") ", http: [{" PREFIX("/web") ", rewrite: {uri: /}, " TO_APP "}]")
     ISTIO("api", AT("public") ", http: [{" PREFIX("/api") ", " TO_APP "}]")},
    {ALERTS, "/api gets the timeout of /web", "istio",
     AT("public") ", timeout: 5s, match: [{uri: {prefix: /web}}, {uri: {prefix: /api}}]", "",
     ISTIO("podinfo", AT("public") ", http: [{" PREFIX("/web") ", timeout: 5s, " TO_APP "}]")
     ISTIO("api", AT("public") ", http: [{" PREFIX("/api") ", " TO_APP "}]")},
    /* policies of a route */
    {STOPS, "SecurityPolicy login.test is for HTTPRoute shop", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("shop", "/") LOGIN(FOR_ROUTE("shop"))},
    {STOPS, "SecurityPolicy login.test", "gatewayapi:v1", AT_WEB, "", HTTP_ROUTE("shop", "/") LOGIN(BY_LABEL)},
    {STOPS, "AuthPolicy login.test", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("shop", "/") OBJECT("kuadrant.io/v1", "AuthPolicy", "login", "targetRef: " REF("HTTPRoute", "shop"))},
    {ALERTS, "SecurityPolicy cors.test", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("shop", "/") SECURITY("cors", "cors: {}, " FOR_ROUTE("shop"))},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB, "", HTTP_ROUTE("podinfo", "/") LOGIN(FOR_ROUTE("podinfo"))},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB, "", HTTP_ROUTE("podinfo", "/") LOGIN(BY_LABEL)},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB ", apex: {labels: {tier: staff}}", "",
     HTTP_ROUTE("shop", "/") LOGIN(BY_LABEL)},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB, "", HTTP_ROUTE("shop", "/admin") LOGIN(FOR_ROUTE("shop"))},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("shop", "/") LOGIN("targetRefs: [" REF("HTTPRoute", "shop") ", " REF("HTTPRoute", "podinfo") "]")},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("shop", "/") LOGIN(FOR_ROUTE("shop")) SECURITY("second", "jwt: {}, " FOR_ROUTE("podinfo"))},
    {STOPS, "SecurityPolicy login.test", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("shop", "/") LOGIN(FOR_ROUTE("shop")) SECURITY("cors", "cors: {}, " FOR_ROUTE("podinfo"))},
    {STOPS, "SecurityPolicy login.edge is for HTTPRoute shop", "gatewayapi:v1", AT_WEB, "", AT_EDGE},
    {INSTALLS, "SecurityPolicy", "gatewayapi:v1", AT_WEB, "", AT_EDGE LOGIN(FOR_ROUTE("podinfo"))},
    {STOPS, "SecurityPolicy login.test is for HTTPRoute podinfo", "gatewayapi:v1", AT_WEB ", apex: {labels: {tier: public}}", "",
     HTTP_ROUTE("podinfo", "/") LOGIN(BY_LABEL)},
    /* policies of the Service */
    {STOPS, "BackendTLSPolicy tls.test", "gatewayapi:v1", AT_WEB ", portName: https", "",
     HTTP_ROUTE("podinfo", "/") TLS("tls", PORT("podinfo", "http") ", " SIDES("http"))},
    {STOPS, "BackendTLSPolicy tls.test", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("podinfo", "/") TLS("tls", REF("Service", "podinfo")) TLS("admin", SIDES("admin"))},
    {INSTALLS, "BackendTLSPolicy", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("podinfo", "/") TLS("tls", PORT("podinfo", "http") ", " SIDES("http"))},
    {ALERTS, "BackendTLSPolicy tls.test", "gatewayapi:v1", "gatewayRefs: [{group: '', kind: Service, name: podinfo}]", "",
     HTTP_ROUTE("shop", "/") TLS("tls", REF("Service", "podinfo"))},
    {STOPS, "BackendTLSPolicy tls.test", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("podinfo", "/") TLS("tls", REF("Service", "podinfo") ", " REF("Service", "podinfo-primary"))},
    {ALERTS, "BackendTLSPolicy tls.test", "gatewayapi:v1", AT_WEB, "", TLS("tls", REF("Service", "podinfo"))},
    {ALERTS, "HealthCheckPolicy check.test", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("podinfo", "/") OBJECT("networking.gke.io/v1", "HealthCheckPolicy", "check", "targetRef: " REF("Service", "podinfo"))},
    {INSTALLS, "BackendTLSPolicy", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("podinfo", "/") TLS("tls", REF("Service", "podinfo"))
     TLS("sides", REF("Service", "podinfo-primary") ", " REF("Service", "podinfo-canary"))},
    {INSTALLS, "BackendTLSPolicy", "gatewayapi:v1", AT_WEB, "",
     HTTP_ROUTE("podinfo", "/") TLS("tls", "{kind: Service, name: podinfo, sectionName: admin}")},
    {INSTALLS, "BackendTLSPolicy", "kubernetes", "", "", HTTP_ROUTE("podinfo", "/") TLS("tls", REF("Service", "podinfo"))},
    /* Gloo's selectors */
    {STOPS, "Upstream mine.test misses the primary", "gloo", "", "", UPSTREAM("mine", SELECTOR, "") SITE("mine")},
    {STOPS, "Upstream mine.test misses the primary", "kubernetes", "", "", UPSTREAM("mine", SELECTOR, "") SITE("mine")},
    {ALERTS, "before Gloo 1.22", "gloo", "", "", UPSTREAM("test-podinfo-80", SELECTOR, "") SITE("test-podinfo-80")},
    {INSTALLS, "misses the primary", "gloo", "", "", UPSTREAM("mine", "selector: {team: shop}", "") SITE("mine")},
    {INSTALLS, "misses the primary", "gloo", "", "", UPSTREAM("mine", SELECTOR, "") SITE("other")},
    {INSTALLS, "misses the primary", "gloo", "", "upstreamRef: {apiVersion: gloo.solo.io/v1, kind: Upstream, name: mine},",
     UPSTREAM("mine", SELECTOR, "") TABLE("mine")},
    /* KEDA and Traefik */
    {ALERTS, "idleReplicaCount", "kubernetes", "", SCALER(""), SCALED(OWN_QUERY, "idleReplicaCount: 0")},
    {ALERTS, "does not call", "contour", "", SCALER(""), SCALED("sum(rq{cluster=\"test_podinfo_80\"})", "")},
    {INSTALLS, "ScaledObject podinfo.test", "contour", "", SCALER(""), SCALED(OWN_QUERY, "")},
    {ALERTS, "without TLS", "traefik", "portName: https, appProtocol: grpc", "", ""},
    {INSTALLS, "without TLS", "traefik", "portName: https, appProtocol: grpc", "", TRAEFIK("")},
};
/* clang-format on */

static void expect_stop(const char *said)
{
    const cJSON *in_sync;

    run_until("Initializing");
    in_sync = condition_find(json_get(get(&RESOURCE_CANARY, "podinfo"), "status"), "InSync");
    ck_assert_msg(strstr(json_text(in_sync, "message"), said), "%s", shown(in_sync));
    ck_assert_ptr_null(get(&RESOURCE_SERVICE, "podinfo-canary"));
    ck_assert_ptr_null(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"));
}

START_TEST(a_new_canary_stops_only_for_a_proven_loss)
{
    const struct meeting *m = &meetings[_i];

    if (*m->objects != '\0')
        apply("%s", m->objects);
    canary(m->provider, m->service, m->more);
    if (m->result == STOPS) {
        expect_stop(m->said);
        return;
    }
    run_until("Initialized");
    ck_assert_msg(opworld_events_hold(&w, m->said) == (m->result == ALERTS), "%.3000s",
                  strbuf_str(&w.log));
}
END_TEST

START_TEST(check_warns_where_the_operator_stops_or_alerts)
{
    const struct meeting *m = &meetings[_i];

    canary(m->provider, m->service, m->more);
    ck_assert_uint_eq(check_serving(m->objects, m->said).warnings, m->result != INSTALLS);
}
END_TEST

START_TEST(flaggers_profile_stops_for_none)
{
    const struct meeting *m = &meetings[_i];

    if (m->result != STOPS)
        return;
    w.options.deviations = PROFILE_FLAGGER_1_44;
    apply("%s", m->objects);
    canary(m->provider, m->service, m->more);
    run_until("Initialized");
}
END_TEST

#define NEIGHBOUR                                                                                  \
    ISTIO("api", AT("public") ", http: [{" PREFIX("/api") ", route: [{destination: {host: api}}]}]")
#define ROOT ISTIO("podinfo", AT("public") ", http: [{" TO_APP "}]")

START_TEST(an_ab_rule_stops_only_if_its_route_is_older)
{
    apply("%s", _i ? ROOT : NEIGHBOUR);
    opworld_run_for(&w, MINUTE);
    apply("%s", _i ? NEIGHBOUR : ROOT);
    canary("istio", AT("public"), "");
    opworld_patch(&w, CANARY,
                  "{\"spec\": {\"analysis\": {\"match\": [{\"headers\": {\"x-beta\": {\"exact\": "
                  "\"1\"}}}]}}}");
    if (_i) {
        expect_stop("VirtualService api.test is younger");
        opworld_delete(&w, "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/api");
    }
    run_until("Initialized");
}
END_TEST

START_TEST(a_late_policy_is_reported_at_rest_and_stops_no_release)
{
    apply(HTTP_ROUTE("podinfo", "/"));
    canary("gatewayapi:v1", AT_WEB, "");
    w.later_yaml = TLS("tls", REF("Service", "podinfo"));
    w.later_ms = 2 * MINUTE;
    run_until("Initialized");
    ck_assert_ptr_nonnull(strstr(shown(routed()), "BackendTLSPolicy tls.test"));
    expect_no_writes();
    release(2);
    apply(TLS("tls", REF("Service", "podinfo-primary") ", " REF("Service", "podinfo-canary")));
    run_until("Succeeded");
    ck_assert_ptr_null(strstr(shown(routed()), "BackendTLSPolicy"));
}
END_TEST

START_TEST(a_canary_that_finds_a_primary_is_installed)
{
    apply(HTTP_ROUTE("podinfo", "/") TLS("tls", REF("Service", "podinfo")));
    apply("{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo-primary, namespace: "
          "test}, spec: {replicas: 4, selector: {matchLabels: {app: podinfo-primary}}, template: "
          "{metadata: {labels: {app: podinfo-primary, team: shop}, annotations: {flagger-id: a}}, "
          "spec: {containers: [{name: app, image: 'podinfo:1', ports: [" HTTP(80) "]}]}}}}");
    canary("gatewayapi:v1", AT_WEB, "");
    run_until("Initialized");
    ck_assert(opworld_events_hold(&w, "BackendTLSPolicy tls.test"));
}
END_TEST

/* The cluster has Envoy Gateway's kinds, but not BackendTLSPolicy. The role has neither. */
START_TEST(a_missing_permission_is_named_but_a_missing_kind_is_not)
{
    setup();
    opworld_add_kind(&w, &attaching_kinds[0].resource);
    w.user = "operator";
    apply("{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: some}, "
          "rules: [{apiGroups: ['', apps, autoscaling, flagger.app, coordination.k8s.io], "
          "resources: ['*'], verbs: ['*']}, {apiGroups: [gateway.networking.k8s.io], resources: "
          "[httproutes], verbs: ['*']}]}");
    apply("{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: "
          "some}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: some}, "
          "subjects: [{kind: User, name: operator}]}");
    deploy(1, HTTP(80));
    apply(HTTP_ROUTE("shop", "/"));
    canary("gatewayapi:v1", AT_WEB, "");
    run_until("Initialized");
    ck_assert_msg(strstr(shown(routed()), "securitypolicies.gateway.envoyproxy.io"), "%s\n%.3000s",
                  shown(routed()), strbuf_str(&w.log));
    ck_assert_ptr_null(strstr(shown(routed()), "backendtlspolicies"));
    ck_assert_uint_eq(w.refusals, 0);
    expect_no_writes();
}
END_TEST

/* ---- does the application serve without the Canary? ---- */

/* A policy for all other pods would also select the primary. */
#define LOSS                                                                                       \
    OBJECT("networking.k8s.io/v1", "NetworkPolicy", "others",                                      \
           "podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [podinfo]}]}")
#define OTHER_ROUTE(places) ISTIO("shop", places "http: [{" TO_APP "}]")
#define MESH_REF "{group: '', kind: Service, name: podinfo}"
#define MESH_ROUTE                                                                                 \
    OBJECT("gateway.networking.k8s.io/v1", "HTTPRoute", "mesh",                                    \
           "parentRefs: [" MESH_REF "], rules: [{backendRefs: [{name: podinfo, port: 80}]}]")

/* clang-format off */
static const struct serving {
    bool serves;
    const char *provider, *service, *routes;
} servings[] = {
    {true,  "istio", AT("public"), OTHER_ROUTE(AT("public") ", ")},
    {true,  "istio", AT("public"), OTHER_ROUTE(AT("staff, public") ", ")},
    {true,  "istio", AT("public"), OTHER_ROUTE("hosts: ['*.test'], gateways: [test/public], ")},
    {true,  "istio", AT("public"), OTHER_ROUTE("")}, /* a delegate */
    {true,  "istio", "", ""},
    {false, "istio", AT("public"), ""},
    {false, "istio", AT("public"), OTHER_ROUTE(AT("staff") ", ")},
    {false, "istio", AT("public"), OTHER_ROUTE("hosts: [admin.test], gateways: [public], ")},
    {false, "istio", AT("public, mesh"), OTHER_ROUTE("hosts: [podinfo], ")},
    {true,  "gatewayapi:v1", AT_WEB, HTTP_ROUTE("shop", "/")},
    {true,  "gatewayapi:v1", "gatewayRefs: [{name: web, sectionName: https}]", HTTP_ROUTE("shop", "/")},
    {true,  "gatewayapi:v1", "gatewayRefs: [" MESH_REF "]", MESH_ROUTE},
    {false, "gatewayapi:v1", "gatewayRefs: [{name: web}, " MESH_REF "]", MESH_ROUTE},
    {false, "gatewayapi:v1", "hosts: [shop.test], gatewayRefs: [{name: edge}]", HTTP_ROUTE("shop", "/")},
};
/* clang-format on */

START_TEST(only_a_route_for_the_canarys_host_and_gateway_serves)
{
    const struct serving *s = &servings[_i];

    apply(LOSS "%s", s->routes);
    canary(s->provider, s->service, "");
    if (s->serves)
        expect_stop("NetworkPolicy others.test");
    else
        run_until("Initialized");
    ck_assert(opworld_events_hold(&w, "NetworkPolicy others.test"));
}
END_TEST

START_TEST(declared_replicas_above_one_are_no_single_writer)
{
    opworld_patch(&w, DEPLOYMENT,
                  "{\"spec\": {\"replicas\": 1, \"strategy\": {\"type\": \"Recreate\", "
                  "\"rollingUpdate\": null}, \"template\": {\"spec\": {\"volumes\": [{\"name\": "
                  "\"d\", \"persistentVolumeClaim\": {\"claimName\": \"data\"}}], \"containers\": "
                  "[{\"name\": \"app\", \"image\": \"podinfo:1\", \"volumeMounts\": [{\"name\": "
                  "\"d\", \"mountPath\": \"/data\"}]}]}}}}");
    canary("kubernetes", "", "");
    opworld_annotate(&w, "replicas", _i ? "4" : "1");
    if (_i)
        run_until("Initialized");
    else
        expect_stop("PersistentVolumeClaim data");
}
END_TEST

/* Bit 0: the primary has a ScaledObject. Bit 1: the target's HPA is KEDA's, and would stop. */
START_TEST(a_scaled_object_for_the_primary_counts_like_its_hpa)
{
    apply(OBJECT("autoscaling/v2", "HorizontalPodAutoscaler", "pods",
                 "maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: "
                 "podinfo}%s"),
          _i & 2 ? ", metrics: [{type: External, external: {metric: {name: s0}, target: {type: "
                   "Value, value: '1'}}}]"
                 : "");
    apply(OBJECT("keda.sh/v1alpha1", "ScaledObject", "podinfo-primary",
                 "scaleTargetRef: {name: %s}, triggers: []"),
          _i & 1 ? "podinfo-primary" : "other-primary");
    canary("kubernetes", "", "");
    run_until(_i == 2 ? "Initializing" : "Initialized");
    ck_assert((get(&RESOURCE_HPA, "pods-primary") != nullptr) == (_i == 0));
    ck_assert(opworld_events_hold(&w, "but not its primary") == (_i == 2));
}
END_TEST

/* ---- discovered ports ---- */

/* clang-format off */
static const struct opening {
    bool stops;
    const char *type, *ports, *provider, *service;
} openings[] = {
    {true,  "LoadBalancer", "", "kubernetes", ""},
    {true,  "LoadBalancer", "", "istio", AT("public")}, /* no route serves yet */
    {true,  "LoadBalancer", "{name: dns, port: 9901, protocol: UDP}", "kubernetes", ""},
    {false, "LoadBalancer", "{name: admin, port: 9901}", "kubernetes", ""},
    {false, "LoadBalancer", "{name: tls, port: 443, targetPort: 9901}", "kubernetes", ""},
    {false, "LoadBalancer", "{name: tls, port: 443, targetPort: admin}", "kubernetes", ""},
    {false, "NodePort", "", "kubernetes", ""},
    {false, "ClusterIP", "", "kubernetes", ""},
};
/* clang-format on */

static void discover_ports(const struct opening *o)
{
    char *service = build_join("portDiscovery: true, ", o->service);

    deploy(1, HTTP(80) ", {name: admin, containerPort: 9901}");
    apply(OBJECT("v1", "Service", "podinfo",
                 "type: %s, selector: {app: podinfo}, ports: [{name: http, port: 80}, %s]"),
          o->type, o->ports);
    canary(o->provider, service, "");
    free(service);
}

START_TEST(discovery_opens_no_port_of_a_load_balancer)
{
    discover_ports(&openings[_i]);
    if (openings[_i].stops) {
        expect_stop("portDiscovery opens port 9901");
        opworld_patch(&w, CANARY, "{\"spec\": {\"service\": {\"portDiscovery\": null}}}");
    }
    run_until("Initialized");
    ck_assert(has(&RESOURCE_SERVICE, "podinfo", "\"port\":9901,\"protocol\":\"TCP\"") !=
              openings[_i].stops);
}
END_TEST

START_TEST(an_installed_canary_keeps_its_discovered_ports)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    discover_ports(&openings[0]);
    run_until("Initialized");
    w.options.deviations = PROFILE_DEFAULT;
    deploy(2, HTTP(80) ", {name: admin, containerPort: 9901}");
    run_until("Succeeded");
    ck_assert(has(&RESOURCE_SERVICE, "podinfo", "9901"));
}
END_TEST

/* ---- lists that hang or fail; tests/swarm/takeover has their alerts ---- */

START_TEST(a_list_that_hangs_holds_only_the_first_tick)
{
    const char *sum;

    w.late_list = "/networkpolicies?limit";
    w.late_ms = 60 * MINUTE;
    canary("kubernetes", "", "");
    expect_stop("cannot list all policies");
    ck_assert_ptr_nonnull(strstr(shown(routed()), "networkpolicies.networking.k8s.io"));
    sum = strstr(strbuf_str(&w.metrics), "coalmine_tick_seconds_sum ");
    ck_assert_ptr_nonnull(sum);
    ck_assert_double_lt(strtod(strchr(sum, ' '), nullptr), 35);
    w.late_list = nullptr;
    run_until("Initialized");
    ck_assert_ptr_null(strstr(shown(routed()), "networkpolicies"));
}
END_TEST

static void break_the_watch_and_end_the_stop(struct opworld *v)
{
    v->failing.at = 1;
    v->failing.for_good = true;
    strcpy(v->failing.path, "/apis/networking.k8s.io/v1/networkpolicies");
    v->starting_until_ms = v->now_ms + 1000; /* drops all watches */
    task_sleep(v->tasks, 20000);
    opworld_patch(v, CANARY, "{\"spec\": {\"service\": {\"portDiscovery\": null}}}");
}

/* Another loss stops the Canary while the operator lists the policies. */
START_TEST(a_new_canary_trusts_no_list_whose_watch_fails)
{
    discover_ports(&openings[0]);
    w.later = break_the_watch_and_end_the_stop;
    w.later_ms = MINUTE;
    expect_stop("cannot list all policies");
}
END_TEST

/* ---- kinds that the cluster lacks ---- */

static void start_without_kinds(void)
{
    setup();
    for (size_t i = 0; i < POLICY_KIND_COUNT; i++) /* the copies poll for these */
        if (strchr(policy_kinds[i].resource->group, '.') != NULL)
            opworld_add_kind(&w, policy_kinds[i].resource);
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
    apply(HTTP_ROUTE("shop", "/"));
}

static void forget_calls(struct opworld *v)
{
    v->calls = 0;
}

/* Count the calls of two hours, after ten minutes to settle. */
static uint64_t calls_at_rest(void)
{
    w.later = forget_calls;
    w.later_ms = 10 * MINUTE;
    opworld_run_for(&w, 130 * MINUTE);
    return w.calls;
}

START_TEST(an_installed_canary_asks_for_no_missing_kind_at_rest)
{
    canary("gatewayapi:v1", AT_WEB, "");
    ck_assert_uint_eq(calls_at_rest(), 0);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}
END_TEST

START_TEST(a_stopped_canary_asks_for_no_missing_kind)
{
    opworld_add_kind(&w, &attaching_kinds[0].resource);
    apply(LOGIN(FOR_ROUTE("shop")));
    canary("gatewayapi:v1", AT_WEB, "");
    ck_assert_uint_eq(calls_at_rest(), 120 / 5); /* its Event is renewed every five minutes */
    expect_stop("SecurityPolicy login.test");
}
END_TEST

static void install_envoy_gateway(void)
{
    opworld_add_kind(&w, &attaching_kinds[0].resource);
    apply(LOGIN(FOR_ROUTE("shop")));
}

static void replace_the_policy(struct opworld *v)
{
    install_envoy_gateway();
    opworld_delete(v, "/apis/kuadrant.io/v1/namespaces/test/authpolicies/first");
}

/* Another policy stops the Canary until the operator has found that kind missing. */
START_TEST(a_new_canary_sees_a_kind_that_was_just_installed)
{
    opworld_add_kind(&w, &attaching_kinds[3].resource);
    apply(OBJECT("kuadrant.io/v1", "AuthPolicy", "first", "targetRef: " REF("HTTPRoute", "shop")));
    canary("gatewayapi:v1", AT_WEB, "");
    w.later = replace_the_policy;
    w.later_ms = MINUTE;
    expect_stop("SecurityPolicy login.test");
}
END_TEST

static void bring_a_policy_and_a_version(struct opworld *v)
{
    (void)v;
    install_envoy_gateway();
    deploy(2, HTTP(80));
}

START_TEST(a_release_sees_a_kind_that_was_installed_later)
{
    canary("gatewayapi:v1", AT_WEB, "");
    w.later = bring_a_policy_and_a_version;
    w.later_ms = 70 * MINUTE;
    opworld_run_for(&w, 75 * MINUTE);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_ptr_nonnull(strstr(shown(routed()), "SecurityPolicy login.test"));
}
END_TEST

/* ---- copies ---- */

/* clang-format off */
static const struct copy {
    const char *provider, *port, *service, *more, *objects;
    const struct resource *kind;
    const char *name, *new, *old; /* a part of that object's spec, after a new and an old takeover */
} copies[] = {
    {"istio", "name: http", AT("public, mesh") ", " PREFIX("/shop"), "",
     ISTIO("podinfo", AT("public, mesh") ", http: [{" PREFIX("/shop") ", " TO_APP "}]"),
     &RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "\"hosts\":[\"shop.test\"]", "\"hosts\":[\"shop.test\",\"podinfo\"]"},
    {"istio", "", "", "", "", &RESOURCE_SERVICE, "podinfo-canary", "[{\"appProtocol\":\"auto\",\"name\":\"http\"", "[{\"name\":\"http\""},
    {"traefik", "name: https", "portName: https, appProtocol: http2", "", TRAEFIK(""),
     &RESOURCE_TRAEFIK_SERVICE, "podinfo", "\"scheme\":\"https\"", "\"scheme\":\"h2c\""},
    {"gloo", "name: http", "", "", UPSTREAM("test-podinfo-80", "", "useHttp2: true, sslConfig: {sni: a}") TABLE("test-podinfo-80"),
     &RESOURCE_GLOO_UPSTREAM, "test-podinfo-canaryupstream-80", "80},\"sslConfig\":{\"sni\":\"a\"},\"useHttp2\":true}", "80}}"},
    {"gloo", "name: http", "", "", UPSTREAM("mine", "", "useHttp2: true"),
     &RESOURCE_GLOO_UPSTREAM, "test-podinfo-primaryupstream-80", "80},\"useHttp2\":true}", "80}}"},
    {"kubernetes", "name: http", "", SCALER("typo: 'vector(1)'"), SCALED(OWN_QUERY, ""),
     &RESOURCE_SCALED_OBJECT, "podinfo-primary", "app=\\\"podinfo-primary\\\"", "app=\\\"podinfo\\\""},
    /* setups that must stay as they are */
    {"istio", "name: http", AT("public, mesh"), "", ISTIO("podinfo", AT("public, mesh") ", http: [{" TO_APP "}]"),
     &RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "\"shop.test\",\"podinfo\"", "\"shop.test\",\"podinfo\""},
    {"istio", "", "trafficPolicy: {connectionPool: {http: {h2UpgradePolicy: UPGRADE}}}", "", "",
     &RESOURCE_SERVICE, "podinfo-primary", "[{\"name\":\"http\"", "[{\"name\":\"http\""},
    {"contour", "", "", "", "", &RESOURCE_SERVICE, "podinfo-primary", "[{\"name\":\"http\"", "[{\"name\":\"http\""},
    {"traefik", "name: https", "portName: https, appProtocol: http2", "", TRAEFIK("scheme: h2c"),
     &RESOURCE_TRAEFIK_SERVICE, "podinfo", "\"scheme\":\"h2c\"", "\"scheme\":\"h2c\""},
    {"gloo", "name: http", "", "", UPSTREAM("unused", "", "sslConfig: {}") UPSTREAM("mine", "", "") SITE("mine"),
     &RESOURCE_GLOO_UPSTREAM, "test-podinfo-primaryupstream-80", "80}}", "80}}"},
    {"kubernetes", "name: http", "", SCALER("load: '" OWN_QUERY "'"), SCALED(OWN_QUERY, ""),
     &RESOURCE_SCALED_OBJECT, "podinfo-primary", "app=\\\"podinfo\\\"", "app=\\\"podinfo\\\""},
};
/* clang-format on */

static void install(const struct copy *c)
{
    char *port = build_text("{port: 80, %s}", c->port);

    opworld_delete(&w, "/api/v1/namespaces/test/services/podinfo");
    service("podinfo", "app: podinfo", port);
    if (*c->objects != '\0')
        apply("%s", c->objects);
    canary(c->provider, c->service, c->more);
    run_until("Initialized");
    free(port);
}

static void expect_through_a_release(const struct copy *c, const char *text)
{
    ck_assert_msg(has(c->kind, c->name, text), "%s", shown(get(c->kind, c->name)));
    expect_no_writes();
    release(2);
    ck_assert_msg(has(c->kind, c->name, text), "%s", shown(get(c->kind, c->name)));
}

START_TEST(a_new_takeover_keeps_what_it_found)
{
    install(&copies[_i]);
    expect_through_a_release(&copies[_i], copies[_i].new);
}
END_TEST

START_TEST(an_older_takeover_gets_no_copy)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    install(&copies[_i]);
    w.options.deviations = PROFILE_DEFAULT;
    release(3);
    expect_through_a_release(&copies[_i], copies[_i].old);
    ck_assert(opworld_events_hold(&w, "matches no trigger") ==
              (strstr(copies[_i].more, "typo") != NULL));
}
END_TEST

START_TEST(a_port_that_needs_a_name_beside_discovered_ones_is_reported)
{
    deploy(1, HTTP(80) ", {name: admin, containerPort: 81}");
    install(&(struct copy){.provider = "istio",
                           .port = "",
                           .service = "portDiscovery: true",
                           .more = "",
                           .objects = ""});
    ck_assert(opworld_events_hold(&w, "the unnamed port of Service podinfo.test"));
    expect_no_writes();
}
END_TEST

START_TEST(a_deleted_upstream_gets_the_protocol_of_the_other_side)
{
    apply(UPSTREAM("mine", "", "useHttp2: true"));
    canary("gloo", "", "");
    run_until("Initialized");
    opworld_delete(&w, "/apis/gloo.solo.io/v1/namespaces/test/upstreams/mine");
    opworld_delete(&w, "/apis/gloo.solo.io/v1/namespaces/test/upstreams/"
                       "test-podinfo-canaryupstream-80");
    run_until("Initialized");
    ck_assert(has(&RESOURCE_GLOO_UPSTREAM, "test-podinfo-canaryupstream-80", "useHttp2"));
}
END_TEST

static const struct test tests[] = {
    GROUP("stops", .setup = start, .teardown = teardown),
    TEST_EACH(a_new_canary_stops_only_for_a_proven_loss, meetings),
    TEST_EACH(check_warns_where_the_operator_stops_or_alerts, meetings),
    TEST_EACH(flaggers_profile_stops_for_none, meetings),
    TEST_TIMES(an_ab_rule_stops_only_if_its_route_is_older, 2),
    TEST(a_late_policy_is_reported_at_rest_and_stops_no_release),
    TEST(a_canary_that_finds_a_primary_is_installed),
    TEST_EACH(only_a_route_for_the_canarys_host_and_gateway_serves, servings),
    TEST_TIMES(declared_replicas_above_one_are_no_single_writer, 2),
    TEST_TIMES(a_scaled_object_for_the_primary_counts_like_its_hpa, 4),
    TEST_EACH(discovery_opens_no_port_of_a_load_balancer, openings),
    TEST(an_installed_canary_keeps_its_discovered_ports),
    TEST(a_list_that_hangs_holds_only_the_first_tick),
    TEST(a_new_canary_trusts_no_list_whose_watch_fails),
    GROUP("permissions", .teardown = teardown),
    TEST(a_missing_permission_is_named_but_a_missing_kind_is_not),
    GROUP("missing kinds", .setup = start_without_kinds, .teardown = teardown),
    TEST(an_installed_canary_asks_for_no_missing_kind_at_rest),
    TEST(a_stopped_canary_asks_for_no_missing_kind),
    TEST(a_new_canary_sees_a_kind_that_was_just_installed),
    TEST(a_release_sees_a_kind_that_was_installed_later),
    GROUP("copies", .setup = start, .teardown = teardown),
    TEST_EACH(a_new_takeover_keeps_what_it_found, copies),
    TEST_EACH(an_older_takeover_gets_no_copy, copies),
    TEST(a_port_that_needs_a_name_beside_discovered_ones_is_reported),
    TEST(a_deleted_upstream_gets_the_protocol_of_the_other_side),
};

int main(void)
{
    return suite_run("takeover losses", tests, COUNT(tests));
}
