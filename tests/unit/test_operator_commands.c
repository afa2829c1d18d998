/* People's commands: obeyed within a second, whatever the operator is doing, or refused. */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "engine/enough_pods.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"

static struct opworld w;
static int weight_after; /* of the canary, a second after the command */
static char phase_after[24];

static void setup(void)
{
    opworld_init(&w, 11);
    weight_after = -1;
}

static void teardown(void)
{
    opworld_release(&w);
}

static const char *phase(void)
{
    return opworld_status(&w, "podinfo", "phase");
}

static int canary_weight(void)
{
    const cJSON *v = simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo"),
                *routes =
                    json_get(cJSON_GetArrayItem(json_at(v, "spec", "http", NULL), 0), "route");

    return (int)json_int(cJSON_GetArrayItem(routes, 1), "weight", 0);
}

static bool primary_runs(const char *image)
{
    const cJSON *d = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");

    return strcmp(json_str_or(cJSON_GetArrayItem(
                                  json_at(d, "spec", "template", "spec", "containers", NULL), 0),
                              "image", ""),
                  image) == 0;
}

static bool command_waits(void)
{
    return json_at(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "metadata",
                   "annotations", "coalmine.dev/command", NULL) != NULL;
}

/* ---- acts ---- */

static void release(struct opworld *v)
{
    opworld_set_image(v, "podinfo", "podinfo:2");
}

static void ask_abort(struct opworld *v)
{
    opworld_command(v, "abort");
}

static void ask_promote(struct opworld *v)
{
    opworld_command(v, "promote");
}

static void ask_pause(struct opworld *v)
{
    opworld_command(v, "pause");
}

static void ask_resume(struct opworld *v)
{
    opworld_command(v, "resume");
}

static void look(struct opworld *v)
{
    (void)v;
    weight_after = canary_weight();
    snprintf(phase_after, sizeof(phase_after), "%s", phase());
}

/* ---- an abort ---- */

static void hang_hooks(struct opworld *v)
{
    v->hook_ms = 600000;
}

/* The rollout hook of the tick at 1:20 hangs; at 1:30 the canary has 20 %. */
#define HANGS                                                                                      \
    "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"load\",\"type\":\"rollout\",\"url\":"      \
    "\"http://hook/\",\"timeout\":\"0s\",\"retries\":1000}]}}}"
#define EVENT_HOOK_HANGS                                                                           \
    "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"listener\",\"type\":\"event\",\"url\":"    \
    "\"http://hook/\",\"timeout\":\"0s\"}]}}}"

static const struct abort_case {
    const char *name, *patch;
    struct opworld_act acts[6];
} abort_cases[] = {
    {"between two ticks", NULL, {{60000, release}, {85000, ask_abort}, {86000, look}}},
    {"while a hook hangs",
     HANGS,
     {{60000, release}, {82000, hang_hooks}, {95000, ask_abort}, {96000, look}}},
    {"while an event hook hangs",
     EVENT_HOOK_HANGS,
     {{60000, release}, {78000, hang_hooks}, {85000, ask_abort}, {86000, look}}},
    {"while paused",
     NULL,
     {{60000, release}, {85000, ask_pause}, {120000, ask_abort}, {121000, look}}},
    {"and then resumed",
     NULL,
     {{60000, release},
      {85000, ask_pause},
      {120000, ask_abort},
      {121000, look},
      {180000, ask_resume}}},
};

START_TEST(an_abort_is_obeyed_within_a_second)
{
    const struct abort_case *c = &abort_cases[_i];

    opworld_install(&w, "istio", OPWORLD_STEPS);
    if (c->patch)
        opworld_patch(&w, CANARY, c->patch);
    w.acts = c->acts;
    opworld_run_for(&w, 700000);
    ck_assert_msg(weight_after == 0, "%s: %d %% to the canary a second later\n%s", c->name,
                  weight_after, strbuf_str(&w.log));
    ck_assert_str_eq(phase(), "Failed");
    ck_assert(primary_runs("podinfo:1"));
    ck_assert(!command_waits());
    ck_assert(opworld_events_hold(&w, "aborted by a person"));
}
END_TEST

START_TEST(an_abort_survives_the_process)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    release(&w);
    opworld_run_for(&w, 25000);
    ask_abort(&w); /* nobody is there to hear it */
    opworld_run_for(&w, 1000 + PODS_DRAIN_MS);
    ck_assert_str_eq(phase(), "Failed");
    ck_assert(!command_waits());
}
END_TEST

START_TEST(an_abort_that_is_cut_short_at_any_request_is_finished)
{
    int phases = 0;

    for (uint64_t at = 1; phases < 3; at++) {
        opworld_release(&w);
        setup();
        opworld_install(&w, "istio", OPWORLD_STEPS);
        opworld_run_for(&w, 60000);
        release(&w);
        opworld_run_for(&w, 15000);
        ask_abort(&w);
        w.requests = 0;
        w.kill_at = at;
        w.kill_after = _i;
        phases += !opworld_run(&w, w.now_ms + 30000); /* it was not killed any more */
        w.kill_at = 0;
        opworld_run_for(&w, 30000);
        ck_assert_msg(strcmp(phase(), "Failed") == 0, "killed at request %d: %s", (int)at, phase());
        ck_assert(primary_runs("podinfo:1"));
        ck_assert_int_eq(canary_weight(), 0);
        ck_assert(!command_waits());
    }
}
END_TEST

/* ---- the tick that promotes ---- */

static int calls_left;

/* At the n-th call of the hooks; the third confirms the promotion, the last hears of its end. */
static void abort_in_hook(struct opworld *v)
{
    if (--calls_left != 0)
        return;
    ask_abort(v);
    cond_notify(v->tasks, &v->moved);
    task_sleep(v->tasks, 100); /* the hook has not answered yet */
}

START_TEST(an_abort_in_any_tick_is_obeyed_or_refused)
{
    static const struct opworld_act acts[] = {{60000, release}, {0, NULL}};
    bool promoted;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(
        &w, CANARY,
        "{\"spec\":{\"analysis\":{\"interval\":\"1m\",\"webhooks\":[{\"name\":\"load\",\"type\":"
        "\"rollout\",\"url\":\"http://hook/\"},{\"name\":\"ok\",\"type\":"
        "\"confirm-promotion\",\"url\":\"http://hook/\"},{\"name\":\"bye\",\"type\":"
        "\"post-rollout\",\"url\":\"http://hook/\"}]}}}");
    w.acts = acts;
    w.hook_ms = 3000;
    w.on_hook = abort_in_hook;
    calls_left = _i + 1;
    opworld_run_for(&w, 1500000);
    promoted = primary_runs("podinfo:2");
    ck_assert_str_eq(phase(), promoted ? "Succeeded" : "Failed");
    ck_assert(opworld_events_hold(&w, promoted ? "Nothing to abort" : "aborted by a person"));
    ck_assert_int_eq(promoted, _i == 3);
    ck_assert(!command_waits());
}
END_TEST

/* ---- the others ---- */

START_TEST(a_promotion_is_begun_within_a_second)
{
    static const struct opworld_act acts[] = {
        {60000, release}, {82000, hang_hooks}, {95000, ask_promote}, {96000, look}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, CANARY, HANGS);
    w.acts = acts;
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase_after, "Promoting");
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert(primary_runs("podinfo:2"));
}
END_TEST

START_TEST(a_pause_holds_the_tick_under_way)
{
    static const struct opworld_act acts[] = {
        {60000, release}, {82000, hang_hooks}, {95000, ask_pause}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, CANARY, HANGS);
    w.acts = acts;
    opworld_run_for(&w, 96000);
    ck_assert(opworld_events_hold(&w, "Canary podinfo.test paused"));
    w.hook_ms = 0;
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(phase(), "Progressing");
}
END_TEST

/* Argo CD's health check joins the messages of all conditions, and fails if one is missing. */
START_TEST(every_condition_of_a_copied_canary_has_a_message)
{
    const cJSON *conditions;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, CANARY,
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/state\":\"{\\\"v\\\":1}\"}}}");
    opworld_run_for(&w, 60000);
    conditions = json_at(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status",
                         "conditions", NULL);
    ck_assert_int_eq(cJSON_GetArraySize(conditions), 3); /* Promoted, Steered and InSync */
    for (const cJSON *c = conditions->child; c; c = c->next)
        ck_assert_msg(json_str(c, "message"), "%s has no message", json_str(c, "type"));
}
END_TEST

START_TEST(two_commands_in_a_row_are_both_answered)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    release(&w);
    opworld_run_for(&w, 15000);
    ask_resume(&w);
    opworld_run_for(&w, 1000);
    ask_abort(&w);
    opworld_run_for(&w, 1000 + PODS_DRAIN_MS);
    ck_assert(opworld_events_hold(&w, "Nothing to resume: podinfo.test is not paused"));
    ck_assert_str_eq(phase(), "Failed");
}
END_TEST

static int (*api)(void *self, const struct http_request *req, struct http_response *ret);

/* Events cannot be sent for a while. */
static int takes_no_events(void *self, const struct http_request *req, struct http_response *ret)
{
    if (strstr(req->url, "/events") == NULL || w.now_ms < 84000 || w.now_ms > 100000)
        return api(self, req, ret);
    memset(ret, 0, sizeof(*ret));
    task_sleep(w.tasks, 1);
    return -ECONNREFUSED;
}

START_TEST(a_command_does_not_wait_for_the_answer_to_the_one_before)
{
    static const struct opworld_act acts[] = {
        {60000, release}, {85000, ask_pause}, {85050, ask_abort}, {86100, look}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    api = w.api.perform;
    w.api.perform = takes_no_events;
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(weight_after, 0);
    ck_assert_str_eq(phase(), "Failed");
    ck_assert(!command_waits());
}
END_TEST

static int64_t asked_ms, heard_ms; /* -1 = not yet */

static void ask_abort_now(struct opworld *v)
{
    ask_abort(v);
    cond_notify(v->tasks, &v->moved);
    asked_ms = v->now_ms;
}

static int hears_of_abort(void *self, const struct http_request *req, struct http_response *ret)
{
    if (heard_ms < 0 && req->body && strstr(req->body, "abort asked for by ann"))
        heard_ms = w.now_ms;
    return api(self, req, ret);
}

/* The command moves the Canary's version on, whatever is being written to it. */
START_TEST(a_command_is_heard_at_any_request)
{
    static const struct opworld_act acts[] = {{25000, ask_resume}, {0, NULL}};

    for (uint64_t at = 1; at == 1 || w.calls >= at - 1; at++) {
        opworld_release(&w);
        setup();
        opworld_install(&w, "istio", OPWORLD_STEPS);
        api = w.api.perform;
        w.api.perform = hears_of_abort;
        w.acts = acts;
        w.act_at = at;
        w.act = ask_abort_now;
        asked_ms = heard_ms = -1;
        opworld_run_for(&w, 40000);
        ck_assert_msg(asked_ms < 0 || (heard_ms >= 0 && heard_ms - asked_ms < 1000),
                      "at request %d: asked at %d, heard at %d\n%s", (int)at, (int)asked_ms,
                      (int)heard_ms, strbuf_str(&w.log));
        ck_assert(!opworld_said(&w, "\"level\":\"error\""));
        ck_assert(!command_waits());
    }
}
END_TEST

static void take_command_away(struct opworld *v)
{
    opworld_patch(v, CANARY, "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":null}}}");
}

/* Another process leads, and is not heard of again. */
static void stand_by(void)
{
    opworld_apply(&w, "apiVersion: coordination.k8s.io/v1\nkind: Lease\n"
                      "metadata: {name: flagger-leader-election, namespace: test}\n"
                      "spec: {holderIdentity: other, leaseDurationSeconds: 60, "
                      "renewTime: \"2026-01-01T00:01:15.000000Z\"}\n");
    w.options.leader_election = true;
    w.options.lease_ns = "test";
}

static void deploy_and_promote_by_hand(struct opworld *v)
{
    release(v);
    opworld_annotate(v, "command", "{\\\"command\\\":\\\"promote\\\"}");
}

static void deploy_another(struct opworld *v)
{
    opworld_set_image(v, "podinfo", "podinfo:3");
}

START_TEST(a_new_leader_refuses_a_plain_promote_that_has_waited_for_it)
{
    static const struct opworld_act acts[] = {
        {90000, deploy_and_promote_by_hand}, {100000, deploy_another}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 75000);
    stand_by();
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert(opworld_said(&w, "Did not promote"));
}
END_TEST

static void cut_off_for_a_minute(struct opworld *v)
{
    v->starting_until_ms = v->now_ms + 60000;
}

START_TEST(a_plain_promote_is_refused_only_if_a_broken_watch_has_delayed_it)
{
    static const struct opworld_act during[] = {{80000, cut_off_for_a_minute},
                                                {90000, deploy_and_promote_by_hand},
                                                {100000, deploy_another},
                                                {0, NULL}},
                                    after[] = {{80000, cut_off_for_a_minute},
                                               {240000, deploy_and_promote_by_hand},
                                               {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    w.acts = _i ? after : during;
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(opworld_said(&w, "Did not promote"), !_i);
    ck_assert_int_eq(opworld_said(&w, "the rest of the analysis is skipped by a person"), _i);
}
END_TEST

START_TEST(a_new_leader_obeys_what_stands_and_nothing_else)
{
    static const struct opworld_act done[] = {{100000, ask_abort},
                                              {105000, take_command_away},
                                              {0, NULL}},
                                    stands[] = {{100000, ask_abort}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    release(&w);
    opworld_run_for(&w, 15000);
    ck_assert_str_eq(phase(), "Progressing");
    stand_by();
    w.acts = _i ? stands : done;
    opworld_run_for(&w, 300000);
    ck_assert(opworld_said(&w, "Acting as elected leader"));
    ck_assert_str_eq(phase(), _i ? "Failed" : "Succeeded");
}
END_TEST

START_TEST(a_command_for_a_spec_that_cannot_be_run_is_refused)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_patch(&w, CANARY,
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/judge.request-success-rate\":"
                  "\"consecutiv k=3\"}}}");
    ask_abort(&w);
    opworld_run_for(&w, 10000);
    ck_assert(opworld_events_hold(&w, "cannot abort: invalid canary spec"));
    ck_assert(!command_waits());
}
END_TEST

START_TEST(a_command_for_a_spec_that_was_refused_is_refused)
{
    static const struct opworld_act acts[] = {{60000, ask_promote}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"sessionAffinity\":{\"cookieName\":\"a\","
                  "\"primaryCookieName\":\"a\"}}}}");
    w.acts = acts;
    opworld_run_for(&w, 65000);
    ck_assert(opworld_events_hold(&w, "cannot promote: invalid canary spec: can't use the same "
                                      "cookie name"));
    ck_assert(!command_waits());
}
END_TEST

START_TEST(commands_do_not_speed_a_rollout_up)
{
    static const struct opworld_act calm[] = {{60000, release}, {98000, look}, {0, NULL}},
                                    busy[] = {{60000, release},    {92000, ask_resume},
                                              {94000, ask_resume}, {96000, ask_resume},
                                              {98000, look},       {0, NULL}};
    int weight;

    opworld_install(&w, "istio", "    maxWeight: 50\n    stepWeight: 5\n");
    w.acts = calm;
    opworld_run_for(&w, 100000);
    weight = weight_after;
    ck_assert_int_gt(weight, 0);
    opworld_release(&w);
    setup();
    opworld_install(&w, "istio", "    maxWeight: 50\n    stepWeight: 5\n");
    w.acts = busy;
    opworld_run_for(&w, 100000);
    ck_assert_int_eq(weight_after, weight);
}
END_TEST

START_TEST(restarts_do_not_speed_a_rollout_up)
{
    opworld_install(&w, "istio", "    maxWeight: 50\n    stepWeight: 5\n");
    opworld_patch(&w, CANARY, "{\"spec\":{\"analysis\":{\"interval\":\"1m\"}}}");
    opworld_run_for(&w, 60000);
    release(&w);
    opworld_run_for(&w, 150000);
    ck_assert_int_eq(canary_weight(), 10);
    for (int i = 0; i < 9; i++)
        opworld_run_for(&w, 3000);
    ck_assert_int_eq(canary_weight(), 10);
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(canary_weight(), 15);
}
END_TEST

static void lose_target(struct opworld *v)
{
    opworld_patch(v, CANARY, "{\"spec\":{\"targetRef\":{\"name\":\"gone\"}}}");
}

/* The target comes back as another version, which is bad. */
static void find_target(struct opworld *v)
{
    v->metric = 10;
    release(v);
    opworld_patch(v, CANARY, "{\"spec\":{\"targetRef\":{\"name\":\"podinfo\"}}}");
}

START_TEST(a_promotion_that_had_to_wait_is_not_for_a_later_release)
{
    static const struct opworld_act acts[] = {
        {60000, lose_target}, {100000, ask_promote}, {600000, find_target}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert(!command_waits());
    ck_assert(opworld_events_hold(&w, "cannot promote: the Canary could not go on"));
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert(primary_runs("podinfo:1"));
}
END_TEST

static void find_good_target(struct opworld *v)
{
    release(v);
    opworld_patch(v, CANARY, "{\"spec\":{\"targetRef\":{\"name\":\"podinfo\"}}}");
}

START_TEST(an_abort_that_had_to_wait_is_not_for_a_later_release)
{
    static const struct opworld_act acts[] = {
        {60000, lose_target}, {100000, ask_abort}, {600000, find_good_target}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert(!command_waits());
    ck_assert(opworld_events_hold(&w, "cannot abort: the Canary could not go on"));
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}
END_TEST

/* ---- a gate approves the version that it was asked about ---- */

static void deploy_and_close_the_gate(struct opworld *v)
{
    if (v->hook_calls++ == 0)
        opworld_set_image(v, "podinfo", "podinfo:3");
    else
        v->hooks_allow = false;
    cond_notify(v->tasks, &v->moved);
}

START_TEST(a_deploy_during_the_gate_is_asked_about_again)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"start\","
                  "\"type\":\"confirm-rollout\",\"url\":\"http://hook/\"}]}}}");
    opworld_run_for(&w, 60000);
    release(&w);
    w.hook_calls = 0;
    w.hook_ms = 2000;
    w.on_hook = deploy_and_close_the_gate;
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(phase(), "Waiting");
}
END_TEST

static const struct test tests[] = {
    GROUP("operator commands", .setup = setup, .teardown = teardown),
    TEST_EACH(an_abort_is_obeyed_within_a_second, abort_cases),
    TEST(an_abort_survives_the_process),
    TEST_TIMES(an_abort_that_is_cut_short_at_any_request_is_finished, 2),
    TEST_TIMES(an_abort_in_any_tick_is_obeyed_or_refused, 4),
    TEST(a_promotion_is_begun_within_a_second),
    TEST(a_pause_holds_the_tick_under_way),
    TEST(every_condition_of_a_copied_canary_has_a_message),
    TEST(two_commands_in_a_row_are_both_answered),
    TEST(a_command_does_not_wait_for_the_answer_to_the_one_before),
    TEST(a_command_is_heard_at_any_request),
    TEST(a_new_leader_refuses_a_plain_promote_that_has_waited_for_it),
    TEST_TIMES(a_plain_promote_is_refused_only_if_a_broken_watch_has_delayed_it, 2),
    TEST_TIMES(a_new_leader_obeys_what_stands_and_nothing_else, 2),
    TEST(a_command_for_a_spec_that_cannot_be_run_is_refused),
    TEST(a_command_for_a_spec_that_was_refused_is_refused),
    TEST(a_promotion_that_had_to_wait_is_not_for_a_later_release),
    TEST(an_abort_that_had_to_wait_is_not_for_a_later_release),
    TEST(a_deploy_during_the_gate_is_asked_about_again),
    TEST(commands_do_not_speed_a_rollout_up),
    TEST(restarts_do_not_speed_a_rollout_up),
};

int main(void)
{
    return suite_run("operator commands", tests, COUNT(tests));
}
