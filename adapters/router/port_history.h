/*
 * adapters/router/port_history.h — the targetPorts that the primary's Service has had.
 *
 * `kubectl rollout undo` gives the primary a template whose port neither the Canary nor the target
 * names any more. Its list of ports does not say which one served, so the Service remembers that.
 */
#ifndef COALMINE_ROUTER_PORT_HISTORY_H
#define COALMINE_ROUTER_PORT_HISTORY_H

#include "adapters/base/json.h"

/*
 * {"80": ["web", 8080]}, newest first. The first entry still leads to the pods that the Service's
 * targetPort leads to. A port that has never moved has no list.
 */
#define PORT_HISTORY_ANNOTATION "coalmine.dev/earlier-ports"

/*
 * Build the lists of earlier targetPorts (PORT_HISTORY_ANNOTATION) that `service` should have once
 * it gets `ports`. Returns NULL if there are none. The caller frees the result.
 */
cJSON *port_history_next(const cJSON *service, const cJSON *ports, const cJSON *pod_spec);

/*
 * Find the earlier targetPort that pods of `pod_spec` need for this port of the Service. Returns
 * NULL if the current targetPort fits them, or no earlier one does. The caller frees the result.
 * `*ret_fits_both` says whether the result also fits the pods that the current targetPort fits.
 */
cJSON *port_history_find(const cJSON *service, int64_t port, const cJSON *pod_spec,
                         bool *ret_fits_both);

/* Do pods of `pod_spec` need an earlier targetPort for any port of the Service? */
bool port_history_is_needed(const cJSON *service, const cJSON *pod_spec);

#endif
