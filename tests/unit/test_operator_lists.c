/* What a process is shown first may be old: a list from before, and a watch that stays silent. */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define SETTINGS "/api/v1/namespaces/test/configmaps/settings"
#define DEPLOYMENTS "/apis/apps/v1/deployments"
#define ROUTES "/apis/networking.istio.io/v1beta1/virtualservices"

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
    w.metric = 100;
    w.hooks_allow = true;
}

static void teardown(void)
{
    opworld_release(&w);
}

static const char *phase(void)
{
    return opworld_status(&w, "podinfo", "phase");
}

static int64_t weight(void)
{
    const cJSON *canary = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");

    return json_int(json_get(canary, "status"), "canaryWeight", 0);
}

static const char *color_of(const char *config)
{
    const cJSON *map = simkube_get(w.k, "", "configmaps", "test", config);

    return json_str_or(json_get(map, "data"), "color", "");
}

/* A process that finds a rollout under way waits for an interval first: none is too short. */
static void run_until(const char *wanted, int64_t wanted_weight)
{
    for (int i = 0; i < 30 && (strcmp(phase(), wanted) != 0 || weight() != wanted_weight); i++)
        opworld_run_for(&w, 12000);
    ck_assert_str_eq(phase(), wanted);
    ck_assert_int_eq(weight(), wanted_weight);
}

START_TEST(a_primary_that_an_old_list_lacks_keeps_its_config)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.old_version = simkube_version(w.k);
    opworld_run_for(&w, 5000);
    ck_assert_str_eq(phase(), "Initializing");
    ck_assert_str_eq(color_of("settings-primary"), "red");
    opworld_patch(&w, SETTINGS, "{\"data\":{\"color\":\"blue\"}}");
    w.old_list = DEPLOYMENTS;
    opworld_run_for(&w, 5000);
    ck_assert_str_eq(color_of("settings"), "blue");
    ck_assert_str_eq(color_of("settings-primary"), "red"); /* nobody has analysed blue */
}
END_TEST

START_TEST(routes_of_the_rollout_before_are_no_step_of_this_one)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    run_until("Initialized", 0);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Progressing", 20);
    w.old_version = simkube_version(w.k);
    run_until("Succeeded", 0);
    opworld_run_for(&w, 60000); /* or the first step waits until the metrics forget podinfo:2 */
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 5000);
    ck_assert_str_eq(phase(), "Progressing");
    /* the first tick of the next process ends before it comes to the routes */
    opworld_patch(&w, CANARY, "{\"spec\":{\"suspend\":true}}");
    w.old_list = ROUTES;
    w.later_path = CANARY;
    w.later_patch = "{\"spec\":{\"suspend\":false}}";
    w.later_ms = 20000;
    opworld_run_for(&w, 29000);
    ck_assert_int_eq(weight(), 20);
}
END_TEST

START_TEST(a_target_as_it_was_is_no_release)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    run_until("Initialized", 0);
    w.old_version = simkube_version(w.k);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(phase(), "Succeeded");
    w.old_list = DEPLOYMENTS;
    strbuf_clear(&w.log);
    opworld_run_for(&w, 25000);
    ck_assert(opworld_said(&w, "Synced test/podinfo"));
    ck_assert(!opworld_said(&w, "New revision detected!"));
}
END_TEST

static const struct test tests[] = {
    GROUP("operator lists", .setup = setup, .teardown = teardown),
    TEST(a_primary_that_an_old_list_lacks_keeps_its_config),
    TEST(routes_of_the_rollout_before_are_no_step_of_this_one),
    TEST(a_target_as_it_was_is_no_release),
};

int main(void)
{
    return suite_run("operator lists", tests, COUNT(tests));
}
