/* What `convert` says about a Rollout: collected, and then printed in the order of the lines. */
#include <stdarg.h>
#include <stdlib.h>

#include "tools/argo/converting.h"

struct remark {
    uint32_t file, line, col;
    size_t number; /* in the order of finding */
    const char *file_name, *kind, *path, *what, *hint;
    struct remark *before;
};

static struct remark *add_remark(struct converting *v, const char *kind, struct argo_at at,
                                 const char *hint, const char *what)
{
    struct remark *r = what ? arena_alloc(v->arena, sizeof *r) : NULL;

    if (r == NULL)
        return NULL;
    *r = (struct remark){.file = at.object->file_number,
                         .line = at.node->line,
                         .col = at.node->col,
                         .number = v->said->count++,
                         .file_name = at.object->file,
                         .kind = kind,
                         .path = argo_path(v->arena, at),
                         .what = what,
                         .hint = hint,
                         .before = v->said->last};
    v->said->last = r;
    return r;
}

void convert_tell(struct converting *v, const char *kind, struct argo_at at, const char *hint,
                  const char *format, ...)
{
    struct strbuf what = STRBUF_INIT;
    va_list args;

    va_start(args, format);
    strbuf_addv(&what, format, args);
    va_end(args);
    (void)add_remark(v, kind, at, hint, arena_strdup(v->arena, strbuf_str(&what)));
    strbuf_release(&what);
}

static const char *hint_for_lost(const char *field)
{
    /* clang-format off */
    static const struct {
        const char *field, *hint;
    } hints[] = {
        {"rollbackWindow", "coalmine.dev/quick-revert does this for a length of time"},
        {"paused",         "run 'coalmine pause' after the Canary is installed"},
        {"antiAffinity",   "write a podAntiAffinity into the pod template"},
        {"setHeaderRoute", "with Istio or the Gateway API, coalmine.dev/testers sends one exact header to the new version at every weight above 0; analysis.match replaces the weights"},
        {"setMirrorRoute", "analysis.mirror copies requests before the first step"},
        {"secretRef",      "the MetricTemplate names its own Secret"},
        {"profile",        "the MetricTemplate names its own Secret"},
        {"experiment",     "the judge mann-whitney compares the new version with the primary"},
    };
    /* clang-format on */

    for (size_t i = 0; i < sizeof hints / sizeof *hints; i++)
        if (strcmp(field, hints[i].field) == 0)
            return hints[i].hint;
    return strstr(field, "Metadata") ? "the pods of the primary have the label app=NAME-primary"
                                     : NULL;
}

/*
 * Is it harmless that the conversion drops this Argo field? It is if the field changes no decision,
 * or another message covers it. The field is then reported as "note" instead of "lost".
 */
static bool is_small(const char *field)
{
    return argo_find_word("analysis analysisRunMetadata measurementRetention restartAt "
                          "inconclusiveLimit timeout requestTimeout secretRef profile",
                          field) != NULL;
}

void convert_lose_members(struct converting *v, struct argo_at map, const char *handled)
{
    for (size_t i = 0; map.node && map.node->kind == NODE_MAP && i < map.node->u.map.count; i++) {
        const struct member *m = &map.node->u.map.members[i];
        struct remark *r;

        if (argo_find_word(handled, m->key) || m->value->kind == NODE_NULL ||
            !argo_bool(m->value, true))
            continue;
        r = add_remark(v, is_small(m->key) ? NOTE : LOST, (struct argo_at){map.object, m->value},
                       hint_for_lost(m->key),
                       arena_printf(v->arena, "a Canary has no %.60s", m->key));
        if (r) { /* a map begins below its key */
            r->line = m->line;
            r->col = m->col;
        }
    }
}

/* ---- printing ---- */

static int compare_places(const struct remark *a, const struct remark *b)
{
    if (a->file != b->file)
        return a->file < b->file ? -1 : 1;
    if (a->line != b->line)
        return a->line < b->line ? -1 : 1;
    return (a->col > b->col) - (a->col < b->col);
}

static int compare_remarks(const void *left, const void *right)
{
    const struct remark *a = left, *b = right;
    const int order = compare_places(a, b);

    return order != 0 ? order : (a->number > b->number) - (a->number < b->number);
}

/*
 * Check whether an earlier remark has the same place and text as `r`. That happens when Rollouts
 * share a template.
 */
static bool is_repeat(const struct remark *first, const struct remark *r)
{
    for (const struct remark *o = r; o > first && compare_places(o - 1, r) == 0; o--)
        if (strcmp(o[-1].what, r->what) == 0)
            return true;
    return false;
}

void convert_write_remarks(struct arena *arena, const struct remarks *said,
                           struct argo_conversion *c)
{
    struct remark *all = arena_alloc(arena, (said->count + 1) * sizeof *all);

    if (all == NULL)
        return;
    for (const struct remark *r = said->last; r; r = r->before)
        all[r->number] = *r;
    qsort(all, said->count, sizeof *all, compare_remarks);
    for (const struct remark *r = all; r < all + said->count; r++) {
        if (is_repeat(all, r))
            continue;
        strbuf_addf(&c->talk, "%s:%u:%u: %s: %s%s%s\n", r->file_name, (unsigned)r->line,
                    (unsigned)r->col, r->kind, r->path, *r->path ? ": " : "", r->what);
        if (r->hint)
            strbuf_addf(&c->talk, "hint: %s\n", r->hint);
        c->losses += strcmp(r->kind, NOTE) != 0;
    }
}

const char *convert_losses_text(struct converting *v, size_t first)
{
    const char *text = "";

    for (const struct remark *r = v->said->last; text && r && r->number >= first; r = r->before)
        if (strcmp(r->kind, LOST) == 0)
            text = arena_printf(v->arena, "%s:%u: %s\n%s", r->file_name, (unsigned)r->line, r->what,
                                text);
    return text ? text : "";
}
