/*
 * tools/audit/older_selectors.h — selectors as releases up to 0.14 wrote them. A history is stored
 * under the text of its selectors, so that text is needed to find it again.
 */
#ifndef COALMINE_AUDIT_OLDER_SELECTORS_H
#define COALMINE_AUDIT_OLDER_SELECTORS_H

#include "adapters/base/arena.h"
#include "engine/spec.h"

/* Return the text that `selector`, which the metric `m` reads, had in 0.14. NULL stays NULL. */
const char *older_selector(struct arena *arena, const struct spec *spec,
                           const struct metric_spec *m, const char *selector);

#endif
