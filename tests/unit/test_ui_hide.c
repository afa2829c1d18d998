/* What the operator's dashboard withholds without a login. test_ui_permissions.c has the routes. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/denial.h"
#include "adapters/base/json_build.h"
#include "adapters/base/last_check.h"
#include "tests/support/processes.h"
#include "tests/support/suite.h"
#include "tools/ui/decide.h"
#include "tools/status/hide.h"
#include "tools/ui/past.h"

#define ANNOTATED(annotations) "{\"metadata\":{\"annotations\":{" annotations "}}}"
#define ANALYSIS(members) "{\"spec\":{\"analysis\":{" members "}}}"
#define MATCHING(match) ANALYSIS("\"match\":[{" match "}]")
#define HOOK(members) ANALYSIS("\"webhooks\":[{\"name\":\"smoke\"," members "}]")
#define URL(url) HOOK("\"url\":\"" url "\"")
#define CONDITION(type, reason, message)                                                           \
    "{\"status\":{\"conditions\":[{\"type\":\"" type "\",\"status\":\"True\",\"reason\":\"" reason \
    "\",\"message\":\"" message "\"}]}}"

/* ---- the Canary ---- */

static const struct {
    const char *canary, *stays;
} canaries[] = {
    {ANNOTATED("\"example.com/note\":\"made-up\""), "example.com/note"},
    {ANNOTATED("\"coalmine.dev/testers\":\"x-who=made-up\""), "x-who=hidden"},
    {ANNOTATED("\"coalmine.dev/testers\":\"x-who: made-up\""), "x-who=hidden"},
    {ANNOTATED("\"coalmine.dev/testers\":\"made-up\""), "testers"},
    {ANNOTATED("\"coalmine.dev/judge.token-errors\":\"consecutive k=2\""), "consecutive k=2"},
    {MATCHING("\"headers\":{\"x-who\":{\"exact\":\"made-up\"}}"), "x-who"},
    {MATCHING("\"headers\":{\"cookie\":{\"regex\":\"who=made-up\"}}"), "regex"},
    {MATCHING("\"queryParams\":{\"who\":{\"prefix\":\"made-up\"}}"), "who"},
    {"{\"spec\":{\"service\":{\"headers\":{\"request\":{\"add\":{\"x-a\":\"made-up\"}}}}}}", "x-a"},
    {"{\"spec\":{\"service\":{\"apex\":{\"annotations\":{\"a/b\":\"made-up\"}}}}}", "a/b"},
    {"{\"spec\":{\"canaryAnalysis\":{\"metrics\":[{\"templateVariables\":{\"t\":\"made-up\"}}]}}}",
     "\"t\""},
    {"{\"spec\":{\"metricsServer\":\"http://made-up@prom:9090/made-up\"}}", "http://prom:9090/..."},
    {HOOK("\"metadata\":{\"password\":\"made-up\",\"cmd\":\"mysql -pmade-up\"}"), "smoke"},
    {HOOK("\"metadata\":{\"url\":\"http://made-up/\"}"), "url"},
    {URL("http://ci:made-up@tests/made-up?made-up"), "\"http://tests/...\""},
    {URL("http://tests?key=made-up"), "\"http://tests/...\""},
    {URL("http://made-up:made-up/made-up@tests/"), "http://"},
    {URL("made-up"), "(hidden)"},
    {URL("http://tester.ops:80/gate/check"), "\"http://tester.ops:80/gate/check\""},
    {URL("any:made-up-with://in-it@tester.ops/gate/check"), "\"(hidden)\""},
    {URL("http://any:made#up@tester.ops/gate/check"), "\"http://...\""},
    {URL("http://any:made-up@tester.ops/gate/check"), "\"http://hidden@tester.ops/gate/check\""},
    {URL("http://tester.ops/gate/check?key=made-up"), "\"http://tester.ops/...\""},
    {CONDITION("Held", "Gate", "made-up"), "(hidden)"},
    {CONDITION("Held", "GateDown", "made-up"), "(hidden)"},
    {CONDITION("Held", "Metrics", "made-up"), "(hidden)"},
    {CONDITION("Held", "Uncheckable", "made-up"), "(hidden)"},
    {CONDITION("Held", "Uncheckable", "metric template errors.ops: made-up"),
     "\"metric template errors.ops: (hidden)\""},
    {CONDITION("Held", "Uncheckable",
               "alert provider chat.ops: its credentials are not shared; add made-up to it"),
     "chat.ops: its credentials are not shared; add ops to the chart's value sharedNamespaces"},
    {CONDITION("Held", "Denied", "webhook load test: made-up " DENIED_NAMESPACE " made-up"),
     "\"webhook load test: " DENIED_NAMESPACE "\""},
    {CONDITION("Held", "Denied",
               "metric errors: Get http://localhost:15000/made-up: this is a port of the "
               "operator's own pod; add --allow-loopback=15000 made-up"),
     "\"metric errors: this is a port of the operator's own pod; add --allow-loopback=15000 to"},
    {CONDITION("Held", "Denied",
               "webhook load: cannot read the load tester's key in the Secret made-up: made-up"),
     "webhook load: cannot read the load tester's key in the Secret (hidden): (hidden)"},
    {CONDITION("Held", "GateDown", "webhook made-up: " DENIED_TOKEN), "\"" DENIED_TOKEN},
    {CONDITION("Held", "Metrics", "metric template made-up.made-up: made-up"), "\"(hidden)\""},
    {CONDITION("Held", "Paused", "paused by ann"), "paused by ann"},
    {CONDITION("Held", "Canary", "exceeded quota"), "exceeded quota"},
    {CONDITION("Routed", "RouteRefused", "invalid regex made-up"), "problem RouteRefused"},
};

START_TEST(values_are_withheld_by_their_place)
{
    cJSON *canary = json_parse(canaries[_i].canary, strlen(canaries[_i].canary), NULL);
    char *shown;

    ck_assert_ptr_nonnull(canary);
    hide_in_canary(canary);
    shown = json_print(canary);
    ck_assert_msg(!strstr(shown, "made-up") && strstr(shown, canaries[_i].stays), "%s", shown);
    free(shown);
    json_free(canary);
}
END_TEST

/* ---- Events and the last check ---- */

#define HALT "Halt web.shop advancement external check smoke failed "
#define DENIED "Halt web.shop advancement until this is allowed: "
#define MISSING "deployment web.shop get query error: deployments.apps \"web\" not found"
#define COMBINED "(combined from similar events): "

static const struct {
    const char *message;
    int64_t own_bytes;
    const char *shown;
} messages[] = {
    {"new words: made-up", 11, "new words: (hidden)"},
    {COMBINED "new words: made-up", 11, COMBINED "new words: (hidden)"},
    {"new words: 12", 13, "new words: 12"},
    {"made-up", 0, "(hidden)"},
    {DENIED "webhook smoke: made-up", sizeof DENIED - 1, DENIED "webhook smoke: (hidden)"},
    {DENIED "webhook smoke: " DENIED_TOKEN " made-up", sizeof DENIED - 1,
     DENIED "webhook smoke: " DENIED_TOKEN},
    {MISSING, 0, MISSING},
    {MISSING " made-up", 0, "(hidden)"},
    /* of Flagger, or of an operator before 0.20 */
    {HALT "made-up: made-up", -1, HALT "(hidden)"},
    {"Halt web.shop advancement external check renamed failed made-up", -1, "(hidden)"},
    {"made-up: made-up", -1, "(hidden)"},
    {"Advance web.shop canary weight 10", -1, "Advance web.shop canary weight 10"},
};

START_TEST(a_message_ends_where_its_quote_begins)
{
    static const struct hook_spec hook = {.name = "smoke"};
    const struct spec spec = {.name = "web",
                              .ns = "shop",
                              .target_name = "web",
                              .analysis = {.hooks = &hook, .hook_count = 1}};

    ck_assert_str_eq(hide_quote(live.arena, &spec, messages[_i].message, messages[_i].own_bytes),
                     messages[_i].shown);
}
END_TEST

START_TEST(the_place_of_a_quote_counts_only_for_the_text_that_it_was_recorded_with)
{
    const char *text =
        TEXT(CONDITION("LastCheck", "Halted",
                       "%s\\n{\\\"began\\\":\\\"2026-05-01T10:00:10Z\\\",\\\"seconds\\\":[0],"
                       "\\\"weight\\\":[0],\\\"own\\\":[4,4]}"),
             _i ? "made-up" : "fine");
    cJSON *canary = json_parse(text, strlen(text), NULL);
    struct last_check check;

    last_check_read(&check, live.arena, canary);
    ck_assert_int_eq(check.own_bytes, _i ? -1 : 4);
    last_check_release(&check);
    json_free(canary);
}
END_TEST

/* ---- a flight record of 0.19.0 ---- */

static const struct {
    const char *name, *analysis, *stays;
} recorded[] = {
    {"hook", "webhooks: [{name: h, type: rollout, url: 'http://tests.example/'}]",
     "webhook h said no"},
    {"value", "metrics: [{name: orders, query: up, threshold: 5}]", "orders was 77"},
    {"error", "metrics: [{name: stock, query: up, threshold: 5}]", "could not be read"},
};

START_TEST(an_old_record_shows_no_quote_and_no_variable)
{
    const char *name = recorded[_i].name, *path = TEXT("%s/flight.db", live.folder);
    const char *question =
        TEXT("{\"namespace\":\"shop\",\"name\":\"%s\",\"yaml\":\"{apiVersion: flagger.app/v1beta1, "
             "kind: Canary, metadata: {name: %s, namespace: shop}, spec: {targetRef: {apiVersion: "
             "apps/v1, kind: Deployment, name: %s}, service: {port: 80}, analysis: {interval: 10s, "
             "threshold: 2, iterations: 1, %s}}}\"}",
             name, name, name, recorded[_i].analysis);

    live_shell("gzip -dc \"$root/tests/golden/stored/quotes-0.19.0.db.gz\" >flight.db");
    for (int hides = 0; hides < 2; hides++) {
        const struct replay_choice canary = {.ns = "shop", .name = name, .withholds_values = hides};
        const struct ui_options options = {.record = path, .hides_secrets = hides};
        struct strbuf all = STRBUF_INIT;

        ck_assert_int_eq(past_read(path, &canary, &all, &all), 0);
        ck_assert_int_eq(decide_answer(&all, &options, question, strlen(question)), 200);
        ck_assert_msg(strstr(strbuf_str(&all), recorded[_i].stays), "%.2000s", strbuf_str(&all));
        ck_assert_msg((strstr(strbuf_str(&all), "made-up") == NULL) == hides, "%.2000s",
                      strbuf_str(&all));
        strbuf_release(&all);
    }
}
END_TEST

static const struct test tests[] = {
    GROUP("hide", .setup = live_setup, .teardown = live_teardown),
    TEST_EACH(values_are_withheld_by_their_place, canaries),
    TEST_EACH(a_message_ends_where_its_quote_begins, messages),
    TEST_TIMES(the_place_of_a_quote_counts_only_for_the_text_that_it_was_recorded_with, 2),
    TEST_EACH(an_old_record_shows_no_quote_and_no_variable, recorded),
};

int main(void)
{
    return suite_run("ui_hide", tests, COUNT(tests));
}
