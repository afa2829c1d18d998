#include "tools/init/export/week_rows.h"

#include <string.h>

#include "engine/real.h"

#define BURST_FACTOR 2.0   /* a burst has so many times the errors of the rest of its row */
#define BURST_EVIDENCE 10.0 /* a log-likelihood ratio that chance reaches in few hours of a week */

static bool has_data(const struct measured_week *w, size_t minute)
{
    return w->rps[minute / SLOT_MINUTES] >= 0;
}

static void add_minute(struct week_traffic *t, const struct measured_week *w, size_t minute)
{
    const double requests = 60 * w->rps[minute / SLOT_MINUTES];

    if (!has_data(w, minute))
        return;
    t->requests += requests;
    t->failed += requests * w->errors[minute];
    t->minutes++;
}

struct week_traffic week_traffic_of(const struct measured_week *w, size_t first, size_t end)
{
    struct week_traffic t = {0};

    for (size_t minute = first; minute < end; minute++)
        add_minute(&t, w, minute);
    return t;
}

/* ---- hours and gaps ---- */

/* Return the first minute with data from `minute` on, or the week's end. */
static size_t next_data(const struct measured_week *w, size_t minute)
{
    while (minute < WEEK_MINUTES && !has_data(w, minute))
        minute++;
    return minute;
}

/*
 * Cut rows at each hour, and around gaps of `gap_min` minutes or more. False if they are too many.
 */
static bool cut_hours(const struct measured_week *w, size_t gap_min, struct week_rows *rows)
{
    size_t minute = next_data(w, 0);
    bool is_due = true;

    for (rows->count = 0; minute < WEEK_MINUTES;) {
        const size_t gap = next_data(w, minute) - minute;
        const bool is_gap = gap >= gap_min;

        if (is_due || is_gap || measured_week_time(w, minute) % HOUR_MS == 0) {
            if (rows->count == WEEK_ROWS_MAX)
                return false;
            rows->starts[rows->count++] = minute;
        }
        is_due = is_gap;
        minute += is_gap ? gap : 1;
    }
    rows->starts[rows->count] = WEEK_MINUTES;
    return true;
}

/* ---- bursts ---- */

struct burst {
    size_t first, end;
    double evidence; /* for each row that it adds; 0 = there is no burst */
};

/* Return the part of the failures' Poisson log-likelihood that depends on where rows are cut. */
static double likelihood(double failed, double requests)
{
    return failed > 0 && requests > 0 ? failed * real_log(failed / requests) : 0;
}

/*
 * Compute how clearly `part` has a higher share of errors than the rest of `row`; 0 = it has not.
 */
static double evidence_of(struct week_traffic part, struct week_traffic row)
{
    const double failed = row.failed - part.failed, requests = row.requests - part.requests;
    double evidence;

    if (requests < 1 || part.failed * requests <= BURST_FACTOR * failed * part.requests)
        return 0;
    evidence = likelihood(part.failed, part.requests) + likelihood(failed, requests) -
               likelihood(row.failed, row.requests);
    return evidence >= BURST_EVIDENCE ? evidence : 0;
}

/* Find the clearest burst in the row of the minutes [first, end). */
static struct burst find_burst(const struct measured_week *w, size_t first, size_t end)
{
    const struct week_traffic row = week_traffic_of(w, first, end);
    struct burst best = {0};
    double most = 0;

    for (size_t from = first; row.failed > 0 && from < end; from++) {
        struct week_traffic part = {0};

        for (size_t to = from + 1; to <= end; to++) {
            double evidence;

            add_minute(&part, w, to - 1);
            evidence = evidence_of(part, row);
            if (evidence > most) {
                most = evidence;
                best = (struct burst){from, to, from > first && to < end ? most / 2 : most};
            }
        }
    }
    return best;
}

/* Cut row `i` in two at `minute`, if that lies within it. `bursts` has an entry for each row. */
static void split_row(const struct measured_week *w, struct week_rows *rows, struct burst *bursts,
                      size_t i, size_t minute)
{
    if (minute <= rows->starts[i] || minute >= rows->starts[i + 1])
        return;
    memmove(&rows->starts[i + 2], &rows->starts[i + 1], (rows->count - i) * sizeof *rows->starts);
    memmove(&bursts[i + 1], &bursts[i], (rows->count - i) * sizeof *bursts);
    rows->starts[i + 1] = minute;
    rows->count++;
    for (size_t k = i; k <= i + 1; k++)
        bursts[k] = find_burst(w, rows->starts[k], rows->starts[k + 1]);
}

static void cut_bursts(const struct measured_week *w, struct week_rows *rows)
{
    struct burst bursts[WEEK_ROWS_MAX] = {{0}};

    for (size_t i = 0; i < rows->count; i++)
        bursts[i] = find_burst(w, rows->starts[i], rows->starts[i + 1]);
    while (rows->count + 2 <= WEEK_ROWS_MAX) {
        size_t best = 0;
        struct burst burst;

        for (size_t i = 1; i < rows->count; i++)
            best = bursts[i].evidence > bursts[best].evidence ? i : best;
        burst = bursts[best];
        if (burst.evidence <= 0)
            return;
        split_row(w, rows, bursts, best, burst.end);
        split_row(w, rows, bursts, best, burst.first);
    }
}

void week_rows_cut(const struct measured_week *w, struct week_rows *ret_rows)
{
    size_t gap_min = SLOT_MINUTES;

    while (!cut_hours(w, gap_min, ret_rows))
        gap_min *= 2;
    cut_bursts(w, ret_rows);
}
