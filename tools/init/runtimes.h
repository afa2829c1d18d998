/* tools/init/runtimes.h — runtimes that compile while they serve, so that new pods are slow. */
#ifndef COALMINE_INIT_RUNTIMES_H
#define COALMINE_INIT_RUNTIMES_H

#include "tools/init/app.h"

/* "a JVM" or ".NET" if that exports a series of this name; else NULL. */
const char *runtime_of_series(const char *name);
/* The same for the application, by its series or by the variables of its containers. */
const char *runtime_of_app(const struct app *app);

#endif
