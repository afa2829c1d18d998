#include "adapters/router/keep_unknown.h"

#include <string.h>

#include "adapters/base/json_build.h"

/*
 * Find the entry of `list` that corresponds to `entry`, which is at `index` in another list of
 * `count` entries. Match by name, or by position if it has no name. Returns NULL if there is none.
 */
static const cJSON *same_entry(const cJSON *list, const cJSON *entry, size_t index, size_t count)
{
    const char *name = json_str(entry, "name");

    if (name == NULL)
        return json_count(list) == count ? cJSON_GetArrayItem(list, (int)index) : NULL;
    for (const cJSON *e = list->child; e != NULL; e = e->next) {
        if (strcmp(json_text(e, "name"), name) == 0)
            return e;
    }
    return NULL;
}

static void keep_in_list(const struct shape *shape, cJSON *target, const cJSON *source)
{
    size_t count = json_count(target), index = 0;

    if (!cJSON_IsArray(source))
        return;
    for (cJSON *t = target->child; t != NULL; t = t->next, index++)
        keep_unknown_within(shape->of, t, same_entry(source, t, index, count));
}

void keep_unknown_within(const struct shape *shape, cJSON *target, const cJSON *source)
{
    if (shape->kind == SHAPE_LIST && cJSON_IsArray(target))
        keep_in_list(shape, target, source);
    if (shape->kind != SHAPE_STRUCT || !cJSON_IsObject(target) || !cJSON_IsObject(source))
        return;
    for (const struct field *f = shape->fields; f->name != NULL; f++) {
        cJSON *inner = json_get(target, f->name);

        if (inner != NULL)
            keep_unknown_within(f->shape, inner, json_get(source, f->name));
    }
    shape_keep_unknown(shape, target, source);
}
