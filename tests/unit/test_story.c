/* Lives that people write: how their files are read, and that a wrong one is seen. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "engine/hash.h"
#include "testbed/story/story.h"
#include "testbed/swarm/swarm.h"
#include "tests/support/suite.h"

static struct swarm *from;

static void setup(void)
{
    from = swarm_new();
    ck_assert_ptr_nonnull(from);
}

static void teardown(void)
{
    swarm_free(from);
}

/* All findings, a line each. */
static int read_text(struct arena *arena, const char *text, struct story *story, struct strbuf *out)
{
    struct diags diags;
    int code;

    diags_init(&diags, arena);
    code = story_read(arena, &diags, "f.yaml", text, strlen(text), story);
    for (size_t i = 0; i < diags.count; i++) {
        const struct diag *d = &diags.items[i];

        strbuf_addf(out, "%d:%d: %s: %s%s%s\n", (int)d->line, (int)d->col, d->path ? d->path : "",
                    d->what, d->hint ? "; " : "", d->hint ? d->hint : "");
    }
    diags_release(&diags);
    return code;
}

/* ---- reading ---- */

#define LIFE "life: v1\n"

static const struct mistake {
    const char *text, *errors;
} mistakes[] = {
    {"life: v2\n", "1:7: .life: unknown version \"v2\"; did you mean v1?\n"},
    {LIFE "timline: []\n", "2:1: .timline: unknown field \"timline\"; did you mean timeline?\n"},
    {LIFE "world: {replicas: many}\n",
     "2:19: .world.replicas: expected a whole number, got a string\n"},
    {LIFE "canary: podinfo\n", "2:9: .canary: expected a map, got a string\n"},
    {LIFE "timeline: [{at: 5s, deploi: v2}]\n",
     "2:21: .timeline[0].deploi: unknown field \"deploi\"; did you mean deploy?\n"},
    {LIFE "timeline: [{at: 5s}]\n",
     "2:12: .timeline[0]: nothing happens in this entry; add `deploy: v2`, say\n"},
    {LIFE "timeline: [{deploy: v2}]\n",
     "2:12: .timeline[0]: the entry has no time; add `at: 5m`\n"},
    {LIFE "timeline: [{at: 5s, deploy: v2, scale: 3}]\n",
     "2:33: .timeline[0].scale: deploy and scale in one entry; write two entries\n"},
    {LIFE "timeline: [{at: 5s, deploy: v2, seen: v1}]\n",
     "2:33: .timeline[0].seen: seen belongs to command, not to deploy\n"},
    {LIFE "timeline: [{at: 5s, command: abrt}]\n",
     "2:30: .timeline[0].command: unknown command \"abrt\"; did you mean abort?\n"},
    {LIFE "timeline: [{at: 5s, close: gate}]\n",
     "2:28: .timeline[0].close: no webhook is written in this file\n"},
    {LIFE "canary: {analysis: {webhooks: [{name: gate}]}}\ntimeline: [{at: 5s, close: gat}]\n",
     "3:28: .timeline[0].close: unknown webhook \"gat\"; did you mean gate?\n"},
    {LIFE "timeline: [{at: 5s, canary: pofinfo, deploy: v2}]\n",
     "2:29: .timeline[0]: unknown Canary \"pofinfo\"; did you mean podinfo?\n"},
    {LIFE "timeline: [{at: 5s, pods: {canary: gone}}]\n",
     "2:36: .timeline[0].pods.canary: unknown state of pods \"gone\"; write down, up, crash, crash-one, exit, job, evict-one, preempt-one, dead-node, or how many of "
     "them get ready\n"},
    {LIFE "timeline: [{at: 5s, fail: update VirtualServce}]\n",
     "2:27: .timeline[0].fail: unknown kind \"VirtualServce\"; did you mean VirtualService?\n"},
    {LIFE "timeline: [{at: 5s, fail: break Service}]\n",
     "2:27: .timeline[0].fail: unknown request \"break Service\"; write create, update, delete or "
     "read and a kind: update VirtualService\n"},
    {LIFE "timeline: [{at: 5s, delete: Secret}]\n",
     "2:29: .timeline[0].delete: Secret has no name; write KIND/NAME, such as Secret/cert\n"},
    {LIFE "timeline: [{at: 5s, apply: {kind: Secret}}]\n",
     "2:28: .timeline[0].apply: this is no object of the Kubernetes API; an object has apiVersion, "
     "kind and metadata.name\n"},
    {LIFE "metrics: {request-succes-rate: 10}\n",
     "2:11: .metrics.request-succes-rate: unknown metric \"request-succes-rate\"; did you mean "
     "request-success-rate?\n"},
    {LIFE "metrics: {request-success-rate: {requests: 3}}\n",
     "2:33: .metrics.request-success-rate: value is missing; write {value: 99.5, requests: 30} or "
     "{error: TEXT}\n"},
    {LIFE "expect: {phase: Faild}\n",
     "2:17: .expect.phase: unknown phase \"Faild\"; did you mean Failed?\n"},
    {LIFE "expect: {canaryWeight: low}\n",
     "2:24: .expect.canaryWeight: expected a whole number, got a string\n"},
    {LIFE "expect: {states: [{phase: Failed}]}\n",
     "2:19: .expect.states[0]: the state has no time; add `at: 5m`\n"},
    {LIFE "expect: {canaries: {shop: {phase: Failed}}}\n",
     "2:21: .expect.canaries.shop: unknown Canary \"shop\"; one of podinfo\n"},
    {LIFE "until: 5s\ntimeline: [{at: 1m, deploy: v2}]\n",
     "2:8: .until: the life ends before what is written for 60 s\n"},
    {LIFE "---\nkind: Secret\n", "3:1: : this is no object of the Kubernetes API; an object has "
                                 "apiVersion, kind and metadata.name\n"},
    /* all of them */
    {LIFE "seed: x\nuntil: y\n",
     "2:7: .seed: expected a whole number, got a string\n3:8: .until: expected a duration, got y; "
     "durations have units, such as 90s, 5m or 1h30m\n"},
};

START_TEST(each_mistake_is_told_with_its_place_and_a_way_out)
{
    struct arena *arena = arena_new(0);
    struct strbuf errors = STRBUF_INIT;
    struct story story;

    ck_assert_int_ne(read_text(arena, mistakes[_i].text, &story, &errors), 0);
    ck_assert_str_eq(strbuf_str(&errors), mistakes[_i].errors);
    strbuf_release(&errors);
    arena_free(arena);
}
END_TEST

START_TEST(a_story_is_told_from_a_plan)
{
    ck_assert(story_is_one("# life:\nlife: v1\n", 17));
    ck_assert(!story_is_one("# life: v1\nswarm: v1\n", 21));
}
END_TEST

/* ---- playing ---- */

static void hash_line(void *ctx, const char *line)
{
    uint64_t *hash = ctx;

    *hash = fnv1a_64_text(*hash, line);
}

static struct story_result play(const char *text, uint64_t *hash)
{
    struct arena *arena = arena_new(0);
    struct strbuf errors = STRBUF_INIT;
    struct story_result r;
    struct story story;

    ck_assert_msg(read_text(arena, text, &story, &errors) == 0, "%s", strbuf_str(&errors));
    ck_assert_int_eq(story_play(from, &story, hash ? hash_line : NULL, hash, &r), 0);
    strbuf_release(&errors);
    arena_free(arena);
    return r;
}

START_TEST(a_story_is_always_the_same_life)
{
    uint64_t hashes[2] = {1, 1};

    for (int i = 0; i < 2; i++)
        (void)play(LIFE "timeline: [{at: 55s, deploy: v2}, {at: 85s, restart: true}]\n", &hashes[i]);
    ck_assert(hashes[0] == hashes[1]);
}
END_TEST

/* v2 is promoted in two minutes: what each says of that is wrong. */
#define RELEASE LIFE "timeline: [{at: 55s, deploy: v2}]\nuntil: 5m\nexpect: "

static const struct wrong {
    const char *text, *told;
} wrongs[] = {
    {RELEASE "{phase: Failed}", "expected phase Failed, it is Succeeded"},
    {RELEASE "{promoted: v1}", "expected promoted v1, it is v2"},
    {RELEASE "{applied: v1}", "expected applied v1, it is v2"},
    {RELEASE "{canaryWeight: 40}", "expected canaryWeight 40, it is 0"},
    {RELEASE "{primaryWeight: {below: 100}}", "expected primaryWeight below 100, it is 100"},
    {RELEASE "{canaryPods: 2}", "expected canaryPods 2, it is 0"},
    {RELEASE "{primaryPods: {above: 2}}", "expected primaryPods above 2, it is 2"},
    {RELEASE "{failedChecks: 1}", "expected failedChecks 1, it is 0"},
    {RELEASE "{statusWeight: 1}", "expected statusWeight 1, it is 0"},
    {RELEASE "{outage: 5s}", "expected outage 5s, it is 0.000s"},
    {RELEASE "{config: {color: red}}", "expected config {\"color\":\"red\"}, it is {}"},
    {RELEASE "{event: no such thing}", "expected event no such thing, there is none"},
    {RELEASE "{states: [{at: 85s, canaryWeight: 20}]}", "expected canaryWeight 20, it is 40"},
    {RELEASE "{never: {canaryWeight: {above: 30}}}",
     "expected never canaryWeight above 30, it is 40"},
    {RELEASE "{canaries: {podinfo: {phase: Failed}}}",
     "podinfo: expected phase Failed, it is Succeeded"},
    {LIFE "timeline: [{at: 55s, edit: {analysis: {maxWeight: much}}}]\n",
     "the API server refuses this: "},
};

START_TEST(what_does_not_hold_is_told)
{
    struct story_result r = play(wrongs[_i].text, NULL);

    ck_assert_uint_eq(r.wrong_count, 1);
    ck_assert_msg(strstr(r.wrongs[0].text, wrongs[_i].told) == r.wrongs[0].text, "%s",
                  r.wrongs[0].text);
}
END_TEST

static const struct test tests[] = {
    GROUP("files"),
    TEST_EACH(each_mistake_is_told_with_its_place_and_a_way_out, mistakes),
    TEST(a_story_is_told_from_a_plan),
    GROUP("lives", .setup_all = setup, .teardown_all = teardown, .timeout_s = 300),
    TEST(a_story_is_always_the_same_life),
    TEST_EACH(what_does_not_hold_is_told, wrongs),
};

int main(void)
{
    return suite_run("story", tests, COUNT(tests));
}
