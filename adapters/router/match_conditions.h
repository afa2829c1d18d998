/*
 * adapters/router/match_conditions.h — what a match demands of a request besides its path, in one
 * form for Istio, the Gateway API and spec.service.match. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_MATCH_CONDITIONS_H
#define COALMINE_ROUTER_MATCH_CONDITIONS_H

#include "adapters/base/json.h"
#include "adapters/router/route_view.h"

/*
 * Return an object with a hash of each condition's value, under a name such as "header x-staff", or
 * NULL if there is no condition. The caller frees it.
 */
cJSON *match_conditions(const struct route_match *match);
/* Return the name of the first of `conditions` that `others` lacks, or NULL. Both may be NULL. */
const char *match_conditions_lost(const cJSON *conditions, const cJSON *others);

#endif
