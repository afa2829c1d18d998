#include "tools/check/read/schema.h"

#include <errno.h>

#include "adapters/base/diag.h"
#include "adapters/base/json.h"

/* The whole schema is searched for the home of an unknown field, for so many of one document. */
enum { HOMES_MAX = 100 };
enum { CHOICES_MAX = 64 }; /* that a hint names */

/* ---- paths ---- */

static bool plain_word(const char *s)
{
    if (*s == 0)
        return false;
    for (; *s; s++)
        if (!((*s >= 'a' && *s <= 'z') || (*s >= 'A' && *s <= 'Z') || (*s >= '0' && *s <= '9') ||
              *s == '_' || *s == '-'))
            return false;
    return true;
}

void schema_path_add(struct strbuf *b, const struct schema_path *path)
{
    const struct schema_path *stack[2 * SCHEMA_DEPTH_MAX];
    size_t depth = 0;

    for (; path && depth < sizeof stack / sizeof *stack; path = path->up)
        stack[depth++] = path;
    while (depth > 0) {
        const struct schema_path *p = stack[--depth];

        if (p->key == NULL) {
            strbuf_addf(b, "[%zu]", p->index);
        } else if (plain_word(p->key)) {
            strbuf_addc(b, '.');
            strbuf_adds(b, p->key);
        } else {
            strbuf_addc(b, '[');
            strbuf_add_json(b, p->key, strlen(p->key));
            strbuf_addc(b, ']');
        }
    }
}

/* ---- words ---- */

struct listener {
    const struct schema *root;
    schema_on_finding *on_finding;
    void *ctx;
    size_t count;
    struct strbuf what, hint; /* of the finding being written */
};

static const char *shown(const struct node *n)
{
    return n->text ? n->text : "";
}

/* Is `value` a map that only groups fields which belong directly into `parent`? */
static bool groups_fields_of(const struct schema *parent, const struct node *value)
{
    for (size_t i = 0; i < node_member_count(value); i++)
        if (!schema_property(parent, value->u.map.members[i].key))
            return false;
    return node_member_count(value) > 0;
}

static void say_move_up(struct strbuf *hint, const struct member *m, const char *parent)
{
    strbuf_addf(hint, "remove '%.60s', and put ", m->key);
    for (size_t i = 0; i < m->value->u.map.count; i++)
        strbuf_addf(hint, "%s%s", i > 0 ? ", " : "", m->value->u.map.members[i].key);
    strbuf_addf(hint, " directly under '%.60s'", parent);
}

static void say_unknown(struct listener *l, const struct schema_visit *at)
{
    const struct member *m = at->member;
    const char *near = nearest_name(m->key, m->key_len, at->schema->prop_names);
    bool close = near && name_distance(m->key, m->key_len, near, strlen(near), 1) <= 1;
    bool has_home = l->count < HOMES_MAX && schema_say_home(l->root, m, at->path, close, &l->hint);

    strbuf_addf(&l->what, "unknown field '%.60s'", m->key);
    if (!has_home && near)
        strbuf_addf(&l->hint, "did you mean '%.60s'?", near);
    else if (!has_home && at->path->up && at->path->up->key &&
             groups_fields_of(at->schema, m->value))
        say_move_up(&l->hint, m, at->path->up->key);
}

static void say_choices(struct listener *l, const cJSON *choices, const struct node *n)
{
    const char *names[CHOICES_MAX + 1] = {NULL}, *near;
    size_t count = 0;

    for (const cJSON *c = choices->child; c && count < CHOICES_MAX; c = c->next)
        if (cJSON_IsString(c) && *c->valuestring)
            names[count++] = c->valuestring;
    near = nearest_name(shown(n), n->text_len, names);
    strbuf_addf(&l->what, "'%.80s' is not allowed", shown(n));
    if (near)
        strbuf_addf(&l->hint, "did you mean '%s'?", near);
    for (size_t i = 0; !near && i < count; i++)
        strbuf_addf(&l->hint, "%s%s", i > 0 ? ", " : "one of ", names[i]);
}

static void say_type(struct listener *l, const struct schema *s, const struct node *n)
{
    static const char *const wanted[] = {
        [SCHEMA_ANY] = "a value",
        [SCHEMA_OBJECT] = "an object",
        [SCHEMA_LIST] = "a list",
        [SCHEMA_STRING] = "a string",
        [SCHEMA_INTEGER] = "a whole number",
        [SCHEMA_NUMBER] = "a number",
        [SCHEMA_BOOLEAN] = "true or false",
        [SCHEMA_INT_OR_STRING] = "a number or a name",
        [SCHEMA_QUANTITY] = "a quantity",
    };
    bool scalar = n->kind != NODE_MAP && n->kind != NODE_LIST && n->kind != NODE_NULL;
    bool could_be_text = scalar && n->text_len < 40 && schema_type_takes(s->type, NODE_STRING);

    strbuf_addf(&l->what, "%s is expected here, not %s", wanted[s->type], node_kind_name(n->kind));
    if (scalar)
        strbuf_addf(&l->what, ": %.40s%s", shown(n), n->text_len > 40 ? "…" : "");
    if (could_be_text && n->kind == NODE_INT && !schema_pattern_accepts(s, shown(n), n->text_len))
        strbuf_addf(&l->hint, "write its unit: %ss", shown(n)); /* a duration */
    else if (could_be_text)
        strbuf_addf(&l->hint, "put it in quotes: \"%s\"", shown(n));
    else if (n->kind == NODE_STRING && n->quoted && s->type != SCHEMA_OBJECT &&
             s->type != SCHEMA_LIST)
        strbuf_adds(&l->hint, "remove the quotes");
    else if (n->kind == NODE_NULL)
        strbuf_adds(&l->hint, "give a value or remove the field");
}

static void say_too_short(struct strbuf *what, size_t count, size_t min)
{
    if (count == 0)
        strbuf_adds(what, "the text is empty");
    else
        strbuf_addf(what, "%zu character%s too few, at least %zu are needed", count,
                    count == 1 ? " is" : "s are", min);
}

static void say_size(struct strbuf *what, size_t count, const char *things, struct schema_bounds b)
{
    strbuf_addf(what, "%zu %s, but %s %zu are allowed", count, things,
                count < b.min ? "at least" : "at most", count < b.min ? b.min : b.max);
}

/* An alternative is known by the last member that it requires; "" if it requires none. */
static const char *alternative_name(const struct schema *s)
{
    return s->required_count > 0 ? s->required[s->required_count - 1] : "";
}

/* The last member of `n` that is one of the alternatives: the one too many. */
static const struct member *last_alternative(const struct schema_list *list, const struct node *n)
{
    for (size_t i = n->kind == NODE_MAP ? n->u.map.count : 0; i-- > 0;)
        for (size_t k = 0; k < list->count; k++)
            if (strcmp(alternative_name(list->items[k]), n->u.map.members[i].key) == 0)
                return &n->u.map.members[i];
    return NULL;
}

/* The first alternative whose members are all there: the mistake must be inside them. */
static const struct schema *meant_alternative(const struct schema_list *list, const struct node *n)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct schema *s = list->items[i];
        size_t there = 0;

        while (there < s->required_count && node_member(n, s->required[there]))
            there++;
        if (there > 0 && there == s->required_count)
            return s;
    }
    return NULL;
}

static void say_one_of(struct listener *l, const struct schema_list *list, size_t fitting,
                       struct schema_finding *f)
{
    const struct member *extra = fitting > 1 ? last_alternative(list, f->value) : NULL;
    struct strbuf names = STRBUF_INIT;

    for (size_t i = 0; i < list->count && f->value->kind == NODE_MAP; i++)
        if (*alternative_name(list->items[i]))
            strbuf_addf(&names, "%s%s", names.len ? ", " : "", alternative_name(list->items[i]));
    if (names.len)
        strbuf_addf(&l->what,
                    fitting == 0 ? "one of %s must be given" : "only one of %s may be given",
                    strbuf_str(&names));
    else
        strbuf_addf(&l->what, "the value fits %zu of %zu alternatives, not exactly one", fitting,
                    list->count);
    strbuf_release(&names);
    if (extra) {
        f->member = extra;
        f->value = extra->value;
        strbuf_adds(&l->hint, "keep one of them and remove the other");
    }
}

static void say(struct listener *l, const struct schema_visit *at, size_t count,
                struct schema_finding *f)
{
    const struct schema *s = at->schema;
    const char *text = shown(at->value);
    struct strbuf *what = &l->what;

    /* clang-format off */
    switch (f->keyword) {
    case KEYWORD_TYPE:           say_type(l, s, at->value); break;
    case KEYWORD_PROPERTIES:     say_unknown(l, at); break;
    case KEYWORD_REQUIRED:       strbuf_addf(what, "'%s' is missing", at->path->key); break;
    case KEYWORD_ENUM:           say_choices(l, s->choices, at->value); break;
    case KEYWORD_MINIMUM:        strbuf_addf(what, "%.40s is %s than %lld", text, s->min_open ? "not more" : "less", (long long)s->min); break;
    case KEYWORD_MAXIMUM:        strbuf_addf(what, "%.40s is %s than %lld", text, s->max_open ? "not less" : "more", (long long)s->max); break;
    case KEYWORD_INT32:          strbuf_addf(what, "%.40s does not fit in 32 bits", text); break;
    case KEYWORD_MIN_LENGTH:     say_too_short(what, count, s->length.min); break;
    case KEYWORD_MAX_LENGTH:     strbuf_addf(what, "%zu characters are too many, at most %zu are allowed", count, s->length.max); break;
    case KEYWORD_MIN_ITEMS:
    case KEYWORD_MAX_ITEMS:      say_size(what, count, "items", s->item_count); break;
    case KEYWORD_MIN_PROPERTIES:
    case KEYWORD_MAX_PROPERTIES: say_size(what, count, "fields", s->member_count); break;
    case KEYWORD_PATTERN:        strbuf_addf(what, "'%.80s' does not match %s", text, s->pattern_text); break;
    case KEYWORD_DATE_TIME:      strbuf_addf(what, "'%.80s' is not a time such as 2026-01-31T12:00:00Z", text); break;
    case KEYWORD_LIST_TYPE:      strbuf_adds(what, "the list has this item already"); break;
    case KEYWORD_ONE_OF:         say_one_of(l, &s->one_of, count, f); break;
    case KEYWORD_ANY_OF:         strbuf_addf(what, "the value fits none of %zu alternatives", s->any_of.count); break;
    case KEYWORD_NOT:            strbuf_adds(what, "the value has a form that is not allowed"); break;
    case KEYWORD_RULE:           strbuf_adds(what, s->rules[count].message); break;
    }
    /* clang-format on */
}

static void on_breach(void *ctx, const struct schema_visit *at, enum schema_keyword keyword,
                      size_t count)
{
    struct listener *l = ctx;
    struct schema_finding f = {
        .keyword = keyword, .path = at->path, .value = at->value, .member = at->member};
    const struct schema *meant = NULL;

    if (keyword == KEYWORD_ONE_OF && count == 0)
        meant = meant_alternative(&at->schema->one_of, at->value);
    if (meant) {
        schema_validate(&(struct schema_visit){meant, at->value, at->member, at->path}, on_breach,
                        l);
        return;
    }
    strbuf_clear(&l->what);
    strbuf_clear(&l->hint);
    say(l, at, count, &f);
    f.what = strbuf_str(&l->what);
    f.hint = l->hint.len ? strbuf_str(&l->hint) : NULL;
    l->count++;
    l->on_finding(l->ctx, &f);
}

void schema_explain(const struct schema *s, const struct node *value, schema_on_finding *on_finding,
                    void *ctx)
{
    struct listener l = {.root = s, .on_finding = on_finding, .ctx = ctx};

    schema_validate(&(struct schema_visit){.schema = s, .value = value}, on_breach, &l);
    strbuf_release(&l.what);
    strbuf_release(&l.hint);
}

/* ---- our own schemas ---- */

const char *schema_text_of(struct arena *arena, const char *crd)
{
    static const char start[] = "openAPIV3Schema:\n", description[] = "description: ";
    const char *line = strstr(crd, start), *next;
    char *text = line ? arena_alloc(arena, strlen(line)) : NULL, *end = text;
    size_t margin;

    if (text == NULL)
        return NULL;
    line += strlen(start);
    margin = strspn(line, " ");
    for (; (next = strchr(line, '\n')) != NULL; line = next + 1) {
        size_t indent = strspn(line, " "), len = (size_t)(next + 1 - line);

        if (indent >= margin && strncmp(line + indent, description, strlen(description)) != 0) {
            memcpy(end, line + margin, len - margin);
            end += len - margin;
        }
    }
    return text;
}

int schema_read(struct arena *arena, const struct node *root, struct schema **ret_schema,
                const char **reterr_what)
{
    cJSON *source = node_to_json(root);
    struct schema *s = NULL;

    if (source && arena_adopt(arena, source, json_release))
        s = schema_compile(arena, source);
    if (!s || s->unsupported) {
        *reterr_what = s ? s->unsupported : "out of memory";
        return s ? -ENOTSUP : -ENOMEM;
    }
    *ret_schema = s;
    return 0;
}
