/* The operator in the simulated cluster: the built-in metrics, which count every request. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: Canary\n"
                      "metadata: {name: podinfo, namespace: test}\n"
                      "spec:\n"
                      "  provider: istio\n"
                      "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                      "  service: {port: 80}\n"
                      "  analysis:\n"
                      "    interval: 1m\n"
                      "    threshold: 2\n"
                      "    stepWeights: [10, 20, 30]\n"
                      "    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]\n");
    opworld_run_for(&w, 180000);
}

static void teardown(void)
{
    opworld_release(&w);
}

static const char *phase(void)
{
    return opworld_status(&w, "podinfo", "phase");
}

/* Deploy a version of which every window has this success rate and so many requests. */
static void deploy(double percent, double requests)
{
    w.metric = percent;
    w.counts[0][0] = requests;
    strbuf_clear(&w.queries);
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static int occurrences(const struct strbuf *text, const char *part)
{
    int count = 0;

    for (const char *at = strstr(strbuf_str(text), part); at; at = strstr(at + 1, part))
        count++;
    return count;
}

START_TEST(only_the_last_good_check_asks_for_a_count)
{
    deploy(100, 1000);
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_int_eq(occurrences(&w.queries, "%2A+100\n"), 3);
    ck_assert_int_eq(occurrences(&w.queries, "or+vector%280%29+%29\n"), 3); /* the unanswered */
    ck_assert_int_eq(occurrences(&w.queries, "%29+%29\n"), 3 + 1);
    ck_assert_int_eq(occurrences(&w.queries, "destination_workload%3D~%22podinfo-primary%22"), 0);
}
END_TEST

START_TEST(unanswered_requests_fail_unless_the_primary_has_them_too)
{
    const bool is_shared = _i == 1;

    deploy(100, 1000);
    w.counts[1][0] = 9000;
    w.unanswered[0] = 300;
    w.unanswered[1] = is_shared ? 2700 : 0;
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(phase(), is_shared ? "Succeeded" : "Failed");
    ck_assert(opworld_events_hold(&w, "Counting 300 requests that podinfo.test left unanswered") !=
              is_shared);
}
END_TEST

static const struct {
    double percent, requests;
    const char *phase;
} errors[] = {
    {98, 50, "Succeeded"}, /* one of fifty */
    {96, 50, "Failed"},    /* two of fifty */
    {0, 1, "Failed"},      /* one, and no good request */
    {98, 0, "Failed"},     /* the count is missing */
};

START_TEST(one_bad_request_among_good_ones_fails_no_check)
{
    deploy(errors[_i].percent, errors[_i].requests);
    opworld_run_for(&w, 1500000);
    ck_assert_str_eq(phase(), errors[_i].phase);
}
END_TEST

START_TEST(the_last_wait_survives_restarts_and_ends_with_a_warning)
{
    deploy(100, 51);
    opworld_run_restarting(&w, 840000);
    ck_assert_str_eq(phase(), "Progressing");
    ck_assert(!opworld_said(&w, "on few requests"));
    opworld_run_for(&w, 480000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert(opworld_said(&w, "on few requests"));
}
END_TEST

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define ANALYSIS(members) "{\"spec\":{\"analysis\":{" members "}}}"
#define TWO_ITERATIONS "\"stepWeights\":null,\"iterations\":2"

static const struct {
    const char *patch, *phase;
} audiences[] = {
    {ANALYSIS(TWO_ITERATIONS), "Succeeded"},
    {ANALYSIS(TWO_ITERATIONS ",\"match\":[{\"headers\":{\"x\":{\"exact\":\"y\"}}}]"), "Succeeded"},
    {ANALYSIS(""), "Failed"}, /* the weight says that requests were due */
};

START_TEST(only_a_test_may_end_while_the_last_check_waits)
{
    opworld_patch(&w, CANARY, audiences[_i].patch);
    w.counts[1][0] = 6000;
    deploy(100, 60);
    opworld_run_for(&w, 360000);
    ck_assert(opworld_said(&w, "Wait for more requests"));
    w.canary_has_no_values = true;
    opworld_run_for(&w, 540000);
    w.canary_has_no_values = false; /* blue/green checks again after its switch */
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(phase(), audiences[_i].phase);
}
END_TEST

START_TEST(the_first_value_is_awaited_from_the_end_of_a_slow_hook)
{
    opworld_patch(
        &w, CANARY,
        ANALYSIS("\"interval\":\"10s\",\"threshold\":1,\"webhooks\":[{\"name\":\"test\","
                 "\"type\":\"pre-rollout\",\"timeout\":\"3m\",\"url\":\"http://hook/\"}]"));
    w.hooks_allow = true;
    w.hook_ms = 120000;
    w.canary_has_no_values = true;
    w.counts[1][0] = 6000;
    deploy(100, 1000);
    opworld_run_for(&w, 300000);
    ck_assert(opworld_said(&w, "Wait for more requests"));
    ck_assert_str_eq(phase(), "Failed");
}
END_TEST

static const struct {
    int status;
    double percent;
    const char *phase;
    int warnings;
} refusals[] = {
    {400, 100, "Succeeded", 1},
    {422, 100, "Succeeded", 1},
    {422, 50, "Failed", 1},
    {500, 100, "Progressing", 0},
};

START_TEST(a_store_that_refuses_the_counts_is_asked_for_rates)
{
    w.count_status = refusals[_i].status;
    deploy(refusals[_i].percent, 1000);
    opworld_run_for(&w, 480000);
    ck_assert_str_eq(phase(), refusals[_i].phase);
    ck_assert_int_eq(occurrences(&w.log, "refuses to subtract"), refusals[_i].warnings);
    ck_assert_int_eq(occurrences(&w.queries, "rate%28") > 0, refusals[_i].warnings > 0);
}
END_TEST

static const struct test tests[] = {
    GROUP("counts", .setup = setup, .teardown = teardown),
    TEST(only_the_last_good_check_asks_for_a_count),
    TEST_TIMES(unanswered_requests_fail_unless_the_primary_has_them_too, 2),
    TEST_EACH(one_bad_request_among_good_ones_fails_no_check, errors),
    TEST(the_last_wait_survives_restarts_and_ends_with_a_warning),
    TEST_EACH(only_a_test_may_end_while_the_last_check_waits, audiences),
    TEST(the_first_value_is_awaited_from_the_end_of_a_slow_hook),
    TEST_EACH(a_store_that_refuses_the_counts_is_asked_for_rates, refusals),
};

int main(void)
{
    return suite_run("operator counts", tests, COUNT(tests));
}
