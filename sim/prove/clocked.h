/*
 * sim/prove/clocked.h — the longest waits for requests (engine/counted.h) and for a metric store
 * (engine/store_wait.h).
 *
 * The clock ends these waits, and the search has no clock. A check that waits changes no state of
 * the search, so each function returns what such checks can add to a time of the search.
 */
#ifndef COALMINE_SIM_PROVE_CLOCKED_H
#define COALMINE_SIM_PROVE_CLOCKED_H

#include "sim/prove/graph.h"

struct clocked_wait {
    ms_t ms;
    bool for_requests, for_store;
};

/* With `first_fails`, the first check fails for lack of load, which starts the clock again. */
struct clocked_wait clocked_in_healthy_release(const struct graph *g, bool first_fails);
struct clocked_wait clocked_in_any_release(const struct graph *g);
/* Between two checks that pass or fail. */
struct clocked_wait clocked_without_result(const struct graph *g);

#endif
