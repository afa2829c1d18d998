#include "sim/prove/clocked.h"

#include "engine/counted.h"
#include "engine/pace.h"
#include "engine/store_wait.h"

static struct clocked_wait possible_waits(const struct graph *g)
{
    if (g->spec->skip_analysis)
        return (struct clocked_wait){0};
    return (struct clocked_wait){.for_requests = counted_is_used(g->spec),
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

/*
 * How much later a check comes that is due after `checks` intervals, but waits until `limit_ms`.
 * The limit may count from the end of a tick's webhooks. Slow webhooks and pods also put the later
 * ticks off their beat, so that one just misses the limit.
 */
static ms_t delay_until(const struct graph *g, ms_t limit_ms, int64_t checks)
{
    const struct spec *s = g->spec;
    const ms_t interval_ms = s->analysis.interval_ms;
    const ms_t hooks_ms = least(graph_longest_delay(g).hooks_ms, interval_ms);
    const bool is_off_beat = hooks_ms > interval_ms / 2 || s->weight_by_pods || s->in_place;
    const int64_t waits = (limit_ms + hooks_ms + interval_ms - 1) / interval_ms - checks;

    if (waits <= 0)
        return 0;
    return delay_sum(waits * interval_ms, is_off_beat ? waiting_tick_ms(&s->analysis) : 0);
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

static ms_t first_value_delay(const struct graph *g)
{
    return counted_delay(g, counted_early_ms(g->spec, 0), 1);
}

static bool counts_after_warm_up(const struct spec *s)
{
    for (uint32_t i = 0; i < s->analysis.metric_count; i++)
        if (s->analysis.metrics[i].warms_up && judge_counts(&s->analysis.metrics[i].judge))
            return pace_warm_up_checks(s) > 0;
    return false;
}

/* The waits of the first step shorten that of the last check, because one clock ends both. */
struct clocked_wait clocked_in_healthy_release(const struct graph *g, bool first_fails)
{
    struct clocked_wait w = possible_waits(g);
    const ms_t first_ms = most(first_value_delay(g), store_delay(g));
    const ms_t last_ms = counted_delay(g, COUNTED_WAIT_MS, counted_checks_to_last(g->spec));
    const ms_t window_ms = counted_delay(g, counted_longest_window_wait_ms(g->spec), 1);

    w.ms = first_fails ? delay_sum(first_ms, most(window_ms, last_ms)) : most(first_ms, last_ms);
    w.ms = delay_sum(w.ms, store_delay(g));
    return w;
}

/*
 * Each failed check starts the clock again, and so does a value that the warm-up excuses. Before
 * the last step, the check after such a value waits only for a window.
 */
struct clocked_wait clocked_in_any_release(const struct graph *g)
{
    const struct spec *s = g->spec;
    struct clocked_wait w = clocked_in_healthy_release(g, false);
    int64_t restarts = most(s->analysis.threshold - 1, 0);

    if (counts_after_warm_up(s))
        restarts++;
    if (counts_after_warm_up(s) && pace_warms_up_again(s)) {
        restarts++; /* a step of 100% is a second last check */
        for (int32_t step = pace_next_weight(s, 0); step > 0; step = pace_next_weight(s, step))
            w.ms = delay_sum(w.ms, counted_delay(g, counted_longest_window_wait_ms(s), 1));
    }
    w.ms = delay_sum(w.ms, times(restarts, counted_delay(g, COUNTED_WAIT_MS, 1)));
    return w;
}

/*
 * The deadline runs after the clock has ended the other waits. But a tick just before that end may
 * find no ready pod, which starts the wait for a first value again.
 */
struct clocked_wait clocked_without_result(const struct graph *g)
{
    const struct spec *s = g->spec;
    struct clocked_wait w = possible_waits(g);
    const ms_t cold_ms =
        counts_after_warm_up(s) ? pace_warm_up_checks(s) * s->analysis.interval_ms : 0;

    w.ms = delay_sum(most(counted_delay(g, cold_ms + COUNTED_WAIT_MS, 1), store_delay(g)),
                     s->lacks_pods ? 0 : counted_delay(g, counted_early_ms(s, 0), 0));
    if (w.for_requests && g->options->mishaps == 0) /* no tick of that search uses the deadline */
        w.ms = delay_sum(w.ms, times(spec_unjudged_checks(s), waiting_tick_ms(&s->analysis)));
    return w;
}
