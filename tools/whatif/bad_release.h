/* tools/whatif/bad_release.h — which simulated releases count as bad, and which as healthy. */
#ifndef COALMINE_WHATIF_BAD_RELEASE_H
#define COALMINE_WHATIF_BAD_RELEASE_H

#include "tools/whatif/whatif.h"

/*
 * Check whether the release of `model` truly breaks a bound of `spec`, or is worse than the old
 * version where a statistical test compares the two.
 */
bool release_is_bad(const struct spec *spec, const struct whatif_metrics *metrics,
                    const struct whatif_model *model);
/* Add that definition to the plan's notes, with the bounds of its Canary. */
void release_note_what_is_bad(struct whatif_plan *plan, struct arena *arena);
/* Does --set vary a bound on latency? A sweep has one latency, so it cannot rank those. */
bool release_latency_bound_is_swept(const struct whatif_plan *plan);

#endif
