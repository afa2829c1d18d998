/* adapters/router/destination.h — how routes name the Service that gets their traffic. */
#ifndef COALMINE_ROUTER_DESTINATION_H
#define COALMINE_ROUTER_DESTINATION_H

#include "adapters/base/json.h"

/* Return the name in a weighted destination of any router, or "" if it has none. */
const char *destination_name(const cJSON *destination);
/*
 * Check whether `name` stands for `service`. It may be the plain name, a host (SERVICE.NS.svc), a
 * Kuma tag (SERVICE_NS_svc_PORT) or a Gloo Upstream of the Service in `ns`.
 */
bool destination_is_service(const char *name, const char *ns, const char *service);

#endif
