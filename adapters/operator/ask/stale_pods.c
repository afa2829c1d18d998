/*
 * Replaces the target's pods when they are older than its configs (engine/tick/stale_pods.c). The
 * target is scaled to zero and up again. That needs no right to delete pods, and it leaves the
 * user's template alone.
 */
#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/workload/build.h"

#define GONE_WITHIN_MS 10000
#define LOOK_AGAIN_MS 200

static bool wants_pods(const struct op_tick *t, const cJSON *target)
{
    if (target_traits(t->spec->target_kind)->has_replicas)
        return replicas_of(target) > 0;
    return json_at(target, "spec", "template", "spec", "nodeSelector", SCALE_TO_ZERO_KEY, NULL) ==
           NULL;
}

/*
 * Is the target scaled to zero, with all pods gone? Its controller must have seen the zero, or it
 * would keep the pods when the target is scaled up again.
 */
static bool has_no_pods(const struct op_tick *t, const cJSON *target)
{
    const cJSON *status = json_get(target, "status");

    return target && !wants_pods(t, target) &&
           json_int(status, "observedGeneration", 0) >=
               json_int(json_get(target, "metadata"), "generation", 0) &&
           json_int(status, "replicas", 0) == 0 &&
           json_int(status, "currentNumberScheduled", 0) == 0 &&
           json_int(status, "numberMisscheduled", 0) == 0;
}

/* ---- when do pods become stale? ---- */

bool save_stores_configs(const struct op_tick *t, const struct save *save)
{
    return save->op == SAVE_SYNC && save->revision == REVISION_TARGET &&
           save->phase == PHASE_PROGRESSING && t->spec->tracks_configs &&
           deviates(t->spec, PROMOTE_CHECKED);
}

bool configs_outdate_pods(struct op_tick *t, revision_t configs)
{
    cJSON *target;
    bool outdates;

    if (configs == t->status.configs || configs == 0 || configs_have_only_appeared(t))
        return false;
    target = side_get_fresh(t, true); /* the cache may not show pods that a sync has started */
    outdates = !has_no_pods(t, target);
    json_free(target);
    return outdates;
}

/* ---- the replacement ---- */

static bool wait_until_gone(struct op_tick *t)
{
    const struct clock *clock = t->op->o.clock;
    const int64_t until_ms = op_now_ms(t->op) + GONE_WITHIN_MS;

    for (;;) {
        cJSON *target = side_get_fresh(t, true);
        bool gone = has_no_pods(t, target), is_undone = target && wants_pods(t, target);

        json_free(target);
        if (gone || t->op->o.dry_run)
            return true;
        if (is_undone || op_now_ms(t->op) >= until_ms || task_is_cancelled(t->op->o.tasks))
            return false;
        tick_waits(t);
        clock->sleep_ms(clock->self, LOOK_AGAIN_MS);
        tick_goes_on(t);
    }
}

/*
 * Scale the target to zero, or up again. Without an autoscaler it gets its earlier `pods` back,
 * because the promotion may copy that number.
 */
void by_routes_scale(struct op_tick *t, int64_t pods, struct answer *answer)
{
    struct requests r;
    struct change c;

    change_begin(t, &c);
    do {
        requests_init(t, &r);
        if (pods == 0)
            (void)workload_scale_zero(&r.workload, &c.plan);
        else if (target_traits(t->spec->target_kind)->has_replicas && !t->spec->has_autoscaler)
            (void)workload_grow(&r.workload, true, pods, &c.plan);
        else
            (void)workload_scale_up(&r.workload, &c.plan);
    } while (change_write(t, &c, answer));
}

/*
 * Does the apex Service select this workload's pods? The operator leaves a selector for the target
 * alone while the primary has no pods.
 */
static bool service_selects(struct op_tick *t, const cJSON *workload)
{
    const cJSON *labels = json_at(workload, "spec", "template", "metadata", "labels", NULL);
    const cJSON *wanted;
    cJSON *service = NULL;
    bool selects;

    (void)cluster_peek(t, &RESOURCE_SERVICE, t->job->ns, t->decoded->objects.apex, &service, NULL);
    wanted = build_members(json_at(service, "spec", "selector", NULL));
    selects = wanted != NULL;
    for (; wanted != NULL; wanted = wanted->next)
        selects &= json_equal(wanted, json_get(labels, wanted->string));
    json_free(service);
    return selects;
}

/*
 * Does the target have pods that can serve, while the primary has none? The primary may have lost
 * its pods while the canary's drained. The next tick then moves traffic to the target.
 */
static bool only_target_serves(struct op_tick *t, const cJSON *target)
{
    cJSON *primary = side_get(t, false);
    bool only = primary && side_available(t, primary) == 0 && side_available(t, target) > 0 &&
                (spec_has_routes(t->spec) || service_selects(t, target));

    json_free(primary);
    return only;
}

/*
 * Are canary pods with outdated configs the only pods that serve? Always false with routes, because
 * their weights already tell the engine that the canary serves in place of the primary.
 */
bool stale_pods_must_serve(struct op_tick *t)
{
    cJSON *target;
    bool must;

    if (!t->job->rollout->release.memory.stale_pods || spec_has_routes(t->spec))
        return false;
    target = side_get(t, true);
    must = only_target_serves(t, target);
    json_free(target);
    return must;
}

void perform_replace_pods(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    cJSON *target;
    int64_t pods;
    bool gone;

    (void)ask;
    wait_for_drain(t);
    target = side_get_fresh(t, true);
    pods = target && wants_pods(t, target) ? replicas_of(target) : 0;
    if (only_target_serves(t, target)) {
        strbuf_addf(&t->text, "%s.%s keeps its pods for now, because its primary has none",
                    t->spec->target_name, t->job->ns);
        answer->outcome = OUTCOME_RETRY;
    } else {
        by_routes_scale(t, 0, answer);
    }
    json_free(target);
    if (answer->outcome != OUTCOME_OK)
        return;
    gone = wait_until_gone(t);
    pod_list_clear_canary(t);
    t->job->ask->served[1] = 0;
    t->job->ask->pods.ready_ms = 0;
    if (pods > 0)
        shifting_of(t)->scale_up_again(t, pods, answer);
    if (pods > 0 && answer->outcome == OUTCOME_OK)
        canary_grows_ahead(t, 0);
    if (gone || answer->outcome != OUTCOME_OK)
        return;
    strbuf_addf(&t->text, "%s.%s was scaled to zero to replace its pods, but they did not stop",
                t->spec->target_name, t->job->ns);
    answer->outcome = OUTCOME_RETRY;
}
