/* The evaluator of PromQL, held to a real Prometheus on queries that are drawn from seeds. */
#include <math.h>
#include <string.h>
#include <time.h>

#include "adapters/base/clock.h"
#include "adapters/http/http.h"
#include "adapters/metrics/promql/promql_eval.h"
#include "adapters/metrics/promql/promql_lint.h"
#include "sim/rng.h"
#include "tests/support/prometheus.h"
#include "tests/support/suite.h"
#include "tools/init/series/prometheus.h"

constexpr int QUERIES = 600;
constexpr int SCRAPE_S = 16;
constexpr int SCRAPES = 60;
constexpr int STREAMS = 6;

static struct arena *arena;
static int64_t end_s;

static void begin(void)
{
    arena = arena_new(0);
}

static void end(void)
{
    arena_free(arena);
}

/* ---- counters that grow evenly ---- */

static const struct stream {
    const char *pod, *code;
    double rate;
} streams[STREAMS] = {{"a", "200", 41}, {"a", "500", 3},   {"b", "200", 17},
                      {"b", "404", 0},  {"b", "500", 0.5}, {"c", "200", 101}};
static const struct {
    const char *le;
    double share;
} buckets[] = {{"0.1", 0.25}, {"0.5", 0.625}, {"2", 0.9375}, {"+Inf", 1}};

/* Pod b is slower than the others. */
static double bucket_rate(const struct stream *s, size_t b)
{
    return s->rate *
           (*s->pod == 'b' && buckets[b].share < 1 ? buckets[b].share / 2 : buckets[b].share);
}

static void write_counter(FILE *f, const char *name, const struct stream *s, const char *le,
                          double rate)
{
    for (int i = 0; i <= SCRAPES; i++)
        fprintf(f, "%s{pod=\"%s\",code=\"%s\"%s%s%s} %.10g %lld\n", name, s->pod, s->code,
                le ? ",le=\"" : "", le ? le : "", le ? "\"" : "", rate * SCRAPE_S * (i + 100),
                (long long)(end_s - (int64_t)(SCRAPES - i) * SCRAPE_S));
}

/* A pod that began 48 s ago, and one whose container was restarted then. Each failed 10 requests.
 */
static void write_young_pods(FILE *f)
{
    for (int i = 0; i <= SCRAPES; i++)
        fprintf(f, "young{pod=\"restarted\"} %d %lld\n", i < SCRAPES - 3 ? 70 : 10,
                (long long)(end_s - (int64_t)(SCRAPES - i) * SCRAPE_S));
    for (int i = 3; i >= 0; i--)
        fprintf(f, "young{pod=\"new\"} 10 %lld\n", (long long)(end_s - (int64_t)i * SCRAPE_S));
    fprintf(f, "young{pod=\"late\"} 5 %lld\nyoung{pod=\"late\"} 15 %lld\n",
            (long long)(end_s - 100), (long long)(end_s - 30));
}

static void write_history(FILE *f)
{
    for (const struct stream *s = streams; s < streams + STREAMS; s++) {
        write_counter(f, "requests", s, NULL, s->rate);
        for (size_t b = 0; b < COUNT(buckets); b++)
            write_counter(f, "took_bucket", s, buckets[b].le, bucket_rate(s, b));
    }
    write_young_pods(f);
}

static void start(void)
{
    end_s = (int64_t)time(NULL) - 3600;
    prometheus_start(write_history);
}

static void add_if_selected(struct arena *a, const struct promql_tree *selector,
                            const struct promql_labels *labels, double value,
                            struct promql_vector *out)
{
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (!promql_lets_through(m, promql_label_value(labels, m->label)))
            return;
    promql_vector_add(a, out, labels, value);
}

static void select_series(const void *ctx, struct arena *a, const struct promql_tree *call,
                          const struct promql_tree *selector, struct promql_vector *out)
{
    const double factor =
        strcmp(call->name, "increase") == 0 ? (double)selector->range_ms / 1000 : 1;

    (void)ctx;
    for (const struct stream *s = streams; s < streams + STREAMS; s++) {
        const struct promql_labels *labels =
            promql_labels_add(a, promql_labels_add(a, NULL, "pod", s->pod), "code", s->code);

        if (strcmp(selector->name, "requests") == 0)
            add_if_selected(a, selector, labels, s->rate * factor, out);
        for (size_t b = 0; b < COUNT(buckets) && strcmp(selector->name, "took_bucket") == 0; b++)
            add_if_selected(a, selector, promql_labels_add(a, labels, "le", buckets[b].le),
                            bucket_rate(s, b) * factor, out);
    }
}

/* ---- queries ---- */

#define PICK(rng, list) (list)[rng_below(rng, COUNT(list))]

static const char *draw_rate(struct rng *rng, const char *name)
{
    static const char *const matchers[] = {
        "",           "",           "code!~\"5..\"", "code=~\"5.*\"",
        "pod=\"b\"",  "pod!=\"c\"", "code=\"404\"",  "cdoe=\"500\"",
        "cdoe!=\"5\""};
    static const char *const functions[] = {"rate", "irate", "increase", NULL};
    const char *selector = arena_printf(arena, "%s{%s}", name, PICK(rng, matchers));
    const char *function = PICK(rng, functions);

    return function
               ? arena_printf(arena, "%s(%s[64s])", function, selector)
               : arena_printf(
                     arena, "(%s)",
                     promql_count(arena, &(struct promql_counter){.selector = selector}, "64s"));
}

static const char *draw_aggregation(struct rng *rng, const char *of)
{
    static const char *const names[] = {"sum", "sum", "sum", "avg", "min", "max"};
    static const char *const groups[] = {
        "", "", "by (le)", "by (le, pod)", "by (pod)", "without (pod)", "without (code)"};
    const char *name = PICK(rng, names);

    return arena_printf(arena, "%s %s (%s)", name, PICK(rng, groups), of);
}

static const char *draw_vector(struct rng *rng, int depth)
{
    static const char *const numbers[] = {"0", "0.51", "0.99", "100.3", "-2.1"};
    static const char *const signs[] = {"+", "-", "*", "/", "/", ">", "<=", "> bool", "!="};
    static const char *const joins[] = {
        "/",  "/",        "*",   "+",      "/ on (pod)",  "* ignoring (code)",
        "or", "or on ()", "and", "unless", "and on (pod)"};
    const char *a, *b;

    if (depth == 0)
        return rng_below(rng, 3) ? draw_aggregation(rng, draw_rate(rng, "requests"))
                                 : draw_rate(rng, "requests");
    a = draw_vector(rng, depth - 1);
    b = PICK(rng, numbers);
    switch (rng_below(rng, 9)) {
    case 0:
        a = draw_aggregation(rng, draw_rate(rng, "took_bucket"));
        return arena_printf(arena, "histogram_quantile(%s, %s)", b, a);
    case 1:
        return arena_printf(arena, "(%s %s %s)", a, PICK(rng, signs), b);
    case 2:
        return arena_printf(arena, "(%s %s -%s)", b, PICK(rng, signs), a);
    case 3:
        return arena_printf(arena, "(%s or vector(%s))", a, b);
    case 4:
        return arena_printf(arena, "clamp_%s(%s, %s)", rng_below(rng, 2) ? "min" : "max", a, b);
    case 5:
        return rng_below(rng, 3) ? draw_aggregation(rng, a)
                                 : arena_printf(arena, "vector(scalar(%s))", a);
    default:
        b = draw_vector(rng, depth - 1);
        return arena_printf(arena, "(%s %s %s)", a, PICK(rng, joins), b);
    }
}

/* ---- the comparison ---- */

static bool has_labels(const cJSON *series, const struct promql_labels *labels)
{
    int count = prometheus_label(series, "__name__") != NULL;

    for (; labels; labels = labels->next, count++) {
        const char *value = prometheus_label(series, labels->name);

        if (!value || strcmp(value, labels->value) != 0)
            return false;
    }
    return count == cJSON_GetArraySize(json_get(series, "metric"));
}

static void expect_sample(const char *query, const cJSON *all, const struct promql_sample *s)
{
    const cJSON *series = all->child;
    double value;

    while (series && !has_labels(series, s->labels))
        series = series->next;
    ck_assert_msg(series, "%s: Prometheus has no series with our labels", query);
    if (!prometheus_value(series, &value))
        ck_assert_msg(!isfinite(s->value), "%s: %g, but Prometheus has no number", query, s->value);
    else
        ck_assert_msg(fabs(value - s->value) <= 1e-9 * (1 + fabs(value)), "%s: %g, not %g", query,
                      s->value, value);
}

static struct prometheus server_of(struct http_client *http)
{
    return (struct prometheus){prometheus_wait(arena, http), http, clock_real(),
                               .at_ms = end_s * 1000};
}

START_TEST(drawn_queries_give_what_prometheus_gives)
{
    const struct promql_data data = {select_series, NULL};
    struct http_client *http = http_client_curl_new();
    struct prometheus server = server_of(http);
    int with_values = 0, refused = 0;

    for (uint32_t seed = 0; seed < QUERIES; seed++) {
        struct rng rng = rng_init(seed, 0, 0);
        const char *query = draw_vector(&rng, 1 + (int)(seed % 3)), *why = NULL, *error;
        const struct promql_tree *tree = promql_tree(arena, query, strlen(query));
        const cJSON *all = prometheus_ask(&server, arena, query, NULL, &why);
        struct promql_vector v = {0};
        int count = 0;

        ck_assert_msg(promql_lint(arena, query, strlen(query), NULL, NULL), "%s", query);
        ck_assert_msg(!promql_beyond_evaluator(arena, tree), "%s", query);
        error = promql_evaluate(arena, tree, &data, &v);
        ck_assert_msg(!error == (all != NULL), "%s: %s", query, error ? error : why);
        for (const struct promql_sample *s = v.first; s; s = s->next, count++)
            expect_sample(query, all, s);
        ck_assert_msg(count == cJSON_GetArraySize(all), "%s: %d series", query, count);
        with_values += count > 0;
        refused += error != NULL;
    }
    ck_assert_int_gt(with_values, QUERIES / 2);
    ck_assert_int_gt(refused, 0);
    http_client_curl_free(http);
}
END_TEST

START_TEST(a_count_sees_first_errors_a_restart_and_a_lone_sample)
{
    struct http_client *http = http_client_curl_new();
    struct prometheus server = server_of(http);
    const char *why = NULL;
    const cJSON *all = prometheus_ask(
        &server, arena, promql_count(arena, &(struct promql_counter){.selector = "young"}, "1m"),
        NULL, &why);
    double value;

    ck_assert_msg(cJSON_GetArraySize(all) == 3, "%s", why ? why : "not three series");
    for (const cJSON *series = all->child; series; series = series->next) {
        ck_assert(prometheus_value(series, &value));
        ck_assert_msg(value == 10, "%s: %g", prometheus_label(series, "pod"), value);
    }
    http_client_curl_free(http);
}
END_TEST

static const struct {
    const char *query, *part;
} beyond[] = {
    {"max_over_time(rate(x[1m])[5m:])", "max_over_time()"},
    {"rate(x[1m] offset 1d)", "an offset"},
    {"sum(queue_length)", "queue_length without a rate"},
    {"rate(x[1m]) * on (pod) group_left rate(y[1m])", "group_left or group_right"},
    {"rate(x[1m]) ^ 2", "^"},
    {"count(rate(x[1m]))", "count()"},
};

START_TEST(what_is_not_evaluated_is_named)
{
    const char *query = beyond[_i].query;

    ck_assert_pstr_eq(promql_beyond_evaluator(arena, promql_tree(arena, query, strlen(query))),
                      beyond[_i].part);
}
END_TEST

static const struct test tests[] = {
    GROUP("limits", .setup = begin, .teardown = end),
    TEST_EACH(what_is_not_evaluated_is_named, beyond),
    GROUP("prometheus", .missing = prometheus_missing, .setup = begin, .teardown = end,
          .setup_all = start, .teardown_all = prometheus_stop),
    TEST(drawn_queries_give_what_prometheus_gives),
    TEST(a_count_sees_first_errors_a_restart_and_a_lone_sample),
};

int main(void)
{
    return suite_run("promql eval", tests, COUNT(tests));
}
