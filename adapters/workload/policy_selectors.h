/*
 * adapters/workload/policy_selectors.h — the kinds of policies, and the pods that they select.
 *
 * A policy's *subject* is the pods to which it applies. Its *peers* are the pods that its rules let
 * in or out. Budgets, monitors and DestinationRules count as policies here.
 */
#ifndef COALMINE_WORKLOAD_POLICY_SELECTORS_H
#define COALMINE_WORKLOAD_POLICY_SELECTORS_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "adapters/base/resource.h"
#include "adapters/base/second_owner.h"

#define PRIMARY_SUFFIX "-primary"
#define NAMESPACE_NAME_LABEL "kubernetes.io/metadata.name"
/* "true" on every copy, so that kubectl can select them. */
#define POLICY_COPY_LABEL "coalmine.dev/policy-copy"
/* "true" on a policy that is not meant for the primary. */
#define CANARY_ONLY_ANNOTATION "coalmine.dev/canary-only"

enum policy_role {
    POLICY_ACCESS,  /* allows or refuses requests */
    POLICY_SERVER,  /* the same, but other objects refer to it by name, so a copy would lack them */
    POLICY_BUDGET,  /* a pod must not have two */
    POLICY_SIDECAR, /* likewise */
    POLICY_MONITOR,
    POLICY_HOST /* names a Service instead of pods */
};

struct policy_kind {
    const struct resource *resource;
    enum policy_role role;
    const char *subject;  /* the member of spec that selects the subject */
    const char *provider; /* the chart grants writing with this provider; NULL = always */
};
enum { POLICY_KIND_COUNT = 10 };
extern const struct policy_kind policy_kinds[POLICY_KIND_COUNT];
/* Return NULL if the resource is no policy. */
const struct policy_kind *policy_kind_of(const struct resource *r);
/* The same by an object's apiVersion and kind. Any version of the group fits. */
const struct policy_kind *policy_kind_named(const char *api_version, const char *kind);

const char *policy_namespace(const cJSON *policy);
/* Is this DestinationRule in Istio's root namespace, and exported to all others? */
bool policy_is_mesh_wide(const cJSON *rule);
/* Return the target for which the operator has made this copy, or NULL if it is the user's. */
const char *policy_copied_for(const cJSON *policy);

/* ---- the selectors of a policy ---- */

enum { POLICY_INGRESS = 1, POLICY_EGRESS = 2 };
/* The directions in which the policy applies. Kinds without directions have both. */
unsigned policy_directions(const struct policy_kind *kind, const cJSON *policy);

/* A place in a policy that selects pods. The members from `rules` on are only set for a peer. */
struct policy_place {
    const struct policy_kind *kind;
    const cJSON *policy, *spec; /* Cilium's policies may have several specs */
    cJSON *selector;            /* NULL = all pods */
    const char *rules;          /* the name of the rule's list, such as "ingress" */
    unsigned direction;
    bool denies;
    const cJSON *rule;
    cJSON *peers, *peer; /* NULL in a rule that allows everybody */
};
typedef void policy_visitor(void *ctx, const struct policy_place *at);
/* Visit each subject and each peer. A peer that `visit` appends is visited too. */
void policy_walk(const struct policy_kind *kind, const cJSON *policy, policy_visitor *visit,
                 void *ctx);

/* Build a label selector for the namespaces in which `at` selects pods. The caller frees it. */
cJSON *policy_place_namespaces(const struct policy_place *at);
/* List the terms about namespaces in Cilium's selector as expressions. The caller frees them. */
cJSON *policy_cilium_namespaces(const cJSON *selector);
/* List the names that a selector of namespaces asks for, or "". The caller frees it. */
cJSON *policy_namespace_names(const cJSON *namespaces);
/* List each term of the selector that has values, as {key, value, negated}. The caller frees it. */
cJSON *policy_selector_values(const cJSON *selector);
/*
 * Does the selector match an object with `labels`, if its label `key` has `value`? If `labels` is
 * NULL, the terms about other labels are taken as true.
 */
bool policy_selector_matches(const cJSON *selector, const cJSON *labels, const char *key,
                             const char *value);
/* Let the selector ask for `value` alone, wherever it asks for values of the label `key`. */
void policy_selector_set(cJSON *selector, const char *key, const char *value);
/* Let the selector ask for `labels` instead of its own. Only Cilium's own terms stay. */
void policy_selector_replace(const struct policy_kind *kind, cJSON *selector, const cJSON *labels);
/* Does the selector have a term about another label of pods than `key`? */
bool policy_selector_has_others(const cJSON *selector, const char *key);

/*
 * List the names of the Services to which one of Istio's policies attaches, for a waypoint. Istio
 * looks for them in the policy's namespace. The caller frees the list.
 */
cJSON *policy_services(const struct policy_kind *kind, const cJSON *policy);

/* ---- keys, by which an index finds the policies that may concern a Canary ---- */

#define POLICY_KEY_ALL "*"       /* as a label: every policy of the user's in that namespace */
#define POLICY_KEY_HOST "*host"  /* as a label: a policy or a rule for the Service `value` */
#define POLICY_KEY_SCALES "*hpa" /* as a label: an autoscaler of the Deployment `value` */
#define POLICY_KEY_PODS "*pods"  /* as a label: the workload `value`, and its primary */

/*
 * Build the key of a label in the namespace `ns`, or in any namespace if that is "". A value has
 * the same key with and without "-primary". The caller frees it.
 */
char *policy_key(const char *ns, const char *label, const char *value);
typedef void policy_on_key(void *ctx, const char *ns, const char *label, const char *value);
/*
 * Call `on_key` for each label value that a policy names. A copy also has the label
 * POLICY_COPY_ANNOTATION. `object` may be an autoscaler too, a target or a primary.
 */
void policy_keys(const struct resource *r, const cJSON *object, policy_on_key *on_key, void *ctx);
/* Hash the labels of pods, in any order. Never returns 0. */
uint32_t policy_labels_hash(const cJSON *labels);
/* The length of `value` without a final "-primary". */
size_t policy_plain_length(const char *value);

#endif
