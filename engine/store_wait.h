/*
 * engine/store_wait.h — how long a check waits for a metric store that is behind.
 *
 * The operator measures the delay, and says so in answer.is_pending. The commands that promise a
 * duration know no delay, and use these limits.
 */
#ifndef COALMINE_ENGINE_STORE_WAIT_H
#define COALMINE_ENGINE_STORE_WAIT_H

#include "engine/least.h"
#include "engine/spec.h"

#define STORE_DELAY_USUAL_MS (30 * SECOND_MS) /* that of VictoriaMetrics */
#define STORE_DELAY_MAX_MS (5 * MINUTE_MS)    /* a longer delay counts as none */
/* Samples may have stopped for good, so they add at most two minutes. Ticks are not punctual. */
#define LATE_SAMPLES_MAX_MS (2 * MINUTE_MS + SECOND_MS)

/* How much of a step the store must have seen. This leaves room for a tick that comes early. */
static inline ms_t store_needed_part_ms(const struct spec *spec)
{
    return least(spec->analysis.interval_ms, MINUTE_MS) * 3 / 4;
}

/* From how long after a step a rate() needs two samples. Earlier ones may lack its requests. */
static inline ms_t store_step_arrives_ms(const struct spec *spec)
{
    return least(store_needed_part_ms(spec), 10 * SECOND_MS);
}

/* How much longer this delay makes the first step, and again the last one. */
static inline ms_t store_wait_ms(const struct spec *spec, ms_t delay_ms)
{
    const ms_t interval_ms = spec->analysis.interval_ms;

    return most(delay_ms + store_needed_part_ms(spec) - 1, 0) / interval_ms * interval_ms;
}

/* Would a check wait for the store of a metric, if that store were behind? */
static inline bool store_may_delay(const struct spec *spec)
{
    return deviates(spec, NEWEST_WINDOW) && !spec->skip_analysis && spec_deciding_metrics(spec) > 0;
}

#endif
