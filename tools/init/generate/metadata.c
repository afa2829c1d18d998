#include "tools/init/generate/metadata.h"

#include "adapters/base/json_build.h"
#include "adapters/router/auth_metadata.h"

static const struct node *map_of(const struct object *o, const char *map)
{
    return o ? node_at(o->root, "metadata", map, NULL) : NULL;
}

static bool repeat(cJSON *service, const char *field, const struct auth_key *key, const char *value)
{
    if (value == NULL || *value == '\0')
        return false;
    build_set(build_child(build_child(service, field), key->map), key->name, build_str(value));
    return true;
}

static bool repeat_on_backends(cJSON *service, const struct auth_key *key, const char *value)
{
    return repeat(service, "primary", key, value) && repeat(service, "canary", key, value);
}

static bool repeat_on_services(const struct app *app, const struct auth_key *key, cJSON *service)
{
    const char *value = text_of(map_of(app->service, key->map), key->name);

    return repeat(service, "apex", key, value) &&
           (!app_has_weights(app) || repeat_on_backends(service, key, value));
}

static bool has_other_route(const struct app *app)
{
    struct route route;

    for (const struct object *o = app_next(app, NULL); o && app->service; o = app_next(app, o)) {
        if (o != app->route.object && route_read(o, app->service, &route))
            return true;
    }
    return false;
}

/*
 * Copy the Kong plugins of the Service and the route to spec.service.apex, which annotates both
 * objects. If another route leads to the Service, copy them to the primary and canary Services
 * instead, which only the Canary's route uses. Returns whether there are any plugins.
 */
static bool repeat_plugins(const struct app *app, const struct auth_key *key, cJSON *service)
{
    const struct object *route = app_replaces_route(app) ? app->route.object : NULL;
    struct strbuf value = STRBUF_INIT;
    cJSON *plugins = build_list(NULL);
    bool has_any;

    kong_plugins_add(plugins, node_text(node_get(map_of(route, key->map), key->name)));
    kong_plugins_add(plugins, node_text(node_get(map_of(app->service, key->map), key->name)));
    kong_plugins_print(plugins, &value);
    has_any = route && has_other_route(app) ? repeat_on_backends(service, key, strbuf_str(&value))
                                            : repeat(service, "apex", key, strbuf_str(&value));
    strbuf_release(&value);
    json_free(plugins);
    return has_any;
}

bool metadata_add_auth(const struct app *app, cJSON *service)
{
    bool has_any = false;

    for (const struct auth_key *key = auth_keys; key->name && !app->wishes->in_place; key++) {
        has_any |= repeat_on_services(app, key, service);
        if (text_is(key->name, KONG_PLUGINS))
            has_any |= repeat_plugins(app, key, service);
    }
    return has_any;
}

bool metadata_add_kong_settings(const struct app *app, cJSON *service)
{
    const struct node *annotations = map_of(app->service, "annotations");
    bool has_any = false;

    for (size_t i = 0; i < node_member_count(annotations) && !app->wishes->in_place; i++) {
        const struct auth_key key = {"annotations", annotations->u.map.members[i].key};

        if (kong_is_backend_setting(key.name))
            has_any |= repeat_on_services(app, &key, service);
    }
    return has_any;
}
