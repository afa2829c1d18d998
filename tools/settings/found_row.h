/* tools/settings/found_row.h — what a check finds in an export, as far as it decides a release. */
#ifndef COALMINE_SETTINGS_FOUND_ROW_H
#define COALMINE_SETTINGS_FOUND_ROW_H

#include "sim/metric.h"

/* With FOUND_NUMBER, the verdict may depend on more than the value's side of the bounds. */
enum found { FOUND_NO_ROW, FOUND_EMPTY, FOUND_WITHIN, FOUND_BELOW, FOUND_ABOVE, FOUND_NUMBER };

/* The query that reads a row, and what the scenario states beside the row's value. */
struct row_reader {
    const struct metric_spec *metric;
    enum metric_ask query;
    bool reads_primary; /* the row is the primary's */
    bool has_primary;   /* the metric has values of the primary too */
    bool has_traffic;   /* a model counts the requests */
};

/* `row` is NULL if none counts at the time of the query. */
enum found found_in_row(const struct row_reader *r, const struct metric_point *row);

#endif
