/* Finds Canaries that share a target or a Service. Only one of them may use it at a time. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/canary.h"
#include "adapters/operator/ask/perform.h"
#include "engine/hash.h"

void shared_mark(struct job *j, const cJSON *canary)
{
    struct canary_glance said = canary_glance(canary);

    j->ask->targets =
        fnv1a_64_text(fnv1a_64_text(FNV1A_64_INIT, said.target_kind), said.target_name);
    j->ask->serves = fnv1a_64_text(FNV1A_64_INIT, said.service);
}

bool shares_target(const struct job *a, const struct job *b)
{
    return a != b && a->ask->targets == b->ask->targets && strcmp(a->ns, b->ns) == 0;
}

/* Do two Canaries have the same target or Service? A Service can select the pods of only one. */
static bool are_rivals(const struct job *a, const struct job *b)
{
    return shares_target(a, b) ||
           (a != b && a->ask->serves == b->ask->serves && strcmp(a->ns, b->ns) == 0);
}

bool shared_service_has_others(const struct job *j, const char *service)
{
    const struct jobs *jobs = &j->op->jobs;
    uint64_t hash = fnv1a_64_text(FNV1A_64_INIT, service);

    for (size_t i = 0; i < jobs->count; i++) {
        const struct job *other = jobs->items[i];

        if (other != j && other->ask->serves == hash && strcmp(other->ns, j->ns) == 0)
            return true;
    }
    return false;
}

bool shared_target_has_heir(const struct job *j)
{
    const struct jobs *jobs = &j->op->jobs;
    bool found = false;

    for (size_t i = 0; i < jobs->count && !found; i++) {
        cJSON *canary;

        if (!shares_target(jobs->items[i], j))
            continue;
        canary = kube_cache_read(j->op->cluster.canaries->cache, j->ns, jobs->items[i]->name);
        found = canary_is_installed(canary);
        json_free(canary);
    }
    return found;
}

/*
 * Is Canary `a` older than `b`? Names break a tie. Of two new Canaries, the older gets the target.
 */
static bool is_older(const cJSON *a, const cJSON *b)
{
    const cJSON *ours = json_get(a, "metadata"), *theirs = json_get(b, "metadata");
    int order =
        strcmp(json_text(ours, "creationTimestamp"), json_text(theirs, "creationTimestamp"));

    return order ? order < 0 : strcmp(json_text(ours, "name"), json_text(theirs, "name")) < 0;
}

/*
 * Has the Canary been suspended since it was created? Any change of its spec would have raised the
 * generation.
 */
static bool never_ran(const cJSON *canary)
{
    return json_int(json_get(canary, "metadata"), "generation", 0) == 1 &&
           json_bool(json_get(canary, "spec"), "suspend", false);
}

const struct job *shared_target_owner(const struct op_tick *t)
{
    const struct jobs *jobs = &t->op->jobs;

    if (canary_is_installed(t->canary))
        return NULL;
    for (size_t i = 0; i < jobs->count; i++) {
        const struct job *other = jobs->items[i];
        cJSON *canary;
        bool owns;

        if (!are_rivals(other, t->job))
            continue;
        canary = kube_cache_read(t->op->cluster.canaries->cache, other->ns, other->name);
        owns = canary &&
               (canary_is_installed(canary) || (is_older(canary, t->canary) && !never_ran(canary)));
        json_free(canary);
        if (owns)
            return other;
    }
    return NULL;
}
