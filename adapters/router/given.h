/*
 * adapters/router/given.h — the operator removes only the labels and annotations that it wrote. It
 * lists their keys in an annotation of the same object.
 */
#ifndef COALMINE_ROUTER_GIVEN_H
#define COALMINE_ROUTER_GIVEN_H

#include "adapters/base/json.h"

#define GIVEN_ANNOTATION "coalmine.dev/given"

/*
 * Record which labels and annotations the operator sets, by adding their keys to `annotations` as
 * GIVEN_ANNOTATION. Does nothing if both maps are empty.
 */
void given_list(const cJSON *labels, cJSON *annotations);
/* Add what others wrote on the `live` object to the labels and annotations that it shall have. */
void given_keep_others(const cJSON *live, cJSON *labels, cJSON *annotations);

#endif
