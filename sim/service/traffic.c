#include "sim/service/traffic.h"

#define CHECKS_MOST 1e6 /* stands for a wait without any request */

/* sin(2 pi turns): Taylor series within a quarter turn. */
static double sine_of_turns(double turns)
{
    double x, z, sum = 0;
    double fraction = turns - (double)(int64_t)turns;

    if (fraction < 0)
        fraction += 1;
    if (fraction > 0.75)
        fraction -= 1;
    else if (fraction > 0.25)
        fraction = 0.5 - fraction;
    x = fraction * 6.28318530717958647693;
    z = x * x;
    for (int k = 21; k >= 3; k -= 2)
        sum = (sum + (k % 4 == 1 ? 1.0 : -1.0)) * z / (k * (k - 1));
    return x + x * sum;
}

static uint32_t slots_of(const struct arrivals *a)
{
    return a->trace ? a->trace_count : 0;
}

static double scaled_trace(const struct arrivals *a, double recorded)
{
    return a->rps > 0 ? a->rps * recorded : recorded;
}

double arrivals_rate(const struct arrivals *a, ms_t at_ms, ms_t *next)
{
    double rate = a->rps;
    uint32_t i = 0;

    for (; i < a->step_count && a->steps[i].at_ms <= at_ms; i++)
        rate = a->steps[i].per_second;
    if (i < a->step_count && a->steps[i].at_ms < *next)
        *next = a->steps[i].at_ms;
    if (slots_of(a) > 0)
        rate = scaled_trace(a, a->trace[(uint64_t)(at_ms / a->trace_slot_ms) % a->trace_count]);
    if (a->diurnal_amplitude > 0)
        rate *= 1 + a->diurnal_amplitude * sine_of_turns((double)(at_ms + a->diurnal_phase_ms) /
                                                         (double)a->diurnal_period_ms);
    return rate;
}

double arrivals_quietest(const struct arrivals *a)
{
    double rps = a->rps;

    for (uint32_t i = 0; i < slots_of(a); i++)
        if (i == 0 || scaled_trace(a, a->trace[i]) < rps)
            rps = scaled_trace(a, a->trace[i]);
    return rps * (1 - a->diurnal_amplitude);
}

double arrivals_mean(const struct arrivals *a)
{
    double sum = 0;

    for (uint32_t i = 0; i < slots_of(a); i++)
        sum += a->trace[i];
    return slots_of(a) > 0 ? scaled_trace(a, sum / a->trace_count) : a->rps;
}

double arrivals_checks_for(double wanted, double per_check)
{
    if (per_check >= wanted)
        return 1;
    /* On average, the last request comes in the middle of an interval. */
    return per_check > 1 / CHECKS_MOST ? wanted / per_check + 0.5 : CHECKS_MOST;
}
