/*
 * A webhook may take minutes. Meanwhile a second task goes on trading pods, and renews the
 * Deployment's condition, or deploy tools would report a failure at progressDeadlineSeconds.
 * It also ends the wait if the stable ReplicaSet is deleted, or if a push replaces the version.
 *
 * The tick cancels that task when it ends. So the task owns what its requests need, and touches the
 * tick only after it has seen that it is not cancelled.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/in_place.h"
#include "adapters/workload/pod_status.h"

#define LOOK_MS 1000

struct meanwhile {
    struct controller *op;
    struct op_tick *t;
    char *ns, *name, *selector;
    uint32_t version; /* of the Deployment, when nothing was left to do */
    int64_t due_ms;   /* look then, even if it has not changed */
    revision_t target; /* at the tick's first look */
};

static void meanwhile_free(struct meanwhile *m)
{
    free(m->ns);
    free(m->name);
    free(m->selector);
    free(m);
}

/* From the watch; 0 = it does not have the object. */
static revision_t cached_version(struct op_tick *t, const struct resource *r, const char *name)
{
    const bool is_config = r != &RESOURCE_DEPLOYMENT;
    const struct feed *f = feed_find(t->op, r, is_config, is_config ? t->job->ns : NULL);
    const struct kube_entry *entry = f ? kube_cache_get(f->cache, t->job->ns, name) : NULL;

    return entry ? text_revision(entry->resource_version) : 0;
}

static revision_t version_of_configs(struct op_tick *t, const struct replica_sets *s)
{
    cJSON *named = configs_named(json_at(s->stable, "spec", "template", "spec", NULL));
    revision_t sum = 0;

    for (const cJSON *c = build_members(named); c && !t->op->o.no_config_tracking; c = c->next)
        sum += cached_version(t, configs_resource(c->string), strchr(c->string, '/') + 1);
    json_free(named);
    return sum;
}

/*
 * Must the tick end, so that the next one can act? A push lets a pre-rollout hook finish, because
 * that may be a migration.
 */
static bool wait_is_in_vain(const struct meanwhile *m, const struct replica_sets *s)
{
    const struct rollout *r = m->t->job->rollout;

    return rollout_yields(r) && ((s->stable == NULL && m->t->ask->in_place->has_stable) ||
                                 (s->target != m->target && r->stored.canary_weight > 0));
}

/* Only the tick can read a config or test the guard. So what it has last seen must still hold. */
static void plan_trade(const struct meanwhile *m, struct replica_sets *s, struct object_plan *plan)
{
    struct op_tick *t = m->t;
    const struct in_place_tick *k = t->ask->in_place;

    if (t->job->waits != WAIT_TO_KNOW || in_place_job(t)->told_guard != 0 || tick_is_orphan(t))
        return;
    in_place_sort(t, s);
    if (wait_is_in_vain(m, s)) {
        wait_give_up(t->job);
        return;
    }
    if (s->stable == NULL || (s->canary && version_of_configs(t, s) != k->configs))
        return;
    s->pods.keeps_stable = s->canary && k->keeps_stable;
    s->pods.scales_by_memory = k->scales_by_memory;
    sets_plan_sizes(s, plan);
}

static void follow(struct meanwhile *m, struct replica_sets *s)
{
    const struct operator_options *o = &m->op->o;
    struct object_plan plan = {.ns = m->ns};
    struct kube_error unused;
    int64_t renew_ms = 0, leaving_ms;

    if (progress_is_running(s->deployment))
        renew_ms = progress_plan_renew(s->deployment, o->clock->wall_ms(o->clock->self), &plan);
    plan_trade(m, s, &plan);
    leaving_ms = s->pods.leaving_overdue ? 0 : in_place_job(m->t)->leaving_due_ms;
    m->due_ms = earlier(renew_ms > 0 ? op_now_ms(m->op) + renew_ms : INT64_MAX,
                        leaving_ms > 0 ? leaving_ms : INT64_MAX);
    m->version = plan.count == 0 ? side_version(s->deployment) : 0;
    for (size_t i = 0; i < plan.count && !task_is_cancelled(o->tasks); i++) {
        if (in_place_send(o->kube, &plan.writes[i], &unused) != 0)
            break;
    }
    plan_release(&plan);
}

static void look(struct meanwhile *m)
{
    const struct operator_options *o = &m->op->o;
    struct replica_sets s = {0};
    struct kube_error unused;

    if (op_now_ms(m->op) < m->due_ms &&
        m->version == (uint32_t)cached_version(m->t, &RESOURCE_DEPLOYMENT, m->name))
        return;
    if (in_place_list(o->kube, m->ns, m->selector, &s, &unused) == 0 &&
        kube_get(o->kube, &RESOURCE_DEPLOYMENT, m->ns, m->name, &s.deployment, &unused) == 0 &&
        !task_is_cancelled(o->tasks) && !canary_is_deleted(s.deployment))
        follow(m, &s);
    sets_release(&s);
}

static void run_meanwhile(void *arg)
{
    struct meanwhile *m = arg;
    struct controller *op = m->op;

    for (;;) {
        op->o.clock->sleep_ms(op->o.clock->self, LOOK_MS);
        if (task_is_cancelled(op->o.tasks))
            break;
        look(m);
    }
    meanwhile_free(m);
    op->ask->guards--;
    cond_notify(op->o.tasks, &op->wake);
}

void in_place_meanwhile(struct op_tick *t, const struct replica_sets *s)
{
    struct in_place_tick *k = t->ask->in_place;
    struct meanwhile *m = k->task == 0 && sets_hold_a_push(s) ? malloc(sizeof *m) : NULL;
    const char *selector;

    k->has_stable = s->stable != NULL;
    k->keeps_stable = s->pods.keeps_stable;
    k->configs = s->canary ? version_of_configs(t, s) : 0;
    if (m == NULL)
        return;
    selector = pod_selector(t->arena, s->deployment);
    *m = (struct meanwhile){.op = t->op,
                            .t = t,
                            .target = s->target,
                            .ns = build_dup(t->job->ns),
                            .name = build_dup(t->spec->target_name),
                            .selector = selector ? build_dup(selector) : NULL};
    k->task = task_spawn(t->op->o.tasks, run_meanwhile, m);
    if (k->task != 0)
        t->op->ask->guards++;
    else
        meanwhile_free(m);
}

void in_place_close(struct op_tick *t)
{
    if (t->ask->in_place)
        task_cancel(t->op->o.tasks, t->ask->in_place->task);
    in_place_forget(t);
}
