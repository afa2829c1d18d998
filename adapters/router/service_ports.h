/*
 * adapters/router/service_ports.h — the ports of the Services of a Canary. Private to
 * adapters/router; service.h has service_discover_ports().
 */
#ifndef COALMINE_ROUTER_SERVICE_PORTS_H
#define COALMINE_ROUTER_SERVICE_PORTS_H

#include "adapters/router/build.h"

#define PORT_NAME_MAX 63

extern const struct shape SHAPE_OF_SERVICE_PORTS;

bool service_names_target_port(const struct call *c);
/* List the ports that portDiscovery finds in a pod spec. See service_discover_ports(). */
cJSON *service_ports_discover(const struct call *c, const cJSON *pod_spec);
/* Build a list of the port that the Canary names and the `discovered` ports, which may be NULL. */
cJSON *service_ports_make(const struct call *c, const cJSON *discovered);
/* Find the port whose `member` is `text`, or is `number` if `text` is NULL; or NULL. */
cJSON *service_ports_find(cJSON *list, const char *member, const char *text, int64_t number);
/* Are two lists of ports equal, in any order? */
bool service_ports_equal(const cJSON *a, const cJSON *b);
/* Copy to `ports` the nodePorts that the server gave the live ports of the same names. */
void service_ports_keep_nodes(cJSON *ports, const cJSON *live_ports);

#endif
