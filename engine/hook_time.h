/* engine/hook_time.h — webhook timeouts and retry delays, shared by the operator and the prover. */
#ifndef COALMINE_ENGINE_HOOK_TIME_H
#define COALMINE_ENGINE_HOOK_TIME_H

#include "engine/units.h"

#define HOOK_TIMEOUT_DEFAULT "10s" /* of each attempt */
#define HOOK_PAUSE_MAX_MS 30000

/* The pause after a failed attempt, counted from 0: 1 s, 2 s, 4 s, up to HOOK_PAUSE_MAX_MS. */
static inline ms_t hook_backoff_ms(unsigned attempt)
{
    return attempt < 5 ? (ms_t)1000 << attempt : HOOK_PAUSE_MAX_MS;
}

#endif
