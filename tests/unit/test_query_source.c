/* A scenario evaluates the user's own query on the series of its model. */
#include <math.h>
#include <string.h>

#include "sim/models/policy.h"
#include "tests/support/suite.h"
#include "tools/scenario/service/meaning.h"
#include "tools/scenario/scenario.h"

#define OF(pods) "namespace=\"{{ namespace }}\", pod=~\"" pods "\""
#define NEW OF("{{ pods }}")
#define OLD OF("{{ target }}-primary-.*")
#define BOTH OF("{{ target }}-.*")
#define RATE(name, matchers) "rate(" name "{" matchers "}[{{ interval }}])"
#define SUM(name, matchers) "sum(" RATE(name, matchers) ")"
#define REQUESTS(matchers) SUM("http_requests_total", matchers)
#define SUCCESS(pods, good) "100 * " REQUESTS(pods ", " good) " / " REQUESTS(pods)
#define BUCKETS "sum by (le) (" RATE("http_request_seconds_bucket", NEW) ")"
#define LAST(range) "last_over_time(http_requests_total{" NEW "}" range ")"

static struct arena *arena;
static struct diags diags;
static struct scenario *scenario;

static void begin(void)
{
    arena = arena_new(0);
    diags_init(&diags, arena);
    scenario = NULL;
}

static void end(void)
{
    scenario_free(scenario);
    diags_release(&diags);
    arena_free(arena);
}

/* v2 fails a tenth of its requests, and v1 a fiftieth. */
static int load(const char *query, const char *more, bool assume)
{
    const char *text =
        arena_printf(arena,
                     "canary:\n  provider: istio\n  analysis:\n    stepWeight: 20\n    metrics:\n"
                     "      - {name: m, interval: 1m, thresholdRange: {min: 0}, query: '%s'}\n"
                     "model:\n  requests: 100\n  versions:\n    v1: {errors: 2%%}\n"
                     "    v2: {errors: 10%%, latency: {p50: 100ms, p99: 390ms}}\n%s",
                     query, more);

    return scenario_load(arena, &diags, "s.yaml", text, strlen(text),
                         &(struct scenario_options){.assume = assume}, &scenario);
}

/* What the metric answers after v2 has had a fifth of the requests for an hour. NaN = no value. */
static double answer_of(const char *query, const char *more)
{
    const struct exposure exposure = {.steps = {{.primary_weight = 80,
                                                 .canary_weight = 20,
                                                 .primary_up = true,
                                                 .canary_up = true,
                                                 .primary = revision_of("v1"),
                                                 .canary = revision_of("v2")}},
                                      .count = 1};
    struct metric_query q = {
        .now_ms = 3600000, .window_ms = 60000, .kind = METRIC_TEMPLATE, .exposure = &exposure};
    const struct metric_source *source;
    struct answer a = {0};

    ck_assert_msg(load(query, more, false) == 0, "%s: %s", query, diags.items[0].what);
    q.spec = scenario->runs[0].plan.canaries[0].specs[0];
    source = scenario->runs[0].plan.canaries[0].metrics[0].source;
    source->evaluate(source, &q, &a);
    return a.outcome == OUTCOME_OK ? a.value : (double)NAN;
}

static void expect_value(const char *query, double got, double wanted)
{
    ck_assert_msg(isnan(wanted) ? isnan(got) : fabs(got - wanted) < 1e-6, "%s: %.9g, not %.9g",
                  query, got, wanted);
}

#define MEAN_MS (0.5 * 50 + 0.49 * 245 + 0.01 * 390)

static const struct {
    const char *query;
    double value;
} answers[] = {
    {SUCCESS(NEW, "code!~\"5..\""), 90},
    {SUCCESS(OLD, "code!~\"5..\""), 98},
    {SUCCESS(BOTH, "code!~\"5..\""), 0.2 * 90 + 0.8 * 98},
    {SUCCESS(NEW, "code=~\"5..\""), 10},
    {SUCCESS(NEW, "code!~\"4..\""), 100},
    {SUCCESS(NEW, "code!=\"5.*\""), 100},
    {SUCCESS(NEW, "code=\"404\""), (double)NAN},
    {SUCCESS(NEW, "outcome=\"SUCCESS\""), 90},
    {SUCCESS(NEW, "rc!~\"5..\""), 90},
    {SUCCESS(NEW ", cluster=\"eu\", path!=\"/healthz\"", "code=~\"2..\""), 90},
    {SUCCESS("version=\"next\"", "code!~\"5..\""), 90},
    {SUCCESS(OF("{{ target }}-canary-.*"), "code!~\"5..\""), (double)NAN},
    {SUCCESS(NEW, "code!~\"4..\", grpc_status!~\"2|14\""), 100},
    {"1 - " REQUESTS(NEW ", code!~\"5..\"") " / " REQUESTS(NEW), 0.1},
    {SUM("http_errors_total", NEW) " / " REQUESTS(NEW), 0.1},
    {REQUESTS(NEW ", code!~\"5..\"") " / " REQUESTS(BOTH), 0.18},
    {RATE("http_requests_total", NEW ", code!~\"5..\"") " / " RATE("http_requests_total", NEW),
     (double)NAN}, /* a series for each pod */
    {"min(" RATE("http_requests_total", NEW ", code!~\"5..\"") " / " RATE("http_requests_total",
                                                                          NEW) ")",
     1},
    {REQUESTS(NEW ", code=~\"5..\"") " - " REQUESTS(OLD ", code=~\"5..\""), 2 - 1.6},
    {REQUESTS(NEW), 20},
    {"sum(increase(http_requests_total{" NEW "}[5m]))", 6000},
    {"sum(" LAST("[{{ interval }}]") " - " LAST("[5m] offset {{ interval }}") " >= 0 or " LAST(
         "[{{ interval }}]") ")",
     1200},
    {"histogram_quantile(0.99, " BUCKETS ")", 0.39},
    {"1000 * histogram_quantile(0.5, " BUCKETS ")", 100},
    {"histogram_quantile(0.99, " SUM("http_request_seconds_bucket", NEW) ")", (double)NAN},
    {"histogram_quantile(0.99, " SUM("http_request_seconds", NEW) ")", 0.39},
    {"histogram_avg(" SUM("http_request_seconds", NEW) ")", MEAN_MS / 1000},
    {"histogram_count(" SUM("http_request_seconds", NEW) ")", 20},
    {SUM("http_request_ms_sum", NEW) " / " SUM("http_request_ms_count", NEW), MEAN_MS},
    {SUM("http_request_seconds_bucket", NEW ", le=\"0.1\"") " / " SUM("http_request_seconds_count",
                                                                      NEW),
     0.5},
    {"max(http_request_seconds{" NEW ", quantile=\"0.5\"})", 0.1},
};

START_TEST(a_query_answers_what_it_asks_for)
{
    expect_value(answers[_i].query, answer_of(answers[_i].query, ""), answers[_i].value);
}
END_TEST

/* A sweep reads a query once, and computes what that reading says. */
START_TEST(the_reading_of_sweeps_agrees_with_the_evaluator)
{
    static const char *const queries[] = {
        SUCCESS(NEW, "code!~\"5..\""),
        SUCCESS(BOTH, "code=~\"5..\""),
        SUCCESS(NEW, "result=\"success\""),
        "1 - " REQUESTS(NEW ", code!~\"5..\"") " / " REQUESTS(NEW),
        "100 + -100 * " REQUESTS(NEW ", code=~\"5..\"") " / " REQUESTS(NEW),
        SUM("jobs_failed_total", NEW) " / " SUM("jobs_total", NEW),
        "histogram_quantile(0.99, " BUCKETS ")",
        "1000 * histogram_quantile(0.5, " BUCKETS ")",
        "1000 * " SUM("http_request_seconds_sum", NEW) " / " SUM("http_request_seconds_count", NEW),
    };

    for (int i = 0; i < COUNT(queries); i++) {
        const double value = answer_of(queries[i], "");
        const struct spec *spec = scenario->runs[0].plan.canaries[0].specs[0];
        const struct metric_meaning m =
            metric_meaning_of(arena, spec, spec->analysis.metrics, NULL);
        const struct query_meaning *q = &m.measures;
        const double errors = m.versions == QUERY_OF_BOTH ? 0.2 * 0.1 + 0.8 * 0.02 : 0.1;

        ck_assert_msg(q->kind != QUERY_OTHER, "%s", queries[i]);
        if (q->kind == QUERY_SUCCESS_RATE || q->kind == QUERY_ERROR_RATE)
            expect_value(queries[i], value,
                         q->full * (q->kind == QUERY_ERROR_RATE ? errors : 1 - errors));
        else if (q->kind == QUERY_MEAN)
            expect_value(queries[i], value, MEAN_MS / q->unit_ms);
        else
            expect_value(queries[i], value, (q->quantile > 0.9 ? 390 : 100) / q->unit_ms);
    }
}
END_TEST

static const struct {
    const char *query, *why;
} unjudged[] = {
    {"sum(queue_length)", "queue_length without a rate"},
    {SUM("container_cpu_usage_seconds_total", NEW), "counts neither requests nor their time"},
    {SUM("http_response_size_bytes_sum", NEW), "counts neither requests nor their time"},
    {SUM("http_timeouts_total", NEW) " / " REQUESTS(NEW), "counts neither"},
    {"histogram_quantile(0.9, sum by (le) (" RATE("db_query_seconds_bucket", NEW) "))", "neither"},
    {"histogram_quantile(0.9, sum by (le) (" RATE("request_latency_bucket", NEW) "))", "no unit"},
    {SUCCESS(NEW, "status=\"completed\""), "which requests have status=\"completed\""},
    {SUCCESS(NEW, "code=\"201\""), "which requests have code=\"201\""},
    {"sum(rate(http_requests_total)) default 0", "not valid PromQL"},
};

START_TEST(a_query_that_cannot_be_judged_needs_a_source)
{
    const struct metric_reading *reading;

    ck_assert_int_ne(load(unjudged[_i].query, "", false), 0);
    ck_assert_msg(strstr(diags.items[0].what, unjudged[_i].why), "%s", diags.items[0].what);
    ck_assert_ptr_nonnull(strstr(diags.items[0].hint, "`m: -1` to let it fail"));
    ck_assert_int_eq(load(unjudged[_i].query, "metrics: {m: -1}\n", false), 0);
    ck_assert_int_eq(load(unjudged[_i].query, "", true), 0);
    reading = scenario->canaries[0].readings.items;
    ck_assert(reading->how == READ_ASSUMED && !reading->sees_errors && !reading->sees_latency);
}
END_TEST

#define KNOWN                                                                                      \
    "---\n{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: podinfo}, "     \
    "spec: {series: [\n"                                                                           \
    "{name: http_requests_total, labels: {namespace: [], pod: [], code: [], method: [GET]}},\n"    \
    "{name: http_request_seconds_bucket, labels: {namespace: [], pod: [], le: [0.1, 1, "           \
    "+Inf]}}]}}\n"

static const struct {
    const char *query;
    double value;
    const char *hint;
} with_names[] = {
    {SUCCESS(NEW ", method=\"GET\"", "code!~\"5..\""), 90, NULL},
    {SUCCESS(NEW ", method=\"GTE\"", "code!~\"5..\""), (double)NAN, "\"GET\""},
    {SUCCESS(NEW, "cdoe!~\"5..\""), 100, "\"code\""},
    {SUCCESS("pood=~\"{{ pods }}\"", "code!~\"5..\""), (double)NAN, "\"pod\""},
    {SUM("http_request_total", NEW), (double)NAN, "\"http_requests_total\""},
    {"histogram_quantile(0.99, " BUCKETS ")", 0.1 + 0.9 * 0.49 / 0.5, NULL},
};

START_TEST(known_series_decide_what_a_name_finds)
{
    expect_value(with_names[_i].query, answer_of(with_names[_i].query, KNOWN),
                 with_names[_i].value);
    ck_assert_ptr_null(scenario->canaries[0].readings.assumption);
    ck_assert_uint_eq(diags.count, with_names[_i].hint != NULL);
    if (with_names[_i].hint)
        ck_assert_ptr_nonnull(strstr(diags.items[0].hint, with_names[_i].hint));
}
END_TEST

START_TEST(the_mean_of_a_sweep_is_that_of_its_distribution)
{
    const struct latency h = {.count = 3, .q = {0, 0.5, 0.9}, .ms = {0, 100, 300}};
    struct whatif_model m = whatif_model_default();
    double sum = 0;

    m.version.latency = latency_log_normal(50, 200);
    m.slowdown = 3;
    for (int ms = 0; ms < 20000; ms++)
        sum += 1 - model_latency_cdf(&m, ms + 0.5);
    ck_assert_double_eq_tol(model_latency_mean(&m, LATENCY_NO_BOUND), sum, 0.01);
    m.version.latency = h;
    ck_assert_double_eq_tol(model_latency_mean(&m, LATENCY_NO_BOUND), 3 * (25 + 80 + 30), 1e-9);
    ck_assert_double_eq_tol(model_latency_mean(&m, 300), 3 * 25, 1e-9);
}
END_TEST

static const struct test tests[] = {
    GROUP("queries", .setup = begin, .teardown = end),
    TEST_EACH(a_query_answers_what_it_asks_for, answers),
    TEST(the_reading_of_sweeps_agrees_with_the_evaluator),
    TEST_EACH(a_query_that_cannot_be_judged_needs_a_source, unjudged),
    TEST_EACH(known_series_decide_what_a_name_finds, with_names),
    TEST(the_mean_of_a_sweep_is_that_of_its_distribution),
};

int main(void)
{
    return suite_run("query source", tests, COUNT(tests));
}
