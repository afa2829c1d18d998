/* The output of a refit replaces the old Canary's file, so it has that file's other objects too. */
#include "tools/init/command.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/init/refit.h"

struct file {
    const struct init *in;
    struct refit refit;
    struct rewrite rewrite;
    struct objects drafts; /* the Canary, and then its MetricTemplates */
};

static struct yaml_source source_of(const struct init *in, const struct object *o)
{
    for (const struct source *s = in->sources; o && s; s = s->next)
        if (text_is(s->file, o->file))
            return (struct yaml_source){o->root, s->text};
    return (struct yaml_source){0};
}

/* The object without what an API server has added. */
static cJSON *manifest_of(const struct object *o)
{
    static const char *const added[] = {"uid", "resourceVersion", "generation", "creationTimestamp",
                                        "managedFields"};
    cJSON *json = or_abort(node_to_json(o->root)), *metadata = json_get(json, "metadata");

    json_remove(json, "status");
    if (json_get(metadata, "uid"))
        json_remove(metadata, "finalizers");
    for (size_t i = 0; i < sizeof added / sizeof *added; i++)
        json_remove(metadata, added[i]);
    json_remove(json_get(metadata, "annotations"),
                "kubectl.kubernetes.io/last-applied-configuration");
    return json;
}

static void write_object(struct file *f, const struct object *old, const struct object *draft,
                         const cJSON *object)
{
    f->rewrite.old = source_of(f->in, old);
    f->rewrite.draft.root = draft ? draft->root : NULL;
    refit_write(&f->rewrite, object);
}

static bool uses_template(const cJSON *canary, const struct object *o)
{
    const cJSON *metrics = refit_metrics(canary), *metric;

    cJSON_ArrayForEach(metric, metrics)
    {
        if (text_is(json_str(json_get(metric, "templateRef"), "name"), o->name))
            return text_is(o->kind, "MetricTemplate");
    }
    return false;
}

static bool share_a_file(const struct object *a, const struct object *b)
{
    return text_is(a->file, b->file) && is_same_text(a->template_file, b->template_file);
}

static void write_template(struct file *f, const struct object *draft)
{
    const struct app *app = f->refit.app;
    const struct object *old = app_object(app, "flagger.app", draft->kind, app->ns, draft->name);
    cJSON *before = old ? manifest_of(old) : NULL, *after = manifest_of(old ? old : draft);
    cJSON *spec = build_child(after, "spec");

    build_set(spec, "query", build_str(text_of(draft->spec, "query")));
    build_set(json_get(spec, "provider"), "address", build_str(app->wishes->metrics_server));
    refit_add_changes(draft->name, before, after, f->rewrite.changes);
    if (old && !share_a_file(old, app->former))
        strbuf_addf(f->rewrite.changes, "  moved       MetricTemplate %s; delete it from %s\n",
                    old->name, or_default(old->template_file, old->file));
    write_object(f, old, draft, after);
    json_free(before);
    json_free(after);
}

static bool is_refitted(const struct file *f, const struct object *template)
{
    return uses_template(f->refit.draft, template) &&
           json_list_holds(f->refit.templates, template->name);
}

/* A pipe does not show which of its objects stood in the Canary's file. */
static void write_neighbours(struct file *f)
{
    const struct app *app = f->refit.app;
    const bool has_own_file = !share_a_file(app->former, app->deployment);

    for (const struct object *o = NULL; (o = object_after(app->all, NULL, o));) {
        if (o == app->former || !share_a_file(o, app->former) || is_refitted(f, o))
            continue;
        if (has_own_file) {
            cJSON *json = manifest_of(o);

            write_object(f, o, NULL, json);
            json_free(json);
        } else if (uses_template(f->refit.canary, o) || text_is(o->kind, "AlertProvider")) {
            strbuf_addf(f->rewrite.changes, "  not printed %s ", o->kind);
            quote_line(f->rewrite.changes, o->name);
            strbuf_adds(f->rewrite.changes, "; if it is in the Canary's file, copy it\n");
        }
    }
}

/* The comments of `init` are this draft's, and those without a Prometheus, in any mode. */
static const char *generated_text(const struct app *app, const char *draft)
{
    struct strbuf text = STRBUF_INIT;
    struct app_wishes wishes = *app->wishes;
    struct app plain = *app;
    const char *both;

    plain.wishes = &wishes;
    plain.load_tester = NULL;
    plain.autoscaler = NULL;
    plain.judging.tried = false;
    plain.analysis.gather = 0;
    plain.analysis.first_step = plain.step_count - 1;
    plain.judging.metrics = METRICS_BUILT_IN;
    app_write(&plain, &text);
    plain.judging.metrics = METRICS_NONE;
    app_write(&plain, &text);
    wishes.in_place = false;
    plain.provider = "istio"; /* any that has weights */
    for (int by_pods = 0; by_pods <= 1; by_pods++) {
        plain.by_pods = by_pods;
        app_write(&plain, &text);
    }
    both = or_abort(arena_printf(app->all->arena, "%s%s", draft, strbuf_str(&text)));
    strbuf_release(&text);
    return both;
}

static void report(const struct refit *r, const struct strbuf *changes, struct result *result)
{
    const struct object *former = r->app->former;

    strbuf_addf(&result->changes, "%s\n%s",
                changes->len > 0 ? "Compared with your Canary:" : "Your Canary is unchanged.",
                strbuf_str(changes));
    refit_add_kept(r, &result->changes);
    if (former->template_file)
        strbuf_addf(&result->changes,
                    "init has read rendered values. If you have edited %s by hand, merge the "
                    "changes into it instead of replacing it.\n",
                    former->template_file);
    if (r->without_data.len > 0)
        strbuf_addf(&result->warnings,
                    "warning: found no series for %s, so that part of the Canary is unchanged; "
                    "without those series, every release is rolled back\n",
                    strbuf_str(&r->without_data));
}

bool init_refit(const struct init *in, const struct app *app, struct result *result)
{
    struct arena *arena = in->all.arena;
    const char *text = or_abort(arena_strdup(arena, strbuf_str(&result->canary)));
    struct strbuf changes = STRBUF_INIT;
    struct file f = {.in = in,
                     .rewrite = {arena, {0}, {NULL, text}, generated_text(app, text), &result->canary,
                                 &changes},
                     .drafts = objects_of_text(arena, text)};
    cJSON *old, *draft;

    if (f.drafts.count == 0)
        return false;
    old = manifest_of(app->former);
    draft = manifest_of(f.drafts.items);
    f.refit = (struct refit){app, old, draft, build_copy(old), build_list(NULL), STRBUF_INIT};
    refit_canary(&f.refit);
    refit_add_changes("", old, f.refit.canary, &changes);
    strbuf_clear(&result->canary);
    write_object(&f, app->former, f.drafts.items, f.refit.canary);
    for (size_t i = 1; i < f.drafts.count; i++)
        if (is_refitted(&f, &f.drafts.items[i]))
            write_template(&f, &f.drafts.items[i]);
    write_neighbours(&f);
    report(&f.refit, &changes, result);
    strbuf_release(&changes);
    strbuf_release(&f.refit.without_data);
    json_free(f.refit.templates);
    json_free(f.refit.canary);
    json_free(draft);
    json_free(old);
    return !result->canary.failed;
}
