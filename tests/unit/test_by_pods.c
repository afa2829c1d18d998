/*
 * Weight by pods: the rounding, and what the operator leaves behind.
 * tests/swarm/replica-steps has lives.
 */
#include <check.h>
#include <stdio.h>

#include "adapters/base/json_build.h"
#include "engine/pod_split.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define TARGET "/apis/apps/v1/namespaces/test/deployments/podinfo"
#define PRIMARY TARGET "-primary"
#define WEIGHT_BY(value) "{\"metadata\":{\"annotations\":{\"coalmine.dev/weight-by\":" value "}}}"

static const struct split_case {
    int total, weight;
    int pods[3][2]; /* by enum split_mode */
    int percent;    /* with surge */
} split_cases[] = {
    {1, 10, {{1, 1}, {1, 1}, {1, 1}}, 50},   {2, 20, {{1, 2}, {1, 1}, {1, 2}}, 33},
    {2, 80, {{2, 1}, {1, 1}, {2, 2}}, 67},   {3, 50, {{2, 2}, {2, 1}, {3, 3}}, 50},
    {10, 1, {{1, 10}, {1, 9}, {1, 10}}, 9},  {10, 25, {{3, 8}, {3, 7}, {3, 10}}, 27},
    {20, 5, {{1, 19}, {1, 19}, {1, 20}}, 5}, {20, 50, {{10, 10}, {10, 10}, {20, 20}}, 50},
    {20, 0, {{0, 20}, {0, 20}, {0, 20}}, 0}, {20, 100, {{20, 0}, {20, 0}, {20, 0}}, 100},
};

START_TEST(a_weight_is_rounded_to_the_nearest_share)
{
    const struct split_case *c = &split_cases[_i];

    for (enum split_mode mode = SPLIT_SURGE; mode <= SPLIT_AUTOSCALED; mode++) {
        struct pod_split pods = pod_split_of(c->total, mode, c->weight);

        ck_assert_int_eq(pods.canary, c->pods[mode][0]);
        ck_assert_int_eq(pods.primary, c->pods[mode][1]);
    }
    ck_assert_int_eq(pod_split_percent(pod_split_of(c->total, SPLIT_SURGE, c->weight)), c->percent);
}
END_TEST

/* ---- the budget ---- */

static const struct budget_case {
    int total;
    struct pod_amount surge, unavailable;
    struct pod_budget budget;
} budget_cases[] = {
    {10, {AMOUNT_DEFAULT, 0}, {AMOUNT_DEFAULT, 0}, {3, 2, false}},
    {20, {AMOUNT_PODS, 1}, {AMOUNT_PODS, 0}, {1, 0, false}},
    {7, {AMOUNT_PERCENT, 300}, {AMOUNT_PERCENT, 100}, {7, 6, false}},
    {12, {AMOUNT_PODS, 0}, {AMOUNT_PODS, 2}, {0, 2, false}},
    {3, {AMOUNT_PODS, 0}, {AMOUNT_PERCENT, 25}, {0, 1, true}},
    {1, {AMOUNT_PERCENT, 0}, {AMOUNT_PODS, 1}, {1, 0, true}},
};

static struct split split_of_case(const struct budget_case *c)
{
    const bool no_surge = c->surge.unit != AMOUNT_DEFAULT && c->surge.value == 0;

    return (struct split){
        .total = c->total,
        .mode = no_surge ? SPLIT_NO_SURGE : SPLIT_SURGE,
        .pods = {.no_surge = no_surge, .surge = c->surge, .unavailable = c->unavailable}};
}

START_TEST(the_budget_is_that_of_a_rolling_update)
{
    const struct budget_case *c = &budget_cases[_i];
    const struct split split = split_of_case(c);
    const struct pod_budget b = pod_budget_of(&split.pods, c->total);

    ck_assert_int_eq(b.surge, c->budget.surge);
    ck_assert_int_eq(b.unavailable, c->budget.unavailable);
    ck_assert(b.is_exceeded == c->budget.is_exceeded);
}
END_TEST

/* Moves until nothing changes. The pods of a move are ready before the next one. */
static void trade(const struct budget_case *c, const struct split *split, struct split_now *now)
{
    const int64_t step = pod_split_of(split->total, split->mode, split->weight).canary;

    for (int moves = 0; moves <= 2 * c->total + 2; moves++) {
        struct pod_split next;

        now->serving = now->has.canary < step ? now->has.canary : step;
        now->primary_ready = now->has.primary;
        next = pod_split_next(split, now);
        ck_assert_int_le(next.canary + next.primary, c->total + c->budget.surge);
        ck_assert_int_ge((next.canary < now->serving ? next.canary : now->serving) +
                             (next.primary < now->has.primary ? next.primary : now->has.primary),
                         c->total - c->budget.unavailable);
        now->has = next;
    }
}

START_TEST(each_step_and_the_promotion_are_reached_within_the_budget)
{
    const struct budget_case *c = &budget_cases[_i];

    for (int32_t weight = 1; weight < WEIGHT_TOTAL; weight++) {
        struct split split = split_of_case(c);
        struct split_now now = {.activity = SPLIT_STEPS, .has = {0, c->total}};
        const struct pod_split step = pod_split_of(c->total, split.mode, weight);

        split.weight = split.prepared = weight;
        trade(c, &split, &now);
        ck_assert_int_eq(now.has.canary, step.canary);
        ck_assert_int_eq(now.has.primary, step.primary);
        now.activity = SPLIT_HAND_BACK;
        trade(c, &split, &now);
        ck_assert_int_eq(now.has.canary, 1);
        ck_assert_int_eq(now.has.primary, c->total - (c->budget.surge == 0));
    }
}
END_TEST

/* ---- the operator ---- */

static struct opworld w;

static const cJSON *deployment(const char *name, const char *member)
{
    return json_get(simkube_get(w.k, "apps", "deployments", "test", name), member);
}

static int64_t replicas(const char *name)
{
    return json_int(deployment(name, "spec"), "replicas", -1);
}

static const cJSON *selector(void)
{
    return json_at(simkube_get(w.k, "", "services", "test", "podinfo"), "spec", "selector", NULL);
}

/* Ten pods are installed without the annotation. Then it is added, and a release reaches 20 %. */
static void setup(void)
{
    opworld_init(&w, 1);
    opworld_install(&w, "kubernetes", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":10}}");
    opworld_patch(&w, CANARY, WEIGHT_BY("\"pods\""));
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 15000);
    ck_assert_int_eq(replicas("podinfo-primary"), 8);
}

static void teardown(void)
{
    opworld_release(&w);
}

START_TEST(turning_it_on_restarts_no_pod)
{
    const cJSON *annotations = json_get(deployment("podinfo-primary", "metadata"), "annotations");

    ck_assert_str_eq(json_text(annotations, "deployment.kubernetes.io/revision"), "1");
    ck_assert_str_eq(json_text(selector(), "coalmine.dev/serves"), "podinfo");
    ck_assert_uint_ge(simkube_ready_pods(w.k, "test", selector()), 10);
}
END_TEST

START_TEST(turning_it_off_waits_for_the_end_of_the_release)
{
    opworld_patch(&w, CANARY, WEIGHT_BY("null"));
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(replicas("podinfo-primary"), 10);
    ck_assert_str_eq(json_text(selector(), "app"), "podinfo-primary");
    ck_assert_ptr_null(json_at(deployment("podinfo-primary", "metadata"), "labels",
                               "coalmine.dev/split", NULL));
}
END_TEST

START_TEST(pods_that_a_person_adds_to_the_primary_stay)
{
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":12}}");
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(replicas("podinfo-primary"), 14);
}
END_TEST

START_TEST(the_replicas_of_the_manifest_are_promoted)
{
    opworld_run_for(&w, 300000);
    opworld_patch(&w, TARGET, "{\"spec\":{\"replicas\":16}}");
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(replicas("podinfo-primary"), 16);
    ck_assert_int_eq(replicas("podinfo"), 0);
}
END_TEST

START_TEST(a_deleted_canary_leaves_its_target_all_pods)
{
    opworld_patch(&w, CANARY,
                  _i ? "{\"spec\":{\"revertOnDeletion\":true}}"
                     : "{\"spec\":{\"revertOnDeletion\":false}}");
    opworld_run_for(&w, 2000);
    opworld_delete_later(&w, CANARY, 2000);
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(replicas("podinfo"), 10);
}
END_TEST

START_TEST(a_target_that_is_given_back_gets_the_declared_pods)
{
    opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
    opworld_annotate(&w, "replicas", "6");
    opworld_run_for(&w, 12000);
    opworld_delete_later(&w, CANARY, 2000);
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(replicas("podinfo"), 6);
}
END_TEST

/* The promotion comes before the first step, while the canary's only pod is idle. */
START_TEST(a_lent_surge_ends_with_the_promotion)
{
    const cJSON *rolling;

    opworld_run_for(&w, 300000);
    opworld_patch(&w, TARGET,
                  "{\"spec\":{\"strategy\":{\"rollingUpdate\":{\"maxSurge\":0,"
                  "\"maxUnavailable\":1}}}}");
    opworld_patch(&w, CANARY, "{\"spec\":{\"skipAnalysis\":true}}");
    opworld_set_image(&w, "podinfo", "podinfo:3");
    for (int i = 0; i < 120; i++) {
        opworld_run_for(&w, 1000);
        ck_assert_uint_ge(simkube_ready_pods(w.k, "test", selector()), 9);
    }
    rolling = json_at(deployment("podinfo-primary", "spec"), "strategy", "rollingUpdate", NULL);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(json_int(rolling, "maxSurge", -1), 0);
    ck_assert_int_eq(json_int(rolling, "maxUnavailable", -1), 1);
    ck_assert_int_eq(replicas("podinfo-primary"), 10);
}
END_TEST

/* ---- KEDA ---- */

static const cJSON *scaled_object(const char *name)
{
    return simkube_get(w.k, "keda.sh", "scaledobjects", "test", name);
}

static int64_t bound(const char *name, const char *member)
{
    return json_int(json_get(scaled_object(name), "spec"), member, -1);
}

static bool is_paused(const char *name)
{
    return json_at(scaled_object(name), "metadata", "annotations",
                   "autoscaling.keda.sh/paused-replicas", NULL) != NULL;
}

/* Stands in for KEDA with an idle canary: it gets its minimum, or no pod while it is paused. */
static void run_with_keda(int seconds)
{
    for (int i = 0; i < seconds; i++) {
        int64_t pods;
        char patch[64];

        opworld_run_for(&w, 1000);
        pods = is_paused("podinfo") ? 0 : bound("podinfo", "minReplicaCount");
        snprintf(patch, sizeof patch, "{\"spec\":{\"replicas\":%d}}", (int)pods);
        if (pods != replicas("podinfo"))
            opworld_patch(&w, TARGET, patch);
    }
}

static void run_to_weight(int weight)
{
    const cJSON *status = NULL;

    for (int i = 0; i < 120 && json_int(status, "canaryWeight", 0) != weight; i++) {
        run_with_keda(1);
        status = json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status");
    }
    ck_assert_int_eq(json_int(status, "canaryWeight", 0), weight);
    run_with_keda(5);
}

/* KEDA has given the primary 12 pods. Index 1 is a worker. */
START_TEST(keda_keeps_the_pods_of_each_step)
{
    opworld_init(&w, 1);
    opworld_add_kind(&w, &RESOURCE_SCALED_OBJECT);
    opworld_apply(&w, "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\n"
                      "metadata: {name: podinfo, namespace: test}\n"
                      "spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 1, "
                      "maxReplicaCount: 30}\n");
    opworld_install(&w, "kubernetes", OPWORLD_STEPS);
    opworld_patch(&w, CANARY, WEIGHT_BY("\"pods\""));
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"autoscalerRef\":{\"apiVersion\":\"keda.sh/v1alpha1\","
                  "\"kind\":\"ScaledObject\",\"name\":\"podinfo\"}}}");
    if (_i)
        opworld_patch(&w, CANARY, "{\"spec\":{\"service\":null}}");
    opworld_run_for(&w, 60000);
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":12}}");
    run_with_keda(20);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    for (int weight = 20; weight <= 40; weight += 20) {
        int pods = 12 * weight / (100 - weight);

        run_to_weight(weight);
        ck_assert_int_eq(replicas("podinfo-primary"), 12);
        if (_i) {
            ck_assert_int_eq(replicas("podinfo"), pods);
            ck_assert_int_eq(bound("podinfo", "maxReplicaCount"), pods);
        } else {
            ck_assert_uint_eq(simkube_ready_pods(w.k, "test", selector()), (size_t)(12 + pods));
        }
    }
    run_with_keda(120);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert(is_paused("podinfo") && !is_paused("podinfo-primary"));
    ck_assert_int_eq(replicas("podinfo-primary"), 12);
    ck_assert_int_eq(bound("podinfo", "minReplicaCount"), 1);
    ck_assert_int_eq(bound("podinfo", "maxReplicaCount"), 30);
    ck_assert_int_eq(bound("podinfo-primary", "maxReplicaCount"), 30);
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_weight_is_rounded_to_the_nearest_share, split_cases),
    TEST_EACH(the_budget_is_that_of_a_rolling_update, budget_cases),
    TEST_EACH(each_step_and_the_promotion_are_reached_within_the_budget, budget_cases),
    TEST_TIMES(keda_keeps_the_pods_of_each_step, 2),
    GROUP("operator", .setup = setup, .teardown = teardown),
    TEST(turning_it_on_restarts_no_pod),
    TEST(turning_it_off_waits_for_the_end_of_the_release),
    TEST(pods_that_a_person_adds_to_the_primary_stay),
    TEST_TIMES(a_deleted_canary_leaves_its_target_all_pods, 2),
    TEST(the_replicas_of_the_manifest_are_promoted),
    TEST(a_lent_surge_ends_with_the_promotion),
    TEST(a_target_that_is_given_back_gets_the_declared_pods),
};

int main(void)
{
    return suite_run("by pods", tests, COUNT(tests));
}
