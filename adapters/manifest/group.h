/* adapters/manifest/group.h — which group a Canary belongs to. */
#ifndef COALMINE_MANIFEST_GROUP_H
#define COALMINE_MANIFEST_GROUP_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

#define GROUP_ANNOTATION "coalmine.dev/group"
#define GROUP_NAMESPACES_ANNOTATION "coalmine.dev/group-namespaces"

/*
 * Compute spec.group_key from the Canary's metadata alone, because its spec may be broken. Returns
 * NULL if the Canary is in no group, or memory runs out.
 */
const char *group_key_of(struct arena *arena, const cJSON *canary);
/* Read the name of the Canary's group from its annotation. Returns NULL if absent or invalid. */
const char *group_name_of(struct arena *arena, const cJSON *canary);
/* Is `ns` one of the namespaces in this group key? */
bool group_key_spans(const char *key, const char *ns);

#endif
