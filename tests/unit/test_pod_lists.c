/* A tick lists pods at most once, and only if it has a reason. */
#include <stdio.h>
#include <string.h>

#include "testbed/story/story.h"
#include "tests/support/suite.h"

/* Version v2 starts at 5m, and takes its steps at 6m and 7m. */
enum release { WAITS_IN_MESH, WAITS_BY_PODS, PROMOTED };
static const struct way {
    const char *provider, *annotations;
} releases[] = {
    {"istio", "coalmine.dev/step-lengths: 50=manual"},
    {"kubernetes", "coalmine.dev/step-lengths: 50=manual, coalmine.dev/weight-by: pods"},
    {"kubernetes", "coalmine.dev/weight-by: pods"},
};

/* Each life is held to the rule that a tick lists once. Returns the lists of the whole life. */
static uint64_t play(struct way way, const char *analysis, const char *rest)
{
    static struct story_result result;
    struct swarm *swarm = swarm_new();
    struct arena *arena = arena_new(0);
    const char *text = arena_printf(
        arena,
        "life: v1\n"
        "canary: {provider: %s, analysis: {interval: 1m, stepWeights: [20, 50], %s}}\n"
        "world: {replicas: 10, startup: 5s}\n"
        "%s\n"
        "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
        "annotations: {%s}}}\n",
        way.provider, analysis, rest, way.annotations);
    struct diags diags;
    struct story story;

    diags_init(&diags, arena);
    ck_assert_int_eq(story_read(arena, &diags, "life", text, strlen(text), &story), 0);
    ck_assert_int_eq(story_play(swarm, &story, NULL, NULL, &result), 0);
    ck_assert_msg(result.wrong_count == 0, "%s in\n%s", result.wrongs[0].text, text);
    diags_release(&diags);
    arena_free(arena);
    swarm_free(swarm);
    return result.pod_lists;
}

static uint64_t pod_lists_of(enum release release, const char *until)
{
    char rest[200];

    (void)snprintf(rest, sizeof rest,
                   "timeline: [{at: 270s, deploy: v2}]\n"
                   "until: %s\n"
                   "expect: {states: [{at: 7m30s, canaryWeight: 50}]}",
                   until);
    return play(releases[release], "", rest);
}

static const enum release waiting[] = {WAITS_IN_MESH, WAITS_BY_PODS};

START_TEST(three_ticks_with_pods_list_them_three_times_at_most)
{
    uint64_t lists = pod_lists_of(waiting[_i], "8m30s");

    ck_assert_uint_ge(lists, 1); /* the last step is checked */
    ck_assert_uint_le(lists, 3);
}
END_TEST

START_TEST(a_release_that_waits_for_a_person_lists_no_pods)
{
    ck_assert_uint_eq(pod_lists_of(waiting[_i], "1h"), pod_lists_of(waiting[_i], "8m30s"));
}
END_TEST

START_TEST(a_promotion_by_pods_lists_no_pods)
{
    ck_assert_uint_eq(pod_lists_of(PROMOTED, "20m"), pod_lists_of(PROMOTED, "8m1s"));
}
END_TEST

/* ---- pods that change during a tick ---- */

#define SLOW_HOOK "threshold: 1, webhooks: [{name: slow, url: 'http://slow/', timeout: 50s}]"
#define SLOW_ANSWER "hooks: {slow: {status: 200, takes: 40s}}\n"

START_TEST(a_label_that_conflicts_delays_no_step)
{
    play(
        releases[PROMOTED], "",
        "timeline: [{at: 270s, deploy: v2}, {at: 6m50s, fail: update Pod, status: 409, times: 2}]\n"
        "expect: {promoted: v2, states: [{at: 7m3s, statusWeight: 50, canaryWeight: 50}]}");
}
END_TEST

/* The webhook before the second step runs from 7m to 7m40s. */
START_TEST(a_crash_before_a_step_counts_right_after_its_tick)
{
    play(releases[PROMOTED], SLOW_HOOK,
         SLOW_ANSWER "timeline: [{at: 270s, deploy: v2}, {at: 7m35s, pods: {canary: crash-one}}]\n"
                     "expect: {promoted: v1, states: [{at: 7m42s, failedChecks: 1}]}");
}
END_TEST

START_TEST(a_pod_that_gets_ready_after_the_list_is_labelled_right_after_the_tick)
{
    play(releases[PROMOTED], "canaryReadyThreshold: 50, " SLOW_HOOK,
         SLOW_ANSWER "timeline: [{at: 270s, deploy: v2}, {at: 5m30s, pods: {canary: 4}},\n"
                     "  {at: 7m10s, pods: {canary: up}}]\n"
                     "expect: {promoted: v2, states: [{at: 7m42s, canaryWeight: 50}]}");
}
END_TEST

/* An exit is clean only after a minute. In place, the last pods start with the last step. */
static const struct way ways[] = {
    {"istio", ""},
    {"kubernetes", "coalmine.dev/weight-by: pods"},
    {"kubernetes", "coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 50=2m"},
};

/* The gate is asked only in the tick that would promote. Crashed pods are back after 10 s. */
static void play_at_gate(struct way way, const char *takes, const char *pods, const char *expect)
{
    char rest[300];

    (void)snprintf(
        rest, sizeof rest,
        "hooks: {gate: {status: 200, takes: %s}}\n"
        "timeline: [{at: 270s, deploy: v2}, {at: 5m, during: gate, pods: {canary: %s}}]\n"
        "expect: {%s}",
        takes, pods, expect);
    play(way,
         "threshold: 1, "
         "webhooks: [{name: gate, type: confirm-promotion, url: 'http://gate/', timeout: 50s}]",
         rest);
}

START_TEST(a_crash_during_the_last_webhook_is_not_promoted)
{
    play_at_gate(ways[_i], "5s", "crash", "phase: Failed, promoted: v1");
}
END_TEST

START_TEST(a_crash_that_is_over_when_the_last_webhook_ends_is_not_promoted)
{
    play_at_gate(ways[_i], "40s", "crash-one", "phase: Failed, promoted: v1");
}
END_TEST

/* With the copy, the tick that would promote begins at 8m, and asks this webhook first. */
START_TEST(a_crash_during_the_last_rollback_webhook_is_not_promoted)
{
    play(ways[_i],
         "threshold: 1, webhooks: [{name: back, type: rollback, url: 'http://back/', timeout: 9s}]",
         "hooks: {back: {status: 403, takes: 5s}}\n"
         "timeline: [{at: 270s, deploy: v2}, {at: 8m2s, pods: {canary: crash}}]\n"
         "expect: {phase: Failed, promoted: v1}");
}
END_TEST

START_TEST(a_clean_exit_during_the_last_webhook_is_promoted)
{
    play_at_gate(ways[_i], "40s", "exit", "phase: Succeeded, promoted: v2");
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(three_ticks_with_pods_list_them_three_times_at_most, waiting),
    TEST_EACH(a_release_that_waits_for_a_person_lists_no_pods, waiting),
    TEST(a_promotion_by_pods_lists_no_pods),
    TEST(a_label_that_conflicts_delays_no_step),
    TEST(a_crash_before_a_step_counts_right_after_its_tick),
    TEST(a_pod_that_gets_ready_after_the_list_is_labelled_right_after_the_tick),
    TEST_EACH(a_crash_during_the_last_webhook_is_not_promoted, ways),
    TEST_EACH(a_crash_that_is_over_when_the_last_webhook_ends_is_not_promoted, ways),
    TEST_TIMES(a_crash_during_the_last_rollback_webhook_is_not_promoted, 2),
    TEST_EACH(a_clean_exit_during_the_last_webhook_is_promoted, ways),
};

int main(void)
{
    return suite_run("pod lists", tests, COUNT(tests));
}
