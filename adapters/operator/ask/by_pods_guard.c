/*
 * Weight by pods: gives the side that is left with the users its pods, while a tick is busy. A tick
 * may wait a minute for a webhook, and meanwhile the target may be pushed or lose all of its pods.
 *
 * The guard is a second task with a single write, which the tick cancels when it ends. The
 * resourceVersion keeps it from overwriting the tick's writes.
 */
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/by_pods.h"

struct replicas_guard {
    struct controller *op;
    char *ns, *name;
    cJSON *patch;
};

static revision_t template_of(const cJSON *target)
{
    char *text = json_print_sorted(json_at(target, "spec", "template", NULL));
    revision_t hash = text ? text_revision(text) : 0;

    free(text);
    return hash;
}

static void guard_free(struct replicas_guard *g)
{
    json_free(g->patch);
    free(g->ns);
    free(g->name);
    free(g);
}

/* If this fails, the TICK_REACT after the busy tick does it. */
static void run_guard(void *arg)
{
    struct replicas_guard *g = arg;
    struct controller *o = g->op;
    struct kube_error unused;

    if (!task_is_cancelled(o->o.tasks))
        (void)kube_patch(o->o.kube, &RESOURCE_DEPLOYMENT, g->ns, g->name, NULL, KUBE_PATCH_MERGE,
                         g->patch, NULL, &unused);
    guard_free(g);
    o->ask->guards--;
    cond_notify(o->o.tasks, &o->wake);
}

static void grow_side(struct op_tick *t, const cJSON *side, int64_t pods)
{
    const cJSON *metadata = json_get(side, "metadata");
    const int64_t has = json_int(json_get(side, "spec"), "replicas", 1);
    struct replicas_guard *g = has > 0 && has < pods ? malloc(sizeof(*g)) : NULL;
    cJSON *version;

    if (g == NULL)
        return;
    version = build_copy(json_get(metadata, "resourceVersion"));
    *g = (struct replicas_guard){
        t->op, build_dup(t->job->ns), build_dup(json_text(metadata, "name")),
        build_object("metadata", build_object("resourceVersion", version, NULL), "spec",
                     build_object("replicas", build_int(pods), NULL), NULL)};
    task_cancel(t->op->o.tasks, t->ask->replicas_guard);
    t->ask->replicas_guard = task_spawn(t->op->o.tasks, run_guard, g);
    if (t->ask->replicas_guard != 0)
        t->op->ask->guards++;
    else
        guard_free(g);
}

/* The caller frees it. NULL = the cache does not have it. */
static cJSON *cached_side(struct op_tick *t, const char *suffix)
{
    char *name = build_join(t->spec->target_name, suffix);
    cJSON *side = NULL;

    (void)cluster_peek(t, &RESOURCE_DEPLOYMENT, t->job->ns, name, &side, NULL);
    free(name);
    return side;
}

void replicas_guard_wake(struct job *j)
{
    struct op_tick *t = j->ask->guards_replicas;
    cJSON *primary, *target;

    if (t == NULL || tick_is_orphan(t))
        return;
    primary = cached_side(t, "-primary");
    target = cached_side(t, "");
    if (primary && target) {
        const struct split split = split_of_primary(t->canary, primary);

        if (split.weight == WEIGHT_TOTAL)
            grow_side(t, target, split.total);
        else if (split.weight > 0 && j->rollout->stored.phase != PHASE_PROMOTING &&
                 (side_available(t, target) == 0 ||
                  template_of(target) != t->ask->guarded_template))
            grow_side(t, primary, split.total);
    }
    json_free(primary);
    json_free(target);
}

void replicas_guard_begin(struct op_tick *t, const struct split *split)
{
    cJSON *target;

    if (!split->noted || split->mode == SPLIT_AUTOSCALED || t->op->o.dry_run ||
        t->job->ask->guards_replicas != NULL || (target = cached_side(t, "")) == NULL)
        return;
    t->ask->guarded_template = template_of(target);
    t->job->ask->guards_replicas = t;
    json_free(target);
}

void replicas_guard_end(struct op_tick *t)
{
    if (t->job->ask->guards_replicas != t)
        return;
    task_cancel(t->op->o.tasks, t->ask->replicas_guard);
    t->job->ask->guards_replicas = NULL;
}
