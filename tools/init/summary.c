/* The first line of the output, and the first rows of the summary. */
#include "adapters/base/words.h"
#include "engine/duration.h"
#include "tools/init/forecast.h"
#include "tools/init/skews.h"

#define INDENT "              "

/* Name the Canary's mode in the words of docs/start/choose.md. */
static const char *mode_name(const struct app *app)
{
    if (app->wishes->in_place)
        return "in-place mode";
    if (app->by_pods)
        return "copy mode with replica-based steps";
    return app_has_weights(app) ? "copy mode with a router" : "copy mode, blue/green";
}

/* Append the new version's share at each step, as in " (20%, 25% and 50%)". */
static void add_steps(const struct app *app, struct strbuf *out)
{
    const size_t first = app->analysis.first_step;
    /* In place, the shares depend on how far an autoscaler has scaled. */
    const bool knows_pods =
        app->by_pods && app->pods > 0 && !(app->wishes->in_place && app->autoscaler);

    if (!app->by_pods && !app_has_weights(app))
        return;
    for (size_t i = first; i < app->step_count; i++) {
        const int32_t weight = app->steps[i];

        strbuf_adds(out, i == first ? " (" : i + 1 == app->step_count ? " and " : ", ");
        strbuf_addf(out, "%d%%",
                    (int)(knows_pods ? pod_split_percent(pod_split_of(app->pods, app->split, weight))
                                     : weight));
    }
    strbuf_addc(out, ')');
}

void app_headline(const struct app *app, struct strbuf *out)
{
    const struct object *route = app->route.object;
    const struct judging *j = &app->judging;

    strbuf_addf(out, "%s Deployment %s%s%s",
                app->former ? "Refitted the Canary of" : "Wrote a Canary for",
                or_default(app->ns, ""), app->ns ? "/" : "", app->deployment->name);
    if (app->former) /* its mode and steps may differ from the draft's */
        return;
    strbuf_addf(out, ": %s", mode_name(app));
    add_steps(app, out);
    if (route)
        strbuf_addf(out, ", behind %s %s", route->kind, route->name);
    if (j->metrics == METRICS_NONE) /* otherwise the summary has the duration */
        strbuf_addf(out, ", usually %s; at most %s",
                    duration_text(forecast_release_ms(app, &app->analysis, j->traffic.usual)).text,
                    duration_text(forecast_longest_ms(app, &app->analysis)).text);
}

/* Return what limits the new version's share of the requests under replica-based steps, or NULL. */
static const char *limit_of_shares(const struct app *app)
{
    const bool is_http = app->port && !app->not_http;

    if (!app_has_even_shares(app))
        return "the steps set the new version's share of the pods; your routing decides its share "
               "of the requests, which may be none or all of them";
    if (app->wishes->in_place && is_http && (app->route.object || app->mesh != MESH_NONE))
        return "new pods get their share if your proxy balances requests over the pods, but less "
               "with sticky sessions, a cluster IP or a node port";
    if (app->grpc)
        return "gRPC clients keep their connections, and may never reach new pods; let the server "
               "close connections within a step";
    return is_http ? "if callers keep their connections, new pods need a load test" : NULL;
}

/* Append the summary's lines on the new version's share of requests under replica-based steps. */
static void add_shares(const struct app *app, struct strbuf *out)
{
    const int percent = (int)pod_split_percent(pod_split_of(app->pods, app->split, app->steps[0]));
    const bool is_coarse = app->wishes->in_place && percent >= 2 * app->steps[0];
    const char *head = "  steps       ", *limit = limit_of_shares(app);

    if (app->pods > 0 && (app->step_count < APP_STEPS_MAX || is_coarse)) {
        strbuf_addf(out, "%swith %d pod%s, the smallest step has %d%% of the %s\n", head,
                    (int)app->pods, app->pods == 1 ? "" : "s", percent,
                    app_has_even_shares(app) && app->port ? "traffic" : "pods");
        head = INDENT;
    }
    if (limit)
        strbuf_addf(out, "%s%s\n", head, limit);
}

static void add_missing_service(const struct app *app, struct strbuf *out)
{
    if (app->wishes->in_place)
        strbuf_addf(out,
                    "  port        %s of the pods; no Service was found, so you must create one\n",
                    app->port);
    else
        strbuf_addf(out,
                    "  port        %s of the new Service %s; if you have a Service, give init its "
                    "file too, or its port may change\n",
                    app->port, app->service_name);
}

static void add_operators_server(const struct app *app, struct strbuf *out)
{
    if (app->operators_server && !app->wishes->login)
        strbuf_addf(out, "  Prometheus  the operator's own, %s%s\n", app->operators_server,
                    app->judging.tried ? "; it must be the server that init has asked" : "");
    else
        strbuf_adds(out, "  Prometheus  the operator's own: set its chart's `metricsServer`\n");
}

static void add_checks(const struct app *app, struct strbuf *out)
{
    const struct judging *j = &app->judging;

    if (j->metrics == METRICS_NONE && j->why_none.text)
        strbuf_addf(out, "  metrics     none; %s\n", j->why_none.text);
    else if (j->tried)
        strbuf_addf(out, "  metrics     %s of %s\n", j->requests.counter, j->requests.counted_by);
    else if (j->metrics != METRICS_NONE)
        strbuf_addf(out, "  metrics     %s, not tried\n",
                    j->metrics == METRICS_BUILT_IN ? "the provider's built-in ones"
                                                   : "the success rate of the mesh or gateway");
    if (j->tried && j->cluster)
        strbuf_addf(out, "  cluster     %s; change that in the Canary for another cluster\n",
                    j->cluster);
    if (j->metrics != METRICS_NONE && !app->metrics_server)
        add_operators_server(app, out);
    if (app->load_tester)
        strbuf_addf(out, "  smoke test  by %s\n", app->load_tester);
}

void app_summary(const struct app *app, struct strbuf *out)
{
    if (app->by_pods && !app->former)
        add_shares(app, out);
    else if (!app_has_weights(app) && !app->former)
        strbuf_adds(out, "  steps       none: traffic moves once the checks have passed\n");
    if (app->port && !app->service && !app->former)
        add_missing_service(app, out);
    if (app->former && !app->judging.tried) { /* the old metrics stay */
        strbuf_addf(out, "  metrics     not refitted: %s\n",
                    or_default(app->judging.why_none.text,
                               app->wishes->prometheus ? "they cannot be tried between releases"
                                                       : "that needs --prometheus URL"));
        return;
    }
    add_checks(app, out);
    analysis_add_summary(app, out);
}

void app_warn_if_blind(const struct app *app, struct strbuf *out)
{
    const struct judging *j = &app->judging;
    const bool misses_grpc = j->blind_spots.misses_grpc ||
                             (j->metrics == METRICS_BUILT_IN && !app_has_built_in_success_rate(app));
    const bool lacks_test = !app_suits_smoke_test(app);

    if (app->load_tester || (j->metrics != METRICS_NONE && !misses_grpc))
        return;
    strbuf_adds(out, "warning: this Canary has no metric or test for errors, so a version that "
                     "returns only errors would be promoted\n  ");
    if (!app->port || app->not_http)
        strbuf_adds(out, "Add a metric of its failures (docs/guides/metrics.md).\n");
    else if (j->blind_spots.misses_grpc)
        strbuf_adds(out, "See `verdict` below.\n");
    else if (app->wishes->prometheus && app->wishes->in_place)
        strbuf_addf(out,
                    "See `metrics` below. A gateway or waypoint counts both versions together. If "
                    "nothing else counts your requests, export a counter from the application, "
                    "%sor leave out --in-place for copy mode.\n",
                    lacks_test ? "" : "add a smoke test with --load-tester URL, ");
    else if (app->wishes->prometheus)
        strbuf_addf(out, "See `metrics` below%s.\n",
                    lacks_test ? "" : ", or run init again with --load-tester URL");
    else
        strbuf_addf(out,
                    "Run init again with --prometheus URL%s, or add a metric "
                    "(docs/guides/metrics.md). Until then, `check` warns too.\n",
                    lacks_test ? "" : " or --load-tester URL");
}
