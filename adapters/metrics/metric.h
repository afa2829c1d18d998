/*
 * adapters/metrics/metric.h — what every metric source shares: what a query may speak of, and what
 * comes of it. Source: docs of the MetricTemplate resource; Flagger 1.44 pkg/metrics.
 */
#ifndef COALMINE_METRICS_METRIC_H
#define COALMINE_METRICS_METRIC_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/arena.h"

struct metric_variable {
    const char *key, *value;
};

/* How the pods of a side are named, which {{ pods }} follows from. */
struct metric_pods {
    enum {
        PODS_OF_DEPLOYMENT, /* TARGET-HASH-xxxxx, with any hash */
        PODS_OF_DAEMONSET,  /* TARGET-xxxxx */
        PODS_OF_HASH,       /* a release in place: only the hash tells the sides apart */
        PODS_OF_NOBODY,     /* the target is a Service */
        PODS_OF_LONG_NAME,  /* Kubernetes cuts the names of both sides' pods to the same prefix */
    } naming;
    const char *hash; /* NULL = unknown, and a query that needs it cannot be rendered */
};

/* The words of a query template. All text is borrowed; NULL reads as "". */
struct metric_model {
    const char *name;       /* the canary */
    const char *name_space; /* the canary's, not the template's */
    const char *target;     /* spec.targetRef.name */
    const char *service;    /* spec.service.name, else the target */
    const char *ingress;    /* spec.ingressRef.name, else the target */
    const char *route;      /* spec.routeRef.name, else the target; Knative: the latest revision */
    const char *interval;   /* the metric's interval, as written */
    const struct metric_variable *variables; /* templateVariables, in any order */
    size_t variable_count;
    struct metric_pods pods;
    bool subtracts; /* a built-in query subtracts counters, in place of rate() */
};

enum answer_outcome {
    ANSWER_VALUE,
    ANSWER_NONE,     /* the query ran, and no data came: "no values found" */
    ANSWER_MULTIPLE, /* a range, or several series, where one value was wanted */
    ANSWER_ERROR,    /* everything else, and all that is no evidence (evidence.h) */
};

/* What a query gave. `text` says why there is no value; "" with a value. */
struct metric_answer {
    enum answer_outcome outcome;
    double value;
    const char *text;       /* in the arena of the call */
    int64_t from_ms, to_ms; /* the window that the value covers, [from, to) in wall time */
    uint32_t points;        /* how many values the source gave to choose from */
    bool says_no;           /* the value stands for the source's own verdict: see metric_keep_no */
    bool is_pending;        /* ANSWER_ERROR: the data of the window are on their way (settling.h) */
    bool is_early;          /* the value is too high, and must pass no check (settling.h) */
    bool is_refused;        /* ANSWER_ERROR: Prometheus cannot run this query (400 or 422) */
    bool is_late;           /* ANSWER_NONE: there is an older value, and `text` gives its age */
};

/*
 * Read an answer as a number of requests, or return false if it is an error. No value means 0. The
 * number is rounded, because Prometheus extrapolates increases.
 */
static inline bool metric_answer_count(const struct metric_answer *a, uint64_t *ret_count)
{
    const bool has_some = a->outcome == ANSWER_VALUE && a->value >= 0.5 && a->value < 1e18;

    *ret_count = has_some ? (uint64_t)(a->value + 0.5) : 0;
    return a->outcome == ANSWER_VALUE || a->outcome == ANSWER_NONE;
}

/* For an arena that lives while one query is read. Its trees are far larger than its text. */
#define QUERY_SCRATCH_BYTES (32U << 20)

#endif
