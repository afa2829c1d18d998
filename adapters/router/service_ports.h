/*
 * adapters/router/service_ports.h — the ports of the Services of a Canary. Private to
 * adapters/router; service.h has service_discover_ports().
 */
#ifndef COALMINE_ROUTER_SERVICE_PORTS_H
#define COALMINE_ROUTER_SERVICE_PORTS_H

#include "adapters/router/build.h"

extern const struct shape SHAPE_OF_SERVICE_PORTS;

bool service_names_target_port(const struct call *c);
/* As service_discover_ports(). */
cJSON *service_ports_discover(const struct call *c, const cJSON *pod_spec);
/* The port that the Canary names, and the discovered ones (or NULL). */
cJSON *service_ports_make(const struct call *c, const cJSON *discovered);
/*
 * The ports of a Service that others made: all of theirs, with those that the Canary needs. Only a
 * port that the operator has added gives way to another number under its name. One without a name
 * gets one where there are several. Takes over `wanted`.
 */
cJSON *service_ports_join(const struct call *c, cJSON *wanted, const cJSON *service);
/* Equal whatever the order. */
bool service_ports_equal(const cJSON *a, const cJSON *b);
/* Each port keeps the nodePort that the server gave it. */
void service_ports_keep_nodes(cJSON *ports, const cJSON *live_ports);

#endif
