/* tools/status/row.h — a Canary's row in the tables of `status` and of the dashboard, as JSON. */
#ifndef COALMINE_STATUS_ROW_H
#define COALMINE_STATUS_ROW_H

#include "tools/status/outlook.h"

cJSON *build_time(int64_t ms); /* null for 0 */
cJSON *build_text_or_null(const char *text);
/* Build the JSON for the n-th of the release's predicted ticks. 0 is the next tick. */
cJSON *build_step(const struct outlook *o, size_t n);
/* Build the JSON for a Canary's row in the table. */
cJSON *build_row(const struct outlook *o);

#endif
