/*
 * The operator against a store that answers for the past, as VictoriaMetrics does by default
 * (adapters/operator/ask/late_store.c). A step shows in the store one scrape after it began.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/base/url.h"
#include "adapters/metrics/providers/store_delay.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"
#include "tests/support/user.h"

#define SCRAPE_MS (7 * SECOND_MS)
#define POD_START_MS (25 * SECOND_MS) /* as user.h says */
#define WEIGHTS "    stepWeights: [25, 50]\n"
#define LATE_WORDS "it waits for the newest data of a metric to arrive"

struct plan {
    const char *strategy;
    const char *member; /* of the status, which has the value `last` at the last step */
    int64_t last;
    const char *annotation, *value; /* or NULL */
    const char *provider;           /* NULL = istio */
};
static const struct plan by_weight = {WEIGHTS, "canaryWeight", .last = 50};
static const struct plan in_place = {WEIGHTS, "canaryWeight", 50, "in-place", "true", "kubernetes"};
static const struct plan plans[] = {
    {WEIGHTS, "canaryWeight", .last = 50},
    {WEIGHTS, "canaryWeight", 100, "watch", "30s", NULL},
    {WEIGHTS, "canaryWeight", 50, "judge.request-success-rate", "consecutive n=2", NULL},
    {WEIGHTS, "canaryWeight", 50, "weight-by", "pods", "kubernetes"},
    {"    iterations: 3\n", "iterations", .last = 4},
    {"    iterations: 3\n    match: [{headers: {x: {exact: z}}}]\n", "iterations", .last = 3},
};

static struct store {
    ms_t delay_ms;
    ms_t late_ms;    /* its samples arrive so late */
    ms_t scrape_ms;  /* from a step to its first scrape; 0 = SCRAPE_MS */
    int time_status; /* of its answer to vector(time()); 0 = 200 */
    bool breaks;     /* the version fails 30% of its requests at its last step */
    bool is_silent;  /* the version has no series */
    bool is_dead;    /* the version fails every request */
    /* Wall times between which an earlier version failed every request; 0 = none did. */
    int64_t errors_from_ms, errors_to_ms;
} store;
static struct plan plan;
static struct http_client web;
/* Wall times: the first step, the last step, and the last query for the metric. */
static int64_t first_ms, last_ms, checked_ms;
static int time_queries;

static int64_t wall_ms(void)
{
    return w.start_ms + w.now_ms;
}

static const cJSON *status(void)
{
    return json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status");
}

static bool has_phase(const char *name, const char *phase)
{
    return strcmp(opworld_status(&w, name, "phase"), phase) == 0;
}

/* The first check of a step finds the step's time in the status. */
static void note_steps(void)
{
    const bool starts_pods = plan.annotation && strcmp(plan.annotation, "in-place") == 0;
    const int64_t at_ms = json_time(status(), "lastTransitionTime") + starts_pods * POD_START_MS;

    first_ms = first_ms ? first_ms : at_ms;
    if (last_ms == 0 && json_int(status(), plan.member, 0) == plan.last)
        last_ms = at_ms;
    checked_ms = wall_ms();
}

static bool shows(int64_t step_ms)
{
    const ms_t scrape_ms = store.scrape_ms > 0 ? store.scrape_ms : SCRAPE_MS;

    return step_ms > 0 && wall_ms() - store.delay_ms - store.late_ms >= step_ms + scrape_ms;
}

/* The metric's window is one minute long. */
static bool shows_old_errors(void)
{
    return shows(store.errors_from_ms) &&
           wall_ms() - store.delay_ms - MINUTE_MS < store.errors_to_ms;
}

static int respond(struct http_response *ret, int code, const double *value)
{
    struct strbuf body = STRBUF_INIT;
    int rc;

    strbuf_adds(&body, "{\"data\":{\"result\":[");
    if (value)
        strbuf_addf(&body, "{\"value\":[%lld,\"%.3f\"]}", (long long)wall_ms() / 1000, *value);
    strbuf_adds(&body, "]}}");
    memset(ret, 0, sizeof *ret);
    rc = http_response_fill(ret, code, NULL, 0, strbuf_str(&body), body.len);
    strbuf_release(&body);
    return rc;
}

/* Answer the queries about podinfo. Those about other Canaries always pass. */
static int late_store(void *self, const struct http_request *req, struct http_response *ret)
{
    if (strstr(req->url, "query=vector%28time")) {
        time_queries++;
        return respond(ret, store.time_status ? store.time_status : 200,
                       &(double){(double)(wall_ms() - store.delay_ms) / 1000});
    }
    if (strstr(req->url, "query=max%28timestamp%28")) /* the next sample is due */
        return respond(ret, 200,
                       &(double){(double)(wall_ms() - store.delay_ms - store.late_ms) / 1000});
    if (!strstr(req->url, "/api/v1/query") || !strstr(req->url, "podinfo") ||
        strstr(req->url, "-primary") || !has_phase("podinfo", "Progressing"))
        return web.perform(self, req, ret);
    note_steps();
    if (shows_old_errors())
        return respond(ret, 200, &(double){0});
    if (store.is_silent || !shows(first_ms - store.late_ms))
        return respond(ret, 200, NULL);
    if (store.is_dead && strstr(req->url, "%2A+100")) /* the share, and not the count */
        return respond(ret, 200, &(double){0});
    return respond(ret, 200, &(double){store.breaks && shows(last_ms) ? 70 : 100});
}

static void prepare(struct plan p, struct store s)
{
    plan = p;
    store = s;
    first_ms = last_ms = checked_ms = time_queries = 0;
    web = w.web;
    w.web.perform = late_store;
    w.metric = 100;
    w.hooks_allow = true;
    opworld_install(&w, plan.provider ? plan.provider : "istio", plan.strategy);
    opworld_patch(&w, USER_TARGET, "{\"spec\":{\"replicas\":4}}");
    opworld_patch(&w, USER_CANARY, "{\"spec\":{\"analysis\":{\"interval\":\"30s\"}}}");
    if (plan.annotation)
        opworld_annotate(&w, plan.annotation, plan.value);
}

static void deploy(void)
{
    opworld_run_for(&w, 3 * MINUTE_MS);
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void expect_phase(const char *phase)
{
    ck_assert_msg(has_phase("podinfo", phase), "not %s: %.3000s", phase, strbuf_str(&w.log));
}

/* Run a release to its end. Returns the seconds from its last step to its last check. */
static int64_t release_ends(const char *phase)
{
    deploy();
    opworld_run_for(&w, 20 * MINUTE_MS);
    expect_phase(phase);
    return (checked_ms - last_ms) / SECOND_MS;
}

static const struct store usual = {.delay_ms = 30 * SECOND_MS};
static const struct store usual_and_bad = {.delay_ms = 30 * SECOND_MS, .breaks = true};

/* ---- the last step ---- */

START_TEST(a_version_that_breaks_at_its_last_step_is_rolled_back)
{
    prepare(plans[_i], usual_and_bad);
    release_ends("Failed");
    ck_assert(opworld_events_hold(&w, "success rate 70.00% < 99%"));
}
END_TEST

START_TEST(a_healthy_version_is_promoted_one_check_later)
{
    prepare(plans[_i], usual);
    ck_assert_int_eq(release_ends("Succeeded"), 60);
    ck_assert(!opworld_events_hold(&w, "no values found"));
}
END_TEST

static const struct pace {
    const char *interval;
    ms_t delay_s;
    int64_t last_step_s;
} paces[] = {
    {"10s", 30, 40}, {"1m", 30, 120}, {"1m", 15, 60},   {"75s", 30, 75},
    {"30s", 0, 30},  {"10s", 1, 10},  {"1m", 300, 360},
};

START_TEST(the_last_step_lasts_until_the_store_has_seen_most_of_an_interval)
{
    struct strbuf patch = STRBUF_INIT;

    prepare(by_weight, (struct store){.delay_ms = paces[_i].delay_s * SECOND_MS});
    strbuf_addf(&patch,
                "{\"spec\":{\"progressDeadlineSeconds\":20,"
                "\"analysis\":{\"threshold\":1,\"interval\":\"%s\"}}}",
                paces[_i].interval);
    opworld_patch(&w, USER_CANARY, strbuf_str(&patch));
    strbuf_release(&patch);
    ck_assert_int_eq(release_ends("Succeeded"), paces[_i].last_step_s);
}
END_TEST

START_TEST(the_latest_store_takes_as_long_as_the_commands_say)
{
    const struct spec spec = {.analysis.interval_ms = 30 * SECOND_MS};
    const ms_t step_ms = spec.analysis.interval_ms + store_wait_ms(&spec, STORE_DELAY_MAX_MS);

    prepare(by_weight, (struct store){.delay_ms = STORE_DELAY_MAX_MS});
    ck_assert_int_eq(release_ends("Succeeded"), step_ms / SECOND_MS);
    ck_assert_int_eq((last_ms - first_ms) / SECOND_MS, step_ms / SECOND_MS);
}
END_TEST

START_TEST(a_failing_value_counts_at_once)
{
    prepare(by_weight, (struct store){.delay_ms = 20 * SECOND_MS, .breaks = true});
    ck_assert_int_eq(release_ends("Failed"), 60); /* two checks */
}
END_TEST

START_TEST(a_version_without_series_is_still_rolled_back)
{
    prepare(by_weight, (struct store){.delay_ms = 30 * SECOND_MS, .is_silent = true});
    release_ends("Failed");
    ck_assert_int_eq((checked_ms - first_ms) / SECOND_MS, 30 + 60 + 30); /* delay, minute, check */
}
END_TEST

START_TEST(a_scrape_every_minute_fails_no_check)
{
    prepare(by_weight, (struct store){.delay_ms = 30 * SECOND_MS, .scrape_ms = 55 * SECOND_MS});
    opworld_patch(&w, USER_CANARY,
                  "{\"spec\":{\"analysis\":{\"threshold\":1,\"interval\":\"10s\"}}}");
    release_ends("Succeeded");
}
END_TEST

START_TEST(the_checks_that_waited_for_the_store_fail_with_a_dead_version)
{
    prepare(by_weight, (struct store){.delay_ms = (30 + 10 * _i) * SECOND_MS, .is_dead = true});
    opworld_patch(&w, USER_CANARY,
                  "{\"spec\":{\"analysis\":{\"threshold\":8,\"interval\":\"10s\"}}}");
    release_ends("Failed");
    ck_assert_int_eq((checked_ms - first_ms) / SECOND_MS, 8 * 10);
}
END_TEST

/* ---- samples that arrive late ---- */

START_TEST(late_samples_hold_the_promotion_too)
{
    prepare(by_weight, (struct store){.late_ms = 30 * SECOND_MS, .breaks = _i});
    ck_assert_int_eq(release_ends(_i ? "Failed" : "Succeeded"), _i ? 90 : 60);
}
END_TEST

START_TEST(late_samples_add_two_minutes_at_most)
{
    prepare(by_weight, (struct store){.late_ms = 4 * MINUTE_MS});
    ck_assert_int_eq(release_ends("Succeeded"), 30 + 120);
}
END_TEST

static const struct counter {
    const char *query, *selector; /* NULL = the store is not asked */
} counters[] = {
    {"sum(rate(errors[1m])) / sum(rate(all[1m]))", "all"},
    {"sum(rate(a {path=~\"/x\\\\.}\"} [1m])) # rate(b[1m])", "a {path=~\"/x\\\\.}\"}"},
    {"sum(increase({__name__=\"a\"}[1m])) or vector(0)", "{__name__=\"a\"}"},
    {"max(memory_bytes)", "memory_bytes"},
    {"rate(a[1m]) / on() limit", "a"},
    {"vector(1)", NULL},
    {"rate(a) default 0", NULL},
};

static int note_query(void *self, const struct http_request *req, struct http_response *ret)
{
    (void)self;
    strbuf_adds(&w.queries, req->url);
    return respond(ret, 200, NULL);
}

START_TEST(the_age_of_samples_is_that_of_the_last_counter)
{
    struct arena *arena = arena_new(METRIC_BODY_MAX);
    const char *why, *asked, *selector = counters[_i].selector;
    const struct metric_provider *p = metric_provider_new(
        arena, &(struct metric_provider_spec){.type = "prometheus", .address = "http://p"}, &why);
    const struct http_client http = {.perform = note_query};
    struct url_query sent;

    ck_assert_int_eq(store_samples_ask(p, &http, &w.clock, counters[_i].query, 0, arena).age_ms, 0);
    asked = strchr(strbuf_str(&w.queries), '?');
    ck_assert_int_eq(asked != NULL, selector != NULL);
    if (asked && selector) {
        url_query_parse(arena, asked + 1, &sent);
        ck_assert_msg(
            strstr(sent.items[0].value, arena_printf(arena, "max(timestamp(%s))", selector)),
            "%s", sent.items[0].value);
    }
    arena_free(arena);
}
END_TEST

/* ---- the version before ---- */

static void deploy_bad_version_and_fix(void)
{
    user_waits(3 * MINUTE_MS);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    while (json_int(status(), "canaryWeight", 0) == 0)
        user_waits(SECOND_MS);
    store.errors_from_ms = wall_ms();
    store.errors_to_ms = INT64_MAX;
    while (!has_phase("podinfo", "Failed"))
        user_waits(SECOND_MS);
    store.errors_to_ms = wall_ms();
    first_ms = last_ms = 0;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    user_waits(10 * MINUTE_MS);
}

START_TEST(a_fix_waits_until_the_store_shows_no_old_errors)
{
    const int64_t delay_s = _i * 30;

    prepare(by_weight, (struct store){.delay_ms = delay_s * SECOND_MS});
    opworld_patch(&w, USER_CANARY, "{\"spec\":{\"analysis\":{\"interval\":\"10s\"}}}");
    user_acts(&w, deploy_bad_version_and_fix);
    expect_phase("Succeeded");
    /* Its first step comes within an interval of the time when the window is clear. */
    ck_assert_int_le((first_ms - store.errors_to_ms) / SECOND_MS, 60 + delay_s + 10);
}
END_TEST

/* ---- stores that do not tell ---- */

START_TEST(a_store_that_refuses_the_question_holds_nothing)
{
    prepare(by_weight, (struct store){.time_status = _i ? 400 : 403});
    ck_assert_int_eq(release_ends("Succeeded"), 30);
}
END_TEST

START_TEST(a_busy_store_is_assumed_to_be_30_seconds_behind)
{
    struct store busy = _i ? usual_and_bad : usual;

    busy.time_status = _i ? 429 : 503;
    prepare(by_weight, busy);
    ck_assert_int_eq(release_ends(_i ? "Failed" : "Succeeded"), _i ? 90 : 60);
    ck_assert(opworld_events_hold(&w, "its store did not say how late it is"));
}
END_TEST

START_TEST(without_the_deviation_the_store_is_not_asked_and_the_version_is_promoted)
{
    w.options.deviations =
        _i ? PROFILE_FLAGGER_1_44 : deviations_without(DEVIATIONS_ALL, DEV_NEWEST_WINDOW);
    prepare(by_weight, usual_and_bad);
    release_ends("Succeeded");
    ck_assert_int_eq(time_queries, 0);
}
END_TEST

/* ---- what may happen during the wait ---- */

/* The operator restarts every 20 seconds, which is less than the wait and than an interval. */
START_TEST(restarts_neither_end_the_wait_nor_make_it_endless)
{
    prepare(by_weight, (struct store){.delay_ms = 90 * SECOND_MS, .breaks = _i});
    deploy();
    for (int i = 0; i < 45; i++)
        opworld_run_for(&w, 20 * SECOND_MS);
    expect_phase(_i ? "Failed" : "Succeeded");
    ck_assert_int_ge((checked_ms - last_ms) / SECOND_MS, 90 + 22);
}
END_TEST

static void add_partner(void)
{
    opworld_add_rival(&w);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/other",
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/group\":\"shop\"}},"
                  "\"spec\":{\"service\":{\"name\":null},\"analysis\":{\"interval\":\"30s\","
                  "\"stepWeight\":null,\"maxWeight\":null,\"iterations\":null,"
                  "\"stepWeights\":[25,50],\"metrics\":null}}}");
    opworld_annotate(&w, "group", "shop");
}

/* The partner has no metric, so only its group makes it wait. */
START_TEST(a_group_waits_for_the_store_of_one_member)
{
    prepare(by_weight, _i ? usual_and_bad : usual);
    add_partner();
    deploy();
    opworld_set_image(&w, "other", "other:2");
    opworld_run_for(&w, 15 * MINUTE_MS);
    expect_phase(_i ? "Failed" : "Succeeded");
    ck_assert(has_phase("other", _i ? "Failed" : "Succeeded"));
    ck_assert(opworld_events_hold(&w, "enough of the last step"));
}
END_TEST

static void deploy_as_user(void)
{
    user_waits(3 * MINUTE_MS);
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void deploy_and_wait(void)
{
    deploy_as_user();
    user_waits(15 * MINUTE_MS);
}

/* The step is stored before its pods start, and only they get its traffic. */
START_TEST(in_place_the_last_step_counts_from_its_pods)
{
    prepare(in_place, _i ? usual_and_bad : usual);
    user_acts(&w, deploy_and_wait);
    expect_phase(_i ? "Failed" : "Succeeded");
    ck_assert_int_ge((checked_ms - last_ms) / SECOND_MS, 30 + 22);
}
END_TEST

static const char *command;

static void send_command_during_the_wait(void)
{
    deploy_as_user();
    user_awaits(LATE_WORDS);
    ck_assert_msg(!strstr(user_status(), "no series"), "%s", user_status());
    while (last_ms == 0)
        user_waits(SECOND_MS);
    user_waits(SECOND_MS);
    ck_assert_msg(strstr(user_status(), LATE_WORDS) && strstr(user_status(), "is 4m behind"), "%s",
                  user_status());
    ck_assert_msg(strstr(user_status(), "at most 4m more"), "%s", user_status());
    user_sends("podinfo", command);
    user_waits(35 * SECOND_MS);
    ck_assert(!has_phase("podinfo", "Progressing"));
    user_waits(5 * MINUTE_MS);
}

START_TEST(status_shows_the_wait_and_a_command_ends_it)
{
    command = _i ? "abort" : "promote";
    prepare(by_weight, (struct store){.delay_ms = 4 * MINUTE_MS});
    user_acts(&w, send_command_during_the_wait);
    expect_phase(_i ? "Failed" : "Succeeded");
}
END_TEST

START_TEST(the_flight_record_replays_the_wait)
{
    char error[200];

    start_recording((struct flight_options){0});
    prepare(by_weight, usual_and_bad);
    release_ends("Failed");
    stop_recording();
    ck_assert_int_eq(decide_again(error, sizeof error), 0);
    ck_assert_uint_eq(recorded_replay.different, 0);
    ck_assert(strstr(strbuf_str(&recorded_replay.events), "30s behind"));
}
END_TEST

static const struct test tests[] = {
    GROUP("operator", .setup = recorded_setup, .teardown = recorded_teardown, .timeout_s = 120),
    TEST_EACH(a_version_that_breaks_at_its_last_step_is_rolled_back, plans),
    TEST_EACH(a_healthy_version_is_promoted_one_check_later, plans),
    TEST_EACH(the_last_step_lasts_until_the_store_has_seen_most_of_an_interval, paces),
    TEST(the_latest_store_takes_as_long_as_the_commands_say),
    TEST(a_failing_value_counts_at_once),
    TEST(a_version_without_series_is_still_rolled_back),
    TEST(a_scrape_every_minute_fails_no_check),
    TEST_TIMES(the_checks_that_waited_for_the_store_fail_with_a_dead_version, 2),
    TEST_TIMES(late_samples_hold_the_promotion_too, 2),
    TEST(late_samples_add_two_minutes_at_most),
    TEST_EACH(the_age_of_samples_is_that_of_the_last_counter, counters),
    TEST_TIMES(a_fix_waits_until_the_store_shows_no_old_errors, 3),
    TEST_TIMES(a_store_that_refuses_the_question_holds_nothing, 2),
    TEST_TIMES(a_busy_store_is_assumed_to_be_30_seconds_behind, 2),
    TEST_TIMES(without_the_deviation_the_store_is_not_asked_and_the_version_is_promoted, 2),
    TEST_TIMES(restarts_neither_end_the_wait_nor_make_it_endless, 2),
    TEST_TIMES(a_group_waits_for_the_store_of_one_member, 2),
    TEST_TIMES(in_place_the_last_step_counts_from_its_pods, 2),
    TEST_TIMES(status_shows_the_wait_and_a_command_ends_it, 2),
    TEST(the_flight_record_replays_the_wait),
};

int main(void)
{
    return suite_run("late store", tests, COUNT(tests));
}
