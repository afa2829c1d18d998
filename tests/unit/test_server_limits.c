/*
 * The limits of our servers that would take minutes, or thousands of connections, to reach. Probes
 * stop the clock, and note what a server is started with. The numbers are those of limits.md.
 */
#include <microhttpd.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "adapters/loadtester/internal.h"
#include "tests/support/processes.h"
#include "tests/support/suite.h"
#include "tools/cli/verbs.h"
#include "tools/ui/internal.h"

/* ---- the probes; tests.mk gives the linker --wrap for them ---- */

static _Atomic int64_t now_ms;
static struct clock stopped_clock;
static rlim_t descriptors;               /* the soft limit; 0 = the real one */
static unsigned connections_max, idle_s; /* of the last server */
static const char *url;                  /* likewise */
static size_t tasks_max;                 /* of the last event loop */
static int stream_writes;
static void (*visit_tester)(struct loadtester *tester);

static void note_daemon_options(va_list options)
{
    for (int option; (option = va_arg(options, int)) != MHD_OPTION_END;) {
        if (option == MHD_OPTION_CONNECTION_LIMIT) {
            connections_max = va_arg(options, unsigned);
        } else if (option == MHD_OPTION_CONNECTION_TIMEOUT) {
            idle_s = va_arg(options, unsigned);
        } else if (option == MHD_OPTION_ARRAY) {
            (void)va_arg(options, struct MHD_OptionItem *);
        } else {
            ck_assert_msg(option == MHD_OPTION_NOTIFY_COMPLETED ||
                              option == MHD_OPTION_NOTIFY_CONNECTION,
                          "add the arguments of option %d here", option);
            (void)va_arg(options, void (*)(void));
            (void)va_arg(options, void *);
        }
    }
}

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names */
__typeof__(clock_real) __real_clock_real, __wrap_clock_real;
__typeof__(ui_mono_ms) __wrap_ui_mono_ms;
__typeof__(call_stream_write) __wrap_call_stream_write;
__typeof__(MHD_start_daemon) __wrap_MHD_start_daemon;
__typeof__(server_start_thread) __real_server_start_thread, __wrap_server_start_thread;
__typeof__(loop_new) __real_loop_new, __wrap_loop_new;
int __real_getrlimit(int resource, struct rlimit *limit);
int __wrap_getrlimit(int resource, struct rlimit *limit);

const struct clock *__wrap_clock_real(void)
{
    return stopped_clock.mono_ms ? &stopped_clock : __real_clock_real();
}

int64_t __wrap_ui_mono_ms(const struct ui *ui)
{
    (void)ui;
    return now_ms;
}

/* Act like a client that never takes its last byte. */
size_t __wrap_call_stream_write(struct server_call *c, const char *bytes, size_t len)
{
    (void)c;
    (void)bytes;
    stream_writes++;
    return len + 1;
}

int __wrap_getrlimit(int resource, struct rlimit *limit)
{
    const int rc = __real_getrlimit(resource, limit);

    if (resource == RLIMIT_NOFILE && descriptors > 0)
        limit->rlim_cur = descriptors;
    return rc;
}

struct loop *__wrap_loop_new(const struct loop_options *options)
{
    tasks_max = options ? options->live_max : 0;
    return __real_loop_new(options);
}

struct MHD_Daemon *__wrap_MHD_start_daemon(unsigned flags, uint16_t port,
                                           MHD_AcceptPolicyCallback policy, void *policy_ctx,
                                           MHD_AccessHandlerCallback handler, void *ctx, ...)
{
    struct MHD_Daemon *daemon;
    va_list options;

    va_start(options, ctx);
    note_daemon_options(options);
    va_end(options);
    va_start(options, ctx);
    daemon = MHD_start_daemon_va(flags, port, policy, policy_ctx, handler, ctx, options);
    va_end(options);
    return daemon;
}

/* Start the server. If it is the load tester's, visit it, and then tell its command to end. */
int __wrap_server_start_thread(const struct server_options *options, struct server **ret_server)
{
    ck_assert_int_eq(__real_server_start_thread(options, ret_server), 0);
    url = TEXT("http://127.0.0.1:%u", server_port(*ret_server));
    if (options->handler == loadtester_handle) {
        visit_tester(options->ctx);
        visit_tester = NULL;
        raise(SIGTERM);
    }
    return 0;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static int64_t stopped_ms(void *self)
{
    (void)self;
    return now_ms;
}

static void setup(void)
{
    stopped_clock = *__real_clock_real();
    stopped_clock.mono_ms = stopped_ms;
    now_ms = 0;
    descriptors = 0;
    live_setup();
}

/* ---- connections ---- */

static int begin_request(void)
{
    return live_send(url, "GET /healthz HTTP/1.0\r\n");
}

/* Finish a request, and close its connection. Returns whether the server has answered. */
static bool finish_request(int fd)
{
    const bool is_answered =
        send(fd, "\r\n", 2, MSG_NOSIGNAL) == 2 && recv(fd, &(char){0}, 1, 0) == 1;

    close(fd);
    return is_answered;
}

static struct server *start_server(rlim_t with_descriptors)
{
    const struct server_options listen = {.address = "127.0.0.1", .handler = mock_answer};
    struct server *server;

    descriptors = with_descriptors;
    ck_assert_int_eq(server_start_thread(&listen, &server), 0);
    return server;
}

static const struct {
    unsigned descriptors, connections;
} shares[] = {{1024, 512}, {2 * 8191, 8191}, {2 * 8192, 8192}, {2 * 8193, 8192}};

START_TEST(a_server_takes_half_the_descriptors_up_to_8192)
{
    server_stop(start_server(shares[_i].descriptors));
    ck_assert_uint_eq(connections_max, shares[_i].connections);
}
END_TEST

/* Three quarters of 20 connections are 15. */
START_TEST(a_crowded_server_closes_its_oldest_unfinished_request)
{
    struct server *server = start_server(40);
    const int count = _i ? 16 : 15;
    int slow[16];

    for (int i = 0; i < count; i++)
        slow[i] = begin_request();
    ck_assert(finish_request(begin_request()));
    for (int i = 0; i < count; i++)
        ck_assert_int_eq(finish_request(slow[i]), i > 0 || count == 15);
    server_stop(server);
}
END_TEST

/* Begin a request whose body lacks its last two bytes. Returns when the server has read the rest.
 */
static int begin_body(size_t len)
{
    const int fd = live_send(
        url, TEXT("POST / HTTP/1.0\r\nContent-Length: %zu\r\n\r\n%*s", len + 2, (int)len, ""));
    int unsent;

    WAIT_UNTIL(ioctl(fd, TIOCOUTQ, &unsent) == 0 && unsent == 0);
    for (size_t read = 0; read <= len; read += 1 << 13) /* each turn of the server reads a piece */
        ck_assert(finish_request(begin_request()));
    return fd;
}

START_TEST(unfinished_bodies_share_16_mib)
{
    struct server *server = start_server(0);
    const size_t sizes[] = {3 << 20, (4 << 20) - 2, 3 << 20, 3 << 20, 3 << 20, (size_t)_i};
    int slow[COUNT(sizes)]; /* the end of the first brings the sum to 16 MiB, or one byte more */

    for (int i = 0; i < COUNT(sizes); i++)
        slow[i] = begin_body(sizes[i]);
    for (int i = 0; i < COUNT(sizes); i++) /* only the largest is closed */
        ck_assert_int_eq(finish_request(slow[i]), i != 1 || _i == 0);
    server_stop(server);
}
END_TEST

/* ---- the load tester, with the defaults of its command ---- */

static void run_load_tester(void (*visit)(struct loadtester *tester))
{
    static const char *const argv[] = {"--address=127.0.0.1", "--port=0", "--token=made-up",
                                       "--log-level=error"};
    struct args args;

    visit_tester = visit;
    ck_assert_int_eq(args_parse(&verb_loadtester, COUNT(argv), argv, &args), 0);
    ck_assert_int_eq(verb_loadtester.run(&args), 0);
    ck_assert(visit_tester == NULL);
    args_release(&args);
}

static void send_slowly(struct loadtester *tester)
{
    (void)tester;
    ck_assert_uint_eq(idle_s, 60);
    for (int over = 0; over < 2; over++) {
        const int slow = begin_request();

        ck_assert(finish_request(begin_request())); /* so the server has accepted `slow` */
        now_ms += 60000 + over;
        ck_assert(finish_request(begin_request()));
        ck_assert_int_eq(finish_request(slow), !over);
    }
}

START_TEST(a_request_to_the_load_tester_may_take_60_seconds)
{
    run_load_tester(send_slowly);
}
END_TEST

static int post_task(const char *name)
{
    return live_ask("POST", url, "Authorization: Bearer made-up",
                    TEXT("{\"name\":\"%s\",\"namespace\":\"a\","
                         "\"metadata\":{\"cmd\":\"exec sleep 300\"}}",
                         name));
}

/* Add to one of the load tester's counters, as if it had more tasks. Returns the sum. */
static unsigned add_tasks(struct loadtester *tester, unsigned *counter, unsigned more)
{
    unsigned sum;

    pthread_mutex_lock(&tester->lock);
    sum = *counter += more;
    pthread_mutex_unlock(&tester->lock);
    return sum;
}

static void fill_with_tasks(struct loadtester *tester)
{
    add_tasks(tester, &tester->running, 1023);
    ck_assert_int_eq(post_task("last-to-run"), 202);
    ck_assert_int_eq(post_task("first-to-wait"), 202);
    ck_assert_uint_eq(add_tasks(tester, &tester->waiting, 99998), 99999);
    ck_assert_int_eq(post_task("last-to-wait"), 202);
    ck_assert_int_eq(post_task("refused"), 503);
}

START_TEST(the_load_tester_runs_1024_tasks_and_queues_100000)
{
    run_load_tester(fill_with_tasks);
}
END_TEST

/*
 * Check that the load tester's default timeout for a task is an hour. tests/golden/loadtester.sh
 * shows that a short timeout kills a command and its children.
 */
static void expect_an_hour(struct loadtester *tester)
{
    ck_assert_int_eq(tester->options.timeout_ms, 3600000);
}

START_TEST(a_task_may_run_for_an_hour)
{
    run_load_tester(expect_an_hour);
}
END_TEST

/* ---- the operator ---- */

/* A tick may start a second task. The invalid option ends the command before it connects. */
START_TEST(the_event_loop_has_room_for_2048_ticks)
{
    static const char *const argv[] = {"--ticks=0", "--kubeconfig=/dev/null"};
    struct args args;

    ck_assert_int_eq(args_parse(&verb_operator, COUNT(argv), argv, &args), 0);
    ck_assert_int_eq(verb_operator.run(&args), EXIT_USAGE);
    ck_assert_uint_ge(tasks_max / 2, 2048);
    args_release(&args);
}
END_TEST

/* ---- the dashboard ---- */

/* Wait until the dashboard has tried its stream three more times, or has ended it. */
static bool keeps_stream(struct ui *ui)
{
    for (stream_writes = 0; stream_writes < 3 && ui->listener_count > 0;)
        (void)task_sleep(loop_tasks(ui->o.loop), 1);
    return ui->listener_count > 0;
}

static void open_stuck_stream(void *arg)
{
    struct ui *ui = arg;
    const int fd = live_send(
        url, "GET /api/v1/events HTTP/1.0\r\nHost: localhost\r\nCoalmine-Key: key\r\n\r\n");

    while (ui->listener_count == 0)
        (void)task_sleep(loop_tasks(ui->o.loop), 1);
    now_ms += 60000;
    ck_assert(keeps_stream(ui));
    now_ms++;
    ck_assert(!keeps_stream(ui));
    close(fd);
    ui_stop(ui);
}

START_TEST(a_stuck_stream_ends_after_a_minute)
{
    struct server_options listen = {.address = "127.0.0.1", .handler = ui_handle};
    struct server *server;
    struct loop *loop;

    stopped_clock.mono_ms = NULL; /* the loop's tasks must wake up */
    loop = loop_new(NULL);
    listen.ctx = ui_new(&(struct ui_options){.loop = loop, .key = "key"});
    ck_assert_int_eq(server_start_on_loop(loop, &listen, &server), 0);
    url = TEXT("http://127.0.0.1:%u", server_port(server));
    ck_assert_uint_ne(task_spawn(loop_tasks(loop), open_stuck_stream, listen.ctx), 0);
    ck_assert_int_eq(loop_run(loop), 0);
    server_stop(server);
    ui_free(listen.ctx);
    loop_free(loop);
}
END_TEST

static const struct test tests[] = {
    GROUP("servers", .setup = setup, .teardown = live_teardown),
    TEST_EACH(a_server_takes_half_the_descriptors_up_to_8192, shares),
    TEST_TIMES(a_crowded_server_closes_its_oldest_unfinished_request, 2),
    TEST_TIMES(unfinished_bodies_share_16_mib, 2),
    TEST(a_request_to_the_load_tester_may_take_60_seconds),
    TEST(the_load_tester_runs_1024_tasks_and_queues_100000),
    TEST(a_task_may_run_for_an_hour),
    TEST(the_event_loop_has_room_for_2048_ticks),
    TEST(a_stuck_stream_ends_after_a_minute),
};

int main(void)
{
    return suite_run("server limits", tests, COUNT(tests));
}
