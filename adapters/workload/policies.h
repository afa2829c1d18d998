/*
 * adapters/workload/policies.h — what applied to a target must apply to its primary.
 *
 * The primary's pods have another value of one label, so a policy that selects the target misses
 * them. policies_plan() plans copies for the primary, and names what cannot be copied. It does no
 * I/O, and serves the operator, `render` and `check`.
 */
#ifndef COALMINE_WORKLOAD_POLICIES_H
#define COALMINE_WORKLOAD_POLICIES_H

#include "adapters/base/losses.h"
#include "adapters/base/object_plan.h"
#include "adapters/manifest/canary.h"
#include "adapters/workload/policy_selectors.h"

#define POLICY_REASON "PolicyMissesPrimary"
#define SCALER_REASON "AutoscalerMissesPrimary"

/* The pods of one Canary. */
struct policy_pods {
    const char *ns, *key, *value; /* the primary's pods have key=value-primary */
    const cJSON *labels[2];       /* of the target's pods, and of the primary's; one may be NULL */
    const cJSON *selector;        /* the labels by which the primary selects its pods */
    const cJSON *target_selector; /* likewise for the target */
};

/* Where the rule reads. */
struct policy_world {
    void *self;
    /*
     * Add the objects that have this key (policy_keys) to `found`, as NAME.NAMESPACE. It may add
     * others of the kind too, and adds nothing if the kind cannot be read.
     */
    void (*find)(void *self, const struct resource *r, const char *ns, const char *label,
                 const char *value, cJSON *found);
    /*
     * May some primary in `ns` ("" = any) have label=value-primary? Append those that are known to
     * `found`, each as {namespace, target, primary}. One of the two workloads may be missing.
     */
    bool (*has_primary)(void *self, const char *ns, const char *label, const char *value,
                        cJSON *found);
    /* The labels of the Canary's namespace, borrowed; NULL if unknown. The function may be NULL. */
    const cJSON *(*namespace_labels)(void *self);
};

struct policy_request {
    struct policy_pods pods;
    const struct policy_world *world;
    /*
     * A new primary gets all copies. Another one has served without its policies, whose rules may
     * lack today's callers. Copies that exist continue in any case.
     */
    bool is_new;
    unsigned
        waiting_kinds;  /* a bit for each of policy_kinds whose access policies get no first copy */
    /* Likewise for the policies that an installed primary gets only after their next edit. */
    unsigned held_kinds;
    /* The primary's pods have the labels of the last plan, so no promotion has left a policy. */
    bool primary_is_unchanged;
    const char *target; /* its name */
    const char *apex;            /* the Canary's Service; NULL for a worker */
    const char *service;         /* that the routes bypass, for its DestinationRule; or NULL */
    const cJSON *traffic_policy; /* the Canary's own, which replaces that rule's; or NULL */
    int64_t replicas;            /* of the primary, or of the target before that exists */
    const cJSON *owners;         /* of the copies, or NULL */
    bool mesh_is_separate;       /* Istio's objects are in another cluster, and get no owners */
    const char *const *include_prefixes; /* see struct workload_options */
};

/*
 * Fill in what the Canary and its workloads say; one of those may be NULL. The caller adds the
 * world, and the label by which the pods differ.
 */
void policy_request_init(struct policy_request *q, const struct canary *canary, const cJSON *target,
                         const cJSON *primary);
/* Read the labels and selectors of two workloads, one of which may be NULL. */
struct policy_pods policy_pods_of(const char *ns, const cJSON *target, const cJSON *primary);
/* Set that label, and the selector, from a primary. Returns false if it has no such label. */
bool policy_pods_of_primary(struct policy_pods *pods, struct arena *arena, const cJSON *target,
                            const cJSON *primary);
/* Do this provider's routes bypass a Service for which Istio may have a DestinationRule? */
bool policy_provider_needs_rules(const char *provider);

struct policy_plan {
    struct object_plan peers;  /* lets the primary through where a rule names the target */
    struct object_plan access; /* the primary's own access policies; they add up */
    struct object_plan others; /* no request is refused without these */
    struct object_plan deletions;
    struct losses losses;
    cJSON *missed;            /* the same, each as {kind, namespace, name, what, edit} */
    cJSON *waiting;           /* KIND/HASH of each access policy that waits for its first copy */
    cJSON *held;              /* likewise for held_kinds */
    cJSON *behind;            /* the copies of other Canaries whose peers still lack this primary */
    bool depends_on_replicas; /* a budget gets its copy when the primary has more pods */
};

void policies_plan(const struct policy_request *q, struct policy_plan *ret_plan);
void policy_plan_release(struct policy_plan *plan);
/* Find the first entry of plan->missed about this policy, or return NULL. */
const cJSON *policy_plan_miss(const struct policy_plan *plan, const cJSON *policy);

/* ---- unnamed_scaler.c ---- */

/* Does the Canary have a Deployment and a primary, and say nothing about the number of pods? */
bool canary_may_adopt_scaler(const cJSON *canary);
/* Does the HPA scale this Deployment? */
bool hpa_scales(const cJSON *hpa, const char *deployment);
/*
 * Choose the HPA that a Canary without autoscalerRef adopts. `hpas` holds those of the target and
 * of its primary, which has `primary_pods` pods (0 if it is new). Returns its name, or NULL. If the
 * primary then lacks an autoscaler, adds the reason to `losses`.
 */
const char *unnamed_scaler_choose(const cJSON *hpas, const char *target, int64_t primary_pods,
                                  struct losses *losses);
/*
 * Add the HPA that KEDA will make for each of the user's `scaled_objects` that scales the primary.
 * KEDA cannot make it before the primary exists.
 */
void unnamed_scaler_expect_keda(cJSON *hpas, const cJSON *scaled_objects, const char *target);
/* Copy a Canary, and give it this HPA as its autoscalerRef. */
cJSON *canary_with_scaler(const cJSON *canary, const char *hpa);

#endif
