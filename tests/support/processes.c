#include "tests/support/processes.h"

#include <arpa/inet.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/base/clock.h"
#include "adapters/base/json.h"
#include "adapters/base/words.h"
#include "adapters/yaml/node.h"

enum { PROCESSES_MAX = 4, HEADERS_MAX = 8, PAUSE_MS = 50, TRIES_MAX = 4000 };

struct live live;
static char root[PATH_MAX];
static pid_t processes[PROCESSES_MAX];
static int process_count;
static struct http_client *client;
static struct server *mock;
static struct strbuf requests; /* to the mock, which has its own thread */
static pthread_mutex_t requests_lock = PTHREAD_MUTEX_INITIALIZER;

/* ---- the mock ---- */

void mock_answer(void *ctx, struct server_call *call)
{
    static const char one[] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                              "\"result\":[{\"metric\":{},\"value\":[1,\"1\"]}]}}";
    static const char refusal[] = "made-up-1 made-up-2 made-up-3 made-up-4 made-up-5 made-up-6 "
                                  "made-up-7 made-up-8 made-up-9";

    (void)ctx;
    pthread_mutex_lock(&requests_lock);
    strbuf_addf(&requests, "%s%s %s\n", or_default(call_header(call, "Host"), ""), call_path(call),
                or_default(call_header(call, "Authorization"), ""));
    pthread_mutex_unlock(&requests_lock);
    if (strstr(call_path(call), "/refuse"))
        call_answer(call, 403, "text/plain", refusal, strlen(refusal));
    else if (!strstr(call_path(call), "/hang"))
        call_answer(call, 200, "application/json", one, strlen(one));
}

int mock_heard(const char *text)
{
    int count = 0;

    pthread_mutex_lock(&requests_lock);
    for (const char *at = strbuf_str(&requests); (at = strstr(at, text)) != NULL; at++)
        count++;
    pthread_mutex_unlock(&requests_lock);
    return count;
}

/* ---- the fixture ---- */

void live_setup(void)
{
    const struct server_options listen = {.address = "127.0.0.1", .handler = mock_answer};
    const char *build = or_default(getenv("BUILD"), "build");

    live = (struct live){.arena = arena_new(0), .environment = ""};
    ck_assert_ptr_nonnull(getcwd(root, sizeof root));
    live.program = TEXT("%s/%s/coalmine", *build == '/' ? "" : root, build);
    live.folder = mkdtemp(TEXT("/tmp/coalmine-processes-XXXXXX"));
    ck_assert_ptr_nonnull(live.folder);
    ck_assert_int_eq(server_start_thread(&listen, &mock), 0);
    live.mock = TEXT("http://127.0.0.1:%u", server_port(mock));
    client = http_client_curl_new();
}

void live_teardown(void)
{
    while (process_count > 0) {
        const pid_t pid = processes[--process_count];

        kill(pid, SIGKILL);
        waitpid(pid, NULL, 0);
    }
    http_client_curl_free(client);
    server_stop(mock);
    strbuf_release(&requests);
    ck_assert_int_eq(system(TEXT("rm -rf %s", live.folder)), 0);
    arena_free(live.arena);
}

void live_sleep(int64_t ms)
{
    clock_real()->sleep_ms(clock_real()->self, ms);
}

void live_wait(int tries, const char *condition)
{
    if (tries == TRIES_MAX)
        ck_abort_msg("never true: %s\n%s", condition, live_shell("tail -c 900 *log"));
    live_sleep(PAUSE_MS);
}

/* ---- files ---- */

void live_write(const char *name, const char *text)
{
    FILE *f = fopen(TEXT("%s/%s", live.folder, name), "w");

    ck_assert_ptr_nonnull(f);
    fputs(text, f);
    ck_assert_int_eq(fclose(f), 0);
}

const char *live_read(const char *name)
{
    const char *text;
    size_t len;

    return file_read(live.arena, TEXT("%s/%s", live.folder, name), 0, &text, &len) == 0 ? text : "";
}

/* ---- processes ---- */

static pid_t start_shell(const char *command, const char *log)
{
    const char *script = TEXT("root=$1; cd %s && { %s; } >%s 2>&1", live.folder, command, log);
    const pid_t pid = fork();

    if (pid == 0) {
        execl("/bin/sh", "sh", "-c", script, live.program, root, (char *)NULL);
        _exit(127);
    }
    ck_assert_int_gt(pid, 0);
    return pid;
}

const char *live_shell(const char *command)
{
    int status = -1;

    waitpid(start_shell(command, "output"), &status, 0);
    ck_assert_msg(status == 0, "%s: %s", command, live_read("output"));
    return live_read("output");
}

/*
 * Pass faketime's variables on, so that a process has the date of its test. Otherwise the test's
 * certificates and old ticks would lie in the future.
 */
#define SAME_DATE                                                                                  \
    "${FAKETIME:+LD_PRELOAD=\"$LD_PRELOAD\" FAKETIME=\"$FAKETIME\" "                               \
    "FAKETIME_SHARED=\"$FAKETIME_SHARED\" DONT_FAKE_MONOTONIC=1}"

/* These tell a sanitized process where tests/run looks for its report. */
#define SANITIZER_OPTIONS "ASAN_OPTIONS=\"$ASAN_OPTIONS\" UBSAN_OPTIONS=\"$UBSAN_OPTIONS\""

void live_start(const char *log, const char *arguments)
{
    ck_assert_int_lt(process_count, PROCESSES_MAX);
    processes[process_count++] = start_shell(
        TEXT("exec env -i PATH=\"$PATH\" " SAME_DATE " " SANITIZER_OPTIONS " %s \"$0\" %s",
             live.environment, arguments),
        log);
}

const char *live_line_after(const char *log, const char *prefix)
{
    const char *at;

    WAIT_UNTIL((at = strstr(live_read(log), prefix)) != NULL && strchr(at, '\n'));
    at += strlen(prefix);
    return arena_strndup(live.arena, at, strcspn(at, "\n"));
}

void live_start_cluster(const char *yaml)
{
    live_write("objects.yaml", yaml);
    live_start("cluster.log", "cluster --address 127.0.0.1 --port 0 --apply \"$root/crds\" "
                              "--apply objects.yaml --write-kubeconfig kubeconfig");
    live.api = TEXT("http://%s", live_line_after("cluster.log", "http://"));
}

const char *live_start_operator(const char *options)
{
    live_start("log", TEXT("operator --kubeconfig kubeconfig --address 127.0.0.1 --port 0 "
                           "--mesh-provider kubernetes --metrics-server %s %s",
                           live.mock, options));
    return TEXT("http://127.0.0.1:%s", live_line_after("log", "listening on port "));
}

const char *live_application(const char *ns, const char *name, const char *annotations,
                             const char *analysis)
{
    return TEXT(
        "--- {apiVersion: v1, kind: Namespace, metadata: {name: %s}}\n"
        "--- {apiVersion: apps/v1, kind: Deployment, metadata: {namespace: %s, name: &n %s},\n"
        " spec: {selector: {matchLabels: {app: *n}}, template: {\n"
        "  metadata: {labels: {app: *n}}, spec: {containers: [{name: c, image: 'image:1'}]}}}}\n"
        "--- {apiVersion: flagger.app/v1beta1, kind: Canary,\n"
        " metadata: {namespace: %s, name: &n %s, annotations: {%s}},\n"
        " spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: *n},\n"
        "  service: {port: 80}, analysis: {interval: 10s, threshold: 2, iterations: 99, %s}}}\n",
        ns, ns, name, ns, name, annotations, analysis);
}

/* ---- requests ---- */

int live_ask(const char *method, const char *url, const char *headers, const char *body)
{
    struct http_header list[HEADERS_MAX];
    struct http_request req = {.method = method,
                               .url = url,
                               .headers = list,
                               .body = body,
                               .body_len = body ? strlen(body) : 0};
    struct http_response response;
    char *rest, *name = strtok_r(TEXT("%s", headers), ":", &rest);
    int status;

    for (; name && req.header_count < HEADERS_MAX; name = strtok_r(NULL, ":", &rest))
        list[req.header_count++] = (struct http_header){name, strtok_r(NULL, "\n", &rest) + 1};
    ck_assert_msg(client->perform(client->self, &req, &response) == 0, "%s", response.error);
    status = response.status;
    live.body = arena_strdup(live.arena, response.body);
    http_response_release(&response);
    return status;
}

bool live_object_has(const char *path, const char *text)
{
    return live_ask("GET", TEXT("%s%s", live.api, path), "", NULL) == 200 &&
           strstr(live.body, text);
}

void live_create(const char *path, const char *yaml)
{
    struct documents documents;
    struct diags diags;
    cJSON *object;
    char *json;

    diags_init(&diags, live.arena);
    ck_assert_int_eq(node_parse_all(live.arena, &diags, "", yaml, strlen(yaml), NULL, &documents),
                     0);
    object = node_to_json(documents.items[0].root);
    json = json_print(object);
    ck_assert_msg(live_ask("POST", TEXT("%s%s", live.api, path), "Content-Type: application/json",
                           json) == 201,
                  "%s", live.body);
    free(json);
    json_free(object);
    diags_release(&diags);
}

void live_patch(const char *path, const char *json)
{
    const int status = live_ask("PATCH", TEXT("%s%s", live.api, path),
                                "Content-Type: application/merge-patch+json", json);

    ck_assert_msg(status == 200, "%s", live.body);
}

int live_send(const char *url, const char *text)
{
    const struct sockaddr_in to = {.sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)atoi(strrchr(url, ':') + 1)),
                                   .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);

    ck_assert_int_ge(fd, 0);
    ck_assert_int_eq(connect(fd, (const struct sockaddr *)&to, sizeof to), 0);
    ck_assert_int_eq(send(fd, text, strlen(text), MSG_NOSIGNAL), (ssize_t)strlen(text));
    return fd;
}
