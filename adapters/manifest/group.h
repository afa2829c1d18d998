/* adapters/manifest/group.h — which group a Canary belongs to. */
#ifndef COALMINE_MANIFEST_GROUP_H
#define COALMINE_MANIFEST_GROUP_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

#define GROUP_ANNOTATION "coalmine.dev/group"
#define GROUP_NAMESPACES_ANNOTATION "coalmine.dev/group-namespaces"

/*
 * What spec.group_key says, without reading the spec, which may be broken. NULL = it is in no
 * group, or memory is out.
 */
const char *group_key_of(struct arena *arena, const cJSON *canary);
/* What spec.group says, in the same way. */
const char *group_name_of(struct arena *arena, const cJSON *canary);
/* Is this one of the namespaces of the key? */
bool group_key_spans(const char *key, const char *ns);

#endif
