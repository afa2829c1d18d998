/*
 * adapters/router/kuma.h — what the two ways to split traffic in Kuma share. Private to
 * adapters/router.
 */
#ifndef COALMINE_ROUTER_KUMA_H
#define COALMINE_ROUTER_KUMA_H

#include "adapters/router/build.h"

#define KUMA_MESH "kuma.io/mesh"

/* The mesh that the Canary's annotation names. */
const char *kuma_mesh_of(const struct call *c);
/* Build Kuma's name for the Canary's port of a Service in its namespace, such as
 * `podinfo_test_svc_80`. The caller frees it. */
cJSON *kuma_service(const struct call *c, const char *service);
/* Set the route's mesh to the one that the Canary names. If the plan has a write at the index
 * `planned`, change that write. Otherwise plan a separate write if the live mesh differs. */
void kuma_follow_mesh(struct call *c, const struct simple_route *route, size_t planned);

/* Read the TrafficRoute that Flagger or an earlier version made for this Canary, and its weights
 * (kuma.c). Returns 0 or -Exxx, which is -ENOENT if there is none or it leads elsewhere. */
int kuma_find_traffic_route(struct call *c, cJSON **ret_live, struct routing *ret_routing);

/*
 * Manage the MeshHTTPRoute and MeshTCPRoute in the Canary's namespace (kuma_mesh.c). `reconcile`
 * plans to create or update them, `get` reads the weights, `set` plans new weights, and `finalize`
 * plans to restore routes that existed before the Canary. Each returns 0 or -Exxx.
 */
int kuma_mesh_reconcile(struct call *c);
int kuma_mesh_get(struct call *c, struct routing *ret_routing);
int kuma_mesh_set(struct call *c, const struct routing *routing);
int kuma_mesh_finalize(struct call *c);
/* Fail with -EEXIST if a user's route of that name does more than lead to the Service. */
int kuma_mesh_may_take_over(struct call *c);
/* Does the Canary get these routes, and not a TrafficRoute? */
bool kuma_has_mesh_routes(const struct call *c);

#endif
