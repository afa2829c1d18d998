/* adapters/metrics/providers/answer_json.c — JSON with Go's strictness, its laxness and its error texts. */
#include "adapters/metrics/providers/answer_json.h"

#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/gotext.h"
#include "adapters/base/json_scan.h"
#include "engine/num.h"
#include "engine/text.h"

#define DEPTH_MAX 10000u
#define PRINT_DEPTH_MAX 16u

/* ---- reading ---- */

/* Within a number, a word or an escape; in a string a blank is one of its characters. */
static bool no_blank_may_stand(const char *context)
{
    static const char *const places[] = {"in numeric literal",
                                         "after decimal point in numeric literal",
                                         "in exponent of numeric literal",
                                         "in string escape code",
                                         "in \\u hexadecimal character escape",
                                         "in literal"};

    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
        if (strncmp(context, places[i], strlen(places[i])) == 0)
            return true;
    }
    return false;
}

/*
 * What stands at s->at cannot follow. Go's scanner reads one blank past the end; where a blank may
 * stand, or the document ends between two things, what it says is that the end is unexpected.
 */
static const char *syntax_error(struct arena *arena, const struct json_scanner *s)
{
    const char *text;
    struct strbuf b = STRBUF_INIT, q = STRBUF_INIT;
    unsigned char c;
    char rune[4] = "";

    if (s->at == s->end && !no_blank_may_stand(s->failed))
        return "unexpected end of JSON input";
    c = s->at < s->end ? (unsigned char)*s->at : ' ';
    /* Go shows the byte as the character of that number. */
    go_quote(&q, rune, (size_t)(utf8_put(rune, c) - rune));
    strbuf_adds(&b, "invalid character ");
    if (c == '\'')
        strbuf_adds(&b, "'\\''");
    else if (c == '"')
        strbuf_adds(&b, "'\"'");
    else if ((c >= 0x80 && c <= 0xa0) || c == 0xad)
        strbuf_addf(&b, "'\\u%04x'", c);
    else
        strbuf_addf(&b, "'%.*s'", (int)q.len - 2, q.data + 1);
    strbuf_addf(&b, " %s", s->failed);
    if (s->word)
        strbuf_addf(&b, " %s (expecting '%c')", s->word, s->letter);
    text = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    strbuf_release(&q);
    return text ? text : "out of memory";
}

static const char *decoded(struct arena *arena, const struct json_token *t, size_t *ret_len)
{
    char *text = arena_take(arena, t->len + 1);

    *ret_len = text ? json_token_decode(t, text) : 0;
    return text;
}

/* The next value, as the last child of `parent`, which may be NULL. */
static struct answer_json *read_value(struct arena *arena, struct json_scanner *s,
                                      struct answer_json *parent)
{
    static const enum answer_kind kinds[] = {
        [TOKEN_NULL] = JSON_NULL,     [TOKEN_FALSE] = JSON_BOOL,    [TOKEN_TRUE] = JSON_BOOL,
        [TOKEN_NUMBER] = JSON_NUMBER, [TOKEN_STRING] = JSON_STRING, [TOKEN_ARRAY] = JSON_ARRAY,
        [TOKEN_OBJECT] = JSON_OBJECT,
    };
    struct json_token t;
    struct answer_json *v = json_scan_value(s, &t) ? arena_alloc(arena, sizeof *v) : NULL;

    if (!v)
        return NULL;
    *v = (struct answer_json){
        .kind = kinds[t.kind], .truth = t.kind == TOKEN_TRUE, .parent = parent};
    if (t.kind == TOKEN_NUMBER || t.kind == TOKEN_STRING)
        v->text = decoded(arena, &t, &v->len);
    if (parent) {
        *(parent->last ? &parent->last->next : &parent->first) = v;
        parent->last = v;
        parent->count++;
    }
    return v;
}

static struct answer_json *read_child(struct arena *arena, struct json_scanner *s,
                                      struct answer_json *in)
{
    struct answer_json *v = NULL;
    struct json_token name;
    size_t len;

    if (in->kind == JSON_ARRAY && json_scan_item(s, in->count == 0))
        return read_value(arena, s, in);
    if (in->kind == JSON_OBJECT && json_scan_member(s, in->count == 0, &name))
        v = read_value(arena, s, in);
    if (v)
        v->key = decoded(arena, &name, &len);
    return v;
}

/* A loop, because a task's stack has no room for the depth that Go allows. */
struct answer_json *answer_json_parse(struct arena *arena, const char *text, size_t len,
                                      const char **reterr)
{
    struct json_scanner s = {.at = text, .end = text + len, .lax = true};
    struct answer_json *root = read_value(arena, &s, NULL), *in = root;
    size_t depth = 1;

    while (in && !s.failed && !arena_failed(arena)) {
        struct answer_json *child = read_child(arena, &s, in);

        in = child ? child : in->parent;
        depth = child ? depth + 1 : depth - 1;
        if (child && depth > DEPTH_MAX &&
            (child->kind == JSON_ARRAY || child->kind == JSON_OBJECT)) {
            s.at--;
            s.failed = "exceeded max depth";
        }
    }
    *reterr = "out of memory";
    if (arena_failed(arena))
        return NULL;
    if (!s.failed && json_scan_end(&s))
        return root;
    *reterr = syntax_error(arena, &s);
    return NULL;
}

/* ---- single values ---- */

const char *answer_json_text(const struct answer_json *v)
{
    return v && v->kind == JSON_STRING ? v->text : NULL;
}

const char *answer_json_label(const struct answer_json *labels, struct arena *arena)
{
    const struct answer_json *first = labels ? labels->first : NULL;

    if (!first || !first->key || first->kind != JSON_STRING)
        return NULL;
    return arena_printf(arena, "%s=%s", first->key, first->text);
}

bool answer_json_number(const struct answer_json *v, double *ret_value)
{
    return v && (v->kind == JSON_NUMBER || v->kind == JSON_STRING) &&
           num_parse(v->text, v->len, ret_value);
}

#define TIME_MAX 1e15 /* ms since 1970: some thirty thousand years */

int64_t answer_json_ms(const struct answer_json *v, int64_t unit_ms)
{
    double number;

    if (!answer_json_number(v, &number) || !num_is_finite(number))
        return 0;
    number *= (double)unit_ms;
    return number > 0 && number < TIME_MAX ? (int64_t)number : 0;
}

/* ---- Go types ---- */

struct checker {
    struct arena *arena;
    const char *saved;  /* the first that did not fit; reading goes on */
    const char *hard;   /* a custom reader's error; it ends the reading */
    struct strbuf path; /* the fields on the way, joined by dots */
    const char *in_struct;
};

static const char *kind_name(const struct answer_json *v)
{
    static const char *const names[] = {"null", "bool", "number", "string", "array", "object"};

    return names[v->kind];
}

static const char *mismatch(struct checker *c, const char *value, const char *type)
{
    const char *text;

    if (c->path.len > 0)
        text = arena_printf(c->arena,
                            "json: cannot unmarshal %s into Go struct field %s.%s of type %s",
                            value, c->in_struct, strbuf_str(&c->path), type);
    else
        text = arena_printf(c->arena, "json: cannot unmarshal %s into Go value of type %s", value,
                            type);
    return text ? text : "out of memory";
}

static void save(struct checker *c, const char *value, const char *type)
{
    if (!c->saved)
        c->saved = mismatch(c, value ? value : "number", type);
}

/* Numbers of an interface{} become float64, at any depth. */
static void check_any(struct checker *c, const struct answer_json *v)
{
    const struct answer_json *n = v;

    while (n) {
        const char *ignored;
        double real;

        if (n->kind == JSON_NUMBER &&
            go_parse_float(c->arena, n->text, n->len, &real, &ignored) != 0)
            save(c, arena_printf(c->arena, "number %s", n->text), "float64");
        if (n->first) {
            n = n->first;
            continue;
        }
        while (n && n != v && !n->next)
            n = n->parent;
        n = n && n != v ? n->next : NULL;
    }
}

static void check_number(struct checker *c, const struct answer_json *v, const struct go_type *s)
{
    const char *ignored;
    int64_t whole;
    double real;
    int rc = s->kind == GO_INT ? go_parse_int(c->arena, v->text, v->len, &whole, &ignored)
                               : go_parse_float(c->arena, v->text, v->len, &real, &ignored);

    if (rc != 0)
        save(c, arena_printf(c->arena, "number %s", v->text), s->printed);
}

static const struct go_field *find_field(const struct go_type *s, const char *key)
{
    for (const struct go_field *f = s->fields; f->name; f++) {
        if (strcmp(f->name, key) == 0)
            return f;
    }
    for (const struct go_field *f = s->fields; f->name; f++) {
        if (strcasecmp(f->name, key) == 0)
            return f;
    }
    return NULL;
}

static void check(struct checker *c, const struct answer_json *v, const struct go_type *s);

static void check_struct(struct checker *c, const struct answer_json *v, const struct go_type *s)
{
    const char *outer = c->in_struct;
    size_t path_len = c->path.len;

    for (const struct answer_json *m = v->first; m && !c->hard; m = m->next) {
        const struct go_field *f = m->key ? find_field(s, m->key) : NULL;

        if (!f)
            continue;
        c->in_struct = s->name;
        strbuf_adds(&c->path, c->path.len ? "." : "");
        strbuf_adds(&c->path, f->name);
        check(c, m, f->type);
        if (c->hard)
            return;
        c->path.len = path_len;
        if (c->path.data)
            c->path.data[path_len] = '\0';
        c->in_struct = outer;
    }
}

/* Any error of a custom reader ends the decoding, also a wrong type. */
static void check_custom(struct checker *c, const struct answer_json *v, const struct go_type *s)
{
    const char *earlier = c->saved;

    c->saved = NULL;
    check(c, v, s->elem);
    if (!c->hard)
        c->hard = c->saved ? c->saved : s->custom(c->arena, v);
    c->saved = earlier;
}

static void check(struct checker *c, const struct answer_json *v, const struct go_type *s)
{
    if (s->kind == GO_CUSTOM) {
        check_custom(c, v, s);
    } else if (s->kind == GO_ANY) {
        check_any(c, v);
    } else if (v->kind == JSON_NULL) {
        return; /* null leaves any Go value as it is */
    } else if (v->kind == JSON_NUMBER && (s->kind == GO_FLOAT || s->kind == GO_INT)) {
        check_number(c, v, s);
    } else if (v->kind == JSON_ARRAY && s->kind == GO_SLICE) {
        for (const struct answer_json *e = v->first; e && !c->hard; e = e->next)
            check(c, e, s->elem);
    } else if (v->kind == JSON_OBJECT && s->kind == GO_STRUCT) {
        check_struct(c, v, s);
    } else if (v->kind != JSON_STRING || s->kind != GO_STRING) {
        save(c, kind_name(v), s->printed);
    }
}

const char *answer_json_check(struct arena *arena, const struct answer_json *v,
                              const struct go_type *type)
{
    struct checker c = {.arena = arena, .path = STRBUF_INIT, .in_struct = ""};

    check(&c, v, type);
    strbuf_release(&c.path);
    return c.hard ? c.hard : c.saved;
}

struct answer_json *answer_json_read(struct arena *arena, const char *text, size_t len,
                                     const struct go_type *type, const char **reterr)
{
    struct answer_json *v = answer_json_parse(arena, text, len, reterr);
    const char *wrong = v ? answer_json_check(arena, v, type) : NULL;

    if (!wrong)
        return v;
    *reterr = wrong;
    return NULL;
}

/* ---- use ---- */

const struct answer_json *answer_json_get(const struct answer_json *v, const char *name)
{
    const struct answer_json *found = NULL;

    if (!v || v->kind != JSON_OBJECT)
        return NULL;
    for (const struct answer_json *m = v->first; m; m = m->next) {
        if (strcasecmp(m->key, name) == 0)
            found = m;
    }
    return found && found->kind != JSON_NULL ? found : NULL;
}

const struct answer_json *answer_json_at(const struct answer_json *v, size_t n)
{
    const struct answer_json *e = v && v->kind == JSON_ARRAY ? v->first : NULL;

    while (e && n-- > 0)
        e = e->next;
    return e;
}

size_t answer_json_count(const struct answer_json *v)
{
    return v && v->kind == JSON_ARRAY ? v->count : 0;
}

static void print_number(const struct answer_json *v, struct strbuf *out)
{
    char buf[64];
    struct text t;
    double real = 0;

    text_init(&t, buf, sizeof buf);
    num_parse(v->text, v->len, &real);
    text_add_float(&t, real);
    strbuf_adds(out, buf);
}

static void print(const struct answer_json *v, unsigned depth, struct strbuf *out);

/* The members of an object, sorted by key, the last of equal ones. */
static void print_object(const struct answer_json *v, unsigned depth, struct strbuf *out)
{
    const char *before = NULL;

    strbuf_adds(out, "map[");
    for (size_t n = 0; n < v->count && v->count <= 1000; n++) {
        const struct answer_json *least = NULL;

        for (const struct answer_json *m = v->first; m; m = m->next) {
            if (before && strcmp(m->key, before) <= 0)
                continue;
            if (!least || strcmp(m->key, least->key) <= 0)
                least = m;
        }
        if (!least)
            break;
        strbuf_addf(out, "%s%s:", before ? " " : "", least->key);
        print(least, depth + 1, out);
        before = least->key;
    }
    strbuf_addc(out, ']');
}

static void print(const struct answer_json *v, unsigned depth, struct strbuf *out)
{
    if (depth > PRINT_DEPTH_MAX || out->len > 65536) {
        strbuf_adds(out, "...");
        return;
    }
    switch (v->kind) {
    case JSON_NULL:
        strbuf_adds(out, "<nil>");
        break;
    case JSON_BOOL:
        strbuf_adds(out, v->truth ? "true" : "false");
        break;
    case JSON_NUMBER:
        print_number(v, out);
        break;
    case JSON_STRING:
        strbuf_add(out, v->text, v->len);
        break;
    case JSON_ARRAY:
        strbuf_addc(out, '[');
        for (const struct answer_json *e = v->first; e; e = e->next) {
            strbuf_adds(out, e == v->first ? "" : " ");
            print(e, depth + 1, out);
        }
        strbuf_addc(out, ']');
        break;
    case JSON_OBJECT:
        print_object(v, depth, out);
        break;
    }
}

void answer_json_print(const struct answer_json *v, struct strbuf *out)
{
    print(v, 0, out);
}
