/*
 * The Gateways and ListenerSets that Canaries name: CM627 for one in another namespace than the
 * Canary thinks, and CM736 for a mirror behind a Gateway that cannot mirror.
 */
#include <string.h>

#include "adapters/base/json.h"
#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"

void cross_read_gateway(struct cross *x, const struct node *root, struct route_record r)
{
    const struct node *spec = node_get(root, "spec"), *parent = node_get(spec, "parentRef");
    const struct gateway_record g = {
        .ns = r.ns,
        .name = r.name,
        .class_name = cross_name(x, node_text(node_get(spec, "gatewayClassName"))),
        .controller = cross_name(x, node_text(node_get(spec, "controllerName"))),
        .parent_ns = cross_name(x, node_text(node_get(parent, "namespace"))),
        .parent = cross_name(x, node_text(node_get(parent, "name"))),
        .seat = r.seat};

    cross_push(x, &x->gateways, &g);
}

struct named {
    const struct gateway_record *meant;     /* in the namespace that the Canary names */
    const struct gateway_record *elsewhere; /* with that name in another one */
};

/*
 * Find the Gateway or ListenerSet that `parent` names, and one of that name in another namespace.
 * `parent` is "NAMESPACE/NAME", perhaps with "#SECTION".
 */
static struct named find_named(struct pass *p, const struct canary_record *cd, bool is_set,
                               const char *parent)
{
    const struct cross *x = p->x;
    const void *const *list = cross_around(p, &p->gateways, cd, cross_key("Gateway", ""));
    const size_t ns_len = strcspn(parent, "/");
    const char *name = parent + ns_len + 1;
    const size_t len = strcspn(name, "#");
    struct named found = {NULL, NULL};

    for (const struct gateway_record *g; (g = *list++);) {
        const char *text = cross_text(x, g->name), *ns = cross_text(x, g->ns);

        if (g->controller || (g->parent != 0) != is_set || strlen(text) != len ||
            strncmp(text, name, len) != 0 || !cross_belongs(x, cd, &g->seat))
            continue;
        if (!g->ns || (strlen(ns) == ns_len && strncmp(ns, parent, ns_len) == 0))
            found.meant = g;
        else
            found.elsewhere = g;
    }
    return found;
}

/*
 * Check whether Traefik runs the Gateway. If its GatewayClass is not in the files, guess from the
 * name of the class.
 */
static bool is_traefik(const struct cross *x, const struct gateway_record *gateway)
{
    const struct gateway_record *all = x->gateways.items;
    uint32_t telling = gateway->class_name;

    for (const struct gateway_record *g = all; g < all + x->gateways.count; g++)
        if (g->controller && g->name == gateway->class_name)
            telling = g->controller;
    return strncmp(cross_text(x, telling), "traefik", strlen("traefik")) == 0;
}

/* Find the Gateway of a ListenerSet, which the Canary names as `parent`; or return NULL. */
static const struct gateway_record *gateway_of_set(struct pass *p, const struct canary_record *cd,
                                                   const struct gateway_record *set,
                                                   const char *parent)
{
    const char *ns = set->parent_ns ? cross_text(p->x, set->parent_ns) : parent;
    const char *name =
        check_text(p->c, "%.*s/%s", (int)strcspn(ns, "/"), ns, cross_text(p->x, set->parent));

    return find_named(p, cd, false, name).meant;
}

/* Check one parent of the Canary's route, written as "KIND NAMESPACE/NAME". */
static void check_parent(struct pass *p, const struct canary_record *cd, const char *reference)
{
    const bool is_set = starts_with(reference, "ListenerSet ");
    const char *parent = strchr(reference, ' ') + 1;
    const struct named found = find_named(p, cd, is_set, parent);
    const struct gateway_record *gateway =
        is_set && found.meant ? gateway_of_set(p, cd, found.meant, parent) : found.meant;
    const char *ns = cross_text(p->x, cd->ns), *canary = cross_text(p->x, cd->name);
    const bool names_own_namespace =
        cd->ns && strncmp(parent, ns, strlen(ns)) == 0 && parent[strlen(ns)] == '/';

    if (!found.meant && found.elsewhere && names_own_namespace)
        check_find_at(p->c, check_rules[CM627].severity, CM627, cd->seat.file, cd->line, cd->col,
                      ".spec.service.gatewayRefs",
                      check_text(p->c, "add namespace: %s", cross_text(p->x, found.elsewhere->ns)),
                      check_text(p->c,
                                 "%s %s is in another namespace than Canary %s names, so "
                                 "nobody serves its route",
                                 is_set ? "ListenerSet" : "Gateway",
                                 cross_full_name(p, found.elsewhere->ns, found.elsewhere->name),
                                 canary));
    if (gateway && json_bool(cd->reach, "mirrors", false) && is_traefik(p->x, gateway))
        check_find_at(p->c, check_rules[CM736].severity, CM736, cd->seat.file, cd->line, cd->col,
                      ".spec.analysis.mirror", "remove mirror, and send a load test instead",
                      check_text(p->c,
                                 "Gateway %s is Traefik's, which answers every request with 500 "
                                 "while Canary %s mirrors",
                                 cross_full_name(p, gateway->ns, gateway->name), canary));
}

void cross_check_gateways(struct pass *p, const struct canary_record *cd)
{
    const cJSON *parents = json_get(cd->reach, "parents");

    for (const cJSON *g = parents ? parents->child : NULL; g != NULL; g = g->next)
        if (starts_with(g->valuestring, "Gateway ") || starts_with(g->valuestring, "ListenerSet "))
            check_parent(p, cd, g->valuestring);
}
