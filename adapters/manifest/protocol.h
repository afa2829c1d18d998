/* adapters/manifest/protocol.h — what a Canary says about the protocol of its port. */
#ifndef COALMINE_MANIFEST_PROTOCOL_H
#define COALMINE_MANIFEST_PROTOCOL_H

#include "adapters/base/json.h"
#include "adapters/yaml/node.h"

/*
 * Does a port serve gRPC? It does if its appProtocol starts with "grpc". If the appProtocol is
 * absent or only says HTTP/2, the port's name decides. Either may be NULL.
 */
bool port_serves_grpc(const char *app_protocol, const char *name);
/* Does the Canary say gRPC in its appProtocol, or ask for a GRPCRoute? A port's name is a hint. */
bool canary_declares_grpc(const struct node *canary);
/* Does the Canary's port serve gRPC, or does the Canary ask for a GRPCRoute? */
bool canary_serves_grpc(const struct node *canary);

/*
 * Does a port use HTTP/2 without TLS, which includes gRPC? If `protocol`, its appProtocol, is "",
 * its name decides.
 */
bool port_speaks_h2c(const char *protocol, const char *name);
/* Does port_speaks_h2c() only infer that there is no TLS, from a word such as "grpc"? */
bool port_only_implies_h2c(const char *protocol, const char *name);
/* Does Traefik use TLS for this port if its route names no scheme? Either may be NULL. */
bool traefik_assumes_tls(const char *number, const char *name);
/* Does Istio's `trafficPolicy`, which may be NULL, keep HTTP/2 on a port that is called http? */
bool traffic_policy_keeps_http2(const cJSON *policy);

/* Does a gRPC probe of the container call the port with this number? */
bool container_probes_grpc(const struct node *container, const char *number);

#endif
