/* tools/client/unseen_pushes.h — the pushes that no operator has seen, for a list of Canaries. */
#ifndef COALMINE_CLIENT_UNSEEN_PUSHES_H
#define COALMINE_CLIENT_UNSEEN_PUSHES_H

#include "adapters/kube/cache.h"
#include "adapters/kube/client.h"

/*
 * Find the deploys that no operator has seen, as {"NAMESPACE": {"CANARY": "IMAGES"}}. The caller
 * frees the result. This lists the Deployments in `ns` (NULL = all) once, so it finds nothing for
 * other targets, or without permission to list Deployments.
 */
cJSON *unseen_pushes_find(struct kube_client *kube, struct kube_cache *canaries, const char *ns);

#endif
