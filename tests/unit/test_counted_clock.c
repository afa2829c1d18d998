/* The clock by which requests count, and the longest wait that it allows. */
#include <check.h>

#include "engine/counted_clock.h"
#include "engine/judge_edit.h"
#include "engine/metric_judge.h"
#include "engine/request_waits.h"
#include "tests/support/suite.h"

constexpr ms_t START_MS = 1000 * MINUTE_MS;
constexpr struct judge_spec RATE = {.enough = 100, .is_success_rate = true};
constexpr struct judge_spec LATENCY = {.enough = 100};
constexpr struct judge_spec GATHERS = {
    .enough = 50, .min_samples = 50, .max_wait_ms = 2 * HOUR_MS, .is_success_rate = true};
constexpr struct judge_spec TOLERATES = {.kind = JUDGE_CONSECUTIVE, .k = 2, .enough = 100};

static struct metric_spec metrics[2];
static struct judge_state states[2];
static struct gathering clock_of_release;
static struct spec spec;

/* Steps of 25% up to `max_weight`, a check every minute, and a threshold of three. */
static void start(struct judge_spec first, struct judge_spec second, int32_t max_weight)
{
    metrics[0] = (struct metric_spec){.interval = "1m", .judge = first};
    metrics[1] = (struct metric_spec){.interval = "1m", .judge = second};
    states[0] = states[1] = (struct judge_state){0};
    spec = (struct spec){.analysis = {.interval_ms = MINUTE_MS,
                                      .threshold = 3,
                                      .step_weight = 25,
                                      .max_weight = max_weight,
                                      .metrics = metrics,
                                      .metric_count = 2}};
    clock_of_release = (struct gathering){0};
    clock_start(&clock_of_release, &spec, 25, START_MS);
}

static struct counted read_at(size_t metric, ms_t minute)
{
    return clock_read(&clock_of_release, &states[metric], &spec, &metrics[metric],
                      START_MS + minute * MINUTE_MS);
}

static void fail_at(ms_t minute, bool by_errors)
{
    clock_fail(&clock_of_release, by_errors, START_MS + minute * MINUTE_MS);
}

/* ---- the clock ---- */

START_TEST(only_errors_prolong_the_wait)
{
    start(RATE, LATENCY, 50);
    ck_assert_int_eq(read_at(0, 1).limit_ms, 15 * MINUTE_MS);
    fail_at(2, false);
    ck_assert_int_eq(read_at(0, 3).limit_ms, 15 * MINUTE_MS);
    fail_at(200, true);
    fail_at(200, false);
    ck_assert_int_eq(read_at(0, 201).limit_ms, HOUR_MS);
    ck_assert_int_eq(read_at(1, 201).limit_ms, HOUR_MS);
}
END_TEST

START_TEST(time_beyond_the_usual_wait_is_granted_once)
{
    start(RATE, LATENCY, 50);
    fail_at(10, true);
    fail_at(25, true);
    ck_assert_int_eq(read_at(0, 26).limit_ms, HOUR_MS);
    fail_at(65, true);
    ck_assert_int_eq(read_at(0, 66).limit_ms, 35 * MINUTE_MS);
    fail_at(100, true);
    ck_assert_int_eq(read_at(0, 101).limit_ms, 15 * MINUTE_MS);
    clock_start(&clock_of_release, &spec, 25, START_MS + 110 * MINUTE_MS); /* it starts over */
    fail_at(111, true);
    ck_assert_int_eq(read_at(0, 112).limit_ms, 15 * MINUTE_MS);
}
END_TEST

START_TEST(all_traffic_restarts_only_the_metric_that_gathers)
{
    start(GATHERS, LATENCY, 100);
    fail_at(2, false);
    clock_step(states, &spec, 75, START_MS + 8 * MINUTE_MS);
    ck_assert_int_eq(read_at(0, 9).age_ms, 7 * MINUTE_MS);
    clock_step(states, &spec, 100, START_MS + 10 * MINUTE_MS);
    ck_assert_int_eq(read_at(0, 11).age_ms, MINUTE_MS);
    ck_assert_int_eq(read_at(0, 11).limit_ms, 2 * HOUR_MS);
    ck_assert_uint_eq(read_at(0, 11).wanted, 150);
    ck_assert(!read_at(0, 11).follows_failure);
    ck_assert_int_eq(read_at(1, 11).age_ms, 9 * MINUTE_MS);
    ck_assert_int_eq(read_at(1, 11).limit_ms, 15 * MINUTE_MS);
    ck_assert(read_at(1, 11).follows_failure);
}
END_TEST

START_TEST(a_hold_delays_only_the_end_for_lack_of_gathered_requests)
{
    start(GATHERS, LATENCY, 50);
    clock_hold(&clock_of_release, states, &spec, START_MS + MINUTE_MS, START_MS + 31 * MINUTE_MS);
    const struct counted gathers = read_at(0, 32), other = read_at(1, 32);

    ck_assert_int_eq(counted_limit_ms(&gathers, SEEN_FEW), 150 * MINUTE_MS);
    ck_assert_int_eq(counted_limit_ms(&gathers, SEEN_GOOD), 2 * HOUR_MS);
    ck_assert_int_eq(counted_limit_ms(&other, SEEN_NOTHING), 15 * MINUTE_MS);
    fail_at(40, false); /* only the time after a failed check counts */
    clock_hold(&clock_of_release, states, &spec, START_MS + 35 * MINUTE_MS,
               START_MS + 45 * MINUTE_MS);
    ck_assert_int_eq(read_at(0, 46).held_ms, 5 * MINUTE_MS);
}
END_TEST

START_TEST(an_edit_keeps_a_state_only_for_the_same_metric_and_test)
{
    const struct metric_spec was[] = {{.name = "errors", .judge = RATE},
                                      {.name = "latency", .judge = TOLERATES}};
    const struct metric_spec is[] = {{.name = "latency", .judge = LATENCY},
                                     {.name = "orders", .judge = RATE},
                                     {.name = "errors", .judge = RATE}};
    struct judge_state all[JUDGED_METRICS_MAX] = {{.run = SEEN_PASS}, {.run = 2}};

    judge_states_follow_edit(all, &(struct spec){.analysis = {.metrics = was, .metric_count = 2}},
                             &(struct spec){.analysis = {.metrics = is, .metric_count = 3}});
    ck_assert_int_eq(counted_seen(&is[0].judge, &all[0]), SEEN_NOTHING);
    ck_assert_int_eq(counted_seen(&is[1].judge, &all[1]), SEEN_NOTHING);
    ck_assert_int_eq(counted_seen(&is[2].judge, &all[2]), SEEN_PASS);
}
END_TEST

START_TEST(a_forgiven_result_uses_up_only_its_own_requests)
{
    start(TOLERATES, LATENCY, 50);
    clock_forgive(&states[0], &metrics[0], START_MS + 10 * MINUTE_MS);
    ck_assert_int_eq(read_at(0, 11).age_ms, MINUTE_MS);
    ck_assert_int_eq(read_at(0, 11).limit_ms, 5 * MINUTE_MS);
    ck_assert_uint_eq(read_at(0, 11).wanted, 200);
    ck_assert_int_eq(read_at(1, 11).age_ms, 11 * MINUTE_MS);
    ck_assert_uint_eq(read_at(1, 11).wanted, 100);
}
END_TEST

/* A tenant can edit the stored state. */
START_TEST(a_start_in_the_future_leaves_the_plain_bounds)
{
    start(GATHERS, LATENCY, 50);
    states[0].since_ms = INT64_MAX;
    ck_assert_int_eq(read_at(0, 1).age_ms, 0);
}
END_TEST

START_TEST(a_pass_in_a_sweep_keeps_the_time_of_a_long_step)
{
    start(GATHERS, LATENCY, 50);
    clock_hold(&clock_of_release, states, &spec, START_MS, START_MS + 30 * MINUTE_MS);
    ck_assert(metric_passes_at_once(&metrics[0].judge, &states[0], 1000));
    ck_assert_int_eq(
        clock_read(&clock_of_release, &states[0], &spec, &metrics[0], START_MS + HOUR_MS).held_ms,
        30 * MINUTE_MS);
}
END_TEST

/* ---- the longest wait ---- */

/* Each wait takes its limit less the one interval that its check would take anyway. */
static const struct longest {
    const struct judge_spec *first;
    int32_t max_weight, failed_checks;
    ms_t minutes;
} longests[] = {
    {&RATE, 50, 0, 14},
    {&RATE, 50, 1, 14 + 14 + 45},
    {&RATE, 50, 2, 14 + 2 * 14 + 45},
    {&RATE, 50, 3, 14 + 2 * 14 + 45}, /* the third failed check ends the release */
    {&LATENCY, 50, 2, 14 + 2 * 14},   /* no error can fail a check */
    {&GATHERS, 50, 0, 119},
    {&GATHERS, 100, 0, 2 * 119},
};

START_TEST(the_longest_wait_adds_up_each_start_of_the_clock)
{
    const struct longest *l = &longests[_i];

    start(*l->first, LATENCY, l->max_weight);
    ck_assert_int_eq(request_waits_longest(&spec, l->failed_checks).ms, l->minutes * MINUTE_MS);
    spec.skip_analysis = true;
    ck_assert_int_eq(request_waits_longest(&spec, l->failed_checks).ms, 0);
}
END_TEST

/* Let each check wait until its limit, and then fail by errors. Few intervals divide 15 minutes. */
START_TEST(the_clock_never_exceeds_the_longest_wait)
{
    const ms_t interval_ms = (10 + 17 * (ms_t)_i) * SECOND_MS;
    ms_t now_ms = START_MS, waited_ms = 0;

    start(RATE, LATENCY, 25);
    spec.analysis.interval_ms = interval_ms;
    spec.analysis.threshold = 5;
    for (int32_t failed = 0; failed < spec.analysis.threshold; failed++) {
        for (now_ms += interval_ms;; now_ms += interval_ms, waited_ms += interval_ms) {
            const struct counted c =
                clock_read(&clock_of_release, &states[0], &spec, &metrics[0], now_ms);

            if (counted_is_overdue(&c, SEEN_GOOD))
                break;
        }
        ck_assert_int_le(waited_ms, request_waits_longest(&spec, failed).ms);
        ck_assert_int_ge(waited_ms + (failed + 1) * interval_ms,
                         request_waits_longest(&spec, failed).ms);
        clock_fail(&clock_of_release, true, now_ms);
    }
}
END_TEST

static const struct test tests[] = {
    GROUP("clock"),
    TEST(only_errors_prolong_the_wait),
    TEST(time_beyond_the_usual_wait_is_granted_once),
    TEST(all_traffic_restarts_only_the_metric_that_gathers),
    TEST(a_hold_delays_only_the_end_for_lack_of_gathered_requests),
    TEST(an_edit_keeps_a_state_only_for_the_same_metric_and_test),
    TEST(a_forgiven_result_uses_up_only_its_own_requests),
    TEST(a_start_in_the_future_leaves_the_plain_bounds),
    TEST(a_pass_in_a_sweep_keeps_the_time_of_a_long_step),
    GROUP("longest wait"),
    TEST_EACH(the_longest_wait_adds_up_each_start_of_the_clock, longests),
    TEST_TIMES(the_clock_never_exceeds_the_longest_wait, 40),
};

int main(void)
{
    return suite_run("counted clock", tests, COUNT(tests));
}
