/*
 * adapters/router/keep_unknown.h — fields inside a spec that others have set and this program does
 * not know. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_KEEP_UNKNOWN_H
#define COALMINE_ROUTER_KEEP_UNKNOWN_H

#include "adapters/base/shape.h"

/*
 * Copy to `target` the members of `source` that `shape` does not describe, at every depth. List
 * entries are paired by name. Entries without names are paired by position, if the lists have the
 * same length.
 */
void keep_unknown_within(const struct shape *shape, cJSON *target, const cJSON *source);

#endif
