#include "sim/prove/clocked.h"

#include <string.h>

#include "engine/counted.h"
#include "engine/judge.h"
#include "engine/pace.h"
#include "engine/request_waits.h"
#include "engine/store_wait.h"

/* A Canary in which each unknown template has the count that makes it wait the longest. */
struct slowest {
    struct spec spec;
    struct metric_spec metrics[PROVE_CALLS_MAX];
};

static const struct spec *slowest_spec(const struct graph *g, struct slowest *copy)
{
    const struct analysis_spec *an = &g->spec->analysis;
    const uint64_t unknown = g->options->late.unknown_templates;

    if (unknown == 0 || !deviates(g->spec, COUNTED_REQUESTS))
        return g->spec;
    copy->spec = *g->spec;
    copy->spec.analysis.metrics =
        memcpy(copy->metrics, an->metrics, an->metric_count * sizeof *an->metrics);
    for (uint32_t i = 0; i < an->metric_count; i++)
        if ((unknown >> i & 1) && !an->metrics[i].observe_only) {
            copy->metrics[i].judge.enough = ENOUGH_USUAL;
            copy->metrics[i].judge.is_error_rate = true;
        }
    return &copy->spec;
}

static struct clocked_wait possible_waits(const struct graph *g)
{
    if (g->spec->skip_analysis)
        return (struct clocked_wait){};
    return (struct clocked_wait){.for_requests = counted_has_clock(g->spec),
                                 .for_store =
                                     store_may_delay(g->spec) && !g->options->late.has_no_store};
}

static ms_t times(int64_t count, ms_t time_ms)
{
    return count > 0 && time_ms >= PROVE_ENDLESS / count ? PROVE_ENDLESS : count * time_ms;
}

/* The longest time from one check that waits to the next. */
static ms_t waiting_tick_ms(const struct analysis_spec *an)
{
    ms_t hooks_ms = 0;

    for (const struct hook_spec *h = an->hooks; h && h < an->hooks + an->hook_count; h++)
        if (h->type == HOOK_ROLLOUT || h->type == HOOK_ROLLBACK || h->type == HOOK_CONFIRM_ROLLOUT)
            hooks_ms = delay_sum(hooks_ms, delay_of_hook(h));
    return most(hooks_ms, an->interval_ms);
}

/* The limit of a wait may count from the end of a tick's webhooks, which take up to this long. */
static ms_t late_start_ms(const struct graph *g)
{
    return least(graph_longest_delay(g).hooks_ms, g->spec->analysis.interval_ms);
}

/* Slow webhooks and pods put the ticks off their beat, so that one just misses a wait's limit. */
static ms_t off_beat_ms(const struct graph *g)
{
    const struct spec *s = g->spec;

    return late_start_ms(g) > s->analysis.interval_ms / 2 || s->weight_by_pods || s->in_place
               ? waiting_tick_ms(&s->analysis)
               : 0;
}

/* How much later a check comes that is due after `checks` intervals, but waits until `limit_ms`. */
static ms_t delay_until(const struct graph *g, ms_t limit_ms, int64_t checks)
{
    const ms_t interval_ms = g->spec->analysis.interval_ms;
    const int64_t waits = (limit_ms + late_start_ms(g) + interval_ms - 1) / interval_ms - checks;

    return waits > 0 ? delay_sum(waits * interval_ms, off_beat_ms(g)) : 0;
}

/* The same for a limit of engine/counted.h, which lets a check be a little early. */
static ms_t counted_delay(const struct graph *g, ms_t limit_ms, int64_t checks)
{
    return possible_waits(g).for_requests
               ? delay_until(g, limit_ms - counted_slack_ms(g->spec), checks)
               : 0;
}

static ms_t store_delay(const struct graph *g)
{
    return possible_waits(g).for_store
               ? delay_until(g, STORE_DELAY_MAX_MS + store_needed_part_ms(g->spec), 1)
               : 0;
}

/*
 * The engine's longest waits, and a late store at the first and at the last step. The store's first
 * wait is part of the first wait for requests, because both count from the first step.
 */
struct clocked_wait clocked_in_release(const struct graph *g, int32_t failed_checks)
{
    struct slowest copy;
    const struct spec *s = slowest_spec(g, &copy);
    const struct request_waits waits = request_waits_longest(s, failed_checks);
    const ms_t each_ms =
        delay_sum(late_start_ms(g) > 0 ? s->analysis.interval_ms : 0, off_beat_ms(g));
    const ms_t first_ms =
        counted_delay(g, most(request_waits_limit_ms(s, 0), counted_early_ms(s, 0)), 1);
    struct clocked_wait w = possible_waits(g);

    w.ms = delay_sum(waits.ms == MS_NEVER ? PROVE_ENDLESS : waits.ms, times(waits.count, each_ms));
    w.ms = delay_sum(w.ms, most(store_delay(g) - first_ms, 0));
    w.ms = delay_sum(w.ms, store_delay(g));
    return w;
}

ms_t clocked_unjudged_ms(const struct graph *g)
{
    const struct analysis_spec *an = &g->spec->analysis;

    return times(request_waits_unjudged_ticks(g->spec, an->threshold), waiting_tick_ms(an));
}

static bool counts_after_warm_up(const struct spec *s)
{
    for (uint32_t i = 0; i < s->analysis.metric_count; i++)
        if (s->analysis.metrics[i].warms_up && judge_counts(&s->analysis.metrics[i].judge))
            return pace_warm_up_checks(s) > 0;
    return false;
}

/*
 * The deadline runs after the clock has ended the other waits. But a tick just before that end may
 * find no ready pod, which starts the wait for a first value again.
 */
struct clocked_wait clocked_without_result(const struct graph *g)
{
    struct slowest copy;
    const struct spec *s = slowest_spec(g, &copy);
    const ms_t cold_ms =
        counts_after_warm_up(s) ? pace_warm_up_checks(s) * s->analysis.interval_ms : 0;
    const ms_t limit_ms = request_waits_limit_ms(s, s->analysis.threshold);
    /* Lost pods renew the wait for a first value during this time, also without a count. */
    const ms_t renewed_ms = s->lacks_pods ? 0 : COUNTED_WAIT_MS;
    struct clocked_wait w = possible_waits(g);

    w.ms = most(counted_delay(g, most(cold_ms + limit_ms, renewed_ms), 1), store_delay(g));
    w.ms = delay_sum(w.ms, s->lacks_pods ? 0 : counted_delay(g, counted_early_ms(s, 0), 0));
    return w;
}
