/*
 * adapters/spreadsheet/cell.h — numbers and times as people and spreadsheets write them. Where a spelling
 * has two meanings, the caller looks at the whole column and says which one holds.
 */
#ifndef COALMINE_SPREADSHEET_CELL_H
#define COALMINE_SPREADSHEET_CELL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct spreadsheet_cell {
    const char *s;
    size_t len;
    uint32_t col; /* where it begins, from 1, in bytes */
};

bool cell_is(const struct spreadsheet_cell *c, const char *word); /* without regard to case */

/* Is the cell only digits, with at most one point? Such a cell is a number. */
bool cell_is_plain_number(const struct spreadsheet_cell *c);
/* Does the cell start like 2026-03 or 3/4? Such a cell is no number, duration or clock time. */
bool cell_starts_as_date(const struct spreadsheet_cell *c);

/* What one number says about the decimal sign of its file. */
enum decimal_sign {
    DECIMAL_UNSEEN,             /* 12 */
    DECIMAL_POINT,              /* 12.5, 1,234.5 */
    DECIMAL_COMMA,              /* 12,5, 1.234,5 */
    DECIMAL_POINT_OR_THOUSANDS, /* 1.234 */
    DECIMAL_COMMA_OR_THOUSANDS, /* 1,234 */
};
enum decimal_sign cell_decimal(const struct spreadsheet_cell *c);
/* `decimal` is '.' or ','; the other one, blanks and apostrophes may stand between thousands. */
bool cell_number(const struct spreadsheet_cell *c, char decimal, double *ret_value);

/* Of 03/04/2026, and of 26/03/04. */
enum date_order { MONTH_FIRST, DAY_FIRST, YEAR_FIRST, DATE_ORDERS };
/* Greater numbers count from 1970; as seconds since a start they would be three years. */
#define EPOCH_SECONDS_MIN 1e8

enum time_kind {
    TIME_ELAPSED, /* since a start: 90, 5m */
    TIME_DATED,   /* since 1970, in some zone: 1772618400, 2026-03-04 10:00:00 */
    TIME_CLOCK,   /* 10:00:00, whatever the day */
};
struct cell_time {
    enum time_kind kind;
    double seconds;
    bool zoned;     /* it says its zone */
    uint32_t named; /* the letters of a zone whose distance nobody can say: CET; 0 = none */
    bool brief;     /* 10:00 alone: ten hours, or ten minutes */
    bool hourless;  /* 59:30.0: a spreadsheet has left the hours out */
    bool date_only; /* 2026-03-04 */
    bool yearless;  /* Mar 4 10:00, which is put into 2000 */
    bool ordered;   /* a date whose numbers depend on the order */
};
bool cell_time(const struct spreadsheet_cell *c, char decimal, enum date_order order,
               struct cell_time *ret_time);
/* In any order of its date. */
bool cell_is_time(const struct spreadsheet_cell *c, struct cell_time *ret_time);

#endif
