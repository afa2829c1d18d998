#include "tools/init/series/first_samples.h"

struct first_samples first_samples_of(struct arena *arena, const char *selector, ms_t step_ms)
{
    const long long step_s = step_ms / 1000, lookback_s = FIRST_SAMPLES_LOOKBACK_MS / 1000;

    return (struct first_samples){
        arena_printf(arena, "min_over_time(%s[%llds] offset %llds)", selector, lookback_s, step_s),
        arena_printf(arena, "min_over_time(%s[%llds])", selector, lookback_s + step_s)};
}

const char *first_samples_sum(struct arena *arena, struct first_samples first)
{
    return arena_printf(arena, "(sum(%s) - (sum(%s) or vector(0)))", first.at_end, first.at_start);
}

const char *first_samples_if_plausible(struct arena *arena, const char *sum, const char *selector,
                                       const char *window)
{
    return arena_printf(
        arena, "(%s <= 2 * (count(last_over_time(%s[%s])) + (sum(increase(%s[%s])) or vector(0))))",
        sum, selector, window, selector, window);
}
