/* tools/init/several.c — write the first Canaries of a whole chart or folder in one stream. */
#include "tools/init/command.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "tools/init/advice/merged_notes.h"
#include "tools/init/advice/service_rows.h"
#include "tools/init/export/series_file.h"

#define BY_NAME "; --name writes its Canary anyway"

struct several {
    struct init *in;
    const struct app **written;
    size_t written_count, saved_count;
    struct strbuf canaries, series;
    struct merged_notes left_out, warnings, notes;
    bool has_warned; /* a Deployment was left out because of a warning */
};

__attribute__((format(printf, 4, 5))) static void add_note(struct merged_notes *notes,
                                                           const struct app_wishes *of,
                                                           const char *end, const char *format, ...)
{
    struct strbuf text = STRBUF_INIT;
    va_list list;

    va_start(list, format);
    strbuf_addv(&text, format, list);
    va_end(list);
    strbuf_addf(&text, "%s\n", end);
    merged_notes_take(notes, of->among_several, &text);
    strbuf_release(&text);
}

/* ---- one Deployment ---- */

/* Charts seldom name the port of their database, cache or message broker. */
static bool is_port_of_database(const char *name, const char *port, const char *target_port)
{
    static const char *const ports[] = {"1433", "1521", "2181", "3306", "4222",  "5432",  "5672",
                                        "6379", "9042", "9092", "11211", "26257", "27017", NULL};

    return !text_starts(name, "http") && !text_starts(name, "grpc") &&
           !strstr(or_default(name, ""), "metrics") &&
           (is_one_of(or_default(port, ""), ports) ||
            is_one_of(or_default(target_port, ""), ports));
}

/* Every port of the Service counts, because init prefers a console's HTTP port to the others. */
static bool has_port_of_database(const struct app *app)
{
    const struct node *ports = app->service ? node_get(app->service->spec, "ports") : nullptr;

    if (app->route.object || app->grpc)
        return false;
    for (size_t i = 0; i < node_length(ports); i++) {
        const struct node *p = node_item(ports, i);

        if (is_port_of_database(text_of(p, "name"), text_of(p, "port"), text_of(p, "targetPort")))
            return true;
    }
    return is_port_of_database(app->port_name, app->port, app->target_port);
}

/* Return why only a user who names this Deployment should get a Canary for it, or NULL. */
static const char *why_only_by_name(const struct app *app)
{
    if (node_is(node_at(app->deployment->spec, "strategy", "type", NULL), "Recreate"))
        return "its strategy is Recreate, and a Canary runs two versions at once";
    if (app->not_http || has_port_of_database(app))
        return "its port is not for HTTP or gRPC, so it may be a database";
    if (!app->wishes->in_place && app_controller(app))
        return "another controller manages it, and may undo what copy mode changes";
    return NULL;
}

/* Put the application's series into s->series. Returns an exit code. */
static int keep_series(struct several *s, const struct app *app)
{
    struct strbuf text = STRBUF_INIT;
    const char *why = NULL;
    int rc = -ENOENT;

    if (app->judging.outage)
        why = "its week may hold an outage";
    else
        rc = series_file_write(app, &text, &why);
    if (rc == 0) {
        series_file_put(&s->series, app, strbuf_str(&text));
        s->saved_count++;
    }
    strbuf_release(&text);
    if (rc == -EIO)
        return init_series_failed(app, rc, why);
    if (why)
        add_note(app->former ? &s->left_out : &s->notes, app->wishes, "", "%s: %s",
                 rc == 0 ? "the saved series may be incomplete, because Prometheus refused a query"
                         : "its series are not saved",
                 why);
    return EXIT_YES;
}

static void keep_canary(struct several *s, const struct app *app, struct result *result)
{
    const char *service = app->wishes->among_several;
    struct strbuf *text = &result->notes;

    strbuf_addf(&s->canaries, "%s%s", s->written_count > 0 ? "---\n" : "",
                strbuf_str(&result->canary));
    s->written[s->written_count++] = app;
    app_assumptions(app, text);
    app_chart_values(app, text);
    app_install_notes(app, text);
    merged_notes_take(&s->notes, service, text);
    app_summary_notes(app, text);
    merged_notes_take(&s->notes, service, text);
    app_warn_if_blind(app, text);
    merged_notes_take(&s->warnings, service, text);
}

/*
 * Add the application's first Canary to the stream. One with a warning is left out, because exit 0
 * says that the whole stream may be applied. Returns an exit code.
 */
static int add_canary(struct several *s, const struct app *app)
{
    struct result result = {0};
    int rc = init_generate(s->in, app, &result);

    if (rc == EXIT_YES && result.warnings.len > 0) {
        merged_notes_take(&s->left_out, app->wishes->among_several, &result.warnings);
        s->has_warned = true;
    } else if (rc == EXIT_YES) {
        keep_canary(s, app, &result);
        rc = app->wishes->saves_series ? keep_series(s, app) : EXIT_YES;
    }
    init_result_release(&result);
    return rc;
}

/* Write the Deployment's Canary, or note why it gets none. Returns an exit code. */
static int add_deployment(struct several *s, const struct object *deployment,
                          struct app_wishes *wishes)
{
    struct app *app = or_abort(arena_alloc(s->in->all.arena, sizeof *app));
    const bool has_canary = canary_of_deployment(&s->in->all, deployment) != NULL;
    const char *why = NULL;
    int rc;

    if (has_canary)
        add_note(&s->left_out, wishes, "", "it has a Canary, which --name refits");
    if (has_canary && !wishes->saves_series)
        return EXIT_YES;
    rc = init_examine(s->in, deployment, wishes, app, &why);
    if (why) {
        add_note(&s->left_out, wishes, "", "%s", why);
        return EXIT_YES;
    }
    if (rc != EXIT_YES)
        return rc;
    if (has_canary)
        return keep_series(s, app);
    if (!why_only_by_name(app))
        return add_canary(s, app);
    add_note(&s->left_out, wishes, BY_NAME, "%s", why_only_by_name(app));
    return EXIT_YES;
}

/* ---- all of them ---- */

static const char *service_name(const struct init *in, const struct object *deployment)
{
    for (size_t i = 0; i < in->deployment_count && deployment->ns; i++)
        if (!namespaces_fit(in->deployments[i]->ns, deployment->ns))
            return or_abort(arena_printf(in->all.arena, "%s/%s", deployment->ns, deployment->name));
    return deployment->name;
}

static void print_notes(const struct init *in, const char *title, const struct merged_notes *notes,
                        size_t total)
{
    struct strbuf text = STRBUF_INIT;

    merged_notes_write(notes, total, &text);
    init_print_list(in->args, title, &text);
    strbuf_release(&text);
}

static void print_written(const struct several *s, struct apps apps)
{
    const struct args *args = s->in->args;
    struct strbuf text = STRBUF_INIT;

    merged_notes_write(&s->warnings, apps.count, &text);
    init_print_section(args, "\n", &text);
    apps_summary(apps, &text);
    init_print_section(args, "\n", &text);
    print_notes(s->in, "Before you deploy\n", &s->notes, apps.count);
    apps_install_steps(apps, &text);
    apps_group_advice(apps, &text);
    init_print_section(args, "\n", &text);
    strbuf_release(&text);
}

static bool has_any_canary(const struct init *in)
{
    for (size_t i = 0; i < in->deployment_count; i++)
        if (canary_of_deployment(&in->all, in->deployments[i]))
            return true;
    return false;
}

/* Print the Canaries, and to stderr their summary and advice. Returns an exit code. */
static int print_all(const struct several *s)
{
    const struct apps apps = {s->written, s->written_count};
    struct strbuf text = STRBUF_INIT;

    fputs(strbuf_str(&s->canaries), stdout);
    (void)fflush(stdout);
    apps_headline(apps, &text);
    if (s->saved_count > 0)
        strbuf_addf(&text, "; the series of %zu service%s are in %s", s->saved_count,
                    s->saved_count == 1 ? "" : "s", args_get(s->in->args, "save-series", NULL));
    fprintf(stderr, "%s.\n", strbuf_str(&text));
    strbuf_release(&text);
    print_notes(s->in, "Left out\n", &s->left_out, 0);
    if (s->has_warned)
        fputs("Deal with the warnings and errors, and run init again. --name writes a Canary "
              "despite them.\n",
              stderr);
    if (apps.count == 0) /* `&& mv` must not empty the user's file */
        return s->has_warned || s->saved_count > 0 ? EXIT_NO : EXIT_INPUT;
    print_written(s, apps);
    if (!has_any_canary(s->in))
        return EXIT_YES;
    /* A refit moves the output over a file after exit 0, and init cannot see which file. */
    fputs("\nThe output lacks the Canaries that you have. init exits with 1, so that `&& mv` does "
          "not replace their file. Append the output to your manifests, or refit with --name.\n",
          stderr);
    return EXIT_NO;
}

int init_write_several(struct init *in, const struct app_wishes *common)
{
    struct arena *arena = in->all.arena;
    struct several s = {
        .in = in,
        .written = or_abort(arena_alloc(arena, in->deployment_count * sizeof *s.written)),
        .left_out.arena = arena,
        .warnings.arena = arena,
        .notes.arena = arena};
    int rc = common->saves_series ? init_open_series(in, common, &s.series) : EXIT_YES;

    for (size_t i = 0; i < in->deployment_count && rc == EXIT_YES; i++) {
        struct app_wishes *wishes = or_abort(arena_alloc(arena, sizeof *wishes));

        *wishes = *common;
        wishes->among_several = service_name(in, in->deployments[i]);
        rc = add_deployment(&s, in->deployments[i], wishes);
    }
    if (rc == EXIT_YES && s.saved_count > 0)
        rc = init_store_series(in, &s.series);
    if (rc == EXIT_YES)
        rc = print_all(&s);
    strbuf_release(&s.canaries);
    strbuf_release(&s.series);
    return rc;
}
