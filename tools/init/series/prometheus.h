/* tools/init/series/prometheus.h — queries whose answers keep their labels. */
#ifndef COALMINE_INIT_PROMETHEUS_H
#define COALMINE_INIT_PROMETHEUS_H

#include "adapters/base/json.h"
#include "adapters/metrics/providers/provider.h"

struct prometheus {
    const struct metric_provider *provider;
    const struct http_client *http;
    const struct clock *clock;
    int64_t at_ms; /* ask as of this time, since 1970; 0 = now */
    bool has_answered;
    int refusal; /* the HTTP status of the last response, if it had no result; else 0 */
    /* The last request was throttled, lost or answered in part, so its query is not to blame. */
    bool is_unavailable;
};

/* Any way to run a query, for the questions that `init`, `audit` and `metric` share. */
struct series_source {
    struct arena *arena;
    /* Returns the series, which live as long as the arena; or NULL after a failure. */
    const cJSON *(*ask)(void *self, const char *query);
    void *self;
};

/* Return a range of `count` moments, `step_ms` apart, that ends now or at server->at_ms. */
struct metric_range prometheus_last(const struct prometheus *server, int count, int64_t step_ms);
/*
 * The series that a query returns, as an array that lives as long as `arena`. Each has its labels
 * under "metric". Without `range` it asks about now. NULL with *reterr if the server fails.
 * A busy server is asked again, and a partial answer is a failure.
 */
const cJSON *prometheus_ask(struct prometheus *server, struct arena *arena, const char *query,
                            const struct metric_range *range, const char **reterr);
/* The names of all metrics, as an array of strings; or NULL with *reterr. */
const cJSON *prometheus_names(struct prometheus *server, struct arena *arena, const char **reterr);
/*
 * Read the first value of a series. False if `series` is NULL, or that value is missing or not
 * finite.
 */
bool prometheus_value(const cJSON *series, double *ret_value);
/*
 * Store the series' value at each moment of the range; -1 where it has none. `series` may be NULL.
 */
void prometheus_values(const cJSON *series, const struct metric_range *range, double *ret_values);
/* Return the value of a series' label, or NULL. */
const char *prometheus_label(const cJSON *series, const char *name);
/* Cut the encoded query out of the URL that an error quotes, so that the cause is easy to find. */
const char *prometheus_without_query(struct arena *arena, const char *error);
/* A text of the server as one short line, fit for a terminal. */
const char *prometheus_printable(struct arena *arena, const char *text);

/*
 * Append a query that cuts the native histogram `sum`, which has no fixed buckets, into series with
 * a label `le`. `bounds_ms` ends with 0, or is NULL for the usual bounds.
 */
void prometheus_add_native_buckets(struct strbuf *out, const char *sum, double unit_ms,
                                   const int *bounds_ms);

#endif
