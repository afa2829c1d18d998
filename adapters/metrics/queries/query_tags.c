#include "adapters/metrics/queries/query_tags.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"
#include "engine/least.h"

#define TAG_ENDS "{},() \t\n"

/* One KEY:VALUE between the braces of a query. */
struct tag {
    const char *key, *value;
    size_t key_len, value_len;
};

static bool is_status_key(const struct tag *t)
{
    return part_is_listed(t->key, t->key_len,
                          "http.status_class http.status_code status_class status_code "
                          "response_code status code");
}

/* Is this a tag that has the same value for the primary and the target? */
static bool is_shared_key(const struct tag *t)
{
    return is_status_key(t) ||
           part_is_listed(t->key, t->key_len,
                          "service env kube_namespace namespace kube_cluster_name cluster_name "
                          "kube_app_instance kube_container_name resource_name http.method "
                          "short_image");
}

/* Is the tag's value a pattern such as "web*" or "web-*", which matches web-primary too? */
static bool is_wide_pattern(const struct tag *t, const char *target)
{
    static const char *const ends[] = {"*", "-*", NULL};
    const size_t len = strlen(target);

    return t->value_len > len && strncmp(t->value, target, len) == 0 &&
           part_is_one_of(t->value + len, t->value_len - len, ends);
}

static bool may_select_one(const struct tag *t, const char *target)
{
    return !is_shared_key(t) && !is_wide_pattern(t, target);
}

/* Does the query have a series in Datadog's form AGGREGATOR:NAME{TAGS}? */
static bool is_datadog(const char *query)
{
    static const char *const aggregators[] = {"sum:", "avg:", "max:", "min:", "count:", "p50:",
                                              "p75:", "p90:", "p95:", "p99:", NULL};

    for (const char *const *a = aggregators; *a; a++) {
        const char *name = strstr(query, *a);

        if (name && name[strcspn(name, TAG_ENDS)] == '{')
            return true;
    }
    return false;
}

bool query_tags_select_both(const char *query, const char *target)
{
    bool in_braces = false, names_target = false;

    if (!*target || !is_datadog(query) || strstr(query, "canary") || strstr(query, "primary"))
        return false;
    for (const char *at = query; *at;) {
        const size_t len = strcspn(at, TAG_ENDS);
        const char *colon = memchr(at, ':', len);

        if (in_braces && colon) {
            const char *key = at + (*at == '!');
            const struct tag t = {key, colon + 1, (size_t)(colon - key),
                                  (size_t)(at + len - colon - 1)};

            if (may_select_one(&t, target))
                return false;
            names_target |= strncmp(t.value, target, strlen(target)) == 0;
        }
        at += len;
        in_braces = *at == '{' || (in_braces && *at != '}');
        at += *at != '\0';
    }
    /* Traces are of requests. Another series without the name may be of a database. */
    return names_target || strstr(query, ":trace.") != NULL;
}

/* ---- series ---- */

#define BLANKS " \t\r\n"

/* One AGGREGATOR:NAME{TAGS} by {GROUPS} of a query. Start with only `next` set, to the query. */
struct series {
    const char *name, *tags, *groups; /* each list ends at '}'; groups is NULL without "by" */
    size_t name_len;
    bool is_filled;          /* default_zero encloses it */
    const char *next;        /* where the search goes on */
    size_t depth, filled_at; /* open parentheses, and which of them is default_zero's; 0 = none */
};

static const char *behind_braces(const char *at)
{
    at += strcspn(at, "}");
    return at + (*at != '\0');
}

static void read_series(struct series *s, const char *word, size_t len)
{
    const char *colon = memchr(word, ':', len), *by;

    s->name = colon ? colon + 1 : word;
    s->name_len = (size_t)(word + len - s->name);
    s->tags = strchr(word, '{') + 1;
    s->is_filled = s->filled_at > 0;
    s->next = behind_braces(s->tags);
    s->groups = NULL;
    by = s->next + strspn(s->next, BLANKS);
    if (starts_with(by, "by") && by[2 + strspn(by + 2, BLANKS)] == '{') {
        s->groups = strchr(by, '{') + 1;
        s->next = behind_braces(s->groups);
    }
}

/* Move `s` to the query's next series. Returns false if there is none. */
static bool next_series(struct series *s)
{
    for (const char *at = s->next; *at;) {
        const size_t len = strcspn(at, "{}(),+-*/" BLANKS);
        const char *after = at + len + strspn(at + len, BLANKS);

        if (*after == '{' && part_is(at, len, "by")) { /* it may follow a function, too */
            at = behind_braces(after);
            continue;
        }
        if (*after == '{') {
            read_series(s, at, len);
            return true;
        }
        if (*after == '(' && ++s->depth && s->filled_at == 0 && part_is(at, len, "default_zero"))
            s->filled_at = s->depth;
        if (*after == ')' && s->depth > 0 && s->depth-- == s->filled_at)
            s->filled_at = 0;
        at = *after && strchr("}(),+-*/", *after) ? after + 1 : after;
    }
    return false;
}

bool query_tags_fill_gaps(const char *query)
{
    struct series s = {.next = query};

    while (next_series(&s))
        if (!s.is_filled)
            return false;
    return strstr(query, "default_zero") != NULL;
}

bool query_tags_have_groups(const char *query)
{
    for (const char *at = query; (at = strstr(at, "by")) != NULL; at++)
        if (at > query && strchr("})" BLANKS, at[-1]) && at[2 + strspn(at + 2, BLANKS)] == '{')
            return true;
    return false;
}

int64_t query_tags_rollup_ms(const char *query)
{
    int64_t longest_s = 0;

    for (const char *at = query; (at = strstr(at, "rollup(")) != NULL;) {
        at += strcspn(at, "0123456789)");
        longest_s = most(longest_s, strtoll(at, NULL, 10));
    }
    return least(longest_s, ROLLUP_MAX_MS / 1000) * 1000;
}

/* ---- mistakes ---- */

/* Move `t` to the next tag of a list that ends at '}'. A word without a colon has no value. */
static bool next_tag(const char **at, struct tag *t)
{
    const char *colon;
    size_t len;

    *at += strspn(*at, "{,()" BLANKS);
    len = strcspn(*at, "{},()" BLANKS);
    colon = memchr(*at, ':', len);
    *t = (struct tag){*at, NULL, len, 0};
    if (colon)
        *t = (struct tag){*at, colon + 1, (size_t)(colon - *at), (size_t)(*at + len - colon - 1)};
    *at += len;
    return len > 0;
}

/* Is the series' filter more than a list of tags that must all match? */
static bool has_logic(const struct series *s)
{
    static const char *const words[] = {"OR", "or", "NOT", "not", "IN", "in", NULL};
    struct tag t;

    for (const char *at = s->tags; next_tag(&at, &t);)
        if (part_is_one_of(t.key, t.key_len, words) || *t.key == QUERY_TAGS_UNKNOWN)
            return true;
    return false;
}

static bool counts_errors(const struct series *s)
{
    static const char *const names[] = {"errors", "5xx", NULL};
    struct tag t;

    for (size_t at = 0, len; at < s->name_len; at += len + 1) {
        len = strcspn(s->name + at, ".{" BLANKS);
        if (part_is_one_of(s->name + at, len, names))
            return true;
    }
    for (const char *at = s->tags; next_tag(&at, &t);)
        if (t.value && *t.value == '5' && is_status_key(&t))
            return !has_logic(s);
    return false;
}

const char *query_tags_unfilled_errors(const char *query)
{
    for (struct series s = {.next = query}; next_series(&s);)
        if (!s.is_filled && counts_errors(&s))
            return s.name;
    return NULL;
}

static bool fixes_tag(const struct series *s, const struct tag *group)
{
    struct tag t;

    for (const char *at = s->tags; next_tag(&at, &t);)
        if (t.value && t.key_len == group->key_len && memcmp(t.key, group->key, t.key_len) == 0 &&
            !memchr(t.value, '*', t.value_len))
            return true;
    return false;
}

/* May a function make one series of the groups? */
static bool may_combine_groups(const char *query)
{
    static const char *const functions[] = {"top",  "count_nonzero(", "count_not_null(", "sum(",
                                            "avg(", "max(",           "min(",            NULL};

    for (const char *const *f = functions; *f; f++)
        for (const char *at = query; (at = strstr(at, *f)) != NULL; at++)
            if ((at == query || strchr("(+-*/" BLANKS, at[-1])) && at[strcspn(at, "({")] == '(')
                return true;
    return false;
}

const char *query_tags_splitting_group(const char *query, size_t *ret_len)
{
    struct tag group;

    if (may_combine_groups(query))
        return NULL;
    for (struct series s = {.next = query}; next_series(&s);) {
        if (!s.groups || has_logic(&s))
            continue;
        for (const char *at = s.groups; next_tag(&at, &group);) {
            if (*group.key == QUERY_TAGS_UNKNOWN || fixes_tag(&s, &group))
                continue;
            *ret_len = group.key_len;
            return group.key;
        }
    }
    return NULL;
}

static bool selects_primary(const struct series *s, const char *target)
{
    const size_t len = strlen(target);
    struct tag t;

    for (const char *at = s->tags; next_tag(&at, &t);)
        if (*t.key != '!' && *t.key != '-' && t.value_len > len &&
            memcmp(t.value, target, len) == 0 && starts_with(t.value + len, "-primary"))
            return !has_logic(s);
    return false;
}

bool query_tags_select_primary(const char *query, const char *target)
{
    bool has_series = false;

    for (struct series s = {.next = query}; next_series(&s); has_series = true)
        if (!selects_primary(&s, target))
            return false;
    return has_series && *target && is_datadog(query);
}
