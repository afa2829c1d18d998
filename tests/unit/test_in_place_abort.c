/* In in-place mode, an abort waits for the old pods, and a retry waits for the stopped ones. */
#include <stdio.h>
#include <string.h>

#include "testbed/story/story.h"
#include "tests/support/suite.h"

/*
 * Run a life of an in-place Canary, and return the number of its requests. Kubernetes' controllers
 * see each write after `controller_ms`; 0 = the default.
 */
static uint64_t run_life(const char *life, ms_t controller_ms)
{
    static struct story_result result;
    struct swarm *swarm = swarm_new();
    struct arena *arena = arena_new(0);
    const char *text = arena_printf(
        arena,
        "life: v1\n"
        "canary: {provider: kubernetes, analysis: {interval: 5m, stepWeights: [25, 50]}}\n"
        "%s"
        "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
        "annotations: {coalmine.dev/in-place: 'true'}}}\n",
        life);
    struct diags diags;
    struct story story;

    diags_init(&diags, arena);
    ck_assert_int_eq(story_read(arena, &diags, "life", text, strlen(text), &story), 0);
    story.controller_ms = controller_ms;
    ck_assert_int_eq(story_play(swarm, &story, NULL, NULL, &result), 0);
    ck_assert_msg(result.wrong_count == 0, "%s in\n%s", result.wrongs[0].text, text);
    diags_release(&diags);
    arena_free(arena);
    swarm_free(swarm);
    return result.api_requests;
}

/* Run a life with an abort, and count its API requests. Pods need `startup_s` seconds to start. */
static uint64_t requests_of_abort(int startup_s)
{
    char life[256];

    snprintf(
        life, sizeof life,
        "world: {replicas: 8, startup: %ds}\n"
        "timeline: [{at: 5m, deploy: v2}, {at: 7m, command: abort}]\n"
        "until: 9m\n"
        "expect: {states: [{at: %ds, phase: Progressing}, {at: %ds, phase: Failed, pods: 8}]}\n",
        startup_s, 7 * 60 + startup_s - 1, 7 * 60 + startup_s + 1);
    return run_life(life, 0);
}

/* The operator looks every ten seconds, in case its watch is silent. A look is two requests. */
START_TEST(forty_more_seconds_cost_four_more_looks)
{
    const uint64_t quick = requests_of_abort(5), slow = requests_of_abort(45);

    ck_assert_uint_le(slow, quick + 8);
}
END_TEST

/* The rollback ends at 5m42s. The retry's pod then needs ten seconds, and no regular tick. */
START_TEST(a_quick_retry_keeps_the_old_pods_until_its_own_is_ready)
{
    (void)run_life("world: {replicas: 4, startup: 10s}\n"
                   "timeline: [{at: 5m, deploy: v2}, {at: 5m30s, command: abort},\n"
                   "  {at: 5m31s, command: retry}]\n"
                   "until: 7m\n"
                   "expect: {states: [{at: 5m50s, primaryPods: 4},\n"
                   "  {at: 6m, primaryPods: 3, canaryPods: 1}]}\n",
                   1000);
}
END_TEST

static const struct test tests[] = {
    TEST(forty_more_seconds_cost_four_more_looks),
    TEST(a_quick_retry_keeps_the_old_pods_until_its_own_is_ready),
};

int main(void)
{
    return suite_run("in-place abort", tests, COUNT(tests));
}
