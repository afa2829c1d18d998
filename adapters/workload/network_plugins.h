/*
 * adapters/workload/network_plugins.h — the network policies that get no copy for a primary:
 * Calico's, Cilium's cluster-wide ones, and the admin policies of Kubernetes.
 *
 * They belong to the cluster's administrators, or apply in an order that a copy would change. So
 * one that would miss the primary stops a new Canary.
 */
#ifndef COALMINE_WORKLOAD_NETWORK_PLUGINS_H
#define COALMINE_WORKLOAD_NETWORK_PLUGINS_H

#include "adapters/workload/policies.h"

/*
 * List the objects of a kind in `ns`, which is NULL for a cluster-wide kind. Returns NULL if the
 * kind does not exist. The caller frees the list.
 */
typedef cJSON *plugin_lister(void *self, const struct resource *kind, const char *ns);

/* Add a loss for each selector of those policies that treats the target and its primary apart. */
void plugin_policies_find_losses(const struct policy_request *q, plugin_lister *list, void *self,
                                 struct losses *found);
/* Call `read` for each kind that this search lists. It returns false if the kind does not exist. */
void plugin_policies_read_kinds(bool (*read)(void *self, const struct resource *kind), void *self);
bool is_plugin_policy(const struct resource *kind);

#endif
