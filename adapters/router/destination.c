#include "adapters/router/destination.h"

#include <string.h>

#include "adapters/base/words.h"

const char *destination_name(const cJSON *destination)
{
    static const char *const paths[][4] = {
        {"name"},                               /* Gateway API, Contour, Traefik, Kuma */
        {"service"},                            /* SMI */
        {"serviceName"},                        /* APISIX */
        {"virtualNodeName"},                    /* App Mesh v1beta1 */
        {"virtualNodeRef", "name"},             /* App Mesh v1beta2 */
        {"destination", "host"},                /* Istio */
        {"destination", "kuma.io/service"},     /* Kuma's TrafficRoute */
        {"destination", "upstream", "name"},    /* Gloo */
        {"destination", "kube", "ref", "name"}, /* Gloo without an Upstream */
    };

    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const char *const *path = paths[i];
        const cJSON *name = json_at(destination, path[0], path[1], path[2], path[3], NULL);

        if (cJSON_IsString(name))
            return name->valuestring;
    }
    return "";
}

/* Check for NS-SERVICEupstream-PORT, or for NS-SERVICE-PORT, which Gloo's discovery creates. */
static bool is_gloo_upstream(const char *name, const char *ns, const char *service)
{
    const char *rest = starts_with(name, ns) ? name + strlen(ns) : "";

    if (*rest != '-' || !starts_with(rest + 1, service))
        return false;
    rest += 1 + strlen(service);
    if (starts_with(rest, "upstream"))
        rest += strlen("upstream");
    return *rest == '-' && rest[1 + strspn(rest + 1, "0123456789")] == '\0';
}

bool destination_is_service(const char *name, const char *ns, const char *service)
{
    return part_is(name, strcspn(name, "._"), service) || is_gloo_upstream(name, ns, service);
}
