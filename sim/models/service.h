/*
 * sim/models/service.h — a made-up service and its history: quiet nights and weekends, bursts of
 * traffic, and a dependency that stumbles for some minutes at a time.
 */
#ifndef COALMINE_SIM_MODELS_SERVICE_H
#define COALMINE_SIM_MODELS_SERVICE_H

#include "sim/models/history.h"

#define SERVICE_START_MS INT64_C(1767571200000) /* Monday, 2026-01-05 00:00 UTC */

struct service_traits {
    double rps;                       /* mean over a working day, without bursts */
    double night, weekend;            /* traffic at 03:00 over that at 15:00; over a working day */
    double burst_share, burst_factor; /* of the minutes; of their traffic */
    double errors;                    /* share of the requests that fail in a good minute */
    double stumble_share;             /* of the minutes */
    double stumble_minutes;           /* mean length of one; lengths are geometric */
    double stumble_errors;            /* mean; each stumble draws its own, from 0 to twice that */
    double stumble_slowdown;          /* of the latency */
    double median_ms, p99_ms;         /* log-normal, counted in Istio's buckets up to 10 s */
    ms_t scrape_ms;
};

/* The service that stands in where nothing is known. */
struct service_traits service_typical(void);
/* A service drawn by chance, from a small one to a busy one. */
struct service_traits service_random(uint64_t seed);
/* Its minutes from SERVICE_START_MS on. 0 or -ENOMEM; release with history_release. */
int service_history(struct history *ret_history, const struct service_traits *traits, uint64_t seed,
                    uint32_t days);

#endif
