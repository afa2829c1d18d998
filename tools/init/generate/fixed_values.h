/* tools/init/generate/fixed_values.h — the values of one environment in a Canary for a chart. */
#ifndef COALMINE_INIT_FIXED_VALUES_H
#define COALMINE_INIT_FIXED_VALUES_H

#include "tools/init/app.h"

/*
 * Append a line that begins with `before` and names the Canary's fields that should come from the
 * chart's values. Appends nothing unless the objects come from a chart.
 */
void app_list_fixed_values(const struct app *app, const char *before, struct strbuf *out);

#endif
