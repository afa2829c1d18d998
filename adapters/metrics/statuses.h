/*
 * adapters/metrics/statuses.h — what a label and its values say about how a request has ended.
 *
 * `check`, `init`, `audit` and the simulator all ask here, so they agree on what a failure is.
 */
#ifndef COALMINE_METRICS_STATUSES_H
#define COALMINE_METRICS_STATUSES_H

#include "adapters/metrics/query_meaning.h"

/* QUERY_ALL_REQUESTS unless the matcher tells successes from failures. */
enum query_outcomes status_outcomes(const struct promql_matcher *m);
/* Does it leave only series that a good release may never have, as code="404" does too? */
bool status_needs_trouble(const struct promql_matcher *m);
/* Does it keep the successes and leave out such trouble, as code!="404" does? */
bool status_excludes_trouble(const struct promql_matcher *m);
/* May a label of this name tell how a request has ended? */
bool status_may_be_in(const char *label);
/* Is this an HTTP status or the name of a gRPC status, and a failure of the server? */
bool status_is_failure(const char *value);
/*
 * If a label of `series` has this value, what follows the label in a matcher for the requests that
 * succeed? NULL = the label is no status. Codes get `!~`, and words `=~`.
 */
const char *status_good_values(const char *series, const char *label, const char *value);

#endif
