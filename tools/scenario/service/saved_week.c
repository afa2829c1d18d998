#include "tools/scenario/service/saved_week.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "sim/models/history.h"
#include "tools/scenario/service/known_series.h"

#define COLUMNS_HINT "such as [start, requests, errors, mean, 100ms, 250ms]"

enum column { COLUMN_START, COLUMN_REQUESTS, COLUMN_ERRORS, COLUMN_MEAN };

static size_t first_share(const struct saved_week *w)
{
    return (size_t)COLUMN_MEAN + w->has_means;
}

static bool read_time(struct field_reader *r, const struct node *n, ms_t *ret_ms)
{
    if (kube_time_parse(node_text(n), ret_ms) && *ret_ms >= 0)
        return true;
    field_error(r, n, "such as 2026-03-02T14:00:00Z", "expected a time, got %s",
                n->text ? n->text : node_kind_name(n->kind));
    return false;
}

/* ---- the columns ---- */

static void read_bound(struct field_reader *r, const struct node *n, struct saved_week *w)
{
    double ms;

    if (n->text && !(*n->text >= '0' && *n->text <= '9')) { /* such as p99 or +Inf */
        field_error(r, n, COLUMNS_HINT, "expected a bucket bound such as 100ms, got %s", n->text);
        return;
    }
    if (!field_latency(r, n, &ms))
        return;
    if (ms <= (w->bound_count > 0 ? w->bounds_ms[w->bound_count - 1] : 0))
        field_error(r, n, COLUMNS_HINT, "bucket bounds must be above 0, and grow");
    w->bounds_ms[w->bound_count++] = ms;
}

static void read_columns(struct field_reader *r, const struct node *n, struct saved_week *w)
{
    static const char *const names[] = {"start", "requests", "errors"};
    const size_t count = n->u.list.count;

    for (size_t i = 0; i < COLUMN_MEAN; i++)
        if (i == count || !node_is(n->u.list.items[i], names[i])) {
            field_error(r, i < count ? n->u.list.items[i] : n, COLUMNS_HINT,
                        "expected the column %s", names[i]);
            return;
        }
    w->has_means = count > COLUMN_MEAN && node_is(n->u.list.items[COLUMN_MEAN], "mean");
    if (count - first_share(w) > HISTORY_BOUNDS_MAX) {
        field_error(r, n, NULL, "more than %d bucket bounds", HISTORY_BOUNDS_MAX);
        return;
    }
    w->bounds_ms = or_abort(arena_alloc(r->arena, count * sizeof *w->bounds_ms));
    for (size_t i = first_share(w); i < count; i++)
        read_bound(r, n->u.list.items[i], w);
}

/* ---- the rows ---- */

/* Read a row's share of the requests at each bucket bound. Returns NULL if it has none. */
static const double *read_shares(struct field_reader *r, const struct node *n,
                                 const struct saved_week *w)
{
    double *shares;
    uint32_t missing = 0;

    for (uint32_t b = 0; b < w->bound_count; b++)
        missing += node_is(n->u.list.items[first_share(w) + b], WEEK_NO_DATA);
    if (missing == w->bound_count)
        return NULL;
    shares = or_abort(arena_alloc(r->arena, w->bound_count * sizeof *shares));
    for (uint32_t b = 0; b < w->bound_count; b++) {
        const struct node *cell = n->u.list.items[first_share(w) + b];

        if (field_share(r, cell, &shares[b]) && b > 0 && shares[b] < shares[b - 1])
            field_error(r, cell, "each counts all requests that took at most its column's time",
                        "the shares of a row cannot fall");
    }
    return shares;
}

static void read_figures(struct field_reader *r, const struct node *n, const struct saved_week *w,
                         struct week_row *row)
{
    const size_t count = n->u.list.count, columns = first_share(w) + w->bound_count;
    const struct node *requests = n->u.list.items[COLUMN_REQUESTS];

    row->has_data = !node_is(requests, WEEK_NO_DATA);
    if (row->has_data && field_number(r, requests, &row->rps) &&
        (row->rps < 0 || row->rps > WEEK_RPS_MAX))
        field_error(r, requests, NULL, "expected 0 to %d requests a second", WEEK_RPS_MAX);
    if (count == COLUMN_ERRORS && row->rps <= 0)
        return;
    if (count != columns) {
        field_error(r, n, "only [START, 0] and [START, " WEEK_NO_DATA "] may be shorter",
                    "expected %zu values, one for each column, got %zu", columns, count);
        return;
    }
    if (row->rps <= 0) /* without requests, the other figures mean nothing */
        return;
    (void)field_share(r, n->u.list.items[COLUMN_ERRORS], &row->errors);
    if (w->has_means && !node_is(n->u.list.items[COLUMN_MEAN], WEEK_NO_DATA))
        (void)field_latency(r, n->u.list.items[COLUMN_MEAN], &row->mean_ms);
    row->shares = read_shares(r, n, w);
}

static void read_row(struct field_reader *r, const struct node *n, struct saved_week *w)
{
    struct week_row *row = &w->rows[w->row_count];

    if (!field_is_list(r, n))
        return;
    if (n->u.list.count <= COLUMN_REQUESTS) {
        field_error(r, n, NULL, "expected a start, and then the requests or `" WEEK_NO_DATA "`");
        return;
    }
    read_figures(r, n, w, row);
    if (!read_time(r, n->u.list.items[COLUMN_START], &row->start_ms))
        return;
    if (w->row_count > 0 && row->start_ms <= row[-1].start_ms)
        field_error(r, n, NULL, "a row must start after the row above it");
    w->row_count++;
}

static void read_rows(struct field_reader *r, const struct node *n, struct saved_week *w)
{
    if (n->u.list.count == 0)
        field_error(r, n, NULL, "expected at least one row");
    w->rows = or_abort(arena_alloc(r->arena, (n->u.list.count + 1) * sizeof *w->rows));
    for (size_t i = 0; i < n->u.list.count; i++) {
        field_enter_index(r, i);
        read_row(r, n->u.list.items[i], w);
        field_leave(r);
    }
}

/* ---- the table ---- */

static void read_end(struct field_reader *r, const struct node *n, struct saved_week *w)
{
    if (!read_time(r, n, &w->end_ms) || w->row_count == 0)
        return;
    if (w->end_ms <= w->rows[w->row_count - 1].start_ms)
        field_error(r, n, NULL, "the table must end after the start of its last row");
    else if (w->end_ms - w->rows[0].start_ms > WEEK_DAYS_MAX * DAY_MS)
        field_error(r, n, NULL, "the table is longer than %d days", WEEK_DAYS_MAX);
}

static void read_table(struct field_reader *r, const struct node *n, struct saved_week *w)
{
    const struct node *columns = node_get(n, "columns"), *rows = node_get(n, "rows");
    const size_t errors = r->diags->errors;

    field_enter(r, "columns");
    if (field_is_list(r, columns))
        read_columns(r, columns, w);
    field_leave(r);
    field_enter(r, "rows");
    if (r->diags->errors == errors && field_is_list(r, rows))
        read_rows(r, rows, w);
    field_leave(r);
    field_enter(r, "end");
    read_end(r, node_get(n, "end"), w);
    field_leave(r);
}

const struct saved_week *saved_week_read(struct field_reader *r, const struct node *n,
                                         bool has_real_bounds)
{
    static const char *const fields[] = {"columns", "rows", "end", NULL};
    const size_t errors = r->diags->errors;
    struct saved_week *w;
    bool is_complete;

    if (!n)
        return NULL;
    w = or_abort(arena_alloc(r->arena, sizeof *w));
    w->has_real_bounds = has_real_bounds;
    field_enter(r, "week");
    is_complete = field_map(r, n, fields);
    for (size_t i = 0; n->kind == NODE_MAP && fields[i]; i++)
        if (!node_get(n, fields[i])) {
            field_error(r, n, "a week has columns, rows and an end", "`%s` is missing", fields[i]);
            is_complete = false;
        }
    if (is_complete)
        read_table(r, n, w);
    field_leave(r);
    return r->diags->errors == errors && w->row_count > 0 ? w : NULL;
}

/* ---- the latency of a row ---- */

struct ranked_row {
    const struct week_row *row;
    double ms;
    ms_t length_ms;
};

/* Return a row's mean latency: as stated, or else as its shares suggest. 0 = it is not known. */
static double mean_of(const struct saved_week *w, const struct week_row *row)
{
    double ms = 0, below = 0;

    if (row->mean_ms > 0 || !row->shares)
        return row->mean_ms;
    for (uint32_t b = 0; b <= w->bound_count; b++) {
        const double share = b < w->bound_count ? row->shares[b] : 1;

        ms += (share - below) * history_middle_ms(w->bounds_ms, w->bound_count, b);
        below = share;
    }
    return ms;
}

static int by_latency(const void *a, const void *b)
{
    const struct ranked_row *x = a, *y = b;

    if (x->ms < y->ms || x->ms > y->ms)
        return x->ms < y->ms ? -1 : 1;
    return (x->row > y->row) - (x->row < y->row);
}

/* Find the row that is slower than the share `rank` of the time. NULL if no row has a latency. */
static const struct week_row *find_row(const struct saved_week *w, double rank)
{
    struct ranked_row *rows = or_abort(calloc(w->row_count, sizeof *rows));
    const struct week_row *found = NULL;
    ms_t all_ms = 0, faster_ms = 0;
    size_t count = 0;

    for (size_t i = 0; i < w->row_count; i++) {
        const ms_t end_ms = i + 1 < w->row_count ? w->rows[i + 1].start_ms : w->end_ms;

        rows[count] =
            (struct ranked_row){&w->rows[i], mean_of(w, &w->rows[i]), end_ms - w->rows[i].start_ms};
        if (rows[count].ms > 0)
            all_ms += rows[count++].length_ms;
    }
    qsort(rows, count, sizeof *rows, by_latency);
    for (size_t i = 0; i < count && (double)faster_ms <= rank * (double)all_ms; i++) {
        found = rows[i].row;
        faster_ms += rows[i].length_ms;
    }
    free(rows);
    return found;
}

static struct latency latency_of_shares(const struct saved_week *w, const struct week_row *row)
{
    const uint32_t stride = 1 + (w->bound_count - 1) / (LATENCY_KNOTS_MAX - 2);
    struct latency l = {.count = 1, .mean_ms = row->mean_ms};

    for (uint32_t b = 0; b < w->bound_count && l.q[l.count - 1] < 1; b += stride) {
        const double above = l.q[l.count - 1] + 1e-9; /* the shares of a latency must grow */

        l.q[l.count] = row->shares[b] > above ? row->shares[b] : above;
        l.ms[l.count++] = w->bounds_ms[b];
    }
    if (l.q[l.count - 1] < 1) {
        l.q[l.count] = 1;
        l.ms[l.count] = 2 * l.ms[l.count - 1];
        l.count++;
    }
    return l;
}

struct latency saved_week_latency(const struct saved_week *w, double rank,
                                  const struct latency *usual)
{
    const struct week_row *row = find_row(w, rank);
    const double usual_ms = latency_has_only_mean(usual) && usual->mean_ms <= 0 ? usual->ms[1]
                                                                                : usual->mean_ms;
    struct latency l = *usual;

    if (row && row->shares)
        return latency_of_shares(w, row);
    if (!row || usual_ms <= 0)
        return l;
    l = latency_slowed(l, row->mean_ms / usual_ms);
    l.mean_ms = row->mean_ms;
    return l;
}
