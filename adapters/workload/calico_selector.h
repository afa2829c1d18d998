/* adapters/workload/calico_selector.h — reads Calico's simplest selectors, which are text. */
#ifndef COALMINE_WORKLOAD_CALICO_SELECTOR_H
#define COALMINE_WORKLOAD_CALICO_SELECTOR_H

#include "adapters/base/json.h"

/*
 * Read terms of the form KEY == 'VALUE', joined by &&, into a map of labels. An empty text and
 * all() give an empty map. Returns NULL for any other selector. The caller frees the map.
 */
[[nodiscard]] cJSON *calico_selector_labels(const char *text);
/* Does the selector have this value in quotes, in whatever term? */
bool calico_selector_names(const char *text, const char *value);

#endif
