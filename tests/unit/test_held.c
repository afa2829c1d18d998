/* What keeps a deploy from production is stored with its cause, so `status` needs no Events. */
#include <check.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/target_version.h"
#include "testbed/simkube/controllers.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"
#include "tools/client/status_print.h"
#include "tools/status/detail.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define TEMPLATE "/apis/flagger.app/v1beta1/namespaces/test/metrictemplates/errors"
#define HELD_EVENT "The new version of podinfo.test is held: "

static struct opworld w;
static struct strbuf text;

static void setup(void)
{
    opworld_init(&w, 5);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 30000);
}

static void teardown(void)
{
    strbuf_release(&text);
    opworld_release(&w);
}

static const cJSON *canary(void)
{
    return simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");
}

static struct held_by held(void)
{
    return held_read(json_get(canary(), "status"));
}

static const char *in_sync(const char *member)
{
    return json_text(condition_find(json_get(canary(), "status"), "InSync"), member);
}

static void expect_in(const char *whole, const char *words)
{
    ck_assert_msg(strstr(whole, words), "no '%s' in:\n%s", words, whole);
}

/* What `coalmine status NAME` prints. */
static const char *status(void)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = w.start_ms + w.now_ms};
    struct outlook o;
    cJSON *detail;

    ck_assert_int_eq(outlook_read(&o, &options, canary(), NULL), 0);
    detail = detail_build(&o, NULL, NULL);
    outlook_release(&o);
    strbuf_clear(&text);
    status_print_one(&text, detail, &(struct client_status_form){.now_ms = options.now_ms});
    json_free(detail);
    return strbuf_str(&text);
}

static void push(int64_t for_ms)
{
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, for_ms);
}

static void set_gate(const char *type, const char *url)
{
    strbuf_clear(&text);
    strbuf_addf(&text,
                "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"boss\",\"type\":\"%s\","
                "\"url\":\"%s\"}]}}}",
                type, url);
    opworld_patch(&w, CANARY, strbuf_str(&text));
}

static void send_command(const char *command, const char *why)
{
    strbuf_clear(&text);
    strbuf_addf(&text,
                "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":\"{\\\"command\\\":"
                "\\\"%s\\\",\\\"who\\\":\\\"ann\\\",\\\"why\\\":\\\"%s\\\"}\"}}}",
                command, why);
    opworld_patch(&w, CANARY, strbuf_str(&text));
    opworld_run_for(&w, 20000);
}

static size_t times_logged(const char *words)
{
    size_t count = 0;

    for (const char *at = strstr(strbuf_str(&w.log), words); at; at = strstr(at + 1, words))
        count++;
    return count;
}

/* ---- gates ---- */

static const char *const gates[] = {"confirm-rollout", "confirm-traffic-increase",
                                    "confirm-promotion"};

START_TEST(a_dead_gate_is_no_closed_gate)
{
    set_gate(gates[_i], "http://chat/");
    push(10 * MINUTE_MS);
    ck_assert_uint_eq(held().reason, HELD_GATE_DOWN);
    expect_in(status(),
              "gate \"boss\" does not answer: Post \"http://chat/\": dial tcp: connection "
              "refused");
    ck_assert_uint_eq(times_logged(HELD_EVENT "its gate does not answer"), 1);
    set_gate(gates[_i], "http://hook/");
    w.hooks_allow = false;
    opworld_run_for(&w, MINUTE_MS);
    ck_assert_uint_eq(held().reason, FOR_GATE);
    expect_in(status(), " the gate answers: no\n");
    w.hooks_allow = true;
    opworld_run_for(&w, 3 * MINUTE_MS);
    ck_assert_str_eq(in_sync("reason"), "Promoted");
    ck_assert_uint_eq(held().reason, FOR_NOTHING);
}
END_TEST

START_TEST(a_password_is_not_stored)
{
    set_gate(gates[0], "http://chat:hunter2hunter2@gate/");
    push(MINUTE_MS);
    expect_in(held().message, "connection refused");
    ck_assert_ptr_null(strstr(held().message, "hunter2"));
    send_command("pause", "hunter2hunter2 has leaked");
    expect_in(held().message, "has leaked");
    ck_assert_ptr_null(strstr(held().message, "hunter2"));
}
END_TEST

START_TEST(a_new_wording_is_no_progress)
{
    int64_t since_ms;

    set_gate(gates[0], "http://chat-a/");
    push(MINUTE_MS);
    since_ms = held().since_ms;
    set_gate(gates[0], "http://chat-b/");
    opworld_run_for(&w, 6 * MINUTE_MS);
    expect_in(held().message, "http://chat-b/");
    ck_assert_int_eq(held().since_ms, since_ms);
}
END_TEST

/* ---- pods ---- */

static bool is_primary(const cJSON *pod)
{
    return strstr(json_text(json_get(pod, "metadata"), "name"), "-primary-") != NULL;
}

static int64_t start_one_side_never(void *of_primary, const cJSON *pod, int64_t otherwise)
{
    if (is_primary(pod) != (of_primary != NULL))
        return otherwise;
    strbuf_clear(&text);
    strbuf_addf(&text, "/api/v1/namespaces/test/pods/%s/status",
                json_text(json_get(pod, "metadata"), "name"));
    return -1;
}

START_TEST(an_image_that_cannot_be_pulled_is_named)
{
    const struct simkube_world nature = {_i ? &w : NULL, start_one_side_never, NULL};

    simkube_set_world(w.k, &nature);
    push(MINUTE_MS);
    opworld_patch(&w, strbuf_str(&text),
                  "{\"status\":{\"containerStatuses\":[{\"name\":\"podinfo\",\"state\":{"
                  "\"waiting\":{\"reason\":\"ImagePullBackOff\","
                  "\"message\":\"manifest unknown\"}}}]}}");
    opworld_run_for(&w, 6 * MINUTE_MS);
    expect_in(held().message, "ImagePullBackOff: manifest unknown");
    expect_in(status(), "ImagePullBackOff: manifest unknown");
}
END_TEST

/* ---- people ---- */

START_TEST(who_paused_outlasts_a_push_and_a_restart)
{
    send_command("pause", "database migration");
    ck_assert_uint_eq(times_logged(HELD_EVENT), 0);
    push(10 * MINUTE_MS);
    ck_assert_uint_eq(times_logged(HELD_EVENT "paused by ann: database migration"), 1);
    ck_assert_str_eq(in_sync("reason"), "Pending");
    expect_in(status(), "paused by ann: database migration; a new version waits until you run "
                        "coalmine resume");
    send_command("resume", "");
    ck_assert_uint_ne(held().reason, FOR_RESUME);
}
END_TEST

START_TEST(a_push_to_a_suspended_canary_gets_an_event)
{
    opworld_patch(&w, CANARY, "{\"spec\":{\"suspend\":true}}");
    push(MINUTE_MS);
    ck_assert(opworld_events_hold(&w, HELD_EVENT "its spec says suspend"));
    expect_in(status(), "a new version waits until you remove spec.suspend");
}
END_TEST

START_TEST(who_aborted_is_in_the_reason)
{
    if (_i == 1) {
        set_gate(gates[0], "http://hook/");
        w.hooks_allow = false;
    }
    push(25000);
    send_command("abort", "wrong build");
    expect_in(status(), "a person asked for it (ann: wrong build)");
}
END_TEST

START_TEST(a_cause_has_a_size_limit)
{
    struct strbuf why = STRBUF_INIT;

    for (int i = 0; i < 2000; i++)
        strbuf_adds(&why, "ä");
    send_command("pause", strbuf_str(&why));
    ck_assert_uint_le(strlen(held().message), CAUSE_BYTES_MAX);
    ck_assert_str_eq(held().message + strlen(held().message) - strlen("ää…"), "ää…");
    strbuf_clear(&why);
    strbuf_adds(&why, "\n two\r\n\tlines \n");
    cause_shorten(&why);
    ck_assert_str_eq(strbuf_str(&why), "two lines");
    strbuf_release(&why);
}
END_TEST

/* ---- what cannot be checked ---- */

static void break_template(void)
{
    opworld_apply(&w, "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: "
                      "errors, namespace: test}, spec: {provider: {type: datadog}, query: up}}");
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"errors\",\"thresholdRange\":"
                  "{\"max\":1000},\"templateRef\":{\"name\":\"errors\"}}]}}}");
    opworld_run_for(&w, MINUTE_MS);
}

START_TEST(a_faulty_template_fails_the_health_check_only_with_a_push)
{
    break_template();
    ck_assert_str_eq(in_sync("status"), "True");
    expect_in(status(), "no release can begin: metric template errors.test: ");
    push(MINUTE_MS);
    ck_assert_str_eq(in_sync("reason"), "Invalid");
    expect_in(in_sync("message"), "metric template errors.test: ");
    ck_assert(opworld_events_hold(&w, HELD_EVENT "metric template errors.test: "));
    opworld_set_image(&w, "podinfo", "podinfo:1");
    opworld_run_for(&w, 2000);
    ck_assert_str_eq(in_sync("reason"), "Promoted");
}
END_TEST

START_TEST(a_canary_that_cannot_be_checked_still_names_its_edits)
{
    break_template();
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"replicas\":9}}");
    opworld_run_for(&w, MINUTE_MS);
    ck_assert(opworld_events_hold(&w, "replicas 9 of Deployment podinfo will reach"));
}
END_TEST

static void mend_template_and_push(struct opworld *world)
{
    opworld_patch(world, TEMPLATE,
                  "{\"spec\":{\"provider\":{\"type\":\"prometheus\","
                  "\"address\":\"http://prom\"}}}");
    opworld_set_image(world, "podinfo", "podinfo:2");
}

START_TEST(a_push_that_mends_the_template_is_never_invalid)
{
    break_template();
    w.later = mend_template_and_push;
    w.later_ms = 12000;
    opworld_run_for(&w, w.later_ms + 1500);
    ck_assert_str_eq(in_sync("reason"), "Pending");
    opworld_run_for(&w, 3 * MINUTE_MS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}
END_TEST

START_TEST(a_missing_mesh_is_named)
{
    opworld_patch(&w, CANARY, "{\"spec\":{\"provider\":\"traefik\"}}");
    opworld_run_for(&w, MINUTE_MS);
    push(MINUTE_MS);
    ck_assert_str_eq(in_sync("reason"), "Invalid");
    expect_in(in_sync("message"), "does not know TraefikService");
    expect_in(status(), "the mesh is not installed");
}
END_TEST

static void push_later(struct opworld *world)
{
    opworld_set_image(world, "podinfo", "podinfo:2");
}

START_TEST(a_push_to_an_invalid_canary_gets_an_event)
{
    opworld_annotate(&w, "quick-revert", "soon");
    w.later = push_later;
    w.later_ms = MINUTE_MS;
    opworld_run_for(&w, 2 * MINUTE_MS);
    ck_assert_str_eq(in_sync("reason"), "Invalid");
    ck_assert_uint_eq(times_logged(HELD_EVENT), 1);
}
END_TEST

/* ---- what only the target or the operator's options show ---- */

static bool is_unseen(void)
{
    const struct target_version version =
        target_version_of(simkube_get(w.k, "apps", "deployments", "test", "podinfo"), canary());

    return target_version_is_unseen(&version, canary());
}

START_TEST(a_push_is_unseen_until_an_operator_runs)
{
    ck_assert(!is_unseen());
    opworld_set_image(&w, "podinfo", "podinfo:2");
    ck_assert(is_unseen());
    opworld_run_for(&w, 25000);
    ck_assert(!is_unseen());
    opworld_set_image(&w, "podinfo", "podinfo:3");
    ck_assert(is_unseen());
}
END_TEST

START_TEST(status_knows_the_operators_default_provider)
{
    opworld_release(&w);
    opworld_init(&w, 5);
    w.options.mesh_provider = "kubernetes";
    opworld_install(&w, "kubernetes", OPWORLD_STEPS);
    opworld_patch(&w, CANARY, "{\"spec\":{\"provider\":null,\"analysis\":{\"metrics\":null}}}");
    opworld_annotate(&w, "weight-by", "pods");
    ck_assert_ptr_null(strstr(status(), "invalid"));
    opworld_run_for(&w, MINUTE_MS);
    ck_assert_str_eq(in_sync("reason"), "Promoted");
    ck_assert_ptr_null(strstr(status(), "invalid"));
}
END_TEST

/* ---- series ---- */

#define LABELS "{name=\"podinfo\",namespace=\"test\","

START_TEST(the_series_follow_both_conditions)
{
    set_gate(gates[0], "http://chat/");
    push(MINUTE_MS);
    expect_in(strbuf_str(&w.metrics),
              "coalmine_canary_in_sync" LABELS "canary=\"podinfo\",reason=\"Releasing\"} 1\n");
    expect_in(strbuf_str(&w.metrics),
              "coalmine_canary_held" LABELS
              "canary=\"podinfo\",reason=\"GateDown\",planned=\"false\"} 1\n");
    set_gate(gates[0], "http://hook/");
    opworld_run_for(&w, 3 * MINUTE_MS);
    ck_assert_ptr_null(strstr(strbuf_str(&w.metrics), "coalmine_canary_held{"));
}
END_TEST

START_TEST(a_bound_has_the_unit_of_its_value)
{
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"request-duration\","
                  "\"thresholdRange\":{\"max\":250}}]}}}");
    push(MINUTE_MS);
    expect_in(strbuf_str(&w.metrics),
              "flagger_canary_metric_analysis" LABELS "metric=\"request-duration\"} 0.1\n");
    expect_in(strbuf_str(&w.metrics), "coalmine_canary_metric_bound" LABELS
                                      "metric=\"request-duration\",bound=\"max\"} 0.25\n");
    ck_assert_ptr_null(strstr(strbuf_str(&w.metrics), "bound=\"min\""));
}
END_TEST

/* ---- the other profile ---- */

START_TEST(flaggers_profile_stores_no_cause)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    set_gate(gates[0], "http://chat/");
    push(MINUTE_MS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Waiting");
    ck_assert_uint_eq(held().reason, FOR_NOTHING);
    ck_assert_uint_eq(times_logged(HELD_EVENT), 0);
}
END_TEST

START_TEST(every_wait_is_a_reason)
{
    for (unsigned reason = FOR_NOTHING + 1; reason < HELD_COUNT; reason++)
        ck_assert_str_ne(held_reason_name(reason), "");
}
END_TEST

static const struct test tests[] = {
    GROUP("held", .setup = setup, .teardown = teardown),
    TEST_TIMES(a_dead_gate_is_no_closed_gate, 3),
    TEST(a_password_is_not_stored),
    TEST(a_new_wording_is_no_progress),
    TEST_TIMES(an_image_that_cannot_be_pulled_is_named, 2),
    TEST(who_paused_outlasts_a_push_and_a_restart),
    TEST(a_push_to_a_suspended_canary_gets_an_event),
    TEST_TIMES(who_aborted_is_in_the_reason, 2),
    TEST(a_cause_has_a_size_limit),
    TEST(a_faulty_template_fails_the_health_check_only_with_a_push),
    TEST(a_canary_that_cannot_be_checked_still_names_its_edits),
    TEST(a_push_that_mends_the_template_is_never_invalid),
    TEST(a_missing_mesh_is_named),
    TEST(a_push_to_an_invalid_canary_gets_an_event),
    TEST(a_push_is_unseen_until_an_operator_runs),
    TEST(status_knows_the_operators_default_provider),
    TEST(the_series_follow_both_conditions),
    TEST(a_bound_has_the_unit_of_its_value),
    TEST(flaggers_profile_stores_no_cause),
    TEST(every_wait_is_a_reason),
};

int main(void)
{
    return suite_run("held", tests, COUNT(tests));
}
