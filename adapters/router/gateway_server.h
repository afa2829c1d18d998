/*
 * adapters/router/gateway_server.h — what the API server asks of an HTTPRoute beyond the types of
 * its fields. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_GATEWAY_SERVER_H
#define COALMINE_ROUTER_GATEWAY_SERVER_H

#include "adapters/router/build.h"

/* Check that the API server accepts the Canary's timeouts. Returns 0, or the code of the call's
 * error. */
int gateway_check_timeouts(struct call *c);
/* Convert a Go duration to the Gateway API's form, which has whole numbers and no unit below
 * milliseconds. Returns NULL for "". The caller frees the result. */
cJSON *gateway_duration(const struct call *c, const char *text);
/* Return the route's hostnames, or NULL if it serves every host. The caller frees the list. */
cJSON *gateway_hostnames(const struct call *c);
/* Split each rule that replaces a path prefix into one rule per match, because such a rule may have
 * only one match. Takes ownership of `rules`, and returns the resulting list. */
cJSON *gateway_spread_rules(const struct call *c, cJSON *rules);
/* Check that the API server accepts these rules. Returns 0, or the code of the call's error. */
int gateway_check_rules(struct call *c, const cJSON *rules);

#endif
