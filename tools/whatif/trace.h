/*
 * tools/whatif/trace.h — recorded request rates: a table of times and values
 * (adapters/spreadsheet/table.h), or the answer of Prometheus' /api/v1/query_range.
 */
#ifndef COALMINE_WHATIF_TRACE_H
#define COALMINE_WHATIF_TRACE_H

#include "adapters/base/diag.h"
#include "engine/units.h"

struct trace {
    double *values; /* requests a second in each slot; gaps are 0 */
    uint32_t count;
    ms_t step_ms; /* the usual distance of two points */
};
/* Everything lives in `arena`. 0, -EINVAL with located `diags`, -ENOMEM. */
int trace_read(struct trace *ret_trace, struct arena *arena, struct diags *diags, const char *file,
               const char *text, size_t len);
/* The mean rate times the factor of --rps, unless that is 0. It is rounded for people to read. */
double trace_mean(const double *values, uint32_t count, double factor);

#endif
