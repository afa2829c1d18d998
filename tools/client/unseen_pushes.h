/* tools/client/unseen_pushes.h — the pushes that no operator has seen, for a list of Canaries. */
#ifndef COALMINE_CLIENT_UNSEEN_PUSHES_H
#define COALMINE_CLIENT_UNSEEN_PUSHES_H

#include "adapters/kube/cache.h"
#include "adapters/kube/client.h"

/*
 * {"NAMESPACE": {"CANARY": "IMAGES"}}; the caller's. It takes one list of the Deployments in `ns`
 * (NULL = all), and so finds nothing for other targets, or without the right to list them.
 */
cJSON *unseen_pushes_find(struct kube_client *kube, struct kube_cache *canaries, const char *ns);

#endif
