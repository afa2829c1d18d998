/* sim/service/scrapes.h — when the metric server samples a service. */
#ifndef COALMINE_SIM_SERVICE_SCRAPES_H
#define COALMINE_SIM_SERVICE_SCRAPES_H

#include "engine/units.h"

#define SCRAPE_ASSUMED_MS 15000 /* unless the user states an interval */

struct scrape_times {
    ms_t every_ms; /* above 0 */
    ms_t ago_ms;   /* from the last scrape before time 0 to that time */
};

/* Return the time of the last scrape up to and including `at_ms`. */
static inline ms_t scrapes_last(struct scrape_times s, ms_t at_ms)
{
    return (at_ms + s.ago_ms) / s.every_ms * s.every_ms - s.ago_ms;
}

/* Return the time of the first scrape after `at_ms`. */
static inline ms_t scrapes_next(struct scrape_times s, ms_t at_ms)
{
    return scrapes_last(s, at_ms) + s.every_ms;
}

/* Can a time of `length_ms` pass with fewer than the two samples that a rate needs? */
static inline bool scrapes_may_lack_two(ms_t every_ms, ms_t length_ms)
{
    return length_ms < 2 * every_ms;
}

/*
 * Return how long after their first request the series of some of `pods` new pods have a second
 * sample, as a median. Each pod is scraped at a moment of its own, so that takes one to two
 * intervals.
 */
ms_t scrapes_second_sample_ms(ms_t every_ms, int32_t pods);

#endif
