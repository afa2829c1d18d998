#include "tools/whatif/setting.h"

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/loadtest/load_test.h"
#include "tools/whatif/files.h"

/* May a value at this path change what a query measures, or whether it works? */
static bool touches_queries(const char *path)
{
    static const char *const others[] = {"analysis", "provider", "series", NULL};

    return (starts_with(path, "analysis.metrics") && !ends_with(path, ".interval")) ||
           is_one_of(path, others);
}

void setting_plan_rereading(struct whatif_setup *s, const struct args *args)
{
    struct whatif_rereading *r = &s->plan.rereads;

    *r = (struct whatif_rereading){.files = &s->manifests,
                                   .load_rate = !args_has(args, "load-rps"),
                                   .cookie = !args_has(args, "sticky"),
                                   .written_load_rps = s->plan.model.arrivals.load_rps};
    for (size_t i = 0; i < s->grid.axis_count; i++)
        r->metrics = r->metrics || touches_queries(s->grid.axes[i].path);
}

static void reread_metrics(struct whatif_plan *plan, size_t cell, struct whatif_files files,
                           struct whatif_source edited)
{
    struct healthy_service healthy = {0};
    const char *wrong, *path;

    files.healthy = &healthy;
    files.metrics = or_abort(arena_alloc(files.arena, sizeof *files.metrics));
    *files.metrics = *plan->metrics;
    files.metrics->flaws = NULL;
    /* The entries of --metric were added first, so they end the list. */
    while (files.metrics->first && files.metrics->first->canary)
        files.metrics->first = files.metrics->first->next;
    edited.object = or_abort(whatif_cell_object(plan, cell, files.arena, &wrong, &path));
    whatif_files_metrics(&files, &edited);
    json_free(edited.object);
    plan->metrics = files.metrics;
}

bool setting_reread(struct whatif_plan *plan, size_t cell, const struct canary *canary,
                    struct arena *arena)
{
    const struct whatif_rereading *r = &plan->rereads;
    struct whatif_model *m = &plan->model;
    const struct whatif_files files = {
        .arena = arena, .manifests = r->files, .model = m, .notes = &plan->notes};
    struct whatif_source edited = *plan->source;

    edited.canary = *canary;
    plan->notes = NULL;
    if (r->metrics && !m->history) /* a history has the series of the written queries */
        reread_metrics(plan, cell, files, edited);
    if (r->cookie) {
        m->sticky = STICKY_NONE;
        whatif_files_cookie(&files, canary);
    }
    if (!r->load_rate) {
        m->load_hooks = load_of(whatif_callee(&edited)).starters;
        return true;
    }
    m->arrivals.load_rps -= r->written_load_rps;
    m->arrivals.routed_load_rps = 0;
    m->load_ms = 0;
    return whatif_files_load(&files, &edited);
}

/* ---- notes ---- */

enum { NOTES_MAX = 40 };

/* Add a setting's note to the setup, unless that has the same note or too many. */
static void keep_note(struct whatif_setup *s, size_t cell, const struct whatif_note *note)
{
    struct strbuf set = STRBUF_INIT;
    struct whatif_note *kept;
    size_t count = 0;

    for (const struct whatif_note *n = s->plan.notes; n; n = n->next)
        if (++count == NOTES_MAX || (ends_with(n->what, note->what) && !n->why == !note->why))
            return;
    whatif_write_set(&set, &s->grid, cell);
    kept = whatif_note(&s->plan.notes, s->arena,
                       arena_printf(s->arena, "with %s, %s", strbuf_str(&set), note->what),
                       note->why ? arena_strdup(s->arena, note->why) : NULL);
    if (kept)
        kept->is_flaw = note->is_flaw;
    strbuf_release(&set);
}

/* Keep the notes of a cell's setting. Returns true if its verdict cannot be simulated. */
static bool review(struct whatif_setup *s, size_t cell, bool on_errors, bool on_latency)
{
    struct arena *arena = or_abort(arena_new(0));
    const char *wrong, *path;
    cJSON *object = or_abort(whatif_cell_object(&s->plan, cell, arena, &wrong, &path));
    struct whatif_setup edited = *s;
    struct diags diags;
    bool is_blind = true;

    diags_init(&diags, arena);
    if (canary_read(arena, &diags, document_of_json(arena, s->source.file, object),
                    &s->source.options, &edited.source.canary) == 0) {
        edited.load_unknown = !setting_reread(&edited.plan, cell, &edited.source.canary, arena);
        edited.metrics = *edited.plan.metrics;
        edited.grid.axis_count = 0;
        is_blind = (!on_errors || whatif_is_blind(&edited, false)) &&
                   (!on_latency || whatif_is_blind(&edited, true));
        s->sets_load = s->sets_load || edited.plan.model.arrivals.load_rps > 0;
        for (const struct whatif_note *n = edited.plan.notes; n; n = n->next)
            keep_note(s, cell, n);
    }
    diags_release(&diags);
    json_free(object);
    arena_free(arena);
    return is_blind;
}

size_t setting_review_all(struct whatif_setup *s, bool on_errors, bool on_latency, bool *blind)
{
    const size_t step = s->grid.rps_count * s->grid.error_count;
    size_t count = 0;

    for (size_t i = 0; i * step < whatif_cell_count(&s->grid); i++) {
        blind[i] = review(s, i * step, on_errors, on_latency);
        count += blind[i];
    }
    return count;
}
