/*
 * Metric stores that answer for the past (store_delay.h). Their answer may describe the traffic
 * before a step, so it must neither promote a version nor count as the silence of a new one.
 *
 * The wait ends by itself, when the step is older than the store's delay and the part that it
 * needs.
 */
#include "adapters/metrics/providers/store_delay.h"
#include "adapters/operator/ask/perform.h"
#include "engine/duration.h"
#include "engine/least.h"

/* How much of a step the store must have seen. This leaves room for a tick that comes early. */
static ms_t needed_part_ms(const struct spec *spec)
{
    return least(spec->analysis.interval_ms, MINUTE_MS) * 3 / 4;
}

/* The wall time at which the step began that this answer must cover; 0 = any step will do. */
static int64_t needed_step_ms(struct op_tick *t, const struct answer *answer)
{
    if (answer->outcome == OUTCOME_NO_VALUE)
        return step_time_first_ms(t);
    if (answer->outcome == OUTCOME_OK && rollout_check_promotes(t->job->rollout, t->spec))
        return step_time_newest_ms(t);
    return 0;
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

void late_store_await(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const struct clock *clock = t->op->o.clock;
    struct store_delay delay;
    ms_t step_ms, age_ms, harmless_ms, delay_ms;

    if (!deviates(&t->op->o, NEWEST_WINDOW) || !measure_decides(t, m->spec, m->ask))
        return;
    step_ms = needed_step_ms(t, answer);
    age_ms = clock->wall_ms(clock->self) - step_ms;
    harmless_ms = age_ms - needed_part_ms(t->spec);
    /* A step in the future was timed by another clock, and would make the wait endless. */
    if (step_ms == 0 || age_ms < 0 || harmless_ms >= STORE_DELAY_MAX_MS)
        return;
    delay = store_delay_ask(m->provider, &t->web, clock);
    delay_ms = delay.is_unanswered ? STORE_DELAY_USUAL_MS : delay.ms;
    if (delay_ms == 0 || delay_ms <= harmless_ms)
        return;
    answer->is_pending = true;
    explain_wait(t, delay, answer);
}
