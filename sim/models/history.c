#include "sim/models/history.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

int history_allocate(struct history *h)
{
    assert(h->count <= HISTORY_SLOTS_MAX);
    assert(h->bound_count <= HISTORY_BOUNDS_MAX);
    h->values = calloc((size_t)h->count * history_column_count(h) + 1, sizeof *h->values);
    return h->values ? 0 : -ENOMEM;
}

void history_release(struct history *h)
{
    free(h->values);
    h->values = NULL;
}

double history_slower(const struct history *h, uint32_t slot, double ms)
{
    double timed = history_column(h, HISTORY_TIMED)[slot], low, above_low, above_high;
    uint32_t b = 0;

    if (timed <= 0 || h->bound_count == 0)
        return 0;
    while (b < h->bound_count && h->bounds_ms[b] <= ms)
        b++;
    above_low = history_column(h, HISTORY_TIMED + b)[slot];
    low = b > 0 ? h->bounds_ms[b - 1] : 0;
    if (b == h->bound_count || ms <= low) /* most callers ask at a bound */
        return above_low / timed;
    above_high = history_column(h, HISTORY_SLOWER + b)[slot];
    return (above_low - (above_low - above_high) * (ms - low) / (h->bounds_ms[b] - low)) / timed;
}

double history_middle_ms(const double *bounds_ms, uint32_t bound_count, uint32_t bucket)
{
    const double low = bucket > 0 ? bounds_ms[bucket - 1] : 0;

    return bucket < bound_count ? (low + bounds_ms[bucket]) / 2 : 1.25 * low;
}

static double total_ms(const struct history *h, uint32_t slot)
{
    double ms = 0;

    if (h->has_means && history_means(h)[slot] > 0)
        return history_means(h)[slot] / 1000.0 * history_column(h, HISTORY_TIMED)[slot];
    for (uint32_t b = 0; b <= h->bound_count; b++) {
        const uint32_t slower =
            b < h->bound_count ? history_column(h, HISTORY_SLOWER + b)[slot] : 0;

        ms += (history_column(h, HISTORY_TIMED + b)[slot] - slower) *
              history_middle_ms(h->bounds_ms, h->bound_count, b);
    }
    return ms;
}

double history_mean_ms(const struct history *h, uint32_t first, uint32_t end)
{
    double ms = 0, timed = 0;

    for (uint32_t i = first; i < end; i++)
        if (history_column(h, HISTORY_REQUESTS)[i] != HISTORY_GAP) {
            ms += total_ms(h, i);
            timed += history_column(h, HISTORY_TIMED)[i];
        }
    return timed > 0 ? ms / timed : 0;
}

void history_set_mean(const struct history *h, uint32_t slot, double mean_ms)
{
    const double us = 1000 * mean_ms;

    history_means(h)[slot] = us >= UINT32_MAX ? UINT32_MAX : us >= 1 ? (uint32_t)(us + 0.5) : 1;
}

int history_add_means(struct history *h)
{
    const size_t had = (size_t)h->count * history_column_count(h);
    uint32_t *values = realloc(h->values, (had + h->count + 1) * sizeof *values);

    assert(!h->has_means);
    if (!values)
        return -ENOMEM;
    memset(values + had, 0, h->count * sizeof *values);
    h->values = values;
    h->has_means = true;
    return 0;
}

struct history_sum history_sum(const struct history *h, uint32_t first, uint32_t count)
{
    const uint32_t *requests = history_column(h, HISTORY_REQUESTS);
    const uint32_t *failed = history_column(h, HISTORY_FAILED);
    struct history_sum sum = {0};

    for (uint32_t i = first; i < h->count && i - first < count; i++) {
        if (requests[i] == HISTORY_GAP) {
            sum.gaps++;
            continue;
        }
        sum.slots++;
        sum.requests += requests[i];
        sum.failed += failed[i];
    }
    return sum;
}
