/* The condition Release, as the operator writes it in a simulated cluster. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"

static struct opworld w;
static cJSON *canary, *record;

static void setup(void)
{
    opworld_init(&w, 1);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 30000);
}

static void teardown(void)
{
    json_free(canary);
    json_free(record);
    opworld_release(&w);
}

/* Each run is a new process, so whatever lasts from one to the next was stored. */
static void run(int64_t ms)
{
    struct simkube_request request = {.user = "admin", .method = "GET", .target = CANARY};
    struct simkube_reply reply;

    opworld_run_for(&w, ms);
    simkube_call(w.k, w.start_ms + w.now_ms, &request, &reply);
    json_free(canary);
    json_free(record);
    canary = json_parse(strbuf_str(&reply.body), reply.body.len, NULL);
    record = release_record_parse(json_get(canary, "status"));
    simkube_reply_release(&reply);
}

static void assert_change(const cJSON *release, const char *wanted)
{
    struct strbuf text = STRBUF_INIT;

    release_record_add_change(&text, release);
    ck_assert_str_eq(strbuf_str(&text), wanted);
    strbuf_release(&text);
}

START_TEST(it_names_the_versions_of_this_release_and_the_last)
{
    run(10000);
    ck_assert_ptr_null(record);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(25000);
    assert_change(record, "podinfo:1 → podinfo:2");
    ck_assert_int_eq(release_record_stage(json_get(canary, "status")), RELEASE_STEPS);
    run(120000);
    ck_assert_str_eq(json_text(record, "result"), "Succeeded");

    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/settings", "{\"data\":{\"new\":\"x\"}}");
    run(25000);
    assert_change(record, "configmap/settings changed");
    ck_assert_ptr_null(json_get(record, "result"));
    assert_change(json_get(record, "earlier")->child, "podinfo:1 → podinfo:2");
}
END_TEST

START_TEST(a_closed_gate_is_named_for_as_long_as_it_holds)
{
    struct waiting first;

    w.hooks_allow = false;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(25000);
    first = release_record_waiting(record);
    ck_assert_int_eq(first.what, FOR_GATE);
    ck_assert_int_eq(first.until_ms, 0);
    assert_change(record, "podinfo:1 → podinfo:2");

    opworld_set_image(&w, "podinfo", "podinfo:3");
    run(3600000);
    ck_assert_str_eq(json_text(json_get(record, "waits"), "name"), "gate");
    ck_assert_int_eq(release_record_waiting(record).since_ms, first.since_ms);
    assert_change(record, "podinfo:1 → podinfo:3");
    ck_assert(!opworld_said(&w, "has waited"));

    w.hooks_allow = true;
    run(25000);
    ck_assert_ptr_null(json_get(record, "waits"));
}
END_TEST

START_TEST(a_wait_past_its_deadline_alerts_once)
{
    const char *told;

    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(15000);
    opworld_delete(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo");
    run(300000);
    ck_assert_int_eq(release_record_waiting(record).what, FOR_TARGET);
    ck_assert(!opworld_said(&w, "has waited"));
    run(400000);
    ck_assert(release_record_waiting(record).alerted);
    run(1800000);
    told = strstr(strbuf_str(&w.log), "Canary podinfo.test has waited");
    ck_assert_ptr_nonnull(told);
    ck_assert_ptr_null(strstr(told + 1, "Canary podinfo.test has waited"));
}
END_TEST

START_TEST(a_release_that_an_older_version_has_written_goes_on)
{
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(25000);
    opworld_set_status(&w, "lastTransitionTime", "2020-01-01T00:00:00Z");
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    run(120000);
    ck_assert_str_eq(json_text(record, "result"), "Succeeded");
    ck_assert_str_eq(json_text(json_get(record, "after"), "podinfo"), "podinfo:2");
}
END_TEST

#define SETTINGS "/api/v1/namespaces/test/configmaps/settings"

START_TEST(a_config_that_was_put_back_is_not_called_changed)
{
    w.metric = 50;
    opworld_patch(&w, SETTINGS, "{\"data\":{\"new\":\"x\"}}");
    run(120000);
    ck_assert_str_eq(json_text(record, "result"), "Failed");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(120000);
    assert_change(record, "podinfo:1 → podinfo:2, configmap/settings changed");

    opworld_patch(&w, SETTINGS, "{\"data\":{\"new\":null}}");
    opworld_set_image(&w, "podinfo", "podinfo:3");
    run(120000);
    assert_change(record, "podinfo:1 → podinfo:3");
}
END_TEST

START_TEST(a_waiting_release_names_the_config_that_is_changed_now)
{
    opworld_apply(&w, "{apiVersion: v1, kind: ConfigMap, metadata: {name: flags, namespace: test}}");
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"template\":{\"spec\":{\"volumes\":[{\"name\":\"flags\","
                  "\"configMap\":{\"name\":\"flags\"}}]}}}}");
    run(120000);
    ck_assert_str_eq(json_text(record, "result"), "Succeeded");
    w.hooks_allow = false;
    opworld_patch(&w, SETTINGS, "{\"data\":{\"new\":\"x\"}}");
    run(25000);
    assert_change(record, "configmap/settings changed");

    opworld_patch(&w, SETTINGS, "{\"data\":{\"new\":null}}");
    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/flags", "{\"data\":{\"new\":\"x\"}}");
    run(25000);
    assert_change(record, "configmap/flags changed");
}
END_TEST

/* ---- the state ---- */

#define JUDGE "judge.request-success-rate"

static const char *status_of(const char *member)
{
    return opworld_status(&w, "podinfo", member);
}

START_TEST(an_old_annotation_does_not_overrule_the_record)
{
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(25000);
    opworld_annotate(&w, "state", "{\\\"v\\\":1,\\\"memory\\\":256}"); /* rolling back */
    run(120000);
    ck_assert_str_eq(status_of("phase"), "Succeeded");
}
END_TEST

/* tests/golden/compat_stored_files.sh says how the files of these versions came about. */
static const char *const older_versions[] = {"0.4.1", "0.5.1"};

/* Bring the cluster to where the older version had it, and give the Canary what that one stored. */
static void take_over(const char *version, bool paused)
{
    char *file =
        build_text("tests/golden/stored/%s-%s.json", paused ? "paused" : "judged", version);
    char text[8192] = "";
    FILE *stored = fopen(file, "rb");

    ck_assert_msg(stored && fread(text, 1, sizeof text - 1, stored) > 0, "%s", file);
    ck_assert_int_eq(fclose(stored), 0);
    free(file);
    opworld_annotate(&w, JUDGE, "consecutive k=3");
    opworld_patch(&w, CANARY, "{\"spec\":{\"analysis\":{\"stepWeight\":10}}}");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(35000);
    ck_assert_int_eq(json_int(json_get(canary, "status"), "canaryWeight", 0), 30);
    opworld_patch(&w, CANARY, text);
    opworld_patch(&w, CANARY "/status", text);
}

/* It has counted two bad values. Without them, the two checks that are left would pass. */
START_TEST(a_judge_counts_on_from_what_an_older_version_has_stored)
{
    take_over(older_versions[_i], false);
    w.metric = 50;
    run(120000);
    ck_assert_str_eq(status_of("phase"), "Failed");
}
END_TEST

START_TEST(a_release_that_an_older_version_has_paused_stays_so_and_then_goes_on)
{
    take_over(older_versions[_i], true);
    run(120000);
    ck_assert_str_eq(status_of("phase"), "Progressing");
    ck_assert_int_eq(json_int(json_get(canary, "status"), "canaryWeight", 0), 30);
    opworld_command(&w, "resume");
    run(120000);
    ck_assert_str_eq(status_of("phase"), "Succeeded");
    assert_change(record, "podinfo:1 → podinfo:2");
}
END_TEST

static const struct test tests[] = {
    GROUP("record", .setup = setup, .teardown = teardown),
    TEST(it_names_the_versions_of_this_release_and_the_last),
    TEST(a_closed_gate_is_named_for_as_long_as_it_holds),
    TEST(a_wait_past_its_deadline_alerts_once),
    TEST(a_release_that_an_older_version_has_written_goes_on),
    TEST(a_config_that_was_put_back_is_not_called_changed),
    TEST(a_waiting_release_names_the_config_that_is_changed_now),
    TEST(an_old_annotation_does_not_overrule_the_record),
    TEST_EACH(a_judge_counts_on_from_what_an_older_version_has_stored, older_versions),
    TEST_EACH(a_release_that_an_older_version_has_paused_stays_so_and_then_goes_on, older_versions),
};

int main(void)
{
    return suite_run("release record", tests, COUNT(tests));
}
