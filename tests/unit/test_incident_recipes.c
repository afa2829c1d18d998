/*
 * The manual's recipes for an incident, followed without waiting for a tick and with pods that start
 * slowly. No pod of the stopped version may start again, even if a deploy is late or changes only a
 * config. Each recipe is quoted, so that a change of its page fails here.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/suite.h"
#include "tests/support/user.h"

#define SETTINGS "/api/v1/namespaces/test/configmaps/settings"

static struct opworld w;
static bool is_in_place, has_stopped;
static int bad_starts;        /* since the bad version was stopped */
static cJSON *restarted_pods; /* by name */

/* How a deploy brings a bad version. */
static enum change { OF_IMAGE, OF_VARIABLE, OF_CONFIG } change;

static void setup(void)
{
    opworld_init(&w, 9);
    w.primary_metric = 100;
    has_stopped = false;
    bad_starts = 0;
    restarted_pods = build_object(NULL);
}

static void teardown(void)
{
    json_free(restarted_pods);
    opworld_release(&w);
}

static void expect_in_page(const char *page, const char *recipe)
{
    struct strbuf text = STRBUF_INIT;
    FILE *file = fopen(page, "r");
    int c;

    ck_assert_ptr_nonnull(file);
    while ((c = getc(file)) != EOF)
        strbuf_addc(&text, (char)c);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_msg(strstr(strbuf_str(&text), recipe), "%s no longer says: %s", page, recipe);
    strbuf_release(&text);
}

static const char *color_of(const char *config_map)
{
    return json_text(json_get(simkube_get(w.k, "", "configmaps", "test", config_map), "data"),
                     "color");
}

static bool see_pod(const cJSON *pod)
{
    const cJSON *container = cJSON_GetArrayItem(json_at(pod, "spec", "containers", NULL), 0);
    const cJSON *source = cJSON_GetArrayItem(json_get(container, "envFrom"), 0);
    const char *color = color_of(json_text(json_get(source, "configMapRef"), "name"));

    bad_starts += has_stopped && (strcmp(json_text(container, "image"), "podinfo:bad") == 0 ||
                                  json_get(container, "env") || strcmp(color, "bad") == 0);
    if (json_at(pod, "metadata", "annotations", "kubectl.kubernetes.io/restartedAt", NULL))
        build_set(restarted_pods, json_text(json_get(pod, "metadata"), "name"), build_bool(true));
    return true;
}

static void deploy(const char *image, const char *variables, const char *color)
{
    char patch[300];

    (void)snprintf(patch, sizeof patch, "{\"data\":{\"color\":\"%s\"}}", color);
    opworld_patch(&w, SETTINGS, patch);
    (void)snprintf(patch, sizeof patch,
                   "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"podinfo\","
                   "\"image\":\"%s\",%s\"envFrom\":[{\"configMapRef\":{\"name\":\"settings\"}}]"
                   "}]}}}}",
                   image, variables);
    opworld_patch(&w, USER_TARGET, patch);
}

static void start_bad_release(void)
{
    user_watches_pods(see_pod);
    user_waits(2 * MINUTE_MS);
    deploy(change == OF_IMAGE ? "podinfo:bad" : "podinfo:1",
           change == OF_VARIABLE ? "\"env\":[{\"name\":\"FLAG\",\"value\":\"on\"}]," : "",
           change == OF_CONFIG ? "bad" : "red");
    user_awaits("step 1 of");
}

static void revert(void)
{
    deploy("podinfo:1", "", "red");
}

static void restart(void)
{
    opworld_patch(&w, USER_TARGET,
                  "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{"
                  "\"kubectl.kubernetes.io/restartedAt\":\"2026-03-01T03:00:00Z\"}}}}}");
}

static void expect_only(const char *pods)
{
    user_awaits("  Succeeded");
    user_awaits(pods);
    user_waits(5 * MINUTE_MS);
    ck_assert_msg(strstr(user_status(), pods), "%s", user_status());
    ck_assert_int_eq(bad_starts, 0);
}

static void follow(void (*recipe)(void))
{
    opworld_install(&w, is_in_place ? "kubernetes" : "istio", "    stepWeights: [25, 50]\n");
    opworld_patch(&w, USER_TARGET, "{\"spec\":{\"replicas\":4}}");
    opworld_annotate(&w, "step-lengths", "25=2m");
    if (is_in_place)
        opworld_annotate(&w, "in-place", "true");
    user_acts(&w, recipe);
}

/* The bad version passes its checks. A first `promote` comes before the fix has been synced. */
static void ship_urgent_fix(void)
{
    start_bad_release();
    has_stopped = true;
    user_sends("podinfo", "abort");
    user_sends("podinfo", "promote");
    user_waits(3 * MINUTE_MS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    if (change == OF_CONFIG) {
        deploy("podinfo:1", "", "green");
        user_awaits("configmap/settings changed  Progressing");
    } else {
        deploy("podinfo:fix", "", "red");
        user_awaits("podinfo:fix");
    }
    w.metric = 50; /* so only `promote` can release the fix */
    user_sends("podinfo", "promote");
    expect_only(change == OF_CONFIG ? "(podinfo:1): 4 of 4 ready, 4 with traffic"
                                    : "(podinfo:fix): 4 of 4 ready, 4 with traffic");
    if (change == OF_CONFIG)
        ck_assert_str_eq(color_of("settings-primary"), "green");
}

static const struct variant {
    enum change change;
    bool is_in_place;
} variants[] = {{OF_IMAGE, false}, {OF_VARIABLE, false}, {OF_CONFIG, false},
                {OF_IMAGE, true},  {OF_VARIABLE, true}};

START_TEST(an_urgent_fix_that_is_late_does_not_promote_the_bad_version)
{
    static const char recipe[] = "Abort a running release. Deploy the fix, wait until `coalmine "
                                 "status` names it, and run `coalmine promote shop/web`.";

    expect_in_page("docs/operations/troubleshooting.md", recipe);
    expect_in_page("docs/operations/production-is-broken.md", recipe);
    change = variants[_i].change;
    is_in_place = variants[_i].is_in_place;
    follow(ship_urgent_fix);
}
END_TEST

/* The fix changes only a config, and at first the target keeps the aborted image. */
static void ship_config_fix(void)
{
    start_bad_release();
    has_stopped = true;
    user_sends("podinfo", "abort");
    deploy("podinfo:bad", "", "green");
    user_sends("podinfo", "promote");
    user_waits(3 * MINUTE_MS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    deploy("podinfo:1", "", "green");
    user_awaits("configmap/settings changed  Progressing");
    w.metric = 50;
    user_sends("podinfo", "promote");
    expect_only("(podinfo:1): 4 of 4 ready, 4 with traffic");
    ck_assert_str_eq(color_of("settings-primary"), "green");
}

START_TEST(a_fix_of_a_config_does_not_promote_the_aborted_image)
{
    expect_in_page("docs/operations/troubleshooting.md",
                   "If the fix changes only a ConfigMap or Secret, revert the bad image with it.");
    change = OF_IMAGE;
    is_in_place = false;
    follow(ship_config_fix);
}
END_TEST

static void restart_after_rollback(void)
{
    w.metric = 50;
    start_bad_release();
    user_awaits("  Failed");
    has_stopped = true;
    user_waits(MINUTE_MS); /* the revert is late */
    ck_assert_ptr_null(strstr(user_status(), "nothing is pending"));
    revert();
    user_awaits("nothing is pending");
    restart();
    user_sends("podinfo", "promote");
    expect_only("(podinfo:1): 4 of 4 ready, 4 with traffic");
    ck_assert_uint_eq(json_count(restarted_pods), 4);
}

START_TEST(in_place_a_restart_after_a_rollback_restarts_the_old_version)
{
    expect_in_page("docs/guides/in-place.md",
                   "If `coalmine status` says that nothing is pending, restart, and run `coalmine "
                   "promote`, which skips every check. Otherwise "
                   "[revert](../operations/in-place.md#revert) first.");
    change = _i == 0 ? OF_IMAGE : OF_VARIABLE;
    is_in_place = true;
    follow(restart_after_rollback);
}
END_TEST

/* The aborted version passes its checks, so a release of it would succeed. */
static void restart_after_abort(void)
{
    start_bad_release();
    has_stopped = true;
    user_sends("podinfo", "abort");
    user_waits(MINUTE_MS); /* the revert is late */
    ck_assert_ptr_null(strstr(user_status(), "nothing is pending"));
    revert();
    user_awaits("nothing is pending");
    restart();
    expect_only("(podinfo:1): 4 of 4 ready, 4 with traffic");
    ck_assert_uint_ge(json_count(restarted_pods), 4);
}

START_TEST(a_restart_after_an_abort_does_not_release_the_aborted_version)
{
    static const char recipe[] = "`kubectl rollout restart` would otherwise do nothing, or "
                                 "[release the aborted version again]";

    expect_in_page("docs/operations/production-is-broken.md", recipe);
    expect_in_page("docs/start/concepts.md", recipe);
    change = variants[_i].change;
    is_in_place = variants[_i].is_in_place;
    follow(restart_after_abort);
}
END_TEST

static const struct test tests[] = {
    GROUP("recipes", .setup = setup, .teardown = teardown),
    TEST_EACH(an_urgent_fix_that_is_late_does_not_promote_the_bad_version, variants),
    TEST(a_fix_of_a_config_does_not_promote_the_aborted_image),
    TEST_TIMES(in_place_a_restart_after_a_rollback_restarts_the_old_version, 2),
    TEST_EACH(a_restart_after_an_abort_does_not_release_the_aborted_version, variants),
};

int main(void)
{
    return suite_run("incident recipes", tests, COUNT(tests));
}
