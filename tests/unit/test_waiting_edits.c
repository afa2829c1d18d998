/* An edit that starts no release is named once, and arrives with the next promotion. */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define TARGET "/apis/apps/v1/namespaces/test/deployments/podinfo"
#define HPA "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers/podinfo"
#define KEDA "/apis/keda.sh/v1alpha1/namespaces/test/scaledobjects/podinfo"
#define BY_HPA                                                                                     \
    "autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo},"
#define BY_KEDA "autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo},"
#define SPEC(members) "{\"spec\":{" members "}}"
#define METADATA(map, key) "{\"metadata\":{\"" map "\":{\"" key "\":\"b\"}}}"
#define BEHAVIOR "\"behavior\":{\"scaleDown\":{\"stabilizationWindowSeconds\":900}}"
#define WITHOUT_NOTE "{\"metadata\":{\"annotations\":{\"coalmine.dev/settings\":null}}}"

static struct opworld w;

static void install(const char *scaler)
{
    static const char *const prefixes[] = {"team", NULL};
    char text[1200];

    opworld_init(&w, 3);
    w.options.include_prefixes = prefixes;
    opworld_add_kind(&w, &RESOURCE_SCALED_OBJECT);
    opworld_apply(&w, opworld_podinfo);
    opworld_patch(&w, TARGET, SPEC("\"replicas\":4,\"minReadySeconds\":1"));
    snprintf(
        text, sizeof(text),
        "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject,\n"
        " metadata: {name: podinfo, namespace: test},\n"
        " spec: {scaleTargetRef: {name: podinfo}, cooldownPeriod: 60, triggers: [{type: cpu}]}}\n"
        "--- {apiVersion: flagger.app/v1beta1, kind: Canary,\n"
        " metadata: {name: podinfo, namespace: test},\n"
        " spec: {provider: istio, %s service: {port: 80},\n"
        "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},\n"
        "  analysis: {interval: 10s, threshold: 2, stepWeights: [20]}}}\n",
        scaler);
    opworld_apply(&w, text);
    if (strcmp(scaler, BY_HPA) == 0)
        opworld_apply(&w,
                      "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler,\n"
                      " metadata: {name: podinfo, namespace: test}, spec: {maxReplicas: 10,\n"
                      " scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}}}");
    opworld_run_for(&w, 60000);
}

static void edit(const char *path, const char *patch)
{
    opworld_patch(&w, path, patch);
    opworld_run_for(&w, 60000);
}

static const char *condition(const char *type, const char *member)
{
    const cJSON *canary = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");

    return json_text(condition_find(json_get(canary, "status"), type), member);
}

static bool count_event(void *count, const cJSON *event)
{
    if (strstr(json_text(event, "message"), "with the next promotion"))
        *(int64_t *)count += json_int(event, "count", 1);
    return true;
}

static int64_t times_told(void)
{
    int64_t count = 0;

    simkube_each(w.k, "", "events", "test", count_event, &count);
    return count;
}

static void expect_waiting(const char *what)
{
    const char *message = condition("Scaled", "message");

    ck_assert_msg(strncmp(message, what, strlen(what)) == 0, "want %s, got %s", what, message);
}

static void release(void)
{
    opworld_set_image(&w, "podinfo", "podinfo:next");
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}

static const struct edit {
    const char *scaler, *path, *patch, *named;
} edits[] = {
    {"", TARGET, SPEC("\"replicas\":2"), "replicas 2 of Deployment podinfo will"},
    {"", TARGET, SPEC("\"minReadySeconds\":null"), "minReadySeconds of Deployment podinfo will"},
    {BY_HPA, HPA, SPEC(BEHAVIOR), "behavior of HorizontalPodAutoscaler podinfo will"},
    {BY_HPA, HPA, "{\"metadata\":{\"annotations\":{\"a\":\"b\"}}}", "annotations of Horizontal"},
    {BY_HPA, HPA, METADATA("labels", "a"), "labels of HorizontalPodAutoscaler podinfo will"},
    {"", TARGET, METADATA("annotations", "a"), "annotations of Deployment podinfo will"},
    {"", TARGET, METADATA("labels", "team"), "labels of Deployment podinfo will"},
    {BY_KEDA, CANARY, SPEC("\"autoscalerRef\":null"), "the removal of autoscalerRef will"},
    {BY_KEDA, KEDA, SPEC("\"cooldownPeriod\":null"), "cooldownPeriod of ScaledObject podinfo will"},
    {BY_KEDA, KEDA, SPEC("\"triggers\":[{\"type\":\"memory\"}]"), "triggers of ScaledObject"},
};

START_TEST(it_is_named_once_and_arrives_with_the_next_promotion)
{
    const struct edit *e = &edits[_i];

    install(e->scaler);
    edit(e->path, e->patch);
    expect_waiting(e->named);
    ck_assert_str_eq(condition("InSync", "status"), "True");
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    edit(e->path, e->patch);
    release();
    edit(e->path, e->patch);
    ck_assert_str_eq(condition("Scaled", "message"), "");
    ck_assert_int_eq(times_told(), 1);
    opworld_release(&w);
}
END_TEST

START_TEST(it_is_not_named_if_a_release_brings_it_along)
{
    install(BY_HPA);
    opworld_patch(&w, HPA, SPEC(BEHAVIOR));
    release();
    ck_assert_int_eq(times_told(), 0);
    opworld_release(&w);
}
END_TEST

START_TEST(a_rejected_config_is_not_said_to_wait)
{
    install("");
    opworld_apply(&w,
                  "{apiVersion: v1, kind: ConfigMap, metadata: {name: flags, namespace: test}}");
    opworld_patch(&w, TARGET,
                  SPEC("\"template\":{\"spec\":{\"volumes\":[{\"name\":\"v\",\"configMap\":{"
                       "\"name\":\"flags\"}}]}}"));
    release();
    w.metric = 10;
    opworld_patch(
        &w, CANARY,
        SPEC("\"analysis\":{\"metrics\":[{\"name\":\"request-success-rate\",\"threshold\":99}]}"));
    edit("/api/v1/namespaces/test/configmaps/flags", "{\"data\":{\"a\":\"b\"}}");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(condition("InSync", "reason"), "Rejected");
    ck_assert_int_eq(times_told(), 0);
    opworld_release(&w);
}
END_TEST

static const struct edit of_production[] = {
    {"", TARGET "-primary", SPEC("\"replicas\":9"), NULL},
    {"", TARGET "-primary", SPEC("\"revisionHistoryLimit\":2"), NULL},
    {BY_HPA, HPA "-primary", SPEC("\"maxReplicas\":30," BEHAVIOR), NULL},
    {BY_KEDA, KEDA "-primary", WITHOUT_NOTE, NULL},
    {"", TARGET "-primary", METADATA("annotations", "a"), NULL},
    {BY_HPA, HPA "-primary", METADATA("labels", "a"), NULL},
    {"", TARGET, METADATA("labels", "not-copied"), NULL},
    {"", TARGET, METADATA("annotations", "kubectl.kubernetes.io/last-applied-configuration"), NULL},
    {BY_KEDA, KEDA, METADATA("labels", "scaledobject.keda.sh/name"), NULL},
};

START_TEST(what_others_do_to_production_is_no_difference)
{
    install(of_production[_i].scaler);
    edit(of_production[_i].path, of_production[_i].patch);
    edit(TARGET, SPEC("\"replicas\":4"));
    ck_assert_str_eq(condition("Scaled", "message"), "");
    ck_assert_int_eq(times_told(), 0);
    opworld_release(&w);
}
END_TEST

START_TEST(the_copy_of_an_older_operator_is_compared_without_its_note)
{
    install(BY_KEDA);
    opworld_patch(&w, KEDA "-primary", WITHOUT_NOTE);
    edit(KEDA, SPEC("\"cooldownPeriod\":5"));
    expect_waiting("cooldownPeriod of ScaledObject podinfo will");
    edit(KEDA, SPEC("\"cooldownPeriod\":60"));
    ck_assert_str_eq(condition("Scaled", "message"), "");
    opworld_release(&w);
}
END_TEST

static int64_t primary_maximum(void)
{
    const cJSON *copy =
        simkube_get(w.k, "autoscaling", "horizontalpodautoscalers", "test", "podinfo-primary");

    return json_int(json_get(copy, "spec"), "maxReplicas", 0);
}

START_TEST(a_raised_bound_waits_under_suspend)
{
    install(BY_HPA);
    edit(CANARY, SPEC("\"suspend\":true"));
    edit(HPA, SPEC("\"maxReplicas\":20"));
    ck_assert_int_eq(primary_maximum(), 10);
    expect_waiting("maxReplicas 20 will");
    ck_assert_ptr_nonnull(strstr(condition("Scaled", "message"), "spec.suspend"));
    edit(CANARY, SPEC("\"suspend\":false"));
    ck_assert_int_eq(primary_maximum(), 20);
    ck_assert_str_eq(condition("Scaled", "message"), "");
    opworld_release(&w);
}
END_TEST

static void expect_named(const char *what)
{
    ck_assert_msg(strstr(condition("Scaled", "message"), what), "want %s, got %s", what,
                  condition("Scaled", "message"));
    ck_assert(opworld_events_hold(&w, what));
}

START_TEST(an_edit_whose_effect_production_has_does_not_wait)
{
    install(BY_KEDA);
    opworld_patch(&w, KEDA "-primary", SPEC("\"advanced\":{\"scalingModifiers\":{}}"));
    edit(KEDA, SPEC("\"advanced\":{\"restoreToOriginalReplicaCount\":false}"));
    opworld_patch(&w, TARGET "-primary", METADATA("annotations", "warden"));
    edit(TARGET, METADATA("annotations", "warden"));
    edit(TARGET, METADATA("annotations", "image.openshift.io/triggers"));
    ck_assert_int_eq(times_told(), 0);
    edit(KEDA, SPEC("\"advanced\":{\"restoreToOriginalReplicaCount\":true}"));
    expect_waiting("advanced of ScaledObject podinfo will");
    expect_named("That release does not try the autoscaler's edit");
    opworld_release(&w);
}
END_TEST

START_TEST(a_removed_annotation_waits)
{
    install("");
    opworld_patch(&w, TARGET, METADATA("annotations", "a"));
    release();
    edit(TARGET, "{\"metadata\":{\"annotations\":{\"a\":null}}}");
    expect_waiting("annotations of Deployment podinfo will");
    opworld_release(&w);
}
END_TEST

START_TEST(a_pause_of_keda_is_said_not_to_arrive)
{
    install(BY_KEDA);
    edit(KEDA, "{\"metadata\":{\"annotations\":{\"autoscaling.keda.sh/paused-replicas\":\"6\"}}}");
    expect_named("paused-replicas of ScaledObject podinfo does not reach production");
    opworld_release(&w);
}
END_TEST

static const cJSON *primary(void)
{
    return simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");
}

START_TEST(in_a_pause_only_a_higher_declared_number_arrives)
{
    install("");
    opworld_annotate(&w, "replicas", "4");
    opworld_run_for(&w, 30000);
    opworld_command(&w, "pause");
    opworld_run_for(&w, 30000);
    opworld_annotate(&w, "replicas", "12");
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(json_int(json_get(primary(), "spec"), "replicas", 0), 12);
    ck_assert_str_eq(condition("Scaled", "message"), "");
    opworld_annotate(&w, "replicas", "2");
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(json_int(json_get(primary(), "spec"), "replicas", 0), 12);
    expect_named("coalmine.dev/replicas 2 reaches podinfo-primary.test when you run coalmine "
                 "resume");
    opworld_release(&w);
}
END_TEST

START_TEST(replicas_beside_the_annotation_are_named_with_and_without_a_push)
{
    install("");
    opworld_annotate(&w, "replicas", "4");
    opworld_run_for(&w, 30000);
    opworld_patch(&w, TARGET, SPEC("\"replicas\":12"));
    if (_i == 1)
        release();
    opworld_run_for(&w, 30000);
    ck_assert(opworld_events_hold(&w, "replicas 12 of Deployment podinfo has no effect"));
    ck_assert_str_eq(condition("Scaled", "reason"), _i == 1 ? "" : "NotArrived");
    opworld_release(&w);
}
END_TEST

START_TEST(a_rotated_secret_is_named_until_it_arrives)
{
    install("");
    opworld_apply(&w, "{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: test}}");
    opworld_patch(&w, TARGET,
                  SPEC("\"template\":{\"spec\":{\"volumes\":[{\"name\":\"v\",\"secret\":{"
                       "\"secretName\":\"db\"}}]}}"));
    release();
    w.metric = 10;
    opworld_patch(
        &w, CANARY,
        SPEC("\"analysis\":{\"metrics\":[{\"name\":\"request-success-rate\",\"threshold\":99}]}"));
    opworld_set_image(&w, "podinfo", "podinfo:bad");
    opworld_patch(&w, "/api/v1/namespaces/test/secrets/db", "{\"data\":{\"a\":\"bmV3\"}}");
    opworld_run_for(&w, 15000);
    expect_named("Secret db has changed");
    expect_named("wait for this release, or revert its other changes and keep the new value");
    opworld_run_for(&w, 120000);
    expect_named("push a fix, or revert the target and keep the new value");
    w.metric = 100;
    release();
    ck_assert_str_eq(condition("Scaled", "message"), "");
    opworld_release(&w);
}
END_TEST

/* ---- the primary's images ---- */

#define TRIGGER "image.openshift.io/triggers"

static bool primary_has_trigger(void)
{
    return json_at(primary(), "metadata", "annotations", TRIGGER, NULL) != NULL;
}

static void note_trigger(void *had_one, const struct simkube_write *write)
{
    if (strcmp(write->name, "podinfo-primary") == 0)
        *(bool *)had_one |= json_at(write->after, "metadata", "annotations", TRIGGER, NULL) != NULL;
}

START_TEST(the_primary_inherits_no_trigger_and_loses_one_without_new_pods)
{
    bool had_one = false;
    cJSON *template;

    install("");
    simkube_observe(w.k, note_trigger, &had_one);
    opworld_patch(&w, TARGET, METADATA("annotations", TRIGGER));
    release();
    ck_assert(!had_one);
    template = build_copy(json_at(primary(), "spec", "template", NULL));
    edit(TARGET "-primary", METADATA("annotations", TRIGGER));
    ck_assert(!primary_has_trigger());
    ck_assert(json_equal(template, json_at(primary(), "spec", "template", NULL)));
    json_free(template);
    opworld_release(&w);
}
END_TEST

START_TEST(a_changed_primary_is_named_during_a_release_and_after_its_abort)
{
    install("");
    opworld_patch(&w, CANARY, SPEC("\"analysis\":{\"stepWeights\":[10,20,30,40,50,60]}"));
    opworld_set_image(&w, "podinfo", "podinfo:bad");
    opworld_set_image(&w, "podinfo-primary", "podinfo:bad");
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(condition("InSync", "reason"), "Releasing");
    ck_assert_ptr_nonnull(strstr(condition("PrimaryChanged", "message"), "runs podinfo:bad"));
    ck_assert(opworld_events_hold(&w, "was changed without a release"));
    opworld_command(&w, "abort");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(condition("InSync", "reason"), "Diverged");
    ck_assert_ptr_nonnull(strstr(condition("PrimaryChanged", "message"), "runs podinfo:bad"));
    release();
    ck_assert_str_eq(condition("PrimaryChanged", "message"), "");
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST(an_edit_whose_effect_production_has_does_not_wait),
    TEST(a_removed_annotation_waits),
    TEST(a_pause_of_keda_is_said_not_to_arrive),
    TEST(in_a_pause_only_a_higher_declared_number_arrives),
    TEST_TIMES(replicas_beside_the_annotation_are_named_with_and_without_a_push, 2),
    TEST(a_rotated_secret_is_named_until_it_arrives),
    TEST(the_primary_inherits_no_trigger_and_loses_one_without_new_pods),
    TEST(a_changed_primary_is_named_during_a_release_and_after_its_abort),
    TEST_TIMES(it_is_named_once_and_arrives_with_the_next_promotion, COUNT(edits)),
    TEST(it_is_not_named_if_a_release_brings_it_along),
    TEST(a_rejected_config_is_not_said_to_wait),
    TEST_TIMES(what_others_do_to_production_is_no_difference, COUNT(of_production)),
    TEST(the_copy_of_an_older_operator_is_compared_without_its_note),
    TEST(a_raised_bound_waits_under_suspend),
};

int main(void)
{
    return suite_run("waiting edits", tests, COUNT(tests));
}
