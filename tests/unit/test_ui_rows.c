/* The rows of the page's table: computed once for each change, however many pages are open. */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tools/ui/internal.h"
#include "tests/support/script.h"
#include "tests/support/suite.h"

#define CANARIES 300
#define PAGES 64

static struct loop *loop;
static struct kube_config *config;
static struct kube_client *client;
static struct ui ui;
static struct ui *told; /* of each change */

static cJSON *canary(int i, int version, const char *phase)
{
    char text[700];

    snprintf(
        text, sizeof text,
        "{\"metadata\":{\"namespace\":\"team-%d\",\"name\":\"app-%d\",\"uid\":\"u%d\","
        "\"resourceVersion\":\"%d\"},\"spec\":{\"targetRef\":{\"kind\":\"Deployment\",\"name\":"
        "\"app\"},\"service\":{\"port\":80},\"analysis\":{\"interval\":\"1m\",\"threshold\":5,"
        "\"stepWeight\":10}},\"status\":{\"phase\":\"%s\"}}",
        i % 7, i, i, version, phase);
    return json_parse(text, strlen(text), NULL);
}

static void on_change(void *ctx, enum watch_event type, const struct kube_entry *entry)
{
    (void)ctx;
    (void)type;
    ui_canary_changed(told, entry->ns, entry->name);
}

static void setup(void)
{
    struct kube_cache_options options = {.watch = {.resource = &RESOURCE_CANARY},
                                         .on_change = on_change};
    const struct watch_sink *sink;

    memset(&ui, 0, sizeof ui);
    told = &ui;
    loop = loop_new(NULL);
    config = kube_config_plain("http://127.0.0.1:1", NULL);
    client = kube_client_new(config, NULL, clock_real(), NULL);
    ui.o = (struct ui_options){.loop = loop, .canary = {.deviations = PROFILE_DEFAULT}};
    ui.canaries = kube_cache_new(client, &options);
    sink = kube_cache_sink(ui.canaries);
    sink->list_begin(sink->ctx);
    for (int i = 0; i < CANARIES; i++)
        sink->list_item(sink->ctx, canary(i, 1, i % 2 ? "Succeeded" : "Progressing"));
    sink->list_end(sink->ctx, "1");
}

static void teardown(void)
{
    rows_release(&ui.rows);
    kube_cache_free(ui.canaries);
    kube_client_free(client);
    kube_config_free(config);
    loop_free(loop);
}

static const struct ui_user everybody = {.limited = false};

/* What one page is given. The caller frees it. */
static cJSON *open_page(void)
{
    struct strbuf json = STRBUF_INIT;
    struct list_cursor at = {0};
    bool more = true;
    cJSON *list;

    while (more) {
        uint64_t before = ui.rows.computed;

        more = rollouts_add_piece(&json, &ui, &everybody, &at);
        ck_assert_uint_le(ui.rows.computed - before, PIECE_ROWS);
    }
    ck_assert_ptr_null(strchr(strbuf_str(&json), '\n')); /* it is one line of a stream */
    list = json_parse(strbuf_str(&json), json.len, NULL);
    strbuf_release(&json);
    return list;
}

static void open_pages(void)
{
    for (int i = 0; i < PAGES; i++) {
        cJSON *list = open_page();

        ck_assert_int_eq(cJSON_GetArraySize(json_get(list, "rollouts")), CANARIES);
        json_free(list);
    }
}

START_TEST(many_pages_cost_as_much_as_one)
{
    open_pages();
    ck_assert_uint_eq(ui.rows.computed, CANARIES);
}
END_TEST

START_TEST(a_change_costs_one_row)
{
    const struct watch_sink *sink = kube_cache_sink(ui.canaries);
    int failed = 0;
    cJSON *list;

    open_pages();
    sink->changed(sink->ctx, WATCH_MODIFIED, canary(42, 2, "Failed"));
    open_pages();
    ck_assert_uint_eq(ui.rows.computed, CANARIES + 1);
    list = open_page();
    for (const cJSON *row = json_get(list, "rollouts")->child; row; row = row->next)
        if (strcmp(json_str_or(row, "phase", ""), "Failed") == 0) {
            ck_assert_str_eq(json_str_or(row, "name", ""), "app-42");
            failed++;
        }
    ck_assert_int_eq(failed, 1);
    json_free(list);
}
END_TEST

START_TEST(what_is_gone_leaves_no_row)
{
    const struct watch_sink *sink = kube_cache_sink(ui.canaries);
    cJSON *list;

    open_pages();
    sink->changed(sink->ctx, WATCH_DELETED, canary(42, 2, "Failed"));
    ck_assert_uint_eq(ui.rows.count, CANARIES - 1);
    list = open_page();
    ck_assert_int_eq(cJSON_GetArraySize(json_get(list, "rollouts")), CANARIES - 1);
    json_free(list);
}
END_TEST

START_TEST(a_deletion_between_two_pieces_loses_no_other_row)
{
    const struct watch_sink *sink = kube_cache_sink(ui.canaries);
    struct strbuf json = STRBUF_INIT;
    struct list_cursor at = {0};
    bool more = rollouts_add_piece(&json, &ui, &everybody, &at);
    cJSON *list;

    ck_assert(more);
    sink->changed(sink->ctx, WATCH_DELETED, canary(0, 2, "Failed")); /* already in the list */
    while (more)
        more = rollouts_add_piece(&json, &ui, &everybody, &at);
    list = json_parse(strbuf_str(&json), json.len, NULL);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(list, "rollouts")), CANARIES);
    json_free(list);
    strbuf_release(&json);
}
END_TEST

START_TEST(a_permission_needs_a_yes_and_lasts_30_seconds)
{
    static const struct script_step yes = {.status = 201,
                                           .body = "{\"status\":{\"allowed\":true}}"};
    static const struct script_step no = {.status = 201,
                                          .body = "{\"status\":{\"allowed\":false}}"};
    static const struct script_step failure = {.status = 500, .body = ""};
    const struct {
        int64_t at_ms;
        const struct script_step *answer;
        bool sees;
    } looks[] = {
        {0, &failure, false}, {30000, &yes, true}, {59999, &no, true}, {60000, &no, false}};
    static struct script api;
    struct ui_user user = {.limited = true};

    script_init(&api, NULL, 0);
    user.kube = kube_client_new(config, &api.client, &api.clock, NULL);
    user.rights = access_new(user.kube);
    for (int i = 0; i < COUNT(looks); i++) {
        script_init(&api, looks[i].answer, 1); /* it answers for all namespaces together */
        api.mono_ms += looks[i].at_ms;
        user_look_around(&user, ui.canaries);
        ck_assert_int_eq(user_sees(&user, "team-1"), looks[i].sees);
    }
    free(user.namespaces);
    access_free(user.rights);
    kube_client_free(user.kube);
}
END_TEST

/* ---- over sockets ---- */

static struct server *server;

static void serve(void (*visitors)(void *arg), int64_t idle_ms)
{
    struct ui_options o = ui.o;
    struct server_options listen = {.address = "127.0.0.1", .handler = ui_handle};

    o.canaries = ui.canaries;
    o.key = "key";
    o.idle_ms = idle_ms;
    listen.ctx = told = ui_new(&o);
    ck_assert_int_eq(server_start_on_loop(loop, &listen, &server), 0);
    ck_assert_uint_ne(task_spawn(loop_tasks(loop), visitors, NULL), 0);
    ck_assert_int_eq(loop_run(loop), 0);
    server_stop(server);
    ui_free(told);
}

struct stream {
    int fd;
    struct strbuf text;
};

/* HTTP/1.0, so that no chunk sizes stand between the bytes. */
static struct stream open_stream(void)
{
    static const char request[] =
        "GET /api/v1/events HTTP/1.0\r\nHost: localhost\r\nCoalmine-Key: key\r\n\r\n";
    const struct sockaddr_in to = {.sin_family = AF_INET,
                                   .sin_port = htons(server_port(server)),
                                   .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct stream s = {socket(AF_INET, SOCK_STREAM, 0), STRBUF_INIT};

    ck_assert_int_ge(s.fd, 0);
    ck_assert_int_eq(connect(s.fd, (const struct sockaddr *)&to, sizeof to), 0);
    ck_assert_int_eq(write(s.fd, request, strlen(request)), (ssize_t)strlen(request));
    return s;
}

static void read_until(struct stream *s, const char *words)
{
    while (!strstr(strbuf_str(&s->text), words)) {
        char bytes[65536];
        ssize_t len = recv(s->fd, bytes, sizeof bytes, MSG_DONTWAIT);

        ck_assert_int_ne(len, 0);
        if (len > 0)
            strbuf_add(&s->text, bytes, (size_t)len);
        else
            (void)task_sleep(loop_tasks(loop), 1);
    }
}

static void close_stream(struct stream *s)
{
    close(s->fd);
    strbuf_release(&s->text);
}

static void watch_two_changes(void *arg)
{
    const struct watch_sink *sink = kube_cache_sink(ui.canaries);
    struct stream pages[PAGES]; /* the first one never reads */

    (void)arg;
    for (int i = 0; i < PAGES; i++)
        pages[i] = open_stream();
    for (int i = 1; i < PAGES; i++)
        read_until(&pages[i], "]}\n\n");
    ck_assert_uint_eq(told->listener_count, PAGES);
    ck_assert_uint_eq(told->rows.computed, CANARIES);
    sink->changed(sink->ctx, WATCH_MODIFIED, canary(42, 2, "Failed"));
    sink->changed(sink->ctx, WATCH_MODIFIED, canary(44, 3, "Promoting"));
    for (int i = 1; i < PAGES; i++) {
        read_until(&pages[i], "\"name\":\"app-42\",\"phase\":\"Failed\"");
        read_until(&pages[i], "\"name\":\"app-44\",\"phase\":\"Promoting\"");
    }
    ck_assert_uint_eq(told->rows.computed, CANARIES + 2);
    for (int i = 0; i < PAGES; i++)
        close_stream(&pages[i]);
    ui_stop(told);
}

START_TEST(all_streams_share_one_row_for_each_change)
{
    serve(watch_two_changes, 0);
}
END_TEST

/* These changes are sent in one turn of the loop, so the page can take none of them meanwhile. */
static void fall_behind(void *arg)
{
    const struct watch_sink *sink = kube_cache_sink(ui.canaries);
    struct stream page = open_stream();
    char name[254];
    const char *list;

    (void)arg;
    read_until(&page, "]}\n\n");
    strbuf_clear(&page.text);
    for (int i = 0; i < 250; i++) {
        cJSON *added = canary(i, 2, "Progressing");

        snprintf(name, sizeof name, "%0253d", i);
        json_set_str(json_get(added, "metadata"), "name", name);
        sink->changed(sink->ctx, WATCH_ADDED, added);
    }
    read_until(&page, name);
    list = strstr(strbuf_str(&page.text), "event: list");
    ck_assert_msg(list, "no list after %zu bytes", page.text.len);
    ck_assert_int_eq((list - strbuf_str(&page.text)) / 2048 * 2, 128); /* and at most one row */
    close_stream(&page);
    ui_stop(told);
}

START_TEST(a_page_that_is_128_kib_behind_gets_a_new_list)
{
    serve(fall_behind, 0);
}
END_TEST

static void stay_and_leave(void *arg)
{
    struct stream page = open_stream();

    (void)arg;
    read_until(&page, "]}\n\n");
    told->o.idle_ms = 1;
    stream_renew(told);
    strbuf_clear(&page.text);
    read_until(&page, "]}\n\n");
    ck_assert(!told->stopping);
    close_stream(&page);
    while (!told->stopping) { /* the server learns at its next write that the page is gone */
        stream_renew(told);
        (void)task_sleep(loop_tasks(loop), 10);
    }
}

START_TEST(a_page_on_demand_ends_after_its_last_visitor)
{
    serve(stay_and_leave, 3600000);
}
END_TEST

static const struct test tests[] = {
    GROUP("ui_rows", .setup = setup, .teardown = teardown),
    TEST(many_pages_cost_as_much_as_one),
    TEST(a_change_costs_one_row),
    TEST(what_is_gone_leaves_no_row),
    TEST(a_deletion_between_two_pieces_loses_no_other_row),
    TEST(a_permission_needs_a_yes_and_lasts_30_seconds),
    TEST(all_streams_share_one_row_for_each_change),
    TEST(a_page_that_is_128_kib_behind_gets_a_new_list),
    TEST(a_page_on_demand_ends_after_its_last_visitor),
};

int main(void)
{
    return suite_run("ui_rows", tests, COUNT(tests));
}
