/* Which column holds the times, and which one the values, where no name says it. */
#include "adapters/spreadsheet/table_int.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/diag.h"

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
};

struct survey {
    struct column_kind columns[ROW_CELLS_MAX];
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
static bool is_share_with_comma(const struct cell *c)
{
    double number;

    return cell_number(c, ',', &number) && number <= SHARE_MAX;
}

static void note_cell(const struct reading *r, struct column_kind *k, const struct cell *c)
{
    struct cell_time t;
    double number;

    if (cell_is_gap(c))
        return;
    if (cell_is_number(c, &number)) {
        k->grows = k->numbers == 0 || (k->grows && number > k->last);
        k->epochs += is_epoch(number) || is_epoch(number / 1000);
        k->exceeds_one = k->exceeds_one || (number > SHARE_MAX && !is_share_with_comma(c));
        k->last = number;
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
    }
    k->filled++;
}

static void look(struct reading *r, struct survey *s)
{
    struct rows start = r->rows;

    memset(s, 0, sizeof *s);
    while (rows_next(&r->rows, &r->row)) {
        if (r->row.comment || r->row.filled == 0)
            continue;
        for (uint32_t i = 0; i < r->row.count; i++)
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
    for (uint32_t i = 0; i < ROW_CELLS_MAX; i++)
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
    struct cell name = cell_at(&r->header, column);

    if (r->columns.names == 0 || name.len == 0)
        return arena_printf(r->arena, "%u", column + 1);
    return arena_printf(r->arena, "\"%.*s\"", cell_shown(&name), name.s);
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
    struct cell name = cell_at(&r->header, column);

    return r->columns.names > 0 && name.len >= 3 &&
           (cell_is(&(struct cell){name.s, 3, 0}, "end") ||
            (name.len >= 4 && cell_is(&(struct cell){name.s, 4, 0}, "stop")));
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
    for (uint32_t i = ROW_CELLS_MAX; i-- > 0;) {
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
    const char *names[ROW_CELLS_MAX + 1], *near;
    uint32_t count = 0;

    for (uint32_t i = 0; r->columns.names > 0 && i < r->header.count; i++)
        names[count++] = arena_strndup(r->arena, r->header.cells[i].s, r->header.cells[i].len);
    for (uint32_t i = 0; i < count; i++)
        if (!names[i])
            return -ENOMEM;
    names[count] = NULL;
    near = nearest_name(r->form->column, strlen(r->form->column), names);
    return table_fail(r, r->rows.next, 1,
                      arena_printf(r->arena, "there is no column \"%s\"%s%s%s", r->form->column,
                                   near ? "; did you mean " : "", near ? near : "",
                                   near ? "?" : ""));
}

/* The first two columns that may hold the values; COLUMN_NONE where there are fewer. */
struct candidates {
    uint32_t first, second;
};

static struct candidates find_candidates(struct reading *r, const struct survey *s, bool with_units)
{
    uint32_t found = COLUMN_NONE, second = COLUMN_NONE;

    for (uint32_t i = ROW_CELLS_MAX; i-- > 0;) {
        const struct column_kind *k = &s->columns[i];
        const bool has_values = k->filled > 0 && (with_units ? k->values : k->numbers) == k->filled;

        if (!has_values || i == r->columns.key || i == r->columns.clock)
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

static void guess_values(struct reading *r, const struct survey *s, uint32_t column)
{
    struct columns *c = &r->columns;

    c->value = column;
    for (uint32_t i = 0; c->names > 0 && i < r->header.count; i++)
        if (i != column && i != c->key && i != c->clock && s->columns[i].filled > 0)
            c->choice.others =
                c->choice.others ? arena_printf(r->arena, "%s, %s", c->choice.others, name_of(r, i))
                                 : name_of(r, i);
}

/*
 * Choose the value column, unless the header names it. Take the only other column of numbers, or
 * among several the only one without units. Fails if that is ambiguous, or if the column that the
 * user asked for is missing.
 */
static int find_values(struct reading *r, const struct survey *s)
{
    const struct candidates all = find_candidates(r, s, true), plain = find_candidates(r, s, false);

    if (r->columns.value != COLUMN_NONE && (r->columns.names > 0 || !r->form->column))
        return 0;
    if (r->form->column)
        return no_such_column(r);
    if (all.second == COLUMN_NONE) {
        guess_values(r, s, all.first != COLUMN_NONE ? all.first : r->columns.key == 0);
        return 0;
    }
    /* The only column without a unit comes first, because users' scenarios rely on that. */
    if (plain.first < all.first || plain.first == COLUMN_NONE || plain.second != COLUMN_NONE)
        return two_columns(r, "values", all.first, all.second, r->form->values[0]);
    guess_values(r, s, plain.first);
    r->columns.choice.doubt = arena_printf(
        r->arena, "the values are read from column %s, not from %s", name_of(r, plain.first),
        name_of(r, all.first == plain.first ? all.second : all.first));
    return 0;
}

static void find_value_unit(struct reading *r, const struct survey *s)
{
    const struct cell name = cell_at(&r->header, r->columns.value);
    const double factor = table_factor_of(r->form->unit, &name);
    /* People call percentages a ratio too. */
    const bool is_percent =
        r->form->unit == TABLE_PERCENT && s->columns[r->columns.value].exceeds_one;

    r->columns.value_factor = is_percent && factor > 1 ? 1 : factor;
}

int table_find_columns(struct reading *r)
{
    struct survey s;
    int rc = 0;

    look(r, &s);
    if (r->form->times) {
        rc = find_times(r, &s);
        find_clock(&r->columns, &s);
    }
    if (r->columns.names > 0) {
        struct cell name = cell_at(&r->header, r->columns.key);

        if (r->columns.unit <= 0)
            r->columns.unit = table_unit_of(&name);
    }
    if (rc == 0)
        rc = find_values(r, &s);
    if (rc == 0 && r->columns.names > 0)
        find_value_unit(r, &s);
    return rc;
}
