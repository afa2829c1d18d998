/*
 * adapters/workload/policy_fit.h — which side of a Canary a policy selects, and its copies for the
 * primary. Private to adapters/workload.
 */
#ifndef COALMINE_WORKLOAD_POLICY_FIT_H
#define COALMINE_WORKLOAD_POLICY_FIT_H

#include "adapters/workload/policies.h"

/* ---- policy_fit.c ---- */

/* How one place of a policy treats the two sides. */
enum place_fit {
    FIT_NEITHER,
    FIT_MISSES_PRIMARY,
    FIT_BOTH,              /* by labels that they share */
    FIT_NAMES_BOTH,        /* the user has thought of the primary */
    FIT_NAMES_PRIMARY,     /* likewise */
    FIT_SPARES_PRIMARY,    /* likewise, with NotIn */
    FIT_SPARES_ONLY_TARGET /* NotIn names the target alone, so the primary is selected */
};
enum place_fit place_fit_of(const struct policy_place *at, const struct policy_pods *pods);
bool fit_selects_primary(enum place_fit fit);
/* Does the selector ask for the primary's value? Another term may still rule the primary out. */
bool place_mentions_primary(const struct policy_place *at, const struct policy_pods *pods);
/*
 * Choose the versions by which `source` is judged. An edited policy may have followed a label to
 * the new version, and must stay on the primary. One that was never edited may be meant for the new
 * version alone, so only the primary's labels count.
 */
struct policy_pods policy_pods_for(const cJSON *source, const struct policy_pods *pods);

enum namespace_fit {
    NAMESPACE_OTHER,
    NAMESPACE_MAYBE, /* any namespace is meant, or the labels of the Canary's are unknown */
    NAMESPACE_MEANT
};
/* Does `at` mean the Canary's namespace? This may ask the world for that namespace's labels. */
enum namespace_fit place_namespace_fit(const struct policy_place *at,
                                       const struct policy_request *q);

/* The fits of a whole policy, with one bit for each enum place_fit. */
struct policy_fit {
    unsigned subject;
    unsigned ingress, egress; /* of its peers */
    bool mentions_primary;    /* in a subject that misses it all the same */
};
#define FIT_BIT(fit) (1U << (fit))
#define FITS_THAT_NAME_PRIMARY                                                                     \
    (FIT_BIT(FIT_NAMES_BOTH) | FIT_BIT(FIT_NAMES_PRIMARY) | FIT_BIT(FIT_SPARES_PRIMARY))
struct policy_fit policy_fit_of(const struct policy_kind *kind, const cJSON *policy,
                                const struct policy_pods *pods);
/*
 * Does a subject of the policy, or else one of its peers, select a later version of the target than
 * the primary's? Deploy tools apply policies before workloads, so if `may_be_undeployed`, that may
 * be any version.
 */
bool policy_selects_later_version(const struct policy_kind *kind, const cJSON *policy,
                                  const struct policy_pods *pods, bool as_peer,
                                  bool may_be_undeployed);
/*
 * Does `other` do for the primary what the peer `missed` does for the target? A rule that names the
 * primary counts whatever its ports are, because the user has chosen them.
 */
bool policy_covers_peer(const cJSON *other, const struct policy_place *missed,
                        const struct policy_request *q);

/* ---- policy_copy.c ---- */

/* Build a policy of the same kind, in the Canary's namespace, without a name or a spec. */
cJSON *policy_copy_begin(const struct policy_kind *kind, const cJSON *source,
                         const struct policy_request *q);
/*
 * Build the policy's copy, which selects all of the primary's pods. A peer that has a primary gets
 * further entries for it, because its requests come from there.
 */
cJSON *policy_copy_for_primary(const struct policy_kind *kind, const cJSON *source,
                               const struct policy_request *q);
/* Build the copy of a policy for q->apex, which names the Services of both sides instead. */
cJSON *policy_copy_for_services(const struct policy_kind *kind, const cJSON *source,
                                const struct policy_request *q);
/*
 * Add the rule of `missed` to a policy from policy_copy_begin(), with the primary as its only peer.
 * That policy gets the same subject, so it isolates no further pods.
 */
void policy_copy_add_peer(cJSON *copy, const struct policy_place *missed,
                          const struct policy_pods *pods);
/* Copy `live`, with the spec, owners and metadata of `wanted`. What others have added stays. */
cJSON *policy_copy_update(const cJSON *live, const cJSON *wanted);

#endif
