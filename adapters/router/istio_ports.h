/*
 * adapters/router/istio_ports.h — the ports of destinations in a VirtualService. Private to
 * adapters/router.
 *
 * A destination without a port takes the port at which the request arrived. Inside the mesh that is
 * a port of the Service. At a gateway it is the gateway's own, such as 443, unless the destination
 * has one port alone.
 */
#ifndef COALMINE_ROUTER_ISTIO_PORTS_H
#define COALMINE_ROUTER_ISTIO_PORTS_H

#include "adapters/router/build.h"

/* Do sidecars pass the bytes of such a port on, without reading requests? Then only TCP routes
 * count. */
bool istio_is_opaque(const char *app_protocol, const char *port_name);
/* On such a port they follow only TLS routes. None is written, because it would cut off callers
 * that use a server name which it does not list. */
bool istio_is_tls(const char *app_protocol, const char *port_name);
/* Is the route for the mesh, or else for some gateway? `gateways` is spec.service.gateways. */
bool istio_serves(const cJSON *gateways, bool mesh);
/* service_look_at_ports(), and the ports that need routes of their own. Once for each call. */
int istio_look_at_ports(struct call *c);
/* Do destinations name the Canary's port? istio_look_at_ports() has been called. */
bool istio_names_port(const struct call *c);
/* A route that names the Canary's port would take the mesh's calls to all ports. So put a copy for
 * each other port before it. Takes over `routes`. */
cJSON *istio_part_routes(const struct call *c, cJSON *routes);

#endif
