/* The operator asks a stand-in of GitHub or GitLab to revert a failed release. */
#include <check.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/git_host.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define BEFORE "2025-12-31T23:00:00.000+01:00"
#define SECRET "/api/v1/namespaces/test/secrets/git"

static const char *const providers[] = {"github", "gitlab"};
static struct opworld w;
static struct git_host_state host;
static struct http_client web, *curl;
static const char *bad_commit, *newest_commit;

/* The operator may die at these calls as it does at those to the API server. */
static int to_git_or_web(void *self, const struct http_request *req, struct http_response *ret)
{
    int code;

    if (w.dead || strncmp(req->url, "http://127.0.0.1:", 17) != 0)
        return web.perform(self, req, ret);
    code = curl->perform(curl->self, req, ret);
    if (w.kill_at == 0 || ++w.requests < w.kill_at)
        return code;
    w.dead = true;
    operator_stop(w.op, 0);
    return -ECANCELED;
}

/* A bad release is deployed, and another team has pushed since. */
static void begin(const char *provider)
{
    char *secret;

    git_host_start(&host);
    git_host_push(&host, "good", "apps/pod info/app.yaml", BEFORE);
    bad_commit = git_host_push(&host, "bad", "apps/pod info/app.yaml", BEFORE);
    newest_commit = git_host_push(&host, "bad, and more", "apps/blog/app.yaml", BEFORE);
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
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    free(secret);
}

static void end(void)
{
    ck_assert_str_eq(json_text(host.branches, "trunk"), newest_commit);
    ck_assert(!opworld_said(&w, GIT_HOST_TOKEN) && !opworld_events_hold(&w, GIT_HOST_TOKEN));
    opworld_release(&w);
    http_client_curl_free(curl);
    git_host_stop(&host);
}

static void assert_requests(int count)
{
    const cJSON *request = cJSON_GetArrayItem(host.requests, count - 1);
    const cJSON *head =
        json_get(host.commits, json_text(host.branches, json_text(request, "from")));

    ck_assert_uint_eq(json_count(host.requests), (size_t)count);
    ck_assert_int_eq(host.duplicates, 0);
    ck_assert_str_eq(json_text(request, "into"), "trunk");
    ck_assert_str_eq(json_text(head, "parent"), bad_commit);
    ck_assert_str_eq(json_text(head, "tree"), "good");
    ck_assert_msg(strstr(json_text(request, "text"), "was rolled back at 20% of the traffic: "),
                  "no reason in: %s", json_text(request, "text"));
    ck_assert(opworld_events_hold(&w, "Revert requested: https://git.test/acme/deploy/requests/1"));
}

START_TEST(killed_at_any_call_it_opens_one_request)
{
    uint64_t call = 0;

    do {
        begin(providers[_i]);
        w.kill_at = ++call;
        w.kill_after = true;
        opworld_run_restarting(&w, 90000);
        assert_requests(1);
        end();
    } while (w.requests >= call);
    ck_assert_uint_gt(call, 30);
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
    assert_requests(1);

    git_host_push(&host, "good", "apps/pod info/app.yaml", BEFORE);
    opworld_set_image(&w, "podinfo", "podinfo:1");
    opworld_run_for(&w, 30000);
    newest_commit = bad_commit = git_host_push(&host, "bad", "apps/pod info/app.yaml", BEFORE);
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 90000);
    assert_requests(2);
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
    assert_requests(1);
    end();
}
END_TEST

START_TEST(a_fix_that_came_after_the_rollback_is_not_reverted)
{
    begin(providers[_i]);
    host.refuses = 503;
    opworld_run_for(&w, 180000);
    newest_commit = git_host_push(&host, "fixed", "apps/pod info/app.yaml", "2026-01-01T00:03:00Z");
    host.refuses = 0;
    opworld_run_for(&w, 10000);
    ck_assert(opworld_events_hold(&w, "apps/pod info has changed since the rollback"));
    ck_assert_uint_eq(json_count(host.branches), 1);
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
    assert_requests(1);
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
    TEST_EACH(each_failed_revision_gets_one_request, providers),
    TEST_EACH(a_host_that_is_down_delays_only_the_request, providers),
    TEST_EACH(a_fix_that_came_after_the_rollback_is_not_reverted, providers),
    TEST_EACH(a_rate_limit_is_waited_for, limits),
    TEST_EACH(an_incomplete_secret_is_reported_and_nothing_is_sent, lacks),
    TEST(a_good_release_sends_nothing),
    GROUP("crashes", .timeout_s = 600),
    TEST_EACH(killed_at_any_call_it_opens_one_request, providers),
};

int main(void)
{
    return suite_run("git revert", tests, COUNT(tests));
}
