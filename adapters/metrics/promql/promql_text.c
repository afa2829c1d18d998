#include "adapters/metrics/promql/promql_text.h"

#include <string.h>

#include "adapters/base/gotext.h"

const char *promql_piece_end(const char *s)
{
    const char first = *s;
    const char *const stops = first == '`' ? "`" : first == '"' ? "\"\\" : "'\\";

    if (first == '#')
        return s + strcspn(s, "\r\n");
    if (!strchr("\"'`", first))
        return s + 1;
    for (s++; *(s += strcspn(s, stops)) == '\\'; s += s[1] ? 2 : 1)
        ;
    return *s ? s + 1 : s;
}

const char *promql_as_sent(struct arena *arena, const char *query, bool keeps_comments)
{
    char *text;

    if (keeps_comments || !strchr(query, '#'))
        return go_fold_space(arena, query);
    text = arena_strdup(arena, query);
    if (!text)
        return "";
    for (const char *s = query; *s; s = promql_piece_end(s))
        if (*s == '#')
            memset(text + (s - query), ' ', (size_t)(promql_piece_end(s) - s));
    return go_fold_space(arena, text);
}

const char *promql_hiding_comment(const char *query)
{
    const char *comment = NULL;

    for (const char *s = query; *s; s = promql_piece_end(s)) {
        if (comment && !strchr("# \t\r\n", *s))
            return comment;
        if (!comment && *s == '#')
            comment = s;
    }
    return NULL;
}

const char *promql_selector_at(struct arena *arena, const char *text)
{
    const char *end = text + strcspn(text, "{[() ,+-*/%^<>=!@");

    if (end[strspn(end, " ")] == '{') {
        while (*end && *end != '}')
            end = promql_piece_end(end);
        end += *end == '}';
    }
    return arena_strndup(arena, text, (size_t)(end - text));
}
