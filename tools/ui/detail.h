/* tools/ui/detail.h — one rollout as the page shows it. */
#ifndef COALMINE_UI_DETAIL_H
#define COALMINE_UI_DETAIL_H

#include "tools/ui/access.h"
#include "tools/ui/internal.h"

#define STEPS_MAX 200 /* how many steps are shown; those of a longer ladder are like the first */

/*
 * Build the JSON details of a Canary, except its pods and the flight record's part. Without `kube`,
 * the queries of templates stay unknown. Without `rights`, no action is allowed. Waits for the API
 * server.
 */
cJSON *detail_build(const struct outlook *o, struct kube_client *kube,
                    struct access_memory *rights);
/* Add the pods, and which version serves, to `detail`. `pods` is from pods_build(), or NULL. */
void detail_add_pods(cJSON *detail, const struct outlook *o, const cJSON *pods);
/*
 * Return a text that identifies the release. It stays the same from step to step, because writing
 * the reason for an abort can take longer than a step.
 */
const char *detail_version(const struct outlook *o);

#endif
