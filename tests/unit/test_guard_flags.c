/*
 * The guards of the operator and the load tester, from the command line to the refusal.
 *
 * With arguments, this suite is `coalmine operator` with two probes. One counts the turns of the
 * event loop. The other makes the mock count as a metadata service, so that no test names a real
 * one.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "adapters/base/clock.h"
#include "adapters/http/poller.h"
#include "tests/support/certificates.h"
#include "tests/support/processes.h"
#include "tests/support/suite.h"
#include "tools/cli/verbs.h"

#define CANARY(ns, name) "/apis/flagger.app/v1beta1/namespaces/" ns "/canaries/" name
#define DEPLOYMENT(ns, name) "/apis/apps/v1/namespaces/" ns "/deployments/" name
#define METRIC "metrics: [{name: m, templateRef: {name: m, namespace: default}, threshold: 1}]"
#define AVAILABLE "providers are available"

/* ---- the probes; tests.mk gives the linker --wrap for them ---- */

enum { TURNS_FD = 9 }; /* gets a byte for each turn */

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names */
int __real_poller_wait(struct poller *p, int ms, void (*on_event)(void *, uint32_t));
int __wrap_poller_wait(struct poller *p, int ms, void (*on_event)(void *, uint32_t));
struct http_options __real_proxies_of_environment(void);
struct http_options __wrap_proxies_of_environment(void);

int __wrap_poller_wait(struct poller *p, int ms, void (*on_event)(void *, uint32_t))
{
    return write(TURNS_FD, ".", 1) == 1 ? __real_poller_wait(p, ms, on_event) : -EIO;
}

struct http_options __wrap_proxies_of_environment(void)
{
    struct http_options options = __real_proxies_of_environment();

    options.refused = getenv("METADATA_ADDRESS");
    return options;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static const char *start_operator_with_probes(const char *options)
{
    live.program = TEXT("/proc/%d/exe", (int)getpid());
    return live_start_operator(TEXT("%s %d>>turns", options, TURNS_FD));
}

static int run_operator(int argc, const char *const *argv)
{
    struct args args;
    int rc = args_parse(&verb_operator, argc, argv, &args);

    if (rc != 0)
        return rc;
    rc = verb_operator.run(&args);
    args_release(&args);
    return rc;
}

/* ---- what the tests share ---- */

static int64_t mono_ms(void)
{
    return clock_real()->mono_ms(clock_real()->self);
}

static bool logged(const char *text)
{
    return strstr(live_read("log"), text) != NULL;
}

static const char *template_of(const char *address, const char *more)
{
    return TEXT("--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: m},\n"
                " spec: {query: up, provider: {type: prometheus, address: '%s', %s}}}\n",
                address, more);
}

/* Start a cluster in which the Canary a/web uses a template of the namespace default. */
static void start_cluster(const char *address, const char *more)
{
    live_start_cluster(TEXT("%s%s", template_of(TEXT("%s/template", address), more),
                            live_application("a", "web", "", METRIC)));
}

/* Wait until the operator has tried the template. Returns false if its request timed out. */
static bool await_trial(void)
{
    WAIT_UNTIL(logged(AVAILABLE) || logged("not avail") || logged("invalid canary spec"));
    return !logged("deadline exceeded");
}

/* Wait until the operator has tried the template. It must refuse with this text, unless NULL. */
static void expect_refusal(const char *refusal)
{
    (void)await_trial();
    ck_assert_msg(logged(refusal ? refusal : AVAILABLE), "%.2000s", live_read("log"));
    ck_assert_int_eq(mock_heard("/template") == 0, refusal != NULL);
}

/* Sum the series of /metrics that begin with `prefix`. */
static long sum_of(const char *url, const char *prefix)
{
    long sum = 0;

    ck_assert_int_eq(live_ask("GET", TEXT("%s/metrics", url), "", NULL), 200);
    for (const char *at = live.body; (at = strstr(at, TEXT("\n%s", prefix))) != NULL; at++)
        sum += atol(strchr(at, ' '));
    return sum;
}

static void visit_dashboard(void)
{
    const char *url = TEXT("http://127.0.0.1:%s/api/v1/rollouts",
                           live_line_after("log", "the page for people is on port "));

    ck_assert_int_eq(live_ask("GET", url, "Coalmine-Key: with-the-page", NULL), 200);
}

/* ---- the network ---- */

START_TEST(a_metadata_service_is_refused_without_the_flag)
{
    start_cluster(live.mock, "");
    live.environment = "METADATA_ADDRESS=127.0.0.1";
    start_operator_with_probes(_i ? "--allow-link-local" : "");
    expect_refusal(_i ? NULL : "refused: a link-local or metadata address");
}
END_TEST

/* The options get the port of the template's server, which stands for a sidecar. */
static const struct {
    const char *before, *after, *refusal;
} sidecars[] = {
    {"--cluster-name ", "", "add --allow-loopback="},
    {"--allow-loopback 1 --cluster-name ", "", "add --allow-loopback="},
    {"--allow-loopback 1,", "", NULL},
    {"--allow-loopback ", " --allow-loopback 1", NULL},
    {"--metrics-server http://127.0.0.1:", "", NULL},
    {"--profile flagger-1.44 --cluster-name ", "", NULL},
};

START_TEST(in_a_pod_loopback_is_allowed_by_port)
{
    const struct server_options listen = {.address = "127.0.0.1", .handler = mock_answer};
    struct server *sidecar;

    ck_assert_int_eq(server_start_thread(&listen, &sidecar), 0);
    start_cluster(TEXT("http://127.0.0.1:%u", server_port(sidecar)), "");
    live.environment = "KUBERNETES_SERVICE_HOST=127.0.0.1"; /* its kubeconfig still counts */
    live_start_operator(
        TEXT("%s%u%s", sidecars[_i].before, server_port(sidecar), sidecars[_i].after));
    expect_refusal(sidecars[_i].refusal);
    server_stop(sidecar);
}
END_TEST

static const char *const reaches[] = {"--allow-link-local", "", "--allow-link-local --dry-run"};

/* The mock is the proxy, so that a refusal makes libcurl try no other address of the name. */
START_TEST(the_dashboard_asks_only_the_gates_that_the_operator_may_call)
{
    const char *gate = TEXT("webhooks: [{name: g, type: confirm-rollout,\n"
                            " url: 'http://gates.localhost%s/gate/check'}]",
                            strrchr(live.mock, ':'));

    live_start_cluster(live_application("a", "web", "", gate));
    live.environment = TEXT("METADATA_ADDRESS=127.0.0.1 HTTP_PROXY=%s", live.mock);
    start_operator_with_probes(TEXT("--ui-address 127.0.0.1:0 %s", reaches[_i]));
    visit_dashboard(); /* its answer waits for the gates */
    WAIT_UNTIL(_i > 0 || mock_heard("/gate/") > 0);
    ck_assert_int_eq(mock_heard("/gate/") > 0, _i == 0);
}
END_TEST

START_TEST(the_operator_does_not_call_its_own_dashboard)
{
    start_cluster(live.mock, "");
    /* While the primary is not ready, each tick tries the template again. */
    live_patch(DEPLOYMENT("a", "web"),
               "{\"spec\":{\"template\":{\"metadata\":{\"labels\":{\"test/ready\":\"never\"}}}}}");
    live_start_operator("--ui-address 127.0.0.1:0 --allow-link-local");
    live_patch("/apis/flagger.app/v1beta1/namespaces/default/metrictemplates/m",
               TEXT("{\"spec\":{\"provider\":{\"address\":\"http://127.0.0.1:%s\"}}}",
                    live_line_after("log", "the page for people is on port ")));
    ck_assert_ptr_nonnull(
        strstr(live_line_after("log", "not avail"), "refused: the operator's own page"));
}
END_TEST

static void answer_with_private_page(void *ctx, struct server_call *call)
{
    call_answer(call, *(const int *)ctx, "text/plain", "salary=made-up", strlen("salary=made-up"));
}

static const struct {
    const char *options;
    int status;
    bool is_quoted;
} pages[] = {
    {"", 200, false}, {"", 399, false}, {"", 400, true}, {"--profile flagger-1.44", 200, true}};

START_TEST(only_an_error_response_is_quoted)
{
    int status = pages[_i].status;
    const struct server_options listen = {
        .address = "127.0.0.1", .handler = answer_with_private_page, .ctx = &status};
    struct server *server;
    const char *url;

    ck_assert_int_eq(server_start_thread(&listen, &server), 0);
    url = TEXT("http://127.0.0.1:%u", server_port(server));
    start_cluster(url, "");
    live_start_operator(TEXT("--event-webhook %s %s", url, pages[_i].options));
    WAIT_UNTIL(logged("not avai") && (status == 200 || logged("error sending event to webhook")));
    ck_assert_msg(logged("made-up") == pages[_i].is_quoted, "%.2000s", live_read("log"));
    server_stop(server);
}
END_TEST

static const struct {
    const char *name, *field, *environment, *refusal;
} certificates[] = {
    {"IP:127.0.0.1", "", "", "unknown authority"},
    {"IP:127.0.0.1", "insecureSkipVerify: false", "", "unknown authority"},
    {"IP:127.0.0.1", "insecureSkipVerify: true", "", NULL},
    {"IP:127.0.0.1", "", "SSL_CERT_FILE=cas/ca.pem", NULL},
    {"IP:127.0.0.1", "", "SSL_CERT_DIR=cas", NULL},
    {"DNS:other", "", "SSL_CERT_FILE=cas/ca.pem", "failed to verify certificate"},
};

static struct server *start_tls_mock(const char *name)
{
    struct certificates made = certificates_make(name, false);
    const struct server_options listen = {.address = "127.0.0.1",
                                          .handler = mock_answer,
                                          .cert_pem = TEXT("%s", made.server_cert),
                                          .key_pem = TEXT("%s", made.server_key)};
    struct server *server;

    ck_assert_int_eq(server_start_thread(&listen, &server), 0);
    live_shell("mkdir cas");
    live_write("cas/ca.pem", made.ca);
    certificates_release(&made);
    return server;
}

START_TEST(a_template_verifies_its_server_unless_it_says_otherwise)
{
    struct server *server;

    /* On a busy machine, loading the system's certificates can outlast the request's timeout. */
    for (int tries = 1;; tries++) {
        server = start_tls_mock(certificates[_i].name);
        start_cluster(TEXT("https://127.0.0.1:%u", server_port(server)), certificates[_i].field);
        live.environment = certificates[_i].environment;
        live_start_operator("");
        if (await_trial() || tries == 10)
            break;
        server_stop(server);
        live_teardown();
        live_setup();
    }
    expect_refusal(certificates[_i].refusal);
    server_stop(server);
}
END_TEST

static void write_kubeconfig(const struct server *server, const char *cluster, const char *user)
{
    live_write("kubeconfig",
               TEXT("{current-context: a, contexts: [{name: a, context: {cluster: c, user: u}}],\n"
                    " clusters: [{name: c, cluster: {server: 'https://127.0.0.1:%u', %s}}],\n"
                    " users: [{name: u, user: {%s}}]}\n",
                    server_port(server), cluster, user));
}

static const char *const trusts[] = {"", "certificate-authority: cas/ca.pem",
                                     "insecure-skip-tls-verify: true"};

START_TEST(only_a_trusted_api_server_gets_the_token)
{
    struct server *server = start_tls_mock("IP:127.0.0.1");

    write_kubeconfig(server, trusts[_i], "token: made-up");
    live_start_operator("");
    WAIT_UNTIL(mock_heard("Bearer made-up") > 0 || logged("unknown authority"));
    ck_assert_int_eq(mock_heard("Bearer made-up") > 0, *trusts[_i] != '\0');
    server_stop(server);
}
END_TEST

/* No name server is asked for a name with an empty label, so only the proxy can answer. */
START_TEST(the_environment_chooses_the_proxy)
{
    start_cluster("http://no..name", "");
    live.environment = TEXT("HTTP_PROXY=%s NO_PROXY=%s", live.mock, _i ? "name" : "other");
    live_start_operator("");
    expect_refusal(_i ? "no such host" : NULL);
}
END_TEST

/* ---- passwords ---- */

START_TEST(passwords_of_the_command_line_are_redacted_whoever_quotes_them)
{
    const char *host = live.mock + strlen("http://");

    start_cluster(TEXT("%s/refuse", live.mock), "");
    live.environment =
        TEXT("HTTP_PROXY=http://u:made-up-1@%s HTTPS_PROXY=http://u:made-up-2@%s", host, host);
    live.mock = TEXT("http://u:made-up-3@%s", host);
    live_start_operator(TEXT("--metrics-header X-Api-Key:made-up-4 --slack-token made-up-5 "
                             "--slack-channel c --slack-url http://u:made-up-6@%s "
                             "--slack-proxy-url http://u:made-up-7@%s "
                             "--event-webhook http://u:made-up-8@%s",
                             host, host, host));
    WAIT_UNTIL(logged("made-up-9"));
    for (int i = 1; i < 9; i++)
        ck_assert_msg(!logged(TEXT("made-up-%d", i)), "password %d is in the log", i);
}
END_TEST

START_TEST(the_token_of_a_file_is_redacted)
{
    live_start_cluster(
        live_application("a", "web", "", "metrics: [{name: request-success-rate, threshold: 1}]"));
    live_write("token", "made-up-1\n");
    live.mock = TEXT("%s/refuse", live.mock);
    live_start_operator("--metrics-token-file token");
    WAIT_UNTIL(logged("made-up-9") && logged("unreachable"));
    ck_assert(logged("it refuses the token"));
    ck_assert(!logged("made-up-1"));
}
END_TEST

START_TEST(the_errors_of_a_credential_plugin_are_redacted)
{
    struct server *server = start_tls_mock("IP:127.0.0.1");

    write_kubeconfig(server, "",
                     "exec: {apiVersion: client.authentication.k8s.io/v1, command: /bin/sh,\n"
                     " args: [-c, 'echo token=made-up is too old >&2; exit 1']}");
    live_start_operator("");
    WAIT_UNTIL(logged("is too old"));
    ck_assert(!logged("made-up"));
    server_stop(server);
}
END_TEST

START_TEST(the_credentials_of_the_metrics_server_go_to_no_address_of_a_team)
{
    start_cluster(live.mock, "");
    if (_i)
        live_patch(CANARY("a", "web"),
                   TEXT("{\"spec\":{\"metricsServer\":\"%s/template\",\"analysis\":{\"metrics\":"
                        "[{\"name\":\"request-success-rate\",\"threshold\":1}]}}}",
                        live.mock));
    live_start_operator("--metrics-header Authorization:made-up");
    expect_refusal(NULL);
    WAIT_UNTIL(mock_heard("/api/v1/query made-up") > 0);
    ck_assert_int_eq(mock_heard("/template/api/v1/query made-up"), 0);
}
END_TEST

/* ---- what the operator may touch ---- */

static const struct {
    const char *options, *refusal;
} references[] = {
    {"", NULL},
    {"--no-cross-namespace-refs", "cross-namespace references are blocked"},
    {"--no-cross-namespace-refs --profile flagger-1.44", "cross-namespace references are blocked"},
    {"--deviate own-namespace", "cross-namespace references are blocked"},
    {"--deviate own-namespace --allow-cross-namespace-refs", NULL},
};

START_TEST(a_flag_forbids_the_templates_of_other_namespaces)
{
    start_cluster(live.mock, "");
    live_start_operator(references[_i].options);
    expect_refusal(references[_i].refusal);
}
END_TEST

static const struct {
    const char *options, *refusal;
} sharings[] = {
    {"", "add default to the chart's value sharedNamespaces"},
    {"--shared-namespaces a,defaults", "add default to the chart's value sharedNamespaces"},
    {"--shared-namespaces a,default", NULL},
    {"--allow-cross-namespace-refs", NULL},
    {"--profile flagger-1.44", NULL},
};

START_TEST(a_flag_shares_the_credentials_of_a_namespace)
{
    start_cluster(live.mock, "headers: {X-Tenant: [made-up]}");
    live_start_operator(sharings[_i].options);
    WAIT_UNTIL(logged(AVAILABLE) || logged("is held"));
    ck_assert_msg(logged(sharings[_i].refusal ? sharings[_i].refusal : AVAILABLE), "%.2000s",
                  live_read("log"));
    ck_assert_int_eq(mock_heard("/template") == 0, sharings[_i].refusal != NULL);
}
END_TEST

START_TEST(the_operator_of_one_namespace_leaves_the_others_alone)
{
    live_start_cluster(
        TEXT("%s%s", live_application("a", "web", "", ""), live_application("b", "web", "", "")));
    live_start_operator("--namespace b");
    WAIT_UNTIL(live_object_has(DEPLOYMENT("b", "web-primary"), ""));
    ck_assert(!logged("web.a") && !logged("a/web"));
    ck_assert(!live_object_has(DEPLOYMENT("a", "web-primary"), ""));
}
END_TEST

START_TEST(no_secret_is_copied_without_config_tracking)
{
    live_start_cluster(
        TEXT("%s--- {apiVersion: v1, kind: Secret, metadata: {name: s, namespace: a}}",
             live_application("a", "web", "", "")));
    live_patch(DEPLOYMENT("a", "web"), "{\"spec\":{\"template\":{\"spec\":{\"volumes\":"
                                       "[{\"name\":\"v\",\"secret\":{\"secretName\":\"s\"}}]}}}}");
    live_start_operator(_i ? "--enable-config-tracking=false" : "");
    WAIT_UNTIL(live_object_has(DEPLOYMENT("a", "web-primary"), ""));
    ck_assert_int_eq(live_object_has("/api/v1/namespaces/a/secrets", "s-primary"), !_i);
}
END_TEST

START_TEST(a_dry_run_writes_nothing_and_calls_no_hook)
{
    const char *url;

    start_cluster(live.mock, "");
    url = live_start_operator(TEXT("--dry-run --event-webhook %s/hook", live.mock));
    WAIT_UNTIL(logged(AVAILABLE) && sum_of(url, "coalmine_tick_seconds_count") > 1);
    ck_assert(!live_object_has("/api/v1/namespaces/a/services", "web"));
    ck_assert(!live_object_has(CANARY("a", "web"), "phase"));
    ck_assert_int_eq(mock_heard("/hook"), 0);
}
END_TEST

START_TEST(an_operator_without_the_lease_writes_nothing)
{
    const char *url;

    start_cluster(live.mock, "");
    live_create("/apis/coordination.k8s.io/v1/namespaces/a/leases",
                "{metadata: {name: flagger-leader-election},\n"
                " spec: {holderIdentity: another, leaseDurationSeconds: 3600}}");
    url = live_start_operator("--enable-leader-election --leader-election-namespace a");
    WAIT_UNTIL(sum_of(url, "coalmine_api_lease_requests_total") > 1 ||
               live_object_has(CANARY("a", "web"), "phase"));
    ck_assert(!live_object_has(CANARY("a", "web"), "phase"));
}
END_TEST

/* ---- the operator's limits ---- */

START_TEST(only_so_many_ticks_run_at_once)
{
    const int limit = _i ? 2 : 64;
    const char *yaml = template_of(TEXT("%s/hang", live.mock), "");
    int64_t began_ms;

    for (int i = 0; i <= limit; i++)
        yaml = TEXT("%s%s", yaml, live_application(TEXT("team-%d", i), "web", "", METRIC));
    live_start_cluster(yaml);
    began_ms = mono_ms();
    live_start_operator(TEXT("--kubeconfig-qps 9999 %s", _i ? "--ticks 2" : ""));
    WAIT_UNTIL(mock_heard("/hang") >= limit);
    live_sleep(500);
    /* A query that times out makes room for the next tick. */
    ck_assert(mock_heard("/hang") == limit || mono_ms() - began_ms >= 15000);
}
END_TEST

START_TEST(requests_to_the_api_server_keep_their_rate)
{
    const char *url;
    int64_t began_ms;

    start_cluster(live.mock, "");
    began_ms = mono_ms();
    url = live_start_operator("--kubeconfig-qps 5 --kubeconfig-burst 1");
    WAIT_UNTIL(sum_of(url, "coalmine_api_requests_total{verb=\"list\"}") +
                   sum_of(url, "coalmine_api_requests_total{verb=\"get\"}") >=
               7);
    ck_assert_int_ge(mono_ms() - began_ms, 1000);
}
END_TEST

/* Deploy the Canaries one and two of a namespace. Exactly one of them must have to wait. */
static void expect_one_of_two_to_wait(const char *ns)
{
    const char *both = TEXT("/apis/flagger.app/v1beta1/namespaces/%s/canaries", ns);

    for (int i = 0; i < 2; i++) {
        const char *name = i ? "two" : "one";

        WAIT_UNTIL(live_object_has(TEXT("%s/%s", both, name), "\"phase\":\"Initialized\""));
        live_patch(TEXT(DEPLOYMENT("%s", "%s"), ns, name),
                   "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"v\":\"2\"}}}}}");
    }
    WAIT_UNTIL(!live_object_has(both, "\"phase\":\"Initialized\""));
    WAIT_UNTIL(live_object_has(both, "\"phase\":\"Progressing\""));
    ck_assert(live_object_has(both, "\"phase\":\"Waiting\""));
}

START_TEST(releases_beyond_the_limits_wait)
{
    const char *yaml = "";

    for (int i = 0; i < 2; i++) {
        const char *ns = i ? "b" : "a";
        const char *without_namespace = strchr(live_application(ns, "two", "", ""), '\n');

        yaml = TEXT("%s%s%s", yaml, live_application(ns, "one", "", ""), without_namespace);
    }
    live_start_cluster(yaml);
    live_start_operator("--max-rollouts 2 --max-rollouts-per-namespace a=1");
    expect_one_of_two_to_wait("a");
    expect_one_of_two_to_wait("b");
}
END_TEST

static const struct {
    const char *options;
    int age_hours;
    int mib; /* of the file; 0 = as it is */
    bool keeps;
} records[] = {
    {"", 335, 255, true},
    {"", 337, 0, false},
    {"", 1, 256, false}, /* the next tick goes beyond it */
    {"--record-keep 2h", 3, 0, false},
    {"--record-size 1", 1, 0, false},
};

/* Extend the record with a hole. SQLite counts its pages if the header's page count is zero. */
static void extend_record(int mib)
{
    live_shell(TEXT("truncate -s %dM flight.db && "
                    "dd if=/dev/zero of=flight.db bs=1 seek=28 count=4 conv=notrunc",
                    mib));
}

static int count_ticks(const char *condition)
{
    return atoi(live_shell(TEXT(
        "sqlite3 -init /dev/null -cmd '.timeout 60000' flight.db \"SELECT count(*) FROM ticks WHERE %s\"",
        condition)));
}

START_TEST(the_flight_record_drops_its_oldest_ticks)
{
    const char *url;

    live_shell(TEXT("gzip -dc \"$root/tests/golden/stored/flight-1.db.gz\" >flight.db && "
                    "sqlite3 flight.db \"UPDATE ticks SET at_ms = %lld; "
                    "UPDATE ticks SET name = hex(zeroblob(1000000)) WHERE tick = 1\"",
                    (long long)clock_real()->wall_ms(clock_real()->self) -
                        records[_i].age_hours * 3600000LL));
    if (records[_i].mib > 0)
        extend_record(records[_i].mib);
    start_cluster(live.mock, "");
    url = live_start_operator(TEXT("--record flight.db %s", records[_i].options));
    WAIT_UNTIL(sum_of(url, "coalmine_flight_ticks_total") > 0);
    WAIT_UNTIL(count_ticks("length(name) > 1000") == records[_i].keeps);
}
END_TEST

static bool is_closed(int fd)
{
    return recv(fd, &(char){0}, 1, MSG_DONTWAIT) == 0 || errno != EAGAIN;
}

/* A server that sets no limits waits for 60 seconds. */
START_TEST(a_request_that_never_ends_is_closed_after_15_seconds)
{
    const char *url;
    int64_t began_ms;
    int fd;

    start_cluster(live.mock, "");
    url = live_start_operator("");
    began_ms = mono_ms();
    fd = live_send(url, "GET /");
    for (int seconds = 0; !is_closed(fd); seconds++) {
        ck_assert_int_lt(seconds, 20);
        live_sleep(1000);
        (void)send(fd, "x", 1, MSG_NOSIGNAL);
        ck_assert_int_eq(live_ask("GET", TEXT("%s/healthz", url), "Connection: close", NULL), 200);
    }
    ck_assert_int_ge(mono_ms() - began_ms, 15000);
    close(fd);
}
END_TEST

START_TEST(the_metrics_port_keeps_little_of_a_stranger)
{
    const char *url;
    int idle[512];

    start_cluster(live.mock, "");
    url = TEXT("%s/healthz", live_start_operator(""));
    ck_assert_int_eq(live_ask("POST", url, "Connection: close", TEXT("%1024s", "")), 200);
    ck_assert_int_eq(live_ask("POST", url, "Connection: close", TEXT("%1025s", "")), 413);
    for (int i = 0; i < COUNT(idle); i++)
        idle[i] = live_send(url, "GET /");
    ck_assert_int_eq(live_ask("GET", url, "", NULL), 200);
    ck_assert(is_closed(idle[0]) && !is_closed(idle[COUNT(idle) - 1]));
    for (int i = 0; i < COUNT(idle); i++)
        close(idle[i]);
}
END_TEST

/* Send 3 MiB of a response that never ends, or a whole one of that size for the path /whole. */
static void answer_at_length(void *ctx, struct server_call *call)
{
    static char text[3 << 20] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                                "\"result\":[{\"metric\":{},\"value\":[1,\"1\"]}]}}";

    (void)ctx;
    for (size_t i = strnlen(text, sizeof text); i < sizeof text; i++)
        text[i] = ' ';
    if (strstr(call_path(call), "/whole")) {
        call_answer(call, 200, "application/json", text, sizeof text);
        return;
    }
    call_stream_begin(call, 200, "application/json", NULL, NULL);
    call_stream_write(call, text, sizeof text);
}

START_TEST(large_responses_share_the_room_of_their_namespace)
{
    const struct server_options listen = {.address = "127.0.0.1", .handler = answer_at_length};
    const char *yaml = "";
    struct server *server;

    ck_assert_int_eq(server_start_thread(&listen, &server), 0);
    for (int i = 0; i < 4; i++) {
        const char *ns = i < 3 ? "a" : "b", *application;

        application = live_application(
            ns, TEXT("web%d", i), "", "metrics: [{name: m, templateRef: {name: m}, threshold: 1}]");
        if (i == 1 || i == 2) {
            yaml = TEXT("%s%s", yaml, strchr(application, '\n')); /* without the namespace */
            continue;
        }
        yaml = TEXT("%s%s--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate,\n"
                    " metadata: {name: m, namespace: %s}, spec: {query: up,\n"
                    " provider: {type: prometheus, address: 'http://127.0.0.1:%u/%s'}}}\n",
                    yaml, application, ns, server_port(server), i < 3 ? "endless" : "whole");
    }
    live_start_cluster(yaml);
    live_start_operator("");
    WAIT_UNTIL(logged("too many large responses at one time") && logged(AVAILABLE));
    ck_assert_str_eq(live_shell("grep 'too many large' log | grep -c web3; true"), "0\n");
    server_stop(server);
}
END_TEST

START_TEST(the_operator_raises_its_limit_of_file_descriptors)
{
    struct rlimit before;

    start_cluster(live.mock, "");
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &before), 0);
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &(struct rlimit){200, before.rlim_max}), 0);
    ck_assert_int_eq(sum_of(live_start_operator(""), "process_max_fds"),
                     before.rlim_max < 65536 ? (long)before.rlim_max : 65536);
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &before), 0);
}
END_TEST

/* ---- the event loop ---- */

static size_t turns_in_a_second(void)
{
    live_write("turns", "");
    live_sleep(1000);
    return strlen(live_read("turns"));
}

/* The count includes the dashboard's process. A slow start only delays the first quiet second. */
START_TEST(an_idle_operator_sleeps)
{
    const char *url;
    size_t turns;

    start_cluster(live.mock, "");
    url = start_operator_with_probes(
        "--enable-leader-election --record flight.db --ui-address 127.0.0.1:0");
    WAIT_UNTIL(live_object_has(CANARY("a", "web"), "\"phase\":\"Initialized\""));
    /* One server is left without a connection, and the other with an open one. */
    ck_assert_int_eq(live_ask("GET", TEXT("%s/healthz", url), "Connection: close", NULL), 200);
    visit_dashboard();
    ck_assert_str_ne(live_read("turns"), "");
    for (int seconds = 0; (turns = turns_in_a_second()) > 4; seconds++)
        ck_assert_msg(seconds < 20, "the event loop still turns %zu times a second", turns);
    ck_assert_int_eq(live_ask("GET", TEXT("%s/healthz", url), "", NULL), 200);
}
END_TEST

/* ---- the load tester ---- */

#define TASK(metadata) "{\"name\":\"web\",\"namespace\":\"a\",\"metadata\":{" metadata "}}"

static const char *start_load_tester(const char *options)
{
    live_start("log", TEXT("loadtester --address 127.0.0.1 --port 0 %s", options));
    return TEXT("http://127.0.0.1:%s", live_line_after("log", "listening on port "));
}

START_TEST(a_command_needs_the_whole_token_and_an_allowed_namespace)
{
    static const char *const wrong[] = {"", "Authorization: Bearer made-u",
                                        "Authorization: Bearer made-upp",
                                        "Authorization: Bearer made-uq"};
    const char *url =
        start_load_tester(TEXT("--token made-up --namespace-regexp %s", _i ? "a" : "b"));
    const char *task = TASK("\"type\":\"bash\",\"cmd\":\"echo ran >>runs\"");

    for (int i = 0; i < COUNT(wrong); i++)
        ck_assert_int_eq(live_ask("POST", url, wrong[i], task), 401);
    ck_assert_int_eq(live_ask("POST", url, "Authorization: Bearer made-up", task), _i ? 200 : 403);
    ck_assert_str_eq(live_read("runs"), _i ? "ran\n" : "");
}
END_TEST

START_TEST(tasks_beyond_the_limit_wait)
{
    const char *url = start_load_tester("--tasks 2");

    for (int i = 0; i < 3; i++) {
        /* A task ends with this test. $PPID is 1 in a shell that starts after the teardown. */
        const char *task =
            TEXT(TASK("\"cmd\":\"while kill -0 %d; do sleep 0.1%d; done\""), (int)getpid(), i);

        ck_assert_int_eq(live_ask("POST", url, "", task), 202);
    }
    WAIT_UNTIL(sum_of(url, "coalmine_loadtester_tasks{state=\"running\"}") >= 2);
    ck_assert_int_eq(sum_of(url, "coalmine_loadtester_tasks{state=\"waiting\"}"), 1);
}
END_TEST

START_TEST(the_output_of_a_command_is_cut_beyond_1_mib)
{
    const char *task =
        TEXT(TASK("\"type\":\"bash\",\"returnCmdOutput\":\"true\",\"cmd\":\"printf %%0%dd 0\""),
             (1 << 20) + _i);

    ck_assert_int_eq(live_ask("POST", start_load_tester(""), "", task), 200);
    ck_assert_uint_eq(strspn(live.body, "0"), 1 << 20);
    ck_assert_str_eq(live.body + (1 << 20), _i ? "\n[more output was dropped]\n" : "");
}
END_TEST

#define PROCESSES(name)                                                                            \
    GROUP(name, .setup = live_setup, .teardown = live_teardown, .timeout_s = 300)

static const struct test tests[] = {
    PROCESSES("network"),
    TEST_TIMES(a_metadata_service_is_refused_without_the_flag, 2),
    TEST_EACH(the_dashboard_asks_only_the_gates_that_the_operator_may_call, reaches),
    TEST_EACH(in_a_pod_loopback_is_allowed_by_port, sidecars),
    TEST(the_operator_does_not_call_its_own_dashboard),
    TEST_EACH(only_an_error_response_is_quoted, pages),
    TEST_EACH(a_template_verifies_its_server_unless_it_says_otherwise, certificates),
    TEST_EACH(only_a_trusted_api_server_gets_the_token, trusts),
    TEST_TIMES(the_environment_chooses_the_proxy, 2),
    PROCESSES("passwords"),
    TEST(passwords_of_the_command_line_are_redacted_whoever_quotes_them),
    TEST(the_token_of_a_file_is_redacted),
    TEST(the_errors_of_a_credential_plugin_are_redacted),
    TEST_TIMES(the_credentials_of_the_metrics_server_go_to_no_address_of_a_team, 2),
    PROCESSES("scope"),
    TEST_EACH(a_flag_forbids_the_templates_of_other_namespaces, references),
    TEST_EACH(a_flag_shares_the_credentials_of_a_namespace, sharings),
    TEST(the_operator_of_one_namespace_leaves_the_others_alone),
    TEST_TIMES(no_secret_is_copied_without_config_tracking, 2),
    TEST(a_dry_run_writes_nothing_and_calls_no_hook),
    TEST(an_operator_without_the_lease_writes_nothing),
    PROCESSES("limits"),
    TEST_TIMES(only_so_many_ticks_run_at_once, 2),
    TEST(requests_to_the_api_server_keep_their_rate),
    TEST(releases_beyond_the_limits_wait),
    TEST_EACH(the_flight_record_drops_its_oldest_ticks, records),
    TEST(a_request_that_never_ends_is_closed_after_15_seconds),
    TEST(the_metrics_port_keeps_little_of_a_stranger),
    TEST(large_responses_share_the_room_of_their_namespace),
    TEST(the_operator_raises_its_limit_of_file_descriptors),
    PROCESSES("loop"),
    TEST(an_idle_operator_sleeps),
    PROCESSES("loadtester"),
    TEST_TIMES(a_command_needs_the_whole_token_and_an_allowed_namespace, 2),
    TEST(tasks_beyond_the_limit_wait),
    TEST_TIMES(the_output_of_a_command_is_cut_beyond_1_mib, 2),
};

int main(int argc, char **argv)
{
    if (argc > 1)
        return run_operator(argc - 2, (const char *const *)argv + 2);
    return suite_run("guard flags", tests, COUNT(tests));
}
