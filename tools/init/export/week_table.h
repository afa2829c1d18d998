/* tools/init/export/week_table.h — write the field `week` of a MetricSeries. */
#ifndef COALMINE_INIT_WEEK_TABLE_H
#define COALMINE_INIT_WEEK_TABLE_H

#include "tools/init/export/measured_week.h"

/*
 * Append the table of the week, without the probes of `traffic`. Returns false, and appends
 * nothing, if the week has less than a day of data.
 */
bool week_table_write(const struct measured_week *w, const struct traffic *traffic,
                      struct strbuf *out);

#endif
