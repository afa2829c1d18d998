/*
 * How long the requests of each bucket took, in a history that has recorded means.
 *
 * A canary gets only some requests of a slot, so its mean scatters around the recorded one. Each
 * request therefore gets a time within its bucket, chosen so that the whole slot has that mean.
 */
#include <string.h>

#include "sim/models/internal.h"

#define USUAL_SLOTS 1000 /* so many tell what is usual */

static double lower_edge(const struct whatif_case *c, uint32_t bucket)
{
    return bucket > 0 ? c->bounds[bucket - 1] : 0;
}

/*
 * All requests lie equally far into their buckets. The last bucket has no end, so its requests take
 * the time that is left when the others are halfway.
 */
static void fit(const struct whatif_case *c, const double *shares, double mean_ms, double *ret_ms)
{
    const uint32_t last = c->bucket_count - 1;
    double least_ms = shares[last] * lower_edge(c, last), width_ms = 0, part;

    for (uint32_t b = 0; b < last; b++) {
        least_ms += shares[b] * lower_edge(c, b);
        width_ms += shares[b] * (c->bounds[b] - lower_edge(c, b));
    }
    if (mean_ms < least_ms) { /* the sum and the buckets were not scraped at the same moment */
        for (uint32_t b = 0; b <= last; b++)
            ret_ms[b] = lower_edge(c, b) * mean_ms / least_ms;
        return;
    }
    part = width_ms > 0 ? (mean_ms - least_ms) / width_ms : 0.5;
    part = shares[last] > 0 && part > 0.5 ? 0.5 : part;
    for (uint32_t b = 0; b < last; b++)
        ret_ms[b] = lower_edge(c, b) + part * (c->bounds[b] - lower_edge(c, b));
    ret_ms[last] = shares[last] > 0
                       ? lower_edge(c, last) + (mean_ms - least_ms - part * width_ms) / shares[last]
                       : history_middle_ms(c->bounds, last, last);
}

static void find_shares(const struct whatif_case *c, const struct history *h, uint32_t slot,
                        double slowdown, double *ret_shares)
{
    double left = 1;

    for (uint32_t b = 0; b < c->bucket_count; b++) {
        const double slower =
            b + 1 < c->bucket_count ? history_slower(h, slot, c->bounds[b] / slowdown) : 0;

        ret_shares[b] = left - slower;
        left = slower;
    }
}

void times_of_slot(const struct whatif_case *c, const struct history *h, uint32_t slot,
                   double slowdown, double *ret_ms)
{
    const double mean_ms = history_mean_ms(h, slot, slot + 1) * slowdown;
    double shares[MODEL_BUCKETS] = {0};

    find_shares(c, h, slot, slowdown, shares);
    if (mean_ms > 0)
        fit(c, shares, mean_ms, ret_ms);
    else
        memcpy(ret_ms, c->means, c->bucket_count * sizeof *ret_ms);
}

void times_add(const struct whatif_case *c, const double *bucket_ms, const uint64_t *requests,
               struct cell *cell)
{
    double total_ms = 0;

    for (uint32_t b = 0; b < c->bucket_count; b++)
        total_ms += (double)requests[b] * bucket_ms[b];
    cell->bucket[c->bucket_count] += (uint64_t)(1000 * total_ms + 0.5);
}

void times_thin(const struct whatif_case *c, const struct cell *before, struct cell *after)
{
    double all_ms = 0, kept_ms = 0;

    for (uint32_t b = 0; b < c->bucket_count; b++) {
        all_ms += (double)before->bucket[b] * c->means[b];
        kept_ms += (double)after->bucket[b] * c->means[b];
    }
    after->bucket[c->bucket_count] =
        all_ms > 0 ? (uint64_t)((double)before->bucket[c->bucket_count] * kept_ms / all_ms) : 0;
}

void times_prepare(struct whatif_case *c, const struct history *h)
{
    double requests[MODEL_BUCKETS] = {0}, total_ms[MODEL_BUCKETS] = {0};

    for (uint32_t slot = 0; slot < h->count; slot += 1 + h->count / USUAL_SLOTS) {
        const double timed = history_column(h, HISTORY_TIMED)[slot];
        double shares[MODEL_BUCKETS] = {0}, ms[MODEL_BUCKETS];

        if (history_column(h, HISTORY_REQUESTS)[slot] == HISTORY_GAP)
            continue;
        find_shares(c, h, slot, c->model.slowdown, shares);
        times_of_slot(c, h, slot, c->model.slowdown, ms);
        for (uint32_t b = 0; b < c->bucket_count; b++) {
            requests[b] += timed * shares[b];
            total_ms[b] += timed * shares[b] * ms[b];
        }
    }
    for (uint32_t b = 0; b < c->bucket_count; b++)
        c->means[b] = requests[b] > 0 ? total_ms[b] / requests[b] : c->means[b];
}
