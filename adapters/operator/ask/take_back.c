/*
 * A promotion writes the copies of configs first, and the primary's pods already read them. If a
 * later write is refused, they get their old content back.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"

static const struct resource *const kinds[] = {&RESOURCE_CONFIGMAP, &RESOURCE_SECRET};
enum { KIND_COUNT = sizeof kinds / sizeof *kinds };

/*
 * Read an object from the API server, because a watch may be late. Returns NULL on error. The
 * caller frees the object.
 */
static cJSON *read_now(struct op_tick *t, const struct resource *r, const char *name)
{
    struct kube_error error;
    cJSON *object = NULL;

    (void)kube_get(t->op->o.kube, r, t->job->ns, name, &object, &error);
    return object;
}

static cJSON *primary_template(struct op_tick *t)
{
    char *name = build_join(t->spec->target_name, "-primary");
    cJSON *primary = read_now(t, target_traits(t->spec->target_kind)->resource, name);
    cJSON *template = build_copy(json_at(primary, "spec", "template", NULL));

    json_free(primary);
    free(name);
    return template;
}

void take_back_prepare(struct op_tick *t, const struct object_plan *plan, cJSON **before)
{
    if (plan->code != 0 || !deviates(&t->op->o, PROMOTE_CHECKED))
        return;
    for (size_t i = 0; i + 1 < plan->count; i++) {
        const struct object_write *w = &plan->writes[i];
        cJSON *copies;

        if (w->verb == WRITE_POST || (w->resource != kinds[0] && w->resource != kinds[1]))
            continue;
        if (*before == NULL)
            *before = build_object("template", primary_template(t), NULL);
        copies = build_child(*before, w->resource->kind);
        if (json_get(copies, w->name) == NULL) /* an earlier try may have overwritten it */
            build_set(copies, w->name, read_now(t, w->resource, w->name));
    }
}

static void restore(struct op_tick *t, const struct resource *r, const cJSON *old)
{
    cJSON *now = read_now(t, r, old->string), *copy;
    const cJSON *version = json_at(now, "metadata", "resourceVersion", NULL);
    struct object_plan plan = {.ns = t->job->ns};

    if (json_equal(version, json_at(old, "metadata", "resourceVersion", NULL))) {
        json_free(now);
        return;
    }
    copy = build_copy(old);
    json_remove(json_get(copy, "metadata"), "uid");
    json_remove(json_get(copy, "metadata"), "resourceVersion");
    build_set(json_get(copy, "metadata"), "resourceVersion", build_copy(version));
    plan_write(&plan, now ? WRITE_PUT : WRITE_POST, r, old->string, copy, "%s", "");
    if (write_apart(t, &plan) != 0)
        strbuf_addf(&t->text, "; %s %s.%s could not get its old content back", r->kind, old->string,
                    t->job->ns);
    json_free(now);
}

/*
 * Does `code` mean that a write has certainly failed? Without an answer from the server, the write
 * of the primary may still land.
 */
static bool was_answered(int code)
{
    return code == -EACCES || code == -EINVAL || code == -EAGAIN || code == -EIO ||
           code == -ENOENT || code == -ECANCELED;
}

void take_back_copies(struct op_tick *t, const cJSON *before, int code)
{
    cJSON *template;
    bool untouched;

    if (before == NULL || !was_answered(code))
        return;
    template = primary_template(t);
    untouched = template != NULL && json_equal(template, json_get(before, "template"));
    json_free(template);
    for (size_t i = 0; i < KIND_COUNT && untouched; i++) {
        for (const cJSON *m = build_members(json_get(before, kinds[i]->kind)); m; m = m->next)
            restore(t, kinds[i], m);
    }
}
