/*
 * sim/models/synthetic.h — generates the history of a synthetic service: quiet nights and weekends,
 * bursts of traffic, and "stumbles", in which a dependency degrades for some minutes.
 */
#ifndef COALMINE_SIM_MODELS_SYNTHETIC_H
#define COALMINE_SIM_MODELS_SYNTHETIC_H

#include "sim/models/history.h"

#define SERVICE_START_MS INT64_C(1767571200000) /* Monday, 2026-01-05 00:00 UTC */

struct service_traits {
    double rps;                       /* mean over a working day, without bursts */
    double night, weekend;            /* traffic ratios: 03:00 to 15:00; weekend to working day */
    double burst_share, burst_factor; /* share of minutes in a burst; its traffic multiplier */
    double errors;                    /* share of the requests that fail in a good minute */
    double stumble_share;             /* share of minutes in a stumble */
    double stumble_minutes;           /* mean length of a stumble; geometrically distributed */
    double stumble_errors;            /* mean extra error rate; each stumble has 0 to twice that */
    double stumble_slowdown;          /* latency multiplier during a stumble */
    double median_ms, p99_ms;         /* log-normal, counted in Istio's buckets up to 10 s */
    ms_t scrape_ms;
};

/* The default service, for use when there is no data. */
struct service_traits service_typical(void);
/* A random service, with 1 to 100 requests a second. */
struct service_traits service_random(uint64_t seed);
/* Generate one slot a minute from SERVICE_START_MS. 0 or -ENOMEM; free with history_release(). */
int service_history(struct history *ret_history, const struct service_traits *traits, uint64_t seed,
                    uint32_t days);

#endif
