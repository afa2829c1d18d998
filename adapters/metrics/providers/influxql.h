/*
 * adapters/metrics/providers/influxql.h — InfluxDB 1 speaks InfluxQL: SELECT … FROM …, answered in JSON. What
 * provider_influxdb.c asks in Flux is asked this way when the query says so.
 */
#ifndef COALMINE_METRICS_INFLUXQL_H
#define COALMINE_METRICS_INFLUXQL_H

#include "adapters/metrics/providers/provider_int.h"

bool influxql_is(const char *query);
/* Does the query select one count or sum, and nothing else? */
bool influxql_counts(const char *query);
/*
 * Build the HTTP request for an InfluxQL query. The Secret or the query names the database. Returns
 * 0, or -EINVAL with the reason in *reterr.
 */
int influxql_request(const struct metric_provider *p, const char *query, struct arena *arena,
                     struct http_request *ret_request, const char **reterr);
/*
 * Read an InfluxQL response into `e`, as provider_ops.read does. Returns false for other formats.
 */
bool influxql_read(const struct metric_provider *p, const struct http_response *r,
                   struct evidence *e);

#endif
