#include "adapters/router/eskip.h"

#include <stdlib.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "engine/least.h"

#define BLANKS " \t\r\n\v\f"

/* Skip blanks and comments. */
static const char *skip_blanks(const char *s)
{
    for (s += strspn(s, BLANKS); starts_with(s, "//"); s += strspn(s, BLANKS))
        s += strcspn(s, "\n");
    return s;
}

/* Return the closing mark of the string or regular expression at `s`, or the end of the text. */
static const char *closing_mark(const char *s)
{
    const char mark = *s++;
    bool in_class = false;

    for (; *s != '\0' && (*s != mark || in_class); s++) {
        if (*s == '\\' && s[1] != '\0')
            s++;
        else if (mark == '/' && is_in_set(*s, "[]"))
            in_class = *s == '[';
    }
    return s;
}

static size_t name_length(const char *s)
{
    size_t len = 0;

    while (is_letter_or_digit(s[len]) || s[len] == '_')
        len++;
    return len;
}

/* Return the token behind the one at `s`, which is a name, a literal or one other character. */
static const char *next_token(const char *s)
{
    if (name_length(s) > 0)
        return skip_blanks(s + name_length(s));
    if (is_in_set(*s, "\"`/"))
        s = closing_mark(s);
    return skip_blanks(s + (*s != '\0'));
}

/* Return the token behind the next `mark`. */
static const char *token_behind(const char *s, char mark)
{
    while (*s != '\0' && *s != mark)
        s = next_token(s);
    return next_token(s);
}

static struct eskip_string string_at(const char *s)
{
    if (!is_in_set(*s, "\"`"))
        return (struct eskip_string){0};
    return (struct eskip_string){s + 1, (size_t)(closing_mark(s) - s - 1)};
}

static void add_predicate(struct eskip_predicates *all, const char *name)
{
    const size_t len = name_length(name);
    const char *argument = next_token(next_token(name));

    if (part_is(name, len, "Weight")) {
        all->rank += most(0, least(strtoll(argument, NULL, 10), INT32_MAX));
    } else if (part_is_listed(name, len, "Path PathSubtree")) {
        all->path = string_at(argument);
    } else if (!part_is(name, len, "Any")) {
        all->rank++;
    }
    all->never |= part_is(name, len, "False");
    if (part_is(name, len, "Method"))
        all->method = string_at(argument);
    if (part_is(name, len, "Header")) {
        all->header = string_at(argument);
        all->header_value = string_at(next_token(next_token(argument)));
    }
}

struct eskip_predicates eskip_read_predicates(const char *text)
{
    struct eskip_predicates all = {0};
    const char *s = skip_blanks(text);
    size_t depth = 0;

    for (; *s != '\0' && *s != ';' && !starts_with(s, "->"); s = next_token(s)) {
        if (*s == '(')
            depth++;
        else if (*s == ')' && depth > 0)
            depth--;
        else if (depth == 0 && is_letter(*s))
            add_predicate(&all, s);
    }
    all.len = (size_t)(s - text);
    return all;
}

const char *eskip_next_route(const char **rest)
{
    const char *s = skip_blanks(*rest);

    while (*s == ';')
        s = next_token(s);
    if (*next_token(s) == ':') /* a single route needs no name */
        s = token_behind(s, ':');
    *rest = token_behind(s, ';');
    return *s != '\0' ? s : NULL;
}

/* Are both strings given, and different in more than their case? */
static bool differ(struct eskip_string a, struct eskip_string b)
{
    return a.text && b.text && (a.len != b.len || strncasecmp(a.text, b.text, a.len) != 0);
}

bool eskip_exclude_each_other(const struct eskip_predicates *a, const struct eskip_predicates *b)
{
    return a->never || b->never || differ(a->method, b->method) ||
           (!differ(a->header, b->header) && differ(a->header_value, b->header_value));
}
