/*
 * tools/init/series/renamed_namespace.h — find ingress-nginx's series after a scrape has renamed a
 * label.
 */
#ifndef COALMINE_INIT_RENAMED_NAMESPACE_H
#define COALMINE_INIT_RENAMED_NAMESPACE_H

#include "adapters/base/arena.h"

#define RENAMED_NAMESPACE_TEXT                                                                     \
    "the scrape has renamed ingress-nginx's label namespace to exported_namespace, so no release " \
    "gets through; set honorLabels: true in its ServiceMonitor or PodMonitor, or annotate the "    \
    "Canary with coalmine.dev/series: nginx prefix=exported_; in a query of your own, write "      \
    "exported_namespace"

/*
 * Build a selector for the series that `selector` misses because their namespace is in the label
 * exported_namespace. Returns NULL unless it selects series of ingress-nginx by `namespace`.
 */
const char *renamed_namespace_selector(struct arena *arena, const char *selector);

#endif
