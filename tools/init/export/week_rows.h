/* tools/init/export/week_rows.h — cut a measured week into the rows of a table. */
#ifndef COALMINE_INIT_WEEK_ROWS_H
#define COALMINE_INIT_WEEK_ROWS_H

#include "tools/init/export/measured_week.h"

enum { WEEK_ROWS_MAX = 400 };

struct week_rows {
    size_t count;
    size_t starts[WEEK_ROWS_MAX + 1]; /* in minutes of the week; starts[count] is the end */
};

/* The traffic of some minutes. */
struct week_traffic {
    double requests, failed;
    size_t minutes; /* with data */
};

struct week_traffic week_traffic_of(const struct measured_week *w, size_t first, size_t end);
/*
 * Give a row to each hour of the clock and to each gap in the data. Then give the clearest bursts
 * of errors rows of their own, as long as there is room. A week without data gets no row.
 */
void week_rows_cut(const struct measured_week *w, struct week_rows *ret_rows);

#endif
