/* Names in a scenario that none of its Canaries has. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/router/router.h"
#include "tools/scenario/read/draft.h"
#include "tools/scenario/read/editor.h"

/* ---- metrics, webhooks and alerts ---- */

static const char *const kind_words[] = {[NAME_METRIC] = "metric",
                                         [NAME_HOOK] = "webhook",
                                         [NAME_ALERT] = "alert",
                                         [NAME_CAUSE] = "metric or webhook"};

static uint32_t name_count(const struct spec *spec, enum name_kind kind)
{
    const struct analysis_spec *an = &spec->analysis;

    if (kind == NAME_ALERT)
        return an->alert_count;
    return (kind == NAME_HOOK ? 0 : an->metric_count) + (kind == NAME_METRIC ? 0 : an->hook_count);
}

static const char *name_at(const struct spec *spec, enum name_kind kind, uint32_t i)
{
    const struct analysis_spec *an = &spec->analysis;
    const uint32_t metrics = kind == NAME_HOOK ? 0 : an->metric_count;

    if (kind == NAME_ALERT)
        return or_default(an->alerts[i].name, "");
    return i < metrics ? an->metrics[i].name : an->hooks[i - metrics].name;
}

size_t collect_names(const struct canary_draft *c, enum name_kind kind, const char **names,
                     size_t count)
{
    const struct spec *const *specs = c->specs.items;

    for (size_t i = 0; i < c->specs.count; i++)
        for (uint32_t k = 0; k < name_count(specs[i], kind); k++) {
            const char *name = name_at(specs[i], kind, k);
            size_t n = 0;

            while (n < count && strcmp(names[n], name) != 0)
                n++;
            if (n == count && count < NAMES_MAX)
                names[count++] = name;
        }
    names[count] = NULL;
    return count;
}

static void unknown(struct loader *l, enum name_kind kind, const char *const *names,
                    const char *whose, const char *name, uint32_t line, uint32_t col)
{
    const struct node at = {.line = line, .col = col};
    const char *near = nearest_name(name, strlen(name), names), *hint = NULL;
    struct strbuf list = STRBUF_INIT;

    if (l->options->editor && json_list_holds(l->options->editor->other_names, name))
        return;
    for (size_t i = 0; !near && names[i]; i++)
        strbuf_addf(&list, "%s%s", i > 0 ? ", " : "it has ", names[i]);
    if (near)
        hint = arena_printf(l->arena, "did you mean %s?", near);
    else if (list.len > 0)
        hint = arena_strdup(l->arena, strbuf_str(&list));
    strbuf_release(&list);
    field_error(&l->r, &at, hint, "%s has no %s \"%s\"", whose, kind_words[kind], name);
}

static const char *whose_name(struct loader *l, const struct canary_draft *c)
{
    const char *text = c ? arena_printf(l->arena, "Canary %s", c->name) : "none of the Canaries";

    return text ? text : "the Canary";
}

/* The keys of a map such as `metrics`; `c` NULL: they hold for all Canaries. */
static void check_keys(struct loader *l, const struct canary_draft *c, enum name_kind kind,
                       const struct node *map)
{
    const char *names[NAMES_MAX + 1] = {NULL};
    size_t count = 0;

    if (!map || map->kind != NODE_MAP)
        return;
    for (size_t i = 0; i < l->canaries.count; i++)
        if (!c || c == draft_at(l, i))
            count = collect_names(draft_at(l, i), kind, names, count);
    if (count == NAMES_MAX)
        return; /* there may be more names than were collected */
    if (!c && l->canaries.count == 1)
        c = draft_at(l, 0);
    field_enter(&l->r, kind == NAME_METRIC ? "metrics" : "hooks");
    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];

        if (is_one_of(m->key, names))
            continue;
        unknown(l, kind, names, whose_name(l, c), m->key, m->line, m->col);
    }
    field_leave(&l->r);
}

/* What the timeline says of hooks has made drafts of them. */
static void check_changed_hooks(struct loader *l)
{
    const struct node *hooks = node_get(l->root, "hooks"),
                      *canaries = node_get(l->root, "canaries");
    const char *names[NAMES_MAX + 1] = {NULL};
    size_t count = 0;

    for (size_t i = 0; i < l->canaries.count; i++)
        count = collect_names(draft_at(l, i), NAME_HOOK, names, count);
    for (size_t i = 0; i < l->canaries.count; i++) {
        struct canary_draft *c = draft_at(l, i);
        const struct hook_draft *drafts = c->hooks.items;

        for (size_t k = 0; k < c->hooks.count && count < NAMES_MAX; k++)
            if (!is_one_of(drafts[k].name, names) && !node_get(hooks, drafts[k].name) &&
                !node_get(node_get(node_get(canaries, c->name), "hooks"), drafts[k].name) &&
                (i == 0 || l->canaries.count == 1))
                unknown(l, NAME_HOOK, names, whose_name(l, l->canaries.count == 1 ? c : NULL),
                        drafts[k].name, drafts[k].node->line, drafts[k].node->col);
    }
}

/* A metric that nothing measures, and whose name is nearly a built-in one. */
static void check_own_metrics(struct loader *l, const struct canary_draft *c)
{
    static const char *const builtin[] = {"request-success-rate", "request-duration", NULL};
    const struct node *const *objects = c->objects.items;
    const char *file = l->r.file;

    for (size_t i = 0; i < c->objects.count; i++) {
        const struct node *analysis = node_get(node_get(objects[i], "spec"), "analysis"),
                          *metrics = node_get(analysis, "metrics");

        l->r.file = i == 0 ? c->file : file;
        for (size_t k = 0; metrics && metrics->kind == NODE_LIST && k < metrics->u.list.count;
             k++) {
            const struct node *m = metrics->u.list.items[k], *name = node_get(m, "name");
            const char *text = name ? node_str(name) : NULL, *near;

            if (!text || is_one_of(text, builtin) || node_get(m, "templateRef") ||
                node_get(m, "query"))
                continue;
            near = strcmp(text, METRIC_MEAN_DURATION) == 0
                       ? NULL
                       : nearest_name(text, strlen(text), builtin);
            if (near)
                field_error(&l->r, name, arena_printf(l->arena, "did you mean '%s'?", near),
                            "'%s' is not a built-in metric and has neither query nor templateRef: "
                            "every check fails",
                            text);
        }
    }
    l->r.file = file;
}

static void check_provider(struct loader *l, const struct node *n)
{
    const char *name = n ? node_str(n) : NULL, *near;

    if (name && *name && router_is_missing(name, &near))
        field_error(&l->r, n, near ? arena_printf(l->arena, "did you mean '%s'?", near) : NULL,
                    "there is no provider '%s'", name);
}

/* Of the scenario, its runs, and the Canaries, whose files may be others. */
static void check_providers(struct loader *l)
{
    const struct node *runs = node_get(l->root, "runs");
    const char *file = l->r.file;

    check_provider(l, node_get(l->root, "provider"));
    for (size_t i = 0; runs && runs->kind == NODE_LIST && i < runs->u.list.count; i++)
        check_provider(l, node_get(runs->u.list.items[i], "provider"));
    for (size_t i = 0; i < l->canaries.count; i++) {
        l->r.file = draft_at(l, i)->file;
        check_provider(l, node_get(node_get(draft_at(l, i)->object, "spec"), "provider"));
    }
    l->r.file = file;
}

/* ---- revisions ---- */

/* Revisions that the run knows: the first one, those of `world`, and what the timeline deploys. */
static size_t collect_revisions(struct loader *l, const char **names)
{
    size_t count = 0;

    for (size_t i = 0; i < l->canaries.count; i++) {
        const struct revision_plan *known = draft_at(l, i)->revisions.items;

        for (size_t k = 0; k < draft_at(l, i)->revisions.count && count < NAMES_MAX; k++)
            names[count++] = known[k].name;
    }
    names[count] = NULL;
    return count;
}

static void never_deployed(struct loader *l, const char *const *names, const struct member *m)
{
    const struct node at = {.line = m->line, .col = m->col};
    const char *near = nearest_name(m->key, m->key_len, names);

    field_error(&l->r, &at, near ? arena_printf(l->arena, "did you mean %s?", near) : NULL,
                "revision \"%s\" is never deployed", m->key);
}

/* `versions: {v3: …}`, at any depth, where nobody deploys a v3. */
static void check_versions(struct loader *l, const char *const *names, const struct node *n)
{
    if (n && n->kind == NODE_LIST)
        for (size_t i = 0; i < n->u.list.count; i++)
            check_versions(l, names, n->u.list.items[i]);
    for (size_t i = 0; n && n->kind == NODE_MAP && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i], *v = m->value->u.map.members;

        for (size_t k = 0; strcmp(m->key, "versions") == 0 && m->value->kind == NODE_MAP &&
                           k < m->value->u.map.count;
             k++)
            if (strcmp(v[k].key, "default") != 0 && !is_one_of(v[k].key, names))
                never_deployed(l, names, &v[k]);
        check_versions(l, names, m->value);
    }
}

/* What `world` says of a revision that nobody deploys has no effect. */
static void check_world(struct loader *l, const struct node *world)
{
    const struct node *revisions = node_get(world, "revisions");
    const struct node *timeline = node_get(l->root, "timeline"),
                      *first = node_get(world, "revision");
    const char *names[NAMES_MAX + 1];
    size_t count = 0;

    if (!revisions || revisions->kind != NODE_MAP)
        return;
    names[count++] = first && node_str(first) ? node_str(first) : "v1";
    if (!timeline)
        names[count++] = "v2"; /* deployed at once */
    for (size_t i = 0; timeline && timeline->kind == NODE_LIST && i < timeline->u.list.count; i++) {
        const char *name = node_str(node_get(timeline->u.list.items[i], "deploy"));

        if (name && count < NAMES_MAX)
            names[count++] = name;
    }
    names[count] = NULL;
    for (size_t i = 0; i < revisions->u.map.count && count < NAMES_MAX; i++) {
        const struct member *m = &revisions->u.map.members[i];
        const struct node at = {.line = m->line, .col = m->col};

        if (!is_one_of(m->key, names))
            field_warning(&l->r, &at, NULL, "revision \"%s\" is never deployed", m->key);
    }
}

void check_names(struct loader *l)
{
    const struct node *canaries = node_get(l->root, "canaries");
    const char *revisions[NAMES_MAX + 1];

    if (collect_revisions(l, revisions) < NAMES_MAX) {
        check_versions(l, revisions, node_get(l->root, "metrics"));
        check_versions(l, revisions, node_get(l->root, "model"));
        check_versions(l, revisions, canaries);
    }
    check_world(l, node_get(l->root, "world"));
    for (size_t i = 0; canaries && canaries->kind == NODE_MAP && i < canaries->u.map.count; i++)
        check_world(l, node_get(canaries->u.map.members[i].value, "world"));
    check_keys(l, NULL, NAME_METRIC, node_get(l->root, "metrics"));
    check_keys(l, NULL, NAME_HOOK, node_get(l->root, "hooks"));
    field_enter(&l->r, "canaries");
    for (size_t i = 0; i < l->canaries.count; i++) {
        const struct canary_draft *c = draft_at(l, i);
        const struct node *own = node_get(canaries, c->name);

        field_enter(&l->r, c->name);
        check_keys(l, c, NAME_METRIC, node_get(own, "metrics"));
        check_keys(l, c, NAME_HOOK, node_get(own, "hooks"));
        field_leave(&l->r);
    }
    field_leave(&l->r);
    check_changed_hooks(l);
    check_providers(l);
    for (size_t i = 0; i < l->canaries.count; i++)
        check_own_metrics(l, draft_at(l, i));
}

void check_expected_name(struct loader *l, uint16_t canary, enum name_kind kind, const char *name,
                         uint32_t line, uint32_t col)
{
    const struct canary_draft *c = draft_at(l, canary);
    const char *names[NAMES_MAX + 1] = {NULL};

    if (collect_names(c, kind, names, 0) < NAMES_MAX && !is_one_of(name, names))
        unknown(l, kind, names, whose_name(l, c), name, line, col);
}
