/* tools/ui/template_difference.h — names a field in which two pod templates differ. */
#ifndef COALMINE_UI_TEMPLATE_DIFFERENCE_H
#define COALMINE_UI_TEMPLATE_DIFFERENCE_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

/*
 * The path of the first field of the target's template that differs from the one that serves, such
 * as "spec.containers[app].env[MODE].value"; NULL if none does. What the operator and Kubernetes
 * change in their copies of a template does not count.
 */
const char *template_difference(struct arena *arena, const cJSON *target, const cJSON *serving);

#endif
