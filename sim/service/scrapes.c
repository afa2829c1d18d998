#include "sim/service/scrapes.h"

#include "engine/real.h"

ms_t scrapes_second_sample_ms(ms_t every_ms, int32_t pods)
{
    /* No pod is scraped within the share x of an interval with the chance (1 - x)^pods. */
    const double first = pods > 1 ? 1 - real_exp(real_log(0.5) / pods) : 0.5;

    return every_ms + (ms_t)(first * (double)every_ms);
}
