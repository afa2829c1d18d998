/* The load tester: tests that it has run elsewhere. */
#include <check.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/loadtester/loadtester.h"
#include "tests/support/suite.h"

/* ---- tests that run elsewhere ---- */

static struct loadtester *tester;
static struct server *server, *elsewhere;
static struct http_client *client;
static struct strbuf heard; /* what the other server was asked */
static const char *end;     /* the state in which its test ends */
static int polls;

static void other_server(void *ctx, struct server_call *c)
{
    const char *path = call_path(c), *authorization = call_header(c, "Authorization");
    char text[200];

    (void)ctx;
    strbuf_addf(&heard, "%s %s %s\n", call_method(c), path, authorization ? authorization : "-");
    if (strcmp(call_method(c), "POST") == 0)
        strbuf_adds(&heard, call_body(c, NULL));
    if (strcmp(call_method(c), "POST") == 0)
        snprintf(text, sizeof text, "{\"instanceId\":\"i-7\",\"ok\":true,\"id\":7}");
    else if (++polls < 3)
        snprintf(text, sizeof text, "{\"status\":%s}",
                 strstr(path, "process") ? "\"RUNNING\"" : "{\"name\":\"TESTING\"}");
    else
        snprintf(text, sizeof text,
                 strstr(path, "process")        ? "{\"status\":\"%s\"}"
                 : strcmp(end, "FINISHED") == 0 ? "{\"status\":[{\"status_id\":\"%s\"}]}"
                                                : "{\"status\":{\"name\":\"%s\"}}",
                 end); /* nGrinder before 3.5, and today's */
    call_answer(c, 200, "application/json", text, strlen(text));
}

static struct strbuf logged;

static void log_line(void *ctx, const char *level, const char *canary, const char *message)
{
    (void)ctx;
    strbuf_addf(&logged, "%s %s %s\n", level, canary, message);
}

/* Time passes as fast as somebody waits for it. */
static int64_t passed_ms;

static int64_t mono_ms(void *self)
{
    (void)self;
    return passed_ms;
}

static void sleep_ms(void *self, int64_t ms)
{
    (void)self;
    passed_ms += ms;
}

static const struct clock fast = {.mono_ms = mono_ms, .sleep_ms = sleep_ms};

static void setup(void)
{
    struct loadtester_options o = {.timeout_ms = 3600000, .clock = &fast, .log = log_line};
    struct server_options other = {.address = "127.0.0.1", .handler = other_server};
    struct server_options own = {.address = "127.0.0.1", .handler = loadtester_handle};
    const char *why;

    tester = loadtester_new(&o, &why);
    own.ctx = tester;
    ck_assert_int_eq(server_start_thread(&own, &server), 0);
    ck_assert_int_eq(server_start_thread(&other, &elsewhere), 0);
    client = http_client_curl_new();
    strbuf_clear(&heard);
    strbuf_clear(&logged);
    polls = 0;
    passed_ms = 0;
}

static void teardown(void)
{
    loadtester_stop(tester);
    server_stop(server);
    server_stop(elsewhere);
    loadtester_free(tester);
    http_client_curl_free(client);
}

/* "STATUS BODY" of the answer to a task with these metadata, where PORT is the other server's. */
static const char *ask(const char *metadata)
{
    static char text[600];
    const char *port = strstr(metadata, "PORT");
    struct strbuf body = STRBUF_INIT;
    char url[80];
    struct http_request req = {.method = "POST", .url = url, .timeout_ms = 60000};
    struct http_response r;

    snprintf(url, sizeof url, "http://127.0.0.1:%u/", server_port(server));
    strbuf_adds(&body, "{\"name\":\"a\",\"namespace\":\"t\",\"metadata\":{");
    if (port)
        strbuf_addf(&body, "%.*s%u", (int)(port - metadata), metadata, server_port(elsewhere));
    strbuf_adds(&body, port ? port + 4 : metadata);
    strbuf_adds(&body, "}}");
    req.body = strbuf_str(&body);
    req.body_len = body.len;
    ck_assert_msg(client->perform(client->self, &req, &r) == 0, "%s", r.error);
    snprintf(text, sizeof text, "%d %s", r.status, r.body);
    http_response_release(&r);
    strbuf_release(&body);
    return text;
}

static char key_path[] = "/tmp/coalmine-concord-XXXXXX";

#define CONCORD                                                                                    \
    "\"type\":\"concord\",\"server\":\"http://127.0.0.1:PORT/ui/"                                  \
    "\",\"org\":\"o\",\"project\":\"p\","                                                          \
    "\"repo\":\"r\",\"entrypoint\":\"e\",\"endpoint\":\"http://"                                   \
    "canary\",\"arguments.users\":\"5\","

static const struct {
    const char *state, *answer;
} ends[] = {
    {"FINISHED", "200 "},
    {"FAILED", "500 concord instanceID: i-7 failed"},
    {"CANCELLED", "500 concord instanceID: i-7 CANCELLED"},
    {"TIMED_OUT", "500 concord instanceID: i-7 TIMED_OUT"},
};

START_TEST(concord_runs_a_process_to_its_end)
{
    char task[900];
    int fd = mkstemp(key_path);

    ck_assert_int_eq(write(fd, "key-1\n", 6), 6);
    close(fd);
    snprintf(task, sizeof task, CONCORD "\"apiKeyPath\":\"%s\"", key_path);
    end = ends[_i].state;
    ck_assert_str_eq(ask(task), ends[_i].answer);
    unlink(key_path);
    strcpy(key_path, "/tmp/coalmine-concord-XXXXXX");
    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard), "POST /api/v1/process key-1\n"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard), "name=\"entryPoint\"\r\n\r\ne\r\n"));
    ck_assert_ptr_nonnull(
        strstr(strbuf_str(&heard), "name=\"arguments.endpoint\"\r\n\r\nhttp://canary\r\n"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard), "name=\"arguments.users\"\r\n\r\n5\r\n"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard), "GET /api/v1/process/i-7 key-1\n"));
    ck_assert_int_eq(passed_ms, 15000); /* three times the five seconds of Flagger */
}
END_TEST

/* The process ends at the third request for its status. */
static const struct {
    const char *metadata, *answer;
    int64_t passed_ms;
} waits[] = {
    {"\"pollTimeout\":\"7\"", "500 concord process timed out, after 7 seconds", 7000},
    {"\"pollTimeout\":\"2\"", "500 concord process timed out, after 2 seconds", 2000},
    {"\"pollTimeout\":\"12\"", "200 ", 12000},
    {"\"pollInterval\":\"20\"", "200 ", 60000},
};

START_TEST(concord_waits_until_the_poll_timeout)
{
    char task[900];

    snprintf(task, sizeof task, CONCORD "\"apiKeyPath\":\"/dev/null\",%s", waits[_i].metadata);
    end = "FINISHED";
    ck_assert_str_eq(ask(task), waits[_i].answer);
    ck_assert_int_eq(passed_ms, waits[_i].passed_ms);
}
END_TEST

START_TEST(concord_says_what_is_missing)
{
    ck_assert_str_eq(ask("\"type\":\"concord\""), "500 `server` is required with type concord");
    ck_assert_str_eq(ask("\"type\":\"concord\",\"server\":\"x\",\"org\":\"o\""),
                     "500 `project` is required with type concord");
    ck_assert_str_eq(ask(CONCORD "\"apiKeyPath\":\"/none/there\""),
                     "500 `apiKeyPath` file doesn't exist /none/there");
}
END_TEST

#define NGRINDER                                                                                   \
    "\"type\":\"ngrinder\",\"server\":\"http://127.0.0.1:PORT/ngrinder/\",\"clone\":\"12\","       \
    "\"username\":\"me\",\"pollInterval\":\"2s\","

START_TEST(ngrinder_runs_a_clone_in_the_background)
{
    static const char *const states[] = {"FINISHED", "STOP_BY_ERROR", "FINISHED_WITH_WARNING"};

    end = states[_i];
    ck_assert_str_eq(ask(NGRINDER "\"passwd\":\"aHVzaA==\""), "202 "); /* hush */
    while (!strstr(strbuf_str(&logged), _i == 1 ? "ended: STOP_BY_ERROR" : "finished"))
        poll(NULL, 0, 1);
    /* me:hush */
    ck_assert_str_eq(strbuf_str(&heard),
                     "POST /ngrinder/perftest/api/12/clone_and_start Basic bWU6aHVzaA==\n{}"
                     "GET /ngrinder/perftest/api/7/status Basic bWU6aHVzaA==\n"
                     "GET /ngrinder/perftest/api/7/status Basic bWU6aHVzaA==\n"
                     "GET /ngrinder/perftest/api/7/status Basic bWU6aHVzaA==\n");
    ck_assert_int_eq(passed_ms, 6000);
}
END_TEST

START_TEST(ngrinder_says_what_is_wrong)
{
    ck_assert_str_eq(ask("\"type\":\"ngrinder\""),
                     "400 server, clone, username and passwd are required metadata");
    ck_assert_str_eq(ask(NGRINDER "\"passwd\":\"no!\""),
                     "400 metadata password is invalid: it is not base64");
}
END_TEST

/* Nor does it leave by what the command prints. */
START_TEST(a_password_in_a_command_is_not_told)
{
    const char *answer = ask("\"type\":\"bash\",\"cmd\":\"echo curl -u me:Hush7xKq >&2; exit 3\"");

    ck_assert_str_eq(answer, "500 command echo curl -u me:(secret) >&2; exit 3 failed: curl -u "
                             "me:(secret)\n: exit status 3");
    ck_assert_str_eq(ask("\"type\":\"bash\",\"cmd\":\"echo token=Hush7xKr\""), "200 ");
    ck_assert_ptr_nonnull(strstr(strbuf_str(&logged), "command finished echo token=(secret)\n"));
    ck_assert_ptr_null(strstr(strbuf_str(&logged), "Hush7"));
}
END_TEST

START_TEST(a_nul_makes_no_other_name)
{
    char url[80];
    struct http_request req = {.method = "POST",
                               .url = url,
                               .body = "{\"name\":\"a\\u0000b\",\"namespace\":\"t\"}",
                               .timeout_ms = 60000};
    struct http_response r;

    req.body_len = strlen(req.body);
    snprintf(url, sizeof url, "http://127.0.0.1:%u/gate/open", server_port(server));
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 400);
    http_response_release(&r);
}
END_TEST

static const struct test tests[] = {
    GROUP("expressions"),
    GROUP("elsewhere", .setup = setup, .teardown = teardown),
    TEST_EACH(concord_runs_a_process_to_its_end, ends),
    TEST_EACH(concord_waits_until_the_poll_timeout, waits),
    TEST(concord_says_what_is_missing),
    TEST_TIMES(ngrinder_runs_a_clone_in_the_background, 3),
    TEST(ngrinder_says_what_is_wrong),
    TEST(a_password_in_a_command_is_not_told),
    TEST(a_nul_makes_no_other_name),
};

int main(void)
{
    return suite_run("loadtester", tests, COUNT(tests));
}
