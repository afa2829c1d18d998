/*
 * tools/init/series/sidecars.h — tell an application's series from the others that name its pods.
 */
#ifndef COALMINE_INIT_SIDECARS_H
#define COALMINE_INIT_SIDECARS_H

#include "tools/init/app.h"

/*
 * Return "a sidecar" or "a recording rule" if the metric `name` comes from there, and NULL if it
 * may be the application's own. `series` has the metric's label sets.
 */
const char *other_source_of(const struct app *app, const char *name, const cJSON *series);

#endif
