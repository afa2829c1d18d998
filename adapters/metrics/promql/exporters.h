/*
 * adapters/metrics/promql/exporters.h — the series in which meshes, gateways and libraries count requests:
 * their names, their labels, and the statuses that mean a failure.
 *
 * The names are macros, so that the built-in queries and those of `init` can be constant texts.
 * `check`, `convert` and the simulator ask the table. statuses.h reads a status in any other query.
 */
#ifndef COALMINE_METRICS_EXPORTERS_H
#define COALMINE_METRICS_EXPORTERS_H

#include <stdbool.h>

#define HTTP_NO_FAILURES "[1-4]..|0" /* 0: the client has left before the answer */
#define HTTP_REFUSALS "4.."
#define HTTP_FAILURES "5.."
#define HTTP_FAILURES_OF_FLAGGER "5.*" /* the same statuses */
/*
 * A gRPC call that fails has the HTTP status 200. Istio tells its own status beside that, Traefik
 * in its place. Failures are the codes that correspond to a 5xx.
 */
#define GRPC_CLEAR_FAILURES "4|12|13|14|15"
#define GRPC_FAILURE_NUMBERS "2|" GRPC_CLEAR_FAILURES
#define GRPC_FAILURE_NAMES                                                                         \
    "Unknown|DeadlineExceeded|Unimplemented|Internal|Unavailable|DataLoss|"                        \
    "UNKNOWN|DEADLINE_EXCEEDED|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|DATA_LOSS"
/* All other codes, in any spelling. A value that is no gRPC code is not among them. */
#define GRPC_NO_FAILURES                                                                           \
    "(?i)0|1|3|5|6|7|8|9|10|11|16|ok|cancell?ed|invalid_?argument|not_?found|already_?exists|"     \
    "permission_?denied|resource_?exhausted|failed_?precondition|aborted|out_?of_?range|"          \
    "unauthenticated"
#define REFUSED(label) label "=~\"" HTTP_REFUSALS "\""
#define EXCEPT(label, pattern) label "!~\"" pattern "\""
/* For an application's own series. A request without a status passes neither. */
#define HTTP_GOOD(label) label "=~\"" HTTP_NO_FAILURES "\""
#define GRPC_GOOD(label) label "=~\"" GRPC_NO_FAILURES "\""

/*
 * _DURATION is named without _bucket, _sum or _count. _GOOD is the matcher for requests that
 * succeed, in the built-in queries, whose text must stay. _SERVED is that of coalmine.dev/series.
 * _ANSWERED also leaves out the requests whose client has given up (engine/unanswered.h).
 */
#define APISIX_REQUESTS "apisix_http_status"
#define APISIX_DURATION "apisix_http_latency"
#define APISIX_GOOD EXCEPT("code", HTTP_FAILURES)

#define ENVOY_REQUESTS "envoy_cluster_upstream_rq"
#define ENVOY_DURATION "envoy_cluster_upstream_rq_time"
#define ENVOY_CLUSTER "envoy_cluster_name"
#define ENVOY_STATUS "envoy_response_code"
#define ENVOY_GOOD EXCEPT(ENVOY_STATUS, HTTP_FAILURES_OF_FLAGGER)
#define ENVOY_SERVED EXCEPT(ENVOY_STATUS, HTTP_FAILURES)

/* What Prometheus' client libraries suggest to an application. */
#define LIBRARY_REQUESTS LIBRARY_DURATION "_count"
#define LIBRARY_DURATION "http_request_duration_seconds"
#define LIBRARY_NAMESPACE "kubernetes_namespace"
#define LIBRARY_POD "kubernetes_pod_name"
#define LIBRARY_GOOD EXCEPT("status", HTTP_FAILURES_OF_FLAGGER)

#define ISTIO_REQUESTS "istio_requests_total"
#define ISTIO_DURATION "istio_request_duration_milliseconds"
#define ISTIO_NAMESPACE "destination_workload_namespace"
#define ISTIO_WORKLOAD "destination_workload"
#define ISTIO_STATUS "response_code"
#define ISTIO_GOOD EXCEPT(ISTIO_STATUS, HTTP_FAILURES_OF_FLAGGER)
#define ISTIO_GRPC_GOOD EXCEPT("grpc_response_status", GRPC_FAILURE_NUMBERS)
#define ISTIO_SERVED EXCEPT(ISTIO_STATUS, HTTP_FAILURES) ", " ISTIO_GRPC_GOOD
#define ISTIO_ANSWERED EXCEPT(ISTIO_STATUS, HTTP_FAILURES "|0") ", " ISTIO_GRPC_GOOD

#define LINKERD_REQUESTS "response_total"
#define LINKERD_DURATION "response_latency_ms"
#define LINKERD_GOOD "classification!=\"failure\""
#define LINKERD_SERVED "classification=\"success\""

#define NGINX_SERIES "nginx_ingress_controller_"
#define NGINX_REQUESTS "nginx_ingress_controller_requests"
#define NGINX_DURATION "nginx_ingress_controller_response_duration_seconds"
#define NGINX_GOOD EXCEPT("status", HTTP_FAILURES_OF_FLAGGER)
#define NGINX_SERVED EXCEPT("status", HTTP_FAILURES)
#define NGINX_ANSWERED EXCEPT("status", HTTP_FAILURES "|499")

#define OSM_REQUESTS "osm_request_total"
#define OSM_DURATION "osm_request_duration_ms"
#define OSM_GOOD EXCEPT("response_code", HTTP_FAILURES_OF_FLAGGER)

#define SKIPPER_REQUESTS "skipper_response_duration_seconds_bucket"
#define SKIPPER_DURATION "skipper_serve_route_duration_seconds"
#define SKIPPER_ANSWERS SKIPPER_DURATION "_count"
#define SKIPPER_ANSWERED EXCEPT("code", "499|") /* 499: the client has given up */
#define SKIPPER_GOOD EXCEPT("code", HTTP_FAILURES)

#define TRAEFIK_REQUESTS TRAEFIK_DURATION "_count"
#define TRAEFIK_DURATION "traefik_service_request_duration_seconds"
#define TRAEFIK_GOOD EXCEPT("code", HTTP_FAILURES)
/*
 * Traefik looks for a gRPC status in the headers alone. A good call has it in the trailers, and is
 * counted as 2, UNKNOWN.
 */
#define TRAEFIK_SERVED EXCEPT("code", HTTP_FAILURES "|" GRPC_CLEAR_FAILURES)
#define TRAEFIK_GRPC_TEXT                                                                          \
    "Traefik counts a gRPC call as a success if it ends in an exception, fails after its "         \
    "headers, or reaches no pod"
#define TRAEFIK_GRPC_HINT                                                                          \
    "name a counter of the application in coalmine.dev/series, and add codes=grpc"

struct exporter {
    const char *family; /* of the built-in queries that read it (builtin.h) */
    const char *requests, *duration;
    const char *status;   /* the label with the HTTP status; NULL = the application chooses it */
    double unit_ms;       /* of the duration */
    bool misses_grpc;     /* failed gRPC calls, or many of them, look like successes */
    const char *words[4]; /* in its series, also as Datadog and others name them; ends with NULL */
    /* The status of a request without an answer, if the built-in query counts it as good. */
    const char *no_answer;
};

/* Find an exporter by the name of its built-in queries, such as "istio", or return NULL. */
const struct exporter *exporter_of_family(const char *family);
/*
 * Find the first exporter that has the series `name`, or return NULL. The name of a duration series
 * may end in _bucket, _sum or _count.
 */
const struct exporter *exporter_of_series(const char *name);
/* Check whether a mesh, a gateway or Kubernetes exports the series `name`, and no application. */
bool exporter_is_infrastructure(const char *name);

/* What the value of a label names, in the series of any exporter or scraper. */
enum label_subject {
    LABEL_OTHER,
    LABEL_POD,
    LABEL_WORKLOAD,
    LABEL_APP, /* a label of pods, which has the name of their workload; Services have it too */
    LABEL_SERVICE,
    LABEL_JOB,      /* often a Service */
    LABEL_SHARED,   /* something that both versions have in common, such as their namespace */
    LABEL_INSTANCE, /* a pod, but not by the name of its workload */
    LABEL_ROUTE,    /* a kind of request */
    LABEL_CALLER,
};
enum label_subject exporter_label_subject(const char *label);

#endif
