/*
 * Translates spec.analysis.match from and to ingress-nginx. It takes one header and one cookie, and
 * either is enough. It searches a header for a pattern, where the others match the whole value.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/string_match.h"
#include "tools/convert/rewriting.h"

static bool is_cookie(const struct member *header)
{
    return strcmp(header->key, "cookie") == 0;
}

static const char *text_of(const struct member *header, const char *form)
{
    return convert_text(node_get(header->value, form));
}

/* Does `pattern` end with `end`, and no backslash before it? */
static bool ends_unescaped(const char *pattern, const char *end)
{
    const size_t len = strlen(pattern), end_len = strlen(end);

    return len >= end_len && strcmp(pattern + len - end_len, end) == 0 &&
           (len == end_len || pattern[len - end_len - 1] != '\\');
}

static void report(const struct rewriting *r, const char *kind, const struct member *m,
                   const char *what, const char *hint)
{
    const struct node key = node_of_key(m);

    convert_say_at(r, kind, &key, ".spec.analysis.match", or_no_memory(what), hint);
}

/* Give `header`, a member of `headers`, another matcher with one form. Frees `matcher`. */
static void replace_matcher(struct rewriting *r, const struct node *headers,
                            const struct member *header, cJSON *matcher)
{
    cJSON *old = node_to_json(header->value);

    if (!json_equal(old, matcher) && node_member_count(header->value) == 1)
        yaml_replace_member(&r->edits, header->value, old->child->string, matcher->child->string,
                            matcher->child);
    else if (!json_equal(old, matcher))
        yaml_replace_member(&r->edits, headers, header->key, header->key, matcher);
    json_free(old);
    json_free(matcher);
}

/* ---- from ingress-nginx ---- */

/* Build a pattern that matches a whole value if `search` matches any part of it. */
static cJSON *whole_value_pattern(const char *search)
{
    if (strchr(search, '|') != NULL)
        return build_strf(".*(?:%s).*", search);
    return build_strf("%s%s%s", *search == '^' || starts_with(search, ".*") ? "" : ".*", search,
                      ends_unescaped(search, "$") || ends_unescaped(search, ".*") ? "" : ".*");
}

/*
 * Build the matcher that selects the same requests as `header` did. To ingress-nginx,
 * `cookie: {exact: NAME}` names a cookie whose value is "always".
 */
static cJSON *matcher_from_nginx(const struct member *header)
{
    const char *exact = text_of(header, "exact"), *regex = text_of(header, "regex");
    cJSON *literal, *name, *pattern;

    if (!is_cookie(header) && (*exact || !*regex))
        return build_object("exact", build_str(or_default(exact, "always")), NULL);
    if (!is_cookie(header))
        return build_object("regex", whole_value_pattern(regex), NULL);
    literal = build_object("exact", build_str(exact), NULL);
    name = string_match_regex(literal);
    pattern = build_strf("^(.*;\\s*)?%s=always(;.*)?$", name->valuestring);
    json_free(literal);
    json_free(name);
    return build_object("regex", pattern, NULL);
}

/* The header and the cookie that ingress-nginx matches. Either may be NULL. */
struct chosen {
    const struct member *header, *cookie;
};

/* Choose as adapters/router/nginx.c does: the last entry wins, and within it the last name. */
static struct chosen choose(const struct node *match)
{
    struct chosen c = {0};

    for (size_t i = 0; i < node_length(match); i++) {
        const struct node *headers = node_get(node_item(match, i), "headers");
        const struct member *last = NULL;

        for (size_t k = 0; k < node_member_count(headers); k++) {
            const struct member *m = &headers->u.map.members[k];

            if (is_cookie(m))
                c.cookie = *text_of(m, "exact") ? m : NULL;
            else if (last == NULL || strcmp(m->key, last->key) > 0)
                c.header = last = m;
        }
    }
    return c;
}

/* Report the members of `map` that ingress-nginx ignored. Returns how many there are. */
static size_t report_ignored(const struct rewriting *r, const struct node *map, struct chosen used)
{
    size_t count = 0;

    for (size_t i = 0; i < node_member_count(map); i++) {
        const struct member *m = &map->u.map.members[i];

        if (m == used.header || m == used.cookie)
            continue;
        report(r, LOST, m,
               arena_printf(r->arena, "ingress-nginx ignored %s, so it is left out", m->key),
               "add it again if it should select requests now");
        count++;
    }
    return count;
}

static cJSON *entry_from_nginx(const struct member *header)
{
    return header ? build_object("headers",
                                 build_object(header->key, matcher_from_nginx(header), NULL), NULL)
                  : NULL;
}

static void from_nginx(struct rewriting *r, const struct node *match)
{
    const struct chosen c = choose(match);
    bool keeps_shape = true;
    cJSON *entries;

    for (size_t i = 0; i < node_length(match); i++) {
        const struct node *entry = node_item(match, i), *headers = node_get(entry, "headers");
        const size_t ignored =
            report_ignored(r, entry, (struct chosen){node_member(entry, "headers"), NULL}) +
            report_ignored(r, headers, c);

        keeps_shape = keeps_shape && ignored == 0 && node_member_count(headers) == 1;
    }
    if (c.header && !*text_of(c.header, "exact") && !*text_of(c.header, "regex"))
        report(r, LOST, c.header, "ingress-nginx ignored this matcher, and took the value 'always'",
               "write the matcher again if it should select requests now");
    for (size_t i = 0; keeps_shape && i < node_length(match); i++) {
        const struct node *headers = node_get(node_item(match, i), "headers");

        if (headers != NULL)
            replace_matcher(r, headers, headers->u.map.members,
                            matcher_from_nginx(headers->u.map.members));
    }
    if (keeps_shape || (!c.header && !c.cookie)) /* an empty match would select everybody */
        return;
    entries = build_list(NULL);
    if (c.header)
        build_append(entries, entry_from_nginx(c.header));
    if (c.cookie)
        build_append(entries, entry_from_nginx(c.cookie));
    yaml_remove(&r->edits, r->analysis, "match");
    yaml_insert(&r->edits, r->analysis, "match", entries);
    json_free(entries);
}

/* ---- to ingress-nginx ---- */

static void to_nginx(struct rewriting *r, const struct node *headers)
{
    for (size_t i = 0; i < node_member_count(headers); i++) {
        const struct member *m = &headers->u.map.members[i];
        const char *regex = text_of(m, "regex");

        if (is_cookie(m) && node_member_count(headers) > 1)
            report(r, CHANGED, m, "a request needed the header and the cookie, and now either",
                   "keep one of them");
        else if (is_cookie(m) && *text_of(m, "exact"))
            report(r, CHANGED, m, "this was the header's whole value, and now names a cookie",
                   "give that cookie the value 'always'");
        else if (!is_cookie(m) && *regex)
            replace_matcher(r, headers, m,
                            build_object("regex", build_strf("^(?:%s)$", regex), NULL));
    }
}

void matches_translate(struct rewriting *r)
{
    const struct node *match = node_get(r->analysis, "match");

    /* Without iterations, the match becomes the testers annotation, or is reported as lost. */
    if (r->old->ab == r->new->ab || r->old->ab == MATCH_LOGIC_NONE ||
        r->new->ab == MATCH_LOGIC_NONE || r->before.spec.analysis.iterations == 0)
        return;
    if (r->old->ab == MATCH_LOGIC_NGINX)
        from_nginx(r, match);
    for (size_t i = 0; r->new->ab == MATCH_LOGIC_NGINX && i < node_length(match); i++)
        to_nginx(r, node_get(node_item(match, i), "headers"));
}
