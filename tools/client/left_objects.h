/* tools/client/left_objects.h — the Services and routes of deleted Canaries that lack pods. */
#ifndef COALMINE_CLIENT_LEFT_OBJECTS_H
#define COALMINE_CLIENT_LEFT_OBJECTS_H

#include "adapters/kube/client.h"
#include "tools/args/args.h"

/*
 * Print each object in the namespace `ns` (NULL = all) that a deleted Canary has left for a target
 * that is gone too, with the command that deletes it. Kinds that the cluster lacks or that may not
 * be read are skipped. Returns 0 or -Exxx.
 */
int left_objects_print(struct kube_client *kube, const char *ns, const struct args *args,
                       struct kube_error *reterr);

#endif
