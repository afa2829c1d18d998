/*
 * tools/audit/means.h — a recorded mean latency, turned into the times of single requests.
 *
 * The canary gets only some requests of a slot, so its mean scatters around the recorded one. To
 * play that, the history needs a histogram that has the recorded mean in every slot.
 */
#ifndef COALMINE_AUDIT_MEANS_H
#define COALMINE_AUDIT_MEANS_H

#include "sim/models/history.h"

/*
 * `counts` and `sums` have a value for each slot of `h`; NaN = none. The histogram of `h` tells how
 * the times spread, and a usual spread is taken where it has none. It is replaced with one that has
 * those means. Returns 0 or -ENOMEM.
 */
int means_spread(struct history *h, const float *counts, const float *sums, double unit_ms);

#endif
