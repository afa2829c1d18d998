/*
 * tools/client/metric_ask.h — one metric of a Canary, asked by hand as the operator asks it in a
 * check.
 */
#ifndef COALMINE_CLIENT_METRIC_ASK_H
#define COALMINE_CLIENT_METRIC_ASK_H

#include "adapters/base/clock.h"
#include "tools/files/manifests.h"
#include "adapters/kube/client.h"
#include "adapters/metrics/providers/server_login.h"

/* The settings and clients that all metric queries of a command share. The inputs are borrowed. */
struct asking {
    const struct args *args;
    struct arena *arena;
    const struct manifests *files; /* where templates and their Secrets are found */
    const struct spec *spec;       /* of the Canary */
    const char *hash;              /* of the version to ask about in place; NULL = all versions */
    const char *metrics_server;    /* for metrics without a template */
    bool one_server;               /* ... and for templates, too */
    bool anonymous;                /* ... which gets no header or Secret of a template */
    struct server_login login;     /* of `metrics_server` */
    struct http_client *http;
    const struct clock *clock;
    struct token_store *tokens;
    int64_t at_ms;              /* 0 = now */
    bool counts_requests;       /* also ask for the count of a query of the user's */
    /* The kubeconfig, loaded when a provider first needs it. asking_release() frees it. */
    struct kube_config *config;
    struct kube_client *kube;
};
void asking_release(struct asking *a);
/*
 * Return the address that an option gives, or `otherwise`. Returns NULL after a usage error if the
 * address is not a usable URL.
 */
const char *asking_address(const struct args *args, const char *option, const char *otherwise,
                           struct arena *arena);

/* The result of querying a metric. ASKED_NOBODY means that the files lack what the query needs. */
enum asked_verdict { ASKED_PASSES, ASKED_FAILS, ASKED_NO_VALUE, ASKED_FAILED, ASKED_NOBODY };
/* Return the verdict's name: "pass", "fail", "none" or "error". */
const char *asked_verdict_name(enum asked_verdict v);

struct asked {
    const struct metric_spec *metric;
    const char *source;  /* "prometheus", ...: the type of the provider */
    const char *address; /* without a password; "" = its default */
    const char *query;   /* as rendered; NULL = it could not be */
    int64_t at_ms;
    struct threshold_range bounds;
    enum asked_verdict verdict;
    double value;
    uint32_t unanswered;    /* the value counts so many unanswered requests as errors */
    int64_t from_ms, to_ms; /* the window that the value covers */
    uint32_t points;        /* how many values the source gave */
    const char *text;       /* why there is no value */
    bool has_refused_counts; /* the store does not subtract counters, so `query` has rate() */
    bool has_requests;       /* the query is the user's, and has a count */
    uint64_t requests;
    uint64_t few_requests;   /* of a failing value, if a check would forgive one bad one; else 0 */
};

/*
 * Query the metric, and compare its value with its bounds. The kubeconfig is loaded only if the
 * metric's provider needs the cluster.
 */
void metric_ask(struct asking *a, const struct metric_spec *m, struct asked *ret);
/*
 * Create a client in a->arena for a->metrics_server, the Prometheus for metrics without a template.
 * On failure, returns NULL with the reason in `*reterr`.
 */
struct metric_provider *asking_server(const struct asking *a, const char **reterr);
/*
 * Create a client in a->arena for the source of metric `m`, with that source's credentials. On
 * failure, returns NULL with the reason in `*reterr`.
 */
struct metric_provider *metric_source_of(struct asking *a, const struct metric_spec *m,
                                         const char **reterr);
/* The MetricTemplate that a metric names, among the files; NULL = it is not there. */
const struct document *metric_template_of(const struct manifests *files,
                                          const struct metric_spec *m);

#endif
