/* Every provider against a stand-in on loopback: what it is asked, and what its answers mean. */
#include <check.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "adapters/base/json.h"
#include "adapters/kube/client.h"
#include "tests/support/stand_in.h"
#include "tests/support/suite.h"

/* ---- no value is no value ---- */

#define RESULTS(members)                                                                           \
    "<?xml version=\"1.0\"?>\n<GetMetricDataResponse xmlns=\"x\">\n <GetMetricDataResult>"         \
    "<MetricDataResults>" members "</MetricDataResults></GetMetricDataResult>"                     \
    "</GetMetricDataResponse>"
#define ROWS "#datatype,string,long,"
#define NAMES "#group,false,false,false\r\n#default,_result,,\r\n,result,table,_value\r\n"

static const struct {
    const char *type, *body, *value;
} gaps[] = {
    {"datadog", "{\"series\":[{\"pointlist\":[[1,97],[2,98],[3,null]]}]}", "97.5"},
    {"datadog", "{\"series\":[{\"pointlist\":[[1,null]]}]}", NULL},
    {"datadog", "{\"series\":[{\"pointlist\":[]}]}", NULL},
    {"datadog", "{\"series\":[]}", NULL},
    {"dynatrace", "{\"result\":[{\"data\":[{\"values\":[null,3]}]}]}", "3"},
    {"dynatrace", "{\"result\":[{\"data\":[{\"values\":[null]}]}]}", NULL},
    {"dynatrace", "{\"result\":[{\"data\":[]}]}", NULL},
    {"newrelic", "{\"results\":[{\"result\":null}]}", NULL},
    {"newrelic", "{\"results\":[]}", NULL},
    {"graphite", "[{\"target\":\"a\",\"datapoints\":[[2,1],[null,2]]}]", "2"},
    {"graphite", "[{\"target\":\"a\",\"datapoints\":[[\"NaN\",1]]}]", NULL},
    {"graphite", "[]", NULL},
    {"prometheus", "{\"data\":{\"result\":[{\"value\":[1,\"NaN\"]}]}}", NULL},
    {"prometheus", "{\"data\":{\"result\":[]}}", NULL},
    {"prometheus", "{\"data\":{\"resultType\":\"scalar\",\"result\":[1,\"2.5\"]}}", "2.5"},
    {"prometheus", "{\"data\":{\"resultType\":\"scalar\",\"result\":[1,\"NaN\"]}}", NULL},
    {"splunk", "event: data\ndata: {\"data\":[]}\n\n", NULL},
    {"splunk", "event: data\ndata: {\"data\":[{\"tsId\":\"a\",\"value\":null}]}\n\n", NULL},
    {"externalmetrics", "{\"items\":[]}", NULL},
    {"externalmetrics", "{\"items\":[{\"value\":null}]}", NULL},
    {"cloudwatch", RESULTS("<member><Id>a</Id><Values/></member>"), NULL},
    {"cloudwatch", RESULTS(""), NULL},
    {"influxdb", "", NULL},
    {"influxdb", "\r\n", NULL},
    {"influxdb", ROWS "double\r\n" NAMES ",_result,0,\r\n,_result,0,4\r\n", "4"},
    {"influxdb", ROWS "double\r\n" NAMES ",_result,0,\r\n", NULL},
    {"influxdb", ROWS "double\r\n" NAMES ",_result,0,NaN\r\n", NULL},
};

/* All that one of the providers needs. */
static struct metric_provider_spec with_secrets(const char *type)
{
    static const struct metric_secret secret[] = {
        {"datadog_api_key", "a"},     {"datadog_application_key", "b"}, {"dynatrace_token", "c"},
        {"newrelic_account_id", "d"}, {"newrelic_query_key", "e"},      {"sf_token_key", "f"},
        {"AWS_ACCESS_KEY_ID", "g"},   {"AWS_SECRET_ACCESS_KEY", "h"}};

    return (struct metric_provider_spec){.type = type,
                                         .address = address,
                                         .interval = "1m",
                                         .secret = secret,
                                         .secret_count = 8,
                                         .region = "eu-west-1"};
}

static const char *query_of(const struct metric_provider_spec *spec)
{
    return strcmp(spec->type, "cloudwatch") == 0 ? "[]" : "target=q";
}

START_TEST(no_value_is_no_value)
{
    struct metric_provider_spec spec = with_secrets(gaps[_i].type);
    const char *got;

    now_ms = 60000;
    will_say(200, gaps[_i].body);
    got = ask(&spec, query_of(&spec));
    if (gaps[_i].value)
        ck_assert_str_eq(got, gaps[_i].value);
    else
        ck_assert_msg(strstr(got, "no values found") != NULL, "%s", got);
}
END_TEST

/* Flagger's documentation counts failures in this way: a release without any has no rows. */
static const struct {
    const char *query, *value;
} counted[] = {
    {"from(bucket: \"default\")\n|> range(start: -2h)\n|> count()\n|> yield(name: \"count\")", "0"},
    {"from(bucket: \"b\") |> sum()|>toFloat()", "0"},
    {"from(bucket: \"b\") |> count() |> map(fn: (r) => ({r with _value: 1 - r._value}))", NULL},
    {"from(bucket: \"b\") |> mean()", NULL},
    {"from(bucket: \"b\") |> countless()", NULL},
    {"import \"join\" a = from(bucket: \"b\") |> mean() b = a |> count()", NULL},
    {"SELECT COUNT(v) FROM e", "0"},
    {"select sum(\"v\") as n from e", "0"},
    {"select count(v) / 2 from e", NULL},
    {"select mean(v) from e", NULL},
};

START_TEST(a_count_of_nothing_is_zero)
{
    struct metric_provider_spec spec = with_secrets("influxdb");
    bool old = strncasecmp(counted[_i].query, "select", 6) == 0;
    const char *got;

    will_say(200, old ? "{\"results\":[{\"statement_id\":0}]}" : "\r\n");
    got = ask(&spec, counted[_i].query);
    if (counted[_i].value)
        ck_assert_str_eq(got, counted[_i].value);
    else
        ck_assert_msg(strstr(got, "no values found") != NULL, "%s", got);
}
END_TEST

START_TEST(a_count_of_nothing_is_of_the_last_interval)
{
    const struct metric_provider_spec spec = with_secrets("influxdb");
    const char *why;
    struct metric_answer a;

    will_say(200, "\r\n");
    metric_provider_query(metric_provider_new(arena, &spec, &why), http, &still,
                          "from(bucket: \"b\") |> sum()", arena, &a);
    ck_assert_int_eq(a.from_ms, now_ms - 60000);
    ck_assert_int_eq(a.to_ms, now_ms);
}
END_TEST

/* Answers with a 200 that say nothing about the release. */
#define LOGIN "<html><body>Please log in, now</body></html>"
static const struct {
    const char *type, *body, *why;
} strangers[] = {
    {"prometheus", LOGIN, HTTP_PAGE_WORDS},
    {"prometheus", "null", "this is not an answer from this type of source: 'null'"},
    {"prometheus", "{}", "this is not an answer from this type of source: '{}'"},
    {"prometheus", "{\"status\":\"error\",\"error\":\"query timed out\"}",
     "the source answers with an error: query timed out"},
    {"prometheus", "{\"warnings\":[\"store a is away\"],\"data\":{\"result\":[]}}",
     "only a part of the data was read, which decides nothing: store a is away"},
    {"prometheus", "{\"isPartial\":true,\"data\":{\"result\":[]}}",
     "only a part of the data was read, which decides nothing: the server could not reach all of "
     "its storage"},
    {"datadog", "{}", "this is not an answer from this type of source: '{}'"},
    {"datadog", "{\"status\":\"error\",\"error\":\"too many\",\"series\":[]}",
     "the source answers with an error: too many"},
    {"dynatrace", "{\"error\":{\"code\":500}}",
     "the source answers with an error: {\"error\":{\"code\":500}}"},
    {"newrelic", "null", "this is not an answer from this type of source: 'null'"},
    {"graphite", "null", "this is not an answer from this type of source: 'null'"},
    {"influxdb", LOGIN, HTTP_PAGE_WORDS},
    {"influxdb", "{}", "this is not an answer from this type of source: '{}'"},
    {"splunk", LOGIN, HTTP_PAGE_WORDS},
    {"splunk", "", "this is not an answer from this type of source: ''"},
    {"externalmetrics", "{}", "this is not an answer from this type of source: '{}'"},
    {"cloudwatch", LOGIN, HTTP_PAGE_WORDS},
    {"cloudwatch", RESULTS("<member><StatusCode>InternalError</StatusCode><Values/></member>"),
     "error requesting cloudwatch: the result's status is InternalError"},
};

START_TEST(an_answer_of_somebody_else_is_no_answer)
{
    struct metric_provider_spec spec = with_secrets(strangers[_i].type);

    will_say(200, strangers[_i].body);
    ck_assert_str_eq(ask(&spec, query_of(&spec)), strangers[_i].why);
}
END_TEST

static const char *ask_range(const struct metric_provider_spec *spec)
{
    const struct metric_range range = {0, 60000, 60000};
    struct metric_values values;
    const char *why;

    metric_provider_range(metric_provider_new(arena, spec, &why), http, &still, "q", &range, arena,
                          &values);
    return values.error;
}

START_TEST(a_range_query_reports_an_error_that_comes_with_status_200)
{
    const struct metric_provider_spec spec = with_secrets("prometheus");

    will_say(200, "{\"status\":\"error\",\"error\":\"query timed out\"}");
    ck_assert_pstr_eq(ask_range(&spec), "the source answers with an error: query timed out");
}
END_TEST

/* The operator and the CLI redact these texts again, so only this test sees the first line. */
START_TEST(a_provider_hides_its_own_key_in_each_kind_of_error)
{
    static const struct metric_secret token = {"token", "made-up-key"};
    const struct metric_provider_spec spec = {.type = "prometheus",
                                              .address = address,
                                              .has_secret = true,
                                              .secret = &token,
                                              .secret_count = 1};
    const char *why;
    const struct metric_provider *provider = metric_provider_new(arena, &spec, &why);

    will_say(400, "made-up-key is wrong");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "(secret) is wrong"));
    ck_assert_ptr_nonnull(strstr(ask_range(&spec), "(secret) is wrong"));
    why = metric_provider_online(provider, http, &still, arena);
    ck_assert_ptr_nonnull(strstr(why, "(secret) is wrong"));
}
END_TEST

START_TEST(a_server_that_is_asked_too_often_is_asked_later)
{
    struct metric_provider_spec spec = {.type = "prometheus", .address = address};

    now_ms = 0;
    will_say(429, "slowly");
    replies[0].retry_after = "4";
    replies[1] = (struct reply){200, "{\"data\":{\"result\":[{\"value\":[1,\"2\"]}]}}", NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "q"), "2");
    ck_assert_int_eq(now_ms, 4000);
    reply_count = 1; /* for ever: a check has ten seconds */
    heard_count = 0;
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "429"));
    ck_assert_uint_eq(heard_count, 3);
    ck_assert_int_eq(now_ms, 12000);
    replies[0].retry_after = "3600";
    heard_count = 0;
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "429"));
    spec.as_flagger = true;
    replies[0].retry_after = "1";
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "429"));
    ck_assert_uint_eq(heard_count, 2);
}
END_TEST

/* Without SINCE, New Relic would answer for the last hour. */
START_TEST(a_comment_in_nrql_does_not_hide_the_interval)
{
    static const struct metric_secret secret[] = {{"newrelic_account_id", "12"},
                                                  {"newrelic_user_key", "NRAK-1"}};
    struct metric_provider_spec spec = {.type = "newrelic",
                                        .address = address,
                                        .interval = "1m",
                                        .has_secret = true,
                                        .secret = secret,
                                        .secret_count = 2};

    will_say(200, "{\"data\":{\"actor\":{\"account\":{\"nrql\":{\"results\":[{\"count\":3}]}}}}}");
    ck_assert_str_eq(ask(&spec, "SELECT count(*) FROM T -- errors"), "3");
    heard_is(0, "POST /graphql", "Content-Type: application/json\n",
             "{\"query\":\"{actor{account(id: 12){nrql(query: \\\"SELECT count(*) FROM T -- errors"
             "\\\\n SINCE 60 seconds ago\\\"){results}}}}\"}");
}
END_TEST

START_TEST(new_relic_is_asked_through_nerdgraph)
{
    static const struct metric_secret secret[] = {{"newrelic_account_id", "12"},
                                                  {"newrelic_user_key", "NRAK-1"}};
    struct metric_provider_spec spec = {.type = "newrelic",
                                        .address = address,
                                        .interval = "1m",
                                        .has_secret = true,
                                        .secret = secret,
                                        .secret_count = 2};

    now_ms = 1767323045000;
    will_say(200,
             "{\"data\":{\"actor\":{\"account\":{\"nrql\":{\"results\":[{\"percentile.duration\":{"
             "\"95\":0.25}}]}}}}}");
    ck_assert_str_eq(ask(&spec, "SELECT percentile(duration, 95) FROM Transaction WHERE app = 'a'"),
                     "0.25");
    heard_is(
        0, "POST /graphql", "Content-Type: application/json\n",
        "{\"query\":\"{actor{account(id: 12){nrql(query: \\\"SELECT percentile(duration, 95) FROM "
        "Transaction WHERE app = 'a' SINCE 60 seconds ago\\\"){results}}}}\"}");
    will_say(200,
             "{\"data\":{\"actor\":{\"account\":{\"nrql\":null}}},\"errors\":[{\"message\":\"NRQL "
             "Syntax Error\"}]}");
    ck_assert_str_eq(ask(&spec, "SELECT"), "the source answers with an error: NRQL Syntax Error");
    will_say(
        200,
        "{\"data\":{\"actor\":{\"account\":{\"nrql\":{\"results\":[{\"facet\":\"a\",\"count\":1},{"
        "\"facet\":\"b\",\"count\":2}]}}}}}");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "the query gives 2 series (a and b)"));
    spec.at_ms = now_ms; /* in milliseconds, as NRQL reads a number */
    will_say(200, "{\"data\":{\"actor\":{\"account\":{\"nrql\":{\"results\":[{\"count\":3}]}}}}}");
    ck_assert_str_eq(ask(&spec, "q"), "3");
    ck_assert_ptr_nonnull(strstr(heard[0].body, "q SINCE 1767322985000 UNTIL 1767323045000"));
}
END_TEST

START_TEST(graphite_divides_by_zero)
{
    struct metric_provider_spec spec = {.type = "graphite", .address = address, .interval = "1m"};

    now_ms = 1767323175000;
    will_say(200, "[{\"target\":\"errors/requests\",\"datapoints\":[[0.0,1767323040],[1e9999,"
                  "1767323100]]}]");
    ck_assert_str_eq(ask(&spec, "target=q"), "inf"); /* beyond every limit: the check fails */
}
END_TEST

START_TEST(an_error_page_does_not_fill_an_event)
{
    struct metric_provider_spec spec = with_secrets("prometheus");
    char page[5001];
    const char *text;

    memset(page, 'x', sizeof page - 1);
    page[sizeof page - 1] = '\0';
    will_say(502, page);
    text = ask(&spec, "q");
    ck_assert_uint_le(strlen(text), 1024 - 100); /* what an Event says before it */
    ck_assert_ptr_nonnull(strstr(text, "error response: Status 502 Bad Gateway: xxx"));
    ck_assert_ptr_nonnull(strstr(text, "bytes left out"));
}
END_TEST

/* Thanos answers nothing, instead of a part, where it is asked to. */
START_TEST(what_an_address_asks_for_is_asked)
{
    struct metric_provider_spec spec = {.type = "prometheus",
                                        .address = "http://thanos/?partial_response=false"};
    struct http_request req;
    const char *why = NULL;

    ck_assert_int_eq(metric_provider_request(metric_provider_new(arena, &spec, &why), "up", 0,
                                             arena, &req, &why),
                     0);
    ck_assert_str_eq(req.url, "http://thanos/api/v1/query?query=up&partial_response=false");
    spec.any_part = true; /* Flagger drops it */
    ck_assert_int_eq(metric_provider_request(metric_provider_new(arena, &spec, &why), "up", 0,
                                             arena, &req, &why),
                     0);
    ck_assert_str_eq(req.url, "http://thanos/api/v1/query?query=up");
}
END_TEST

START_TEST(a_refusal_is_told_with_its_status)
{
    static const char *const types[] = {"datadog", "dynatrace", "newrelic"};
    struct metric_provider_spec spec = with_secrets(types[_i]);

    will_say(401, "who?");
    ck_assert_str_eq(ask(&spec, "q"), "error response: who?: 401 Unauthorized");
}
END_TEST

/* ---- one by one ---- */

#define FLUX(query)                                                                                \
    "{\"dialect\":{\"annotations\":[\"datatype\",\"group\",\"default\"],\"delimiter\":\",\","      \
    "\"header\":true},\"query\":\"" query "\",\"type\":\"flux\"}"

START_TEST(influxdb_is_asked_in_flux)
{
    static const struct metric_secret two[] = {{"token", "t0k"}, {"org", "my org"}},
                                      one[] = {{"username", "u"}, {"password", "p"}};
    struct metric_provider_spec spec = {.type = "influxdb",
                                        .address = address,
                                        .has_secret = true,
                                        .secret = two,
                                        .secret_count = 2};

    will_say(200, ROWS "double\r\n" NAMES ",_result,0,6.6\r\n\r\n");
    ck_assert_str_eq(ask(&spec, "from(bucket: \"b\")\n|> last()"), "6.5999999999999996");
    heard_is(0, "POST /api/v2/query?org=my org",
             "Authorization: Token t0k\nContent-Type: application/json\n",
             FLUX("from(bucket: \\\"b\\\")\\n|> last()"));
    spec.secret = one; /* InfluxDB 1.8 */
    will_say(200, ROWS "long\r\n" NAMES ",_result,0,\"12\"\r\n");
    ck_assert_str_eq(ask(&spec, "q"), "12");
    heard_is(0, "POST /api/v2/query?org=",
             "Authorization: Token u:p\nContent-Type: "
             "application/json\n",
             FLUX("q"));
    will_say(200, ROWS "string\r\n" NAMES ",_result,0,\"a \"\"b\"\", c\"\r\n");
    ck_assert_str_eq(ask(&spec, "q"), "invalid response: _value:a \"b\", c,result:_result,table:0");
    will_say(200, "#datatype,string,long\r\n,error,reference\r\n,no such bucket,897\r\n");
    ck_assert_str_eq(ask(&spec, "q"), "query error: no such bucket");
    will_say(401, "{\"code\":\"unauthorized\",\"message\":\"who?\"}");
    ck_assert_str_eq(ask(&spec, "q"), "error accessing influxdb query api: unauthorized: who?");
    spec.as_flagger = true;
    will_say(200, "");
    ck_assert_str_eq(ask(&spec, "q"), "0");
    spec.secret_count = 0;
    ck_assert_str_eq(ask(&spec, "q"),
                     "influxdb credentials does not contain an authentication token");
}
END_TEST

/* The server's now lies between the question and its answer. */
START_TEST(a_range_until_now_is_over)
{
    static const struct metric_secret login[] = {{"username", "u"}, {"password", "p"}};
    struct metric_provider_spec spec = {.type = "influxdb",
                                        .address = address,
                                        .has_secret = true,
                                        .secret = login,
                                        .secret_count = 2};

    now_ms = 1767323045000; /* 03:04:05 */
    will_say(200, "#datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,double\r\n"
                  "#group,false,false,true,true,false\r\n#default,_result,,,,\r\n"
                  ",result,table,_start,_stop,_value\r\n"
                  ",,0,2026-01-02T03:03:05.4Z,2026-01-02T03:04:05.4Z,12\r\n");
    ck_assert_str_eq(ask(&spec, "from(bucket: \"b\") |> range(start: -1m) |> mean()"), "12");
}
END_TEST

/* The row of 03:04 is the newest whole minute, unless its time is the start of its window. */
static const struct {
    const char *end_of_query, *value;
} flux_stamps[] = {
    {")", "40"},
    {") |> drop(columns: [\"_start\", \"_stop\"])", "40"},
    {") |> keep(columns:[\"_time\", \"_start\", \"_value\"])", "40"},
    {", timeSrc: \"_start\") |> drop(columns: [\"_stop\"])", "1"},
    {") |> group(columns: [\"app\"]) |> duplicate(column: \"_start\", as: \"_time\")", "1"},
    {") |> map(fn: (r) => ({r with _time: r[\"_start\"]}))", "1"},
};

START_TEST(a_list_of_columns_moves_no_window)
{
    struct metric_provider_spec spec = {.type = "influxdb", .address = address};
    char query[200];

    now_ms = 1767323045000; /* 03:04:05 */
    will_say(200, "#datatype,string,long,dateTime:RFC3339,double\r\n,result,table,_time,_value\r\n"
                  ",,0,2026-01-02T03:03:00Z,1\r\n,,0,2026-01-02T03:04:00Z,40\r\n");
    snprintf(query, sizeof query, "from(bucket: \"b\") |> aggregateWindow(every: 1m, fn: mean%s",
             flux_stamps[_i].end_of_query);
    ck_assert_str_eq(ask(&spec, query), flux_stamps[_i].value);
}
END_TEST

#define FLUX_RANGE "from(bucket: \"b\") |> range(start: -1h) |> "

static const struct {
    const char *query;
    bool is_current;
} old_points[] = {
    {FLUX_RANGE "max()", true},
    {FLUX_RANGE "quantile(q: 0.99, method: \"exact_selector\") |> yield()", true},
    {FLUX_RANGE "last()", false},
    {FLUX_RANGE "last() |> group() |> max()", false},
    {"SELECT percentile(ms, 99) FROM m WHERE time > now() - 1h", true},
    {"select MIN(ms) from m where time > now() - 1h", true},
    {"SELECT last(ms) FROM m WHERE time > now() - 1h", false},
    {"SELECT max(v) FROM (SELECT Last(ms) AS v FROM m GROUP BY pod)", false},
    {"SELECT max(ms) FROM m WHERE time > now() - 1h GROUP BY time(1m)", false},
};

/* The selected point is 15 minutes old. */
START_TEST(an_extreme_of_influxdb_describes_its_range)
{
    struct metric_provider_spec spec = {.type = "influxdb", .address = address};
    const char *query = old_points[_i].query, *got;

    now_ms = 1767323045000; /* 03:04:05 */
    if (strstr(query, "|>"))
        will_say(200, "#datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,dateTime:RFC3339,"
                      "double\r\n,result,table,_start,_stop,_time,_value\r\n,,0,2026-01-02T02:04:"
                      "05Z,2026-01-02T03:04:05Z,2026-01-02T02:49:00Z,180\r\n");
    else
        will_say(200, "{\"results\":[{\"series\":[{\"columns\":[\"time\",\"v\"],\"values\":[["
                      "\"2026-01-02T02:49:00Z\",180]]}]}]}");
    got = ask(&spec, query);
    ck_assert_msg(old_points[_i].is_current ? strcmp(got, "180") == 0
                                            : strstr(got, "is too old") != NULL,
                  "%s: %s", query, got);
}
END_TEST

START_TEST(the_maxima_of_windows_without_bounds_keep_their_times)
{
    struct metric_provider_spec spec = {.type = "influxdb", .address = address};

    now_ms = 1767323045000; /* 03:04:05 */
    will_say(200, "#datatype,string,long,dateTime:RFC3339,double\r\n,result,table,_time,_value\r\n"
                  ",,0,2026-01-02T03:02:20Z,1\r\n,,0,2026-01-02T03:03:40Z,40\r\n");
    ck_assert_str_eq(ask(&spec, FLUX_RANGE "window(every: 1m) |> max() |> "
                                           "keep(columns: [\"_time\", \"_value\"])"),
                     "40");
}
END_TEST

START_TEST(influxdb_one_is_asked_in_influxql)
{
    static const struct metric_secret secret[] = {
        {"username", "u"}, {"password", "p"}, {"database", "shop"}};
    struct metric_provider_spec spec = {.type = "influxdb",
                                        .address = address,
                                        .has_secret = true,
                                        .secret = secret,
                                        .secret_count = 3};

    will_say(200, "{\"results\":[{\"statement_id\":0,\"series\":[{\"name\":\"e\",\"columns\":["
                  "\"time\",\"last\"],\"values\":[[\"t\",null],[\"t\",97.5]]}]}]}");
    ck_assert_str_eq(ask(&spec, " SELECT last(v)\nFROM e"), "97.5");
    heard_is(0, "GET /query?db=shop&q= SELECT last(v)\nFROM e", "Authorization: Basic dTpw\n", "");
    will_say(200, "{\"results\":[{\"statement_id\":0}]}");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "select v from e"), "no values found"));
    will_say(200, "{\"results\":[{\"statement_id\":0,\"error\":\"database not found: x\"}]}");
    ck_assert_str_eq(ask(&spec, "select v from e"), "query error: database not found: x");
    will_say(400, "{\"error\":\"error parsing query\"}");
    ck_assert_str_eq(ask(&spec, "show"), "query error: error parsing query");
}
END_TEST

#define POINT(series, value) "{\"tsId\":\"" series "\",\"value\":" value "}"
#define DATA(points) "event: data\r\ndata: {\"data\":[\r\ndata: " points "]}\r\n\r\n"

START_TEST(splunk_is_asked_in_signalflow)
{
    static const struct metric_secret token = {"sf_token_key", "t0k"};
    struct metric_provider_spec spec = {.type = "splunk",
                                        .interval = "1m",
                                        .address = address,
                                        .has_secret = true,
                                        .secret = &token,
                                        .secret_count = 1};
    struct http_request req;
    const char *why = NULL;

    will_say(200, "event: control-message\r\ndata: {\"event\":\"STREAM_START\"}\r\n\r\n" DATA(
                      POINT("a", "null")) DATA(POINT("a", "2.5")) "event: control-message\r\ndata: "
                                                                  "{\"event\":\"END_OF_CHANNEL\"}");
    ck_assert_str_eq(ask(&spec, "data('x').publish()"), "2.5");
    heard_is(0, "POST /v2/signalflow/execute?immediate=true",
             "Content-Type: text/plain\nAccept: text/event-stream\nX-SF-Token: t0k\n",
             "data('x').publish()");
    will_say(200, DATA(POINT("a", "1") "," POINT("b", "2")));
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "the query gives 2 series (a and b)"));
    will_say(200,
             DATA(POINT("a", "1")) "event: control-message\ndata: {\"event\":\"CHANNEL_ABORT\"}");
    ck_assert_str_eq(
        ask(&spec, "q"),
        "only a part of the data was read, which decides nothing: the computation was aborted");
    will_say(400, "{\"code\":400,\"errorType\":\"PARSE\",\"message\":\"what?\"}");
    ck_assert_str_eq(ask(&spec, "q"), "error executing query: 400 (PARSE): what?");
    will_say(200,
             "event: error\ndata: {\"error\":400,\"errorType\":\"NAME\",\"message\":\"who?\"}");
    ck_assert_str_eq(ask(&spec, "q"), "error executing query: 400 (NAME): who?");
    will_say(200, "{}");
    ck_assert_ptr_null(
        metric_provider_online(metric_provider_new(arena, &spec, &why), http, clock_real(), arena));
    heard_is(0, "GET /v2/metric?limit=1", "X-SF-Token: t0k\n", "");

    /* made, and never sent */
    spec.address = "https://api.us1.example/";
    ck_assert_int_eq(metric_provider_request(metric_provider_new(arena, &spec, &why), "q", 1000000,
                                             arena, &req, &why),
                     0);
    ck_assert_str_eq(req.url, "https://stream.us1.example/v2/signalflow/"
                              "execute?immediate=true&start=400000&stop=1000000");
    spec.address = "wss://stream.us1.example";
    ck_assert_int_eq(metric_provider_online_request(metric_provider_new(arena, &spec, &why), 0,
                                                    arena, &req, &why),
                     0);
    ck_assert_str_eq(req.url, "https://api.us1.example/v2/metric?limit=1");
}
END_TEST

/* ---- through the Kubernetes API ---- */

/* The operator's own way to its API server, which the stand-in plays. */
static struct kube_config *config;
static struct kube_client *kube;

static void kube_setup(void)
{
    stand_in_setup();
    now_ms = 1000000;
    config = kube_config_plain(address, "own");
    kube = kube_client_new(config, http, &still, NULL);
    ck_assert_ptr_nonnull(kube);
}

static void kube_teardown(void)
{
    kube_client_free(kube);
    kube_config_free(config);
    stand_in_teardown();
}

#define EXTERNAL "GET /apis/external.metrics.k8s.io/v1beta1/namespaces/"
#define ONE_VALUE(value) "{\"items\":[{\"value\":\"" value "\"}]}"

START_TEST(external_metrics_are_asked_with_the_credential_that_belongs_there)
{
    static const struct metric_secret token = {"token", "other"};
    static const struct http_tls cluster = {.ca_pem = "the cluster's"};
    struct metric_provider_spec spec = {.type = "externalmetrics", .kube = kube};
    struct http_request req;
    const char *why = NULL;

    will_say(200, ONE_VALUE("11111e-4"));
    ck_assert_str_eq(ask(&spec, "prod/queue?labelSelector=app%3Dweb%2Ctier%20in%20(a)\n"),
                     "1.1111");
    heard_is(0, EXTERNAL "prod/queue?labelSelector=app=web,tier in (a)",
             "Authorization: Bearer own\nAccept: application/json\n", "");
    will_say(200, ONE_VALUE("1500m"));
    ck_assert_str_eq(ask(&spec, "/queue"), "1.5");
    heard_is(0, EXTERNAL "default/queue", "Authorization: Bearer own\nAccept: application/json\n",
             "");
    will_say(200, ONE_VALUE("2Ki"));
    spec.has_secret = true;
    spec.secret = &token;
    spec.secret_count = 1;
    ck_assert_str_eq(ask(&spec, "queue"), "2048");
    heard_is(0, EXTERNAL "default/queue", "Authorization: Bearer other\nAccept: application/json\n",
             "");
    spec.has_secret = false;
    spec.address = address; /* of somebody else: our credential is not for it */
    ck_assert_str_eq(ask(&spec, "queue"), "2048");
    heard_is(1, EXTERNAL "default/queue", "Accept: application/json\n", "");
    spec.address = "https://metrics.shop.svc:8443"; /* made, and never sent */
    spec.kube_tls = &cluster;
    ck_assert_int_eq(metric_provider_request(metric_provider_new(arena, &spec, &why), "queue", 0,
                                             arena, &req, &why),
                     0);
    ck_assert_str_eq(req.tls->ca_pem, "the cluster's");
    spec.address = "https://metrics.example";
    ck_assert_int_eq(metric_provider_request(metric_provider_new(arena, &spec, &why), "queue", 0,
                                             arena, &req, &why),
                     0);
    ck_assert_ptr_null(req.tls->ca_pem);
    spec.address = address;
    will_say(403, "{\"kind\":\"Status\",\"message\":\"not you\",\"reason\":\"Forbidden\"}");
    ck_assert_str_eq(ask(&spec, "queue"), "error querying external metrics API: not you");
    spec.address = NULL;
    ck_assert_str_eq(ask(&spec, "queue"), "error querying external metrics API: not you");
    ck_assert_str_eq(ask(&spec, "ns/"), "error parsing metric query: metric name cannot be empty");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "a/b/c"), "too many slashes"));
    spec.kube = NULL;
    ck_assert_str_eq(ask(&spec, "queue"),
                     "could not initialize ExternalMetricsProvider: rest config is nil");
}
END_TEST

#define KEPTN "/apis/metrics.keptn.sh/v1beta1/namespaces/prod/"
#define OWN "Authorization: Bearer own\nAccept: application/json\n"

#define METRIC "{\"kind\":\"KeptnMetric\","
#define ANALYSIS "{\"kind\":\"Analysis\""

START_TEST(keptn_is_asked_for_a_metric_or_an_analysis)
{
    struct metric_provider_spec spec = {.type = "keptn", .kube = kube};

    will_say(200, METRIC "\"status\":{\"value\":\"3.5\"}}");
    ck_assert_str_eq(ask(&spec, "KeptnMetric/prod/latency/2m\n"), "3.5");
    heard_is(0, "GET " KEPTN "keptnmetrics/latency", OWN, "");
    will_say(200, METRIC "\"status\":{\"value\":\"\"}}");
    ck_assert_str_eq(ask(&spec, "keptnmetric/prod/latency"),
                     "could not retrieve KeptnMetric - no value found in resource prod/latency");

    replies[0] = (struct reply){201, ANALYSIS "}", NULL};
    replies[1] = (struct reply){200, ANALYSIS ",\"status\":{\"state\":\"Progressing\"}}", NULL};
    replies[2] =
        (struct reply){200, ANALYSIS ",\"status\":{\"state\":\"Completed\",\"pass\":true}}", NULL};
    replies[3] = (struct reply){200, ANALYSIS "}", NULL};
    reply_count = 4;
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "analysis/prod/slo/5m/Team=A;x;b=c=d;z=1"), "1");
    ck_assert_uint_eq(heard_count, 4);
    heard_is(0, "POST " KEPTN "analyses",
             "Authorization: Bearer own\nContent-Type: application/json\nAccept: "
             "application/json\n",
             "{\"apiVersion\":\"metrics.keptn.sh/v1beta1\",\"kind\":\"Analysis\",\"metadata\":{"
             "\"name\":\"slo-abc123\",\"namespace\":\"prod\"},\"spec\":{\"analysisDefinition\":{"
             "\"name\":\"slo\"},\"timeframe\":{\"recent\":\"5m\"},\"args\":{\"Team\":\"A\",\"z\":"
             "\"1\"}}}");
    heard_is(2, "GET " KEPTN "analyses/slo-abc123", OWN, "");
    ck_assert_str_eq(heard[3].line, "DELETE " KEPTN "analyses/slo-abc123");

    will_say(200, ANALYSIS "}"); /* for ever */
    ck_assert_ptr_nonnull(strstr(ask(&spec, "analysis/prod/slo"), "encountered timeout"));
    ck_assert_ptr_nonnull(strstr(ask(&spec, "analysis/prod"), "unexpected query format"));
    ck_assert_ptr_nonnull(strstr(ask(&spec, "pod/prod/x"), "unexpected resource kind"));
}
END_TEST

static const struct test tests[] = {
    GROUP("sources", .setup = stand_in_setup, .teardown = stand_in_teardown),
    TEST_EACH(no_value_is_no_value, gaps),
    TEST_EACH(a_count_of_nothing_is_zero, counted),
    TEST(a_count_of_nothing_is_of_the_last_interval),
    TEST_EACH(an_answer_of_somebody_else_is_no_answer, strangers),
    TEST(a_range_query_reports_an_error_that_comes_with_status_200),
    TEST(a_provider_hides_its_own_key_in_each_kind_of_error),
    TEST(a_server_that_is_asked_too_often_is_asked_later),
    TEST_TIMES(a_refusal_is_told_with_its_status, 3),
    TEST(new_relic_is_asked_through_nerdgraph),
    TEST(a_comment_in_nrql_does_not_hide_the_interval),
    TEST(graphite_divides_by_zero),
    TEST(an_error_page_does_not_fill_an_event),
    TEST(what_an_address_asks_for_is_asked),
    TEST(influxdb_is_asked_in_flux),
    TEST_EACH(an_extreme_of_influxdb_describes_its_range, old_points),
    TEST(the_maxima_of_windows_without_bounds_keep_their_times),
    TEST(influxdb_one_is_asked_in_influxql),
    TEST(a_range_until_now_is_over),
    TEST_EACH(a_list_of_columns_moves_no_window, flux_stamps),
    TEST(splunk_is_asked_in_signalflow),
    GROUP("kubernetes", .setup = kube_setup, .teardown = kube_teardown),
    TEST(external_metrics_are_asked_with_the_credential_that_belongs_there),
    TEST(keptn_is_asked_for_a_metric_or_an_analysis),
};

int main(void)
{
    return suite_run("metric sources", tests, COUNT(tests));
}
