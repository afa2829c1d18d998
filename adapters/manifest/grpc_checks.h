/* adapters/manifest/grpc_checks.h — whether the checks of a Canary can see failed gRPC calls. */
#ifndef COALMINE_MANIFEST_GRPC_CHECKS_H
#define COALMINE_MANIFEST_GRPC_CHECKS_H

#include "adapters/yaml/node.h"
#include "engine/spec.h"

/* Does request-success-rate count failed gRPC calls, or many of them, as successes? */
bool success_rate_misses_grpc(const struct spec *spec);
/*
 * Compute spec.lacks_grpc_check for a Canary whose spec and annotations have been read. Any query
 * that the user has written counts as a check.
 */
bool canary_lacks_grpc_check(const struct node *canary, const struct spec *spec);

#endif
