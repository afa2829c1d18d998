/*
 * adapters/metrics/queries/statuses.h — what a label and its values say about how a request has ended.
 *
 * `check`, `init`, `audit` and the simulator all ask here, so they agree on what a failure is.
 */
#ifndef COALMINE_METRICS_STATUSES_H
#define COALMINE_METRICS_STATUSES_H

#include "adapters/metrics/queries/query_meaning.h"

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
/*
 * Work out which requests a selector's matchers on `label` let through. `listed` is NULL, or a
 * NULL-terminated list of values that the label is known to have.
 */
struct status_reading status_of_selector(const struct promql_tree *selector, const char *label,
                                         const char *const *listed);
/* Return a proxy's real status label if `label` is a wrong name for it; otherwise NULL. */
const char *status_label_instead(const struct promql_tree *selector, const char *label);
/* Does the matcher select only errors, such as code="404", which a good release may never have? */
bool status_needs_trouble(const struct promql_matcher *m);
/*
 * Does the matcher keep successes but exclude errors other than server failures, as code!="404"
 * does?
 */
bool status_excludes_trouble(const struct promql_matcher *m);
/* May a label of this name tell how a request has ended? */
bool status_may_be_in(const char *label);
/* Does the matcher distinguish the HTTP status 500 from 200? */
bool status_tells_http_failures(const struct promql_matcher *m);
/* Does the selector distinguish a 500 from a 200, and have no matcher on a gRPC status? */
bool status_is_only_http(const struct promql_tree *selector);
/* Is `value` a server failure: an HTTP 5xx, or the name of a corresponding gRPC status? */
bool status_is_failure(const char *value);

/*
 * One way in which a label writes request statuses. `good` (successes) and `refused` (4xx) are
 * matchers without the label's name, such as =~"success|ok".
 */
struct status_form {
    enum { STATUS_HTTP, STATUS_GRPC, STATUS_WORDS } kind;
    const char *word; /* how coalmine.dev/series says it; "" for HTTP's codes, the default */
    const char *good, *refused; /* `refused` is NULL without HTTP's codes */
};
/*
 * Infer from one value how a label of `series` writes statuses. Returns NULL if the label is not a
 * status, or `value` is neither an HTTP code nor a known value for success.
 */
const struct status_form *status_form_of(const char *series, const char *label, const char *value);

#endif
