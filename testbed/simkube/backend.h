/*
 * testbed/simkube/backend.h — what stands behind a Service of the simulated cluster. Nothing runs
 * in its pods; but a Service annotated `test/backend: http://127.0.0.1:9090` is reached through the
 * API server as a real one is: /api/v1/namespaces/NS/services/[SCHEME:]NAME[:PORT]/proxy/PATH.
 */
#ifndef COALMINE_SIMKUBE_BACKEND_H
#define COALMINE_SIMKUBE_BACKEND_H

#include "adapters/http/server.h"
#include "testbed/simkube/api.h"

/* Does the path lead to a Service? Then the call is answered, now or later. */
bool backend_handle(struct loop *l, struct http_client *web, struct simkube *k,
                    const struct simkube_request *caller, struct server_call *call);

#endif
