/*
 * engine/unanswered.h — requests that ended without an answer, which a proxy counts as 0 or 499.
 *
 * The version may have hung, or the client may have cancelled. Healthy services have such clients,
 * so these requests are errors only if the canary's share is clearly above the primary's. The
 * reasons for the limits are in docs/reference/queries.md.
 */
#ifndef COALMINE_ENGINE_UNANSWERED_H
#define COALMINE_ENGINE_UNANSWERED_H

#include "engine/metric_check.h"

/*
 * If the canary's unanswered requests count as errors, lower the success rate in `a` by them, and
 * set a->unanswered. `a` has the value of the last `window_ms`. Of `reader`, this calls only
 * `count` and `count_unanswered`. Returns false if the canary's counts cannot be read, and its
 * value might pass.
 */
bool unanswered_measure(const struct metric_check *c, ms_t window_ms,
                        const struct metric_reader *reader, void *self, struct answer *a);

#endif
