/*
 * adapters/metrics/statuses.h — what a label and its values say about how a request has ended.
 *
 * `check`, `init`, `audit` and the simulator all ask here, so they agree on what a failure is.
 */
#ifndef COALMINE_METRICS_STATUSES_H
#define COALMINE_METRICS_STATUSES_H

#include "adapters/metrics/query_meaning.h"

/* What a selector's matchers on one label let through. */
struct status_reading {
    bool is_known;                /* the label is a status, and its values are understood */
    enum query_outcomes outcomes; /* of the values that the series have; a failure is a 500 */
    /* QUERY_ALL_REQUESTS unless they tell successes from failures in any known way. */
    enum query_outcomes meant;
    bool is_partial;     /* they single out other failures than a 500 */
    bool takes_refusals; /* a 404 passes */
    bool lists_class;    /* `listed` has 5xx, which proxies export from the start */
};
/* `listed` are values that the label is known to have, up to a NULL; or NULL. */
struct status_reading status_of_selector(const struct promql_tree *selector, const char *label,
                                         const char *const *listed);
/* The label with the status, if `label` is meant as that and the series of a proxy lacks it. */
const char *status_label_instead(const struct promql_tree *selector, const char *label);
/* Does it leave only series that a good release may never have, as code="404" does too? */
bool status_needs_trouble(const struct promql_matcher *m);
/* Does it keep the successes and leave out such trouble, as code!="404" does? */
bool status_excludes_trouble(const struct promql_matcher *m);
/* May a label of this name tell how a request has ended? */
bool status_may_be_in(const char *label);
/* Does it tell a 500 from a 200? */
bool status_tells_http_failures(const struct promql_matcher *m);
/* Does the selector have such a matcher, and none on a gRPC status? */
bool status_is_only_http(const struct promql_tree *selector);
/* Is this an HTTP status or the name of a gRPC status, and a failure of the server? */
bool status_is_failure(const char *value);

/* One way to write a status. The matchers lack their label. */
struct status_form {
    enum { STATUS_HTTP, STATUS_GRPC, STATUS_WORDS } kind;
    const char *word; /* how coalmine.dev/series says it; "" for HTTP's codes, the default */
    const char *good, *refused; /* `refused` is NULL without HTTP's codes */
};
/* The form of a label of `series` that has this value; NULL = the label is no status. */
const struct status_form *status_form_of(const char *series, const char *label, const char *value);

#endif
