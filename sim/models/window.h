/* sim/models/window.h — how long a release waits for its window, if it may come at any time. */
#ifndef COALMINE_SIM_MODELS_WINDOW_H
#define COALMINE_SIM_MODELS_WINDOW_H

#include "engine/spec.h"

/* The first moment from `at_ms` on at which all of these releases may start; or MS_NEVER. */
ms_t window_common_start(const struct spec *const *specs, uint32_t count, ms_t at_ms);

struct window_wait {
    bool known;   /* there are windows */
    bool never;   /* no window is long enough, or those of a group do not overlap */
    double share; /* of the releases that wait at all */
    ms_t median_ms, p90_ms, longest_ms;
};
/* Over the week in which simulations begin, which has no change of the clock. */
struct window_wait window_wait_of(const struct spec *const *specs, uint32_t count);

#endif
