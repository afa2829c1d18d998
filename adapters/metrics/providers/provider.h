/*
 * adapters/metrics/providers/provider.h — metric servers: what is asked of them, and what their answers mean.
 *
 * A provider is built from a MetricTemplate's spec and its Secret, once per query, in an arena.
 * Request builders and answer readers are pure; metric_provider_query and _online run them over an
 * HTTP client. Requests, values and error texts are Flagger 1.44's, except where a text would be
 * broken or a crash (docs: deviations). Nothing here logs, and no error text holds a secret: only
 * what the server said. Run queries over a client with HTTP_REACH_NO_LINK_LOCAL: addresses come out
 * of manifests.
 */
#ifndef COALMINE_METRICS_PROVIDER_H
#define COALMINE_METRICS_PROVIDER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/arena.h"
#include "adapters/base/clock.h"
#include "adapters/http/http.h"
#include "adapters/metrics/metric.h"
#include "adapters/metrics/providers/settling.h"
#include "adapters/metrics/providers/tokens.h"
#include "engine/deviation.h"

#define METRIC_TIMEOUT_MS 15000 /* with more, a hung store delays other metrics' rollbacks */
#define METRIC_BODY_MAX (4u * 1024u * 1024u)

struct kube_client;

struct metric_secret {
    const char *key, *value;
};

/* spec.provider of a MetricTemplate, and what goes with it. Borrowed while the provider lives. */
struct metric_provider_spec {
    const char *type;                  /* "prometheus", ... */
    const char *address;               /* NULL reads as "" */
    const char *region;                /* cloudwatch */
    const struct http_header *headers; /* prometheus only */
    size_t header_count;
    bool insecure_skip_verify;
    bool refuses_redirects; /* its headers are for this address alone */
    bool has_secret;        /* spec.secretRef is set */
    const struct metric_secret *secret;
    size_t secret_count;
    const char *interval;     /* of the metric, as written */
    char *const *environment; /* of the process, for credentials of clouds; NULL = an empty one */
    int64_t at_ms;    /* ask as of this time, since 1970; 0 = now (see metric_provider_has_past) */
    int64_t since_ms; /* the canary has had no traffic before this time; 0 = unknown */
    const char *only_namespace; /* the only one that may be read through `kube`; NULL = any */
    const char *refusal;        /* with only_namespace: why no other may be read */
    bool *was_refused;          /* set to true if a query names another; may be NULL */
    bool guards_identity; /* Amazon's credentials of the environment are sent to Amazon only */
    struct token_store *tokens; /* where tokens of clouds are kept; NULL = nowhere */
    /* Each is true where Flagger's reading is wanted: metric_reading sets them. */
    bool as_flagger;     /* no value is 0 where it is for Flagger (deviation no-value-is-none) */
    bool any_window;     /* older and unfinished windows count (newest-window) */
    bool any_part;       /* parts of an answer and one of several series count (whole-answers) */
    bool keeps_comments; /* a comment hides the rest of a PromQL query (refuse-bad-query) */
    bool any_type;       /* an unknown type is taken as prometheus (refuse-bad-query) */
    /* for providers that are Kubernetes APIs (keptn, externalmetrics): the operator's way to its
     * own; NULL = it has none */
    struct kube_client *kube;
    const struct http_tls *kube_tls;
};

struct metric_provider;

/* Read answers as these deviations say. */
void metric_reading(struct metric_provider_spec *spec, const struct deviations *set);
/* Tell the provider what its next queries are for. Only sources that settle use that. */
void metric_provider_settle(struct metric_provider *p, struct settling settling);
/* Is this key of the provider's Secret an account or a user name, which texts may show? */
bool metric_secret_is_public(const char *type, const char *key);
/* NULL with *reterr when the spec or the secret is wrong: "datadog credentials does not contain
 * ...". */
struct metric_provider *metric_provider_new(struct arena *arena,
                                            const struct metric_provider_spec *spec,
                                            const char **reterr);
/*
 * The request for a query, everything in `arena`. `now_ms` is wall time. Returns 0, or -EINVAL with
 * *reterr. -ENOTSUP for a provider that needs more than one request: run it with
 * metric_provider_query.
 */
int metric_provider_request(const struct metric_provider *p, const char *query, int64_t now_ms,
                            struct arena *arena, struct http_request *ret_request,
                            const char **reterr);
/* What the answer to a question of `now_ms` means. Never fails: the outcome tells. */
void metric_provider_answer(const struct metric_provider *p, const struct http_response *response,
                            int64_t now_ms, struct arena *arena, struct metric_answer *ret_answer);
/* The request that shows whether the server is there and lets us in, and what its answer means. */
int metric_provider_online_request(const struct metric_provider *p, int64_t now_ms,
                                   struct arena *arena, struct http_request *ret_request,
                                   const char **reterr);
/* NULL = online, else why not. */
const char *metric_provider_online_answer(const struct metric_provider *p,
                                          const struct http_response *response,
                                          struct arena *arena);

/* Does spec.at_ms count? With the others the query itself says which time it is about. */
bool metric_provider_has_past(const struct metric_provider *p);
/* Ask and wait. */
void metric_provider_query(const struct metric_provider *p, const struct http_client *http,
                           const struct clock *clock, const char *query, struct arena *arena,
                           struct metric_answer *ret_answer);
/* Values at equal distances, for judges that compare samples. Prometheus alone answers these. */
struct metric_range {
    int64_t start_ms, end_ms, step_ms; /* wall time; both ends are asked for */
};
struct metric_values {
    const double *values; /* in the arena, in the order of time; NaN is left out */
    uint32_t count;
    const char *error; /* NULL, or why there are none */
};
#define METRIC_VALUES_MAX 11000 /* what Prometheus answers at most */
bool metric_provider_has_ranges(const struct metric_provider *p);
void metric_provider_range_answer(const struct metric_provider *p,
                                  const struct http_response *response, struct arena *arena,
                                  struct metric_values *ret_values);
void metric_provider_range(const struct metric_provider *p, const struct http_client *http,
                           const struct clock *clock, const char *query,
                           const struct metric_range *range, struct arena *arena,
                           struct metric_values *ret_values);
/*
 * The same request for ranges too long for that, with the answer as it came. Returns NULL, or why
 * there is none; release the response in any case.
 */
const char *metric_provider_range_response(const struct metric_provider *p,
                                           const struct http_client *http,
                                           const struct clock *clock, const char *query,
                                           const struct metric_range *range, int64_t timeout_ms,
                                           struct arena *arena, struct http_response *ret_response);
/* The names of all metrics of a server that has ranges, in the same way. */
const char *metric_provider_names_response(const struct metric_provider *p,
                                           const struct http_client *http,
                                           const struct clock *clock, int64_t timeout_ms,
                                           struct arena *arena, struct http_response *ret_response);
/* NULL = online, else why not. */
const char *metric_provider_online(const struct metric_provider *p, const struct http_client *http,
                                   const struct clock *clock, struct arena *arena);

#endif
