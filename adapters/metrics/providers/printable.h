/*
 * adapters/metrics/providers/printable.h — a metric server's words, as the CLI may print them. A server may
 * quote the credentials that it refuses, and the text may end up in the log of a pipeline.
 */
#ifndef COALMINE_METRICS_PRINTABLE_H
#define COALMINE_METRICS_PRINTABLE_H

#include "adapters/metrics/providers/provider.h"

/* Return `text` as one line without credentials or control characters. NULL gives NULL. */
const char *metric_printable(const struct metric_provider *p, const char *text,
                             struct arena *arena);
/*
 * Hide the credentials in an error response of Prometheus. A successful response stays unchanged,
 * because a password may be the same word as the value of a label.
 */
void metric_hide_in_refusal(const struct metric_provider *p, struct http_response *response);

#endif
