/* A Knative Service whose traffic somebody else writes: no unchecked revision keeps serving. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define IN_TEST "/apis/serving.knative.dev/v1/namespaces/test/"
#define SERVICE IN_TEST "services/web"
#define ALL_TO_LATEST "[{\"latestRevision\":true,\"percent\":100}]"
#define ALL_TO(revision) "[{\"revisionName\":\"" revision "\",\"percent\":100}]"

static struct opworld w;

#define REVISION(name)                                                                             \
    "--- {apiVersion: serving.knative.dev/v1, kind: Revision, metadata: {name: " name              \
    ", namespace: test},\n"                                                                        \
    "  status: {observedGeneration: 1, conditions: [{type: Ready, status: \"True\"}]}}\n"

static const char objects[] =
    "apiVersion: serving.knative.dev/v1\n"
    "kind: Service\n"
    "metadata: {name: web, namespace: test}\n"
    "spec: {template: {spec: {containers: [{image: \"web:2\"}]}}}\n"
    "status: {latestCreatedRevisionName: web-00002}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: knative\n"
    "  targetRef: {apiVersion: serving.knative.dev/v1, kind: Service, name: web}\n"
    "  analysis:\n"
    "    interval: 10s\n"
    "    threshold: 2\n"
    "    stepWeights: [20, 40]\n"
    "    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]\n"
    REVISION("web-00001") REVISION("web-00002") REVISION("web-00003") REVISION("web-00004");

static const cJSON *service(void)
{
    return simkube_get(w.k, "serving.knative.dev", "services", "test", "web");
}

/* Do what Knative does: show spec.traffic in the status, with the latest revision's name. */
static void follow_traffic(struct opworld *world)
{
    const cJSON *status = json_get(service(), "status");
    cJSON *traffic = build_copy(json_at(service(), "spec", "traffic", NULL)), *patch;
    char *text;

    for (cJSON *t = traffic ? traffic->child : NULL; t != NULL; t = t->next) {
        if (json_bool(t, "latestRevision", false))
            build_set(t, "revisionName", build_str(json_text(status, "latestCreatedRevisionName")));
    }
    patch = build_object("status", build_object("traffic", traffic, NULL), NULL);
    text = json_print(patch);
    if (!json_equal(traffic, json_get(status, "traffic")))
        opworld_patch(world, SERVICE, text);
    free(text);
    json_free(patch);
}

static int64_t share_of(const char *revision)
{
    const cJSON *traffic = json_at(service(), "status", "traffic", NULL);
    int64_t share = 0;

    for (const cJSON *t = traffic->child; t != NULL; t = t->next) {
        if (strcmp(json_text(t, "revisionName"), revision) == 0)
            share += json_int(t, "percent", 0);
    }
    return share;
}

static const char *phase(void)
{
    return opworld_status(&w, "podinfo", "phase");
}

static void create_world(void)
{
    static struct opworld_act seconds[601];

    opworld_init(&w, 5);
    opworld_add_kind(&w, &RESOURCE_KNATIVE_SERVICE);
    opworld_add_kind(&w, &RESOURCE_KNATIVE_REVISION);
    opworld_apply(&w, objects);
    w.now_ms = 3 * HOUR_MS; /* the revisions are older than anything that idle_for() says */
    for (size_t i = 0; i + 1 < COUNT(seconds); i++)
        seconds[i] = (struct opworld_act){w.now_ms + (int64_t)i * 1000 + 300, follow_traffic};
    w.acts = seconds;
    w.metric = 100;
}

static void begin(void)
{
    create_world();
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(phase(), "Initialized");
}

/* Set the newest revision, and spec.traffic unless it is NULL. */
static void deploy(const char *revision, const char *traffic)
{
    char patch[300];

    snprintf(patch, sizeof(patch),
             "{\"spec\":{%s%s},\"status\":{\"latestCreatedRevisionName\":\"%s\"}}",
             traffic ? "\"traffic\":" : "", traffic ? traffic : "", revision);
    opworld_patch(&w, SERVICE, patch);
    follow_traffic(&w);
}

/* Mark the primary as Knative does when a revision leaves the route. */
static void idle_for(int64_t ms)
{
    char since[KUBE_TIME_MAX], patch[300];

    kube_time_format(since, w.start_ms + w.now_ms - ms);
    snprintf(patch, sizeof(patch),
             "{\"metadata\":{\"labels\":{\"serving.knative.dev/routingState\":\"reserve\"},"
             "\"annotations\":{\"serving.knative.dev/routingStateModified\":\"%s\"}}}",
             since);
    opworld_patch(&w, IN_TEST "revisions/web-00002", patch);
}

static void run_until(const char *wanted)
{
    for (int i = 0; i < 30 && strcmp(phase(), wanted) != 0; i++)
        opworld_run_for(&w, 6000);
    ck_assert_str_eq(phase(), wanted);
}

static void expect_end(const char *end, const char *serving)
{
    run_until(end);
    opworld_run_for(&w, 15000);
    ck_assert_int_eq(share_of(serving), 100);
    opworld_release(&w);
}

static const char *const bypasses[] = {ALL_TO_LATEST, ALL_TO("web-00003"), "null"};

START_TEST(a_bad_revision_that_is_given_all_traffic_is_analysed)
{
    begin();
    w.metric = 50;
    deploy("web-00003", bypasses[_i]);
    idle_for(HOUR_MS / 2);
    run_until("Progressing");
    ck_assert_int_le(share_of("web-00003"), 20);
    ck_assert(opworld_events_hold(&w, "the analysis, so all traffic returns to web-00002"));
    expect_end("Failed", "web-00002");
}
END_TEST

/* `kubectl replace` drops the annotation, and Knative gives the latest revision all traffic. */
START_TEST(a_replaced_service_keeps_its_primary)
{
    begin();
    w.metric = 50;
    opworld_patch(&w, SERVICE, "{\"metadata\":{\"annotations\":null}}");
    deploy("web-00003", ALL_TO_LATEST);
    expect_end("Failed", "web-00002");
}
END_TEST

START_TEST(a_recreated_service_gets_its_first_revision_as_the_primary)
{
    begin();
    opworld_delete(&w, SERVICE);
    opworld_apply(&w, "{apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web, "
                      "namespace: test}, spec: {traffic: " ALL_TO_LATEST "}}");
    opworld_run_for(&w, 15000);
    deploy("web-00001", NULL);
    run_until("Succeeded");
    w.metric = 50;
    deploy("web-00003", NULL);
    expect_end("Failed", "web-00001");
}
END_TEST

START_TEST(a_revision_that_never_started_does_not_become_the_primary)
{
    create_world();
    opworld_patch(&w, SERVICE, "{\"status\":{\"latestReadyRevisionName\":\"web-00001\"}}");
    opworld_patch(&w, IN_TEST "revisions/web-00002", "{\"status\":{\"conditions\":null}}");
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(share_of("web-00001"), 100);
    deploy("web-00003", NULL);
    expect_end("Succeeded", "web-00003");
}
END_TEST

START_TEST(a_sync_during_the_analysis_neither_stops_nor_promotes_it)
{
    begin();
    deploy("web-00003", NULL);
    while (share_of("web-00003") == 0 && w.now_ms < 3 * HOUR_MS + 200000)
        opworld_run_for(&w, 6000);
    w.metric = _i ? 100 : 50;
    deploy("web-00003", ALL_TO_LATEST);
    expect_end(_i ? "Succeeded" : "Failed", _i ? "web-00003" : "web-00002");
}
END_TEST

START_TEST(a_sync_does_not_bring_a_failed_revision_back)
{
    begin();
    w.metric = 50;
    deploy("web-00003", NULL);
    run_until("Failed");
    deploy("web-00003", ALL_TO_LATEST);
    expect_end("Failed", "web-00002");
}
END_TEST

START_TEST(a_deploy_right_after_a_promotion_is_analysed)
{
    begin();
    deploy("web-00003", NULL);
    run_until("Promoting");
    w.metric = 50;
    deploy("web-00004", NULL);
    expect_end("Failed", "web-00003");
}
END_TEST

START_TEST(traffic_that_is_pinned_to_an_older_revision_stays)
{
    begin();
    deploy("web-00003", ALL_TO("web-00001"));
    opworld_run_for(&w, 30000);
    expect_end("Initialized", "web-00001");
}
END_TEST

START_TEST(an_outdated_primary_gets_no_traffic_and_the_advice_works)
{
    begin();
    deploy("web-00003", ALL_TO_LATEST);
    idle_for(2 * HOUR_MS);
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(share_of("web-00003"), 100);
    ck_assert(opworld_events_hold(&w, "the primary web-00002 has no traffic"));
    opworld_patch(&w, SERVICE,
                  "{\"metadata\":{\"annotations\":"
                  "{\"flagger.app/primary-revision\":\"web-00003\"}},"
                  "\"spec\":{\"traffic\":[{\"latestRevision\":true,\"percent\":0},"
                  "{\"revisionName\":\"web-00003\",\"percent\":100}]}}");
    run_until("Succeeded");
    w.metric = 50;
    deploy("web-00004", NULL);
    expect_end("Failed", "web-00003");
}
END_TEST

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define BESIDE_LATEST(latest, revision, share)                                                     \
    "[{\"latestRevision\":true,\"percent\":" #latest "},{\"revisionName\":\"" revision             \
    "\",\"percent\":" #share "}]"

static const char *const reverts[] = {ALL_TO("web-00001"), BESIDE_LATEST(0, "web-00001", 100),
                                      BESIDE_LATEST(10, "web-00001", 90)};

START_TEST(a_fix_after_a_revert_keeps_its_traffic)
{
    begin();
    deploy("web-00003", reverts[_i]);
    opworld_run_for(&w, 15000);
    ck_assert_int_eq(share_of("web-00002"), 0);
    deploy("web-00003", ALL_TO_LATEST);
    expect_end("Initialized", "web-00003");
}
END_TEST

START_TEST(a_revert_that_no_operator_saw_counts_too)
{
    begin();
    idle_for(60000);
    opworld_apply(&w, REVISION("web-00005"));
    deploy("web-00005", ALL_TO_LATEST);
    expect_end("Initialized", "web-00005");
}
END_TEST

START_TEST(an_abort_keeps_a_revert)
{
    begin();
    deploy("web-00003", NULL);
    run_until("Progressing");
    deploy("web-00003", reverts[_i]);
    opworld_command(&w, "abort");
    expect_end("Failed", "web-00001");
}
END_TEST

START_TEST(a_deletion_keeps_a_revert)
{
    begin();
    deploy("web-00002", reverts[_i]);
    opworld_delete_later(&w, CANARY, 15000);
    opworld_run_for(&w, 30000);
    ck_assert_ptr_nonnull(json_at(service(), "spec", "traffic", NULL));
    ck_assert(json_is_empty(json_at(service(), "metadata", "annotations", NULL)));
    ck_assert_int_eq(share_of("web-00001"), 100);
    opworld_release(&w);
}
END_TEST

START_TEST(a_primary_that_is_put_back_is_protected_again)
{
    begin();
    deploy("web-00002", ALL_TO("web-00001"));
    opworld_run_for(&w, 15000);
    deploy("web-00002", BESIDE_LATEST(0, "web-00002", 100));
    opworld_run_for(&w, 15000);
    w.metric = 50;
    deploy("web-00003", ALL_TO_LATEST);
    expect_end("Failed", "web-00002");
}
END_TEST

START_TEST(a_promotion_without_steps_is_no_revert)
{
    begin();
    opworld_patch(&w, CANARY, "{\"spec\":{\"skipAnalysis\":true}}");
    deploy("web-00003", NULL);
    expect_end("Succeeded", "web-00003");
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_fix_after_a_revert_keeps_its_traffic, reverts),
    TEST(a_revert_that_no_operator_saw_counts_too),
    TEST_TIMES(an_abort_keeps_a_revert, 2),
    TEST_TIMES(a_deletion_keeps_a_revert, 2),
    TEST(a_primary_that_is_put_back_is_protected_again),
    TEST(a_promotion_without_steps_is_no_revert),
    TEST_EACH(a_bad_revision_that_is_given_all_traffic_is_analysed, bypasses),
    TEST(a_replaced_service_keeps_its_primary),
    TEST(a_recreated_service_gets_its_first_revision_as_the_primary),
    TEST(a_revision_that_never_started_does_not_become_the_primary),
    TEST_TIMES(a_sync_during_the_analysis_neither_stops_nor_promotes_it, 2),
    TEST(a_sync_does_not_bring_a_failed_revision_back),
    TEST(a_deploy_right_after_a_promotion_is_analysed),
    TEST(traffic_that_is_pinned_to_an_older_revision_stays),
    TEST(an_outdated_primary_gets_no_traffic_and_the_advice_works),
};

int main(void)
{
    return suite_run("knative", tests, COUNT(tests));
}
