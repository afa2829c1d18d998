#include "tools/init/former.h"

#include "adapters/base/words.h"
#include "adapters/manifest/canary.h"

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
    for (struct series_filter **f = &app->filters; *f;)
        if (is_replaced(app, *f))
            *f = (*f)->next;
        else
            f = &(*f)->next;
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
