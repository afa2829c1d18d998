#include "tools/init/advice/merged_notes.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

struct merged_note {
    const char *text;
    const char *services, *last_service; /* "web, cart", and the last of them */
    size_t count;
    struct merged_note *next;
};

bool note_goes_on(const char *line)
{
    return *line == ' ' || text_starts(line, "hint: ") || text_starts(line, "from: ");
}

static size_t note_length(const char *text)
{
    size_t len = 0;

    do {
        len += strcspn(text + len, "\n");
        len += text[len] == '\n';
    } while (note_goes_on(text + len));
    return len;
}

static void add_note(struct merged_notes *notes, const char *service, const char *text, size_t len)
{
    struct merged_note **at = &notes->first, *n;

    while (*at && !part_is(text, len, (*at)->text))
        at = &(*at)->next;
    n = *at;
    if (!n) {
        n = *at = or_abort(arena_alloc(notes->arena, sizeof *n));
        *n = (struct merged_note){or_abort(arena_strndup(notes->arena, text, len)), service,
                                  service, 1, nullptr};
    } else if (!text_is(n->last_service, service)) {
        n->services = or_abort(arena_printf(notes->arena, "%s, %s", n->services, service));
        n->last_service = service;
        n->count++;
    }
}

void merged_notes_take(struct merged_notes *notes, const char *service, struct strbuf *text)
{
    for (const char *at = strbuf_str(text); *at; at += note_length(at))
        add_note(notes, service, at, note_length(at));
    strbuf_clear(text);
}

void merged_notes_write(const struct merged_notes *notes, size_t total, struct strbuf *out)
{
    for (const struct merged_note *n = notes->first; n; n = n->next) {
        if (n->count != total)
            strbuf_addf(out, "%s: ", n->services);
        strbuf_adds(out, n->text);
    }
}

void merged_text_take(struct strbuf *out, struct strbuf *text)
{
    if (!strstr(strbuf_str(out), strbuf_str(text)))
        strbuf_adds(out, strbuf_str(text));
    strbuf_release(text);
}
