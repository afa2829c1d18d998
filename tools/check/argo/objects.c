/* Argo's objects on their way through a check: read, kept, and judged at the end. */
#include <stdarg.h>
#include <stdlib.h>
#include <strings.h>

#include "adapters/yaml/node.h"
#include "tools/argo/fields.h"
#include "tools/check/argo/argo.h"
#include "tools/check/state.h"

static bool was_found(const struct check *c, enum rule_id rule, struct argo_at at, const char *what)
{
    for (size_t i = 0; i < c->count; i++)
        if (c->items[i].line == at.node->line && c->items[i].rule == rule &&
            c->item_files[i] == at.object->file_number && c->items[i].col == at.node->col &&
            strcmp(c->items[i].what, what) == 0)
            return true;
    return false;
}

void argo_find_at(struct check *c, enum rule_id rule, struct argo_at at, const char *hint,
                  const char *format, ...)
{
    struct strbuf what = STRBUF_INIT;
    va_list args;

    va_start(args, format);
    strbuf_addv(&what, format, args);
    va_end(args);
    if (!check_is_variable(at.node) && !was_found(c, rule, at, strbuf_str(&what)))
        check_find_at(c, check_rules[rule].severity, rule, at.object->file_number, at.node->line,
                      at.node->col, check_text(c, "%s", argo_path(c->doc, at)), hint,
                      strbuf_str(&what));
    strbuf_release(&what);
}

/* ---- while a document is read ---- */

struct current {
    struct check *c;
    struct object object;
};

static const char *path_to(const struct current *d, const struct node *n)
{
    return check_text(d->c, "%s", argo_path(d->c->doc, (struct argo_at){&d->object, n}));
}

static void on_field(void *ctx, const struct argo_field_problem *p)
{
    const struct current *d = ctx;
    const char *hint = p->hint ? check_text(d->c, "%s", p->hint) : NULL;

    if (p->kind == FIELD_UNKNOWN)
        check_find_member(d->c, CM902, p->member, path_to(d, p->value), hint, "%s", p->what);
    else if (!check_is_variable(p->value))
        check_find(d->c, CM901, p->value, path_to(d, p->value), hint, "%s", p->what);
}

/*
 * Copy the query and replace each Argo argument, such as {{args.name}}, with a filler of the same
 * length: letters between quotes, a duration between square brackets. Returns NULL if an argument
 * stands elsewhere, where it may be any part of a query.
 */
static const char *without_arguments(struct check *c, const char *query)
{
    char *text = arena_strdup(c->doc, query), quote = 0, *end;

    for (char *s = text; s && *s; s++) {
        if (s[0] == '{' && s[1] == '{' && s[2] != '{' && (end = strstr(s, "}}")) != NULL) {
            if (!quote && (s == text || s[-1] != '['))
                return NULL;
            memset(s, quote ? 'y' : '1', (size_t)(end - s) + 2);
            if (!quote) {
                memset(s, '0', (size_t)(end - s));
                end[1] = end[2] == ']' ? 'm' : '1';
            }
            s = end + 1;
        } else if (*s == '#' && !quote) {
            s += strcspn(s, "\r\n") - 1; /* an apostrophe in a comment opens no quote */
        } else if (*s == '\\' && s[1]) {
            s++;
        } else if (quote ? *s == quote : strchr("\"'`", *s) != NULL) {
            quote = quote ? 0 : *s;
        }
    }
    return text;
}

static void check_queries(const struct current *d)
{
    const struct argo_objects alone = {0};
    const struct argo_at spec = {&d->object, node_get(d->object.root, "spec")};
    const struct argo_analysis *a = argo_analysis_read(d->c->doc, &alone, spec, WHEN_UNUSED);

    for (const struct argo_metric *m = a ? a->metrics : NULL; m; m = m->next) {
        const struct node *query = node_get(m->settings, "query");
        const char *text = without_arguments(d->c, node_text(query));

        if (strcmp(m->provider, "prometheus") == 0 && text && *text && !strstr(text, "${"))
            rules_foreign_promql(d->c, query, path_to(d, query), text,
                                 argo_text(node_get(m->settings, "address")),
                                 argo_needs_data(d->c, m));
    }
}

/*
 * Copy a tree so that it outlives the document, with line numbers that count from the start of the
 * file. Returns NULL when memory is out.
 */
static struct node *kept(struct check *c, const struct node *n)
{
    struct node *copy = arena_alloc(c->keep, sizeof *copy);

    if (copy == NULL)
        return NULL;
    *copy = *n;
    copy->line += c->line_base;
    if (n->kind == NODE_LIST) {
        copy->u.list.items = arena_alloc(c->keep, (n->u.list.count + 1) * sizeof(struct node *));
        for (size_t i = 0; copy->u.list.items && i < n->u.list.count; i++)
            copy->u.list.items[i] = kept(c, n->u.list.items[i]);
    } else if (n->kind == NODE_MAP) {
        copy->u.map.members = arena_alloc(c->keep, (n->u.map.count + 1) * sizeof(struct member));
        for (size_t i = 0; copy->u.map.members && i < n->u.map.count; i++) {
            const struct member *m = &n->u.map.members[i];

            copy->u.map.members[i] =
                (struct member){arena_strndup(c->keep, m->key, m->key_len), m->key_len,
                                m->line + c->line_base, m->col, kept(c, m->value)};
        }
    } else {
        copy->text = n->text ? arena_strndup(c->keep, n->text, n->text_len) : "";
    }
    return arena_failed(c->keep) ? NULL : copy;
}

static void keep(struct check *c, const struct node *root)
{
    const struct node *copy = kept(c, root);
    const struct object like = {.ns = c->home.ns,
                                .file = check_file_name(c, check_file_index(c)),
                                .place = c->home.place,
                                .file_number = check_file_index(c)};

    c->argo.arena = c->keep;
    if (!copy || !objects_add(&c->argo, object_of(copy, like)))
        c->no_memory = true;
}

void check_argo_object(struct check *c, const struct node *root)
{
    struct current d = {c, object_of(root, (struct object){.file = "", .place = ""})};
    const struct node *version = node_get(root, "apiVersion");

    if (!node_is(version, ARGO_API_VERSION) && !check_is_variable(version))
        check_find(c, CM901, version, ".apiVersion", "write " ARGO_API_VERSION,
                   "Argo Rollouts has no version '%.60s'", node_text(version));
    argo_fields_check(c->doc, root, on_field, &d);
    if (argo_kind_of(root) != ARGO_ROLLOUT)
        check_queries(&d);
    keep(c, root);
}

static bool is_near(const char *word, size_t len, const char *right)
{
    return (len == strlen(right) && strncasecmp(word, right, len) == 0) ||
           name_distance(word, len, right, strlen(right), 2) <= 2;
}

/*
 * Report a misspelt apiVersion or kind of an Argo object. The cluster knows no such kind, and
 * `check` would otherwise skip the object as another tool's.
 */
static void misspelt(struct check *c, const struct node *root)
{
    static const char *const kinds[] = {"Rollout", "AnalysisTemplate", "ClusterAnalysisTemplate"};
    const struct node *version = node_get(root, "apiVersion"), *kind = node_get(root, "kind");
    const char *api = node_text(version), *name = node_text(kind);
    const bool is_argos_group = is_near(api, strcspn(api, "/"), "argoproj.io");
    const bool is_built_in = strcmp(api, "apps/v1") == 0 || strcmp(api, "v1") == 0;

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        if (strcmp(name, kinds[i]) == 0 && (is_argos_group || is_built_in))
            check_find(c, CM901, version, ".apiVersion", "write " ARGO_API_VERSION,
                       "'%.60s' has no kind %s", api, name);
        else if (is_argos_group && is_near(name, strlen(name), kinds[i]))
            check_find(c, CM901, kind, ".kind", check_text(c, "did you mean '%s'?", kinds[i]),
                       "Argo Rollouts has no kind '%.60s'", name);
    }
}

void check_argo_other(struct check *c, const struct node *root, enum object_kind k)
{
    if (k == KIND_HPA || k == KIND_SCALED_OBJECT || k == KIND_SERVICE || k == KIND_INGRESS ||
        k == KIND_DEPLOYMENT || node_is(node_get(root, "kind"), "VirtualService"))
        keep(c, root);
    else
        misspelt(c, root);
}

/* ---- at the end ---- */

static bool check_analysis(struct check *c, const struct argo_rollout *r,
                           const struct argo_analysis *a, bool *used)
{
    for (const struct argo_metric *m = a->metrics; m; m = m->next)
        used[m->at.object - c->argo.items] = true;
    argo_refused_analysis(c, a);
    return argo_rules_metrics(c, r, a);
}

void check_argo_finish(struct check *c)
{
    struct argo_objects all = {.set = c->argo};
    bool *used = arena_alloc(c->keep, all.set.count + 1);
    const struct argo_analysis *a;
    struct argo_rollout r;

    if (all.set.count > 0 && !argo_objects_index(&all)) {
        c->no_memory = true;
        used = NULL;
    }
    for (size_t i = 0; used && i < all.set.count; i++, arena_clear(c->doc)) {
        bool may_fail = false;

        if (argo_kind_of(all.set.items[i].root) != ARGO_ROLLOUT ||
            !argo_rollout_read(c->doc, &all, &all.set.items[i], &r) || !r.spec ||
            r.spec->kind != NODE_MAP)
            continue;
        argo_refused_rollout(c, &r);
        argo_rules_around(c, &all, &r);
        for (a = r.analyses; a; a = a->next)
            may_fail = check_analysis(c, &r, a, used) || may_fail;
        argo_rules_release(c, &r, may_fail);
    }
    for (size_t i = 0; used && i < all.set.count; i++, arena_clear(c->doc)) {
        const struct argo_at spec = {&all.set.items[i], argo_get(all.set.items[i].root, "spec")};

        if (!used[i] && spec.node && argo_kind_of(all.set.items[i].root) >= ARGO_TEMPLATE &&
            (a = argo_analysis_read(c->doc, &all, spec, WHEN_UNUSED)) != NULL)
            (void)check_analysis(c, NULL, a, used);
    }
}
