#include "tools/init/advice/copies.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/containers.h"

/* Map each port's NUMBER/PROTOCOL to its name, so that their order does not matter. */
static cJSON *ports_of(struct arena *arena, const struct object *deployment)
{
    const struct node *pod = node_at(deployment->spec, "template", "spec", NULL), *port;
    cJSON *ports = cJSON_CreateObject();
    size_t cursor = 0;

    for (const struct node *container; (container = containers_next(pod, &cursor));)
        for (size_t i = 0; (port = node_item(node_get(container, "ports"), i)) != NULL; i++)
            json_set_str(ports,
                         or_abort(arena_printf(arena, "%s/%s",
                                               or_default(text_of(port, "containerPort"), ""),
                                               or_default(text_of(port, "protocol"), "TCP"))),
                         or_default(text_of(port, "name"), ""));
    return ports;
}

static cJSON *selector_of(const struct object *deployment)
{
    const struct node *selector = node_get(deployment->spec, "selector");

    return selector ? node_to_json(selector) : cJSON_CreateObject();
}

/* Does the Deployment lack a selector or an image, as only a patch can? */
static bool is_partial(const struct object *deployment)
{
    const struct node *containers =
        node_at(deployment->spec, "template", "spec", "containers", NULL);

    return !node_get(deployment->spec, "selector") || !node_get(node_item(containers, 0), "image");
}

/* Append `field` if its two values differ, and free them. */
static void compare(const char *field, cJSON *own, cJSON *other, bool is_patch, struct strbuf *out)
{
    if (!json_equal(own, other) && !(is_patch && json_is_empty(other)))
        strbuf_addf(out, "%s%s", out->len > 0 ? ", " : "", field);
    json_free(own);
    json_free(other);
}

bool copy_differs(const struct app *app, const struct object *o, struct strbuf *out)
{
    const struct object *own = app->deployment;
    const char *pods = text_of(own->spec, "replicas"), *other_pods = text_of(o->spec, "replicas");
    const bool is_patch = is_partial(o); /* it keeps what it does not name */

    if (o == own || !object_is(o, "apps", "Deployment") || !text_is(o->name, own->name) ||
        !namespaces_fit(o->ns, app->ns))
        return false;
    if (!is_same_text(pods, other_pods) && (other_pods || !is_patch))
        strbuf_addf(out, "replicas (%s, not %s)", or_default(other_pods, "unset"),
                    or_default(pods, "unset"));
    compare("ports", ports_of(app->all->arena, own), ports_of(app->all->arena, o), is_patch, out);
    compare("selector", selector_of(own), selector_of(o), is_patch, out);
    return out->len > 0;
}
