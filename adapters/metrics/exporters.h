/*
 * adapters/metrics/exporters.h — the series in which meshes, gateways and libraries count requests:
 * their names, the label for the status, and its values for a failure.
 *
 * The names are macros, so that the built-in queries and those of `init` can be constant texts.
 * `check` and the simulator ask the table.
 */
#ifndef COALMINE_METRICS_EXPORTERS_H
#define COALMINE_METRICS_EXPORTERS_H

#include <stdbool.h>

/* A duration is named without _bucket, _sum or _count. */
#define APISIX_REQUESTS "apisix_http_status"
#define APISIX_DURATION "apisix_http_latency"
#define APISIX_STATUS "code"

#define ENVOY_REQUESTS "envoy_cluster_upstream_rq"
#define ENVOY_DURATION "envoy_cluster_upstream_rq_time"
#define ENVOY_STATUS "envoy_response_code"

/* What Prometheus' client libraries suggest to an application. */
#define LIBRARY_REQUESTS LIBRARY_DURATION "_count"
#define LIBRARY_DURATION "http_request_duration_seconds"
#define LIBRARY_STATUS "status"

#define ISTIO_REQUESTS "istio_requests_total"
#define ISTIO_DURATION "istio_request_duration_milliseconds"
#define ISTIO_STATUS "response_code"
#define ISTIO_GRPC_STATUS "grpc_response_status"

#define LINKERD_REQUESTS "response_total"
#define LINKERD_DURATION "response_latency_ms"
#define LINKERD_STATUS "classification"

#define NGINX_REQUESTS "nginx_ingress_controller_requests"
#define NGINX_DURATION "nginx_ingress_controller_response_duration_seconds"
#define NGINX_STATUS "status"

#define OSM_REQUESTS "osm_request_total"
#define OSM_DURATION "osm_request_duration_ms"
#define OSM_STATUS "response_code"

#define SKIPPER_REQUESTS "skipper_response_duration_seconds_bucket"
#define SKIPPER_DURATION "skipper_serve_route_duration_seconds"
#define SKIPPER_STATUS "code"

#define TRAEFIK_REQUESTS TRAEFIK_DURATION "_count"
#define TRAEFIK_DURATION "traefik_service_request_duration_seconds"
#define TRAEFIK_STATUS "code"

/*
 * A gRPC call that fails has the HTTP status 200. Istio tells its own status beside that, Traefik
 * in its place. Failures are the codes that correspond to a 5xx: UNKNOWN, DEADLINE_EXCEEDED,
 * UNIMPLEMENTED, INTERNAL, UNAVAILABLE and DATA_LOSS.
 */
#define GRPC_FAILURE_NUMBERS "2|4|12|13|14|15"

struct exporter {
    const char *families[7]; /* of built-in queries that read it (builtin.h); ends with NULL */
    const char *requests, *duration;
    double unit_ms;   /* of the duration */
    bool misses_grpc; /* it knows only the HTTP status, so a failed gRPC call is a success */
};

/* Both return NULL if there is none. A series may have its _bucket, _sum or _count. */
const struct exporter *exporter_of_family(const char *family);
const struct exporter *exporter_of_series(const char *name);

#endif
