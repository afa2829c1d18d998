/* Calico's and the cluster-wide network policies stop a takeover that they would miss. */
#include "adapters/workload/calico_selector.h"
#include "tests/support/serving_files.h"
#include "tests/support/suite.h"

#define POLICY(api, kind, metadata, spec)                                                          \
    "---\n{apiVersion: " api ", kind: " kind ", metadata: {" metadata "}, spec: {" spec "}}\n"
#define CILIUM(name, spec)                                                                         \
    POLICY("cilium.io/v2", "CiliumClusterwideNetworkPolicy", "name: " name, spec)
#define ADMIN(version, kind, spec)                                                                 \
    POLICY("policy.networking.k8s.io/" version, kind, "name: p", spec)
#define ANP(spec) ADMIN("v1alpha1", "AdminNetworkPolicy", spec)
#define CALICO_IN(ns, name, spec)                                                                  \
    POLICY("crd.projectcalico.org/v1", "NetworkPolicy", "name: " name ", namespace: " ns, spec)
#define CALICO(spec) CALICO_IN("test", "p", spec)
#define GLOBAL(spec) POLICY("crd.projectcalico.org/v1", "GlobalNetworkPolicy", "name: p", spec)

#define LABELS(labels) "{matchLabels: {" labels "}}"
#define APP LABELS("app: podinfo")
#define APP_IS(operator, values)                                                                   \
    "{matchExpressions: [{key: app, operator: " operator ", values: [" values "]}]}"
#define NS(name) LABELS("kubernetes.io/metadata.name: " name)
#define PODS(namespaces, pods) "{pods: {namespaceSelector: " namespaces ", podSelector: " pods "}}"
#define CILIUM_NS "k8s:io.kubernetes.pod.namespace"
#define IS_APP "\"app == 'podinfo'\""
#define FROM(source) "ingress: [{action: Allow, source: {" source "}}]"

/* clang-format off */
static const struct resource kinds[] = {
    {"cilium.io", "v2", "ciliumclusterwidenetworkpolicies", "CiliumClusterwideNetworkPolicy", true},
    {"policy.networking.k8s.io", "v1alpha1", "adminnetworkpolicies", "AdminNetworkPolicy", true},
    {"policy.networking.k8s.io", "v1alpha1", "baselineadminnetworkpolicies", "BaselineAdminNetworkPolicy", true},
    {"policy.networking.k8s.io", "v1alpha2", "clusternetworkpolicies", "ClusterNetworkPolicy", true},
    {"crd.projectcalico.org", "v1", "networkpolicies", "NetworkPolicy", false},
    {"crd.projectcalico.org", "v1", "globalnetworkpolicies", "GlobalNetworkPolicy", true},
};
static const struct resource calico_v3 = {"projectcalico.org", "v3", "networkpolicies", "NetworkPolicy", false};

static const struct meeting {
    enum { INSTALLS, ALERTS, STOPS } result;
    const char *policies;
} meetings[] = {
    {STOPS,    CILIUM("p", "endpointSelector: " APP)},
    {STOPS,    CILIUM("p", "endpointSelector: " LABELS("'k8s:app': podinfo, '" CILIUM_NS "': test"))},
    {STOPS,    CILIUM("p", "endpointSelector: " LABELS("app: podinfo, io.cilium.k8s.namespace.labels.env: prod"))},
    {STOPS,    CILIUM("p", "endpointSelector: " APP_IS("NotIn", "podinfo"))},
    {STOPS,    CILIUM("p", "endpointSelector: " LABELS("app: db") ", ingress: [{fromEndpoints: [" APP "]}]")},
    {STOPS,    CILIUM("p", "endpointSelector: " LABELS("'" CILIUM_NS "': other") ", egressDeny: [{toEndpoints: [" LABELS("app: podinfo, '" CILIUM_NS "': test") "]}]")},
    {ALERTS,   CILIUM("p", "endpointSelector: " LABELS("'" CILIUM_NS "': other") ", ingress: [{fromEndpoints: [" APP "]}]")},
    {ALERTS,   CILIUM("p", "endpointSelector: " APP) CILIUM("q", "endpointSelector: " LABELS("app: podinfo-primary"))},
    {STOPS,    CILIUM("p", "endpointSelector: " APP) CILIUM("q", "endpointSelector: " LABELS("app: podinfo-primary, '" CILIUM_NS "': other"))},
    {INSTALLS, CILIUM("p", "endpointSelector: " APP) CILIUM("p-primary", "endpointSelector: " LABELS("app: podinfo-primary"))},
    {INSTALLS, CILIUM("p", "endpointSelector: {}, ingress: [{fromEndpoints: [" APP ", " LABELS("app: podinfo-primary") "]}]")},
    {INSTALLS, CILIUM("p", "endpointSelector: " LABELS("app: podinfo, '" CILIUM_NS "': other"))},
    {INSTALLS, CILIUM("p", "endpointSelector: " LABELS("app: podinfo, io.cilium.k8s.namespace.labels.env: dev"))},
    {INSTALLS, CILIUM("p", "endpointSelector: {matchLabels: {app: podinfo}, matchExpressions: [{key: '" CILIUM_NS "', operator: NotIn, values: [test]}]}")},
    {INSTALLS, CILIUM("p", "endpointSelector: " LABELS("app: podinfo, team: other"))},
    {INSTALLS, CILIUM("p", "endpointSelector: " LABELS("team: shop"))},
    {INSTALLS, CILIUM("p, annotations: {coalmine.dev/canary-only: 'true'}", "endpointSelector: " APP)},

    {STOPS,    ANP("subject: " PODS(NS("test"), APP))},
    {STOPS,    ANP("subject: {namespaces: " NS("other") "}, ingress: [{action: Allow, from: [" PODS(LABELS("env: prod"), APP) "]}]")},
    {STOPS,    ADMIN("v1alpha1", "BaselineAdminNetworkPolicy", "subject: {namespaces: {}}, egress: [{action: Deny, to: [" PODS("{}", APP) "]}]")},
    {STOPS,    ADMIN("v1alpha2", "ClusterNetworkPolicy", "subject: " PODS("{}", APP))},
    {ALERTS,   ANP("subject: {namespaces: " NS("other") "}, ingress: [{action: Allow, from: [" PODS("{}", APP) "]}]")},
    {INSTALLS, ANP("subject: " PODS(NS("other"), APP))},
    {INSTALLS, ANP("subject: " PODS(NS("test"), APP_IS("In", "podinfo, podinfo-primary")))},
    {INSTALLS, ANP("subject: {namespaces: " NS("test") "}, egress: [{action: Deny, to: [{networks: [10.0.0.0/8]}]}]")},

    {STOPS,    CALICO("selector: " IS_APP)},
    {STOPS,    CALICO("selector: \"app == 'podinfo' && team == 'shop'\"")},
    {STOPS,    CALICO("selector: \"app == 'db'\", " FROM("selector: " IS_APP))},
    {STOPS,    CALICO(FROM("notSelector: " IS_APP))},
    {STOPS,    GLOBAL("selector: " IS_APP)},
    {STOPS,    GLOBAL("selector: " IS_APP ", namespaceSelector: \"projectcalico.org/name == 'test'\"")},
    {STOPS,    GLOBAL("selector: \"app == 'podinfo' && projectcalico.org/namespace == 'test'\"")},
    {ALERTS,   GLOBAL("selector: " IS_APP ", namespaceSelector: has(tenant)")},
    {ALERTS,   CALICO("selector: " IS_APP ", serviceAccountSelector: has(role)")},
    {ALERTS,   CALICO("selector: " IS_APP) CALICO_IN("test", "q", "selector: \"app in {'podinfo', 'podinfo-primary'}\"")},
    {INSTALLS, CALICO("selector: \"app in {'podinfo', 'podinfo-primary'}\"")},
    {INSTALLS, CALICO("selector: \"app == 'podinfo' || team == 'shop'\"")},
    {INSTALLS, CALICO(FROM("selector: " IS_APP ", namespaceSelector: \"projectcalico.org/name == 'other'\""))},
    {INSTALLS, CALICO(FROM("selector: " IS_APP ", namespaceSelector: global()"))},
    {INSTALLS, CALICO("ingress: [{action: Log, source: {selector: " IS_APP "}}]")},
    {INSTALLS, CALICO_IN("other", "p", "selector: " IS_APP ", " FROM("selector: " IS_APP ", namespaceSelector: all()"))},
    {INSTALLS, GLOBAL("selector: " IS_APP ", namespaceSelector: \"env == 'dev'\"")},
    {INSTALLS, GLOBAL("selector: \"app == 'podinfo' && projectcalico.org/namespace == 'other'\"")},
};
/* clang-format on */

static void start(void)
{
    setup();
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: other}}");
    opworld_patch(&w, "/api/v1/namespaces/test",
                  "{\"metadata\": {\"labels\": {\"env\": \"prod\"}}}");
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
    canary("kubernetes", "", "");
}

static void add_kinds(void)
{
    for (size_t i = 0; i < COUNT(kinds); i++)
        opworld_add_kind(&w, &kinds[i]);
}

START_TEST(only_a_policy_that_means_the_target_stops_its_canary)
{
    const struct meeting *m = &meetings[_i];

    add_kinds();
    apply("%s", m->policies);
    run_until(m->result == STOPS ? "Initializing" : "Initialized");
    ck_assert(opworld_events_hold(&w, "but not podinfo-primary") == (m->result != INSTALLS));
    ck_assert((get(&RESOURCE_DEPLOYMENT, "podinfo-primary") == nullptr) == (m->result == STOPS));
}
END_TEST

START_TEST(check_warns_at_each_policy_that_the_operator_names)
{
    const struct meeting *m = &meetings[_i];

    ck_assert_uint_eq(check_serving(m->policies, "podinfo-primary").in_objects,
                      m->result != INSTALLS);
}
END_TEST

START_TEST(selecting_both_values_ends_the_stop)
{
    add_kinds();
    apply(CALICO("selector: " IS_APP));
    w.later_yaml = CALICO("selector: \"app in {'podinfo', 'podinfo-primary'}\"");
    w.later_ms = MINUTE;
    run_until("Initialized");
    ck_assert(opworld_events_hold(&w, "Calico's NetworkPolicy p.test selects app=podinfo"));
}
END_TEST

/* The second run has the stored kinds too, so the others are those of Calico's API server. */
START_TEST(calicos_public_kinds_are_read_only_without_its_stored_ones)
{
    opworld_add_kind(&w, &calico_v3);
    apply(POLICY("projectcalico.org/v3", "NetworkPolicy", "name: p, namespace: test",
                 "selector: " IS_APP));
    if (_i)
        add_kinds();
    run_until(_i ? "Initialized" : "Initializing");
}
END_TEST

START_TEST(a_missing_permission_stops_nothing)
{
    add_kinds();
    w.user = "operator";
    apply(GLOBAL("selector: " IS_APP));
    apply("{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: some}, "
          "rules: [{apiGroups: ['', apps, autoscaling, flagger.app, coordination.k8s.io], "
          "resources: ['*'], verbs: ['*']}]}\n---\n"
          "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: "
          "some}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: some}, "
          "subjects: [{kind: User, name: operator}]}");
    run_until("Initialized");
    ck_assert(opworld_events_hold(&w, "may not list and watch globalnetworkpolicies.crd"));
    ck_assert(opworld_events_hold(&w, "grant that permission in a ClusterRole"));
}
END_TEST

/* clang-format off */
static const struct text {
    const char *selector, *labels; /* "" = the selector is not read */
} texts[] = {
    {"", "{}"},
    {" all() ", "{}"},
    {"a=='b'", "{\"a\":\"b\"}"},
    {"a.io/b == \"c\" &&\n d == ''", "{\"a.io/b\":\"c\",\"d\":\"\"}"},
    {"a != 'b'", ""},
    {"!a == 'b'", ""},
    {"a == 'b' || c == 'd'", ""},
    {"a == 'b' && has(c)", ""},
    {"a == 'b' &&", ""},
    {"a == 'b", ""},
    {"a == b", ""},
    {"a ==", ""},
    {"all() || a == 'b'", ""},
};
/* clang-format on */

START_TEST(only_calicos_literal_terms_are_read)
{
    cJSON *labels = calico_selector_labels(texts[_i].selector);

    ck_assert_str_eq(shown(labels), texts[_i].labels);
    json_free(labels);
}
END_TEST

static const struct test tests[] = {
    GROUP("selectors"),
    TEST_EACH(only_calicos_literal_terms_are_read, texts),
    GROUP("stops", .setup = start, .teardown = teardown),
    TEST_EACH(only_a_policy_that_means_the_target_stops_its_canary, meetings),
    TEST_EACH(check_warns_at_each_policy_that_the_operator_names, meetings),
    TEST(selecting_both_values_ends_the_stop),
    TEST_TIMES(calicos_public_kinds_are_read_only_without_its_stored_ones, 2),
    TEST(a_missing_permission_stops_nothing),
};

int main(void)
{
    return suite_run("network plugins", tests, COUNT(tests));
}
