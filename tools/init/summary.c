/* The first rows of the summary: the mode, and where the checks get their data. */
#include "adapters/base/words.h"
#include "tools/init/app.h"
#include "tools/init/skews.h"

#define INDENT "              "

/* Name the Canary's mode in the words of docs/start/choose.md. */
static const char *mode_name(const struct app *app)
{
    if (app->wishes->in_place)
        return "in-place mode";
    if (app->by_pods)
        return "copy mode with replica-based steps";
    return app_has_weights(app)
               ? "copy mode with a router"
               : "copy mode, blue/green: traffic moves once the checks have passed";
}

/* Append the summary's lines on the new version's share of requests under replica-based steps. */
static void add_shares(const struct app *app, struct strbuf *out)
{
    const int percent = (int)pod_split_percent(pod_split_of(app->pods, app->split, app->steps[0]));
    const bool is_coarse = app->wishes->in_place && percent >= 2 * app->steps[0];
    const bool is_http = app->port && !app->not_http;

    if (app->pods > 0 && (app->step_count < APP_STEPS_MAX || is_coarse))
        strbuf_addf(out, INDENT "with %d pod%s, the smallest step has %d%% of the %s\n",
                    (int)app->pods, app->pods == 1 ? "" : "s", percent,
                    app_has_even_shares(app) && app->port ? "traffic" : "pods");
    if (!app_has_even_shares(app))
        strbuf_adds(out, INDENT "the steps set the new version's share of the pods; your routing "
                                "decides its share of the requests, which may be none or all of "
                                "them\n");
    else if (app->wishes->in_place && is_http && (app->route.object || app->mesh != MESH_NONE))
        strbuf_adds(out, INDENT "new pods get their share if your proxy balances requests over the "
                                "pods, but less with sticky sessions, a cluster IP or a node port\n");
    else if (app->grpc)
        strbuf_adds(out, INDENT "gRPC clients keep their connections, and may never reach new pods; "
                                "let the server close connections within a step\n");
    else if (is_http)
        strbuf_adds(out, INDENT "if callers keep their connections, new pods need a load test\n");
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

    strbuf_adds(out, "  metrics     ");
    if (j->metrics == METRICS_NONE)
        strbuf_addf(out, "none%s%s\n", j->why_none.text ? "; " : "",
                    or_default(j->why_none.text, ""));
    else if (j->tried)
        strbuf_addf(out, "%s of %s\n", j->requests.counter, j->requests.counted_by);
    else
        strbuf_addf(out, "%s, not tried\n",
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
    const struct object *route = app->route.object;

    strbuf_addf(out, "A Canary for Deployment %s:\n", app->deployment->name);
    if (!app->former) { /* the mode of an existing Canary may differ from the draft's */
        strbuf_addf(out, "  mode        %s", mode_name(app));
        if (route)
            strbuf_addf(out, ", behind %s %s", route->kind, route->name);
        strbuf_addc(out, '\n');
        if (app->by_pods)
            add_shares(app, out);
    }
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

    if (app->load_tester || (j->metrics != METRICS_NONE && !misses_grpc))
        return;
    strbuf_adds(out, "This Canary has no metric or test for errors: a version that returns only "
                     "errors would be promoted. ");
    if (!app->port || app->not_http)
        strbuf_adds(out, "Add a metric of its failures (docs/guides/metrics.md).\n");
    else if (j->blind_spots.misses_grpc)
        strbuf_adds(out, "See `verdict` above.\n");
    else if (app->wishes->prometheus && app->wishes->in_place)
        strbuf_addf(out,
                    "See `metrics` above. A gateway or waypoint counts both versions together. If "
                    "nothing else counts your requests, export a counter from the application, "
                    "%sor leave out --in-place for copy mode.\n",
                    app->grpc ? "" : "add a smoke test with --load-tester URL, ");
    else if (app->wishes->prometheus)
        strbuf_addf(out, "See `metrics` above%s.\n",
                    app->grpc ? "" : ", or run init again with --load-tester URL");
    else
        strbuf_addf(out, "Run init again with --prometheus URL%s.\n",
                    app->grpc ? "" : " or --load-tester URL");
}
