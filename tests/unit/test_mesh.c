/* What the operator says of a mesh that is not there, or is older than a field. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
}

static const char canary[] = "apiVersion: flagger.app/v1beta1\n"
                             "kind: Canary\n"
                             "metadata: {name: podinfo, namespace: test}\n"
                             "spec:\n"
                             "  provider: contour\n"
                             "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                             "  service: {port: 80}\n"
                             "  analysis:\n"
                             "    interval: 10s\n"
                             "    threshold: 2\n"
                             "    iterations: 2\n"
                             "    match: [{headers: {x-user: {regex: insider.*}}}]\n";

/* HTTPProxy as in a Contour that matches headers by `exact` alone. */
static const char old_contour[] =
    "apiVersion: apiextensions.k8s.io/v1\n"
    "kind: CustomResourceDefinition\n"
    "metadata: {name: httpproxies.projectcontour.io}\n"
    "spec:\n"
    "  group: projectcontour.io\n"
    "  scope: Namespaced\n"
    "  names: {plural: httpproxies, singular: httpproxy, kind: HTTPProxy}\n"
    "  versions:\n"
    "    - name: v1\n"
    "      served: true\n"
    "      storage: true\n"
    "      schema:\n"
    "        openAPIV3Schema:\n"
    "          type: object\n"
    "          x-kubernetes-preserve-unknown-fields: true\n"
    "          properties:\n"
    "            spec:\n"
    "              type: object\n"
    "              x-kubernetes-preserve-unknown-fields: true\n"
    "              properties:\n"
    "                routes:\n"
    "                  type: array\n"
    "                  items:\n"
    "                    type: object\n"
    "                    x-kubernetes-preserve-unknown-fields: true\n"
    "                    properties:\n"
    "                      services:\n"
    "                        type: array\n"
    "                        items:\n"
    "                          type: object\n"
    "                          properties: {name: {type: string}, port: {type: integer}}\n"
    "                      conditions:\n"
    "                        type: array\n"
    "                        items:\n"
    "                          type: object\n"
    "                          properties:\n"
    "                            prefix: {type: string}\n"
    "                            header:\n"
    "                              type: object\n"
    "                              properties: {name: {type: string}, exact: {type: string}}\n";

static int times_said(const char *text)
{
    const char *at = strbuf_str(&w.log);
    int count = 0;

    for (; (at = strstr(at, text)) != NULL; at += strlen(text))
        count++;
    return count;
}

static void forget_match(void)
{
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"analysis\":{\"match\":null}}}");
}

START_TEST(a_mesh_that_is_not_there_is_named_once_and_waited_for)
{
    static const char missing[] = "the API server does not know HTTPProxy of projectcontour.io/v1";

    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, canary);
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(times_said(missing), 1);
    ck_assert(opworld_events_hold(&w, missing));
    ck_assert_str_ne(opworld_status(&w, "podinfo", "phase"), "Initialized");
    opworld_apply(&w, old_contour);
    forget_match();
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(times_said(missing), 1);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}
END_TEST

/* The regex says who is meant: without it everybody would reach the canary. */
START_TEST(a_condition_that_the_mesh_does_not_know_is_named_once_and_holds_releases)
{
    static const char dropped[] = "HTTPProxy podinfo.test: the API server dropped "
                                  "spec.routes[0].conditions[1].header.regex";

    opworld_apply(&w, old_contour);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, canary);
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(times_said(dropped), 1);
    ck_assert(opworld_events_hold(&w, dropped));
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(times_said(dropped), 2); /* once by each process */
    ck_assert_str_ne(opworld_status(&w, "podinfo", "phase"), "Progressing");
    ck_assert_str_ne(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    /* another condition, which it does know */
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"analysis\":{\"match\":[{\"headers\":{\"x-user\":{\"exact\":"
                  "\"insider\"}}}]}}}");
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(times_said(dropped), 2);
    ck_assert(opworld_status(&w, "podinfo", "lastPromotedSpec")[0] != '\0');
}
END_TEST

START_TEST(another_field_that_the_mesh_does_not_know_is_named_once)
{
    static const char dropped[] =
        "HTTPProxy podinfo.test: the API server dropped spec.routes[0].services[0].weight";

    opworld_apply(&w, old_contour);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, canary);
    forget_match();
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(times_said(dropped), 1);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}
END_TEST

/* As a CORS filter is by the Gateway API before 1.5. */
START_TEST(what_the_mesh_refuses_is_named_once)
{
    static const char refused[] = "HTTPProxy podinfo.test create error";

    opworld_apply(&w, old_contour);
    opworld_patch(&w,
                  "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"
                  "httpproxies.projectcontour.io",
                  "{\"spec\":{\"versions\":[{\"name\":\"v1\",\"served\":true,\"storage\":true,"
                  "\"schema\":{\"openAPIV3Schema\":{\"type\":\"object\",\"properties\":{\"spec\":{"
                  "\"type\":\"object\",\"properties\":{\"routes\":{\"type\":\"string\"}}}}}}}]}}");
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, canary);
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(times_said(refused), 1);
    ck_assert(opworld_events_hold(&w, refused));
}
END_TEST

static const char in_kuma[] =
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: kuma\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
    "  service: {port: 80}\n"
    "  analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}\n";

/* As Kuma 3 is. The kind is only asked for to take over what earlier versions wrote. */
START_TEST(kuma_without_traffic_routes_is_there)
{
    static const char missing[] = "the API server does not know ",
                      needed[] = "the API server does not know MeshHTTPRoute of kuma.io/v1alpha1";

    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, in_kuma);
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(times_said(missing), 1); /* what to install, and nothing else */
    ck_assert_int_eq(times_said(needed), 1);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_HTTP_ROUTE);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_TCP_ROUTE);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(times_said(missing), 1);
    /* at rest it sleeps, as with every other mesh */
    ck_assert_ptr_null(strstr(strbuf_str(&w.metrics), "coalmine_ticks_skipped_total 0\n"));
}
END_TEST

#define TO(name) "to: [{targetRef: {kind: MeshService, name: " name "}, rules: ["
#define PREFIX(path) "{matches: [{path: {type: PathPrefix, value: " path "}}], default: "
#define BACKEND(name) "{backendRefs: [{kind: MeshService, name: " name "}]}}"
static const struct {
    const char *kind, *spec, *loss; /* NULL = the Canary takes the route over */
} users_routes[] = {
    {"MeshHTTPRoute", TO("podinfo") PREFIX("/") BACKEND("podinfo") "]}]", NULL},
    {"MeshTCPRoute", TO("podinfo_test_svc_80") "{default: " BACKEND("podinfo_test_svc_80") "]}]",
     NULL},
    {"MeshHTTPRoute", TO("podinfo") PREFIX("/cart") BACKEND("cart") "]}]", "another Service"},
    {"MeshHTTPRoute", TO("podinfo") PREFIX("/") "{filters: [{type: URLRewrite}]}}]}]", "a filter"},
    {"MeshHTTPRoute", TO("cart") PREFIX("/") BACKEND("podinfo") "]}]", "for another Service"},
    {"MeshTCPRoute", TO("podinfo") "{default: " BACKEND("legacy") "]}]", "another Service"},
};

START_TEST(a_canary_in_kuma_replaces_no_route_that_does_more)
{
    const char *loss = users_routes[_i].loss;
    char route[600];

    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_HTTP_ROUTE);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_TCP_ROUTE);
    snprintf(route, sizeof(route),
             "{apiVersion: kuma.io/v1alpha1, kind: %s, metadata: {name: podinfo, namespace: test},"
             " spec: {targetRef: {kind: Mesh}, %s}}",
             users_routes[_i].kind, users_routes[_i].spec);
    opworld_apply(&w, route);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, in_kuma);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), loss ? "Initializing" : "Initialized");
    ck_assert(!loss || opworld_events_hold(&w, loss));
    ck_assert(opworld_has(&w, "apps", "deployments", "podinfo-primary") == !loss);
}
END_TEST

static const char *mesh_of_route(void)
{
    const cJSON *route = simkube_get(w.k, "kuma.io", "meshhttproutes", "test", "podinfo");

    return json_str_or(json_at(route, "metadata", "labels", NULL), "kuma.io/mesh", "");
}

START_TEST(routes_in_kuma_follow_their_canary_to_another_mesh)
{
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_HTTP_ROUTE);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_TCP_ROUTE);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, in_kuma);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(mesh_of_route(), "default");
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"metadata\":{\"annotations\":{\"kuma.io/mesh\":\"other\"}}}");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(mesh_of_route(), "other");
}
END_TEST

/* The kind that Kuma 2.9 brought. */
static const struct resource multi_zone_service = {
    .group = "kuma.io",
    .version = "v1alpha1",
    .plural = "meshmultizoneservices",
    .kind = "MeshMultiZoneService",
};

START_TEST(an_old_kuma_gets_traffic_routes_until_it_is_upgraded)
{
    opworld_add_kind(&w, &RESOURCE_KUMA_TRAFFIC_ROUTE);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_HTTP_ROUTE);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_TCP_ROUTE);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, in_kuma);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_ptr_nonnull(simkube_get(w.k, "kuma.io", "trafficroutes", "", "podinfo"));
    ck_assert(!opworld_has(&w, "kuma.io", "meshhttproutes", "podinfo"));

    opworld_add_kind(&w, &multi_zone_service);
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert(opworld_has(&w, "kuma.io", "meshhttproutes", "podinfo"));
    ck_assert_ptr_null(simkube_get(w.k, "kuma.io", "trafficroutes", "", "podinfo"));
}
END_TEST

/* Gloo takes only those pods of a Service that the Upstream's own selector matches too. */
static void expect_upstreams_to_reach_pods(struct opworld *world)
{
    static const char *const pairs[][2] = {{"test-web-primaryupstream-80", "web-primary"},
                                           {"test-web-canaryupstream-80", "web-canary"}};

    for (size_t i = 0; i < COUNT(pairs); i++) {
        const cJSON *upstream =
            simkube_get(world->k, "gloo.solo.io", "upstreams", "test", pairs[i][0]);
        const cJSON *service = simkube_get(world->k, "", "services", "test", pairs[i][1]);
        const cJSON *selector = json_at(upstream, "spec", "kube", "selector", NULL);

        ck_assert_ptr_nonnull(upstream);
        ck_assert_msg(!selector || json_equal(selector, json_at(service, "spec", "selector", NULL)),
                      "%s selects other pods than its Service", pairs[i][0]);
    }
}

static void install_with_gloo(const char *target)
{
    char text[500];

    opworld_add_kind(&w, &RESOURCE_GLOO_UPSTREAM);
    opworld_add_kind(&w, &RESOURCE_GLOO_ROUTE_TABLE);
    snprintf(text, sizeof(text),
             "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, namespace: "
             "test}, spec: {provider: gloo, targetRef: %s, service: {name: web, port: 80}, "
             "analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}}}",
             target);
    opworld_apply(&w, text);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}

/* Give an Upstream the selector of its Service, as Flagger and earlier versions do. */
static void copy_selector(const char *side)
{
    char name[40], path[120], patch[200];
    char *selector;

    snprintf(name, sizeof(name), "web-%s", side);
    selector = json_print(
        json_at(simkube_get(w.k, "", "services", "test", name), "spec", "selector", NULL));
    snprintf(path, sizeof(path),
             "/apis/gloo.solo.io/v1/namespaces/test/upstreams/test-%supstream-80", name);
    snprintf(patch, sizeof(patch), "{\"spec\":{\"kube\":{\"selector\":%s}}}", selector);
    opworld_patch(&w, path, patch);
    free(selector);
}

static void install_new_or_upgrade(const char *target, bool upgrades)
{
    install_with_gloo(target);
    if (upgrades) {
        copy_selector("primary");
        copy_selector("canary");
    }
}

START_TEST(upstreams_of_gloo_reach_the_pods_of_a_released_service)
{
    static struct opworld_act seconds[121];

    opworld_apply(&w, "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: test}, "
                      "spec: {selector: {app: v1}, ports: [{port: 80}]}}");
    install_new_or_upgrade("{apiVersion: v1, kind: Service, name: web}", _i);
    opworld_patch(&w, "/api/v1/namespaces/test/services/web",
                  "{\"spec\":{\"selector\":{\"app\":\"v2\"}}}");
    for (size_t i = 0; i + 1 < COUNT(seconds); i++)
        seconds[i] =
            (struct opworld_act){w.now_ms + (int64_t)i * 1000, expect_upstreams_to_reach_pods};
    w.acts = seconds;
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}
END_TEST

START_TEST(upstreams_of_gloo_follow_another_target)
{
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: next, namespace: "
                      "test}, spec: {selector: {matchLabels: {app: next}}, template: {metadata: "
                      "{labels: {app: next}}, spec: {containers: [{name: a, image: a}]}}}}");
    install_new_or_upgrade("{apiVersion: apps/v1, kind: Deployment, name: podinfo}", _i);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"targetRef\":{\"name\":\"next\"}}}");
    opworld_run_for(&w, 120000);
    ck_assert(opworld_has(&w, "apps", "deployments", "next-primary"));
    expect_upstreams_to_reach_pods(&w);
}
END_TEST

/* This edit is what `coalmine abort` advises while the operator is down. */
START_TEST(upstreams_of_gloo_follow_a_rollback_by_hand)
{
    opworld_apply(&w, opworld_podinfo);
    install_new_or_upgrade("{apiVersion: apps/v1, kind: Deployment, name: podinfo}", _i);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    while (json_int(json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"),
                             "status"),
                    "canaryWeight", 0) == 0) {
        ck_assert_int_lt(w.now_ms, 200000);
        opworld_run_for(&w, 6000);
    }
    opworld_patch(&w, "/api/v1/namespaces/test/services/web-canary",
                  "{\"spec\":{\"selector\":{\"app\":\"podinfo-primary\"}}}");
    expect_upstreams_to_reach_pods(&w);
}
END_TEST

static const struct test tests[] = {
    GROUP("mesh", .setup = setup, .teardown = teardown),
    TEST(a_mesh_that_is_not_there_is_named_once_and_waited_for),
    TEST(a_condition_that_the_mesh_does_not_know_is_named_once_and_holds_releases),
    TEST(what_the_mesh_refuses_is_named_once),
    TEST(another_field_that_the_mesh_does_not_know_is_named_once),
    TEST(kuma_without_traffic_routes_is_there),
    TEST_EACH(a_canary_in_kuma_replaces_no_route_that_does_more, users_routes),
    TEST(routes_in_kuma_follow_their_canary_to_another_mesh),
    TEST(an_old_kuma_gets_traffic_routes_until_it_is_upgraded),
    TEST_TIMES(upstreams_of_gloo_reach_the_pods_of_a_released_service, 2),
    TEST_TIMES(upstreams_of_gloo_follow_another_target, 2),
    TEST_TIMES(upstreams_of_gloo_follow_a_rollback_by_hand, 2),
};

int main(void)
{
    return suite_run("mesh", tests, COUNT(tests));
}
