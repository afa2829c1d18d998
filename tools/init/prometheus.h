/* tools/init/prometheus.h — instant queries whose answers keep their labels. */
#ifndef COALMINE_INIT_PROMETHEUS_H
#define COALMINE_INIT_PROMETHEUS_H

#include "adapters/base/json.h"
#include "adapters/metrics/provider.h"

struct prometheus {
    const struct metric_provider *provider;
    const struct http_client *http;
    const struct clock *clock;
    int64_t at_ms; /* ask as of this time, since 1970; 0 = now */
};

/*
 * The series that a query returns, as an array that lives as long as `arena`. Each has its labels
 * under "metric". NULL with *reterr if the server fails.
 */
const cJSON *prometheus_ask(const struct prometheus *server, struct arena *arena, const char *query,
                            const char **reterr);
/* The names of all metrics, as an array of strings; or NULL with *reterr. */
const cJSON *prometheus_names(const struct prometheus *server, struct arena *arena,
                              const char **reterr);
/* The value of one such series. False if it is NULL, or has no finite value. */
bool prometheus_value(const cJSON *series, double *ret_value);
/* A label of one such series, or NULL. */
const char *prometheus_label(const cJSON *series, const char *name);

#endif
