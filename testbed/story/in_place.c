#include "testbed/story/in_place.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quantity.h"
#include "engine/least.h"
#include "testbed/story/stage.h"

const char *owned_set_hash(const cJSON *set)
{
    return json_text(json_at(set, "metadata", "labels", NULL), "pod-template-hash");
}

int64_t owned_set_size(const cJSON *set)
{
    return json_int(json_get(set, "spec"), "replicas", 0);
}

static size_t ready_pods_of(const struct simkube *k, const cJSON *workload)
{
    const cJSON *labels = json_at(workload, "spec", "selector", "matchLabels", NULL);

    return labels ? story_ready_pods(k, labels) : 0;
}

int64_t owned_set_serving(const struct simkube *k, const cJSON *set)
{
    int64_t size = owned_set_size(set);

    return size > 0 ? least(size, (int64_t)ready_pods_of(k, set)) : 0;
}

static const char *stable_hash_of(const cJSON *deployment)
{
    const char *mark =
        json_text(json_at(deployment, "metadata", "annotations", NULL), STABLE_ANNOTATION);

    return strcmp(mark, "off") == 0 ? "" : mark;
}

const cJSON *owned_stable_set(const struct simkube *k, const char *target)
{
    const char *hash = stable_hash_of(story_get(k, "apps", "deployments", target));
    char name[400];

    (void)snprintf(name, sizeof name, "%s-%s", target, hash);
    return *hash ? story_get(k, "apps", "replicasets", name) : NULL;
}

static const char *chart_of(const cJSON *workload)
{
    return json_text(json_at(workload, "spec", "template", "metadata", "labels", NULL),
                     "helm.sh/chart");
}

static bool has_same_stamps(const cJSON *a, const cJSON *b)
{
    a = json_at(a, "spec", "template", "metadata", "annotations", NULL);
    b = json_at(b, "spec", "template", "metadata", "annotations", NULL);
    return json_count(a) + json_count(b) == 0 || json_equal(a, b);
}

/* A life knows a template by the versions of its image and its chart, and by its annotations. */
static bool add_set(void *ctx, const cJSON *set)
{
    struct owned_sets *o = ctx;
    const cJSON *owner = cJSON_GetArrayItem(json_at(set, "metadata", "ownerReferences", NULL), 0);

    if (!json_equal(json_get(owner, "uid"), json_at(o->deployment, "metadata", "uid", NULL)))
        return true;
    o->all[o->count++] = set;
    o->wanted[SIDE_PRIMARY] += owned_set_size(set);
    if (strcmp(stage_version_of(set), stage_version_of(o->deployment)) == 0 &&
        strcmp(chart_of(set), chart_of(o->deployment)) == 0 &&
        has_same_stamps(set, o->deployment) &&
        quantities_equal(json_at(set, "spec", "template", "spec", NULL),
                         json_at(o->deployment, "spec", "template", "spec", NULL)))
        o->newest = set;
    return o->count < OWNED_SETS_MAX;
}

struct owned_sets owned_sets_of(const struct simkube *k, const char *target)
{
    struct owned_sets o = {.deployment = story_get(k, "apps", "deployments", target)};

    o.stable_hash = stable_hash_of(o.deployment);
    o.replicas = owned_set_size(o.deployment);
    if (o.deployment)
        simkube_each(k, "apps", "replicasets", NULL, add_set, &o);
    if (*o.stable_hash ? strcmp(o.stable_hash, owned_set_hash(o.newest)) != 0
                       : o.wanted[SIDE_PRIMARY] > owned_set_size(o.newest))
        o.canary = o.newest;
    o.wanted[SIDE_CANARY] = owned_set_size(o.canary);
    o.wanted[SIDE_PRIMARY] -= o.wanted[SIDE_CANARY];
    return o;
}

struct story_users owned_sets_users(const struct simkube *k, const struct owned_sets *o)
{
    struct story_users u = {.known = o->replicas > 0, .fixed = true, .work = true};

    u.ready[SIDE_CANARY] = ready_pods_of(k, o->canary);
    u.ready[SIDE_PRIMARY] = ready_pods_of(k, o->deployment) - u.ready[SIDE_CANARY];
    users_spread(&u, u.ready);
    return u;
}

const cJSON *owned_set_named_in(const struct owned_sets *o, const char *text)
{
    for (size_t i = 0; i < o->count; i++) {
        if (strstr(text, owned_set_hash(o->all[i])))
            return o->all[i];
    }
    return NULL;
}

/* A changed annotation does not change how a running Canary releases. */
bool story_is_in_place(const struct simkube *k, const cJSON *canary)
{
    char copy[300];

    if (!canary_asks_in_place(canary))
        return condition_find(json_get(canary, "status"), "InPlace") != NULL;
    (void)snprintf(copy, sizeof copy, "%s-primary", stage_target(canary));
    return story_get(k, "apps", "deployments", copy) == NULL;
}

const char *story_rollout_status(const cJSON *deployment)
{
    const cJSON *status = json_get(deployment, "status");
    const char *reason = json_text(condition_find(status, "Progressing"), "reason");
    int64_t updated = json_int(status, "updatedReplicas", 0);

    if (json_bool(json_get(deployment, "spec"), "paused", false))
        return "paused";
    if (json_int(status, "observedGeneration", 0) <
        json_int(json_get(deployment, "metadata"), "generation", 0))
        return "waiting";
    if (strcmp(reason, "ProgressDeadlineExceeded") == 0)
        return "failed";
    if (updated < owned_set_size(deployment) || json_int(status, "replicas", 0) > updated)
        return "waiting";
    return json_int(status, "availableReplicas", 0) < updated ? "waiting" : "done";
}
