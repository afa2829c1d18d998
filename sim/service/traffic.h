/* sim/service/traffic.h — how many requests users and load tests send to a service. */
#ifndef COALMINE_SIM_SERVICE_TRAFFIC_H
#define COALMINE_SIM_SERVICE_TRAFFIC_H

#include "engine/units.h"

struct rate_step {
    ms_t at_ms;
    double per_second; /* requests */
};

struct arrivals {
    /* The users' requests per second: rps * trace(t) * (1 + amplitude * sin(2 pi t / period)). */
    double rps;
    const struct rate_step *steps; /* sorted; they replace `rps`, which counts before the first */
    uint32_t step_count;
    /* A rate for each slot, repeated from its start; NULL = none. `rps` scales it unless 0. */
    const double *trace;
    uint32_t trace_count;
    ms_t trace_slot_ms;
    double diurnal_amplitude; /* 0..1 */
    ms_t diurnal_period_ms;
    ms_t diurnal_phase_ms; /* the time of day at time 0 */

    /* Load tests, while they run. */
    double load_rps;        /* to the canary alone */
    double routed_load_rps; /* by the users' route, so the weight splits them */
};

/*
 * Return the users' requests per second at a time. If a step changes that rate before `*next`, move
 * `*next` to that step.
 */
double arrivals_rate(const struct arrivals *a, ms_t at_ms, ms_t *next);
/* Return the lowest rate of `rps`, the trace and the day. */
double arrivals_quietest(const struct arrivals *a);
/* Return the mean rate of `rps` and the trace. */
double arrivals_mean(const struct arrivals *a);
/*
 * Return how many checks it takes on average to gather `wanted` requests, if each interval brings
 * `per_check`.
 */
double arrivals_checks_for(double wanted, double per_check);

#endif
