/* The operator keeps the user's edits: of spec.service at a deletion, and of DestinationRules. */
#include "adapters/base/object_plan.h"
#include "adapters/base/words.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define OWN "metadata: {name: podinfo, namespace: test}, spec: "
#define REVERTS "revertOnDeletion: true,"
#define TO_APP "[{name: podinfo, port: 80}]"
#define RULES "/apis/networking.istio.io/v1beta1/namespaces/test/destinationrules/"

/* clang-format off */
static const struct router_case {
    const char *provider;
    const struct resource *kind;
    const char *route, *edited; /* the second is part of the route after the edit */
} routers[] = {
    {"gatewayapi:v1", &RESOURCE_GATEWAY_V1_HTTPROUTE,
     "{parentRefs: [{name: web}], hostnames: [old.test], rules: [{backendRefs: " TO_APP "}]}", "new.test"},
    {"istio", &RESOURCE_ISTIO_VIRTUAL_SERVICE,
     "{hosts: [old.test], http: [{route: [{destination: {host: podinfo}}]}]}", "new.test"},
    {"contour", &RESOURCE_CONTOUR_HTTPPROXY, "{routes: [{services: " TO_APP "}]}", "/api"},
    {"traefik", &RESOURCE_TRAEFIK_SERVICE, "{weighted: {services: " TO_APP "}}", "81"},
};

/* The analysis of the release that runs at the deletion. */
static const char *const releases[] = {
    NULL,
    "\"iterations\": null, \"stepWeight\": 1, \"maxWeight\": 90",
    "\"iterations\": null, \"stepWeight\": 1, \"maxWeight\": 90, \"sessionAffinity\": {\"cookieName\": \"side\"}",
    "\"iterations\": 90, \"mirror\": true",
    "\"iterations\": 90, \"match\": [{\"headers\": {\"x-beta\": {\"exact\": \"a\"}}}]",
};
/* clang-format on */

static const struct router_case *router;
static int writes_until_kill;

/* ---- every request reaches a pod ---- */

static int64_t pods_of(const cJSON *selector, const char *deployment)
{
    const cJSON *d = get(&RESOURCE_DEPLOYMENT, deployment);

    for (const cJSON *label = build_members(selector); label != NULL; label = label->next) {
        if (!json_equal(label,
                        json_at(d, "spec", "template", "metadata", "labels", label->string, NULL)))
            return 0;
    }
    return json_int(json_get(d, "status"), "availableReplicas", 0);
}

static void expect_pods(const cJSON *backend)
{
    const char *name =
        json_str_or(json_get(backend, "destination"), "host", json_text(backend, "name"));
    const cJSON *spec = json_get(get(&RESOURCE_SERVICE, name), "spec");
    const cJSON *selector = json_get(spec, "selector");
    const cJSON *port = cJSON_GetArrayItem(json_get(spec, "ports"), 0);

    while (port && json_get(backend, "port") &&
           !json_equal(json_get(backend, "port"), json_get(port, "port")))
        port = port->next;
    ck_assert_msg(port != NULL, "no port for %s", shown(backend));
    ck_assert_msg(pods_of(selector, "podinfo") + pods_of(selector, "podinfo-primary") >= 4,
                  "%s lacks pods", name);
}

static void expect_served(const cJSON *v)
{
    static const char *const lists[] = {"backendRefs", "route", "services", NULL};
    const bool has_backends = v->string != NULL && is_one_of(v->string, lists);
    bool is_served = !has_backends;

    for (const cJSON *item = v->child; item != NULL; item = item->next) {
        if (!has_backends) {
            expect_served(item);
        } else if (json_int(item, "weight", json_count(v) == 1) > 0) {
            expect_pods(item);
            is_served = true;
        }
    }
    ck_assert_msg(is_served, "no weight in %s", shown(v));
}

static const cJSON *route_spec(void)
{
    return json_get(get(router->kind, "podinfo"), "spec");
}

static void on_write(void *ctx, const struct simkube_write *write)
{
    (void)ctx;
    expect_served(route_spec());
    if (strcmp(write->resource, router->kind->plural) == 0 && --writes_until_kill == 0)
        w.kill_at = w.requests + 1;
}

/* ---- deletions ---- */

/* Give the route this spec, and make kubectl's record say `applied`. */
static void apply_route(const char *spec, const char *applied)
{
    apply("{apiVersion: %s/%s, kind: %s, metadata: {name: podinfo, namespace: test, annotations: "
          "{kubectl.kubernetes.io/last-applied-configuration: '{\"spec\": %s}'}}, spec: %s}",
          router->kind->group, router->kind->version, router->kind->kind, applied, spec);
}

/* kubectl's record of the route outlives the Canary, so it must not be restored on a second try. */
static void take_over_with(const struct router_case *which, const char *applied)
{
    router = which;
    writes_until_kill = 0;
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{port: 80, targetPort: 80}");
    apply("{apiVersion: %s/%s, kind: %s, " OWN "%s}", router->kind->group, router->kind->version,
          router->kind->kind, router->route);
    apply_route(router->route, applied ? applied : shown(route_spec()));
    canary(router->provider, "hosts: [old.test], gatewayRefs: [{name: web}], targetPort: http",
           REVERTS);
    run_until("Initialized");
}

static void take_over(const struct router_case *which)
{
    take_over_with(which, NULL);
}

static void edit_service(void)
{
    opworld_patch(
        &w, CANARY,
        "{\"spec\": {\"service\": {\"hosts\": [\"new.test\"], \"port\": 81, \"match\": [{\"uri\": "
        "{\"prefix\": \"/api\"}}], \"apex\": {\"annotations\": {\"example.com/auth\": \"on\"}}}}}");
    run_until("Initialized");
}

static void delete_canary(void)
{
    ck_assert_int_eq(simkube_observe(w.k, on_write, NULL), 0);
    opworld_delete(&w, CANARY);
    opworld_run_restarting(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    expect_served(route_spec());
}

static void expect_edited_route(void)
{
    const char *text = shown(route_spec());

    ck_assert_msg(strstr(text, router->edited) && !strstr(text, "podinfo-") &&
                      !strstr(text, "irror"),
                  "%s", text);
    text = shown(json_at(get(router->kind, "podinfo"), "metadata", "annotations", NULL));
    ck_assert_msg(strstr(text, "example.com/auth") && !strstr(text, "coalmine.dev") &&
                      !strstr(text, "fluxcd"),
                  "%s", text);
}

START_TEST(the_live_route_stays_at_any_step_of_a_release)
{
    const char *analysis = releases[(size_t)_i / COUNT(routers)];

    take_over(&routers[(size_t)_i % COUNT(routers)]);
    edit_service();
    if (analysis != NULL) {
        char *patch = build_text("{\"spec\": {\"analysis\": {%s}}}", analysis);

        opworld_patch(&w, CANARY, patch);
        free(patch);
        deploy(2, HTTP(80));
        run_until("Progressing");
    }
    delete_canary();
    expect_edited_route();
}
END_TEST

START_TEST(the_live_route_stays_if_the_operator_dies_after_any_write)
{
    take_over(&routers[_i / 3]);
    edit_service();
    writes_until_kill = _i % 3 + 1;
    delete_canary();
    expect_edited_route();
}
END_TEST

/* Coalmine 0.10 saved no checksum. */
static void use_old_note(const struct resource *r, const char *path)
{
    const char *text = json_text(json_at(get(r, "podinfo"), "metadata", "annotations", NULL),
                                 "coalmine.dev/found");
    cJSON *note = json_parse(text, strlen(text), NULL);
    cJSON *patch = build_object(NULL);

    ck_assert_ptr_nonnull(json_get(note, "service"));
    json_remove(note, "service");
    json_remove(note, "applied");
    build_set(build_child(build_child(patch, "metadata"), "annotations"), "coalmine.dev/found",
              build_str(shown(note)));
    opworld_patch(&w, path, shown(patch));
    json_free(note);
    json_free(patch);
}

static void use_old_notes(void)
{
    char *path = build_text("/apis/%s/%s/namespaces/test/%s/podinfo", router->kind->group,
                            router->kind->version, router->kind->plural);

    use_old_note(router->kind, path);
    use_old_note(&RESOURCE_SERVICE, "/api/v1/namespaces/test/services/podinfo");
    free(path);
}

START_TEST(an_edit_after_a_takeover_by_an_earlier_version_stays_too)
{
    take_over(&routers[_i]);
    use_old_notes();
    edit_service();
    delete_canary();
    expect_edited_route();
}
END_TEST

START_TEST(without_an_edit_the_saved_route_returns)
{
    take_over(&routers[_i / 2]);
    if (_i % 2)
        use_old_notes();
    delete_canary();
    ck_assert_msg(!strstr(shown(route_spec()), "\"weight\""), "%s", shown(route_spec()));
}
END_TEST

/* ---- kubectl's record ---- */

/* The routes of the first two routers with another host. */
static const char *const other_hosts[] = {
    "{\"parentRefs\": [{\"name\": \"web\"}], \"hostnames\": [\"other.test\"], \"rules\": "
    "[{\"backendRefs\": [{\"name\": \"podinfo\", \"port\": 80}]}]}",
    "{\"hosts\": [\"other.test\"], \"http\": [{\"route\": [{\"destination\": {\"host\": "
    "\"podinfo\"}}]}]}",
};

static void expect_host_after_deletion(const char *host, const char *not_host)
{
    const char *text;

    delete_canary();
    text = shown(route_spec());
    ck_assert_msg(strstr(text, host) && !strstr(text, not_host), "%s", text);
}

START_TEST(a_stale_record_does_not_overrule_the_route_that_was_found)
{
    take_over_with(&routers[_i / 2], other_hosts[_i / 2]);
    if (_i % 2)
        use_old_notes();
    expect_host_after_deletion("old.test", "other.test");
}
END_TEST

/* In every second case, the applied manifest is the one that the record had all along. */
START_TEST(what_is_applied_after_the_takeover_counts)
{
    take_over_with(&routers[_i / 2], _i % 2 ? other_hosts[_i / 2] : NULL);
    apply_route(other_hosts[_i / 2], other_hosts[_i / 2]);
    run_until("Initialized");
    expect_host_after_deletion("other.test", "old.test");
}
END_TEST

/* ---- whose a setting is ---- */

#define FORGET_RECORD "{\"metadata\": {\"annotations\": {\"coalmine.dev/given\": null}}}"
#define VIRTUAL_SERVICE "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/podinfo"

static bool spec_has(const struct resource *r, const char *name, const char *text)
{
    return strstr(shown(json_get(get(r, name), "spec")), text) != NULL;
}

static void note_spec_write(void *changed, const struct simkube_write *write)
{
    *(bool *)changed |=
        !json_equal(json_get(write->before, "spec"), json_get(write->after, "spec"));
}

START_TEST(an_upgrade_records_the_canarys_settings_in_metadata_only)
{
    bool spec_changed = false;

    deploy(1, HTTP(80) ", {name: metrics, containerPort: 9090}");
    service("podinfo", "app: podinfo", "{name: web, port: 80}");
    apply("{apiVersion: networking.istio.io/v1beta1, kind: VirtualService, " OWN
          "{hosts: [podinfo], http: [{timeout: 5s, retries: {attempts: 3}, route: [{destination: "
          "{host: podinfo}}]}]}}");
    canary("istio", "retries: {attempts: 3}, appProtocol: http2, portDiscovery: true", "");
    run_until("Initialized");
    opworld_patch(&w, VIRTUAL_SERVICE, FORGET_RECORD);
    opworld_patch(&w, "/api/v1/namespaces/test/services/podinfo", FORGET_RECORD);
    ck_assert_int_eq(simkube_observe(w.k, note_spec_write, &spec_changed), 0);
    opworld_run_for(&w, 15000);
    simkube_unobserve(w.k, note_spec_write, &spec_changed);
    ck_assert(!spec_changed);
    canary("istio", "retries: null, appProtocol: null, portDiscovery: null", "");
    run_until("Initialized");
    ck_assert(!spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "retries"));
    ck_assert(spec_has(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo", "\"timeout\":\"5s\""));
    /* Nothing says what the team last wrote for appProtocol, so it stays. */
    ck_assert_str_eq(
        shown(json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "ports", NULL)),
        "[{\"appProtocol\":\"http2\",\"name\":\"web\",\"port\":80,\"protocol\":\"TCP\",\"targetPort\":80}]");
}
END_TEST

START_TEST(a_removed_target_port_waits_for_pods_that_have_the_new_one)
{
    deploy(1, HTTP(8080));
    service("podinfo", "app: podinfo", "{name: web, port: 80, targetPort: 8080}");
    canary("istio", "targetPort: 8080", "");
    run_until("Initialized");
    canary("istio", "targetPort: null", "");
    run_until("Initialized");
    ck_assert(spec_has(&RESOURCE_SERVICE, "podinfo", "\"targetPort\":8080"));
    ck_assert(spec_has(&RESOURCE_SERVICE, "podinfo-primary", "\"targetPort\":8080"));
    expect_no_writes();
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert(spec_has(&RESOURCE_SERVICE, "podinfo", "\"targetPort\":80}"));
}
END_TEST

START_TEST(a_scheme_that_the_user_sets_stays)
{
    deploy(1, HTTP(80));
    canary("traefik", "portName: grpc", "");
    run_until("Initialized");
    apply("{apiVersion: traefik.io/v1alpha1, kind: TraefikService, " OWN "{weighted: {services: "
          "[{name: podinfo-primary, namespace: test, port: 80, weight: 100, scheme: https}]}}}");
    canary("traefik", "portName: null", "");
    run_until("Initialized");
    ck_assert(spec_has(&RESOURCE_TRAEFIK_SERVICE, "podinfo", "\"scheme\":\"https\""));
}
END_TEST

/* ---- DestinationRules ---- */

static const char *policy_of(const char *name)
{
    return shown(
        json_at(get(&RESOURCE_ISTIO_DESTINATION_RULE, name), "spec", "trafficPolicy", NULL));
}

#define LIMIT "{\"connectionPool\":{\"tcp\":{\"maxConnections\":100}}}"
#define TLS "{\"tls\":{\"mode\":\"DISABLE\"}}"

START_TEST(a_users_destination_rule_stays_until_the_canary_has_a_policy)
{
    deploy(1, HTTP(80));
    apply("{apiVersion: networking.istio.io/v1beta1, kind: DestinationRule, metadata: {name: "
          "podinfo-primary, namespace: test}, spec: {host: podinfo-primary, trafficPolicy: " LIMIT
          ", subsets: [{name: eu, labels: {zone: eu}}]}}");
    canary("istio", "", "");
    run_until("Initialized");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_str_eq(policy_of("podinfo-primary"), LIMIT);
    canary("istio", "trafficPolicy: " TLS, "");
    run_until("Succeeded");
    ck_assert_str_eq(policy_of("podinfo-primary"), TLS);
    opworld_patch(&w, CANARY, "{\"spec\":{\"service\":{\"trafficPolicy\":null}}}");
    run_until("Succeeded");
    ck_assert_str_eq(policy_of("podinfo-canary"), "");
    ck_assert_str_eq(policy_of("podinfo-primary"), "");
    ck_assert(spec_has(&RESOURCE_ISTIO_DESTINATION_RULE, "podinfo-primary", "subsets"));
    opworld_patch(&w, RULES "podinfo-primary", "{\"spec\":{\"trafficPolicy\":" LIMIT "}}");
    expect_no_writes();
}
END_TEST

START_TEST(a_generated_rule_becomes_the_users_without_its_owner)
{
    deploy(1, HTTP(80));
    canary("istio", "", "");
    run_until("Initialized");
    opworld_patch(&w, RULES "podinfo-primary", "{\"metadata\":{\"ownerReferences\":null}}");
    opworld_patch(&w, RULES "podinfo-primary", "{\"spec\":{\"trafficPolicy\":" LIMIT "}}");
    expect_no_writes();
    ck_assert_str_eq(policy_of("podinfo-primary"), LIMIT);
}
END_TEST

START_TEST(a_separate_mesh_loses_a_policy_that_leaves_the_canary)
{
    w.options.separate_mesh = true;
    deploy(1, HTTP(80));
    canary("istio", "trafficPolicy: " TLS, "");
    run_until("Initialized");
    ck_assert(!object_has_canary(get(&RESOURCE_ISTIO_DESTINATION_RULE, "podinfo-primary")));
    ck_assert_str_eq(policy_of("podinfo-primary"), TLS);
    expect_no_writes();
    opworld_patch(&w, CANARY, "{\"spec\":{\"service\":{\"trafficPolicy\":null}}}");
    run_until("Initialized");
    ck_assert_str_eq(policy_of("podinfo-primary"), "");
}
END_TEST

static const struct test tests[] = {
    GROUP("deletions", .setup = setup, .teardown = teardown),
    /* The last pair is left out, because Traefik has no A/B tests. */
    TEST_TIMES(the_live_route_stays_at_any_step_of_a_release, COUNT(routers) * COUNT(releases) - 1),
    TEST_TIMES(the_live_route_stays_if_the_operator_dies_after_any_write, 9),
    TEST_EACH(an_edit_after_a_takeover_by_an_earlier_version_stays_too, routers),
    TEST_TIMES(without_an_edit_the_saved_route_returns, 2 * COUNT(routers)),
    TEST_TIMES(a_stale_record_does_not_overrule_the_route_that_was_found, 2 * COUNT(other_hosts)),
    TEST_TIMES(what_is_applied_after_the_takeover_counts, 2 * COUNT(other_hosts)),
    GROUP("settings", .setup = setup, .teardown = teardown),
    TEST(an_upgrade_records_the_canarys_settings_in_metadata_only),
    TEST(a_removed_target_port_waits_for_pods_that_have_the_new_one),
    TEST(a_scheme_that_the_user_sets_stays),
    GROUP("rules", .setup = setup, .teardown = teardown),
    TEST(a_users_destination_rule_stays_until_the_canary_has_a_policy),
    TEST(a_generated_rule_becomes_the_users_without_its_owner),
    TEST(a_separate_mesh_loses_a_policy_that_leaves_the_canary),
};

int main(void)
{
    return suite_run("later edits", tests, COUNT(tests));
}
