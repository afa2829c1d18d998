/* Gives the primary its pods before users return to it. See engine/enough_pods.h. */
#include "engine/enough_pods.h"

#include "adapters/operator/ask/perform.h"
#include "engine/pace.h"
#include "engine/plant.h"

#define LOOK_AGAIN_MS 1000

static void grow_primary(struct tick *t, int64_t pods, struct answer *answer)
{
    struct requests r;
    struct change c;

    change_begin(t, &c);
    do {
        requests_init(t, &r);
        (void)workload_grow_primary(&r.workload, pods, &c.plan);
    } while (change_write(t, &c, answer));
}

/*
 * Scale the primary up if somebody has scaled it to zero during a rollout, while it has users or is
 * about to get them. The next tick waits for it as for any primary. A primary with KEDA may stay at
 * zero, because KEDA wakes it when requests come.
 */
bool wakes_primary(struct tick *t, struct answer *answer)
{
    int64_t *pods = &t->job->ask->served[0];
    struct workload_readiness primary;
    struct requests r;

    if (*pods == 0 || !target_traits(t->spec->target_kind)->has_replicas ||
        t->decoded->objects.scaler_kind == SCALER_KEDA || !deviates(t->spec, SAFE_ROLLBACK))
        return false;
    requests_init(t, &r);
    workload_ready(&r.workload, false, &primary);
    strbuf_release(&primary.text);
    if (primary.state != WORKLOAD_READY || !primary.no_pods)
        return false;
    grow_primary(t, *pods, answer);
    if (answer->outcome != OUTCOME_OK)
        return true;
    strbuf_addf(&t->text,
                "%s-primary.%s was scaled to zero under way: it gets %lld pods again before all "
                "users are led to it",
                t->spec->target_name, t->job->ns, (long long)*pods);
    answer->outcome = OUTCOME_RETRY;
    *pods = 0; /* if a person scales it to zero again, leave it there */
    return true;
}

static bool count_pods(struct tick *t, struct pod_counts *ret_counts)
{
    struct requests r;

    requests_init(t, &r);
    return workload_count_pods(&r.workload, ret_counts);
}

/* In an A/B test, the whole weight is only of the requests that match. */
static bool canary_has_all(const struct tick *t, int32_t weight)
{
    return weight == WEIGHT_TOTAL &&
           (spec_strategy(t->spec) != STRATEGY_AB || (t->job->rollout->memory & MEMORY_CARRIES));
}

/* When users return, a push may be replacing the canary's pods, and fewer of them are ready. */
void note_canary_pods(struct tick *t, int32_t weight)
{
    int64_t *all = &t->job->keep->served_all;
    struct pod_counts n;

    if (deviates(t->spec, ENOUGH_PODS) && is_under_way(&t->status) && canary_has_all(t, weight) &&
        count_pods(t, &n) && n.canary > *all)
        *all = n.canary;
}

/* How many pods does the primary need for this weight? 0 = it gets no more users than it has. */
static int64_t pods_needed(struct tick *t, const struct pod_counts *n, int32_t weight)
{
    int64_t *all = &t->job->keep->served_all;
    struct answer routes = {0};

    if ((n->primary >= *all && n->primary >= n->canary) ||
        (n->primary_wanted == 0 && t->status.phase != PHASE_PROMOTING))
        return 0;
    perform_routes_get(t, NULL, &routes);
    if (routes.outcome != OUTCOME_OK || routes.canary <= WEIGHT_TOTAL - weight)
        return 0;
    if (n->canary > *all && (canary_has_all(t, routes.canary) || t->spec->has_autoscaler))
        *all = n->canary; /* the load has grown since the release began */
    return pods_for_share(*all < n->primary_max ? *all : n->primary_max, weight);
}

static bool is_worth_waiting(const struct tick *t, const struct pod_counts *n, int64_t needed)
{
    int32_t percent = t->spec->analysis.present ? t->spec->analysis.primary_ready_threshold : 100;

    return n->canary > 0 && n->primary < needed * percent / 100 &&
           op_now_ms(t->op) < t->job->ask->pods_due_ms;
}

static void begin_wait(struct tick *t, const struct pod_counts *n, int64_t needed)
{
    const char *text = arena_printf(
        t->arena, "%s-primary.%s has %lld ready pods, and needs %lld for the users who return",
        t->spec->target_name, t->job->ns, (long long)n->primary, (long long)needed);

    t->job->ask->pods_due_ms = op_now_ms(t->op) + PODS_WAIT_MS_MAX - LOOK_AGAIN_MS;
    tell_event(t, LEVEL_NORMAL, "", text ? text : "");
}

/* A failed read or write here must not keep users from going back. */
bool wait_for_pods(struct tick *t, const struct ask *ask)
{
    const struct clock *clock = t->op->o.clock;
    struct answer grown = {0};
    struct job *j = t->job;
    struct pod_counts n;
    int64_t needed;
    bool had_pods, begins;

    if (!deviates(t->spec, ENOUGH_PODS) || t->spec->provider_is_kubernetes || t->op->o.dry_run ||
        ask->canary > j->rollout->canary || PLANTED(RETURN_AT_ONCE) || !count_pods(t, &n))
        return true;
    needed = pods_needed(t, &n, ask->primary);
    if (n.primary >= needed)
        return true;
    had_pods = n.primary > 0;
    begins = j->ask->pods_due_ms == 0;
    if (begins)
        begin_wait(t, &n, needed);
    grow_primary(t, needed, &grown);
    if (begins && is_worth_waiting(t, &n, needed))
        pods_due_keep(t, j->ask->pods_due_ms - op_now_ms(t->op));
    while (count_pods(t, &n) && is_worth_waiting(t, &n, needed)) {
        if (task_is_cancelled(t->op->o.tasks) || (command_waiting(j) && rollout_yields(j->rollout)))
            return false;
        if (had_pods && n.primary == 0)
            return false; /* the engine has to decide again */
        if (n.primary_wanted < needed && grown.outcome != OUTCOME_OK)
            break; /* no pods are coming */
        if (n.primary_wanted < needed)
            grow_primary(t, needed, &grown);
        tick_waits(t);
        clock->sleep_ms(clock->self, LOOK_AGAIN_MS);
        tick_goes_on(t);
    }
    return true;
}

/* Pods that did not come within the minute are not waited for again in this release. */
void end_wait_for_pods(struct tick *t)
{
    int64_t *due_ms = &t->job->ask->pods_due_ms;

    if (op_now_ms(t->op) < *due_ms || !is_under_way(&t->job->rollout->stored))
        *due_ms = 0;
    t->job->keep->pods_late = *due_ms != 0;
}

bool primary_stands_by(struct tick *t)
{
    int64_t pods = t->job->keep->served_all;
    struct answer unused = {0}; /* the next tick tries again, and so does the rollback */
    struct pod_counts n;

    if (!pace_is_watching(t->spec, &t->status) || !count_pods(t, &n))
        return false;
    pods = n.canary > pods ? n.canary : pods;
    grow_primary(t, pods < n.primary_max ? pods : n.primary_max, &unused);
    strbuf_clear(&t->text);
    return true;
}

void lower_minimum(struct tick *t, bool at_once)
{
    struct object_plan plan;
    struct requests r;

    requests_init(t, &r);
    if (scaler_lower(&r.workload, at_once, &plan))
        t->restless = true;
    (void)write_apart(t, &plan);
}
