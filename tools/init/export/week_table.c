#include "tools/init/export/week_table.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "tools/init/export/week_rows.h"
#include "tools/scenario/service/saved_week.h"

#define NEGLIGIBLE 0.000005 /* a share that is written as 0% */

enum { DATA_MINUTES_MIN = 23 * 60, CELL_WIDTH = 8, TIME_WIDTH = 20 };

struct table {
    struct week_rows rows;
    struct measured_latency latencies[WEEK_ROWS_MAX];
    bool has_means;
    size_t first_bound, end_bound; /* the bounds that get a column */
};

static void measure_latencies(const struct measured_week *w, struct table *t)
{
    size_t slots[WEEK_SLOTS];

    for (size_t i = 0; i < t->rows.count; i++) {
        size_t count = 0;

        for (size_t slot = t->rows.starts[i] / SLOT_MINUTES;
             slot * SLOT_MINUTES < t->rows.starts[i + 1]; slot++)
            slots[count++] = slot;
        measured_week_latency(w, slots, count, &t->latencies[i]);
        t->has_means = t->has_means || t->latencies[i].mean_ms > 0;
    }
}

/* Choose the bounds from the last one that is 0% in all rows to the first one that is 100%. */
static void choose_bounds(const struct measured_week *w, struct table *t)
{
    t->first_bound = w->bound_count;
    for (size_t i = 0; i < t->rows.count; i++) {
        const double *shares = t->latencies[i].shares;
        size_t first = 0, last = 0;

        if (!t->latencies[i].has_shares)
            continue;
        while (first + 1 < w->bound_count && shares[first + 1] < NEGLIGIBLE)
            first++;
        while (last + 1 < w->bound_count && shares[last] <= 1 - NEGLIGIBLE)
            last++;
        t->first_bound = first < t->first_bound ? first : t->first_bound;
        t->end_bound = last + 1 > t->end_bound ? last + 1 : t->end_bound;
    }
}

/* ---- cells ---- */

/* Append a comma and a right-aligned number, without zeros at the end of its decimals. */
static void add_cell(struct strbuf *out, double value, int decimals, const char *unit)
{
    char text[48];
    int len = snprintf(text, sizeof text, "%.*f", decimals, value < 1e15 ? value : 1e15);

    while (decimals > 0 && text[len - 1] == '0')
        len--;
    len -= text[len - 1] == '.';
    (void)snprintf(text + len, sizeof text - (size_t)len, "%s", unit);
    strbuf_addf(out, ", %*s", CELL_WIDTH, text);
}

static void add_word(struct strbuf *out, const char *word)
{
    strbuf_addf(out, ", %*s", CELL_WIDTH, word);
}

/* Return the number of decimals that give `value` three digits, up to four decimals. */
static int decimals_of(double value)
{
    return value >= 100 ? 0 : value >= 10 ? 1 : value >= 1 ? 2 : value >= 0.1 ? 3 : 4;
}

/* A share near 100% gets more decimals, because the rest are the slow requests. */
static void add_share(struct strbuf *out, double share)
{
    add_cell(out, 100 * share, share > 0.999 ? 3 : share > 0.9 ? 2 : 1, "%");
}

/* ---- lines ---- */

static void write_columns(const struct measured_week *w, const struct table *t, struct strbuf *out)
{
    strbuf_addf(out, "    columns:\n        [%-*s", TIME_WIDTH, "start");
    add_word(out, "requests");
    add_word(out, "errors");
    if (t->has_means)
        add_word(out, "mean");
    for (size_t b = t->first_bound; b < t->end_bound; b++)
        add_cell(out, w->buckets[b].ms, 6, "ms");
    strbuf_adds(out, "]\n");
}

static void write_latency(const struct table *t, const struct measured_latency *l,
                          struct strbuf *out)
{
    if (l->mean_ms > 0)
        add_cell(out, l->mean_ms, decimals_of(l->mean_ms), "ms");
    else if (t->has_means)
        add_word(out, WEEK_NO_DATA);
    for (size_t b = t->first_bound; b < t->end_bound; b++) {
        if (l->has_shares)
            add_share(out, l->shares[b]);
        else
            add_word(out, WEEK_NO_DATA);
    }
}

static void write_row(const struct measured_week *w, const struct traffic *traffic,
                      const struct table *t, size_t i, struct strbuf *out)
{
    const struct week_traffic sum = week_traffic_of(w, t->rows.starts[i], t->rows.starts[i + 1]);
    const double all = sum.minutes > 0 ? sum.requests / (60 * (double)sum.minutes) : 0;
    const double rps = traffic_users(traffic, all < WEEK_RPS_MAX ? all : WEEK_RPS_MAX);
    char start[KUBE_TIME_MAX];

    strbuf_addf(out, "      - [%s",
                kube_time_format(start, measured_week_time(w, t->rows.starts[i])));
    if (sum.minutes == 0)
        add_word(out, WEEK_NO_DATA);
    else
        add_cell(out, rps, decimals_of(rps), "");
    if (rps > 0) {
        const double percent = 100 * sum.failed / sum.requests;

        add_cell(out, percent, decimals_of(percent), "%");
        write_latency(t, &t->latencies[i], out);
    }
    strbuf_adds(out, "]\n");
}

static const char *about_latency(const struct table *t)
{
    if (t->end_bound > 0)
        return "Under each time is the share of requests that took at most that long.";
    return t->has_means ? "It lacks the percentiles of the latency, because only the mean is known."
                        : "It lacks the latency, because no series measures it.";
}

bool week_table_write(const struct measured_week *w, const struct traffic *traffic,
                      struct strbuf *out)
{
    char end[KUBE_TIME_MAX];
    struct table *t;

    if (week_traffic_of(w, 0, WEEK_MINUTES).minutes < DATA_MINUTES_MIN)
        return false;
    t = or_abort(calloc(1, sizeof *t));
    week_rows_cut(w, &t->rows);
    measure_latencies(w, t);
    choose_bounds(w, t);
    strbuf_addf(out, "  week:\n    # A row lasts until the next one. %s\n", about_latency(t));
    if (w->bad_versions > 0)
        strbuf_addf(out,
                    "    # The usual errors and latency stand in place of the faults that came and "
                    "went with %zu version%s.\n",
                    w->bad_versions, w->bad_versions > 1 ? "s" : "");
    write_columns(w, t, out);
    strbuf_adds(out, "    rows:\n");
    for (size_t i = 0; i < t->rows.count; i++)
        write_row(w, traffic, t, i, out);
    /* The end comes last, so that a table that is cut short is refused. */
    strbuf_addf(out, "    end: %s\n", kube_time_format(end, w->slots.end_ms));
    free(t);
    return true;
}
