#include "adapters/router/string_match.h"

#include <stdlib.h>
#include <string.h>

/* Append `text`, with a backslash before each character that is special to RE2. */
static void quote(struct strbuf *b, const char *text)
{
    for (; *text; text++) {
        if (strchr("\\.+*?()|[]{}^$", *text))
            strbuf_addc(b, '\\');
        strbuf_addc(b, *text);
    }
}

cJSON *string_match_regex(const cJSON *match)
{
    const char *regex = json_str(match, "regex"), *exact = json_str(match, "exact"),
               *prefix = json_str(match, "prefix"), *suffix = json_str(match, "suffix");
    struct strbuf b = STRBUF_INIT;
    cJSON *text;

    if (regex != NULL)
        return build_str(regex);
    if (exact != NULL) {
        quote(&b, exact);
    } else {
        if (prefix != NULL)
            quote(&b, prefix);
        strbuf_adds(&b, ".*");
        if (suffix != NULL)
            quote(&b, suffix);
    }
    if (b.failed)
        abort();
    text = build_str(strbuf_str(&b));
    strbuf_release(&b);
    return text;
}

static void spell_suffix(cJSON *match)
{
    cJSON *regex;

    if (json_str(match, "suffix") == NULL)
        return;
    regex = string_match_regex(match);
    json_remove(match, "suffix");
    json_remove(match, "prefix");
    build_set(match, "regex", regex);
}

static void spell_suffixes(cJSON *matchers)
{
    for (cJSON *m = matchers ? matchers->child : NULL; m != NULL; m = m->next)
        spell_suffix(m);
}

void string_match_spell_suffixes(cJSON *requests)
{
    static const char *const single[] = {"uri", "scheme", "method", "authority"};
    static const char *const maps[] = {"headers", "withoutHeaders", "queryParams"};

    for (cJSON *r = requests ? requests->child : NULL; r != NULL; r = r->next) {
        for (size_t i = 0; i < sizeof(single) / sizeof(single[0]); i++)
            spell_suffix(json_get(r, single[i]));
        for (size_t i = 0; i < sizeof(maps) / sizeof(maps[0]); i++)
            spell_suffixes(json_get(r, maps[i]));
    }
}
