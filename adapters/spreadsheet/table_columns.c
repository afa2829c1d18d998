/* Which column holds the times, and which one the values, where no name says it. */
#include "adapters/spreadsheet/table_int.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/diag.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"

#define FIRST_COLUMNS 64 /* versions up to 0.15 ignored further ones */

/* How many cells of each type one column has, and whether its values rise. */
struct column_kind {
    uint32_t filled;
    uint32_t numbers, dates, moments, clocks; /* 7, 2026-03-04, 2026-03-04 10:00, 10:00:00 */
    uint32_t epochs;                          /* numbers: seconds or ms since 1970, of our days */
    uint32_t elapsed;                         /* of the moments: 90s, 480ms */
    uint32_t values;                          /* numbers, and those with the unit of the form */
    bool grows;                               /* numbers, elapsed: each is greater than the last */
    bool exceeds_one;                         /* a number is clearly above 1 */
    double last;
    uint32_t absent, scaled; /* N/A or undefined; 1.02K */
    struct spreadsheet_cell odd; /* the first text that is no value, such as those or "timeout" */
    uint32_t odd_line;
    /* Of other texts: how often they change from row to row, and how often back to the first. */
    uint32_t changes, returns;
    struct spreadsheet_cell first_text, last_text;
};

struct survey {
    struct column_kind columns[ROW_CELLS_MAX];
    uint32_t width; /* further columns are not initialised */
    uint32_t rows;
};

/* Is this a Unix time between 2014 and 2049? */
static bool is_epoch(double seconds)
{
    return seconds > 1.4e9 && seconds < 2.5e9;
}

#define SHARE_MAX 1.01 /* rounding may leave a share a little above 1 */

/*
 * Could the cell be a ratio, at most about 1, when read with a decimal comma? The decimal sign is
 * not known yet, and 0,999 also reads as 999.
 */
static bool is_share_with_comma(const struct spreadsheet_cell *c)
{
    double number;

    return cell_number(c, ',', &number) && number <= SHARE_MAX;
}

static bool same_cells(const struct spreadsheet_cell *a, const struct spreadsheet_cell *b)
{
    return a->len == b->len && memcmp(a->s, b->s, a->len) == 0;
}

/* Count a cell that is neither a plain number nor a time. */
static void note_text(const struct reading *r, struct column_kind *k,
                      const struct spreadsheet_cell *c)
{
    const bool is_absent = table_is_absent(r, c), is_scaled = cell_is_scaled(c);
    struct spreadsheet_cell number;
    double value;

    k->absent += is_absent;
    k->scaled += is_scaled;
    if (k->odd_line == 0 && !table_is_value(r, c)) {
        k->odd = *c;
        k->odd_line = r->rows.line;
    }
    cell_unit(c, &number);
    if (is_absent || cell_is_number(&number, &value))
        return;
    if (k->first_text.len == 0) {
        k->first_text = *c;
    } else if (!same_cells(c, &k->last_text)) {
        k->changes++;
        k->returns += same_cells(c, &k->first_text);
    }
    k->last_text = *c;
}

/* Can the size of a further number still change how the column is read? */
static bool size_matters(const struct reading *r, const struct column_kind *k)
{
    return k->epochs == k->numbers || (k->grows && !r->columns.key_named) ||
           (!k->exceeds_one && r->form->unit == TABLE_PERCENT);
}

/* Check whether a cell is a number, and note its size if that matters. */
static bool note_number(const struct reading *r, struct column_kind *k,
                        const struct spreadsheet_cell *c)
{
    double number;

    if (!size_matters(r, k) && cell_is_plain_number(c))
        return true;
    if (!cell_is_number(c, &number))
        return false;
    k->grows = k->numbers == 0 || (k->grows && number > k->last);
    k->epochs += is_epoch(number) || is_epoch(number / 1000);
    k->exceeds_one = k->exceeds_one || (number > SHARE_MAX && !is_share_with_comma(c));
    k->last = number;
    return true;
}

static void note_cell(const struct reading *r, struct column_kind *k,
                      const struct spreadsheet_cell *c)
{
    struct cell_time t;

    if (cell_is_gap(c))
        return;
    if (note_number(r, k, c)) {
        k->numbers++;
        k->values++;
        k->filled++;
        return;
    }
    k->values += r->form->unit != TABLE_NO_UNIT && table_is_value(r, c);
    if (cell_is_time(c, &t)) {
        if (t.kind == TIME_ELAPSED) {
            k->grows = k->elapsed == 0 || (k->grows && t.seconds > k->last);
            k->last = t.seconds;
            k->elapsed++;
        }
        k->dates += t.kind == TIME_DATED && t.date_only;
        k->moments += (t.kind == TIME_DATED && !t.date_only) || t.kind == TIME_ELAPSED;
        k->clocks += t.kind == TIME_CLOCK;
    } else {
        note_text(r, k, c);
    }
    k->filled++;
}

static void widen(struct survey *s, uint32_t width)
{
    while (s->width < width)
        s->columns[s->width++] = (struct column_kind){0};
}

/* Of a column that the header names as the times, it only matters whether it has only dates. */
static bool is_settled(const struct reading *r, const struct survey *s, uint32_t column)
{
    return r->columns.key_named && column == r->columns.key &&
           s->columns[column].dates < s->columns[column].filled;
}

static void look(struct reading *r, struct survey *s)
{
    struct rows start = r->rows;

    s->width = s->rows = 0;
    widen(s, r->header.count > 2 ? r->header.count : 2);
    while (rows_next(&r->rows, &r->row)) {
        if (r->row.comment || r->row.filled == 0)
            continue;
        widen(s, r->row.count);
        for (uint32_t i = 0; i < r->row.count; i++)
            if (!is_settled(r, s, i))
                note_cell(r, &s->columns[i], &r->row.cells[i]);
        s->rows++;
    }
    r->rows = start;
}

static bool all_numbers(const struct column_kind *k)
{
    return k->filled > 0 && k->numbers == k->filled;
}

static bool all_times(const struct column_kind *k)
{
    return k->filled > 0 && k->numbers == 0 && k->dates + k->moments + k->clocks == k->filled;
}

/* Set columns->clock if the time column has only dates, and exactly one column has clock times. */
static void find_clock(struct columns *columns, const struct survey *s)
{
    const struct column_kind *key = &s->columns[columns->key];
    uint32_t count = 0, found = COLUMN_NONE;

    if (columns->clock != COLUMN_NONE || key->filled == 0 || key->dates != key->filled)
        return;
    for (uint32_t i = 0; i < s->width; i++)
        if (s->columns[i].filled > 0 && s->columns[i].clocks == s->columns[i].filled) {
            found = i;
            count++;
        }
    if (count != 1)
        return;
    columns->clock = found;
    if (columns->value == found)
        columns->value = COLUMN_NONE;
}

static const char *name_of(struct reading *r, uint32_t column)
{
    struct spreadsheet_cell name = cell_at(&r->header, column);

    if (r->columns.names == 0 || name.len == 0)
        return arena_printf(r->arena, "%u", column + 1);
    name.len = (size_t)cell_shown(&name);
    return arena_printf(r->arena, "\"%s\"", or_no_memory(table_name_text(r, &name)));
}

static int two_columns(struct reading *r, const char *what, uint32_t a, uint32_t b,
                       const char *name)
{
    return table_fail(r, r->rows.next, 1,
                      arena_printf(r->arena,
                                   "the %s can be those of column %s or of %s: call the right one "
                                   "\"%s\"",
                                   what, name_of(r, a), name_of(r, b), name));
}

/* Does the column's name start with "end" or "stop", like "End time" beside "Begin time"? */
static bool is_end(struct reading *r, uint32_t column)
{
    struct spreadsheet_cell name = cell_at(&r->header, column);

    return r->columns.names > 0 && name.len >= 3 &&
           (cell_is(&(struct spreadsheet_cell){name.s, 3, 0}, "end") ||
            (name.len >= 4 && cell_is(&(struct spreadsheet_cell){name.s, 4, 0}, "stop")));
}

/*
 * Choose the time column, unless the header names it. Dates and clock times are recognised by their
 * form. A column of numbers is chosen if it alone rises from row to row. Two columns in their
 * natural order, times and then values, need no header.
 */
static int find_times(struct reading *r, const struct survey *s)
{
    uint32_t texts = COLUMN_NONE, grows = COLUMN_NONE, numbers = 0, second = COLUMN_NONE;
    struct columns *columns = &r->columns;
    bool moved = false; /* dates since 1970 stand behind the first column */

    if (columns->key_named)
        return 0;
    for (uint32_t i = s->width; i-- > 0;) {
        const struct column_kind *k = &s->columns[i];

        if (columns->names > 0 && i == columns->value)
            continue;
        if (all_times(k) && (texts == COLUMN_NONE || k->dates + k->moments > 0))
            texts = i;
        numbers += all_numbers(k);
        if (all_numbers(k) && k->grows && k->filled == s->rows && s->rows > 1) {
            second = grows;
            grows = i;
            moved = moved || (i > 0 && k->epochs == k->filled);
        }
    }
    /* 0,480ms and 60,470ms: durations beside numbers that grow are what was measured */
    if (texts != COLUMN_NONE && grows != COLUMN_NONE && numbers == 1 &&
        s->columns[texts].elapsed == s->columns[texts].filled) {
        if (s->columns[texts].grows)
            return two_columns(r, "times", grows < texts ? grows : texts,
                               grows < texts ? texts : grows, r->form->keys[0]);
        columns->key = grows;
    } else if (texts != COLUMN_NONE) {
        columns->key = texts;
    } else if (grows != COLUMN_NONE && (columns->names > 0 || numbers > 2 || moved)) {
        if (second != COLUMN_NONE && !is_end(r, second))
            return two_columns(r, "times", grows, second, r->form->keys[0]);
        columns->key = grows;
    }
    if (columns->value == columns->key)
        columns->value = COLUMN_NONE;
    return 0;
}

static int no_such_column(struct reading *r)
{
    const char **names = arena_alloc(r->arena, (r->header.count + 1) * sizeof *names), *near;
    uint32_t count = 0;

    if (!names)
        return -ENOMEM;
    for (uint32_t i = 0; r->columns.names > 0 && i < r->header.count; i++)
        names[count++] = table_name_text(r, &r->header.cells[i]);
    for (uint32_t i = 0; i < count; i++)
        if (!names[i])
            return -ENOMEM;
    names[count] = NULL;
    near = nearest_name(r->form->column, strlen(r->form->column), names);
    if (is_same_text(near, r->form->column))
        return table_fail(
            r, r->rows.next, 1,
            arena_printf(r->arena, "\"%s\" names several columns, or that of the times", near));
    return table_fail(r, r->rows.next, 1,
                      arena_printf(r->arena, "there is no column \"%s\"%s%s%s", r->form->column,
                                   near ? "; did you mean " : "", near ? near : "",
                                   near ? "?" : ""));
}

/* The first two columns that may hold the values; COLUMN_NONE where there are fewer. */
struct candidates {
    uint32_t first, second;
};

enum tolerance { PLAIN_NUMBERS, WITH_UNITS, WITH_ABSENT };

static bool has_values(const struct column_kind *k, enum tolerance tolerance)
{
    const uint32_t values = tolerance == PLAIN_NUMBERS ? k->numbers : k->values;

    return values > 0 && values + (tolerance == WITH_ABSENT ? k->absent : 0) == k->filled;
}

static struct candidates find_candidates(struct reading *r, const struct survey *s,
                                         enum tolerance tolerance)
{
    uint32_t found = COLUMN_NONE, second = COLUMN_NONE;

    for (uint32_t i = s->width; i-- > 0;) {
        if (!has_values(&s->columns[i], tolerance) || i == r->columns.key || i == r->columns.clock)
            continue;
        if (is_end(r, i) && s->columns[i].epochs == s->columns[i].filled)
            continue;
        /* pandas writes the number of each row into a first column without a name */
        if (i == 0 && found != COLUMN_NONE && r->columns.names > 0 && r->header.cells[0].len == 0)
            continue;
        second = found;
        found = i;
    }
    return (struct candidates){found, second};
}

static bool is_other_column(const struct columns *c, uint32_t column)
{
    return column != c->value && column != c->key && column != c->clock;
}

/* Check whether at least half of a column is meant as values, although some texts rule it out. */
static bool has_few_odd_cells(const struct column_kind *k)
{
    const uint32_t meant = k->values + k->absent + k->scaled;

    return k->odd_line > 0 && (meant == k->filled || (k->values > 0 && 2 * meant >= k->filled));
}

/* Take `column` for the values. Note the other columns, and the first that only just failed. */
static void guess_values(struct reading *r, const struct survey *s, uint32_t column)
{
    struct columns *c = &r->columns;
    struct strbuf others = STRBUF_INIT;

    c->value = column;
    for (uint32_t i = 0; i < s->width; i++) {
        const struct column_kind *k = &s->columns[i];

        if (!is_other_column(c, i) || k->filled == 0)
            continue;
        if (i < r->header.count)
            strbuf_addf(&others, "%s%s", others.len > 0 ? ", " : "", name_of(r, i));
        if (!c->choice.near_miss && has_few_odd_cells(k))
            c->choice.near_miss = arena_printf(
                r->arena, "the values are read from column %s, because %s has \"%.*s\" in line %u",
                name_of(r, column), name_of(r, i), cell_shown(&k->odd), k->odd.s, k->odd_line);
    }
    c->choice.others = others.len > 0 ? arena_strdup(r->arena, strbuf_str(&others)) : NULL;
    strbuf_release(&others);
}

/*
 * Choose the value column, unless the header names it. Take the only other column of numbers, or
 * among several the only one without units. Fails if that is ambiguous, or if the column that the
 * user asked for is missing.
 */
static int find_values(struct reading *r, const struct survey *s)
{
    const struct candidates plain = find_candidates(r, s, PLAIN_NUMBERS);
    struct candidates all = find_candidates(r, s, WITH_UNITS);
    uint32_t chosen = plain.first;

    if (r->columns.value != COLUMN_NONE && (r->columns.names > 0 || !r->form->column))
        return 0;
    if (r->form->column)
        return no_such_column(r);
    if (all.first == COLUMN_NONE) /* a complete column wins */
        all = find_candidates(r, s, WITH_ABSENT);
    if (all.second == COLUMN_NONE) {
        guess_values(r, s, all.first != COLUMN_NONE ? all.first : r->columns.key == 0);
        return 0;
    }
    /*
     * The only candidate among the first columns wins, or else the only one without a unit.
     * Stored scenarios name no column in those cases, and would be refused without this rule.
     */
    if (all.first < FIRST_COLUMNS && all.second >= FIRST_COLUMNS)
        chosen = all.first;
    else if (plain.first < all.first || plain.first == COLUMN_NONE || plain.second != COLUMN_NONE)
        return two_columns(r, "values", all.first, all.second, r->form->values[0]);
    guess_values(r, s, chosen);
    r->columns.choice.doubt = arena_printf(
        r->arena, "the values are read from column %s, not from %s", name_of(r, chosen),
        name_of(r, all.first == chosen ? all.second : all.first));
    return 0;
}

static void find_value_unit(struct reading *r, const struct survey *s)
{
    const struct spreadsheet_cell name = cell_at(&r->header, r->columns.value);
    double factor = table_factor_of(r->form->unit, &name);
    /* People call percentages a ratio too. */
    const bool is_percent =
        r->form->unit == TABLE_PERCENT && s->columns[r->columns.value].exceeds_one;

    if (factor <= 0 && r->units.text && rows_next(&r->units, &r->other)) {
        const struct spreadsheet_cell unit = cell_at(&r->other, r->columns.value);

        factor = table_factor_of_cell(r->form->unit, &unit);
    }
    r->columns.value_factor = is_percent && factor > 1 ? 1 : factor;
}

/*
 * Warn of a column of labels that alternate or follow each other, as those of several series do.
 * Remarks in a few rows, and texts that change with every row, do not follow each other.
 */
static void find_labels(struct reading *r, const struct survey *s)
{
    for (uint32_t i = 0; i < s->width && !r->columns.choice.labels; i++) {
        const struct column_kind *k = &s->columns[i];
        const bool alternate = k->returns > 1 && k->changes >= s->rows / 4;
        const bool follow = k->changes > 0 && k->filled == s->rows && k->changes + 1 < s->rows;

        if (is_other_column(&r->columns, i) && (alternate || follow))
            r->columns.choice.labels = arena_printf(
                r->arena, "the rows are read as one series, although the labels in column %s %s",
                name_of(r, i), alternate ? "alternate" : "differ");
    }
}

int table_find_columns(struct reading *r)
{
    struct survey *s = malloc(sizeof *s);
    int rc = 0;

    if (!s)
        return -ENOMEM;
    look(r, s);
    if (r->form->times) {
        rc = find_times(r, s);
        find_clock(&r->columns, s);
    }
    if (r->columns.names > 0) {
        struct spreadsheet_cell name = cell_at(&r->header, r->columns.key);

        if (r->columns.unit <= 0)
            r->columns.unit = table_unit_of(&name);
    }
    if (rc == 0)
        rc = find_values(r, s);
    if (rc == 0 && r->columns.names > 0)
        find_value_unit(r, s);
    if (r->form->factor > 0)
        r->columns.value_factor = r->form->factor;
    find_labels(r, s);
    free(s);
    return rc;
}
