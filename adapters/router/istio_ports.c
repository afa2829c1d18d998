#include "adapters/router/istio_ports.h"

#include <string.h>
#include <strings.h>

bool istio_is_opaque(const char *app_protocol, const char *port_name)
{
    static const char *const names[] = {"tcp", "tls", "https", "mongo", "mysql", "redis", NULL};
    const char *said = *app_protocol ? app_protocol : port_name;
    size_t len = strcspn(said, "-");

    for (const char *const *name = names; *name != NULL; name++) {
        if (strlen(*name) == len && strncasecmp(said, *name, len) == 0)
            return true;
    }
    return false;
}

static bool is_mesh(const cJSON *gateway)
{
    return cJSON_IsString(gateway) && strcmp(gateway->valuestring, "mesh") == 0;
}

/* The gateways of a list that are the mesh, or those that are not; NULL when there is none. */
static cJSON *pick(const cJSON *gateways, bool mesh)
{
    cJSON *picked = build_list(NULL);

    for (const cJSON *g = gateways ? gateways->child : NULL; g != NULL; g = g->next) {
        if (is_mesh(g) == mesh)
            build_append(picked, build_copy(g));
    }
    if (picked->child != NULL)
        return picked;
    json_free(picked);
    return NULL;
}

bool istio_serves(const cJSON *gateways, bool mesh)
{
    cJSON *picked = pick(gateways, mesh);
    bool found = picked != NULL || (mesh && json_is_empty(gateways));

    json_free(picked);
    return found;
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

/* The conditions of a route for the mesh alone, or for the gateways alone; NULL when none of them
 * counts there. */
static cJSON *match_for(const struct call *c, const cJSON *match, bool mesh)
{
    cJSON *all = pick(c->service->gateways, mesh), *list = build_list(NULL);

    if (json_is_empty(match))
        build_append(list, build_object("gateways", build_copy(all), NULL));
    for (const cJSON *m = match ? match->child : NULL; m != NULL; m = m->next) {
        const cJSON *own = json_get(m, "gateways");
        cJSON *gateways = json_is_empty(own) ? build_copy(all) : pick(own, mesh), *entry;

        if (gateways == NULL)
            continue;
        entry = build_copy(m);
        build_set(entry, "gateways", gateways);
        build_append(list, entry);
    }
    json_free(all);
    if (list->child != NULL)
        return list;
    json_free(list);
    return NULL;
}

static cJSON *route_for(const struct call *c, const cJSON *route, bool mesh)
{
    cJSON *match = match_for(c, json_get(route, "match"), mesh), *copy, *targets;

    if (match == NULL)
        return NULL;
    copy = build_copy(route);
    build_set(copy, "match", match);
    if (!mesh)
        return copy;
    targets = json_get(copy, "route");
    for (cJSON *t = targets ? targets->child : NULL; t != NULL; t = t->next)
        json_remove(json_get(t, "destination"), "port");
    json_remove(json_get(copy, "mirror"), "port");
    return copy;
}

cJSON *istio_part_routes(const struct call *c, cJSON *routes)
{
    cJSON *parted;

    if (!deviates(c->options, NAME_PORTS) || c->service->delegation || !istio_names_port(c) ||
        !istio_serves(c->service->gateways, true))
        return routes;
    parted = build_list(NULL);
    for (const cJSON *r = routes->child; r != NULL; r = r->next) {
        build_append(parted, route_for(c, r, false));
        build_append(parted, route_for(c, r, true));
    }
    json_free(routes);
    return parted;
}
