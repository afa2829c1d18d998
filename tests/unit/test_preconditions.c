/*
 * No write of ours overwrites somebody's change, and only the leader writes. opworld.c checks the
 * precondition of every request, so the tests here reach the writes that no other quick test does.
 */
#include "adapters/operator/pause_all.h"
#include "tools/client/command_job.h"
#include "testbed/story/preconditions.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

/* ---- the check itself ---- */

#define ANNOTATIONS(members) "{\"metadata\":{\"annotations\":{" members "}}}"
#define ABORT "\"coalmine.dev/command\":\"{\\\"command\\\":\\\"abort\\\"}\""

/* clang-format off */
static const struct request_case {
    const char *method, *url, *body;
    bool lacks;
} requests[] = {
    {"POST",   DEPLOYMENT, "{}", false},
    {"PUT",    DEPLOYMENT, "{\"metadata\":{\"resourceVersion\":\"7\"}}", false},
    {"PUT",    DEPLOYMENT, "{\"metadata\":{\"uid\":\"a\"}}", true},
    {"PUT",    "/api/v1/namespaces/test/secrets/a-primary", "{}", true},
    {"PATCH",  DEPLOYMENT, "{\"metadata\":{\"resourceVersion\":\"\"}}", true},
    {"PATCH",  DEPLOYMENT "?dryRun=All", "{}", false},
    {"DELETE", DEPLOYMENT, "{\"preconditions\":{\"uid\":\"a\"}}", false},
    {"DELETE", DEPLOYMENT, NULL, true},
    {"DELETE", "/apis/networking.k8s.io/v1/namespaces/test/ingresses/a-canary", "{}", true},
    {"PATCH",  "/api/v1/namespaces/test/events/a", "{}", false},
    {"PATCH",  CANARY, ANNOTATIONS(ABORT), false},
    {"PATCH",  CANARY, ANNOTATIONS(ABORT ",\"" PAUSED_WITH_ALL "\":\"true\""), true},
    {"PATCH",  CANARY, ANNOTATIONS("\"coalmine.dev/command\":null"), true},
};
/* clang-format on */

START_TEST(a_write_needs_a_precondition_or_an_exception)
{
    const struct request_case *c = &requests[_i];
    const struct http_request req = {.method = c->method,
                                     .url = c->url,
                                     .body = c->body,
                                     .body_len = c->body ? strlen(c->body) : 0};

    ck_assert_int_eq(request_lacks_precondition(&req, PROFILE_DEFAULT), c->lacks);
}
END_TEST

/* ---- rare writes ---- */

static void apply_upstream(int streams)
{
    apply("{apiVersion: gloo.solo.io/v1, kind: Upstream, metadata: {name: own, namespace: test}, "
          "spec: {maxConcurrentStreams: %d}}",
          streams);
}

START_TEST(a_gloo_upstream_is_patched_with_its_version)
{
    const cJSON *copy;

    deploy(1, HTTP(80));
    apply_upstream(10);
    canary(
        "gloo", "",
        "upstreamRef: {apiVersion: gloo.solo.io/v1, kind: Upstream, name: own, namespace: test},");
    run_until("Initialized");
    apply_upstream(20);
    run_until("Initialized");
    copy = get(&RESOURCE_GLOO_UPSTREAM, "test-podinfo-primaryupstream-80");
    ck_assert_int_eq(json_int(json_get(copy, "spec"), "maxConcurrentStreams", 0), 20);
}
END_TEST

START_TEST(an_apisix_upstream_is_deleted_by_its_uid)
{
    opworld_add_kind(&w, &RESOURCE_APISIX_ROUTE);
    opworld_add_kind(&w, &RESOURCE_APISIX_UPSTREAM);
    deploy(1, HTTP(80));
    apply("{apiVersion: apisix.apache.org/v2, kind: ApisixRoute, metadata: {name: podinfo, "
          "namespace: test}, spec: {http: [{name: a, match: {paths: [/]}, backends: "
          "[{serviceName: podinfo, servicePort: 80}]}]}}");
    apply("{apiVersion: apisix.apache.org/v2, kind: ApisixUpstream, metadata: {name: podinfo, "
          "namespace: test}, spec: {retries: 2}}");
    canary("apisix", "",
           "routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: podinfo},");
    run_until("Initialized");
    ck_assert_ptr_nonnull(get(&RESOURCE_APISIX_UPSTREAM, "podinfo-primary"));
    opworld_delete(&w, "/apis/apisix.apache.org/v2/namespaces/test/apisixupstreams/podinfo");
    run_until("Initialized");
    ck_assert_ptr_null(get(&RESOURCE_APISIX_UPSTREAM, "podinfo-primary"));
}
END_TEST

/* ---- pause --all and resume --all ---- */

static struct http_client real_api;
static const char *command_for_all;
static bool abort_was_replaced;

/* Let an abort arrive between the list of Canaries and the first patch. */
static int abort_first(void *self, const struct http_request *req, struct http_response *ret)
{
    const bool races =
        req->body && strstr(req->body, PAUSED_WITH_ALL) && strcmp(req->method, "PATCH") == 0;
    int code;

    if (!races)
        return real_api.perform(self, req, ret);
    w.api = real_api;
    opworld_patch(&w, CANARY, ANNOTATIONS(ABORT));
    code = real_api.perform(self, req, ret);
    abort_was_replaced = ret->status != 409;
    return code;
}

static void send_to_all(struct opworld *v)
{
    struct command_job job = {
        .context = {.kube = v->kube,
                    .arena = arena_new(0),
                    .order = {.command = command_for_all, .now_ms = v->now_ms}}};
    struct kube_error error;

    ck_assert_int_eq(command_job_select(&job, &(struct selection){0}, &error), 0);
    command_job_send(&job);
    ck_assert_msg(job.items->plan.outlook != COMMAND_FAILED, "%s", job.items->plan.why);
    command_job_release(&job);
    arena_free(job.context.arena);
}

static void command_all(const char *command)
{
    command_for_all = command;
    w.later = send_to_all;
    opworld_run_for(&w, MINUTE);
}

START_TEST(a_command_for_all_yields_to_an_abort_after_its_list)
{
    deploy(1, HTTP(80));
    canary("istio", "", "");
    run_until("Initialized");
    deploy(2, HTTP(80));
    opworld_run_for(&w, 11000);
    if (_i == 1)
        command_all("pause");
    real_api = w.api;
    w.api.perform = abort_first;
    command_all(_i == 1 ? "resume" : "pause");
    ck_assert(!abort_was_replaced);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
}
END_TEST

/* ---- the leader ---- */

/* Let the next renewal of the Lease hang, so that the leader does not learn of its loss. */
static void stall_lease_and_deploy(struct opworld *v)
{
    uint64_t version;

    ck_assert_str_eq(opworld_status(v, "podinfo", "phase"), "Initialized");
    v->late_list = "/leases";
    v->late_ms = 2 * MINUTE;
    task_sleep(v->tasks, 20000);
    opworld_set_image(v, "podinfo", "podinfo:2");
    task_sleep(v->tasks, 1000);
    version = simkube_version(v->k);
    task_sleep(v->tasks, MINUTE);
    ck_assert(!opworld_said(v, "Leadership lost"));
    ck_assert_uint_eq(simkube_version(v->k), version);
    ck_assert(opworld_said(v, "this process is not the leader any more"));
}

START_TEST(a_leader_whose_lease_has_run_out_writes_nothing_and_then_stops)
{
    deploy(1, HTTP(80));
    canary("istio", "", "");
    w.options.leader_election = true;
    w.options.lease_ns = "test";
    w.later = stall_lease_and_deploy;
    w.later_ms = MINUTE;
    opworld_run_for(&w, 4 * MINUTE);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    ck_assert(opworld_said(&w, "Leadership lost"));
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_write_needs_a_precondition_or_an_exception, requests),
    GROUP("operator", .setup = setup, .teardown = teardown),
    TEST(a_gloo_upstream_is_patched_with_its_version),
    TEST(an_apisix_upstream_is_deleted_by_its_uid),
    TEST_TIMES(a_command_for_all_yields_to_an_abort_after_its_list, 2),
    TEST(a_leader_whose_lease_has_run_out_writes_nothing_and_then_stops),
};

int main(void)
{
    return suite_run("preconditions", tests, COUNT(tests));
}
