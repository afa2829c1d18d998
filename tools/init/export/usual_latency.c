#include "tools/init/export/usual_latency.h"

#include <stdlib.h>

#include "sim/metric.h"

#define PERIOD_REQUESTS 1000 /* a period with fewer would be slow by chance */

constexpr int WHOLE = 100000; /* a share is written in thousandths of a percent */

static const int percentiles[] = {50, 90, 95, 99};

enum { PERCENTILES = sizeof percentiles / sizeof *percentiles };
enum { BOUNDS_MAX = LATENCY_KNOTS_MAX - 3 - PERCENTILES }; /* that the field has room for */

/* ---- the usual slots ---- */

struct period {
    size_t first, count; /* in the list of the day's slots */
    double ms;
};

static double requests_in(const struct measured_week *w, size_t slot)
{
    return w->bound_count > 0 ? w->buckets[w->bound_count].counts[slot] : w->timed[slot];
}

/* List a day's worth of the newest slots that have requests. `is_rare` may be NULL. */
static size_t list_last_day(const struct measured_week *w, const bool *is_rare, size_t *ret_slots)
{
    size_t count = 0;

    for (size_t slot = WEEK_SLOTS; slot-- > 0 && count < SLOTS_A_DAY;)
        if (requests_in(w, slot) > 0 && !(is_rare && is_rare[slot]))
            ret_slots[count++] = slot;
    return count;
}

/* Return the mean latency of some slots: as measured, or else as their buckets suggest. */
static double mean_of(const struct measured_week *w, const size_t *slots, size_t count)
{
    struct measured_latency l;
    double ms = 0;

    measured_week_latency(w, slots, count, &l);
    for (size_t b = 0; l.has_shares && b < w->bound_count; b++)
        ms += (1 - l.shares[b]) * w->buckets[b].ms;
    return l.mean_ms > 0 ? l.mean_ms : ms;
}

static int by_latency(const void *a, const void *b)
{
    const struct period *x = a, *y = b;

    if (x->ms < y->ms || x->ms > y->ms)
        return x->ms < y->ms ? -1 : 1;
    return (x->first > y->first) - (x->first < y->first);
}

/*
 * Cut `slots` into periods, and list the slots of those that have the middle half of the latency.
 */
static size_t list_middle_half(const struct measured_week *w, const size_t *slots, size_t count,
                               size_t *ret_slots)
{
    struct period periods[SLOTS_A_DAY];
    size_t period_count = 0, kept = 0;

    for (size_t first = 0, end = 0; first < count; first = end) {
        double requests = 0;

        while (end < count && requests < PERIOD_REQUESTS)
            requests += requests_in(w, slots[end++]);
        periods[period_count++] =
            (struct period){first, end - first, mean_of(w, slots + first, end - first)};
    }
    qsort(periods, period_count, sizeof *periods, by_latency);
    for (size_t p = period_count / 4; p < period_count - period_count / 4; p++)
        for (size_t i = 0; i < periods[p].count; i++)
            ret_slots[kept++] = slots[periods[p].first + i];
    return kept;
}

/* ---- the field ---- */

/* So many requests, out of WHOLE, took at most `ms`. */
struct point {
    int share;
    double ms;
};

/*
 * List the share of requests at each bucket bound, with strictly growing shares. A bound between
 * two empty buckets says nothing, and is left out. Returns their number.
 */
static size_t list_bounds(const struct measured_week *w, const double *shares,
                          struct point *ret_points)
{
    struct point last = {0};
    size_t count = 0;

    for (size_t b = 0; b < w->bound_count && last.share < WHOLE; b++) {
        const int unit = shares[b] > 0.999 ? 1 : shares[b] > 0.9 ? 10 : 100;
        const int share = unit * (int)(shares[b] * WHOLE / unit + 0.5);

        if (share <= last.share && b + 1 < w->bound_count && shares[b + 1] - shares[b] < 0.00001)
            continue;
        last = (struct point){share > last.share ? share : last.share + 1, w->buckets[b].ms};
        ret_points[count++] = last;
    }
    if (last.share < WHOLE) /* the slowest requests must stay above the last bound */
        ret_points[count++] = (struct point){WHOLE, 2 * last.ms};
    return count;
}

static void add_point(struct strbuf *out, struct point p, const char *separator)
{
    strbuf_addf(out, "%sp%g: %.10gms", separator, 100.0 * p.share / WHOLE, p.ms);
}

/* Interpolate the point at `share` within a bucket, as Prometheus does, and round its time. */
static struct point point_between(struct point low, struct point high, int share)
{
    const double ms = low.ms + (high.ms - low.ms) * (share - low.share) / (high.share - low.share);
    const double unit = ms < 1 ? 0.001 : ms < 10 ? 0.1 : 1;
    const double rounded = unit * (double)(int64_t)((ms < 1e12 ? ms : 1e12) / unit + 0.5);

    return (struct point){share, rounded < low.ms ? low.ms : rounded > high.ms ? high.ms : rounded};
}

/*
 * Append the usual percentiles, and the share at each bucket bound. With those shares, a simulated
 * query interpolates within the same buckets as Prometheus, and so gives the same value.
 */
static void add_percentiles(struct strbuf *out, const struct measured_week *w, const double *shares)
{
    struct point points[HISTORY_BOUNDS_MAX + 1];
    const size_t count = list_bounds(w, shares, points);
    const char *separator = "";

    for (size_t i = 0; i < count; i++) {
        const struct point low = i > 0 ? points[i - 1] : (struct point){0};

        for (size_t p = 0; p < PERCENTILES; p++) {
            const int share = percentiles[p] * (WHOLE / 100);

            if (share > low.share && share < points[i].share) {
                add_point(out, point_between(low, points[i], share), separator);
                separator = ", ";
            }
        }
        if (count - i <= BOUNDS_MAX) {
            add_point(out, points[i], separator);
            separator = ", ";
        }
    }
}

void usual_latency_write(const struct measured_week *w, const bool *is_rare, struct strbuf *out)
{
    size_t day[SLOTS_A_DAY], usual[SLOTS_A_DAY], count = list_last_day(w, is_rare, day);
    struct measured_latency l;
    double mean_ms;

    if (count == 0)
        count = list_last_day(w, NULL, day);
    measured_week_latency(w, usual, list_middle_half(w, day, count, usual), &l);
    mean_ms = l.mean_ms < 1 ? 1 : l.mean_ms;
    if (l.has_shares) {
        strbuf_adds(out, "  latency: {");
        add_percentiles(out, w, l.shares);
        if (l.mean_ms > 0)
            strbuf_addf(out, ", mean: %.*fms", mean_ms < 10, mean_ms);
        strbuf_adds(out, "}\n");
    } else if (l.mean_ms > 0) {
        strbuf_addf(out, "  latency: {mean: %.*fms} # the percentiles are not known\n",
                    mean_ms < 10, mean_ms);
    }
}
