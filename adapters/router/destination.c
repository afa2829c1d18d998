#include "adapters/router/destination.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

const char *destination_name(const cJSON *destination)
{
    static const char *const paths[][3] = {
        {"name"},                            /* Gateway API, Contour, Traefik, Kuma */
        {"service"},                         /* SMI */
        {"serviceName"},                     /* APISIX */
        {"virtualNodeName"},                 /* App Mesh v1beta1 */
        {"virtualNodeRef", "name"},          /* App Mesh v1beta2 */
        {"destination", "host"},             /* Istio */
        {"destination", "kuma.io/service"},  /* Kuma's TrafficRoute */
        {"destination", "upstream", "name"}, /* Gloo */
    };

    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const cJSON *name = json_at(destination, paths[i][0], paths[i][1], paths[i][2], NULL);

        if (cJSON_IsString(name))
            return name->valuestring;
    }
    return "";
}

bool destination_is_service(const char *name, const char *ns, const char *service)
{
    char *upstream = build_text("%s-%supstream-", ns, service);
    const bool is_same = part_is(name, strcspn(name, "._"), service) || starts_with(name, upstream);

    free(upstream);
    return is_same;
}
