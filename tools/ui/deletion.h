/* tools/ui/deletion.h — what users would lose if somebody deleted a Canary. */
#ifndef COALMINE_UI_DELETION_H
#define COALMINE_UI_DELETION_H

#include "tools/ui/outlook.h"

/*
 * The Service and the routes that users call and that the Canary owns, so that the garbage
 * collector deletes them with it: ["Service web", "HTTPRoute web"]. NULL if one cannot be read.
 */
cJSON *deletion_losses(const struct outlook *o, struct kube_client *kube);

#endif
