#include "tools/init/advice/overlays.h"

/*
 * Does `o` belong to the application? A route, Service or autoscaler with the application's name
 * counts too, because a patch may connect it to the application.
 */
static bool is_part_of_app(const struct app *app, const struct object *o)
{
    const char *version = text_of(o->root, "apiVersion");
    const bool is_route = version && route_kind_of(version, o->kind) <= ROUTE_INGRESS;
    struct route route;

    if (o == app->deployment || o == app->service || o == app->autoscaler || o == app->former)
        return true;
    if (app->service && route_read(o, app->service, &route))
        return true;
    return (is_route || object_is(o, "", "Service") || node_get(o->spec, "scaleTargetRef")) &&
           (text_is(o->name, app->deployment->name) || text_is(o->name, app->service_name));
}

struct patched_object overlays_find_patched(struct kustomizations *k, const struct objects *all,
                                            const struct object *deployment,
                                            struct app_wishes wishes)
{
    const char *why;
    struct app app;

    wishes.prometheus = NULL;
    (void)app_find(&app, all, deployment, &wishes, &why); /* a patch may end a refusal */
    for (const struct object *o = NULL; (o = app_next(&app, o));) {
        const char *overlay =
            is_part_of_app(&app, o) ? kustomizations_patcher(k, o->file, o->kind, o->name) : NULL;

        if (overlay)
            return (struct patched_object){o, overlay};
    }
    return (struct patched_object){0};
}
