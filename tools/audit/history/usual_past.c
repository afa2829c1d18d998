/* The rule of recurrence, applied to a history and to the bounds of a Canary. */
#include "tools/audit/history/usual_past.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tools/whatif/slots.h"

/* The bound of one metric of the Canary. */
struct limit {
    double ms;    /* 0 = it counts errors */
    double share; /* of the requests that may fail or take longer */
    bool is_mean;
};

/* Return the index of the five-minute period of the history in which `slot` begins. */
static size_t coarse_slot(const struct history *h, uint32_t slot)
{
    return (size_t)(slot * h->step_ms / RECURRENCE_SLOT_MS);
}

/* ---- finding the periods ---- */

/*
 * Return how many requests of a slot failed or, for a latency limit, took longer than limit.ms. For
 * a limit on the mean, return the total milliseconds that the requests took.
 */
static double value_of(const struct history *h, uint32_t slot, struct limit limit)
{
    if (limit.ms <= 0)
        return history_column(h, HISTORY_FAILED)[slot];
    if (limit.is_mean)
        return history_mean_ms(h, slot, slot + 1) * history_column(h, HISTORY_TIMED)[slot];
    return history_slower(h, slot, limit.ms) * history_column(h, HISTORY_TIMED)[slot];
}

static int mark_rare(const struct history *h, struct limit limit, size_t count, bool *is_rare)
{
    const uint32_t *all = history_column(h, limit.ms > 0 ? HISTORY_TIMED : HISTORY_REQUESTS);
    double *values = calloc(2 * count, sizeof *values), *requests;

    if (!values)
        return -ENOMEM;
    requests = values + count;
    for (uint32_t i = 0; i < h->count; i++)
        if (slot_has_data(h, i)) {
            values[coarse_slot(h, i)] += value_of(h, i, limit);
            requests[coarse_slot(h, i)] += all[i];
        }
    for (size_t i = 0; limit.is_mean && i < count; i++)
        values[i] = requests[i] > 0 ? values[i] / requests[i] : -1;
    recurrence_mark_rare(&(struct slot_series){count, values, limit.is_mean ? NULL : requests},
                         limit.is_mean ? limit.ms : limit.share, is_rare);
    free(values);
    return 0;
}

/* Mark the rare periods that break the Canary's bounds, after widening the bounds by `factor`. */
static int mark_for_all_metrics(const struct whatif_setup *s, double factor, size_t count,
                                bool *is_rare)
{
    const struct spec *spec = &s->source.canary.spec;
    const struct history *h = s->plan.model.history;
    struct policy_options o;
    int rc;

    whatif_choose_metrics(spec, &s->metrics, &o);
    rc = mark_rare(h, (struct limit){.share = factor * whatif_allowed_errors(spec, &o)}, count,
                   is_rare);
    for (uint32_t i = 0; rc == 0 && i < spec->analysis.metric_count && i < POLICY_METRICS_MAX;
         i++) {
        const double unit_ms = o.kinds[i] == POLICY_LATENCY_S ? 1000 : 1;
        struct threshold_range b;

        metric_bounds(&spec->analysis.metrics[i], &b);
        if (policy_sees_latency(o.kinds[i]) && b.has_max && b.max > 0)
            rc = mark_rare(h,
                           (struct limit){factor * b.max * unit_ms, 1 - o.quantiles[i],
                                          policy_is_mean(o.quantiles[i])},
                           count, is_rare);
    }
    return rc;
}

/*
 * Find the one-off periods that break the Canary's bounds. Repeat the search with bounds up to five
 * times as wide, because an incident does not stand out at a bound that daily peaks break too.
 */
int usual_past_find_rare(const struct whatif_setup *s, struct rare_periods *ret_periods)
{
    static const double factors[] = {1, 1.5, 2, 3, 5};
    const struct history *h = s->plan.model.history;
    const bool is_real = !s->is_typical && !s->is_generated;
    const size_t count = coarse_slot(h, h->count - 1) + 1;
    bool *is_rare = arena_alloc(s->arena, count * sizeof *is_rare);
    int rc = is_rare ? 0 : -ENOMEM;

    for (size_t i = 0; rc == 0 && is_real && i < sizeof factors / sizeof *factors; i++)
        rc = mark_for_all_metrics(s, factors[i], count, is_rare);
    if (rc == 0)
        *ret_periods =
            (struct rare_periods){h->start_ms + (ms_t)count * RECURRENCE_SLOT_MS, count, is_rare};
    return rc;
}

/* ---- leaving them out ---- */

/*
 * Replace the counts of failed or slow requests in `column` during the periods that `is_rare`
 * marks. The column counts a subset of the column before it, so each marked slot gets the same
 * share of that column as the unmarked slots have.
 */
static void make_usual(struct history *h, uint32_t column, const bool *is_rare)
{
    const uint32_t *whole = history_column(h, column - 1);
    uint32_t *part = history_column(h, column);
    double parts = 0, wholes = 0, due = 0;

    for (uint32_t i = 0; i < h->count; i++)
        if (slot_has_data(h, i) && !is_rare[coarse_slot(h, i)]) {
            parts += part[i];
            wholes += whole[i];
        }
    for (uint32_t i = 0; i < h->count; i++)
        if (slot_has_data(h, i) && is_rare[coarse_slot(h, i)]) {
            due += wholes > 0 ? whole[i] * (parts / wholes) : 0;
            part[i] = (uint32_t)due;
            due -= part[i];
        }
}

static void make_means_usual(struct history *h, const bool *is_rare)
{
    const uint32_t *timed = history_column(h, HISTORY_TIMED);
    double total_ms = 0, requests = 0;

    for (uint32_t i = 0; i < h->count; i++)
        if (slot_has_data(h, i) && !is_rare[coarse_slot(h, i)]) {
            total_ms += timed[i] * history_mean_ms(h, i, i + 1);
            requests += timed[i];
        }
    for (uint32_t i = 0; requests > 0 && i < h->count; i++)
        if (is_rare[coarse_slot(h, i)])
            history_set_mean(h, i, total_ms / requests);
}

int usual_past_make(const struct history *h, const struct rare_periods *rare,
                    struct history *ret_history)
{
    struct history usual = *h;

    if (history_allocate(&usual) != 0)
        return -ENOMEM;
    memcpy(usual.values, h->values, (size_t)h->count * history_column_count(h) * sizeof *h->values);
    make_usual(&usual, HISTORY_FAILED, rare->is_rare);
    for (uint32_t b = 0; b < h->bound_count; b++)
        make_usual(&usual, HISTORY_SLOWER + b, rare->is_rare);
    if (usual.has_means)
        make_means_usual(&usual, rare->is_rare);
    *ret_history = usual;
    return 0;
}
