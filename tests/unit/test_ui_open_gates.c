/* Open gates are learned with few requests, and only what a load tester has said last counts. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"
#include "adapters/http/loop.h"
#include "tools/status/open_gates.h"
#include "tests/support/suite.h"

static struct open_gates *gates;
static struct arena *arena;
static struct strbuf changed;
static int64_t now_ms;
static int requests, status;
static const char *answer;
static char last_url[200];

static int perform(void *self, const struct http_request *req, struct http_response *ret)
{
    (void)self;
    requests++;
    snprintf(last_url, sizeof last_url, "%s", req->url);
    *ret = (struct http_response){0};
    return status < 0 ? status : http_response_fill(ret, status, NULL, 0, answer, strlen(answer));
}

static int64_t read_clock(void *self)
{
    (void)self;
    return now_ms;
}

static void on_change(void *ctx, const char *ns, const char *name, size_t name_len)
{
    (void)ctx;
    strbuf_addf(&changed, "%s/%.*s ", ns, (int)name_len, name);
}

static struct hook_spec gate_at(int tester)
{
    return (struct hook_spec){.type = HOOK_CONFIRM_ROLLOUT,
                              .url =
                                  arena_printf(arena, "http://tester.team-%d/gate/check", tester)};
}

static bool is_open(int tester, const char *name)
{
    struct hook_spec hook = gate_at(tester);

    return open_gates_has(gates, arena, &hook, "shop", name);
}

static void ask_after(int64_t ms)
{
    now_ms += ms;
    strbuf_clear(&changed);
    open_gates_ask(gates, MINUTE_MS);
}

static void play(void (*body)(void *arg))
{
    struct loop *loop = loop_new(NULL);
    struct http_client web = {.perform = perform};
    const struct clock clock = {.wall_ms = read_clock, .mono_ms = read_clock};
    struct kube_config *config = kube_config_plain("http://api", NULL);
    struct kube_client *kube = kube_client_new(config, NULL, &clock, NULL);

    arena = arena_new(0);
    now_ms = requests = 0;
    status = 200;
    answer = "{\"open\":[\"web.shop\",\"api.v2.shop\",\"cart.other\"]}";
    gates =
        open_gates_new(&(struct open_gates_options){loop_tasks(loop), kube, &web, on_change, NULL});
    ck_assert_uint_ne(task_spawn(loop_tasks(loop), body, NULL), 0);
    ck_assert_int_eq(loop_run(loop), 0);
    open_gates_free(gates);
    kube_client_free(kube);
    kube_config_free(config);
    loop_free(loop);
    arena_free(arena);
    strbuf_release(&changed);
}

static void many_canaries(void *arg)
{
    (void)arg;
    for (int i = 0; i < 10000; i++)
        ck_assert(!is_open(0, arena_printf(arena, "app-%d", i)));
    ask_after(0);
    ask_after(MINUTE_MS - 1);
    ck_assert_int_eq(requests, 1);
    ck_assert_str_eq(last_url, "http://tester.team-0/gate/list");
    ck_assert(is_open(0, "web"));
    ck_assert(!is_open(0, "cart")); /* of another namespace */
    ck_assert(!is_open(1, "web"));  /* at another load tester */
}

START_TEST(one_request_serves_all_canaries_of_a_load_tester)
{
    play(many_canaries);
}
END_TEST

static void many_testers(void *arg)
{
    (void)arg;
    for (int i = 0; i < 10000; i++)
        (void)is_open(i, "web");
    ask_after(0);
    ask_after(MINUTE_MS - 1);
    ck_assert_int_eq(requests, OPEN_GATES_ASKS_MAX);
    ask_after(1);
    ck_assert_uint_eq(open_gates_unheard(gates), 10000 - 2 * OPEN_GATES_ASKS_MAX);
}

START_TEST(many_load_testers_are_asked_in_turn)
{
    play(many_testers);
}
END_TEST

static void closing(void *arg)
{
    struct hook_spec hook = gate_at(0);

    (void)arg;
    (void)is_open(0, "web");
    ask_after(0);
    answer = "{\"open\":[\"web.shop\",\"cart.other\",\"new.shop\",7,\"nodot\"]}";
    open_gates_doubt(gates, arena, &hook);
    ask_after(0);
    ck_assert_str_eq(strbuf_str(&changed), "shop/api.v2 shop/new ");
    status = -ECONNREFUSED;
    ask_after(MINUTE_MS);
    ck_assert(!is_open(0, "web"));
    ck_assert_str_eq(strbuf_str(&changed), "other/cart shop/new shop/web ");
}

START_TEST(only_the_last_answer_counts)
{
    play(closing);
}
END_TEST

static void refusing(void *arg)
{
    (void)arg;
    (void)is_open(0, "web");
    status = 400;
    for (int minute = 0; minute <= 10; minute++)
        ask_after(MINUTE_MS);
    ck_assert_int_eq(requests, 2);
    ck_assert(!is_open(0, "web"));
}

START_TEST(a_load_tester_without_a_list_is_asked_rarely)
{
    play(refusing);
}
END_TEST

static const struct test tests[] = {
    TEST(one_request_serves_all_canaries_of_a_load_tester),
    TEST(many_load_testers_are_asked_in_turn),
    TEST(only_the_last_answer_counts),
    TEST(a_load_tester_without_a_list_is_asked_rarely),
};

int main(void)
{
    return suite_run("ui_open_gates", tests, COUNT(tests));
}
