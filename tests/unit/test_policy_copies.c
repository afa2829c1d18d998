/* What applied to a target applies to its primary: network policies, budgets, monitors and rules.
 */
#include "adapters/base/object.h"
#include "adapters/manifest/policy_cover.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define POLICIES "/apis/networking.k8s.io/v1/namespaces/test/networkpolicies/"
#define COPY "podinfo-podinfo-primary" /* of the policy podinfo */
#define APP(value) "{matchLabels: {app: " value "}}"
#define BOTH "{matchExpressions: [{key: app, operator: In, values: [podinfo, podinfo-primary]}]}"
#define FROM(value) "ingress: [{from: [{podSelector: " APP(value) "}]}]"
#define HERE "namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: test}}"
#define SCALES                                                                                     \
    "maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}"

static void object(const struct resource *r, const char *metadata, const char *spec)
{
    apply("{apiVersion: %s/%s, kind: %s, metadata: {name: %s%s}, spec: {%s}}", r->group, r->version,
          r->kind, metadata, strstr(metadata, "namespace") ? "" : ", namespace: test", spec);
}

static void network(const char *name, const char *spec)
{
    object(&RESOURCE_NETWORK_POLICY, name, spec);
}

static void start(void)
{
    setup();
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: test, labels: {env: prod}}}");
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: other}}");
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: istio-system}}");
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
}

static void install(const char *provider)
{
    canary(provider, "", "");
    run_until("Initialized");
}

static void install_as_flagger(const char *provider)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    install(provider);
    w.options.deviations = PROFILE_DEFAULT;
    opworld_run_for(&w, MINUTE);
}

static bool reports(const char *text)
{
    return strstr(json_text(routed(), "message"), text) != NULL;
}

static const char *spec_of(const struct resource *r, const char *name)
{
    return shown(json_get(get(r, name), "spec"));
}

/* ---- who may reach whom: an evaluation of NetworkPolicies that shares no code with the operator
 * ---- */

struct connection {
    const char *subject, *peer, *rules, *peers; /* values of `app`, and names of lists */
    bool is_allowed;
};

static bool selects(const cJSON *selector, const char *app)
{
    const char *wanted = json_str(json_get(selector, "matchLabels"), "app");

    ck_assert_ptr_null(json_get(selector, "matchExpressions"));
    return wanted == NULL || strcmp(wanted, app) == 0;
}

static bool evaluate(void *ctx, const cJSON *policy)
{
    struct connection *c = ctx;
    const cJSON *spec = json_get(policy, "spec");
    const cJSON *rule, *peer;

    cJSON_ArrayForEach(rule, json_get(spec, c->rules))
    {
        cJSON_ArrayForEach(peer, json_get(rule, c->peers))
        {
            c->is_allowed |= selects(json_get(spec, "podSelector"), c->subject) &&
                             selects(json_get(peer, "podSelector"), c->peer);
        }
    }
    return true;
}

/* Under default deny, the caller's egress and the callee's ingress must both allow it. */
static bool may_reach(const char *caller, const char *callee)
{
    struct connection out = {caller, callee, "egress", "to", false};
    struct connection in = {callee, caller, "ingress", "from", false};

    simkube_each(w.k, "networking.k8s.io", "networkpolicies", "test", evaluate, &out);
    simkube_each(w.k, "networking.k8s.io", "networkpolicies", "test", evaluate, &in);
    return out.is_allowed && in.is_allowed;
}

enum { SERVICES = 10 };
static const char *const names[SERVICES] = {"s0", "s1", "s2", "s3", "s4",
                                            "s5", "s6", "s7", "s8", "s9"};

/* Each service calls the next one, the third next one and its opposite, which calls it back. */
static bool calls(int caller, int callee)
{
    const int distance = (callee - caller + SERVICES) % SERVICES;

    return distance == 1 || distance == 3 || distance == 5 || (caller == 0 && callee == 0);
}

static void add_service(int i)
{
    struct strbuf from = STRBUF_INIT, to = STRBUF_INIT;

    for (int k = 0; k < SERVICES; k++) {
        if (calls(k, i))
            strbuf_addf(&from, "{podSelector: {matchLabels: {app: s%d}}},", k);
        if (calls(i, k))
            strbuf_addf(&to, "{podSelector: {matchLabels: {app: s%d}}},", k);
    }
    apply("{apiVersion: apps/v1, kind: Deployment, metadata: {name: s%d, namespace: test}, spec: "
          "{selector: {matchLabels: {app: s%d}}, template: {metadata: {labels: {app: s%d}}, spec: "
          "{containers: [{name: app, image: app}]}}}}\n"
          "--- {apiVersion: v1, kind: Service, metadata: {name: s%d, namespace: test}, spec: "
          "{selector: {app: s%d}, ports: [{port: 80}]}}\n"
          "--- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: s%d, "
          "namespace: test}, spec: {podSelector: {matchLabels: {app: s%d}}, policyTypes: [Ingress, "
          "Egress], ingress: [{from: [%s]}], egress: [{to: [%s]}]}}",
          i, i, i, i, i, i, i, strbuf_str(&from), strbuf_str(&to));
    strbuf_release(&from);
    strbuf_release(&to);
}

static const char *serving(int i)
{
    return json_text(json_at(get(&RESOURCE_SERVICE, names[i]), "spec", "selector", NULL), "app");
}

static void expect_same_connections(void)
{
    for (int a = 0; a < SERVICES; a++) {
        for (int b = 0; b < SERVICES; b++)
            ck_assert_msg(may_reach(serving(a), serving(b)) == calls(a, b), "%s to %s at %lld ms",
                          serving(a), serving(b), (long long)w.now_ms);
        ck_assert(!may_reach("stranger", serving(a)) && !may_reach(serving(a), "stranger"));
    }
}

static const struct order {
    int stride;       /* through the services */
    int64_t pause_ms; /* between two Canaries */
} orders[] = {{1, 0}, {1, 25000}, {9, 25000}, {3, 700}, {7, 4000}, {9, 10100}};
static const struct order *order;

/* Create the Canaries one by one, and evaluate all connections whenever a Service has changed. */
static void take_over(struct opworld *world)
{
    const int64_t start_ms = world->now_ms;
    int created = 0, moved = 0;

    while (moved < SERVICES && world->now_ms - start_ms < 6 * MINUTE) {
        const int before = moved;

        for (; created < SERVICES && world->now_ms - start_ms >= created * order->pause_ms;
             created++)
            apply("{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: %s, namespace: "
                  "test}, spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: "
                  "Deployment, name: %s}, service: {port: 80}, analysis: {interval: 10s, "
                  "threshold: 1, iterations: 1}}}",
                  names[created * order->stride % SERVICES],
                  names[created * order->stride % SERVICES]);
        cond_notify(world->tasks, &world->moved);
        task_sleep(world->tasks, 50);
        moved = 0;
        for (int i = 0; i < SERVICES; i++)
            moved += strcmp(serving(i), names[i]) != 0;
        if (moved != before)
            expect_same_connections();
    }
}

START_TEST(ten_services_keep_their_connections_in_any_order)
{
    order = &orders[_i];
    network("deny", "podSelector: {}, policyTypes: [Ingress, Egress]");
    for (int i = 0; i < SERVICES; i++)
        add_service(i);
    expect_same_connections();
    w.later = take_over;
    w.later_ms = 1000;
    opworld_run_for(&w, 7 * MINUTE);
    for (int i = 0; i < SERVICES; i++)
        ck_assert_ptr_nonnull(strstr(serving(i), "-primary"));
    expect_same_connections();
    expect_no_writes();
}
END_TEST

/* ---- copies ---- */

static const struct copy {
    const struct resource *kind;
    const char *spec, *name, *copied;
} copies[] = {
    {&RESOURCE_DISRUPTION_BUDGET, "minAvailable: 4, selector: " APP("podinfo"),
     "mine-podinfo-primary",
     "{\"minAvailable\":4,\"selector\":{\"matchLabels\":{\"app\":\"podinfo-primary\"}}}"},
    {&RESOURCE_ISTIO_AUTHORIZATION, "action: DENY, rules: [{}], selector: " APP("podinfo"),
     "mine-podinfo-primary",
     "{\"action\":\"DENY\",\"rules\":[{}],\"selector\":{\"matchLabels\":{\"app\":\"podinfo-primary\"}}}"},
    {&RESOURCE_ISTIO_SIDECAR, "workloadSelector: {labels: {app: podinfo}}", "mine-podinfo-primary",
     "{\"workloadSelector\":{\"labels\":{\"app\":\"podinfo-primary\"}}}"},
    {&RESOURCE_POD_MONITOR, "namespaceSelector: {any: true}, selector: " APP("podinfo"),
     "mine-podinfo-primary", "{\"selector\":{\"matchLabels\":{\"app\":\"podinfo-primary\"}}}"},
    {&RESOURCE_CILIUM_POLICY,
     "endpointSelector: " APP("db") ", ingress: [{fromEndpoints: [{matchLabels: {'k8s:app': "
                                    "podinfo}}, " APP("front") "]}]",
     "mine-peer-podinfo-primary",
     "[{\"endpointSelector\":{\"matchLabels\":{\"app\":\"db\"}},\"ingress\":[{\"fromEndpoints\":[{"
     "\"matchLabels\":{\"k8s:app\":\"podinfo-primary\"}}]}]}]"},
};

START_TEST(a_new_primary_gets_a_copy_that_goes_with_its_source)
{
    const struct copy *c = &copies[_i];
    char *path = build_text("/apis/%s/%s/namespaces/test/%s/mine", c->kind->group, c->kind->version,
                            c->kind->plural);
    const cJSON *copy;

    if (c->kind != &RESOURCE_DISRUPTION_BUDGET)
        opworld_add_kind(&w, c->kind);
    object(c->kind, "mine", c->spec);
    install("kubernetes");
    copy = get(c->kind, c->name);
    ck_assert_str_eq(shown(json_get(copy, json_get(copy, "spec") ? "spec" : "specs")), c->copied);
    ck_assert_uint_eq(json_count(object_owners(copy)), 2);
    ck_assert_ptr_null(routed());
    expect_no_writes();
    opworld_delete(&w, path);
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(c->kind, c->name));
    free(path);
}
END_TEST

START_TEST(only_a_monitor_keeps_its_labels_and_only_a_new_primary_gets_one)
{
    opworld_add_kind(&w, &RESOURCE_POD_MONITOR);
    object(&RESOURCE_POD_MONITOR, "podinfo, labels: {release: stack}", "selector: " APP("podinfo"));
    network("podinfo, labels: {release: stack}", "podSelector: " APP("podinfo"));
    if (_i == 0) {
        install_as_flagger("kubernetes");
        ck_assert_ptr_null(get(&RESOURCE_POD_MONITOR, COPY));
        ck_assert(reports("PodMonitor podinfo.test selects app=podinfo but not podinfo-primary"));
        return;
    }
    install("kubernetes");
    ck_assert(strstr(shown(get(&RESOURCE_POD_MONITOR, COPY)), "\"release\""));
    ck_assert(!strstr(shown(get(&RESOURCE_NETWORK_POLICY, COPY)), "\"release\""));
}
END_TEST

START_TEST(both_services_follow_the_destination_rule)
{
    const struct resource *r = &RESOURCE_ISTIO_DESTINATION_RULE;

    object(r, "mine",
           "host: podinfo.test.svc.cluster.local, subsets: [{name: a}], "
           "trafficPolicy: {connectionPool: {tcp: {maxConnections: 7}}}");
    install("istio");
    ck_assert_str_eq(spec_of(r, "podinfo-canary"),
                     "{\"host\":\"podinfo-canary\",\"trafficPolicy\":{\"connectionPool\":{\"tcp\":{"
                     "\"maxConnections\":7}}}}");
    ck_assert_uint_eq(json_count(object_owners(get(r, "podinfo-canary"))), 2);
    expect_no_writes();
    object(r, "mine", "host: podinfo, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}");
    opworld_run_for(&w, MINUTE);
    ck_assert(strstr(spec_of(r, "podinfo-primary"), "ISTIO_MUTUAL"));
    opworld_delete(&w, "/apis/networking.istio.io/v1beta1/namespaces/test/destinationrules/mine");
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(spec_of(r, "podinfo-primary"), "{\"host\":\"podinfo-primary\"}");
    expect_no_writes();
}
END_TEST

static void admit_another_caller(struct opworld *world)
{
    network("podinfo", "podSelector: " APP("podinfo") ", " FROM("another"));
    cond_notify(world->tasks, &world->moved);
    task_sleep(world->tasks, 1000);
    ck_assert(strstr(spec_of(&RESOURCE_NETWORK_POLICY, COPY), "another"));
}

START_TEST(a_copy_follows_an_edit_in_every_state)
{
    network("podinfo", "podSelector: " APP("podinfo") ", " FROM("front"));
    install("kubernetes");
    if (_i == 1)
        opworld_command(&w, "pause");
    if (_i == 2)
        opworld_patch(&w, CANARY, "{\"spec\":{\"suspend\":true}}");
    if (_i == 3)
        opworld_annotate(&w, "weight-by", "nonsense");
    if (_i == 4)
        opworld_delete(&w, DEPLOYMENT);
    w.later = admit_another_caller;
    w.later_ms = MINUTE + 3000;
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert(!strstr(spec_of(&RESOURCE_NETWORK_POLICY, COPY), "front"));
}
END_TEST

static void install_istio(struct opworld *world)
{
    opworld_add_kind(world, &RESOURCE_ISTIO_AUTHORIZATION);
    object(&RESOURCE_ISTIO_AUTHORIZATION, "podinfo", "selector: " APP("podinfo"));
}

START_TEST(a_kind_that_is_installed_later_is_copied_within_an_hour)
{
    install("kubernetes");
    w.later = install_istio;
    w.later_ms = 2 * MINUTE;
    opworld_run_for(&w, 62 * MINUTE);
    ck_assert_ptr_nonnull(get(&RESOURCE_ISTIO_AUTHORIZATION, COPY));
}
END_TEST

START_TEST(a_team_that_names_the_primary_gets_no_copy)
{
    network("podinfo", "podSelector: " BOTH ", " FROM("front"));
    network("testers", "podSelector: " APP("podinfo") ", " FROM("tester"));
    object(&RESOURCE_DISRUPTION_BUDGET, "podinfo", "selector: " APP("podinfo"));
    object(&RESOURCE_DISRUPTION_BUDGET, "team", "selector: {matchLabels: {team: shop}}");
    install("kubernetes");
    ck_assert_ptr_null(get(&RESOURCE_NETWORK_POLICY, "testers-podinfo-primary"));
    ck_assert_ptr_null(get(&RESOURCE_DISRUPTION_BUDGET, COPY));
    ck_assert(reports("NetworkPolicy testers.test"));
    opworld_patch(&w, POLICIES "testers",
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/canary-only\":\"true\"}}}");
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(routed());
}
END_TEST

START_TEST(a_copy_gives_way_to_the_users_own)
{
    const struct resource *r = &RESOURCE_NETWORK_POLICY;

    network("podinfo", "podSelector: " APP("podinfo") ", " FROM("front"));
    install("kubernetes");
    if (_i == 0)
        opworld_patch(&w, POLICIES "podinfo",
                      "{\"spec\":{\"podSelector\":{\"matchLabels\":null,\"matchExpressions\":[{\"key\":"
                      "\"app\",\"operator\":\"In\",\"values\":[\"podinfo\",\"podinfo-primary\"]}]}}}");
    else
        opworld_patch(&w, POLICIES COPY,
                      "{\"metadata\":{\"annotations\":{\"kubectl.kubernetes.io/last-applied-"
                      "configuration\":\"{}\"}},\"spec\":{\"ingress\":null}}");
    opworld_run_for(&w, MINUTE);
    ck_assert_int_eq(get(r, COPY) != NULL, _i == 1);
    ck_assert(!strstr(spec_of(r, COPY), "front"));
    ck_assert_ptr_null(routed());
}
END_TEST

/* ---- an existing primary ---- */

START_TEST(an_old_primary_gets_all_copies_when_a_policy_is_edited)
{
    network("podinfo", "podSelector: " APP("podinfo") ", " FROM("front"));
    network("nightly", "podSelector: " APP("podinfo") ", " FROM("report"));
    network("db", "podSelector: " APP("db") ", " FROM("podinfo"));
    install_as_flagger("kubernetes");
    ck_assert_ptr_nonnull(get(&RESOURCE_NETWORK_POLICY, "db-peer-podinfo-primary"));
    ck_assert(reports("NetworkPolicy nightly.test") && reports("NetworkPolicy podinfo.test"));
    deploy(2, HTTP(80));
    run_until("Succeeded"); /* blue/green shows nothing about the Service's callers */
    ck_assert_ptr_null(get(&RESOURCE_NETWORK_POLICY, COPY));
    network("nightly", "podSelector: " APP("podinfo") ", " FROM("backup"));
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_nonnull(get(&RESOURCE_NETWORK_POLICY, COPY));
    ck_assert_ptr_nonnull(get(&RESOURCE_NETWORK_POLICY, "nightly-podinfo-primary"));
    ck_assert_ptr_null(routed());
}
END_TEST

START_TEST(an_old_primary_gets_its_copy_after_weights_in_the_mesh)
{
    network("podinfo", "podSelector: " APP("podinfo") ", " FROM("front"));
    install_as_flagger("istio");
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"iterations\":null,\"stepWeights\":[50]}}}");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(get(&RESOURCE_NETWORK_POLICY, COPY));
}
END_TEST

START_TEST(an_old_primary_gets_no_budget_that_blocks_every_drain)
{
    object(&RESOURCE_DISRUPTION_BUDGET, "podinfo", "minAvailable: 4, selector: " APP("podinfo"));
    install_as_flagger("kubernetes");
    ck_assert(reports("a copy would block every drain"));
    opworld_patch(&w, DEPLOYMENT "-primary", "{\"spec\":{\"replicas\":5}}");
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_nonnull(get(&RESOURCE_DISRUPTION_BUDGET, COPY));
}
END_TEST

START_TEST(a_budget_must_allow_an_eviction_at_the_autoscalers_minimum)
{
    object(&RESOURCE_DISRUPTION_BUDGET, "podinfo", "minAvailable: 2, selector: " APP("podinfo"));
    object(&RESOURCE_HPA, "cpu", "minReplicas: 2, " SCALES);
    w.options.deviations = PROFILE_FLAGGER_1_44;
    canary(
        "kubernetes", "",
        "autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: cpu},");
    run_until("Initialized");
    opworld_patch(&w, DEPLOYMENT "-primary", "{\"spec\":{\"replicas\":6}}");
    w.options.deviations = PROFILE_DEFAULT;
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_DISRUPTION_BUDGET, COPY));
    ck_assert(reports("a copy would block every drain"));
    object(&RESOURCE_HPA, "cpu", "minReplicas: 3, " SCALES);
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(get(&RESOURCE_DISRUPTION_BUDGET, COPY));
}
END_TEST

START_TEST(two_canaries_of_one_old_primary_share_its_copies)
{
    char *before;

    object(&RESOURCE_DISRUPTION_BUDGET, "podinfo", "maxUnavailable: 1, selector: " APP("podinfo"));
    apply("{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: admin, namespace: "
          "test}, spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, "
          "name: podinfo}, service: {name: admin, port: 80}, analysis: {interval: 10s, threshold: "
          "1, iterations: 1}}}");
    install_as_flagger("kubernetes");
    ck_assert_str_eq(opworld_status(&w, "admin", "phase"), "Initialized");
    ck_assert_ptr_nonnull(get(&RESOURCE_DISRUPTION_BUDGET, COPY));
    before = build_dup(shown(get(&RESOURCE_DISRUPTION_BUDGET, COPY)));
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(shown(get(&RESOURCE_DISRUPTION_BUDGET, COPY)), before);
    free(before);
}
END_TEST

/* ---- permissions ---- */

static void grant(const char *verbs)
{
    w.user = "operator";
    apply(
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: op}, "
        "rules: [{apiGroups: ['', apps, autoscaling, flagger.app, policy, networking.k8s.io, "
        "networking.istio.io], resources: ['*'], verbs: ['*']}, "
        "{apiGroups: [security.istio.io], resources: ['*'], verbs: [%s]}]}\n"
        "--- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: "
        "{name: op}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: op}, "
        "subjects: [{kind: User, name: operator}]}",
        verbs);
}

START_TEST(a_permission_that_comes_late_cuts_no_caller_off)
{
    opworld_add_kind(&w, &RESOURCE_ISTIO_AUTHORIZATION);
    object(&RESOURCE_ISTIO_AUTHORIZATION, "podinfo", "selector: " APP("podinfo"));
    grant("get");
    install_as_flagger("kubernetes");
    ck_assert_str_eq(json_text(routed(), "reason"), "PermissionMissing");
    ck_assert(reports("authorizationpolicies.security.istio.io") && !reports("cilium"));
    grant("'*'");
    opworld_run_for(&w, MINUTE);
    ck_assert(reports("AuthorizationPolicy podinfo.test"));
    ck_assert_ptr_null(get(&RESOURCE_ISTIO_AUTHORIZATION, COPY));
}
END_TEST

START_TEST(an_old_primary_gets_no_copy_while_one_is_refused)
{
    const struct resource *r = &RESOURCE_NETWORK_POLICY;

    opworld_add_kind(&w, &RESOURCE_ISTIO_AUTHORIZATION);
    object(&RESOURCE_ISTIO_AUTHORIZATION, "podinfo", "selector: " APP("podinfo"));
    grant("list, watch");
    install_as_flagger("kubernetes");
    network("podinfo", "podSelector: " APP("podinfo") ", " FROM("front"));
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(r, COPY));
    ck_assert(reports("add istio to the chart's value providers"));
    grant("'*'");
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_nonnull(get(r, COPY));
    ck_assert_ptr_nonnull(get(&RESOURCE_ISTIO_AUTHORIZATION, COPY));
}
END_TEST

static bool has_copy_of_access(void)
{
    return get(&RESOURCE_ISTIO_AUTHORIZATION, COPY) != NULL ||
           get(&RESOURCE_ISTIO_AUTHORIZATION, "nightly-podinfo-primary") != NULL;
}

/* Before each request, act like a quota that has room for one copy. */
static void admit_one_copy(struct opworld *world)
{
    grant(has_copy_of_access() ? "list, watch, delete" : "'*'");
    world->act_at = world->calls + 1;
}

/* Edit a policy. Once the operator has seen that, its watch lags for five seconds. */
static void edit_before_a_lag(struct opworld *world)
{
    object(&RESOURCE_ISTIO_AUTHORIZATION, "nightly", "rules: [{}], selector: " APP("podinfo"));
    cond_notify(world->tasks, &world->moved);
    task_sleep(world->tasks, 1);
    world->old_list = "/apis/security.istio.io/v1beta1/authorizationpolicies";
    task_sleep(world->tasks, 5000);
    world->old_list = NULL;
    cond_notify(world->tasks, &world->moved);
}

START_TEST(an_old_primary_keeps_no_copy_if_a_quota_admits_only_one)
{
    opworld_add_kind(&w, &RESOURCE_ISTIO_AUTHORIZATION);
    object(&RESOURCE_ISTIO_AUTHORIZATION, "podinfo", "selector: " APP("podinfo"));
    object(&RESOURCE_ISTIO_AUTHORIZATION, "nightly", "action: ALLOW, selector: " APP("podinfo"));
    install_as_flagger("kubernetes");
    w.act = admit_one_copy;
    admit_one_copy(&w);
    w.later = edit_before_a_lag;
    w.later_ms = MINUTE + 3000;
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert(!has_copy_of_access());
    ck_assert(opworld_events_hold(&w, "cannot be copied for the primary"));
    ck_assert(reports("AuthorizationPolicy nightly.test"));
}
END_TEST

static void expect_stop(const char *text)
{
    const cJSON *status;

    canary("kubernetes", "", "");
    run_until(text ? "Initializing" : "Initialized");
    if (text == NULL)
        return;
    status = json_get(get(&RESOURCE_CANARY, "podinfo"), "status");
    ck_assert_msg(strstr(json_text(condition_find(status, "InSync"), "message"), text), "%s",
                  shown(status));
    ck_assert_ptr_null(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"));
    ck_assert_ptr_null(get(&RESOURCE_NETWORK_POLICY, COPY));
}

START_TEST(a_copy_that_may_not_be_written_stops_a_new_canary)
{
    opworld_add_kind(&w, &RESOURCE_ISTIO_AUTHORIZATION);
    object(&RESOURCE_ISTIO_AUTHORIZATION, "podinfo", "selector: " APP("podinfo"));
    network("podinfo", "podSelector: " APP("podinfo"));
    grant("list, watch");
    expect_stop("add istio to the chart's value providers");
}
END_TEST

/* ---- stops ---- */

#define CALLER(namespaces)                                                                         \
    "podSelector: {}, ingress: [{from: [{podSelector: " APP("podinfo") ", " namespaces "}]}"

static const struct stop {
    const struct resource *kind;
    const char *metadata, *spec;
    const char *text; /* NULL = the Canary is installed */
} stops[] = {
    {&RESOURCE_NETWORK_POLICY, "db, namespace: other", CALLER(HERE) "]", "NetworkPolicy db.other"},
    {&RESOURCE_NETWORK_POLICY, "db, namespace: other", CALLER(HERE) ", {from: [{" HERE "}]}]",
     NULL},
    {&RESOURCE_NETWORK_POLICY, "db, namespace: other",
     CALLER(HERE) ", {ports: [{port: 9090}], from: [{" HERE "}]}]", "NetworkPolicy db.other"},
    {&RESOURCE_NETWORK_POLICY, "db, namespace: other", CALLER("namespaceSelector: {}") "]", NULL},
    {&RESOURCE_NETWORK_POLICY, "db, namespace: other",
     CALLER("namespaceSelector: {matchLabels: {env: prod}}") "]", "NetworkPolicy db.other"},
    {&RESOURCE_NETWORK_POLICY, "db, namespace: other",
     CALLER("namespaceSelector: {matchLabels: {env: dev}}") "]", NULL},
    {&RESOURCE_NETWORK_POLICY, "rest",
     "podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [podinfo]}]}",
     "exclude both values"},
    {&RESOURCE_ISTIO_AUTHORIZATION, "all, namespace: istio-system", "selector: " APP("podinfo"),
     "AuthorizationPolicy all.istio-system"},
    {&RESOURCE_ISTIO_AUTHORIZATION, "all, namespace: other", "selector: " APP("podinfo"), NULL},
    {&RESOURCE_LINKERD_SERVER, "http", "podSelector: " APP("podinfo"), "Server http.test"},
    {&RESOURCE_LINKERD_SERVER, "http", "podSelector: " BOTH, NULL},
    {&RESOURCE_HPA, "queue",
     SCALES ", metrics: [{type: External, external: {metric: {name: depth}, target: {type: Value, "
            "value: '5'}}}]",
     "kind: HorizontalPodAutoscaler, name: queue"},
};

START_TEST(a_proven_loss_stops_a_new_canary_before_any_copy)
{
    const struct stop *s = &stops[_i];

    opworld_add_kind(&w, &RESOURCE_ISTIO_AUTHORIZATION);
    opworld_add_kind(&w, &RESOURCE_LINKERD_SERVER);
    network("podinfo", "podSelector: " APP("podinfo"));
    object(s->kind, s->metadata, s->spec);
    expect_stop(s->text);
}
END_TEST

START_TEST(the_hpa_of_keda_stops_a_new_canary)
{
    char *metadata;

    object(&RESOURCE_SCALED_OBJECT, "queue", "scaleTargetRef: {name: podinfo}");
    metadata = build_text("keda-hpa-queue, ownerReferences: [{apiVersion: keda.sh/v1alpha1, kind: "
                          "ScaledObject, name: queue, uid: '%s', controller: true}]",
                          object_uid(get(&RESOURCE_SCALED_OBJECT, "queue")));
    object(&RESOURCE_HPA, metadata, SCALES);
    expect_stop("kind: ScaledObject, name: queue");
    free(metadata);
}
END_TEST

/* ---- an HPA that the Canary does not name ---- */

static void add_hpa(struct opworld *world)
{
    object(&RESOURCE_HPA, "cpu", SCALES);
    cond_notify(world->tasks, &world->moved);
}

START_TEST(the_only_hpa_is_adopted_whenever_it_appears)
{
    if (_i < 2)
        object(&RESOURCE_HPA, "cpu", SCALES);
    if (_i == 0)
        install_as_flagger("kubernetes");
    else
        install("kubernetes");
    if (_i == 2) { /* while the Canary is at rest */
        w.later = add_hpa;
        w.later_ms = 2 * MINUTE + 3000;
        opworld_run_for(&w, 3 * MINUTE);
        w.later = NULL;
    }
    ck_assert_ptr_nonnull(get(&RESOURCE_HPA, "cpu-primary"));
    deploy(2, HTTP(80));
    run_until("Succeeded"); /* by another process */
    ck_assert_ptr_nonnull(get(&RESOURCE_HPA, "cpu-primary"));
    ck_assert_ptr_null(routed());
    opworld_delete(&w, "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers/cpu");
    deploy(3, HTTP(80));
    run_until("Succeeded");
    ck_assert(strstr(spec_of(&RESOURCE_DEPLOYMENT, "podinfo-primary"), "podinfo:3"));
    ck_assert_ptr_null(get(&RESOURCE_HPA, "cpu-primary"));
}
END_TEST

#define FOR_PRIMARY                                                                                \
    "maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo-primary}"

START_TEST(an_hpa_that_is_too_small_gets_an_alert_until_its_advice_is_followed)
{
    install("kubernetes");
    object(&RESOURCE_HPA, "cpu",
           "maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}");
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_HPA, "cpu-primary"));
    ck_assert(reports("raise that, or give the primary an autoscaler of its own"));
    object(&RESOURCE_HPA, _i == 0 ? "cpu" : "production", _i == 0 ? SCALES : FOR_PRIMARY);
    opworld_run_for(&w, MINUTE);
    ck_assert_int_eq(get(&RESOURCE_HPA, "cpu-primary") != NULL, _i == 0);
    ck_assert_ptr_null(routed());
}
END_TEST

START_TEST(the_users_hpa_for_the_primary_replaces_the_copy_at_once)
{
    object(&RESOURCE_HPA, "cpu", SCALES);
    install("kubernetes");
    object(&RESOURCE_HPA, "production", FOR_PRIMARY);
    opworld_run_for(&w, 5000);
    ck_assert_ptr_null(get(&RESOURCE_HPA, "cpu-primary"));
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_null(get(&RESOURCE_HPA, "cpu-primary"));
    ck_assert_ptr_null(routed());
}
END_TEST

START_TEST(the_adopted_hpa_survives_a_replace_that_no_operator_saw)
{
    object(&RESOURCE_HPA, "cpu", SCALES);
    install("kubernetes");
    opworld_patch(&w, CANARY, "{\"metadata\":{\"annotations\":null}}");
    opworld_run_for(&w, MINUTE);
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(get(&RESOURCE_HPA, "cpu-primary"));
    ck_assert_ptr_null(routed());
}
END_TEST

START_TEST(a_copy_may_have_the_suffix_at_any_place)
{
    ck_assert(policy_is_named_after("db-primary-allow", "db-allow", "-primary"));
    ck_assert(policy_is_named_after("db-primary-allow-primary", "db-primary-allow", "-primary"));
    ck_assert(!policy_is_named_after("db-primary-allow", "db-primary-allow", "-primary"));
}
END_TEST

static const struct test tests[] = {
    GROUP("copies", .setup = start, .teardown = teardown),
    TEST_EACH(ten_services_keep_their_connections_in_any_order, orders),
    TEST_EACH(a_new_primary_gets_a_copy_that_goes_with_its_source, copies),
    TEST_TIMES(only_a_monitor_keeps_its_labels_and_only_a_new_primary_gets_one, 2),
    TEST(both_services_follow_the_destination_rule),
    TEST_TIMES(a_copy_follows_an_edit_in_every_state, 5),
    TEST(a_kind_that_is_installed_later_is_copied_within_an_hour),
    TEST(a_team_that_names_the_primary_gets_no_copy),
    TEST(a_copy_may_have_the_suffix_at_any_place),
    TEST_TIMES(a_copy_gives_way_to_the_users_own, 2),
    GROUP("old primaries", .setup = start, .teardown = teardown),
    TEST(an_old_primary_gets_all_copies_when_a_policy_is_edited),
    TEST(an_old_primary_gets_its_copy_after_weights_in_the_mesh),
    TEST(an_old_primary_gets_no_budget_that_blocks_every_drain),
    TEST(a_budget_must_allow_an_eviction_at_the_autoscalers_minimum),
    TEST(an_old_primary_keeps_no_copy_if_a_quota_admits_only_one),
    TEST(two_canaries_of_one_old_primary_share_its_copies),
    TEST(a_permission_that_comes_late_cuts_no_caller_off),
    TEST(an_old_primary_gets_no_copy_while_one_is_refused),
    GROUP("stops", .setup = start, .teardown = teardown),
    TEST(a_copy_that_may_not_be_written_stops_a_new_canary),
    TEST_EACH(a_proven_loss_stops_a_new_canary_before_any_copy, stops),
    TEST(the_hpa_of_keda_stops_a_new_canary),
    TEST_TIMES(the_only_hpa_is_adopted_whenever_it_appears, 3),
    TEST_TIMES(an_hpa_that_is_too_small_gets_an_alert_until_its_advice_is_followed, 2),
    TEST(the_users_hpa_for_the_primary_replaces_the_copy_at_once),
    TEST(the_adopted_hpa_survives_a_replace_that_no_operator_saw),
};

int main(void)
{
    return suite_run("policy copies", tests, COUNT(tests));
}
