/* A target as a flight record keeps it: all that makes its revision, and no secret. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/json_node.h"
#include "adapters/flight/upgrade.h"
#include "adapters/flight/upgrade_int.h"
#include "adapters/router/objectmap.h"
#include "adapters/workload/workload.h"

/*
 * May the strings below the member `name` be secret? They are replaced with a placeholder before
 * the target is hashed and recorded.
 */
static bool may_be_secret(const char *name)
{
    static const char *const names[] = {"value", "args",       "command",
                                        "data",  "stringData", "annotations"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strcmp(names[i], name) == 0)
            return true;
    }
    return false;
}

static void hide(cJSON *v, bool hidden)
{
    if (hidden && cJSON_IsString(v) && *v->valuestring)
        json_node_set_text(v, "x");
    for (cJSON *m = cJSON_IsObject(v) || cJSON_IsArray(v) ? v->child : NULL; m; m = m->next)
        hide(m, hidden || (m->string && may_be_secret(m->string)));
}

static cJSON *shown(const cJSON *target)
{
    const cJSON *metadata = json_get(target, "metadata");
    cJSON *spec = build_copy(json_get(target, "spec"));

    hide(spec, false);
    return build_object("apiVersion", build_copy(json_get(target, "apiVersion")), "kind",
                        build_copy(json_get(target, "kind")), "metadata",
                        build_object("name", build_copy(json_get(metadata, "name")), "namespace",
                                     build_copy(json_get(metadata, "namespace")), NULL),
                        "spec", spec, NULL);
}

bool target_hash(const struct canary *canary, const cJSON *object,
                 char ret_hash[WORKLOAD_HASH_SIZE])
{
    const struct object_ref *ref = &canary->objects.target;
    const struct resource *r =
        resource_find(*ref->api_version ? ref->api_version : "apps/v1", ref->kind);
    const struct workload_options options = {.deviations = canary->spec.deviations};
    struct strbuf error = STRBUF_INIT;
    struct objectmap map;
    struct object_reader world;
    /* Without a status: what was decided before must not lend its name. */
    struct workload_request q = {.canary = canary, .options = &options, .world = &world};
    bool ok = false;

    objectmap_init(&map);
    world = objectmap_world(&map);
    if (r) {
        objectmap_put(&map, r, canary->spec.ns, ref->name, build_copy(object));
        ok = workload_revision(&q, ret_hash, &error) == 0;
    }
    strbuf_release(&error);
    objectmap_release(&map);
    return ok;
}

char *target_note(const struct canary *canary, const cJSON *target,
                  char ret_hash[WORKLOAD_HASH_SIZE])
{
    cJSON *object = shown(target), *note;
    char *text;

    if (!target_hash(canary, object, ret_hash)) {
        json_free(object);
        return NULL;
    }
    note = build_object("hash", build_str(ret_hash), "object", object, NULL);
    text = json_print(note);
    json_free(note);
    return text;
}
