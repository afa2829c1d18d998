/* adapters/base/measured.h — a metric's value, rounded for people. */
#ifndef COALMINE_BASE_MEASURED_H
#define COALMINE_BASE_MEASURED_H

#include "adapters/base/strbuf.h"

/*
 * Append `value` with two decimals. It gets more if it needs them for three significant digits, or
 * to stay on its side of `bound`. Without a bound, pass 0.
 */
void measured_add(struct strbuf *out, double value, double bound);

#endif
