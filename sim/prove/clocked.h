/*
 * sim/prove/clocked.h — the longest waits for requests (engine/counted.h) and for a metric store
 * (engine/store_wait.h).
 *
 * The clock ends these waits, and the search has no clock. Its times leave out the checks that wait
 * (MOVE_WAITS_BY_CLOCK), so each function returns what such checks can add to them.
 */
#ifndef COALMINE_SIM_PROVE_CLOCKED_H
#define COALMINE_SIM_PROVE_CLOCKED_H

#include "sim/prove/graph.h"

struct clocked_wait {
    ms_t ms;
    bool for_requests, for_store;
};

/* In a whole release that has up to so many failed checks. */
struct clocked_wait clocked_in_release(const struct graph *g, int32_t failed_checks);
/* What checks without a result can add to any release, apart from those waits. */
[[nodiscard]] ms_t clocked_unjudged_ms(const struct graph *g);
/* Between two checks that pass or fail. */
struct clocked_wait clocked_without_result(const struct graph *g);

#endif
