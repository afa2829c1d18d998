/* adapters/metrics/queries/query_tags.h — what a Datadog query selects, groups by and fills in. */
#ifndef COALMINE_METRICS_QUERY_TAGS_H
#define COALMINE_METRICS_QUERY_TAGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Does this rendered Datadog query count the pods of TARGET-primary together with those of TARGET?
 * Returns false when in doubt, and for other query languages.
 */
bool query_tags_select_both(const char *query, const char *target);
/* Does every series of this rendered Datadog query select TARGET-primary alone? */
bool query_tags_select_primary(const char *query, const char *target);
/* Does this Datadog query have "by {…}"? */
bool query_tags_have_groups(const char *query);

/* In the queries of the next two functions, this character stands for text that is unknown. */
#define QUERY_TAGS_UNKNOWN '?'
/* Find the name of a series that counts errors outside default_zero, or return NULL. */
const char *query_tags_unfilled_errors(const char *query);
/* Find a tag of "by {…}" that the query does not fix, and its length. NULL = none, or in doubt. */
const char *query_tags_splitting_group(const char *query, size_t *ret_len);

/*
 * Does default_zero enclose every series of this Datadog query? Then the query has a value even
 * where no data have arrived. A ratio with an unfilled divisor has none.
 */
bool query_tags_fill_gaps(const char *query);

#define ROLLUP_MAX_MS ((int64_t)31 * 24 * 3600 * 1000)
/* The longest bucket that a rollup of the query asks for, or 0. */
int64_t query_tags_rollup_ms(const char *query);

#endif
