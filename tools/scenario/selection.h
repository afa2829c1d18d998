/*
 * tools/scenario/selection.h — what each selector of a query selects: the requests of which
 * versions, with which outcome, and whether it counts or times them.
 *
 * This is worked out once. query_source.c makes the series of it at each check.
 */
#ifndef COALMINE_SCENARIO_SELECTION_H
#define COALMINE_SCENARIO_SELECTION_H

#include "tools/scenario/known_series.h"
#include "tools/scenario/meaning.h"

enum series_form {
    SERIES_COUNT,   /* of requests */
    SERIES_SUM,     /* of their time */
    SERIES_BUCKETS, /* NAME_bucket */
    SERIES_NATIVE,  /* a native histogram */
    SERIES_SUMMARY, /* NAME{quantile="0.99"} */
};

struct selection {
    const struct promql_tree *selector;
    const struct known_family *family; /* NULL = its name and labels are assumed */
    enum series_form form;
    bool canary, primary;
    enum query_outcomes outcomes;
    double unit_ms;  /* of a time */
    double quantile; /* of a summary */
    struct selection *next;
};

struct selections {
    struct selection *first;
    /* The labels whose values differ between the versions, and between the outcomes. */
    struct promql_label *version_labels, *status_labels;
    bool reads_time;
    bool guesses_version; /* a matcher such as version="v2" is taken to select the new version */
    const char *mistake;  /* a name that the known series lack, as a sentence; or NULL */
    const char *hint;     /* the nearest name; or NULL */
};

struct selection_context {
    struct arena *arena;
    const struct spec *spec;
    const struct known_series *known; /* or NULL */
    bool is_grpc;                     /* requests fail by their gRPC status */
};

/* Returns NULL, or why the simulator cannot make the series of this query. */
const char *selections_of(const struct selection_context *x, const struct metric_meaning *meaning,
                          struct selections *ret_all);

#endif
