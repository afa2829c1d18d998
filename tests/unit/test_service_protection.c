/* A Service that was taken over survives pruning, and still goes with its application. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define TARGET "/apis/apps/v1/namespaces/test/deployments/podinfo"
#define SERVICE "/api/v1/namespaces/test/services/podinfo"
#define HELM_POLICY "helm.sh/resource-policy"
#define ARGO_OPTIONS "argocd.argoproj.io/sync-options"
#define BY_HELM "annotations: {meta.helm.sh/release-name: shop}"
#define BY_ARGO "annotations: {argocd.argoproj.io/tracking-id: 'shop:/Service:test/podinfo'}"
#define BY_FLUX "labels: {kustomize.toolkit.fluxcd.io/name: shop}"

static struct opworld w;

static const cJSON *service(void)
{
    return simkube_get(w.k, "", "services", "test", "podinfo");
}

static const cJSON *annotations(void)
{
    return json_at(service(), "metadata", "annotations", NULL);
}

static const char *selected_app(void)
{
    return json_text(json_at(service(), "spec", "selector", NULL), "app");
}

static void begin(const char *metadata, bool reverts)
{
    char text[900];

    opworld_init(&w, 3);
    opworld_apply(&w, opworld_podinfo);
    snprintf(text, sizeof(text),
             "{apiVersion: v1, kind: Service, metadata: {name: podinfo, namespace: test, %s},\n"
             " spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}\n"
             "--- {apiVersion: flagger.app/v1beta1, kind: Canary,\n"
             " metadata: {name: podinfo, namespace: test},\n"
             " spec: {provider: kubernetes, revertOnDeletion: %s, service: {port: 80},\n"
             "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},\n"
             "  analysis: {interval: 10s, threshold: 2, iterations: 2}}}\n",
             metadata, reverts ? "true" : "false");
    opworld_apply(&w, text);
}

static void install(const char *metadata, bool reverts)
{
    begin(metadata, reverts);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(selected_app(), "podinfo-primary");
}

static void delete_both(struct opworld *world)
{
    opworld_delete(world, CANARY);
    opworld_delete(world, TARGET);
}

static void uninstall(void)
{
    w.later = delete_both;
    w.later_ms = 5000;
    opworld_run_for(&w, 120000);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
}

START_TEST(each_tool_is_told_not_to_prune)
{
    install("labels: {team: a}", false);
    ck_assert_str_eq(json_text(annotations(), HELM_POLICY), "keep");
    ck_assert_str_eq(json_text(annotations(), "kustomize.toolkit.fluxcd.io/prune"), "disabled");
    ck_assert_str_eq(json_text(annotations(), ARGO_OPTIONS), "Prune=false");
    ck_assert_str_eq(json_text(annotations(), "argocd.argoproj.io/compare-options"),
                     "IgnoreExtraneous");
    ck_assert_ptr_null(json_at(service(), "metadata", "ownerReferences", NULL));
    opworld_release(&w);
}
END_TEST

START_TEST(argo_cd_may_still_delete_it_with_the_application)
{
    install(BY_ARGO, false);
    ck_assert_str_eq(json_text(annotations(), ARGO_OPTIONS), "Prune=false");
    ck_assert_ptr_null(json_get(annotations(), HELM_POLICY));
    opworld_release(&w);
}
END_TEST

START_TEST(a_lost_annotation_is_added_again)
{
    install(BY_HELM, false);
    opworld_patch(&w, SERVICE, "{\"metadata\":{\"annotations\":{\"" HELM_POLICY "\":null}}}");
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(json_text(annotations(), HELM_POLICY), "keep");
    opworld_release(&w);
}
END_TEST

START_TEST(options_that_git_restores_are_not_fought_over)
{
    install("annotations: {" ARGO_OPTIONS ": Replace=true}", false);
    ck_assert_str_eq(json_text(annotations(), ARGO_OPTIONS), "Replace=true,Prune=false");
    opworld_patch(&w, SERVICE,
                  "{\"metadata\":{\"annotations\":{\"" ARGO_OPTIONS "\":\"Replace=true\"}}}");
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(json_text(annotations(), ARGO_OPTIONS), "Replace=true");
    opworld_release(&w);
}
END_TEST

static const char *const users_own[] = {
    "labels: {team: a}",
    BY_HELM,
    "annotations: {" HELM_POLICY ": keep, kustomize.toolkit.fluxcd.io/prune: disabled}",
    "annotations: {" ARGO_OPTIONS ": 'Replace=true, Validate=false'}",
    "annotations: {" ARGO_OPTIONS ": Prune=confirm}",
    "annotations: {" ARGO_OPTIONS ": Prune=false}",
};

START_TEST(it_is_given_back_with_the_users_own_annotations)
{
    cJSON *before;

    begin(users_own[_i / 2], _i % 2);
    before = build_copy(annotations());
    opworld_run_for(&w, 60000);
    ck_assert(!maps_equal(before, annotations()));
    opworld_delete_later(&w, CANARY, 5000);
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(selected_app(), "podinfo");
    ck_assert(maps_equal(before, annotations()));
    json_free(before);
    opworld_release(&w);
}
END_TEST

START_TEST(it_goes_with_the_application)
{
    static const char *const tools[] = {BY_HELM, BY_ARGO, BY_FLUX};

    install(tools[_i / 2], _i % 2);
    uninstall();
    ck_assert_ptr_null(service());
    opworld_release(&w);
}
END_TEST

START_TEST(it_stays_with_a_warning_if_the_operator_may_not_set_its_owner)
{
    install(BY_HELM, _i);
    w.refuses_owners = true;
    uninstall();
    ck_assert_str_eq(selected_app(), "podinfo");
    ck_assert(opworld_events_hold(&w, "Service podinfo.test stays, because the cluster does not"));
    opworld_release(&w);
}
END_TEST

START_TEST(it_stays_if_no_tool_would_have_removed_it)
{
    static const char *const kept[] = {
        "labels: {team: a}",
        "annotations: {meta.helm.sh/release-name: shop, " HELM_POLICY ": keep}",
        BY_FLUX ", annotations: {" ARGO_OPTIONS ": Delete=false}",
    };

    install(kept[_i / 2], _i % 2);
    uninstall();
    ck_assert_str_eq(selected_app(), "podinfo");
    ck_assert_ptr_null(json_get(annotations(), "coalmine.dev/protected"));
    ck_assert_ptr_null(json_get(annotations(), "kustomize.toolkit.fluxcd.io/reconcile"));
    opworld_release(&w);
}
END_TEST

START_TEST(it_stays_for_a_workload_that_replaces_the_target)
{
    install(BY_HELM, _i);
    opworld_apply(&w, "{apiVersion: apps/v1, kind: Deployment,\n"
                      " metadata: {name: podinfo-next, namespace: test},\n"
                      " spec: {selector: {matchLabels: {app: podinfo, next: a}}, template: {\n"
                      "  metadata: {labels: {app: podinfo, next: a}},\n"
                      "  spec: {containers: [{name: c, image: 'podinfo:2'}]}}}}\n");
    uninstall();
    ck_assert_str_eq(selected_app(), "podinfo");
    ck_assert_ptr_null(json_get(annotations(), HELM_POLICY));
    opworld_release(&w);
}
END_TEST

START_TEST(the_flagger_profile_adds_nothing)
{
    begin(BY_HELM, false);
    w.options.deviations = PROFILE_FLAGGER_1_44;
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(selected_app(), "podinfo-primary");
    ck_assert_ptr_null(json_get(annotations(), HELM_POLICY));
    opworld_release(&w);
}
END_TEST

/* ---- routes ---- */

static const struct route {
    const struct resource *resource;
    const char *provider, *spec;
} routes[] = {
    {&RESOURCE_ISTIO_VIRTUAL_SERVICE, "istio",
     "hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]"},
    {&RESOURCE_GATEWAY_V1_HTTPROUTE, "gatewayapi:v1",
     "parentRefs: [{name: web}], rules: [{backendRefs: [{name: podinfo, port: 80}]}]"},
    {&RESOURCE_CONTOUR_HTTPPROXY, "contour", "routes: [{services: [{name: podinfo, port: 80}]}]"},
    {&RESOURCE_TRAEFIK_SERVICE, "traefik", "weighted: {services: [{name: podinfo, port: 80}]}"},
};

static const cJSON *route_annotations(const struct route *r)
{
    return json_at(simkube_get(w.k, r->resource->group, r->resource->plural, "test", "podinfo"),
                   "metadata", "annotations", NULL);
}

static void install_route(const struct route *r, const char *of_service, bool reverts)
{
    char text[400];

    begin(of_service, reverts);
    opworld_add_kind(&w, r->resource);
    snprintf(text, sizeof(text),
             "{apiVersion: %s/%s, kind: %s, metadata: {name: podinfo, namespace: test, " BY_HELM
             "}, spec: {%s}}",
             r->resource->group, r->resource->version, r->resource->kind, r->spec);
    opworld_apply(&w, text);
    snprintf(text, sizeof(text),
             "{\"spec\":{\"provider\":\"%s\",\"service\":{\"gatewayRefs\":[{\"name\":\"web\"}]}}}",
             r->provider);
    opworld_patch(&w, CANARY, text);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(json_text(route_annotations(r), HELM_POLICY), "keep");
}

START_TEST(a_route_is_protected_through_a_release_and_goes_with_the_application)
{
    const struct route *r = &routes[_i / 2];

    install_route(r, BY_HELM, _i % 2);
    opworld_set_image(&w, "podinfo", "podinfo:next");
    opworld_run_for(&w, 180000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_str_eq(json_text(route_annotations(r), HELM_POLICY), "keep");
    uninstall();
    ck_assert(!opworld_has(&w, r->resource->group, r->resource->plural, "podinfo"));
    opworld_release(&w);
}
END_TEST

START_TEST(a_route_stays_with_its_service_and_loses_the_protection)
{
    const struct route *r = &routes[_i / 2];

    install_route(r, "labels: {team: a}", _i % 2);
    uninstall();
    ck_assert_uint_eq(json_count(route_annotations(r)), 1);
    ck_assert_str_eq(json_text(route_annotations(r), "meta.helm.sh/release-name"), "shop");
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST(each_tool_is_told_not_to_prune),
    TEST(argo_cd_may_still_delete_it_with_the_application),
    TEST(a_lost_annotation_is_added_again),
    TEST(options_that_git_restores_are_not_fought_over),
    TEST_TIMES(it_is_given_back_with_the_users_own_annotations, 2 * COUNT(users_own)),
    TEST_TIMES(it_goes_with_the_application, 6),
    TEST_TIMES(it_stays_with_a_warning_if_the_operator_may_not_set_its_owner, 2),
    TEST_TIMES(it_stays_if_no_tool_would_have_removed_it, 6),
    TEST_TIMES(it_stays_for_a_workload_that_replaces_the_target, 2),
    TEST(the_flagger_profile_adds_nothing),
    TEST_TIMES(a_route_is_protected_through_a_release_and_goes_with_the_application,
               2 * COUNT(routes)),
    TEST_TIMES(a_route_stays_with_its_service_and_loses_the_protection, 2 * COUNT(routes)),
};

int main(void)
{
    return suite_run("service protection", tests, COUNT(tests));
}
