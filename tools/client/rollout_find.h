/* tools/client/rollout_find.h — the rollout that a command line names, in a cluster. */
#ifndef COALMINE_CLIENT_ROLLOUT_FIND_H
#define COALMINE_CLIENT_ROLLOUT_FIND_H

#include "adapters/kube/client.h"
#include "tools/args/rollout_args.h"

/*
 * Parse a Canary's name: NAME, NAMESPACE/NAME, or NAME.NAMESPACE as Events print it. A name may
 * itself contain a dot, so the cluster is first asked for a Canary of that whole name. Returns an
 * exit code; stderr says what is wrong.
 */
int rollout_find(const struct args *args, struct arena *arena, const char *text,
                 struct rollout_name *ret_name);
/* Suggest the Canary with the nearest name, in any namespace. False if none is near. */
bool rollout_hint_at_nearest(struct kube_client *kube, struct arena *arena,
                             const struct rollout_name *missing);

#endif
