/* tools/client/check_cluster.h — feed a check with the objects of a cluster. */
#ifndef COALMINE_CLIENT_CHECK_CLUSTER_H
#define COALMINE_CLIENT_CHECK_CLUSTER_H

#include "adapters/base/resource.h"
#include "tools/args/args.h"
#include "tools/check/check.h"

/*
 * Read the Canaries and what they may refer to from the cluster of --kubeconfig, --context and
 * --namespace. Prints what went wrong to stderr and returns false.
 */
bool check_cluster(struct check *c, const struct args *args);
/* Routes and other kinds around an application, with NULL at the end. A cluster may lack any. */
extern const struct resource *const kinds_of_neighbours[];
/* Kinds that may miss the primary. A cluster may lack any of them. The last has no plural. */
extern const struct resource kinds_that_select_pods[];

struct cluster_reader;
/* Read the common policies that attach to routes or Services, if the user may see them. */
void read_attached_policies(struct cluster_reader *reader, const char *ns);
/* Read Calico's and the cluster-wide network policies, if the user may see them. */
void read_plugin_policies(struct cluster_reader *reader, const char *ns);
/* Read the IngressClasses, if the user may see them. */
void read_ingress_classes(struct cluster_reader *reader);
/* Monitors may select the Services of `ns` from any namespace. Reads those that the user may see.
 */
void read_service_monitors(struct cluster_reader *reader, const char *ns);

#endif
