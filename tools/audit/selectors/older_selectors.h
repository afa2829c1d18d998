/*
 * tools/audit/selectors/older_selectors.h — selectors as earlier releases wrote them. A history is
 * stored under the text of its selectors, so that text is needed to find it again.
 */
#ifndef COALMINE_AUDIT_OLDER_SELECTORS_H
#define COALMINE_AUDIT_OLDER_SELECTORS_H

#include "adapters/base/arena.h"
#include "engine/spec.h"

/* Return the text that `selector`, which the metric `m` reads, had in 0.14. NULL stays NULL. */
const char *older_selector(struct arena *arena, const struct spec *spec,
                           const struct metric_spec *m, const char *selector);

typedef const char *selector_rewriter(struct arena *arena, const struct spec *spec,
                                      const struct metric_spec *m, const char *selector);
/* Rewrite a current selector as 0.15 wrote it. older_selector() continues from there. */
selector_rewriter selector_of_0_15;
/* Rewrite a selector of Skipper's answers to the series that its success rate falls back to. */
const char *selector_of_skipper_responses(struct arena *arena, const char *selector);

#endif
