/* tools/init/outage.h — would a refit loosen a bound because the service has just become worse? */
#ifndef COALMINE_INIT_OUTAGE_H
#define COALMINE_INIT_OUTAGE_H

#include "tools/init/counters.h"

/*
 * Describe each bound that the refit loosens, if the service met it on the oldest day of the week,
 * and was twice as bad on a later day. Returns NULL if there is none.
 */
const char *outage_ask(struct search *s);

#endif
