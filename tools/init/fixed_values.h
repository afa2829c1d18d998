/* tools/init/fixed_values.h — the values of one environment in a Canary for a chart. */
#ifndef COALMINE_INIT_FIXED_VALUES_H
#define COALMINE_INIT_FIXED_VALUES_H

#include "tools/init/app.h"

/* One line that begins with `before` and names them; nothing unless the objects are a chart's. */
void app_list_fixed_values(const struct app *app, const char *before, struct strbuf *out);

#endif
