/*
 * What the page says of a rollout, held to what the operator then does: both look at the same
 * simulated cluster, and every second of a release is asked what comes next.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tools/status/actions.h"
#include "tools/status/detail.h"
#include "tools/status/members.h"
#include "tools/status/pods.h"
#include "adapters/workload/pod_status.h"
#include "engine/enough_pods.h"
#include "testbed/simkube/controllers.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define SECONDS 200
static struct opworld w;
static cJSON *looked_at; /* the Canary of the last look, which its outlook borrows */

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
    json_free(looked_at);
    looked_at = NULL;
}

/* ---- looking ---- */

static bool add_event(void *ctx, const cJSON *event)
{
    const struct watch_sink *sink = ctx;

    if (strcmp(json_str_or(json_get(event, "involvedObject"), "kind", ""), "Canary") == 0)
        sink->list_item(sink->ctx, json_copy(event));
    return true;
}

/* The Canary podinfo as the page sees it now. */
static void look(struct opworld *v, struct outlook *ret)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = v->start_ms + v->now_ms};
    struct kube_cache_options events = {.watch = {.resource = &RESOURCE_EVENT},
                                        .keep = canary_events_trim};
    struct kube_config *config = kube_config_plain("http://api", NULL);
    struct kube_client *kube = kube_client_new(config, &v->api, &v->clock, NULL);
    struct kube_cache *cache = kube_cache_new(kube, &events);
    const struct watch_sink *sink = kube_cache_sink(cache);
    cJSON *canary = json_copy(simkube_get(v->k, "flagger.app", "canaries", "test", "podinfo"));
    struct watch_sink copy = *sink;

    sink->list_begin(sink->ctx);
    simkube_each(v->k, "", "events", "test", add_event, &copy);
    sink->list_end(sink->ctx, "1");
    ck_assert_int_eq(outlook_read(ret, &options, canary, cache), 0);
    ck_assert(ret->readable);
    kube_cache_free(cache);
    kube_client_free(kube);
    kube_config_free(config);
    json_free(looked_at);
    looked_at = canary;
}

START_TEST(a_lowered_bound_of_the_autoscaler_shows_at_rest)
{
    struct outlook o;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_apply(&w, "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: "
                      "podinfo, namespace: test}, spec: {scaleTargetRef: {apiVersion: apps/v1, "
                      "kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 9}}");
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"autoscalerRef\":{\"apiVersion\":\"autoscaling/v2\","
                  "\"kind\":\"HorizontalPodAutoscaler\",\"name\":\"podinfo\"}}}");
    opworld_run_for(&w, 60000);
    opworld_patch(&w, "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers/podinfo",
                  "{\"spec\":{\"maxReplicas\":4}}");
    opworld_run_for(&w, 20000);
    look(&w, &o);
    ck_assert_pstr_eq(o.holder.sentence, "maxReplicas 4 will reach podinfo-primary.test with the "
                                         "next promotion; until then it has 2 to 9 pods. To start "
                                         "a release, change the pod template. That release does "
                                         "not try the autoscaler's edit, because the canary gets "
                                         "its share of the primary's pods");
    ck_assert(!o.holder.needs_person);
    outlook_release(&o);
}
END_TEST

START_TEST(a_primary_that_was_just_made_is_told_in_plain_words)
{
    struct outlook o;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 5000);
    look(&w, &o);
    ck_assert_pstr_eq(o.holder.sentence,
                      "podinfo-primary.test not ready: it has just changed; the operator checks it "
                      "again within one interval");
    outlook_release(&o);
}
END_TEST

/* ---- what comes ---- */

static struct second {
    int64_t at_ms, next_ms, promotion_ms; /* since the start of the world, 0 = none comes */
    uint8_t phase, next_phase;
    int weight, next_weight;
    enum holder_kind holder;
} story[SECONDS];
static size_t told;

static void ask(struct opworld *v)
{
    struct second *s = &story[told++];
    struct outlook o;

    look(v, &o);
    *s = (struct second){
        .at_ms = v->now_ms, .phase = o.status.phase, .weight = o.weight, .holder = o.holder.kind};
    if (o.next_ms > 0) {
        ck_assert_uint_gt(o.forecast.tick_count, 0);
        s->next_ms = o.next_ms - v->start_ms;
        s->promotion_ms = outlook_promotion_ms(&o) - v->start_ms;
        s->next_phase = o.forecast.ticks[0].phase_after;
        s->next_weight = o.forecast.ticks[0].canary;
    }
    outlook_release(&o);
}

/* What stood a second after `at_ms`; NULL when nobody looked then. */
static const struct second *stood(int64_t at_ms)
{
    for (size_t i = 0; i < told; i++)
        if (story[i].at_ms >= at_ms + 1000)
            return &story[i];
    return NULL;
}

/* A release, seen in each of its seconds. It begins within one, as times of the API are whole. */
static void live_through(void)
{
    static struct opworld_act acts[SECONDS + 1];

    opworld_run_for(&w, 30700);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    for (size_t i = told = 0; i < SECONDS; i++)
        acts[i] = (struct opworld_act){w.now_ms + (int64_t)i * 1000 + 500, ask};
    w.acts = acts;
    opworld_run_for(&w, SECONDS * 1000 + 500);
}

/* `phase`: only where this is foreseen; PHASE_NONE = all. Returns how much was. */
static size_t compare_with_what_came(enum phase phase)
{
    size_t foreseen = 0;

    for (size_t i = 0; i < told; i++) {
        const struct second *s = &story[i];
        /* A rollback stores its phase when the users have left the canary. */
        int64_t drain_ms = s->next_phase == PHASE_FAILED ? PODS_DRAIN_MS : 0;
        const struct second *then = s->next_ms ? stood(s->next_ms + drain_ms) : NULL;

        if (!then || (phase != PHASE_NONE && s->next_phase != phase))
            continue;
        foreseen++;
        ck_assert_msg(then->phase == s->next_phase && then->weight == s->next_weight,
                      "at %lld ms: %s with %d %% was to come, and %s with %d %% came",
                      (long long)s->at_ms, phase_name((enum phase)s->next_phase), s->next_weight,
                      phase_name((enum phase)then->phase), then->weight);
    }
    return foreseen;
}

static const char *const strategies[][4] = {
    {"istio", OPWORLD_STEPS},
    {"istio", "    stepWeights: [5, 50]\n    stepWeightPromotion: 30\n"},
    {"istio", OPWORLD_STEPS "    mirror: true\n"},
    {"istio", OPWORLD_BLUE_GREEN},
    {"istio", OPWORLD_BLUE_GREEN "    mirror: true\n"},
    {"istio", OPWORLD_BLUE_GREEN "    match: [{headers: {x-canary: {exact: always}}}]\n"},
    {"kubernetes", OPWORLD_BLUE_GREEN},
    {"istio", OPWORLD_STEPS, "step-lengths", "20=1m"},
    {"istio", OPWORLD_STEPS, "watch", "1m"},
    {"istio", OPWORLD_BLUE_GREEN, "watch", "1m"},
    {"istio", OPWORLD_STEPS, "window", "00:02-01:00"},
};

/* Each strategy does what was foreseen, when it was. */
START_TEST(what_is_foreseen_happens)
{
    int64_t promoted_ms = 0;

    w.metric = 100;
    opworld_install(&w, strategies[_i][0], strategies[_i][1]);
    if (strategies[_i][2])
        opworld_annotate(&w, strategies[_i][2], strategies[_i][3]);
    live_through();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_uint_gt(compare_with_what_came(PHASE_NONE), 40);
    for (size_t i = told; i > 0 && story[i - 1].phase == PHASE_SUCCEEDED; i--)
        promoted_ms = story[i - 1].at_ms;
    for (size_t i = 0; i < told; i++)
        ck_assert_msg(story[i].next_ms == 0 || llabs(story[i].promotion_ms - promoted_ms) <= 1500,
                      "at %lld ms: promoted at %lld ms was to come, and it was at %lld ms",
                      (long long)story[i].at_ms, (long long)story[i].promotion_ms,
                      (long long)promoted_ms);
}
END_TEST

START_TEST(a_quick_revert_is_foreseen)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_annotate(&w, "quick-revert", "1h");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 100000);
    live_through();
    ck_assert(opworld_said(&w, "without analysis"));
    ck_assert_uint_gt(compare_with_what_came(PHASE_NONE), 15); /* from its promotion on */
}
END_TEST

static const char *const slow_reverts[][2] = {
    {NULL, "because the Canary has no coalmine.dev/quick-revert. To release it without any check, "
           "run coalmine promote test/podinfo."},
    {"1m", "because the version was replaced longer ago than coalmine.dev/quick-revert allows"},
    {"1h", NULL},
};

START_TEST(a_revert_that_is_not_quick_says_why)
{
    struct outlook o;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    if (slow_reverts[_i][0])
        opworld_annotate(&w, "quick-revert", slow_reverts[_i][0]);
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 240000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 12000);
    look(&w, &o);
    ck_assert_int_ne(o.status.phase, PHASE_SUCCEEDED);
    if (slow_reverts[_i][1])
        ck_assert_ptr_nonnull(strstr(json_text(o.record, "notQuick"), slow_reverts[_i][1]));
    else
        ck_assert_ptr_null(json_get(o.record, "notQuick"));
    outlook_release(&o);
}
END_TEST

START_TEST(an_observed_metric_shows_its_verdict_and_holds_nobody)
{
    struct outlook o;
    cJSON *detail;

    w.metric = 50;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_annotate(&w, "observe-only", "request-success-rate");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    look(&w, &o);
    o.object = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");
    detail = detail_build(&o, NULL, NULL);
    ck_assert_int_eq(o.holder.kind, HOLDER_NONE);
    ck_assert_pstr_eq(json_str(cJSON_GetArrayItem(json_get(detail, "checks"), 0), "verdict"),
                      "fail");
    json_free(detail);
    outlook_release(&o);
}
END_TEST

START_TEST(a_value_that_the_warm_up_excuses_has_not_failed)
{
    struct outlook o;
    cJSON *detail;

    w.metric = 98;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_annotate(&w, "warm-up", "2m,request-success-rate");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 45000);
    look(&w, &o);
    detail = detail_build(&o, NULL, NULL);
    ck_assert(opworld_events_hold(&w, "its new pods are warming up"));
    ck_assert_pstr_eq(json_str(cJSON_GetArrayItem(json_get(detail, "checks"), 0), "verdict"),
                      "wait");
    json_free(detail);
    outlook_release(&o);
}
END_TEST

START_TEST(a_silent_gateway_is_no_part_of_the_verdict_of_a_metric)
{
    struct outlook o;

    w.metric = 50;
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_HTTPROUTE);
    opworld_install(&w, "gatewayapi:v1", OPWORLD_STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"service\":{\"gatewayRefs\":[{\"name\":\"web\"}]}}}");
    opworld_run_for(&w, 120000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    look(&w, &o);
    ck_assert(opworld_events_hold(&w, "has no answer from Gateway"));
    ck_assert_ptr_nonnull(strstr(o.failure, "request-success-rate was 50%"));
    ck_assert_ptr_null(strstr(o.failure, "Gateway"));
    outlook_release(&o);
}
END_TEST

START_TEST(a_rollback_that_is_due_happens)
{
    w.metric = 50;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_annotate(&w, "rollback", "next-tick");
    live_through();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_uint_gt(compare_with_what_came(PHASE_FAILED), 5);
}
END_TEST

/* ---- who holds it ---- */

static void nothing(void)
{
}

static void close_gate(void)
{
    w.hooks_allow = false;
}

static void fail_checks(void)
{
    w.metric = 50;
}

static void never_be_ready(void)
{
    opworld_patch(
        &w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
        "{\"spec\":{\"template\":{\"metadata\":{\"labels\":{\"test/ready\":\"never\"}}}}}");
}

static void suspend(void)
{
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"suspend\":true}}");
}

static void pause_it(void)
{
    opworld_run_for(&w, 15000);
    opworld_command(&w, "pause");
}

static void pause_after_failure(void)
{
    w.metric = 50;
    opworld_run_for(&w, 60000);
    opworld_command(&w, "pause");
    opworld_run_for(&w, 2000);
}

static const struct held {
    void (*act)(void);
    int64_t after_ms;
    enum holder_kind kind;
    const char *sentence; /* how it begins */
    bool needs_person;
    const char *promote; /* what the button says; NULL = there is none */
} held[] = {
    {nothing, 25000, HOLDER_NONE, NULL, false, "skips 1 check: 40% → 100%"},
    {close_gate, 25000, HOLDER_GATE, "gate \"gate\" has not approved the release yet", true,
     "skips 2 checks: 0% → 100%; it skips the gates"},
    {fail_checks, 25000, HOLDER_METRIC, "request-success-rate is 50.00%, less than 99%", false,
     "promotes it although its checks fail: 20% → 100%"},
    {fail_checks, 60000, HOLDER_NONE,
     "podinfo.test was rolled back at 20% of the traffic: request-success-rate was 50%", true,
     NULL},
    {pause_after_failure, 0, HOLDER_NONE, "podinfo.test was rolled back at 20% of the traffic",
     true, NULL},
    {never_be_ready, 25000, HOLDER_PODS, "canary deployment podinfo.test not ready: 0 of 2 ", false,
     "skips 2 checks: 0% → 100%"},
    {suspend, 25000, HOLDER_PERSON,
     "its spec says suspend; a new version waits until you remove spec.suspend", true, NULL},
    {pause_it, 15000, HOLDER_PERSON, "paused by ", true, "skips 2 checks: 20% → 100%"},
};

START_TEST(it_is_told_who_holds_it)
{
    const struct held *c = &held[_i];
    struct outlook o;

    w.hooks_allow = true;
    w.metric = 100;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    c->act();
    opworld_run_for(&w, c->after_ms);
    look(&w, &o);
    ck_assert_msg(o.holder.kind == c->kind && o.holder.needs_person == c->needs_person, "%d: %s",
                  _i, o.holder.sentence ? o.holder.sentence : "nobody");
    if (c->sentence)
        ck_assert_msg(o.holder.sentence &&
                          strncmp(o.holder.sentence, c->sentence, strlen(c->sentence)) == 0,
                      "%s: %s", c->sentence, o.holder.sentence ? o.holder.sentence : "nothing");
    else
        ck_assert_ptr_null(o.holder.sentence);
    ck_assert_int_eq(action_fits(&o, ACTION_PROMOTE, 0), c->promote != NULL);
    if (c->promote)
        ck_assert_str_eq(action_effect(&o, ACTION_PROMOTE, 0), c->promote);
    outlook_release(&o);
}
END_TEST

/* The chat is away. Its alerts show in the timeline, and a closed gate holds the rollout all along.
 */
START_TEST(a_lost_alert_hides_nobody)
{
    bool seen = false;

    w.metric = 100;
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: AlertProvider\n"
                      "metadata: {name: chat, namespace: test}\n"
                      "spec: {type: slack, channel: c, address: \"http://chat/a\"}\n");
    opworld_install(&w, "istio",
                    OPWORLD_STEPS
                    "    alerts: [{name: a, severity: info, providerRef: {name: chat}}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    close_gate();
    opworld_run_for(&w, 25000);
    for (int second = 0; second < 100; second++) {
        struct outlook o;

        opworld_run_for(&w, 1000);
        look(&w, &o);
        ck_assert_msg(o.holder.kind == HOLDER_GATE, "after %d s: %s", second,
                      o.holder.sentence ? o.holder.sentence : "nobody");
        for (size_t i = 0; i < o.events.count; i++)
            seen = seen || strstr(o.events.items[i].message, "An alert was not delivered: ");
        outlook_release(&o);
    }
    ck_assert(seen);
}
END_TEST

/* A closed gate has one Event. That of a failed check comes after it, and is over at the next tick.
 */
START_TEST(a_gate_still_holds_after_other_news)
{
    struct outlook o;

    w.metric = 100;
    close_gate();
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(
        &w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
        "{\"spec\":{\"analysis\":{\"threshold\":5,\"webhooks\":[{\"name\":\"boss\",\"type\":"
        "\"confirm-promotion\",\"url\":\"http://hook/\"}]}}}");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 65000);
    w.primary_metric = 100; /* an outage of both versions would fail no check at a gate */
    fail_checks();
    opworld_run_for(&w, 10000);
    w.metric = 100;
    opworld_run_for(&w, 30000);
    look(&w, &o);
    ck_assert_int_gt(o.status.failed_checks, 0);
    ck_assert_pstr_eq(o.holder.sentence, "gate \"boss\" has not approved the promotion yet");
    ck_assert(o.holder.needs_person);
    outlook_release(&o);
}
END_TEST

/* Check that the dashboard offers one button to open a gate, and that it opens this webhook. */
static void expect_offered_gate(enum phase phase, uint32_t index)
{
    const cJSON *action;
    struct outlook o;
    cJSON *detail;
    int buttons = 0;

    look(&w, &o);
    ck_assert_int_eq(o.status.phase, phase);
    ck_assert_uint_eq(gate_by_name(&o, "boss"), index);
    detail = detail_build(&o, NULL, NULL);
    for (action = json_get(detail, "actions")->child; action; action = action->next)
        buttons += strcmp(json_str_or(action, "action", ""), "open") == 0;
    ck_assert_int_eq(buttons, 1);
    json_free(detail);
    outlook_release(&o);
}

START_TEST(of_two_gates_with_one_name_the_blocking_one_is_offered)
{
    w.metric = 100;
    close_gate();
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(
        &w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
        "{\"spec\":{\"analysis\":{\"webhooks\":["
        "{\"name\":\"boss\",\"type\":\"confirm-rollout\",\"url\":\"http://hook.test/gate/check\"},"
        "{\"name\":\"boss\",\"type\":\"confirm-promotion\",\"url\":\"http://hook.test/gate/check\"}"
        "]}}}");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 20000);
    expect_offered_gate(PHASE_WAITING, 0);
    w.hooks_allow = true;
    opworld_run_for(&w, 20000);
    close_gate();
    opworld_run_for(&w, 90000);
    expect_offered_gate(PHASE_WAITING_PROMOTION, 1);
}
END_TEST

START_TEST(a_source_that_cannot_be_read_is_trouble)
{
    struct outlook o = {
        .status.phase = PHASE_PROGRESSING, .holder.kind = HOLDER_METRIC, .memory.unread_checks = 3};

    o.canary.spec.analysis.threshold = 5;
    o.canary.spec.analysis.unread_checks = 12;
    ck_assert_double_eq_tol(outlook_nearness_to_rollback(&o), 0.25, 1e-9);
}
END_TEST

/* Who promotes a blue/green release by hand does so before its switch, and it gets all users. */
START_TEST(the_users_of_a_promotion_by_hand_are_told)
{
    struct outlook o;

    opworld_install(&w, "istio", OPWORLD_BLUE_GREEN);
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 15000);
    opworld_command(&w, "promote");
    opworld_run_for(&w, 2000);
    look(&w, &o);
    ck_assert_int_eq(o.status.phase, PHASE_PROMOTING);
    ck_assert_int_eq(o.weight, 100);
    outlook_release(&o);
}
END_TEST

/* While the next tick asks a webhook again, nobody is told that nothing holds the rollout. */
START_TEST(who_held_the_last_tick_holds_while_the_next_one_asks)
{
    size_t held_for = 0;

    w.hooks_allow = false;
    w.hook_ms = 4000;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"smoke\",\"type\":"
                  "\"pre-rollout\",\"url\":\"http://hook/\"}]}}}");
    live_through();
    for (size_t i = 0; i < told; i++) {
        bool is_held = story[i].holder == HOLDER_HOOK;

        held_for += is_held;
        ck_assert_msg(is_held || held_for == 0 || story[i].phase != PHASE_PROGRESSING,
                      "at %lld ms nothing holds it", (long long)story[i].at_ms);
    }
    ck_assert_uint_ge(held_for, 10); /* from the first failed check to the second */
}
END_TEST

static void fail_now(struct opworld *v)
{
    v->metric = 50;
}

static void pass_now(struct opworld *v)
{
    v->metric = 100;
}

/* Kubernetes' client leaves out Events that come too often: the last one that got through is not
 * taken for the present. */
START_TEST(an_old_event_holds_nobody)
{
    const struct opworld_act acts[] = {{335000, fail_now}, {345000, pass_now}, {0, NULL}};
    struct outlook o;

    w.hooks_allow = true;
    w.metric = 100;
    opworld_install(&w, "kubernetes", "    iterations: 60\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.acts = acts;
    opworld_run_for(&w, 400000);
    look(&w, &o);
    ck_assert_int_eq(o.status.phase, PHASE_PROGRESSING);
    ck_assert_int_eq(o.status.failed_checks, 1);
    ck_assert_msg(o.holder.kind == HOLDER_NONE, "%s", o.holder.sentence);
    outlook_release(&o);
}
END_TEST

/* A check fails when the API server takes no Event of this release any more: the status says why.
 * Flagger writes none, and then nobody may say that all is well. */
START_TEST(a_failure_without_an_event_is_told)
{
    static const char *const sentences[] = {"request-success-rate is 50.00%, less than 99%",
                                            "1 check has failed; why is not known here"};
    const struct opworld_act acts[] = {{306000, fail_now}, {0, NULL}};
    struct outlook o;

    if (_i == 1)
        w.options.deviations = PROFILE_FLAGGER_1_44;
    w.hooks_allow = true;
    w.metric = 100;
    opworld_install(&w, "kubernetes", "    iterations: 60\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.acts = acts;
    opworld_run_for(&w, 285000);
    look(&w, &o);
    ck_assert_int_eq(o.status.phase, PHASE_PROGRESSING);
    ck_assert_int_eq(o.status.failed_checks, 1);
    ck_assert(!opworld_events_hold(&w, "success rate 50.00%"));
    ck_assert_int_eq(o.holder.kind, HOLDER_METRIC);
    ck_assert_str_eq(o.holder.sentence, sentences[_i]);
    outlook_release(&o);
}
END_TEST

/* Flagger gives no reason: it is that of the last check. */
START_TEST(flaggers_rollbacks_are_explained_too)
{
    struct outlook o;

    w.options.deviations = PROFILE_FLAGGER_1_44;
    w.hooks_allow = true;
    w.metric = 50;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 90000);
    look(&w, &o);
    ck_assert_int_eq(o.status.phase, PHASE_FAILED);
    ck_assert_str_eq(o.holder.sentence,
                     "rolled back: request-success-rate is 50.00%, less than 99%");
    outlook_release(&o);
}
END_TEST

/* An operator that says nothing any more is told of, and not what it would do next. */
START_TEST(silence_is_heard)
{
    struct outlook o;

    w.hooks_allow = true;
    w.metric = 100;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    w.now_ms += 3600000;
    look(&w, &o);
    ck_assert_str_eq(o.holder.sentence, "its operator has gone silent");
    ck_assert(o.holder.needs_person);
    ck_assert_int_eq(o.next_ms, 0);
    outlook_release(&o);
}
END_TEST

/* Where nothing holds it each tick leaves a trace: one that is late is not put off. */
START_TEST(a_tick_that_does_not_come_is_overdue)
{
    struct outlook o;

    w.hooks_allow = true;
    w.metric = 100;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    w.now_ms += 100000;
    look(&w, &o);
    ck_assert_ptr_null(o.holder.sentence);
    ck_assert_int_gt(o.next_ms, 0);
    ck_assert_int_le(o.next_ms, w.start_ms + w.now_ms - 80000);
    outlook_release(&o);
}
END_TEST

START_TEST(of_an_error_its_cause_is_told)
{
    static const char message[] = "Prometheus query failed: running query failed: request failed: "
                                  "Get \"http://prometheus/...\": connection refused";
    struct event_text r;
    struct outlook o;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 1000);
    look(&w, &o);
    r = event_text_read(&o.canary.spec, message);
    ck_assert_str_eq(event_sentence(o.arena, &o.canary.spec, &r),
                     "the metric server gives no value: Get \"http://prometheus/...\": connection "
                     "refused");
    outlook_release(&o);
}
END_TEST

START_TEST(a_long_answer_is_cut_to_its_cause)
{
    static const char *const answers[][2] = {
        {"status 500: command ./test --all failed: 2 wrong: exit status 1",
         "2 wrong: exit status 1"},
        {"status 500: command false failed: : exit status 1", "exit status 1"},
        {"Service \"x\" is invalid: [metadata.name: Invalid value: \"x\": too long, "
         "metadata.labels: Invalid value: \"x\": too long]",
         "the API server refuses it: metadata.name: too long"},
        {"status 500: the test failed: twice", "status 500: the test failed: twice"},
    };
    const struct event_text r = {
        .id = EVENT_RO_FAIL, .text = answers[_i][0], .text_len = (uint32_t)strlen(answers[_i][0])};
    struct arena *arena = arena_new(0);

    ck_assert_str_eq(event_sentence(arena, &(struct spec){0}, &r),
                     arena_printf(arena, "webhook of its analysis fails: %s", answers[_i][1]));
    arena_free(arena);
}
END_TEST

/* ---- pods ---- */

static const struct pod_case {
    const char *status, *why; /* NULL = it is ready */
} pod_cases[] = {
    {"{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}", NULL},
    {"{\"conditions\":[{\"type\":\"PodScheduled\",\"status\":\"False\",\"reason\":"
     "\"Unschedulable\",\"message\":\"0/3 nodes are available\"}]}",
     "Unschedulable: 0/3 nodes are available"},
    {"{\"containerStatuses\":[{\"state\":{\"running\":{}}},{\"state\":{\"waiting\":{\"reason\":"
     "\"ImagePullBackOff\",\"message\":\"Back-off pulling image\"}}}]}",
     "ImagePullBackOff: Back-off pulling image"},
    {"{\"initContainerStatuses\":[{\"name\":\"migrate\",\"state\":{\"terminated\":{\"exitCode\":"
     "3}}}]}",
     "migrate ended with exit code 3"},
    {"{\"conditions\":[{\"type\":\"Ready\",\"status\":\"False\",\"reason\":"
     "\"ContainersNotReady\"}]}",
     "ContainersNotReady"},
    {"{}", ""}, /* nothing says why */
};

START_TEST(a_pod_says_why_it_is_not_ready)
{
    const struct pod_case *c = &pod_cases[_i];
    cJSON *pod = cJSON_CreateObject();
    struct arena *arena = arena_new(0);
    const char *why;

    json_set(pod, "status", json_parse(c->status, strlen(c->status), NULL));
    why = pod_trouble(arena, pod);
    if (c->why) {
        ck_assert_ptr_nonnull(why);
        ck_assert_str_eq(why, c->why);
    } else {
        ck_assert_ptr_null(why);
    }
    arena_free(arena);
    json_free(pod);
}
END_TEST

/* ---- gates ---- */

static const struct gate_case {
    const char *url, *ns, *service; /* NULL = no gate of a load tester in the cluster */
} gate_cases[] = {
    {"http://loadtester.test/gate/check", "test", "http:loadtester:80"},
    {"http://loadtester.test:8080/gate/check", "test", "http:loadtester:8080"},
    {"https://loadtester.ci.svc.cluster.local/gate/check", "ci", "https:loadtester:443"},
    {"http://loadtester.test.svc:80/gate/check", "test", "http:loadtester:80"},
    {"http://loadtester.test/gate/approve", NULL, NULL},
    {"http://loadtester/gate/check", NULL, NULL},
    {"http://gates.example.com/gate/check", NULL, NULL},
    {"http://127.0.0.1:9090/gate/check", NULL, NULL},
    {"http://loadtester.test", NULL, NULL},
    {"loadtester", NULL, NULL},
    {"", NULL, NULL},
};

START_TEST(a_gate_is_found_behind_its_service)
{
    const struct gate_case *c = &gate_cases[_i];
    struct hook_spec hook = {.url = c->url, .type = HOOK_CONFIRM_PROMOTION};
    struct arena *arena = arena_new(0);
    struct gate_place place;
    bool found = gate_find(arena, &hook, &place);

    ck_assert_msg(found == (c->ns != NULL), "%s", c->url);
    if (found) {
        ck_assert_str_eq(place.ns, c->ns);
        ck_assert_str_eq(place.service, c->service);
        hook.type = HOOK_ROLLOUT; /* no gate, wherever it leads */
        ck_assert(!gate_find(arena, &hook, &place));
    }
    arena_free(arena);
}
END_TEST

/* ---- what stands above all else ---- */

static void begin_release(void)
{
    w.metric = 100;
    opworld_install(&w, "istio", "    maxWeight: 90\n    stepWeight: 5\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 35000);
}

static const char *const mistakes[][2] = {
    {"{\"metadata\":{\"annotations\":{\"coalmine.dev/watch\":\"10\"}}}", "watch: '10' is not"},
    {"{\"spec\":{\"provider\":\"knative\"}}", "if provider is set to knative"},
};

START_TEST(an_invalid_spec_is_the_worst_trouble_and_can_be_aborted)
{
    struct outlook o;

    begin_release();
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  mistakes[_i][0]);
    look(&w, &o);
    ck_assert_msg(strstr(o.holder.sentence, mistakes[_i][1]), "%s", o.holder.sentence);
    ck_assert(o.holder.needs_person && outlook_nearness_to_rollback(&o) >= 1 && o.next_ms == 0);
    ck_assert(o.weight > 0 && o.events.count > 0 && o.canary.spec.analysis.metric_count == 1);
    ck_assert(action_fits(&o, ACTION_ABORT, 0) && !action_fits(&o, ACTION_PROMOTE, 0));
    outlook_release(&o);
    opworld_command(&w, "abort");
    opworld_run_for(&w, 15000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
}
END_TEST

START_TEST(an_abort_shows_until_it_is_obeyed)
{
    struct outlook o;

    begin_release(); /* the operator has stopped, at second 65 */
    opworld_annotate(&w, "command",
                     "{\\\"command\\\":\\\"abort\\\",\\\"at\\\":\\\"2026-01-01T00:01:05Z\\\"}");
    look(&w, &o);
    ck_assert_pstr_eq(o.holder.sentence, "an abort was just requested");
    ck_assert(!o.holder.needs_person && o.next_ms == 0);
    w.now_ms = o.changes_ms - w.start_ms;
    outlook_release(&o);
    look(&w, &o);
    ck_assert_pstr_eq(o.holder.sentence, "abort is waiting: no operator has answered");
    ck_assert(o.holder.needs_person && outlook_nearness_to_rollback(&o) >= 1 && o.next_ms == 0);
    outlook_release(&o);
    opworld_run_for(&w, 5000);
    look(&w, &o);
    ck_assert(o.status.phase == PHASE_FAILED && o.holder.kind != HOLDER_COMMAND);
    outlook_release(&o);
}
END_TEST

/* ---- groups ---- */

static cJSON *member(const char *ns, const char *name, const char *namespaces, const char *phase)
{
    cJSON *canary = json_copy(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"));
    cJSON *metadata = json_get(canary, "metadata");

    json_set_str(metadata, "namespace", ns);
    json_set_str(metadata, "name", name);
    json_set_str(json_get(metadata, "annotations"), "coalmine.dev/group", "shop");
    json_set_str(json_get(metadata, "annotations"), "coalmine.dev/group-namespaces", namespaces);
    json_set_str(json_get(canary, "status"), "phase", phase);
    return canary;
}

static bool is_own(const void *ctx, const char *ns)
{
    return strcmp(ctx, ns) == 0;
}

START_TEST(abort_names_the_members_that_it_takes_back)
{
    static const char *const canaries[][4] = {{"a", "web", "b", "Progressing"},
                                              {"a", "cart", "b", "Waiting"},
                                              {"a", "idle", "b", "Succeeded"},
                                              {"a", "namesake", "a", "Progressing"},
                                              {"b", "pay", "a", "Progressing"}};
    const struct outlook_options options = {.canary.deviations = PROFILE_DEFAULT};
    const struct kube_cache_options watch = {.watch.resource = &RESOURCE_CANARY};
    struct kube_config *config = kube_config_plain("http://api", NULL);
    struct kube_client *kube = kube_client_new(config, &w.api, &w.clock, NULL);
    struct members_source source = {
        .canaries = kube_cache_new(kube, &watch), .is_visible = _i ? is_own : NULL, .ctx = "a"};
    const struct watch_sink *sink = kube_cache_sink(source.canaries);
    struct outlook o;
    cJSON *web, *rows;

    begin_release();
    sink->list_begin(sink->ctx);
    for (int i = 0; i < COUNT(canaries); i++)
        sink->list_item(sink->ctx,
                        member(canaries[i][0], canaries[i][1], canaries[i][2], canaries[i][3]));
    sink->list_end(sink->ctx, "1");
    web = kube_cache_read(source.canaries, "a", "web");
    ck_assert_int_eq(outlook_read(&o, &options, web, NULL), 0);
    rows = members_build(&o, &options, &source);
    ck_assert_uint_eq(json_count(rows), _i ? 2 : 3);
    ck_assert_pstr_eq(strstr(action_effect(&o, ACTION_ABORT, 0), "in group"),
                      _i ? "in group shop it also takes back a/cart and any members that are not "
                           "shown here"
                         : "in group shop it also takes back a/cart, b/pay");
    ck_assert_ptr_nonnull(strstr(action_effect(&o, ACTION_PROMOTE, 0), "without its group"));
    outlook_release(&o);
    json_free(rows);
    json_free(web);
    kube_cache_free(source.canaries);
    kube_client_free(kube);
    kube_config_free(config);
}
END_TEST

/* ---- a rollback that has begun ---- */

static const struct rollback_case {
    const char *provider, *annotation, *value;
    bool aborts;
    int64_t event_burst;
} rollback_cases[] = {
    {"istio", .aborts = true},
    {"istio", .aborts = false},
    {"istio", .aborts = true, .event_burst = 1},
    {"istio", .aborts = false, .event_burst = 1},
    {"kubernetes", "weight-by", "pods", .aborts = true},
    {"kubernetes", "weight-by", "pods", .aborts = false},
    {"kubernetes", "in-place", "true", .aborts = true},
    {"kubernetes", "in-place", "true", .aborts = false},
};
static const struct rollback_case *rollback_case;
static int seconds_of_rollback;

static int64_t start_slowly(void *ctx, const cJSON *pod, int64_t otherwise)
{
    (void)ctx;
    (void)pod;
    return otherwise + 20000;
}

static bool new_pods_have_traffic(struct opworld *v, const struct spec *spec)
{
    const cJSON *service = simkube_get(v->k, "", "services", "test", "podinfo");
    const char *selected = json_text(json_at(service, "spec", "selector", NULL), "app");

    if (spec->in_place || spec->weight_by_pods)
        return strcmp(selected, "podinfo-primary") != 0;
    return !opworld_said(v, "Canary failed");
}

/* The operator's log tells what it has done, even if its Events are filtered. */
static void compare_rollback_with_log(struct opworld *v)
{
    struct outlook o;

    look(v, &o);
    ck_assert_int_eq(o.is_rolling_back,
                     opworld_said(v, "Rolling back") && o.status.phase != PHASE_FAILED);
    if (o.is_rolling_back) {
        seconds_of_rollback++;
        ck_assert_int_eq(o.holder.kind, HOLDER_ROLLBACK);
        ck_assert(o.next_ms == 0 && !o.holder.needs_person);
        ck_assert_int_eq(o.weight, new_pods_have_traffic(v, &o.canary.spec) ? 50 : 0);
    }
    outlook_release(&o);
}

static void end_the_release(struct opworld *v)
{
    if (rollback_case->aborts)
        opworld_command(v, "abort");
    else
        v->metric = 98;
}

START_TEST(a_rollback_shows_from_its_first_second_to_its_last)
{
    static struct opworld_act acts[90];
    struct outlook o;

    rollback_case = &rollback_cases[_i];
    seconds_of_rollback = 0;
    w.metric = w.primary_metric = 100;
    w.options.event_burst = rollback_case->event_burst;
    opworld_install(&w, rollback_case->provider, "    stepWeights: [50]\n");
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"replicas\":4}}");
    opworld_annotate(&w, "step-lengths", "50=1h");
    if (rollback_case->annotation)
        opworld_annotate(&w, rollback_case->annotation, rollback_case->value);
    opworld_run_for(&w, 60000);
    simkube_set_world(w.k, &(struct simkube_world){.pod_start_ms = start_slowly});
    opworld_set_image(&w, "podinfo", "podinfo:2");
    for (int i = 0; i < COUNT(acts) - 1; i++)
        acts[i] = (struct opworld_act){w.now_ms + 120500 + i * INT64_C(1000),
                                       i == 3 ? end_the_release : compare_rollback_with_log};
    w.acts = acts;
    opworld_run_for(&w, 240000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_int_ge(seconds_of_rollback, rollback_case->annotation ? 20 : 4);

    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 15000);
    look(&w, &o);
    ck_assert(o.status.phase == PHASE_PROGRESSING && !o.is_rolling_back);
    outlook_release(&o);
}
END_TEST

static const struct test tests[] = {
    GROUP("lives", .setup = setup, .teardown = teardown),
    TEST(a_lowered_bound_of_the_autoscaler_shows_at_rest),
    TEST_EACH(what_is_foreseen_happens, strategies),
    TEST(a_quick_revert_is_foreseen),
    TEST_EACH(a_revert_that_is_not_quick_says_why, slow_reverts),
    TEST(an_observed_metric_shows_its_verdict_and_holds_nobody),
    TEST(a_value_that_the_warm_up_excuses_has_not_failed),
    TEST(a_silent_gateway_is_no_part_of_the_verdict_of_a_metric),
    TEST(a_rollback_that_is_due_happens),
    TEST_EACH(a_rollback_shows_from_its_first_second_to_its_last, rollback_cases),
    TEST_EACH(it_is_told_who_holds_it, held),
    TEST(a_primary_that_was_just_made_is_told_in_plain_words),
    TEST(a_lost_alert_hides_nobody),
    TEST(a_gate_still_holds_after_other_news),
    TEST(of_two_gates_with_one_name_the_blocking_one_is_offered),
    TEST(a_source_that_cannot_be_read_is_trouble),
    TEST(who_held_the_last_tick_holds_while_the_next_one_asks),
    TEST(the_users_of_a_promotion_by_hand_are_told),
    TEST(an_old_event_holds_nobody),
    TEST_TIMES(a_failure_without_an_event_is_told, 2),
    TEST(flaggers_rollbacks_are_explained_too),
    TEST(silence_is_heard),
    TEST_EACH(an_invalid_spec_is_the_worst_trouble_and_can_be_aborted, mistakes),
    TEST(an_abort_shows_until_it_is_obeyed),
    TEST_TIMES(abort_names_the_members_that_it_takes_back, 2),
    TEST(a_tick_that_does_not_come_is_overdue),
    TEST(of_an_error_its_cause_is_told),
    TEST_TIMES(a_long_answer_is_cut_to_its_cause, 4),
    GROUP("gates"),
    TEST_EACH(a_gate_is_found_behind_its_service, gate_cases),
    TEST_EACH(a_pod_says_why_it_is_not_ready, pod_cases),
};

int main(void)
{
    return suite_run("ui_outlook", tests, COUNT(tests));
}
