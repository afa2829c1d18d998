/*
 * tools/scenario/output/object_differences.h — the deviations from Flagger that change the objects of one
 * Canary, such as its routes or the primary's autoscaler.
 */
#ifndef COALMINE_SCENARIO_OBJECT_DIFFERENCES_H
#define COALMINE_SCENARIO_OBJECT_DIFFERENCES_H

#include "adapters/base/strbuf.h"
#include "adapters/manifest/lookup.h"

/*
 * Render the first step of the Canary `doc` in both profiles, and find the deviations that make the
 * objects differ. Returns false with the reason if neither profile can render it.
 */
bool object_differences_find(const struct manifests *files, const struct document *doc,
                             const struct canary *canary, struct deviations *ret_found,
                             struct strbuf *reterr_text);

#endif
