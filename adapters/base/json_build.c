#include "adapters/base/json_build.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_node.h"

void *or_abort(void *memory)
{
    if (memory == NULL)
        abort();
    return memory;
}

cJSON *build_str(const char *s)
{
    return s == NULL ? NULL : or_abort(json_node_text(s, strlen(s)));
}

cJSON *build_given(const char *s)
{
    return s == NULL || *s == '\0' ? NULL : build_str(s);
}

cJSON *build_strf(const char *format, ...)
{
    struct strbuf b = STRBUF_INIT;
    va_list args;
    cJSON *v;

    va_start(args, format);
    strbuf_addv(&b, format, args);
    va_end(args);
    if (b.failed)
        abort();
    v = build_str(strbuf_str(&b));
    strbuf_release(&b);
    return v;
}

char *build_text(const char *format, ...)
{
    struct strbuf b = STRBUF_INIT;
    va_list args;

    va_start(args, format);
    strbuf_addv(&b, format, args);
    va_end(args);
    if (b.failed)
        abort();
    if (b.len == 0)
        strbuf_add(&b, "", 0);
    return or_abort(strbuf_detach(&b));
}

char *build_join(const char *a, const char *b)
{
    size_t a_len = strlen(a), b_len = strlen(b);
    char *text = or_abort(malloc(a_len + b_len + 1));

    memcpy(text, a, a_len);
    memcpy(text + a_len, b, b_len + 1);
    return text;
}

char *build_dup(const char *s)
{
    return build_join(s, "");
}

cJSON *build_int(int64_t value)
{
    return or_abort(json_new_int(value));
}

cJSON *build_bool(bool value)
{
    return or_abort(json_node_new(value ? cJSON_True : cJSON_False));
}

cJSON *build_copy(const cJSON *v)
{
    return v == NULL ? NULL : or_abort(json_copy(v));
}

cJSON *build_own(cJSON *v)
{
    return v == NULL ? NULL : or_abort(json_own(v));
}

void build_set(cJSON *object, const char *name, cJSON *value)
{
    if (value == NULL)
        return;
    if (!cJSON_IsObject(object)) {
        json_free(
            value); /* something else stands where people or controllers should have an object */
        return;
    }
    if (json_set(object, name, value) != 0)
        abort();
}

void build_append_once(cJSON *list, cJSON *item)
{
    if (json_list_has(list, item))
        json_free(item);
    else
        build_append(list, item);
}

void build_set_or_remove(cJSON *object, const char *name, cJSON *value)
{
    if (json_is_empty(value)) {
        json_free(value);
        json_remove(object, name);
    } else {
        build_set(object, name, value);
    }
}

cJSON *build_child(cJSON *object, const char *name)
{
    if (!cJSON_IsObject(json_get(object, name)))
        build_set(object, name, build_object(NULL));
    return json_get(object, name);
}

const cJSON *build_members(const cJSON *v)
{
    return cJSON_IsObject(v) ? v->child : NULL;
}

void build_append(cJSON *list, cJSON *item)
{
    if (item == NULL)
        return;
    if (!cJSON_IsArray(list)) {
        json_free(item);
        return;
    }
    if (!cJSON_AddItemToArray(list, item))
        abort();
}

cJSON *build_object(const char *name, ...)
{
    cJSON *object = or_abort(json_node_new(cJSON_Object));
    va_list args;

    va_start(args, name);
    for (const char *n = name; n != NULL; n = va_arg(args, const char *))
        build_set(object, n, va_arg(args, cJSON *));
    va_end(args);
    return object;
}

cJSON *build_list(cJSON *first, ...)
{
    cJSON *list = or_abort(json_node_new(cJSON_Array));
    va_list args;

    va_start(args, first);
    for (cJSON *item = first; item != NULL; item = va_arg(args, cJSON *))
        build_append(list, item);
    va_end(args);
    return list;
}

static int compare_members(const void *a, const void *b)
{
    const cJSON *const *left = a;
    const cJSON *const *right = b;

    return strcmp((*left)->string, (*right)->string);
}

const cJSON **build_sorted(const cJSON *object, size_t *ret_count)
{
    size_t count = json_count(object), i = 0;
    const cJSON **members;

    *ret_count = count;
    if (count == 0)
        return NULL;
    members = or_abort(calloc(count, sizeof(*members)));
    for (const cJSON *m = object->child; m != NULL; m = m->next)
        members[i++] = m;
    qsort(members, count, sizeof(*members), compare_members);
    return members;
}

bool json_is_empty(const cJSON *v)
{
    return json_count(v) == 0;
}

size_t json_count(const cJSON *v)
{
    size_t count = 0;

    if (!cJSON_IsArray(v) && !cJSON_IsObject(v))
        return 0;
    for (const cJSON *item = v->child; item != NULL; item = item->next)
        count++;
    return count;
}

bool maps_equal(const cJSON *a, const cJSON *b)
{
    if (json_is_empty(a) || json_is_empty(b))
        return json_is_empty(a) && json_is_empty(b);
    return json_equal(a, b);
}

const char *json_text(const cJSON *v, const char *name)
{
    return json_str_or(v, name, "");
}

cJSON *condition_find(const cJSON *status, const char *type)
{
    cJSON *c;

    cJSON_ArrayForEach(c, json_get(status, "conditions"))
    {
        const char *have = json_text(c, "type");

        if (have[0] == type[0] && strcmp(have, type) == 0)
            return c;
    }
    return NULL;
}

bool json_list_holds(const cJSON *list, const char *text)
{
    for (const cJSON *item = list ? list->child : NULL; item; item = item->next) {
        if (cJSON_IsString(item) && strcmp(item->valuestring, text) == 0)
            return true;
    }
    return false;
}
