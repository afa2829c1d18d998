/*
 * tools/init/measure/breaches.h — does the running version break a bound of its new Canary right
 * now?
 */
#ifndef COALMINE_INIT_BREACHES_H
#define COALMINE_INIT_BREACHES_H

#include "tools/init/app.h"

/*
 * Ask Prometheus whether the running version breaks a chosen bound, and whether an outage has
 * loosened one. Sets judging.breach and .outage. `baseline` is that of baseline_choose(), or NULL
 * for a first Canary. Returns 0, or -EIO with *reterr.
 */
int breaches_ask(struct app *app, const struct app *baseline, const char **reterr);

#endif
