/* adapters/workload/placement.h — the affinities and spread constraints of a pod template. */
#ifndef COALMINE_WORKLOAD_PLACEMENT_H
#define COALMINE_WORKLOAD_PLACEMENT_H

#include "adapters/base/json.h"

/* The namespace of a workload, and the pod labels of the target and of the primary. */
struct placement_sides {
    const char *ns;
    const cJSON *target, *primary;
};

/* Rewrite the placement rules in a copy of the target's pod spec, so that a rule that selected the
 * target's pods selects the primary's. */
void placement_follow_labels(cJSON *pod_spec, const struct placement_sides *sides);
/* Does Kubernetes give this label to pods, with another value for each template? */
bool placement_is_revision_label(const char *key);
/* Find a required anti-affinity that keeps this pod away from the primary's pods. Returns its
 * topologyKey, or NULL. */
const char *placement_avoids_primary(const cJSON *pod_spec, const struct placement_sides *sides);

#endif
