#include "tools/init/objects/former.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/canary.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/queries/query_side.h"
#include "tools/init/objects/canary_json.h"

#define BLANKS " \t\r\n"

/* Does init write this matcher for the series of a mesh or gateway? */
static bool is_matcher_of_proxy(const char *text)
{
    text += text_starts(text, "exported_") ? strlen("exported_") : 0;
    for (enum proxy proxy = 0; proxy < PROXY_NONE; proxy++)
        if (strstr(requests_of_proxy(proxy)->matchers, text))
            return true;
    return false;
}

/* Make a filter of one matcher of a query. Returns NULL for those that select the version. */
static struct series_filter *filter_of(struct arena *arena, const char *text)
{
    const char *selector = or_abort(arena_printf(arena, "x{%s}", text));
    const struct promql_tree *tree = promql_tree(arena, selector, strlen(selector));
    const struct promql_matcher *m = tree ? tree->matchers : NULL;
    struct series_filter *f;

    if (!m || !*m->value || text_is(m->label, "__name__") || strstr(text, "{{") ||
        is_matcher_of_proxy(text))
        return NULL;
    f = or_abort(arena_alloc(arena, sizeof *f));
    *f = (struct series_filter){.matcher = *m,
                                .word = arena_printf(arena, "%s.%s=%s",
                                                     *m->op == '!' ? "ignore" : "only", m->label,
                                                     m->value),
                                .text = or_abort(arena_printf(arena, ",\n  %s", text))};
    return f;
}

/*
 * Read the counter and the filters from the first selector of the query with which a Canary of
 * `init --queries` counts its requests.
 */
static void read_query(struct app *app)
{
    struct arena *arena = app->all->arena;
    const char *query = node_text(node_at(app->former->root, "metadata", "annotations",
                                          JUDGE_ANNOTATION "-requests.success-rate", NULL));
    const char *at = query_find_unquoted(query, "{"), *name = at;
    struct series_filter **last = &app->filters;

    while (name > query && !strchr("(" BLANKS, name[-1]))
        name--;
    if (name < at)
        app->former_counter = arena_strndup(arena, name, (size_t)(at - name));
    while (*at == '{' || *at == ',') {
        const char *from = at + 1 + strspn(at + 1, BLANKS);

        at = query_find_unquoted(from, ",}");
        *last = filter_of(arena, or_abort(arena_strndup(arena, from, (size_t)(at - from))));
        last = *last ? &(*last)->next : last;
    }
}

/* Does --metrics-label choose another value for the label of this filter? */
static bool is_replaced(const struct app *app, const struct series_filter *f)
{
    const char *given = app->wishes->metrics_label;

    return given && !strchr(given, '*') && text_starts(f->word, "only.") &&
           strncmp(f->word + strlen("only."), given, strcspn(given, "=") + 1) == 0;
}

void former_read(struct app *app)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT, .lenient = true};
    struct node root = *app->former->root;
    struct reader reader = {app->all->arena, &(struct diags){0}, .file = app->former->file};
    struct canary canary;

    diags_init(reader.diags, reader.arena); /* `check` reports the mistakes that a refit keeps */
    (void)canary_read(reader.arena, reader.diags, &(struct document){reader.file, .root = &root},
                      &options, &canary);
    app->former_spec = canary.spec;
    app->filters = series_filters_read(&reader, &root);
    diags_release(reader.diags);
    if (builtin_named_series(&canary.spec))
        app->former_counter = builtin_named_series(&canary.spec)->counter;
    if (!app->filters && canary_json_has_queries(app->former))
        read_query(app);
    for (struct series_filter **f = &app->filters; *f;)
        if (is_replaced(app, *f)) {
            *f = (*f)->next;
            app->replaces_filter = true;
        } else {
            f = &(*f)->next;
        }
}

bool former_reads(const struct app *app, const struct requests *r)
{
    const struct requests *named = builtin_named_series(&app->former_spec);

    return text_is(r->counter, app->former_counter) &&
           (!named || is_same_text(named->proxy, r->proxy) ||
            (text_is(named->family, "linkerd") && text_is(r->family, "linkerd")));
}

bool former_has_status_in(const struct app *app, const char *counter, const char *label)
{
    const struct requests *named = builtin_named_series(&app->former_spec);

    return named && text_is(counter, named->counter) && text_is(label, named->status_label);
}

const struct status_form *former_status_form(const struct app *app, const char *value)
{
    struct arena *arena = app->all->arena;
    const struct requests *named = builtin_named_series(&app->former_spec);
    const char *word = node_text(
        node_at(app->former->root, "metadata", "annotations", "coalmine.dev/series", NULL));
    const char *selector = or_abort(arena_printf(arena, "x{%s}", named->good));
    const struct promql_tree *tree = promql_tree(arena, selector, strlen(selector));
    struct status_form *form;

    if (named->refused || !tree || !promql_lets_through(tree->matchers, value))
        return NULL;
    while (*word && !text_starts(word, "good=") && !text_starts(word, "codes="))
        word += strcspn(word, BLANKS) + strspn(word + strcspn(word, BLANKS), BLANKS);
    form = or_abort(arena_alloc(arena, sizeof *form));
    *form = (struct status_form){text_starts(word, "good=") ? STATUS_WORDS : STATUS_GRPC,
                                 arena_strndup(arena, word, strcspn(word, BLANKS)),
                                 strstr(named->good, "=~"), NULL};
    return form;
}

struct requests former_filtered(const struct app *app, const struct requests *found)
{
    struct requests r = *found;

    for (const struct series_filter *f = app->filters; f; f = f->next)
        if (!strstr(or_default(found->matchers, ""), f->text) && /* as init's own for the probes */
            !strstr(or_default(found->duration_matchers, ""), f->text))
            r = requests_with(&r, app->all->arena, "", f->text);
    return r;
}

bool former_counts(const struct app *app, const char *label, const char *value)
{
    for (const struct series_filter *f = app->filters; f; f = f->next)
        if (text_is(f->matcher.label, label) && !promql_lets_through(&f->matcher, value))
            return false;
    return true;
}
