/*
 * Metric stores that are behind (store_delay.h). Their answer may describe the traffic
 * before a step, so it must neither promote a version nor count as the silence of a new one.
 *
 * The wait ends by itself, when the step is older than the store's delay and the part that it
 * needs.
 */
#include "adapters/metrics/providers/store_delay.h"
#include "adapters/operator/ask/perform.h"
#include "engine/counted.h"
#include "engine/duration.h"
#include "engine/least.h"

/* Samples may have stopped for good, so they add at most two minutes. Ticks are not punctual. */
#define LATE_SAMPLES_MAX_MS (2 * MINUTE_MS + SECOND_MS)

/* The wall time at which the step began that this answer must cover; 0 = any step will do. */
static int64_t needed_step_ms(struct op_tick *t, const struct answer *answer)
{
    if (answer->outcome == OUTCOME_NO_VALUE)
        return step_time_first_ms(t);
    if (answer->outcome == OUTCOME_OK && rollout_check_promotes(t->job->rollout, t->spec))
        return step_time_newest_ms(t);
    return 0;
}

/* An empty count waits for the first minute of traffic, so the store must have seen that minute. */
static ms_t needed_part_ms(const struct spec *spec, const struct answer *answer)
{
    const bool awaits_scrape = answer->outcome == OUTCOME_NO_VALUE && answer->counted_ms > 0;

    return most(store_needed_part_ms(spec),
                awaits_scrape ? COUNTED_SCRAPE_MS - counted_slack_ms(spec) : 0);
}

/* An empty answer has no samples whose age could be measured. */
static bool may_await_samples(struct store_delay delay, const struct answer *answer, ms_t age_ms)
{
    return delay.is_measured && answer->outcome == OUTCOME_OK && age_ms <= LATE_SAMPLES_MAX_MS;
}

static void explain_wait(struct op_tick *t, struct store_delay delay, const struct answer *answer)
{
    strbuf_clear(&t->text);
    if (delay.is_unanswered)
        strbuf_adds(&t->text, "its store did not say how late it is, and may not have reached");
    else
        strbuf_addf(&t->text, "its store is %s behind, and has not yet seen enough of",
                    duration_text(delay.ms).text);
    strbuf_adds(&t->text, answer->outcome == OUTCOME_OK ? " the last step" : " the first step");
}

void late_store_await(struct op_tick *t, const struct measure *m, const char *query,
                      struct answer *answer)
{
    const struct clock *clock = t->op->o.clock;
    struct store_delay delay;
    ms_t step_ms, age_ms, harmless_ms, delay_ms, limit_ms;
    bool awaits_samples;

    if (!deviates(&t->op->o, NEWEST_WINDOW) || !measure_decides(t, m->spec, m->ask))
        return;
    step_ms = needed_step_ms(t, answer);
    age_ms = clock->wall_ms(clock->self) - step_ms;
    harmless_ms = age_ms - needed_part_ms(t->spec, answer);
    /* A step in the future was timed by another clock, and would make the wait endless. */
    if (step_ms == 0 || age_ms < 0 || age_ms >= STORE_DELAY_MAX_MS + store_needed_part_ms(t->spec))
        return;
    delay = store_delay_ask(m->provider, &t->web, clock);
    if (delay.is_measured && m->ask->index < JUDGED_METRICS_MAX)
        t->job->ask->store_delay_ms[m->ask->index] = delay.ms;
    if (answer->measured_to_ms != 0) {
        answer->measured_from_ms -= delay.ms;
        answer->measured_to_ms -= delay.ms;
    }
    awaits_samples = delay.ms <= most(harmless_ms, 0) && may_await_samples(delay, answer, age_ms);
    if (awaits_samples)
        delay.ms = store_overdue_ms(m->provider, &t->web, clock, query, t->arena);
    delay_ms = delay.is_unanswered ? STORE_DELAY_USUAL_MS : delay.ms;
    if (delay_ms == 0 || delay_ms <= harmless_ms)
        return;
    answer->is_pending = true;
    explain_wait(t, delay, answer);
    limit_ms = awaits_samples ? LATE_SAMPLES_MAX_MS : delay_ms + needed_part_ms(t->spec, answer);
    t->keep->late_until_ms = most(t->keep->late_until_ms, step_ms + limit_ms);
}

ms_t late_store_known_delay_ms(const struct op_tick *t)
{
    ms_t longest_ms = 0;

    for (uint32_t i = 0; i < t->spec->analysis.metric_count && i < JUDGED_METRICS_MAX; i++)
        longest_ms = most(longest_ms, t->job->ask->store_delay_ms[i]);
    return longest_ms;
}
