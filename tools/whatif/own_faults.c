#include "tools/whatif/own_faults.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "tools/whatif/slots.h"

constexpr ms_t BLUR_MS = 2 * MINUTE_MS;  /* a rate still shows a version so long after its end */
constexpr ms_t PART_MS = 5 * MINUTE_MS;  /* the shortest part of a version's time that is tested */
constexpr ms_t EDGE_MS = 10 * MINUTE_MS; /* the same for the time before and after it */
constexpr ms_t AROUND_MS = 6 * HOUR_MS;  /* so much on each side tells what is usual */
constexpr double ENOUGH_HITS = 30;       /* a quiet service's parts grow until they expect these */
constexpr double OUTAGE_FACTOR = 3;      /* a slot so much worse than the version is an outage */
constexpr uint32_t PARTS_MAX = 8;

/* The columns [first, end) of a history that describe its errors, or its latency. */
struct columns {
    uint32_t first, end;
};

/* The failed or slow requests among all. For the mean, `hits` is the sum of the milliseconds. */
struct tally {
    double hits, all;
};

/* The time of a version, and the slots in which it is compared. */
struct version {
    const struct history *h;
    struct slots served; /* its pods had series for all of each slot */
    struct slots shown;  /* the rates may show its requests */
    struct slots around; /* includes the others */
    struct slots before, after, parts[PARTS_MAX];
    uint32_t part_count;
};

/* ---- one column ---- */

static bool is_mean(const struct history *h, uint32_t column)
{
    return column == HISTORY_SLOWER + h->bound_count;
}

static uint32_t requests_at(const struct history *h, uint32_t column, uint32_t slot)
{
    const uint32_t whole = column == HISTORY_FAILED ? HISTORY_REQUESTS : HISTORY_TIMED;

    return slot_has_data(h, slot) ? history_column(h, whole)[slot] : 0;
}

static struct tally tally_of(const struct history *h, uint32_t column, struct slots slots)
{
    struct tally t = {};

    for (uint32_t i = slots.first; i < slots.end; i++) {
        const double all = requests_at(h, column, i);

        if (all > 0)
            t.hits += is_mean(h, column) ? all * history_mean_ms(h, i, i + 1)
                                         : history_column(h, column)[i];
        t.all += all;
    }
    return t;
}

static double level_of(struct tally t)
{
    return t.all > 0 ? t.hits / t.all : 0;
}

static double margin_of(uint32_t column)
{
    return column == HISTORY_FAILED ? ERRORS_MARGIN : SLOW_MARGIN;
}

/* Check whether the share or the mean of `t` is clearly above `limit`. */
static bool is_above(const struct history *h, uint32_t column, struct tally t, double limit)
{
    if (is_mean(h, column))
        return t.all >= MEAN_REQUESTS && level_of(t) > limit;
    return is_clearly_above(t.hits, t.all, limit + margin_of(column));
}

/*
 * Check whether `slots` are clearly worse than `other`. Their share must be twice as high, and they
 * must have more of the hits of both than chance explains, which is three standard deviations.
 */
static bool is_worse(const struct history *h, uint32_t column, struct slots slots,
                     struct slots other)
{
    const struct tally a = tally_of(h, column, slots), b = tally_of(h, column, other);
    double expected;

    if (b.all <= 0)
        return false;
    if (is_mean(h, column))
        return is_above(h, column, a, SLOWER_MEAN * level_of(b));
    expected = (a.hits + b.hits) * a.all / (a.all + b.all);
    return level_of(a) > 2 * level_of(b) + margin_of(column) &&
           a.hits > expected + 3 * sqrt(expected * b.all / (a.all + b.all)) + 0.5;
}

/* ---- whose fault it is ---- */

static uint32_t slots_of(const struct history *h, ms_t ms)
{
    return (uint32_t)((ms + h->step_ms - 1) / h->step_ms);
}

/* Return the first or the last slots of `in` that last `ms` and have `requests`, or all of them. */
static struct slots end_of(const struct history *h, uint32_t column, struct slots in, bool is_last,
                           ms_t ms, double requests)
{
    uint32_t count = 0;

    for (; count < in.end - in.first && (count < slots_of(h, ms) || requests > 0); count++)
        requests -= requests_at(h, column, is_last ? in.end - 1 - count : in.first + count);
    return is_last ? (struct slots){in.end - count, in.end}
                   : (struct slots){in.first, in.first + count};
}

/* Cut the version's time into parts that have at least `requests` each. The last has the rest. */
static void cut_into_parts(struct version *v, uint32_t column, double requests)
{
    struct slots rest = v->served;

    for (v->part_count = 0; rest.first < rest.end; rest.first = v->parts[v->part_count++].end) {
        const struct slots part = end_of(v->h, column, rest, false, PART_MS, requests);
        const struct slots others = {part.end, rest.end};
        const bool is_last = v->part_count == PARTS_MAX - 1 ||
                             others.end - others.first < slots_of(v->h, PART_MS) ||
                             tally_of(v->h, column, others).all < requests;

        v->parts[v->part_count] = is_last ? rest : part;
    }
}

static bool stands_out(const struct version *v, uint32_t column, struct slots slots)
{
    return is_worse(v->h, column, slots, v->before) && is_worse(v->h, column, slots, v->after);
}

/*
 * Check whether each fifth of the version's requests looks worse than the time around it, even if
 * not clearly. In little traffic, one burst can make a whole part clearly worse.
 */
static bool is_spread(struct version *v, uint32_t column, struct tally whole)
{
    const struct tally before = tally_of(v->h, column, v->before);
    const struct tally after = tally_of(v->h, column, v->after);
    const double usual = (before.hits + after.hits + 1) / (before.all + after.all);

    cut_into_parts(v, column, whole.all / 5);
    for (uint32_t i = 0; !is_mean(v->h, column) && i < v->part_count; i++)
        if (level_of(tally_of(v->h, column, v->parts[i])) <= 2 * usual + margin_of(column))
            return false;
    return true;
}

/*
 * Check whether `column` is clearly worse for all of the version's time, and alike before and after
 * it. This chooses the slots of `v` that are compared.
 */
static bool has_own_fault(struct version *v, uint32_t column)
{
    const struct history *h = v->h;
    const struct tally whole = tally_of(h, column, v->served);
    double enough;

    if (whole.hits <= 0)
        return false;
    enough = is_mean(h, column) ? MEAN_REQUESTS : ENOUGH_HITS / level_of(whole);
    v->before =
        end_of(h, column, (struct slots){v->around.first, v->shown.first}, true, EDGE_MS, enough);
    v->after =
        end_of(h, column, (struct slots){v->shown.end, v->around.end}, false, EDGE_MS, enough);
    if (!stands_out(v, column, end_of(h, column, v->served, false, PART_MS, enough)) ||
        !stands_out(v, column, end_of(h, column, v->served, true, PART_MS, enough)) ||
        is_worse(h, column, v->before, v->after) || is_worse(h, column, v->after, v->before) ||
        !is_spread(v, column, whole))
        return false;
    cut_into_parts(v, column, fmax(enough, whole.all / PARTS_MAX));
    for (uint32_t i = 0; i < v->part_count; i++)
        if (!stands_out(v, column, v->parts[i]))
            return false;
    return true;
}

/* ---- the usual values in its place ---- */

static int by_value(const void *left, const void *right)
{
    const double a = *(const double *)left, b = *(const double *)right;

    return (a > b) - (a < b);
}

/* Return the median of the version's parts, which an outage in some of them does not raise. */
static double own_level(const struct version *v, uint32_t column)
{
    double levels[PARTS_MAX];

    for (uint32_t i = 0; i < v->part_count; i++)
        levels[i] = level_of(tally_of(v->h, column, v->parts[i]));
    qsort(levels, v->part_count, sizeof *levels, by_value);
    return levels[(v->part_count - 1) / 2];
}

/* Check whether a slot is far worse than `levels`, which has a value for each column. */
static bool is_outage(const struct history *h, struct columns columns, const double *levels,
                      uint32_t slot)
{
    for (uint32_t c = columns.first; c < columns.end; c++)
        if (is_above(h, c, tally_of(h, c, (struct slots){slot, slot + 1}),
                     OUTAGE_FACTOR * levels[c]))
            return true;
    return false;
}

/* Add up the hours around the version, without their outages and other bad versions. */
static void add_up_usual(const struct version *v, struct columns columns, struct tally *usual)
{
    double near[HISTORY_SLOWER + HISTORY_BOUNDS_MAX + 1];

    for (uint32_t c = columns.first; c < columns.end; c++)
        near[c] = fmax(level_of(tally_of(v->h, c, v->before)), level_of(tally_of(v->h, c, v->after)));
    for (uint32_t i = v->around.first; i < v->around.end; i++) {
        if ((i >= v->shown.first && i < v->shown.end) || is_outage(v->h, columns, near, i))
            continue;
        for (uint32_t c = columns.first; c < columns.end; c++) {
            const struct tally t = tally_of(v->h, c, (struct slots){i, i + 1});

            usual[c].hits += t.hits;
            usual[c].all += t.all;
        }
    }
}

/* Give the version's slots in `rest` the usual values of `columns`. An outage in them stays. */
static void make_usual(const struct version *v, struct columns columns, struct history *rest)
{
    struct tally usual[HISTORY_SLOWER + HISTORY_BOUNDS_MAX + 1] = {};
    double own[HISTORY_SLOWER + HISTORY_BOUNDS_MAX + 1];

    add_up_usual(v, columns, usual);
    for (uint32_t c = columns.first; c < columns.end; c++)
        own[c] = own_level(v, c);
    for (uint32_t i = v->shown.first; i < v->shown.end; i++) {
        /* This spreads fractions of a request evenly, and keeps the buckets in order. */
        const double rounding = fmod(i * 0.618034, 1);

        if (is_outage(v->h, columns, own, i))
            continue;
        for (uint32_t c = columns.first; c < columns.end; c++)
            if (is_mean(rest, c))
                history_set_mean(rest, i, level_of(usual[c]));
            else
                history_column(rest, c)[i] =
                    (uint32_t)(requests_at(rest, c, i) * level_of(usual[c]) + rounding);
    }
}

/* Remove the version's own fault in `columns` from `rest`. Returns false if it has none. */
static bool remove_fault(struct version *v, struct columns columns, struct history *rest)
{
    for (uint32_t c = columns.first; c < columns.end; c++)
        if (has_own_fault(v, c)) {
            make_usual(v, columns, rest);
            return true;
        }
    return false;
}

size_t own_faults_remove(const struct history *recorded, const struct deploy_times *deploys,
                         struct history *rest)
{
    const struct history *h = recorded;
    const struct columns errors = {HISTORY_FAILED, HISTORY_FAILED + 1};
    const struct columns latency = {HISTORY_SLOWER, history_column_count(h)};
    const int64_t around = slots_of(h, AROUND_MS);
    size_t count = 0;

    for (size_t i = 0; i < deploys->count; i++) {
        const ms_t from_ms = deploys->items[i].from_ms - h->start_ms;
        const ms_t until_ms = deploys->items[i].until_ms - h->start_ms;
        struct version v = {.h = h};
        bool fails, is_slow;

        if (from_ms < h->step_ms || until_ms <= from_ms ||
            until_ms + BLUR_MS > (h->count - 1) * h->step_ms)
            continue;
        v.served = (struct slots){slots_of(h, from_ms), (uint32_t)(until_ms / h->step_ms)};
        v.shown = (struct slots){(uint32_t)(from_ms / h->step_ms), slots_of(h, until_ms + BLUR_MS)};
        v.around = (struct slots){(uint32_t)most(0, v.shown.first - around),
                                  (uint32_t)least(h->count, v.shown.end + around)};
        fails = remove_fault(&v, errors, rest);
        is_slow = remove_fault(&v, latency, rest);
        count += fails || is_slow;
    }
    return count;
}

void own_faults_use_history(struct whatif_setup *s, const struct deploy_times *deploys,
                            const char *metrics)
{
    const struct history *recorded = &s->history;
    const size_t size = (size_t)recorded->count * history_column_count(recorded) * sizeof(uint32_t);
    struct history *rest = or_abort(arena_alloc(s->arena, sizeof *rest));
    size_t count;

    *rest = *recorded;
    if (deploys->count > 0)
        rest->values = memcpy(or_abort(arena_alloc(s->arena, size)), recorded->values, size);
    count = own_faults_remove(recorded, deploys, rest);
    whatif_use_history(s, count > 0 ? rest : recorded, metrics);
    if (count > 0)
        whatif_note(&s->plan.notes, s->arena,
                    arena_printf(s->arena,
                                 "the usual errors and latency in place of the faults that came "
                                 "and went with %zu version%s",
                                 count, count > 1 ? "s" : ""),
                    nullptr);
}
