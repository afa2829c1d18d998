/*
 * adapters/router/gateway_filters.h — the ExtensionRef filters that every rule of a Canary's
 * route begins with, such as a login. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_GATEWAY_FILTERS_H
#define COALMINE_ROUTER_GATEWAY_FILTERS_H

#include "adapters/router/build.h"

/*
 * Set c->filters from the annotation coalmine.dev/route-filters. Keep the filters of the `live`
 * route if the annotation is invalid, or if it is missing and the deviation from Flagger
 * "keep-serving" is on. `live` may be NULL, and then an invalid annotation is an error. Returns 0,
 * or the code of the call's error.
 */
int gateway_look_at_filters(struct call *c, const cJSON *live);
/* Put the missing filters of c->filters at the front of each rule that leads to the app. */
void gateway_add_filters(const struct call *c, cJSON *rules);
bool gateway_is_extension(const cJSON *filter);

#endif
