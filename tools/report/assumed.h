/* tools/report/assumed.h — the metrics of a run whose values the simulator has made up. */
#ifndef COALMINE_REPORT_ASSUMED_H
#define COALMINE_REPORT_ASSUMED_H

#include "tools/report/drawing.h"

/*
 * Prepare a query about the run and Canary of `d`, in which the table `assumed` has the names of
 * those metrics. It is empty for the file of an older version.
 */
sqlite3_stmt *assumed_query(struct drawing *d, const char *sql);

#endif
