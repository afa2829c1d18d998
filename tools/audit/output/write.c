/* A whole audit as a table, and as JSON. */
#include <string.h>

#include "tools/audit/output/deploys.h"
#include "tools/audit/output/gains.h"
#include "adapters/base/chars.h"
#include "adapters/base/quote.h"
#include "adapters/base/terminal.h"
#include "engine/duration.h"
#include "tools/args/offered_commands.h"

#define WRAP terminal_width(stdout, 100)

/* True if the histories differ in length by over 10%. The table then gets a column "data". */
static bool has_uneven_data(const struct audit_totals *c)
{
    return c->shortest_ms < c->longest_ms * 9 / 10;
}

void audit_add_title(struct strbuf *out, const struct audit *a)
{
    const struct audit_totals c = a->totals;
    const size_t canaries = a->count - c.first;
    const bool is_synthetic = a->past.kind == PAST_TYPICAL || c.generated > 0;

    if (canaries > 0)
        strbuf_addf(out, "%zu %s%s", canaries, canaries == 1 ? "Canary" : "Canaries",
                    c.first > 0 ? " and " : "");
    if (c.first > 0)
        strbuf_addf(out, "%zu Deployment%s without %s", c.first, c.first == 1 ? "" : "s",
                    canaries > 0 ? "one" : "a Canary");
    if (c.longest_ms > 0) {
        strbuf_adds(out, has_uneven_data(&c) ? " against up to " : " against ");
        backtest_add_span(out, c.longest_ms);
        strbuf_adds(out, is_synthetic ? " of synthetic traffic" : " of traffic");
    }
    if (strcmp(profile_name(a->options.deviations), "default") != 0)
        strbuf_addf(out, ", profile %s", profile_name(a->options.deviations));
}

/* Count the verdicts in words: "2 of 4 Canaries miss the objective, 1 is stale, and 1 meets it." */
static void add_counts(struct strbuf *out, const struct audit_totals *c)
{
    const bool any_misses = c->over > c->mistaken;
    const struct {
        size_t count;
        const char *one, *many;
    } parts[] = {{c->mistaken, "has a metric that cannot work", "have metrics that cannot work"},
                 {c->over - c->mistaken, "misses the objective", "miss the objective"},
                 {c->stale, "is stale", "are stale"},
                 {c->fine, any_misses ? "meets it" : "meets the objective",
                  any_misses ? "meet it" : "meet the objective"},
                 {c->uncertain, "needs a newer history", "need a newer history"},
                 {c->too_short, "has less than a day of data", "have less than a day of data"},
                 {c->unmodelled, "could not be modelled", "could not be modelled"}};
    const size_t all = c->over + c->stale + c->fine + c->uncertain + c->too_short + c->unmodelled;
    size_t told = 0;

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (parts[i].count == 0)
            continue;
        if (told > 0)
            strbuf_adds(out, told + parts[i].count == all ? ", and " : ", ");
        strbuf_addf(out, "%zu ", parts[i].count);
        if (told == 0 && parts[i].count < all)
            strbuf_addf(out, "of %zu ", all);
        if (told == 0 && c->first > 0) /* some have no Canary */
            strbuf_adds(out, all == 1 ? "service " : "services ");
        else if (told == 0)
            strbuf_adds(out, all == 1 ? "Canary " : "Canaries ");
        strbuf_adds(out, parts[i].count == 1 ? parts[i].one : parts[i].many);
        told += parts[i].count;
    }
    strbuf_addc(out, '.');
}

static bool has_figures(const struct audit_totals *c)
{
    return c->fine + c->stale + c->over + c->uncertain + c->too_short > 0;
}

static void add_objective(struct strbuf *out, const struct budget *b)
{
    strbuf_addf(out, "Objective: at most %g%% false rollbacks, and %g%% caught at %g%% errors.",
                100 * b->false_rollbacks, 100 * b->catch_share, 100 * b->catch_errors);
}

/* Append what the figures rest on, with a space before each sentence. */
static void add_assumptions(struct strbuf *out, const struct audit *a,
                            const struct audit_totals *totals)
{
    const struct audit_totals c = *totals;

    if (c.most_scrape_ms > 0 && a->past.kind != PAST_TYPICAL) {
        strbuf_addf(out, " Scrape interval (current): %s", duration_text(c.least_scrape_ms).text);
        if (c.most_scrape_ms > c.least_scrape_ms)
            strbuf_addf(out, " to %s", duration_text(c.most_scrape_ms).text);
        strbuf_addc(out, '.');
    }
    if (c.partly > 0)
        strbuf_addf(out, " %zu could be modelled only in part.", c.partly);
    if (a->past.lacks_means)
        strbuf_adds(out, " A history lacks the mean latency; --prometheus with --refresh adds it.");
    if (a->past.kind == PAST_TYPICAL && c.unmodelled < a->count)
        strbuf_addf(out, " The model: %s.", a->past.typical_text);
}

void audit_add_summary(struct strbuf *out, const struct audit *a, const struct audit_totals *c)
{
    add_counts(out, c);
    audit_add_synthetic(out, &a->totals.synthetic);
    if (has_figures(c)) {
        strbuf_addc(out, ' ');
        add_objective(out, &a->budget);
    }
    add_assumptions(out, a, c);
}

/* ---- the table ---- */

/* A table of results that is being printed. Only the columns with a heading are shown. */
struct table {
    FILE *out;
    const char *head[RESULT_TEXTS];
    const char *const *above; /* the upper line of the headings */
    bool existing_only;       /* Canaries that init would write have no line */
    size_t widths[RESULT_TEXTS];
    enum result_text needs; /* a result without this text has no line */
    bool has_marks;
    enum result_text below; /* the sentences that follow the table */
    struct strbuf text;     /* what is yet to be written */
};

static void add_row(struct table *t, const char *mark, const char *const *cells)
{
    size_t blanks = 1;

    strbuf_adds(&t->text, mark);
    for (int i = 0; i < RESULT_TEXTS; i++) {
        if (!t->head[i])
            continue;
        if (*cells[i]) {
            strbuf_addf(&t->text, "%*s", (int)blanks, "");
            quote_line(&t->text, cells[i]);
            blanks = 0;
        }
        blanks += t->widths[i] - characters_in(cells[i]) + 2;
    }
    strbuf_addc(&t->text, '\n');
}

static void add_sentences(struct strbuf *out, const char *sentences)
{
    for (const char *line = sentences; *line; line += strcspn(line, "\n") + 1) {
        struct strbuf sentence = STRBUF_INIT;

        line += strspn(line, " ");
        if (*line == '\n')
            continue;
        strbuf_add(&sentence, line, strcspn(line, "\n"));
        quote_wrapped(out, "  ", strbuf_str(&sentence), WRAP);
        strbuf_addc(out, '\n');
        strbuf_release(&sentence);
    }
}

/*
 * Append the row of a Canary that was not modelled. The reason runs through all columns, or stands
 * below if it is long.
 */
static void add_reason(struct table *t, const struct audit_result *r)
{
    const char *label = r->texts[RESULT_LABEL], *reason = r->texts[RESULT_STOPS];
    const bool fits = t->widths[RESULT_LABEL] + characters_in(reason) <= WRAP;

    strbuf_adds(&t->text, "? ");
    quote_line(&t->text, label);
    strbuf_addf(&t->text, "%*snot modelled",
                (int)(t->widths[RESULT_LABEL] - characters_in(label) + 2),
                "");
    if (t->below != RESULT_DETAILS && fits) {
        strbuf_adds(&t->text, ": ");
        quote_line(&t->text, reason);
    } else if (t->below != RESULT_DETAILS) {
        strbuf_adds(&t->text, ":\n");
        quote_wrapped(&t->text, "      ", reason, WRAP);
    }
    strbuf_addc(&t->text, '\n');
}

static void measure_row(struct table *t, const char *const *cells, int count)
{
    for (int i = 0; i < count; i++)
        if (t->head[i] && characters_in(cells[i]) > t->widths[i])
            t->widths[i] = characters_in(cells[i]);
}

static bool has_line(const struct table *t, const struct audit_result *r)
{
    const bool is_first = *r->texts[RESULT_FAILED] || *r->texts[RESULT_LACK];

    return *r->texts[t->needs] && !(is_first && t->existing_only);
}

static void measure_result(void *ctx, size_t rank, const struct audit_result *r)
{
    struct table *t = ctx;

    (void)rank;
    if (has_line(t, r))
        measure_row(t, r->texts,
                    r->verdict == VERDICT_NOT_MODELLED ? RESULT_LABEL + 1 : RESULT_TEXTS);
}

static void flush_text(struct table *t)
{
    if (t->text.failed)
        return;
    fputs(strbuf_str(&t->text), t->out);
    strbuf_clear(&t->text);
}

static void write_result(void *ctx, size_t rank, const struct audit_result *r)
{
    static const char *const marks[] = {[VERDICT_TOO_SHORT] = "?",
                                        [VERDICT_FINE] = "✓",
                                        [VERDICT_UNCERTAIN] = "?",
                                        [VERDICT_STALE] = "?",
                                        [VERDICT_OVER] = "✗"};
    struct table *t = ctx;

    (void)rank;
    if (!has_line(t, r))
        return;
    if (r->verdict == VERDICT_NOT_MODELLED)
        add_reason(t, r);
    else
        add_row(t, t->has_marks ? marks[r->verdict] : " ", r->texts);
    flush_text(t);
}

/* Print a paragraph with what to do about one Canary, and its warnings, if there are any. */
static void write_recommendation(void *ctx, size_t rank, const struct audit_result *r)
{
    struct table *t = ctx;
    const char *change = t->has_marks ? r->texts[RESULT_CHANGE] : "";

    (void)rank;
    if (!has_line(t, r) || (!*change && !*r->texts[t->below]))
        return;
    quote_line(&t->text, r->texts[RESULT_LABEL]);
    strbuf_adds(&t->text, *change ? ": " : ":");
    quote_line(&t->text, change);
    strbuf_addc(&t->text, '\n');
    add_sentences(&t->text, r->texts[t->below]);
    strbuf_addc(&t->text, '\n');
    flush_text(t);
}

/* Print the table and the recommendations. Returns false if memory runs out. */
static bool write_table(struct table *t, const struct audit *a)
{
    const struct audit_totals *c = t->existing_only ? &a->existing : &a->totals;
    bool ok;

    measure_row(t, t->head, RESULT_TEXTS);
    spool_each_result(a->spool, measure_result, t);
    if (has_figures(c)) {
        measure_row(t, t->above, RESULT_TEXTS);
        add_row(t, " ", t->above);
        add_row(t, " ", t->head);
    }
    spool_each_result(a->spool, write_result, t);
    fputs("\n", t->out);
    spool_each_result(a->spool, write_recommendation, t);
    ok = !t->text.failed;
    strbuf_release(&t->text);
    return ok;
}

/* Print `text` as wrapped lines, then `end`. Empties `text`. Returns false if memory runs out. */
static bool write_paragraph(FILE *out, struct strbuf *text, const char *end)
{
    struct strbuf lines = STRBUF_INIT;
    bool ok;

    quote_wrapped(&lines, "", strbuf_str(text), WRAP);
    fprintf(out, "%s%s", strbuf_str(&lines), end);
    ok = !text->failed && !lines.failed;
    strbuf_release(&lines);
    strbuf_release(text);
    *text = (struct strbuf)STRBUF_INIT;
    return ok;
}

static bool write_gain_table(FILE *out, const struct audit *a)
{
    static const char *const above[RESULT_TEXTS] = {
        [RESULT_LABEL] = "",         [RESULT_FAILED] = "failed requests",
        [RESULT_UNDONE] = "time to", [RESULT_CAUGHT] = "",
        [RESULT_TAKES] = "p90",      [RESULT_FALSE_ALARMS] = "false"};
    struct table t = {.out = out,
                      .head = {[RESULT_LABEL] = "",
                               [RESULT_FAILED] = "today → Canary",
                               [RESULT_UNDONE] = "rollback",
                               [RESULT_CAUGHT] = "caught",
                               [RESULT_TAKES] = "duration",
                               [RESULT_FALSE_ALARMS] = "rollbacks"},
                      .above = above,
                      .needs = RESULT_FAILED,
                      .below = RESULT_PODS};
    struct strbuf text = STRBUF_INIT;
    const bool ok = write_table(&t, a);

    gains_add_legend(&text, a);
    return write_paragraph(out, &text, "\n\n") && ok;
}

static void add_lack(void *lines, size_t count, const char *reason, const char *names)
{
    strbuf_addf(lines, "%5zu  %s\n", count, reason);
    quote_wrapped(lines, "       ", names, WRAP);
    strbuf_addc(lines, '\n');
}

static bool write_lacks(FILE *out, const struct audit *a)
{
    const size_t count = a->totals.unmodelled - a->existing.unmodelled;
    struct strbuf lines = STRBUF_INIT;
    bool ok;

    if (count == 0)
        return true;
    gains_each_lack(a, add_lack, &lines);
    fprintf(out, "%zu Deployment%s could not be analysed; -o wide says what would help:\n%s\n",
            count, count == 1 ? "" : "s", strbuf_str(&lines));
    ok = !lines.failed;
    strbuf_release(&lines);
    return ok;
}

static bool write_verdicts(FILE *out, const struct audit *a, bool wide, bool existing_only)
{
    static const char *const above[RESULT_TEXTS] = {
        [RESULT_LABEL] = "",   [RESULT_DATA] = "",                [RESULT_STOPS] = "",
        [RESULT_CATCHES] = "", [RESULT_DETECTS] = "lowest error", [RESULT_BROKEN] = "time to"};
    const struct audit_totals *c = existing_only ? &a->existing : &a->totals;
    struct table t = {.out = out,
                      .head = {[RESULT_LABEL] = "",
                               [RESULT_DATA] = has_uneven_data(c) ? "data" : NULL,
                               [RESULT_STOPS] = "false rollbacks",
                               [RESULT_CATCHES] = "caught",
                               [RESULT_DETECTS] = "rate caught",
                               [RESULT_BROKEN] = "rollback"},
                      .above = above,
                      .has_marks = true,
                      .existing_only = existing_only,
                      .needs = RESULT_LABEL,
                      .below = wide ? RESULT_DETAILS : RESULT_REMARKS};
    struct strbuf text = STRBUF_INIT;
    bool ok;

    add_counts(&text, c);
    if (a->totals.first_with_figures == 0) /* otherwise the headline has said it */
        audit_add_synthetic(&text, &c->synthetic);
    ok = write_paragraph(out, &text, "\n");
    if (has_figures(c)) {
        add_objective(&text, &a->budget);
        ok = write_paragraph(out, &text, "\n") && ok;
    }
    fputs("\n", out);
    ok = write_table(&t, a) && ok;
    deploys_write(out, a);
    if (has_figures(c))
        fprintf(out,
                "lowest error rate caught: on top of the usual errors, %g%% of the time.\n"
                "time to rollback: at 100%% errors, from the start of the release.\n",
                100 * a->budget.catch_share);
    audit_add_title(&text, a);
    strbuf_addc(&text, '.');
    add_assumptions(&text, a, c);
    if (!wide && c->partly > 0)
        strbuf_adds(&text, " -o wide says what is missing.");
    return write_paragraph(out, &text, "\n") && ok;
}

static void write_next_step(FILE *out, const struct audit *a)
{
    const bool names_server = a->past.kind != PAST_TYPICAL && !a->past.asking.anonymous;

    offered_printf(out, a->past.args,
                   "No workload was changed.%cTo write a Canary: coalmine init %s%s\n",
                   a->of_cluster ? '\n' : ' ', /* --context makes the command long */
                   a->of_cluster ? "--cluster NAMESPACE/NAME" : "FILES --name NAME",
                   names_server ? " --prometheus URL" : "");
    if (a->gains.rollouts > 0) /* init refuses them */
        fputs("For an Argo Rollout: coalmine convert FILES\n", out);
}

/*
 * Print the audit as text: what services without a Canary would gain from one, and which Canaries
 * meet the budget. The simulated Canaries that `init` would write are compared with the budget only
 * with `wide`, or if the user has set a budget. Returns false if memory runs out.
 */
bool audit_write_text(FILE *out, const struct audit *a, bool wide)
{
    const struct audit_totals *c = &a->totals;
    const bool judges_all = wide || a->has_budget || (c->first_with_figures == 0 && !a->of_cluster);
    const bool has_verdicts = judges_all || c->first < a->count;
    struct strbuf text = STRBUF_INIT;
    bool ok = true;

    if (a->deploys.listed > 0) {
        deploys_add_headline(&text, &a->deploys);
        ok = write_paragraph(out, &text, "\n\n");
    }
    if (c->first_with_figures > 0 || (c->first > 0 && !judges_all)) {
        gains_add_headline(&text, a);
        if (c->first_with_figures > 0)
            audit_add_synthetic(&text, &c->synthetic);
        ok = write_paragraph(out, &text, "\n\n") && ok;
    }
    if (!has_verdicts) {
        audit_add_title(&text, a);
        ok = write_paragraph(out, &text, "\n\n") && ok;
    }
    ok = ok && (c->first_with_figures == 0 || write_gain_table(out, a)) &&
         (judges_all || write_lacks(out, a));
    if (has_verdicts)
        ok = ok && write_verdicts(out, a, wide, !judges_all);
    else
        deploys_write(out, a);
    if (c->first_with_figures > 0)
        write_next_step(out, a);
    return ok;
}

/* ---- JSON ---- */

static void write_result_json(void *out, size_t rank, const struct audit_result *r)
{
    fprintf(out, "%s{%s}", rank > 1 ? ",\n" : "", r->texts[RESULT_JSON]);
}

void audit_write_json(FILE *out, const struct audit *a)
{
    const struct audit_totals c = a->totals;

    fprintf(out, "{\"version\":\"%s\",\"seed\":%llu,\"runs\":%u,\"past\":\"%s\"", COALMINE_VERSION,
            (unsigned long long)a->seed, a->runs,
            a->past.kind == PAST_TYPICAL ? "model"
            : c.generated > 0            ? "generated"
                                         : "recorded");
    fprintf(out, ",\"profile\":\"%s\"", profile_name(a->options.deviations));
    if (a->past.kind == PAST_TYPICAL)
        fprintf(out, ",\"model\":\"%s\"", a->past.typical_text);
    fprintf(out,
            ",\"budget\":{\"falseRollbacks\":%g,\"catchErrors\":%g,\"catchShare\":%g},"
            "\"fine\":%zu,\"overBudget\":%zu,\"tooShort\":%zu,\"notModelled\":%zu,\"stale\":%zu,"
            "\"uncertain\":%zu,\"canaries\":[\n",
            a->budget.false_rollbacks, a->budget.catch_errors, a->budget.catch_share, c.fine,
            c.over, c.too_short, c.unmodelled, c.stale, c.uncertain);
    spool_each_result(a->spool, write_result_json, out);
    fputs("\n]}\n", out);
}
