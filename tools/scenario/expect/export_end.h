/* tools/scenario/expect/export_end.h — checks for whose time an export has no row. */
#ifndef COALMINE_TOOLS_SCENARIO_EXPORT_END_H
#define COALMINE_TOOLS_SCENARIO_EXPORT_END_H

#include "tools/scenario/exports.h"

/* Check whether the scenario states, with a long `lookback`, that the export's last row lasts. */
static inline bool export_last_row_lasts(const struct metric_export *e)
{
    return e->source.lookback_ms > LOOKBACK_MS;
}

/* Check whether this row of the record read the export when a row after its last one was due. */
bool export_ends_before(const struct metric_export *e, const struct record *record,
                        const struct row *row);
/* Check whether such a row was due at the last deciding check of the export's metric. */
bool export_ends_too_soon(const struct metric_export *e, const struct record *record);
/* Check whether a deciding check had no value, because this export lacks its row. */
bool export_lacks_row(const struct metric_export *e, const struct record *record);

#endif
