/*
 * adapters/router/port_owners.h — the ports of a Service that the user made, which the user and
 * the Canary share. Private to adapters/router.
 *
 * The member "ports" of the Service's record (given.h) says what is the Canary's:
 *
 *     {"80/TCP": {"fields": ["name"], "set": {"name": "grpc"}, "users": {"name": "web"}}}
 *
 *   fields    the fields that follow the Canary
 *   set       the values that the operator gave them; any other value is a write by the user
 *   users     the values that the user last wrote, or null for none. A field returns to this value
 *             when the Canary no longer names it, and otherwise stays.
 *   removed   the targetPort that the Canary used to name
 *   added     true if the port goes when the Canary no longer needs it; false once the user has
 *             declared such a port
 *
 * An edit of a field in the Canary drops its entry in `users` if both were equal, because the user
 * may have changed the Service too. Any other entry stays, so that a revert repairs the Service.
 * If the Canary moves to another port, the user's port keeps leading to the same port of the pods.
 * Version 0.15 wrote `was` in place of `set` and `users`. It may be outdated, and is ignored.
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
/* Append to `ports` those that the operator added to `service`, and the user has declared since. */
void port_owners_add_declared(const cJSON *service, cJSON *ports);

#endif
