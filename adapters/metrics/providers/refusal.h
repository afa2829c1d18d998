/*
 * adapters/metrics/providers/refusal.h — what a provider refuses before it has asked anybody: a setting, or a
 * query of the wrong form. `check`, `explain` and the operator say it in the same words, before a
 * release starts.
 */
#ifndef COALMINE_METRICS_REFUSAL_H
#define COALMINE_METRICS_REFUSAL_H

#include "adapters/metrics/providers/provider.h"

/*
 * Check whether a provider would refuse the type, address or region in `spec`, or the rendered
 * `query`, without sending anything. `query` is NULL if it is not known yet. Returns NULL, or the
 * provider's error.
 */
const char *metric_refusal(const struct metric_provider_spec *spec, const char *query,
                           struct arena *arena);

#define GATHER_NEEDS_INTERVAL "a judge with gather needs [{{ interval }}] in the query"
/* Explain why a judge with `gather` cannot use this query template, or return NULL. */
const char *metric_gather_refusal(const char *type, const char *query);

#endif
