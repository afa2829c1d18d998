#include "adapters/workload/render.h"

#include "adapters/base/json_build.h"

#include <errno.h>
#include <string.h>

/* ---- the objects at hand as a world ---- */

struct shelf {
    const struct given_objects *objects;
    const cJSON *target;
    const char *ns;
};

static bool is_object(const struct shelf *s, const cJSON *o, const struct resource *r,
                      const char *name)
{
    const cJSON *metadata = json_get(o, "metadata");

    return strcmp(json_text(o, "kind"), r->kind) == 0 &&
           strcmp(json_text(metadata, "name"), name) == 0 &&
           strcmp(json_str_or(metadata, "namespace", s->ns), s->ns) == 0;
}

static int shelf_get(void *self, const struct resource *r, const char *ns, const char *name,
                     cJSON **ret_object, struct strbuf *reterr_text)
{
    const struct shelf *s = self;
    cJSON *found = s->target && is_object(s, s->target, r, name)
                       ? build_copy(s->target)
                       : given_object(s->objects, NULL, r->kind, s->ns, name);

    (void)ns;
    if (found == NULL) {
        resource_not_found(r, name, reterr_text);
        return -ENOENT;
    }
    *ret_object = found;
    return 0;
}

/* What was not given is not tracked: the primary uses the original. */
static int shelf_config(void *self, const struct resource *r, const char *ns, const char *name,
                        struct config_facts *ret_facts, struct strbuf *reterr_text)
{
    cJSON *object = NULL;
    size_t len = reterr_text->len;

    memset(ret_facts, 0, sizeof(*ret_facts));
    if (shelf_get(self, r, ns, name, &object, reterr_text) != 0) {
        reterr_text->len = len;
        return 0;
    }
    config_facts_of(object, r == &RESOURCE_SECRET, true, ret_facts);
    json_free(object);
    return 0;
}

static void take_writes(struct object_plan *result, cJSON *list)
{
    for (size_t i = 0; i < result->count; i++) {
        if (result->writes[i].verb == WRITE_POST)
            build_append(list, build_copy(result->writes[i].object));
    }
}

int workload_render(void *self, const struct canary *canary, const cJSON *object,
                    const cJSON *target, const struct given_objects *objects, cJSON *list,
                    struct strbuf *reterr_text)
{
    struct shelf shelf = {objects, target, canary->spec.ns};
    struct object_reader world = {&shelf, shelf_get};
    struct workload_options options = {.deviations = PROFILE_DEFAULT};
    struct workload_request q = {
        .canary = canary, .object = object, .options = &options, .world = &world};
    struct object_plan result;
    int code;

    if (target == NULL)
        return 0;
    if (self)
        options = *(const struct workload_options *)self;
    options.config = shelf_config;
    options.config_self = &shelf;
    code = workload_initialize(&q, &result);
    if (code == 0)
        take_writes(&result, list);
    else
        strbuf_adds(reterr_text, strbuf_str(&result.error));
    plan_release(&result);
    if (code == 0 && canary->objects.scaler.given) {
        if (scaler_reconcile(&q, true, &result) == 0)
            take_writes(&result, list);
        plan_release(&result);
    }
    return code;
}
