/*
 * tools/scenario/expect/late_rows.h — finds a fault in an export that begins after the last check of a
 * release, as a leak does, and says what would reach it. No bound or threshold stops such a fault.
 */
#ifndef COALMINE_TOOLS_SCENARIO_LATE_ROWS_H
#define COALMINE_TOOLS_SCENARIO_LATE_ROWS_H

#include "tools/scenario/exports.h"

struct late_rows {
    const struct metric_export *export; /* NULL = there is no such fault */
    const struct spec *spec;            /* at the last check */
    size_t first;                       /* the row at which the fault begins */
    ms_t delay_ms;                      /* from the last check to that row */
    bool follows_rollback;              /* which a much smaller dip has caused */
};

/*
 * Find the first such fault in the exports of one Canary. A run that expects a promotion has none,
 * because it is a healthy control. Aborts when memory is out.
 */
struct late_rows late_rows_find(const struct scenario *s, const struct scenario_run *run,
                                const struct record *record, uint32_t canary);

/*
 * Find an export of a Canary whose fault no check has read, and whose rows lack the time of the
 * deploy. Nothing shows whether that fault came late. Returns NULL if there is none.
 */
const struct metric_export *late_rows_find_unplaced(const struct scenario *s,
                                                    const struct record *record, uint32_t canary);

/* Append "FILE turns bad at 14:19, 7m after the last check. To reach that, …", without a stop. */
void late_rows_say(struct strbuf *out, const struct late_rows *late);

/* Append that text as a warning, for each Canary that has such a fault. */
void late_rows_warn(struct strbuf *out, const struct scenario *s, const struct scenario_run *run,
                    const struct record *record);

/* Add the faults to the last run of a database, for its reports. Returns false without any. */
struct store;
bool late_rows_store(struct store *store, const struct scenario *s, const struct scenario_run *run,
                     const struct record *record);

#endif
