#include "adapters/router/pod_ports.h"

#include <assert.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/router/service.h"

/* An entry of `ports`, and the container that lists it. */
struct entry {
    cJSON *container, *port;
};

static bool is_port(const cJSON *entry, struct pod_port port)
{
    return json_int(entry, "containerPort", 0) == port.number &&
           (!port.protocol || strcmp(json_str_or(entry, "protocol", "TCP"), port.protocol) == 0);
}

/* Find the first port entry called `name`, or the first entry for `port` if `name` is NULL. */
static struct entry find(const cJSON *pod_spec, const char *name, struct pod_port port)
{
    for (int init = 0; init < 2; init++) {
        const cJSON *containers = json_get(pod_spec, init ? "initContainers" : "containers");

        for (cJSON *k = containers ? containers->child : NULL; k != NULL; k = k->next) {
            const cJSON *ports = init && !container_is_sidecar(k) ? NULL : json_get(k, "ports");

            for (cJSON *p = ports ? ports->child : NULL; p != NULL; p = p->next) {
                if (name ? strcmp(json_text(p, "name"), name) == 0 : is_port(p, port))
                    return (struct entry){k, p};
            }
        }
    }
    return (struct entry){NULL, NULL};
}

static const cJSON *named(const cJSON *pod_spec, const char *name)
{
    return *name ? find(pod_spec, name, (struct pod_port){0}).port : NULL;
}

const cJSON *pod_port_find(const cJSON *pod_spec, const cJSON *target_port)
{
    struct pod_port port = {0};

    if (cJSON_IsString(target_port))
        target_port = json_get(named(pod_spec, target_port->valuestring), "containerPort");
    return json_as_int(target_port, &port.number) ? find(pod_spec, NULL, port).port : NULL;
}

bool pod_port_has_name(const cJSON *pod_spec, struct pod_port port, const char *name)
{
    const cJSON *entry = named(pod_spec, name);

    return entry != NULL && is_port(entry, port);
}

static bool lacks_name(struct entry e)
{
    return e.port != NULL && *json_text(e.port, "name") == '\0';
}

bool pod_port_takes_name(const cJSON *pod_spec, struct pod_port port, const char *name)
{
    if (*name == '\0' || named(pod_spec, name) != NULL)
        return pod_port_has_name(pod_spec, port, name);
    /* In the host's network each entry claims a port of the node, so none can be added. */
    return lacks_name(find(pod_spec, NULL, port)) ||
           (!json_bool(pod_spec, "hostNetwork", false) &&
            json_count(json_get(pod_spec, "containers")) > 0);
}

void pod_port_add_name(cJSON *pod_spec, struct pod_port port, const char *name)
{
    struct entry e = find(pod_spec, NULL, port);

    assert(pod_port_takes_name(pod_spec, port, name));
    if (pod_port_has_name(pod_spec, port, name))
        return;
    if (lacks_name(e)) {
        build_set(e.port, "name", build_str(name));
        return;
    }
    if (e.container == NULL)
        e.container = json_get(pod_spec, "containers")->child;
    if (!cJSON_IsArray(json_get(e.container, "ports")))
        build_set(e.container, "ports", build_list(NULL));
    build_append(json_get(e.container, "ports"),
                 build_object("name", build_str(name), "containerPort", build_int(port.number),
                              "protocol", build_str(port.protocol), NULL));
}
