/* tools/status/deletion.h — what users would lose if somebody deleted a Canary. */
#ifndef COALMINE_STATUS_DELETION_H
#define COALMINE_STATUS_DELETION_H

#include "tools/status/outlook.h"

/*
 * List the Service and the routes that clients call and that would be garbage-collected with the
 * Canary, such as ["Service web", "HTTPRoute web"]. Returns NULL if one cannot be read.
 */
cJSON *deletion_losses(const struct outlook *o, struct kube_client *kube);

#endif
