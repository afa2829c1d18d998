/* tools/status/detail.h — one rollout as the page shows it. */
#ifndef COALMINE_STATUS_DETAIL_H
#define COALMINE_STATUS_DETAIL_H

#include "tools/status/access.h"
#include "tools/status/row.h"

#define STEPS_MAX 200 /* how many steps are shown; those of a longer ladder are like the first */
/* A member of the demo's Canaries: the Canary as it was written, before its times were shortened.
 */
#define DEMO_WRITTEN "written"

/*
 * Build the JSON details of a Canary, except its pods and what comes from the flight record.
 * Without `kube`, the queries of MetricTemplates stay unknown. Without `rights`, all actions are
 * marked as not allowed. Waits for the API server.
 */
cJSON *detail_build(const struct outlook *o, struct kube_client *kube,
                    struct access_memory *rights);
/* Add the pods, and which version serves, to `detail`. `pods` is from pods_build(), or NULL. */
void detail_add_pods(cJSON *detail, const struct outlook *o, const cJSON *pods);

#endif
