/* adapters/manifest/pod_total.h — what weight by pods needs to know of the target's manifest. */
#ifndef COALMINE_MANIFEST_POD_TOTAL_H
#define COALMINE_MANIFEST_POD_TOTAL_H

#include "adapters/base/json.h"
#include "adapters/yaml/node.h"
#include "engine/spec.h"

/*
 * Read the replicas and rollout settings of a Deployment, which may be NULL. The replicas are 0 if
 * it sets none.
 */
struct pod_total pod_total_of(const cJSON *deployment);
/* Does a Service with this spec and these annotations prefer pods near the client? */
bool service_prefers_nearby(const struct node *spec, const struct node *annotations);

/* A field or an annotation that makes a Service prefer pods near the client. */
struct nearby_setting {
    const struct member *member;
    bool is_annotation;
};
enum { NEARBY_SETTINGS_MAX = 5 };
/* List the settings that make a Service prefer pods near the client, and return their count. */
size_t service_nearby_settings(const struct node *spec, const struct node *annotations,
                               struct nearby_setting ret_all[NEARBY_SETTINGS_MAX]);

#endif
