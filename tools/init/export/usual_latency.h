/* tools/init/export/usual_latency.h — write the field `latency` of a MetricSeries. */
#ifndef COALMINE_INIT_USUAL_LATENCY_H
#define COALMINE_INIT_USUAL_LATENCY_H

#include "tools/init/export/measured_week.h"

/*
 * Append the latency of the last day with requests, without its fastest and its slowest quarter.
 * The slots of `is_rare` are skipped. Appends nothing if no latency was measured.
 */
void usual_latency_write(const struct measured_week *w, const bool *is_rare, struct strbuf *out);

#endif
