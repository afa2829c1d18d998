/* tools/status/pods.h — the pods of both versions of a rollout. docs/reference/ui.md has the JSON. */
#ifndef COALMINE_STATUS_PODS_H
#define COALMINE_STATUS_PODS_H

#include "adapters/kube/client.h"
#include "tools/status/outlook.h"

/*
 * Read the workloads and pods of the old and the new version with the user's permissions, and
 * describe them as JSON. The member "problem" names what cannot be read. Returns NULL without a
 * cluster or a readable spec, or for a target without pods of its own. Waits for the API server.
 */
cJSON *pods_build(const struct outlook *o, struct kube_client *kube);
/* Put into o->holder a missing target, a refusal of pods, or the first pod that is awaited. */
void pods_name_holder(struct outlook *o, const cJSON *pods);

#endif
