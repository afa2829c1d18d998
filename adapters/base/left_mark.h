/*
 * adapters/base/left_mark.h — marks the Service and the route that a deleted Canary has left.
 *
 * Those objects have no owner, so that they outlive a target that is deleted and created again. The
 * mark tells them from the user's own objects, until somebody applies or edits them.
 */
#ifndef COALMINE_BASE_LEFT_MARK_H
#define COALMINE_BASE_LEFT_MARK_H

#include "adapters/base/json.h"

/* TARGET/HASH, with the name of the deleted Canary's target and a hash of the object's spec. */
#define LEFT_ANNOTATION "coalmine.dev/left"

/* Has a deploy tool applied the object? One that the operator made is the user's from then on. */
bool object_is_deployed(const cJSON *object);
/* Annotate `object` as left by a Canary of `target`, unless a deploy tool has applied it. */
void left_mark_add(cJSON *object, const char *target);
/* Has a Canary of `target` left the object, and has nobody applied or edited it since? */
bool object_is_left(const cJSON *object, const char *target);
/* Return the target that the object's mark names, or "". The caller frees it. */
[[nodiscard]] char *left_mark_target(const cJSON *object);

#endif
