/* What a result says about its own model: what was taken from the files, and what was left out. */
#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/base/terminal.h"
#include "tools/args/profile.h"
#include "tools/whatif/whatif.h"

const char *whatif_profile(const struct whatif_source *s)
{
    return profile_name(s->options.deviations);
}

bool whatif_is_for_flagger(const struct whatif_source *s)
{
    return deviations_decide_alike(s->options.deviations, PROFILE_FLAGGER_1_44);
}

struct whatif_note *whatif_note(struct whatif_note **list, struct arena *arena, const char *what,
                                const char *why)
{
    while (*list)
        list = &(*list)->next;
    *list = what ? arena_alloc(arena, sizeof **list) : NULL;
    if (*list)
        **list = (struct whatif_note){.what = what, .why = why};
    return *list;
}

struct whatif_note *whatif_note_metric(struct whatif_note **list, struct arena *arena,
                                       const char *what, const char *why)
{
    struct whatif_note *note = whatif_note(list, arena, what, why);

    if (note)
        note->is_metric = true;
    return note;
}

void whatif_note_healthy(struct whatif_note **list, struct arena *arena,
                         const struct healthy_service *h, const char *rates)
{
    struct whatif_note *note = arena_alloc(arena, sizeof *note);
    struct strbuf line = STRBUF_INIT;
    const char *what;

    healthy_say(&line, h, rates);
    what = arena_strdup(arena, strbuf_str(&line));
    strbuf_release(&line);
    if (!note || !what)
        return;
    if (*list && (*list)->is_service)
        *list = (*list)->next;
    *note = (struct whatif_note){.what = what, .is_service = true, .next = *list};
    *list = note;
}

void whatif_add_flaw(struct whatif_metrics *all, struct whatif_note **notes, struct arena *arena,
                     const struct whatif_flaw *flaw, const char *sentence)
{
    struct whatif_note *note = whatif_note(notes, arena, sentence, NULL);
    struct whatif_flaw **end = &all->flaws;

    while (*end)
        end = &(*end)->next;
    if (note)
        note->is_flaw = true;
    *end = flaw->brief ? arena_alloc(arena, sizeof **end) : NULL;
    if (*end)
        **end = *flaw;
}

const struct whatif_flaw *whatif_metric_flaw(const struct whatif_metrics *all, bool stops_good)
{
    const struct whatif_flaw *f = all->flaws;

    while (f && (!f->metric || (stops_good && !f->stops_good)))
        f = f->next;
    return f;
}

void whatif_say_note(struct strbuf *out, const struct whatif_note *n)
{
    if (n->is_flaw)
        strbuf_addf(out, "Mistake: %s.", n->what);
    else if (n->why)
        strbuf_addf(out, "Left out: %s is not modelled, because %s.", n->what, n->why);
    else
        strbuf_addf(out, "Modelled: %s.", n->what);
}

static void add_line(struct strbuf *out, const char *prefix, bool markdown, struct strbuf *text)
{
    if (!markdown) {
        whatif_paragraph(out, prefix, text);
        return;
    }
    quote_markdown(out, strbuf_str(text));
    strbuf_adds(out, "\n\n");
    strbuf_release(text);
    *text = (struct strbuf)STRBUF_INIT;
}

const struct whatif_note *whatif_write_service(struct strbuf *out, const struct whatif_note *notes,
                                               const char *prefix, bool markdown)
{
    if (!notes || !notes->is_service)
        return notes;
    if (markdown)
        quote_markdown(out, notes->what);
    else if (*prefix) /* a comment in a patch, which no terminal wraps */
        quote_wrapped(out, prefix, notes->what, 80);
    else
        quote_line(out, notes->what);
    strbuf_adds(out, markdown ? "\n\n" : "\n");
    return notes->next;
}

void whatif_write_notes(struct strbuf *out, const struct whatif_note *notes, const char *prefix,
                        bool markdown)
{
    struct strbuf text = STRBUF_INIT;

    notes = whatif_write_service(out, notes, prefix, markdown);
    for (const struct whatif_note *n = notes; n; n = n->next) {
        whatif_say_note(&text, n);
        add_line(out, prefix, markdown, &text);
    }
}

static bool is_assumption(const struct whatif_note *n)
{
    return !n->is_flaw && !n->why;
}

void whatif_write_assumptions(struct strbuf *out, const struct whatif_note *notes)
{
    struct strbuf text = STRBUF_INIT;
    const char *heading = "\nAssumptions:\n";

    for (const struct whatif_note *n = notes; n; n = n->next) {
        if (!is_assumption(n))
            continue;
        strbuf_addf(out, "%s- ", heading);
        heading = "";
        strbuf_clear(&text);
        quote_line(&text, n->what);
        terminal_wrap(out, strbuf_str(&text), n->is_service ? 0 : 78, 2);
        strbuf_addc(out, '\n');
    }
    strbuf_clear(&text);
    for (const struct whatif_note *n = notes; n; n = n->next) {
        if (is_assumption(n))
            continue;
        whatif_say_note(&text, n);
        whatif_paragraph(out, "", &text);
    }
    strbuf_release(&text);
}

static const char *list_of(const struct whatif_note *n)
{
    if (n->is_flaw)
        return "flaws";
    return n->why ? "notModelled" : "modelled";
}

static void add_list(struct strbuf *out, const struct whatif_note *notes, const char *list)
{
    bool any = false;

    for (const struct whatif_note *n = notes; n; n = n->next) {
        if (strcmp(list_of(n), list) != 0)
            continue;
        if (any)
            strbuf_addc(out, ',');
        else
            strbuf_addf(out, ",\"%s\":[", list);
        strbuf_adds(out, n->why ? "{\"what\":" : "");
        strbuf_add_json(out, n->what, strlen(n->what));
        if (n->why) {
            strbuf_adds(out, ",\"why\":");
            strbuf_add_json(out, n->why, strlen(n->why));
            strbuf_addc(out, '}');
        }
        any = true;
    }
    strbuf_adds(out, any ? "]" : "");
}

void whatif_write_notes_json(struct strbuf *out, const struct whatif_note *notes)
{
    if (notes && notes->is_service) {
        strbuf_adds(out, ",\"healthyService\":");
        strbuf_add_json(out, notes->what, strlen(notes->what));
        notes = notes->next;
    }
    add_list(out, notes, "modelled");
    add_list(out, notes, "notModelled");
    add_list(out, notes, "flaws");
}
