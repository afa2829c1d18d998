/* adapters/manifest/protocol.h — what a Canary says about the protocol of its port. */
#ifndef COALMINE_MANIFEST_PROTOCOL_H
#define COALMINE_MANIFEST_PROTOCOL_H

#include "adapters/yaml/node.h"

/*
 * Does the Canary serve gRPC? It does if its appProtocol (or else its portName) starts with "grpc",
 * or if it asks for a GRPCRoute.
 */
bool canary_serves_grpc(const struct node *canary);

/*
 * Does a port use HTTP/2 without TLS, which includes gRPC? If `protocol`, its appProtocol, is "",
 * its name decides.
 */
bool port_speaks_h2c(const char *protocol, const char *name);

#endif
