/* Revert requests, merged into a real repository behind stand-ins of GitHub and GitLab. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/git/revert.h"
#include "tests/support/git_host.h"
#include "tests/support/suite.h"

#define PATH "apps/pod info"
#define APP "'" PATH "/app' "
#define HPA "'" PATH "/hpa' "
#define PAY "apps/pay "
/* The primary's release began at second 100, and the failed one at second 200. */
#define FIRST "at 10; put " HPA "4; put " PAY "1; put " APP "0; at 50; put " APP "1; "
#define BAD "at 150; put " APP "2; "
#define TOPIC(at)                                                                                  \
    "git checkout -qb topic; at " at "; put " APP "2; put " HPA "8; git checkout -q trunk; "
#define FILES(pay, app, hpa) "apps/pay:" pay "\n" PATH "/app:" app "\n" PATH "/hpa:" hpa

static const char *const providers[] = {"github", "gitlab"};
static struct git_host_state host;
static struct http_client *curl;
static struct arena *arena;
static struct git git;
static struct strbuf calls;
static int call_count, rival_before; /* another Canary does all of it before this write */

/* Returns the address of the request, or the reason why there is none. NULL after a failure. */
static const char *request(struct git *g, const char *path, const char *title)
{
    struct git_release r = {.path = path, .primary_ms = 1767225700000, .began_ms = 1767225800000};
    const char *url;

    if (!git_find_release(g, &r) || r.refusal)
        return r.refusal;
    return git_request_revert(g, &(struct git_revert){&r, title, "why"}, &url) ? url : NULL;
}

static int record_call(void *self, const struct http_request *req, struct http_response *ret)
{
    (void)self;
    if (req->body && ++call_count == rival_before) {
        struct git rival = git;

        ck_assert(request(&rival, PATH, "Rival"));
    }
    strbuf_addf(&calls, "%s %s\n", req->method, strstr(req->url, "/api/"));
    return curl->perform(curl->self, req, ret);
}

static void begin(const char *provider, const char *history)
{
    static const struct http_client http = {.perform = record_call};
    struct git_settings settings = {.token = GIT_HOST_TOKEN, .provider = provider, .branch = ""};

    git_host_start(&host);
    ck_assert(git_host_run(&host, FIRST "%s", history));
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

/* clang-format off */
static const struct {
    const char *name, *history;
    const char *merged; /* these commits came by a request ... */
    int merged_at;      /* ... that was merged at this second */
    const char *result; /* the files after the revert is merged, or a part of the refusal */
} histories[] = {
    {"pushed", BAD, NULL, 0, FILES("1", "1", "4")},
    {"squashed", BAD, "@^..", 150, FILES("1", "1", "4")},
    {"rebased", BAD "put " HPA "8", "@~2..", 150, FILES("1", "1", "4")},
    {"merged, but written long before", TOPIC("60") "at 70; put " PAY "2; at 150; git merge -q --no-ff -m m topic", "@^..", 150, FILES("2", "1", "4")},
    {"merged without a request", TOPIC("60") "at 150; git merge -q --no-ff -m m topic", NULL, 0, FILES("1", "1", "4")},
    {"fast-forwarded", TOPIC("60") "git merge -q topic", "@~2..", 150, FILES("1", "1", "4")},
    {"among commits of others", "at 110; put " PAY "2; put " PAY "3; " BAD "put " PAY "4; at 300; put " PAY "5", NULL, 0, FILES("5", "1", "4")},
    {"around a commit of others", BAD "put " PAY "2; put " HPA "8", NULL, 0, FILES("2", "1", "4")},
    {"in one commit with others", "echo 2 >" PAY "; " BAD, NULL, 0, FILES("2", "1", "4")},
    {"with a renamed file", "echo 2 >" PAY "; git mv " HPA "'" PATH "/new'; " BAD, NULL, 0, FILES("2", "1", "4")},
    {"after an earlier failed one", "at 120; put " APP "3; " BAD, NULL, 0, FILES("1", "1", "4")},
    {"beside a path that begins alike", "echo x >'" PATH "s'; " BAD, NULL, 0, FILES("1", "1", "4") "\n" PATH "s:x"},
    {"many pages back", BAD "for i in $(seq 110); do c=$(git commit-tree @^{tree} -p ${c:-@} -m x); done; git reset -q $c", NULL, 0, FILES("1", "1", "4")},
    {"reverted during the release", BAD "at 250; git revert --no-edit @", NULL, 0, "has changed since"},
    {"fixed during the release", BAD "at 250; put " APP "3", NULL, 0, "has changed since"},
    {"a fix written before, and merged during it", BAD "put " APP "3", "@^..", 250, "has changed since"},
    {"started outside Git", "at 150; put " PAY "2", NULL, 0, "did not change between"},
    {"nothing since the primary's version", "", NULL, 0, "did not change between"},
    {"reverted before the release", BAD "git revert --no-edit @", NULL, 0, "as it was"},
    {"reverted, with others between", BAD "put " PAY "2; put " APP "1", NULL, 0, "as it was"},
};
/* clang-format on */

START_TEST(merging_the_request_undoes_the_release_and_only_that)
{
    const char *name = histories[_i / 2].name, *result = histories[_i / 2].result, *said, *files;

    begin(providers[_i % 2], histories[_i / 2].history);
    if (histories[_i / 2].merged)
        git_host_note_merge(&host, histories[_i / 2].merged, histories[_i / 2].merged_at);
    said = request(&git, PATH, "Revert");
    ck_assert_msg(said != NULL, "%s: %s", name, git.error);
    if (strchr(result, ':')) {
        ck_assert_msg(json_count(host.requests) == 1, "%s: %s", name, said);
        files = git_host_merge_request(&host);
        ck_assert_msg(strcmp(files, result) == 0, "%s:\n%s", name, files);
    } else {
        ck_assert_msg(strstr(said, result), "%s: %s", name, said);
        ck_assert_ptr_null(strstr(strbuf_str(&calls), "POST"));
    }
    end();
}
END_TEST

START_TEST(two_paths_of_one_commit_get_a_request_each)
{
    begin(providers[_i], "echo 2 >" PAY "; " BAD);
    ck_assert(request(&git, "apps/pay", "Revert"));
    ck_assert_str_eq(git_host_merge_request(&host), FILES("1", "2", "4"));
    ck_assert(request(&git, PATH, "Revert"));
    ck_assert_str_eq(git_host_merge_request(&host), FILES("1", "1", "4"));
    end();
}
END_TEST

START_TEST(a_folder_that_has_moved_is_not_deleted)
{
    begin(providers[_i], "at 150; git mv apps services; git commit -qm move");
    ck_assert_str_eq(request(&git, "services", "Revert"),
                     "services is newer than the primary's version");
    end();
}
END_TEST

START_TEST(paths_and_names_are_encoded_as_the_hosts_document_it)
{
    static const char *const parts[][3] = {
        {"GET /api/v3/repos/acme/deploy/commits?sha=trunk&per_page=100\n",
         "&path=apps%2Fpod+info&per_page=1\n", "/pulls?state=all&head=acme:coalmine%2Frevert-"},
        {"GET /api/v4/projects/acme%2Fdeploy/repository/commits?ref_name=trunk&first_parent=true&",
         "/repository/files/apps%2Fpod%20info%2Fapp?ref=",
         "/repository/branches/coalmine%2Frevert-"}};

    begin(providers[_i], BAD);
    ck_assert(request(&git, PATH, "Revert"));
    for (int i = 0; i < 3; i++)
        ck_assert_msg(strstr(strbuf_str(&calls), parts[_i][i]), "%s", parts[_i][i]);
    end();
}
END_TEST

START_TEST(two_canaries_that_ask_at_once_get_the_same_request)
{
    for (int write = 1; write <= (_i == 0 ? 3 : 4); write++) {
        begin(providers[_i], BAD "put " HPA "8");
        rival_before = write;
        ck_assert_msg(request(&git, PATH, "Revert"), "before write %d: %s", write, git.error);
        ck_assert_int_gt(call_count, write);
        ck_assert_uint_eq(json_count(host.requests), 1);
        ck_assert_str_eq(git_host_merge_request(&host), FILES("1", "1", "4"));
        end();
    }
}
END_TEST

START_TEST(a_closed_request_is_found_even_if_its_branch_is_deleted)
{
    const char *url;

    begin(providers[_i], BAD);
    url = request(&git, PATH, "Revert");
    build_set(host.requests->child, "closed", build_bool(true));
    ck_assert(git_host_run(&host, "git branch -D %s", json_text(host.requests->child, "from")));
    ck_assert_str_eq(request(&git, PATH, "Revert"), url);
    ck_assert_str_eq(git_host_run(&host, "git branch"), "* trunk");
    end();
}
END_TEST

static void assert_refused(const char *path, const char *title, const char *ending)
{
    ck_assert_ptr_null(request(&git, path, title));
    ck_assert_msg(strlen(git.error) > strlen(ending) &&
                      strcmp(git.error + strlen(git.error) - strlen(ending), ending) == 0,
                  "%s", git.error);
}

START_TEST(errors_say_what_the_host_said)
{
    begin(providers[_i], BAD);
    assert_refused("apps/typo", "Revert", "on trunk has changed apps/typo");
    host.read_only = true;
    assert_refused(PATH, "Revert", ": the token has too few rights");
    host.read_only = false;
    assert_refused(PATH, "", ": the title is missing or too long");
    host.refuses = 301;
    assert_refused(PATH, "Revert", "the repository has moved; correct `repository` in the Secret");
    host.refuses = 429;
    assert_refused(PATH, "Revert", _i == 0 ? GIT_HOST_TOKEN : ": Retry later");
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
    GROUP("hosts", .timeout_s = 120),
    TEST_TIMES(merging_the_request_undoes_the_release_and_only_that, 2 * COUNT(histories)),
    TEST_EACH(two_paths_of_one_commit_get_a_request_each, providers),
    TEST_EACH(a_folder_that_has_moved_is_not_deleted, providers),
    TEST_EACH(paths_and_names_are_encoded_as_the_hosts_document_it, providers),
    TEST_EACH(two_canaries_that_ask_at_once_get_the_same_request, providers),
    TEST_EACH(a_closed_request_is_found_even_if_its_branch_is_deleted, providers),
    TEST_EACH(errors_say_what_the_host_said, providers),
    TEST_EACH(the_api_is_found_from_the_address_of_the_repository, addresses),
};

int main(void)
{
    return suite_run("git", tests, COUNT(tests));
}
