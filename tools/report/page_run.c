/* The page of one Canary in one run: how its last rollout ended and why, with all evidence. */
#include "tools/report/page_parts.h"

#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/strbuf.h"
#include "adapters/base/time.h"
#include "adapters/store/sql.h"
#include "sim/run.h"
#include "tools/report/assumed.h"
#include "tools/report/page_cause.h"
#include "tools/report/page_comparison.h"
#include "tools/report/share.h"
#include "reports/page-run.html.h"

#define ROWS_MAX 200

/* ---- facts ---- */

static void add_fact_number(struct strbuf *out, const char *name, sqlite3_stmt *st, int i,
                            const char *unit)
{
    struct strbuf text = STRBUF_INIT;

    if (sqlite3_column_type(st, i) != SQLITE_NULL) {
        drawing_add_rounded(&text, sqlite3_column_double(st, i));
        strbuf_adds(&text, unit);
    }
    page_fact(out, name, strbuf_str(&text));
    strbuf_release(&text);
}

static void add_fact_time(struct strbuf *out, const char *name, sqlite3_stmt *st, int i)
{
    struct strbuf text = STRBUF_INIT;

    if (sqlite3_column_type(st, i) != SQLITE_NULL)
        drawing_add_duration_text(&text, sqlite3_column_double(st, i));
    page_fact(out, name, strbuf_str(&text));
    strbuf_release(&text);
}

/* By pods, the figures that the view `summary` gives by weight. */
static void add_pod_facts(struct page *p, struct strbuf *out, int weight_max)
{
    struct strbuf text = STRBUF_INIT;
    sqlite3_stmt *st = drawing_query(
        &p->d, "WITH s AS (SELECT weight, avg(share) AS share FROM pod_shares WHERE run = ?1 AND "
               "canary = ?2 AND rollout = " LAST_ROLLOUT " GROUP BY weight) "
               "SELECT iif(count(weight) = count(share), total(ifnull(share, canary_weight) * "
               "max(0, min(to_s, (coalesce(ended_ms, end_ms) - epoch_ms) / 1000.0) - from_s)) / "
               "100, NULL) FROM weights JOIN rollouts USING (run, canary, rollout) JOIN runs USING "
               "(run) LEFT JOIN s ON weight = canary_weight WHERE run = ?1 AND canary = ?2 AND "
               "rollout = " LAST_ROLLOUT);

    share_add_words(&p->d, &text, weight_max, (double)INFINITY);
    page_fact(out, "max share", strbuf_str(&text));
    if (drawing_next(&p->d, st))
        add_fact_time(out, "exposure (traffic share × time)", st, 0);
    sqlite3_finalize(st);
    strbuf_release(&text);
}

/* Add the date at which the run starts, unless it is the simulator's arbitrary one. */
static void add_start(struct page *p, struct strbuf *out)
{
    const int64_t ms =
        (int64_t)drawing_number(&p->d, "SELECT epoch_ms FROM runs WHERE run = ?1", 0);
    char date[KUBE_TIME_MAX];

    if (ms <= 0 || ms == SIM_EPOCH_MS)
        return;
    p->start_ms = ms;
    kube_time_format(date, ms);
    *strchr(date, 'T') = ' ';
    date[strcspn(date, "Z")] = '\0';
    page_fact(out, "start (all times are UTC)", date);
}

static void add_rollback_rule(struct page *p, int threshold)
{
    struct strbuf *out = page_slot(p, "rule");

    if (drawing_number(
            &p->d,
            "SELECT 1 FROM events WHERE run = ?1 AND canary = ?2 AND rollout = " LAST_ROLLOUT
            " AND event = 'RB_WATCH'",
            0) > 0)
        strbuf_addf(out,
                    "In the bake time, one failed check rolls the release back. The threshold (%d) "
                    "applies only to the steps before it.",
                    threshold);
    else
        strbuf_addf(out, "The release is rolled back when failed checks reach the threshold (%d).",
                    threshold);
}

static void add_facts(struct page *p)
{
    struct strbuf *out = page_slot(p, "facts");
    const bool by_pods = share_is_by_pods(&p->d), of_matches = share_is_of_matches(&p->d);
    sqlite3_stmt *st = drawing_query(
        &p->d, "SELECT c.namespace || '/' || c.name, strategy || ' on ' || c.provider, "
               "interval_ms / 1000.0, c.threshold, s.max_weight, detected_s, reacted_s, exposed_s, "
               "s.profile FROM canaries c LEFT JOIN summary s ON s.run = c.run AND s.canary_name = "
               "c.name AND s.namespace = c.namespace WHERE c.run = ?1 AND c.canary = ?2 "
               "ORDER BY s.rollout DESC LIMIT 1");

    if (drawing_next(&p->d, st)) {
        page_fact(out, "Canary", sql_column_text(st, 0));
        page_fact(out, "strategy", sql_column_text(st, 1));
        add_fact_time(out, "interval", st, 2);
        if (by_pods)
            add_pod_facts(p, out, sqlite3_column_int(st, 4));
        else
            add_fact_number(out, "max weight", st, 4, of_matches ? "% of matching requests" : "%");
        add_fact_time(out, "start to first failed check", st, 5);
        add_fact_time(out, "first failed check to end", st, 6);
        if (!by_pods)
            add_fact_time(out,
                          of_matches ? "exposure (share of matching requests × time)"
                                     : "exposure (traffic share × time)",
                          st, 7);
        if (strcmp(sql_column_text(st, 8), "default") != 0)
            page_fact(out, "profile", sql_column_text(st, 8));
        add_start(p, out);
        add_rollback_rule(p, sqlite3_column_int(st, 3));
    } else {
        drawing_fail(&p->d, -ENOENT, "no such Canary");
    }
    sqlite3_finalize(st);
}

static void add_names(struct page *p, bool is_simulated)
{
    struct strbuf *title = page_slot(p, "title"), *kicker = page_slot(p, "kicker");
    struct strbuf words = STRBUF_INIT;
    sqlite3_stmt *st = drawing_query(
        &p->d, "SELECT c.namespace || '/' || c.name, coalesce(title, runs.name), ifnull(file, '') "
               "FROM canaries c JOIN runs USING (run) WHERE run = ?1 AND canary = ?2");

    if (drawing_next(&p->d, st)) {
        words_add_own(&words, sql_column_text(st, 0));
        strbuf_adds(&words, ": ");
        words_add_own(&words, sql_column_text(st, 1));
        html_add(title, strbuf_str(&words)); /* a title holds no tags */
        strbuf_release(&words);
        strbuf_adds(kicker, is_simulated ? "Simulated release of " : "");
        html_add_own(kicker, sql_column_text(st, 0));
        strbuf_adds(kicker, " · ");
        html_add_own(kicker, sql_column_text(st, 1));
        if (*sql_column_text(st, 2)) {
            strbuf_adds(kicker, " · ");
            html_add_own(kicker, sql_column_text(st, 2));
        }
    }
    sqlite3_finalize(st);
}

/* ---- tables ---- */

#define FAILED_CHECKS(share)                                                                       \
    "SELECT at_s, coalesce(metric, 'webhook ' || hook, 'pods'), " share ", value, bound, "         \
    "CASE verdict WHEN 'none' THEN 'no values' ELSE verdict END || ifnull(': ' || text, '') "      \
    "FROM failed_checks f WHERE run = ?1 AND canary = ?2 AND rollout = " LAST_ROLLOUT
#define SHARE_OF_PODS                                                                              \
    "ifnull((SELECT ifnull(share || '%', 'weight ' || s.weight) FROM pod_shares s JOIN runs "     \
    "USING (run) WHERE run = ?1 AND s.canary = ?2 AND s.weight = f.weight AND "                    \
    "(at_ms - epoch_ms) / 1000.0 <= f.at_s ORDER BY seq DESC LIMIT 1), weight || '%')"

static void add_failed_checks(struct page *p)
{
    static const struct page_column columns[] = {{"time", PAGE_MOMENT},  {"check", PAGE_TEXT},
                                                 {"share", PAGE_TEXT},   {"value", PAGE_NUMBER},
                                                 {"bound", PAGE_NUMBER}, {"verdict", PAGE_TEXT}};
    const char *sql =
        share_is_by_pods(&p->d) ? FAILED_CHECKS(SHARE_OF_PODS) : FAILED_CHECKS("weight || '%'");

    page_table(p, page_slot(p, "checks"), drawing_query(&p->d, sql), columns, 6,
               "Time since the start, and canary traffic at that time", ROWS_MAX);
}

/*
 * Add the table of Events. If more than ten of a release differ only in their numbers, the first
 * and the last stand for them. A table that is still too long loses its beginning.
 */
static void add_events(struct page *p)
{
    static const struct page_column columns[] = {
        {"time", PAGE_MOMENT}, {"what", PAGE_WORD}, {"message", PAGE_TEXT}};
    sqlite3_stmt *st = drawing_query(
        &p->d,
        "WITH lines AS (SELECT seq, rollout, at_ms, lower(type) AS what, message FROM events "
        "WHERE run = ?1 AND canary = ?2 "
        "UNION ALL SELECT seq, rollout, at_ms, 'alert (' || severity || ')', message FROM alerts "
        "WHERE run = ?1 AND canary = ?2 "
        "UNION ALL SELECT seq, rollout, at_ms, 'outside', text FROM world "
        "WHERE run = ?1 AND canary = ?2 "
        "UNION ALL SELECT seq, rollout, at_ms, 'outage', iif(lost > 0, lost || ' % of the "
        "requests meet no ready pod', 'over') FROM outages WHERE run = ?1 AND canary = ?2), "
        "counted AS (SELECT *, count(*) OVER alike AS n, min(seq) OVER alike AS first, "
        "max(seq) OVER alike AS last FROM lines WINDOW alike AS (PARTITION BY rollout, what, "
        "replace(replace(replace(replace(replace(replace(replace(replace(replace(replace(message, "
        "0, ''), 1, ''), 2, ''), 3, ''), 4, ''), 5, ''), 6, ''), 7, ''), 8, ''), 9, ''))), "
        "folded AS (SELECT *, row_number() OVER (ORDER BY seq DESC) AS from_end FROM counted "
        "WHERE n <= 10 OR seq IN (first, last)) "
        "SELECT (at_ms - epoch_ms) / 1000.0, iif(from_end = ?3, '…', what), CASE "
        "WHEN from_end = ?3 THEN 'The rows up to this time are only in the database.' "
        "WHEN n <= 10 THEN message "
        "ELSE printf('%s (the %s of %d like it)', message, iif(seq = first, 'first', 'last'), n) "
        "END FROM folded JOIN runs ON run = ?1 WHERE from_end <= ?3 ORDER BY seq");

    if (st)
        sqlite3_bind_int(st, 3, ROWS_MAX);
    page_table(p, page_slot(p, "events"), st, columns, 3,
               "Events, alerts, and what happened outside the operator, such as a deploy",
               ROWS_MAX);
}

static void add_tables(struct page *p)
{
    static const struct page_column metrics[] = {{"metric", PAGE_TEXT},   {"bound", PAGE_TEXT},
                                                 {"checks", PAGE_NUMBER}, {"failed", PAGE_NUMBER},
                                                 {"lowest", PAGE_NUMBER}, {"highest", PAGE_NUMBER}};
    static const struct page_column hooks[] = {{"webhook", PAGE_TEXT},      {"type", PAGE_TEXT},
                                               {"calls", PAGE_NUMBER},      {"passed", PAGE_NUMBER},
                                               {"first", PAGE_DURATION},    {"last", PAGE_DURATION},
                                               {"last response", PAGE_TEXT}};
    static const struct page_column rollouts[] = {{"run", PAGE_TEXT},
                                                  {"Canary", PAGE_TEXT},
                                                  {"release", PAGE_TEXT},
                                                  {"result", PAGE_TEXT},
                                                  {"took", PAGE_DURATION},
                                                  {"metric queries", PAGE_NUMBER},
                                                  {"failed checks", PAGE_NUMBER},
                                                  {"max weight", PAGE_TEXT}};

    page_table(p, page_slot(p, "metrics"),
               assumed_query(
                   &p->d, "SELECT metric || iif(metric IN assumed, ' (assumed)', ''), "
                          "ltrim(iif(min(min) IS NULL, '', 'at least ' || "
                          "printf('%.10g', min(min))) || iif(max(max) IS NULL, '', ' at most ' "
                          "|| printf('%.10g', max(max)))) || CASE kind WHEN 'success-rate' THEN "
                          "'%' WHEN 'duration' THEN ' ms' ELSE '' END, count(*), "
                          "total(verdict IN ('fail', 'none', 'error')), min(value), max(value) "
                          "FROM checks WHERE run = ?1 AND canary = ?2 AND rollout = " LAST_ROLLOUT
                          " GROUP BY metric, kind ORDER BY min(seq)"),
               metrics, 6, "Success rates in percent, durations in milliseconds", ROWS_MAX);
    add_failed_checks(p);
    page_table(
        p, page_slot(p, "hooks"),
        drawing_query(
            &p->d,
            "SELECT l.hook, l.type, calls, agreed, (first_ms - epoch_ms) / 1000.0, (last_ms - "
            "epoch_ms) / 1000.0, l.outcome || ifnull(', HTTP ' || nullif(l.http_status, 0), '') || "
            "ifnull(': ' || nullif(l.text, ''), '') FROM (SELECT count(*) AS calls, "
            "total(outcome = 'ok') AS agreed, min(at_ms) AS first_ms, max(at_ms) AS last_ms, "
            "min(seq) AS first, max(seq) AS last FROM " LAST_HOOKS
            " GROUP BY hook, type) JOIN hooks l ON l.run = ?1 AND l.seq "
            "= last JOIN runs ON runs.run = ?1 ORDER BY first"),
        hooks, 7, "Calls of each webhook in this release", ROWS_MAX);
    add_events(p);
    page_table(p, page_slot(p, "rollouts"),
               drawing_query(&p->d, "SELECT run_name, namespace || '/' || canary_name, revision, "
                                    "result || iif(not_known IS NULL, '', ' (not known)'), "
                                    "took_s, checks, failed_checks, max_weight || '%' "
                                    "FROM summary WHERE (SELECT count(*) FROM rollouts) > 1"),
               rollouts, 8, "The view summary", ROWS_MAX);
}

/* ---- the page ---- */

struct run_of_page {
    int64_t run, canary;
};

static int draw_timeline(sqlite3 *db, const void *of, const struct picture_style *style,
                         struct picture *ret_picture, char *reterr, size_t reterr_size)
{
    const struct run_of_page *r = of;

    return picture_timeline(db, r->run, r->canary, style, ret_picture, reterr, reterr_size);
}

int page_run(struct strbuf *out, sqlite3 *db, int64_t run, int64_t canary,
             const struct page_origin *origin, const struct page_artist *artist, char *reterr,
             size_t reterr_size)
{
    struct run_of_page of = {run, canary};
    struct page p;
    bool has_comparison;

    page_begin(&p, db, artist, reterr, reterr_size);
    p.d.keys[0] = run;
    p.d.keys[1] = canary;
    has_comparison = !origin->is_chosen && page_add_comparison(&p);
    strbuf_adds(page_slot(&p, "heading"), has_comparison ? "h2" : "h1");
    add_facts(&p);
    add_names(&p, origin->command == NULL);
    page_add_cause(&p, origin->change);
    page_add_command(&p, origin, "summary");
    add_tables(&p);
    page_figure(
        &p, page_slot(&p, "timeline"), draw_timeline, &of,
        "Timeline of the release: phases, share of the traffic on the new version, each "
        "metric against its bounds, webhooks, warnings and alerts. The tables below give "
        "the same figures.",
        "Phases, share of the traffic, metrics against their bounds (shaded: out of "
        "bounds), webhooks, warnings and alerts. Round marks: the check or webhook passed; "
        "diamonds: it failed, or asked for a rollback; squares: a closed gate; crosses: no value.");
    return page_end(&p, out, page_run_html);
}
