#include "sim/hook_delay.h"

#include <string.h>

#include "engine/hook_time.h"
#include "engine/num.h"

ms_t delay_of_attempt(const struct hook_spec *hook)
{
    const char *text =
        hook->timeout && strlen(hook->timeout) > 1 ? hook->timeout : HOOK_TIMEOUT_DEFAULT;
    int64_t ns;

    if (duration_parse(text, strlen(text), &ns, NULL, NULL) != DURATION_OK)
        return 0; /* the call fails at once */
    return ns <= 0 ? MS_NEVER : (ns - 1) / NS_PER_MS + 1;
}

ms_t delay_of_hook(const struct hook_spec *hook)
{
    ms_t attempt_ms = delay_of_attempt(hook), sum_ms = attempt_ms, retry_ms;
    int64_t left = attempt_ms > 0 ? hook->retries : 0;

    for (unsigned i = 0; left > 0 && hook_backoff_ms(i) < HOOK_PAUSE_MAX_MS; i++, left--)
        sum_ms = delay_sum(sum_ms, delay_sum(hook_backoff_ms(i), attempt_ms));
    if (left <= 0)
        return sum_ms;
    retry_ms = delay_sum(HOOK_PAUSE_MAX_MS, attempt_ms);
    return retry_ms >= MS_NEVER / left ? MS_NEVER : delay_sum(sum_ms, left * retry_ms);
}
