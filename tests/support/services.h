/*
 * tests/support/services.h — 100 made-up services on which forecasts are judged, and what really
 * happens to their good releases.
 *
 * The releases are played here by Flagger's counting rule, without the engine and the what-if
 * model: steps of 10 % up to 50 %, one check a minute, 99 % success and a P99 of 500 ms. An empty
 * window waits until its chance is one in a million, and ten waits in a row end the release.
 */
#ifndef COALMINE_TEST_SERVICES_H
#define COALMINE_TEST_SERVICES_H

#include "engine/real.h"
#include "sim/models/synthetic.h"
#include "sim/stat.h"

#define SERVICE_WEEK 10080u /* minutes */
#define SERVICE_BOUND_500_MS 6

/* The first 100 seeds whose four weeks have at least 2 % of false rollbacks if every empty
 * window fails. Never choose anew. */
static const uint16_t service_seeds[100] = {
    4,   5,   6,   8,   12,  13,  16,  17,  20,  23,  24,  25,  26,  28,  32,  33,  34,
    36,  37,  40,  41,  44,  48,  52,  53,  56,  61,  64,  68,  69,  72,  76,  80,  81,
    82,  84,  88,  92,  93,  96,  97,  100, 105, 108, 109, 112, 116, 120, 121, 124, 125,
    128, 129, 132, 133, 134, 137, 140, 144, 145, 148, 149, 152, 156, 160, 161, 162, 163,
    164, 169, 172, 175, 176, 180, 184, 188, 189, 192, 193, 196, 198, 200, 201, 208, 209,
    210, 212, 213, 215, 216, 217, 220, 221, 224, 228, 232, 233, 234, 236, 239};

static inline int service_threshold(uint64_t seed)
{
    return 2 + (int)(seed % 4);
}

enum service_check { SERVICE_PASSES, SERVICE_FAILS, SERVICE_WAITS };

static inline enum service_check service_check(const struct history *h, struct rng *rng,
                                               uint32_t minute, int weight, double *surprise)
{
    double share = weight / 100.0 * (double)(h->step_ms - h->scrape_ms) / (double)h->step_ms;
    uint32_t all = history_column(h, HISTORY_REQUESTS)[minute];
    uint32_t all_failed = history_column(h, HISTORY_FAILED)[minute];
    uint32_t all_slow = history_column(h, HISTORY_SLOWER + SERVICE_BOUND_500_MS)[minute];
    uint64_t failed = stat_binomial(rng, all_failed, share);
    uint64_t n = failed + stat_binomial(rng, all - all_failed, share);

    *surprise = n == 0 ? *surprise - all * (1 - weight / 100.0) * real_log(1 - weight / 100.0) : 0;
    if (n == 0)
        return *surprise < real_log(1e6) ? SERVICE_WAITS : SERVICE_FAILS;
    return failed * 100 > n || stat_binomial(rng, n, (double)all_slow / all) * 100 > n
               ? SERVICE_FAILS
               : SERVICE_PASSES;
}

/* The share that is rolled back, of releases that start at every `stride`-th of these minutes. */
static inline double service_rollbacks(const struct history *h, int threshold, uint32_t first,
                                       uint32_t count, uint32_t stride)
{
    struct rng rng = rng_init(1, first, 0);
    uint32_t releases = 0, rolled_back = 0;

    for (uint32_t start = first; start + 10 < first + count; start += stride, releases++) {
        int weight = 10, failed = 0, waits = 0;
        double surprise = 0;

        for (uint32_t minute = start; weight <= 50 && failed < threshold && waits < 10; minute++) {
            enum service_check check = service_check(h, &rng, minute % h->count, weight, &surprise);

            waits = check == SERVICE_WAITS ? waits + 1 : 0;
            failed += check == SERVICE_FAILS;
            weight += check == SERVICE_PASSES ? 10 : 0;
        }
        rolled_back += weight <= 50;
    }
    return (double)rolled_back / releases;
}

#endif
