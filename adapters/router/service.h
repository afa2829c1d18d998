/*
 * adapters/router/service.h — the three core Services of a Deployment or DaemonSet target:
 * `<apex>`,
 * `<apex>-primary` and `<apex>-canary`.
 *
 * Builders as in router.h. The request's options say how pods are selected (selector_label,
 * selector_value). For a target of kind Service all of them do nothing.
 * Source: Flagger 1.44, pkg/router/kubernetes_default.go.
 */
#ifndef COALMINE_ROUTER_SERVICE_H
#define COALMINE_ROUTER_SERVICE_H

#include "adapters/router/router.h"

/*
 * The selector of a target's pods, or of its primary's, whose `label` has another value. `all`: the
 * labels of the target's own selector, or NULL for that label alone. The caller's.
 */
cJSON *service_selector(const cJSON *all, const char *label, const char *value, bool to_primary);

/* Do the primary and canary Services get this annotation from the user's Service by themselves? */
bool service_annotation_is_copied(const char *name);

/* Does this init container go on running beside the others? Then Services lead to its ports too. */
bool container_is_sidecar(const cJSON *init_container);

/*
 * Ports that portDiscovery finds in a pod spec beside the main one, in the order of the containers:
 * [{name, port, protocol}, …]; NULL when the Canary does not ask for them. The caller's.
 */
cJSON *service_discover_ports(const struct router_request *q, const cJSON *pod_spec);

/* Services `<apex>-canary`, then `<apex>-primary`. `ports` as above, or NULL; with options.pods,
 * the primary's come from its own pods. Returns the result's code. */
int service_initialize(const struct router_request *q, const cJSON *ports,
                       struct object_plan *ret_plan);
/* Service `<apex>`, pointing at the primary. */
int service_reconcile(const struct router_request *q, const cJSON *ports,
                      struct object_plan *ret_plan);
/* Give an apex Service that is not the Canary's own back to the target's pods
 * (revertOnDeletion). */
int service_finalize(const struct router_request *q, const cJSON *ports,
                     struct object_plan *ret_plan);

/* For a Service whose target is gone: a copy as it was before the Canary, the caller's. */
cJSON *service_as_found(const cJSON *live, bool keeps_spec);
bool service_has_found_selector(const cJSON *live);
/* Is the Service free of the operator's marks, and of a Canary as its owner? */
bool service_is_unmarked(const cJSON *live);

/*
 * For router_options.apex_metadata: spec.service.apex as Flagger has it in memory after the apex
 * Service was reconciled, {labels, annotations}. NULL when nothing leaks (default profile, or no
 * spec.service.apex). The caller's.
 */
cJSON *service_apex_metadata(const struct router_request *q);

#endif
