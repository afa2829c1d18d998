#include "sim/models/synthetic.h"

#include "engine/real.h"
#include "sim/models/models.h"
#include "sim/stat.h"

#define STREAM_TRAITS 0x53455256u
#define STREAM_MINUTES 0x53455257u
#define DAY_MINUTES 1440u
#define BURST_MINUTES 5.0 /* mean length */
#define FIRST_BOUND 2     /* of Istio's: 5 ms */
#define BOUNDS 11         /* up to 10 s */

struct service_traits service_typical(void)
{
    return (struct service_traits){.rps = 10,
                                   .night = 0.2,
                                   .weekend = 0.7,
                                   .burst_share = 0.02,
                                   .burst_factor = 3,
                                   .errors = 0.001,
                                   .stumble_share = 0.02,
                                   .stumble_minutes = 3,
                                   .stumble_errors = 0.05,
                                   .stumble_slowdown = 2,
                                   .median_ms = LATENCY_ASSUMED_MEDIAN_MS,
                                   .p99_ms = LATENCY_ASSUMED_P99_MS,
                                   .scrape_ms = 15000};
}

/* As likely to be doubled as halved. */
static double between(struct rng *rng, double low, double high)
{
    return low * real_exp(rng_unit(rng) * real_log(high / low));
}

struct service_traits service_random(uint64_t seed)
{
    struct rng rng = rng_init(seed, 0, STREAM_TRAITS);
    struct service_traits t;

    t.rps = between(&rng, 1, 100);
    t.night = between(&rng, 0.03, 0.5);
    t.weekend = between(&rng, 0.4, 1);
    t.burst_share = between(&rng, 0.005, 0.05);
    t.burst_factor = between(&rng, 2, 6);
    t.errors = between(&rng, 0.0003, 0.005);
    t.stumble_share = between(&rng, 0.005, 0.04);
    t.stumble_minutes = between(&rng, 1.5, 5);
    t.stumble_errors = between(&rng, 0.02, 0.2);
    t.stumble_slowdown = between(&rng, 1, 4);
    t.median_ms = between(&rng, 20, 80);
    t.p99_ms = t.median_ms * between(&rng, 2, 5);
    t.scrape_ms = rng_chance(&rng, 500000) ? 15000 : 30000;
    return t;
}

/* One minute of a chain with two states, which is on for `share` of the time. */
static bool is_on(struct rng *rng, bool was_on, double share, double mean_minutes)
{
    double ends = 1 / mean_minutes;

    return rng_unit(rng) < (was_on ? 1 - ends : ends * share / (1 - share));
}

/* Of the requests above the bound before, the share that is above each bound. */
static void fill_steps(const struct history *h, const struct service_traits *t, double slowdown,
                       double *ret_steps)
{
    const struct latency latency = latency_log_normal(t->median_ms, t->p99_ms);
    double before = 1;

    for (uint32_t b = 0; b < BOUNDS; b++) {
        double above = 1 - latency_share(&latency, h->bounds_ms[b] / slowdown);

        ret_steps[b] = before > 0 ? above / before : 0;
        before = above;
    }
}

int service_history(struct history *ret_history, const struct service_traits *t, uint64_t seed,
                    uint32_t days)
{
    struct history h = {.start_ms = SERVICE_START_MS,
                        .step_ms = MINUTE_MS,
                        .scrape_ms = t->scrape_ms,
                        .count = days * DAY_MINUTES,
                        .bound_count = BOUNDS};
    struct arrivals day = {.diurnal_period_ms = (ms_t)DAY_MINUTES * MINUTE_MS};
    ms_t next = MS_NEVER;
    struct rng rng = rng_init(seed, 0, STREAM_MINUTES);
    double steps[2][BOUNDS], stumble_errors = 0;
    bool bursts = false, stumbles = false;
    int rc = history_allocate(&h);

    if (rc != 0)
        return rc;
    for (uint32_t b = 0; b < BOUNDS; b++)
        h.bounds_ms[b] = model_bucket_bounds[FIRST_BOUND + b];
    fill_steps(&h, t, 1, steps[0]);
    fill_steps(&h, t, t->stumble_slowdown, steps[1]);
    day.rps = t->rps;
    day.diurnal_amplitude = (1 - t->night) / (1 + t->night);
    day.diurnal_phase_ms = (ms_t)15 * 60 * MINUTE_MS; /* the sine is highest at 15:00 */
    for (uint32_t i = 0; i < h.count; i++) {
        double rate = arrivals_rate(&day, (ms_t)i * MINUTE_MS, &next);
        uint64_t n;

        if (!stumbles)
            stumble_errors = 2 * t->stumble_errors * rng_unit(&rng);
        stumbles = is_on(&rng, stumbles, t->stumble_share, t->stumble_minutes);
        bursts = is_on(&rng, bursts, t->burst_share, BURST_MINUTES);
        rate *= (i / DAY_MINUTES % 7 >= 5 ? t->weekend : 1) * (bursts ? t->burst_factor : 1);
        n = stat_poisson(&rng, rate * 60);
        history_column(&h, HISTORY_REQUESTS)[i] = (uint32_t)n;
        history_column(&h, HISTORY_TIMED)[i] = (uint32_t)n;
        history_column(&h, HISTORY_FAILED)[i] =
            (uint32_t)stat_binomial(&rng, n, t->errors + (stumbles ? stumble_errors : 0));
        for (uint32_t b = 0; b < BOUNDS; b++) {
            n = stat_binomial(&rng, n, steps[stumbles][b]);
            history_column(&h, HISTORY_SLOWER + b)[i] = (uint32_t)n;
        }
    }
    *ret_history = h;
    return 0;
}
