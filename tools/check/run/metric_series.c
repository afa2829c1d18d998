/* A MetricSeries that no Canary uses (CM021), or that cannot be read (CM022). */
#include <string.h>
#include <strings.h>

#include "adapters/base/resource.h"
#include "adapters/base/words.h"
#include "tools/check/state.h"
#include "tools/scenario/service/known_series.h"
#include "tools/scenario/read/named_paths.h"

struct series_summary {
    uint32_t line;
    bool is_used;
};

/*
 * Make a MetricSeries index entry with `name` and the namespace of `root`. Its texts outlive the
 * document.
 */
static struct object kept(struct check *c, const struct node *root, const struct node *name)
{
    const char *ns =
        c->home.ns ? c->home.ns : node_str(node_at(root, "metadata", "namespace", NULL));

    return (struct object){.kind = KNOWN_SERIES_KIND,
                           .name = check_text(c, "%s", node_text(name)),
                           .ns = ns ? check_text(c, "%s", ns) : NULL,
                           .file = check_file_name(c, check_file_index(c)),
                           .place = c->home.place,
                           .file_number = check_file_index(c)};
}

void check_series_user(struct check *c, const struct node *root, const struct node *named)
{
    struct object target = kept(c, root, node_get(named, "name"));

    if (c->options.verb && !target.ns) /* the verbs that simulate put it into one namespace */
        target.ns = or_default(c->options.default_ns, "default");
    if (!objects_add(&c->targets, target))
        c->no_memory = true;
}

static bool is_misspelt(const struct node *root, const char *kind)
{
    return resource_in_group(node_text(node_get(root, "apiVersion")), "coalmine.dev") ||
           strcasecmp(kind, KNOWN_SERIES_KIND) == 0;
}

static void check_fields(struct check *c, struct node *root)
{
    const struct document doc = {.file = check_file_name(c, check_file_index(c)), .root = root};
    struct diags diags;

    if (!node_get(root, "apiVersion"))
        check_find(c, CM022, root, ".apiVersion", "write apiVersion: coalmine.dev/v1alpha1",
                   "a MetricSeries without an apiVersion");
    diags_init(&diags, c->doc);
    (void)known_series_read(c->doc, &diags, &doc);
    for (size_t i = 0; i < diags.count; i++) {
        const struct diag *d = &diags.items[i];

        if (is_same_text(d->file, doc.file))
            check_find_diag(c, CM022, d);
        else
            check_find(c, CM022, root, "", NULL, "%s:%u: %s", d->file, d->line, d->what);
    }
    diags_release(&diags);
}

bool check_metric_series(struct check *c, struct node *root)
{
    const char *kind = node_text(node_get(root, "kind"));
    struct series_summary *summary;
    struct object series;

    if (strcmp(kind, KNOWN_SERIES_KIND) != 0) {
        if (is_misspelt(root, kind))
            check_find(c, CM022, node_get(root, "kind"), ".kind", "did you mean 'MetricSeries'?",
                       "'%.60s' is not a kind of coalmine.dev", kind);
        return false;
    }
    check_fields(c, root);
    series = kept(c, root, node_at(root, "metadata", "name", NULL));
    series.summary = summary = arena_alloc(c->keep, sizeof *summary);
    if (summary && objects_add(&c->series, series))
        summary->line = root->line + c->line_base;
    else
        c->no_memory = true;
    return true;
}

static const char *hint_for(struct check *c, const struct object *series)
{
    const struct object *target = c->targets.count == 1 ? c->targets.items : NULL;

    for (size_t i = 0; i < c->targets.count; i++) {
        const struct object *o = &c->targets.items[i];

        if (strcmp(o->name, series->name) != 0)
            continue;
        if (namespaces_fit(o->ns, series->ns))
            return "the Canary uses another MetricSeries of this name";
        target = o;
    }
    if (!target)
        return "it needs the name and namespace of a Canary's target, and that Canary among the "
               "files";
    return check_text(c, "it needs the name and namespace of the Canary's target: %s%s%s",
                      or_default(target->ns, ""), target->ns ? "/" : "", target->name);
}

/*
 * Check whether a MetricSeries may have a Canary that we cannot match: one in a chart, a hidden
 * folder or an unread base, an encrypted one, or one with a variable in its target's name.
 */
static bool may_have_unseen_user(const struct check *c)
{
    for (const struct left_out *item = c->left_out.first; item; item = item->next)
        if ((item->reason == LEFT_IN_CHART || item->reason == LEFT_HIDDEN ||
             item->reason == LEFT_IN_BASE) &&
            (strcmp(item->kind, "Canary") == 0 || strcmp(item->kind, "Rollout") == 0))
            return true;
    for (size_t i = 0; i < c->targets.count; i++)
        if (check_has_variable(c->targets.items[i].name))
            return true;
    return c->encrypted_canaries > 0;
}

void check_series_finish(struct check *c)
{
    if (c->series.count == 0 || may_have_unseen_user(c) || !objects_index(&c->series))
        return;
    for (size_t i = 0; i < c->targets.count; i++) {
        const struct object *target = &c->targets.items[i];
        const struct object_query q = {target->kind, target->name, target->ns, NULL, target};
        const struct object *series = objects_find(&c->series, q).object;

        if (series)
            ((struct series_summary *)series->summary)->is_used = true;
    }
    for (size_t i = 0; i < c->series.count; i++) {
        const struct object *o = &c->series.items[i];
        const struct series_summary *s = o->summary;

        if (s->is_used ||
            (c->options.paths && named_paths_uses_series(c->options.paths, o->file, s->line)))
            continue;
        check_find_at(
            c, check_rules[CM021].severity, CM021, o->file_number, s->line, 0, "", hint_for(c, o),
            check_text(c, "MetricSeries %.80s is left out, because no Canary uses it", o->name));
    }
}
