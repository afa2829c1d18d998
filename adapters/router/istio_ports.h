/*
 * adapters/router/istio_ports.h — the ports of destinations in a VirtualService.
 *
 * A destination without a port takes the port at which the request arrived. Inside the mesh that is
 * a port of the Service. At a gateway it is the gateway's own, such as 443, unless the destination
 * has one port alone.
 */
#ifndef COALMINE_ROUTER_ISTIO_PORTS_H
#define COALMINE_ROUTER_ISTIO_PORTS_H

#include "adapters/router/build.h"

/* Do sidecars pass this port's bytes on without reading requests? Then only TCP routes apply. */
bool istio_is_opaque(const char *app_protocol, const char *port_name);
/* Do sidecars treat this port as TLS? Then they follow only TLS routes. The operator writes none,
 * because a TLS route would cut off callers that use a server name which it does not list. */
bool istio_is_tls(const char *app_protocol, const char *port_name);
/* Does the route serve the mesh (if `mesh`), or some gateway (if not)? `gateways` is
 * spec.service.gateways. */
bool istio_serves(const cJSON *gateways, bool mesh);
/* Look up the primary's ports, and list in c->other_ports the apex Service's ports that need routes
 * of their own. Use it only once for each `struct call`. */
int istio_look_at_ports(struct call *c);
/* Must the route's destinations specify the Canary's port? Call istio_look_at_ports() first. */
bool istio_names_port(const struct call *c);
/* Put before each route a copy for each other port of the Service. Otherwise a route that names the
 * Canary's port would take the mesh's calls to all ports. Takes ownership of `routes`. */
cJSON *istio_part_routes(const struct call *c, cJSON *routes);

#endif
