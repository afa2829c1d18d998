/* adapters/metrics/providers/retry.h — when the CLI repeats a request to a metric store. */
#ifndef COALMINE_METRICS_RETRY_H
#define COALMINE_METRICS_RETRY_H

#include "adapters/metrics/providers/provider.h"

/* Does this response tell the client to ask again later? */
bool retry_is_asked_for(const struct http_response *response);
/*
 * Sleep before the next attempt, with exponential backoff. A longer Retry-After in `response`,
 * which may be empty, is obeyed up to a minute. Returns false at once if `retries`, the number of
 * repeats so far, has reached the limit.
 */
bool retry_wait(const struct clock *clock, const struct http_response *response, int retries);

#endif
