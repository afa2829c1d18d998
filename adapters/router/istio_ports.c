#include "adapters/router/istio_ports.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <strings.h>

#include "adapters/router/service_found.h"

static bool speaks(const char *const *names, const char *app_protocol, const char *port_name)
{
    const char *said = *app_protocol ? app_protocol : port_name;
    size_t len = strcspn(said, "-");

    for (const char *const *name = names; *name != NULL; name++) {
        if (strlen(*name) == len && strncasecmp(said, *name, len) == 0)
            return true;
    }
    return false;
}

bool istio_is_opaque(const char *app_protocol, const char *port_name)
{
    static const char *const names[] = {"tcp", "tls", "https", "mongo", "mysql", "redis", NULL};

    return speaks(names, app_protocol, port_name);
}

bool istio_is_tls(const char *app_protocol, const char *port_name)
{
    static const char *const names[] = {"tls", "https", NULL};

    return speaks(names, app_protocol, port_name);
}

static bool is_mesh(const cJSON *gateway)
{
    return cJSON_IsString(gateway) && strcmp(gateway->valuestring, "mesh") == 0;
}

bool istio_serves(const cJSON *gateways, bool mesh)
{
    for (const cJSON *g = gateways ? gateways->child : NULL; g != NULL; g = g->next) {
        if (is_mesh(g) == mesh)
            return true;
    }
    return mesh && json_is_empty(gateways);
}

bool istio_names_port(const struct call *c)
{
    const cJSON *first = cJSON_GetArrayItem(c->service->gateways, 0);

    if (deviates(c->options, NAME_PORTS))
        return c->many_ports &&
               (c->service->delegation || istio_serves(c->service->gateways, false));
    return c->service->port_discovery &&
           (c->service->delegation || (first != NULL && !is_mesh(first)));
}

/* ---- the other ports of the Service ---- */

int istio_look_at_ports(struct call *c)
{
    cJSON *apex = NULL;
    const cJSON *ports;
    int code = service_look_at_ports(c);

    /* A delegate has no gateways, and its root may serve the mesh. */
    if (code != 0 || !deviates(c->options, NAME_PORTS) || !istio_names_port(c) ||
        !istio_serves(c->service->gateways, true))
        return code;
    code = plan_get(c->plan, &RESOURCE_SERVICE, c->names.apex, &apex);
    if (code != 0 && code != -ENOENT)
        return plan_fail(c->plan, code, "service %s.%s get query error: %s", c->names.apex, c->ns,
                         plan_api_error(c->plan));
    ports = json_at(apex, "spec", "ports", NULL);
    assert(c->other_ports == NULL);
    c->other_ports = build_list(NULL);
    for (const cJSON *p = ports ? ports->child : NULL; p != NULL; p = p->next) {
        if (json_int(p, "port", 0) != c->port &&
            strcmp(json_str_or(p, "protocol", "TCP"), "TCP") == 0)
            build_append(c->other_ports, build_copy(json_get(p, "port")));
    }
    json_free(apex);
    return 0;
}

/* Copy a match entry, and narrow it to calls to `port` in the mesh. `entry` is NULL for a route
 * without a match. Returns NULL if the entry takes no such calls. */
static cJSON *entry_for(const cJSON *entry, const cJSON *port)
{
    const cJSON *gateways = json_get(entry, "gateways"), *own_port = json_get(entry, "port");
    bool by_source = json_get(entry, "sourceLabels") || json_get(entry, "sourceNamespace");
    cJSON *copy;

    if (!istio_serves(gateways, true) || (own_port && !json_equal(own_port, port)))
        return NULL;
    copy = entry ? build_copy(entry) : build_object(NULL);
    build_set(copy, "port", build_copy(port));
    /* Istio ignores the source of an entry that names gateways. */
    if (!by_source || !json_is_empty(gateways))
        build_set(copy, "gateways", build_list(build_str("mesh"), NULL));
    return copy;
}

static void set_port(cJSON *destination, const cJSON *port)
{
    if (destination != NULL)
        build_set(destination, "port", build_object("number", build_copy(port), NULL));
}

static cJSON *route_for(const cJSON *route, const cJSON *port)
{
    const cJSON *entry = cJSON_GetArrayItem(json_get(route, "match"), 0);
    cJSON *match = build_list(NULL), *copy;

    do
        build_append(match, entry_for(entry, port));
    while (entry != NULL && (entry = entry->next) != NULL);
    if (match->child == NULL) {
        json_free(match);
        return NULL;
    }
    copy = build_copy(route);
    build_set(copy, "match", match);
    for (cJSON *t = json_get(copy, "route")->child; t != NULL; t = t->next)
        set_port(json_get(t, "destination"), port);
    set_port(json_get(copy, "mirror"), port);
    return copy;
}

cJSON *istio_part_routes(const struct call *c, cJSON *routes)
{
    cJSON *parted;

    if (json_is_empty(c->other_ports))
        return routes;
    parted = build_list(NULL);
    for (const cJSON *r = routes->child; r != NULL; r = r->next) {
        for (const cJSON *port = c->other_ports->child; port != NULL; port = port->next)
            build_append(parted, route_for(r, port));
        build_append(parted, build_copy(r));
    }
    json_free(routes);
    return parted;
}
