/* adapters/spreadsheet/rows.h — the lines of a table cut into cells, for one separator. */
#ifndef COALMINE_SPREADSHEET_ROWS_H
#define COALMINE_SPREADSHEET_ROWS_H

#include "adapters/spreadsheet/cell.h"

#define ROW_CELLS_MAX 16384u /* as in Excel */

struct rows {
    const char *text;
    size_t len, at;
    uint32_t line; /* of the last row, from 1 */
    uint32_t next; /* line that `at` stands in */
    char separator;
    bool unpaired; /* a quote has no partner up to the end: from here on it is a letter */
};
struct row_cells {
    /* Both have room for ROW_CELLS_MAX, and belong to the caller. */
    struct spreadsheet_cell *cells; /* trimmed, without their quotes */
    bool *quoted;
    uint32_t count;  /* of cells kept */
    uint32_t filled; /* the last one that is not empty, from 1; 0 = a blank row */
    /* It begins with #, which is left out of the first cell, or with the ``` around copied text. */
    bool comment;
};

/* `separator` is a tab, a semicolon or a comma. */
void rows_init(struct rows *r, const char *text, size_t len, char separator);
/* The next row; false at the end. Lines end with LF, CRLF or CR, but not within quotes. */
bool rows_next(struct rows *r, struct row_cells *ret_row);

#endif
