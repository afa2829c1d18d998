/* sim/models/window.h — how long a deploy at a random time waits for its release window. */
#ifndef COALMINE_SIM_MODELS_WINDOW_H
#define COALMINE_SIM_MODELS_WINDOW_H

#include "engine/spec.h"

/* The first moment from `at_ms` on at which all of these releases may start; or MS_NEVER. */
ms_t window_common_start(const struct spec *const *specs, uint32_t count, ms_t at_ms);

struct window_wait {
    bool known;   /* at least one Canary has release windows */
    bool never;   /* no window is long enough, or those of a group do not overlap */
    double share; /* the share of releases that have to wait */
    ms_t median_ms, p90_ms, longest_ms;
};
/* Compute the waits over the week in which simulations begin. It has no daylight saving change. */
struct window_wait window_wait_of(const struct spec *const *specs, uint32_t count);

#endif
