/* The rates of load generators, read from their commands. */
#include <check.h>

#include "tools/loadtest/load_test.h"
#include "tests/support/suite.h"

static const struct {
    const char *cmd;
    struct load_test want;
} commands[] = {
    {"hey -z 1m -q 10 -c 2 http://a-canary.test/", {LOAD_CANARY, 20, 60000}},
    {"/usr/bin/hey -z 30s -q 2 -host a.example.com http://gateway/", {LOAD_ROUTED, 100, 30000}},
    {"hey -n 600 http://a-canary/", {LOAD_CANARY, 10, 60000}},
    {"sleep 1 && hey -z=2m \\\n -q=5 -c=1 'http://a-canary/'", {LOAD_CANARY, 5, 120000}},
    {"ghz -z 1m --rps 30 -c 2 --insecure a-canary:9898", {LOAD_CANARY, 30, 60000}},
    {"echo GET http://a-canary/ | vegeta attack -rate=25/s -duration=1m", {LOAD_CANARY, 25, 60000}},
    {"fortio load http://a-canary/", {LOAD_CANARY, 8, 5000}},
    {"wrk2 -d 60 -R 100 http://a/", {LOAD_ROUTED, 100, 60000}},
    {"hey -z 1m -c 2 http://a-canary/", {LOAD_UNKNOWN, 0, 0}},
    {"hey -z 1m -q $RATE http://a-canary/", {LOAD_UNKNOWN, 0, 0}},
    {"hey -z 1m -q 1 -c 1 http://b-canary.test/", {LOAD_ASTRAY, 0, 0}},
    {"hey -z 1m -q 1 -c 1 http://b.test.svc.cluster.local:80/", {LOAD_ELSEWHERE, 0, 0}},
    {"hey -z 1m -q 1 -c 1 http://a-primary/", {LOAD_ELSEWHERE, 0, 0}},
    {"hey -z 1m -q 1 -c 1 http://shop.test.example.com/", {LOAD_ROUTED, 1, 60000}},
    {"hey -z 1m -q 1 -c 1 -host a.example.com http://gateway.test/", {LOAD_ROUTED, 1, 60000}},
    {"k6 run /scripts/load.js", {LOAD_UNKNOWN, 0, 0}},
    {"curl -s http://a-canary/hey", {LOAD_NONE, 0, 0}},
    {"", {LOAD_NONE, 0, 0}},
};

START_TEST(a_command_tells_its_rate)
{
    const struct canary canary = {.spec = {.ns = "test",
                                           .service_name = "a",
                                           .analysis = {.interval_ms = 60000, .step_weight = 10}},
                                  .objects.apex = "a"};
    const struct pair cmd = {"cmd", commands[_i].cmd};
    const struct hook_spec hook = {.type = HOOK_ROLLOUT, .metadata = &cmd, .metadata_count = 1};
    struct load_test got = load_test_of((struct callee){&canary, "test"}, &hook);

    ck_assert_msg(got.kind == commands[_i].want.kind, "%s: kind %d", cmd.value, got.kind);
    ck_assert_double_eq_tol(got.rps, commands[_i].want.rps, 1e-9);
    ck_assert_int_eq(got.length_ms, commands[_i].want.length_ms);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_command_tells_its_rate, commands),
};

int main(void)
{
    return suite_run("load tests", tests, COUNT(tests));
}
