#include "adapters/metrics/promql/exporters.h"

#include <string.h>

#include "adapters/base/words.h"

/* clang-format off */
static const struct exporter exporters[] = {
    {"apisix",  APISIX_REQUESTS,  APISIX_DURATION,  "code",          1,    true,  {"apisix"}, NULL},
    {"appmesh", ENVOY_REQUESTS,   ENVOY_DURATION,   ENVOY_STATUS,    1,    true,  {"envoy"}, NULL},
    {"contour", ENVOY_REQUESTS,   ENVOY_DURATION,   ENVOY_STATUS,    1,    true,  {"envoy", "contour"}, NULL},
    {"gloo",    ENVOY_REQUESTS,   ENVOY_DURATION,   ENVOY_STATUS,    1,    true,  {"envoy"}, NULL},
    {"http",    LIBRARY_REQUESTS, LIBRARY_DURATION, NULL,            1000, true,  {NULL}, NULL},
    {"istio",   ISTIO_REQUESTS,   ISTIO_DURATION,   ISTIO_STATUS,    1,    false, {"istio"}, "0"},
    {"knative", ENVOY_REQUESTS,   ENVOY_DURATION,   ENVOY_STATUS,    1,    true,  {"knative", "revision_"}, NULL},
    {"kuma",    ENVOY_REQUESTS,   ENVOY_DURATION,   ENVOY_STATUS,    1,    true,  {"envoy", "kuma"}, NULL},
    {"linkerd", LINKERD_REQUESTS, LINKERD_DURATION, "status_code",   1,    false, {"linkerd", LINKERD_REQUESTS, LINKERD_DURATION}, NULL},
    {"nginx",   NGINX_REQUESTS,   NGINX_DURATION,   "status",        1000, true,  {"nginx_ingress"}, "499"},
    {"osm",     OSM_REQUESTS,     OSM_DURATION,     "response_code", 1,    true,  {"osm_request"}, NULL},
    {"skipper", SKIPPER_REQUESTS, SKIPPER_DURATION, "code",          1000, true,  {"skipper"}, NULL},
    {"traefik", TRAEFIK_REQUESTS, TRAEFIK_DURATION, "code",          1000, true,  {"traefik"}, "499"},
};
/* clang-format on */
#define EXPORTERS_END (exporters + sizeof exporters / sizeof *exporters)

const struct exporter *exporter_of_family(const char *family)
{
    for (const struct exporter *e = exporters; e < EXPORTERS_END; e++)
        if (strcmp(e->family, family) == 0)
            return e;
    return NULL;
}

static bool is_part_of(const char *name, const char *duration)
{
    const size_t len = strlen(duration);

    return strncmp(name, duration, len) == 0 &&
           (!name[len] || strcmp(name + len, "_bucket") == 0 || strcmp(name + len, "_sum") == 0 ||
            strcmp(name + len, "_count") == 0);
}

const struct exporter *exporter_of_series(const char *name)
{
    for (const struct exporter *e = exporters; e < EXPORTERS_END; e++)
        if (strcmp(name, e->requests) == 0 || is_part_of(name, e->duration))
            return e;
    return NULL;
}

/* The name of a recording rule, which has colons, may have the exporter's word anywhere. */
static bool has_word_of(const char *name, const char *const *words)
{
    for (; *words; words++) {
        const char *at = strstr(name, *words);

        if (at == name || (at && strchr(name, ':')))
            return true;
    }
    return false;
}

bool exporter_is_infrastructure(const char *name)
{
    static const char *const of_cluster[] = {"container_", "kube_", "kubelet_", "node_", NULL};

    for (const struct exporter *e = exporters; e < EXPORTERS_END; e++)
        if (has_word_of(name, e->words))
            return true;
    return has_word_of(name, of_cluster);
}

/* ---- labels ---- */

/* clang-format off */
static const char *const labels_of[][12] = {
    [LABEL_POD]      = {"pod", "pod_name", LIBRARY_POD, "exported_pod", "k8s_pod_name"},
    [LABEL_WORKLOAD] = {"deployment", "deployment_name", "daemonset", ISTIO_WORKLOAD, "destination_name",
                        "workload", "workload_name", "k8s_deployment_name", "dst_deployment"},
    [LABEL_APP]      = {"app", "destination_app", "app_kubernetes_io_name"},
    [LABEL_SERVICE]  = {"service", "destination_service_name", "exported_service", "dst_service"},
    [LABEL_JOB]      = {"job", "service_name"},
    [LABEL_SHARED]   = {"namespace", LIBRARY_NAMESPACE, "exported_namespace", ISTIO_NAMESPACE,
                        "destination_service_namespace", "destination_namespace", "container", "ingress",
                        "host", "cluster", "k8s_namespace_name"},
    [LABEL_INSTANCE] = {"instance", "service_instance_id", "controller_pod", "pod_ip"},
    [LABEL_ROUTE]    = {"route", "handler", "path", "uri", "url", "view", "method", "http_route", "http_method",
                        "http_request_method", "grpc_method"},
};
/* clang-format on */

/*
 * Is `label` the same as `name`, if its dots count as underscores? Prometheus 3 keeps the dots of
 * OpenTelemetry's names, where older versions write underscores.
 */
static bool is_label(const char *label, const char *name)
{
    for (; *name && (*label == *name || (*label == '.' && *name == '_')); name++)
        label++;
    return *label == '\0' && *name == '\0';
}

enum label_subject exporter_label_subject(const char *label)
{
    if (starts_with(label, "source_") || starts_with(label, "src_") ||
        starts_with(label, "client") || starts_with(label, "caller"))
        return LABEL_CALLER;
    for (enum label_subject subject = LABEL_POD; subject <= LABEL_ROUTE; subject++)
        for (const char *const *name = labels_of[subject]; *name; name++)
            if (is_label(label, *name))
                return subject;
    return LABEL_OTHER;
}
