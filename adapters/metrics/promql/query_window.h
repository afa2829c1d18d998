/*
 * adapters/metrics/promql/query_window.h — the lengths of time that queries name themselves, where the
 * source does not repeat them in its answer: `[5m]` of PromQL, `every: 1m` of Flux, `time(1m)` of
 * InfluxQL.
 */
#ifndef COALMINE_METRICS_QUERY_WINDOW_H
#define COALMINE_METRICS_QUERY_WINDOW_H

#include <stdint.h>

/* Parse a duration such as "1h30m" at the start of `text`. Returns 0 if there is none. */
int64_t query_span_ms(const char *text);
/* Parse the duration after the first `word` in the query, ignoring case. Returns ms, or 0. */
int64_t query_span_behind(const char *query, const char *word);
/*
 * Return the longest range `[…]` of a PromQL query in ms, or 0 if it has none. In a query with
 * last_over_time, ranges with an offset are ignored after the first range, because our request
 * counts use them only to find the sample before the window.
 */
int64_t promql_window_ms(const char *query);

#endif
