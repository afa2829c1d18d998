#include "adapters/router/nginx_pattern.h"

#include <stdlib.h>

#include "adapters/base/chars.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define IN_VALUES LETTERS "-._~/:"
#define OF_PATTERNS "^$[](){}*+?|&=\\"

/*
 * ingress-nginx drops an annotation that has other characters than these; then the value `always`
 * alone selects. In a pattern any character can be written as its code: a value that cannot stand
 * as it is becomes a pattern for itself (`literal`).
 */
char *nginx_spell_pattern(const char *text, bool literal)
{
    struct strbuf b = STRBUF_INIT;
    bool escaped = false;

    if (literal)
        strbuf_addc(&b, '^');
    for (const char *s = text; *s; s++) {
        bool meta = strchr(OF_PATTERNS ".", *s) != NULL;

        if (strchr(IN_VALUES, *s) == NULL && !meta)
            strbuf_addf(&b, "%sx%02x", escaped ? "" : "\\", (unsigned)(unsigned char)*s);
        else
            strbuf_addf(&b, "%s%c", literal && meta ? "\\" : "", *s);
        escaped = !literal && *s == '\\' && !escaped;
    }
    if (literal)
        strbuf_addc(&b, '$');
    if (b.failed)
        abort();
    return strbuf_detach(&b);
}

bool nginx_takes_value(const char *value)
{
    return value[strspn(value, IN_VALUES)] == '\0';
}

/* Find the refused character in a repeat such as {2,4}, or in the start of a group such as (?!. */
static const char *refused_in_operator(const char *s)
{
    if (*s == '{' && is_digit(s[1])) {
        s += 1 + strspn(s + 1, "0123456789");
        return *s == ',' && s[1 + strspn(s + 1, "0123456789")] == '}' ? s : NULL;
    }
    if (!starts_with(s, "(?") && !starts_with(s, "\\k") && !starts_with(s, "\\g"))
        return NULL;
    s += 2 + (s[2] == 'P');
    return is_in_set(*s, "!<>#'") ? s : NULL;
}

const char *nginx_refused_syntax(const char *pattern)
{
    bool in_class = false, is_quoted = false;

    for (const char *s = pattern; *s != '\0'; s++) {
        if (is_quoted) { /* between \Q and \E, a code is plain text */
            if (!is_in_set(*s, IN_VALUES OF_PATTERNS))
                return s;
            is_quoted = !starts_with(s, "\\E");
        } else if (!in_class && refused_in_operator(s)) {
            return refused_in_operator(s);
        } else if (*s == '\\' && s[1] != '\0') {
            is_quoted = *++s == 'Q';
        } else if (is_in_set(*s, "[]")) {
            in_class = *s == '[';
        }
    }
    return NULL;
}
