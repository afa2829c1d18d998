#include "adapters/audit/audit.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/workers.h"
#include "adapters/compare/whatif_files.h"
#include "sim/models/service.h"

#define CHANGES_IN_A_LINE 2

static int out_of_memory(void)
{
    return whatif_failed("audit", -ENOMEM);
}

static bool is_canary(const struct document *doc, const char *name)
{
    return document_is(doc, "Canary") && (!name || strcmp(document_name(doc), name) == 0);
}

static bool has_namesake(const struct manifests *files, const struct document *doc)
{
    const char *name = document_name(doc), *ns = document_namespace(doc);

    for (const struct document *other = files->items; other < files->items + files->count; other++)
        if (other != doc && strcmp(document_name(other), name) == 0 && is_canary(other, NULL) &&
            strcmp(document_namespace(other), ns) == 0)
            return true;
    return false;
}

int audit_list(struct audit *a, const char *name)
{
    a->entries = calloc(a->files->count + 1, sizeof *a->entries);
    for (size_t i = 0; a->entries && i < a->files->count; i++) {
        const struct document *doc = &a->files->items[i];
        struct audit_entry *e = &a->entries[a->count];

        if (!is_canary(doc, name))
            continue;
        e->doc = doc;
        e->number = ++a->count;
        e->name = build_text("%s/%s", document_namespace(doc), document_name(doc));
        e->label = has_namesake(a->files, doc) ? build_text("%s (%s)", e->name, doc->file)
                                               : build_dup(e->name);
    }
    if (!a->entries)
        return out_of_memory();
    if (a->count > 0)
        return 0;
    fprintf(stderr, "coalmine audit: no Canary%s%s (flagger.app/v1beta1) was found\n",
            name ? " " : "", name ? name : "");
    return EXIT_INPUT;
}

/* ---- one Canary ---- */

/* Why there can be no figures, or NULL. */
static const char *find_blindness(const struct whatif_setup *s)
{
    bool lacks = whatif_lacks_metric(&s->source.canary.spec, &s->metrics, false);

    if (!whatif_is_blind(s, false))
        return NULL;
    return lacks ? "no metric that could be modelled sees errors"
                 : "only a load test of unknown rate reaches the canary";
}

/* Read a Canary as `sweep` would, but without its group. Returns NULL, or why it cannot be. */
static const char *read_canary(const struct audit *a, const struct audit_entry *e,
                               struct whatif_setup *s, struct primary_series *ret_series)
{
    struct whatif_files files;

    *ret_series = (struct primary_series){.key = ""};
    *s = (struct whatif_setup){.arena = arena_new(0)};
    if (!s->arena)
        return "out of memory";
    diags_init(&s->diags, s->arena);
    s->plan = (struct whatif_plan){.source = &s->source,
                                   .grid = &s->grid,
                                   .metrics = &s->metrics,
                                   .model = whatif_model_default(),
                                   .seed = a->seed,
                                   .runs = a->runs,
                                   .threads = 1,
                                   .slo = 1,
                                   .shard_count = 1};
    if (whatif_source_make(&s->source, s->arena, &s->diags, e->doc, &a->options) != 0)
        return s->diags.count > 0
                   ? arena_printf(s->arena, "it is not valid: %s: %s",
                                  s->diags.items[0].path ? s->diags.items[0].path : "",
                                  s->diags.items[0].what)
                   : "out of memory";
    if (s->source.canary.spec.analysis.metric_count > POLICY_METRICS_MAX)
        return "it has more than six metrics";
    files = (struct whatif_files){s->arena, a->files, &s->metrics, &s->plan.model, &s->plan.notes};
    whatif_files_metrics(&files, &s->source);
    s->load_unknown = !whatif_files_load(&files, &s->source.canary.spec);
    whatif_files_cookie(&files, &s->source.canary);
    if (s->source.canary.spec.group)
        whatif_note(&s->plan.notes, s->arena, "the rest of its group",
                    "each member is played alone");
    if (a->past.kind != PAST_TYPICAL)
        *ret_series = series_of_primary(s);
    return arena_failed(s->arena) ? "out of memory" : find_blindness(s);
}

/* A Canary without metrics does the same in any month. */
static const char *load_history(struct audit *a, struct whatif_setup *s,
                                const struct primary_series *series)
{
    struct service_traits typical = service_typical();
    const char *why;

    if (a->past.kind != PAST_TYPICAL && !*series->key) {
        if (service_history(&s->history, &typical, 1, 8) != 0)
            return "out of memory";
        whatif_use_history(s, &s->history, "");
        return NULL;
    }
    why = past_load(&a->past, s, series);
    return why ? why : find_blindness(s);
}

/* ---- progress ---- */

/* A terminal gets one line that changes; a log gets a line for each tenth of a long task. */
static void show_progress(const char *doing, size_t done, size_t count)
{
    if (color_wanted(stderr))
        fprintf(stderr, done < count ? "\r%s %zu of %zu" : "\r\033[K", doing, done + 1, count);
    else if (count >= 20 && done > 0 && done * 10 / count != (done - 1) * 10 / count)
        fprintf(stderr, "coalmine audit: %s %zu of %zu\n", doing, done, count);
}

/* ---- fetching ---- */

int audit_fetch(struct audit *a)
{
    struct past *p = &a->past;
    int rc = 0;

    for (size_t i = 0; p->store && i < a->count && rc == 0; i++) {
        struct audit_entry *e = &a->entries[i];
        struct primary_series series;
        struct whatif_setup s;
        const char *why = NULL;
        int code = 0;

        show_progress(p->kind == PAST_FETCHED ? "fetching" : "generating", i, a->count);
        if (!read_canary(a, e, &s, &series))
            code = past_add(p, &s, &series, a->files, &why);
        if (code != 0)
            e->why_not = build_dup(why);
        if (code == EXIT_WORLD) {
            struct strbuf line = STRBUF_INIT;

            quote_line(&line, e->name);
            strbuf_adds(&line, ": ");
            quote_line(&line, why);
            fprintf(stderr, "%scoalmine audit: %s\n", color_wanted(stderr) ? "\r\033[K" : "",
                    strbuf_str(&line));
            strbuf_release(&line);
            a->code = code;
            rc = p->server.is_down || p->kind != PAST_FETCHED ? code : 0;
        }
        whatif_setup_release(&s);
    }
    if (p->store && rc == 0)
        show_progress("fetched", a->count, a->count);
    return rc != 0 ? rc : past_end_adding(p);
}

/* ---- judging ---- */

struct judging {
    struct audit *audit;
    size_t done;
    bool db_failed, out_of_memory;
};

static int play(const struct audit *a, const struct whatif_setup *s, struct backtest *b,
                struct advice *safe, struct advice *bold)
{
    int rc = backtest_run(s, &a->budget, b);

    if (rc != 0 || budget_excess(&a->budget, &b->figures) <= 0 || audit_flaw(s, &a->budget, b))
        return rc;
    rc = advice_find(s, &a->budget, b, CHANGES_IN_A_LINE, safe, bold);
    if (rc == 0 && safe->count == 0)
        rc = advice_find_load(s, &a->budget, &safe->load_rps);
    return rc;
}

static void judge(void *ctx, size_t worker, size_t piece)
{
    struct judging *j = ctx;
    struct audit *a = j->audit;
    struct audit_entry *e = &a->entries[piece];
    struct advice safe = {.count = 0}, bold = {.count = 0};
    struct primary_series series;
    struct whatif_setup s;
    struct backtest b;
    const char *why = read_canary(a, e, &s, &series);
    bool described, has_past;
    int rc = 0;

    (void)worker;
    if (!why && !e->why_not)
        why = load_history(a, &s, &series);
    if (!why && !e->why_not && (rc = play(a, &s, &b, &safe, &bold)) != 0)
        why = whatif_why(rc);
    if (why && !e->why_not)
        e->why_not = build_dup(why);
    has_past = !e->why_not && s.plan.model.history && (a->past.kind == PAST_TYPICAL || *series.key);
    if (has_past) {
        const struct history *h = s.plan.model.history;

        e->slots = h->count;
        e->gaps = history_sum(h, 0, h->count).gaps;
        e->step_ms = h->step_ms;
        e->is_generated = s.is_generated;
    }
    described = audit_describe(e, &s, &a->budget, e->why_not ? NULL : &b, &safe, &bold);
    pthread_mutex_lock(&a->past.lock);
    j->out_of_memory = j->out_of_memory || !described || rc == -ENOMEM;
    if (a->store && has_past && !j->db_failed)
        j->db_failed = !audit_db_add_hours(store_database(a->store), e, s.plan.model.history, &b);
    show_progress("judging", ++j->done, a->count);
    pthread_mutex_unlock(&a->past.lock);
    whatif_setup_release(&s);
}

static int by_rank(const void *a, const void *b)
{
    const struct audit_entry *x = a, *y = b;

    if (!x->why_not != !y->why_not)
        return x->why_not ? 1 : -1;
    if (x->excess > y->excess || x->excess < y->excess)
        return x->excess > y->excess ? -1 : 1;
    if (x->false_rollbacks > y->false_rollbacks || x->false_rollbacks < y->false_rollbacks)
        return x->false_rollbacks > y->false_rollbacks ? -1 : 1;
    return x->number < y->number ? -1 : 1;
}

int audit_judge(struct audit *a, size_t threads)
{
    sqlite3 *db = a->store ? store_database(a->store) : NULL;
    struct judging j = {.audit = a, .db_failed = db && !audit_db_clear(db)};
    int rc = past_begin_reading(&a->past, db);

    if (rc != 0)
        return rc;
    workers_run(workers_count(a->count, threads), a->count, judge, &j);
    if (j.out_of_memory)
        return out_of_memory();
    qsort(a->entries, a->count, sizeof *a->entries, by_rank);
    if (!db || (!j.db_failed && audit_db_finish(db, a) && store_commit(a->store) == 0))
        return 0;
    fprintf(stderr, "coalmine audit: %s: %s\n", sqlite3_db_filename(db, "main"),
            *store_error(a->store) ? store_error(a->store) : sqlite3_errmsg(db));
    return EXIT_WORLD;
}

void audit_release(struct audit *a)
{
    for (struct audit_entry *e = a->entries; e && e < a->entries + a->count; e++) {
        char *texts[] = {e->name,   e->label,  e->why_not, e->stops,
                         e->misses, e->change, e->details, e->json};

        for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
            free(texts[i]);
    }
    free(a->entries);
    past_release(&a->past);
    store_close(a->store);
}
