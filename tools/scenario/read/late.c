#include "tools/scenario/read/late.h"

#include <string.h>

#include "adapters/base/json.h"
#include "adapters/manifest/containers.h"
#include "adapters/metrics/providers/evidence.h"
#include "adapters/metrics/providers/settling.h"
#include "engine/duration.h"
#include "engine/enough_pods.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/pod_split.h"

#define DEADLINE_DEFAULT_S 600          /* of a Deployment's progressDeadlineSeconds */
#define SCALER_SYNC_MS (15 * SECOND_MS) /* how often Kubernetes runs an autoscaler */
#define COUNTS_MAX 200                  /* numbers of pods that are tried, beside the largest */
#define WAVES_MAX 10000                 /* keeps the products of waves and times within 64 bits */

/* Find the object that the Canary's `ref` names, or return NULL. */
static const struct document *named_by(const struct manifests *files, const struct document *canary,
                                       const struct node *ref)
{
    struct manifests near = *files;

    near.from = canary;
    return ref ? manifests_find(&near, node_text(node_get(ref, "kind")), document_namespace(canary),
                                node_text(node_get(ref, "name")))
               : NULL;
}

/* ---- slow pods ---- */

/* How a Deployment of one size replaces its pods. */
struct rolling {
    const struct spec *spec;
    int64_t pods;
    const struct pod_total *strategy;
    int64_t of_step; /* the pods of one wave of a step */
    ms_t wave_ms;
};

static ms_t waves_ms(const struct rolling *r, int64_t pods, int64_t at_once)
{
    return pods > 0 ? least((pods + at_once - 1) / at_once, WAVES_MAX) * r->wave_ms : 0;
}

/* Time the rolling update of `pods`, in a Deployment that has `replicas`. */
static ms_t update_ms(const struct rolling *r, int64_t pods, int64_t replicas)
{
    const struct pod_budget b = pod_budget_of(r->strategy, replicas);

    return waves_ms(r, pods, r->strategy->recreates ? replicas : most(b.surge + b.unavailable, 1));
}

/* Count the ticks that a wait loses, as a time. A wait that ends before the next tick is free. */
static ms_t lost_ms(const struct rolling *r, ms_t wait_ms)
{
    return wait_ms - wait_ms % r->spec->analysis.interval_ms;
}

/* Return the step after `weight`, or 0. A release without weights has one step, which is 100. */
static int32_t next_step(const struct spec *spec, int32_t weight)
{
    if (pace_has_weights(spec) && !spec->skip_analysis)
        return weight < WEIGHT_TOTAL ? pace_next_weight(spec, weight) : 0;
    return weight == 0 ? WEIGHT_TOTAL : 0;
}

/*
 * An autoscaler can shrink the primary during the steps. The return of the traffic then waits a
 * minute for new pods, and after that for a later tick.
 */
static ms_t regrowth_extra_ms(const struct rolling *r)
{
    if (!r->spec->has_autoscaler || !pace_has_weights(r->spec) || r->wave_ms <= PODS_WAIT_MS_MAX)
        return 0;
    return lost_ms(r, r->wave_ms - PODS_WAIT_MS_MAX) + r->spec->analysis.interval_ms;
}

/* Behind a router, the canary starts all pods at once. With an autoscaler, so can each step. */
static ms_t routed_extra_ms(const struct rolling *r)
{
    ms_t extra_ms = lost_ms(r, r->wave_ms) + lost_ms(r, update_ms(r, r->pods, r->pods));
    int32_t last = 0;

    if (!r->spec->has_autoscaler)
        return extra_ms;
    for (int32_t w = next_step(r->spec, 0); w > 0; last = w, w = next_step(r->spec, w))
        extra_ms += lost_ms(r, r->wave_ms);
    /* Before a primary is recreated, the canary starts the pods for all of the traffic. */
    if (r->strategy->recreates && last < WEIGHT_TOTAL)
        extra_ms += lost_ms(r, r->wave_ms) + r->spec->analysis.interval_ms;
    return extra_ms + regrowth_extra_ms(r);
}

/* With replica-based steps, the primary replaces its own pods, and then those of the canary. */
static ms_t copy_extra_ms(const struct rolling *r)
{
    const struct spec *s = r->spec;
    struct pod_split has = {0, r->pods};
    ms_t extra_ms = regrowth_extra_ms(r);

    for (int32_t w = next_step(s, 0); w > 0; w = next_step(s, w)) {
        const struct pod_split goal = pod_split_of(r->pods, spec_split_mode(s), w);
        ms_t wait_ms = waves_ms(r, goal.canary - has.canary, r->of_step);

        /* The first step also waits for the pods that an autoscaler adds to reach its minimum. */
        if (has.canary == 0 && s->has_autoscaler && s->pods.replicas > goal.canary)
            wait_ms = most(wait_ms, SCALER_SYNC_MS + r->wave_ms);
        extra_ms += lost_ms(r, wait_ms);
        has = goal;
    }
    return extra_ms + lost_ms(r, update_ms(r, most(has.primary, 1), most(has.primary, 1)) +
                                     waves_ms(r, r->pods - has.primary, r->of_step));
}

/*
 * In place, the schedule has two intervals for the first pods and the rolling update. The pods of a
 * later step start during its interval. If they need over half of it, or come in waves, the check
 * waits for a later tick. The minReadySeconds of a step's last wave overlaps its check.
 */
static ms_t in_place_extra_ms(const struct rolling *r, ms_t min_ready_ms)
{
    const struct spec *s = r->spec;
    const ms_t interval_ms = s->analysis.interval_ms;
    int64_t has = 0;
    ms_t wait_ms = LATE_START_MS;

    for (int32_t w = next_step(s, 0); w > 0; w = next_step(s, w)) {
        const int64_t goal = pod_split_of(r->pods, SPLIT_NO_SURGE, w).canary;
        const ms_t ready_ms = waves_ms(r, goal - has, r->of_step) - min_ready_ms;

        if (goal <= has)
            continue;
        if (ready_ms > interval_ms / 2 && (has > 0 || goal > r->of_step))
            wait_ms += lost_ms(r, ready_ms) + interval_ms;
        else if (has == 0)
            wait_ms += ready_ms;
        wait_ms += most(min_ready_ms - interval_ms / 2, 0);
        has = goal;
    }
    wait_ms += update_ms(r, r->pods - has, r->pods);
    return most(wait_ms - 2 * interval_ms, 0);
}

static ms_t extra_at(const struct spec *spec, const struct pod_total *total, int64_t pods,
                     struct late_pods late)
{
    const struct pod_budget b = pod_budget_of(total, pods);
    const struct rolling r = {.spec = spec,
                              .pods = pods,
                              .of_step = most(b.surge > 0 ? b.surge : b.unavailable, 1),
                              .strategy = total,
                              .wave_ms = LATE_START_MS + late.probes_ms + late.min_ready_ms};

    if (spec->in_place)
        return in_place_extra_ms(&r, late.min_ready_ms);
    return spec->weight_by_pods ? copy_extra_ms(&r) : routed_extra_ms(&r);
}

struct late_pods late_pods_of(const struct manifests *files, const struct document *canary,
                              const struct spec *spec)
{
    const struct pod_total total = manifests_pods(files, canary);
    const struct pod_range range = manifests_pod_range(files, canary);
    const int64_t own = most(spec->declares_replicas ? spec->replicas : total.replicas, 1);
    const int64_t largest = most(range.most, own);
    struct late_pods late = {containers_delay_s(manifests_pod_spec(files, canary)) * SECOND_MS,
                             total.min_ready_s * SECOND_MS, 0, (int32_t)largest};

    if (late.probes_ms + late.min_ready_ms == 0)
        return late;
    late.extra_ms = most(extra_at(spec, &total, own, late), extra_at(spec, &total, largest, late));
    for (int64_t n = range.fewest; n < least(range.most, (int64_t)range.fewest + COUNTS_MAX); n++)
        late.extra_ms = most(late.extra_ms, extra_at(spec, &total, n, late));
    return late;
}

bool late_pods_miss_deadline(const struct manifests *files, const struct document *canary,
                             const struct spec *spec, struct late_pods pods)
{
    const struct document *target =
        named_by(files, canary, node_at(canary->root, "spec", "targetRef", NULL));
    cJSON *object;
    int64_t own_s;

    if (pods.extra_ms == 0)
        return false;
    if (pods.probes_ms + pods.min_ready_ms >= spec->progress_deadline_s * SECOND_MS)
        return true;
    if (spec->in_place || !target || strcmp(spec->target_kind_name, "Deployment") != 0)
        return false;
    object = node_to_json(target->root);
    own_s = json_int(json_get(object, "spec"), "progressDeadlineSeconds", DEADLINE_DEFAULT_S);
    json_free(object);
    return pods.probes_ms / SECOND_MS >= own_s; /* for a Deployment, a ready pod is progress */
}

const char *late_pods_cause(struct late_pods pods)
{
    if (pods.probes_ms == 0)
        return "minReadySeconds";
    return pods.min_ready_ms == 0 ? "the probes' delay" : "the probes' delay and minReadySeconds";
}

void late_pods_write(struct strbuf *out, struct late_pods pods, const struct spec *spec,
                     bool has_min_ready)
{
    if (pods.extra_ms == 0 || (has_min_ready && spec->in_place && pods.probes_ms == 0))
        return;
    if (has_min_ready && pods.probes_ms == 0)
        strbuf_adds(out, "Times leave out further waves of pods");
    else
        strbuf_addf(out, "Times leave out the pods' start (%s a wave)",
                    duration_text(pods.probes_ms + pods.min_ready_ms).text);
    strbuf_adds(out, "; run `coalmine simulate`.\n");
}

/* ---- late data ---- */

/* The first check and the last one each wait until a new window has ended and has settled. */
static ms_t settling_ms(const struct metric_spec *m, const struct document *template,
                        struct arena *arena, ms_t interval_ms)
{
    const struct node *spec = node_get(template->root, "spec");
    ms_t window_ms;

    if (!settling_applies(node_text(node_at(spec, "provider", "type", NULL)),
                          node_text(node_get(spec, "query")), arena, &window_ms))
        return 0;
    window_ms =
        most(window_ms, metric_window_ms(m) > 0 ? metric_window_ms(m) : METRIC_WINDOW_DEFAULT_MS);
    return 2 * ((window_ms + SETTLED_MS - 1) / interval_ms) * interval_ms;
}

ms_t late_data_ms(const struct manifests *files, const struct document *canary,
                  const struct spec *spec)
{
    const struct analysis_spec *an = &spec->analysis;
    struct manifests near = *files;
    ms_t extra_ms = 0;

    if (!deviates(spec, NEWEST_WINDOW) || spec->skip_analysis)
        return 0;
    near.from = canary;
    for (uint32_t i = 0; i < an->metric_count; i++) {
        const struct metric_spec *m = &an->metrics[i];
        const struct document *template =
            m->template_name && !m->observe_only
                ? manifests_find(&near, "MetricTemplate", m->template_namespace, m->template_name)
                : NULL;

        if (template)
            extra_ms = most(extra_ms, settling_ms(m, template, files->arena, an->interval_ms));
    }
    return extra_ms;
}
