/* The simulated cluster: rights, faults, observers, forks, and the same bytes from one seed. */
#include "testbed/simkube/controllers.h"
#include "testbed/simkube/faults.h"
#include "tests/support/simkube_calls.h"
#include "tests/support/suite.h"

START_TEST(rights_come_from_roles)
{
    ck_assert_int_eq(ask_as("jane", "GET", APPS "/deployments/web", NULL, NULL), 403);
    ck_assert_str_eq(text("message", NULL, NULL),
                     "deployments.apps \"web\" is forbidden: User \"jane\" cannot get resource "
                     "\"deployments\" in API group \"apps\" in "
                     "the namespace \"default\"");
    ck_assert_int_eq(ask("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles",
                         "{\"metadata\":{\"name\":\"r\"},\"rules\":[{\"apiGroups\":[\"apps\"],"
                         "\"resources\":[\"deployments\"],\"verbs\":[\"get\"]}]}"),
                     201);
    ck_assert_int_eq(ask("POST",
                         "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings",
                         "{\"metadata\":{\"name\":\"r\"},\"subjects\":[{\"kind\":\"User\",\"name\":"
                         "\"jane\"}],\"roleRef\":{\"kind\":\"Role\",\"name\":"
                         "\"r\"}}"),
                     201);
    ck_assert_int_eq(ask_as("jane", "GET", APPS "/deployments/web", NULL, NULL), 404);
    ck_assert_int_eq(ask_as("jane", "GET", APPS "/deployments", NULL, NULL), 403);
    ck_assert_int_eq(ask_as("jane", "PATCH", APPS "/deployments/web/status", MERGE, "{}"), 403);
}
END_TEST

START_TEST(each_fault_happens_and_does_what_it_says)
{
    struct simkube_faults faults = {.seed = 3,
                                    .conflict = 100,
                                    .throttle = 100,
                                    .server_error = 100,
                                    .cut_before = 100,
                                    .cut_after = 100};
    unsigned seen[FATE_COUNT] = {0};

    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    simkube_set_faults(k, &faults);
    for (int i = 0; i < 300; i++) {
        char body[64];
        struct simkube_request req = {.user = "admin",
                                      .method = "PATCH",
                                      .target = NS "/configmaps/a",
                                      .content_type = MERGE,
                                      .body = body};
        struct simkube_reply reply;
        struct simkube_fate fate;
        uint64_t before = simkube_version(k);
        bool answered;

        snprintf(body, sizeof(body), "{\"data\":{\"x\":\"v%d\"}}", i);
        req.body_len = strlen(body);
        fate = simkube_draw_fate(k, &req);
        answered = simkube_call_fated(k, now_ms, &fate, &req, &reply);
        seen[fate.kind]++;
        ck_assert_int_eq(answered, fate.kind != FATE_CUT_BEFORE && fate.kind != FATE_CUT_AFTER);
        ck_assert_uint_eq(simkube_version(k) - before,
                          fate.kind == FATE_FINE || fate.kind == FATE_CUT_AFTER);
        if (fate.kind == FATE_THROTTLE)
            ck_assert(reply.status == 429 && reply.retry_after_s > 0);
        if (fate.kind == FATE_CONFLICT)
            ck_assert_int_eq(reply.status, 409);
        simkube_reply_release(&reply);
    }
    for (int kind = FATE_FINE; kind <= FATE_CUT_AFTER; kind++)
        ck_assert_uint_gt(seen[kind], 5);
}
END_TEST

START_TEST(a_read_that_fails_never_says_that_nothing_is_there)
{
    struct simkube_faults faults = {.seed = 3, .read_error = 1000};
    struct simkube_request req = {.user = "admin", .method = "GET", .target = NS "/configmaps/a"};

    simkube_set_faults(k, &faults);
    for (int i = 0; i < 30; i++) {
        struct simkube_fate fate = simkube_draw_fate(k, &req);
        struct simkube_reply reply;

        ck_assert(simkube_call_fated(k, now_ms, &fate, &req, &reply));
        ck_assert_msg(reply.status == 403 || reply.status >= 500, "status %d", reply.status);
        simkube_reply_release(&reply);
    }
}
END_TEST

START_TEST(a_stale_list_shows_an_older_state_and_a_get_does_not)
{
    struct simkube_request list = {.user = "admin", .method = "GET", .target = NS "/configmaps"};
    struct simkube_request get = {.user = "admin", .method = "GET", .target = NS "/configmaps/a"};
    struct simkube_fate fate = {.kind = FATE_STALE_LIST, .draw = 1}; /* two versions back */
    struct simkube_reply reply;

    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    for (int i = 0; i < 3; i++) {
        char body[64];

        snprintf(body, sizeof(body), "{\"data\":{\"x\":\"v%d\"}}", i);
        ck_assert_int_eq(patch(NS "/configmaps/a", MERGE, body), 200);
    }
    ck_assert(simkube_call_fated(k, now_ms, &fate, &list, &reply));
    ck_assert_int_eq(reply.status, 200);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&reply.body), "\"x\":\"v0\""));
    simkube_reply_release(&reply);
    ck_assert(simkube_call_fated(k, now_ms, &fate, &get, &reply));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&reply.body), "\"x\":\"v2\""));
    simkube_reply_release(&reply);
}
END_TEST

START_TEST(a_late_request_lands_although_nobody_waits)
{
    struct simkube_request req = {.user = "admin",
                                  .method = "POST",
                                  .target = NS "/configmaps",
                                  .body = config_a,
                                  .body_len = sizeof(config_a) - 1};

    ck_assert_int_eq(simkube_post_late(k, now_ms + 90000, &req), 0);
    later(89999);
    ck_assert_ptr_null(simkube_get(k, "", "configmaps", "default", "a"));
    later(1);
    ck_assert_ptr_nonnull(simkube_get(k, "", "configmaps", "default", "a"));
}
END_TEST

static void note_write(void *ctx, const struct simkube_write *w)
{
    struct strbuf *b = ctx;

    if (strncmp(w->user, "system:", 7) != 0)
        strbuf_addf(b, "%s %d %s/%s %s/%s %d%d;", w->user, (int)w->verb, w->resource,
                    w->subresource, w->namespace_name, w->name, w->before != NULL,
                    w->after != NULL);
}

START_TEST(observers_see_every_write_with_both_states)
{
    struct strbuf b = STRBUF_INIT;

    ck_assert_int_eq(simkube_observe(k, note_write, &b), 0);
    ask("POST", APPS "/deployments", deployment("web", 1, "x:1"));
    patch(APPS "/deployments/web", MERGE, "{\"spec\":{\"replicas\":2}}");
    patch(APPS "/deployments/web/status", MERGE, "{\"status\":{\"replicas\":7}}");
    ask("DELETE", APPS "/deployments/web", NULL);
    ck_assert_str_eq(
        strbuf_str(&b),
        "admin 0 deployments/ default/web 01;admin 1 deployments/ default/web 11;"
        "admin 1 deployments/status default/web 11;admin 2 deployments/ default/web 10;");
    strbuf_release(&b);
}
END_TEST

static char *whole_life(uint64_t seed)
{
    struct simkube_config config = {.seed = seed, .start_ms = 1767225600000};
    struct simkube_request list = {.user = "admin", .method = "GET", .target = "/api/v1/pods"};
    struct simkube_reply reply;
    char *out;

    k = simkube_new(&config);
    now_ms = config.start_ms;
    ask("POST", APPS "/deployments", deployment("web", 3, "x:1"));
    later(5000);
    patch(APPS "/deployments/web", MERGE,
          "{\"spec\":{\"template\":{\"metadata\":{\"labels\":{\"app\":\"web\",\"v\":\"2\"}}}}}");
    later(700);
    simkube_call(k, now_ms, &list, &reply);
    out = strbuf_detach(&reply.body);
    simkube_free(k);
    k = NULL;
    return out;
}

START_TEST(a_fork_lives_on_its_own)
{
    struct simkube *first = k, *second;

    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 2, "x:1")), 201);
    later(500); /* pods are starting in both */
    second = simkube_fork(first, 9);
    ck_assert_ptr_nonnull(second);
    ck_assert_uint_eq(simkube_version(first), simkube_version(second));
    later(5000);
    ck_assert_int_eq(ask("DELETE", APPS "/deployments/web", NULL), 200);
    later(5000);
    ck_assert_ptr_null(simkube_get(first, "apps", "deployments", "default", "web"));
    k = second;
    later(5000);
    expect_deployment("web", 2, "NewReplicaSetAvailable");
    ck_assert_int_eq(ask("GET", APPS "/deployments?watch=1&resourceVersion=1", NULL), 200);
    simkube_free(first); /* what it lent stays */
    patch(APPS "/deployments/web", MERGE, "{\"spec\":{\"replicas\":3}}");
    later(5000);
    expect_deployment("web", 3, "NewReplicaSetAvailable");
    ck_assert_int_eq(ask("DELETE", APPS "/deployments/web", NULL), 200);
    later(5000);
    ck_assert_int_eq(ask("GET", NS "/pods", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 0);
}
END_TEST

START_TEST(one_seed_gives_the_same_bytes)
{
    char *a = whole_life(1), *b = whole_life(1), *c = whole_life(2);

    ck_assert_str_eq(a, b);
    ck_assert_str_ne(a, c);
    free(a);
    free(b);
    free(c);
}
END_TEST

static const struct test tests[] = {
    GROUP("faults", .setup = setup, .teardown = teardown),
    TEST(rights_come_from_roles),
    TEST(each_fault_happens_and_does_what_it_says),
    TEST(a_read_that_fails_never_says_that_nothing_is_there),
    TEST(a_stale_list_shows_an_older_state_and_a_get_does_not),
    TEST(a_late_request_lands_although_nobody_waits),
    TEST(observers_see_every_write_with_both_states),
    TEST(a_fork_lives_on_its_own),
    GROUP("sameness"),
    TEST(one_seed_gives_the_same_bytes),
};

int main(void)
{
    return suite_run("simkube faults", tests, COUNT(tests));
}
