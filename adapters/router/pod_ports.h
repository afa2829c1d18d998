/*
 * adapters/router/pod_ports.h — the container ports that a pod spec lists, and their names.
 * Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_POD_PORTS_H
#define COALMINE_ROUTER_POD_PORTS_H

#include "adapters/base/json.h"

/*
 * Find the container port that the name or number `target_port` selects in `pod_spec`, or return
 * NULL. If several entries have that port's number, return the first.
 */
const cJSON *pod_port_find(const cJSON *pod_spec, const cJSON *target_port);

struct pod_port {
    int64_t number;
    const char *protocol;
};

/* Does the port have this name? */
bool pod_port_has_name(const cJSON *pod_spec, struct pod_port port, const char *name);
/* Does the port have this name, or can pod_port_add_name() add it? */
bool pod_port_takes_name(const cJSON *pod_spec, struct pod_port port, const char *name);
/*
 * Give the port this name in `pod_spec`. A port that is not listed gets a new entry. So does one
 * that has another name, because probes may use the old name.
 */
void pod_port_add_name(cJSON *pod_spec, struct pod_port port, const char *name);

#endif
