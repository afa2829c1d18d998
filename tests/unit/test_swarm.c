/* The swarm: lives drawn from seeds, their files and their rules. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/yaml/node.h"
#include "testbed/story/story.h"
#include "testbed/story/rules_parts.h"
#include "testbed/swarm/swarm.h"
#include "engine/hash.h"
#include "engine/spec.h"
#include "tests/support/lives.h"
#include "tests/support/suite.h"

enum { SEEDS = 120, EVERY = 7 };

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

START_TEST(no_rule_is_broken_under_faults)
{
    int written = 0;

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct swarm_plan plan;
        struct story_result r;

        swarm_plan_draw(&plan, seed);
        ck_assert_int_eq(swarm_live(from, &plan, NULL, NULL, &r), 0);
        ck_assert_msg(r.wrong_count == 0, "seed %d: %s", (int)seed, r.wrongs[0].text);
        written += r.writes > 10;
    }
    ck_assert_int_gt(written, SEEDS * 9 / 10); /* some Canaries are deleted at once */
}
END_TEST

/* Its process was told to end while a tick began a new watch, and waited for it for ever. */
enum { SEED_THAT_HUNG = 51613 };

START_TEST(a_process_ends_whatever_it_began_to_watch)
{
    struct swarm_plan plan;
    struct story_result r;

    swarm_plan_draw(&plan, SEED_THAT_HUNG);
    ck_assert_int_eq(swarm_live(from, &plan, NULL, NULL, &r), 0);
    ck_assert_msg(r.wrong_count == 0, "%s", r.wrongs[0].text);
}
END_TEST

static void add_up(void *ctx, const char *line)
{
    uint64_t *hash = ctx;

    *hash = fnv1a_64_text(*hash, line);
}

START_TEST(a_seed_always_lives_the_same_life)
{
    for (uint64_t seed = 1; seed <= 8; seed++) {
        uint64_t hash[2] = {1, 1};
        struct swarm_plan plan;
        struct story_result r[2];

        swarm_plan_draw(&plan, seed);
        for (int i = 0; i < 2; i++)
            ck_assert_int_eq(swarm_live(from, &plan, add_up, &hash[i], &r[i]), 0);
        ck_assert(hash[0] == hash[1]);
        ck_assert_str_eq(r[0].end, r[1].end);
    }
}
END_TEST

/* ---- plans as files ---- */

static int read_text(const char *text, struct swarm_plan *plan, char *first, size_t size)
{
    struct arena *arena = arena_new(0);
    struct diags diags;
    int code;

    diags_init(&diags, arena);
    code = swarm_plan_read(arena, &diags, "f.yaml", text, strlen(text), plan);
    first[0] = '\0';
    if (diags.count > 0)
        snprintf(first, size, "%d:%d: %s: %s%s%s", (int)diags.items[0].line,
                 (int)diags.items[0].col, diags.items[0].path ? diags.items[0].path : "",
                 diags.items[0].what, diags.items[0].hint ? "; " : "",
                 diags.items[0].hint ? diags.items[0].hint : "");
    diags_release(&diags);
    arena_free(arena);
    return code;
}

START_TEST(a_plan_written_and_read_is_the_same)
{
    for (uint64_t seed = 1; seed <= 500; seed++) {
        struct swarm_plan plan, again;
        struct strbuf text = STRBUF_INIT;
        char error[200];

        swarm_plan_draw(&plan, seed);
        swarm_plan_write(&plan, &text);
        ck_assert_msg(read_text(strbuf_str(&text), &again, error, sizeof(error)) == 0,
                      "seed %d: %s", (int)seed, error);
        /* Both were set to zero as a whole, padding included.
         * NOLINTNEXTLINE(bugprone-suspicious-memory-comparison) */
        ck_assert_msg(memcmp(&plan, &again, sizeof(plan)) == 0, "seed %d:\n%s", (int)seed,
                      strbuf_str(&text));
        strbuf_release(&text);
    }
}
END_TEST

static const struct mistake {
    const char *text, *error;
} mistakes[] = {
    {"seed: 3\n", "1:1: .swarm: swarm is missing"},
    {"swarm: v2\n", "1:8: .swarm: "},
    {"swarm: v1\ncanary: {replicsa: 2}\n", "2:10: .canary"},
    {"swarm: v1\ncanary: {replicas: 9}\n", "2:20: .canary.replicas: "},
    {"swarm: v1\ncanary: {strategy: blue}\n", "2:20: .canary.strategy: "},
    {"swarm: v1\nfaults: {conflict: many}\n", "2:20: .faults.conflict: "},
    {"swarm: v1\nfaults: {late_max: 20m}\n", "2:20: .faults.late_max: 1200000 ms is not between"},
    {"swarm: v1\ntimeline: [{at: 3s, do: relese}]\n", "2:25: .timeline[0]: "},
    {"swarm: v1\ntimeline: [{at: 3s, do: scale}]\n", "2:12: .timeline[0]: value is missing"},
    {"swarm: v1\ntimeline: [{at: 3s, do: release, value: 2}]\n", "takes no value"},
    {"swarm: v1\nprocesses: [{request: 0, end: before}]\n", "2:23: .processes[0]: "},
    {"swarm: v1\nprocesses: [{end: before}]\n", "request is missing"},
    {"swarm: v1\ncanary: {provider: kubernetes}\n", "provider kubernetes has no weights"},
    {"swarm: v1\n---\nswarm: v1\n", "2 documents, a swarm file holds one"},
};

START_TEST(a_mistake_in_a_file_is_told_with_its_place)
{
    struct swarm_plan plan;
    char error[300];

    ck_assert_int_ne(read_text(mistakes[_i].text, &plan, error, sizeof(error)), 0);
    ck_assert_msg(strstr(error, mistakes[_i].error) != NULL, "%s", error);
}
END_TEST

/* Plans that once broke a rule, shrunk; the name says what was wrong. */
START_TEST(plans_that_once_failed_do_not_any_more)
{
    glob_t lives;
    int count = 0;

    lives_list(&lives);
    for (size_t i = 0; i < lives.gl_pathc; i++) {
        const char *path = lives.gl_pathv[i];
        struct arena *arena = arena_new(0);
        struct swarm_plan plan;
        struct story_result r;
        const char *source;
        char error[300];
        size_t len;

        ck_assert_int_eq(file_read(arena, path, 1 << 20, &source, &len), 0);
        if (!story_is_one(source, len)) { /* tests/swarm/check.sh plays the others */
            ck_assert_msg(read_text(source, &plan, error, sizeof(error)) == 0, "%s", error);
            ck_assert_int_eq(swarm_live(from, &plan, NULL, NULL, &r), 0);
            ck_assert_msg(r.wrong_count == 0, "%s: %s", path, r.wrongs[0].text);
            count++;
        }
        arena_free(arena);
    }
    globfree(&lives);
    ck_assert_int_ge(count, 23);
}
END_TEST

/* ---- a crash at every call ---- */

enum { KINDS = 4 };

/* One release and no faults; 0 canary, 1 A/B, 2 blue/green, 3 a canary that is rolled back. */
static void calm_plan(struct swarm_plan *p, int kind)
{
    swarm_plan_calm(p);
    p->seed = 7;
    p->strategy = kind == 3 ? SWARM_CANARY : kind;
    p->provider = kind == SWARM_BLUE_GREEN ? SWARM_KUBERNETES : SWARM_ISTIO;
    p->replicas = 2;
    p->iterations = 2;
    p->alerts = 1;
    p->hooks = SWARM_HOOK(HOOK_CONFIRM_ROLLOUT) | SWARM_HOOK(HOOK_PRE_ROLLOUT) |
               SWARM_HOOK(HOOK_ROLLOUT) | SWARM_HOOK(HOOK_CONFIRM_PROMOTION) |
               SWARM_HOOK(HOOK_POST_ROLLOUT);
    p->faulty = 400000;
    swarm_plan_add(p, 60000, kind == 3 ? ACT_BAD_RELEASE : ACT_RELEASE, 0);
}

static bool was_told(const struct story_result *r, uint64_t what)
{
    for (size_t i = 0; i < r->told_count; i++) {
        if (r->told[i].hash == what)
            return true;
    }
    return false;
}

/* EVERY-th call, or every call with COALMINE_CRASH_EVERYWHERE in the environment. */
START_TEST(crashed_at_any_call_a_rollout_ends_as_if_nothing_had_happened)
{
    bool everywhere = getenv("COALMINE_CRASH_EVERYWHERE") != NULL;
    int64_t step = everywhere ? 1 : EVERY;
    struct swarm_plan plan;
    struct story_result calm, r = {.crashes = 1};
    int crashes = 0;

    calm_plan(&plan, _i / 2);
    ck_assert_int_eq(swarm_live(from, &plan, NULL, NULL, &calm), 0);
    ck_assert_msg(calm.wrong_count == 0, "%s", calm.wrongs[0].text);
    ck_assert_str_eq(calm.phase, _i / 2 == 3 ? "Failed" : "Succeeded");
    ck_assert_uint_gt(calm.told_count, 10);
    plan.end_count = 1;
    plan.ends[0].end = _i % 2 ? END_BEFORE : END_AFTER;
    for (int64_t n = 1 + _i % step; r.crashes == 1; n += step) {
        plan.ends[0].request = n;
        ck_assert_int_eq(swarm_live(from, &plan, NULL, NULL, &r), 0);
        ck_assert_msg(r.wrong_count == 0, "killed at call %d: %s", (int)n, r.wrongs[0].text);
        ck_assert_msg(strcmp(r.end, calm.end) == 0, "killed at call %d: %s, else %s", (int)n, r.end,
                      calm.end);
        for (size_t i = 0; i < calm.told_count; i++)
            ck_assert_msg(was_told(&r, calm.told[i].hash), "killed at call %d: never told: %s",
                          (int)n, calm.told[i].text);
        crashes += r.crashes;
    }
    if (everywhere)
        printf("kind %d, %s the effect: killed at %d calls\n", _i / 2, _i % 2 ? "before" : "after",
               crashes);
    ck_assert_int_gt(crashes, everywhere ? 30 : 4);
}
END_TEST

START_TEST(a_leader_may_lose_its_lease_at_any_call)
{
    struct swarm_plan plan;
    struct story_result r;
    int losses = 0;

    calm_plan(&plan, _i);
    plan.operators = 2;
    plan.end_count = 1;
    plan.ends[0].end = END_DEPOSED;
    /* A call that opens a watch loses no lease, so the search goes on after it. */
    for (int64_t n = 3; n < 20 * EVERY && losses < 12; n += EVERY) {
        plan.ends[0].request = n;
        ck_assert_int_eq(swarm_live(from, &plan, NULL, NULL, &r), 0);
        ck_assert_msg(r.wrong_count == 0, "deposed at call %d: %s", (int)n, r.wrongs[0].text);
        losses += r.losses;
    }
    ck_assert_int_ge(losses, 4);
}
END_TEST

/* ---- the judge can fail ---- */

/* A life without an operator, and requests of operators that do not exist. */
struct court {
    struct arena *arena;
    struct story story;
    struct story_result result;
    struct stage *stage;
    struct watched *canary;
    struct simkube *k;
    uint64_t requests;
};

static int say(struct court *c, const char *user, const char *method, const char *target,
               const char *body)
{
    char text[1200];
    const char *at = strstr(body, "THE-UID");
    const cJSON *canary = simkube_get(c->k, "flagger.app", "canaries", "test", "podinfo");
    const char *uid = json_str_or(json_get(canary, "metadata"), "uid", "");
    struct simkube_request req = {
        .user = user,
        .method = method,
        .target = target,
        .content_type = strcmp(method, "PATCH") == 0 ? "application/merge-patch+json" : NULL,
        .body = body,
        .body_len = strlen(body),
        .number = ++c->requests};
    struct simkube_reply reply;
    int status;

    if (at) {
        snprintf(text, sizeof(text), "%.*s%s%s", (int)(at - body), body, uid,
                 at + strlen("THE-UID"));
        req.body = text;
        req.body_len = strlen(text);
    }
    simkube_call(c->k, simkube_now(c->k) + 100, &req, &reply);
    status = reply.status;
    simkube_reply_release(&reply);
    return status;
}

#define APPS "/apis/apps/v1/namespaces/test/deployments"
#define ROUTES "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices"
#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries"
#define OWNER                                                                                      \
    "\"ownerReferences\":[{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\",\"name\":"   \
    "\"podinfo\",\"uid\":\"THE-UID\",\"controller\":true}]"
#define SPLIT(primary, canary)                                                                     \
    "\"spec\":{\"http\":[{\"route\":[{\"destination\":{\"host\":\"podinfo-primary\"},"             \
    "\"weight\":" #primary "},{\"destination\":{\"host\":\"podinfo-canary\"},\"weight\":" #canary  \
    "}]}]}"
#define WORKLOAD(name, image, more)                                                                \
    "{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"" name "\"" more \
    "},\"spec\":{\"selector\":{\"matchLabels\":{\"app\":\"" name                                   \
    "\"}},\"template\":{\"metadata\":{\"labels\":{\"app\":\"" name                                 \
    "\"},\"annotations\":{\"flagger-id\":\"" image                                                 \
    "\"}},\"spec\":{\"containers\":[{\"name\":\"c\",\"image\":\"" image "\"}]}}}}"

static void install_canary(struct court *c)
{
    ck_assert_int_eq(say(c, "admin", "POST", CANARY,
                         "{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\",\"metadata\":"
                         "{\"name\":\"podinfo\"},\"spec\":{\"targetRef\":{\"apiVersion\":"
                         "\"apps/v1\",\"kind\":\"Deployment\",\"name\":\"podinfo\"},\"service\":{"
                         "\"port\":80},\"analysis\":{\"interval\":\"10s\",\"threshold\":1,"
                         "\"maxWeight\":40,\"stepWeight\":20}}}"),
                     201);
}

static void court_opens(struct court *c)
{
    struct swarm_plan plan;

    memset(c, 0, sizeof(*c));
    swarm_plan_calm(&plan);
    c->arena = arena_new(0);
    ck_assert_int_eq(swarm_plan_story(c->arena, &plan, &c->story), 0);
    c->story.has_delays = true; /* so the timed rules say nothing */
    c->stage = stage_open(from, &c->story, (struct audience){0}, &c->result);
    ck_assert_ptr_nonnull(c->stage);
    c->k = c->stage->k;
    c->canary = &c->stage->watched[0];
    ck_assert_int_eq(
        say(c, "coalmine-1", "POST", APPS, WORKLOAD("podinfo-primary", "podinfo:1", "," OWNER)),
        201);
    ck_assert_int_eq(say(c, "coalmine-1", "POST", ROUTES,
                         "{\"apiVersion\":\"networking.istio.io/v1beta1\",\"kind\":"
                         "\"VirtualService\",\"metadata\":{\"name\":\"podinfo\"," OWNER
                         "}," SPLIT(100, 0) "}"),
                     201);
    simkube_advance(c->k, simkube_now(c->k) + 10000);
    ck_assert_msg(c->result.wrong_count == 0, "%s", c->result.wrongs[0].text);
}

static void court_closes(struct court *c)
{
    stage_close(c->stage);
    arena_free(c->arena);
}

#define ANALYSIS(members) "{\"spec\":{\"analysis\":{" members "}}}"
#define WEBHOOK(type)                                                                              \
    ANALYSIS("\"webhooks\":[{\"name\":\"h\",\"type\":\"" type "\",\"url\":\"http://h/\"}]")

static void edit(struct court *c, const char *patch)
{
    ck_assert_int_eq(say(c, "admin", "PATCH", CANARY "/podinfo", patch), 200);
}

/* Version 2 is pushed, and the metric says this about it so many times. It needs two good checks.
 */
static void push_and_check(struct court *c, int times, double value)
{
    const struct story_reading r = {
        .metric = "request-success-rate", .value = value, .requests = -1};

    ck_assert_int_eq(say(c, "admin", "PUT", APPS "/podinfo", WORKLOAD("podinfo", "podinfo:2", "")),
                     200);
    while (times-- > 0)
        watch_heard(c->stage, "podinfo", &r);
}

static void promote(struct court *c)
{
    say(c, "coalmine-1", "PUT", APPS "/podinfo-primary",
        WORKLOAD("podinfo-primary", "podinfo:2", "," OWNER));
}

static void break_shares(struct court *c)
{
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(70, 20) "}");
}

static void break_table(struct court *c)
{
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(75, 25) "}");
}

static void break_maximum(struct court *c)
{
    edit(c, ANALYSIS("\"maxWeight\":20"));
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(60, 40) "}");
}

static void break_sides(struct court *c)
{
    say(c, "admin", "PATCH", APPS "/podinfo", "{\"spec\":{\"replicas\":0}}");
    simkube_advance(c->k, simkube_now(c->k) + 10000);
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(80, 20) "}");
}

static void break_scale(struct court *c)
{
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(80, 20) "}");
    say(c, "coalmine-1", "PATCH", APPS "/podinfo", "{\"spec\":{\"replicas\":0}}");
}

static void break_status(struct court *c)
{
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status",
        "{\"status\":{\"phase\":\"Progressing\",\"canaryWeight\":20}}");
}

static void break_checks(struct court *c)
{
    push_and_check(c, 1, 100);
    promote(c);
}

static void set_phase(struct court *c, const char *phase)
{
    char patch[80];

    snprintf(patch, sizeof(patch), "{\"status\":{\"phase\":\"%s\"}}", phase);
    ck_assert_int_eq(say(c, "admin", "PATCH", CANARY "/podinfo/status", patch), 200);
}

/* The command belongs to the release before, so it excuses no missing check. */
static void break_checks_after_a_promote(struct court *c)
{
    static const struct story_event command = {
        .action = ACTION_COMMAND, .text = "promote", .forced = true};

    c->story.traits = COMMANDS | PROMOTES;
    set_phase(c, "Progressing");
    actions_do(c->stage, &command);
    edit(c, "{\"metadata\":{\"annotations\":null}}");
    set_phase(c, "Succeeded");
    simkube_advance(c->k, simkube_now(c->k) + 60000);
    push_and_check(c, 1, 100);
    set_phase(c, "Progressing");
    promote(c);
}

static void break_bad(struct court *c)
{
    push_and_check(c, 9, 50);
    promote(c);
}

static void break_gate(struct court *c)
{
    edit(c, WEBHOOK("confirm-promotion"));
    push_and_check(c, 9, 100);
    promote(c);
}

/* The canary holds all traffic though the primary has long been there: that excuses no check. */
static void break_hold(struct court *c)
{
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(0, 100) "}");
    simkube_advance(c->k, simkube_now(c->k) + 200000);
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status",
        "{\"status\":{\"phase\":\"Progressing\",\"canaryWeight\":100}}");
    push_and_check(c, 1, 100);
    promote(c);
}

static void break_foreign(struct court *c)
{
    say(c, "coalmine-1", "POST", "/api/v1/namespaces/test/configmaps",
        "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"podinfo-primary\"}"
        "}");
}

static void break_deletion(struct court *c)
{
    say(c, "coalmine-1", "DELETE", ROUTES "/podinfo", "");
}

#define INGRESSES "/apis/networking.k8s.io/v1/namespaces/test/ingresses"
#define CANARY_INGRESS(metadata, service)                                                          \
    "{\"apiVersion\":\"networking.k8s.io/v1\",\"kind\":\"Ingress\",\"metadata\":{\"name\":"        \
    "\"web-canary\"" metadata "},\"spec\":{\"rules\":[{\"http\":{\"paths\":[{\"path\":\"/\","      \
    "\"pathType\":\"Prefix\",\"backend\":{\"service\":{\"name\":\"" service "\",\"port\":"         \
    "{\"number\":80}}}}]}}]}}"

static void delete_ingress(struct court *c, const char *ingress)
{
    edit(c, "{\"spec\":{\"ingressRef\":{\"apiVersion\":\"networking.k8s.io/v1\",\"kind\":"
            "\"Ingress\",\"name\":\"web\"}}}");
    ck_assert_int_eq(say(c, "admin", "POST", INGRESSES, ingress), 201);
    say(c, "coalmine-1", "DELETE", INGRESSES "/web-canary", "");
}

static void break_users_ingress(struct court *c)
{
    delete_ingress(c, CANARY_INGRESS("", "podinfo-primary"));
}

static void break_serving_ingress(struct court *c)
{
    delete_ingress(c, CANARY_INGRESS("," OWNER, "podinfo-canary"));
}

static void break_copy(struct court *c)
{
    say(c, "admin", "PATCH", APPS "/podinfo",
        "{\"spec\":{\"template\":{\"spec\":{\"volumes\":[{\"name\":\"v\",\"configMap\":{\"name\":"
        "\"settings-1\"}}]}}}}");
    say(c, "admin", "POST", "/api/v1/namespaces/test/configmaps",
        "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"settings-1-primary\"}}");
    say(c, "admin", "POST", "/api/v1/namespaces/test/pods",
        "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"a\"},\"spec\":{"
        "\"containers\":[{\"name\":\"a\",\"image\":\"a:1\",\"envFrom\":[{\"configMapRef\":{"
        "\"name\":\"settings-1-primary\"}}]}]}}");
    say(c, "coalmine-1", "DELETE", "/api/v1/namespaces/test/configmaps/settings-1-primary", "");
}

static void break_owner(struct court *c)
{
    say(c, "coalmine-1", "POST", "/api/v1/namespaces/test/services",
        "{\"apiVersion\":\"v1\",\"kind\":\"Service\",\"metadata\":{\"name\":\"podinfo-canary\"},"
        "\"spec\":{\"ports\":[{\"port\":80}]}}");
}

static void break_order(struct court *c)
{
    c->requests = 0;
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(80, 20) "}");
}

static void break_succession(struct court *c)
{
    say(c, "coalmine-2", "PATCH", ROUTES "/podinfo", "{" SPLIT(80, 20) "}");
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo", "{" SPLIT(100, 0) "}");
}

static void break_cookies(struct court *c)
{
    edit(c, ANALYSIS("\"sessionAffinity\":{\"cookieName\":\"c\"}"));
    say(c, "coalmine-1", "PATCH", ROUTES "/podinfo",
        "{\"metadata\":{\"annotations\":{\"a\":\"b\"}},\"spec\":{\"x\":\"Set-Cookie: c=v; "
        "Max-Age=86400\"}}");
}

static void end_in(struct court *c, const char *status)
{
    say(c, "admin", "PATCH", CANARY "/podinfo/status", status);
    watch_stop(c->stage);
}

static void break_end(struct court *c)
{
    end_in(c, "{\"status\":{\"phase\":\"Progressing\"}}");
}

static void break_verdict(struct court *c)
{
    end_in(c, "{\"status\":{\"phase\":\"Failed\"}}");
}

static void break_primary(struct court *c)
{
    say(c, "admin", "PUT", APPS "/podinfo", WORKLOAD("podinfo", "podinfo:2", ""));
    end_in(c, "{\"status\":{\"phase\":\"Succeeded\"}}");
}

static void break_rest(struct court *c)
{
    end_in(c, "{\"status\":{\"phase\":\"Initialized\"}}"); /* the target still has a pod */
}

static void break_telling(struct court *c)
{
    edit(c, WEBHOOK("post-rollout"));
    c->canary->written.ended_ms = 1;
    say(c, "admin", "PATCH", APPS "/podinfo", "{\"spec\":{\"replicas\":0}}");
    end_in(c, "{\"status\":{\"phase\":\"Succeeded\"}}");
}

static void break_leftovers(struct court *c)
{
    say(c, "admin", "DELETE", CANARY "/podinfo", "");
    watch_stop(c->stage);
}

static void break_reversion(struct court *c)
{
    c->canary->reverts = true;
    say(c, "admin", "DELETE", CANARY "/podinfo", "");
    say(c, "admin", "DELETE", APPS "/podinfo-primary", "");
    say(c, "admin", "PATCH", APPS "/podinfo", "{\"spec\":{\"replicas\":0}}");
    simkube_advance(c->k, simkube_now(c->k) + 10000);
    watch_stop(c->stage);
}

static void break_command(struct court *c)
{
    say(c, "admin", "PATCH", CANARY "/podinfo",
        "{\"metadata\":{\"annotations\":{\"coalmine.dev/"
        "command\":\"{\\\"command\\\":\\\"abort\\\"}\"}}}");
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo",
        "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":null}}}");
}

static void break_abort(struct court *c)
{
    push_and_check(c, 9, 100);
    ck_assert_uint_eq(c->canary->written.version_count, 2);
    c->canary->written.versions[1].aborted = true;
    say(c, "coalmine-1", "PUT", APPS "/podinfo-primary",
        WORKLOAD("podinfo-primary", "podinfo:2", ""));
}

static void break_service(struct court *c)
{
    say(c, "admin", "POST", "/api/v1/namespaces/test/services",
        "{\"apiVersion\":\"v1\",\"kind\":\"Service\",\"metadata\":{\"name\":\"podinfo-primary\"},"
        "\"spec\":{\"selector\":{\"app\":\"podinfo-primary\"},\"ports\":[{\"port\":80}]}}");
    say(c, "coalmine-1", "PATCH", "/api/v1/namespaces/test/services/podinfo-primary",
        "{\"spec\":{\"selector\":{\"app\":\"other-primary\"}}}");
}

static void break_successor(struct court *c)
{
    simkube_delay_collector(c->k, 60000);
    say(c, "admin", "DELETE", CANARY "/podinfo", "");
    install_canary(c);
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status",
        "{\"status\":{\"phase\":\"Initialized\"}}");
}

static void break_beginning(struct court *c)
{
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status",
        "{\"status\":{\"phase\":\"Initialized\"}}");
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status",
        "{\"status\":{\"phase\":\"Progressing\"}}");
}

static void break_once(struct court *c)
{
    say(c, "coalmine-1", "POST", "/api/v1/namespaces/test/events",
        "{\"apiVersion\":\"v1\",\"kind\":\"Event\",\"metadata\":{\"name\":\"e\"},\"message\":"
        "\"abort asked for by "
        "ann\",\"involvedObject\":{\"namespace\":\"test\",\"uid\":\"THE-UID\"}}");
}

#define HELD_SINCE(time)                                                                           \
    "{\"status\":{\"conditions\":[{\"type\":\"Held\",\"status\":\"True\",\"reason\":\"Gate\","     \
    "\"lastTransitionTime\":\"2026-01-01T" time "Z\"}]}}"

static void break_age_of_wait(struct court *c)
{
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status", HELD_SINCE("00:00:01"));
    say(c, "coalmine-1", "PATCH", CANARY "/podinfo/status", HELD_SINCE("00:00:02"));
}

static const struct crime {
    void (*commit)(struct court *c);
    const char *rule;
} crimes[] = {
    {break_shares, "weights sum to 100"},
    {break_table, "weights stay in the step table"},
    {break_maximum, "weights stay in the step table"},
    {break_sides, "no traffic to a side without ready pods"},
    {break_scale, "a side with traffic is not scaled to zero"},
    {break_service, "no Service loses its pods"},
    {break_status, "the status says what the routes do"},
    {break_checks, "promoted only after its checks passed"},
    {break_checks_after_a_promote, "promoted only after its checks passed"},
    {break_bad, "promoted only after its checks passed"},
    {break_gate, "promoted only after its checks passed"},
    {break_hold, "promoted only after its checks passed"},
    {break_foreign, "no foreign object is touched"},
    {break_deletion, "no foreign object is touched"},
    {break_users_ingress, "no foreign object is touched"},
    {break_serving_ingress, "no foreign object is touched"},
    {break_copy, "what pods read stays"},
    {break_owner, "what is made belongs to the Canary"},
    {break_order, "an older write never lands over a newer one"},
    {break_succession, "a deposed leader changes nothing after its successor"},
    {break_cookies, "cookies are saved before they are used"},
    {break_end, "every rollout ends once the faults stop"},
    {break_verdict, "a rollout ends as its checks say"},
    {break_primary, "the primary runs what was promoted"},
    {break_rest, "at rest all traffic goes to the primary"},
    {break_telling, "the end of a rollout is told"},
    {break_leftovers, "what is made goes with the Canary"},
    {break_reversion, "a deleted Canary gives its target back"},
    {break_command, "a command is obeyed or refused"},
    {break_abort, "an aborted release is not promoted"},
    {break_beginning, "a rollout begins with a release"},
    {break_once, "a command is done once"},
    {break_age_of_wait, "Held stays until an approval"},
    {break_successor, "an installed Canary has a primary"},
};

START_TEST(a_broken_rule_is_seen)
{
    struct court c;

    court_opens(&c);
    crimes[_i].commit(&c);
    ck_assert_msg(c.result.broken_rule != NULL, "nobody saw that \"%s\" was broken",
                  crimes[_i].rule);
    ck_assert_str_eq(c.result.broken_rule, crimes[_i].rule);
    court_closes(&c);
}
END_TEST

static const struct test tests[] = {
    GROUP("lives", .setup_all = setup, .teardown_all = teardown, .timeout_s = 1800),
    TEST(no_rule_is_broken_under_faults),
    TEST(a_process_ends_whatever_it_began_to_watch),
    TEST(a_seed_always_lives_the_same_life),
    TEST(a_plan_written_and_read_is_the_same),
    TEST_EACH(a_mistake_in_a_file_is_told_with_its_place, mistakes),
    TEST(plans_that_once_failed_do_not_any_more),
    TEST_EACH(a_broken_rule_is_seen, crimes),
    GROUP("crashes", .setup_all = setup, .teardown_all = teardown, .timeout_s = 1800),
    TEST_TIMES(crashed_at_any_call_a_rollout_ends_as_if_nothing_had_happened, KINDS * 2),
    TEST_TIMES(a_leader_may_lose_its_lease_at_any_call, KINDS),
};

int main(void)
{
    return suite_run("swarm", tests, COUNT(tests));
}
