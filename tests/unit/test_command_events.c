/* When the sender of a command reads Events, which are the only answer of some operators. */
#include <check.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"
#include "tools/client/command_job.h"

static struct opworld w;
static struct http_client real_api;
static int event_lists;
static bool has_run;

static void setup(void)
{
    opworld_init(&w, 1);
    opworld_apply(
        &w, "--- {apiVersion: v1, kind: Namespace, metadata: {name: test}}\n"
            "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: test}, "
            "spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: "
            "web}}, spec: {containers: [{name: web, image: 'app:1'}]}}}}\n"
            "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, "
            "namespace: test}, spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, "
            "kind: Deployment, name: web}, service: {port: 80}, analysis: {interval: 1m, "
            "threshold: 1, iterations: 5}}}\n");
    opworld_run_for(&w, 180000);
    event_lists = 0;
    has_run = false;
}

static void teardown(void)
{
    opworld_release(&w);
}

static void post_answer(void)
{
    opworld_apply(&w, "--- {apiVersion: v1, kind: Event, metadata: {name: a, namespace: test}, "
                      "involvedObject: {kind: Canary, name: web, namespace: test}, "
                      "reason: Command, message: pause asked for by ann}\n"
                      "--- {apiVersion: v1, kind: Event, metadata: {name: b, namespace: test}, "
                      "involvedObject: {kind: Canary, name: web, namespace: test}, "
                      "reason: Command, message: Canary web.test paused}\n");
}

/* Count the lists of Events. The answer to a pause arrives between the first and the second. */
static int count_lists(void *self, const struct http_request *req, struct http_response *ret)
{
    if (strstr(req->url, "/events?") && strstr(req->url, "involvedObject") && ++event_lists == 2)
        post_answer();
    return real_api.perform(self, req, ret);
}

static void run(void (*act)(struct opworld *v))
{
    real_api = w.api;
    w.api.perform = count_lists;
    w.later = act;
    w.later_ms = 1000;
    opworld_run_for(&w, 60000);
    ck_assert(has_run);
}

static void await_pause(struct opworld *v)
{
    const struct command_order order = {.command = "pause", .now_ms = v->start_ms + v->now_ms};
    const struct command_sent sent = {
        .kube = v->kube, .arena = arena_new(0), .ns = "test", .name = "web", .order = &order};

    ck_assert(command_await(&sent, 5000).is_done);
    arena_free(sent.arena);
    has_run = true;
}

static void freeze(struct opworld *v)
{
    struct command_job job = {
        .context = {.kube = v->kube,
                    .arena = arena_new(0),
                    .order = {.command = "pause", .now_ms = v->start_ms + v->now_ms}}};
    struct kube_error error;

    ck_assert_int_eq(command_job_select(&job, &(struct selection){}, &error), 0);
    command_job_send(&job);
    job.context.order.now_ms++; /* the status then has no answer, as without an operator */
    command_job_await(&job);
    ck_assert(job.items->is_sent && !job.items->answer.taken);
    command_job_release(&job);
    arena_free(job.context.arena);
    has_run = true;
}

START_TEST(an_event_may_come_after_the_annotation_has_gone)
{
    run(await_pause);
}
END_TEST

START_TEST(a_freeze_lists_no_events)
{
    run(freeze);
    ck_assert_int_eq(event_lists, 0);
}
END_TEST

static const struct test tests[] = {
    GROUP("events", .setup = setup, .teardown = teardown),
    TEST(an_event_may_come_after_the_annotation_has_gone),
    TEST(a_freeze_lists_no_events),
};

int main(void)
{
    return suite_run("command_events", tests, COUNT(tests));
}
