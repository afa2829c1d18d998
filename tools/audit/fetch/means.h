/*
 * tools/audit/fetch/means.h — a recorded mean latency, turned into the times of single requests.
 *
 * The canary gets only some requests of a slot, so its mean scatters around the recorded one. To
 * play that, the history needs a histogram that has the recorded mean in every slot.
 */
#ifndef COALMINE_AUDIT_MEANS_H
#define COALMINE_AUDIT_MEANS_H

#include "sim/models/history.h"

/*
 * Replace the histogram of `h` with one that has the mean `sums` / `counts` in each slot. Both
 * arrays have a value or NaN for each slot. The old histogram gives the spread of the times, and a
 * usual spread is assumed where it is empty. Returns 0 or -ENOMEM.
 */
int means_spread(struct history *h, const float *counts, const float *sums, double unit_ms);

#endif
