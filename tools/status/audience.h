/* tools/status/audience.h — who reaches the new version in an A/B test, or under mirroring. */
#ifndef COALMINE_STATUS_AUDIENCE_H
#define COALMINE_STATUS_AUDIENCE_H

#include "tools/status/outlook.h"

/* Does the new version get only a copy of the requests now? */
bool audience_is_copy(const struct outlook *o);
/*
 * Return words such as "matching requests" or "a copy of the requests", which live as long as `o`.
 * Returns NULL if the weight tells what the new version gets.
 */
const char *audience_now(const struct outlook *o);
/* Like audience_now(), after a predicted tick that leaves the new version with `weight`. */
const char *audience_after(const struct outlook *o, const struct forecast_tick *tick,
                           int32_t weight);

#endif
