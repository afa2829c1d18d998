/* A service that KEDA scales to zero keeps its pods through installation, release and deletion. */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/simkube/controllers.h"
#include "tests/support/keda.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define SCALED "/apis/keda.sh/v1alpha1/namespaces/test/scaledobjects/podinfo"
#define OWN_QUERY "sum(rate(requests_total{app=\"podinfo\"}[1m]))"
#define SHARED_QUERY "sum(backlog{queue=\"jobs\"})"
#define PAUSE_AT(pods) "{\"metadata\":{\"annotations\":{\"" KEDA_PAUSE "\":\"" pods "\"}}}"

enum { TARGET, PRIMARY, SIDES, QUERY_LAG_S = 20, POD_START_MS = 40000 };

static struct opworld w;
static struct {
    struct keda_loop loops[SIDES];
    bool is_busy, is_shared;
    int seconds_with_traffic[SIDES], seconds_to_run;
    size_t fewest_serving;
} service;

static const cJSON *spec_of(const char *group, const char *resource, const char *name)
{
    return json_get(simkube_get(w.k, group, resource, "test", name), "spec");
}

static int64_t replicas(const char *name)
{
    return json_int(spec_of("apps", "deployments", name), "replicas", -1);
}

static int64_t scaler_field(const char *name, const char *field)
{
    return json_int(spec_of("keda.sh", "scaledobjects", name), field, 0);
}

/* Count the pods that the Service selects, and let KEDA act, once a second. */
static void watch(struct opworld *world)
{
    for (int second = 1; second < service.seconds_to_run; second++) {
        const cJSON *selector = json_get(spec_of("", "services", "podinfo"), "selector");
        const size_t serving = simkube_ready_pods(w.k, "test", selector);
        const int selected = strcmp(json_text(selector, "app"), "podinfo") == 0 ? TARGET : PRIMARY;

        if (serving < service.fewest_serving)
            service.fewest_serving = serving;
        service.seconds_with_traffic[selected]++;
        service.seconds_with_traffic[!selected] = 0;
        for (int side = 0; side < SIDES; side++) {
            const bool sees_load =
                service.is_shared || service.seconds_with_traffic[side] > QUERY_LAG_S;

            keda_step(world, &service.loops[side], service.is_busy && sees_load);
        }
        cond_notify(w.tasks, &w.moved);
        (void)task_sleep(w.tasks, 1000);
    }
}

static void run(int seconds)
{
    service.seconds_to_run = seconds;
    w.later = watch;
    opworld_run_for(&w, seconds * 1000L);
}

static int64_t start_slowly(void *ctx, const cJSON *pod, int64_t usual_ms)
{
    (void)ctx, (void)pod, (void)usual_ms;
    return POD_START_MS;
}

/* Start four busy pods, with a ScaledObject that has no minimum and a short cooldown. */
static void start_service(const char *query)
{
    char scaled[400];

    memset(&service, 0, sizeof service);
    service.loops[TARGET].name = "podinfo";
    service.loops[PRIMARY].name = "podinfo-primary";
    service.is_busy = true;
    service.is_shared = strcmp(query, SHARED_QUERY) == 0;
    service.seconds_with_traffic[TARGET] = QUERY_LAG_S;
    opworld_init(&w, 1);
    simkube_set_world(w.k, &(struct simkube_world){.pod_start_ms = start_slowly});
    opworld_add_kind(&w, &RESOURCE_SCALED_OBJECT);
    opworld_apply(&w, opworld_podinfo);
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"replicas\":4}}");
    opworld_apply(&w, "{apiVersion: v1, kind: Service, metadata: {name: podinfo, namespace: test},"
                      " spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}");
    (void)snprintf(scaled, sizeof scaled,
                   "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject,"
                   " metadata: {name: podinfo, namespace: test},"
                   " spec: {scaleTargetRef: {name: podinfo}, cooldownPeriod: 10,"
                   " triggers: [{type: prometheus, metadata: {query: '%s'}}]}}",
                   query);
    opworld_apply(&w, scaled);
    run(60);
    service.fewest_serving = SIZE_MAX;
}

static void add_canary(void)
{
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\nkind: Canary\n"
                      "metadata: {name: podinfo, namespace: test}\n"
                      "spec:\n"
                      "  provider: istio\n"
                      "  revertOnDeletion: true\n"
                      "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                      "  autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject,"
                      " name: podinfo}\n"
                      "  service: {port: 80}\n"
                      "  analysis: {interval: 10s, threshold: 2, stepWeights: [20]}\n");
    run(400);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}

static void deploy(int seconds)
{
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run(seconds);
}

static void teardown(void)
{
    opworld_release(&w);
}

START_TEST(an_installation_keeps_all_pods_and_the_primary_still_falls_asleep)
{
    start_service(_i ? SHARED_QUERY : OWN_QUERY);
    add_canary();
    ck_assert_uint_eq(service.fewest_serving, 4);
    ck_assert_int_eq(scaler_field("podinfo-primary", "initialCooldownPeriod"), _i ? 0 : 300);
    ck_assert(!opworld_events_hold(&w, "initialCooldownPeriod"));
    ck_assert(!opworld_events_hold(&w, "pause"));
    service.is_busy = false;
    run(60);
    ck_assert_int_eq(replicas("podinfo-primary"), 0);
}
END_TEST

START_TEST(a_canary_with_an_empty_query_is_released_and_gets_its_minimum_back)
{
    start_service(OWN_QUERY);
    add_canary();
    deploy(500);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_uint_ge(service.fewest_serving, 3); /* the primary's maxUnavailable is 25% */
    ck_assert_int_eq(scaler_field("podinfo", "minReplicaCount"), 0);
    ck_assert_int_eq(scaler_field("podinfo-primary", "minReplicaCount"), 0);
    ck_assert_int_eq(replicas("podinfo"), 0);
}
END_TEST

START_TEST(a_scaled_object_that_leaves_during_a_release_gets_its_minimum_back)
{
    start_service(OWN_QUERY);
    add_canary();
    deploy(30);
    ck_assert_int_eq(scaler_field("podinfo", "minReplicaCount"), 1);
    opworld_patch(&w, CANARY, "{\"spec\":{\"autoscalerRef\":null}}");
    run(500);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(replicas("podinfo"), 0);
    ck_assert_int_eq(scaler_field("podinfo", "minReplicaCount"), 0);
}
END_TEST

START_TEST(a_deletion_does_not_wait_for_the_release_to_give_that_minimum_back)
{
    start_service(OWN_QUERY);
    add_canary();
    deploy(30);
    opworld_patch(&w, CANARY, "{\"spec\":{\"autoscalerRef\":null}}");
    run(15);
    opworld_delete(&w, CANARY);
    run(300);
    ck_assert_int_eq(scaler_field("podinfo", "minReplicaCount"), 0);
}
END_TEST

/* Index 1 also edits the trigger, which reaches the primary only with the promotion. */
START_TEST(an_idle_release_with_shared_triggers_waits_for_load)
{
    start_service(SHARED_QUERY);
    add_canary();
    service.is_busy = false;
    if (_i)
        opworld_patch(&w, SCALED,
                      "{\"spec\":{\"triggers\":[{\"type\":\"prometheus\","
                      "\"metadata\":{\"query\":\"sum(backlog)\",\"threshold\":\"9\"}}]}}");
    deploy(300);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    ck_assert_int_eq(scaler_field("podinfo", "minReplicaCount"), 0);
    service.is_busy = true;
    run(500);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}
END_TEST

/* Index 1 follows the advice of CM782, and index 0 shows why it is needed. */
START_TEST(a_deletion_keeps_all_pods_if_the_minimum_is_one)
{
    start_service(OWN_QUERY);
    add_canary();
    if (_i)
        opworld_patch(&w, SCALED, "{\"spec\":{\"minReplicaCount\":1}}");
    opworld_delete(&w, CANARY);
    run(200);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
    ck_assert_uint_eq(service.fewest_serving, _i ? 4 : 0);
    ck_assert_int_eq(scaler_field("podinfo", "minReplicaCount"), _i);
}
END_TEST

static void expect_pods_once_resumed(struct opworld *world)
{
    const cJSON *scaled = simkube_get(w.k, "keda.sh", "scaledobjects", "test", "podinfo");

    if (json_at(scaled, "metadata", "annotations", KEDA_PAUSE, NULL) == NULL)
        ck_assert_int_eq(replicas("podinfo"), 4);
    world->act = expect_pods_once_resumed;
    world->act_at = world->calls + 1;
}

/* The HPA that KEDA makes when it resumes keeps only the pods that it finds. */
START_TEST(a_deletion_scales_the_target_before_keda_resumes)
{
    start_service(OWN_QUERY);
    add_canary();
    opworld_patch(&w, SCALED, "{\"spec\":{\"minReplicaCount\":1}}");
    opworld_delete(&w, CANARY);
    expect_pods_once_resumed(&w);
    run(200);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
}
END_TEST

START_TEST(an_installation_reports_the_pause_that_it_drops)
{
    start_service(SHARED_QUERY);
    opworld_patch(&w, SCALED, PAUSE_AT("6"));
    add_canary();
    ck_assert(opworld_events_hold(&w, "does not inherit the pause at 6 replicas"));
    opworld_patch(&w, SCALED "-primary", PAUSE_AT("6"));
    service.is_busy = false;
    run(100);
    ck_assert_int_eq(replicas("podinfo-primary"), 6);
}
END_TEST

START_TEST(a_stopped_primary_stays_stopped_only_if_its_canary_is_suspended)
{
    const bool is_suspended = _i;

    start_service(SHARED_QUERY);
    add_canary();
    if (is_suspended)
        opworld_patch(&w, CANARY, "{\"spec\":{\"suspend\":true}}");
    opworld_patch(&w, SCALED "-primary", PAUSE_AT("0"));
    deploy(300);
    ck_assert_int_eq(opworld_events_hold(&w, "Removed the pause"), !is_suspended);
    ck_assert_int_eq(replicas("podinfo") + replicas("podinfo-primary") == 0, is_suspended);
}
END_TEST

static const struct test tests[] = {
    GROUP("keda", .teardown = teardown),
    TEST_TIMES(an_installation_keeps_all_pods_and_the_primary_still_falls_asleep, 2),
    TEST(a_canary_with_an_empty_query_is_released_and_gets_its_minimum_back),
    TEST(a_scaled_object_that_leaves_during_a_release_gets_its_minimum_back),
    TEST(a_deletion_does_not_wait_for_the_release_to_give_that_minimum_back),
    TEST_TIMES(an_idle_release_with_shared_triggers_waits_for_load, 2),
    TEST_TIMES(a_deletion_keeps_all_pods_if_the_minimum_is_one, 2),
    TEST(a_deletion_scales_the_target_before_keda_resumes),
    TEST(an_installation_reports_the_pause_that_it_drops),
    TEST_TIMES(a_stopped_primary_stays_stopped_only_if_its_canary_is_suspended, 2),
};

int main(void)
{
    return suite_run("KEDA at zero", tests, COUNT(tests));
}
