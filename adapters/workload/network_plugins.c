/* Translates each selector into a peer of a NetworkPolicy, so that policy_fit.h can compare it. */
#include "adapters/workload/network_plugins.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/words.h"
#include "adapters/manifest/policy_cover.h"
#include "adapters/workload/calico_selector.h"
#include "adapters/workload/policy_fit.h"
#include "sim/array.h"

#define CALICO_LABEL "projectcalico.org/"

/* A selector of a policy that may mean the Canary's namespace. */
struct selection {
    const cJSON *policy;
    const char *rules; /* such as "ingress"; "" = it selects the policy's subject */
    enum place_fit fit;
    bool is_proven; /* it means the Canary's pods, and not just any with their labels */
};

/* The search among the policies of one kind. */
struct search {
    const struct policy_request *q;
    const struct resource *kind;
    const cJSON *policy;  /* the one that is being read */
    bool subject_is_near; /* its subject may be in the Canary's namespace */
    struct selection *items;
    size_t count, capacity;
};

/* What a reader has found at one place. */
struct reading {
    const char *rules;
    const cJSON *pods;  /* a label selector; NULL = all pods */
    cJSON *namespaces;  /* a label selector, which is taken over */
    bool is_partial;    /* the place has further conditions, which may rule the target out */
    bool is_exclusion;  /* the rule is for the pods that `pods` does not select */
    bool names_primary; /* in a selector that could not be read */
};

static enum place_fit fit_of_reading(const struct reading *r, enum place_fit fit)
{
    if (r->names_primary)
        return FIT_NAMES_PRIMARY;
    return r->is_exclusion && fit == FIT_MISSES_PRIMARY ? FIT_SPARES_ONLY_TARGET : fit;
}

static bool is_empty_selector(const cJSON *selector)
{
    return json_is_empty(json_get(selector, "matchLabels")) &&
           json_is_empty(json_get(selector, "matchExpressions"));
}

static void add(struct search *s, struct reading r)
{
    cJSON *peer =
        build_object("namespaceSelector", r.namespaces, "podSelector", build_copy(r.pods), nullptr);
    const struct policy_place at = {.kind = policy_kind_of(&RESOURCE_NETWORK_POLICY),
                                    .policy = s->policy,
                                    .selector = json_get(peer, "podSelector"),
                                    .peer = peer};
    const enum place_fit fit = fit_of_reading(&r, place_fit_of(&at, &s->q->pods));
    const bool is_subject = *r.rules == '\0';
    const bool matters = fit != FIT_NEITHER && fit != FIT_BOTH;
    const enum namespace_fit where =
        matters || is_subject ? place_namespace_fit(&at, s->q) : NAMESPACE_OTHER;
    const bool is_anywhere = is_empty_selector(json_get(peer, "namespaceSelector"));

    json_free(peer);
    if (is_subject)
        s->subject_is_near = where != NAMESPACE_OTHER;
    if (!matters || where == NAMESPACE_OTHER)
        return;
    if (!RESERVE(s->items, s->capacity, s->count + 1))
        abort();
    /* A rule that protects another tenant's pods may mean that tenant's namesake of the target. */
    s->items[s->count++] = (struct selection){
        s->policy, r.rules, fit,
        !r.is_partial && (where == NAMESPACE_MEANT || (is_anywhere && s->subject_is_near))};
}

/* ---- the admin policies ---- */

static void read_admin_pods(struct search *s, const char *rules, const cJSON *place)
{
    const cJSON *pods = json_get(place, "pods");
    const cJSON *namespaces =
        pods ? json_get(pods, "namespaceSelector") : json_get(place, "namespaces");

    if (pods != nullptr || namespaces != nullptr)
        add(s, (struct reading){.rules = rules,
                                .pods = json_get(pods, "podSelector"),
                                .namespaces = namespaces ? build_copy(namespaces)
                                                         : build_object(nullptr)});
}

static void read_admin_rules(struct search *s, const char *rules, const char *peers)
{
    const cJSON *rule, *peer;

    cJSON_ArrayForEach(rule, json_at(s->policy, "spec", rules, nullptr))
    {
        cJSON_ArrayForEach(peer, json_get(rule, peers))
        {
            read_admin_pods(s, rules, peer);
        }
    }
}

static void read_admin(struct search *s)
{
    read_admin_pods(s, "", json_at(s->policy, "spec", "subject", nullptr));
    read_admin_rules(s, "ingress", "from");
    read_admin_rules(s, "egress", "to");
}

/* ---- Cilium ---- */

/* A cluster-wide policy selects in all namespaces, unless the selector itself names some. */
static void read_cilium_place(void *search, const struct policy_place *at)
{
    add(search, (struct reading){.rules = at->rule ? at->rules : "",
                                 .pods = at->selector,
                                 .namespaces = build_object(
                                     "matchExpressions", policy_cilium_namespaces(at->selector),
                                     nullptr)});
}

static void read_cilium(struct search *s)
{
    policy_walk(policy_kind_of(&RESOURCE_CILIUM_POLICY), s->policy, read_cilium_place, s);
}

/* ---- Calico ---- */

/* Move the label under which Calico keeps a namespace's name to that of Kubernetes. */
static void move_namespace_name(cJSON *from, const char *key, cJSON *namespaces)
{
    if (json_get(from, key) != nullptr)
        build_set(namespaces, NAMESPACE_NAME_LABEL, build_copy(json_get(from, key)));
    json_remove(from, key);
}

/* Read the member `member` of a policy's spec, or of a rule's source or destination. */
static void read_calico_selector(struct search *s, const char *rules, const cJSON *place,
                                 const char *member)
{
    const char *text = json_text(place, member), *where = json_text(place, "namespaceSelector");
    char *primary = build_join(s->q->pods.value, PRIMARY_SUFFIX);
    cJSON *labels = calico_selector_labels(text);
    cJSON *namespaces = calico_selector_labels(where);
    struct reading r = {.rules = rules,
                        .is_partial = namespaces == nullptr || json_get(place, "serviceAccounts") ||
                                      *json_text(place, "serviceAccountSelector") != '\0',
                        .is_exclusion = strcmp(member, "notSelector") == 0,
                        .names_primary = calico_selector_names(text, primary)};
    cJSON *pods = labels ? build_object("matchLabels", labels, nullptr) : nullptr;

    if (namespaces == nullptr)
        namespaces = build_object(nullptr);
    if (*where == '\0' && !s->kind->cluster_scoped)
        build_set(namespaces, NAMESPACE_NAME_LABEL, build_str(s->q->pods.ns));
    move_namespace_name(namespaces, CALICO_LABEL "name", namespaces);
    move_namespace_name(labels, CALICO_LABEL "namespace", namespaces);
    r.pods = pods;
    r.namespaces = build_object("matchLabels", namespaces, nullptr);
    add(s, r);
    json_free(pods);
    free(primary);
}

static void read_calico_rules(struct search *s, const char *rules)
{
    static const char *const ends[] = {"source", "destination"};
    const cJSON *rule;

    cJSON_ArrayForEach(rule, json_at(s->policy, "spec", rules, nullptr))
    {
        for (size_t i = 0; i < 2 && strcmp(json_text(rule, "action"), "Log") != 0; i++) {
            const cJSON *end = json_get(rule, ends[i]);

            if (strstr(json_text(end, "namespaceSelector"), "global()") != nullptr)
                continue; /* hosts and networks */
            read_calico_selector(s, rules, end, "selector");
            read_calico_selector(s, rules, end, "notSelector");
        }
    }
}

static void read_calico(struct search *s)
{
    read_calico_selector(s, "", json_get(s->policy, "spec"), "selector");
    read_calico_rules(s, "ingress");
    read_calico_rules(s, "egress");
}

/* ---- all kinds ---- */

/*
 * Calico stores its policies under crd.projectcalico.org. Its own API server lists them only with
 * permissions for each tier, so `otherwise` serves for files, and for clusters that store them so.
 */
/* clang-format off */
static const struct plugin_kind {
    void (*read)(struct search *s);
    struct resource resource, otherwise;
} kinds[] = {
    {read_cilium, {"cilium.io",                "v2",       "ciliumclusterwidenetworkpolicies", "CiliumClusterwideNetworkPolicy", true},  {}},
    {read_admin,  {"policy.networking.k8s.io", "v1alpha1", "adminnetworkpolicies",             "AdminNetworkPolicy",             true},  {}},
    {read_admin,  {"policy.networking.k8s.io", "v1alpha1", "baselineadminnetworkpolicies",     "BaselineAdminNetworkPolicy",     true},  {}},
    {read_admin,  {"policy.networking.k8s.io", "v1alpha2", "clusternetworkpolicies",           "ClusterNetworkPolicy",           true},  {}},
    {read_calico, {"crd.projectcalico.org",    "v1",       "networkpolicies",                  "NetworkPolicy",                  false},
                  {"projectcalico.org",        "v3",       "networkpolicies",                  "NetworkPolicy",                  false}},
    {read_calico, {"crd.projectcalico.org",    "v1",       "globalnetworkpolicies",            "GlobalNetworkPolicy",            true},
                  {"projectcalico.org",        "v3",       "globalnetworkpolicies",            "GlobalNetworkPolicy",            true}},
};
/* clang-format on */
static constexpr size_t KIND_COUNT = sizeof kinds / sizeof *kinds;

bool is_plugin_policy(const struct resource *kind)
{
    for (size_t i = 0; i < KIND_COUNT; i++) {
        if (kind == &kinds[i].resource || kind == &kinds[i].otherwise)
            return true;
    }
    return false;
}

void plugin_policies_read_kinds(bool (*read)(void *self, const struct resource *kind), void *self)
{
    for (const struct plugin_kind *kind = kinds; kind < kinds + KIND_COUNT; kind++) {
        if (!read(self, &kind->resource) && kind->otherwise.plural != nullptr)
            (void)read(self, &kind->otherwise);
    }
}

/* A policy that names the primary shows that its author knows of it, so nothing stops then. */
static void report(const struct search *s, const struct selection *missed, struct losses *found)
{
    const struct policy_pods *pods = &s->q->pods;
    const char *name = object_name(missed->policy);
    const bool is_local = !s->kind->cluster_scoped, excludes = missed->fit != FIT_MISSES_PRIMARY;
    bool stops = missed->is_proven;

    for (const struct selection *other = s->items; other < s->items + s->count; other++) {
        if ((FIT_BIT(other->fit) & FITS_THAT_NAME_PRIMARY) == 0)
            continue;
        if (strcmp(other->rules, missed->rules) == 0 &&
            (other->policy == missed->policy ||
             policy_is_named_after(object_name(other->policy), name, PRIMARY_SUFFIX)))
            return;
        stops = false;
    }
    losses_report(
        found,
        &(struct loss_report){.effect = stops ? LOSS_STOPS : LOSS_ALERTS,
                              .reason = POLICY_REASON,
                              .rule = "CM724",
                              .object = loss_object_of(missed->policy),
                              .edit = excludes ? "exclude both values" : "select both values"},
        "%s%s %s%s%s %s %s=%s but not %s" PRIMARY_SUFFIX ", so %s %s the primary",
        is_local ? "Calico's " : "", s->kind->kind, name, is_local ? "." : "",
        is_local ? pods->ns : "", excludes ? "excludes" : "selects", pods->key, pods->value,
        pods->value, excludes ? "that exception" : *missed->rules ? "its rule" : "it",
        missed->is_proven ? "misses" : "may miss");
}

static bool is_canary_only(const cJSON *policy)
{
    return strcmp(json_text(object_annotations(policy), CANARY_ONLY_ANNOTATION), "true") == 0;
}

void plugin_policies_find_losses(const struct policy_request *q, plugin_lister *list, void *self,
                                 struct losses *found)
{
    for (const struct plugin_kind *kind = kinds; kind < kinds + KIND_COUNT; kind++) {
        const char *ns = kind->resource.cluster_scoped ? nullptr : q->pods.ns;
        struct search s = {.q = q, .kind = &kind->resource};
        cJSON *policies = list(self, &kind->resource, ns);

        if (policies == nullptr && kind->otherwise.plural != nullptr)
            policies = list(self, &kind->otherwise, ns);
        cJSON_ArrayForEach(s.policy, policies)
        {
            s.subject_is_near = false;
            if (!is_canary_only(s.policy))
                kind->read(&s);
        }
        for (size_t i = 0; i < s.count; i++) {
            if ((FIT_BIT(s.items[i].fit) & FITS_THAT_NAME_PRIMARY) == 0)
                report(&s, &s.items[i], found);
        }
        free(s.items);
        json_free(policies);
    }
}
