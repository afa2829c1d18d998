/*
 * The contract for answers (adapters/metrics/providers/evidence.h): every metric source meets the same
 * cases, and what decides is the same for all. A new source does not compile here until it has a
 * row; a case that it cannot have is a text that says why, behind NOT.
 */
#include <stdio.h>
#include <string.h>

#include "adapters/kube/client.h"
#include "adapters/metrics/template/model.h"
#include "adapters/metrics/providers/types.h"
#include "tests/support/stand_in.h"
#include "tests/support/suite.h"

/* All answers are of this time, with an interval of a minute: 2026-01-02T03:04:05Z. */
#define NOW_MS 1767323045000
#define NOT "not: "
#define PAGE "\f" /* between the answers to two requests */

struct source {
    const char *query;
    const char *token; /* what a cloud gives to begin with; NULL = nobody is asked for it */
    const char *quiet_then_bad; /* 1 until a minute ago, then 40; the minute under way says 1 */
    const char *bad_then_quiet; /* 40 until a minute ago, then 1; the minute under way says 40 */
    const char *partial;        /* 1, and a part of the data is missing */
    const char *several;        /* series of 1 and of 40 */
    const char *stale;          /* 1, half an hour ago */
    const char *empty;          /* nothing was measured */
    const char *paged;          /* 40 on one page, and nothing or older values on the others */
    const char *wrong_unit;     /* something that is not a number */
    int64_t settles_ms;         /* its windows count so much later, so its cases are that old */
};

/* ---- the answers, as the documentation of each service shows them ---- */
/* clang-format off */

#define PROMETHEUS(result) "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\",\"result\":[" result "]}"
#define SAMPLE(pod, value) "{\"metric\":{\"pod\":\"" pod "\"},\"value\":[1767323045,\"" value "\"]}"
static const struct source source_prometheus = {
    .query = "sum(rate(errors[1m]))",
    .quiet_then_bad = PROMETHEUS(SAMPLE("a", "40")) "}",
    .bad_then_quiet = PROMETHEUS(SAMPLE("a", "1")) "}",
    .partial = PROMETHEUS(SAMPLE("a", "1")) ",\"isPartial\":true}",
    .several = PROMETHEUS(SAMPLE("a", "1") "," SAMPLE("b", "40")) "}",
    .stale = NOT "the server itself ends a series after five minutes",
    .empty = PROMETHEUS("") "}",
    .paged = NOT "an answer is one page",
    .wrong_unit = PROMETHEUS("{\"metric\":{},\"histogram\":[1767323045,{\"count\":\"10\",\"sum\":"
                             "\"3\",\"buckets\":[[0,\"0.1\",\"0.2\",\"10\"]]}]}") "}",
};

#define DATADOG(series) "{\"status\":\"ok\",\"res_type\":\"time_series\",\"series\":[" series "]}"
#define POINTS(scope, points) "{\"scope\":\"" scope "\",\"interval\":60,\"pointlist\":[" points "]}"
static const struct source source_datadog = {
    .query = "sum:errors{service:web}.as_rate()",
    .quiet_then_bad = DATADOG(POINTS("a", "[1767322920000,1],[1767322980000,40],[1767323040000,1]")),
    .bad_then_quiet = DATADOG(POINTS("a", "[1767322920000,40],[1767322980000,1],[1767323040000,40]")),
    .partial = NOT "Datadog has no word for it",
    .several = DATADOG(POINTS("a", "[1767322980000,1]") "," POINTS("b", "[1767322980000,40]")),
    .stale = DATADOG(POINTS("a", "[1767321240000,1]")),
    .empty = DATADOG(POINTS("a", "[1767322980000,null]")),
    .paged = NOT "an answer is one page",
    .wrong_unit = DATADOG(POINTS("a", "[1767322980000,\"fast\"]")),
};

#define DYNATRACE(data) "{\"totalCount\":1,\"resolution\":\"Inf\",\"result\":[{\"metricId\":\"m\",\"data\":[" data "]}]}"
#define ENTRY(name, value) "{\"dimensionMap\":{\"host\":\"" name "\"},\"timestamps\":[1767323040000],\"values\":[" value "]}"
static const struct source source_dynatrace = {
    .query = "builtin:service.errors.total.rate:avg",
    .quiet_then_bad = DYNATRACE(ENTRY("a", "40")),
    .bad_then_quiet = DYNATRACE(ENTRY("a", "1")),
    .partial = NOT "Dynatrace has no word for it",
    .several = DYNATRACE(ENTRY("a", "1") "," ENTRY("b", "40")),
    .stale = NOT "only the newest minutes are asked for",
    .empty = DYNATRACE(ENTRY("a", "null")),
    .paged = DYNATRACE(ENTRY("a", "null")) PAGE DYNATRACE(ENTRY("a", "40")),
    .wrong_unit = DYNATRACE(ENTRY("a", "\"fast\"")),
};

#define NEWRELIC(results) "{\"results\":[" results "],\"metadata\":{}}"
#define SLOT(from, to, value) "{\"beginTimeSeconds\":" from ",\"endTimeSeconds\":" to ",\"count\":" value "}"
static const struct source source_newrelic = {
    .query = "SELECT count(*) FROM TransactionError",
    .quiet_then_bad = NEWRELIC(SLOT("1767322920", "1767322980", "1") "," SLOT("1767322980", "1767323040", "40") "," SLOT("1767323040", "1767323100", "1")),
    .bad_then_quiet = NEWRELIC("{\"count\":1}"),
    .partial = NOT "New Relic has no word for it",
    .several = "{\"facets\":[{\"name\":\"a\",\"results\":[{\"count\":1}]},{\"name\":\"b\",\"results\":[{\"count\":40}]}]}",
    .stale = NOT "only the interval is asked for",
    .empty = NEWRELIC("{\"average\":null}"),
    .paged = NOT "an answer is one page",
    .wrong_unit = NEWRELIC("{\"latest\":\"fast\"}"),
};

#define TARGET(name, points) "{\"target\":\"" name "\",\"tags\":{},\"datapoints\":[" points "]}"
static const struct source source_graphite = {
    .query = "target=errors&from=-10min",
    .quiet_then_bad = "[" TARGET("a", "[1,1767322920],[40,1767322980],[1,1767323040]") "]",
    .bad_then_quiet = "[" TARGET("a", "[40,1767322920],[1,1767322980],[40,1767323040]") "]",
    .partial = NOT "Graphite has no word for it",
    .several = "[" TARGET("a", "[1,1767322980]") "," TARGET("b", "[40,1767322980]") "]",
    .stale = "[" TARGET("a", "[1,1767321180],[1,1767321240]") "]",
    .empty = "[" TARGET("a", "[null,1767322920],[null,1767322980]") "]",
    .paged = NOT "an answer is one page",
    .wrong_unit = "[" TARGET("a", "[\"fast\",1767322980]") "]",
};

#define FLUX "#datatype,string,long,dateTime:RFC3339,double\r\n#group,false,false,false,false\r\n#default,_result,,,\r\n,result,table,_time,_value\r\n"
#define ROW(table, time, value) ",," table ",2026-01-02T" time "Z," value "\r\n"
static const struct source source_influxdb = {
    .query = "from(bucket: \"b\") |> range(start: -3m) |> aggregateWindow(every: 1m, fn: mean)",
    .quiet_then_bad = FLUX ROW("0", "03:03:00", "1") ROW("0", "03:04:00", "40") ROW("0", "03:04:05", "1"),
    .bad_then_quiet = FLUX ROW("0", "03:03:00", "40") ROW("0", "03:04:00", "1") ROW("0", "03:04:05", "40"),
    .partial = NOT "an answer in Flux is whole, or ends with an error",
    .several = FLUX ROW("0", "03:04:00", "1") ROW("1", "03:04:00", "40"),
    .stale = FLUX ROW("0", "02:34:00", "1"),
    .empty = FLUX ROW("0", "03:04:00", ""),
    .paged = NOT "an answer is one page",
    .wrong_unit = FLUX ROW("0", "03:04:00", "fast"),
};

#define CLOUDWATCH(members, next) "<GetMetricDataResponse xmlns=\"x\"><GetMetricDataResult>" next "<MetricDataResults>" members "</MetricDataResults></GetMetricDataResult></GetMetricDataResponse>"
#define RESULT(id, status, times, values) "<member><Id>" id "</Id><StatusCode>" status "</StatusCode><Timestamps>" times "</Timestamps><Values>" values "</Values></member>"
#define M(text) "<member>" text "</member>"
#define T(time) M("2026-01-02T" time "Z")
#define LAST_FIVE T("03:04:00") T("03:03:00") T("03:02:00") T("03:01:00") T("03:00:00")
static const struct source source_cloudwatch = {
    .settles_ms = 120000,
    .query = "[{\"Id\":\"a\",\"MetricStat\":{\"Metric\":{\"Namespace\":\"Web\",\"MetricName\":\"Errors\"},\"Period\":60,\"Stat\":\"Sum\"}}]",
    .quiet_then_bad = CLOUDWATCH(RESULT("a", "Complete", LAST_FIVE, M("1") M("1") M("1") M("40") M("1")), ""),
    .bad_then_quiet = CLOUDWATCH(RESULT("a", "Complete", LAST_FIVE, M("40") M("40") M("40") M("1") M("40")), ""),
    .partial = CLOUDWATCH(RESULT("a", "PartialData", T("03:03:00"), M("1")), ""),
    .several = CLOUDWATCH(RESULT("a", "Complete", T("03:03:00"), M("1")) RESULT("b", "Complete", T("03:03:00"), M("40")), ""),
    .stale = CLOUDWATCH(RESULT("a", "Complete", T("02:34:00"), M("1")), ""),
    .empty = CLOUDWATCH(RESULT("a", "Complete", "", ""), ""),
    .paged = CLOUDWATCH(RESULT("a", "PartialData", T("03:00:00"), M("1")), "<NextToken>n</NextToken>")
        PAGE CLOUDWATCH(RESULT("a", "Complete", T("03:01:00"), M("40")), ""),
    .wrong_unit = CLOUDWATCH(RESULT("a", "Complete", T("03:03:00"), M("fast")), ""),
};

#define GOOGLE(series, more) "{\"timeSeriesData\":[" series "]" more "}"
#define LABELLED(label, points) "{\"labelValues\":[{\"stringValue\":\"" label "\"}],\"pointData\":[" points "]}"
#define VALUE(from, to, value) "{\"timeInterval\":{\"startTime\":\"2026-01-02T" from "Z\",\"endTime\":\"2026-01-02T" to "Z\"},\"values\":[" value "]}"
#define DOUBLE(value) "{\"doubleValue\":" value "}"
static const struct source source_stackdriver = {
    .query = "fetch x | every 1m",
    .token = "{\"access_token\":\"t\",\"expires_in\":3600}",
    .quiet_then_bad = GOOGLE(LABELLED("a", VALUE("03:04:00", "03:05:00", DOUBLE("1")) "," VALUE("03:03:00", "03:04:00", DOUBLE("40")) "," VALUE("03:02:00", "03:03:00", DOUBLE("1"))), ""),
    .bad_then_quiet = GOOGLE(LABELLED("a", VALUE("03:02:00", "03:03:00", DOUBLE("40")) "," VALUE("03:03:00", "03:04:00", DOUBLE("1"))), ""),
    .partial = GOOGLE(LABELLED("a", VALUE("03:03:00", "03:04:00", DOUBLE("1"))), ",\"partialErrors\":[{\"code\":14,\"message\":\"a zone is away\"}]"),
    .several = GOOGLE(LABELLED("a", VALUE("03:03:00", "03:04:00", DOUBLE("1"))) "," LABELLED("b", VALUE("03:03:00", "03:04:00", DOUBLE("40"))), ""),
    .stale = GOOGLE(LABELLED("a", VALUE("02:33:00", "02:34:00", DOUBLE("1"))), ""),
    .empty = "{}",
    .paged = GOOGLE(LABELLED("a", VALUE("03:02:00", "03:03:00", DOUBLE("1"))), ",\"nextPageToken\":\"n\"")
        PAGE GOOGLE(LABELLED("a", VALUE("03:03:00", "03:04:00", DOUBLE("40"))), ""),
    .wrong_unit = GOOGLE(LABELLED("a", VALUE("03:03:00", "03:04:00", "{\"distributionValue\":{\"count\":\"3\"}}")), ""),
};

#define JOB "event: message\ndata: {\"message\":{\"messageCode\":\"JOB_RUNNING_RESOLUTION\",\"contents\":{\"resolutionMs\":60000}}}\n\n"
#define DATA(time, points) "event: data\ndata: {\"logicalTimestampMs\":" time ",\"data\":[" points "]}\n\n"
#define OF(series, value) "{\"tsId\":\"" series "\",\"value\":" value "}"
static const struct source source_splunk = {
    .query = "data('errors').sum().publish()",
    .quiet_then_bad = DATA("1767322920000", OF("a", "1")) JOB DATA("1767322980000", OF("a", "40")) DATA("1767323040000", OF("a", "1")),
    .bad_then_quiet = JOB DATA("1767322920000", OF("a", "40")) DATA("1767322980000", OF("a", "1")) DATA("1767323040000", OF("a", "40")),
    .partial = JOB DATA("1767322980000", OF("a", "1")) "event: control-message\ndata: {\"event\":\"CHANNEL_ABORT\"}\n\n",
    .several = JOB DATA("1767322980000", OF("a", "1") "," OF("b", "40")),
    .stale = JOB DATA("1767321240000", OF("a", "1")),
    .empty = JOB,
    .paged = NOT "an answer is one stream",
    .wrong_unit = JOB DATA("1767322980000", OF("a", "\"fast\"")),
};

#define ITEMS(items) "{\"kind\":\"ExternalMetricValueList\",\"apiVersion\":\"external.metrics.k8s.io/v1beta1\",\"metadata\":{},\"items\":[" items "]}"
#define ITEM(pod, time, value) "{\"metricName\":\"errors\",\"metricLabels\":{\"pod\":\"" pod "\"},\"timestamp\":\"2026-01-02T" time "Z\",\"value\":\"" value "\"}"
static const struct source source_externalmetrics = {
    .query = "shop/errors",
    .quiet_then_bad = ITEMS(ITEM("a", "03:04:00", "40")),
    .bad_then_quiet = ITEMS(ITEM("a", "03:04:00", "1000m")),
    .partial = NOT "the API has no word for it",
    .several = ITEMS(ITEM("a", "03:04:00", "1") "," ITEM("b", "03:04:00", "40")),
    .stale = ITEMS(ITEM("a", "02:34:00", "1")),
    .empty = ITEMS(ITEM("a", "03:04:00", "-9223372036854775808m")), /* 0 errors of 0 requests */
    .paged = NOT "an answer is one page",
    .wrong_unit = ITEMS(ITEM("a", "03:04:00", "fast")),
};

#define METRIC(members) "{\"apiVersion\":\"metrics.keptn.sh/v1beta1\",\"kind\":\"KeptnMetric\",\"spec\":{\"range\":{\"interval\":\"1m\"}},\"status\":{" members "}}"
#define STORED(time, value) "{\"value\":\"" value "\",\"range\":{\"interval\":\"1m\"},\"lastUpdated\":\"2026-01-02T" time "Z\"}"
static const struct source source_keptn = {
    .query = "keptnmetric/shop/errors",
    .quiet_then_bad = METRIC("\"intervalResults\":[" STORED("03:03:00", "1") "," STORED("03:04:00", "40") "]"),
    .bad_then_quiet = METRIC("\"value\":\"1\",\"lastUpdated\":\"2026-01-02T03:04:00Z\""),
    .partial = METRIC("\"value\":\"1\",\"lastUpdated\":\"2026-01-02T03:04:00Z\",\"errMsg\":\"a part of Prometheus is away\""),
    .several = NOT "a KeptnMetric has one value",
    .stale = METRIC("\"value\":\"1\",\"lastUpdated\":\"2026-01-02T02:34:00Z\""),
    .empty = METRIC(""),
    .paged = NOT "an answer is one page",
    .wrong_unit = METRIC("\"value\":\"fast\",\"lastUpdated\":\"2026-01-02T03:04:00Z\""),
};

/* clang-format on */
static const struct {
    const char *name;
    const struct source *source;
} sources[] = {
#define source_azuremonitor source_prometheus
#define SOURCE_HERE(name, needed, used) {#name, &source_##name},
    METRIC_TYPES(SOURCE_HERE)
#undef SOURCE_HERE
};
#define SOURCES (int)(sizeof sources / sizeof *sources)

/* ---- the cases ---- */

static const struct {
    const char *name;
    size_t offset;
    enum answer_outcome outcome;
    double value;
    const char *text; /* a part of what people read; NULL with a value */
} cases[] = {
#define CASE(name, outcome, value, text)                                                           \
    {                                                                                              \
#name, offsetof(struct source, name), outcome, value, text                                 \
    }
    CASE(quiet_then_bad, ANSWER_VALUE, 40, NULL),
    CASE(bad_then_quiet, ANSWER_VALUE, 1, NULL),
    CASE(partial, ANSWER_ERROR, 0, "a part of "),
    CASE(several, ANSWER_MULTIPLE, 0, "write a query that combines them"),
    CASE(stale, ANSWER_ERROR, 0,
         "the newest value is too old: it covers the time until 2026-01-02T02:3"),
    CASE(empty, ANSWER_NONE, 0, "no value"),
    CASE(paged, ANSWER_VALUE, 40, NULL),
    CASE(wrong_unit, ANSWER_ERROR, 0, ""),
};
#define CASES (int)(sizeof cases / sizeof *cases)

static int64_t since_ms;
static struct settling settling;

static struct metric_provider_spec spec_of(const char *type, struct kube_client *kube)
{
    static const struct http_header login = {"Authorization", "Bearer given"};
    static char *environment[3];
    static const struct metric_secret secret[] = {
        {"datadog_api_key", "a"},     {"datadog_application_key", "b"}, {"dynatrace_token", "c"},
        {"newrelic_account_id", "1"}, {"newrelic_query_key", "e"},      {"sf_token_key", "f"},
        {"AWS_ACCESS_KEY_ID", "g"},   {"AWS_SECRET_ACCESS_KEY", "h"}};

    environment[0] = arena_printf(arena, "GCE_METADATA_HOST=%s", address + strlen("http://"));
    environment[1] = arena_printf(arena, "CLOUDSDK_API_ENDPOINT_OVERRIDES_MONITORING=%s", address);
    if (metric_type_is_promql(type))
        environment[1] = arena_printf(arena, "COALMINE_AZURE_MONITOR_URL=%s", address);
    return (struct metric_provider_spec){.type = type,
                                         .environment = environment,
                                         .address = address,
                                         .headers = &login,
                                         .header_count = metric_type_is_promql(type),
                                         .interval = "1m",
                                         .since_ms = since_ms,
                                         .secret = secret,
                                         .secret_count = sizeof secret / sizeof *secret,
                                         .region = "eu-west-1",
                                         .kube = kube};
}

/* Nobody but the stand-in is ever asked: a source without its address here is a mistake. */
static int ask_stand_in(void *self, const struct http_request *req, struct http_response *r)
{
    (void)self;
    ck_assert_msg(strncmp(req->url, address, strlen(address)) == 0, "asked: %s", req->url);
    return http->perform(http->self, req, r);
}

static struct http_client at_home = {.perform = ask_stand_in};

static void will_say_pages(const char *body)
{
    char *pages = arena_strdup(arena, body);

    heard_count = reply_count = 0;
    while (pages) {
        char *next = strstr(pages, PAGE);

        if (next)
            *next++ = '\0';
        replies[reply_count++] = (struct reply){200, pages, NULL};
        pages = next;
    }
}

static struct metric_answer answer_of(const char *type, const struct source *source,
                                      const char *body, bool as_flagger)
{
    struct kube_config *config = kube_config_plain(address, "own");
    struct kube_client *kube = kube_client_new(config, &at_home, &still, NULL);
    struct metric_provider_spec spec = spec_of(type, kube);
    struct metric_provider *p;
    struct metric_answer a;
    const char *why = NULL;

    now_ms = NOW_MS;
    spec.as_flagger = spec.any_window = spec.any_part = as_flagger;
    p = metric_provider_new(arena, &spec, &why);
    ck_assert_msg(p != NULL, "%s: %s", type, why);
    metric_provider_settle(p, settling);
    will_say_pages(source->token ? arena_printf(arena, "%s" PAGE "%s", source->token, body) : body);
    metric_provider_query(p, &at_home, &still, source->query, arena, &a);
    kube_client_free(kube);
    kube_config_free(config);
    return a;
}

START_TEST(the_same_evidence_decides_whatever_the_source)
{
    const char *type = sources[_i / CASES].name, *name = cases[_i % CASES].name, *body;
    const struct source *source = sources[_i / CASES].source;
    struct metric_answer a;
    int64_t age_ms;

    memcpy(&body, (const char *)source + cases[_i % CASES].offset, sizeof body);
    ck_assert_msg(source->query && body, "%s has no answer for the case %s", type, name);
    if (strncmp(body, NOT, strlen(NOT)) == 0)
        return;
    a = answer_of(type, source, body, false);
    ck_assert_msg(a.outcome == cases[_i % CASES].outcome, "%s, %s: outcome %d, %g, '%s'", type,
                  name, (int)a.outcome, a.value, a.text);
    if (a.outcome != ANSWER_VALUE) {
        ck_assert_msg(strstr(a.text, cases[_i % CASES].text) && *a.text, "%s, %s: '%s'", type, name,
                      a.text);
        return;
    }
    ck_assert_msg(a.value >= cases[_i % CASES].value && a.value <= cases[_i % CASES].value,
                  "%s, %s: %g", type, name, a.value);
    age_ms = NOW_MS - source->settles_ms - a.to_ms;
    ck_assert_msg(age_ms >= 0 && age_ms < 120000 && a.from_ms <= a.to_ms && a.points > 0,
                  "%s, %s: from %lld to %lld", type, name, (long long)a.from_ms,
                  (long long)a.to_ms);
}
END_TEST

/* What Flagger makes of the same answers (deviations newest-window, whole-answers). */
static const struct {
    const char *type, *name;
    double value;
} flagger[] = {
    {"datadog", "quiet_then_bad", 1}, /* the oldest point */
    {"datadog", "bad_then_quiet", 40},
    {"datadog", "several", 1},
    {"datadog", "stale", 1},
    {"cloudwatch", "quiet_then_bad", 1}, /* the window that is not over */
    {"cloudwatch", "partial", 1},
    {"influxdb", "quiet_then_bad", 1},
    {"graphite", "quiet_then_bad", 1},
    {"graphite", "several", 40},
    {"prometheus", "partial", 1},
    {"prometheus", "several", 40},
    {"stackdriver", "partial", 1},
    {"externalmetrics", "several", 1},
    {"keptn", "partial", 1},
    {"keptn", "stale", 1},
};

START_TEST(as_flagger_old_values_and_parts_decide)
{
    const struct source *source = NULL;
    struct metric_answer a;
    const char *body = NULL;

    for (int i = 0; i < SOURCES; i++)
        source = strcmp(sources[i].name, flagger[_i].type) == 0 ? sources[i].source : source;
    ck_assert_ptr_nonnull(source);
    for (int i = 0; i < CASES; i++) {
        if (strcmp(cases[i].name, flagger[_i].name) == 0)
            memcpy(&body, (const char *)source + cases[i].offset, sizeof body);
    }
    ck_assert_ptr_nonnull(body);
    a = answer_of(flagger[_i].type, source, body, true);
    ck_assert_msg(a.outcome == ANSWER_VALUE && a.value >= flagger[_i].value &&
                      a.value <= flagger[_i].value,
                  "%s, %s: outcome %d, %g, '%s'", flagger[_i].type, flagger[_i].name,
                  (int)a.outcome, a.value, a.text);
}
END_TEST

#define ANALYSIS(status) "{\"kind\":\"Analysis\",\"status\":{" status "}}"
#define ENDED                                                                                      \
    "\"state\":\"Completed\",\"timeframe\":{\"from\":\"2026-01-02T03:03:05Z\",\"to\":\"2026-01-"   \
    "02T03:04:05Z\"}"
/* created, still running at the first look, ended at the second, deleted */
#define SLOW(status)                                                                               \
    ANALYSIS("") PAGE ANALYSIS("") PAGE ANALYSIS(status)                                           \
    PAGE ANALYSIS("")

START_TEST(an_analysis_that_takes_seconds_says_no_or_yes)
{
    const struct metric_spec at_most_1 = {.name = "slo", .threshold = 1};
    const struct metric_spec at_least_1 = {
        .name = "slo", .has_range = true, .range = {.has_min = true, .min = 1}};
    const struct source analysis = {.query = "analysis/shop/slo/1m"};
    struct metric_answer a =
        answer_of("keptn", &analysis, _i ? SLOW(ENDED ",\"pass\":true") : SLOW(ENDED), false);

    ck_assert_msg(a.outcome == ANSWER_VALUE, "%s", a.text);
    ck_assert_int_eq((int)a.value, _i);
    metric_keep_no(&at_least_1, &a);
    ck_assert_int_eq(a.outcome, ANSWER_VALUE);
    metric_keep_no(&at_most_1, &a);
    ck_assert_int_eq(a.outcome, _i ? ANSWER_VALUE : ANSWER_NONE);
}
END_TEST

static const struct {
    const char *body;
    enum answer_outcome outcome;
} silences[] = {
    /* two empty minutes: the source may be late */
    {"[" TARGET("a", "[1,1767322860],[null,1767322920],[null,1767322980]") "]", ANSWER_VALUE},
    {"[" TARGET("a", "[1,1767322800],[null,1767322860],[null,1767322920],[null,1767322980]") "]",
     ANSWER_NONE},
};

START_TEST(a_canary_whose_traffic_has_ended_has_no_value)
{
    ck_assert_int_eq(answer_of("graphite", &source_graphite, silences[_i].body, false).outcome,
                     silences[_i].outcome);
}
END_TEST

/* ---- answers that look like evidence ---- */
/* clang-format off */
#define POD(label, time, value) "<member><Id>a</Id><Label>" label "</Label><StatusCode>Complete</StatusCode><Timestamps>" T(time) "</Timestamps><Values>" M(value) "</Values></member>"
#define FACET(name, value) "{\"facet\":" name ",\"beginTimeSeconds\":1767322980,\"endTimeSeconds\":1767323040,\"count\":" value "}"
#define QUARTERS(a, b, c, d) DATADOG("{\"interval\":15,\"pointlist\":[[1767322965000,900],[1767322980000," a "],[1767322995000," b "],[1767323010000," c "],[1767323025000," d "],[1767323040000,900]]}")
static const struct {
    const char *type;
    const struct source *source;
    const char *body;
    int64_t traffic_for_ms; /* how long the canary has had traffic; 0 = unknown */
    enum answer_outcome outcome;
    double value;
    const char *text;
} doubtful[] = {
#define FROM(type) #type, &source_##type
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:03:00", "40") POD("y", "03:03:00", "0"), ""), 0, ANSWER_MULTIPLE, 0, "(a x and a y)"},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:02:00", "40") POD("y", "03:03:00", "0"), ""), 0, ANSWER_MULTIPLE, 0, "2 series"},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:03:00", "40") POD("x", "03:03:00", "0"), ""), 0, ANSWER_MULTIPLE, 0, "several values for one time"},
    {FROM(newrelic), NEWRELIC(FACET("\"x\"", "40") "," FACET("\"y\"", "0")), 0, ANSWER_MULTIPLE, 0, "(x and y)"},
    {FROM(newrelic), NEWRELIC(FACET("[\"x\",1]", "0") "," FACET("[\"x\",2]", "0")), 0, ANSWER_MULTIPLE, 0, "2 series"},
    /* two missing minutes may be late, and three are silence */
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:01:00", "1"), ""), 0, ANSWER_VALUE, 1, ""},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:00:00", "1"), ""), 0, ANSWER_NONE, 0, "no values"},
    {FROM(datadog), DATADOG(POINTS("a", "[1767322800000,1]")), 0, ANSWER_NONE, 0, "no values"},
    {FROM(splunk), JOB DATA("1767322800000", OF("a", "1")), 0, ANSWER_NONE, 0, "no values"},
    {FROM(datadog), DATADOG(POINTS("a", "[1767322920000,1]")), 30000, ANSWER_ERROR, 0, "had no traffic yet"},
    {FROM(datadog), DATADOG(POINTS("a", "[1767322980000,1]")), 30000, ANSWER_VALUE, 1, ""},
    /* CloudWatch's first window must also have settled */
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:01:00", "1"), ""), 120000, ANSWER_ERROR, 0, "its first window counts"},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:03:00", "1"), ""), 30000, ANSWER_ERROR, 0, "its first window counts"},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:01:00", "1"), ""), 150000, ANSWER_VALUE, 1, ""},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:03:00", "1"), ""), 181000, ANSWER_ERROR, 0, "may still be arriving"},
    {FROM(keptn), METRIC("\"value\":\"1\",\"lastUpdated\":\"2026-01-02T03:03:00Z\""), 30000, ANSWER_ERROR, 0, "had no traffic yet"},
    {FROM(datadog), QUARTERS("40", "40", "40", "0"), 0, ANSWER_VALUE, 30, ""},
    /* a bucket from before the interval is not the value, nor a part of it */
    {FROM(datadog), QUARTERS("null", "null", "null", "null"), 0, ANSWER_NONE, 0, "no values"},
    {FROM(datadog), QUARTERS("2", "null", "null", "null"), 0, ANSWER_VALUE, 2, ""},
    {FROM(datadog), DATADOG(POINTS("a", "[1767322920000,40],[1767322980000,null]")), 0, ANSWER_NONE, 0, "no values"},
    {FROM(datadog), QUARTERS("3", "null", "0", "0"), 0, ANSWER_VALUE, 1, ""},
    {FROM(datadog), QUARTERS("0", "0", "40", "20"), 25000, ANSWER_VALUE, 30, ""},
    {FROM(datadog), QUARTERS("null", "0.1", "0.1", "0.1"), 0, ANSWER_VALUE, 0.1, ""},
    {FROM(cloudwatch), CLOUDWATCH(POD("x", "03:03:00", "1"), "<Messages>" M("<Code>MaxMetricsExceeded</Code>") "</Messages>"), 0, ANSWER_ERROR, 0, "MaxMetricsExceeded"},
    {FROM(splunk), JOB "event: message\ndata: {\"message\":{\"messageCode\":\"FIND_LIMITED_RESULT_SET\"}}\n\n" DATA("1767322980000", OF("a", "1")), 0, ANSWER_ERROR, 0, "a part of"},
    {FROM(externalmetrics), ITEMS("{\"timestamp\":\"2026-01-02T02:55:00Z\",\"window\":600,\"value\":\"1\"}"), 0, ANSWER_VALUE, 1, ""},
};
/* clang-format on */

START_TEST(only_the_whole_recent_interval_of_one_series_is_evidence)
{
    struct metric_answer a;

    since_ms = doubtful[_i].traffic_for_ms ? NOW_MS - doubtful[_i].traffic_for_ms : 0;
    a = answer_of(doubtful[_i].type, doubtful[_i].source, doubtful[_i].body, false);
    since_ms = 0;
    ck_assert_msg(a.outcome == doubtful[_i].outcome && strstr(a.text, doubtful[_i].text) &&
                      a.value >= doubtful[_i].value && a.value <= doubtful[_i].value,
                  "outcome %d, %g, '%s'", (int)a.outcome, a.value, a.text);
}
END_TEST

/* Windows of two buckets overlap. The one that ends at 03:03:30 has half of the bad minute. */
START_TEST(errors_that_have_failed_a_check_fail_no_other_in_a_later_window)
{
    const struct source filled = {.query = "default_zero(sum:errors{service:web}.as_count())"};
    const char *body =
        DATADOG("{\"interval\":30,\"pointlist\":[[1767322860000,0],[1767322890000,0],"
                "[1767322920000,40],[1767322950000,40],[1767322980000,0],[1767323010000,0]]}");
    struct metric_answer uncounted, counted;

    settling.bounds = (struct threshold_range){.has_max = true, .max = 5};
    uncounted = answer_of("datadog", &filled, body, false);
    settling.counted_ms = 1767322980000;
    counted = answer_of("datadog", &filled, body, false);
    settling = (struct settling){0};
    ck_assert_int_eq((int)uncounted.value, 20);
    ck_assert_msg(counted.is_pending, "%g, '%s'", counted.value, counted.text);
}
END_TEST

static const struct {
    const char *item, *text;
} large[] = {
    {SAMPLE("a-pod-with-a-long-name", "40"), "series (pod=a-pod"},
    {"0", "too large to read"}, /* each two bytes become a node of the tree */
};

START_TEST(a_large_answer_is_unread_and_takes_no_memory_of_the_caller)
{
    struct strbuf body = STRBUF_INIT;
    struct metric_answer a;

    strbuf_adds(&body, "{\"data\":{\"result\":[");
    while (body.len < METRIC_BODY_MAX - 1000)
        strbuf_addf(&body, "%s,", large[_i].item);
    strbuf_addf(&body, "%s]}}", large[_i].item);
    a = answer_of("prometheus", &source_prometheus, strbuf_str(&body), false);
    ck_assert_msg(a.outcome >= ANSWER_MULTIPLE && strstr(a.text, large[_i].text), "%.200s", a.text);
    ck_assert_uint_lt(arena_used(arena), body.len + 100000); /* the stand-in's copy is in there */
    strbuf_release(&body);
}
END_TEST

static const struct test tests[] = {
    GROUP("contract", .setup = stand_in_setup, .teardown = stand_in_teardown),
    TEST_TIMES(the_same_evidence_decides_whatever_the_source, SOURCES *CASES),
    TEST_EACH(as_flagger_old_values_and_parts_decide, flagger),
    TEST_TIMES(an_analysis_that_takes_seconds_says_no_or_yes, 2),
    TEST_EACH(a_canary_whose_traffic_has_ended_has_no_value, silences),
    TEST_EACH(only_the_whole_recent_interval_of_one_series_is_evidence, doubtful),
    TEST(errors_that_have_failed_a_check_fail_no_other_in_a_later_window),
    TEST_EACH(a_large_answer_is_unread_and_takes_no_memory_of_the_caller, large),
};

int main(void)
{
    return suite_run("evidence", tests, COUNT(tests));
}
