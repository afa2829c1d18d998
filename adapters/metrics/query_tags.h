/* adapters/metrics/query_tags.h — which versions the tags of a Datadog query select. */
#ifndef COALMINE_METRICS_QUERY_TAGS_H
#define COALMINE_METRICS_QUERY_TAGS_H

#include <stdbool.h>

/*
 * Does this rendered Datadog query count the pods of TARGET-primary together with those of TARGET?
 * Returns false when in doubt, and for other query languages.
 */
bool query_tags_select_both(const char *query, const char *target);

#endif
