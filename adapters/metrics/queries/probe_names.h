/* adapters/metrics/queries/probe_names.h — how the values of a label name probes and scrapes. */
#ifndef COALMINE_METRICS_PROBE_NAMES_H
#define COALMINE_METRICS_PROBE_NAMES_H

#include <stdbool.h>

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* Check whether a metric label's value names this URL path, as "ready_z" names /ready-z. */
bool names_path(const char *value, const char *path);
/*
 * Check whether a label value names a common health or metrics endpoint, such as /healthz. The
 * manifests are not enough, because they do not show the probes of load balancers.
 */
bool is_usual_probe(const char *value);
/*
 * Check whether only probes and scrapes ask for `path`, because it is one of the workload's
 * `probes` or a common endpoint. That is never true of "/". `probes` is NULL, or ends with NULL.
 */
bool is_probe_path(const char *path, const char *const *probes);

#endif
