#include "adapters/router/service_fields.h"

#include <string.h>

bool provider_ignores_service_field(const struct provider_features *f, const char *name)
{
    const struct {
        const char *name;
        bool used;
    } fields[] = {
        {"hosts", f->hosts},
        {"gateways", f->gateways},
        {"rewrite", f->rewrite || f->rewrite_authority},
        {"retries", f->retries},
        {"timeout", f->timeout},
        {"backendTimeout", f->backend_timeout},
        {"headers", f->headers},
        {"corsPolicy", f->cors_policy},
        {"trafficPolicy", f->traffic_policy},
        {"mirror", f->service_mirror},
        {"gatewayRefs", f->gateway_refs},
        {"match", f->service_match || f->service_match_prefix},
        {"delegation", f->delegation},
        {"backends", f->backends},
    };

    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        if (strcmp(fields[i].name, name) == 0)
            return !fields[i].used;
    return false;
}
