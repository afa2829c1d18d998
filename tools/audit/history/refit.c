#include "tools/audit/history/refit.h"

#include <errno.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/metrics/promql/query_window.h"
#include "tools/audit/base/spool.h"
#include "tools/init/app.h"

static void add_object(void *objects, const char *file, struct file_home home, const char *json)
{
    struct objects *all = objects;
    struct diags diags;

    diags_init(&diags, all->arena);
    (void)objects_read(all, &diags, file, home, json, strlen(json)); /* it was read before */
    diags_release(&diags);
}

static void add_json(struct objects *all, const struct whatif_source *beside, const cJSON *object)
{
    char *text = or_abort(json_print(object));

    add_object(all, beside->file, (struct file_home){.place = "", .ns = beside->canary.spec.ns},
               text);
    free(text);
}

/*
 * Find the Canary's target Deployment, or NULL. Of several, take the nearest to the Canary's file.
 */
static const struct object *find_target(struct objects *all, const struct whatif_source *source)
{
    const struct object *from = NULL;

    if (!objects_index(all))
        return NULL;
    for (size_t i = 0; !from && i < all->count; i++)
        if (text_is(all->items[i].file, source->file))
            from = &all->items[i];
    for (const struct object *o = NULL; (o = object_after(all, from, o));)
        if (object_is(o, "apps", "Deployment") && text_is(o->name, source->canary.spec.target_name))
            return o;
    return NULL;
}

/*
 * Read the objects of the Canary's namespace into `all` (only the Canary if `spool` is NULL), and
 * return its target. A missing Deployment is replaced by a stub, because its name is enough to find
 * the series of its pods.
 */
static const struct object *read_target(struct objects *all, struct spool *spool,
                                        const struct whatif_source *source)
{
    const struct spec *spec = &source->canary.spec;
    const struct object *target;
    cJSON *named;

    if (spool)
        spool_each_object(spool, spec->ns, add_object, all);
    else
        add_json(all, source, source->object);
    target = find_target(all, source);
    if (target)
        return target;
    named =
        build_object("apiVersion", build_str("apps/v1"), "kind", build_str("Deployment"),
                     "metadata", build_object("name", build_str(spec->target_name), NULL), NULL);
    add_json(all, source, named);
    json_free(named);
    return find_target(all, source);
}

static struct audit_refit refit_of(struct arena *arena, const struct app *app)
{
    const struct judging *j = &app->judging;
    const struct requests *r = &j->requests;
    const char *suffix = r->is_mean ? "_count" : "_bucket";
    struct audit_refit found = {.percentile_max_ms = r->is_mean ? 0 : j->duration_max_ms,
                                .mean_max_ms =
                                    r->is_mean ? j->duration_max_ms : app->analysis.mean_max_ms};

    if (query_span_ms(j->past) > 60 * MINUTE_MS)
        return found;
    found.counter = prometheus_selector(arena, r->counter, "", r->matchers);
    if (j->duration_max_ms > 0)
        found.duration = prometheus_selector(arena, r->duration,
                                             r->duration_is_native ? "" : suffix, r->matchers);
    return found;
}

int refit_ask(const struct past *p, const struct whatif_setup *s, struct audit_refit *ret_refit,
              const char **reterr)
{
    const struct spec *spec = &s->source.canary.spec;
    const char *why = NULL;
    struct prometheus server = {asking_server(&p->asking, &why), p->server.http, p->server.clock,
                                .at_ms = p->server.until_ms};
    struct app_wishes wishes = {.prometheus = &server,
                                .metrics_label = args_get(p->args, "metrics-label", NULL),
                                .in_place = spec->in_place};
    struct objects all = {.arena = s->arena};
    const struct object *target = read_target(&all, p->spool, &s->source);
    struct app app;
    int rc;

    *ret_refit = (struct audit_refit){0};
    if (!server.provider || !target || spec->target_kind != TARGET_DEPLOYMENT)
        return 0;
    rc = app_find(&app, &all, target, &wishes, &why);
    if (rc == -EINVAL) { /* its route is not at hand, but the pods' own series may be */
        wishes.provider = "kubernetes";
        rc = app_find(&app, &all, target, &wishes, &why);
    }
    if (rc == 0 && app.judging.tried)
        *ret_refit = refit_of(s->arena, &app);
    if (rc != -EIO || !server.is_unavailable)
        return 0;
    *reterr = why;
    return rc;
}
