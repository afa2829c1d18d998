#include "adapters/base/pattern.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/strbuf.h"

/* What stands for a class: in brackets, and alone. */
static const struct shorthand {
    char letter;
    const char *inside, *alone;
} shorthands[] = {
    {'d', "0-9", "[0-9]"},
    {'D', NULL, "[^0-9]"},
    {'w', "0-9A-Za-z_", "[0-9A-Za-z_]"},
    {'W', NULL, "[^0-9A-Za-z_]"},
    {'s', " \t\n\f\r", "[ \t\n\f\r]"},
    {'S', NULL, "[^ \t\n\f\r]"},
    {'A', NULL, "^"},
    {'z', NULL, "$"},
    {'t', "\t", "\t"},
    {'n', "\n", "\n"},
};

static const struct shorthand *find(char letter)
{
    for (size_t i = 0; i < sizeof shorthands / sizeof *shorthands; i++) {
        if (shorthands[i].letter == letter)
            return &shorthands[i];
    }
    return NULL;
}

/* An escape outside of brackets; *at stands behind the backslash. False when there is no word for
 * it. */
static bool add_escape(struct strbuf *out, char letter)
{
    const struct shorthand *s = find(letter);

    if (s) {
        strbuf_adds(out, s->alone);
        return true;
    }
    if (letter == '\0' || (is_letter_or_digit(letter) && letter != 'b' && letter != 'B'))
        return false;
    strbuf_addc(out, '\\');
    strbuf_addc(out, letter);
    return true;
}

/* `[...]`, from behind its first bracket to behind its last. NULL when there is no word for it. */
static const char *add_brackets(struct strbuf *out, const char *p)
{
    const char *begin;
    bool dash = false; /* a "\\-" was there: POSIX takes a dash at the end for one */

    strbuf_addc(out, '[');
    if (*p == '^')
        strbuf_addc(out, *p++);
    for (begin = p; *p && (*p != ']' || p == begin); p++) {
        const struct shorthand *s = *p == '\\' ? find(p[1]) : NULL;

        if (*p == '[' && p[1] == ':') { /* [:alpha:] */
            const char *end = strstr(p, ":]");

            if (!end)
                return NULL;
            strbuf_add(out, p, (size_t)(end - p) + 1);
            p = end + 1;
            strbuf_addc(out, ']');
        } else if (*p != '\\') {
            strbuf_addc(out, *p);
        } else if (p[1] == '-') {
            dash = true;
            p++;
        } else if (s && s->inside) {
            strbuf_adds(out, s->inside);
            p++;
        } else if (s || is_letter_or_digit(p[1]) || !p[1] || strchr("]^", p[1])) {
            return NULL; /* where these would have to stand is another matter */
        } else {
            strbuf_addc(out, *++p);
        }
    }
    if (*p != ']')
        return NULL;
    if (dash)
        strbuf_addc(out, '-');
    strbuf_addc(out, ']');
    return p + 1;
}

char *pattern_for_posix(const char *p, bool *ret_ignore_case, const char **reterr)
{
    struct strbuf out = STRBUF_INIT;
    bool repeated = false; /* a quantifier stands before */

    *ret_ignore_case = strncmp(p, "(?i)", 4) == 0;
    p += *ret_ignore_case ? 4 : 0;
    while (p && *p) {
        bool quantifier = strchr("*+?}", *p) != NULL;

        if (*p == '\\') {
            p = add_escape(&out, p[1]) ? p + 2 : NULL;
        } else if (*p == '[') {
            p = add_brackets(&out, p + 1);
        } else if (strncmp(p, "(?:", 3) == 0) {
            strbuf_addc(&out, '(');
            p += 3;
        } else if (strncmp(p, "(?", 2) == 0) {
            p = NULL;
        } else if (*p == '?' && repeated) {
            p++; /* how much a match takes does not matter */
            quantifier = false;
        } else {
            strbuf_addc(&out, *p++);
        }
        repeated = quantifier;
    }
    if (p && !out.failed)
        return out.data ? strbuf_detach(&out) : strdup("");
    strbuf_release(&out);
    *reterr = "it has something that only Go's expressions know";
    return NULL;
}

const char *pattern_compile(regex_t *ret_regex, const char *re2, char *why)
{
    const char *error = NULL;
    bool ignore_case;
    char *posix = pattern_for_posix(re2, &ignore_case, &error);
    int rc;

    if (!posix)
        return error;
    rc = regcomp(ret_regex, posix, REG_EXTENDED | REG_NOSUB | (ignore_case ? REG_ICASE : 0));
    free(posix);
    if (rc == 0)
        return NULL;
    regerror(rc, ret_regex, why, PATTERN_WHY_MAX);
    return why;
}
