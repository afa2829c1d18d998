/*
 * tools/ui/revert.h — the commands that take a target back to an earlier revision. One is offered
 * only if the target then has the hash of that revision. docs/reference/ui.md has the JSON.
 */
#ifndef COALMINE_UI_REVERT_H
#define COALMINE_UI_REVERT_H

#include "adapters/kube/client.h"
#include "tools/status/outlook.h"

/*
 * Add to `detail` how to revert the target to the previous version: as "revert" after a rollback,
 * or "wayBack" after a promotion. Reads the workloads with the user's permissions, and waits for
 * the API server. `kube` may be NULL.
 */
void revert_add(cJSON *detail, const struct outlook *o, struct kube_client *kube);

#endif
