/*
 * adapters/spreadsheet/table.h — two columns out of a table as people have them: comma, semicolon or tab,
 * quotes, titles above the header, columns in any order, a decimal comma, any way to write a time.
 * A table that can be read in two ways is refused, and both are named.
 */
#ifndef COALMINE_SPREADSHEET_TABLE_H
#define COALMINE_SPREADSHEET_TABLE_H

#include "adapters/base/arena.h"

#include <stdbool.h>
#include <stdint.h>

#define TABLE_ROWS_MAX 10000000u

/* The unit of the values, where the caller knows it. A cell may then have a unit too. */
enum table_unit { TABLE_NO_UNIT, TABLE_PERCENT, TABLE_MILLISECONDS };
/* How many of `unit` a word such as "%" or "s" means; 0 if it is no such unit. */
double table_unit_factor(enum table_unit unit, const char *word, size_t len);
/* Multiplies, and rounds to six decimals. Otherwise 1.001 s would be less than 1001 ms. */
double table_convert(double value, double factor);

/* What the caller is looking for. */
struct table_form {
    bool times; /* the keys are times, else numbers */
    /* What the two columns may be called, in small letters, each list ending with NULL. */
    const char *const *keys, *const *values;
    const char *column;   /* the column of values by its own name, NULL = as the lists say */
    const char *expected; /* "time,value" */
    size_t rows_max;      /* 0 = TABLE_ROWS_MAX */
    enum table_unit unit;
    double factor; /* from plain numbers to `unit`, if the user states it; 0 = as the header says */
};

/* What a column of times may be called. */
extern const char *const table_time_names[];

struct table_row {
    /*
     * Of times: seconds. Dates, clock times and seconds or milliseconds since 1970 count from the
     * first row; smaller numbers and durations are as written.
     */
    double key;
    double value; /* NaN where the cell is empty */
    uint32_t line;
    bool is_absent; /* N/A or undefined; a finished table has no such row */
};
/* The time that the keys count from. */
struct table_start {
    enum { START_UNKNOWN, START_TIME_OF_DAY, START_LOCAL, START_UTC } kind;
    /* Since midnight, or since 1970. A date such as 03/04/26 has up to three readings. */
    double seconds[3];
    size_t readings;
    char zone[5]; /* a name such as CET behind local times, or "" */
};
/* How the column of values was chosen and read. Each text is in the arena, or NULL. */
struct table_choice {
    const char *name;
    const char *others; /* if the column was guessed, the quoted names of the remaining ones */
    const char *doubt;  /* a warning if plain numbers were preferred to the form's unit */
    /* A warning if a few odd cells ruled out another column, or a name matched only in part. */
    const char *near_miss;
    const char *labels; /* a warning if the rows alternate between several series */
    const char *rate;   /* the first cell such as "45 req/s", if the form has a unit */
    double factor;      /* from the values' unit to that of the form; 0 = they have none */
    bool mixes_units;   /* the cells have different ones */
};
struct table {
    struct table_row *rows; /* freed by table_release */
    size_t count;
    double unit; /* seconds in one of the keys, as the name of their column ends; 0 = unsaid */
    struct table_start start;
    bool has_units; /* the values or the name of their column state a unit */
    struct table_choice choice;
    double period_s; /* 60 if the values are called "requests per minute"; 0 = unsaid */
};
struct table_error {
    uint32_t line, col; /* from 1, col in bytes */
    const char *what;   /* in the arena */
};

/*
 * Without a header the key is the first column and the value the second. Lines that begin with #
 * and blank ones are left out. 0, -EINVAL with *reterr_error, or -ENOMEM. A table without rows is
 * none: the callers know what to say.
 */
int table_read(struct table *ret_table, struct arena *arena, const struct table_form *form,
               const char *text, size_t len, struct table_error *reterr_error);
void table_release(struct table *t);

#endif
