/*
 * Metric stores that are behind, or between two scrapes (store_delay.h). Their answer may describe
 * the traffic before a step, so it must neither promote a version nor count as its silence.
 *
 * The wait ends by itself, when the step is older than the store's delay and the part that it
 * needs.
 */
#include "adapters/metrics/providers/store_delay.h"
#include "adapters/operator/ask/perform.h"
#include "engine/counted.h"
#include "engine/duration.h"
#include "engine/least.h"

/* The store must have seen `part_ms` of the step that began at the wall time `step_ms`. */
struct needed_step {
    int64_t step_ms;
    ms_t part_ms;
    const char *query; /* whose samples must be from that step too; or NULL */
};

static bool may_wait(const struct op_tick *t, const struct measure *m)
{
    return deviates(&t->op->o, NEWEST_WINDOW) && measure_decides(t, m->spec, m->ask);
}

static struct store_progress ask_progress(struct op_tick *t, const struct measure *m,
                                          struct needed_step needed)
{
    const struct clock *clock = t->op->o.clock;
    const ms_t age_ms = clock->wall_ms(clock->self) - needed.step_ms;
    /* Delays are whole seconds, and a step is timed a moment after its tick has begun. */
    const ms_t harmless_ms = most(age_ms + SECOND_MS / 2 - needed.part_ms, 0);
    struct store_progress p = {};
    struct store_delay delay;

    /* A step in the future was timed by another clock, and would make the wait endless. */
    if (needed.step_ms == 0 || age_ms < 0 ||
        age_ms >= STORE_DELAY_MAX_MS + store_needed_part_ms(t->spec))
        return (struct store_progress){};
    delay = store_delay_ask(m->provider, &t->web, clock);
    if (delay.is_measured && m->ask->index < JUDGED_METRICS_MAX)
        t->job->ask->store_delay_ms[m->ask->index] = delay.ms;
    p.is_unanswered = delay.is_unanswered;
    p.delay_ms = delay.ms;
    p.behind_ms = delay.is_unanswered ? STORE_DELAY_USUAL_MS : delay.ms;
    if (p.behind_ms > harmless_ms) {
        p.until_ms = needed.step_ms + p.behind_ms + needed.part_ms;
    } else if (needed.query && delay.is_measured && age_ms <= LATE_SAMPLES_MAX_MS) {
        const ms_t recent_ms = age_ms - delay.ms - store_step_arrives_ms(t->spec);
        const struct store_samples samples =
            store_samples_ask(m->provider, &t->web, clock, needed.query, recent_ms, t->arena);

        p.behind_ms = samples.age_ms > harmless_ms ? samples.age_ms : 0;
        if (p.behind_ms > 0 || samples.lacks_second)
            p.until_ms = needed.step_ms + LATE_SAMPLES_MAX_MS;
    }
    return p;
}

struct store_progress late_store_ask(struct op_tick *t, const struct measure *m, const char *query)
{
    if (!may_wait(t, m) || !rollout_check_promotes(t->job->rollout, t->spec))
        return (struct store_progress){};
    return ask_progress(
        t, m, (struct needed_step){step_time_newest_ms(t), store_needed_part_ms(t->spec), query});
}

/* An empty count waits for the first minute of traffic, so the store must have seen that minute. */
static struct needed_step first_step(const struct op_tick *t, const struct answer *answer)
{
    const ms_t scrape_ms =
        answer->counted_ms > 0 ? COUNTED_SCRAPE_MS - counted_slack_ms(t->spec) : 0;

    return (struct needed_step){.step_ms = step_time_first_ms(t),
                                .part_ms = most(store_needed_part_ms(t->spec), scrape_ms)};
}

static void explain_wait(struct op_tick *t, struct store_progress p, const struct answer *answer)
{
    strbuf_clear(&t->text);
    if (p.is_unanswered)
        strbuf_adds(&t->text, "its store did not say how late it is, and may not have reached");
    else if (p.behind_ms == 0)
        strbuf_adds(&t->text, "its rate() needs a second sample from");
    else
        strbuf_addf(&t->text, "its store is %s behind, and has not yet seen enough of",
                    duration_text(p.behind_ms).text);
    strbuf_adds(&t->text, answer->outcome == OUTCOME_OK ? " the last step" : " the first step");
}

void late_store_await(struct op_tick *t, const struct measure *m, struct store_progress last_step,
                      struct answer *answer)
{
    struct store_progress p = {};

    if (answer->outcome == OUTCOME_OK)
        p = last_step;
    else if (answer->outcome == OUTCOME_NO_VALUE && may_wait(t, m))
        p = ask_progress(t, m, first_step(t, answer));
    if (answer->measured_to_ms != 0) {
        answer->measured_from_ms -= p.delay_ms;
        answer->measured_to_ms -= p.delay_ms;
    }
    if (p.until_ms == 0)
        return;
    answer->is_pending = true;
    explain_wait(t, p, answer);
    t->keep->late_until_ms = most(t->keep->late_until_ms, p.until_ms);
}

ms_t late_store_known_delay_ms(const struct op_tick *t)
{
    ms_t longest_ms = 0;

    for (uint32_t i = 0; i < t->spec->analysis.metric_count && i < JUDGED_METRICS_MAX; i++)
        longest_ms = most(longest_ms, t->job->ask->store_delay_ms[i]);
    return longest_ms;
}
