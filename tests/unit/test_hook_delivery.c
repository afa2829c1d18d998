/* How often and as what a webhook's POST arrives: a server of bytes, which answers by a script. */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "adapters/hook/hook.h"
#include "tests/support/suite.h"

#define OK_ANSWER "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
#define REQUESTS_MAX 8

/* Answers to the requests, in their order; NULL = hang up without one. */
static const char *script[REQUESTS_MAX];
static char heard[REQUESTS_MAX][512]; /* "POST /start {...}" */
static _Atomic int heard_count;
static int listener;
static unsigned port;
static pthread_t thread;

/* One whole request: the header, and as much body as it says. False when the other side is done. */
static bool hear(int fd, char *out, size_t size)
{
    char bytes[4096];
    size_t len = 0, wanted = SIZE_MAX;
    char *end = NULL;

    while (len < wanted && len < sizeof bytes - 1) {
        ssize_t n = read(fd, bytes + len, sizeof bytes - 1 - len);
        const char *length;

        if (n <= 0)
            return false;
        len += (size_t)n;
        bytes[len] = '\0';
        end = strstr(bytes, "\r\n\r\n");
        if (!end)
            continue;
        length = strstr(bytes, "Content-Length: ");
        wanted = (size_t)(end + 4 - bytes) +
                 (length ? strtoul(length + strlen("Content-Length: "), NULL, 10) : 0);
    }
    snprintf(out, size, "%.*s %s", (int)(strstr(bytes, " HTTP/") - bytes), bytes,
             end ? end + 4 : "");
    return true;
}

/* One connection, which the client may keep open while it makes another. */
static void *talk(void *ctx)
{
    int fd = *(int *)ctx;

    while (heard_count < REQUESTS_MAX && hear(fd, heard[heard_count], sizeof heard[0])) {
        const char *answer = script[heard_count++];

        if (!answer || write(fd, answer, strlen(answer)) < 0)
            break;
    }
    close(fd);
    return NULL;
}

static void *serve(void *ctx)
{
    pthread_t talkers[REQUESTS_MAX];
    int fds[REQUESTS_MAX], count = 0;

    while (count < REQUESTS_MAX && (fds[count] = accept(listener, NULL, NULL)) >= 0) {
        pthread_create(&talkers[count], NULL, talk, &fds[count]);
        count++;
    }
    while (count > 0)
        pthread_join(talkers[--count], NULL);
    return ctx;
}

static struct http_client *http;
static struct arena *arena;

static void setup(void)
{
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t len = sizeof a;

    arena = arena_new(0);
    http = http_client_curl_new();
    listener = socket(AF_INET, SOCK_STREAM, 0);
    ck_assert(listener >= 0);
    ck_assert(bind(listener, (struct sockaddr *)&a, sizeof a) == 0 && listen(listener, 8) == 0);
    ck_assert_int_eq(getsockname(listener, (struct sockaddr *)&a, &len), 0);
    port = ntohs(a.sin_port);
    heard_count = 0;
    ck_assert_int_eq(pthread_create(&thread, NULL, serve, NULL), 0);
}

static void teardown(void)
{
    http_client_curl_free(http); /* its connections end, and with them their readers */
    shutdown(listener, SHUT_RDWR);
    pthread_join(thread, NULL);
    close(listener);
    arena_free(arena);
}

static struct hook_answer call(bool posts_become_gets)
{
    struct hook_call c = {.url = arena_printf(arena, "http://127.0.0.1:%u/start", port),
                          .timeout = "5s",
                          .posts_become_gets = posts_become_gets,
                          .body = "{}",
                          .body_len = 2};
    struct hook_answer a;

    hook_perform(&c, http, clock_real(), arena, &a);
    return a;
}

START_TEST(a_load_test_is_not_started_twice)
{
    script[0] = OK_ANSWER;
    script[1] = NULL; /* it takes the request, and the connection breaks */
    script[2] = OK_ANSWER;
    ck_assert(call(false).ok);
    ck_assert(!call(false).ok);
    ck_assert_int_eq(heard_count, 2);
}
END_TEST

static const struct {
    const char *status;
    bool posts_become_gets;
    const char *second;
} redirects[] = {
    {"301 Moved Permanently", false, "POST /new {}"},
    {"302 Found", false, "POST /new {}"},
    {"303 See Other", false, "POST /new {}"},
    {"308 Permanent Redirect", false, "POST /new {}"},
    {"301 Moved Permanently", true, "GET /new "},
    {"307 Temporary Redirect", true, "POST /new {}"},
};

START_TEST(behind_a_redirect_a_post_stays_one)
{
    script[0] = arena_printf(arena, "HTTP/1.1 %s\r\nLocation: /new\r\nContent-Length: 0\r\n\r\n",
                             redirects[_i].status);
    script[1] = OK_ANSWER;
    ck_assert(call(redirects[_i].posts_become_gets).ok);
    ck_assert_int_eq(heard_count, 2);
    ck_assert_str_eq(heard[0], "POST /start {}");
    ck_assert_str_eq(heard[1], redirects[_i].second);
}
END_TEST

static const struct test tests[] = {
    GROUP("delivery", .setup = setup, .teardown = teardown),
    TEST(a_load_test_is_not_started_twice),
    TEST_EACH(behind_a_redirect_a_post_stays_one, redirects),
};

int main(void)
{
    return suite_run("hook delivery", tests, COUNT(tests));
}
