/* A slow metric store loses no release, and a hung one delays no abort. */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct opworld w;
static int64_t answer_ms; /* how long the store takes */
static int hung_queries;  /* how many are waiting for it */

/* Answer with 100 after answer_ms, unless the request's own limit comes first. */
static int store(void *self, const struct http_request *req, struct http_response *response)
{
    static const char value[] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                                "\"result\":[{\"metric\":{},\"value\":[1,\"%d\"]}]}}";
    const bool is_late = answer_ms >= req->timeout_ms;
    char body[200];
    int code;

    (void)self;
    *response = (struct http_response){};
    hung_queries += is_late;
    code = task_sleep(w.tasks, is_late ? req->timeout_ms : answer_ms);
    hung_queries -= is_late;
    if (code != 0 || is_late) {
        http_error_text(response->error, sizeof response->error, req->method, req->url, "timeout");
        return code != 0 ? code : -ETIMEDOUT;
    }
    code = snprintf(body, sizeof body, value, strstr(req->url, "success") ? 100 : 1);
    return http_response_fill(response, 200, nullptr, 0, body, (size_t)code);
}

static void install(const char *name, const char *annotations, const char *analysis)
{
    char text[2000];

    (void)snprintf(text, sizeof text,
                   "apiVersion: apps/v1\n"
                   "kind: Deployment\n"
                   "metadata: {name: %s, namespace: test}\n"
                   "spec:\n"
                   "  replicas: 4\n"
                   "  selector: {matchLabels: {app: %s}}\n"
                   "  template:\n"
                   "    metadata: {labels: {app: %s}}\n"
                   "    spec: {containers: [{name: c, image: \"i:1\"}]}\n"
                   "---\n"
                   "apiVersion: flagger.app/v1beta1\n"
                   "kind: Canary\n"
                   "metadata: {name: %s, namespace: test, annotations: {%s}}\n"
                   "spec:\n"
                   "  provider: %s\n"
                   "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: %s}\n"
                   "  service: {port: 80}\n"
                   "  analysis: {interval: 10s, threshold: 2, %s}\n",
                   name, name, name, name, annotations,
                   strstr(annotations, "weight-by") ? "kubernetes" : "istio", name, analysis);
    opworld_apply(&w, text);
}

#define METRICS "metrics: [{name: m, templateRef: {name: success}, thresholdRange: {min: 99}}]"

static void setup(void)
{
    opworld_init(&w, 3);
    w.web = (struct http_client){.perform = store};
    answer_ms = 5;
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: MetricTemplate\n"
                      "metadata: {name: success, namespace: test}\n"
                      "spec: {provider: {type: prometheus, address: \"http://store\"}, "
                      "query: success}\n");
}

static void teardown(void)
{
    opworld_release(&w);
}

static const struct {
    int64_t answer_ms;
    const char *phase;
} stores[] = {{6000, "Succeeded"}, {14900, "Succeeded"}, {15100, "Failed"}};

START_TEST(a_query_may_take_15_seconds)
{
    install("podinfo", "", "maxWeight: 40, stepWeight: 20, " METRICS);
    opworld_run_for(&w, 60000);
    answer_ms = stores[_i].answer_ms;
    opworld_set_image(&w, "podinfo", "i:2");
    opworld_run_for(&w, 3600000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), stores[_i].phase);
}
END_TEST

static const char *const others[] = {"a", "b", "c", "d", "e", "f", "g", "h"};

static const struct {
    const char *annotations, *aborted;
} modes[] = {
    {"", "podinfo"},
    {"coalmine.dev/weight-by: pods", "podinfo"},
    {"coalmine.dev/group: shop", "member"},
};
static int mode;

static void abort_beside_hung_queries(struct opworld *v)
{
    char path[200];

    answer_ms = INT64_MAX;
    while (hung_queries < (int)v->options.ticks_max)
        ck_assert_int_eq(task_sleep(v->tasks, 100), 0);
    ck_assert_str_eq(opworld_status(v, "podinfo", "phase"), "Progressing");
    (void)snprintf(path, sizeof path, "/apis/flagger.app/v1beta1/namespaces/test/canaries/%s",
                   modes[mode].aborted);
    opworld_patch(v, path,
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":"
                  "\"{\\\"command\\\":\\\"abort\\\"}\"}}}");
    cond_notify(v->tasks, &v->moved); /* the watch sees it now */
    /* No query ends in this time, so no tick of the usual ones becomes free. */
    ck_assert_int_eq(task_sleep(v->tasks, 12000), 0);
    ck_assert_str_eq(opworld_status(v, "podinfo", "phase"), "Failed");
    ck_assert_int_eq(hung_queries, (int)v->options.ticks_max);
    answer_ms = 5;
}

START_TEST(an_abort_ends_while_a_hung_store_has_all_ticks)
{
    static const char steps[] = "stepWeights: [25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 50]";

    mode = _i;
    w.options.ticks_max = 2;
    install("podinfo", modes[mode].annotations, steps);
    install("member", modes[mode].annotations, steps);
    for (int i = 0; i < COUNT(others); i++)
        install(others[i], "", "iterations: 100, " METRICS);
    opworld_run_for(&w, 120000);
    opworld_set_image(&w, "podinfo", "i:2");
    opworld_set_image(&w, "member", "i:2");
    for (int i = 0; i < COUNT(others); i++)
        opworld_set_image(&w, others[i], "i:2");
    w.later = abort_beside_hung_queries;
    w.later_ms = 70000;
    opworld_run_for(&w, 120000);
    ck_assert_int_eq(answer_ms, 5); /* the checks above have run */
}
END_TEST

static const struct test tests[] = {
    GROUP("stores", .setup = setup, .teardown = teardown),
    TEST_EACH(a_query_may_take_15_seconds, stores),
    TEST_EACH(an_abort_ends_while_a_hung_store_has_all_ticks, modes),
};

int main(void)
{
    return suite_run("slow store", tests, COUNT(tests));
}
