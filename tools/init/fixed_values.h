/* tools/init/fixed_values.h — the values of one environment that a chart's new Canary contains. */
#ifndef COALMINE_INIT_FIXED_VALUES_H
#define COALMINE_INIT_FIXED_VALUES_H

#include "tools/init/app.h"

/* `canary` is the text that the user saves. Appends nothing unless the input is a chart. */
void app_list_fixed_values(const struct app *app, const struct strbuf *canary, struct strbuf *out);

#endif
