/* What breaks a schema, in the words of the API server. */
#include "testbed/simkube/internal.h"

#include <stdarg.h>
#include <stdlib.h>

static const char *const kind_names[] = {
    [NODE_NULL] = "null",    [NODE_BOOL] = "boolean",  [NODE_INT] = "integer",
    [NODE_FLOAT] = "number", [NODE_STRING] = "string", [NODE_LIST] = "array",
    [NODE_MAP] = "object",
};

/* ---- custom resources ---- */

struct culprit {
    struct sk_findings *out;
    const char *field;
    const cJSON *value;
};

static void on_breach(void *out, const struct schema_visit *at, enum schema_keyword keyword,
                      size_t count);

/* Invalid value: 0: spec.service.port in body should be greater than or equal to 1 */
__attribute__((format(printf, 3, 4))) static void
in_body(const struct culprit *c, enum sk_cause cause, const char *format, ...)
{
    struct strbuf text = STRBUF_INIT;
    va_list args;

    strbuf_addf(&text, "%s in body ", c->field);
    va_start(args, format);
    strbuf_addv(&text, format, args);
    va_end(args);
    sk_findings_value(c->out, cause, c->field, c->value, strbuf_str(&text));
    strbuf_release(&text);
}

static void say_type(const struct culprit *c, enum schema_type wanted, const char *found)
{
    sk_findings_add(c->out, SK_TYPE, c->field,
                    "Invalid value: \"%s\": %s in body must be of type %s: \"%s\"", found, c->field,
                    schema_type_name(wanted), found);
}

static void say_choices(const struct culprit *c, const cJSON *choices)
{
    struct strbuf text = STRBUF_INIT;

    for (const cJSON *choice = choices->child; choice; choice = choice->next) {
        strbuf_adds(&text, text.len ? ", " : "supported values: ");
        json_add_to(&text, choice);
    }
    sk_findings_value(c->out, SK_UNSUPPORTED, c->field, c->value, strbuf_str(&text));
    strbuf_release(&text);
}

static void say_too_many(const struct culprit *c, size_t count, size_t max)
{
    sk_findings_add(c->out, SK_TOO_MANY, c->field, "Too many: %zu: must have at most %zu items",
                    count, max);
}

static void say_must(const struct culprit *c, const char *what)
{
    sk_findings_add(c->out, SK_INVALID, c->field, "Invalid value: \"\": \"%s\" must %s", c->field,
                    what);
}

static void say_one_of(const struct culprit *c, const struct schema_visit *at, size_t fitting)
{
    const struct schema_visit first = {at->schema->one_of.items[0], at->value, NULL, at->path};

    sk_findings_add(c->out, SK_INVALID, "<nil>",
                    "Invalid value: \"\": \"%s\" must validate one and only one schema (oneOf). %s",
                    c->field, fitting > 0 ? "Found 2 valid alternatives" : "Found none valid");
    if (fitting == 0)
        schema_validate(&first, on_breach, c->out);
}

static void say(const struct culprit *c, const struct schema_visit *at, enum schema_keyword keyword,
                size_t count)
{
    const struct schema *s = at->schema;

    /* clang-format off */
    switch (keyword) {
    case KEYWORD_TYPE:           say_type(c, s->type, kind_names[at->value->kind]); break;
    case KEYWORD_REQUIRED:       sk_findings_add(c->out, SK_REQUIRED, c->field, "Required value"); break;
    case KEYWORD_ENUM:           say_choices(c, s->choices); break;
    case KEYWORD_MINIMUM:        in_body(c, SK_INVALID, "should be greater than %s%lld", s->min_open ? "" : "or equal to ", (long long)s->min); break;
    case KEYWORD_MAXIMUM:        in_body(c, SK_INVALID, "should be less than %s%lld", s->max_open ? "" : "or equal to ", (long long)s->max); break;
    case KEYWORD_INT32:          in_body(c, SK_TYPE, "must be of type int32: \"int64\""); break;
    case KEYWORD_MIN_LENGTH:     in_body(c, SK_INVALID, "should be at least %zu chars long", s->length.min); break;
    case KEYWORD_MAX_LENGTH:     sk_findings_add(c->out, SK_TOO_LONG, c->field, "Too long: may not be more than %zu bytes", s->length.max); break;
    case KEYWORD_MIN_ITEMS:      in_body(c, SK_INVALID, "should have at least %zu items", s->item_count.min); break;
    case KEYWORD_MAX_ITEMS:      say_too_many(c, count, s->item_count.max); break;
    case KEYWORD_MIN_PROPERTIES: in_body(c, SK_INVALID, "should have at least %zu properties", s->member_count.min); break;
    case KEYWORD_MAX_PROPERTIES: say_too_many(c, count, s->member_count.max); break;
    case KEYWORD_PATTERN:        in_body(c, SK_INVALID, "should match '%.200s'", s->pattern_text); break;
    case KEYWORD_DATE_TIME:      in_body(c, SK_TYPE, "must be of type date-time: \"%.120s\"", at->value->text); break;
    case KEYWORD_LIST_TYPE:      sk_findings_value(c->out, SK_DUPLICATE, c->field, c->value, ""); break;
    case KEYWORD_ONE_OF:         say_one_of(c, at, count); break;
    case KEYWORD_ANY_OF:         say_must(c, "validate at least one schema (anyOf)"); break;
    case KEYWORD_NOT:            say_must(c, "not validate the schema (not)"); break;
    case KEYWORD_PROPERTIES:     break; /* unknown members are pruned, not refused */
    case KEYWORD_RULE:           break; /* this server evaluates no CEL */
    }
    /* clang-format on */
}

static void on_breach(void *out, const struct schema_visit *at, enum schema_keyword keyword,
                      size_t count)
{
    char *field = sk_place_text(at->path);
    cJSON *value = node_to_json(at->value);

    say(&(struct culprit){out, field ? field : "", value}, at, keyword, count);
    json_free(value);
    free(field);
}

void sk_schema_validate(const struct schema *s, const cJSON *value, struct sk_findings *out)
{
    struct arena *arena = s ? arena_new_small(0) : NULL;
    const struct node *root = arena ? node_from_json(arena, NULL, value) : NULL;

    if (root)
        schema_validate(&(struct schema_visit){.schema = s, .value = root}, on_breach, out);
    else if (s)
        sk_findings_add(out, SK_INVALID, "", "out of memory");
    arena_free(arena);
}

/* ---- decoding into Go types ---- */

static const char *go_type(const struct schema *s)
{
    switch (s->type) {
    case SCHEMA_STRING:
        return "string";
    case SCHEMA_INTEGER:
        return s->format ? s->format : "int32";
    case SCHEMA_NUMBER:
        return "float64";
    case SCHEMA_BOOLEAN:
        return "bool";
    case SCHEMA_LIST:
        return "[]slice";
    case SCHEMA_OBJECT:
        return s->type_name ? s->type_name : "map[string]string";
    case SCHEMA_INT_OR_STRING:
        return "intstr.IntOrString";
    case SCHEMA_QUANTITY:
        return "resource.Quantity";
    case SCHEMA_ANY:
        break;
    }
    return "interface {}";
}

static enum node_kind kind_of(const cJSON *v)
{
    int64_t whole;

    if (cJSON_IsString(v))
        return NODE_STRING;
    if (cJSON_IsObject(v))
        return NODE_MAP;
    if (cJSON_IsArray(v))
        return NODE_LIST;
    if (cJSON_IsBool(v))
        return NODE_BOOL;
    if (cJSON_IsNull(v))
        return NODE_NULL;
    return cJSON_IsRaw(v) || json_as_int(v, &whole) ? NODE_INT : NODE_FLOAT;
}

static const char *go_value(const cJSON *v)
{
    if (cJSON_IsBool(v))
        return "bool";
    if (cJSON_IsNumber(v) || cJSON_IsRaw(v))
        return "number";
    return kind_names[kind_of(v)];
}

static bool misfit(const struct schema *s, const cJSON *value, const struct schema_path *at,
                   const char *owner, struct strbuf *text)
{
    enum node_kind kind = kind_of(value);
    bool is_list = kind == NODE_LIST;
    const cJSON *member;
    size_t i = 0;

    if (kind != NODE_NULL && !schema_type_takes(s->type, kind)) {
        char *where = sk_place_text(at);

        strbuf_addf(text, "json: cannot unmarshal %s into Go struct field %s%s%s of type %s",
                    go_value(value), owner ? owner : "", owner ? "." : "", where ? where : "",
                    go_type(s));
        free(where);
        return true;
    }
    cJSON_ArrayForEach(member, value)
    {
        const struct schema *child = is_list ? s->items : schema_member(s, member->string);
        struct schema_path here = {at, is_list ? NULL : member->string, i};

        i++;
        if (child && misfit(child, member, s->additional ? at : &here,
                            s->type_name ? s->type_name : owner, text))
            return true;
    }
    return false;
}

bool sk_schema_misfit(const struct schema *s, const cJSON *value, struct strbuf *ret_text)
{
    return s && misfit(s, value, NULL, NULL, ret_text);
}
