#include "tools/init/metadata.h"

#include "adapters/base/json_build.h"
#include "adapters/router/auth_metadata.h"
#include "adapters/router/service.h"
#include "tools/init/monitors.h"

static const struct node *map_of(const struct object *o, const char *map)
{
    return o ? node_at(o->root, "metadata", map, NULL) : NULL;
}

/* ---- authentication ---- */

static bool repeat(cJSON *service, const char *field, const struct auth_key *key, const char *value)
{
    if (value == NULL || *value == '\0')
        return false;
    build_set(build_child(build_child(service, field), key->map), key->name, build_str(value));
    return true;
}

/* spec.service.apex is for both the Service and the route, so it gets the plugins of both. */
static bool repeat_plugins(const struct app *app, const struct auth_key *key, cJSON *service)
{
    const struct object *route = app_replaces_route(app) ? app->route.object : NULL;
    struct strbuf value = STRBUF_INIT;
    cJSON *plugins = build_list(NULL);
    bool has_any;

    kong_plugins_add(plugins, node_text(node_get(map_of(route, key->map), key->name)));
    kong_plugins_add(plugins, node_text(node_get(map_of(app->service, key->map), key->name)));
    kong_plugins_print(plugins, &value);
    has_any = repeat(service, "apex", key, strbuf_str(&value));
    strbuf_release(&value);
    json_free(plugins);
    return has_any;
}

bool metadata_add_auth(const struct app *app, cJSON *service)
{
    bool has_any = false;

    for (const struct auth_key *key = auth_keys; key->name && !app->wishes->in_place; key++) {
        const char *value = text_of(map_of(app->service, key->map), key->name);

        has_any |= text_is(key->name, KONG_PLUGINS) ? repeat_plugins(app, key, service)
                                                    : repeat(service, "apex", key, value);
        if (app_has_weights(app)) {
            (void)repeat(service, "primary", key, value);
            (void)repeat(service, "canary", key, value);
        }
    }
    return has_any;
}

/* ---- all other keys ---- */

/* Deploy tools write these for their own use, or to say which application an object belongs to. */
static bool is_of_deploy_tool(const char *key)
{
    static const char *const names[] = {"app", "chart", "release", "heritage"};
    static const char *const domains[] = {"app.kubernetes.io/",
                                          "kubectl.kubernetes.io/",
                                          "config.kubernetes.io/",
                                          "config.k8s.io/",
                                          "applyset.kubernetes.io/",
                                          "helm.sh/",
                                          "argocd.argoproj.io/",
                                          "fluxcd.io/",
                                          "kapp.k14s.io/",
                                          "skaffold.dev/",
                                          "werf.io/",
                                          "coalmine.dev/"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (text_is(key, names[i]))
            return true;
    for (size_t i = 0; i < sizeof domains / sizeof *domains; i++) {
        const char *at = strstr(key, domains[i]);

        if (at && (at == key || at[-1] == '.'))
            return true;
    }
    return false;
}

/* The caller frees it. Only its labels and annotations are complete. */
static cJSON *written_service(const struct app *app)
{
    const struct node *former = app->former ? node_get(app->former->spec, "service") : NULL;
    cJSON *service = former ? node_to_json(former) : monitors_service_marks(app);

    if (former == NULL)
        (void)metadata_add_auth(app, service);
    return service;
}

static bool is_kept(const struct app *app, const struct object *o, const cJSON *service,
                    const char *map, const char *key)
{
    if (is_of_deploy_tool(key) || json_at(service, "apex", map, key, NULL))
        return true;
    if (o != app->service)
        return false;
    if (text_is(map, "labels"))
        return text_is(key, renamed_label(app->deployment));
    return app_has_weights(app) && service_annotation_is_copied(key);
}

static bool add_lacking(const struct app *app, const struct object *o, const char *map,
                        const char *before, struct strbuf *out)
{
    const struct node *own = map_of(o, map);
    cJSON *service = written_service(app);
    struct strbuf keys = STRBUF_INIT;
    size_t count = 0;

    for (size_t i = 0; i < node_member_count(own); i++) {
        const char *key = own->u.map.members[i].key;

        if (!is_kept(app, o, service, map, key))
            strbuf_addf(&keys, "%s%s", count++ > 0 ? ", " : "", key);
    }
    if (count > 0) /* one key gets the singular */
        strbuf_addf(out, "%s%.*s %s", before, (int)strlen(map) - (count == 1), map,
                    strbuf_str(&keys));
    strbuf_release(&keys);
    json_free(service);
    return count > 0;
}

bool metadata_add_lacking(const struct app *app, const struct object *o, struct strbuf *out)
{
    const bool lacks_annotations = add_lacking(app, o, "annotations", "", out);

    return add_lacking(app, o, "labels", lacks_annotations ? " and " : "", out) ||
           lacks_annotations;
}
