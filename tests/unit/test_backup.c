/* A backup is restored into a cluster whose controllers lag behind the API server. */
#include <string.h>

#include "testbed/story/story.h"
#include "tests/support/suite.h"

/*
 * The backup was taken during the analysis of v2, so the target has pods and the primary runs v1.
 * Four pods start four times: in each restored Deployment, for the release, and for the promotion.
 */
static const char restored_release[] =
    "life: v1\n"
    "canary: {analysis: {threshold: 1}}\n"
    "world: {replicas: 4}\n"
    "rules: []\n"
    "until: 30m\n"
    "expect: {phase: Succeeded, promoted: v2, starts: 16, never: {phase: Failed}}\n"
    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: "
    "{spec: {containers: [{name: podinfo, image: 'podinfo:v2'}]}}}}\n"
    "---\n"
    "apiVersion: apps/v1\n"
    "kind: Deployment\n"
    "spec:\n"
    "  replicas: 4\n"
    "  selector: {matchLabels: {app: podinfo-primary}}\n"
    "  template:\n"
    "    metadata: {labels: {app: podinfo-primary}, annotations: {flagger-id: a}}\n"
    "    spec: {containers: [{name: podinfo, image: 'podinfo:v1'}]}\n"
    "metadata:\n"
    "  name: podinfo-primary\n";

/* A primary that Flagger made lacks this. */
static const char made_of[] =
    "  annotations: {coalmine.dev/made-of: '{\"configs\":{},\"installation\":\"lost\","
    "\"revision\":\"cn985f497df6b687f5865\"}'}\n";

/* With the last lag, the stop takes longer than one tick waits for it. */
static const ms_t lags_ms[] = {500, 4000, 45000};

static void expect_release(const char *metadata, ms_t lag_ms)
{
    static struct story_result result;
    struct swarm *swarm = swarm_new();
    struct arena *arena = arena_new(0);
    const char *life = arena_printf(arena, "%s%s", restored_release, metadata);
    struct diags diags;
    struct story story;

    diags_init(&diags, arena);
    ck_assert_int_eq(story_read(arena, &diags, "life", life, strlen(life), &story), 0);
    story.controller_ms = lag_ms;
    ck_assert_int_eq(story_play(swarm, &story, NULL, NULL, &result), 0);
    ck_assert_msg(result.wrong_count == 0, "%s; %s", result.wrongs[0].text, result.end);
    diags_release(&diags);
    arena_free(arena);
    swarm_free(swarm);
}

START_TEST(a_release_begins_only_after_the_restored_pods_have_stopped)
{
    expect_release(made_of, lags_ms[_i]);
}
END_TEST

START_TEST(a_primary_from_flagger_is_told_apart_by_its_images)
{
    expect_release("", lags_ms[0]);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_release_begins_only_after_the_restored_pods_have_stopped, lags_ms),
    TEST(a_primary_from_flagger_is_told_apart_by_its_images),
};

int main(void)
{
    return suite_run("backup", tests, COUNT(tests));
}
