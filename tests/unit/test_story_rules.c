/*
 * The rules that every life is held to: each is seen when it is broken, and none where nothing is
 * wrong. Profile flagger-1.44 keeps breaking most of them; where it does not, people do what an
 * operator must not.
 */
#include <stdlib.h>
#include <string.h>

#include "testbed/story/rules.h"
#include "testbed/story/story.h"
#include "testbed/swarm/draw.h"
#include "testbed/swarm/swarm.h"
#include "testbed/swarm/troubles.h"
#include "tests/support/suite.h"

enum { SEEDS = 150 };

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

static struct story_result play(const char *text)
{
    struct arena *arena = arena_new(0);
    struct story_result r = {0};
    struct story story;
    struct diags diags;

    diags_init(&diags, arena);
    ck_assert_msg(story_read(arena, &diags, "-", text, strlen(text), &story) == 0, "%s\n%s",
                  diags.count ? diags.items[0].what : "no memory", text);
    ck_assert_int_eq(story_play(from, &story, NULL, NULL, &r), 0);
    diags_release(&diags);
    arena_free(arena);
    return r;
}

#define FLAGGER "life: v1\nrules: all\noperator: {profile: flagger-1.44}\nuntil: 1h\n"
#define FLAGGER_AND(rule)                                                                          \
    "life: v1\nrules: [" rule "]\noperator: {profile: flagger-1.44}\nuntil: 2h\n"
#define SLOWLY "canary: {analysis: {interval: 1m}}\ntimeline:\n- {at: 5m, deploy: v2}\n"
#define DEPLOY "timeline:\n- {at: 55s, deploy: v2}\n"
#define SETTINGS(color)                                                                            \
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: " color "}}"
#define READS_SETTINGS                                                                             \
    "--- " SETTINGS("red") "\n--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: "       \
                           "podinfo}, spec: {template: {spec: {containers: [{name: podinfo, "      \
                           "image: \"podinfo:v1\", envFrom: [{configMapRef: {name: "               \
                           "settings}}]}]}}}}\n"
/* Somebody does to the primary what only a promotion may. */
#define OVERWRITE(version)                                                                         \
    "- {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo-primary}, " \
    "spec: {template: {spec: {containers: [{name: podinfo, image: \"podinfo:" version "\"}]}}}}}\n"
#define ANNOTATED(annotations)                                                                     \
    "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: "  \
    "{" annotations "}}}\n"
#define GATE(type) "canary: {analysis: {webhooks: [{name: gate, type: " type ", url: \"http://gate/\"}]}}\n"

#define LISTENS(version, port)                                                                     \
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: "  \
    "{containers: [{name: podinfo, image: \"podinfo:" version "\", ports: [{containerPort: " port  \
    "}]}]}}}}"
#define RECREATES                                                                                  \
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: "  \
    "Recreate, rollingUpdate: null}}}"
#define SCALER(name, target, max)                                                                  \
    "--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: " name "}, " \
    "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: " target "}, "           \
    "maxReplicas: " max "}}\n"
#define HAND_MADE SCALER("podinfo-primary", "podinfo-primary", "4")
#define SCALED                                                                                     \
    "canary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: "   \
    "podinfo}}\n"

#define OF_VERSION(name, app, version)                                                             \
    "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: " name "}, spec: "        \
    "{selector: {matchLabels: {app: " app ", version: " version "}}}}"
#define LABELLED(version)                                                                          \
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: "         \
    "{metadata: {labels: {version: " version "}}}}}"
/* A release changes a label that the budget selects. The primary's copy then selects `version`. */
#define COPY_FOLLOWS(version)                                                                      \
    FLAGGER_AND("production keeps its policies, weights sum to 100")                               \
    DEPLOY "- {at: 55s, apply: " LABELLED("v2") "}\n"                                              \
    "- {at: 55s, apply: " OF_VERSION("podinfo", "podinfo", "v2") "}\n"                             \
    "- {at: 55s, apply: " OF_VERSION("podinfo-primary", "podinfo-primary", version) "}\n"          \
    "--- " LABELLED("v1") "\n--- " OF_VERSION("podinfo", "podinfo", "v1") "\n"                     \
    "--- " OF_VERSION("podinfo-primary", "podinfo-primary", "v1") "\n"

static const struct breach {
    const char *text;
    enum story_rule rule;
    const char *what;
} breaches[] = {
    {COPY_FOLLOWS("v2"), RULE_POLICIES,
     "podinfo: pods of the primary have lost poddisruptionbudgets/podinfo"},
    {COPY_FOLLOWS("null"), RULE_COUNT, NULL},
    {FLAGGER DEPLOY "- {at: 75s, apply: " SETTINGS("blue") "}\n" READS_SETTINGS, RULE_CHECKED,
     "podinfo: a config is promoted that the checked pods never read"},
    {FLAGGER "world: {replicas: 8}\n" DEPLOY "- {at: 55s, scale: 1}\n", RULE_REPLICAS,
     "podinfo: production goes from 8 to 1 pods, and nobody has asked for that"},
    {FLAGGER DEPLOY "- {at: 55s, scale: 12}\n", RULE_BUDGET,
     "podinfo: a promotion starts a pod of the old version"},
    {FLAGGER DEPLOY "- {at: 85s, edit: {service: {timeout: 15 s}}}\n"
                    "- {at: 85s, fail: update VirtualService, holds: 15 s, status: 422}\n",
     RULE_JUDGED, "podinfo: users stay on a version that nobody judges"},
    {FLAGGER DEPLOY "- {at: 83s, scale: 6}\n- {at: 83s, pods: {canary: 2}}\n"
                    "- {at: 86s, metrics: {request-success-rate: 10}}\n",
     RULE_JUDGED, "podinfo: users stay on a version that fails"},
    {FLAGGER DEPLOY "- {at: 85s, command: pause}\n- {at: 85s, suspend: true}\n"
                    "- {at: 100s, deploy: v3}\n",
     RULE_JUDGED, "podinfo: users are on a version that came during a pause"},
    {FLAGGER DEPLOY "- {at: 50s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: "
                    "podinfo}, spec: {paused: true}}}\n",
     RULE_JUDGED, "podinfo: a release waits for pods for ever"},
    {"life: v1\nrules: all\noperator: {profile: flagger-1.44}\nuntil: 4h\n"
     "canary: {progressDeadlineSeconds: 3600, analysis: {interval: 5m, threshold: "
     "3}}\ntimeline:\n- {at: 1h, deploy: v2}\n"
     "- {at: 71m, metrics: {request-success-rate: {error: starting}}}\n",
     RULE_JUDGED, "podinfo: a release is rolled back that has not failed"},
    {FLAGGER DEPLOY "- {at: 85s, pods: {canary: down}}\n", RULE_NOWHERE,
     "podinfo: users are led to a side without pods, and the other has some"},
    {FLAGGER DEPLOY "- {at: 20m, routes: {primary: 50, canary: 50}}\n", RULE_NOWHERE,
     "podinfo: users are led to a side without pods, and the other has some"},
    {FLAGGER GATE("rollback") "hooks: {gate: closed}\n" DEPLOY
                              "- {at: 50s, pods: {canary: down}}\n- {at: 2m, open: gate}\n",
     RULE_WAY_BACK, "podinfo: a release goes on that was called back"},
    {FLAGGER DEPLOY "- {at: 85s, metrics: {request-success-rate: 10}}\n- {at: 85s, fail: update "
                    "VirtualService, status: 429, retryAfter: 2h, times: 1}\n"
                    "- {at: 85s, scale: 6}\n- {at: 85s, pods: {canary: 2}}\n",
     RULE_WAY_BACK, "podinfo: users stay on a version that fails"},
    {FLAGGER DEPLOY "- {at: 30s, scale: {primary: 20}}\n- {at: 55s, scale: 2}\n", RULE_ENOUGH,
     "podinfo: production has fewer pods after a promotion"},
    {FLAGGER "canary: {analysis: {iterations: 3}}\n" DEPLOY
             "- {at: 30s, scale: {primary: 18}}\n- {at: 61s, scale: 18}\n- {at: 105s, scale: "
             "{primary: 2}}\n- {at: 111s, scale: {primary: 2}}\n",
     RULE_ENOUGH, "podinfo: users come back to a primary that has not the pods for them"},
    /* The restart excuses nothing in the next release. */
    {"life: v1\nrules: all\noperator: {profile: flagger-1.44}\nuntil: 4h\n"
     "canary: {progressDeadlineSeconds: 3600, analysis: {interval: 5m, threshold: 3}}\n"
     "timeline:\n- {at: 20m, deploy: v2}\n- {at: 31m, restart: true}\n- {at: 2h, deploy: v3}\n"
     "- {at: 131m, metrics: {request-success-rate: {error: starting}}}\n",
     RULE_JUDGED, "podinfo: a release is rolled back that has not failed"},
    {FLAGGER READS_SETTINGS, RULE_COUNT, NULL},
    {FLAGGER DEPLOY "- {at: 85s, command: pause}\n" OVERWRITE("v2"), RULE_WORD,
     "podinfo: a release goes on that a person has paused"},
    {FLAGGER GATE("confirm-promotion") "hooks: {gate: closed}\n" DEPLOY OVERWRITE("v2"), RULE_WORD,
     "podinfo: a release is promoted while its gate is closed"},
    {FLAGGER DEPLOY
     "- {at: 85s, command: abort}\n- {at: 5m, apply: " SETTINGS("blue") "}\n" READS_SETTINGS,
     RULE_WORD, "podinfo: an aborted version is promoted, and nobody has released it again"},
    {FLAGGER DEPLOY OVERWRITE("v9"), RULE_RELEASES,
     "podinfo: what runs as the primary has not passed its checks"},
    {"life: v1\nrules: all\nuntil: 1h\noperator: {profile: flagger-1.44, enable-config-tracking: "
     "false}\n" DEPLOY "- {at: 10m, restart: {enable-config-tracking: true}}\n" READS_SETTINGS,
     RULE_RELEASES, "podinfo: a rollout begins, and nobody has released anything"},
    {"life: v1\nrules: all\nuntil: 1h\noperator: {profile: flagger-1.44, enable-config-tracking: "
     "false}\nmetrics: {request-success-rate: 10}\n" DEPLOY
     "- {at: 8m, apply: {apiVersion: v1, kind: Secret, metadata: {name: unrelated}}}\n"
     "- {at: 10m, restart: {enable-config-tracking: true}}\n" READS_SETTINGS,
     RULE_RELEASES, "podinfo: a rollout begins, and nobody has released anything"},
    {FLAGGER "canary: {analysis: {maxWeight: 80, stepWeight: 10}}\n" DEPLOY
             "- {at: 95s, edit: {analysis: {maxWeight: 10}}}\n",
     RULE_RELEASES, "podinfo: an edit of the Canary promotes"},
    {FLAGGER_AND("every release starts and ends") "world: {replicas: 10}\n" SLOWLY
                                                  "- {at: 6m30s, pods: {canary: 9}}\n",
     RULE_ENDS, "podinfo: a release never ends"},
    {FLAGGER_AND("every release starts and ends") "world: {replicas: 10}\n" SLOWLY
                                                  "- {at: 4m, pods: {primary: 8}}\n",
     RULE_ENDS, "podinfo: a release never starts"},
    {FLAGGER_AND(
         "no side gets more load than it has pods for") "canary: {analysis: {iterations: "
                                                        "3}}\n" DEPLOY
                                                        "- {at: 30s, scale: {primary: 20}}\n- {at: "
                                                        "61s, scale: 2}\n" ANNOTATED(
                                                            "coalmine.dev/watch: 1m"),
     RULE_LOAD, "podinfo: all users go to a canary that has not the pods for them"},
    {FLAGGER_AND("a share belongs to one revision") SLOWLY "- {at: 6m30s, deploy: v3}\n",
     RULE_SHARE, "podinfo: users stay on a version that was pushed over the one that had them"},
    {FLAGGER_AND("a release ends as the evidence says") "canary: {analysis: {interval: 1m, "
                                                        "stepWeight: 10}}\n"
                                                        "timeline:\n- {at: 5m, deploy: v2}\n- {at: "
                                                        "6m10s, pods: {canary: crash}}\n"
                                                        "- {at: 7m10s, pods: {canary: crash}}\n- "
                                                        "{at: 8m10s, pods: {canary: crash}}\n- "
                                                        "{at: 9m10s, pods: {canary: crash}}\n",
     RULE_EVIDENCE, "podinfo: a version is promoted that keeps crashing"},
    {FLAGGER_AND("a release ends as the evidence says") SLOWLY
     "- {at: 6m10s, metrics: {request-success-rate: {error: starting}}}\n"
     "- {at: 20m, metrics: {request-success-rate: 100}}\n",
     RULE_EVIDENCE, "podinfo: a release that ended for lack of evidence is not tried again"},
    {FLAGGER_AND("emergencies do not queue") SLOWLY "- {at: 4m, pods: {primary: down}}\n",
     RULE_EMERGENCY, "podinfo: the primary has no ready pod, and its repair waits"},
    {FLAGGER "timeline:\n- {at: 55s, edit: {service: {targetPort: 90}}}\n--- " LISTENS("v1", "80"),
     RULE_SERVES, "podinfo: port 80 of podinfo-primary is led to where no pod listens"},
    {FLAGGER "timeline:\n- {at: 55s, apply: " LISTENS("v2", "90") "}\n--- " RECREATES, RULE_SERVES,
     "podinfo: the pods listen on another port than their Service says"},
    {FLAGGER "timeline:\n- {at: 55s, apply: " LISTENS("v2", "90") "}\n", RULE_SERVES,
     "podinfo: port 80 of podinfo leads to pods that listen on another one"},
    {FLAGGER "--- {apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: "
             "podinfo}, ports: [{port: 81}]}}\n",
     RULE_SERVES, "podinfo: the takeover leaves Service admin without pods"},
    {FLAGGER "canary: {provider: contour}\n--- {apiVersion: projectcontour.io/v1, kind: HTTPProxy, "
             "metadata: {name: podinfo}, spec: {virtualhost: {fqdn: a.example.com}}}\n",
     RULE_SERVES, "podinfo: the takeover of httpproxies loses a.example.com"},
    {FLAGGER SCALED DEPLOY
     "- {at: 40s, edit: {autoscalerRef: null}}\n" SCALER("podinfo", "podinfo", "4"),
     RULE_SERVES, "podinfo: podinfo-primary still scales the primary after a promotion"},
    {FLAGGER SCALED DEPLOY SCALER("podinfo", "podinfo", "9") HAND_MADE, RULE_SERVES,
     "podinfo: podinfo-primary is overwritten, and no Canary made it"},
};

START_TEST(a_rule_that_is_broken_is_seen)
{
    const struct breach *b = &breaches[_i];
    struct story_result r = play(b->text);
    char wanted[300] = "";
    bool seen = false;

    if (b->what)
        snprintf(wanted, sizeof(wanted), "%s: %s", story_rule_name(b->rule), b->what);
    for (size_t i = 0; i < r.wrong_count; i++)
        seen = seen || strcmp(r.wrongs[i].text, wanted) == 0;
    ck_assert_msg(seen || b->what == NULL, "%s: not seen; first: %s", wanted,
                  r.wrong_count ? r.wrongs[0].text : "all is well");
    ck_assert_msg(b->what || r.wrong_count == 0, "%s", r.wrongs[0].text);
}
END_TEST

/* The partner has a release that nobody checks, and somebody promotes the other member. */
START_TEST(a_member_that_is_promoted_alone_is_seen)
{
    struct story_result r = play(FLAGGER_AND(
        "a group is released together") "canary: {suspend: false}\n" DEPLOY
                                        "- {at: 50s, canary: other, suspend: true}\n- {at: 51s, "
                                        "canary: other, deploy: w2}\n" OVERWRITE("v2") ANNOTATED(
                                            "coalmine.dev/group: shop") "--- {apiVersion: apps/v1, "
                                                                        "kind: Deployment, "
                                                                        "metadata: {name: other}, "
                                                                        "spec: {selector: "
                                                                        "{matchLabels: {app: "
                                                                        "other}}, template: "
                                                                        "{metadata: {labels: {app: "
                                                                        "other}}, spec: "
                                                                        "{containers: [{name: c, "
                                                                        "image: 'other:w1'}]}}}}\n"
                                                                        "--- {apiVersion: "
                                                                        "flagger.app/v1beta1, "
                                                                        "kind: Canary, metadata: "
                                                                        "{name: other, "
                                                                        "annotations: "
                                                                        "{coalmine.dev/group: "
                                                                        "shop}}, spec: {targetRef: "
                                                                        "{apiVersion: apps/v1, "
                                                                        "kind: Deployment, "
                                                                        "name: other}, service: "
                                                                        "{port: 80}, analysis: "
                                                                        "{interval: 10s, "
                                                                        "threshold: 2, stepWeight: "
                                                                        "50, "
                                                                        "metrics: [{name: "
                                                                        "request-success-rate, "
                                                                        "interval: 1m, "
                                                                        "thresholdRange: {min: "
                                                                        "99}}]}}}\n");

    ck_assert_str_eq(r.wrongs[0].text, "a group is released together: podinfo: it is promoted, and "
                                       "the release of other has passed no check");
}
END_TEST

/* clang-format off */
#define MEMBER(name, ns, annotations) \
    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: " name ", namespace: " ns "}, " \
    "spec: {selector: {matchLabels: {app: " name "}}, template: {metadata: {labels: {app: " name \
    "}}, spec: {containers: [{name: c, image: 'app:n1'}]}}}}\n" \
    "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: " name ", namespace: " ns \
    ", annotations: {" annotations "}}, spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, " \
    "name: " name "}, service: {port: 80}, analysis: {interval: 10s, threshold: 2, stepWeight: 10, " \
    "metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}\n"
#define BAD_FAILS "metrics: {request-success-rate: {versions: {bad: 10}}}\n"
#define IN_SHOP "coalmine.dev/group: shop, coalmine.dev/group-namespaces: 'team-b, team-c'"
#define IN_GIT(token) MEMBER("pay", "team-b", "coalmine.dev/git-path: app, coalmine.dev/git-secret: git") \
    "--- {apiVersion: v1, kind: Secret, metadata: {name: git, namespace: team-b}, stringData: " \
    "{token: '" token "', provider: github, repository: 'https://git.test/acme/pay'}}\n"

static const struct {
    const char *life, *wrong; /* NULL = all is right */
} fleets[] = {
    {FLAGGER_AND("a group is released together")
     "timeline: [{at: 1m, canary: cart, deploy: n2}, {at: 1m, canary: pay, deploy: bad},"
     " {at: 105s, metrics: {request-success-rate: {versions: {bad: 10}}}}]\n"
     MEMBER("cart", "team-b", IN_SHOP) MEMBER("pay", "team-c", IN_SHOP),
     "pay, with which it was rolled back, is not"},
    {"life: v1\n" BAD_FAILS "timeline: [{at: 1m, deploy: n2}, {at: 9m, deploy: bad}]\n"
     "expect: {event: Revert requested}\n" IN_GIT("t"),
     NULL},
    {"life: v1\n" BAD_FAILS "timeline: [{at: 1m, deploy: bad}]\n" IN_GIT(""),
     "no revert is requested"},
    /* The primary's version has not come through Git. */
    {"life: v1\n" BAD_FAILS "timeline: [{at: 1m, deploy: n2}, {at: 9m, apply: {apiVersion: apps/v1, "
     "kind: Deployment, metadata: {name: pay}, spec: {template: {spec: {containers: [{name: c, "
     "image: 'app:n3'}]}}}}}, {at: 19m, deploy: bad}]\n" IN_GIT("t"),
     "the revert restores n2, and the primary runs n3"},
    {"life: v1\noperator: {max-rollouts: 1}\n"
     "timeline: [{at: 1m, canary: cart, deploy: n2}, {at: 90s, canary: cart, pods: {primary: down}},"
     " {at: 2m, canary: pay, deploy: n2}]\nuntil: 1h\nexpect: {canaries: {pay: {promoted: n2}}}\n"
     MEMBER("cart", "team-b", "") MEMBER("pay", "team-c", ""),
     NULL},
};
/* clang-format on */

START_TEST(groups_turns_and_reverts_are_judged_in_all_namespaces)
{
    struct story_result r = play(fleets[_i].life);

    if (fleets[_i].wrong)
        ck_assert_msg(strstr(r.wrongs[0].text, fleets[_i].wrong), "it says: %s", r.wrongs[0].text);
    else
        ck_assert_msg(r.wrong_count == 0, "%s", r.wrongs[0].text);
}
END_TEST

/* Ten pods at 70 % carry a load of seven. Pods that crash come back by themselves. */
START_TEST(autoscalers_follow_the_load_and_crashes_pass)
{
    struct story_result r = play(
        "life: v1\nworld: {load: 7}\ncanary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: "
        "HorizontalPodAutoscaler, name: podinfo}}\ntimeline: [{at: 10m, pods: {primary: crash}}]\n"
        "expect: {primaryPods: 10, outage: 10s}\n"
        "--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: "
        "podinfo}, "
        "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, "
        "maxReplicas: "
        "30, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, "
        "averageUtilization: 70}}}]}}\n");

    ck_assert_msg(r.wrong_count == 0, "%s", r.wrongs[0].text);
}
END_TEST

/* A freeze begins with each request in turn, so once between the dry run and the write. */
START_TEST(a_refused_promotion_takes_its_configs_back)
{
    int failed = 0, promoted = 0;

    for (int request = 1; request <= 40; request++) {
        struct strbuf text = STRBUF_INIT;
        struct story_result r;

        strbuf_adds(&text, "life: v1\ntimeline:\n- {at: 55s, apply: " SETTINGS("blue") "}\n");
        strbuf_addf(&text,
                    "- {at: 85s, request: %d, fail: update Deployment/podinfo-primary, status: "
                    "403}\n- {at: 3m, command: abort}\n",
                    request);
        strbuf_adds(&text, "expect: {config: {color: red}}\n" READS_SETTINGS);
        r = play(strbuf_str(&text));
        promoted += strcmp(r.phase, "Succeeded") == 0;
        failed += strcmp(r.phase, "Failed") == 0;
        ck_assert_msg(r.wrong_count == 0 || strcmp(r.phase, "Succeeded") == 0, "request %d: %s",
                      request, r.wrongs[0].text);
        strbuf_release(&text);
    }
    ck_assert(failed > 0 && promoted > 0);
}
END_TEST

static void play_seeds(void (*draw)(uint64_t, uint64_t, struct strbuf *), uint64_t troubles,
                       uint64_t count)
{
    for (uint64_t seed = 1 + suite_offset(); seed <= count; seed += suite_step()) {
        struct strbuf text = STRBUF_INIT;
        struct story_result r;

        draw(seed, troubles, &text);
        r = play(strbuf_str(&text));
        ck_assert_msg(r.wrong_count == 0, "seed %d: %s\n%s", (int)seed, r.wrongs[0].text,
                      strbuf_str(&text));
        strbuf_release(&text);
    }
}

/* Releases good and bad, with troubles. */
START_TEST(no_rule_is_broken_in_lives_of_chance)
{
    play_seeds(story_draw, troubles_all(), SEEDS);
}
END_TEST

/* tests/plants shows that these seeds notice an ignored webhook, gate, window or metric. */
START_TEST(no_rule_is_broken_where_one_answer_decides)
{
    play_seeds(story_draw, TROUBLES_VERDICTS, SEEDS);
    play_seeds(story_draw, TROUBLES_VERDICTS | TROUBLES_IN_PLACE, SEEDS / 5);
}
END_TEST

START_TEST(no_rule_is_broken_on_ordinary_days)
{
    play_seeds(story_draw, TROUBLES_EVERYDAY, SEEDS);
    play_seeds(story_draw, TROUBLES_EVERYDAY | TROUBLES_IN_PLACE, SEEDS / 5);
}
END_TEST

START_TEST(no_rule_is_broken_by_versioned_selectors_or_late_autoscalers)
{
    static const char *const names[] = {"port-that-moves", "other-autoscaler"};
    static const char *const marks[] = {"apply: {apiVersion: policy/v1", "{name: late}"};
    const uint64_t trouble = troubles_find(names[_i], strlen(names[_i]));
    struct strbuf lives = STRBUF_INIT;

    for (uint64_t seed = 1; seed <= SEEDS / 3; seed++)
        story_draw(seed, trouble, &lives);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&lives), marks[_i]));
    strbuf_release(&lives);
    play_seeds(story_draw, trouble, SEEDS / 3);
}
END_TEST

START_TEST(no_rule_is_broken_with_the_canary_of_init)
{
    play_seeds(story_draw_first_canary, 0, SEEDS);
    play_seeds(story_draw_first_canary, TROUBLES_IN_PLACE, SEEDS / 5);
}
END_TEST

static const char *const ways[] = {"provider: istio", "weight-by: pods", "in-place: 'true'"};

/* Each kind of life is drawn with a router, by pods and in place. */
START_TEST(the_seeds_draw_each_kind_of_day)
{
    static const char *const kinds[] = {
        ", load: 1", "traffic: ", "v2: none", "v2: NaN", "password: bmV3", "delete: Secret/db",
        "broken: v1", "spec: {minReplicas: ", "error: starting", "thresholdRange: {max: ",
        "templateRef", "takes: ", "request-success-rate: 90"};
    bool is_drawn[COUNT(kinds)] = {false};

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        const uint64_t way = strstr(ways[_i], "in-place") ? TROUBLES_IN_PLACE : 0;
        struct strbuf days = STRBUF_INIT, verdicts = STRBUF_INIT;

        story_draw(seed, TROUBLES_EVERYDAY | way, &days);
        story_draw(seed, TROUBLES_VERDICTS | way, &verdicts);
        for (size_t k = 0; k < COUNT(kinds) && strstr(strbuf_str(&days), ways[_i]); k++)
            is_drawn[k] |= strstr(strbuf_str(&days), kinds[k]) || strstr(strbuf_str(&verdicts), kinds[k]);
        strbuf_release(&days);
        strbuf_release(&verdicts);
    }
    for (size_t k = 0; k < COUNT(kinds); k++)
        ck_assert_msg(is_drawn[k], "no life with %s has %s", ways[_i], kinds[k]);
}
END_TEST

static bool has_both(const char *text, const char *first, const char *second)
{
    return strstr(text, first) && strstr(text, second);
}

START_TEST(no_drawn_life_contradicts_itself)
{
    for (uint64_t seed = 1; seed <= 5000; seed++) {
        struct strbuf life = STRBUF_INIT;
        const char *text, *deletion;

        story_draw(seed, troubles_all() | TROUBLES_EVERYDAY | TROUBLES_VERDICTS, &life);
        text = strbuf_str(&life);
        deletion = strstr(text, "delete: Secret/db");
        ck_assert_msg(!deletion || !strstr(deletion + 1, "delete: Secret/db"), "%s", text);
        ck_assert_msg(!has_both(text, "coalmine.dev/replicas", "autoscalerRef"), "%s", text);
        ck_assert_msg(!has_both(text, "sync: {apiVersion: autoscaling", "apply: {apiVersion: autoscaling"),
                      "%s", text);
        ck_assert_msg(!strstr(text, "apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}") ||
                          strstr(text, "--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}"),
                      "%s", text);
        strbuf_release(&life);
    }
}
END_TEST

/* clang-format off */
#define ACCEPTED(at, status) \
    "- {at: " at ", apply: {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: " \
    "{name: podinfo}, status: {parents: [{parentRef: {name: gw}, conditions: [{type: Accepted, " \
    "status: '" status "'}]}]}}}\n"
/* The rollback switch is closed again when its yes arrives, so the judge knows no cause. */
#define GIVEN_UP(before) \
    "life: v1\ncanary: {provider: 'gatewayapi:v1', service: {gatewayRefs: [{name: gw}]}, analysis: " \
    "{interval: 1m, webhooks: [{name: gate, type: rollback, url: 'http://gate/'}]}}\n" \
    "hooks: {gate: closed}\ntimeline:\n" before "- {at: 570s, deploy: v2}\n" \
    "- {at: 700s, hook: {gate: {status: 200, takes: 8s}}}\n- {at: 724s, close: gate}\n"

static const char *const early_rollbacks[] = {
    GIVEN_UP(ACCEPTED("2m", "True")),
    GIVEN_UP(ACCEPTED("2m", "False") ACCEPTED("3m", "True")),
};
/* clang-format on */

START_TEST(a_gateway_that_accepts_the_route_excuses_no_rollback)
{
    struct story_result r = play(early_rollbacks[_i]);

    ck_assert_str_eq(r.wrongs[0].text,
                     "judged or ended: podinfo: a version is given up before its deadline");
}
END_TEST

START_TEST(a_restart_before_a_webhooks_yes_excuses_no_rollback)
{
    struct story_result r = play(GIVEN_UP(ACCEPTED("2m", "True") "- {at: 11m, restart: true}\n"));

    ck_assert_str_eq(r.wrongs[0].text,
                     "judged or ended: podinfo: a version is given up before its deadline");
}
END_TEST

/* What does not matter is left out, and what is left still breaks the rule. */
START_TEST(a_life_that_goes_wrong_is_made_small)
{
    struct strbuf text = STRBUF_INIT;

    strbuf_adds(&text, "life: v1\ntitle: too much\nworld: {replicas: 3}\n" DEPLOY
                       "- {at: 70s, note: here}\nuntil: 5m\nexpect: {applied: v3}\n");
    ck_assert_uint_gt(story_shrink(from, &text, 100), 1);
    ck_assert_str_eq(strbuf_str(&text), "life: v1\n" DEPLOY "expect: {applied: v3}\n");
    strbuf_release(&text);
}
END_TEST

/* Without the autoscaler that its Canary names, v2 is not promoted either, for another reason. */
START_TEST(a_life_that_is_made_small_keeps_its_cause)
{
    struct strbuf text = STRBUF_INIT;

    strbuf_adds(&text, "life: v1\ncanary: {autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                       "HorizontalPodAutoscaler, name: podinfo}, analysis: {metrics: [{name: "
                       "request-success-rate, thresholdRange: {max: 50}}]}}\n" DEPLOY
                       "- {at: 55s, note: the same commit}\n"
                       "expect: {promoted: v2}\n" SCALER("podinfo", "podinfo", "4"));
    story_shrink(from, &text, 100);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&text), "maxReplicas"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&text), "the same commit"));
    strbuf_release(&text);
}
END_TEST

static const struct test tests[] = {
    GROUP("rules", .setup_all = setup, .teardown_all = teardown, .timeout_s = 600),
    TEST_EACH(a_rule_that_is_broken_is_seen, breaches),
    TEST(a_member_that_is_promoted_alone_is_seen),
    TEST_EACH(groups_turns_and_reverts_are_judged_in_all_namespaces, fleets),
    TEST(autoscalers_follow_the_load_and_crashes_pass),
    TEST(a_refused_promotion_takes_its_configs_back),
    TEST(no_rule_is_broken_in_lives_of_chance),
    TEST(no_rule_is_broken_where_one_answer_decides),
    TEST(no_rule_is_broken_on_ordinary_days),
    TEST_TIMES(no_rule_is_broken_by_versioned_selectors_or_late_autoscalers, 2),
    TEST(no_rule_is_broken_with_the_canary_of_init),
    TEST_EACH(the_seeds_draw_each_kind_of_day, ways),
    TEST_EACH(a_gateway_that_accepts_the_route_excuses_no_rollback, early_rollbacks),
    TEST(a_restart_before_a_webhooks_yes_excuses_no_rollback),
    GROUP("drawing", .setup_all = setup, .teardown_all = teardown, .timeout_s = 600),
    TEST(no_drawn_life_contradicts_itself),
    TEST(a_life_that_goes_wrong_is_made_small),
    TEST(a_life_that_is_made_small_keeps_its_cause),
};

int main(void)
{
    return suite_run("story_rules", tests, COUNT(tests));
}
