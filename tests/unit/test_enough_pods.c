/* The primary's autoscaler lets it have the pods for the users who return. */
#include <check.h>
#include <stdio.h>

#include "adapters/base/json.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define PRIMARY "/apis/apps/v1/namespaces/test/deployments/podinfo-primary"
#define PAUSED "autoscaling.keda.sh/paused-replicas"

static struct opworld w;

static const struct scaler {
    const struct resource *resource;
    const char *min, *max;
} scalers[] = {
    {&RESOURCE_HPA, "minReplicas", "maxReplicas"},
    {&RESOURCE_SCALED_OBJECT, "minReplicaCount", "maxReplicaCount"},
};

static void setup(void)
{
    opworld_init(&w, 1);
    opworld_add_kind(&w, &RESOURCE_SCALED_OBJECT);
}

static void teardown(void)
{
    opworld_release(&w);
}

/* A Canary with an autoscaler for 2 to 8 pods. */
static void install(const struct scaler *s)
{
    const struct resource *r = s->resource;
    char text[400];

    snprintf(text, sizeof text,
             "apiVersion: %s/%s\nkind: %s\nmetadata: {name: podinfo, namespace: test}\n"
             "spec: {scaleTargetRef: {kind: Deployment, name: podinfo}, %s: 2, %s: 8}\n",
             r->group, r->version, r->kind, s->min, s->max);
    opworld_apply(&w, text);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    snprintf(text, sizeof text,
             "{\"spec\":{\"autoscalerRef\":{\"apiVersion\":\"%s/"
             "%s\",\"kind\":\"%s\",\"name\":\"podinfo\"}}}",
             r->group, r->version, r->kind);
    opworld_patch(&w, CANARY, text);
    opworld_run_for(&w, 60000);
}

static const cJSON *of_primary(const struct resource *r, const char *member)
{
    return json_get(simkube_get(w.k, r->group, r->plural, "test", "podinfo-primary"), member);
}

/* Each run is another process. */
START_TEST(the_minimum_is_raised_for_a_while)
{
    const struct scaler *s = &scalers[_i];

    install(s);
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":6}}");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 15000);
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":2}}");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(json_int(of_primary(&RESOURCE_DEPLOYMENT, "spec"), "replicas", 0), 6);
    ck_assert_int_eq(json_int(of_primary(s->resource, "spec"), s->min, 0), 6);
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(json_int(of_primary(s->resource, "spec"), s->min, 0), 2);
}
END_TEST

static int64_t minimum_of(const struct scaler *s, const char *name)
{
    const struct resource *r = s->resource;

    return json_int(json_get(simkube_get(w.k, r->group, r->plural, "test", name), "spec"), s->min,
                    0);
}

/* Raise the target's minimum for the steps of a release, beside a primary with eight pods. */
static void begin_large_release(const struct scaler *s)
{
    install(s);
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":8}}");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    for (int i = 0; i < 10 && minimum_of(s, "podinfo") == 2; i++)
        opworld_run_for(&w, 5000);
    ck_assert_int_gt(minimum_of(s, "podinfo"), 2);
}

START_TEST(the_minimum_of_the_target_is_taken_back_and_not_promoted)
{
    const struct scaler *s = &scalers[_i];

    begin_large_release(s);
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(minimum_of(s, "podinfo"), 2);
    ck_assert_int_eq(minimum_of(s, "podinfo-primary"), 2);
}
END_TEST

START_TEST(a_minimum_that_is_edited_meanwhile_stays)
{
    begin_large_release(&scalers[0]);
    opworld_patch(&w, "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers/podinfo",
                  "{\"spec\":{\"minReplicas\":7}}");
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(minimum_of(&scalers[0], "podinfo"), 7);
    ck_assert_int_eq(minimum_of(&scalers[0], "podinfo-primary"), 7);
}
END_TEST

/* Flagger has left the target's pause on the primary's ScaledObject. */
START_TEST(a_release_does_not_end_on_a_primary_that_is_paused_at_zero)
{
    install(&scalers[1]);
    opworld_patch(&w, "/apis/keda.sh/v1alpha1/namespaces/test/scaledobjects/podinfo-primary",
                  "{\"metadata\":{\"annotations\":{\"" PAUSED "\":\"0\"}}}");
    opworld_patch(&w, PRIMARY, "{\"spec\":{\"replicas\":0}}");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_ptr_null(
        json_at(of_primary(&RESOURCE_SCALED_OBJECT, "metadata"), "annotations", PAUSED, NULL));
    ck_assert_int_eq(json_int(of_primary(&RESOURCE_DEPLOYMENT, "spec"), "replicas", 0), 2);
}
END_TEST

static const struct test tests[] = {
    GROUP("autoscalers", .setup = setup, .teardown = teardown),
    TEST_TIMES(the_minimum_is_raised_for_a_while, 2),
    TEST_TIMES(the_minimum_of_the_target_is_taken_back_and_not_promoted, 2),
    TEST(a_minimum_that_is_edited_meanwhile_stays),
    TEST(a_release_does_not_end_on_a_primary_that_is_paused_at_zero),
};

int main(void)
{
    return suite_run("enough pods", tests, COUNT(tests));
}
