/* What the chosen analysis stops, what it cannot see, and how long it takes. */
#include "engine/duration.h"
#include "tools/init/forecast.h"

#define NIGHT_MS (8 * HOUR_MS)

/* ---- what it stops ---- */

static int decimals(double rps)
{
    return rps < 10 ? 2 : 0;
}

static void add_traffic(const struct traffic *t, struct strbuf *out)
{
    strbuf_addf(out, "  traffic     %.*f requests a second ", decimals(t->usual), t->usual);
    if (t->has_nights)
        strbuf_addf(out, "by day, and %.*f at night\n", decimals(t->night), t->night);
    else
        strbuf_adds(out, t->has_days ? "are usual\n"
                                     : "today; Prometheus has less than a day of data\n");
}

/* The smallest whole percentage of added errors that is stopped often enough. */
static int least_caught(const struct app *app)
{
    int percent = 1;

    while (percent < 100 &&
           forecast_error_risk(app, &app->analysis, percent / 100.0).least < CAUGHT_LEAST)
        percent++;
    return percent;
}

static void add_verdict(const struct app *app, struct strbuf *out)
{
    const struct analysis *a = &app->analysis;
    const double stopped = forecast_error_risk(app, a, 0).most + a->stopped_by_latency;
    const int caught = least_caught(app);

    strbuf_addf(out,
                "  verdict     after %d request%s; stops 95 %% of the versions with %d %% errors\n",
                a->gather, a->gather == 1 ? "" : "s", caught);
    strbuf_adds(out, "              fewer if Prometheus lacks the first sample of a series, as "
                     "Google's does\n");
    if (caught > (int)(100 * CATCH_ERRORS + 0.5))
        strbuf_addf(out,
                    "              errors below %d %% may get through; a load test would help\n",
                    caught);
    if (stopped > STOPPED_MOST)
        strbuf_addf(out,
                    "              up to %.0f %% of the good versions may be stopped; `coalmine "
                    "audit` says why\n",
                    stopped < 1 ? 100 * stopped : 100);
}

static void add_latency(const struct app *app, struct strbuf *out)
{
    const struct judging *j = &app->judging;
    const int slowdown = app->analysis.slowdown;

    strbuf_addf(out, "  latency     %d %% must take at most %.0f ms",
                requests_percentile(&j->requests), j->duration_max_ms);
    if (slowdown == CATCH_SLOWDOWN)
        strbuf_addf(out, "; stops a version that is %d times as slow", slowdown);
    else if (slowdown > 0)
        strbuf_addf(out, "; a version that is less than %d times as slow may get through",
                    slowdown);
    else
        strbuf_adds(out, "; a version that is many times as slow may get through");
    strbuf_addc(out, '\n');
}

static void add_refusals(const struct app *app, struct strbuf *out)
{
    const struct traffic *t = &app->judging.traffic;
    const double percent = 100 * traffic_ordinary_refusals(t);
    const char *when = t->has_days ? "on its worst ordinary day" : "today";

    strbuf_adds(out, "  4xx         ");
    if (app->analysis.refused_max > 0)
        strbuf_addf(out, "at most %d %%; the service had %.1f %% %s\n", app->analysis.refused_max,
                    percent, when);
    else if (percent < 0)
        strbuf_adds(out, "not judged: the series do not tell their share\n");
    else if (app->analysis.gather == 0)
        strbuf_adds(out, "not judged: the checks do not wait for the requests of users\n");
    else
        strbuf_addf(out,
                    "not judged: no bound is safely above the %.0f %% that the service had %s\n",
                    percent, when);
}

static void add_blind_spots(const struct app *app, struct strbuf *out)
{
    strbuf_addf(
        out,
        "  cannot see  %srequests that hang and are never counted, wrong content, slow leaks\n",
        app->analysis.refused_max == 0 && app_speaks_http(app) ? "4xx, " : "");
}

/* ---- how long it takes ---- */

static void add_duration(const struct app *app, struct strbuf *out)
{
    const struct analysis *a = &app->analysis;
    const struct traffic *t = &app->judging.traffic;
    const ms_t usual_ms = forecast_release_ms(app, a, t->usual);

    strbuf_adds(out, "  duration    ");
    if (a->gather == 0 && app->judging.metrics != METRICS_NONE)
        strbuf_addf(out, "with enough requests %s", duration_text(usual_ms).text);
    else if (a->gather > 0 && t->usual <= 0)
        strbuf_adds(out, "unknown without requests");
    else
        strbuf_addf(out, "%s %s", t->has_nights ? "by day" : "usually",
                    duration_text(usual_ms).text);
    strbuf_addf(out, "; at most %s%s\n", duration_text(forecast_longest_ms(app, a)).text,
                app->wishes->in_place ? ", which is the timeout for deploy tools" : "");
}

static void add_takes(const struct app *app, double rps, struct strbuf *out)
{
    const ms_t ms = forecast_release_ms(app, &app->analysis, rps);

    strbuf_addf(out, "a release takes about %s\n",
                duration_text(ms < 2 * HOUR_MS ? ms : (ms + HOUR_MS / 2) / HOUR_MS * HOUR_MS).text);
}

static void add_quiet_hours(const struct app *app, struct strbuf *out)
{
    const struct analysis *a = &app->analysis;
    const struct traffic *t = &app->judging.traffic;

    strbuf_adds(out, "  at night    ");
    if (forecast_release_ms(app, a, t->night) > NIGHT_MS)
        strbuf_adds(out,
                    "a release waits for requests at its first step, and ends in the morning\n");
    else
        add_takes(app, t->night, out);
    strbuf_adds(out, "  weekend     ");
    if (!t->has_weekend)
        strbuf_adds(out, "not known: Prometheus has no whole weekend of this service\n");
    else if (forecast_wait_ms(app, a, t->weekend) > a->max_wait_ms)
        strbuf_adds(out, "too few requests come for a verdict\n");
    else
        add_takes(app, t->weekend, out);
}

static void add_waiting(const struct app *app, struct strbuf *out)
{
    strbuf_addf(
        out,
        "  waiting     after %s with too few requests, a release is rolled back, and tried once "
        "more\n"
        "              when they return; `coalmine promote %s%s%s` releases it at once, unjudged\n",
        duration_text(app->analysis.max_wait_ms).text, app->ns ? app->ns : "", app->ns ? "/" : "",
        app->former ? app->former->name : app->deployment->name);
}

void analysis_add_summary(const struct app *app, struct strbuf *out)
{
    const struct judging *j = &app->judging;
    const bool gathers = app->analysis.gather > 0;

    if (gathers) {
        add_traffic(&j->traffic, out);
        add_verdict(app, out);
    }
    if (j->has_tail)
        add_latency(app, out);
    if (j->tried && app->port)
        add_refusals(app, out);
    if (j->metrics != METRICS_NONE)
        add_blind_spots(app, out);
    add_duration(app, out);
    if (gathers && j->traffic.has_nights)
        add_quiet_hours(app, out);
    if (gathers)
        add_waiting(app, out);
}
