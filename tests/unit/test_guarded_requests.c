/*
 * What protects each request of the operator: its time, the size of its answer, the certificate,
 * redirects, and the queue before it. No request leaves this process; test_http and test_limits
 * show that the client obeys these settings.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/stored.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
enum { KIB = 1 << 10, MIB = 1 << 20 };

static struct opworld w;
static struct http_client api, web;
static int calls;

static int to_api(void *self, const struct http_request *req, struct http_response *ret)
{
    if (req->timeout_ms <= 0 || req->timeout_ms > 30000 || req->follow_redirects)
        ck_abort_msg("%s may take %lld ms, or be redirected", req->url, (long long)req->timeout_ms);
    return api.perform(self, req, ret);
}

static void setup(void)
{
    opworld_init(&w, 1);
    api = w.api;
    web = w.web;
    w.api.perform = to_api;
    calls = 0;
    opworld_install(&w, "istio", OPWORLD_STEPS);
}

static void teardown(void)
{
    opworld_release(&w);
}

static void patch_analysis(const char *members)
{
    char *patch = build_text("{\"spec\":{\"analysis\":{%s}}}", members);

    opworld_patch(&w, CANARY, patch);
    free(patch);
}

static void release(int64_t for_ms)
{
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, for_ms);
}

/* ---- one request ---- */

#define OBJECT(kind, more)                                                                         \
    "--- {apiVersion: flagger.app/v1beta1, kind: " kind ",\n"                                      \
    " metadata: {name: o, namespace: test}, spec: {" more "}}\n"
#define SECRET(data)                                                                               \
    "--- {apiVersion: v1, kind: Secret, metadata: {name: s, namespace: test},\n"                   \
    " stringData: {" data "}}\n"
#define SOURCE(type, query, data)                                                                  \
    SECRET(data)                                                                                   \
    OBJECT("MetricTemplate", "query: '" query "', provider: {type: " type                          \
                             ", address: 'https://server', secretRef: {name: s}}"),                \
        "\"metrics\":[{\"name\":\"m\",\"templateRef\":{\"name\":\"o\"},\"threshold\":1,"           \
        "\"interval\":\"1m\"}]"
#define HOOK(more)                                                                                 \
    SECRET(""), "\"webhooks\":[{\"name\":\"h\",\"url\":\"https://u:made-up@server\"" more "}]"
#define CHAT OBJECT("AlertProvider", "type: slack, secretRef: {name: s}")
#define ALERT "{\"name\":\"a\",\"severity\":\"info\",\"providerRef\":{\"name\":\"o\"}}"
#define LOGIN "username: u, password: made-up"

static const struct request {
    const char *objects, *analysis;
    int timeout_s;
    size_t body_max;
    enum { USUAL, SKIPS_TLS, IS_GIT } kind;
} requests[] = {
    {SOURCE("prometheus", "up", LOGIN), 15, 4 * MIB, USUAL},
    {SOURCE("prometheus", "up", "token: made-up"), 15, 4 * MIB, USUAL},
    {SOURCE("graphite", "target=up", LOGIN), 15, 4 * MIB, USUAL},
    {SOURCE("graphite, insecureSkipVerify: true", "target=up", LOGIN), 15, 4 * MIB, SKIPS_TLS},
    {SOURCE("externalmetrics", "test/up", "token: made-up"), 15, 4 * MIB, USUAL},
    {SOURCE("externalmetrics, insecureSkipVerify: true", "test/up", "token: made-up"), 15, 4 * MIB,
     SKIPS_TLS},
    {SOURCE("datadog", "avg:up{*}", "datadog_api_key: a, datadog_application_key: made-up"), 15,
     4 * MIB, USUAL},
    {SOURCE("dynatrace", "up", "dynatrace_token: made-up"), 15, 4 * MIB, USUAL},
    {SOURCE("newrelic", "SELECT 1", "newrelic_account_id: '1', newrelic_query_key: made-up"), 15,
     4 * MIB, USUAL},
    {SOURCE("cloudwatch, region: eu-west-1", "[]",
            "AWS_ACCESS_KEY_ID: a, AWS_SECRET_ACCESS_KEY: made-up"),
     15, 4 * MIB, USUAL},
    {SOURCE("influxdb", "from()", "org: o, token: made-up"), 15, 4 * MIB, USUAL},
    {SOURCE("splunk", "data()", "sf_token_key: made-up"), 15, 4 * MIB, USUAL},
    {HOOK(""), 10, 64 * KIB, USUAL},
    {HOOK(",\"timeout\":\"3s\",\"disableTLS\":true"), 3, 64 * KIB, SKIPS_TLS},
    {HOOK(",\"type\":\"event\""), 10, 64 * KIB, USUAL},
    {SECRET("address: 'https://server', token: made-up") CHAT, "\"alerts\":[" ALERT "]", 5, 4 * KIB,
     USUAL},
    {SECRET("repository: 'https://server/a/b.git', provider: github, token: made-up"), "", 15,
     16 * MIB, IS_GIT},
};

static const struct request *wanted;
static int64_t longest_ms;

/* Check a request to the host `server`, and refuse it with the password. */
static int check_request(void *self, const struct http_request *req, struct http_response *ret)
{
    static const char refusal[] =
        "{\"kind\":\"Status\",\"message\":\"made-up or made%2Dup at http://a/unknown-key\"}";

    if (!strstr(req->url, "server"))
        return web.perform(self, req, ret);
    longest_ms = req->timeout_ms > longest_ms ? req->timeout_ms : longest_ms;
    ck_assert_int_gt(req->timeout_ms, 0);
    ck_assert_uint_eq(req->body_max, wanted->body_max);
    ck_assert_int_eq(req->tls && req->tls->insecure, wanted->kind == SKIPS_TLS);
    ck_assert(!req->is_for_own_identity);
    ck_assert((wanted->kind != IS_GIT && !req->aws) || !req->follow_redirects);
    return http_response_fill(ret, 400, NULL, 0, refusal, strlen(refusal));
}

static void expect_no_password(void)
{
    static const char *const passwords[] = {"made-up", "made%2Dup"};
    cJSON *canary = json_copy(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"));
    char *stored;

    json_remove(canary, "spec");
    stored = json_print(canary);
    ck_assert_msg(opworld_said(&w, "(secret)"), "%.2000s", strbuf_str(&w.log));
    for (int i = 0; i < COUNT(passwords); i++) {
        const char *password = passwords[i];

        ck_assert(!opworld_said(&w, password));
        ck_assert(!opworld_events_hold(&w, password));
        ck_assert_msg(!strstr(stored, password), "the Canary has: %.200s",
                      strstr(stored, password));
    }
    free(stored);
    json_free(canary);
}

START_TEST(a_request_has_its_limits_and_its_refusal_shows_no_password)
{
    wanted = &requests[_i];
    longest_ms = 0;
    w.web.perform = check_request;
    opworld_apply(&w, wanted->objects);
    patch_analysis(wanted->analysis);
    if (wanted->kind == IS_GIT) {
        opworld_annotate(&w, "git-path", "apps");
        opworld_annotate(&w, "git-secret", "s");
        w.metric = 50;
    }
    release(90000);
    ck_assert_int_eq(longest_ms, wanted->timeout_s * 1000);
    expect_no_password();
    ck_assert(!opworld_said(&w, "unknown-key")); /* each address is shortened to its host */
    ck_assert(!opworld_events_hold(&w, "unknown-key"));
}
END_TEST

/* A long reason is cut in the middle of the password. */
START_TEST(the_reason_of_an_abort_shows_no_password)
{
    char *command = build_text(
        "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":"
        "\"{\\\"command\\\":\\\"abort\\\",\\\"why\\\":\\\"%0*d made-up-and-rather-long\\\"}\"}}}",
        _i ? 975 : 1, 0);

    patch_analysis(
        "\"webhooks\":[{\"name\":\"h\",\"url\":\"http://u:made-up-and-rather-long@hook\"}]");
    release(15000);
    opworld_patch(&w, CANARY, command);
    free(command);
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    expect_no_password();
}
END_TEST

START_TEST(the_reason_of_a_pause_shows_no_password)
{
    patch_analysis("\"webhooks\":[{\"name\":\"h\",\"url\":\"http://u:made-up@hook\"}]");
    release(15000);
    opworld_patch(&w, CANARY,
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":"
                  "\"{\\\"command\\\":\\\"pause\\\",\\\"why\\\":\\\"made-up is old\\\"}\"}}}");
    opworld_run_for(&w, 30000);
    expect_no_password();
}
END_TEST

/* The reason names the failed check, and goes into a pull request. */
START_TEST(the_reason_of_a_revert_shows_no_password)
{
    const cJSON *canary;
    const char *text;
    cJSON *state;

    opworld_apply(&w, SECRET("repository: 'https://server/a/b.git', provider: github, token: t"));
    opworld_annotate(&w, "git-path", "apps");
    opworld_annotate(&w, "git-secret", "s");
    patch_analysis("\"webhooks\":[{\"name\":\"made-up\",\"url\":\"http://u:made-up@hook\"}]");
    w.hooks_allow = false;
    release(90000);
    canary = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");
    text = json_text(json_at(canary, "metadata", "annotations", NULL), STATE_ANNOTATION);
    state = json_parse(text, strlen(text), NULL);
    text = json_text(json_get(state, "revert"), "why");
    ck_assert_msg(strstr(text, "(secret)") && !strstr(text, "made-up"), "the reason: %s", text);
    json_free(state);
}
END_TEST

/* ---- queues ---- */

enum { QUIET_MS = 40000 }; /* the Canaries are initialized by then, and say nothing more */

/* Hold each request to the host `server` until the queue is full, and then count it. */
static int answer_late(void *self, const struct http_request *req, struct http_response *ret)
{
    if (!strstr(req->url, "server"))
        return web.perform(self, req, ret);
    if (w.now_ms < QUIET_MS)
        task_sleep(w.tasks, QUIET_MS - w.now_ms);
    calls++;
    return http_response_fill(ret, 200, NULL, 0, "ok", 2);
}

static const struct {
    int hooks, addresses, alerts, delivered;
    int reserved; /* for another namespace, which comes when the queue is full */
} queues[] = {
    {.hooks = 101, .addresses = 1, .delivered = 100},
    {.hooks = 1001, .addresses = 50, .delivered = 2000, .reserved = 20},
    {.alerts = 201, .delivered = 200, .reserved = 20},
};

/* Write the YAML of a Canary in the namespace b, with more members for its analysis. */
static char *neighbour_with(const char *members)
{
    return build_text(
        "--- {apiVersion: v1, kind: Namespace, metadata: {name: b}}\n"
        "--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider,\n"
        " metadata: {name: o, namespace: b}, spec: {type: slack, address: 'https://server'}}\n"
        "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: b, namespace: b},\n"
        " spec: {selector: {matchLabels: {app: b}}, template: {\n"
        "  metadata: {labels: {app: b}}, spec: {containers: [{name: c, image: 'b:1'}]}}}}\n"
        "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: b, namespace: b},\n"
        " spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: b}, provider: istio,\n"
        "  service: {port: 80}, analysis: {interval: 10s, threshold: 1, iterations: 1, %s}}}\n",
        members);
}

START_TEST(a_full_queue_drops_the_rest)
{
    struct strbuf list = STRBUF_INIT;
    char *neighbour;

    w.web.perform = answer_late;
    opworld_apply(&w, SECRET("address: 'https://server'") CHAT);
    strbuf_adds(&list, "\"webhooks\":[");
    for (int i = 0; i < queues[_i].hooks; i++)
        strbuf_addf(&list, "%s{\"name\":\"h\",\"type\":\"event\",\"url\":\"http://server/%d\"}",
                    i ? "," : "", i % queues[_i].addresses);
    strbuf_adds(&list, "],\"alerts\":[");
    for (int i = 0; i < queues[_i].alerts; i++)
        strbuf_addf(&list, "%s" ALERT, i ? "," : "");
    strbuf_adds(&list, "]");
    patch_analysis(strbuf_str(&list));
    neighbour = queues[_i].reserved ? neighbour_with(strbuf_str(&list)) : NULL;
    w.later_yaml = neighbour;
    w.later_ms = QUIET_MS / 2;
    opworld_run_for(&w, 2 * QUIET_MS);
    ck_assert_int_eq(calls, queues[_i].delivered + queues[_i].reserved);
    ck_assert(opworld_said(&w, "waiting already"));
    strbuf_release(&list);
    free(neighbour);
}
END_TEST

static const struct test tests[] = {
    GROUP("requests", .setup = setup, .teardown = teardown),
    TEST_EACH(a_request_has_its_limits_and_its_refusal_shows_no_password, requests),
    TEST_TIMES(the_reason_of_an_abort_shows_no_password, 2),
    TEST(the_reason_of_a_pause_shows_no_password),
    TEST(the_reason_of_a_revert_shows_no_password),
    TEST_EACH(a_full_queue_drops_the_rest, queues),
};

int main(void)
{
    return suite_run("guarded requests", tests, COUNT(tests));
}
