#include "tools/audit/selectors/traefik_rules.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "tools/init/objects/routes.h"

static void add_object(void *objects, const char *file, struct file_home home, const char *json)
{
    struct objects *all = objects;
    struct diags diags;

    if (!strstr(json, "IngressRoute"))
        return;
    diags_init(&diags, all->arena);
    (void)objects_read(all, &diags, file, home, json, strlen(json)); /* it was read before */
    diags_release(&diags);
}

/*
 * List the rules of the IngressRoute `o` that lead to `service`, or to the Canary's TraefikService,
 * which has the same name.
 */
static struct route route_to(struct arena *arena, const struct object *o, const char *service)
{
    const struct route_view view = route_view_read(arena, ROUTE_TRAEFIK, o->root);
    struct route r = {.object = o, .kind = ROUTE_TRAEFIK};

    for (const struct route_rule *rule = view.rules; rule; rule = rule->next) {
        const struct route_backend *to = rule->backends;

        if (to && text_is(to->name, service) && (!*to->ns || text_is(to->ns, o->ns)) &&
            r.rule_count < ROUTE_RULES_MAX)
            r.rules[r.rule_count++] = rule->node;
        else
            r.shared = true;
    }
    return r;
}

void traefik_rules_find(struct spool *spool, struct arena *arena, struct primary_series *series)
{
    const char *service = series->spec->service_name, *rules = "", *usual_route = service;
    struct objects all = {.arena = arena};

    if (!strstr(series->key, TRAEFIK_ANY_PORT))
        return;
    if (spool)
        spool_each_object(spool, series->spec->ns, add_object, &all);
    for (const struct object *o = all.items; o && o < all.items + all.count; o++) {
        struct route r;

        if (!text_is(o->kind, "IngressRoute"))
            continue;
        r = route_to(arena, o, service);
        if (text_is(o->name, service))
            usual_route = NULL;
        if (r.rule_count > 0)
            rules = or_abort(
                arena_printf(arena, "%s%s", rules, route_traefik_rules(arena, &r, NULL)));
    }
    if (*rules) /* a port is shorter than a rule's hash, which has 20 digits */
        series->traefik_target =
            arena_printf(arena, "(-%s-[0-9a-z]{1,19}%s%s)@kubernetescrd", service, rules,
                         route_traefik_rules(arena, &(struct route){0}, usual_route));
    else if (usual_route)
        series->traefik_target =
            arena_printf(arena, "(-%s-[0-9a-z]+%s)@kubernetescrd", service,
                         route_traefik_rules(arena, &(struct route){0}, usual_route));
}
