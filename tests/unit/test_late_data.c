/*
 * The operator against vendors whose data arrive late (adapters/metrics/providers/settling.h).
 * The source counts errors per minute, and a version that is broken has 100 of them.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "engine/least.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define SECOND ((int64_t)1000)
#define MINUTE (60 * SECOND)
#define NEVER INT64_MAX

#define STAT(name)                                                                                 \
    "{\"Id\":\"m\",\"MetricStat\":{\"Metric\":{\"MetricName\":\"" name "\"},"                      \
    "\"Period\":60,\"Stat\":\"Sum\"}}"
#define ERRORS "sum:web.errors{env:prod}.as_count().rollup(sum, 60)"

struct query {
    const char *type, *text;
    bool fills;
};
static const struct query cloudwatch = {"cloudwatch", "[" STAT("errors") "]", false};
static const struct query cloudwatch_filled = {
    "cloudwatch", "[{\"Id\":\"e\",\"Expression\":\"FILL(m, 0)\"}," STAT("errors") "]", true};
static const struct query cloudwatch_by_side = {"cloudwatch", "[" STAT("{{ target }}") "]", false};
static const struct query datadog = {"datadog", ERRORS, false};
static const struct query datadog_filled = {"datadog", "default_zero(" ERRORS ")", true};
static const struct query datadog_ratio = {
    "datadog", "100 * default_zero(" ERRORS ") / sum:web.total{env:prod}.as_count()", false};
static const struct query dynatrace_filled = {"dynatrace", "errors:default(0,always) / 1", true};
static const struct query dynatrace_ratio = {"dynatrace", "errors:default(0) / (total)", false};
static const struct query *const prompt[] = {&datadog, &datadog_ratio, &dynatrace_ratio};
static const struct query *const settling[] = {&cloudwatch, &cloudwatch_filled, &datadog_filled,
                                               &dynatrace_filled};

struct release {
    const struct query *query;
    const char *strategy;            /* members of the analysis, in JSON */
    const char *interval, *window;   /* of the analysis and of the metric; NULL = 1m */
    const char *bounds;              /* NULL = a maximum of 5 */
    const char *bake_time;           /* or NULL */
    const char *judge;               /* or NULL */
    double usual_errors;             /* of both versions, in each minute */
    int64_t late_ms, grows_ms;       /* a minute shows so long after its end, and then grows */
    const char *member, *breaks_at;  /* the version breaks when this member of the status is so */
    bool is_bad, has_one_bad_minute; /* from the start; or only in its first whole minute */
};
#define STEPS "\"stepWeights\":[10,25,50]"

static struct opworld w;
static struct http_client web;
static struct release release;
/* Wall times. A step begins with the check that lets the release take it. */
static int64_t first_query_ms, last_query_ms, broken_ms;

static int64_t wall_ms(void)
{
    return w.start_ms + w.now_ms;
}

static double errors_in(int64_t minute_ms)
{
    const int64_t age_ms = wall_ms() - (minute_ms + MINUTE) - release.late_ms;
    const int64_t bad_ms = broken_ms < minute_ms + MINUTE ? minute_ms + MINUTE - broken_ms : 0;
    const double errors = 100 * (double)least(bad_ms, MINUTE) / MINUTE;

    if (release.has_one_bad_minute)
        return minute_ms == first_query_ms / MINUTE * MINUTE ? 100 : 0;
    return age_ms < release.grows_ms ? errors * (double)age_ms / (double)release.grows_ms : errors;
}

/* The start of the time that the request asks about. */
static int64_t start_of(const struct http_request *req)
{
    const char *from = strstr(req->url, "from=");
    char text[] = "0000-00-00T00:00:00Z";
    int64_t ms = 0;

    if (from)
        return strtoll(from + strlen("from="), NULL, 10) * SECOND;
    from = strstr(req->body, "StartTime=") + strlen("StartTime=");
    for (char *to = text; *to; to++, from += *from == '%' ? 3 : 1)
        *to = (char)(*from == '%' ? ':' : *from);
    ck_assert(kube_time_parse(text, &ms));
    return ms;
}

static void write_answer(int64_t start_ms, bool of_primary, struct strbuf *out)
{
    struct strbuf times = STRBUF_INIT, values = STRBUF_INIT, points = STRBUF_INIT;
    char time[KUBE_TIME_MAX];

    for (int64_t at = (start_ms + MINUTE - 1) / MINUTE * MINUTE; at < wall_ms(); at += MINUTE) {
        const bool has_arrived = at + MINUTE + release.late_ms <= wall_ms();
        const double value =
            has_arrived ? release.usual_errors + (of_primary ? 0 : errors_in(at)) : 0;

        if (!has_arrived && !release.query->fills)
            continue;
        kube_time_format(time, at);
        strbuf_addf(&times, "<member>%s</member>", time);
        strbuf_addf(&values, "<member>%d</member>", (int)value);
        strbuf_addf(&points, "%s[%lld,%d]", points.len > 0 ? "," : "", (long long)at, (int)value);
    }
    if (strcmp(release.query->type, "datadog") == 0)
        strbuf_addf(out, "{\"series\":[{\"interval\":60,\"pointlist\":[%s]}]}",
                    strbuf_str(&points));
    else
        strbuf_addf(out,
                    "<GetMetricDataResponse><GetMetricDataResult><MetricDataResults><member>"
                    "<Id>m</Id><Timestamps>%s</Timestamps><Values>%s</Values></member>"
                    "</MetricDataResults></GetMetricDataResult></GetMetricDataResponse>",
                    strbuf_str(&times), strbuf_str(&values));
    strbuf_release(&times);
    strbuf_release(&values);
    strbuf_release(&points);
}

/* Dynatrace is asked for one minute at a time. */
static void write_minute(const char *url, struct strbuf *out)
{
    const char *from = strstr(url, "from=");
    const int64_t at = from ? strtoll(from + strlen("from="), NULL, 10) : 0;

    strbuf_addf(out, "{\"result\":[{\"data\":[{\"values\":[%d]}]}]}",
                at + MINUTE + release.late_ms <= wall_ms() ? (int)errors_in(at) : 0);
}

static const cJSON *status(void)
{
    return json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status");
}

static bool status_is(const char *member, const char *value)
{
    if (cJSON_IsNumber(json_get(status(), member)))
        return json_int(status(), member, -1) == strtoll(value, NULL, 10);
    return strcmp(json_text(status(), member), value) == 0;
}

static int source(void *self, const struct http_request *req, struct http_response *ret)
{
    struct strbuf body = STRBUF_INIT;
    int rc;

    if (!strstr(req->url, "://source"))
        return web.perform(self, req, ret);
    if (status_is("phase", "Progressing")) {
        if (broken_ms == NEVER && release.member && status_is(release.member, release.breaks_at))
            broken_ms = last_query_ms;
        first_query_ms = first_query_ms ? first_query_ms : wall_ms();
        last_query_ms = wall_ms();
    }
    if (strstr(req->url, "/api/v2/metrics"))
        write_minute(req->url, &body);
    else if (!strstr(req->url, "/validate"))
        write_answer(start_of(req), req->body && strstr(req->body, "-primary"), &body);
    memset(ret, 0, sizeof *ret);
    rc = http_response_fill(ret, 200, NULL, 0, strbuf_str(&body), body.len);
    strbuf_release(&body);
    return rc;
}

static void install(void)
{
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text,
                "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: test}, stringData:\n"
                " {datadog_api_key: made-up-1, datadog_application_key: made-up-2,\n"
                "  dynatrace_token: made-up-5,\n"
                "  AWS_ACCESS_KEY_ID: made-up-3, AWS_SECRET_ACCESS_KEY: made-up-4}}\n---\n"
                "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate,\n"
                " metadata: {name: m, namespace: test}, spec: {query: '%s', provider:\n"
                "  {type: %s, region: eu-west-1, address: 'http://source', secretRef: {name: s}}}}",
                release.query->text, release.query->type);
    opworld_apply(&w, strbuf_str(&text));
    opworld_install(&w, "istio", OPWORLD_STEPS);
    strbuf_clear(&text);
    /* The deadline and the error budget are as short as they can be: two checks. */
    strbuf_addf(&text,
                "{\"spec\":{\"progressDeadlineSeconds\":20,\"analysis\":{\"interval\":\"%s\","
                "\"stepWeight\":null,\"maxWeight\":null,%s,\"metrics\":[{\"name\":\"m\","
                "\"interval\":\"%s\",\"thresholdRange\":{%s},\"templateRef\":{\"name\":\"m\"}}]}}}",
                release.interval ? release.interval : "1m",
                release.strategy ? release.strategy : STEPS, release.window ? release.window : "1m",
                release.bounds ? release.bounds : "\"max\":5");
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  strbuf_str(&text));
    strbuf_release(&text);
    opworld_annotate(&w, "metric-error-budget", "2");
    if (release.bake_time)
        opworld_annotate(&w, "watch", release.bake_time);
    if (release.judge)
        opworld_annotate(&w, "judge.m", release.judge);
}

/* Run a release to its end. Returns the seconds from its first query to its last. */
static int64_t run(struct release r, const char *phase)
{
    if (w.k)
        opworld_release(&w);
    release = r;
    first_query_ms = last_query_ms = 0;
    broken_ms = r.is_bad ? 0 : NEVER;
    opworld_init(&w, 1);
    web = w.web;
    w.web.perform = source;
    install();
    opworld_run_for(&w, 200 * SECOND);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 30 * MINUTE);
    ck_assert_msg(status_is("phase", phase), "not %s: %.3000s", phase, strbuf_str(&w.log));
    return (last_query_ms - first_query_ms + SECOND / 2) / SECOND;
}

static void end(void)
{
    opworld_release(&w);
    w.k = NULL;
}

START_TEST(data_that_have_not_arrived_promote_no_bad_version)
{
    run((struct release){.query = settling[_i], .late_ms = 70 * SECOND, .is_bad = true}, "Failed");
    ck_assert(opworld_events_hold(&w, "m 100.00 > 5"));
    ck_assert(!opworld_events_hold(&w, "canary weight 25"));
    end();
}
END_TEST

#define AB "\"iterations\":5,\"match\":[{\"headers\":{\"x\":{\"exact\":\"y\"}}}]"
static const struct release last_steps[] = {
    {.member = "canaryWeight", .breaks_at = "50"},
    {.member = "canaryWeight", .breaks_at = "50", .interval = "10s", .window = "10s"},
    {.member = "canaryWeight", .breaks_at = "100", .bake_time = "1m"},
    {.member = "iterations", .breaks_at = "4", .strategy = "\"iterations\":3"},
    {.member = "iterations", .breaks_at = "5", .strategy = AB},
};

START_TEST(a_version_that_breaks_at_its_last_step_is_not_promoted)
{
    for (size_t i = 0; i < COUNT(settling); i++) {
        struct release r = last_steps[_i];

        r.query = settling[i];
        r.late_ms = 70 * SECOND;
        run(r, "Failed");
        ck_assert(opworld_events_hold(&w, r.bake_time ? "during the watch" : "threshold reached"));
        r.member = NULL;
        run(r, "Succeeded");
        ck_assert(status_is("failedChecks", "0"));
    }
    end();
}
END_TEST

/* Two of the three checks take three minutes instead of one. The first begins the measured time. */
START_TEST(a_healthy_version_waits_at_its_first_check_and_its_last)
{
    ck_assert_int_eq(run((struct release){.query = settling[_i]}, "Succeeded"), 6 * 60);
    ck_assert(opworld_events_hold(&w, "a window of the last step counts two minutes after"));
    end();
}
END_TEST

START_TEST(other_queries_do_not_wait)
{
    const struct query *query = prompt[_i];

    ck_assert_int_eq(run((struct release){.query = query}, "Succeeded"), 2 * 60);
    end();
}
END_TEST

START_TEST(a_value_above_the_maximum_fails_at_once)
{
    ck_assert_int_eq(run((struct release){.query = settling[_i], .is_bad = true}, "Failed"), 60);
    end();
}
END_TEST

START_TEST(one_bad_minute_fails_one_check)
{
    run((struct release){.query = settling[_i], .has_one_bad_minute = true}, "Succeeded");
    ck_assert(status_is("failedChecks", "1"));
    end();
}
END_TEST

/* Both versions are above the maximum, so each of the newest windows is, and is excused. */
START_TEST(a_value_that_the_primary_excuses_must_have_settled_too)
{
    struct release r = {.query = &cloudwatch_by_side,
                        .judge = "threshold if-primary-fails=pass",
                        .usual_errors = 6,
                        .late_ms = 70 * SECOND};

    run(r, "Succeeded");
    ck_assert(status_is("failedChecks", "0"));
    r.member = "canaryWeight";
    r.breaks_at = "50";
    run(r, "Failed");
    end();
}
END_TEST

/* Here the count stands for requests. */
START_TEST(a_sum_that_still_grows_breaks_no_minimum)
{
    run((struct release){.query = &cloudwatch, .bounds = "\"min\":90", .grows_ms = 90 * SECOND,
                         .is_bad = true},
        "Succeeded");
    ck_assert(status_is("failedChecks", "0"));
    end();
}
END_TEST

START_TEST(the_reason_of_a_rollback_gives_a_late_value_s_age_and_a_cure_that_works)
{
    struct release r = {.query = _i ? &cloudwatch_by_side : &cloudwatch, .late_ms = 200 * SECOND};
    struct strbuf text = STRBUF_INIT;
    const char *reason, *cure;
    char window[] = "0m";

    run(r, "Failed");
    json_add_to(&text, json_get(status(), "conditions"));
    reason = strbuf_str(&text);
    ck_assert_msg(strstr(reason, "the newest value is ") && !strstr(reason, "Values"), "%s",
                  reason);
    cure = strstr(reason, "write interval: ");
    ck_assert_msg(cure != NULL, "%s", reason);
    window[0] = cure[strlen("write interval: ")];
    r.window = window;
    strbuf_release(&text);
    run(r, "Succeeded");
    end();
}
END_TEST

static const struct test tests[] = {
    GROUP("operator", .timeout_s = 120),
    TEST_EACH(data_that_have_not_arrived_promote_no_bad_version, settling),
    TEST_EACH(a_version_that_breaks_at_its_last_step_is_not_promoted, last_steps),
    TEST_EACH(a_healthy_version_waits_at_its_first_check_and_its_last, settling),
    TEST_EACH(other_queries_do_not_wait, prompt),
    TEST_EACH(a_value_above_the_maximum_fails_at_once, settling),
    TEST_EACH(one_bad_minute_fails_one_check, settling),
    TEST(a_value_that_the_primary_excuses_must_have_settled_too),
    TEST(a_sum_that_still_grows_breaks_no_minimum),
    TEST_TIMES(the_reason_of_a_rollback_gives_a_late_value_s_age_and_a_cure_that_works, 2),
};

int main(void)
{
    return suite_run("late data", tests, COUNT(tests));
}
