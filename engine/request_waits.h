/*
 * engine/request_waits.h — how much the waits of engine/counted.h can delay a release.
 *
 * Whatever prints a worst case or chooses a timeout takes it from here.
 */
#ifndef COALMINE_ENGINE_REQUEST_WAITS_H
#define COALMINE_ENGINE_REQUEST_WAITS_H

#include "engine/spec.h"

struct request_waits {
    ms_t ms;       /* a whole number of intervals, or MS_NEVER */
    int64_t count; /* how many times it waits. A slow webhook can prolong each time by a tick. */
};

/*
 * The longest that a release with so many failed checks can wait for values and requests, beyond
 * pace_release_ms() and one interval for each failed or forgiven check. Pass analysis.threshold for
 * the worst case. The clock ends these waits. Ticks that count against the progress deadline, and
 * the wait for a late store (engine/store_wait.h), come on top.
 */
struct request_waits request_waits_longest(const struct spec *spec, int32_t failed_checks);
/*
 * The most ticks that such a release can spend without a result, after the clock has ended those
 * waits. The progress deadline limits them, but it starts again with each result.
 */
[[nodiscard]] int64_t request_waits_unjudged_ticks(const struct spec *spec, int32_t failed_checks);
/* The longest limit of one wait for requests after so many failed checks; 0 if none has a count. */
[[nodiscard]] ms_t request_waits_limit_ms(const struct spec *spec, int32_t failed_checks);

#endif
