/* tools/scenario/probe_names.h — how the values of a label name probes and scrapes. */
#ifndef COALMINE_SCENARIO_PROBE_NAMES_H
#define COALMINE_SCENARIO_PROBE_NAMES_H

#include <stdbool.h>

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* Check whether a metric label's value names this URL path, as "ready_z" names /ready-z. */
bool names_path(const char *value, const char *path);
/*
 * Check whether a label value names a common health or metrics endpoint, such as /healthz. The
 * manifests are not enough, because they do not show the probes of load balancers.
 */
bool is_usual_probe(const char *value);

#endif
