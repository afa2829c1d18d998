/* adapters/base/measured.h — a metric's value, as people read it. */
#ifndef COALMINE_BASE_MEASURED_H
#define COALMINE_BASE_MEASURED_H

#include "adapters/base/strbuf.h"

/*
 * Append `value` with two decimals. It gets more if it needs them for three significant digits, or
 * to stay on its side of `bound`. Without a bound, pass 0.
 */
void measured_add(struct strbuf *out, double value, double bound);

/* Check whether a latency is so far below its bound that it may be meant as seconds. */
static inline bool looks_like_seconds(double value, double max_ms)
{
    return value > 0 && value <= max_ms / 50;
}

#endif
