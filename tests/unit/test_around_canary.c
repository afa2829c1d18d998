/* What others have tied to the Services and pods keeps working once they have a Canary. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define SERVICES "/api/v1/namespaces/test/services/"
#define GIVEN "coalmine.dev/given"

/* ---- the metadata of the operator's Services ---- */

static const char *const names[] = {"podinfo", "podinfo-primary", "podinfo-canary"};

#define ON_ALL(metadata) "apex: {" metadata "}, primary: {" metadata "}, canary: {" metadata "}"

static void patch_services(const char *patch)
{
    for (size_t i = 0; i < COUNT(names); i++) {
        char *path = build_join(SERVICES, names[i]);

        ck_assert_int_eq(opworld_try(&w, "PATCH", path, patch), 200);
        free(path);
    }
}

static void expect_on_services(const char *map, const char *key, const char *value)
{
    for (size_t i = 0; i < COUNT(names); i++) {
        const cJSON *metadata = json_get(get(&RESOURCE_SERVICE, names[i]), "metadata");

        ck_assert_str_eq(json_text(json_get(metadata, map), key), value);
    }
}

START_TEST(the_keys_of_others_stay_and_those_that_leave_the_canary_go)
{
    deploy(1, HTTP(80));
    canary("istio", ON_ALL("labels: {old: a}, annotations: {old: a}"), "");
    run_until("Initialized");
    patch_services(
        "{\"metadata\":{\"labels\":{\"theirs\":\"x\"},\"annotations\":{\"theirs\":\"x\"}}}");
    run_until("Initialized");
    expect_no_writes();
    canary("istio", ON_ALL("labels: {old: null}, annotations: {old: null, new: b}"), "");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    expect_on_services("labels", "theirs", "x");
    expect_on_services("annotations", "theirs", "x");
    expect_on_services("labels", "old", "");
    expect_on_services("annotations", "old", "");
    expect_on_services("annotations", "new", "b");
}
END_TEST

START_TEST(services_of_an_earlier_version_get_the_list_of_given_keys)
{
    deploy(1, HTTP(80));
    canary("istio", ON_ALL("labels: {old: a}"), "");
    run_until("Initialized");
    patch_services("{\"metadata\":{\"annotations\":{\"" GIVEN "\":null}}}");
    run_until("Initialized");
    expect_on_services("annotations", GIVEN, "{\"labels\":[\"old\"]}");
    canary("istio", ON_ALL("labels: {old: null}"), "");
    run_until("Initialized");
    expect_on_services("labels", "old", "");
    expect_on_services("annotations", GIVEN, "");
}
END_TEST

static void release_service(const char *version, const char *labels)
{
    apply("{apiVersion: v1, kind: Service, metadata: {name: podinfo, namespace: test, labels: "
          "{%s}}, spec: {selector: {app: %s}, ports: [{name: http, port: 80}]}}",
          labels, version);
}

START_TEST(the_copies_of_a_service_target_keep_the_keys_of_others_too)
{
    release_service("v1", "old: a");
    apply(
        "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, namespace: "
        "test}, spec: {provider: istio, targetRef: {apiVersion: v1, kind: Service, name: "
        "podinfo}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, iterations: 2}}}");
    run_until("Initialized");
    for (size_t i = 1; i < COUNT(names); i++) {
        char *path = build_join(SERVICES, names[i]);

        ck_assert_int_eq(opworld_try(&w, "PATCH", path,
                                     "{\"metadata\":{\"labels\":{\"theirs\":\"x\"},"
                                     "\"annotations\":{\"" GIVEN "\":null}}}"),
                         200);
        free(path);
    }
    run_until("Initialized");
    expect_no_writes();
    release_service("v2", "old: null");
    run_until("Succeeded");
    for (size_t i = 1; i < COUNT(names); i++)
        ck_assert_str_eq(
            shown(json_at(get(&RESOURCE_SERVICE, names[i]), "metadata", "labels", NULL)),
            "{\"theirs\":\"x\"}");
}
END_TEST

/* ---- placement ---- */

#define LABELS "app: podinfo, app.kubernetes.io/name: podinfo"
#define EXPRESSION(operator, values)                                                               \
    "{matchExpressions: [{key: app, operator: " operator", values: [" values "]}]}"

static void deploy_placed(int version, const char *selector, const char *more)
{
    char *rule = build_text("{topologyKey: zone, labelSelector: %s%s}", selector, more);

    apply("{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo, namespace: test}, "
          "spec: {selector: {matchLabels: {app: podinfo}}, template: {metadata: {labels: {" LABELS
          "}}, spec: {containers: [{name: app, image: 'podinfo:%d'}], affinity: {podAffinity: "
          "{requiredDuringSchedulingIgnoredDuringExecution: [%s]}, podAntiAffinity: "
          "{preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: "
          "%s}]}}}}}}",
          version, rule, rule);
    free(rule);
}

static const cJSON *primary_template(void)
{
    return json_at(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"), "spec", "template", NULL);
}

static int count_in_primary(const char *text)
{
    int count = 0;

    for (const char *at = shown(json_at(primary_template(), "spec", "affinity", NULL));
         (at = strstr(at, text)) != NULL; at++)
        count++;
    return count;
}

/* clang-format off */
static const struct placement {
    const char *selector, *more, *on_primary;
} placements[] = {
    {"{matchLabels: {app: podinfo}}", "", "{\"app\":\"podinfo-primary\"}"},
    {"{matchLabels: {app.kubernetes.io/name: podinfo}}", "", "{\"app.kubernetes.io/name\":\"podinfo\"}"},
    {"{matchLabels: {" LABELS "}}", "", "{\"app\":\"podinfo-primary\",\"app.kubernetes.io/name\":\"podinfo\"}"},
    {EXPRESSION("In", "cache, podinfo"), "", "[\"cache\",\"podinfo-primary\"]"},
    {EXPRESSION("In", "podinfo, podinfo-primary"), "", "[\"podinfo\",\"podinfo-primary\"]"},
    {EXPRESSION("NotIn", "podinfo"), "", "[\"podinfo-primary\"]"},
    {EXPRESSION("NotIn", "podinfo-primary"), "", "[\"podinfo\"]"},
    /* These select the pods of others. */
    {"{matchLabels: {app: podinfo, tier: db}}", "", "{\"app\":\"podinfo\",\"tier\":\"db\"}"},
    {"{matchLabels: {app: podinfo}}", ", namespaces: [other]", "{\"app\":\"podinfo\"}"},
};
/* clang-format on */

START_TEST(a_rule_that_selected_the_targets_pods_selects_the_primarys)
{
    const struct placement *p = &placements[_i];

    deploy_placed(1, p->selector, p->more);
    canary("istio", "", "");
    run_until("Initialized");
    ck_assert_msg(count_in_primary(p->on_primary) == 2, "%s", shown(primary_template()));
}
END_TEST

START_TEST(an_installed_primary_gets_the_right_rule_with_its_next_promotion)
{
    deploy_placed(1, "{matchLabels: {app: podinfo}}", "");
    canary("istio", "", "");
    run_until("Initialized");
    /* Earlier versions did not rewrite an affinity. */
    ck_assert_int_eq(opworld_try(&w, "PATCH", DEPLOYMENT "-primary",
                                 "{\"spec\":{\"template\":{\"spec\":{\"affinity\":{\"podAffinity\":"
                                 "{\"requiredDuringSchedulingIgnoredDuringExecution\":[{"
                                 "\"topologyKey\":\"zone\",\"labelSelector\":{\"matchLabels\":"
                                 "{\"app\":\"podinfo\"}}}]}}}}}}"),
                     200);
    run_until("Initialized");
    expect_no_writes();
    ck_assert_int_eq(count_in_primary("podinfo-primary"), 1);
    deploy_placed(2, "{matchLabels: {app: podinfo}}", "");
    run_until("Succeeded");
    ck_assert_int_eq(count_in_primary("podinfo-primary"), 2);
}
END_TEST

static const struct test tests[] = {
    GROUP("around", .setup = setup, .teardown = teardown),
    TEST(the_keys_of_others_stay_and_those_that_leave_the_canary_go),
    TEST(services_of_an_earlier_version_get_the_list_of_given_keys),
    TEST(the_copies_of_a_service_target_keep_the_keys_of_others_too),
    TEST_EACH(a_rule_that_selected_the_targets_pods_selects_the_primarys, placements),
    TEST(an_installed_primary_gets_the_right_rule_with_its_next_promotion),
};

int main(void)
{
    return suite_run("around a Canary", tests, COUNT(tests));
}
