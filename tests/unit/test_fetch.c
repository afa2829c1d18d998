/* The past, asked of servers that limit, postpone or refuse. Real ones: tests/sources/audit.sh. */
#include <check.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tools/audit/fetch/fetch.h"
#include "tools/init/series/prometheus.h"
#include "adapters/metrics/providers/matrix.h"
#include "tests/support/suite.h"

static struct {
    long span_max_s;         /* longer ranges are refused; 0 = none is */
    int bad_from, bad_count; /* these requests get `status`, `body` and `retry_after` */
    int status;
    const char *body, *retry_after;
    int samples; /* in ten minutes */
    long thinned_until_s; /* older samples are a minute apart */
    bool is_quiet;        /* in each day a request an hour, and no series for its first 4 hours */
    int requests, refusals;
    int64_t slept_ms;
} fake;

static long parameter(const char *url, const char *name)
{
    return strtol(strstr(url, name) + strlen(name), NULL, 10);
}

static int refuse(struct http_response *r, int status, const char *body)
{
    const struct http_header header = {"Retry-After", fake.retry_after};

    fake.refusals++;
    return http_response_fill(r, status, &header, fake.retry_after ? 1 : 0, body, strlen(body));
}

/* -1 = no value */
static int value_at(const char *url, long at_s)
{
    const bool is_thinned = at_s < fake.thinned_until_s;

    if (strstr(url, "count_over"))
        return is_thinned ? 10 : fake.samples;
    if (fake.is_quiet)
        return at_s % 86400 > 3600 && at_s % 86400 <= 5 * 3600 ? -1 : at_s % 3600 == 0;
    if (is_thinned && !strstr(url, "%5B120s%5D")) /* a rate needs two samples */
        return -1;
    return strstr(url, "bad") ? 6 : 600;
}

/* Each slot has 600 requests, of which 6 fail. */
static int perform(void *self, const struct http_request *req, struct http_response *r)
{
    long start = parameter(req->url, "&start="), end = parameter(req->url, "&end=");
    struct strbuf body = STRBUF_INIT;
    int rc;

    (void)self;
    if (++fake.requests >= fake.bad_from && fake.requests < fake.bad_from + fake.bad_count)
        return refuse(r, fake.status, fake.body);
    if (fake.span_max_s > 0 && end - start > fake.span_max_s)
        return refuse(r, 400, "{\"error\":\"the range exceeds the limit\"}");
    strbuf_adds(&body, "{\"data\":{\"resultType\":\"matrix\",\"result\":[{\"values\":[");
    for (long at = start; at <= end && !strstr(req->url, "vector");
         at += parameter(req->url, "&step="))
        strbuf_addf(&body, "%s[%ld,\"%d\"]", at > start ? "," : "", at, value_at(req->url, at));
    strbuf_adds(&body, "]}]}}");
    rc = http_response_fill(r, 200, NULL, 0, strbuf_str(&body), body.len);
    strbuf_release(&body);
    return rc;
}

static int64_t now_ms(void *self)
{
    (void)self;
    return fake.slept_ms;
}

static void sleep_ms(void *self, int64_t ms)
{
    (void)self;
    fake.slept_ms += ms;
}

static const struct http_client http = {.perform = perform};
static const struct clock fake_clock = {.wall_ms = now_ms, .mono_ms = now_ms, .sleep_ms = sleep_ms};
static struct fetch_server server;
static struct arena *arena;
static const char *error;
static ms_t scrape_ms;

static void start(void)
{
    memset(&fake, 0, sizeof fake);
    fake.samples = 40;
    server = (struct fetch_server){
        .http = &http, .clock = &fake_clock, .since_ms = 7 * DAY_MS, .until_ms = 20000 * DAY_MS};
    arena = arena_new(0);
}

static void stop(void)
{
    arena_free(arena);
}

/* If it succeeds, every slot is there, and was counted once. */
static int fetch(void)
{
    const struct metric_provider *p = metric_provider_new(
        arena, &(struct metric_provider_spec){.type = "prometheus", .address = "http://p.invalid"},
        &error);
    struct history h;
    const struct primary_series series = {.all = "all", .failed = "bad"};
    int rc = fetch_history(&server, &(struct fetch_request){.series = &series, .of_errors = p},
                           arena, &h, &error);

    if (rc == 0) {
        struct history_sum sum = history_sum(&h, 0, h.count);

        ck_assert_int_eq(sum.slots, 7 * DAY_MS / h.step_ms);
        ck_assert_uint_eq(sum.requests, fake.is_quiet ? 7 * 20 : (uint64_t)sum.slots * 600);
        ck_assert(fake.is_quiet || sum.failed == (uint64_t)sum.slots * 6);
        scrape_ms = h.scrape_ms;
        history_release(&h);
    }
    return rc;
}

static void refuse_from_the_third(int count, int status, const char *body)
{
    fake.bad_from = 3;
    fake.bad_count = count;
    fake.status = status;
    fake.body = body;
}

START_TEST(a_limit_of_six_hours_is_found_and_remembered)
{
    fake.span_max_s = 6L * 3600;
    ck_assert_int_eq(fetch(), 0);
    fake.refusals = 0;
    ck_assert_int_eq(fetch(), 0);
    ck_assert_int_le(fake.refusals, 3); /* one for each query */
}
END_TEST

static const char *const busy_bodies[] = {"Service Unavailable", "runtime config is not loaded",
                                          "{\"timestamp\":1,\"status\":503}"};

START_TEST(a_server_that_starts_is_waited_for)
{
    refuse_from_the_third(2, 503, busy_bodies[_i]);
    ck_assert_int_eq(fetch(), 0);
    ck_assert_int_eq(fake.slept_ms, 1000 + 2000);
    ck_assert_uint_eq(server.accepted[FETCH_COUNTER], 0);
}
END_TEST

START_TEST(a_query_that_times_out_is_halved)
{
    refuse_from_the_third(1, 503, "{\"errorType\":\"timeout\",\"error\":\"query timed out\"}");
    ck_assert_int_eq(fetch(), 0);
    ck_assert_int_eq(fake.slept_ms, 0);
    ck_assert_uint_eq(server.accepted[FETCH_COUNTER], 5000);
}
END_TEST

START_TEST(retry_after_is_obeyed_for_a_minute_at_most)
{
    refuse_from_the_third(1, 429, "");
    fake.retry_after = "3600";
    ck_assert_int_eq(fetch(), 0);
    ck_assert_int_eq(fake.slept_ms, 60000);
}
END_TEST

START_TEST(a_server_that_stays_busy_counts_as_down)
{
    refuse_from_the_third(100, 429, "slow down");
    ck_assert_int_eq(fetch(), -EIO);
    ck_assert_str_eq(error, "the server answers 429: slow down");
    ck_assert(server.is_down);
    ck_assert_int_eq(fake.refusals, 4);
}
END_TEST

static const struct {
    int count, status;
    bool gets_answer, is_unavailable;
    int slept_s;
} refusals_of_init[] = {
    {3, 429, true, false, 1 + 2 + 4},  {4, 429, false, true, 1 + 2 + 4}, {1, 502, true, false, 1},
    {4, 503, false, false, 1 + 2 + 4}, {1, 422, false, false, 0},
};

START_TEST(init_waits_for_a_busy_server_too)
{
    const struct metric_provider_spec spec = {.type = "prometheus", .address = "http://p.invalid"};
    struct prometheus p = {metric_provider_new(arena, &spec, &error), &http, &fake_clock,
                           .at_ms = server.until_ms};

    refuse_from_the_third(refusals_of_init[_i].count, refusals_of_init[_i].status, "no");
    fake.bad_from = 1;
    ck_assert_int_eq(prometheus_ask(&p, arena, "all", NULL, &error) != NULL,
                     refusals_of_init[_i].gets_answer);
    ck_assert_int_eq(p.is_unavailable, refusals_of_init[_i].is_unavailable);
    ck_assert_int_eq(fake.slept_ms / 1000, refusals_of_init[_i].slept_s);
}
END_TEST

START_TEST(a_login_page_is_named)
{
    refuse_from_the_third(1, 200, "<!DOCTYPE html><html><body>Sign in</body></html>");
    ck_assert_int_eq(fetch(), -EIO);
    ck_assert_str_eq(error, HTTP_PAGE_WORDS);
}
END_TEST

START_TEST(checks_get_todays_scrape_interval_from_a_store_that_thins_old_samples)
{
    fake.thinned_until_s = (server.until_ms - 2 * DAY_MS) / 1000;
    ck_assert_int_eq(fetch(), 0);
    ck_assert_int_eq(scrape_ms, 15000);
}
END_TEST

START_TEST(hours_in_which_new_pods_wait_for_their_first_request_count)
{
    fake.is_quiet = true;
    ck_assert_int_eq(fetch(), 0);
}
END_TEST

static const int scrapes_s[] = {5, 10, 12, 15, 20, 30, 40, 60, 120};

START_TEST(the_scrape_interval_is_found)
{
    fake.samples = 600 / scrapes_s[_i];
    ck_assert_int_eq(fetch(), 0);
    ck_assert_int_eq(scrape_ms, (ms_t)scrapes_s[_i] * 1000);
}
END_TEST

static const struct {
    const char *text;
    double value; /* -1 = no sample */
} counts[] = {
    {"0", 0},
    {"612.0714285714286", 612.0714285714286},
    {"0.008333333333333333", 1.0 / 120},
    {"2.50000000000000000000000001", 2.5},
    {"9999999999999999999", 1e19},
    {"100000000000000000000.5", 1e20},
    {"1.2500000000000000000e+06", 1.25e6},
    {"1.00000000000000000000x", -1},
    {"1.2.3", -1},
    {"NaN", -1},
    {"", -1},
};

static void keep_value(void *ctx, double le, int64_t at_ms, double value)
{
    (void)le;
    ck_assert_int_eq(at_ms, 1700000060500);
    *(double *)ctx = value;
}

START_TEST(a_count_is_read_with_any_number_of_digits)
{
    char text[200];
    double value = -1;

    snprintf(
        text, sizeof text,
        "{\"data\":{\"resultType\":\"matrix\",\"result\":[{\"values\":[[1700000060.5,\"%s\"]]}]}}",
        counts[_i].text);
    ck_assert_ptr_null(matrix_read(text, strlen(text), keep_value, &value));
    ck_assert_double_eq_tol(value, counts[_i].value, 1e-14 * (counts[_i].value + 2));
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_count_is_read_with_any_number_of_digits, counts),
    GROUP("fetch", .setup = start, .teardown = stop),
    TEST(a_limit_of_six_hours_is_found_and_remembered),
    TEST_EACH(a_server_that_starts_is_waited_for, busy_bodies),
    TEST(a_query_that_times_out_is_halved),
    TEST(retry_after_is_obeyed_for_a_minute_at_most),
    TEST(a_server_that_stays_busy_counts_as_down),
    TEST(a_login_page_is_named),
    TEST(checks_get_todays_scrape_interval_from_a_store_that_thins_old_samples),
    TEST(hours_in_which_new_pods_wait_for_their_first_request_count),
    TEST_EACH(the_scrape_interval_is_found, scrapes_s),
    TEST_EACH(init_waits_for_a_busy_server_too, refusals_of_init),
};

int main(void)
{
    return suite_run("fetch", tests, COUNT(tests));
}
