/*
 * testbed/story/in_place.h — a Deployment that is released in place, as the cluster has it. Its
 * canary is the ReplicaSet of a template that is not promoted. All its other pods are the primary.
 */
#ifndef COALMINE_STORY_IN_PLACE_H
#define COALMINE_STORY_IN_PLACE_H

#include "adapters/manifest/in_place.h"
#include "testbed/story/users.h"

enum { OWNED_SETS_MAX = 32 };

/* All is borrowed until the next write. Each of the objects may be missing. */
struct owned_sets {
    const cJSON *deployment, *newest, *canary;
    const char *stable_hash; /* "" = the Deployment is not held */
    int64_t replicas;        /* of the Deployment */
    int64_t wanted[SIDES];   /* by its ReplicaSets */
    const cJSON *all[OWNED_SETS_MAX];
    size_t count;
};
struct owned_sets owned_sets_of(const struct simkube *k, const char *target);
struct story_users owned_sets_users(const struct simkube *k, const struct owned_sets *o);
/* The one whose hash is a part of this query or pod name, or NULL. */
const cJSON *owned_set_named_in(const struct owned_sets *o, const char *text);
/* The stable ReplicaSet of the Deployment, or NULL. */
const cJSON *owned_stable_set(const struct simkube *k, const char *target);

const char *owned_set_hash(const cJSON *set);
int64_t owned_set_size(const cJSON *set);
/* Its ready pods, without those that it has been told to stop. */
int64_t owned_set_serving(const struct simkube *k, const cJSON *set);

bool story_is_in_place(const struct simkube *k, const cJSON *canary);
/* What `kubectl rollout status` makes of a Deployment: waiting, done or failed. Or it is paused. */
const char *story_rollout_status(const cJSON *deployment);

#endif
