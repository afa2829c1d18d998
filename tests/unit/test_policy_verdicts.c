/*
 * A real Prometheus judges `coalmine test`. Policies are drawn from seeds: right ones, harmless
 * rewrites and mistakes. The operator's provider asks each query about four recorded releases.
 * `test` must give the same verdicts, and may withhold one only where the table allows it.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "adapters/base/json_build.h"
#include "adapters/metrics/template/model.h"
#include "sim/rng.h"
#include "tests/support/prometheus.h"
#include "tests/support/suite.h"

constexpr int ROUNDS = 7;
constexpr int SCRAPE_S = 15;
constexpr int SCRAPES = 10;
constexpr int RELEASE_S = 600;

static struct arena *arena;
static int64_t start_s;

/* ---- the cluster ---- */

static const struct release {
    const char *name;
    double errors, slowdown;
} releases[] = {{"healthy", 0, 1},
                {"half-errors", 0.5, 1},
                {"five-percent-errors", 0.05, 1},
                {"slow-10x", 0, 10}};

/* The new version comes first, and has a fifth of the requests. */
static const struct workload {
    const char *ns, *name, *service;
    double per_second;
} workloads[] = {{"prod", "shop", "shop-canary", 200},
                 {"prod", "shop-primary", "shop-primary", 800},
                 {"prod", "checkout", "checkout-canary", 300},
                 {"staging", "shop", "shop-canary", 20}};

static const char *const bounds[] = {"0.05", "0.2", "0.5", "2", "+Inf"};

/* The mean latency of the healthy service that all verbs assume (tools/scenario/service/healthy.c). */
#define MEAN_S 0.0586

/* The share of requests within this time: half take up to 50 ms, and the rest up to 200 ms. */
static double share_within(double seconds)
{
    if (seconds <= 0.05)
        return seconds * 10;
    return seconds >= 0.2 ? 1 : 0.5 + (seconds - 0.05) / 0.3;
}

static void write_counter(FILE *f, int release, const char *name, const char *labels, double rate)
{
    for (int i = 0; i <= SCRAPES; i++)
        (void)fprintf(f, "%s{%s} %.6f %lld\n", name, labels, rate * (i + 10) * SCRAPE_S,
                      (long long)start_s + (long long)release * RELEASE_S +
                          (long long)i * SCRAPE_S);
}

/* A workload has three pods with two routes each. A status exists once a request has had it. */
static void write_workload(FILE *f, int release, const struct workload *w)
{
    const struct release *r = &releases[w == workloads ? release : 0];

    for (int i = 0; i < (r->errors > 0 ? 12 : 6); i++) {
        const bool fails = i >= 6;
        const double rate = w->per_second / 6 * (fails ? r->errors : 1 - r->errors);
        const char *labels = arena_printf(
            arena,
            "namespace=\"%s\",pod=\"%s-6b7f9c4d58-qx%dz%d\",workload=\"%s\",app=\"%s\","
            "service=\"%s\",application=\"%.4s\",k8s_cluster=\"eu-primary\",role=\"primary\","
            "source_workload=\"web-primary\",handler=\"%s\",code=%s",
            w->ns, w->name, release, i % 3, w->name, w->name, w->service, w->name,
            i % 2 ? "/pay" : "/cart", fails ? "\"500\",error_type=\"panic\"" : "\"200\"");

        write_counter(f, release, "container_http_requests_total", labels, rate);
        write_counter(f, release, "http_request_seconds_count", labels, rate);
        write_counter(f, release, "http_request_seconds_sum", labels, rate * MEAN_S * r->slowdown);
        for (int k = 0; k < COUNT(bounds); k++)
            write_counter(f, release, "http_request_seconds_bucket",
                          arena_printf(arena, "%s,le=\"%s\"", labels, bounds[k]),
                          rate * share_within(strtod(bounds[k], NULL) / r->slowdown));
    }
}

static void write_history(FILE *f)
{
    for (int release = 0; release < COUNT(releases); release++)
        for (int i = 0; i < COUNT(workloads); i++)
            write_workload(f, release, &workloads[i]);
}

static void start(void)
{
    arena = arena_new(0);
    start_s = (int64_t)time(NULL) - 86400;
    prometheus_start(write_history);
}

static void stop(void)
{
    prometheus_stop();
    arena_free(arena);
}

/* ---- policies ---- */

struct policy {
    const char *query, *range;
    bool has_series, may_doubt;
};

/* Each word in capitals is replaced: by the edit of the seed, or else by a right choice. */
#define SUM(by, name, more) "sum" by "(RATE(" name "{NAMESPACE, VERSION FILTER" more "}[WINDOW]))"
#define OF_ALL " NOTE / " SUM(" BY RIGHT ", "COUNTER", "")
#define BUCKETS "http_request_seconds_bucket"
/* clang-format off */
static const struct policy shapes[] = {
    {"PERCENT " SUM(" BY LEFT ", "COUNTER", ", GOOD") OF_ALL,                        .range = "LEAST: 98"},
    {"PERCENT (" SUM(" BY LEFT ", "COUNTER", ", BAD") " FALLBACK)" OF_ALL,           .range = "MOST: 2"},
    {"1 - " SUM(" BY LEFT ", "COUNTER", ", GOOD") OF_ALL,                            .range = "MOST: 0.02"},
    {"UNIT histogram_quantile(QUANTILE, NOTE " SUM(" GROUPS ", BUCKETS, "") ")",     .range = "MOST: 0.7"},
    {"UNIT " SUM(" BY LEFT ", "http_request_seconds_sum", "") OF_ALL,                .range = "MOST: 0.5"},
    {SUM(" BY LEFT ", BUCKETS, ", le=\"0.5\"") OF_ALL,                               .range = "LEAST: 0.8"},
};

static const struct word {
    const char *word, *choices[9];
} words[] = {
    {"NAMESPACE", {"namespace=\"{{ namespace }}\"", "namespace=~\"prod\""}},
    {"VERSION",   {"pod=~\"{{ pods }}\"", "pod=~\"shop-[a-z0-9]{10}-[a-z0-9]{5}\"", "workload=\"{{ target }}\"",
                   "app=\"shop\"", "service=\"{{ target }}-canary\"", "pod=~\"shop-.*\", pod!~\"(?i).*PRIMARY.*\""}},
    {"FILTER",    {"", "", ", k8s_cluster=\"eu-primary\"", ", source_workload=\"web-primary\"", ", role=\"primary\"",
                   ", handler!=\"/healthz\"", ", handler=\"/pay\"", ", application=\"shop\""}},
    {"COUNTER",   {"http_request_seconds_count", "container_http_requests_total"}},
    {"RATE",      {"rate", "irate", "increase"}},
    {"WINDOW",    {"{{ interval }}", "45s"}},
    {"GOOD",      {"code!~\"5..\"", "code=~\"2..\"", "code=\"200\"", "code!~\"5\\\\d\\\\d\""}},
    {"BAD",       {"code=~\"5..\"", "code!=\"200\"", "code=~\"5..\", code!=\"503\""}},
    {"NOTE",      {"", "# it's a comment\n"}},
    {"GROUPS",    {"by (le)", "by (le, namespace)"}},
    {"QUANTILE",  {"0.99", "0.95"}},
    {"FALLBACK",  {"or vector(0)", "or on () vector(0)"}},
    {"PERCENT", {"100 *"}}, {"LEAST", {"min"}}, {"MOST", {"max"}},
    {"BY", {""}}, {"LEFT", {""}}, {"RIGHT", {""}}, {"UNIT", {""}},
};

static const struct edit {
    const char *word, *text;
    enum { JUDGED, MAY_DOUBT, JUDGED_WITH_SERIES } kind;
} edits[] = {
    {"GOOD", "GOOD", JUDGED}, {"BAD", "BAD", JUDGED}, {"UNIT", "UNIT", JUDGED},
    {"VERSION",   "pod=~\"shop-primary-.*\"", JUDGED},
    {"VERSION",   "workload=\"shop-primary\"", JUDGED},
    {"VERSION",   "pod=~\"shop-.*\"", MAY_DOUBT},
    {"VERSION",   "pod=~\"shop-canary-.*\"", JUDGED},
    {"VERSION",   "pod=\"{{ pods }}\"", JUDGED},
    {"VERSION",   "pod=~\"shop\"", MAY_DOUBT},
    {"VERSION",   "pod=~\"shop-[a-z0-9]+\"", MAY_DOUBT},
    {"VERSION",   "pod=~\"checkout-.*\"", MAY_DOUBT},
    {"VERSION",   "pod=~\"checkout-.*\", app=\"shop\"", MAY_DOUBT},
    {"VERSION",   "workload=\"checkout\"", MAY_DOUBT},
    {"VERSION",   "app=\"checkout\"", MAY_DOUBT},
    {"VERSION",   "service=\"checkout-canary\"", MAY_DOUBT},
    {"VERSION",   "application=\"shop\"", MAY_DOUBT},
    {"VERSION",   "source_workload=\"shop\"", MAY_DOUBT},
    {"VERSION",   "pod=~\"shop-\\\\pL+-.*\"", MAY_DOUBT},
    {"VERSION",   "pood=~\"{{ pods }}\"", JUDGED_WITH_SERIES},
    {"NAMESPACE", "namespace=\"staging\"", MAY_DOUBT},
    {"FILTER",    ", handler=\".*\"", JUDGED},
    {"FILTER",    ", handler!~\".*\"", JUDGED},
    {"FILTER",    ", handler=\"/pya\"", JUDGED_WITH_SERIES},
    {"GOOD",      "code!~\"4..\"", JUDGED},
    {"GOOD",      "code!=\"5..\"", JUDGED},
    {"GOOD",      "code=~\"5..\"", JUDGED},
    {"GOOD",      "code=\"fine\"", MAY_DOUBT},
    {"GOOD",      "cdoe!~\"5..\"", JUDGED_WITH_SERIES},
    {"BAD",       "code=~\"4..\"", JUDGED},
    {"BAD",       "code=\"503\"", MAY_DOUBT},
    {"BAD",       "error_type=~\".+\"", MAY_DOUBT},
    {"BAD",       "code=\"5xx\"", JUDGED_WITH_SERIES},
    {"FALLBACK",  "", JUDGED},
    {"PERCENT",   "", JUDGED},
    {"LEAST",     "max", JUDGED},
    {"MOST",      "min", JUDGED},
    {"UNIT",      "1000 *", MAY_DOUBT},
    {"QUANTILE",  "0.5", JUDGED},
    {"GROUPS",    "", JUDGED},
    {"GROUPS",    "by (le, handler)", JUDGED},
    {"BY",        "by (namespace)", JUDGED},
    {"BY",        "by (pod)", JUDGED},
    {"BY",        "by (handler)", JUDGED},
    {"BY",        "by (code)", MAY_DOUBT},
    {"BY",        "without (code, le)", JUDGED},
    {"LEFT",      "by (namespace)", JUDGED},
    {"RIGHT",     "by (app)", JUDGED},
    {"WINDOW",    "10s", JUDGED},
};
/* clang-format on */

static const char *replaced(const char *text, const char *word, const char *by)
{
    const char *at = strstr(text, word);

    return at ? arena_printf(arena, "%.*s%s%s", (int)(at - text), text, by,
                             replaced(at + strlen(word), word, by))
              : text;
}

static void fill(struct policy *p, const char *word, const char *by)
{
    p->query = replaced(p->query, word, by);
    p->range = replaced(p->range, word, by);
}

static struct policy draw_policy(uint32_t seed)
{
    const struct edit *edit = &edits[seed % COUNT(edits)];
    struct rng rng = rng_init(seed, 0, 0);
    struct policy p;

    do
        p = shapes[rng_below(&rng, COUNT(shapes))];
    while (!strstr(p.query, edit->word) && !strstr(p.range, edit->word));
    p.has_series = edit->kind == JUDGED_WITH_SERIES || rng_below(&rng, 3) == 0;
    p.may_doubt = edit->kind == MAY_DOUBT;
    fill(&p, edit->word, edit->text);
    for (const struct word *w = words; w < words + COUNT(words); w++) {
        uint32_t count = 0;

        while (w->choices[count])
            count++;
        fill(&p, w->word, w->choices[rng_below(&rng, count)]);
    }
    /* If nothing else picks a version, nobody can tell whether this role does. */
    p.may_doubt = p.may_doubt || strstr(p.query, "pod=~\"shop-.*\" , role=");
    return p;
}

static void write_policy(FILE *f, const struct policy *p)
{
    (void)fprintf(
        f,
        "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop, namespace: prod},\n"
        " spec: {provider: istio, service: {port: 80},\n"
        "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop},\n"
        "  analysis: {interval: 1m, threshold: 2, stepWeights: [20], metrics: [\n"
        "   {name: m, interval: 1m, templateRef: {name: m}, thresholdRange: {%s}}]}}}\n---\n"
        "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate,\n"
        " metadata: {name: m, namespace: prod},\n"
        " spec: {provider: {type: prometheus, address: 'http://prometheus'}, query: '%s'}}\n",
        p->range, replaced(replaced(p->query, "'", "''"), "\n", "\n\n "));
    if (p->has_series)
        (void)fputs(
            replaced(
                "---\n{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries,\n"
                " metadata: {name: shop, namespace: prod}, spec: {series: [\n"
                " {name: container_http_requests_total, labels: {@}},\n"
                " {name: http_request_seconds_count, labels: {@}},\n"
                " {name: http_request_seconds_sum, labels: {@}},\n"
                " {name: " BUCKETS ", labels: {@, le: [0.05, 0.2, 0.5, 2, +Inf]}}]}}\n",
                "@",
                "namespace: [], pod: [], workload: [shop], app: [shop], service: [], "
                "application: [shop], k8s_cluster: [eu-primary], role: [primary], "
                "source_workload: [], handler: [/cart, /pay], code: [200, 500], error_type: []"),
            f);
}

/* ---- the two verdicts ---- */

/* Returns the exit code of `coalmine test`, and its report. */
static int run_test(const struct policy *p, cJSON **ret_report)
{
    char path[] = "/tmp/coalmine-policy-XXXXXX", text[1 << 16];
    const int fd = mkstemp(path);
    FILE *f = fd >= 0 ? fdopen(fd, "w") : NULL;
    const char *report = arena_printf(arena, "%s.json", path);
    int status;

    ck_assert_ptr_nonnull(f);
    write_policy(f, p);
    (void)fclose(f);
    waitpid(spawn(arena_printf(arena, "exec \"${BUILD:-build}/coalmine\" test -o json - <%s >%s",
                               path, report)),
            &status, 0);
    f = fopen(report, "r");
    ck_assert_ptr_nonnull(f);
    *ret_report = json_parse(text, fread(text, 1, sizeof text, f), NULL);
    (void)fclose(f);
    unlink(path);
    unlink(report);
    ck_assert_msg(WIFEXITED(status) && *ret_report, "%s", p->query);
    return WEXITSTATUS(status);
}

static bool cluster_promotes(struct http_client *http, const struct policy *p, int release)
{
    const struct metric_model model = {.name_space = "prod", .target = "shop", .interval = "1m"};
    const int at_s = release * RELEASE_S + SCRAPES * SCRAPE_S + 1;
    struct metric_provider_spec spec = {
        .type = "prometheus", .address = prometheus_address(), .at_ms = (start_s + at_s) * 1000};
    const struct deviations profile = PROFILE_DEFAULT;
    const double bound = strtod(p->range + strlen("min:"), NULL);
    const char *why, *query = metric_render(arena, p->query, &model, &why);
    struct metric_answer a;

    metric_reading(&spec, &profile);
    metric_provider_query(metric_provider_new(arena, &spec, &why), http, clock_real(), query, arena,
                          &a);
    return a.outcome == ANSWER_VALUE &&
           (strstr(p->range, "min") ? a.value >= bound : a.value <= bound);
}

/* Returns NULL, or what `test` got wrong. */
static const char *difference(struct http_client *http, const struct policy *p, int code,
                              const cJSON *result)
{
    const char *line = json_text(result, "summary");
    const bool has_failed = code != 0 && strcmp(json_text(result, "outcome"), "not-tested") != 0;
    bool promotes[COUNT(releases)], has_all_verdicts = true;

    for (int i = 0; i < COUNT(releases); i++) {
        const char *said =
            cJSON_GetStringValue(json_get(json_get(result, "releases"), releases[i].name));

        promotes[i] = cluster_promotes(http, p, i);
        if (said && strcmp(said, promotes[i] ? "promoted" : "rolled-back") != 0)
            return arena_printf(arena, "%s is not %s in a cluster", releases[i].name, said);
        has_all_verdicts = has_all_verdicts && said;
        if (!said && !has_failed &&
            !(p->may_doubt && (strstr(line, "not evaluated") || strstr(line, "not tested"))))
            return arena_printf(arena, "%s has no verdict", releases[i].name);
    }
    if (has_all_verdicts && promotes[1]) /* such as a policy that only bounds the latency */
        return code == 0 ? "a policy that promotes 50% errors passes" : NULL;
    if (has_failed && promotes[0] && !(promotes[1] && promotes[3]))
        return "a policy that works is refused";
    return code == 0 && !promotes[0] && !p->may_doubt ? "a broken policy passes" : NULL;
}

START_TEST(test_agrees_with_prometheus_or_says_what_it_did_not_judge)
{
    struct http_client *http = http_client_curl_new();
    const uint32_t count = COUNT(edits) * ((ROUNDS + suite_step() - 1) / suite_step());
    const uint32_t first = COUNT(edits) * (ROUNDS * suite_offset() / suite_step());
    uint32_t wrong = 0;

    (void)prometheus_wait(arena, http);
    for (uint32_t seed = first; seed < first + count; seed++) {
        const struct policy p = draw_policy(seed);
        cJSON *report;
        const int code = run_test(&p, &report);
        const cJSON *result = cJSON_GetArrayItem(json_get(report, "cases"), 0);
        const char *why = difference(http, &p, code, result);

        if (why)
            (void)fprintf(stderr, "seed %u: %s\n  %s {%s}%s\n  %s\n", seed, why, p.query, p.range,
                          p.has_series ? " with a MetricSeries" : "", json_text(result, "summary"));
        wrong += why != NULL;
        json_free(report);
    }
    http_client_curl_free(http);
    ck_assert_msg(wrong == 0, "%u of %u policies", wrong, count);
}
END_TEST

static const struct test tests[] = {
    GROUP("prometheus", .missing = prometheus_missing, .setup_all = start, .teardown_all = stop),
    TEST(test_agrees_with_prometheus_or_says_what_it_did_not_judge),
};

int main(void)
{
    return suite_run("policy verdicts", tests, COUNT(tests));
}
