#include "adapters/metrics/exporters.h"

#include <string.h>

/* clang-format off */
static const struct exporter exporters[] = {
    {{"apisix"},  APISIX_REQUESTS,  APISIX_DURATION,  1,    true},
    {{"appmesh", "contour", "gloo", "knative", "kuma"},
                  ENVOY_REQUESTS,   ENVOY_DURATION,   1,    true},
    {{"http"},    LIBRARY_REQUESTS, LIBRARY_DURATION, 1000, false},
    {{"istio"},   ISTIO_REQUESTS,   ISTIO_DURATION,   1,    false},
    {{"linkerd"}, LINKERD_REQUESTS, LINKERD_DURATION, 1,    false},
    {{"nginx"},   NGINX_REQUESTS,   NGINX_DURATION,   1000, true},
    {{"osm"},     OSM_REQUESTS,     OSM_DURATION,     1,    true},
    {{"skipper"}, SKIPPER_REQUESTS, SKIPPER_DURATION, 1000, true},
    {{"traefik"}, TRAEFIK_REQUESTS, TRAEFIK_DURATION, 1000, false},
};
/* clang-format on */
#define EXPORTERS_END (exporters + sizeof exporters / sizeof *exporters)

const struct exporter *exporter_of_family(const char *family)
{
    for (const struct exporter *e = exporters; e < EXPORTERS_END; e++)
        for (size_t i = 0; e->families[i]; i++)
            if (strcmp(e->families[i], family) == 0)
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
