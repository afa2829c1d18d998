/* What the objects of other projects select, for CM724 to CM726. select.c says whom they miss. */
#include <string.h>

#include "adapters/base/resource.h"
#include "adapters/base/words.h"
#include "adapters/workload/policy_selectors.h"
#include "adapters/workload/review.h"
#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"

enum { DEPTH_MAX = 6 };

/* clang-format off */
static const struct known {
    const char *group, *kind;
    bool guards;      /* it allows or refuses requests */
    bool expressions; /* its selectors take matchExpressions */
} known[] = {
    {"security.istio.io",     "AuthorizationPolicy",            true,  false},
    {"security.istio.io",     "PeerAuthentication",             true,  false},
    {"security.istio.io",     "RequestAuthentication",          true,  false},
    {"policy.linkerd.io",     "Server",                         true,  true},
    {"cilium.io",             "CiliumNetworkPolicy",            true,  true},
    {"cilium.io",             "CiliumClusterwideNetworkPolicy", true,  true},
    {"monitoring.coreos.com", "PodMonitor",                     false, true},
    {"azmonitoring.coreos.com", "PodMonitor",                   false, true},
    {"monitoring.googleapis.com", "PodMonitoring",              false, true},
    {"monitoring.googleapis.com", "ClusterPodMonitoring",       false, true},
    {"operator.victoriametrics.com", "VMPodScrape",             false, true},
};
/* clang-format on */

/* Without the serving pods, these lose the metrics or the traffic of production. */
static const char *const need_pods[] = {"PodMonitor",  "PodMonitoring", "ClusterPodMonitoring",
                                        "VMPodScrape", "InferencePool", NULL};

static void read_selectors_below(struct cross *x, struct selection s, const struct node *n,
                                 uint32_t line_base, int depth)
{
    static const char *const selectors[] = {
        "selector",      "podSelector",    "workloadSelector", "endpointSelector",
        "labelSelector", "labelSelectors", "targetSelector",   NULL};
    static const char *const peers[] = {"fromEndpoints", "toEndpoints", NULL};

    for (size_t i = 0; n && depth > 0 && n->kind == NODE_LIST && i < n->u.list.count; i++) {
        if (s.peer)
            cross_read_selector(x, &s, n->u.list.items[i], line_base);
        else
            read_selectors_below(x, s, n->u.list.items[i], line_base, depth - 1);
    }
    for (size_t i = 0; n && depth > 0 && n->kind == NODE_MAP && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];
        const struct node *labels = node_get(m->value, "labels"); /* Istio's workloadSelector */

        s.peer = is_one_of(m->key, peers);
        if (is_one_of(m->key, selectors) && !node_get(m->value, "labelSelectors"))
            cross_read_selector(x, &s, labels ? labels : m->value, line_base);
        else
            read_selectors_below(x, s, m->value, line_base, depth - 1);
    }
}

static void read_sizer(struct cross *x, struct selection s, const struct node *ref,
                       uint32_t line_base)
{
    const struct node *name = node_get(ref, "name");

    if (name == NULL)
        return;
    s.role = ROLE_SIZER;
    s.key = cross_key(node_text(node_get(ref, "kind")), node_text(name));
    s.line = name->line + line_base;
    s.col = name->col;
    cross_push(x, &x->selections, &s);
}

/*
 * Check whether the selectors of this object should be ignored. Workloads select their own pods,
 * monitors of Services select no pods, and a chart's values may select anything.
 */
static bool selects_other_things(const char *kind, const struct node *spec)
{
    static const char *const kinds[] = {
        "Pod",         "ServiceMonitor", "VMServiceScrape", "Probe",         "Gateway",
        "HelmRelease", "Rollout",        "Application",     "Kustomization", "PersistentVolume",
        NULL};

    return is_one_of(kind, kinds) || node_get(spec, "template") || node_get(spec, "jobTemplate");
}

void cross_read_foreign(struct cross *x, const char *kind, const struct node *root,
                        struct selection like, uint32_t line_base)
{
    const char *version = node_text(node_get(root, "apiVersion"));
    const struct node *spec = node_get(root, "spec"), *specs = node_get(root, "specs");

    if ((!spec && !specs) || !*kind || selects_other_things(kind, spec))
        return;
    like.kind = cross_name(x, kind);
    like.name = cross_name(x, node_text(node_at(root, "metadata", "name", NULL)));
    if (strcmp(kind, "VerticalPodAutoscaler") == 0) {
        read_sizer(x, like, node_get(spec, "targetRef"), line_base);
        return;
    }
    like.role = ROLE_FOREIGN;
    like.policy_ns = like.ns;
    like.plain = true;
    like.is_searched = workload_reviews_policy(version, kind);
    like.needs_pods = is_one_of(kind, need_pods);
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (strcmp(kind, known[i].kind) != 0 || !resource_in_group(version, known[i].group))
            continue;
        like.guards = known[i].guards;
        like.plain = !known[i].expressions;
    }
    if (like.guards && node_is(node_at(root, "metadata", "annotations", CANARY_ONLY_ANNOTATION, NULL),
                               "true"))
        return;
    /* A policy in Istio's root namespace applies to all namespaces. */
    if (strstr(version, ".istio.io/") && strcmp(cross_text(x, like.ns), "istio-system") == 0)
        like.ns = 0;
    read_selectors_below(x, like, spec, line_base, DEPTH_MAX);
    read_selectors_below(x, like, specs, line_base, DEPTH_MAX);
}
