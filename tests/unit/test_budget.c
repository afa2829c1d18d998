/*
 * The operator's budget of bytes. Teams have Canaries with large ConfigMaps, whose copies the API
 * server writes slowly, or not at all. The Canary podinfo in namespace test is of another team.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

constexpr int LARGE = 1000000;
constexpr int64_t NEVER_MS = 86400000;

static struct opworld w;
static struct http_client api;
static int64_t write_ms;         /* that a write of a team's ConfigMap takes */
static int writing, most_writes; /* at one time */

static int to_api(void *self, const struct http_request *req, struct http_response *ret)
{
    if (req->body && strstr(req->url, "/namespaces/team-") && strstr(req->url, "/configmaps")) {
        most_writes = ++writing > most_writes ? writing : most_writes;
        for (const int64_t from_ms = w.now_ms; w.now_ms < from_ms + write_ms;)
            if (task_sleep(w.tasks, 500) != 0)
                break;
        writing--;
    }
    return api.perform(self, req, ret);
}

static void begin(int64_t ms)
{
    opworld_init(&w, 5);
    api = w.api;
    w.api.perform = to_api;
    w.hooks_allow = true;
    w.metric = 100;
    w.options.specs_max = 1; /* pack releases, as in a large fleet */
    write_ms = ms;
    writing = most_writes = 0;
}

static void apply(char *yaml)
{
    opworld_apply(&w, yaml);
    free(yaml);
}

static void set_config(const char *ns, const char *name, int bytes, int version)
{
    apply(build_text("{apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: %s}, "
                     "data: {key: x%0*d}}",
                     ns, name, bytes, version));
}

struct app {
    char ns[24], name[24];
};

static struct app app_at(int index, int teams)
{
    struct app app;

    (void)snprintf(app.ns, sizeof app.ns, "team-%d", index % teams);
    (void)snprintf(app.name, sizeof app.name, "app-%d", index);
    return app;
}

static void add_apps(int count, int teams, int bytes)
{
    for (int i = 0; i < count; i++) {
        const struct app a = app_at(i, teams);

        apply(build_text("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", a.ns));
        set_config(a.ns, a.name, bytes, 1);
        apply(build_text(
            "{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: %s, name: %s}, spec: {"
            "selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %s}}, spec: {"
            "containers: [{name: c, image: 'app:1', envFrom: [{configMapRef: {name: %s}}]}]}}}}",
            a.ns, a.name, a.name, a.name, a.name));
        apply(build_text(
            "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {namespace: %s, name: %s}, "
            "spec: {provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, "
            "kind: Deployment, name: %s}, analysis: {interval: 10s, threshold: 2, iterations: 1}}}",
            a.ns, a.name, a.name));
    }
}

static int apps_in_phase(int count, int teams, const char *phase)
{
    int found = 0;

    for (int i = 0; i < count; i++) {
        const struct app a = app_at(i, teams);
        const cJSON *canary = simkube_get(w.k, "flagger.app", "canaries", a.ns, a.name);

        found += strcmp(json_text(json_get(canary, "status"), "phase"), phase) == 0;
    }
    return found;
}

static bool podinfo_is(const char *phase)
{
    return strcmp(opworld_status(&w, "podinfo", "phase"), phase) == 0;
}

static void sleep_ms(int64_t ms)
{
    ck_assert_int_eq(task_sleep(w.tasks, ms), 0);
}

/* Run one operator while `script` runs, which must end within ten minutes. */
static void run(void (*script)(struct opworld *))
{
    w.later = script;
    w.later_ms = 1;
    opworld_run_for(&w, 600000);
}

/* ---- the bounds ---- */

/* A copy claims four times its size, and one more claim fits until the limit is reached. */
static const struct {
    int apps, teams, bytes, most_writes;
} fleets[] = {
    {12, 12, LARGE, 9}, /* 32 MiB */
    {5, 1, LARGE, 3},   /* 8 MiB */
    {12, 12, 1000, 12},
};

START_TEST(installations_and_promotions_take_turns_and_all_finish)
{
    const int apps = fleets[_i].apps, teams = fleets[_i].teams;

    begin(3000);
    add_apps(apps, teams, fleets[_i].bytes);
    opworld_run_for(&w, 90000);
    ck_assert_int_eq(apps_in_phase(apps, teams, "Initialized"), apps);
    ck_assert_int_eq(most_writes, fleets[_i].most_writes);
    most_writes = 0;
    for (int i = 0; i < apps; i++)
        set_config(app_at(i, teams).ns, app_at(i, teams).name, fleets[_i].bytes, 2);
    opworld_run_for(&w, 180000);
    ck_assert_int_eq(apps_in_phase(apps, teams, "Succeeded"), apps);
    ck_assert_int_eq(most_writes, fleets[_i].most_writes);
    opworld_release(&w);
}
END_TEST

static void count_tasks(struct opworld *)
{
    sleep_ms(60000);
    ck_assert_int_gt(writing, 0);
    ck_assert_uint_lt(tasks_live(w.tasks), 150);
    write_ms = 0;
}

START_TEST(waiting_ticks_do_not_pile_up)
{
    begin(NEVER_MS);
    add_apps(250, 1, 100000);
    run(count_tasks);
    ck_assert_int_eq(apps_in_phase(250, 1, "Initialized"), 250);
    opworld_release(&w);
}
END_TEST

/* ---- who does not wait ---- */

/* Install podinfo with a large config. Then let teams take all the room that they can get. */
static void crowd_podinfo(int apps, int teams)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    set_config("test", "settings", LARGE, 1);
    sleep_ms(40000);
    ck_assert(podinfo_is("Initialized"));
    opworld_set_image(&w, "podinfo", "podinfo:2");
    sleep_ms(11000);
    ck_assert(podinfo_is("Progressing"));
    add_apps(apps, teams, LARGE);
    sleep_ms(2000);
}

static void release_beside_one_team(struct opworld *)
{
    crowd_podinfo(12, 1);
    sleep_ms(90000);
    ck_assert_int_eq(writing, 3);
    ck_assert(podinfo_is("Succeeded"));
}

START_TEST(one_namespace_delays_no_promotion_of_another)
{
    begin(NEVER_MS);
    w.options.ticks_max = 4; /* fewer than wait */
    run(release_beside_one_team);
    opworld_release(&w);
}
END_TEST

static void fail_beside_many_teams(struct opworld *)
{
    crowd_podinfo(12, 12);
    ck_assert_int_eq(writing, 9);
    set_config("test", "settings", LARGE, 2); /* which the next check has to read */
    w.metric = 0;
    sleep_ms(60000);
    ck_assert(podinfo_is("Failed"));
}

START_TEST(checks_and_a_rollback_go_on_while_the_budget_is_spent)
{
    begin(NEVER_MS);
    run(fail_beside_many_teams);
    opworld_release(&w);
}
END_TEST

static const char *primary_image(void)
{
    const cJSON *primary = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");

    return json_text(json_at(primary, "spec", "template", "spec", "containers", NULL)->child,
                     "image");
}

static int64_t canary_weight(void)
{
    const cJSON *route =
        simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo");
    const cJSON *sides = json_get(json_at(route, "spec", "http", nullptr)->child, "route");

    return json_int(sides->child->next, "weight", 0);
}

static void wait_to_promote(void)
{
    crowd_podinfo(12, 12);
    sleep_ms(120000);
    ck_assert(podinfo_is("Progressing"));
    ck_assert(opworld_said(&w, "canary weight 40"));
    ck_assert_str_eq(primary_image(), "podinfo:1");
}

static void abort_waiting_promotion(struct opworld *)
{
    wait_to_promote();
    opworld_command(&w, "abort");
    sleep_ms(6000); /* the pods drain for five seconds */
    ck_assert(podinfo_is("Failed"));
    ck_assert_str_eq(primary_image(), "podinfo:1");
}

static void free_the_budget(struct opworld *)
{
    wait_to_promote();
    write_ms = 0;
    sleep_ms(2000);
    ck_assert_str_eq(primary_image(), "podinfo:2");
}

START_TEST(a_promotion_waits_for_room_but_an_abort_does_not)
{
    begin(NEVER_MS);
    run(_i == 0 ? abort_waiting_promotion : free_the_budget);
    ck_assert(podinfo_is(_i == 0 ? "Failed" : "Succeeded"));
    opworld_release(&w);
}
END_TEST

/* More installations than may wait, so that the scheduler puts further ones off. */
static void crowd_the_scheduler(void)
{
    add_apps(120, 30, 300000);
    sleep_ms(5000);
    ck_assert_int_eq(writing, 28);
}

static void promote_second_version(void)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_annotate(&w, "quick-revert", "1h");
    set_config("test", "settings", LARGE, 1);
    sleep_ms(40000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void revert_the_image(struct opworld *)
{
    promote_second_version();
    sleep_ms(120000);
    ck_assert_str_eq(primary_image(), "podinfo:2");
    crowd_the_scheduler();
    opworld_set_image(&w, "podinfo", "podinfo:1");
    sleep_ms(30000);
    ck_assert_str_eq(primary_image(), "podinfo:1");
}

static void revert_the_image_and_the_config(struct opworld *)
{
    promote_second_version();
    set_config("test", "settings", LARGE, 2);
    sleep_ms(120000);
    ck_assert_str_eq(primary_image(), "podinfo:2");
    crowd_the_scheduler();
    set_config("test", "settings", LARGE, 1);
    opworld_set_image(&w, "podinfo", "podinfo:1");
    sleep_ms(30000);
    ck_assert_str_eq(primary_image(), "podinfo:1");
}

START_TEST(a_quick_revert_is_promoted_while_the_budget_is_spent)
{
    begin(NEVER_MS);
    w.options.ticks_max = 64;
    run(_i == 0 ? revert_the_image : revert_the_image_and_the_config);
    opworld_release(&w);
}
END_TEST

static void reset_the_selector(struct opworld *)
{
    const cJSON *service;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    sleep_ms(40000);
    crowd_the_scheduler();
    opworld_patch(&w, "/api/v1/namespaces/test/services/podinfo",
                  "{\"spec\": {\"selector\": {\"app\": \"podinfo\"}}}");
    sleep_ms(1000);
    service = simkube_get(w.k, "", "services", "test", "podinfo");
    ck_assert_str_eq(json_text(json_at(service, "spec", "selector", nullptr), "app"),
                     "podinfo-primary");
}

START_TEST(a_service_is_repaired_while_the_budget_is_spent)
{
    begin(NEVER_MS);
    w.options.ticks_max = 64;
    run(reset_the_selector);
    opworld_release(&w);
}
END_TEST

/* The promotion creates a copy, whose owners the same tick then edits. */
static void promote_a_new_config(struct opworld *)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    sleep_ms(40000);
    set_config("test", "more", LARGE, 1);
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\": {\"template\": {\"spec\": {\"volumes\": "
                  "[{\"name\": \"more\", \"configMap\": {\"name\": \"more\"}}]}}}}");
    sleep_ms(11000);
    add_apps(12, 12, LARGE);
    sleep_ms(2000);
    opworld_command(&w, "promote");
    sleep_ms(60000);
    ck_assert_int_eq(writing, 9);
    ck_assert(podinfo_is("Succeeded"));
}

START_TEST(an_urgent_promotion_ends_while_the_budget_is_spent)
{
    begin(NEVER_MS);
    run(promote_a_new_config);
    opworld_release(&w);
}
END_TEST

static const char *const replacing_deploys[] = {"podinfo:1", "podinfo:3"};
static const char *next_image;

static void replace_waiting_promotion(struct opworld *)
{
    wait_to_promote();
    opworld_set_image(&w, "podinfo", next_image);
    sleep_ms(2000);
    ck_assert_int_eq(canary_weight(), 0);
    write_ms = 0;
    sleep_ms(5000);
    ck_assert_str_eq(primary_image(), "podinfo:1");
}

START_TEST(a_deploy_ends_a_waiting_promotion)
{
    begin(NEVER_MS);
    next_image = replacing_deploys[_i];
    run(replace_waiting_promotion);
    opworld_release(&w);
}
END_TEST

/* ---- the answers of a large fleet ---- */

static void fail_after_five_checks(struct opworld *)
{
    for (int i = 0; i < 2; i++)
        set_config("team-0", app_at(i, 1).name, 1, 2);
    sleep_ms(75000);
    w.metric = 50;
}

/* At least one of two releases is packed, and so has dropped the answers of its good checks. */
START_TEST(a_rollback_after_good_checks_is_explained)
{
    begin(0);
    add_apps(2, 1, 1);
    for (int i = 0; i < 2; i++) {
        char *path = build_text("/apis/flagger.app/v1beta1/namespaces/team-0/canaries/app-%d", i);

        opworld_patch(&w, path,
                      "{\"spec\": {\"analysis\": {\"iterations\": 20, \"metrics\": [{\"name\": "
                      "\"request-success-rate\", \"thresholdRange\": {\"min\": 99}}]}}}");
        free(path);
    }
    opworld_run_for(&w, 60000);
    run(fail_after_five_checks);
    ck_assert_int_eq(apps_in_phase(2, 1, "Failed"), 2);
    for (int i = 0; i < 2; i++) {
        char *advance = build_text("Advance app-%d.team-0 canary iteration 4/20", i);
        char *reason = build_text("app-%d.team-0 was rolled back: "
                                  "request-success-rate was 50%% where at least 99%% is required, "
                                  "in 2 checks",
                                  i);

        ck_assert(opworld_said(&w, advance));
        ck_assert(opworld_said(&w, reason));
        free(advance);
        free(reason);
    }
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(installations_and_promotions_take_turns_and_all_finish, fleets),
    TEST(waiting_ticks_do_not_pile_up),
    TEST(one_namespace_delays_no_promotion_of_another),
    TEST(checks_and_a_rollback_go_on_while_the_budget_is_spent),
    TEST_TIMES(a_promotion_waits_for_room_but_an_abort_does_not, 2),
    TEST(a_rollback_after_good_checks_is_explained),
    GROUP("crowd"),
    TEST_TIMES(a_quick_revert_is_promoted_while_the_budget_is_spent, 2),
    TEST(a_service_is_repaired_while_the_budget_is_spent),
    TEST(an_urgent_promotion_ends_while_the_budget_is_spent),
    TEST_EACH(a_deploy_ends_a_waiting_promotion, replacing_deploys),
};

int main(void)
{
    return suite_run("budget", tests, COUNT(tests));
}
