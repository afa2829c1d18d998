#include "tools/init/analysis.h"

#include "adapters/metrics/query_window.h"
#include "engine/duration.h"
#include "sim/stat.h"
#include "tools/init/counters.h"

#define MINUTE_MS ((ms_t)60000)
#define HOUR_MS (60 * MINUTE_MS)
#define DEADLINE_MS (10 * MINUTE_MS) /* the default of progressDeadlineSeconds */

/* The default budget of `audit`, and the longest release that may pay for it. */
#define STOPPED_MOST 0.02
#define CATCH_ERRORS 0.05
#define CAUGHT_LEAST 0.95
#define RELEASE_MS (30 * MINUTE_MS)

#define ERRORS_LEAST 0.001 /* an hour without errors does not prove that there are none */
#define SLOW_SHARE 0.001   /* of a healthy version's requests, beyond twice its 99th percentile */
#define REQUESTS_MOST 2000 /* with more in one verdict, chance hardly matters */
#define HALF_HOURS_A_DAY 48

enum {
    THRESHOLD = 3,
    ITERATIONS = 5,
    BOUND_LEAST = 96, /* a lower one would admit the errors that must be caught */
};

/* ---- the traffic ---- */

static bool ask_week(struct search *s, const char *function, const char *rate, double *ret_value)
{
    return search_value(s, arena_printf(s->app->all->arena, "%s(%s)[7d:30m])", function, rate),
                        "30m", ret_value);
}

struct traffic traffic_ask(struct search *s, const struct requests *trial, const char *window)
{
    struct arena *arena = s->app->all->arena;
    const char *rate = arena_printf(
        arena, "%s(sum(rate(%s[{{ interval }}])))", trial->is_native ? "histogram_count" : "",
        prometheus_selector(arena, trial->counter, "", trial->matchers));
    struct traffic t = {0};
    double points = 0;

    t.has_days = ask_week(s, "count_over_time(", rate, &points) && points >= HALF_HOURS_A_DAY &&
                 ask_week(s, "quantile_over_time(0.5, ", rate, &t.usual) &&
                 ask_week(s, "quantile_over_time(0.02, ", rate, &t.quiet);
    if (t.has_days) {
        /* A service for office hours is idle most of the time. */
        t.is_known = t.usual > 0 || ask_week(s, "avg_over_time(", rate, &t.usual);
        return t;
    }
    t.is_known =
        search_value(s, arena_printf(arena, "avg_over_time((%s)[1h:{{ interval }}])", rate), window,
                     &t.usual) ||
        search_value(s, rate, window, &t.usual);
    t.quiet = t.usual / 5;
    return t;
}

/* ---- what an analysis comes to ---- */

static ms_t interval_ms(const struct app *app)
{
    return query_span_ms(app->judging.interval);
}

static bool has_steps(const struct app *app)
{
    return app->by_pods || app_has_weights(app);
}

/* A single step gets two checks, so that one lucky check never promotes. */
static size_t passes_of(const struct app *app, const struct analysis *a)
{
    const size_t steps = app->step_count - a->first_step;

    return !has_steps(app) ? ITERATIONS : steps > 1 ? steps : 2;
}

/* The requests that the new version gets in one interval, at the n-th check that must pass. */
static double per_check(const struct app *app, const struct analysis *a, size_t n, double rps)
{
    const size_t step =
        a->first_step + n < app->step_count ? a->first_step + n : app->step_count - 1;
    const int32_t weight = app->steps[step];
    const int32_t share = app->by_pods && app->pods > 0
                              ? pod_split_percent(pod_split_of(app->pods, app->split, weight))
                              : weight;

    return rps * share / 100 * (double)interval_ms(app) / 1000;
}

/* On average, the last request comes in the middle of an interval. */
static double checks_for_verdict(const struct app *app, const struct analysis *a, size_t n,
                                 double rps)
{
    const double requests = per_check(app, a, n, rps);

    if (a->gather == 0 || requests >= a->gather)
        return 1;
    return requests > 1e-6 ? a->gather / requests + 0.5 : 1e6;
}

/* The new pods start, the old ones are replaced, and the users return to the primary. */
static int ticks_beside_checks(const struct app *app)
{
    return 2 + !app->wishes->in_place + !has_steps(app) + (app_has_weights(app) && app->autoscaler);
}

static ms_t usual_ms(const struct app *app, const struct analysis *a)
{
    double ticks = ticks_beside_checks(app);

    for (size_t n = 0; n < passes_of(app, a); n++)
        ticks += checks_for_verdict(app, a, n, app->judging.traffic.usual);
    return (ms_t)(ticks + 0.5) * interval_ms(app);
}

/* Each verdict and both waits for pods end just before their limits, and two checks fail. */
static ms_t longest_ms(const struct app *app, const struct analysis *a)
{
    const bool may_wait = app->judging.metrics != METRICS_NONE;
    const ms_t verdict_ms = a->gather > 0 ? a->max_wait_ms
                            : may_wait    ? DEADLINE_MS
                                          : interval_ms(app);

    return (ms_t)(passes_of(app, a) + THRESHOLD - 1) * verdict_ms + 2 * DEADLINE_MS +
           ticks_beside_checks(app) * interval_ms(app);
}

static double usual_errors(const struct judging *j)
{
    const double errors = j->success < j->success_min ? 0 : 1 - j->success / 100;

    return errors > ERRORS_LEAST ? errors : ERRORS_LEAST;
}

/* The chance that a release is rolled back, if each verdict has so many requests. */
static double stop_chance(const struct app *app, const struct analysis *a, uint64_t requests,
                          double errors, double slow)
{
    const uint64_t allowed = requests * (uint64_t)(100 - a->success_min) / 100;
    const double passes = stat_binomial_cdf(allowed, requests, errors) *
                          stat_binomial_cdf(requests / 100, requests, slow);

    return 1 - stat_binomial_cdf(THRESHOLD - 1, passes_of(app, a) + THRESHOLD - 1, 1 - passes);
}

/*
 * A verdict has more requests by day than by night, and 199 of them allow no more errors than 100.
 * So each figure is the worst one between quiet and busy hours.
 */
struct risk {
    double stopped, caught;
};

static struct risk risk_of(const struct app *app, const struct analysis *a, double more_errors)
{
    const struct judging *j = &app->judging;
    const double errors = usual_errors(j), bad = errors + more_errors * (1 - errors);
    const double slow = j->duration_max_ms > 0 && !j->requests.is_mean ? SLOW_SHARE : 0;
    const double quiet = per_check(app, a, 0, j->traffic.quiet);
    const double busy = a->gather + 2 * per_check(app, a, APP_STEPS_MAX, j->traffic.usual);
    const uint64_t most = busy < REQUESTS_MOST ? (uint64_t)busy : REQUESTS_MOST;
    const uint64_t least = quiet >= REQUESTS_MOST ? REQUESTS_MOST : (uint64_t)quiet;
    struct risk worst = {0, 1};

    for (uint64_t n = least > (uint64_t)a->gather ? least : (uint64_t)a->gather; n <= most;
         n += 1 + n / 200) {
        const double stopped = stop_chance(app, a, n, errors, slow);
        const double caught = stop_chance(app, a, n, bad, 0);

        worst.stopped = stopped > worst.stopped ? stopped : worst.stopped;
        worst.caught = caught < worst.caught ? caught : worst.caught;
    }
    return worst;
}

/* ---- the choice ---- */

/* Lower the bound as far as healthy versions need. False if that is not enough. */
static bool loosen(const struct app *app, struct analysis *a)
{
    a->success_min = app->judging.success_min;
    while (risk_of(app, a, 0).stopped > STOPPED_MOST) {
        if (a->success_min <= BOUND_LEAST)
            return false;
        a->success_min--;
    }
    return true;
}

/* Small first steps spare users, so they go only if they would take too long. */
static bool find_within_budget(const struct app *app, int gather, struct analysis *ret)
{
    for (size_t first = 0; first < app->step_count; first++) {
        struct analysis a = {.first_step = first, .gather = gather};

        if (usual_ms(app, &a) <= RELEASE_MS && loosen(app, &a) &&
            risk_of(app, &a, CATCH_ERRORS).caught >= CAUGHT_LEAST) {
            *ret = a;
            return true;
        }
    }
    return false;
}

/* As many requests as half an hour brings, and as still let healthy versions pass. */
static struct analysis best_effort(const struct app *app)
{
    struct analysis a = {.first_step = app->step_count - 1};

    for (a.gather = 100; a.gather > 1; a.gather--)
        if (usual_ms(app, &a) <= RELEASE_MS && loosen(app, &a))
            return a;
    a.success_min = app->judging.success_min;
    return a;
}

/* Long enough for a quiet night, within reason, and several times the usual wait in any case. */
static ms_t choose_max_wait(const struct app *app, const struct analysis *a)
{
    static const ms_t limits[] = {DEADLINE_MS, 30 * MINUTE_MS, HOUR_MS, 2 * HOUR_MS, 6 * HOUR_MS};
    const struct traffic *t = &app->judging.traffic;
    const double usual = checks_for_verdict(app, a, 0, t->usual) * (double)interval_ms(app);
    const double quiet = checks_for_verdict(app, a, 0, t->quiet) * (double)interval_ms(app);

    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++)
        if ((double)limits[i] >= 4 * usual &&
            ((double)limits[i] >= 1.5 * quiet || limits[i] >= 2 * HOUR_MS))
            return limits[i];
    return 24 * HOUR_MS;
}

void analysis_choose(struct app *app)
{
    static const int gathers[] = {100, 200, 400, 50};
    struct judging *j = &app->judging;
    struct analysis *a = &app->analysis;
    bool found = false;

    *a = (struct analysis){.success_min = j->success_min};
    if (!j->tried || !j->traffic.is_known || j->metrics == METRICS_NONE || !has_steps(app))
        return;
    for (size_t i = 0; i < sizeof gathers / sizeof *gathers && !found; i++)
        found = find_within_budget(app, gathers[i], a);
    if (!found)
        *a = best_effort(app);
    a->max_wait_ms = choose_max_wait(app, a);
}

/* ---- the summary ---- */

/* The smallest whole percentage of added errors that is stopped often enough. */
static int least_caught(const struct app *app)
{
    int percent = 1;

    while (percent < 100 && risk_of(app, &app->analysis, percent / 100.0).caught < CAUGHT_LEAST)
        percent++;
    return percent;
}

static void add_verdict(const struct app *app, struct strbuf *out)
{
    const struct traffic *t = &app->judging.traffic;
    const int caught = least_caught(app);

    strbuf_addf(out, "  traffic     %.*f requests a second %s\n", t->usual < 10 ? 2 : 0, t->usual,
                t->has_days ? "are usual" : "today; Prometheus has less than a day of data");
    strbuf_addf(out,
                "  verdict     after %d request%s; stops 95 %% of the versions with %d %% errors\n",
                app->analysis.gather, app->analysis.gather == 1 ? "" : "s", caught);
    if (caught > (int)(100 * CATCH_ERRORS + 0.5))
        strbuf_addf(out,
                    "              errors below %d %% may get through; a load test would help\n",
                    caught);
}

void analysis_add_summary(const struct app *app, struct strbuf *out)
{
    const struct analysis *a = &app->analysis;
    const bool depends = a->gather == 0 && app->judging.metrics != METRICS_NONE;

    if (a->gather > 0)
        add_verdict(app, out);
    if (a->gather > 0 && app->judging.traffic.usual <= 0)
        strbuf_adds(out, "  duration    unknown without requests");
    else
        strbuf_addf(out, "  duration    %s %s", depends ? "with enough requests" : "usually",
                    duration_text(usual_ms(app, a)).text);
    strbuf_addf(out, "; at most %s, which is the timeout for deploy tools\n",
                duration_text(longest_ms(app, a)).text);
}
