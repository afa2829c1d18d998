/*
 * adapters/router/reach_istio.h — what a Canary's VirtualService does to callers in the mesh.
 *
 * `own` is the reach of the Canary's route (reach.h), before reach_name() has added its Service.
 */
#ifndef COALMINE_ROUTER_REACH_ISTIO_H
#define COALMINE_ROUTER_REACH_ISTIO_H

#include "adapters/base/json.h"

/* Do sidecars follow the VirtualService `reach` for calls to this Service? */
bool reach_serves_sidecars(const cJSON *reach, const char *service, const char *ns);
/*
 * Does the Canary impose its paths or its rewrite on calls to its Service, although
 * spec.service.hosts names only other hosts? The operator adds the Service to the hosts.
 */
bool reach_limits_sidecars(const cJSON *own, const char *service);
/*
 * Does the operator leave the Service out of the hosts, because that would limit sidecars? It does
 * so if the user's route `found` lacks that host. Earlier takeovers have it, and keep it.
 */
bool reach_keeps_hosts(const cJSON *own, const cJSON *found, const char *service);
/* Return what to change in a Canary that limits sidecars. */
const char *reach_sidecars_hint(const cJSON *own);

#endif
