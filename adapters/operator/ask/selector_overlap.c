/* Refuses to install a Canary if one Service would select its pods and those of another Canary. */
#include <errno.h>
#include <string.h>

#include "adapters/operator/ask/perform.h"
#include "engine/hash.h"

/* Read how another Canary's pods are selected. Returns false if that cannot be read. */
static bool read_neighbour(struct op_tick *t, const struct job *other,
                           struct workload_metadata *ret_metadata)
{
    cJSON *canary = kube_cache_read(t->op->cluster.canaries->cache, other->ns, other->name);
    struct arena *arena = arena_new(0);
    struct object_plan unused;
    struct canary said;
    struct requests r;
    int code = -ENOENT;

    if (canary != NULL && arena != NULL && tick_read_other(t, arena, canary, &said)) {
        requests_init(t, &r);
        r.workload.canary = &said;
        r.workload.object = canary;
        code = workload_metadata(&r.workload, ret_metadata, &unused);
        plan_release(&unused);
    }
    arena_free(arena);
    json_free(canary);
    return code == 0;
}

/*
 * Fail `plan` if this new Canary shares a target or Service with another, or if the Services of
 * either would select the other's pods. Each Canary would get the other's traffic.
 */
int refuse_overlap(struct op_tick *t, struct object_plan *plan)
{
    const struct jobs *jobs = &t->op->jobs;
    const struct workload_metadata *own = &t->ask->metadata;
    const struct job *owner = deviates(&t->op->o, WHOLE_SELECTOR) ? shared_target_owner(t) : NULL;
    int code = 0;

    if (owner && owner->ask->targets == t->job->ask->targets)
        return plan_fail(plan, -EEXIST,
                         "%s is released by Canary %s already: a target has one Canary",
                         t->spec->target_name, owner->name);
    if (owner)
        return plan_fail(plan, -EEXIST,
                         "Service %s leads to the pods of Canary %s already: a Service has one "
                         "Canary",
                         t->decoded->objects.apex, owner->name);
    t->job->ask->selects = fnv1a_64_text(fnv1a_64_text(FNV1A_64_INIT, own->label), own->value);
    if (own->has_primary || *own->label == '\0' || !deviates(&t->op->o, WHOLE_SELECTOR))
        return 0;
    for (size_t i = 0; i < jobs->count && code == 0; i++) {
        const struct job *other = jobs->items[i];
        struct workload_metadata theirs = {0};

        if (other == t->job || other->ask->selects != t->job->ask->selects ||
            strcmp(other->ns, t->job->ns) != 0)
            continue;
        if (read_neighbour(t, other, &theirs) && (theirs.has_primary || other->seq < t->job->seq) &&
            workloads_overlap(own, &theirs))
            code = plan_fail(
                plan, -EEXIST,
                "the selector of %s does not tell its pods from those of Canary %s: %s",
                t->spec->target_name, other->name,
                theirs.is_narrow ? "a release of that one makes it select by all its labels"
                                 : "give each a label of its own, as app.kubernetes.io/instance");
        workload_metadata_release(&theirs);
    }
    return code;
}
