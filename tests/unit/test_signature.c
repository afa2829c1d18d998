/* Signed webhooks, from the operator's call to a real load tester, whose clock the test sets. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/hook/hook.h"
#include "adapters/hook/signature.h"
#include "adapters/kube/client.h"
#include "adapters/loadtester/loadtester.h"
#include "tests/support/suite.h"

/* The claims name the Secret shop/key. */
#define KEY                                                                                        \
    "e30.eyJrdWJlcm5ldGVzLmlvL3NlcnZpY2VhY2NvdW50L25hbWVzcGFjZSI6InNob3AiLCJrdWJlcm5ldGVzLmlv"     \
    "L3NlcnZpY2VhY2NvdW50L3NlY3JldC5uYW1lIjoia2V5In0.made-up"
#define KEY_IN_BASE64                                                                              \
    "ZTMwLmV5SnJkV0psY201bGRHVnpMbWx2TDNObGNuWnBZMlZoWTJOdmRXNTBMMjVoYldWemNHRmpaU0k2SW5Ob2Iz"     \
    "QWlMQ0pyZFdKbGNtNWxkR1Z6TG1sdkwzTmxjblpwWTJWaFkyTnZkVzUwTDNObFkzSmxkQzV1WVcxbElqb2lhMlY1"     \
    "SW4wLm1hZGUtdXA="
#define SECRET(labels, token)                                                                       \
    "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"key\",\"labels\":{" labels \
    "}},\"data\":{\"token\":\"" token "\"}}"
#define LABEL "\"coalmine.dev/load-tester-key\":\"true\""
#define TASK(ns)                                                                                   \
    "{\"name\":\"web\",\"namespace\":\"" ns "\",\"metadata\":{\"type\":\"bash\",\"cmd\":\"true\"}}"
#define NOW_S 1800000000

extern char **environ;

static struct arena *arena;
static struct loadtester *tester;
static struct server *server;
static struct http_client *web;
static struct kube_config *config;
static struct kube_client *kube;
static const char *key_file;
static _Atomic int64_t tester_time_s;
static struct {
    int status, requests;
    int failures; /* the first requests get 500 */
    const char *body;
} api;

static int64_t tester_wall_ms(void *self)
{
    (void)self;
    return tester_time_s * 1000;
}

static int answer_as_api(void *self, const struct http_request *req, struct http_response *ret)
{
    (void)self;
    ck_assert_str_eq(req->url, "http://api/api/v1/namespaces/shop/secrets/key");
    if (api.requests++ < api.failures)
        return http_response_fill(ret, 500, NULL, 0, "{}", 2);
    return http_response_fill(ret, api.status, NULL, 0, api.body, strlen(api.body));
}

static void write_key(const char *text)
{
    FILE *file = fopen(key_file, "w");

    ck_assert(file && fputs(text, file) >= 0 && fclose(file) == 0);
}

static void setup(void)
{
    static struct http_client api_client = {.perform = answer_as_api};
    char *path;

    arena = arena_new(0);
    key_file = path = arena_strdup(arena, "/tmp/coalmine-key-XXXXXX");
    close(mkstemp(path));
    write_key(KEY);
    web = http_client_curl_new();
    config = kube_config_plain("http://api", NULL);
    kube = kube_client_new(config, &api_client, clock_real(), &(struct kube_client_options){0});
    api.status = 200;
    api.requests = api.failures = 0;
    api.body = SECRET(LABEL, KEY_IN_BASE64);
    tester_time_s = NOW_S;
    tester = NULL;
    server = NULL;
}

static void start(struct loadtester_options options)
{
    static struct clock clock;
    struct server_options listen = {.address = "127.0.0.1", .handler = loadtester_handle};
    const char *why;

    clock = *clock_real();
    clock.wall_ms = tester_wall_ms;
    options.clock = &clock;
    options.timeout_ms = 3600000;
    options.environment = environ;
    listen.ctx = tester = loadtester_new(&options, &why);
    ck_assert_int_eq(server_start_thread(&listen, &server), 0);
}

static void start_with_key(void)
{
    start((struct loadtester_options){.key_file = key_file});
}

static void teardown(void)
{
    if (tester)
        loadtester_stop(tester);
    server_stop(server);
    loadtester_free(tester);
    kube_client_free(kube);
    kube_config_free(config);
    http_client_curl_free(web);
    unlink(key_file);
    arena_free(arena);
}

/* Call a webhook as the operator does. `user` is "" or "NAME:PASSWORD@". */
static struct hook_answer call_as(const char *user, const char *path, const char *body)
{
    const struct hook_call call = {
        .url = arena_printf(arena, "http://%s127.0.0.1:%u%s", user, server_port(server), path),
        .timeout = "10m",
        .body = body,
        .body_len = strlen(body),
        .kube = kube};
    struct hook_answer answer;

    hook_perform(&call, web, clock_real(), arena, &answer);
    return answer;
}

static struct hook_answer call(const char *path, const char *body)
{
    return call_as("", path, body);
}

static void expect_denial(struct hook_answer answer, const char *step)
{
    ck_assert_msg(!answer.ok && answer.is_denied && strstr(answer.text, step), "%d %s",
                  answer.status, answer.text);
}

/* Send a request with a signature, and return the status. */
static int send_signed(const char *method, const char *path, const char *body,
                       const char *signature)
{
    const struct http_header header = {SIGNATURE_HEADER, signature};
    const struct http_request request = {
        .method = method,
        .url = arena_printf(arena, "http://127.0.0.1:%u%s", server_port(server), path),
        .headers = &header,
        .header_count = 1,
        .body = body,
        .body_len = strlen(body)};
    struct http_response response;
    int status;

    ck_assert_int_eq(web->perform(web->self, &request, &response), 0);
    status = response.status;
    http_response_release(&response);
    return status;
}

static const char *sign_task(const char *key)
{
    return signature_compute(
        arena, key, NOW_S,
        &(struct signed_request){"POST", "/", TASK("shop"), strlen(TASK("shop"))});
}

/* printf 'POST\n1800000000\n10\n/gate/open\n{}' | openssl dgst -sha256 -hmac key */
START_TEST(the_format_stays_the_same)
{
    ck_assert_str_eq(signature_compute(arena, "key", NOW_S,
                                       &(struct signed_request){"POST", "/gate/open", "{}", 2}),
                     "1800000000.58A1965323A3681CF7DE8A1892B3821EF96D807C7EF142A86A913AD24B19AE13");
}
END_TEST

static const int skews_s[] = {-3600, 0, 3600};

START_TEST(the_clocks_need_not_agree)
{
    tester_time_s = clock_real()->wall_ms(clock_real()->self) / 1000 + skews_s[_i];
    start_with_key();
    ck_assert(call("/", TASK("shop")).ok);
}
END_TEST

static const struct {
    int age_s, status;
} ages[] = {{0, 200}, {300, 200}, {301, 401}, {-300, 200}, {-301, 401}};

START_TEST(a_signature_lasts_five_minutes)
{
    start_with_key();
    tester_time_s = NOW_S + ages[_i].age_s;
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), sign_task(KEY)), ages[_i].status);
}
END_TEST

START_TEST(a_signature_covers_the_method_the_path_the_body_and_the_time)
{
    const char *right = sign_task(KEY), *hex = strchr(right, '.');
    const char *const wrong[] = {
        sign_task(KEY "x"),
        arena_printf(arena, "%d%s", NOW_S + 1, hex),
        arena_printf(arena, "%s0", right),
        arena_printf(arena, "%.*s", (int)strlen(right) - 1, right),
        arena_printf(arena, "-99999999999999999999%s", hex),
        hex,
    };

    start_with_key();
    ck_assert_int_eq(send_signed("PUT", "/", TASK("shop"), right), 401);
    ck_assert_int_eq(send_signed("POST", "/other", TASK("shop"), right), 401);
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop") " ", right), 401);
    for (int i = 0; i < COUNT(wrong); i++)
        ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), wrong[i]), 401);
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), right), 200);
}
END_TEST

static const char *const paths[] = {"", "/?a=b", "/a%20b+c", "/a%2Fb", "//a"};

START_TEST(any_path_can_be_signed)
{
    start_with_key();
    ck_assert(call(paths[_i], TASK("shop")).ok);
}
END_TEST

START_TEST(only_its_own_namespace_runs_commands)
{
    start_with_key();
    expect_denial(call("/", TASK("other")), "cmd.namespaceRegexp");
}
END_TEST

START_TEST(an_expression_names_all_namespaces_that_it_serves)
{
    start((struct loadtester_options){.key_file = key_file, .namespace_regexp = "^other$"});
    ck_assert(call("/", TASK("other")).ok);
    expect_denial(call("/", TASK("shop")), "cmd.namespaceRegexp");
    expect_denial(call("/rollback/check", TASK("shop")), "cmd.namespaceRegexp");
}
END_TEST

START_TEST(a_closed_gate_is_no_denial_and_needs_no_key)
{
    struct hook_answer answer;

    start_with_key();
    answer = call("/rollback/check", TASK("other"));
    ck_assert(answer.status == 403 && !answer.is_denied && api.requests == 0);
}
END_TEST

static const struct {
    int status;
    const char *body, *step;
} secrets[] = {
    {200, SECRET("", KEY_IN_BASE64), "is not in the Secret shop/key"},
    {404, "{}", "is not in the Secret shop/key"},
    {200, SECRET(LABEL, ""), "is not in the Secret shop/key"},
    {403, "{}", "permission to get the Secret shop/key"},
    {500, "{}", "cannot read the load tester's key"},
};

START_TEST(without_the_key_the_call_is_denied)
{
    start_with_key();
    api.status = secrets[_i].status;
    api.body = secrets[_i].body;
    expect_denial(call("/", TASK("shop")), secrets[_i].step);
}
END_TEST

static const char *const bad_names[] = {NULL,          "shop",     "shop/",      "/key",
                                        "shop/../key", "../shop",  "shop/key?a", "shop/..",
                                        "shop/%6bey",  "shop/a/b", "shop /key"};

START_TEST(a_server_cannot_name_another_path_of_the_api)
{
    const char *why = NULL;

    ck_assert_ptr_null(signature_for(arena, kube, (struct challenge){bad_names[_i], "1"},
                                     &(struct signed_request){"POST", "/", "", 0}, &why));
    ck_assert(why != NULL && api.requests == 0);
}
END_TEST

START_TEST(a_new_key_counts_at_once)
{
    start_with_key();
    write_key(KEY "x");
    expect_denial(call("/", TASK("shop")), "If its key is new, wait");
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), sign_task(KEY "x")), 200);
    write_key("");
    expect_denial(call("/", TASK("shop")), "cannot read its --key-file");
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), sign_task("")), 401);
}
END_TEST

START_TEST(a_line_break_after_the_key_does_not_count)
{
    write_key(KEY "\n");
    start_with_key();
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), sign_task(KEY)), 200);
}
END_TEST

static void skip_pause(void *self, int64_t ms)
{
    (void)self;
    (void)ms;
}

/* Call the task of the namespace shop at this server, with retries that do not wait. */
static struct hook_answer call_with_retries(const struct server *at, int64_t retries)
{
    const struct hook_call call = {.url =
                                       arena_printf(arena, "http://127.0.0.1:%u/", server_port(at)),
                                   .timeout = "10m",
                                   .retries = retries,
                                   .body = TASK("shop"),
                                   .body_len = strlen(TASK("shop")),
                                   .kube = kube};
    struct clock clock = *clock_real();
    struct hook_answer answer;

    clock.sleep_ms = skip_pause;
    hook_perform(&call, web, &clock, arena, &answer);
    return answer;
}

START_TEST(retries_outlast_a_key_that_cannot_be_read)
{
    start_with_key();
    api.failures = 4;
    expect_denial(call_with_retries(server, 1), "cannot read the load tester's key");
    ck_assert(call_with_retries(server, 9).ok);
    ck_assert_int_eq(api.requests, 5);
}
END_TEST

static void redirect(void *location, struct server_call *c)
{
    call_add_header(c, "Location", location);
    call_answer(c, 307, "text/plain", "", 0);
}

START_TEST(behind_a_redirect_the_denial_asks_for_the_final_url)
{
    struct server_options listen = {.address = "127.0.0.1", .handler = redirect};
    struct server *front;
    char location[64];

    start_with_key();
    snprintf(location, sizeof location, "http://127.0.0.1:%u/", server_port(server));
    listen.ctx = location;
    ck_assert_int_eq(server_start_thread(&listen, &front), 0);
    expect_denial(call_with_retries(front, 0), "If the URL redirects, write the final one");
    server_stop(front);
}
END_TEST

START_TEST(a_token_takes_the_place_of_the_key)
{
    start((struct loadtester_options){.key_file = key_file, .token = "made-up"});
    ck_assert(call_as("any:made-up@", "/", TASK("other")).ok);
    expect_denial(call("/", TASK("shop")), "needs its token");
    ck_assert_int_eq(send_signed("POST", "/", TASK("shop"), sign_task(KEY)), 401);
}
END_TEST

static const struct test tests[] = {
    GROUP("signatures", .setup = setup, .teardown = teardown),
    TEST(the_format_stays_the_same),
    TEST_EACH(the_clocks_need_not_agree, skews_s),
    TEST_EACH(a_signature_lasts_five_minutes, ages),
    TEST(a_signature_covers_the_method_the_path_the_body_and_the_time),
    TEST_EACH(any_path_can_be_signed, paths),
    TEST(only_its_own_namespace_runs_commands),
    TEST(an_expression_names_all_namespaces_that_it_serves),
    TEST(a_closed_gate_is_no_denial_and_needs_no_key),
    TEST_EACH(without_the_key_the_call_is_denied, secrets),
    TEST_EACH(a_server_cannot_name_another_path_of_the_api, bad_names),
    TEST(a_new_key_counts_at_once),
    TEST(a_line_break_after_the_key_does_not_count),
    TEST(retries_outlast_a_key_that_cannot_be_read),
    TEST(behind_a_redirect_the_denial_asks_for_the_final_url),
    TEST(a_token_takes_the_place_of_the_key),
};

int main(void)
{
    return suite_run("signature", tests, COUNT(tests));
}
