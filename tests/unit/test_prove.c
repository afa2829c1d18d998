/* What the prover claims of policies whose numbers can be worked out by hand. */
#include <stdio.h>
#include <string.h>

#include "adapters/hook/hook.h"
#include "tests/support/policies.h"
#include "tests/support/suite.h"

#define MINUTES(n) ((int64_t)(n)*60000)
#define RATE(min) "{name: request-success-rate, interval: 1m, thresholdRange: {min: " #min "}}"
#define DURATION "{name: request-duration, interval: 1m, thresholdRange: {max: 500}}"
#define HOOK(type) "{name: " type ", type: " type ", url: \"http://gate.test/\"}"
/* A Canary: members of its analysis, then members of its spec. */
#define CANARY(analysis, more) "canary: {analysis: {" analysis "}, " more "}\n"
#define METRIC "metrics: [" RATE(99) "], "
#define STEPS "threshold: 3, stepWeight: 10, maxWeight: 30, "
#define USUAL CANARY(STEPS METRIC, "")
#define GATED(type) CANARY(STEPS METRIC "webhooks: [" HOOK(type) "]", "")
#define ANNOTATED(text) CANARY(STEPS METRIC, "annotations: {coalmine.dev/" text "}")
#define TWO_METRICS(more)                                                                          \
    CANARY("threshold: 1, stepWeights: [10, 30], metrics: [" RATE(99) ", " DURATION "]", more)
#define IN_TURN                                                                                    \
    "annotations: {coalmine.dev/judge.request-success-rate: consecutive k=2, "                     \
    "coalmine.dev/judge.request-duration: consecutive k=2}"
#define TIMED(type, more)                                                                          \
    CANARY(STEPS METRIC "webhooks: [{name: h, type: " type ", url: \"http://h.test/\", " more      \
                        "}]",                                                                      \
           "")
#define LOAD_TEST(metadata)                                                                        \
    CANARY(STEPS "webhooks: [{name: h, url: \"http://h.test/\", metadata: {" metadata "}}]", "")
#define SCALED                                                                                     \
    CANARY(STEPS METRIC, "autoscalerRef: {apiVersion: autoscaling/v2, kind: "                      \
                         "HorizontalPodAutoscaler, name: podinfo}")
#define SAMPLED(window)                                                                            \
    CANARY(STEPS "metrics: [{name: request-success-rate, interval: " window                        \
                 ", thresholdRange: {min: 99}}]",                                                  \
           "annotations: {coalmine.dev/judge.request-success-rate: mann-whitney}")                 \
    "metrics: {request-success-rate: good}\n"
#define STICKY CANARY(STEPS METRIC "sessionAffinity: {cookieName: c}", "")
#define JUDGED(test) ANNOTATED("judge.request-success-rate: " test) "model: {requests: 10}\n"
#define TEMPLATE                                                                                   \
    CANARY(STEPS "metrics: [{name: errors, templateRef: {name: e}, thresholdRange: {max: 1}}]", "") \
    "metrics: {errors: good}\n"
#define FLAGGER "profile: flagger-1.44\n"

static struct test_policy policy;
static struct prove_options options;
static struct proof proof;

static void setup(void)
{
    options = PROVE_DEFAULTS;
    options.mishaps = 0;
}

static void teardown(void)
{
    proof_release(&proof);
    policy_close(&policy);
}

static const struct claim *claim_of(const char *text, const char *id)
{
    const struct claim *c;

    policy_open(&policy, "canary.yaml", text);
    prove(policy.canary.spec, &options, &proof);
    c = proof_claim(&proof, id);
    ck_assert_msg(c != NULL, "there is no claim %s", id);
    ck_assert(c->verdict != CLAIM_BROKEN || story_plays(&policy.canary, &c->story));
    return c;
}

/* clang-format off */
static const struct {
    const char *canary, *id;
    enum claim_verdict verdict;
    int64_t value;
} numbers[] = {
    {USUAL, "max-weight", CLAIM_HOLDS, 30},
    {CANARY(METRIC "stepWeight: 20, maxWeight: 30", ""), "max-weight", CLAIM_HOLDS, 40}, /* it overshoots */
    {CANARY(METRIC "iterations: 3", ""), "max-weight", CLAIM_BROKEN, 100}, /* one check comes after the switch */
    {CANARY(METRIC "iterations: 3", "provider: kubernetes"), "max-weight", CLAIM_HOLDS, 0},
    {CANARY(STEPS, ""), "max-weight", CLAIM_BROKEN, 100},
    {ANNOTATED("judge.request-success-rate: consecutive k=2"), "gone-within", CLAIM_HOLDS, MINUTES(2)}, /* only the first bad value is forgiven */
    {CANARY(STEPS METRIC, "skipAnalysis: true"), "max-weight", CLAIM_BROKEN, 100},
    {ANNOTATED("judge.request-success-rate: consecutive k=4"), "max-weight", CLAIM_HOLDS, 30}, /* it waits at the last step */
    {TWO_METRICS(""), "ends", CLAIM_HOLDS, MINUTES(6)},
    {TWO_METRICS(IN_TURN), "ends", CLAIM_HOLDS, MINUTES(6 + 3)}, /* forgiven: the rate, the duration, the rate */
    {ANNOTATED("observe-only: request-success-rate"), "promotion", CLAIM_BROKEN, 0},
    {USUAL, "gone-within", CLAIM_HOLDS, MINUTES(2)}, /* two more checks */
    {ANNOTATED("rollback: next-tick"), "gone-within", CLAIM_HOLDS, MINUTES(3)}, /* and the tick that rolls back */
    {FLAGGER USUAL, "gone-within", CLAIM_HOLDS, MINUTES(3)},
    {CANARY(METRIC "interval: 30s, threshold: 1000, stepWeight: 50", ""), "gone-within", CLAIM_HOLDS, MINUTES(999) / 2},
    {USUAL, "promotion", CLAIM_HOLDS, 3},
    {USUAL, "done-within", CLAIM_HOLDS, MINUTES(6)}, /* three steps, copy, routes, scale down */
    {CANARY(STEPS METRIC, "suspend: true"), "done-within", CLAIM_HOLDS, MINUTES(6)},
    {GATED("confirm-traffic-increase"), "gates", CLAIM_BROKEN, PROVE_ENDLESS},
    /* what the Canary declares is in the number, or leaves the claim open */
    {TIMED("rollout", "timeout: 50s"), "gone-within", CLAIM_HOLDS, MINUTES(2) + 50000}, /* only the last call adds to the intervals */
    {TIMED("rollout", "timeout: 10m"), "gone-within", CLAIM_HOLDS, MINUTES(1 + 10 + 10)},
    {TIMED("rollout", "timeout: 1m, retries: 2"), "gone-within", CLAIM_HOLDS, MINUTES(1) + 2 * (MINUTES(3) + 3000)},
    /* The last check has to wait for its webhook, for 10s by default. */
    {GATED("rollout"), "gone-within", CLAIM_HOLDS, MINUTES(2) + 10000},
    {TIMED("post-rollout", "timeout: 10m"), "done-within", CLAIM_HOLDS, MINUTES(6)},
    {TIMED("confirm-rollout", "timeout: 10m"), "done-within", CLAIM_HOLDS, MINUTES(10 + 1 + 5)}, /* the next tick comes before the pods */
    /* The first check has one sample. With a window of 5m, the sixth has two. */
    {SAMPLED("1m"), "done-within", CLAIM_HOLDS, MINUTES(6 + 1)},
    {SAMPLED("5m"), "done-within", CLAIM_HOLDS, MINUTES(6 + 5)},
    {SAMPLED("15m"), "done-within", CLAIM_UNDECIDED, MINUTES(6 + 15)},
    {CANARY(STEPS METRIC "webhooks: [" HOOK("rollback") "]", "annotations: {coalmine.dev/git-path: app, coalmine.dev/git-secret: git}"), "git-revert", CLAIM_HOLDS, 0},
    {SCALED, "gone-within", CLAIM_HOLDS, MINUTES(3)},
    /* From 23:54 until 0:00 six days later, with the hour that the autumn adds; a tick; two releases. */
    {ANNOTATED("window: Mon Europe/Berlin"), "done-within", CLAIM_HOLDS, MINUTES(6 + (6 * 24 + 1) * 60 + 1 + 2 * 6)},
    {ANNOTATED("group: shop"), "done-within", CLAIM_UNDECIDED, MINUTES(6)},
    {ANNOTATED("group: shop"), "gone-within", CLAIM_HOLDS, MINUTES(2)},
    {ANNOTATED("quick-revert: 1h"), "promotion", CLAIM_HOLDS, 3},
    {ANNOTATED("quick-revert: 1h"), "max-weight", CLAIM_HOLDS, 30},
    {STICKY, "max-weight", CLAIM_UNDECIDED, 30},
    {LOAD_TEST("cmd: hey -z 1m http://podinfo/"), "promotion", CLAIM_BROKEN, 0},
    {LOAD_TEST("cmd: hey -z 1m http://podinfo/"), "max-weight", CLAIM_BROKEN, 100},
    {CANARY(STEPS METRIC "webhooks: [" HOOK("confirm-promotion") "]", "annotations: {coalmine.dev/watch: 5m}"), "watch", CLAIM_HOLDS, MINUTES(5) - 10000},
    {LOAD_TEST("type: bash, cmd: curl --fail http://podinfo/"), "promotion", CLAIM_HOLDS, 3},
    /* the quirks of Flagger: Q09, Q10, Q11, Q67, and its gates */
    {FLAGGER CANARY(METRIC "stepWeight: 50, maxWeight: 150", ""), "done-within", CLAIM_BROKEN, PROVE_ENDLESS},
    {FLAGGER CANARY(METRIC "stepWeights: [20, 20]", ""), "done-within", CLAIM_BROKEN, PROVE_ENDLESS},
    {CANARY(METRIC "stepWeights: [20, 20]", ""), "done-within", CLAIM_HOLDS, MINUTES(4)},
    {FLAGGER CANARY(METRIC "stepWeights: [0, 20]", ""), "done-within", CLAIM_BROKEN, PROVE_ENDLESS},
    {FLAGGER USUAL, "judged-or-ended", CLAIM_BROKEN, PROVE_ENDLESS},
    {FLAGGER GATED("confirm-promotion"), "gates", CLAIM_BROKEN, PROVE_ENDLESS},
};
/* clang-format on */

START_TEST(claims_have_the_numbers_of_the_policy)
{
    const struct claim *c = claim_of(numbers[_i].canary, numbers[_i].id);

    ck_assert_msg(c->verdict == numbers[_i].verdict &&
                      c->value - c->clocked_ms == numbers[_i].value,
                  "%s", c->text);
}
END_TEST

/*
 * A wait of 15m adds 14 ticks. One follows the first step and each of two failed checks, and errors
 * add 45m once. A late store holds the first and the last check for 5m.
 */
/* clang-format off */
static const struct {
    const char *canary, *id;
    bool has_no_store;
    ms_t wait_ms;
} clocked[] = {
    {USUAL, "done-within", true, MINUTES(14)},
    {USUAL, "done-within", false, MINUTES(14 + 5)},
    {USUAL, "ends", true, MINUTES(3 * 14 + 45)},
    {CANARY(STEPS "metrics: [" DURATION "]", ""), "ends", true, MINUTES(3 * 14)}, /* it sees no errors */
    {USUAL, "gone-within", false, 0},
    {USUAL, "unread", false, 0},
    {TIMED("pre-rollout", "timeout: 10m"), "done-within", true, MINUTES(14 + 2)}, /* off the beat */
    {JUDGED("consecutive k=2"), "done-within", true, MINUTES(14)},
    {JUDGED("threshold min-samples=50"), "ends", true, MINUTES(3 * 14 + 45)},
    {JUDGED("threshold gather=100 max-wait=40m"), "done-within", true, MINUTES(39)},
    {JUDGED("threshold gather=100 max-wait=40m"), "ends", true, MINUTES(3 * 39)},
    {JUDGED("threshold gather=100 max-wait=40m"), "judged-or-ended", true, MINUTES(39 + 2)},
    {TEMPLATE, "ends", true, MINUTES(1)}, /* without a count, only the first value is awaited */
    {TEMPLATE, "done-within", false, MINUTES(5 + 5)},
    {FLAGGER USUAL, "done-within", false, 0},
};
/* clang-format on */

START_TEST(times_include_the_waits_that_the_clock_ends)
{
    const struct claim *c;

    options.late.has_no_store = clocked[_i].has_no_store;
    c = claim_of(clocked[_i].canary, clocked[_i].id);
    ck_assert_msg(c->verdict == CLAIM_HOLDS && c->clocked_ms == clocked[_i].wait_ms, "%s", c->text);
}
END_TEST

START_TEST(a_template_that_is_not_in_the_files_may_have_a_count)
{
    options.late = (struct prove_lateness){.unknown_templates = 1, .has_no_store = true};
    ck_assert_int_eq(claim_of(TEMPLATE, "ends")->clocked_ms, MINUTES(3 * 14 + 45));
}
END_TEST

START_TEST(one_wait_for_a_first_value_may_outlast_the_hour)
{
    const struct claim *c;

    options.mishaps = (uint32_t)_i;
    c = claim_of(USUAL, "judged-or-ended");
    ck_assert_int_eq(c->value, MINUTES(59 + 2 + spec_unjudged_checks(policy.canary.spec) + 1));
}
END_TEST

START_TEST(a_budget_limits_the_time_without_those_waits)
{
    const struct claim *c;

    options.budget.has[FIGURE_HEALTHY] = true;
    options.budget.most[FIGURE_HEALTHY] = MINUTES(6);
    c = claim_of(USUAL, "done-within");
    ck_assert(c->verdict == CLAIM_HOLDS && !c->over_budget);
    ck_assert_int_eq(c->value, MINUTES(6 + 14 + 5));
}
END_TEST

START_TEST(a_wait_of_a_day_needs_no_more_states)
{
    uint32_t states;

    (void)claim_of(JUDGED("threshold gather=100 max-wait=20m"), "ends");
    states = proof.states;
    teardown();
    ck_assert_int_gt(claim_of(JUDGED("threshold gather=100 max-wait=24h"), "ends")->value,
                     3 * MINUTES(24 * 60));
    ck_assert_uint_eq(proof.states, states);
}
END_TEST

/* A scenario with such a story would end at other times. */
START_TEST(a_story_that_needs_a_lack_of_requests_is_not_written)
{
    const struct claim *c;

    options.budget =
        (struct prove_budget){.has[FIGURE_UNJUDGED] = true, .most[FIGURE_UNJUDGED] = MINUTES(5)};
    policy_open(&policy, "canary.yaml",
                CANARY(STEPS METRIC, "targetRef: {apiVersion: v1, kind: Service, name: app}"));
    prove(policy.canary.spec, &options, &proof);
    c = proof_claim(&proof, "judged-or-ended");
    ck_assert_int_eq(c->verdict, CLAIM_BROKEN);
    ck_assert_uint_eq(c->story.scene_count, 0);
    ck_assert_ptr_nonnull(strstr(c->why_no_story, "lack of requests"));
}
END_TEST

START_TEST(without_a_surge_each_later_step_and_the_end_take_a_tick_more)
{
    struct spec spec;
    ms_t with_surge_ms;

    policy_open(
        &policy, "canary.yaml",
        CANARY(STEPS METRIC, "provider: kubernetes, annotations: {coalmine.dev/weight-by: pods}"));
    spec = *policy.canary.spec;
    spec.pods = (struct pod_total){.replicas = 10};
    prove(&spec, &options, &proof);
    with_surge_ms = proof_claim(&proof, "done-within")->value;
    proof_release(&proof);
    spec.pods.no_surge = true;
    prove(&spec, &options, &proof);
    ck_assert_int_eq(proof_claim(&proof, "done-within")->value, with_surge_ms + MINUTES(2 + 1));
}
END_TEST

START_TEST(a_webhook_without_a_timeout_can_hold_users_for_good)
{
    policy_open(&policy, "canary.yaml", TIMED("rollout", "timeout: 0s"));
    prove(policy.canary.spec, &options, &proof);
    ck_assert_int_eq(proof_claim(&proof, "gone-within")->verdict, CLAIM_BROKEN);
    ck_assert_int_eq(proof_claim(&proof, "gone-within")->value, PROVE_ENDLESS);
}
END_TEST

START_TEST(the_story_of_a_slow_webhook_takes_its_time)
{
    const struct prove_story *s;

    options.budget =
        (struct prove_budget){.has[FIGURE_GONE] = true, .most[FIGURE_GONE] = MINUTES(5)};
    s = &claim_of(TIMED("rollout", "timeout: 10m"), "gone-within")->story;
    ck_assert_int_gt(s->scenes[s->scene_count - 1].at_ms - s->scenes[2].at_ms, MINUTES(19));
    ck_assert(s->scenes[2].facts & MOVE_FAILED);
}
END_TEST

START_TEST(the_time_of_a_webhook_is_what_the_operator_allows_it)
{
    const struct hook_spec hook = {.timeout = "", .retries = _i};
    const struct hook_spec usual = {.timeout = HOOK_TIMEOUT_DEFAULT};
    ms_t want_ms = (_i + 1) * delay_of_attempt(&usual);

    for (int attempt = 0; attempt < _i; attempt++)
        want_ms += hook_pause_ms((unsigned)attempt, 0, NULL, 0);
    ck_assert_int_eq(delay_of_hook(&hook), want_ms);
}
END_TEST

START_TEST(a_claim_names_what_it_leaves_out)
{
    const uint32_t overruled =
        EXCEPT(PROMOTE) | EXCEPT(ROUTES) | EXCEPT(PRIMARY_DOWN) | EXCEPT(EDIT);

    ck_assert_uint_eq(claim_of(USUAL, "promotion")->exceptions, overruled);
    ck_assert_uint_eq(proof_claim(&proof, "max-weight")->exceptions, overruled | EXCEPT(PUSH));
    ck_assert_uint_eq(proof_claim(&proof, "gone-within")->exceptions,
                      overruled | EXCEPT(PUSH) | EXCEPT(COMMAND) | EXCEPT(CALLS) | EXCEPT(PODS) |
                          EXCEPT(METRICS) | EXCEPT(FEW_REQUESTS) | EXCEPT(LATE_STORE) |
                          EXCEPT(DENIED));
}
END_TEST

/* A Service has no pods to fail: only objects that are refused for good keep it from its checks. */
START_TEST(users_stay_unjudged_for_the_deadline_and_one_tick)
{
    const char *canary = CANARY(
        STEPS METRIC,
        "progressDeadlineSeconds: 300, targetRef: {apiVersion: v1, kind: Service, name: app}");

    options.mishaps = 1;
    ck_assert_int_eq(claim_of(canary, "judged-or-ended")->value, MINUTES(6 + 59));
}
END_TEST

START_TEST(flagger_jumps_to_all_traffic_from_a_weight_that_is_not_listed)
{
    const struct prove_story *s;

    options.mishaps = 1;
    s = &claim_of(FLAGGER CANARY(METRIC "stepWeights: [5, 10, 20]", ""), "step-by-step")->story;
    ck_assert_uint_eq(s->scene_count, 4); /* start, first step, another hand, the jump */
    ck_assert_int_eq(s->scenes[3].world.canary_weight, 100);
}
END_TEST

START_TEST(flagger_stands_still_after_a_lost_save_in_the_promotion)
{
    const struct claim *c;

    options.mishaps = 1;
    c = claim_of(FLAGGER CANARY(STEPS METRIC "stepWeightPromotion: 50", ""), "ends");
    ck_assert_int_eq(c->verdict, CLAIM_BROKEN);
    ck_assert_int_eq(c->story.scenes[c->story.scene_count - 1].world.stored.phase, PHASE_PROMOTING);
}
END_TEST

START_TEST(a_budget_is_kept_up_to_its_number)
{
    const struct claim *weight, *gone;

    options.budget =
        (struct prove_budget){.has = {true, true}, .most = {_i ? 19 : 30, MINUTES(2) - _i}};
    weight = claim_of(USUAL, "max-weight");
    gone = proof_claim(&proof, "gone-within");
    ck_assert_int_eq(weight->over_budget, _i);
    ck_assert_int_eq(gone->over_budget, _i);
    ck_assert_uint_eq(weight->story.scene_count,
                      _i ? 4 : 0); /* start, 10%, 20%, a failed check */
    ck_assert_uint_eq(gone->story.scene_count,
                      _i ? 5 : 0); /* start, 10%, three of them */
}
END_TEST

/* The bound keeps the time below a second (docs/design/prover.md). */
START_TEST(ten_steps_with_two_metrics_and_two_gates_stay_small)
{
    const struct claim *c;

    options.mishaps = 1;
    c = claim_of(
        CANARY("threshold: 5, stepWeight: 5, maxWeight: 50, metrics: [" RATE(
                   99) ", " DURATION "], "
                       "webhooks: [" HOOK("confirm-rollout") ", " HOOK("confirm-promotion") "]",
               ""),
        "promotion");
    ck_assert_str_eq(
        c->text, "promotion requires 10 passed checks, the gate \"confirm-rollout\" and the gate "
                 "\"confirm-promotion\"");
    ck_assert_pstr_eq(proof.incomplete, NULL);
    ck_assert_uint_lt(proof.states, 30000);
    ck_assert_uint_lt(proof.moves, 1500000);
}
END_TEST

START_TEST(beyond_the_limit_nothing_holds_and_what_is_broken_stays_so)
{
    options.states_max = 300;
    options.budget = (struct prove_budget){.has = {true}, .most = {1}};
    ck_assert_int_eq(claim_of(CANARY(METRIC "stepWeight: 1", ""), "max-weight")->verdict,
                     CLAIM_BROKEN);
    ck_assert_ptr_nonnull(proof.incomplete);
    ck_assert_uint_eq(proof.states, 300);
    for (uint32_t i = 0; i < proof.claim_count; i++)
        ck_assert_int_ne(proof.claims[i].verdict, CLAIM_HOLDS);
}
END_TEST

/* clang-format off */
static const struct {
    const char *laxer, *stricter, *how;
    bool both_ways;
} changes[] = {
    {CANARY(METRIC "threshold: 3, stepWeight: 15, maxWeight: 30", ""), USUAL, "has 15% of the traffic after 1m", false},
    {CANARY(METRIC "threshold: 4, stepWeight: 10, maxWeight: 30", ""), USUAL, "has rolled it back by then", false},
    {CANARY(STEPS "metrics: [" RATE(98.5) "]", ""), USUAL, "when request-success-rate is 98.5, the new version has 20% of the traffic after 2m", false},
    {USUAL, CANARY(STEPS "metrics: [" DURATION ", " RATE(99) "]", ""), "when request-duration is 501", false},
    {USUAL, GATED("confirm-promotion"), "says no, the new version is promoted after 4m", false},
    {USUAL, GATED("confirm-rollout"), "says no, the new version has 10% of the traffic after 1m", false},
    {USUAL, GATED("rollback"), "says yes", false},
    {ANNOTATED("rollback: next-tick"), USUAL, "after 4m", false},
    {USUAL, CANARY(STEPS METRIC, "annotations: {coalmine.dev/watch: 5m, coalmine.dev/quick-revert: 0s}"), "is promoted after 4m", false},
    {ANNOTATED("judge.request-success-rate: consecutive k=2"), USUAL, "has 20% of the traffic after 2m", false},
    {CANARY(STEPS METRIC, "progressDeadlineSeconds: 1200"), USUAL, "new version for 21m, longer than 11m", false},
    {CANARY(METRIC "threshold: 3, stepWeight: 10, maxWeight: 50", ""), USUAL, "can get 50% of the traffic, more than 30%", true},
    {CANARY(STEPS METRIC "interval: 45s", ""), USUAL, "has 10% of the traffic after 45s", true},
};
/* clang-format on */

START_TEST(the_laxer_of_two_policies_has_a_story)
{
    struct policy_verdict v;
    struct test_policy stricter;

    policy_open(&policy, "new.yaml", changes[_i].laxer);
    policy_open(&stricter, "old.yaml", changes[_i].stricter);
    canaries_compare(&policy.canary, &stricter.canary, &options, &v);
    ck_assert_msg(v.claim.verdict == CLAIM_BROKEN && strstr(v.claim.text, changes[_i].how), "%s",
                  v.claim.text);
    ck_assert(story_plays(&policy.canary, &v.claim.story));
    ck_assert(v.old_story.scene_count == 0 || story_plays(&stricter.canary, &v.old_story));
    policy_verdict_release(&v);
    canaries_compare(&stricter.canary, &policy.canary, &options, &v);
    ck_assert_msg(v.claim.verdict == (changes[_i].both_ways ? CLAIM_BROKEN : CLAIM_HOLDS), "%s",
                  v.claim.text);
    policy_verdict_release(&v);
    policy_close(&stricter);
}
END_TEST

/* Two metrics that gather requests. One can fail, and so restart the wait for the other. */
#define TWO_WAITS(wait, max, steps)                                                                \
    CANARY(steps "metrics: [" RATE(99) ", {name: request-duration, thresholdRange: {max: " #max    \
                                       "}}]",                                                      \
           "annotations: {coalmine.dev/judge.request-success-rate: threshold gather=100 "          \
           "max-wait=" wait ", coalmine.dev/judge.request-duration: threshold gather=100 "         \
           "max-wait=" wait "}")

/* Compare two Canaries under `options`. The verdict has no stories. */
static struct policy_verdict verdict_of(const char *new_text, const char *old_text)
{
    struct test_policy is, was;
    struct policy_verdict v;

    policy_open(&is, "new.yaml", new_text);
    policy_open(&was, "old.yaml", old_text);
    canaries_compare(&is.canary, &was.canary, &options, &v);
    policy_verdict_release(&v);
    policy_close(&is);
    policy_close(&was);
    return v;
}

START_TEST(a_stricter_bound_holds_at_the_same_cost_for_any_wait)
{
    struct policy_verdict minutes, day;

    options.allows_later_timeout = true;
    minutes = verdict_of(TWO_WAITS("10m", 200, STEPS), TWO_WAITS("10m", 250, STEPS));
    day = verdict_of(TWO_WAITS("24h", 200, STEPS), TWO_WAITS("24h", 250, STEPS));
    ck_assert_msg(day.claim.verdict == CLAIM_HOLDS, "%s", day.claim.text);
    ck_assert(day.claim.exceptions & EXCEPT(FEW_REQUESTS));
    ck_assert_uint_eq(day.states, minutes.states);
}
END_TEST

/* clang-format off */
static const struct {
    const char *new_canary, *old_canary, *how;
} changed_waits[] = {
    {JUDGED("threshold gather=100 max-wait=30m"), JUDGED("threshold gather=100 max-wait=20m"), "stays for 30m instead of 20m"},
    {JUDGED("threshold gather=100 max-wait=20m"), JUDGED("threshold gather=100 max-wait=30m"), "can pass on fewer than 300 requests"},
    /* Few good requests pass the steps under both policies. Only the last check differs. */
    {JUDGED("threshold gather=50"), JUDGED("threshold gather=100"), "has few requests, the new version is promoted after 4m"},
    {USUAL, JUDGED("threshold min-samples=50"), "has few requests, the new version is promoted after 4m"},
};
/* clang-format on */

START_TEST(a_change_of_the_wait_for_requests_is_found)
{
    const struct policy_verdict v =
        verdict_of(changed_waits[_i].new_canary, changed_waits[_i].old_canary);

    ck_assert_msg(v.claim.verdict == CLAIM_BROKEN && strstr(v.claim.text, changed_waits[_i].how),
                  "%s", v.claim.text);
    ck_assert_ptr_nonnull(v.claim.why_no_story);
}
END_TEST

START_TEST(other_bounds_give_the_same_figures)
{
    struct prove_budget loose;

    (void)claim_of(TWO_WAITS("6m", 250, STEPS), "gone-within");
    loose = proof.figures;
    teardown();
    (void)claim_of(TWO_WAITS("6m", 1, STEPS), "gone-within");
    for (int figure = 0; figure < FIGURE_COUNT; figure++)
        ck_assert_int_eq(proof.figures.most[figure], loose.most[figure]);
}
END_TEST

START_TEST(no_policy_exposes_users_more_than_itself)
{
    struct policy_verdict v;

    policy_open_drawn(&policy, (uint64_t)_i, "default");
    canaries_compare(&policy.canary, &policy.canary, &options, &v);
    ck_assert_msg(v.claim.verdict == CLAIM_HOLDS, "%s", v.claim.text);
}
END_TEST

/* clang-format off */
static const struct {
    const char *new_canary, *old_canary, *why; /* NULL = it holds */
} unseen[] = {
    {CANARY(METRIC "iterations: 2, match: [{headers: {user: {exact: a}}}]", ""),
     CANARY(METRIC "iterations: 2, match: [{headers: {user: {exact: b}}}]", ""), "how many requests match"},
    {STICKY, USUAL, "analysis.sessionAffinity"},
    {USUAL, STICKY, "analysis.sessionAffinity"},
    {USUAL, SCALED, "autoscalerRef"},
    {ANNOTATED("quick-revert: 1h"), USUAL, "coalmine.dev/quick-revert"},
    {ANNOTATED("watch: 5m"), USUAL, "coalmine.dev/quick-revert"}, /* a watch turns them on */
    {ANNOTATED("group: shop"), USUAL, "coalmine.dev/group"},
    {CANARY(STEPS METRIC "canaryReadyThreshold: 50", ""), USUAL, "analysis.canaryReadyThreshold"},
    {CANARY(STEPS METRIC, "metricsServer: \"http://other.test\""), USUAL, "metricsServer"},
    {TIMED("rollout", "timeout: 20s"), TIMED("rollout", "retries: 0"), "timeout of webhook \"h\""},
    {TIMED("rollout", "retries: 1"), TIMED("rollout", "retries: 0"), "retries of webhook \"h\""},
    {TIMED("rollout", "timeout: 10s"), TIMED("rollout", "retries: 0"), NULL},
    {CANARY(STEPS METRIC "mirror: false, canaryReadyThreshold: 100", ""), USUAL, NULL},
};
/* clang-format on */

START_TEST(a_change_that_the_prover_cannot_see_gets_no_answer)
{
    struct policy_verdict v;
    struct test_policy old;

    policy_open(&policy, "new.yaml", unseen[_i].new_canary);
    policy_open(&old, "old.yaml", unseen[_i].old_canary);
    canaries_compare(&policy.canary, &old.canary, &options, &v);
    ck_assert_msg(unseen[_i].why
                      ? v.claim.verdict == CLAIM_UNDECIDED && strstr(v.claim.text, unseen[_i].why)
                      : v.claim.verdict == CLAIM_HOLDS,
                  "%s", v.claim.text);
    policy_close(&old);
}
END_TEST

static const struct test tests[] = {
    GROUP("claims", .setup = setup, .teardown = teardown),
    TEST_EACH(claims_have_the_numbers_of_the_policy, numbers),
    TEST_EACH(times_include_the_waits_that_the_clock_ends, clocked),
    TEST(a_template_that_is_not_in_the_files_may_have_a_count),
    TEST_TIMES(one_wait_for_a_first_value_may_outlast_the_hour, 2),
    TEST(a_budget_limits_the_time_without_those_waits),
    TEST(a_wait_of_a_day_needs_no_more_states),
    TEST(a_story_that_needs_a_lack_of_requests_is_not_written),
    TEST(without_a_surge_each_later_step_and_the_end_take_a_tick_more),
    TEST(a_webhook_without_a_timeout_can_hold_users_for_good),
    TEST(the_story_of_a_slow_webhook_takes_its_time),
    TEST_TIMES(the_time_of_a_webhook_is_what_the_operator_allows_it, 9),
    TEST(a_claim_names_what_it_leaves_out),
    TEST(users_stay_unjudged_for_the_deadline_and_one_tick),
    TEST(flagger_jumps_to_all_traffic_from_a_weight_that_is_not_listed),
    TEST(flagger_stands_still_after_a_lost_save_in_the_promotion),
    TEST_TIMES(a_budget_is_kept_up_to_its_number, 2),
    TEST(ten_steps_with_two_metrics_and_two_gates_stay_small),
    TEST(beyond_the_limit_nothing_holds_and_what_is_broken_stays_so),
    GROUP("against", .setup = setup, .teardown = teardown),
    TEST_EACH(the_laxer_of_two_policies_has_a_story, changes),
    TEST(a_stricter_bound_holds_at_the_same_cost_for_any_wait),
    TEST_EACH(a_change_of_the_wait_for_requests_is_found, changed_waits),
    TEST(other_bounds_give_the_same_figures),
    TEST_TIMES(no_policy_exposes_users_more_than_itself, 20),
    TEST_EACH(a_change_that_the_prover_cannot_see_gets_no_answer, unseen),
};

int main(void)
{
    return suite_run("prove", tests, COUNT(tests));
}
