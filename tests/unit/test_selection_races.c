/* A command for selected Canaries keeps its guards if they change between its list and its write. */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"
#include "tools/client/command_job.h"

static struct opworld w;
static const char *command;
static void (*meanwhile)(void);
static enum command_outlook outcome;

static void setup(void)
{
    opworld_init(&w, 1);
    opworld_apply(
        &w, "--- {apiVersion: v1, kind: Namespace, metadata: {name: test}}\n"
            "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo, namespace: test},"
            " spec: {selector: {matchLabels: {app: podinfo}}, template: {metadata: {labels: {app: "
            "podinfo}}, spec: {containers: [{name: podinfo, image: 'app:1'}]}}}}\n"
            "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
            "namespace: test, annotations: {coalmine.dev/quick-revert: 24h}}, spec: {provider: "
            "istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, service: "
            "{port: 80}, analysis: {interval: 1m, threshold: 50, stepWeight: 1, maxWeight: 50, "
            "metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}}}\n");
    w.metric = 100;
    opworld_run_for(&w, 180000);
    opworld_set_image(&w, "podinfo", "app:2");
    opworld_run_for(&w, 180000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
}

static void teardown(void)
{
    opworld_release(&w);
}

static void plan_and_send(struct opworld *v)
{
    struct command_job job = {
        .context = {.kube = v->kube,
                    .arena = arena_new(0),
                    .order = {.command = command, .now_ms = v->start_ms + v->now_ms}}};
    struct kube_error error;

    ck_assert_int_eq(command_job_select(&job, &(struct selection){.ns = "test"}, &error), 0);
    command_job_plan(&job);
    ck_assert_int_eq(job.items->plan.outlook, COMMAND_FITS);
    meanwhile();
    command_job_send(&job);
    outcome = job.items->plan.outlook;
    command_job_release(&job);
    arena_free(job.context.arena);
}

static void race(const char *name, void (*act)(void))
{
    command = name;
    meanwhile = act;
    w.later = plan_and_send;
    w.later_ms = 1000;
    opworld_run_for(&w, 600000);
}

static const char *primary_image(void)
{
    const cJSON *primary = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");
    const cJSON *containers = json_at(primary, "spec", "template", "spec", "containers", nullptr);

    return json_text(containers->child, "image");
}

static void take_a_step(void)
{
    task_sleep(w.tasks, 70000);
}

static void fail_a_check(void)
{
    w.metric = 50;
    task_sleep(w.tasks, 130000);
}

static void deploy_again(void)
{
    opworld_set_image(&w, "podinfo", "app:3");
    task_sleep(w.tasks, 130000);
}

static void revert(void)
{
    opworld_set_image(&w, "podinfo", "app:1");
}

static void revert_until_noticed(void)
{
    char applied[64];

    (void)snprintf(applied, sizeof applied, "%s", opworld_status(&w, "podinfo", "lastAppliedSpec"));
    revert();
    while (strcmp(applied, opworld_status(&w, "podinfo", "lastAppliedSpec")) == 0)
        task_sleep(w.tasks, 100);
}

START_TEST(a_harmless_change_stops_no_command)
{
    race(_i == 0 ? "promote" : "abort", take_a_step);
    ck_assert_int_eq(outcome, COMMAND_FITS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Succeeded" : "Failed");
}
END_TEST

START_TEST(promote_refuses_a_version_that_has_just_failed_a_check)
{
    race("promote", fail_a_check);
    ck_assert_int_eq(outcome, COMMAND_REFUSED);
    ck_assert_str_eq(primary_image(), "app:1");
}
END_TEST

START_TEST(no_command_hits_a_later_deploy)
{
    race(_i == 0 ? "promote" : "abort", deploy_again);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    ck_assert_str_eq(primary_image(), "app:1");
}
END_TEST

START_TEST(abort_spares_a_revert_that_has_just_begun)
{
    opworld_command(&w, "promote");
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(primary_image(), "app:2");
    opworld_set_image(&w, "podinfo", "app:3");
    opworld_run_for(&w, 180000);
    race("abort", _i == 0 ? revert : revert_until_noticed);
    ck_assert_int_eq(outcome, _i == 0 ? COMMAND_FITS : COMMAND_SPARED);
    ck_assert_str_eq(primary_image(), "app:1");
}
END_TEST

static const struct test tests[] = {
    GROUP("races", .setup = setup, .teardown = teardown),
    TEST_TIMES(a_harmless_change_stops_no_command, 2),
    TEST(promote_refuses_a_version_that_has_just_failed_a_check),
    TEST_TIMES(no_command_hits_a_later_deploy, 2),
    TEST_TIMES(abort_spares_a_revert_that_has_just_begun, 2),
};

int main(void)
{
    return suite_run("selection_races", tests, COUNT(tests));
}
