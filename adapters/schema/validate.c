/* Walk a document beside its schema, and report each keyword that a value breaks. */
#include "adapters/schema/schema.h"

#include "adapters/base/chars.h"
#include "adapters/base/time.h"

struct walk {
    schema_on_breach *on_breach;
    void *ctx;
    bool valid;
};

static void validate(struct walk *w, const struct schema_visit *at);

static void breach(struct walk *w, const struct schema_visit *at, enum schema_keyword keyword,
                   size_t count)
{
    w->valid = false;
    if (w->on_breach)
        w->on_breach(w->ctx, at, keyword, count);
}

static void validate_size(struct walk *w, const struct schema_visit *at, size_t size,
                          struct schema_bounds bounds, enum schema_keyword too_small,
                          enum schema_keyword too_large)
{
    if (size < bounds.min || size > bounds.max)
        breach(w, at, size < bounds.min ? too_small : too_large, size);
}

static bool has_format(const struct schema *s, const char *name)
{
    return s->format && strcmp(s->format, name) == 0;
}

/* ---- objects and lists ---- */

static void validate_map(struct walk *w, const struct schema_visit *at)
{
    const struct schema *s = at->schema;
    const struct node *map = at->value;

    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];
        const struct schema *child = schema_member(s, m->key);
        const struct schema_path path = {at->path, m->key, 0};

        if (child)
            validate(w, &(struct schema_visit){child, m->value, m, &path});
        else if (s->closed)
            breach(w, &(struct schema_visit){s, m->value, m, &path}, KEYWORD_PROPERTIES, 0);
    }
    for (size_t i = 0; i < s->required_count; i++) {
        const struct schema_path path = {at->path, s->required[i], 0};

        if (!node_member(map, s->required[i]))
            breach(w, &(struct schema_visit){s, map, NULL, &path}, KEYWORD_REQUIRED, 0);
    }
    validate_size(w, at, map->u.map.count, s->member_count, KEYWORD_MIN_PROPERTIES,
                  KEYWORD_MAX_PROPERTIES);
}

static bool equals_json(const struct node *n, const cJSON *json)
{
    cJSON *own;
    bool equal;

    if (n->kind == NODE_STRING)
        return cJSON_IsString(json) && node_is(n, json->valuestring);
    own = node_to_json(n);
    equal = json_equal(own, json);
    json_free(own);
    return equal;
}

static bool same_value(const struct node *a, const struct node *b)
{
    cJSON *json = a && b ? node_to_json(b) : NULL;
    bool same = json ? equals_json(a, json) : a == b;

    json_free(json);
    return same;
}

static bool same_item(const struct schema *list, const struct node *a, const struct node *b)
{
    for (size_t i = 0; i < list->list_key_count; i++)
        if (!same_value(node_get(a, list->list_keys[i]), node_get(b, list->list_keys[i])))
            return false;
    return !list->is_set || same_value(a, b);
}

static bool stands_twice(const struct schema *list, struct node *const *items, size_t index)
{
    for (size_t i = 0; (list->is_set || list->list_key_count > 0) && i < index; i++)
        if (same_item(list, items[i], items[index]))
            return true;
    return false;
}

static void validate_list(struct walk *w, const struct schema_visit *at)
{
    const struct schema *s = at->schema;
    const struct node *list = at->value;

    validate_size(w, at, list->u.list.count, s->item_count, KEYWORD_MIN_ITEMS, KEYWORD_MAX_ITEMS);
    for (size_t i = 0; s->items && i < list->u.list.count; i++) {
        const struct schema_path path = {at->path, NULL, i};
        const struct schema_visit item = {s->items, list->u.list.items[i], NULL, &path};

        validate(w, &item);
        if (stands_twice(s, list->u.list.items, i))
            breach(w, &item, KEYWORD_LIST_TYPE, 0);
    }
}

/* ---- single values ---- */

static void validate_string(struct walk *w, const struct schema_visit *at)
{
    const struct schema *s = at->schema;
    const struct node *n = at->value;
    int64_t ms;

    if (s->length.min > 0 || s->length.max < SIZE_MAX)
        /* The API server measures length in characters, not bytes. */
        validate_size(w, at, part_characters(n->text, n->text_len), s->length, KEYWORD_MIN_LENGTH,
                      KEYWORD_MAX_LENGTH);
    if (!schema_pattern_accepts(s, n->text, n->text_len))
        breach(w, at, KEYWORD_PATTERN, 0);
    if (has_format(s, "date-time") && !kube_time_parse(n->text, &ms))
        breach(w, at, KEYWORD_DATE_TIME, 0);
}

static void validate_number(struct walk *w, const struct schema_visit *at)
{
    const struct schema *s = at->schema;
    double n = at->value->kind == NODE_INT ? (double)at->value->u.integer : at->value->u.number;

    if (s->has_min && (s->min_open ? n <= s->min : n < s->min))
        breach(w, at, KEYWORD_MINIMUM, 0);
    else if (s->has_max && (s->max_open ? n >= s->max : n > s->max))
        breach(w, at, KEYWORD_MAXIMUM, 0);
    else if ((n < INT32_MIN || n > INT32_MAX) && has_format(s, "int32"))
        breach(w, at, KEYWORD_INT32, 0);
}

static bool is_a_choice(const cJSON *choices, const struct node *n)
{
    for (const cJSON *choice = choices->child; choice; choice = choice->next)
        if (equals_json(n, choice))
            return true;
    return false;
}

/* Return the node's kind. A whole float such as 10.0 is an integer, as it is for the API server. */
static enum node_kind kind_of(const struct node *n)
{
    bool whole = n->kind == NODE_FLOAT && n->u.number >= -0x1p53 && n->u.number <= 0x1p53 &&
                 (double)(int64_t)n->u.number == n->u.number;

    return whole ? NODE_INT : n->kind;
}

/* ---- combinations ---- */

static bool fits(const struct schema *s, const struct node *value)
{
    return schema_validate(&(struct schema_visit){.schema = s, .value = value}, NULL, NULL);
}

static size_t count_fitting(const struct schema_list *alternatives, const struct node *value)
{
    size_t count = 0;

    for (size_t i = 0; i < alternatives->count; i++)
        count += fits(alternatives->items[i], value);
    return count;
}

static void validate_combined(struct walk *w, const struct schema_visit *at)
{
    const struct schema *s = at->schema;
    size_t fitting = s->one_of.count > 0 ? count_fitting(&s->one_of, at->value) : 1;

    if (fitting != 1)
        breach(w, at, KEYWORD_ONE_OF, fitting);
    if (s->any_of.count > 0 && count_fitting(&s->any_of, at->value) == 0)
        breach(w, at, KEYWORD_ANY_OF, 0);
    for (size_t i = 0; i < s->all_of.count; i++)
        validate(w, &(struct schema_visit){s->all_of.items[i], at->value, at->member, at->path});
    if (s->not_this && fits(s->not_this, at->value))
        breach(w, at, KEYWORD_NOT, 0);
    for (size_t i = 0; i < s->rule_count; i++)
        if (!s->rules[i].holds(at->value))
            breach(w, at, KEYWORD_RULE, i);
}

static void validate(struct walk *w, const struct schema_visit *at)
{
    const struct schema *s = at->schema;
    enum node_kind kind = kind_of(at->value);

    if (kind == NODE_NULL && s->nullable)
        return;
    if (!schema_type_takes(s->type, kind)) {
        breach(w, at, KEYWORD_TYPE, 0);
        return;
    }
    if (kind == NODE_MAP)
        validate_map(w, at);
    else if (kind == NODE_LIST)
        validate_list(w, at);
    else if (kind == NODE_STRING)
        validate_string(w, at);
    else if (kind == NODE_INT || kind == NODE_FLOAT)
        validate_number(w, at);
    if (s->choices && !is_a_choice(s->choices, at->value))
        breach(w, at, KEYWORD_ENUM, 0);
    validate_combined(w, at);
}

bool schema_validate(const struct schema_visit *at, schema_on_breach *on_breach, void *ctx)
{
    struct walk w = {on_breach, ctx, true};

    validate(&w, at);
    return w.valid;
}
