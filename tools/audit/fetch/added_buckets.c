/*
 * A team may change a histogram's buckets. A bucket that did not exist yet is not an empty one, so
 * its earlier counts are estimated from its neighbours, in the proportions that they have today.
 * A slow period that the older buckets show is kept.
 */
#include <math.h>
#include <stdlib.h>

#include "engine/least.h"
#include "tools/audit/fetch/fetching.h"

#define ROLLOUT_MS 1800000 /* for so long after a bucket appears, some pods may still lack it */
#define UNUSUAL 3          /* so many times today's requests between two bounds are not chance */

/* The buckets that no longer exist. */
struct ended {
    struct audit_row rows[HISTORY_BOUNDS_MAX + 1];
    uint32_t count;
};

static void take_ended(struct fetching *f, uint32_t last, struct ended *ended)
{
    uint32_t kept = 0;

    for (uint32_t b = 0; b < f->row_count; b++)
        if (isnan(f->rows[b].values[last]))
            ended->rows[ended->count++] = f->rows[b];
        else
            f->rows[kept++] = f->rows[b];
    f->row_count = kept;
}

/* Return the slot from which on all pods have had the bucket of `row`; at most `last`. */
static uint32_t complete_from(const struct fetching *f, const float *row, const float *all,
                              uint32_t last)
{
    for (uint32_t i = last; i-- > 0;)
        if (all[i] > 0 && isnan(row[i]))
            return (uint32_t)least(i + 1 + ROLLOUT_MS / f->step_ms, last);
    return 0;
}

/* Limit the estimate of `row` in slot `i` to what the ended buckets have recorded. */
static void limit_by_ended(const struct fetching *f, const struct ended *ended,
                           struct audit_row *row, uint32_t i)
{
    const uint32_t later = (uint32_t)least(i + ROLLOUT_MS / f->step_ms, f->count - 1);

    for (const struct audit_row *e = ended->rows; e < ended->rows + ended->count; e++)
        if (e->le < row->le ? e->values[i] > row->values[i]
                            : e->values[i] < row->values[i] && !isnan(e->values[later]))
            row->values[i] = e->values[i];
}

/* Return the share of the requests up to bucket `next` that Prometheus would assume for `b`. */
static double even_share(const struct fetching *f, uint32_t b, uint32_t next)
{
    const double start = b > 0 ? f->rows[b - 1].le : 0;

    return next + 1 == f->row_count ? 1 : (f->rows[b].le - start) / (f->rows[next].le - start);
}

/* Estimate bucket `b` in the slots before from[b]. `totals` has today's counts of all buckets. */
static void estimate(struct fetching *f, uint32_t b, const uint32_t *from, const double *totals,
                     const struct ended *ended)
{
    const uint32_t all = f->row_count - 1;
    const double total_below = b > 0 ? totals[b - 1] : 0;

    for (uint32_t i = 0; i < from[b]; i++) {
        const float below = b > 0 ? f->rows[b - 1].values[i] : 0;
        uint32_t next = b + 1;
        double share = 1, count, usual;

        while (from[next] > i) /* +Inf has always existed */
            next++;
        if (totals[next] > totals[b] && totals[b] >= total_below)
            share = (totals[b] - total_below) / (totals[next] - total_below);
        count = (double)(f->rows[next].values[i] - below);
        usual = (double)f->rows[all].values[i] * fmax(totals[next] - total_below, 0) / totals[all];
        if (count > UNUSUAL * (usual + 1)) /* today tells nothing about the excess */
            share = (share * usual + even_share(f, b, next) * (count - usual)) / count;
        f->rows[b].values[i] = below + (float)(share * count);
        limit_by_ended(f, ended, &f->rows[b], i);
    }
}

void fetching_use_newest_buckets(struct fetching *f)
{
    const float *all = f->rows[f->row_count - 1].values;
    uint32_t from[HISTORY_BOUNDS_MAX + 1] = {0}, end = f->count, today = 0;
    double totals[HISTORY_BOUNDS_MAX + 1] = {0};
    struct ended ended = {.count = 0};

    while (end > 0 && !(all[end - 1] > 0))
        end--;
    if (end == 0)
        return;
    take_ended(f, end - 1, &ended);
    for (uint32_t b = 0; b < f->row_count; b++) {
        from[b] = complete_from(f, f->rows[b].values, all, end - 1);
        today = from[b] > today ? from[b] : today;
    }
    for (uint32_t b = 0; today > 0 && b < f->row_count; b++)
        for (uint32_t i = today; i < end; i++)
            totals[b] += all[i] > 0 ? (double)f->rows[b].values[i] : 0;
    for (uint32_t b = 0; b + 1 < f->row_count; b++)
        estimate(f, b, from, totals, &ended);
    for (uint32_t b = 0; b < ended.count; b++)
        free(ended.rows[b].values);
}
