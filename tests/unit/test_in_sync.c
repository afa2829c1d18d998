/* The conditions InSync and VersionSeen, which the health checks of deploy tools read. */
#include <check.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define SETTINGS "/api/v1/namespaces/test/configmaps/settings"
#define RELEASE_MS 200000

static struct opworld w;
static struct strbuf history; /* "PHASE/STATUS/REASON " of each state that the Canary had */

static const cJSON *condition(const char *type)
{
    return condition_find(
        json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status"), type);
}

static const char *reason(void)
{
    return json_text(condition("InSync"), "reason");
}

static void add_state(struct strbuf *out, const cJSON *canary)
{
    const cJSON *status = json_get(canary, "status"), *c = condition_find(status, "InSync");

    strbuf_addf(out, "%s/%s/%s ", json_text(status, "phase"), json_text(c, "status"),
                json_text(c, "reason"));
}

static void on_write(void *ctx, const struct simkube_write *write)
{
    struct strbuf before = STRBUF_INIT, after = STRBUF_INIT;

    (void)ctx;
    add_state(&before, write->before);
    add_state(&after, write->after);
    if (strcmp(write->resource, "canaries") == 0 &&
        strcmp(strbuf_str(&before), strbuf_str(&after)) != 0)
        strbuf_adds(&history, strbuf_str(&after));
    strbuf_release(&before);
    strbuf_release(&after);
}

static void install(void)
{
    opworld_init(&w, 5);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(reason(), "Promoted");
    simkube_observe(w.k, on_write, NULL);
}

static void end(void)
{
    strbuf_release(&history);
    opworld_release(&w);
}

static void push_image(struct opworld *world)
{
    opworld_set_image(world, "podinfo", "podinfo:2");
}

static void revert_image(struct opworld *world)
{
    opworld_set_image(world, "podinfo", "podinfo:1");
}

static void push_config(struct opworld *world)
{
    opworld_patch(world, SETTINGS, "{\"data\":{\"more\":\"1\"}}");
}

static void push_with_version(struct opworld *world)
{
    push_image(world);
    opworld_annotate(world, "version", "2");
}

static void push_version_alone(struct opworld *world)
{
    opworld_annotate(world, "version", "1.0.1");
}

/* It happens between two ticks, when the Canary has long been asleep. */
static void run_after(void (*act)(struct opworld *), int64_t ms)
{
    w.later = act;
    w.later_ms = 42000;
    opworld_run_for(&w, w.later_ms + ms);
}

START_TEST(a_push_is_pending_within_a_second)
{
    install();
    run_after(_i ? push_config : push_image, 1000);
    ck_assert_str_eq(strbuf_str(&history), "Initialized/False/Pending ");
    end();
}
END_TEST

START_TEST(it_is_true_again_with_the_promotion)
{
    install();
    run_after(_i ? push_config : push_image, RELEASE_MS);
    ck_assert_str_eq(strbuf_str(&history), "Initialized/False/Pending Progressing/False/Releasing "
                                           "Promoting/False/Releasing Finalising/False/Releasing "
                                           "Succeeded/True/Promoted ");
    end();
}
END_TEST

START_TEST(a_revert_turns_it_true_and_leaves_the_verdict)
{
    install();
    w.metric = 50;
    run_after(push_image, RELEASE_MS);
    run_after(revert_image, 1000);
    ck_assert_str_eq(reason(), "Reverted");
    opworld_run_for(&w, RELEASE_MS);
    ck_assert_str_eq(strbuf_str(&history), "Initialized/False/Pending Progressing/False/Releasing "
                                           "Failed/False/Rejected Failed/True/Reverted ");
    ck_assert_str_eq(json_text(condition("Promoted"), "status"), "False");
    run_after(push_image, 1000);
    ck_assert_str_eq(reason(), "Pending");
    end();
}
END_TEST

START_TEST(a_rejected_config_is_not_in_sync)
{
    install();
    w.metric = 50;
    run_after(push_config, RELEASE_MS);
    ck_assert_str_eq(strbuf_str(&history), "Initialized/False/Pending Progressing/False/Releasing "
                                           "Failed/False/Rejected ");
    end();
}
END_TEST

static uint64_t calls_before;

static void note_calls(struct opworld *world)
{
    calls_before = world->calls;
}

static void change_primary(struct opworld *world)
{
    opworld_set_image(world, "podinfo-primary", "podinfo:0");
}

START_TEST(a_changed_primary_is_told_once_and_then_costs_no_request)
{
    install();
    run_after(change_primary, 1000);
    ck_assert_str_eq(reason(), "Diverged");
    run_after(note_calls, RELEASE_MS);
    ck_assert_uint_eq(w.calls, calls_before);
    ck_assert_str_eq(strbuf_str(&history), "Initialized/False/Diverged ");
    end();
}
END_TEST

START_TEST(the_version_is_repeated_together_with_its_state)
{
    install();
    run_after(push_with_version, 100);
    ck_assert_str_eq(json_text(condition("VersionSeen"), "message"), "2");
    ck_assert_str_eq(reason(), "Pending");
    end();
}
END_TEST

START_TEST(a_version_alone_releases_nothing)
{
    install();
    run_after(push_version_alone, RELEASE_MS);
    ck_assert_str_eq(json_text(condition("VersionSeen"), "message"), "1.0.1");
    ck_assert_str_eq(strbuf_str(&history), "");
    opworld_patch(&w, CANARY, "{\"metadata\":{\"annotations\":{\"coalmine.dev/version\":null}}}");
    opworld_run_for(&w, 1000);
    ck_assert_ptr_null(condition("VersionSeen"));
    end();
}
END_TEST

START_TEST(the_flagger_profile_removes_it_with_its_next_status)
{
    install();
    w.options.deviations = PROFILE_FLAGGER_1_44;
    run_after(push_with_version, RELEASE_MS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_ptr_null(condition("InSync"));
    ck_assert_ptr_null(condition("VersionSeen"));
    end();
}
END_TEST

/* ---- a Canary that is refused ---- */

static void misspell(struct opworld *world)
{
    opworld_annotate(world, "step-lengths", "20=manuel");
}

static void mend_spelling(struct opworld *world)
{
    opworld_annotate(world, "step-lengths", "20=manual");
}

static void name_version(struct opworld *world)
{
    opworld_annotate(world, "version", "7");
}

static void expect_no(const char *why, const char *words)
{
    ck_assert_str_eq(reason(), why);
    ck_assert_str_eq(json_text(condition("InSync"), "status"), "False");
    ck_assert_msg(strstr(json_text(condition("InSync"), "message"), words), "%s",
                  json_text(condition("InSync"), "message"));
}

START_TEST(an_invalid_edit_is_red_until_it_is_mended)
{
    install();
    run_after(misspell, 2000);
    expect_no("Invalid", "manuel");
    run_after(push_with_version, 60000);
    expect_no("Invalid", "manuel");
    ck_assert_ptr_nonnull(condition("VersionSeen"));
    ck_assert_str_eq(strbuf_str(&history), "Initialized/False/Invalid ");
    run_after(mend_spelling, 2000);
    ck_assert_msg(strcmp(reason(), "Pending") == 0 || strcmp(reason(), "Releasing") == 0, "%s",
                  reason());
    end();
}
END_TEST

START_TEST(a_canary_that_is_invalid_from_the_start_is_red_and_is_installed_later)
{
    opworld_init(&w, 5);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    misspell(&w);
    run_after(name_version, 5000);
    expect_no("Invalid", "manuel");
    ck_assert_str_eq(json_text(condition("VersionSeen"), "message"), "7");
    simkube_observe(w.k, on_write, NULL);
    run_after(mend_spelling, 60000);
    ck_assert_msg(strstr(strbuf_str(&history), "Initializing// "), "%s", strbuf_str(&history));
    ck_assert_str_eq(reason(), "Promoted");
    end();
}
END_TEST

START_TEST(an_obstacle_is_red_without_a_break_until_it_is_gone)
{
    opworld_init(&w, 5);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_apply(&w, "apiVersion: v1\nkind: Service\nmetadata: {name: admin, namespace: test}\n"
                      "spec: {selector: {app: podinfo}, ports: [{port: 81}]}\n");
    opworld_run_for(&w, 30000);
    expect_no("Refused", "Service admin.test selects app=podinfo");
    simkube_observe(w.k, on_write, NULL);
    run_after(name_version, 60000);
    ck_assert_str_eq(strbuf_str(&history), "");
    ck_assert_str_eq(json_text(condition("VersionSeen"), "message"), "7");
    opworld_delete(&w, "/api/v1/namespaces/test/services/admin");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(reason(), "Promoted");
    end();
}
END_TEST

static const struct test tests[] = {
    TEST_TIMES(a_push_is_pending_within_a_second, 2),
    TEST_TIMES(it_is_true_again_with_the_promotion, 2),
    TEST(a_revert_turns_it_true_and_leaves_the_verdict),
    TEST(a_rejected_config_is_not_in_sync),
    TEST(a_changed_primary_is_told_once_and_then_costs_no_request),
    TEST(the_version_is_repeated_together_with_its_state),
    TEST(a_version_alone_releases_nothing),
    TEST(an_invalid_edit_is_red_until_it_is_mended),
    TEST(a_canary_that_is_invalid_from_the_start_is_red_and_is_installed_later),
    TEST(an_obstacle_is_red_without_a_break_until_it_is_gone),
    TEST(the_flagger_profile_removes_it_with_its_next_status),
};

int main(void)
{
    return suite_run("in sync", tests, COUNT(tests));
}
