/* Points a Canary's route at the user's Service, and compares it with the route that was saved. */
#include "adapters/router/live_route.h"

#include <stdlib.h>

#include "adapters/base/words.h"
#include "adapters/router/reach.h"
#include "adapters/router/reach_cover.h"
#include "adapters/router/settings.h"

bool live_route_can_stay(const struct call *c)
{
    return c->router == &router_istio || c->router == &router_gateway ||
           c->router == &router_contour || c->router == &router_traefik;
}

static const char *service_of(const cJSON *backend)
{
    return json_str_or(json_get(backend, "destination"), "host", json_text(backend, "name"));
}

static bool is_generated(const struct call *c, const char *service)
{
    return strcmp(service, c->names.primary) == 0 || strcmp(service, c->names.canary) == 0;
}

/*
 * Point a route's backend at the apex Service. A Contour backend repeats the Service's name in the
 * header l5d-dst-override for Linkerd, so change that too.
 */
static void rename_backend(const struct call *c, cJSON *backend)
{
    cJSON *destination = json_get(backend, "destination");
    cJSON *header;

    cJSON_ArrayForEach(header, json_at(backend, "requestHeadersPolicy", "set", NULL))
    {
        const char *domain = strchr(json_text(header, "value"), '.');

        if (domain != NULL && strcmp(json_text(header, "name"), "l5d-dst-override") == 0)
            build_set(header, "value", build_strf("%s%s", c->names.apex, domain));
    }
    build_set(destination ? destination : backend, destination ? "host" : "name",
              build_str(c->names.apex));
}

/*
 * Merge the application's backends into the first one, and point it at the apex Service. The apex
 * Service may already be among them, while stages.c moves traffic to or from it.
 */
static void join_backends(const struct call *c, cJSON *backends)
{
    cJSON *kept = NULL;
    cJSON *next;
    bool has_weights = false;

    for (cJSON *b = cJSON_GetArrayItem(backends, 0); b != NULL; b = next) {
        next = b->next;
        if (!is_generated(c, service_of(b)) && strcmp(service_of(b), c->names.apex) != 0)
            continue;
        has_weights |= json_get(b, "weight") != NULL;
        if (kept == NULL)
            kept = b;
        else
            json_free(cJSON_DetachItemViaPointer(backends, b));
    }
    if (kept != NULL)
        rename_backend(c, kept);
    if (has_weights && json_int(kept, "weight", 0) == 0) /* the canary had all requests */
        build_set(kept, "weight", build_int(100));
}

static void remove_mirrors(const struct call *c, cJSON *rule)
{
    cJSON *filters = json_get(rule, "filters");
    cJSON *next;

    if (is_generated(c, json_text(json_get(rule, "mirror"), "host"))) {
        json_remove(rule, "mirror");
        json_remove(rule, "mirrorPercentage");
    }
    for (cJSON *f = cJSON_GetArrayItem(filters, 0); f != NULL; f = next) {
        next = f->next;
        if (is_generated(c, service_of(json_at(f, "requestMirror", "backendRef", NULL))))
            json_free(cJSON_DetachItemViaPointer(filters, f));
    }
    if (json_is_empty(filters))
        json_remove(rule, "filters");
}

void live_route_lead_to_service(const struct call *c, cJSON *spec)
{
    static const struct {
        const char *rules, *backends;
    } lists[] = {
        {"rules", "backendRefs"}, {"http", "route"}, {"tcp", "route"}, {"routes", "services"}};
    cJSON *rule;

    join_backends(c, json_at(spec, "weighted", "services", NULL));
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        cJSON_ArrayForEach(rule, json_get(spec, lists[i].rules))
        {
            join_backends(c, json_get(rule, lists[i].backends));
            remove_mirrors(c, rule);
        }
    }
}

bool live_route_serves_more(const struct call *c, const struct resource *r, const cJSON *route,
                            const cJSON *other)
{
    cJSON *reach = reach_of_object(route, r, c->ns);
    cJSON *others = build_list(reach_of_object(other, r, c->ns), NULL);
    const bool more = reach_exceeds(reach, others, NULL);

    json_free(reach);
    json_free(others);
    return more;
}

bool live_route_has_more(const struct call *c, const struct resource *r, const cJSON *route,
                         const cJSON *other)
{
    struct arena *arena = or_abort(arena_new(SIZE_MAX));
    struct settings had = {.arena = arena};
    struct settings has = {.arena = arena};
    bool more;

    settings_of_route(&had, node_from_json(arena, NULL, route), c->names.apex);
    settings_of_route(&has, node_from_json(arena, NULL, other), c->names.apex);
    more = settings_lost(&had, &has).count > 0 || live_route_serves_more(c, r, route, other);
    arena_free(arena);
    return more;
}

bool live_route_differs(const struct call *c, const struct resource *r, const cJSON *a,
                        const cJSON *b)
{
    return live_route_has_more(c, r, a, b) || live_route_has_more(c, r, b, a);
}
