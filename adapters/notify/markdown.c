#include "adapters/notify/markdown.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/strbuf.h"

/*
 * Is the character at `at` the `]` of a link, the `<` of a tag with attributes or an address, or
 * the `@` of a mention? An `@` directly after a word (`after_word`) is no mention.
 */
static bool joins_markup(const char *at, bool after_word)
{
    if (*at == ']')
        return at[1] == '(' || at[1] == '[' || at[1] == ':';
    if (*at == '<')
        return at[1] != ' ' && strcspn(at + 1, ":=|@!") < strcspn(at + 1, "<>");
    return *at == '@' && !after_word && is_letter_or_digit(at[1]);
}

/*
 * Copy `text` with its Markdown escaped. Not every chat service lets a backslash escape a bracket,
 * so a space breaks up links and mentions.
 */
static const char *plain(const char *text, struct arena *arena)
{
    struct strbuf out = STRBUF_INIT;
    bool after_word = false;

    for (const char *at = text ? text : ""; *at; after_word = is_letter_or_digit(*at++)) {
        bool within_word = after_word && is_letter_or_digit(at[1]);

        if (strchr("\\`*~", *at) || (*at == '_' && !within_word))
            strbuf_addc(&out, '\\');
        strbuf_addc(&out, *at);
        if (joins_markup(at, after_word))
            strbuf_addc(&out, ' ');
    }
    text = arena_strdup(arena, strbuf_str(&out));
    strbuf_release(&out);
    return text;
}

int notify_without_markdown(const struct notify_message *m, struct arena *arena,
                            struct notify_message *ret_plain)
{
    struct notify_field *fields = arena_alloc(arena, (m->field_count + 1) * sizeof *fields);

    if (!fields)
        return -ENOMEM;
    *ret_plain = *m;
    ret_plain->text = plain(m->text, arena);
    for (size_t i = 0; i < m->field_count; i++) {
        fields[i].name = plain(m->fields[i].name, arena);
        fields[i].value = plain(m->fields[i].value, arena);
    }
    ret_plain->fields = fields;
    return arena_failed(arena) ? -ENOMEM : 0;
}
