/* adapters/workload/scaler_query.h — where a KEDA trigger's query names the target's workload. */
#ifndef COALMINE_WORKLOAD_SCALER_QUERY_H
#define COALMINE_WORKLOAD_SCALER_QUERY_H

#include <stdbool.h>

/*
 * Check whether the target's name, which stands at `at` in `query`, must become the primary's. It
 * must not if it is part of another word or of an address, or if it names something that both
 * versions share, such as their namespace or a queue. `ns` is the target's namespace.
 */
bool scaler_query_names_workload(const char *query, const char *at, const char *target,
                                 const char *ns);

#endif
