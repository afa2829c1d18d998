/*
 * adapters/router/service_found.h — what a Service that was there before the Canary says of its
 * ports and of how to speak to them. Primary and canary take its place, so they say the same.
 * Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_SERVICE_FOUND_H
#define COALMINE_ROUTER_SERVICE_FOUND_H

#include "adapters/router/build.h"

/*
 * Read the user's Service that has the apex name. Sets `*ret_service` to NULL if there is none, a
 * Canary owns it, the target is a Service, or the deviation from Flagger SHARE_PORTS is off. The
 * caller frees the Service. Returns 0, or the code of the call's error.
 */
int service_found(struct call *c, cJSON **ret_service);
/*
 * Build the ports of the primary's and the canary's Service: those that the Canary needs, joined
 * with those of the user's Service `found`, which may be NULL. The caller frees the list.
 */
cJSON *service_found_ports(const struct call *c, const cJSON *discovered, const cJSON *found);
/* Copy the annotations of `found` that tell a mesh or a gateway how to call the Service. */
void service_found_annotations(const cJSON *found, cJSON *annotations);

/*
 * Record in `c` what the Canary and the user's Service say about the main port (its name, h2c, TLS,
 * plain TCP), whether there may be more ports, and whether the Service is headless. Returns 0, or
 * the code of the call's error.
 */
int service_look_at_ports(struct call *c);

#endif
