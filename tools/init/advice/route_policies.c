#include "tools/init/advice/route_policies.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/takeover_files.h"

/* One application has few objects, so every key gets all of them. */
static const struct takeover_object *find_all(void *all, struct takeover_key)
{
    return all;
}

void route_add_policies(const struct app *app, struct strbuf *out)
{
    const struct object *route = app->route.object;
    const bool is_beside = namespaces_fit(route->ns, app->ns);
    struct takeover_object *all =
        or_abort(arena_alloc(app->all->arena, (app->all->count + 1) * sizeof *all));
    size_t count = 0;
    cJSON *left;

    for (const struct object *o = nullptr; (o = app_next(app, o)) != nullptr;)
        all[count++] = (struct takeover_object){o->root, or_default(o->ns, "")};
    left = takeover_policies_left(
        &(struct takeover_files){all, find_all},
        takeover_place_of(route->root, or_default(route->ns, "")),
        (struct takeover_place){route->kind, or_default(app->ns, ""), app->service_name, nullptr});
    for (const cJSON *policy = left->child; policy != nullptr; policy = policy->next) {
        if (is_beside)
            strbuf_addf(out, " and %s", policy->valuestring);
        else
            strbuf_addf(out, " and a copy of %s in namespace %s", policy->valuestring, app->ns);
        strbuf_addf(out, " names %s %s", route->kind, app->service_name);
    }
    json_free(left);
}
