/*
 * adapters/router/balancing.h — settings that starve or flood the new pods behind a shared Service.
 *
 * In in-place mode and with replica-based steps, the new version gets its share only if requests
 * are spread over all pods of the Service. `check`, `init` and `prove` all ask here.
 */
#ifndef COALMINE_ROUTER_BALANCING_H
#define COALMINE_ROUTER_BALANCING_H

#include "adapters/manifest/containers.h"
#include "adapters/manifest/objects.h"

enum skew_kind {
    SKEW_SUBSET,      /* a route uses a subset that has only one version */
    SKEW_NEARBY,      /* the Service prefers the pods of a zone or node */
    SKEW_FAILOVER,    /* outlier detection turns Istio's zone preference on */
    SKEW_DISTRIBUTE,  /* Istio gives each zone a fixed share */
    SKEW_ZONE_AWARE,  /* Istio's zoneAwareLbSetting prefers the caller's zone */
    SKEW_NAMESPACE,   /* the Namespace makes Istio prefer nearby pods */
    SKEW_SOURCE_HASH, /* the source address chooses the pod, in Istio or in kube-proxy */
    SKEW_EJECTION     /* Istio may eject a failing pod, which goes on answering probes */
};
#define SKEW_BIT(kind) (1U << (kind))
#define SKEWS_OF_ZONES                                                                             \
    (SKEW_BIT(SKEW_NEARBY) | SKEW_BIT(SKEW_FAILOVER) | SKEW_BIT(SKEW_DISTRIBUTE) |                 \
     SKEW_BIT(SKEW_ZONE_AWARE) | SKEW_BIT(SKEW_NAMESPACE))
/* With these, the number of new pods does not decide their share. */
#define SKEWS_OF_SHARE (SKEWS_OF_ZONES | SKEW_BIT(SKEW_SUBSET) | SKEW_BIT(SKEW_SOURCE_HASH))

struct skew {
    enum skew_kind kind;
    const struct member *setting;
    const char *path;   /* of the map that has the setting, such as ".spec.trafficPolicy" */
    const char *subset; /* the name, with SKEW_SUBSET */
    const void *origin; /* of its DestinationRule or Namespace; NULL for the Service */
    struct skew *next;
};

/*
 * A search for settings that skew the load balancing of one Service. Fill in the public fields, add
 * the objects around the Service, and then ask for the skews.
 */
struct balancing {
    struct arena *arena;
    const char *ns, *name;                   /* of the Service; an unknown namespace is "" */
    const struct node *service, *deployment; /* whole objects; NULL = not given */
    const char *renamed_label;               /* that has another value on the primary; or NULL */
    /* private */
    struct balancing_rule *rules;
    struct balancing_subset *subsets;
    struct skew *skews;
};

/*
 * Add a DestinationRule, VirtualService or Namespace to the search. `ns` is the object's namespace,
 * or "". Returns false for other kinds, and for a DestinationRule or Namespace that does not apply
 * to the Service.
 */
bool balancing_add(struct balancing *b, const struct node *root, const char *ns,
                   const void *origin);
/* The annotation with which a Namespace prefers nearby pods; NULL for any other object. */
const struct member *balancing_namespace_setting(const struct node *root);
/*
 * Add the DestinationRules, VirtualServices and Namespaces in `all` to the search. Of several with
 * one kind and name, take the one whose file is nearest to that of `from`, which may be NULL.
 */
void balancing_add_all(struct balancing *b, const struct objects *all, const struct object *from);
/*
 * balancing_skews() lists the settings that spread requests unevenly, each once per skew_kind that
 * it causes. balancing_skew_bits() returns just those kinds, as a mask of SKEW_BIT(). Call only one
 * of the two, and only once.
 */
const struct skew *balancing_skews(struct balancing *b);
unsigned balancing_skew_bits(struct balancing *b);

/*
 * Return the Deployment's next readiness or liveness probe that uses HTTP or gRPC, or NULL after
 * the last one. Native sidecars and those of a mesh are skipped.
 */
const struct node *balancing_next_probe(const struct node *deployment, struct probe_walk *w);

#endif
