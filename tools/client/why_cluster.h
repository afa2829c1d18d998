/* tools/client/why_cluster.h — without a flight record, a Canary's own status still says why its
 * newest release ended or halted. */
#ifndef COALMINE_CLIENT_WHY_CLUSTER_H
#define COALMINE_CLIENT_WHY_CLUSTER_H

#include "tools/args/args.h"
#include "adapters/base/arena.h"

#define WHY_HINT                                                                                   \
    "hint: name a flight record, or a Canary in the cluster: coalmine why NAMESPACE/NAME\n"

/*
 * Print why the Canary's newest release ended or halted. If `rollout` is NULL, do so for all Failed
 * Canaries. Returns an exit code.
 */
int why_of_cluster(const struct args *args, struct arena *arena, const char *rollout);

#endif
