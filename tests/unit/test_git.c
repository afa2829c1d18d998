/* The calls to GitHub and GitLab, against stand-ins that answer as their documentation says. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/git/revert.h"
#include "tests/support/git_host.h"
#include "tests/support/suite.h"

#define PATH "apps/pod info"
#define WRITTEN "2026-01-01T08:00:00Z"
#define MERGED "2026-01-02T09:00:00.000+01:00"

static const char *const providers[] = {"github", "gitlab"};
static struct git_host_state host;
static struct http_client *curl;
static struct arena *arena;
static struct git git;
static struct strbuf calls;
static int call_count, rival_before; /* another Canary does all of it before this call */

static const char *request(struct git *g, const char *commit, const char *title)
{
    const char *url;

    return git_request_revert(g, &(struct git_revert){commit, title, "why"}, &url) ? url : NULL;
}

static int record_call(void *self, const struct http_request *req, struct http_response *ret)
{
    (void)self;
    if (++call_count == rival_before) {
        struct git rival = git;

        ck_assert(request(&rival, json_text(host.branches, "trunk"), "Rival"));
    }
    strbuf_addf(&calls, "%s %s\n", req->method, strstr(req->url, "/api/"));
    return curl->perform(curl->self, req, ret);
}

static void begin(const char *provider)
{
    static const struct http_client http = {.perform = record_call};
    struct git_settings settings = {.token = GIT_HOST_TOKEN, .provider = provider, .branch = ""};

    git_host_start(&host);
    git_host_push(&host, "good", PATH, WRITTEN);
    curl = http_client_curl_new();
    arena = arena_new(0);
    call_count = rival_before = 0;
    settings.repository =
        arena_printf(arena, "http://127.0.0.1:%u/acme/deploy.git", server_port(host.server));
    ck_assert(git_open(&git, arena, &http, &settings));
}

static void end(void)
{
    strbuf_release(&calls);
    calls = (struct strbuf)STRBUF_INIT;
    arena_free(arena);
    http_client_curl_free(curl);
    git_host_stop(&host);
}

static const char *tree_of_request(void)
{
    const char *head = json_text(host.branches, json_text(host.requests->child, "from"));

    return json_text(json_get(host.commits, head), "tree");
}

#define GOOD "000000c000000000000000000000000000000000"
#define BAD "000000c100000000000000000000000000000000"
#define HUB "/api/v3/repos/acme/deploy"
#define LAB "/api/v4/projects/acme%2Fdeploy"
/* clang-format off */
static const char *const documented[] = {
    "GET " HUB "\n"
    "GET " HUB "/commits?sha=trunk&path=apps%2Fpod+info&per_page=1\n"
    "GET " HUB "/commits/" BAD "/pulls?per_page=20\n"
    "GET " HUB "/pulls?state=all&head=acme:coalmine%2Frevert-000000c10000&base=trunk&per_page=1\n"
    "GET " HUB "/git/ref/heads/coalmine/revert-000000c10000\n"
    "GET " HUB "/git/commits/" BAD "\n"
    "GET " HUB "/git/commits/" GOOD "\n"
    "POST " HUB "/git/commits\n"
    "POST " HUB "/git/refs\n"
    "POST " HUB "/pulls\n",

    "GET " LAB "\n"
    "GET " LAB "/repository/commits?ref_name=trunk&path=apps%2Fpod+info&first_parent=true&per_page=1\n"
    "GET " LAB "/merge_requests?state=all&source_branch=coalmine%2Frevert-000000c10000&target_branch=trunk&per_page=1\n"
    "GET " LAB "/repository/branches/coalmine%2Frevert-000000c10000\n"
    "POST " LAB "/repository/branches\n"
    "POST " LAB "/repository/commits/" BAD "/revert\n"
    "POST " LAB "/merge_requests\n",
};
/* clang-format on */

START_TEST(each_call_has_its_documented_path_and_encoding)
{
    const char *commit;
    int64_t at_ms;

    begin(providers[_i]);
    git_host_push(&host, "bad", PATH, WRITTEN);
    ck_assert(git_last_commit(&git, PATH, &commit, &at_ms) && request(&git, commit, "Revert"));
    ck_assert_str_eq(strbuf_str(&calls), documented[_i]);
    end();
}
END_TEST

/* The time matters, because a fix that is merged after the rollback must not be reverted. */
START_TEST(a_merged_request_is_reverted_and_counts_from_its_merge)
{
    enum git_merge how = (enum git_merge)(_i / 2);
    const char *merged, *commit;
    int64_t at_ms, merged_ms;

    begin(providers[_i % 2]);
    merged = git_host_merge(&host, how, "bad", PATH, WRITTEN, MERGED);
    git_host_push(&host, "bad, and more", "apps/blog", "2026-01-03T00:00:00Z");
    ck_assert(git_last_commit(&git, PATH, &commit, &at_ms) && kube_time_parse(MERGED, &merged_ms));
    ck_assert_str_eq(commit, merged);
    ck_assert_int_eq(at_ms, merged_ms);
    ck_assert(request(&git, commit, "Revert"));
    ck_assert_str_eq(tree_of_request(), how == GIT_REBASE ? "first" : "good");
    end();
}
END_TEST

START_TEST(two_canaries_that_ask_at_once_get_the_same_request)
{
    for (int call = 2; call <= (_i == 0 ? 8 : 6); call++) {
        const char *url;

        begin(providers[_i]);
        rival_before = call;
        url = request(&git, git_host_push(&host, "bad", PATH, WRITTEN), "Revert");
        ck_assert_msg(url != NULL, "before call %d: %s", call, git.error);
        ck_assert_int_gt(call_count, call);
        ck_assert_uint_eq(json_count(host.requests), 1);
        ck_assert_str_eq(tree_of_request(), "good");
        end();
    }
}
END_TEST

START_TEST(a_closed_request_is_found_even_if_its_branch_is_deleted)
{
    const char *commit, *url;

    begin(providers[_i]);
    commit = git_host_push(&host, "bad", PATH, WRITTEN);
    url = request(&git, commit, "Revert");
    build_set(host.requests->child, "closed", build_bool(true));
    json_remove(host.branches, json_text(host.requests->child, "from"));
    ck_assert_str_eq(request(&git, commit, "Revert"), url);
    ck_assert_uint_eq(json_count(host.branches), 1);
    end();
}
END_TEST

static void assert_refused(const char *title, const char *ending)
{
    ck_assert_ptr_null(request(&git, BAD, title));
    ck_assert_msg(strlen(git.error) > strlen(ending) &&
                      strcmp(git.error + strlen(git.error) - strlen(ending), ending) == 0,
                  "%s", git.error);
}

START_TEST(errors_say_what_the_host_said)
{
    begin(providers[_i]);
    git_host_push(&host, "bad", PATH, WRITTEN);
    host.read_only = true;
    assert_refused("Revert", ": the token has too few rights");
    host.read_only = false;
    assert_refused("", ": the title is missing or too long");
    host.refuses = 301;
    assert_refused("Revert", "the repository has moved; correct `repository` in the Secret");
    host.refuses = 429;
    assert_refused("Revert", _i == 0 ? GIT_HOST_TOKEN : ": Retry later");
    ck_assert_int_eq(git.pause_ms, 60000);
    end();
}
END_TEST

static const char *const addresses[][3] = {
    {"https://github.com/acme/deploy.git", "", "https://api.github.com/repos/acme/deploy"},
    {"https://acme.ghe.com/acme/deploy", "github", "https://api.acme.ghe.com/repos/acme/deploy"},
    {"https://git.test:8443/acme/deploy/", "github",
     "https://git.test:8443/api/v3/repos/acme/deploy"},
    {"https://gitlab.com/acme/ops/deploy.git", "",
     "https://gitlab.com/api/v4/projects/acme%2Fops%2Fdeploy"},
};

START_TEST(the_api_is_found_from_the_address_of_the_repository)
{
    const struct git_settings settings = {addresses[_i][0], "t", addresses[_i][1], "main"};

    arena = arena_new(0);
    ck_assert(git_open(&git, arena, NULL, &settings)); /* with a branch it sends nothing */
    ck_assert_str_eq(git.api, addresses[_i][2]);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(each_call_has_its_documented_path_and_encoding, providers),
    TEST_TIMES(a_merged_request_is_reverted_and_counts_from_its_merge, 6),
    TEST_EACH(two_canaries_that_ask_at_once_get_the_same_request, providers),
    TEST_EACH(a_closed_request_is_found_even_if_its_branch_is_deleted, providers),
    TEST_EACH(errors_say_what_the_host_said, providers),
    TEST_EACH(the_api_is_found_from_the_address_of_the_repository, addresses),
};

int main(void)
{
    return suite_run("git", tests, COUNT(tests));
}
