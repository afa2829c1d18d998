/* Which pods the copy of a policy selects, and which of several objects is copied. */
#include "adapters/base/object.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define WHOLE "{\"matchLabels\":{\"app\":\"podinfo-primary\"}}"
#define APP(value) "{matchLabels: {app: " value "}}"
#define VERSION(n) "{matchLabels: {app: podinfo, app.kubernetes.io/version: '" #n "'}}"
#define FROM(selector) "ingress: [{from: [{podSelector: " selector "}]}]"
/* It looks like a selector for both sides, but its matchLabels rule the primary out. */
#define MENTION                                                                                    \
    "{matchLabels: {app: podinfo}, matchExpressions: [{key: app, operator: In, values: [podinfo, " \
    "podinfo-primary]}]}"

static const struct resource *const network = &RESOURCE_NETWORK_POLICY;
static const struct resource *const budget = &RESOURCE_DISRUPTION_BUDGET;

static void object(const struct resource *r, const char *metadata, const char *spec)
{
    apply("{apiVersion: %s/%s, kind: %s, spec: {%s}, metadata: {%sname: %s}}", r->group, r->version,
          r->kind, spec, strstr(metadata, "namespace") ? "" : "namespace: test, ", metadata);
}

static void release(int version)
{
    apply("{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo, namespace: test}, "
          "spec: {replicas: 2, selector: {matchLabels: {app: podinfo}}, template: {metadata: "
          "{labels: {app: podinfo, app.kubernetes.io/version: '%d'}}, spec: {containers: [{name: "
          "app, image: 'podinfo:%d'}]}}}}",
          version, version);
}

static void start(void)
{
    setup();
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: other}}");
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: istio-system}}");
    release(1);
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
}

static void install(const char *provider)
{
    canary(provider, "", "");
    run_until("Initialized");
}

static void suspend(bool is_on)
{
    opworld_patch(&w, CANARY, is_on ? "{\"spec\":{\"suspend\":true}}" : "{\"spec\":{\"suspend\":false}}");
}

static const char *member_of(const struct resource *r, const char *name, const char *member)
{
    return shown(json_at(get(r, name), "spec", member, NULL));
}

static bool admits_whole_primary(const char *name)
{
    return strstr(member_of(network, name, "ingress"), "{\"podSelector\":" WHOLE "}") != nullptr;
}

static bool reports(const char *text)
{
    return strstr(json_text(routed(), "message"), text) != nullptr;
}

/* Call `act` while the operator runs, after it has come to rest. */
static void while_running(void (*act)(struct opworld *))
{
    w.later = act;
    w.later_ms = MINUTE + 3000;
    opworld_run_for(&w, 3 * MINUTE);
    w.later = nullptr;
}

static void let_it_see(struct opworld *world)
{
    cond_notify(world->tasks, &world->moved);
    task_sleep(world->tasks, 2000);
}

/* ---- labels that change with a release ---- */

static void chart(const char *selector)
{
    char *own = build_text("podSelector: %s, " FROM("%s"), selector, selector);
    char *db = build_text("podSelector: " APP("db") ", " FROM("%s"), selector);
    char *pods = build_text("maxUnavailable: 1, selector: %s", selector);

    object(network, "own", own);
    object(network, "db", db);
    object(budget, "pods", pods);
    free(own);
    free(db);
    free(pods);
}

static void expect_whole_chart(void)
{
    ck_assert_str_eq(member_of(network, "own-podinfo-primary", "podSelector"), WHOLE);
    ck_assert_str_eq(member_of(budget, "pods-podinfo-primary", "selector"), WHOLE);
    ck_assert(admits_whole_primary("db-peer-podinfo-primary"));
}

static void policies_first(struct opworld *world)
{
    chart(VERSION(2));
    let_it_see(world);
    expect_whole_chart();
    release(2);
    let_it_see(world);
}

static void label_first(struct opworld *world)
{
    release(2);
    let_it_see(world);
    expect_whole_chart();
    chart(VERSION(2));
    let_it_see(world);
}

/* The Canary is suspended, so no tick and no phase tells of the new label. */
START_TEST(a_copy_selects_the_primary_whichever_comes_first)
{
    chart(VERSION(1));
    install("kubernetes");
    suspend(true);
    while_running(_i == 0 ? policies_first : label_first);
    expect_whole_chart();
    ck_assert(admits_whole_primary("own-podinfo-primary"));
    suspend(false);
    run_until("Succeeded");
    expect_whole_chart();
    ck_assert_ptr_null(routed());
    expect_no_writes();
}
END_TEST

START_TEST(the_primary_of_another_canary_admits_all_pods_of_this_one)
{
    chart(VERSION(1));
    apply("{apiVersion: apps/v1, kind: Deployment, metadata: {name: db, namespace: test}, spec: "
          "{selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: "
          "{containers: [{name: app, image: db}]}}}}\n"
          "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: db, namespace: "
          "test}, spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, "
          "name: db}, service: {port: 80}, analysis: {interval: 10s, threshold: 1, iterations: 1}}}");
    install("kubernetes");
    suspend(true);
    while_running(policies_first);
    ck_assert(admits_whole_primary("db-db-primary"));
    suspend(false);
    run_until("Succeeded");
    ck_assert(admits_whole_primary("db-db-primary"));
    expect_no_writes();
}
END_TEST

static void release_version_2(struct opworld *world)
{
    release(2);
    cond_notify(world->tasks, &world->moved);
}

START_TEST(a_policy_for_one_version_applies_while_the_primary_runs_it)
{
    object(network, "one", "podSelector: " VERSION(1));
    install("kubernetes");
    suspend(true);
    object(network, "two", "podSelector: " VERSION(2));
    while_running(release_version_2);
    ck_assert_ptr_nonnull(get(network, "one-podinfo-primary"));
    ck_assert_ptr_null(get(network, "two-podinfo-primary"));
    suspend(false);
    run_until("Succeeded");
    ck_assert_ptr_null(get(network, "one-podinfo-primary"));
    ck_assert_str_eq(member_of(network, "two-podinfo-primary", "podSelector"), WHOLE);
}
END_TEST

static void narrow_to_jobs(struct opworld *world)
{
    chart("{matchLabels: {app: podinfo, tier: job}}");
    let_it_see(world);
    ck_assert_ptr_null(get(network, "own-podinfo-primary"));
    ck_assert_ptr_null(get(network, "db-peer-podinfo-primary"));
    ck_assert_ptr_null(get(budget, "pods-podinfo-primary"));
}

START_TEST(a_policy_that_is_narrowed_to_other_pods_leaves_the_primary)
{
    chart(APP("podinfo"));
    install("kubernetes");
    expect_whole_chart();
    while_running(narrow_to_jobs);
}
END_TEST

#define OLD_COPY "podinfo-primary, annotations: {coalmine.dev/copied-for: podinfo}"
#define OLD_SELECTOR "{matchLabels: {app: podinfo-primary, app.kubernetes.io/version: '2'}}"

START_TEST(a_copy_from_0_20_is_repaired_under_its_name)
{
    object(network, "podinfo", "podSelector: " VERSION(1));
    object(budget, "pods", "maxUnavailable: 1, selector: " VERSION(1));
    w.options.deviations = PROFILE_FLAGGER_1_44;
    install("kubernetes");
    suspend(true);
    release(2);
    object(network, "podinfo", "podSelector: " VERSION(2));
    object(budget, "pods", "maxUnavailable: 1, selector: " VERSION(2));
    object(network, OLD_COPY, "podSelector: " OLD_SELECTOR);
    object(budget, OLD_COPY, "maxUnavailable: 1, selector: " OLD_SELECTOR);
    w.options.deviations = PROFILE_DEFAULT;
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(member_of(network, "podinfo-primary", "podSelector"), WHOLE);
    ck_assert_str_eq(member_of(budget, "podinfo-primary", "selector"), WHOLE);
    ck_assert_ptr_null(get(network, "podinfo-podinfo-primary"));
    ck_assert_ptr_null(get(budget, "pods-podinfo-primary"));
}
END_TEST

START_TEST(the_copy_of_a_budget_keeps_its_name_when_its_source_is_renamed)
{
    object(budget, "pods", "maxUnavailable: 1, selector: " APP("podinfo"));
    install("kubernetes");
    object(budget, "zoo", "maxUnavailable: 2, selector: " APP("podinfo"));
    opworld_delete(&w, "/apis/policy/v1/namespaces/test/poddisruptionbudgets/pods");
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(member_of(budget, "pods-podinfo-primary", "maxUnavailable"), "2");
    ck_assert_ptr_null(get(budget, "zoo-podinfo-primary"));
}
END_TEST

/* ---- selectors that mention the primary ---- */

START_TEST(a_new_primary_gets_a_policy_that_only_mentions_it)
{
    chart(MENTION);
    object(network, "spared",
           "podSelector: {matchLabels: {app: podinfo}, matchExpressions: [{key: app, operator: "
           "NotIn, values: [podinfo-primary]}]}, policyTypes: [Egress]");
    install("kubernetes");
    expect_whole_chart();
    ck_assert_ptr_null(get(network, "spared-podinfo-primary"));
    ck_assert_ptr_null(routed());
    expect_no_writes();
}
END_TEST

START_TEST(an_installed_primary_gets_it_at_its_next_edit)
{
    w.options.deviations = _i == 0 ? PROFILE_DEFAULT : PROFILE_FLAGGER_1_44;
    install("kubernetes");
    w.options.deviations = PROFILE_DEFAULT;
    object(network, "users", "podSelector: " MENTION ", " FROM(APP("front")));
    object(network, "scrape", "podSelector: " APP("podinfo") ", " FROM(APP("prometheus")));
    object(budget, "pods", "maxUnavailable: 1, selector: " MENTION);
    opworld_run_for(&w, MINUTE);
    ck_assert(reports("NetworkPolicy users.test") && reports("PodDisruptionBudget pods.test"));
    expect_no_writes();
    ck_assert_ptr_null(get(network, "users-podinfo-primary"));
    ck_assert_ptr_null(get(network, "scrape-podinfo-primary")); /* it would shut the users out */
    object(network, "users", "podSelector: " MENTION ", " FROM(APP("gateway")));
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(member_of(network, "users-podinfo-primary", "podSelector"), WHOLE);
    ck_assert_ptr_nonnull(get(network, "scrape-podinfo-primary"));
    ck_assert_ptr_null(get(budget, "pods-podinfo-primary"));
    object(budget, "pods", "maxUnavailable: 2, selector: " MENTION);
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_nonnull(get(budget, "pods-podinfo-primary"));
    ck_assert_ptr_null(routed());
    expect_no_writes();
}
END_TEST

static void create_mentioning_chart(struct opworld *world)
{
    chart(MENTION);
    let_it_see(world);
    expect_whole_chart();
}

START_TEST(it_is_copied_at_once_if_the_operator_sees_its_creation)
{
    install("kubernetes");
    while_running(create_mentioning_chart);
}
END_TEST

/* ---- Istio's choice ---- */

START_TEST(only_the_oldest_peer_authentication_is_copied)
{
    const struct resource *r = &RESOURCE_ISTIO_PEER_AUTH;

    opworld_add_kind(&w, r);
    object(r, "strict", "mtls: {mode: STRICT}, selector: " APP("podinfo"));
    opworld_run_for(&w, MINUTE);
    object(r, "metrics", "mtls: {mode: PERMISSIVE}, selector: " APP("podinfo"));
    install("kubernetes");
    ck_assert_ptr_nonnull(get(r, "strict-podinfo-primary"));
    ck_assert_ptr_null(get(r, "metrics-podinfo-primary"));
    opworld_delete(&w, "/apis/security.istio.io/v1beta1/namespaces/test/peerauthentications/strict");
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(r, "strict-podinfo-primary"));
    ck_assert_ptr_nonnull(get(r, "metrics-podinfo-primary"));
}
END_TEST

#define FULL_NAME "host: podinfo.test.svc.cluster.local"
#define TLS ", trafficPolicy: {tls: {mode: SIMPLE}}"
#define LIMITS ", trafficPolicy: {connectionPool: {tcp: {maxConnections: 5}}}"
#define ROOT "tls, namespace: istio-system"

static const struct choice {
    const char *older, *older_spec, *younger, *younger_spec;
    const char *gets; /* a member of the primary's trafficPolicy; NULL = it has none */
} choices[] = {
    {"tls", "host: podinfo" TLS, "limits", "host: podinfo" LIMITS, "tls"},
    {"subsets", "host: podinfo", "tls", FULL_NAME TLS, "tls"},
    {ROOT, FULL_NAME TLS, "other", "host: other" LIMITS, "tls"},
    {ROOT, FULL_NAME TLS, "limits", "host: podinfo" LIMITS, "connectionPool"},
    {ROOT, FULL_NAME TLS, "subsets", "host: podinfo", nullptr},
    {ROOT, FULL_NAME TLS ", exportTo: [.]", "short", "host: podinfo.test.svc" TLS, nullptr},
    {ROOT, "host: podinfo" TLS, "tls, namespace: other", FULL_NAME TLS, nullptr},
};

START_TEST(the_primary_gets_the_destination_rule_that_istio_uses)
{
    const struct resource *r = &RESOURCE_ISTIO_DESTINATION_RULE;
    const struct choice *c = &choices[_i];
    const cJSON *got;

    object(r, c->older, c->older_spec);
    opworld_run_for(&w, MINUTE);
    object(r, c->younger, c->younger_spec);
    install("istio");
    got = json_at(get(r, "podinfo-primary"), "spec", "trafficPolicy", NULL);
    ck_assert_pstr_eq(json_is_empty(got) ? nullptr : got->child->string, c->gets);
    ck_assert_ptr_null(routed());
}
END_TEST

static const struct test tests[] = {
    GROUP("versions", .setup = start, .teardown = teardown),
    TEST_TIMES(a_copy_selects_the_primary_whichever_comes_first, 2),
    TEST(the_primary_of_another_canary_admits_all_pods_of_this_one),
    TEST(a_policy_for_one_version_applies_while_the_primary_runs_it),
    TEST(a_policy_that_is_narrowed_to_other_pods_leaves_the_primary),
    TEST(a_copy_from_0_20_is_repaired_under_its_name),
    TEST(the_copy_of_a_budget_keeps_its_name_when_its_source_is_renamed),
    GROUP("mentions", .setup = start, .teardown = teardown),
    TEST(a_new_primary_gets_a_policy_that_only_mentions_it),
    TEST_TIMES(an_installed_primary_gets_it_at_its_next_edit, 2),
    TEST(it_is_copied_at_once_if_the_operator_sees_its_creation),
    GROUP("Istio", .setup = start, .teardown = teardown),
    TEST(only_the_oldest_peer_authentication_is_copied),
    TEST_EACH(the_primary_gets_the_destination_rule_that_istio_uses, choices),
};

int main(void)
{
    return suite_run("policy selectors", tests, COUNT(tests));
}
