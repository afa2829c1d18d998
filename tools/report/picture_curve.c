/* The operating curve of a sweep: the chance of a rollback against the true error rate. */
#include "tools/report/drawing.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "reports/curve.gp.h"

#define LINES_MAX 7  /* nobody tells more lines apart */
#define STEP_MAX 0.2 /* cells that differ by more need points between them for a line */

struct curve {
    struct drawing d;
    const struct sweep_data *sweep;
    const struct sweep_choice *choice;
    size_t by;
    size_t place[SWEEP_AXES_MAX];
    int lines;
    bool between;                /* the database has points between the error rates */
    double last;                 /* P(rollback) of the cell at the line's end; -1 = none is there */
    double low, high;            /* error rates drawn, in percent */
    double healthy_to, bad_from; /* percent; where the two kinds end and begin */
};

size_t picture_curve_axis(const struct sweep_data *s, const struct sweep_choice *choice)
{
    if (choice->by != SWEEP_NONE)
        return choice->by;
    if (s->axes[s->rps_axis].count > 1 && choice->only[s->rps_axis] == SWEEP_NONE)
        return s->rps_axis;
    for (size_t i = 0; i < s->rps_axis; i++)
        if (s->axes[i].count > 1 && choice->only[i] == SWEEP_NONE)
            return i;
    return s->rps_axis;
}

static void widen(struct curve *c, double error_rate, bool bad)
{
    double percent = error_rate * 100;

    if (percent < c->low || c->low < 0)
        c->low = percent;
    if (percent > c->high)
        c->high = percent;
    if (!bad && percent > c->healthy_to)
        c->healthy_to = percent;
    if (bad && (percent < c->bad_from || c->bad_from < 0))
        c->bad_from = percent;
}

static void add_values(struct strbuf *b, double error_rate, double p, double low, double high)
{
    const double values[] = {error_rate * 100, p, low, high};

    for (int i = 0; i < 4; i++) {
        strbuf_adds(b, i ? " " : "");
        drawing_add_rounded(b, values[i]);
    }
    strbuf_addc(b, '\n');
}

/* A cell, and what was played between its error rate and the next. */
static void add_point(struct curve *c, struct strbuf *marks, struct strbuf *line,
                      const struct sweep_point *p)
{
    sqlite3_stmt *st;

    add_values(marks, p->error_rate, p->rollback, p->rollback_low, p->rollback_high);
    if (c->last >= 0 && (p->rollback - c->last > STEP_MAX || c->last - p->rollback > STEP_MAX))
        strbuf_adds(line, "\n");
    add_values(line, p->error_rate, p->rollback, p->rollback_low, p->rollback_high);
    c->last = p->rollback;
    if (!c->between)
        return;
    c->d.keys[0] = c->sweep->sweep;
    c->d.keys[1] = p->cell;
    st =
        drawing_query(&c->d, "SELECT error_rate, p_rollback, rollback_low, rollback_high, bad FROM "
                             "sweep_curve WHERE sweep = ?1 AND cell = ?2 ORDER BY error_rate");
    while (drawing_next(&c->d, st)) {
        widen(c, sqlite3_column_double(st, 0), sqlite3_column_int(st, 4) != 0);
        add_values(line, sqlite3_column_double(st, 0), sqlite3_column_double(st, 1),
                   sqlite3_column_double(st, 2), sqlite3_column_double(st, 3));
        c->last = -1;
    }
    sqlite3_finalize(st);
}

/* Points of one line in the order of their error rates. */
static void add_line(struct curve *c, size_t value)
{
    const struct sweep_axis *by = &c->sweep->axes[c->by];
    const struct sweep_axis *errors = &c->sweep->axes[c->sweep->error_axis];
    struct strbuf words = STRBUF_INIT;
    char name[32];
    double last = -1;

    snprintf(name, sizeof name, "line%d.dat", ++c->lines);
    struct strbuf *b = drawing_file(&c->d, name);
    strbuf_adds(b, "# error rate in percent, P(rollback), its interval of 95%\n");
    snprintf(name, sizeof name, "curve%d.dat", c->lines);
    struct strbuf *line = drawing_file(&c->d, name);
    strbuf_adds(line,
                "# the same, with the points between; a blank line where too few are known\n");
    c->last = -1;
    strbuf_addf(&c->d.script, "name[%d] = ", c->lines);
    c->place[c->by] = value;
    strbuf_adds(&words, by->values[value]);
    if (c->by < c->sweep->rps_axis && sweep_is_best(c->sweep, c->place))
        strbuf_adds(&words, " (most accurate)");
    drawing_add_quoted(&c->d.script, strbuf_str(&words));
    strbuf_addc(&c->d.script, '\n');
    strbuf_release(&words);
    for (size_t i = 0; i < errors->count; i++) {
        const struct sweep_point *next = NULL;
        for (size_t k = 0; k < errors->count; k++) {
            c->place[c->sweep->error_axis] = k;
            const struct sweep_point *p = sweep_point_at(c->sweep, c->place);
            if (p && p->error_rate > last && (!next || p->error_rate < next->error_rate))
                next = p;
        }
        if (!next)
            break;
        last = next->error_rate;
        widen(c, next->error_rate, next->bad);
        add_point(c, b, line, next);
    }
}

/* Ticks at 1, 2 and 5 times powers of ten, or at the powers alone where there is no room. */
static void add_log_ticks(struct curve *c, int room)
{
    struct strbuf *b = &c->d.script;
    double decade = 1e-9, decades = 1;
    bool first = true;

    while (decade * 10 <= c->low)
        decade *= 10;
    for (double d = decade; d < c->high; d *= 10)
        decades++;
    int steps = decades * 3 <= room ? 3 : 1;
    strbuf_adds(b, "set xtics (");
    for (; decade <= c->high * 1.001; decade *= 10)
        for (int i = 0; i < steps; i++) {
            double at = decade * (i == 0 ? 1 : i == 1 ? 2 : 5);
            if (at < c->low * 0.999 || at > c->high * 1.001)
                continue;
            strbuf_adds(b, first ? "'" : ", '");
            drawing_add_rounded(b, at);
            strbuf_adds(b, "%%' ");
            drawing_add_rounded(b, at);
            first = false;
        }
    strbuf_adds(b, ")\n");
}

static void add_axis(struct curve *c, int room)
{
    bool log = c->low > 0 && c->high >= 10 * c->low;

    if (c->low < 0)
        c->low = c->high = 0;
    drawing_add_number_variable(&c->d.script, "logarithmic", log);
    drawing_add_number_variable(&c->d.script, "x0", log ? c->low / 1.08 : c->low);
    drawing_add_number_variable(&c->d.script, "x1",
                                log                ? c->high * 1.08
                                : c->high > c->low ? c->high + 0.03 * (c->high - c->low)
                                                   : c->low + 1);
    drawing_add_number_variable(&c->d.script, "healthy_to", c->healthy_to);
    drawing_add_number_variable(&c->d.script, "bad_from", c->bad_from);
    if (log)
        add_log_ticks(c, room);
    else
        strbuf_adds(&c->d.script, "set xtics format '%g%%'\n");
}

static void add_header(struct curve *c)
{
    struct strbuf text = STRBUF_INIT;

    drawing_add_text_variable(&c->d.script, "title",
                              c->d.style.bare ? "" : "How often is a release rolled back?");
    drawing_add_text_variable(&c->d.script, "key_title", sweep_axis_label(&c->sweep->axes[c->by]));
    strbuf_adds(&text, c->sweep->canary);
    sweep_add_held(&text, c->sweep, c->place, c->by, c->sweep->error_axis);
    strbuf_adds(&text, "; bands: 95% confidence intervals");
    if (c->sweep->axes[c->by].count > LINES_MAX && c->choice->only[c->by] == SWEEP_NONE)
        strbuf_addf(&text, "; the first %d of %zu", LINES_MAX, c->sweep->axes[c->by].count);
    drawing_add_text_variable(&c->d.script, "subtitle", strbuf_str(&text));
    strbuf_release(&text);
}

int picture_curve(sqlite3 *db, const struct sweep_data *sweep, const struct sweep_choice *choice,
                  const struct picture_style *style, struct picture *ret_picture, char *reterr,
                  size_t reterr_size)
{
    struct curve c = {
        .sweep = sweep, .choice = choice, .low = -1, .healthy_to = -1, .bad_from = -1};
    bool narrow;

    drawing_begin(&c.d, db, ret_picture, style, reterr, reterr_size);
    if (c.d.style.width == 0)
        c.d.style.width = PICTURE_WIDTH_SWEEP;
    narrow = c.d.style.width < PICTURE_WIDTH_SWEEP / 2;
    c.by = picture_curve_axis(sweep, choice);
    c.between = drawing_number(
                    &c.d, "SELECT count(*) FROM sqlite_schema WHERE name = 'sweep_curve'", 0) > 0;
    for (size_t i = 0; i < sweep->axis_count; i++)
        c.place[i] = sweep_held(sweep, choice, i);
    strbuf_addf(&c.d.script, "narrow = %d\narray name[%d]\n", narrow, LINES_MAX);
    for (size_t i = 0; i < sweep->axes[c.by].count && c.lines < LINES_MAX; i++)
        if (choice->only[c.by] == SWEEP_NONE || choice->only[c.by] == i)
            add_line(&c, i);
    strbuf_addf(&c.d.script, "lines = %d\n", c.lines);
    add_header(&c);
    add_axis(&c, (c.d.style.width - 90) / 50);
    if (c.high <= 0 && c.low <= 0)
        drawing_fail(&c.d, -ENOENT, "an operating curve needs an error rate above 0");
    return drawing_end(&c.d, narrow ? 396 + 22 * (c.lines + 1) : 680, curve_gp);
}
