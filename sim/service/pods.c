#include "sim/service/pods.h"

#include "engine/enough_pods.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "sim/service/capacity.h"

#define WAVES_MAX 10000 /* keeps the products of waves and times within 64 bits */

int64_t pods_per_update(const struct pod_total *strategy, int64_t replicas)
{
    const struct pod_budget b = pod_budget_of(strategy, replicas);

    return least(b.surge + b.unavailable, replicas);
}

int64_t pods_per_step(const struct pod_total *strategy, int64_t replicas)
{
    const struct pod_budget b = pod_budget_of(strategy, replicas);

    return b.surge > 0 ? b.surge : b.unavailable;
}

/* ---- the time that waves add to a release ---- */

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
    return waves_ms(r, pods, pods_per_update(r->strategy, replicas));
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
            wait_ms = most(wait_ms, CAPACITY_LOOK_MS + r->wave_ms);
        extra_ms += lost_ms(r, wait_ms);
        has = goal;
    }
    return extra_ms + lost_ms(r, update_ms(r, most(has.primary, 1), most(has.primary, 1)) +
                                     waves_ms(r, r->pods - has.primary, r->of_step));
}

ms_t pods_allowance_ms(const struct spec *spec)
{
    return spec->in_place ? 2 * spec->analysis.interval_ms : 0;
}

/*
 * In place, the allowance is for the first pods and the rolling update. The pods of a later step
 * start during its interval. If they need over half of it, or come in waves, the check
 * waits for a later tick. The minReadySeconds of a step's last wave overlaps its check.
 */
static ms_t in_place_extra_ms(const struct rolling *r, ms_t min_ready_ms)
{
    const struct spec *s = r->spec;
    const ms_t interval_ms = s->analysis.interval_ms;
    int64_t has = 0;
    ms_t wait_ms = POD_START_MS;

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
    return most(wait_ms - pods_allowance_ms(s), 0);
}

ms_t pods_extra_ms(const struct spec *spec, const struct pod_total *strategy, int64_t replicas,
                   ms_t probes_ms)
{
    const ms_t min_ready_ms = strategy->min_ready_s * SECOND_MS;
    const struct rolling r = {.spec = spec,
                              .pods = replicas,
                              .of_step = pods_per_step(strategy, replicas),
                              .strategy = strategy,
                              .wave_ms = POD_START_MS + probes_ms + min_ready_ms};

    if (probes_ms + min_ready_ms == 0)
        return 0;
    if (spec->in_place)
        return in_place_extra_ms(&r, min_ready_ms);
    return spec->weight_by_pods ? copy_extra_ms(&r) : routed_extra_ms(&r);
}
