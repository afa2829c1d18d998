#include "engine/request_waits.h"

#include <stdckdint.h>

#include "engine/counted.h"
#include "engine/judge.h"
#include "engine/least.h"
#include "engine/pace.h"

/* What the metrics with a count can wait for. */
struct reasons {
    ms_t wait_ms;      /* the longest limit of a wait */
    ms_t gather_ms;    /* the same of the metrics with `gather` */
    ms_t warm_ms;      /* the same of those with a warm-up */
    int64_t forgiven;  /* how many checks in a row the tests can forgive, plus one */
    bool has_errors;   /* one of them can fail by errors */
    bool has_usual;    /* one of them has no `max-wait`, so errors prolong its wait */
};

static int64_t product(int64_t a, int64_t b)
{
    int64_t result;

    return ckd_mul(&result, a, b) ? INT64_MAX : result;
}

static int64_t sum(int64_t a, int64_t b)
{
    int64_t result;

    return ckd_add(&result, a, b) ? INT64_MAX : result;
}

static struct reasons reasons_of(const struct spec *spec)
{
    struct reasons r = {.forgiven = 1};

    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];

        if (!judge_counts(&m->judge))
            continue;
        r.wait_ms = most(r.wait_ms, counted_wait_ms(m));
        r.gather_ms = most(r.gather_ms, m->judge.max_wait_ms);
        if (m->warms_up && pace_warm_up_checks(spec) > 0)
            r.warm_ms = most(r.warm_ms, counted_wait_ms(m));
        if (judge_remembers_checks(&m->judge))
            r.forgiven = product(r.forgiven, m->judge.k);
        r.has_errors |= judge_counts_errors(&m->judge);
        r.has_usual |= !judge_gathers(&m->judge);
    }
    return r;
}

/* Can errors prolong a wait? No wait follows the check that reaches the threshold. */
static bool may_wait_long(const struct spec *spec, const struct reasons *r, int32_t failed_checks)
{
    return failed_checks > 0 && spec->analysis.threshold > 1 && r->has_errors && r->has_usual;
}

ms_t request_waits_limit_ms(const struct spec *spec, int32_t failed_checks)
{
    const struct reasons r = reasons_of(spec);

    return most(r.wait_ms, may_wait_long(spec, &r, failed_checks) ? COUNTED_LONG_WAIT_MS : 0);
}

/* Add `count` waits that end after `limit_ms`. The first interval of each is an ordinary one. */
static void add(struct request_waits *w, const struct spec *spec, int64_t count, ms_t limit_ms)
{
    const ms_t interval_ms = spec->analysis.interval_ms;
    const int64_t ticks = (limit_ms - counted_slack_ms(spec) + interval_ms - 1) / interval_ms - 1;

    if (count <= 0 || ticks <= 0)
        return;
    w->ms = least(sum(w->ms, product(count, ticks * interval_ms)), MS_NEVER);
    w->count = sum(w->count, count);
}

static int64_t count_steps(const struct spec *spec)
{
    int64_t steps = 0;

    if (!pace_has_weights(spec))
        return spec_strategy(spec) == STRATEGY_AB ? 1 : 2; /* the first iteration, and the switch */
    for (int32_t w = pace_next_weight(spec, 0); w > 0; w = pace_next_weight(spec, w))
        steps++;
    return steps;
}

/* Does a step after the first one bring all traffic, before any bake time? */
static bool steps_to_all_users(const struct spec *spec)
{
    if (!pace_has_weights(spec))
        return spec->watch_ms == 0 && pace_gives_all_users(spec, WEIGHT_TOTAL, false);
    return count_steps(spec) > 1 && pace_gives_all_users(spec, pace_last_weight(spec), false);
}

/* How many of the failed checks a wait can follow. The one that reaches the threshold ends the
 * release. */
static int64_t failures_before_end(const struct spec *spec, int32_t failed_checks)
{
    return most(least(failed_checks, spec->analysis.threshold - 1), 0);
}

/* The most results that tests can forgive in a release. */
static int64_t forgiven_results(const struct spec *spec, const struct reasons *r, int64_t failures)
{
    if (r->forgiven <= 1)
        return 0;
    return sum(counted_checks_to_last(spec) + pace_watch_checks(spec),
               product(failures + 1, r->forgiven));
}

struct request_waits request_waits_longest(const struct spec *spec, int32_t failed_checks)
{
    const struct reasons r = reasons_of(spec);
    const int64_t failures = failures_before_end(spec, failed_checks);
    const int64_t starts = 1 + (spec->analysis.mirror && pace_has_weights(spec));
    const bool has_long_wait = may_wait_long(spec, &r, failed_checks);
    const ms_t window_ms = counted_longest_window_wait_ms(spec);
    const ms_t wait_ms = most(r.wait_ms, window_ms);
    struct request_waits w = {0};

    if (spec->skip_analysis || !counted_has_clock(spec))
        return w;
    add(&w, spec, starts, most(r.wait_ms, counted_early_ms(spec, 0)));
    add(&w, spec, failures, wait_ms);
    /* The long wait may be spread over all failed checks, each of which rounds it up again. */
    if (has_long_wait) {
        const bool is_on_beat = COUNTED_WAIT_MS % spec->analysis.interval_ms == 0;

        add(&w, spec, 1,
            COUNTED_LONG_WAIT_MS - COUNTED_WAIT_MS + counted_slack_ms(spec) +
                (is_on_beat ? 1 : failures) * spec->analysis.interval_ms);
    }
    if (steps_to_all_users(spec))
        add(&w, spec, 1, r.gather_ms);
    if (r.warm_ms > 0) /* a value that the warm-up excuses starts its metric's wait again */
        add(&w, spec, pace_warms_up_again(spec) ? count_steps(spec) + (spec->watch_ms > 0) : 1,
            r.warm_ms);
    /* Each forgiven result is followed by a whole window. */
    add(&w, spec, forgiven_results(spec, &r, failures), window_ms);
    return w;
}

int64_t request_waits_unjudged_ticks(const struct spec *spec, int32_t failed_checks)
{
    const struct reasons r = reasons_of(spec);
    const int64_t failures = failures_before_end(spec, failed_checks);
    const int64_t forgiven = failed_checks > 0 ? forgiven_results(spec, &r, failures) : 0;

    if (spec->skip_analysis || !counted_has_clock(spec) || !deviates(spec, JUDGED_OR_ENDED))
        return 0;
    return product(sum(pace_analysis_checks(spec) + failures, forgiven),
                   spec_unjudged_checks(spec) - 1);
}
