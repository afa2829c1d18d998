/* tools/init/breaches.h — does the running version break a bound of its new Canary right now? */
#ifndef COALMINE_INIT_BREACHES_H
#define COALMINE_INIT_BREACHES_H

#include "tools/init/app.h"

/* Set judging.breach and .outage, once the bounds are chosen. Returns 0, or -EIO with *reterr. */
int breaches_ask(struct app *app, const char **reterr);

#endif
