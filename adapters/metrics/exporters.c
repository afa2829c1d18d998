#include "adapters/metrics/exporters.h"

#include <string.h>

/* clang-format off */
static const struct exporter exporters[] = {
    {"apisix",  APISIX_REQUESTS,  APISIX_DURATION,  1,    true,  {"apisix"}},
    {"appmesh", ENVOY_REQUESTS,   ENVOY_DURATION,   1,    true,  {"envoy"}},
    {"contour", ENVOY_REQUESTS,   ENVOY_DURATION,   1,    true,  {"envoy", "contour"}},
    {"gloo",    ENVOY_REQUESTS,   ENVOY_DURATION,   1,    true,  {"envoy"}},
    {"http",    LIBRARY_REQUESTS, LIBRARY_DURATION, 1000, false, {NULL}},
    {"istio",   ISTIO_REQUESTS,   ISTIO_DURATION,   1,    false, {"istio"}},
    {"knative", ENVOY_REQUESTS,   ENVOY_DURATION,   1,    true,  {"knative", "revision_"}},
    {"kuma",    ENVOY_REQUESTS,   ENVOY_DURATION,   1,    true,  {"envoy", "kuma"}},
    {"linkerd", LINKERD_REQUESTS, LINKERD_DURATION, 1,    false, {"linkerd", LINKERD_REQUESTS, LINKERD_DURATION}},
    {"nginx",   NGINX_REQUESTS,   NGINX_DURATION,   1000, true,  {"nginx_ingress"}},
    {"osm",     OSM_REQUESTS,     OSM_DURATION,     1,    true,  {"osm_request"}},
    {"skipper", SKIPPER_REQUESTS, SKIPPER_DURATION, 1000, true,  {"skipper"}},
    {"traefik", TRAEFIK_REQUESTS, TRAEFIK_DURATION, 1000, false, {"traefik"}},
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
