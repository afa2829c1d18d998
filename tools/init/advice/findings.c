/*
 * tools/init/advice/findings.c — run `check` on the new Canary, and keep the findings that it
 * causes.
 */
#include "tools/init/command.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/yaml/node.h"
#include "tools/init/objects/skews.h"

/* The name under which `check` sees the result. */
#define RESULT "(the new Canary)"

/* Tell `check` that all files are applied together, so that it relates them to the new Canary. */
static void place_together(struct init *in, const char *ns)
{
    check_at_home(in->check,
                  &(struct file_home){.place = "", .ns = ns, .applied = true, .open = true});
}

/*
 * Should init print this finding? It must concern the new Canary and not repeat init's advice. Most
 * informational findings are dropped. `is_in_result` says that it points into init's output.
 */
static bool is_ours(const struct finding *f, const struct app *app, bool is_in_result)
{
    const struct finding_subject about = f->subject ? *f->subject : (struct finding_subject){0};
    const bool is_cause =
        text_is(about.canary, (app->former ? app->former : app->deployment)->name);
    const struct object *route = app->route.object;

    if (f->severity == SEVERITY_INFO && f->rule != CM622 && f->rule != CM629 && f->rule != CM726 &&
        f->rule != CM727 && f->rule != CM739 && f->rule != CM762 && f->rule != CM764)
        return false;
    if (f->rule == CM317) /* the summary says it */
        return false;
    if (f->rule == CM751) /* the steps cover `replicas` */
        return false;
    if (f->rule == CM731 && about.is_port && /* a note covers a hostPort */
        !node_at(app->deployment->spec, "template", "spec", "hostNetwork", NULL))
        return false;
    if (f->rule == CM765 && app->all->from_cluster) /* there, every Deployment has replicas */
        return false;
    if (f->rule == CM735 && app_advice_covers_route(app, about.route_kind, about.route_name))
        return false;
    if (f->rule == CM722)
        return (route && text_is(f->file, route->file)) || is_cause;
    /* The route that the Canary replaces must stay until the new one serves. */
    if (f->rule == CM723 && app_replaces_route(app) && text_is(about.route_name, route->name))
        return false;
    return is_in_result || is_cause;
}

/* Find the object at this line of a file; or return NULL. */
static const struct object *object_at(const struct objects *all, const char *file, uint32_t line)
{
    const struct object *holder = NULL;

    for (size_t i = 0; i < all->count; i++)
        if (text_is(all->items[i].file, file) && all->items[i].root->line <= line)
            holder = &all->items[i];
    return holder;
}

/* Is `o` a Canary other than the existing one that init updates? False if either is NULL. */
static bool is_other_canary(const struct app *app, const struct object *o)
{
    return o && app->former && text_is(o->kind, "Canary") &&
           !(text_is(o->name, app->former->name) && namespaces_fit(o->ns, app->former->ns));
}

/* Point a finding at its object's Helm template, which helps more than a line of piped input. */
static void name_template(const struct init *in, struct finding *f)
{
    const struct object *holder = object_at(&in->all, f->file, f->line);

    if (holder && holder->template_file) {
        f->file = holder->template_file;
        f->line = f->col = 0;
    }
}

/* Overwrite the YAML document at `first_line` with spaces, so that line numbers stay the same. */
static void blank_document(char *text, uint32_t first_line)
{
    for (uint32_t line = 1; *text && !(line > first_line && text_starts(text, "---")); line++) {
        const size_t len = strcspn(text, "\n");

        if (line >= first_line && !text_starts(text, "---"))
            memset(text, ' ', len);
        text += len + (text[len] == '\n');
    }
}

static bool is_replaced(const struct app *app, const struct objects *written, const struct object *o)
{
    for (const struct object *w = written->items; w < written->items + written->count; w++)
        if (text_is(o->kind, w->kind) && text_is(o->name, w->name) &&
            namespaces_fit(o->ns, w->ns ? w->ns : app->ns))
            return true;
    return o == app->former;
}

/* Give `check` the user's objects, except those that the `written` ones replace. */
static void check_sources(struct init *in, const struct app *app, const struct objects *written)
{
    for (const struct source *s = in->sources; s; s = s->next) {
        for (const struct object *o = NULL; app->former && (o = object_after(&in->all, NULL, o));)
            if (text_is(o->file, s->file) && is_replaced(app, written, o))
                blank_document(s->text, o->root->line);
        place_together(in, s->ns);
        (void)check_add(in->check, s->file, s->text, s->len);
    }
}

/* The findings that name something which only copy mode loses or changes. */
/* clang-format off */
static const struct loss {
    enum rule_id rule;
    const char *what;
} losses[] = {
    {CM716, "the pods of a PodDisruptionBudget"},
    {CM717, "the pods of a NetworkPolicy"},
    {CM720, "the policy of a Service"},
    {CM721, "the pods of another Service"},
    {CM722, "a part of your route"},
    {CM724, "the pods of a mesh or network policy"},
    {CM725, "the pods of a VerticalPodAutoscaler"},
    {CM726, "the pods of a selector"},
    {CM737, "the policy of a route"},
    {CM739, "a setting of your Service or route"},
    {CM753, "a variable that reads a pod label"},
    {CM771, "the paths of callers in the mesh"},
    {CM775, "the pods of an Upstream"},
};
/* clang-format on */

/* Add to `list` what copy mode loses according to this finding. `seen` has a bit for each loss. */
static void add_loss(const struct finding *f, unsigned *seen, struct strbuf *list)
{
    for (size_t i = 0; i < sizeof losses / sizeof *losses; i++) {
        if (f->rule != losses[i].rule || (*seen & 1U << i))
            continue;
        strbuf_addf(list, "%s%s (%s)", *seen ? ", " : "", losses[i].what, check_rules[f->rule].id);
        *seen |= 1U << i;
    }
}

/* Run `check` on this Canary alone, and free the Canary. NULL if memory is out. */
static struct check *check_alone(cJSON *json)
{
    struct check *check = check_new(&(struct check_options){.objects_only = true});
    struct strbuf text = STRBUF_INIT;

    json_add_to(&text, json);
    if (check) {
        (void)check_add(check, RESULT, strbuf_str(&text), text.len);
        check_finish(check);
    }
    json_free(json);
    strbuf_release(&text);
    return check;
}

static bool has_finding(struct check *old, const struct finding *f)
{
    const struct findings *had = check_findings(old);

    for (size_t i = 0; i < had->count; i++)
        if (had->items[i].rule == f->rule && text_is(had->items[i].path, f->path))
            return true;
    return false;
}

const char *init_new_error(const struct app *app, const cJSON *canary)
{
    struct check *old = or_abort(check_alone(node_to_json(app->former->root)));
    struct check *now = or_abort(check_alone(build_copy(canary)));
    const struct findings *found = check_findings(now);
    const char *error = NULL;

    for (size_t i = 0; i < found->count && !error; i++)
        if (found->items[i].severity == SEVERITY_ERROR && !has_finding(old, &found->items[i]))
            error = or_abort(arena_strdup(app->all->arena, found->items[i].what));
    check_free(old);
    check_free(now);
    return error;
}

/* Does the finding say that portDiscovery of the user's Canary opens a port to the outside? */
static bool is_exposed_already(const struct finding *f, const struct app *app)
{
    return f->rule == CM746 && app->former &&
           is_outer_service(app_object(app, "", "Service", app->ns, app->service_name));
}

/* The lines of one Canary are not those of a stream with several. */
static void add_without_place(const struct finding *f, struct strbuf *out)
{
    strbuf_adds(out, f->severity == SEVERITY_INFO ? "" : "warning: ");
    quote_line(out, f->what);
    strbuf_addf(out, " [%s]\n", check_rules[f->rule].id);
    if (f->hint) {
        strbuf_adds(out, "hint: ");
        quote_line(out, f->hint);
        strbuf_addc(out, '\n');
    }
}

void init_add_findings(struct init *in, const struct app *app, struct result *result)
{
    const struct strbuf *canary = &result->canary;
    struct strbuf *notes = &result->notes, *warnings = &result->warnings;
    struct check *old = app->former ? check_alone(node_to_json(app->former->root)) : NULL;
    const struct objects written = objects_of_text(in->all.arena, strbuf_str(canary));
    const bool is_like_flagger = text_is(app_operator_option(app, "profile"), "flagger-1.44");
    const struct findings *found;
    struct strbuf lost = STRBUF_INIT;
    unsigned seen = 0;
    bool suggests_in_place;

    check_free(in->check);
    in->check =
        or_abort(check_new(&(struct check_options){.objects_only = true,
                                                   .keeps_rates = is_like_flagger,
                                                   .copies_nothing = is_like_flagger,
                                                   .hands_over = app_removes_service(app)}));
    check_sources(in, app, &written);
    place_together(in, app->ns);
    (void)check_add(in->check, RESULT, strbuf_str(canary), canary->len);
    check_finish(in->check);
    found = check_findings(in->check);
    for (size_t i = 0; i < found->count; i++) {
        struct finding f = found->items[i];
        const bool is_in_result =
            text_is(f.file, RESULT) && !is_other_canary(app, object_at(&written, "-", f.line));

        result->is_blind |= f.rule == CM317 && is_in_result;
        if (!is_ours(&f, app, is_in_result))
            continue;
        if (f.rule == CM765) /* the Canary does not cause it, and need not wait for it */
            f.severity = SEVERITY_INFO;
        /* A person's own settings must not stop every refit. CM313 is about init's series. */
        if (old && f.severity == SEVERITY_WARNING && f.rule != CM313 &&
            (has_finding(old, &f) || is_exposed_already(&f, app)))
            f.severity = SEVERITY_INFO;
        name_template(in, &f);
        if (f.rule == CM622 && f.severity == SEVERITY_INFO && !app->former)
            strbuf_addf(notes, "%s (docs/checks/CM622.md).\n", f.what);
        else if (f.rule == CM764 && app->wishes->among_several) /* one note for all Services */
            strbuf_addf(notes,
                        "its Service calls a port by number, so a deploy that changes the port is "
                        "not protected [CM764]\nhint: %s\n",
                        f.hint);
        else if (app->wishes->among_several && is_in_result)
            add_without_place(&f, f.severity == SEVERITY_INFO ? notes : warnings);
        else
            check_write_finding(&f, false, f.severity == SEVERITY_INFO ? notes : warnings);
        add_loss(&f, &seen, &lost);
    }
    check_free(old);
    suggests_in_place =
        seen && !app->wishes->in_place && app_suits_in_place(app) &&
        !node_is(node_at(app->deployment->spec, "strategy", "type", NULL), "Recreate");
    if (suggests_in_place)
        strbuf_addf(
            notes,
            "%scopy mode loses or changes %s; with --in-place, your Service, routes and pod "
            "labels stay as they are (docs/start/choose.md)\n",
            app->former ? "note: " : "", strbuf_str(&lost));
    strbuf_release(&lost);
}
