#include "adapters/router/traefik_rule.h"

#include <string.h>
#include <strings.h>

enum { DEPTH_MAX = 8 };

struct reader {
    struct arena *arena;
    const char *at;
    int depth;
    bool failed;
};

static const struct route_match everything = {.host = "", .form = PATH_PREFIX, .path = "/"};
static const struct route_match condition = {.host = "", .form = PATH_PREFIX, .path = "/", .when = true};

static bool take(struct reader *r, const char *word)
{
    r->at += strspn(r->at, " \t\r\n");
    if (r->failed || strncmp(r->at, word, strlen(word)) != 0)
        return false;
    r->at += strlen(word);
    return true;
}

static void add_term(struct reader *r, struct traefik_terms *terms, struct route_match term)
{
    r->failed |= terms->count == TRAEFIK_TERMS_MAX;
    if (!r->failed)
        terms->items[terms->count++] = term;
}

static const char *read_value(struct reader *r)
{
    const char *end = take(r, "`") ? strchr(r->at, '`') : take(r, "\"") ? strchr(r->at, '"') : NULL;
    const char *value = end ? arena_strndup(r->arena, r->at, (size_t)(end - r->at)) : NULL;

    r->failed |= value == NULL;
    if (value == NULL)
        return "";
    r->at = end + 1;
    return value;
}

static bool is_word(const char *name, size_t len, const char *word)
{
    return len == strlen(word) && strncasecmp(name, word, len) == 0;
}

static struct route_match term_of(const char *name, size_t len, const char *value)
{
    struct route_match term = everything;

    if (is_word(name, len, "Host") || is_word(name, len, "HostHeader")) {
        term.host = value;
        return term;
    }
    term.path = value;
    if (is_word(name, len, "PathRegexp") && strncmp(value, "^/", 2) == 0) {
        term.form = PATH_REGEX;
        term.path++;
        return term;
    }
    term.form = is_word(name, len, "Path") ? PATH_EXACT : PATH_TEXT_PREFIX;
    /* In Traefik 2, a path may hold {name:expression}. */
    if ((term.form == PATH_EXACT || is_word(name, len, "PathPrefix")) && *value == '/' &&
        !strchr(value, '{'))
        return term;
    return condition;
}

/* Parse one matcher, such as Host(`a`, `b`), and add each of its values as an alternative. */
static void read_matcher(struct reader *r, struct traefik_terms *terms)
{
    const char *name = r->at;
    size_t len = strcspn(name, "( \t\r\n");

    r->at += len;
    r->failed |= !take(r, "(");
    do
        add_term(r, terms, term_of(name, len, read_value(r)));
    while (take(r, ","));
    r->failed |= !take(r, ")");
}

static bool has_all_paths(const struct route_match *term)
{
    return term->form >= PATH_PREFIX && strcmp(term->path, "/") == 0;
}

/*
 * Combine two matches that are joined by &&. The result has room for one host and one path, so a
 * second host or path only marks it as conditional (`when`).
 */
static struct route_match both(const struct route_match *a, const struct route_match *b)
{
    struct route_match term = has_all_paths(a) ? *b : *a;

    term.host = *a->host ? a->host : b->host;
    term.when =
        a->when || b->when || (*a->host && *b->host) || (!has_all_paths(a) && !has_all_paths(b));
    return term;
}

static void read_any(struct reader *r, struct traefik_terms *terms);

/*
 * Parse a matcher or an expression in parentheses, which may be negated. DEPTH_MAX limits the
 * recursion.
 */
static void read_factor(struct reader *r, struct traefik_terms *terms)
{
    bool negated = take(r, "!");

    terms->count = 0;
    if (take(r, "(")) {
        r->failed |= ++r->depth > DEPTH_MAX;
        if (!r->failed)
            read_any(r, terms);
        r->failed |= !take(r, ")");
        r->depth--;
    } else {
        read_matcher(r, terms);
    }
    if (negated) {
        terms->count = 0;
        add_term(r, terms, condition);
    }
}

static void read_all(struct reader *r, struct traefik_terms *terms)
{
    struct traefik_terms left, right;

    read_factor(r, terms);
    while (take(r, "&&")) {
        left = *terms;
        read_factor(r, &right);
        terms->count = 0;
        for (size_t i = 0; i < left.count; i++) {
            for (size_t k = 0; k < right.count; k++)
                add_term(r, terms, both(&left.items[i], &right.items[k]));
        }
    }
}

static void read_any(struct reader *r, struct traefik_terms *terms)
{
    struct traefik_terms one;

    do {
        read_all(r, &one);
        for (size_t i = 0; i < one.count; i++)
            add_term(r, terms, one.items[i]);
    } while (take(r, "||"));
}

void traefik_rule_read(struct arena *arena, const char *rule, struct traefik_terms *ret_terms)
{
    struct reader r = {.arena = arena, .at = rule};

    ret_terms->count = 0;
    read_any(&r, ret_terms);
    if (r.failed || *r.at != '\0') {
        ret_terms->items[0] = condition;
        ret_terms->count = 1;
    }
}
