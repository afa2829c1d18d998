/* Each rule of releases in place is seen when it is broken. A script stands in for the operator. */
#include <string.h>

#include "testbed/story/watch.h"
#include "tests/support/suite.h"

#define APPS "/apis/apps/v1/namespaces/test/"
#define CORE "/api/v1/namespaces/test/"
#define DEPLOYMENT APPS "deployments/podinfo"
#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"

/* Steps of two and four pods. The budget allows 8 to 13. */
static const char life[] =
    "life: v1\ncanary: {provider: kubernetes}\nworld: {replicas: 10}\n"
    "timeline: [{at: 0s, deploy: v2}]\n"
    "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: "
    "{coalmine.dev/in-place: 'true'}}}\n"
    "--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {ports: [{port: 80}]}}\n"
    "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}\n"
    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: "
    "{spec: {containers: [{name: c, image: 'c:v1', envFrom: [{configMapRef: {name: "
    "settings}}]}]}}}}\n";

/* In `path` and `body`, $1 and $2 are the hashes of v1 and v2, and ' is a double quote. */
struct move {
    enum { THE_END, OPERATOR, PERSON, PUSH_V2, STABLE_FALLS, SAY_PAUSE, GOOD_CHECK, SECONDS } kind;
    int seconds;
    const char *method, *path, *body;
};

/* clang-format off */
#define WRITE(path, body) {OPERATOR, 0, "PATCH", path, body}
#define WAIT(n) {.kind = SECONDS, .seconds = (n)}
#define PUSH {.kind = PUSH_V2}, WAIT(1)
#define CHECK {.kind = GOOD_CHECK}
#define MARK(value) "{'metadata':{'annotations':{'coalmine.dev/stable':" value "}}}"
#define SET(v) APPS "replicasets/podinfo-$" #v
#define SIZE(v, n) WRITE(SET(v), "{'spec':{'replicas':" #n "}}")
#define SIDE(side) WRITE(SET(2), "{'metadata':{'labels':{'coalmine.dev/side':'" side "'}}}")
#define PHASE(phase, weight) WRITE(CANARY "/status", "{'status':{'phase':'" phase "','canaryWeight':" #weight "}}")
#define SELECT(v) {PERSON, 0, "POST", CORE "services", "{'metadata':{'name':'podinfo-canary'},'spec':{'ports':[{'port':80}]," \
                   "'selector':{'app':'podinfo','pod-template-hash':'$" #v "'}}}"}
#define BEGIN PUSH, PHASE("Progressing", 20), SIDE("canary"), SIZE(2, 2)
#define FIRST_STEP BEGIN, SELECT(2), WAIT(5)
#define OUTAGE FIRST_STEP, {.kind = STABLE_FALLS}, WAIT(1), SIZE(1, 1)
#define REPLACED {PERSON, 0, "PATCH", DEPLOYMENT, "{'spec':{'template':{'spec':{'containers':[{'name':'c','image':'c:v3'}]}}}}"}
#define DELETED {PERSON, 0, "DELETE", CANARY, ""}
#define UNMARKED WRITE(DEPLOYMENT, MARK("null")), WRITE(SET(1), MARK("null"))

static const struct move takeover[] = {
    WAIT(5), WRITE(DEPLOYMENT, MARK("'$1'")), PHASE("Initialized", 0),
    {PERSON, 0, "POST", CORE "podtemplates", "{'metadata':{'name':'podinfo-stable'},'template':{'metadata':{'labels':"
     "{'pod-template-hash':'$1'}},'spec':{'containers':[{'envFrom':[{'configMapRef':{'name':'settings'}}]}]}}}"}, WAIT(5), {0}};

static const struct breach {
    const char *wrong; /* a part of the message; NULL = no rule is broken */
    struct move moves[20];
} breaches[] = {
    {NULL, {FIRST_STEP, SIZE(1, 8), CHECK, PHASE("Progressing", 40), SIZE(2, 4), WAIT(5), CHECK,
            WRITE(DEPLOYMENT, MARK("'$2'")), WRITE(SET(1), MARK("'$2'")), PHASE("Succeeded", 0), WAIT(90)}},
    {"changes the spec in deployments", {WRITE(DEPLOYMENT, "{'spec':{'replicas':11}}")}},
    {"changes the spec in deployments", {PUSH, WRITE(DEPLOYMENT, "{'spec':{'paused':true}}")}},
    {"changes the spec in deployments", {DELETED, WRITE(DEPLOYMENT, "{'spec':{'paused':true}}")}},
    {"no foreign object is touched", {WRITE(CORE "services/podinfo", "{'spec':{'selector':{'a':'b'}}}")}},
    {"gets pods without a release", {PUSH, SIZE(2, 1)}},
    {"more pods than its step", {FIRST_STEP, CHECK, SIZE(2, 3)}},
    {"more pods than its step", {FIRST_STEP, PHASE("Progressing", 40), SIZE(2, 3)}},
    {NULL, {OUTAGE, SIZE(2, 10)}},
    {"more pods than its step", {OUTAGE, {.kind = SAY_PAUSE}, WAIT(5), SIZE(2, 10)}},
    {"more pods than its step", {OUTAGE, SIDE("leaving"), WAIT(2), SIZE(2, 10)}},
    {"more pods than its step", {OUTAGE, PHASE("WaitingPromotion", 20), WAIT(2), SIZE(2, 10)}},
    {"more pods than its step", {OUTAGE, WRITE(CANARY "/status", "{'status':{'conditions':[{'type':'Release','status':'True',"
                                 "'reason':'Manual','message':'waits for an approval'}]}}"), WAIT(2), SIZE(2, 10)}},
    {"v2, after 1 good checks of 2", {FIRST_STEP, CHECK, WRITE(DEPLOYMENT, MARK("'$2'"))}},
    {"exceed maxSurge", {FIRST_STEP, CHECK, PHASE("Progressing", 40), SIZE(2, 4)}},
    {"beyond maxUnavailable", {BEGIN, SIZE(1, 7)}},
    {"beyond maxUnavailable", {FIRST_STEP, SIZE(1, 6), WAIT(1), SIDE("leaving"), SIZE(1, 10), SIZE(2, 0)}},
    {"stopped while they are judged", {FIRST_STEP, SIZE(2, 1)}},
    {"pods of the promoted version are stopped", {SIZE(1, 9)}},
    {"under a changed config", {{PERSON, 0, "PATCH", CORE "configmaps/settings", "{'data':{'color':'blue'}}"},
                                FIRST_STEP, SIZE(1, 9)}},
    {"no pod after two seconds", {PUSH, WAIT(2)}},
    {"has pods after a minute", {FIRST_STEP, SIDE("leaving"), WAIT(61)}},
    {"has pods after a minute", {FIRST_STEP, REPLACED, WAIT(62)}},
    {"has pods after a minute", {FIRST_STEP, SIZE(1, 8), WRITE(CANARY "/status", "{'status':{'failedChecks':1}}"), REPLACED, WAIT(62)}},
    {"beyond maxUnavailable", {FIRST_STEP, CHECK, PHASE("Progressing", 40), SIZE(1, 8), SIZE(2, 4), WAIT(5), SIZE(1, 6),
                               REPLACED, WAIT(60), SIZE(2, 0)}},
    {"does not get its pods back", {FIRST_STEP, {PERSON, 0, "DELETE", SET(1), ""}, WAIT(4)}},
    {"does not select the new pods", {BEGIN, SELECT(1), WAIT(4)}},
    {"does not report a rejection", {FIRST_STEP, PHASE("Failed", 0), SIZE(2, 0), WAIT(4)}},
    {"an end before the verdict", {FIRST_STEP, WAIT(610)}},
    {"does not report a success", {WRITE(SET(1), "{'metadata':{'annotations':{'deployment.kubernetes.io/desired-replicas':'9'}}}"),
                                   WRITE(DEPLOYMENT "/status", "{'status':{'conditions':[{'type':'Progressing','reason':"
                                                               "'ProgressDeadlineExceeded'}]}}"), WAIT(4)}},
    {"ends as its checks say", {{PERSON, 0, "PATCH", DEPLOYMENT, MARK("'off'")}, WRITE(DEPLOYMENT, MARK("'$1'")),
                                FIRST_STEP, PHASE("Failed", 0), SIZE(2, 0), WAIT(300)}},
    {"a release never ends", {FIRST_STEP, WAIT(3600)}},
    {"an annotation or a label is left", {DELETED, WRITE(DEPLOYMENT, MARK("null")), WAIT(300)}},
    {"PodTemplate or the canary's Service is left", {DELETED, UNMARKED, WAIT(300)}},
    {"serves that was rejected or gated", {FIRST_STEP, WRITE(CANARY "/status", "{'status':{'failedChecks':1}}"), DELETED, UNMARKED, WAIT(300)}},
    {"changes the spec in deployments", {FIRST_STEP, DELETED, WRITE(DEPLOYMENT, "{'spec':{'paused':true}}")}},
};
/* clang-format on */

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

static void expand(const struct stage *s, const char *text, struct strbuf *out)
{
    const struct owned_sets o = owned_sets_of(s->k, STORY_NAME);

    for (; *text; text++) {
        if (*text != '$') {
            strbuf_add(out, *text == '\'' ? "\"" : text, 1);
            continue;
        }
        text++;
        for (size_t i = 0; i < o.count; i++) {
            if (stage_version_of(o.all[i])[1] == *text)
                strbuf_adds(out, owned_set_hash(o.all[i]));
        }
    }
}

static void request(struct stage *s, const struct move *m)
{
    struct strbuf path = STRBUF_INIT, body = STRBUF_INIT;
    struct simkube_request req = {.user = m->kind == OPERATOR ? OPERATOR_USER "1" : "admin",
                                  .method = m->method};
    struct simkube_reply reply;

    expand(s, m->path, &path);
    expand(s, m->body, &body);
    if (m->kind == OPERATOR)
        strbuf_adds(&path, "?fieldManager=" IN_PLACE_MANAGER);
    if (strcmp(m->method, "PATCH") == 0)
        req.content_type = "application/merge-patch+json";
    req.target = strbuf_str(&path);
    req.body = strbuf_str(&body);
    req.body_len = body.len;
    simkube_call(s->k, simkube_now(s->k), &req, &reply);
    ck_assert_msg(reply.status < 300, "%s: %s", req.target, strbuf_str(&reply.body));
    simkube_reply_release(&reply);
    strbuf_release(&path);
    strbuf_release(&body);
}

static void play(struct stage *s, const struct move *m)
{
    static const struct story_reading good = {
        .metric = "request-success-rate", .value = 100, .requests = -1};
    static const struct story_event fall = {.action = ACTION_PODS, .sides = {0, -1}};

    for (; m->kind != THE_END; m++) {
        if (m->kind == SECONDS)
            simkube_advance(s->k, simkube_now(s->k) + (ms_t)m->seconds * 1000);
        else if (m->kind == PUSH_V2)
            actions_do(s, &s->story->events[0]);
        else if (m->kind == STABLE_FALLS)
            actions_do(s, &fall);
        else if (m->kind == SAY_PAUSE)
            watch_event(s, &(struct story_event){.action = ACTION_COMMAND, .text = "pause"});
        else if (m->kind == GOOD_CHECK)
            watch_heard(s, STORY_NAME, &good);
        else
            request(s, m);
    }
}

START_TEST(a_rule_that_is_broken_is_seen)
{
    const struct breach *b = &breaches[_i];
    struct arena *arena = arena_new(0);
    struct story_result result;
    struct story story;
    struct diags diags;
    struct stage *s;
    bool seen = false;

    diags_init(&diags, arena);
    ck_assert_int_eq(story_read(arena, &diags, "-", life, strlen(life), &story), 0);
    story.cut.count = 1; /* room for an action that is not in the timeline */
    s = stage_open(from, &story, (struct audience){0}, &result);
    ck_assert_ptr_nonnull(s);
    play(s, takeover);
    play(s, b->moves);
    watch_stop(s);
    for (size_t i = 0; b->wrong && i < result.wrong_count; i++)
        seen |= strstr(result.wrongs[i].text, b->wrong) != NULL;
    ck_assert_msg(b->wrong ? seen : result.wrong_count == 0, "wanted %s; the first is: %s",
                  b->wrong ? b->wrong : "no broken rule", result.wrongs[0].text);
    stage_close(s);
    diags_release(&diags);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    GROUP("rules", .setup_all = setup, .teardown_all = teardown, .timeout_s = 600),
    TEST_EACH(a_rule_that_is_broken_is_seen, breaches),
};

int main(void)
{
    return suite_run("in_place_rules", tests, COUNT(tests));
}
