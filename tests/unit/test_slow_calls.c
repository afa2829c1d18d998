/* A slow call of the C library holds up only its own caller. This suite replaces two of them. */
/* NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): for pipe2 */
#define _GNU_SOURCE
#include <check.h>
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <unistd.h>

#include "adapters/http/loop.h"
#include "adapters/loadtester/command.h"
#include "tests/support/suite.h"

static sem_t began, may_end;

static void setup(void)
{
    sem_init(&began, 0, 0);
    sem_init(&may_end, 0, 0);
}

/* ---- DNS ---- */

/* Fail every lookup, but only when the test allows it. No name server is asked. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *req,
                struct addrinfo **pai)
{
    (void)name, (void)service, (void)req, (void)pai;
    sem_post(&began);
    sem_wait(&may_end);
    sem_post(&may_end);
    return EAI_AGAIN;
}

static void expect_timeout(void *arg)
{
    const struct http_client *client = arg;
    const struct http_request req = {.url = "http://prometheus.test/", .timeout_ms = 200};
    struct http_response r;

    ck_assert_int_eq(client->perform(client->self, &req, &r), -ETIMEDOUT);
    http_response_release(&r);
}

/* If a request waited for its lookup, the loop would never return. */
START_TEST(a_request_times_out_while_its_lookup_goes_on)
{
    struct loop *loop = loop_new(NULL);
    struct http_client *client = loop_http_new(loop, NULL);

    for (int i = 0; i < 2; i++) {
        task_spawn(loop_tasks(loop), expect_timeout, client);
        ck_assert_int_eq(loop_run(loop), 0);
    }
    sem_wait(&began);
    sem_post(&may_end);
    loop_free(loop);
}
END_TEST

/* ---- the load tester's pipes ---- */

static bool holds_next_pipe;

/* Make a pipe, and then give another thread the time to start a child, as a busy scheduler may. */
int pipe(int pipedes[2])
{
    const int r = pipe2(pipedes, 0);

    if (holds_next_pipe) {
        holds_next_pipe = false;
        sem_post(&began);
        poll(NULL, 0, 300);
    }
    return r;
}

static bool is_over(void *ctx)
{
    (void)ctx;
    return sem_trywait(&may_end) == 0;
}

static bool run(char *program, char *argument, uint64_t number, bool (*ends)(void *ctx))
{
    char *const argv[] = {program, argument, NULL};
    const struct command command = {.argv = argv,
                                    .number = number,
                                    .timeout_ms = 60000,
                                    .output_max = 100,
                                    .clock = clock_real(),
                                    .is_over = ends};
    struct strbuf output = STRBUF_INIT;
    char why[128];
    const bool ok = command_run(&command, &output, why, sizeof why);

    strbuf_release(&output);
    return ok;
}

static void *run_load_test(void *arg)
{
    sem_wait(&began);
    run((char[]){"sleep"}, (char[]){"100"}, 2, is_over);
    return arg;
}

START_TEST(a_short_command_does_not_wait_for_one_that_starts_beside_it)
{
    pthread_t other;

    holds_next_pipe = true;
    ck_assert_int_eq(pthread_create(&other, NULL, run_load_test, NULL), 0);
    ck_assert(run((char[]){"true"}, NULL, 1, NULL));
    sem_post(&may_end);
    pthread_join(other, NULL);
}
END_TEST

static const struct test tests[] = {
    GROUP("slow", .setup = setup, .timeout_s = 30),
    TEST(a_request_times_out_while_its_lookup_goes_on),
    TEST(a_short_command_does_not_wait_for_one_that_starts_beside_it),
};

int main(void)
{
    return suite_run("slow calls", tests, COUNT(tests));
}
