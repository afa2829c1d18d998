/* The operator in the simulated cluster: checks that wait for requests. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "engine/evidence.h"
#include "engine/pace.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define GATHERS "coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=5m"
#define RATE "{name: request-success-rate, thresholdRange: {min: 99}, interval: 10s}"
#define COUNT_OF_ORDERS                                                                            \
    "coalmine.dev/judge-requests.orders: \"sum(increase(orders{job='{{ target }}'}[{{ interval "   \
    "}}]))\""

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
}

static const char *status(const char *member)
{
    return opworld_status(&w, "podinfo", member);
}

/* Steps of 10 and 50 %, a check every 10 s, and a deadline of a minute. */
static void release(const char *annotations, const char *metric)
{
    struct strbuf text = STRBUF_INIT;

    opworld_apply(&w, opworld_podinfo);
    strbuf_addf(&text,
                "apiVersion: flagger.app/v1beta1\n"
                "kind: Canary\n"
                "metadata: {name: podinfo, namespace: test, annotations: {%s}}\n"
                "spec:\n"
                "  provider: istio\n"
                "  progressDeadlineSeconds: 60\n"
                "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                "  service: {port: 80}\n"
                "  analysis:\n"
                "    {interval: 10s, threshold: 2, stepWeights: [10, 50], metrics: [%s]}\n",
                annotations, metric);
    opworld_apply(&w, strbuf_str(&text));
    strbuf_release(&text);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static const cJSON *stored(void)
{
    return json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status");
}

static void run_until_weight(int64_t weight)
{
    for (int i = 0; i < 100 && json_int(stored(), "canaryWeight", 0) != weight; i++)
        opworld_run_for(&w, 2000);
    ck_assert_int_eq(json_int(stored(), "canaryWeight", 0), weight);
}

static const char *wait_in_status(void)
{
    static char name[80];
    cJSON *record = release_record_parse(stored());

    snprintf(name, sizeof name, "%s", json_text(json_get(record, "waits"), "name"));
    json_free(record);
    return name;
}

/* The longest window of all queries, in seconds. That for the age of samples is in minutes. */
static long longest_window(void)
{
    long longest = 0;

    for (const char *s = strbuf_str(&w.queries); (s = strstr(s, "%5B")) != NULL; s += 3) {
        char *unit;
        const long window = strtol(s + 3, &unit, 10);

        if (*unit == 's' && window > longest)
            longest = window;
    }
    return longest;
}

/* Each run is a new process, so the wait must also survive restarts. */
START_TEST(the_window_of_the_last_check_grows_from_the_first_step)
{
    w.counts[0][0] = 41;
    release(GATHERS, RATE);
    run_until_weight(50);
    opworld_run_for(&w, 125000); /* twice the deadline for pods */
    ck_assert_int_eq(json_int(stored(), "canaryWeight", 0), 50);
    ck_assert_int_ge(longest_window(), 120);
    ck_assert_int_le(longest_window(), 137);
    ck_assert_str_eq(wait_in_status(), "41 of 200 requests");
    w.counts[0][0] = 199;
    opworld_run_for(&w, 15000);
    ck_assert_str_eq(wait_in_status(), "199 of 200 requests");
    w.counts[0][0] = 200;
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(status("phase"), "Succeeded");
}
END_TEST

/* The deadline of a minute follows the five minutes of max-wait. */
START_TEST(at_the_limit_it_lacks_requests_and_is_tried_again_with_traffic)
{
    w.counts[0][0] = 41;
    release(GATHERS, RATE);
    run_until_weight(10);
    opworld_run_for(&w, 340000);
    ck_assert_str_eq(status("phase"), "Progressing");
    w.counts[1][0] = 30; /* in 10 s; the first step would get 90 in 5m */
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(status("phase"), "Failed");
    ck_assert(opworld_said(&w, "no check was completed in 1m0s: too few requests came"));
    w.counts[1][0] = 40; /* in every window, so they were a single burst */
    w.counts[0][0] = 200;
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(status("phase"), "Failed");
    w.counts[1][0] = 100;
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(status("phase"), "Succeeded");
}
END_TEST

START_TEST(a_version_that_stops_answering_does_not_get_the_whole_wait)
{
    w.counts[0][0] = 41;
    w.counts[1][0] = 400;
    release(GATHERS, RATE);
    run_until_weight(50);
    opworld_run_for(&w, 60000);
    w.canary_has_no_values = _i == 1;
    opworld_run_for(&w, 30000);
    ck_assert(opworld_said(&w, "no values found") == (_i == 1));
    ck_assert_str_eq(status("phase"), _i == 1 ? "Failed" : "Progressing");
}
END_TEST

/* Two errors can never become 99 % of 100 requests. One can. */
START_TEST(a_certain_failure_does_not_wait)
{
    static const char *const judges[] = {"", " kind=success-rate", " kind=success-rate"};
    struct strbuf annotations = STRBUF_INIT;

    strbuf_addf(&annotations, "coalmine.dev/judge.orders: threshold gather=100%s, %s", judges[_i],
                COUNT_OF_ORDERS);
    w.counts[0][0] = 10;
    w.metric = _i == 1 ? 90 : 80;
    release(strbuf_str(&annotations),
            "{name: orders, query: \"good[{{ interval }}]\", thresholdRange: {min: 99}}");
    strbuf_release(&annotations);
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(status("phase"), _i == 2 ? "Failed" : "Progressing");
}
END_TEST

/* Of 100 requests, 1.5 may be slow with the margin. That is a quarter of six, and more than one. */
START_TEST(a_slow_version_is_asked_for_its_best_case)
{
    w.counts[0][0] = _i == 0 ? 6 : 1;
    w.metric = 900;
    release("coalmine.dev/judge.request-duration: threshold gather=100",
            "{name: request-duration, thresholdRange: {max: 500}}");
    opworld_run_for(&w, 120000);
    ck_assert((strstr(strbuf_str(&w.queries), "0.74999") != NULL) == (_i == 0));
    ck_assert_str_eq(status("phase"), _i == 0 ? "Failed" : "Progressing");
}
END_TEST

/* The metric wants 100 requests at a weight of 10%, and the deadline allows five windows. */
START_TEST(fixed_windows_add_up_only_in_a_step_with_several_checks)
{
    const struct step_length step = {.weight = 10, .length_ms = _i ? 120000 : 60000};
    const struct spec s = {.progress_deadline_s = 300,
                           .deviations = w.options.deviations,
                           .analysis = {.interval_ms = 60000, .step_weight = 10, .max_weight = 50},
                           .step_lengths = &step,
                           .step_length_count = 1};
    const struct metric_spec m = {.interval = "1m", .judge = {.min_samples = 100}};
    const uint64_t enough = _i ? 200 : 1000;

    ck_assert(pace_has_traffic(&s, &m, enough));
    ck_assert(!pace_has_traffic(&s, &m, enough - 1));
}
END_TEST

static const struct {
    double latency_ms;
    uint32_t requests;
    bool may_be_certain;
} latencies[] = {{501, 99, true}, {500, 99, false}, {501, 100, false}};

START_TEST(only_a_latency_above_its_bound_with_too_few_requests_may_be_certain)
{
    const struct metric_spec m = {
        .judge = {.max_wait_ms = 60000, .has_bound = true, .bound = 500, .min_samples = 100}};
    const struct answer a = {.outcome = OUTCOME_OK,
                             .value = latencies[_i].latency_ms,
                             .canary_requests = latencies[_i].requests};

    ck_assert_int_eq(evidence_may_be_certain(&m, &a), latencies[_i].may_be_certain);
}
END_TEST

/* Those 132 requests may come in several windows. */
START_TEST(an_empty_answer_fails_once_chance_cannot_explain_it)
{
    static const struct {
        double primary;
        int waits;
    } cases[] = {{44, 2}, {132, 0}, {0, 0}};
    int waits = 0;

    w.canary_has_no_values = true;
    w.counts[1][0] = cases[_i].primary;
    /* Otherwise the checks of the first minute wait in any case. */
    w.options.deviations = deviations_without(w.options.deviations, DEV_COUNTED_REQUESTS);
    release("", RATE);
    opworld_run_for(&w, 120000);
    for (const char *s = strbuf_str(&w.log); (s = strstr(s, "Wait for more requests")) != NULL; s++)
        waits++;
    ck_assert_int_eq(waits, cases[_i].waits);
    ck_assert_str_eq(status("phase"), "Failed");
    ck_assert(opworld_said(&w, "failed checks threshold reached 2"));
}
END_TEST

/* The first window of 10 seconds has samples of the primary alone, or of neither side. */
START_TEST(late_samples_fail_no_check_and_are_no_missing_series)
{
    w.counts[0][0] = 200;
    w.counts[1][0] = 1800;
    w.samples_late_s = _i == 0 ? 7 : 12;
    release(GATHERS, RATE);
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(status("phase"), "Succeeded");
    ck_assert(!opworld_said(&w, "Halt advancement"));
    ck_assert(!opworld_said(&w, "needs the series"));
}
END_TEST

static const struct test tests[] = {
    GROUP("gather", .setup = setup, .teardown = teardown),
    TEST(the_window_of_the_last_check_grows_from_the_first_step),
    TEST(at_the_limit_it_lacks_requests_and_is_tried_again_with_traffic),
    TEST_TIMES(a_version_that_stops_answering_does_not_get_the_whole_wait, 2),
    TEST_TIMES(a_certain_failure_does_not_wait, 3),
    TEST_TIMES(a_slow_version_is_asked_for_its_best_case, 2),
    TEST_TIMES(fixed_windows_add_up_only_in_a_step_with_several_checks, 2),
    TEST_EACH(only_a_latency_above_its_bound_with_too_few_requests_may_be_certain, latencies),
    TEST_TIMES(an_empty_answer_fails_once_chance_cannot_explain_it, 3),
    TEST_TIMES(late_samples_fail_no_check_and_are_no_missing_series, 2),
};

int main(void)
{
    return suite_run("gather", tests, COUNT(tests));
}
