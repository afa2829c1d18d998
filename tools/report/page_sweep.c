/* The page of a sweep: settings ranked, and every picture that its cells allow. */
#include "tools/report/page_parts.h"

#include <stdio.h>
#include <string.h>

#include "adapters/store/sql.h"
#include "adapters/store/sweep_answer.h"
#include "reports/page-sweep.html.h"
#include "tools/report/page_options.h"

#define ROWS_MAX 20 /* the rest is in the database */

struct sweep_page {
    struct page p; /* the first: page_table hands it back */
    const struct sweep_data *sweep;
    const struct sweep_choice *choice;
    double rps, healthy, bad; /* what the settings are compared at; below 0: there is none */
};

/* ---- what is compared ---- */

static void choose_pair(struct sweep_page *s)
{
    const struct sweep_data *d = s->sweep;
    size_t rps = sweep_held(d, s->choice, d->rps_axis);
    size_t healthy = sweep_hardest(d, s->choice, false), bad = sweep_hardest(d, s->choice, true);

    s->rps = s->healthy = s->bad = -1;
    for (size_t i = 0; i < d->point_count; i++) {
        const struct sweep_point *q = &d->points[i];
        if (q->place[d->rps_axis] == rps)
            s->rps = q->rps;
        if (q->place[d->error_axis] == healthy)
            s->healthy = q->error_rate;
        if (q->place[d->error_axis] == bad)
            s->bad = q->error_rate;
    }
}

/* What the pictures and the headline are about. */
static void add_best(const struct sweep_page *s, struct strbuf *out)
{
    size_t place[SWEEP_AXES_MAX] = {0};

    for (size_t i = 0; i < s->sweep->axis_count; i++)
        place[i] = sweep_held(s->sweep, s->choice, i);
    sweep_add_settings(out, s->sweep, place, SWEEP_NONE, SWEEP_NONE);
    if (out->len > 0 && sweep_is_best(s->sweep, place))
        strbuf_adds(out, " (most accurate)");
}

static bool has_rates(const struct sweep_page *s)
{
    return sweep_has_rates(s->sweep, s->choice);
}

/* ?3 = requests per second, ?4 and ?5 = the two error rates, ?6 = has_rates(). */
static sqlite3_stmt *query_pair(struct sweep_page *s, const char *sql)
{
    sqlite3_stmt *st = drawing_query(&s->p.d, sql);

    if (st) {
        sqlite3_bind_double(st, 3, s->rps);
        sqlite3_bind_double(st, 4, s->healthy);
        sqlite3_bind_double(st, 5, s->bad);
        sqlite3_bind_int(st, 6, has_rates(s));
    }
    return st;
}

static void add_rate(struct strbuf *b, const char *name, double rate, const char *before)
{
    if (rate < 0)
        return;
    strbuf_addf(b, "%s%s ", before, name);
    sweep_add_percent(b, rate);
}

static void add_pair(struct sweep_page *s)
{
    struct strbuf text = STRBUF_INIT, *ranked_at = page_slot(&s->p, "ranked_at");

    sweep_add_traffic(page_slot(&s->p, "traffic"), s->rps);
    strbuf_adds(ranked_at, has_rates(s) ? "over all rates of traffic and of errors that were tried"
                                        : "over all error rates that were tried, at ");
    if (!has_rates(s))
        sweep_add_traffic(ranked_at, s->rps);
    if (has_rates(s))
        strbuf_adds(&text, "the rate of traffic at which each setting does worst");
    else
        sweep_add_traffic(&text, s->rps);
    add_rate(&text, "errors of a healthy release", s->healthy, has_rates(s) ? ", with " : ", ");
    add_rate(&text, "of a bad one", s->bad, ", ");
    html_add(page_slot(&s->p, "pair"), strbuf_str(&text));
    strbuf_release(&text);
}

static void add_settings(struct page *p, struct strbuf *out, int64_t cell)
{
    const struct sweep_page *s = (const struct sweep_page *)p;
    const struct sweep_point *q = sweep_point_of(s->sweep, cell);
    size_t before = out->len;

    if (q)
        sweep_add_settings(out, s->sweep, q->place, SWEEP_NONE, SWEEP_NONE);
    if (out->len == before)
        strbuf_adds(out, "as written");
    else if (q && q->is_written)
        strbuf_adds(out, " (current)");
}

/* ---- words ---- */

static size_t settings_count(const struct sweep_data *d)
{
    size_t count = 1;

    for (size_t i = 0; i < d->rps_axis; i++)
        count *= d->axes[i].count;
    return count;
}

/* Add `text` as a paragraph unless it is empty, and clear it. */
static void add_paragraph(struct strbuf *out, struct strbuf *text)
{
    if (text->len == 0)
        return;
    strbuf_adds(out, "<p>");
    html_add(out, strbuf_str(text));
    strbuf_adds(out, "</p>\n");
    strbuf_clear(text);
}

static void add_headline(struct sweep_page *s)
{
    const struct sweep_data *d = s->sweep;
    struct strbuf text = STRBUF_INIT;

    if (d->is_one_sided) {
        sweep_add_no_best(&text, d);
    } else if (settings_count(d) > 1) {
        strbuf_addf(&text, "Most accurate of %zu settings%s: ", settings_count(d),
                    d->ties > 1 ? ", in a tie" : "");
        sweep_add_settings(&text, d, d->best, SWEEP_NONE, SWEEP_NONE);
    } else {
        strbuf_addf(&text, "False rollbacks and misses of %s", d->canary);
    }
    html_add(page_slot(&s->p, "headline"), strbuf_str(&text));
    strbuf_release(&text);
}

/* Append a warning if the most accurate setting misses too much, although another one does not. */
static void warn_of_misses(struct strbuf *text, const struct sweep_data *d)
{
    for (size_t i = 0; d->recommends && i < d->best_count; i++) {
        const struct sweep_point *p = &d->best_points[i];
        const bool is_shown =
            p->place[d->rps_axis] == d->judged_rps && p->place[d->error_axis] == d->judged_bad;

        if (!is_shown || p->promote <= SWEEP_MISS_MAX)
            continue;
        strbuf_adds(text, "At ");
        sweep_add_traffic(text, p->rps);
        strbuf_adds(text, ", this setting misses over 5% of the bad releases. A lower-ranked "
                          "setting stays within 5%, but compare its false rollbacks.");
    }
}

/* Add the sentences that the terminal begins with, and advice if a setting misses too much. */
static void add_answer(struct sweep_page *s)
{
    const struct sweep_data *d = s->sweep;
    struct strbuf *out = page_slot(&s->p, "why"), text = STRBUF_INIT;

    if (d->is_one_sided) {
        strbuf_adds(&text, sweep_one_side_hint(d->sweeps_latency));
    } else {
        strbuf_adds(&text, "Worst case: ");
        sweep_add_worst_case(&text, d->best_points, d->best_count);
        add_paragraph(out, &text);
        sweep_add_tie(&text, d->best_points, d->best_count, d->ties, d->best_is_written);
        add_paragraph(out, &text);
        strbuf_adds(&text, d->caveat);
        add_paragraph(out, &text);
        sweep_add_no_best(&text, d);
        if (text.len > 0) {
            strbuf_adds(&text, ". ");
            page_advise_on_misses(&s->p, &text);
        }
        warn_of_misses(&text, d);
    }
    add_paragraph(out, &text);
    strbuf_release(&text);
}

static void add_list(struct strbuf *b, const struct sweep_axis *a)
{
    for (size_t i = 0; i < a->count && i < 12; i++)
        strbuf_addf(b, "%s%s", i ? ", " : "", a->values[i]);
    if (a->count > 12)
        strbuf_addf(b, " and %zu more", a->count - 12);
}

static void add_facts(struct sweep_page *s)
{
    const struct sweep_data *d = s->sweep;
    struct strbuf *out = page_slot(&s->p, "facts"), text = STRBUF_INIT;
    double least = 0, most = 0;

    for (size_t i = 0; i < d->axis_count; i++) {
        strbuf_clear(&text);
        if (i == d->error_axis) {
            for (size_t k = 0; k < d->axes[i].count && k < 12; k++)
                for (size_t q = 0; q < d->point_count; q++)
                    if (d->points[q].place[i] == k) {
                        strbuf_adds(&text, k ? ", " : "");
                        sweep_add_percent(&text, d->points[q].error_rate);
                        break;
                    }
        } else {
            add_list(&text, &d->axes[i]);
        }
        page_fact(out, i == d->error_axis ? "error rates" : sweep_axis_label(&d->axes[i]),
                  strbuf_str(&text));
    }
    for (size_t i = 0; i < d->point_count; i++) {
        double runs = d->points[i].runs;
        least = i == 0 || runs < least ? runs : least;
        most = runs > most ? runs : most;
    }
    strbuf_clear(&text);
    drawing_add_rounded(&text, least);
    if (most > least) {
        strbuf_adds(&text, " to ");
        drawing_add_rounded(&text, most);
    }
    html_add(page_slot(&s->p, "runs"), strbuf_str(&text));
    page_fact(out, "runs per combination", strbuf_str(&text));
    strbuf_clear(&text);
    strbuf_addf(&text, "%lld", (long long)d->seed);
    page_fact(out, "seed", strbuf_str(&text));
    page_add_options(&s->p, out);
    strbuf_release(&text);
}

static void add_notes(struct sweep_page *s)
{
    struct strbuf *out = page_slot(&s->p, "notes");
    sqlite3_stmt *st;

    st =
        drawing_query(&s->p.d, "SELECT what, why FROM sweep_notes WHERE sweep = ?1 ORDER BY rowid");
    while (drawing_next(&s->p.d, st)) {
        const char *why = sql_column_text(st, 1);

        strbuf_adds(out, *why ? "<li><strong>Left out:</strong> " : "<li>Modelled: ");
        html_add(out, sql_column_text(st, 0));
        strbuf_adds(out, *why ? " is not modelled, because " : "");
        html_add(out, why);
        strbuf_adds(out, ".</li>\n");
    }
    sqlite3_finalize(st);
}

static void add_names(struct sweep_page *s)
{
    struct strbuf *title = page_slot(&s->p, "title"), *kicker = page_slot(&s->p, "kicker");

    html_add(title, s->sweep->canary);
    strbuf_adds(title, ": sweep");
    strbuf_adds(kicker, "Sweep of ");
    html_add(kicker, s->sweep->canary);
    strbuf_addf(kicker, " · sweep %lld, %zu combinations", (long long)s->sweep->sweep,
                s->sweep->point_count);
    if ((int64_t)s->sweep->point_count < s->sweep->cells)
        strbuf_addf(kicker, " of %lld (a shard)", (long long)s->sweep->cells);
}

/* ---- tables ---- */

/* clang-format off */
#define CHANCE(p) \
    "iif(" p " IS NULL, NULL, printf('%.2f%% [%.2f, %.2f]', 100 * " p ", 100 * " p "_low, " \
    "100 * " p "_high) || iif(?6 AND " p " > 0, printf(' at %g req/s', " p "_rps), ''))"

/* Each setting's row with the highest chance `p`. In a tie, the rate nearest to the pictures' wins. */
#define WORST(p) \
    "(SELECT * FROM (SELECT *, rps AS " p "_rps, row_number() OVER (PARTITION BY settings " \
    "ORDER BY " p " DESC, abs(rps - ?3), rps) AS place FROM sweep_policies WHERE sweep = ?1 " \
    "AND (?6 OR rps = ?3) AND healthy_error_rate = ?4 AND bad_error_rate = ?5) WHERE place = 1)"

static const char sql_ranking[] =
    "SELECT rank, first_cell, " CHANCE("h.false_rollback") ", " CHANCE("b.miss") ", "
    "b.detection_s, round(b.bad_requests, 1), h.duration_s FROM " SWEEP_RANKING " "
    "LEFT JOIN " WORST("false_rollback") " h USING (settings) "
    "LEFT JOIN " WORST("miss") " b USING (settings) ORDER BY rank";

static const char sql_front[] =
    "SELECT row_number() OVER (ORDER BY f.false_rollback, f.healthy_cell), f.healthy_cell, "
    "f.false_rollback, f.miss, round(f.bad_requests, 1), f.detection_s, f.duration_s, "
    CHANCE("b.miss") " FROM sweep_front f JOIN " WORST("miss") " b USING (settings) "
    "WHERE f.sweep = ?1 AND f.rps = ?3 AND f.healthy_error_rate = ?4 AND f.bad_error_rate = ?5 "
    "AND front_bad_requests ORDER BY 1";
/* clang-format on */

static void add_tables(struct sweep_page *s)
{
    static const struct page_column ranking[] = {{"rank", PAGE_NUMBER},
                                                 {"settings", PAGE_SETTINGS},
                                                 {"false rollbacks", PAGE_TEXT},
                                                 {"misses", PAGE_TEXT},
                                                 {"time to rollback", PAGE_DURATION},
                                                 {"failed requests", PAGE_NUMBER},
                                                 {"time to promotion", PAGE_DURATION}};
    static const struct page_column front[] = {{"no.", PAGE_NUMBER},
                                               {"settings", PAGE_SETTINGS},
                                               {"false rollbacks", PAGE_PERCENT},
                                               {"misses", PAGE_PERCENT},
                                               {"failed requests", PAGE_NUMBER},
                                               {"time to rollback", PAGE_DURATION},
                                               {"time to promotion", PAGE_DURATION},
                                               {"misses at worst", PAGE_TEXT}};

    page_table(&s->p, page_slot(&s->p, "ranking"), query_pair(s, sql_ranking), ranking, 7,
               "Brackets: 95% confidence interval. Times are medians: from the first faulty "
               "traffic to rollback at the rate of the misses, and from the start to promotion at "
               "the rate of the false rollbacks",
               ROWS_MAX);
    page_table(&s->p, page_slot(&s->p, "front"), query_pair(s, sql_front), front,
               has_rates(s) ? 8 : 7, "The settings on the line, by their numbers in the picture",
               ROWS_MAX);
}

/* ---- pictures ---- */

#define DRAW(name)                                                                                 \
    static int draw_##name(sqlite3 *db, const void *of, const struct picture_style *style,         \
                           struct picture *ret_picture, char *reterr, size_t reterr_size)          \
    {                                                                                              \
        const struct sweep_page *s = of;                                                           \
                                                                                                   \
        return picture_##name(db, s->sweep, s->choice, style, ret_picture, reterr, reterr_size);   \
    }
DRAW(curve)
DRAW(heatmap)
DRAW(pareto)
DRAW(fan)

/* A picture, with the setting that it shows in its caption. */
static void add_picture(struct sweep_page *s, const char *slot, page_drawing *drawing,
                        const char *alt, const char *caption, const char *shows)
{
    struct strbuf text = STRBUF_INIT, best = STRBUF_INIT;

    add_best(s, &best);
    strbuf_adds(&text, caption);
    if (shows && best.len > 0)
        strbuf_addf(&text, " %s: %s.", shows, strbuf_str(&best));
    page_figure(&s->p, page_slot(&s->p, slot), drawing, s, alt, strbuf_str(&text));
    strbuf_release(&text);
    strbuf_release(&best);
}

/* Check whether both axes of the heat maps are swept fields, and one cell is the most accurate. */
static bool has_frame(const struct sweep_page *s)
{
    const struct sweep_data *d = s->sweep;
    const struct sweep_choice *c = s->choice;
    size_t place[SWEEP_AXES_MAX] = {0}, fields = 0;

    for (size_t i = 0; i < d->rps_axis; i++) {
        fields += d->axes[i].count > 1 && c->only[i] == SWEEP_NONE;
        place[i] = sweep_held(d, c, i);
    }
    return fields >= 2 && c->x != d->rps_axis && c->y != d->rps_axis && sweep_is_best(d, place);
}

static void add_pictures(struct sweep_page *s)
{
    const size_t errors = s->sweep->error_axis;
    const bool maps_errors = s->choice->x == errors || s->choice->y == errors;
    const bool draws_settings = picture_curve_axis(s->sweep, s->choice) < s->sweep->rps_axis;
    struct strbuf held = STRBUF_INIT;

    if (s->sweep->axes[errors].count > 1)
        add_picture(s, "curve", draw_curve,
                    "Operating curve: the chance of a rollback rises with the true error rate of "
                    "the release; one line for each rate of traffic or setting.",
                    "Bands: 95% confidence intervals.", draws_settings ? "Among the lines" : "Shown");
    picture_heatmap_add_held(&held, s->sweep, s->choice);
    html_add(page_slot(&s->p, "held"), strbuf_str(&held));
    strbuf_release(&held);
    add_picture(
        s, "heatmap", draw_heatmap,
        "Heat maps over two swept parameters: chance of a false rollback, chance of a miss, "
        "failed requests. The table of settings gives the same figures.",
        maps_errors ? "Darker is more rollbacks."
                    : "Lighter is better. Look for a cell that is light in every map. Failed "
                      "requests: those of the new version before the verdict.",
        !maps_errors && has_frame(s) ? "With a frame" : NULL);
    if (settings_count(s->sweep) > 1)
        add_picture(s, "pareto", draw_pareto,
                    "Settings by their false rollbacks and the failed requests before the verdict "
                    "on a bad release; the table below lists those that no other beats.",
                    "Left is fewer false rollbacks, down is fewer failed requests.",
                    s->sweep->recommends ? "With a ring" : NULL);
    add_picture(s, "fan", draw_fan,
                "Fan chart: quantiles of the share of the traffic on the new version over time, of "
                "a healthy release and of a bad one.",
                "Blue: a healthy release; orange: a bad one.", "Shown");
}

int page_sweep(struct strbuf *out, sqlite3 *db, const struct sweep_data *sweep,
               const struct sweep_choice *choice, const struct page_origin *origin,
               const struct page_artist *artist, char *reterr, size_t reterr_size)
{
    struct sweep_page s = {.sweep = sweep, .choice = choice};

    page_begin(&s.p, db, artist, reterr, reterr_size);
    s.p.d.keys[0] = sweep->sweep;
    s.p.add_settings = add_settings;
    choose_pair(&s);
    add_names(&s);
    page_add_command(&s.p, origin, "sweep_policies");
    add_headline(&s);
    add_answer(&s);
    add_facts(&s);
    add_notes(&s);
    add_pair(&s);
    if (!sweep->is_one_sided)
        add_tables(&s);
    add_pictures(&s);
    return page_end(&s.p, out, page_sweep_html);
}
