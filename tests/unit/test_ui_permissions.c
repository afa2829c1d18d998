/*
 * Who may see and do what in the dashboard of a real operator. The Canary shop/hidden is in a group
 * with own/mine. Eve may list only the namespace own, Bob may list shop, and admin may do anything.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/support/processes.h"
#include "tests/support/suite.h"
#include "tools/status/actions.h"
#include "tools/ui/ui.h"

#define HOST "Host: localhost\r\n"
#define KEY "Coalmine-Key: with-the-page\r\n"
#define JSON "Content-Type: application/json\r\n"
#define ADMIN "X-User: admin\r\n"
#define AS(user) HOST KEY JSON "X-User: " user "\r\n"
#define LOGIN "--ui-user-header X-User --ui-groups-header X-Groups"
#define HIDDEN "/api/v1/rollouts/shop/hidden"
#define MINE "/api/v1/rollouts/own/mine"
#define CANARIES "/apis/flagger.app/v1beta1/namespaces/"
#define CANARY CANARIES "shop/canaries/hidden"
#define RBAC "/apis/rbac.authorization.k8s.io/v1/namespaces/"
#define GROUP_WITH(ns) "coalmine.dev/group: g, coalmine.dev/group-namespaces: " ns
#define GATE "{\"gate\":\"gate\"}"
#define POLICY                                                                                     \
    "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web}, spec: {targetRef: "    \
    "{apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80}, "                    \
    "analysis: {interval: 1m, threshold: 1, iterations: 1}}}"

static const char *dashboard; /* its URL */
static const char *answer;    /* the last one, with its headers */

/* ---- the cluster ---- */

/* Grant the verbs to the user NAME, and to the group "team NAME". */
static void grant(const char *ns, const char *name, const char *verbs)
{
    live_create(TEXT(RBAC "%s/roles", ns),
                TEXT("{metadata: {name: %s}, rules: [{apiGroups: ['', flagger.app],\n"
                     " resources: [canaries, services/proxy], verbs: [%s]}]}",
                     name, verbs));
    live_create(TEXT(RBAC "%s/rolebindings", ns),
                TEXT("{metadata: {name: &n %s},\n"
                     " subjects: [{kind: User, name: *n}, {kind: Group, name: team %s}],\n"
                     " roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: *n}}",
                     name, name));
}

/*
 * The mock is the gate, and the proxy that leads to it. A gate's host must be SERVICE.NAMESPACE,
 * and libcurl asks no name server about the namespace localhost.
 */
static void setup(void)
{
    const char *port, *gate, *service;

    live_setup();
    live.environment = TEXT("HTTP_PROXY=%s", live.mock);
    port = strrchr(live.mock, ':') + 1;
    gate = TEXT("webhooks: [{name: gate, type: confirm-rollout,\n"
                " url: 'http://gates.localhost:%s/gate/check'}]",
                port);
    service = TEXT("--- {apiVersion: v1, kind: Namespace, metadata: {name: localhost}}\n"
                   "--- {apiVersion: v1, kind: Service, spec: {ports: [{port: %s}]}, metadata: {\n"
                   " name: gates, namespace: localhost, annotations: {test/backend: '%s'}}}\n",
                   port, live.mock);
    live_start_cluster(TEXT("%s%s%s", service,
                            live_application("shop", "hidden", GROUP_WITH("own"), gate),
                            live_application("own", "mine", GROUP_WITH("shop"), "")));
    grant("own", "eve", "list");
    grant("shop", "bob", "list");
    grant("shop", "ann", "list, get, patch");
    grant("localhost", "ann", "create");
}

static void start_operator(const char *options)
{
    live_start_operator(TEXT("--ui-address 127.0.0.1:0 %s", options));
    dashboard = TEXT("http://127.0.0.1:%s", live_line_after("log", "page for people is on port "));
    WAIT_UNTIL(live_object_has(CANARY, "phase"));
}

static void expect_no_action(void)
{
    ck_assert(!live_object_has(CANARY, "coalmine.dev/command"));
    ck_assert(!live_object_has(CANARY, "pause"));
    ck_assert_int_eq(mock_heard("/gate/open") + mock_heard("/gate/close"), 0);
}

/* ---- requests; HTTP/1.0 has no chunks ---- */

static int send_request(const char *method, const char *path, const char *headers, const char *body)
{
    return live_send(dashboard, TEXT("%s %s HTTP/1.0\r\n%sContent-Length: %zu\r\n\r\n%s", method,
                                     path, headers, strlen(body), body));
}

static bool says(const char *text)
{
    return strstr(answer, text) != NULL;
}

/* Read into `answer` until `last` has come, or the connection ends. */
static void read_until(int fd, const char *last)
{
    char bytes[65536];
    ssize_t len;

    answer = "";
    while (!says(last) && (len = recv(fd, bytes, sizeof bytes, 0)) > 0)
        answer = TEXT("%s%.*s", answer, (int)len, bytes);
}

/* Read a whole answer, or the first list of a stream, and return the status. */
static int read_answer(int fd)
{
    read_until(fd, "]}\n\n");
    ck_assert(says("HTTP/1.1 "));
    return atoi(answer + strlen("HTTP/1.1 "));
}

static int ask(const char *method, const char *path, const char *headers, const char *body)
{
    const int fd = send_request(method, path, headers, body), status = read_answer(fd);

    close(fd);
    return status;
}

static int open_stream(const char *headers)
{
    const int fd = send_request("GET", "/api/v1/events", headers, "");

    ck_assert_int_eq(read_answer(fd), 200);
    return fd;
}

/* A Canary cannot be paused before that. */
static void wait_until_initialized(void)
{
    WAIT_UNTIL(ask("GET", HIDDEN, AS("admin"), "") == 200 && says("\"action\":\"pause\""));
}

/* ---- every route ---- */

static const struct question {
    const char *method, *route, *below, *body;
    const char *sign; /* that admin gets and Eve does not; NULL = the route reads no Canary */
    int status_for_eve;
} questions[] = {
    {"GET", "/", "", "", NULL, 200},
    {"GET", "/api/v1/about", "", "", NULL, 200},
    {"POST", "/api/v1/play", "", "{\"yaml\":\"" POLICY "\"}", NULL, 200},
    {"GET", "/api/v1/rollouts", "", "", "hidden", 200},
    {"GET", "/api/v1/events", "", "", "hidden", 200},
    {"POST", "/api/v1/decide", "",
     "{\"namespace\":\"shop\",\"name\":\"hidden\",\"yaml\":\"" POLICY "\"}", "releases", 404},
    {"GET", "/api/v1/rollouts/", "shop/hidden", "", "hidden", 404},
    {"GET", "/api/v1/rollouts/", "own/mine", "", "hidden", 200},
    {"GET", "/api/v1/rollouts/", "shop/hidden/approve", "", "outdated", 404},
    {"POST", "/api/v1/rollouts/", "shop/hidden/open", GATE, "done", 404},
};

static const struct {
    const char *headers;
    int status;
    enum { ALL, API, POSTS } routes;
} strangers[] = {
    {"Host: other.example\r\n" KEY JSON ADMIN, 403, ALL},
    {HOST HOST KEY JSON ADMIN, 400, ALL},
    {HOST JSON ADMIN, 403, API},
    {HOST "Coalmine-Key: with-the-pages\r\n" JSON ADMIN, 403, API},
    {HOST "Coalmine-Key: With-the-page\r\n" JSON ADMIN, 403, API},
    {HOST KEY JSON, 403, API},
    {AS(""), 403, API},
    {AS("admin") ADMIN, 403, API},
    {AS("system:admin"), 403, API},
    {AS("admin") "X-Groups: a\r\nX-Groups: b\r\n", 403, API},
    {AS("admin") "Origin: http://other.example\r\n", 403, POSTS},
    {AS("admin") "Sec-Fetch-Site: same-site\r\n", 403, POSTS},
    {HOST KEY ADMIN "Content-Type: text/plain\r\n", 415, POSTS},
};

static int ask_question(const struct question *q, const char *headers)
{
    return ask(q->method, TEXT("%s%s", q->route, q->below), headers, q->body);
}

static void expect_refusals(const struct question *q)
{
    for (int i = 0; i < COUNT(strangers); i++) {
        if ((strangers[i].routes == API && strcmp(q->route, "/") == 0) ||
            (strangers[i].routes == POSTS && strcmp(q->method, "POST") != 0))
            continue;
        ck_assert_msg(ask_question(q, strangers[i].headers) == strangers[i].status,
                      "%s with\n%s%.500s", q->route, strangers[i].headers, answer);
    }
    ck_assert_msg(ask_question(q, AS("eve")) == q->status_for_eve &&
                      !says(q->sign ? q->sign : "shop/hidden"),
                  "%s for Eve: %.1000s", q->route, answer);
}

START_TEST(every_route_refuses_a_user_without_permission)
{
    start_operator(LOGIN " --record flight.db");
    for (const struct ui_route *route = ui_routes; route->path; route++) {
        bool was_asked = false;

        for (const struct question *q = questions; q < questions + COUNT(questions); q++) {
            if (strcmp(q->method, route->method) != 0 || strcmp(q->route, route->path) != 0)
                continue;
            expect_refusals(q);
            was_asked = true;
        }
        ck_assert_msg(was_asked, "add %s %s to `questions`", route->method, route->path);
    }
    expect_no_action();
    for (const struct question *q = questions; q < questions + COUNT(questions); q++) {
        WAIT_UNTIL(ask_question(q, AS("admin")) / 100 == 2); /* the record is written later */
        ck_assert_msg(!q->sign || says(q->sign), "%s for admin: %.1000s", q->route, answer);
        ck_assert(says("Cache-Control: no-store"));
    }
}
END_TEST

/* Release a version whose webhook fails. It quotes passwords, and the Canary has some too. */
static void fail_release_with_passwords(void)
{
    live_patch(CANARY,
               TEXT("{\"metadata\":{\"annotations\":{\"coalmine.dev/group\":null,"
                    "\"coalmine.dev/group-namespaces\":null}},"
                    "\"spec\":{\"analysis\":{\"threshold\":1,"
                    "\"match\":[{\"headers\":{\"x-who\":{\"exact\":\"made-up-match\"}}}],"
                    "\"webhooks\":[{\"name\":\"smoke\",\"type\":\"pre-rollout\","
                    "\"url\":\"%s/refuse?made-up\",\"metadata\":{\"pw\":\"made-up-word\"}}]}}}",
                    live.mock));
    WAIT_UNTIL(live_object_has(CANARY, "\"phase\":\"Initialized\""));
    live_patch("/apis/apps/v1/namespaces/shop/deployments/hidden",
               "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"v\":\"2\"}}}}}");
    WAIT_UNTIL(ask("GET", HIDDEN, AS("admin"), "") == 200 && says("\"reason\":\"Why\"") &&
               says("\"result\":\"rolled back\""));
}

START_TEST(only_a_login_shows_values_and_quoted_responses)
{
    start_operator(_i ? LOGIN " --record flight.db" : "--record flight.db");
    fail_release_with_passwords();
    ck_assert(says(_i ? "smoke said no: made-up-1" : "smoke said no: (hidden)"));
    ck_assert(says(_i ? "check smoke failed made-up-1" : "check smoke failed (hidden)"));
    ck_assert_int_eq(says("made-up-word") && says("made-up-match"), _i);
    for (const struct question *q = questions; !_i && q < questions + COUNT(questions); q++) {
        ask_question(q, AS("admin"));
        ck_assert_msg(!says("made-up"), "%s%s: %.300s", q->route, q->below,
                      strstr(answer, "made-up"));
    }
    ck_assert_str_eq(live_shell("cat flight.db* | grep -c made-up-match; true"), "0\n");
}
END_TEST

/* ---- seeing ---- */

START_TEST(a_stream_has_only_the_changes_that_its_user_may_see)
{
    int eve, bob;

    start_operator(LOGIN);
    eve = open_stream(AS("eve"));
    bob = open_stream(AS("bob"));
    live_patch(CANARY, "{\"spec\":{\"analysis\":{\"threshold\":3}}}");
    read_until(bob, "hidden");
    ck_assert_int_eq(live_ask("DELETE", TEXT("%s" CANARY, live.api), "", NULL), 200);
    read_until(bob, "event: gone");
    ck_assert_int_eq(
        live_ask("DELETE", TEXT("%s" CANARIES "own/canaries/mine", live.api), "", NULL), 200);
    read_until(eve, "\"name\":\"mine\"}\n");
    ck_assert(says("event: gone"));
    ck_assert(!says("hidden"));
    close(eve);
    close(bob);
}
END_TEST

START_TEST(a_user_reads_with_their_own_permissions)
{
    live_create(
        CANARIES "shop/metrictemplates",
        TEXT("{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: m},\n"
             " spec: {query: hidden_query, provider: {type: prometheus, address: '%s'}}}",
             live.mock));
    live_patch(CANARY, "{\"spec\":{\"analysis\":{\"metrics\":"
                       "[{\"name\":\"m\",\"templateRef\":{\"name\":\"m\"},\"threshold\":1}]}}}");
    start_operator(LOGIN);
    WAIT_UNTIL(ask("GET", HIDDEN, AS("admin"), "") == 200 && says("hidden-primary-")); /* a pod */
    ck_assert(says("hidden_query"));
    ck_assert_int_eq(ask("GET", HIDDEN, AS("bob"), ""), 200);
    ck_assert(!says("hidden-primary-") && !says("hidden_query"));
}
END_TEST

START_TEST(flags_choose_the_namespace_and_the_host_names)
{
    start_operator("--namespace shop --ui-host releases.example");
    ck_assert_int_eq(ask("GET", HIDDEN, "Host: releases.example\r\n" KEY, ""), 200);
    ck_assert_int_eq(ask("GET", HIDDEN, "Host: releases.exam\r\n" KEY, ""), 403);
    ck_assert_int_eq(ask("GET", MINE, HOST KEY, ""), 404);
}
END_TEST

/* ---- acting ---- */

static void expect_read_only(const char *headers)
{
    WAIT_UNTIL(ask("GET", HIDDEN, headers, "") == 200);
    ck_assert(!says("\"allowed\":true"));
    for (enum action a = 0; a < ACTION_COUNT; a++) {
        ck_assert_int_eq(ask("POST", TEXT(HIDDEN "/%s", action_name(a)), headers, GATE), 403);
        ck_assert(says("this dashboard is read-only"));
    }
    expect_no_action();
}

START_TEST(a_dashboard_without_authentication_obeys_nobody)
{
    start_operator("");
    expect_read_only(AS("admin"));
}
END_TEST

START_TEST(the_local_dashboard_is_on_loopback_and_can_be_read_only)
{
    live_start("log", "ui --kubeconfig kubeconfig --port 0 --read-only");
    dashboard = live_line_after("log", "http://");
    live_shell(TEXT("grep ': 0100007F:%04X ' /proc/net/tcp", atoi(strrchr(dashboard, ':') + 1)));
    expect_read_only(TEXT(HOST JSON "Coalmine-Key: %s\r\n", live_line_after("log", "#key=")));
}
END_TEST

START_TEST(a_viewer_may_take_no_action)
{
    start_operator(LOGIN);
    wait_until_initialized();
    for (enum action a = 0; a < ACTION_COUNT; a++) {
        const int status = ask("POST", TEXT(HIDDEN "/%s", action_name(a)), AS("bob"), GATE);

        if (a == ACTION_PAUSE || a >= ACTION_OPEN)
            ck_assert_msg(status == 403 && says("you do not have permission"), "%s", answer);
        else
            ck_assert_int_eq(status, 409); /* there is no release */
    }
    expect_no_action();
}
END_TEST

/* Eve sends all of these, so the permissions of one row must not outlast its groups. */
static const struct {
    const char *header;
    int status; /* of an action */
} memberships[] = {
    {"X-Groups: team bob", 403},
    {"X-Groups: other, team ann,last", 202},
    {"X-Groups: ann,team,team anna", 404},
    {"X-Groups: system:masters", 404},
    {"X-Groups: team bob,\t system:masters ,", 403},
    {"Impersonate-Group: system:masters", 404},
    {"X-Forwarded-Groups: system:masters", 404},
};

static const struct {
    const char *options, *groups;
    int status;
} listed_groups[] = {
    {"--ui-group 'team bob'", "team ann, team bob",
     403}, /* only Bob's team counts, which may look */
    {"--ui-group 'team bob' --ui-group 'team ann'", "other, team ann", 202},
    {"--ui-group 'team bob'", "system:masters", 404},
    {"--ui-group system:masters", "system:masters", 202},
};

START_TEST(only_the_listed_groups_count)
{
    start_operator(TEXT(LOGIN " %s", listed_groups[_i].options));
    ck_assert_int_eq(ask("POST", HIDDEN "/open",
                         TEXT(AS("eve") "X-Groups: %s\r\n", listed_groups[_i].groups), GATE),
                     listed_groups[_i].status);
}
END_TEST

START_TEST(a_system_group_counts_only_if_it_is_listed)
{
    start_operator(_i ? LOGIN " --ui-system-group system:a --ui-system-group system:masters"
                      : LOGIN " --ui-system-group system:master");
    ck_assert_int_eq(ask("POST", HIDDEN "/open", AS("eve") "X-Groups: a, system:masters\r\n", GATE),
                     _i ? 202 : 404);
}
END_TEST

START_TEST(a_user_has_the_permissions_of_the_groups_that_the_proxy_names)
{
    const bool reads_groups = _i == 0;
    int opened = 0;

    start_operator(reads_groups ? LOGIN : "--ui-user-header X-User");
    for (int i = 0; i < COUNT(memberships); i++) {
        const char *headers = TEXT(AS("eve") "%s\r\n", memberships[i].header);
        const int status = reads_groups ? memberships[i].status : 404;

        ck_assert_msg(ask("POST", HIDDEN "/open", headers, GATE) == status, "%s%s", headers,
                      answer);
        opened += status == 202;
        ck_assert_int_eq(mock_heard("/gate/open"), opened);
        ck_assert_int_eq(ask("GET", HIDDEN, headers, ""), status == 404 ? 404 : 200);
        close(open_stream(headers));
        ck_assert_int_eq(says("hidden"), status != 404);
    }
}
END_TEST

/* The dashboard remembers a permission for 30 seconds. */
START_TEST(the_api_server_refuses_an_action_whose_permission_was_just_revoked)
{
    start_operator(LOGIN);
    wait_until_initialized();
    ck_assert_int_eq(ask("GET", HIDDEN, AS("ann"), ""), 200);
    ck_assert(says("\"allowed\":true") && !says("\"allowed\":false"));
    for (int i = 0; i < 2; i++)
        live_patch(TEXT(RBAC "%s/roles/ann", i ? "shop" : "localhost"),
                   "{\"rules\":[{\"apiGroups\":[\"flagger.app\"],\"resources\":[\"canaries\"],"
                   "\"verbs\":[\"list\",\"get\"]}]}");
    ck_assert_int_eq(ask("POST", HIDDEN "/pause", AS("ann"), "{}"), 403);
    ck_assert_int_eq(ask("POST", HIDDEN "/open", AS("ann"), GATE), 403);
    expect_no_action();
}
END_TEST

START_TEST(a_gate_may_share_its_name_with_another_webhook)
{
    live_patch(CANARY, TEXT("{\"spec\":{\"analysis\":{\"webhooks\":["
                            "{\"name\":\"gate\",\"type\":\"pre-rollout\",\"url\":\"%s\"},"
                            "{\"name\":\"gate\",\"type\":\"confirm-promotion\","
                            "\"url\":\"http://gates.localhost%s/gate/check\"}]}}}",
                            live.mock, strrchr(live.mock, ':')));
    start_operator(LOGIN);
    ck_assert_int_eq(ask("POST", HIDDEN "/open", AS("bob"), GATE), 403);
    ck_assert_int_eq(ask("POST", HIDDEN "/open", AS("ann"), GATE), 202);
    ck_assert_int_eq(mock_heard("/gate/open"), 1);
}
END_TEST

/* ---- limits ---- */

START_TEST(each_limit_allows_its_value_and_no_more)
{
    int streams[64];

    start_operator(LOGIN);
    for (int over = 0; over < 2; over++) {
        const char *body = TEXT("%*s", (256 << 10) + over, GATE);
        const char *reason = TEXT("{\"gate\":\"gate\",\"reason\":\"%0*d\"}", 900 + over, 0);

        ck_assert_int_eq(ask("POST", HIDDEN "/open", AS("admin"), body), over ? 413 : 202);
        ck_assert_int_eq(ask("POST", HIDDEN "/open", AS("admin"), reason), over ? 400 : 202);
    }
    ck_assert_int_eq(ask("GET", "/", TEXT(HOST "Cookie2: %024000d\r\n", 0), ""), 200);
    ck_assert_int_eq(ask("GET", "/", TEXT(HOST "Cookie2: %033000d\r\n", 0), ""), 431);
    for (int i = 0; i < COUNT(streams); i++)
        streams[i] = open_stream(AS("bob"));
    ck_assert_int_eq(ask("GET", "/api/v1/events", AS("bob"), ""), 503);
    for (int i = 0; i < COUNT(streams); i++)
        close(streams[i]);
}
END_TEST

static const struct test tests[] = {
    GROUP("dashboard", .setup = setup, .teardown = live_teardown, .timeout_s = 300),
    TEST(every_route_refuses_a_user_without_permission),
    TEST_TIMES(only_a_login_shows_values_and_quoted_responses, 2),
    TEST(a_stream_has_only_the_changes_that_its_user_may_see),
    TEST(a_user_reads_with_their_own_permissions),
    TEST(flags_choose_the_namespace_and_the_host_names),
    TEST(a_dashboard_without_authentication_obeys_nobody),
    TEST(the_local_dashboard_is_on_loopback_and_can_be_read_only),
    TEST_EACH(only_the_listed_groups_count, listed_groups),
    TEST_TIMES(a_system_group_counts_only_if_it_is_listed, 2),
    TEST(a_viewer_may_take_no_action),
    TEST_TIMES(a_user_has_the_permissions_of_the_groups_that_the_proxy_names, 2),
    TEST(the_api_server_refuses_an_action_whose_permission_was_just_revoked),
    TEST(a_gate_may_share_its_name_with_another_webhook),
    TEST(each_limit_allows_its_value_and_no_more),
};

int main(void)
{
    return suite_run("ui permissions", tests, COUNT(tests));
}
