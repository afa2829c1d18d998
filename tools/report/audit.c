#include "tools/report/audit.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "adapters/store/sql.h"
#include "tools/report/page_parts.h"
#include "reports/month.gp.h"
#include "reports/page-audit.html.h"

#define HOUR_S 3600
#define PICTURES_MAX 12
#define LATENCY_HEIGHT 180
#define LANE_HEIGHT 38
#define LANES_TITLE_HEIGHT 36
#define ROWS_MAX 10000
#define TITLE_CHAR_WIDTH 13

bool report_has_audit(sqlite3 *db)
{
    sqlite3_stmt *st = NULL;
    bool any = sqlite3_prepare_v2(db, "SELECT 1 FROM audits", -1, &st, NULL) == SQLITE_OK &&
               sqlite3_step(st) == SQLITE_ROW;

    sqlite3_finalize(st);
    return any;
}

/*
 * Prepare a query for the ID, name and details of the audited Canaries with traffic history, the
 * worst ranked first. `name` limits the result unless it is NULL, and may lack the namespace.
 */
static sqlite3_stmt *list_canaries(struct drawing *d, const char *name)
{
    sqlite3_stmt *st = drawing_query(
        d,
        "SELECT canary, name, details FROM audit_canaries c WHERE (?3 IS NULL OR ?3 IN (name, "
        "substr(name, instr(name, '/') + 1))) AND EXISTS (SELECT 1 FROM audit_hours WHERE canary "
        "= c.canary) ORDER BY rank");

    sqlite3_bind_text(st, 3, name, -1, SQLITE_STATIC);
    return st;
}

static void fail_without(struct drawing *d, const char *name)
{
    drawing_fail(d, -ENOENT, "the audit has no Canary%s%s with a past", name ? " " : "",
                 name ? name : "");
}

/* ---- the picture ---- */

/*
 * Write the rows of `sql`, each a time and three numbers, to a data file. An empty line breaks the
 * curves where there was no data.
 */
static void add_hours(struct drawing *d, const char *file, const char *sql)
{
    struct strbuf *data = drawing_file(d, file);
    sqlite3_stmt *st = drawing_query(d, sql);
    int64_t last_s = 0;

    while (drawing_next(d, st)) {
        int64_t at_s = sqlite3_column_int64(st, 0);

        strbuf_addf(data, "%s%lld", last_s > 0 && at_s > last_s + HOUR_S ? "\n" : "",
                    (long long)at_s + HOUR_S / 2);
        for (int i = 1; i < 4; i++) {
            strbuf_addc(data, ' ');
            drawing_add_rounded(data, sqlite3_column_double(st, i));
        }
        strbuf_addc(data, '\n');
        last_s = at_s;
    }
    sqlite3_finalize(st);
}

/* Check whether the Canary has latency data. Files of an older Coalmine lack the table. */
static bool has_latency(struct drawing *d)
{
    return drawing_has_column(d, "audit_latency", NULL) &&
           drawing_number(d, "SELECT count(*) FROM audit_latency WHERE canary = ?1", 0) > 0;
}

/* Choose a round step for an axis, so that four steps reach `highest`. */
static double quarter_of(double highest)
{
    double step = 0.001;

    for (int i = 0; 4 * step < highest && i < 60; i++)
        step *= i % 3 == 1 ? 2.5 : 2;
    return step;
}

static void add_axes(struct drawing *d)
{
    static const int steps_h[] = {1, 3, 6, 24, 48, 72, 168, 336, 720, 2160};
    double from_s =
        drawing_number(d, "SELECT min(at_ms) / 1000 FROM audit_hours WHERE canary = ?1", 0);
    double to_s =
        drawing_number(d, "SELECT max(at_ms) / 1000 FROM audit_hours WHERE canary = ?1", 0);
    double marks = d->style.width / 110.0;
    size_t i = 0;

    while (i + 1 < sizeof steps_h / sizeof *steps_h &&
           (to_s - from_s) / HOUR_S / steps_h[i] > marks)
        i++;
    strbuf_addf(&d->script, "x0 = %.0f\nx1 = %.0f\nx_step = %d\n", from_s, to_s + HOUR_S,
                steps_h[i] * HOUR_S);
    drawing_add_number_variable(
        &d->script, "rps_step",
        quarter_of(drawing_number(d, "SELECT max(rps) FROM audit_hours WHERE canary = ?1", 1)));
    drawing_add_number_variable(
        &d->script, "errors_step",
        quarter_of(drawing_number(
            d, "SELECT max(0.1, 100 * max(error_rate)) FROM audit_hours WHERE canary = ?1", 1)));
}

/* Add the data of the latency panel. Returns the panel's height, or 0 if there is no latency. */
static int add_latency(struct drawing *d)
{
    if (!has_latency(d)) {
        drawing_add_number_variable(&d->script, "latency_step", 0);
        return 0;
    }
    drawing_add_number_variable(
        &d->script, "latency_step",
        quarter_of(
            drawing_number(d, "SELECT max(p99_ms) FROM audit_latency WHERE canary = ?1", 1)));
    add_hours(
        d, "latency.dat",
        "SELECT at_ms / 1000, rps, p99_ms, 100.0 * rolled_back / max(1, releases) FROM "
        "audit_hours JOIN audit_latency USING (canary, at_ms) WHERE canary = ?1 ORDER BY at_ms");
    return LATENCY_HEIGHT;
}

/* The rows of a Canary's deploys. Audits of an older Coalmine have none. */
#define FROM_DEPLOYS                                                                               \
    " FROM audit_canaries, json_each(audit_canaries.json, '$.deploys.list') WHERE canary = ?1 "    \
    "AND json_each.type = 'object'"
#define IS_REPLAYED "ifnull(json_extract(value, '$.replayed'), 1)"

/* The lanes of the deploys, from the top. A deploy has a mark in each whose condition it meets. */
static const struct {
    const char *name, *color, *condition;
} lanes[] = {
    {"you reverted it", "#1f2328", "json_extract(value, '$.reverted')"},
    {"rolled back", "#8250df", "json_extract(value, '$.stopped')"},
    {"cannot tell", "#9a6700", "json_extract(value, '$.stopped') IS NULL AND " IS_REPLAYED},
    {"promoted", "#1a7f37", "NOT json_extract(value, '$.stopped')"},
    {"older and uneventful, not replayed", "#57606a", "NOT " IS_REPLAYED},
};
constexpr size_t LANES = sizeof lanes / sizeof *lanes;

/*
 * Write a data file with the times of the deploys for each lane that has any, as month.gp describes
 * it. Returns the height that the lanes add to the picture.
 */
static int add_deploy_lanes(struct drawing *d)
{
    int used = 0;

    strbuf_addf(&d->script, "array lane_name[%zu]\narray lane_color[%zu]\n", LANES, LANES);
    for (size_t i = 0; i < LANES; i++) {
        char sql[512], file[32];
        struct strbuf *data = nullptr;
        sqlite3_stmt *st;
        int count = 0;

        snprintf(sql, sizeof sql,
                 "SELECT strftime('%%s', json_extract(value, '$.at'))%s AND %s ORDER BY key",
                 FROM_DEPLOYS, lanes[i].condition);
        snprintf(file, sizeof file, "deploys%d.dat", used + 1);
        for (st = drawing_query(d, sql); drawing_next(d, st); count++) {
            data = data ? data : drawing_file(d, file);
            strbuf_addf(data, "%lld\n", (long long)sqlite3_column_int64(st, 0));
        }
        sqlite3_finalize(st);
        if (count == 0)
            continue;
        used++;
        strbuf_addf(&d->script, "lane_name[%d] = \"%s: %d\"\nlane_color[%d] = \"%s\"\n", used,
                    lanes[i].name, count, used, lanes[i].color);
    }
    strbuf_addf(&d->script, "lanes = %d\nlane_height = %d\n", used, LANE_HEIGHT);
    return used > 0 ? LANES_TITLE_HEIGHT + used * LANE_HEIGHT : 0;
}

static int draw_month(struct drawing *d)
{
    sqlite3_stmt *st =
        drawing_query(d, "SELECT name || iif(instr(details, 'the synthetic service had') OR "
                         "instr(details, 'the made-up service had'), ' (synthetic traffic)', ''), "
                         "'False rollbacks: ' || stops || '. Misses: ' || misses || '.' FROM "
                         "audit_canaries WHERE canary = ?1");
    int top = d->style.bare ? 0 : 90;
    int height;
    bool titled = drawing_next(d, st) && !d->style.bare;

    d->style.width = d->style.width ? d->style.width : PICTURE_WIDTH_SWEEP;
    strbuf_adds(&d->script, "title = ");
    drawing_add_quoted_cut(&d->script, titled ? sql_column_text(st, 0) : "",
                           d->style.width / TITLE_CHAR_WIDTH);
    strbuf_addf(&d->script, "\ntop = %d\n", top);
    drawing_add_text_variable(&d->script, "subtitle", titled ? sql_column_text(st, 1) : "");
    sqlite3_finalize(st);
    add_axes(d);
    add_hours(d, "hours.dat",
              "SELECT at_ms / 1000, rps, 100 * error_rate, 100.0 * rolled_back / max(1, releases) "
              "FROM audit_hours WHERE canary = ?1 ORDER BY at_ms");
    height = top + 470 + add_deploy_lanes(d);
    return drawing_end(d, height + add_latency(d), month_gp);
}

int picture_month(sqlite3 *db, const char *name, const struct picture_style *style,
                  struct picture *ret_picture, char *reterr, size_t reterr_size)
{
    struct drawing d;
    sqlite3_stmt *st;

    drawing_begin(&d, db, ret_picture, style, reterr, reterr_size);
    st = list_canaries(&d, name);
    if (drawing_next(&d, st))
        d.keys[0] = sqlite3_column_int64(st, 0);
    else
        fail_without(&d, name);
    sqlite3_finalize(st);
    return draw_month(&d);
}

/* ---- the page ---- */

static int draw_for_page(sqlite3 *db, const void *of, const struct picture_style *style,
                         struct picture *ret_picture, char *reterr, size_t reterr_size)
{
    struct drawing d;

    drawing_begin(&d, db, ret_picture, style, reterr, reterr_size);
    d.keys[0] = *(const int64_t *)of;
    return draw_month(&d);
}

/* Check whether the audit covered Deployments without a Canary. Older files lack the tables. */
static bool has_gains(struct drawing *d)
{
    return drawing_has_column(d, "audit_headlines", NULL) &&
           drawing_number(d, "SELECT count(*) FROM audit_headlines", 0) > 0;
}

static void add_gains(struct page *p)
{
    static const struct page_column gains[] = {
        {"Service", PAGE_WORD},          {"Failed requests, today → with a Canary", PAGE_TEXT},
        {"Time to rollback", PAGE_TEXT}, {"Caught", PAGE_TEXT},
        {"p90 duration", PAGE_TEXT},     {"False rollbacks", PAGE_TEXT}};
    static const struct page_column lacks[] = {
        {"Deployments", PAGE_TEXT}, {"Why", PAGE_TEXT}, {"Which", PAGE_TEXT}};
    struct strbuf *out = page_slot(p, "gains");
    sqlite3_stmt *st = drawing_query(&p->d, "SELECT headline, legend FROM audit_headlines");

    page_table(p, out,
               drawing_query(&p->d, "SELECT name, failed, undone, caught, takes, false_alarms FROM "
                                    "audit_gains ORDER BY rank"),
               gains, 6, "Gain and cost", ROWS_MAX);
    if (drawing_next(&p->d, st)) {
        html_add(page_slot(p, "headline"), sql_column_text(st, 0));
        strbuf_adds(out, "<p>");
        html_add(out, sql_column_text(st, 1));
        strbuf_adds(out, "</p>\n");
    }
    sqlite3_finalize(st);
    page_table(
        p, out,
        drawing_query(&p->d, "SELECT deployments, reason, names FROM audit_lacks ORDER BY rowid"),
        lacks, 3, "Could not be analysed", ROWS_MAX);
}

static void add_head(struct page *p)
{
    sqlite3_stmt *st = drawing_query(
        &p->d, "SELECT title, summary, (SELECT CASE count(*) "
               "WHEN 0 THEN 'No evaluated Canary misses the objective' "
               "WHEN 1 THEN min(name) || ' misses the objective' "
               "ELSE count(*) || ' Canaries miss the objective' || "
               "iif(count(*) <= 3, ': ' || group_concat(name, ', '), '') END "
               "FROM (SELECT name FROM audit_canaries WHERE fine = 0 ORDER BY rank)) FROM audits");

    if (drawing_next(&p->d, st)) {
        html_add(page_slot(p, "title"), sql_column_text(st, 0));
        html_add(page_slot(p, "kicker"), sql_column_text(st, 0));
        html_add(page_slot(p, "summary"), sql_column_text(st, 1));
        if (!has_gains(&p->d))
            html_add(page_slot(p, "headline"), sql_column_text(st, 2));
    }
    sqlite3_finalize(st);
    strbuf_adds(page_slot(p, "again"), "sqlite3 FILE 'SELECT json FROM audit_canaries'");
}

/*
 * Prepare `sql`, a query of audited Canaries, and bind `with_first` to its parameter ?3. If that
 * flag is false, the condition IS_LISTED in `sql` leaves out the Canaries that `init` would write
 * for Deployments without one.
 */
static sqlite3_stmt *list_rows(struct page *p, const char *sql, bool with_first)
{
    sqlite3_stmt *st = drawing_query(&p->d, sql);

    sqlite3_bind_int(st, 3, with_first);
    return st;
}

#define IS_LISTED "(?3 OR NOT instr(json, '\"firstCanary\":true'))"

static void add_tables(struct page *p)
{
    static const struct page_column ranking[] = {{"Canary", PAGE_WORD},
                                                 {"False rollbacks", PAGE_TEXT},
                                                 {"Misses", PAGE_TEXT},
                                                 {"Recommendation", PAGE_TEXT}};
    static const struct page_column unmodelled[] = {{"Canary", PAGE_WORD}, {"Why", PAGE_TEXT}};
    const bool with_first = !has_gains(&p->d);

    if (!with_first)
        add_gains(p);
    page_table(p, page_slot(p, "ranking"),
               list_rows(p,
                         "SELECT name, stops, misses, change FROM audit_canaries WHERE fine IS NOT "
                         "NULL AND " IS_LISTED " ORDER BY rank",
                         with_first),
               ranking, 4, "The worst first", ROWS_MAX);
    page_table(
        p, page_slot(p, "unmodelled"),
        list_rows(p,
                  "SELECT name, details FROM audit_canaries WHERE fine IS NULL AND " IS_LISTED
                  " ORDER BY rank",
                  with_first),
        unmodelled, 2, "Not evaluated", ROWS_MAX);
}

static bool is_annotation(const char *line)
{
    return strncmp(line, "coalmine.dev/", strlen("coalmine.dev/")) == 0;
}

/* Append `lines` as a list. Annotations to paste stay in the item that introduces them. */
static void add_sentences(struct strbuf *out, const char *lines)
{
    strbuf_adds(out, "<ul>\n");
    while (*lines) {
        struct strbuf line = STRBUF_INIT;

        strbuf_add(&line, lines, strcspn(lines, "\n"));
        strbuf_adds(out, is_annotation(lines) ? "<br><code>" : "<li>");
        html_add_own(out, strbuf_str(&line));
        strbuf_adds(out, is_annotation(lines) ? "</code>" : "");
        lines += strcspn(lines, "\n");
        lines += *lines == '\n';
        strbuf_adds(out, is_annotation(lines) ? "" : "</li>\n");
        strbuf_release(&line);
    }
    strbuf_adds(out, "</ul>\n");
}

/*
 * Append a Canary's figures today and with the advice, and the sentences that explain them. Files
 * of an older Coalmine have only `details`, which state the figures in sentences.
 */
static void add_section(struct page *p, struct strbuf *out, int64_t canary, const char *details)
{
    static const struct page_column columns[] = {{"Figure", PAGE_TEXT},
                                                 {"Today", PAGE_TEXT},
                                                 {"Recommended", PAGE_TEXT},
                                                 {"Alternative", PAGE_TEXT}};
    sqlite3_stmt *st = NULL;

    p->d.keys[0] = canary;
    if (drawing_has_column(&p->d, "audit_sections", NULL))
        st = drawing_query(&p->d, "SELECT min(4, json_array_length(figures, '$[0]')), sentences "
                                  "FROM audit_sections WHERE canary = ?1");
    if (st && drawing_next(&p->d, st)) {
        page_table(p, out,
                   drawing_query(&p->d, "SELECT json_extract(value, '$[0]'), json_extract(value, "
                                        "'$[1]'), json_extract(value, '$[2]'), json_extract(value, "
                                        "'$[3]') FROM audit_sections, json_each(figures) WHERE "
                                        "canary = ?1 ORDER BY key"),
                   columns, sqlite3_column_int(st, 0), "Simulated releases", ROWS_MAX);
        details = sql_column_text(st, 1);
    }
    add_sentences(out, details);
    sqlite3_finalize(st);
}

/* Append a paragraph for each row of `sql`, which has one column of text. */
static void add_paragraphs(struct page *p, struct strbuf *out, const char *sql)
{
    sqlite3_stmt *st = drawing_query(&p->d, sql);

    while (drawing_next(&p->d, st)) {
        strbuf_adds(out, "<p>");
        html_add(out, sql_column_text(st, 0));
        strbuf_adds(out, "</p>\n");
    }
    sqlite3_finalize(st);
}

/* Append the past deploys of the Canary in p->d.keys, or the reason why there are none. */
static void add_deploys(struct page *p, struct strbuf *out)
{
    static const struct page_column columns[] = {{"Deployed (UTC)", PAGE_WORD},
                                                 {"ReplicaSet", PAGE_WORD},
                                                 {"Reverted", PAGE_WORD},
                                                 {"With this policy", PAGE_TEXT},
                                                 {"Its series show", PAGE_TEXT}};

    add_paragraphs(p, out,
                   "SELECT json_extract(json, '$.deploys.summary') AS summary FROM audit_canaries "
                   "WHERE canary = ?1 AND summary IS NOT NULL");
    page_table(p, out,
               drawing_query(&p->d,
                             "SELECT json_extract(value, '$.row[0]'), json_extract(value, "
                             "'$.row[1]'), json_extract(value, '$.row[2]'), json_extract(value, "
                             "'$.row[3]'), json_extract(value, '$.row[4]')" FROM_DEPLOYS
                             " AND " IS_REPLAYED " ORDER BY key"),
               columns, 5, "Deploys", ROWS_MAX);
    add_paragraphs(p, out,
                   "SELECT value FROM audit_canaries, json_each(audit_canaries.json, "
                   "'$.deploys.limits') WHERE canary = ?1 ORDER BY key");
}

static void add_canaries(struct page *p, const char *name)
{
    struct strbuf *out = page_slot(p, "canaries");
    sqlite3_stmt *st = list_canaries(&p->d, name);
    int shown = 0;

    for (; drawing_next(&p->d, st) && shown <= PICTURES_MAX; shown++) {
        int64_t canary = sqlite3_column_int64(st, 0);

        if (shown == PICTURES_MAX) {
            strbuf_adds(out, "<p class=\"more\">--canary NAME shows any of the others.</p>\n");
            continue;
        }
        strbuf_adds(out, "<h2>");
        html_add_own(out, sql_column_text(st, 1));
        strbuf_adds(out, "</h2>\n");
        add_section(p, out, canary, sql_column_text(st, 2));
        page_figure(p, out, draw_for_page, &canary,
                    "Traffic, errors and latency of the service over time",
                    "A dot marks an hour with false rollbacks. It grows with "
                    "their share.");
        add_deploys(p, out);
    }
    sqlite3_finalize(st);
    if (shown == 0 && name)
        fail_without(&p->d, name);
}

int page_audit(struct strbuf *out, sqlite3 *db, const char *name, const struct page_artist *artist,
               char *reterr, size_t reterr_size)
{
    struct page p = {0};

    page_begin(&p, db, artist, reterr, reterr_size);
    add_head(&p);
    add_tables(&p);
    add_canaries(&p, name);
    return page_end(&p, out, page_audit_html);
}
