/* The operator asks a stand-in of GitHub or GitLab to revert a failed release. */
#include <check.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/stored.h"
#include "tests/support/git_host.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define APP "'apps/pod info/app' "
#define FILES(app) "apps/blog:2\napps/pod info/app:" app
#define SECRET "/api/v1/namespaces/test/secrets/git"

static const char *const providers[] = {"github", "gitlab"};
static struct opworld w;
static struct git_host_state host;
static struct http_client web, *curl;
static int dies_at_git_call; /* 0 = only at w.kill_at, which counts all calls */

/* The operator may die at these calls as it does at those to the API server. */
static int to_git_or_web(void *self, const struct http_request *req, struct http_response *ret)
{
    int code;

    if (w.dead || strncmp(req->url, "http://127.0.0.1:", 17) != 0)
        return web.perform(self, req, ret);
    code = curl->perform(curl->self, req, ret);
    if (host.calls != dies_at_git_call && (w.kill_at == 0 || ++w.requests < w.kill_at))
        return code;
    w.dead = true;
    operator_stop(w.op, 0);
    return -ECANCELED;
}

static void push(const char *file, const char *text)
{
    ck_assert(git_host_run(&host, "at %d; put %s %s", (int)(w.now_ms / 1000), file, text));
}

static void deploy(const char *version)
{
    char *image = build_text("podinfo:%s", version);

    push(APP, version);
    opworld_set_image(&w, "podinfo", image);
    free(image);
}

static void install(const char *provider)
{
    char *secret;

    git_host_start(&host);
    ck_assert(git_host_run(&host, "at -9999; put apps/blog 1; put " APP "0; put " APP "1"));
    secret = build_text("{apiVersion: v1, kind: Secret, metadata: {name: git, namespace: test},\n"
                        " stringData: {token: \"" GIT_HOST_TOKEN "\\n\", provider: %s,\n"
                        "  repository: 'http://127.0.0.1:%u/acme/deploy.git'}}",
                        provider, server_port(host.server));
    curl = http_client_curl_new();
    opworld_init(&w, 3);
    web = w.web;
    w.web.perform = to_git_or_web;
    opworld_apply(&w, secret);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_annotate(&w, "git-path", "./apps/pod info/");
    opworld_annotate(&w, "git-secret", "git");
    opworld_run_for(&w, 30000);
    free(secret);
}

/* A bad release is deployed, and another team has pushed since. */
static void begin(const char *provider)
{
    install(provider);
    w.metric = 50;
    deploy("2");
    push("apps/blog", "2");
}

static void end(void)
{
    ck_assert(!opworld_said(&w, GIT_HOST_TOKEN) && !opworld_events_hold(&w, GIT_HOST_TOKEN));
    opworld_release(&w);
    http_client_curl_free(curl);
    git_host_stop(&host);
}

static void assert_requests(int count, const char *files_after_merge)
{
    const cJSON *request = cJSON_GetArrayItem(host.requests, count - 1);

    ck_assert_uint_eq(json_count(host.requests), (size_t)count);
    ck_assert_int_eq(host.duplicates, 0);
    ck_assert_str_eq(json_text(request, "into"), "trunk");
    ck_assert_msg(strstr(json_text(request, "text"), "was rolled back at 20% of the traffic: "),
                  "no reason in: %s", json_text(request, "text"));
    ck_assert(opworld_events_hold(&w, "Revert requested: https://git.test/acme/deploy/requests/1"));
    ck_assert_str_eq(git_host_merge_request(&host), files_after_merge);
}

static void assert_no_request(const char *reason)
{
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_msg(opworld_events_hold(&w, reason), "no Event says: %s", reason);
    ck_assert_str_eq(git_host_run(&host, "git branch"), "* trunk");
}

START_TEST(killed_at_any_call_it_opens_one_request)
{
    uint64_t call = 0;

    do {
        begin("github");
        w.kill_at = call += call ? suite_step() : 1 + suite_offset();
        w.kill_after = true;
        opworld_run_restarting(&w, 90000);
        assert_requests(1, FILES("1"));
        end();
    } while (w.requests >= call);
    ck_assert_uint_gt(call, 30);
}
END_TEST

/* GitLab needs a call for each commit, so a crash may leave half a revert on the branch. */
START_TEST(killed_at_any_call_to_gitlab_it_reverts_each_commit_once)
{
    dies_at_git_call = 0;
    do {
        dies_at_git_call += (int)(dies_at_git_call ? suite_step() : 1 + suite_offset());
        begin("gitlab");
        push(APP, "2.1");
        opworld_run_restarting(&w, 90000);
        assert_requests(1, FILES("1"));
        end();
    } while (host.calls >= dies_at_git_call);
    ck_assert_int_gt(dies_at_git_call, 10);
    dies_at_git_call = 0;
}
END_TEST

START_TEST(each_failed_revision_gets_one_request)
{
    int calls;

    begin(providers[_i]);
    opworld_run_for(&w, 90000);
    calls = host.calls;
    ck_assert_ptr_nonnull(strstr(json_text(host.requests->child, "text"), "request-success-rate"));
    opworld_command(&w, "retry");
    opworld_run_for(&w, 90000);
    ck_assert_int_eq(host.calls, calls);

    /* Without a new commit, a request that someone has closed is not opened again. */
    build_set(host.requests->child, "closed", build_bool(true));
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 90000);
    ck_assert_uint_eq(json_count(host.requests), 1);

    /* The next request goes back to the primary's version, and not to the one that failed first. */
    deploy("4");
    opworld_run_for(&w, 90000);
    assert_requests(2, FILES("1"));
    end();
}
END_TEST

START_TEST(a_host_that_is_down_delays_only_the_request)
{
    begin(providers[_i]);
    host.refuses = 503;
    opworld_run_for(&w, 600000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert(opworld_events_hold(&w, "answered 503"));
    ck_assert_int_le(host.calls, 8); /* and not one in each of 56 ticks */
    host.refuses = 0;
    opworld_run_for(&w, 10000);
    assert_requests(1, FILES("1"));
    end();
}
END_TEST

START_TEST(a_fix_that_came_after_the_rollback_is_not_reverted)
{
    begin(providers[_i]);
    host.refuses = 503;
    opworld_run_for(&w, 180000);
    push(APP, "3");
    host.refuses = 0;
    opworld_run_for(&w, 10000);
    assert_no_request("apps/pod info has changed since the release began");
    end();
}
END_TEST

/* Flux applies no commit while a release runs, or waits at its gate. */
START_TEST(a_fix_that_was_not_applied_yet_is_not_reverted)
{
    begin("github");
    w.hooks_allow = !_i;
    opworld_run_for(&w, 15000);
    push(APP, "3");
    opworld_run_for(&w, 15000);
    w.hooks_allow = true;
    opworld_run_for(&w, 90000);
    assert_no_request("apps/pod info has changed since the release began");
    end();
}
END_TEST

START_TEST(a_commit_from_during_the_last_release_belongs_to_the_next)
{
    begin("gitlab");
    w.metric = 100;
    opworld_run_for(&w, 15000);
    push(APP, "3");
    opworld_run_for(&w, 90000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 90000);
    assert_requests(1, FILES("2"));
    end();
}
END_TEST

START_TEST(a_release_that_git_did_not_start_reverts_nothing)
{
    begin("github");
    w.metric = 100;
    opworld_run_for(&w, 100000);
    w.metric = 50;
    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/settings", "{\"data\":{\"a\":\"new\"}}");
    opworld_run_for(&w, 90000);
    assert_no_request("did not change between the primary's version and this release");
    end();
}
END_TEST

START_TEST(an_abort_without_a_bad_check_reverts_nothing)
{
    begin("github");
    w.metric = 100;
    opworld_run_for(&w, 15000);
    opworld_command(&w, "abort");
    opworld_run_for(&w, 60000);
    assert_no_request("No revert is requested: the release ended without a bad check");
    ck_assert(!opworld_said(&w, "Asking for a revert"));
    w.metric = 50;
    opworld_command(&w, "retry");
    opworld_run_for(&w, 90000);
    assert_requests(1, FILES("1"));
    end();
}
END_TEST

/* Version 0.4.1 wrote the status without a record, so its annotation is all there is. */
static void store_as_0_4_1(const char *state)
{
    opworld_set_status(&w, "lastTransitionTime", "2026-01-01T00:00:00Z");
    opworld_annotate(&w, "state", state);
}

/* Version 0.4.1 noted nothing before the failure. */
START_TEST(a_release_whose_beginning_is_unknown_reverts_nothing)
{
    begin("github");
    opworld_run_for(&w, 15000);
    store_as_0_4_1("{\\\"v\\\":1,\\\"memory\\\":0}");
    opworld_run_for(&w, 90000);
    assert_no_request("it is not known when the primary's version was released");
    end();
}
END_TEST

/* This is the annotation as 0.4.1 wrote it while the host was down. It has no `began`. */
START_TEST(a_pending_revert_of_0_4_1_is_closed_with_a_reason)
{
    char release[RELEASE_NAME_SIZE], *state;

    begin("github");
    host.refuses = 503;
    opworld_run_for(&w, 90000);
    release_read(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), release);
    state = build_text("{\\\"v\\\":1,\\\"memory\\\":0,\\\"revert\\\":{\\\"release\\\":\\\"%s\\\","
                       "\\\"at\\\":1767225670000,\\\"why\\\":\\\"podinfo was rolled back\\\","
                       "\\\"commit\\\":\\\"%s\\\"}}",
                       release, git_host_run(&host, "git rev-parse trunk~"));
    store_as_0_4_1(state);
    free(state);
    host.refuses = host.calls = 0;
    opworld_run_for(&w, 60000);
    assert_no_request("it is not known when the primary's version was released");
    ck_assert_int_eq(host.calls, 0);
    deploy("3");
    w.metric = 100;
    opworld_run_for(&w, 90000);
    w.metric = 50;
    deploy("4");
    opworld_run_for(&w, 90000);
    assert_requests(1, FILES("3"));
    end();
}
END_TEST

/* Each ends about half an hour after the operator's clock has begun. */
static const struct {
    const char *provider;
    int status;
    const char *header, *value;
} limits[] = {
    {"github", 403, "x-ratelimit-reset", "1767227400"},
    {"github", 429, "retry-after", "1700"},
    {"gitlab", 429, "Retry-After", "1700"},
};

static void lift_limit(struct opworld *v)
{
    (void)v;
    ck_assert_int_eq(host.calls, 1);
    host.refuses = 0;
}

START_TEST(a_rate_limit_is_waited_for)
{
    begin(limits[_i].provider);
    host.refuses = limits[_i].status;
    host.limit[0] = limits[_i].header;
    host.limit[1] = limits[_i].value;
    w.later = lift_limit;
    w.later_ms = 1680000;
    opworld_run_for(&w, 1860000);
    assert_requests(1, FILES("1"));
    end();
}
END_TEST

static const char *const lacks[][2] = {
    {"{\"data\":{\"token\":null}}", "needs a `token`"},
    {"{\"data\":{\"provider\":null}}", "needs a `provider`"},
    {"{\"stringData\":{\"repository\":\"git@git.test:acme/deploy\"}}", "needs a `repository`"},
};

START_TEST(an_incomplete_secret_is_reported_and_nothing_is_sent)
{
    begin("github");
    opworld_patch(&w, SECRET, lacks[_i][0]);
    opworld_run_for(&w, 90000);
    ck_assert(opworld_events_hold(&w, lacks[_i][1]));
    ck_assert_int_eq(host.calls, 0);
    end();
}
END_TEST

START_TEST(a_good_release_sends_nothing)
{
    begin("github");
    w.metric = 100;
    opworld_run_for(&w, 90000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(host.calls, 0);
    end();
}
END_TEST

static const struct test tests[] = {
    GROUP("releases", .timeout_s = 120),
    TEST_TIMES(a_fix_that_was_not_applied_yet_is_not_reverted, 2),
    TEST(a_commit_from_during_the_last_release_belongs_to_the_next),
    TEST(a_release_that_git_did_not_start_reverts_nothing),
    TEST(an_abort_without_a_bad_check_reverts_nothing),
    TEST(a_release_whose_beginning_is_unknown_reverts_nothing),
    TEST(a_pending_revert_of_0_4_1_is_closed_with_a_reason),
    TEST_EACH(each_failed_revision_gets_one_request, providers),
    TEST_EACH(a_host_that_is_down_delays_only_the_request, providers),
    TEST_EACH(a_fix_that_came_after_the_rollback_is_not_reverted, providers),
    TEST_EACH(a_rate_limit_is_waited_for, limits),
    TEST_EACH(an_incomplete_secret_is_reported_and_nothing_is_sent, lacks),
    TEST(a_good_release_sends_nothing),
    GROUP("crashes", .timeout_s = 600),
    TEST(killed_at_any_call_it_opens_one_request),
    TEST(killed_at_any_call_to_gitlab_it_reverts_each_commit_once),
};

int main(void)
{
    return suite_run("git revert", tests, COUNT(tests));
}
