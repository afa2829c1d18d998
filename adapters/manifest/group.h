/* adapters/manifest/group.h — which group a Canary belongs to. */
#ifndef COALMINE_MANIFEST_GROUP_H
#define COALMINE_MANIFEST_GROUP_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

#define GROUP_ANNOTATION "coalmine.dev/group"
#define GROUP_NAMESPACES_ANNOTATION "coalmine.dev/group-namespaces"

/*
 * Build the key of the Canary's release group from the group's name and namespaces, as in "checkout
 * in pay, shop". Only the metadata is read, because the spec may be broken. Returns NULL if the
 * Canary is in no group, or memory runs out.
 */
const char *group_key_of(struct arena *arena, const cJSON *canary);
/* Read the name of the Canary's group from its annotation. Returns NULL if absent or invalid. */
const char *group_name_of(struct arena *arena, const cJSON *canary);
/* Is `ns` one of the namespaces in this group key? */
bool group_key_spans(const char *key, const char *ns);

#endif
