/* An audit as rows of a database (reports/schema.sql). */
#include <sqlite3.h>
#include <stdlib.h>

#include "adapters/store/sql.h"
#include "tools/audit/output/deploys.h"
#include "tools/audit/output/gains.h"

bool audit_db_clear(sqlite3 *db)
{
    return sqlite3_exec(
               db,
               "DELETE FROM audits; DELETE FROM audit_canaries; DELETE FROM audit_hours; "
               "DELETE FROM audit_latency; DELETE FROM audit_headlines; DELETE FROM audit_gains; "
               "DELETE FROM audit_lacks",
               NULL, NULL, NULL) == SQLITE_OK;
}

/* Return the hour of a slot, counted from the start of the history. */
static uint32_t hour_of(const struct history *h, uint32_t slot)
{
    return (uint32_t)(slot * h->step_ms / HOUR_MS);
}

/*
 * Compute the 99th percentile of latency in the slots [first, end), as histogram_quantile does.
 * Returns 0 if they have no timed request.
 */
static double p99_ms(const struct history *h, uint32_t first, uint32_t end)
{
    uint64_t slower[HISTORY_BOUNDS_MAX + 2] = {0}, buckets[HISTORY_BOUNDS_MAX + 1];

    for (uint32_t b = 0; b <= h->bound_count; b++)
        for (uint32_t slot = first; slot < end; slot++)
            slower[b] += history_column(h, HISTORY_TIMED + b)[slot];
    for (uint32_t b = 0; b <= h->bound_count; b++)
        buckets[b] = slower[b] - slower[b + 1];
    if (h->bound_count == 0 || slower[0] == 0)
        return 0;
    return model_histogram_quantile(0.99, buckets, h->bounds_ms, h->bound_count + 1);
}

static bool add_latency(sqlite3_stmt *st, size_t canary, ms_t at_ms, double ms)
{
    sqlite3_bind_int64(st, 1, (int64_t)canary);
    sqlite3_bind_int64(st, 2, at_ms);
    sqlite3_bind_double(st, 3, ms);
    return ms <= 0 || sql_run(st);
}

bool audit_db_add_hours(sqlite3 *db, const struct audit_entry *e, const struct history *h,
                        bool with_p99, const struct backtest *b)
{
    struct {
        uint32_t releases, rolled_back;
    } *hours = calloc(hour_of(h, h->count) + 1, sizeof *hours);
    sqlite3_stmt *st = NULL, *latency = NULL;
    bool ok = hours &&
              sqlite3_prepare_v2(db, "INSERT INTO audit_latency VALUES (?, ?, ?)", -1, &latency,
                                 NULL) == SQLITE_OK &&
              sqlite3_prepare_v2(db, "INSERT INTO audit_hours VALUES (?, ?, ?, ?, ?, ?)", -1, &st,
                                 NULL) == SQLITE_OK;

    for (uint32_t i = 0; ok && i < b->runs; i++) {
        hours[hour_of(h, b->ends[i].slot)].releases++;
        hours[hour_of(h, b->ends[i].slot)].rolled_back += !b->ends[i].promoted;
    }
    for (uint32_t first = 0, end = 0; ok && first < h->count; first = end) {
        uint32_t hour = hour_of(h, first);
        struct history_sum sum;

        while (end < h->count && hour_of(h, end) == hour)
            end++;
        sum = history_sum(h, first, end - first);
        if (sum.slots == 0)
            continue;
        sqlite3_bind_int64(st, 1, (int64_t)e->number);
        sqlite3_bind_int64(st, 2, h->start_ms + (ms_t)hour * HOUR_MS);
        sqlite3_bind_double(st, 3, (double)sum.requests * 1000 / (double)(sum.slots * h->step_ms));
        sqlite3_bind_double(st, 4, sum.requests ? (double)sum.failed / (double)sum.requests : 0);
        sqlite3_bind_int64(st, 5, hours[hour].releases);
        sqlite3_bind_int64(st, 6, hours[hour].rolled_back);
        ok = sql_run(st) && add_latency(latency, e->number, h->start_ms + (ms_t)hour * HOUR_MS,
                                        with_p99 ? p99_ms(h, first, end) : 0);
    }
    sqlite3_finalize(latency);
    sqlite3_finalize(st);
    free(hours);
    return ok;
}

static bool add_audit(sqlite3 *db, const struct audit *a)
{
    struct strbuf title = STRBUF_INIT, summary = STRBUF_INIT;
    sqlite3_stmt *st = NULL;
    bool ok;

    audit_add_title(&title, a);
    if (a->deploys.listed > 0) {
        deploys_add_headline(&summary, &a->deploys);
        strbuf_adds(&summary, a->totals.first < a->count ? " " : "");
    }
    if (a->totals.first < a->count)
        audit_add_summary(&summary, a, &a->existing);
    else
        audit_add_synthetic(&summary, &a->totals.synthetic);
    sqlite3_prepare_v2(db, "INSERT INTO audits VALUES (?, ?, ?, ?)", -1, &st, NULL);
    sqlite3_bind_text(st, 1, strbuf_str(&title), -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, strbuf_str(&summary), -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 3, COALMINE_VERSION, -1, SQLITE_STATIC);
    sqlite3_bind_int64(st, 4, (int64_t)a->seed);
    ok = sql_run(st);
    sqlite3_finalize(st);
    strbuf_release(&title);
    strbuf_release(&summary);
    return ok;
}

struct adding {
    sqlite3_stmt *st;
    bool ok;
};

static void add_result(void *ctx, size_t rank, const struct audit_result *r)
{
    struct adding *adding = ctx;
    sqlite3_stmt *st = adding->st;

    sqlite3_clear_bindings(st);
    sqlite3_bind_int64(st, 1, (int64_t)r->number);
    sqlite3_bind_int64(st, 2, (int64_t)rank);
    sqlite3_bind_text(st, 3, r->texts[RESULT_NAME], -1, SQLITE_STATIC);
    if (r->verdict == VERDICT_FINE || r->verdict == VERDICT_OVER)
        sqlite3_bind_int(st, 4, r->verdict == VERDICT_FINE);
    if (r->verdict != VERDICT_NOT_MODELLED) {
        if (r->verdict != VERDICT_UNCERTAIN)
            sqlite3_bind_double(st, 5, r->false_rollbacks);
        sqlite3_bind_text(st, 6, r->texts[RESULT_STOPS], -1, SQLITE_STATIC);
        sqlite3_bind_text(st, 7, r->texts[RESULT_MISSES], -1, SQLITE_STATIC);
        sqlite3_bind_text(st, 8, *r->texts[RESULT_CHANGE] ? r->texts[RESULT_CHANGE] : "none needed",
                          -1, SQLITE_STATIC);
    }
    sqlite3_bind_text(st, 9, r->texts[RESULT_DETAILS], -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 10, r->texts[RESULT_JSON], -1, SQLITE_STATIC);
    adding->ok = adding->ok && sql_run(st);
}

static void add_section(void *ctx, size_t rank, const struct audit_result *r)
{
    struct adding *adding = ctx;

    (void)rank;
    if (!*r->texts[RESULT_FIGURES])
        return;
    sqlite3_bind_int64(adding->st, 1, (int64_t)r->number);
    sqlite3_bind_text(adding->st, 2, r->texts[RESULT_FIGURES], -1, SQLITE_STATIC);
    sqlite3_bind_text(adding->st, 3, r->texts[RESULT_CONTEXT], -1, SQLITE_STATIC);
    adding->ok = adding->ok && sql_run(adding->st);
}

static void add_gain(void *ctx, size_t rank, const struct audit_result *r)
{
    struct adding *adding = ctx;

    if (!*r->texts[RESULT_FAILED])
        return;
    sqlite3_bind_int64(adding->st, 1, (int64_t)rank);
    sqlite3_bind_text(adding->st, 2, r->texts[RESULT_NAME], -1, SQLITE_STATIC);
    for (int i = RESULT_FAILED; i <= RESULT_FALSE_ALARMS; i++)
        sqlite3_bind_text(adding->st, 3 + i - RESULT_FAILED, r->texts[i], -1, SQLITE_STATIC);
    adding->ok = adding->ok && sql_run(adding->st);
}

static void add_lack(void *ctx, size_t count, const char *reason, const char *names)
{
    struct adding *adding = ctx;

    sqlite3_bind_int64(adding->st, 1, (int64_t)count);
    sqlite3_bind_text(adding->st, 2, reason, -1, SQLITE_STATIC);
    sqlite3_bind_text(adding->st, 3, names, -1, SQLITE_STATIC);
    adding->ok = adding->ok && sql_run(adding->st);
}

static bool add_gains(sqlite3 *db, const struct audit *a)
{
    struct strbuf headline = STRBUF_INIT, legend = STRBUF_INIT;
    struct adding gains = {NULL, true}, lacks = {NULL, true};
    sqlite3_stmt *st = NULL;
    bool ok;

    gains_add_headline(&headline, a);
    if (a->totals.first_with_figures > 0)
        gains_add_legend(&legend, a);
    sqlite3_prepare_v2(db, "INSERT INTO audit_headlines VALUES (?, ?)", -1, &st, NULL);
    sqlite3_bind_text(st, 1, strbuf_str(&headline), -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, strbuf_str(&legend), -1, SQLITE_STATIC);
    ok = sql_run(st);
    sqlite3_prepare_v2(db, "INSERT INTO audit_gains VALUES (?, ?, ?, ?, ?, ?, ?)", -1, &gains.st,
                       NULL);
    spool_each_result(a->spool, add_gain, &gains);
    sqlite3_prepare_v2(db, "INSERT INTO audit_lacks VALUES (?, ?, ?)", -1, &lacks.st, NULL);
    gains_each_lack(a, add_lack, &lacks);
    sqlite3_finalize(lacks.st);
    sqlite3_finalize(gains.st);
    sqlite3_finalize(st);
    strbuf_release(&headline);
    strbuf_release(&legend);
    return ok && gains.ok && lacks.ok;
}

bool audit_db_finish(sqlite3 *db, const struct audit *a)
{
    static const char insert[] =
        "INSERT INTO audit_canaries VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, '{' || ? || '}')";
    struct adding adding = {NULL, true};

    if (!add_audit(db, a) || sqlite3_prepare_v2(db, insert, -1, &adding.st, NULL) != SQLITE_OK)
        return false;
    spool_each_result(a->spool, add_result, &adding);
    sqlite3_finalize(adding.st);
    sqlite3_prepare_v2(db, "INSERT INTO audit_sections VALUES (?, ?, ?)", -1, &adding.st, NULL);
    spool_each_result(a->spool, add_section, &adding);
    sqlite3_finalize(adding.st);
    return adding.ok && (a->totals.first == 0 || add_gains(db, a)) && !spool_error(a->spool);
}
