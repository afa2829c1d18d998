/*
 * tools/init/measure/outage.h — would a refit loosen a bound because the service has just become
 * worse?
 */
#ifndef COALMINE_INIT_OUTAGE_H
#define COALMINE_INIT_OUTAGE_H

#include "tools/init/series/counters.h"

/*
 * Check whether an outage makes init loosen a bound of the existing Canary: the service met the
 * bound on the oldest day of the week or on the day before, and was at least twice as bad on a later
 * day. Returns a text with the figures that rose, or NULL. A bound counts only if `baseline`
 * loosens it too (policy/baseline.h).
 */
const char *outage_ask(struct init_search *s, const struct app *baseline);

#endif
