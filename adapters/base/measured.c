#include "adapters/base/measured.h"

#include <math.h>
#include <stdio.h>

#define DECIMALS_MAX 9 /* further digits are the noise of floating point */

void measured_add(struct strbuf *out, double value, double bound)
{
    const double size = fabs(value), distance = fabs(value - bound);
    double last_digit = 0.01;
    int decimals = 2, len;
    char text[32];

    while (decimals < DECIMALS_MAX && size > 0 && size < 1e9 &&
           (size < 100 * last_digit || (distance > 0 && distance <= last_digit / 2))) {
        last_digit /= 10;
        decimals++;
    }
    if (decimals == 2) {
        strbuf_add_fixed2(out, value);
        return;
    }
    len = snprintf(text, sizeof text, "%.*f", decimals, value);
    for (; decimals > 2 && text[len - 1] == '0'; decimals--)
        len--;
    strbuf_add(out, text, (size_t)len);
}
