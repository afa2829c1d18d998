/* Read a schema once, into a form that is quick to apply. */
#include "adapters/schema/schema.h"

#include <stdlib.h>

#include "adapters/base/pattern.h"
#include "engine/hash.h"

/* ---- types and members ---- */

#define KIND(name) (1u << NODE_##name)
static const struct {
    const char *name;
    unsigned kinds;
} types[] = {
    [SCHEMA_ANY] = {"any", ~0u},
    [SCHEMA_OBJECT] = {"object", KIND(MAP)},
    [SCHEMA_LIST] = {"array", KIND(LIST)},
    [SCHEMA_STRING] = {"string", KIND(STRING)},
    [SCHEMA_INTEGER] = {"integer", KIND(INT)},
    [SCHEMA_NUMBER] = {"number", KIND(INT) | KIND(FLOAT)},
    [SCHEMA_BOOLEAN] = {"boolean", KIND(BOOL)},
    [SCHEMA_INT_OR_STRING] = {"integer,string", KIND(INT) | KIND(STRING)},
    [SCHEMA_QUANTITY] = {"string", KIND(INT) | KIND(FLOAT) | KIND(STRING)},
};

const char *schema_type_name(enum schema_type type)
{
    return types[type].name;
}

bool schema_type_takes(enum schema_type type, enum node_kind kind)
{
    return (types[type].kinds >> kind & 1) != 0;
}

struct schema *schema_new(struct arena *arena, enum schema_type type)
{
    struct schema *s = arena_alloc(arena, sizeof *s);

    if (s) {
        s->type = type;
        s->member_count.max = s->item_count.max = s->length.max = SIZE_MAX;
    }
    return s;
}

static inline int by_name(const void *left, const void *right)
{
    const struct schema_property *a = left, *b = right;
    int order = (unsigned char)a->name[0] - (unsigned char)b->name[0];

    return order != 0 || a->name == b->name ? order : strcmp(a->name, b->name);
}

void schema_sort_properties(struct schema *s)
{
    if (s->prop_count > 1)
        qsort(s->props, s->prop_count, sizeof *s->props, by_name);
}

const struct schema *schema_property(const struct schema *s, const char *name)
{
    const struct schema_property wanted = {.name = name}, *found = NULL;

    if (s->prop_count > 0)
        found = bsearch(&wanted, s->props, s->prop_count, sizeof wanted, by_name);
    return found ? found->schema : NULL;
}

const struct schema *schema_member(const struct schema *s, const char *name)
{
    const struct schema *listed = s ? schema_property(s, name) : NULL;

    return listed || !s ? listed : s->additional;
}

/* ---- patterns ---- */

enum { ACCEPTED_SLOTS = 32, ACCEPTED_BYTES = 24 };

/* A regular expression, compiled when first needed, and short texts that it has accepted. */
struct schema_pattern {
    struct pattern *compiled;
    bool tried;
    char accepted[ACCEPTED_SLOTS][ACCEPTED_BYTES];
};

static void pattern_release(void *pattern)
{
    struct schema_pattern *p = pattern;

    pattern_free(p->compiled);
    free(p);
}

bool schema_pattern_accepts(const struct schema *s, const char *text, size_t len)
{
    struct schema_pattern *p = s->pattern;
    const char *unused;
    char *slot = NULL;

    if (!p)
        return true;
    if (memchr(text, 0, len))
        return false;
    if (len > 0 && len < ACCEPTED_BYTES)
        slot = p->accepted[fnv1a_32(FNV1A_32_INIT, text, len) % ACCEPTED_SLOTS];
    if (slot && strcmp(slot, text) == 0)
        return true;
    if (!p->tried)
        p->compiled = pattern_compile(s->pattern_text, &unused);
    p->tried = true;
    if (p->compiled && !pattern_is_in(p->compiled, text))
        return false;
    if (slot)
        memcpy(slot, text, len + 1);
    return true;
}

/* ---- x-kubernetes-validations ---- */

static bool service_has_port(const struct node *self)
{
    const struct node *group = node_get(self, "group");
    const struct node *kind = node_get(self, "kind");
    bool core = group == NULL || group->text_len == 0;

    return !core || (kind != NULL && !node_is(kind, "Service")) || node_get(self, "port") != NULL;
}

/* Every rule our schemas use, by its exact text; no other CEL is understood. */
static const struct {
    const char *cel;
    bool (*holds)(const struct node *self);
} known_rules[] = {
    {"(size(self.group) == 0 && self.kind == 'Service') ? has(self.port) : true", service_has_port},
};

/* ---- compile ---- */

struct compiler {
    struct arena *arena;
    unsigned depth, parts; /* schemas above this one; how many of them are parts */
    bool has_rules;
    const char *unsupported;
};

static struct schema *compile(struct compiler *c, const cJSON *source);

static void unsupported(struct compiler *c, const char *what)
{
    if (!c->unsupported)
        c->unsupported = what;
}

/* Allocate an array for the elements of `list` and one more. Returns NULL if the list is empty. */
static void *room_for(struct compiler *c, const cJSON *list, size_t size)
{
    size_t count = (size_t)cJSON_GetArraySize(list);

    return count > 0 ? arena_alloc(c->arena, (count + 1) * size) : NULL;
}

static struct schema *compile_child(struct compiler *c, struct schema *s, const cJSON *source)
{
    struct schema *child = compile(c, source);

    s->has_defaults = s->has_defaults || (child && (child->has_defaults || child->fallback));
    return child;
}

static void compile_properties(struct compiler *c, struct schema *s, const cJSON *map)
{
    s->props = room_for(c, map, sizeof *s->props);
    s->prop_names = room_for(c, map, sizeof *s->prop_names);
    for (const cJSON *p = map->child; p && s->props && s->prop_names; p = p->next) {
        s->prop_names[s->prop_count] = p->string;
        s->props[s->prop_count++] = (struct schema_property){p->string, compile_child(c, s, p)};
    }
    schema_sort_properties(s);
}

/*
 * Compile a schema under oneOf, anyOf, allOf or not. Such a schema only adds constraints, so it
 * need not list all members.
 */
static struct schema *compile_part(struct compiler *c, const cJSON *source)
{
    struct schema *s;

    c->parts++;
    s = compile(c, source);
    c->parts--;
    return s;
}

static struct schema_list compile_parts(struct compiler *c, const cJSON *list)
{
    struct schema_list parts = {.items = room_for(c, list, sizeof *parts.items)};

    for (const cJSON *item = list->child; item && parts.items; item = item->next)
        parts.items[parts.count++] = compile_part(c, item);
    return parts;
}

static size_t copy_names(const cJSON *list, const char **names, size_t count_max)
{
    size_t count = 0;

    for (const cJSON *item = list->child; item && names && count < count_max; item = item->next)
        if (cJSON_IsString(item))
            names[count++] = item->valuestring;
    return count;
}

static void compile_required(struct compiler *c, struct schema *s, const cJSON *list)
{
    s->required = room_for(c, list, sizeof *s->required);
    s->required_count = copy_names(list, s->required, SIZE_MAX);
}

static void compile_rules(struct compiler *c, struct schema *s, const cJSON *list)
{
    c->has_rules = true;
    s->rules = room_for(c, list, sizeof *s->rules);
    for (const cJSON *item = list->child; item && s->rules; item = item->next) {
        const char *cel = json_str_or(item, "rule", "");
        struct schema_rule rule = {NULL, json_str_or(item, "message", "the value is not valid")};

        for (size_t i = 0; i < sizeof known_rules / sizeof *known_rules; i++)
            if (strcmp(cel, known_rules[i].cel) == 0)
                rule.holds = known_rules[i].holds;
        if (rule.holds)
            s->rules[s->rule_count++] = rule;
        else
            unsupported(c, cel);
    }
}

static void compile_pattern(struct compiler *c, struct schema *s, const char *text)
{
    struct schema_pattern *p = calloc(1, sizeof *p);

    s->pattern_text = text;
    if (p && arena_adopt(c->arena, p, pattern_release))
        s->pattern = p;
    else
        unsupported(c, text);
}

static enum schema_type type_of(struct compiler *c, const cJSON *source)
{
    const char *name = json_str(source, "type");

    if (json_bool(source, "x-kubernetes-int-or-string", false))
        return SCHEMA_INT_OR_STRING;
    for (unsigned type = SCHEMA_OBJECT; name && type <= SCHEMA_BOOLEAN; type++)
        if (strcmp(name, types[type].name) == 0)
            return (enum schema_type)type;
    if (name)
        unsupported(c, name);
    return SCHEMA_ANY;
}

static size_t size_of(const cJSON *v)
{
    int64_t size;

    return json_as_int(v, &size) && size > 0 ? (size_t)size : 0;
}

static void compile_keyword(struct compiler *c, struct schema *s, const cJSON *v)
{
    const char *text = cJSON_IsString(v) ? v->valuestring : "";
    bool yes = cJSON_IsTrue(v), is_map = cJSON_IsObject(v);

#define IS(keyword) (strcmp(v->string, keyword) == 0)
    if (IS("type") || IS("x-kubernetes-int-or-string"))
        return; /* type_of() has read them */
    if (IS("description") || IS("title") || IS("example") || IS("externalDocs"))
        return;
    /* clang-format off */
    if      (IS("properties") && is_map)                 compile_properties(c, s, v);
    else if (IS("additionalProperties") && is_map)       s->additional = compile_child(c, s, v);
    else if (IS("additionalProperties"))                 s->preserve_unknown |= yes;
    else if (IS("items"))                                s->items = compile_child(c, s, v);
    else if (IS("required"))                             compile_required(c, s, v);
    else if (IS("enum"))                                 s->choices = v;
    else if (IS("default"))                              s->fallback = v;
    else if (IS("format"))                               s->format = text;
    else if (IS("nullable"))                             s->nullable = yes;
    else if (IS("pattern"))                              compile_pattern(c, s, text);
    else if (IS("minimum"))                              s->has_min = cJSON_IsNumber(v), s->min = v->valuedouble;
    else if (IS("maximum"))                              s->has_max = cJSON_IsNumber(v), s->max = v->valuedouble;
    else if (IS("exclusiveMinimum"))                     s->min_open = yes;
    else if (IS("exclusiveMaximum"))                     s->max_open = yes;
    else if (IS("minLength"))                            s->length.min = size_of(v);
    else if (IS("maxLength"))                            s->length.max = size_of(v);
    else if (IS("minItems"))                             s->item_count.min = size_of(v);
    else if (IS("maxItems"))                             s->item_count.max = size_of(v);
    else if (IS("minProperties"))                        s->member_count.min = size_of(v);
    else if (IS("maxProperties"))                        s->member_count.max = size_of(v);
    else if (IS("oneOf"))                                s->one_of = compile_parts(c, v);
    else if (IS("anyOf"))                                s->any_of = compile_parts(c, v);
    else if (IS("allOf"))                                s->all_of = compile_parts(c, v);
    else if (IS("not"))                                  s->not_this = compile_part(c, v);
    else if (IS("x-kubernetes-preserve-unknown-fields")) s->preserve_unknown |= yes;
    else if (IS("x-kubernetes-embedded-resource"))       s->embedded = yes;
    else if (IS("x-kubernetes-list-type"))               s->is_set = strcmp(text, "set") == 0;
    else if (IS("x-kubernetes-list-map-keys"))           s->list_key_count = copy_names(v, s->list_keys, SCHEMA_LIST_KEYS_MAX);
    else if (IS("x-kubernetes-validations"))             compile_rules(c, s, v);
    else                                                 unsupported(c, v->string);
        /* clang-format on */
#undef IS
}

static struct schema *compile(struct compiler *c, const cJSON *source)
{
    struct schema *s = schema_new(c->arena, type_of(c, source));

    if (!s)
        return NULL;
    if (!cJSON_IsObject(source) || c->depth == SCHEMA_DEPTH_MAX) {
        unsupported(c, "a schema that is no map, or nested too deep");
        return s;
    }
    c->depth++;
    for (const cJSON *keyword = source->child; keyword; keyword = keyword->next)
        compile_keyword(c, s, keyword);
    c->depth--;
    s->closed = s->prop_count > 0 && !s->preserve_unknown && c->parts == 0;
    return s;
}

struct schema *schema_compile(struct arena *arena, const cJSON *source)
{
    struct compiler c = {.arena = arena};
    struct schema *root = compile(&c, source);

    if (!root || arena_failed(arena))
        return NULL;
    root->has_rules = c.has_rules;
    root->unsupported = c.unsupported;
    return root;
}
