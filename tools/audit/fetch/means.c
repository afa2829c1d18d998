#include "tools/audit/fetch/means.h"

#include <math.h>

#include "sim/models/models.h"

enum { BOUNDS = MODEL_BUCKETS - 1 }; /* as many as a run keeps apart */

/* The requests of one slot, in groups that took about equally long. The fastest come first. */
struct groups {
    uint32_t count;
    double requests[HISTORY_BOUNDS_MAX + 1], ms[HISTORY_BOUNDS_MAX + 1];
};

/* ---- how the times spread ---- */

/* Return the latency distribution of the default simulation model, as shares of the requests. */
static struct groups usual_spread(void)
{
    static const double bounds_ms[] = {15, 25, 35, 50, 70, 100, 140, 200, 300};
    const struct latency assumed =
        latency_log_normal(LATENCY_ASSUMED_MEDIAN_MS, LATENCY_ASSUMED_P99_MS);
    const uint32_t last = sizeof bounds_ms / sizeof *bounds_ms;
    struct groups g = {.count = last + 1};
    double before = 0;

    for (uint32_t b = 0; b <= last; b++) {
        const double up_to = b < last ? latency_share(&assumed, bounds_ms[b]) : 1;

        g.requests[b] = up_to - before;
        g.ms[b] = history_middle_ms(bounds_ms, last, b);
        before = up_to;
    }
    return g;
}

static void read_spread(const struct history *h, uint32_t slot, struct groups *g)
{
    g->count = h->bound_count + 1;
    for (uint32_t b = 0; b < g->count; b++) {
        g->requests[b] = history_column(h, HISTORY_TIMED + b)[slot];
        if (b < h->bound_count)
            g->requests[b] -= history_column(h, HISTORY_SLOWER + b)[slot];
        g->ms[b] = history_middle_ms(h->bounds_ms, h->bound_count, b);
    }
}

/*
 * Scale the latency distribution `g` to `n` requests, with a whole number in each group, and to the
 * mean latency `mean_ms`.
 */
static void fit(struct groups *g, uint32_t n, double mean_ms)
{
    double all = 0, up_to = 0, given = 0, total_ms = 0;

    for (uint32_t b = 0; b < g->count; b++)
        all += g->requests[b];
    for (uint32_t b = 0; b < g->count; b++) {
        up_to += g->requests[b];
        g->requests[b] = (uint32_t)(n * (up_to / all) + 0.5) - given;
        given += g->requests[b];
        total_ms += g->requests[b] * g->ms[b];
    }
    for (uint32_t b = 0; b < g->count; b++)
        g->ms[b] *= n * mean_ms / total_ms;
}

/* ---- the new histogram ---- */

/*
 * Choose the bucket bounds of `h`, beginning well below the usual mean. They are round numbers,
 * because advice offers them as latency bounds.
 */
static void choose_bounds(struct history *h, double usual_ms)
{
    static const double steps[] = {1, 1.5, 2.5, 4, 6};
    const uint32_t step_count = sizeof steps / sizeof *steps;
    double decade = 1;

    h->bound_count = 0;
    for (uint32_t i = 0; h->bound_count < BOUNDS; i++) {
        const double bound_ms = decade * steps[i % step_count];

        if (bound_ms >= usual_ms / 8)
            h->bounds_ms[h->bound_count++] = bound_ms;
        decade *= i % step_count == step_count - 1 ? 10 : 1;
    }
}

/*
 * Add the requests of `g` to a slot's histogram, and preserve their mean latency. A request is
 * taken to lie in the middle of its bucket, so each group is split between the two buckets around
 * its latency. The rounding error is carried to the next group.
 */
static void place(struct history *h, uint32_t slot, const struct groups *g)
{
    double lost_ms = 0;

    for (uint32_t i = g->count; i-- > 0;) {
        const double n = g->requests[i], ms = n > 0 ? g->ms[i] + lost_ms / n : 0;
        uint32_t low = 0, upper;
        double low_ms, high_ms, part;

        if (n <= 0)
            continue;
        while (low + 1 < BOUNDS && history_middle_ms(h->bounds_ms, BOUNDS, low + 1) <= ms)
            low++;
        low_ms = history_middle_ms(h->bounds_ms, BOUNDS, low);
        high_ms = history_middle_ms(h->bounds_ms, BOUNDS, low + 1);
        part = (ms - low_ms) / (high_ms - low_ms);
        upper = (uint32_t)(n * (part < 0 ? 0 : part > 1 ? 1 : part) + 0.5);
        lost_ms = n * ms - (n - upper) * low_ms - upper * high_ms;
        for (uint32_t b = 0; b <= low; b++)
            history_column(h, HISTORY_TIMED + b)[slot] += (uint32_t)n;
        history_column(h, HISTORY_SLOWER + low)[slot] += upper;
    }
}

static double usual_mean(uint32_t slots, const float *counts, const float *sums)
{
    double count = 0, sum = 0;

    for (uint32_t i = 0; i < slots; i++)
        if (!isnan(counts[i]) && !isnan(sums[i])) {
            count += (double)counts[i];
            sum += (double)sums[i];
        }
    return count > 0 ? sum / count : 0;
}

int means_spread(struct history *h, const float *counts, const float *sums, double unit_ms)
{
    const struct groups usual = usual_spread();
    struct history spread = *h;
    int rc;

    choose_bounds(&spread, usual_mean(h->count, counts, sums) * unit_ms);
    rc = history_allocate(&spread);
    if (rc != 0)
        return rc;
    for (uint32_t i = 0; i < h->count; i++) {
        const uint32_t n = isnan(counts[i]) ? HISTORY_GAP : (uint32_t)((double)counts[i] + 0.5);
        struct groups g;

        history_column(&spread, HISTORY_REQUESTS)[i] = n;
        if (n == HISTORY_GAP || n == 0 || isnan(sums[i]))
            continue;
        if (history_column(h, HISTORY_TIMED)[i] > 0)
            read_spread(h, i, &g);
        else
            g = usual;
        fit(&g, n, (double)sums[i] / (double)counts[i] * unit_ms);
        place(&spread, i, &g);
    }
    history_release(h);
    *h = spread;
    return 0;
}
