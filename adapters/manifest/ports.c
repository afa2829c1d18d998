#include "adapters/manifest/ports.h"

#include <stdio.h>

#include "adapters/base/words.h"
#include "adapters/manifest/containers.h"
#include "engine/num.h"

const struct node *ports_find(const struct node *pod, const char *port)
{
    const struct node *container, *entry;

    for (size_t cursor = 0; (container = containers_next(pod, &cursor));)
        for (size_t i = 0; (entry = node_item(node_get(container, "ports"), i)); i++)
            if (node_is(node_get(entry, "name"), port) ||
                is_same_text(node_scalar(node_get(entry, "containerPort")), port))
                return entry;
    return NULL;
}

const char *port_to_call(const char *port, const char *target_port, bool is_headless,
                         const struct node *pod)
{
    if (!is_headless || !target_port || strcmp(target_port, "0") == 0)
        return port;
    return or_default(node_scalar(node_get(ports_find(pod, target_port), "containerPort")),
                      target_port);
}

int64_t canary_port_to_call(const struct service_spec *service)
{
    const char *target, *other;
    char digits[24];
    int64_t number;

    if (!service->headless) /* the usual case needs no texts */
        return service->port;
    target = cJSON_GetStringValue(service->target_port);
    if (json_as_int(service->target_port, &number)) {
        snprintf(digits, sizeof digits, "%lld", (long long)number);
        target = digits;
    }
    other = port_to_call(NULL, target, service->headless, NULL);
    if (!other)
        return service->port;
    return num_parse_int(other, strlen(other), &number) ? number : 0;
}
