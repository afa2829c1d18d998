/* What a schema removes from an object, and what it fills in. */
#include "testbed/simkube/internal.h"

#include <stdlib.h>
#include <string.h>

/* ---- pruning ---- */

static void prune(const struct schema *s, cJSON *value, const struct schema_path *at, bool root,
                  struct sk_findings *unknown);

/* Members every object has; a custom object's metadata is looked at by its own type. */
static bool is_envelope(const char *name)
{
    return strcmp(name, "apiVersion") == 0 || strcmp(name, "kind") == 0 ||
           strcmp(name, "metadata") == 0;
}

static void prune_object(const struct schema *s, cJSON *value, const struct schema_path *at,
                         bool root, struct sk_findings *unknown)
{
    cJSON *member = value->child, *next;

    for (; member; member = next) {
        const struct schema *child = schema_member(s, member->string);
        struct schema_path here = {at, member->string, 0};

        next = member->next;
        if ((root || s->embedded) && is_envelope(member->string) && !(child && child->type_name))
            continue;
        if (child) {
            prune(child, member, &here, false, unknown);
            continue;
        }
        if (s->preserve_unknown)
            continue;
        if (unknown) {
            char *text = sk_place_text(&here);

            sk_findings_add(unknown, SK_INVALID, text ? text : "", "unknown field \"%s\"",
                            text ? text : "");
            free(text);
        }
        cJSON_Delete(cJSON_DetachItemViaPointer(value, member));
    }
}

static void prune(const struct schema *s, cJSON *value, const struct schema_path *at, bool root,
                  struct sk_findings *unknown)
{
    if (!value->child)
        return;
    if (cJSON_IsArray(value) && s->items) {
        cJSON *item;
        size_t i = 0;

        cJSON_ArrayForEach(item, value)
        {
            struct schema_path here = {at, NULL, i++};

            prune(s->items, item, &here, false, unknown);
        }
    } else if (cJSON_IsObject(value) &&
               (s->type == SCHEMA_OBJECT || s->prop_count || s->embedded)) {
        prune_object(s, value, at, root, unknown);
    }
}

void sk_schema_prune(const struct schema *s, cJSON *value, struct sk_findings *unknown)
{
    if (s)
        prune(s, value, NULL, true, unknown);
}

/* ---- defaults ---- */

void sk_schema_default(const struct schema *s, cJSON *value)
{
    cJSON *member;

    if (!s || !s->has_defaults)
        return;
    if (cJSON_IsArray(value) && s->items) {
        cJSON_ArrayForEach(member, value) sk_schema_default(s->items, member);
        return;
    }
    if (!cJSON_IsObject(value))
        return;
    for (size_t i = 0; i < s->prop_count; i++) {
        const struct schema *child = s->props[i].schema;

        member = json_get(value, s->props[i].name);
        if (child->fallback && (!member || (cJSON_IsNull(member) && !child->nullable))) {
            json_set(value, s->props[i].name, json_copy(child->fallback));
            member = json_get(value, s->props[i].name);
        }
        if (member)
            sk_schema_default(child, member);
    }
    if (s->additional && s->additional->has_defaults) {
        cJSON_ArrayForEach(member, value) sk_schema_default(s->additional, member);
    }
}

void sk_schema_drop_nulls(const struct schema *s, cJSON *value)
{
    cJSON *member = s && value ? value->child : NULL, *next;

    for (; member; member = next) {
        const struct schema *child;

        next = member->next;
        if (!member->child && !cJSON_IsNull(member))
            continue;
        child = cJSON_IsArray(value) ? s->items : schema_member(s, member->string);
        if (!child)
            continue;
        if (!cJSON_IsNull(member))
            sk_schema_drop_nulls(child, member);
        else if (cJSON_IsObject(value) && !child->nullable && child->type != SCHEMA_ANY)
            cJSON_Delete(cJSON_DetachItemViaPointer(value, member));
    }
}

void sk_drop_nulls(cJSON *value)
{
    cJSON *member = value ? value->child : NULL, *next;

    for (; member; member = next) {
        next = member->next;
        if (member->child)
            sk_drop_nulls(member);
        else if (cJSON_IsNull(member) && cJSON_IsObject(value))
            cJSON_Delete(cJSON_DetachItemViaPointer(value, member));
    }
}
