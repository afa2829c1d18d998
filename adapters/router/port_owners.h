/*
 * adapters/router/port_owners.h — the ports of a Service that the user made, which the user and
 * the Canary share. Private to adapters/router.
 *
 * The member "ports" of the Service's record (given.h) says what is the Canary's:
 *
 *     {"80/TCP": {"fields": ["name"], "was": {"name": "web"}}, "9090/TCP": {"added": true, ...}}
 *
 * An added port goes when the Canary no longer needs it. A field that the Canary no longer names
 * gets the value of a new installation. If the Canary moves to another port, the user's port gets
 * back the name and the appProtocol in `was`, and keeps leading to the same port of the pods.
 */
#ifndef COALMINE_ROUTER_PORT_OWNERS_H
#define COALMINE_ROUTER_PORT_OWNERS_H

#include "adapters/router/build.h"

/*
 * Join the `wanted` ports with the user's ports of `service`. If there are several ports, unnamed
 * ones get a name. Takes ownership of `wanted`. Unless `ret_record` is NULL, it gets the record of
 * the result, which the caller frees.
 */
cJSON *port_owners_join(const struct call *c, cJSON *wanted, const cJSON *service,
                        cJSON **ret_record);
/* Does the record of `service` say that the targetPort of `port` is the Canary's? */
bool port_owners_gave_target(const cJSON *service, const cJSON *port);

#endif
