/*
 * tools/init/policy/baseline.h — the bounds that a refit would choose without daily slow periods.
 *
 * Such a period widens the latency bounds, and can make a weekday twice as slow as a Sunday. That
 * looks like an outage, but is none.
 */
#ifndef COALMINE_INIT_BASELINE_H
#define COALMINE_INIT_BASELINE_H

#include "tools/init/app.h"

/* Copy `app` into its arena, and choose the copy's analysis from single time slots alone. */
const struct app *baseline_choose(const struct app *app);

#endif
