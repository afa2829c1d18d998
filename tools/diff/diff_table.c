#include "tools/diff/diff_table.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/time.h"
#include "engine/least.h"
#include "engine/num.h"
#include "tools/diff/diff_rows.h"
#include "tools/whatif/lost_hours.h"
#include "tools/whatif/usual.h"

enum { FIGURE_WIDTH = 6 };

enum column {
    COLUMN_ROLLED_BACK,
    COLUMN_PROMOTED,
    COLUMN_ROLLBACK_TIME,
    COLUMN_FAILED_REQUESTS,
    COLUMN_USERS,
    COLUMN_PROMOTION_TIME,
    COLUMN_CAPACITY,
    COLUMN_COUNT
};

static void add_percent(struct strbuf *out, uint64_t k, uint64_t n)
{
    char text[16];

    strbuf_adds(out, whatif_percent(text, sizeof text, n ? (double)k / (double)n : 0));
}

static void add_seconds(struct strbuf *out, double seconds)
{
    char text[32];

    if (!num_is_finite(seconds))
        strbuf_adds(out, "–");
    else
        strbuf_adds(out, whatif_duration(text, sizeof text, seconds));
}

/* Append a table cell such as `1.0% → **20.0%**`, or one value if both texts are equal. */
static void add_change(struct strbuf *out, const struct strbuf *a, const struct strbuf *b)
{
    if (strcmp(strbuf_str(a), strbuf_str(b)) == 0)
        strbuf_addf(out, " %s |", strbuf_str(a));
    else
        strbuf_addf(out, " %s → **%s** |", strbuf_str(a), strbuf_str(b));
}

static void add_cell(struct strbuf *out, const struct diff_pair *p, const struct whatif_result *r,
                     int column)
{
    /* This must agree with the table of a change of pace, which stands above. */
    if (column == COLUMN_ROLLBACK_TIME && p->pace.is_edited && r->bad && pace_other_end(r))
        strbuf_adds(out, pace_other_end(r));
    else if (column == COLUMN_ROLLED_BACK)
        add_percent(out, r->rolled_back, r->runs);
    else if (column == COLUMN_PROMOTED)
        add_percent(out, r->promoted, r->runs);
    else if (column == COLUMN_ROLLBACK_TIME)
        add_seconds(out, r->detection.median_s);
    else if (column == COLUMN_FAILED_REQUESTS)
        strbuf_addf(out, "%.1f", r->bad_mean);
    else if (column == COLUMN_USERS)
        add_percent(out, (uint64_t)(r->users * 1000 + 0.5), 1000);
    else if (column == COLUMN_PROMOTION_TIME)
        add_seconds(out, r->promotion.median_s);
    else
        strbuf_addf(out, "%.0f%%", r->capacity.least * 100);
}

static void add_legend(struct strbuf *out, const struct side *s)
{
    char end[KUBE_TIME_MAX];

    if (s->week) {
        strbuf_addf(out, "%llu runs in the first row and %llu in each other, ",
                    (unsigned long long)s->results[0].runs,
                    (unsigned long long)s->results[s->count - 1].runs);
        row_say_traffic(out, s, 0);
        strbuf_addf(out, ", which ended on %.10s",
                    kube_time_format(end, s->week->start_ms + s->week->count * s->week->step_ms));
    } else {
        strbuf_addf(out, "%u runs per row", s->setup.plan.runs);
    }
    strbuf_addf(out,
                ". Requests count until the verdict. Seed %llu, "
                "coalmine %s.\n",
                (unsigned long long)s->setup.plan.seed, COALMINE_VERSION);
}

/* Return the remark that says where a row's request rate or error rate comes from, or "". */
static const char *source_of(const struct side *s, size_t cell, unsigned assumption)
{
    const bool is_assumed = row_assumptions(s, cell) & assumption;

    if (!s->setup.plan.model.history)
        return is_assumed ? " (assumed)" : "";
    if (assumption != ASSUMES_RATE)
        return "";
    return is_assumed ? " (generated history)" : " (from the history)";
}

static const char *const columns[COLUMN_COUNT] = {
    "rolled back",   "promoted",           "first traffic to rollback", "failed requests",
    "users exposed", "start to promotion", "capacity at worst"};

static bool has_unfinished(const struct side *s)
{
    for (size_t i = 0; i < s->count; i++)
        if (s->results[i].unfinished > 0)
            return true;
    return false;
}

/* Check whether a column tells the reader something new. JSON has all figures. */
static bool shows_column(const struct diff_pair *p, int column)
{
    const struct side *a = diff_old_side(p), *b = &p->b;

    if (column == COLUMN_PROMOTED)
        return has_unfinished(a) || has_unfinished(b);
    if (column == COLUMN_USERS)
        return p->has_user_rpm || a->setup.source.canary.spec.analysis.has_session_affinity ||
               b->setup.source.canary.spec.analysis.has_session_affinity;
    if (column == COLUMN_PROMOTION_TIME)
        return !p->pace.is_edited;
    return column != COLUMN_CAPACITY || a->setup.plan.model.capacity.pod_rps > 0;
}

/* Append the cells of a table row that say which traffic and errors its releases have. */
static void add_traffic_cells(struct strbuf *out, const struct side *s, size_t i)
{
    if (s->week && row_is_usual(s, i)) {
        strbuf_adds(out, "as saved | as saved");
    } else if (s->week) {
        strbuf_addf(out, "as saved | +%.10g%%", 100 * row_errors(s, i));
    } else {
        whatif_add_number(out, row_rps(s, i));
        strbuf_addf(out, "%s%s | %.10g%%%s", row_is_at_night(s, i) ? " (at night)" : "",
                    source_of(s, i, ASSUMES_RATE), 100 * row_errors(s, i),
                    source_of(s, i, ASSUMES_ERRORS));
    }
}

static void add_row(struct strbuf *out, const struct diff_pair *p, size_t i)
{
    const struct side *a = diff_old_side(p), *b = &p->b;

    strbuf_adds(out, "| ");
    add_traffic_cells(out, b, i);
    strbuf_addf(out, " | %s |", row_release_name(a, b, i));
    for (int column = 0; column < COLUMN_COUNT; column++) {
        struct strbuf left = STRBUF_INIT, right = STRBUF_INIT;

        if (!shows_column(p, column))
            continue;
        add_cell(&left, p, &a->results[i], column);
        add_cell(&right, p, &b->results[i], column);
        add_change(out, &left, &right);
        strbuf_release(&left);
        strbuf_release(&right);
    }
    strbuf_addc(out, '\n');
}

void diff_table_write_markdown(struct strbuf *out, const struct diff_pair *p)
{
    strbuf_adds(out, "| req/s | errors | release |");
    for (int column = 0; column < COLUMN_COUNT; column++)
        if (shows_column(p, column))
            strbuf_addf(out, " %s |", columns[column]);
    strbuf_adds(out, "\n| ---: | ---: | --- |");
    for (int column = 0; column < COLUMN_COUNT; column++)
        strbuf_adds(out, shows_column(p, column) ? " ---: |" : "");
    strbuf_addc(out, '\n');
    for (size_t i = 0; i < diff_old_side(p)->count; i++)
        add_row(out, p, i);
    strbuf_addc(out, '\n');
    add_legend(out, &p->b);
}

/* Append which releases a row simulates, such as "20 req/s, 5% errors, bad". */
static void say_releases(struct strbuf *out, const struct diff_pair *p, size_t i)
{
    const struct side *b = &p->b;

    if (b->week) {
        lost_hours_name_period(out, b->week);
        if (!row_is_usual(b, i))
            strbuf_addf(out, ", +%.10g%% errors", 100 * row_errors(b, i));
    } else {
        whatif_add_number(out, row_rps(b, i));
        strbuf_addf(out, " req/s%s, %.10g%% errors", row_is_at_night(b, i) ? " (at night)" : "",
                    100 * row_errors(b, i));
    }
    strbuf_addf(out, ", %s", row_release_name(&p->a, b, i));
}

static void add_text_line(struct strbuf *out, int width, const char *releases, const char *figure,
                          const char *was, const char *is)
{
    strbuf_addf(out, "%-*s  %-25s %*s%s %*s%s\n", width, releases, figure,
                (int)most(FIGURE_WIDTH - (int)characters_in(was), 0), "", was,
                (int)most(FIGURE_WIDTH - (int)characters_in(is), 0), "", is);
}

/* Append a line for each figure of row `i` that has changed. The first one names the releases. */
static void add_changed_figures(struct strbuf *out, const struct diff_pair *p, size_t i, int width)
{
    struct strbuf releases = STRBUF_INIT, was = STRBUF_INIT, is = STRBUF_INIT;

    say_releases(&releases, p, i);
    for (int column = 0; column < COLUMN_COUNT; column++) {
        if (!shows_column(p, column) ||
            (column == COLUMN_FAILED_REQUESTS && !row_is_bad(&p->a, &p->b, i)))
            continue;
        strbuf_clear(&was);
        strbuf_clear(&is);
        add_cell(&was, p, &p->a.results[i], column);
        add_cell(&is, p, &p->b.results[i], column);
        if (strcmp(strbuf_str(&was), strbuf_str(&is)) == 0)
            continue;
        add_text_line(out, width, strbuf_str(&releases), columns[column], strbuf_str(&was),
                      strbuf_str(&is));
        strbuf_clear(&releases);
    }
    strbuf_release(&releases);
    strbuf_release(&was);
    strbuf_release(&is);
}

void diff_table_write_text(struct strbuf *out, const struct diff_pair *p)
{
    struct strbuf lines = STRBUF_INIT;
    int width = 0;

    for (size_t i = 0; i < p->a.count; i++) {
        say_releases(&lines, p, i);
        width = (int)lines.len > width ? (int)lines.len : width;
        strbuf_clear(&lines);
    }
    for (size_t i = 0; i < p->a.count; i++)
        add_changed_figures(&lines, p, i, width);
    if (lines.len > 0) {
        strbuf_addc(out, '\n');
        add_text_line(out, width, "releases", "changed figure", "before", "after");
        strbuf_addf(out, "%s\n", strbuf_str(&lines));
    }
    strbuf_adds(out, lines.len > 0 ? "`-o json` has all figures" : "No rate or time has changed");
    usual_say_assumptions(out, p->b.assumptions & ~(unsigned)ASSUMES_LATENCY);
    strbuf_adds(out, ".\n");
    add_legend(out, &p->b);
    strbuf_release(&lines);
}
