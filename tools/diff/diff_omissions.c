#include "tools/diff/diff_omissions.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/diff/diff_namesakes.h"
#include "tools/paths/overlays.h"

enum { ROOM = 2000, KEPT_MAX = 100 }; /* in bytes; of each side, and more than fit into the room */
enum { DROPPED_ROOM = 10000 };

struct omission {
    enum diff_side side;
    const char *file, *what;
    const char *inner; /* the file's path below the side's folder */
    struct omission *next;
};

void diff_omissions_note(void *ctx, const struct finding *f)
{
    struct diff_omissions *all = ctx;
    struct arena *arena = all->inputs->arena;
    struct omission **end = &all->first;
    struct strbuf talk = STRBUF_INIT;
    size_t count = 0;

    check_write_finding(f, color_wanted(stderr), &talk);
    fputs(strbuf_str(&talk), stderr);
    strbuf_release(&talk);
    if (all->side == DIFF_BEFORE && f->rule == CM021) /* an unused object hides no edit */
        return;
    for (; *end; end = &(*end)->next) {
        if ((*end)->side != all->side)
            continue;
        if (++count == KEPT_MAX ||
            (is_same_text((*end)->file, f->file) && is_same_text((*end)->what, f->what)))
            return;
    }
    *end = or_abort(arena_alloc(arena, sizeof **end));
    **end = (struct omission){.side = all->side,
                              .file = or_abort(arena_strdup(arena, f->file)),
                              .what = or_abort(arena_strdup(arena, f->what))};
    (*end)->inner = diff_path_below(all->inputs->args->values[all->side], (*end)->file);
}

static bool is_repeated_after(const struct omission *o)
{
    for (const struct omission *later = o->next; o->side == DIFF_BEFORE && later;
         later = later->next)
        if (later->side == DIFF_AFTER && is_same_text(later->inner, o->inner))
            return true;
    return false;
}

void diff_omissions_write(const struct diff_omissions *all, struct strbuf *out)
{
    const size_t start = out->len;

    for (const struct omission *o = all->first; o; o = o->next) {
        if (is_repeated_after(o))
            continue;
        if (out->len - start > ROOM) {
            strbuf_adds(out, "> `coalmine check` lists everything that is left out.\n\n");
            return;
        }
        strbuf_adds(out, "> Not compared: ");
        quote_markdown_code(out, o->file);
        strbuf_adds(out, ": ");
        quote_markdown(out, o->what);
        strbuf_adds(out, "\n\n");
    }
}

void diff_omissions_find_dropped(struct diff_omissions *all)
{
    const struct diff_inputs *in = all->inputs;
    const char *only = args_get(in->args, "name", ""), *slash = strchr(only, '/');

    all->dropped = overlays_compare(in->overlays[DIFF_BEFORE], in->args->values[DIFF_BEFORE],
                                    in->overlays[DIFF_AFTER], in->args->values[DIFF_AFTER]);
    for (struct overlay_loss **at = &all->dropped; *only && *at;)
        if (is_same_text((*at)->kind, "Canary") &&
            !is_same_text((*at)->name, slash ? slash + 1 : only))
            *at = (*at)->next;
        else
            at = &(*at)->next;
}

void diff_omissions_write_dropped(const struct diff_omissions *all, struct strbuf *out,
                                  bool markdown)
{
    void (*const quote)(struct strbuf *, const char *) =
        markdown ? quote_markdown_code : quote_line;
    const size_t start = out->len;

    for (const struct overlay_loss *loss = all->dropped; loss; loss = loss->next) {
        if (markdown && out->len - start > DROPPED_ROOM) {
            strbuf_adds(out, "… and more, which `coalmine diff -o text` lists.\n\n");
            return;
        }
        strbuf_adds(out, "? The overlay ");
        quote(out, loss->folder);
        strbuf_addf(out, " no longer includes %s ", loss->kind);
        quote(out, loss->name);
        strbuf_adds(out, markdown ? ".\n\n" : ".\n");
    }
}
