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

/* One way to write a status. The matchers lack their label. */
struct status_form {
    const char *word; /* how coalmine.dev/series says it; "" for HTTP's codes, the default */
    const char *good, *refused; /* `refused` is NULL without HTTP's codes */
};
/* The form of a label of `series` that has this value; NULL = the label is no status. */
const struct status_form *status_form_of(const char *series, const char *label, const char *value);

#endif
