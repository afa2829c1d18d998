/* sim/hook_delay.h — how long the operator waits for a webhook. MS_NEVER means without end. */
#ifndef COALMINE_SIM_HOOK_DELAY_H
#define COALMINE_SIM_HOOK_DELAY_H

#include "engine/spec.h"

static inline ms_t delay_sum(ms_t a_ms, ms_t b_ms)
{
    return a_ms >= MS_NEVER - b_ms ? MS_NEVER : a_ms + b_ms;
}

/* The timeout of one attempt; 0 if it is invalid, because the call then fails at once. */
ms_t delay_of_attempt(const struct hook_spec *hook);
/* The longest time for all attempts, including the pauses between them. */
ms_t delay_of_hook(const struct hook_spec *hook);

#endif
