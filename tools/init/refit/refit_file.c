/* The output of a refit is the old Canary's file, in which only the changed values are edited. */
#include "tools/init/command.h"

#include <sys/stat.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/utf8.h"
#include "adapters/base/words.h"
#include "adapters/yaml/lines.h"
#include "adapters/yaml/yaml_edit.h"
#include "adapters/yaml/yaml_out.h"
#include "tools/init/refit/refit.h"

#define HELM_SOURCE "# Source: "

struct file {
    const struct init *in;
    struct result *result;
    struct refit refit;
    struct objects drafts; /* the Canary, and then its MetricTemplates */
    bool is_whole;         /* the input is the team's file, and not a pipe, a List or a render */
    struct strbuf changes, remarks;
};

/* ---- the text of an object ---- */

static const char *next_line(const char *line)
{
    return line + yaml_next_line(line, strnlen(line, strcspn(line, "\r\n") + 2), 0);
}

static bool is_marker(const char *line)
{
    return starts_with(line, "---") && strchr(" \t\r\n", line[3]);
}

static bool is_comment_or_empty(const char *line)
{
    return strchr("#\r\n", line[strspn(line, " \t")]) != NULL;
}

static const char *file_of(const struct file *f, const struct object *o)
{
    for (const struct source *s = f->in->sources; s; s = s->next)
        if (text_is(s->file, o->file))
            return s->text;
    return "";
}

struct lines {
    const char *from, *to;
};

/*
 * Find the lines of the object that begins at `line`. A YAML document starts at its `---`. If
 * `item_indent` is not 0, the object is an item of a List, and starts at the comments above it.
 */
static struct lines lines_of(const char *text, uint32_t line, size_t item_indent)
{
    struct lines l = {text, text};

    for (uint32_t i = 1; i <= line; i++, l.to = next_line(l.to))
        if (item_indent > 0 ? i < line && !is_comment_or_empty(l.to) : is_marker(l.to))
            l.from = item_indent > 0 ? next_line(l.to) : l.to;
    for (const char *at = l.to; *at && !is_marker(at); at = next_line(at))
        if (strspn(at, " ") >= item_indent)
            l.to = next_line(at);
        else if (!is_comment_or_empty(at))
            break;
    return l;
}

/* Copy lines as a document of their own, without a List's indentation and Helm's comment. */
static const char *as_document(const struct file *f, struct lines l, size_t indent)
{
    struct strbuf text = STRBUF_INIT;
    const char *copy;

    for (const char *at = l.from + utf8_bom_length(l.from, (size_t)(l.to - l.from)); at < l.to;
         at = next_line(at)) {
        const size_t lead = strspn(at, " -");
        const char *rest = at + (lead < indent || is_marker(at) ? lead : indent);
        const int len = (int)strcspn(rest, "\r\n");

        if (!starts_with(at, HELM_SOURCE) && (len > 0 || !is_marker(at)))
            strbuf_addf(&text, "%.*s\n", len, rest);
        at = rest + len;
    }
    while (text.len > 1 && text_is(text.data + text.len - 2, "\n\n"))
        text.data[--text.len] = '\0';
    copy = or_abort(arena_strdup(f->in->all.arena, strbuf_str(&text)));
    strbuf_release(&text);
    return copy;
}

/* ---- the objects ---- */

/*
 * Convert an object to JSON, which the caller frees. Remove the fields that an API server adds,
 * unless the input is a file that people edit.
 */
static cJSON *manifest_of(const struct file *f, const struct object *o)
{
    static const char *const added[] = {"uid", "resourceVersion", "generation", "creationTimestamp",
                                        "managedFields"};
    cJSON *json = or_abort(node_to_json(o->root)), *metadata = json_get(json, "metadata");

    if (f->is_whole)
        return json;
    json_remove(json, "status");
    if (json_get(metadata, "uid"))
        json_remove(metadata, "finalizers");
    for (size_t i = 0; i < sizeof added / sizeof *added; i++)
        json_remove(metadata, added[i]);
    json_remove(json_get(metadata, "annotations"),
                "kubectl.kubernetes.io/last-applied-configuration");
    return json;
}

static bool uses_template(const cJSON *canary, const struct object *o)
{
    const cJSON *metrics = canary_json_metrics(canary), *metric;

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

/*
 * Does `o` come from the Canary's source? A document that was appended to a saved render does too,
 * unless that file also holds the Deployment.
 */
static bool is_beside_canary(const struct app *app, const struct object *o)
{
    return share_a_file(o, app->former) ||
           (!o->template_file && text_is(o->file, app->former->file) &&
            !text_is(o->file, app->deployment->file));
}

static bool is_in_whole_file(const struct file *f, const struct object *o)
{
    return f->is_whole && o->summary && share_a_file(o, f->refit.app->former);
}

/*
 * Find the MetricTemplate that gets the query of the generated template `draft`: an existing one of
 * that name, or else `draft`. Returns NULL if the refit does not use that query.
 */
static const struct object *template_for(const struct file *f, const struct object *draft)
{
    const struct app *app = f->refit.app;
    const struct object *old = app_object(app, "flagger.app", draft->kind, app->ns, draft->name);

    return !json_list_holds(f->refit.templates, draft->name) ? NULL : old ? old : draft;
}

static const struct object *draft_of(const struct file *f, const struct object *o)
{
    for (size_t i = 1; i < f->drafts.count; i++)
        if (template_for(f, &f->drafts.items[i]) == o)
            return &f->drafts.items[i];
    return NULL;
}

/*
 * Return `o` as JSON with the refit's updates; the caller frees it. A MetricTemplate's changes are
 * appended to f->changes.
 */
static cJSON *refitted(struct file *f, const struct object *o)
{
    const struct app *app = f->refit.app;
    const struct object *draft = draft_of(f, o);
    cJSON *before = manifest_of(f, o);
    cJSON *after = build_copy(o == app->former ? f->refit.canary : before);

    if (draft) {
        build_set(build_child(after, "spec"), "query", build_str(text_of(draft->spec, "query")));
        build_set(json_at(after, "spec", "provider", NULL), "address",
                  build_str(app->wishes->metrics_server));
        refit_add_changes(o->name, o == draft ? NULL : json_get(before, "spec"),
                          json_get(after, "spec"), &f->changes);
    }
    json_free(before);
    return after;
}

/*
 * Apply init's updates to `old`, the text of `o`, and append it to the output. If the text cannot
 * be edited, write the object anew, without its comments.
 */
static void print_edited(struct file *f, const struct object *o, const char *old)
{
    struct strbuf text = STRBUF_INIT, removed = STRBUF_INIT;
    cJSON *wanted = refitted(f, o);
    const bool is_json = !f->is_whole && *old == '{' && old[strspn(old, "{ \n")] == '"';

    strbuf_adds(&text, old);
    if (!is_json && yaml_become(&text, NULL, wanted, &removed)) {
        refit_copy_without_outdated(&f->refit, old, strbuf_str(&text), &f->result->canary);
        old = strbuf_str(&removed);
    } else {
        strbuf_adds(&f->result->canary, is_marker(old) ? "---\n" : "");
        yaml_write(&f->result->canary, wanted);
        if (f->is_whole)
            strbuf_addf(
                &f->result->warnings,
                "%s:%u: warning: init cannot edit this document, and has written it anew, without its comments\n",
                o->file, o->root->line);
    }
    refit_add_lost_comments(f->in->all.arena, is_json ? "" : old, &f->changes);
    strbuf_release(&removed);
    strbuf_release(&text);
    json_free(wanted);
}

static void begin_document(struct strbuf *out)
{
    if (out->len > 0)
        strbuf_adds(out, out->data[out->len - 1] == '\n' ? "---\n" : "\n---\n");
}

static void print_as_document(struct file *f, const struct object *o)
{
    const struct document *doc = o->summary; /* the item of a List has none */
    const size_t indent = doc ? 0 : o->root->col - 1;
    const struct lines l = lines_of(doc ? doc->source : file_of(f, o), o->root->line, indent);

    begin_document(&f->result->canary);
    print_edited(f, o, as_document(f, l, indent));
}

static void print_whole_file(struct file *f)
{
    const struct object *former = f->refit.app->former;
    const char *text = file_of(f, former), *rest = text;

    for (const struct object *o = NULL; (o = object_after(&f->in->all, NULL, o));) {
        if (o == former || (is_in_whole_file(f, o) && draft_of(f, o))) {
            const struct lines l = lines_of(text, o->root->line, 0);

            strbuf_add(&f->result->canary, rest, (size_t)(l.from - rest));
            print_edited(
                f, o, or_abort(arena_strndup(f->in->all.arena, l.from, (size_t)(l.to - l.from))));
            rest = l.to;
        }
    }
    strbuf_adds(&f->result->canary, rest);
}

/* Print the documents that have only comments, except those of a chart's other templates. */
static void print_comments(struct file *f)
{
    const struct object *former = f->refit.app->former;

    for (struct lines l = {.to = file_of(f, former)}; *l.to;) {
        const char *text = as_document(f, l = lines_of(l.to, 1, 0), 0), *at = text;
        const char *source = is_marker(l.from) ? next_line(l.from) : l.from;

        while (*at && is_comment_or_empty(at))
            at = next_line(at);
        if (*at || !strchr(text, '#') ||
            (starts_with(source, HELM_SOURCE) &&
             !starts_with(source + strlen(HELM_SOURCE), or_default(former->template_file, "\n"))))
            continue;
        begin_document(&f->result->canary);
        strbuf_adds(&f->result->canary, text);
    }
}

/* Print a refitted MetricTemplate, unless it is printed already or unchanged in another file. */
static void print_template(struct file *f, const struct object *draft)
{
    const struct object *o = template_for(f, draft);
    const struct app *app = f->refit.app;
    const bool moves = o && o != draft && !is_beside_canary(app, o);

    if (!o || is_in_whole_file(f, o) ||
        (moves && f->is_whole && !app->wishes->metrics_server &&
         text_is(text_of(o->spec, "query"), text_of(draft->spec, "query"))))
        return;
    print_as_document(f, o);
    if (moves)
        strbuf_addf(&f->remarks, "  moved       MetricTemplate %s; delete it from %s\n", o->name,
                    or_default(o->template_file, o->file));
}

/* Print the other objects of the Canary's source, unless that also holds the Deployment. */
static void print_neighbours(struct file *f)
{
    const struct app *app = f->refit.app;

    for (const struct object *o = app->all->items; o < app->all->items + app->all->count; o++) {
        if (o == app->former || !is_beside_canary(app, o) || draft_of(f, o))
            continue;
        if (!share_a_file(app->former, app->deployment)) {
            print_as_document(f, o);
        } else if (uses_template(f->refit.canary, o) || text_is(o->kind, "AlertProvider")) {
            strbuf_addf(&f->remarks, "  not printed %s ", o->kind);
            quote_line(&f->remarks, o->name);
            strbuf_adds(&f->remarks, "; if it is in the Canary's file, copy it\n");
        }
    }
}

/* Convert the line ends of `text` to CRLF, if all those in the original text `file` are CRLF. */
static void follow_line_ends(const char *file, struct strbuf *text)
{
    struct strbuf out = STRBUF_INIT;

    for (const char *at = file; (at = strchr(at, '\n')) != NULL; at++)
        if (at == file || at[-1] != '\r')
            return;
    for (size_t i = 0; i < text->len; i++) {
        if (text->data[i] == '\n' && (i == 0 || text->data[i - 1] != '\r'))
            strbuf_addc(&out, '\r');
        strbuf_addc(&out, text->data[i]);
    }
    out.failed |= text->failed;
    strbuf_release(text);
    *text = out;
}

static bool is_same_address(const char *a, const char *b)
{
    const size_t len = strlen(a) - ends_with(a, "/");

    return len == strlen(b) - ends_with(b, "/") && strncmp(a, b, len) == 0;
}

/*
 * Warn if --metrics-label adds a filter to a Canary that names another server than init has asked.
 * A cluster's own Prometheus lacks the external labels that a long-term store has.
 */
static void warn_of_new_filter(const struct file *f)
{
    const struct app *app = f->refit.app;
    const char *asked = args_get(f->in->args, "prometheus", app->wishes->prometheus_address);

    if (app->judging.tried && app->judging.cluster && !app->replaces_filter &&
        app->metrics_server && !is_same_address(app->metrics_server, or_default(asked, "")))
        strbuf_addf(&f->result->warnings,
                    "warning: the Canary now selects %s, but names another server than init has "
                    "asked; if its series lack that label, no metric has a value, so take the "
                    "filter out again\n",
                    app->judging.cluster);
}

static void report(const struct file *f, struct result *result)
{
    const struct refit *r = &f->refit;
    const struct object *former = r->app->former;

    strbuf_addf(&result->changes, "%s\n%s%s",
                f->changes.len > 0 ? "Compared with your Canary:" : "Your Canary is unchanged.",
                strbuf_str(&f->changes), strbuf_str(&f->remarks));
    refit_add_kept(r, &result->changes);
    if (former->template_file)
        strbuf_addf(
            &result->changes,
            "init has read rendered values. If you have edited %s by hand, merge the "
            "changes into it instead of replacing it. The same goes for a file that it includes.\n",
            former->template_file);
    else
        strbuf_addf(&result->changes, "The output replaces %s.\n",
                    f->is_whole ? former->file : "the Canary, not the whole input");
    if (f->is_whole && share_a_file(former, r->app->deployment)) {
        strbuf_addf(
            &result->warnings,
            "%s: warning: this file also holds the Deployment, and so does the output, which must replace this very file; if a tool builds the file, pipe it into init instead\n",
            former->file);
        result->needs_a_person = true;
    }
    warn_of_new_filter(f);
    if (f->changes.len > 0)
        strbuf_adds(&result->changes, "Run `coalmine test` on it before you deploy it.\n");
    if (r->without_data.len > 0)
        strbuf_addf(&result->warnings,
                    "warning: found no series for %s, so that part of the Canary is unchanged; "
                    "without those series, every release is rolled back\n",
                    strbuf_str(&r->without_data));
}

/* Is the Canary a document in a file that people edit? */
static bool has_own_text(const struct app *app)
{
    const struct object *o = app->former;
    struct stat file;

    return !app->all->from_cluster && o->summary && !o->template_file && !text_is(o->file, "-") &&
           !text_is(o->file, "/dev/stdin") && stat(o->file, &file) == 0 && S_ISREG(file.st_mode);
}

bool init_refit(const struct init *in, const struct app *app, struct result *result)
{
    struct file f = {.in = in,
                     .result = result,
                     .is_whole = has_own_text(app),
                     .drafts = objects_of_text(in->all.arena, strbuf_str(&result->canary))};
    cJSON *old, *draft;

    if (f.drafts.count == 0)
        return false;
    old = manifest_of(&f, app->former);
    draft = manifest_of(&f, f.drafts.items);
    f.refit = (struct refit){.app = app, .old = old, .draft = draft};
    refit_canary(&f.refit, &f.remarks);
    refit_add_changes("", old, f.refit.canary, &f.changes);
    refit_add_percentile(&f.refit, &f.changes);
    strbuf_clear(&result->canary);
    if (f.is_whole) {
        print_whole_file(&f);
    } else {
        print_comments(&f);
        print_as_document(&f, app->former);
    }
    for (size_t i = 1; i < f.drafts.count; i++)
        print_template(&f, &f.drafts.items[i]);
    if (!f.is_whole)
        print_neighbours(&f);
    else if (strstr(file_of(&f, app->former), "\r\n"))
        follow_line_ends(file_of(&f, app->former), &result->canary);
    report(&f, result);
    strbuf_release(&f.changes);
    strbuf_release(&f.remarks);
    strbuf_release(&f.refit.without_data);
    json_free(f.refit.templates);
    json_free(f.refit.canary);
    json_free(draft);
    json_free(old);
    return !result->canary.failed;
}
