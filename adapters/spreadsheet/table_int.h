/* adapters/spreadsheet/table_int.h — what the files table*.c share: one way to read a table. */
#ifndef COALMINE_SPREADSHEET_TABLE_INT_H
#define COALMINE_SPREADSHEET_TABLE_INT_H

#include "adapters/spreadsheet/rows.h"
#include "adapters/spreadsheet/table.h"

#define COLUMN_NONE UINT32_MAX

/* The positions and units of a table's key column (times or bounds) and its value column. */
struct columns {
    uint32_t key, value; /* value COLUMN_NONE = not known by its name */
    uint32_t clock;      /* of times in two columns, date and time; else COLUMN_NONE */
    uint32_t names;      /* cells of the header; 0 = there is none */
    bool key_named;      /* the header says which one holds the keys */
    double unit;         /* seconds in one of what the header says times are in; 0 = it does not */
    double value_factor; /* see table_factor_of() */
    struct table_choice choice;
};

/* The state of one attempt to read a table, with one separator. */
struct reading {
    struct arena *arena;
    const struct table_form *form;
    struct table_error *error;
    struct rows rows;
    struct row_cells row, header;
    struct row_cells other; /* a row that is read again */
    struct rows units;      /* before the row of units; its text is NULL if there is none */
    struct columns columns;
    char decimal;
    enum date_order order;
    /* what the whole table says about its spelling; lines, 0 = none */
    uint32_t point_line, comma_line, doubt_line, split_line;
    struct spreadsheet_cell doubt, split, date, last_date;
    uint32_t date_line;
    bool no_order[DATE_ORDERS], dates_differ;
    bool narrow; /* a row has no more cells than there are names */
    /* times */
    struct cell_time first, last;
    double days;      /* a clock has begun anew so often, in seconds */
    char moment[128]; /* date and time of day of two columns, in one */
};

/*
 * Record an error in r->error, and return -EINVAL. table_fail() records `what`, table_fail_key()
 * that the cell is not a time or bound, and table_fail_number() that it is not a plain number.
 */
int table_fail(struct reading *r, uint32_t line, uint32_t col, const char *what);
int table_fail_key(struct reading *r, uint32_t line, const struct spreadsheet_cell *c);
int table_fail_number(struct reading *r, uint32_t line, const struct spreadsheet_cell *c);

/* Return how many bytes of a cell a message shows, as the precision for %.*s. */
int cell_shown(const struct spreadsheet_cell *c);
bool cell_is_gap(const struct spreadsheet_cell *c);
/* Does the cell say that its series has no sample at this time? A gap is a sample without value. */
bool table_is_absent(const struct reading *r, const struct spreadsheet_cell *c);
/* Copy a column's name into the arena, with each doubled quote made single. */
const char *table_name_text(const struct reading *r, const struct spreadsheet_cell *name);
bool cell_is_number(const struct spreadsheet_cell *c, double *ret_value);
struct spreadsheet_cell cell_at(const struct row_cells *row, uint32_t index);

/*
 * table_header.c: skip title lines, read the column names, and stop before the first row of data.
 * Returns 0, or -EINVAL with the reason in r->error.
 */
int table_find_header(struct reading *r);
/* Return the length in seconds of the time unit that ends a column's name, or 0 if it has none. */
double table_unit_of(const struct spreadsheet_cell *name);
/* table_columns.c: use the cells' contents to choose the columns that the header does not name. */
int table_find_columns(struct reading *r);

/*
 * table_units.c: split a cell after its last digit. Returns the unit without leading blanks, and
 * sets `ret_number` to the part before it.
 */
struct spreadsheet_cell cell_unit(const struct spreadsheet_cell *c,
                                  struct spreadsheet_cell *ret_number);
/*
 * Return the cell without its unit if that converts to r->form->unit, and otherwise the whole cell.
 * Sets `*ret_factor` to the conversion factor, or to 0 without such a unit. `ret_factor` may be
 * NULL.
 */
struct spreadsheet_cell table_value_of(const struct reading *r, const struct spreadsheet_cell *c,
                                       double *ret_factor);
/* Is the cell a number, either alone or with a unit that converts to r->form->unit? */
bool table_is_value(const struct reading *r, const struct spreadsheet_cell *c);
/* Is the cell a number with one of Grafana's multipliers, such as "1.02K req/s"? */
bool cell_is_scaled(const struct spreadsheet_cell *c);
/* Return the factor to `unit` from a cell such as "ms" or "[s]" in a row of units, or 0. */
double table_factor_of_cell(enum table_unit unit, const struct spreadsheet_cell *c);
/* Return the factor from the unit in a column's name to `unit`, or 0 if the name has no unit. */
double table_factor_of(enum table_unit unit, const struct spreadsheet_cell *name);
/*
 * Return the seconds of a period such as "per minute", "/5min" or "rpm" in a column's name, or 0.
 */
double table_period_of(const struct spreadsheet_cell *name);

static inline bool is_capital(char c)
{
    return c >= 'A' && c <= 'Z';
}

#endif
