/* tools/client/kept_primaries.h — primaries that still serve although their Canary is gone. */
#ifndef COALMINE_CLIENT_KEPT_PRIMARIES_H
#define COALMINE_CLIENT_KEPT_PRIMARIES_H

#include "adapters/kube/client.h"

/*
 * Print each such primary in the namespace `ns`; NULL = all. The members of the object `canaries`
 * are named after the uids of the Canaries that exist. Returns how many were printed, or -Exxx.
 */
int kept_primaries_print(struct kube_client *kube, const char *ns, const cJSON *canaries,
                         struct kube_error *reterr);

#endif
