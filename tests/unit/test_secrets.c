/*
 * No secret leaves by a text. One life has a marked secret in every place where a user can put one,
 * and servers that quote all they are sent; what was logged, told, recorded and stored is searched.
 */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/flight/flight.h"
#include "adapters/http/url_text.h"
#include "adapters/base/secrets.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

/* ---- addresses in texts ---- */

static const struct url_case {
    const char *text, *want;
} url_cases[] = {
    {"", ""},
    {"no address here: 1//2", "no address here: 1//2"},
    {"http://h:1", "http://h:1"},
    {"http://h:1/", "http://h:1/"},
    {"POST http://h/a/b giving up", "POST http://h/... giving up"},
    {"Post \"https://me:pw@h:8443/x?y=z\": EOF", "Post \"https://h:8443/...\": EOF"},
    {"https://TOKEN@h/", "https://h/"},
    {"Get \"http://h/a b c\": EOF", "Get \"http://h/...\": EOF"},
    {"parse \"http://h/\\\"quoted\\\" rest\": bad", "parse \"http://h/...\": bad"},
    {"see http://h/x, or http://i?k=v.", "see http://h/..., or http://i/...."},
    {"http://u:p4ss/word@h/x", "http://..."},
    {"http://h:80/@scope/x", "http://h:80/..."},
    {"http://[::1]:9/x", "http://[::1]:9/..."},
    {"Get \"https://api:6443/apis/apps/v1\": EOF", "Get \"https://api:6443/apis/apps/v1\": EOF"},
    {"Get \"https://api:64430/x\": EOF", "Get \"https://api:64430/...\": EOF"},
};

START_TEST(texts_show_scheme_and_host_of_an_address)
{
    static const char *const known[] = {"https://api:6443", NULL};
    struct strbuf text = STRBUF_INIT;

    strbuf_adds(&text, url_cases[_i].text);
    url_text_shorten(&text, known);
    ck_assert_str_eq(strbuf_str(&text), url_cases[_i].want);
    strbuf_release(&text);
}
END_TEST

/* ---- known secrets in texts ---- */

static const struct hide_case {
    const char *secret, *text, *want;
} hide_cases[] = {
    {"hush-hush", "a hush-hush b", "a (secret) b"},
    {"hush-hush", "hush-hushhush-hush", "(secret)"},
    {"short", "short texts stay", "short texts stay"},
    {"p@ss/w\"rd", "p%40ss%2fw%22rd", "(secret)"},
    {"p@ss/w\"rd", "x p%2540ss%252Fw%2522rd y", "x (secret) y"},
    {"p@ss/w\"rd", "{\"a\":\"p@ss\\/w\\\"rd\"}", "{\"a\":\"(secret)\"}"},
    {"p%40ss%2Fword", "p@ss/word", "(secret)"},
    {"a&b&c&d", "a\\u0026b\\u0026c\\u0026d", "(secret)"},
    {"two words", "two+words two%20words", "(secret) (secret)"},
    /* admin:hush-hush, x:hush-hush, hush-hush */
    {"hush-hush", "Basic YWRtaW46aHVzaC1odXNo!", "Basic (secret)!"},
    {"hush-hush", "Basic eDpodXNoLWh1c2g=.", "Basic (secret)."},
    {"hush-hush", "aHVzaC1odXNo", "(secret)"},
};

START_TEST(a_secret_is_found_in_every_form)
{
    const struct hide_case *c = &hide_cases[_i];
    struct secrets *s = secrets_new();
    struct strbuf text = STRBUF_INIT;

    secrets_add(s, "another-secret");
    secrets_add(s, c->secret);
    secrets_add(s, c->secret);
    strbuf_adds(&text, c->text);
    secrets_hide(s, &text);
    ck_assert_str_eq(strbuf_str(&text), c->want);
    strbuf_release(&text);
    secrets_free(s);
}
END_TEST

/* What is taken out of an address, and which words must stay in texts though addresses hold them */
static const struct part_case {
    const char *url, *text, *want;
} part_cases[] = {
    {"http://u:hush-hush@h/", "hush-hush", "(secret)"},
    {"http://u:pw@h/", "Basic dTpwdw==", "Basic (secret)"},
    {"http://h/services/T0AB1CD2E/B0", "T0AB1CD2E", "(secret)"},
    {"http://h/x?token=abcdef&name=podinfo", "abcdef podinfo", "(secret) podinfo"},
    {"http://h/3f2504e0-4f89-11d3-9a0c-0305e82c3301", "3f2504e0-4f89-11d3-9a0c-0305e82c3301",
     "(secret)"},
    {"http://h/gate/payments-service-v2", "payments-service-v2 gate", "payments-service-v2 gate"},
    {"http://h/api/v1/query?ns=team-payments-2024", "team-payments-2024", "team-payments-2024"},
    {"http://h/@scope/package-name", "scope/package-name", "scope/package-name"},
};

START_TEST(what_is_secret_of_an_address_is_known)
{
    const struct part_case *c = &part_cases[_i];
    struct secrets *s = secrets_new();
    struct strbuf text = STRBUF_INIT;

    secrets_add_url(s, c->url);
    strbuf_adds(&text, c->text);
    secrets_hide(s, &text);
    ck_assert_str_eq(strbuf_str(&text), c->want);
    strbuf_release(&text);
    secrets_free(s);
}
END_TEST

/* Passwords that people make up look like any other word; what stands before them tells. */
static const struct command_case {
    const char *command, *text, *want;
} command_cases[] = {
    {"hey -H 'Authorization: Bearer my-own-token' http://podinfo/", "my-own-token podinfo",
     "(secret) podinfo"},
    {"hey -H 'authorization: my-own-token'", "authorization my-own-token",
     "authorization (secret)"},
    {"curl -u tester:open-sesame http://podinfo/", "tester open-sesame", "tester (secret)"},
    {"hey -a tester:open-sesame http://podinfo/", "tester open-sesame", "tester (secret)"},
    {"k6 run --password open-sesame podinfo.js", "k6 open-sesame podinfo.js",
     "k6 (secret) podinfo.js"},
    {"k6 run -e API_KEY=open-sesame podinfo.js", "open-sesame podinfo.js", "(secret) podinfo.js"},
    {"ghz --call podinfo.Keys podinfo:9898", "podinfo podinfo.Keys", "podinfo podinfo.Keys"},
    {"hey -H 'Authorization: GenieKey open-sesame'", "GenieKey open-sesame", "GenieKey (secret)"},
    {"curl -utester:open-sesame http://podinfo/", "tester open-sesame", "tester (secret)"},
    {"curl -d '{\"user\":\"tester\",\"password\":\"open-sesame\"}'", "tester open-sesame",
     "tester (secret)"},
    {"curl -d \"{\\\"accessToken\\\": \\\"open-sesame\\\"}\"", "open-sesame", "(secret)"},
    {"hey http://tester:open-sesame@podinfo.test/orders", "open-sesame podinfo.test/orders",
     "(secret) podinfo.test/orders"},
    {"hey 'http://podinfo.test/orders?api_key=open-sesame'", "open-sesame podinfo.test/orders",
     "(secret) podinfo.test/orders"},
    {"curl -H \"Cookie: session=open-sesame\" http://podinfo/", "open-sesame", "(secret)"},
    {"curl -b 'canary=always; JSESSIONID=open-sesame'", "always open-sesame", "always (secret)"},
    /* words that must stay in texts */
    {"hey -z 1m -H 'Cookie: canary=always' http://app.example.com/",
     "Advance podinfo.test canary weight 10, always",
     "Advance podinfo.test canary weight 10, always"},
    {"hey -H \"X-Token-Type: access\" http://podinfo/", "access denied", "access denied"},
    {"ghz --proto=/tmp/health.proto --call=grpc.health.v1.Health/Check podinfo:9898",
     "grpc.health.v1.Health/Check failed", "grpc.health.v1.Health/Check failed"},
    {"ghz --authority podinfo.test podinfo-canary:9898", "podinfo.test", "podinfo.test"},
    {"sh smoke.sh -u http://podinfo-canary.test:9898/", "Post \"http://podinfo-canary.test:9898/\"",
     "Post \"http://podinfo-canary.test:9898/\""},
    {"hey http://token-service.test:9898/orders", "http://token-service.test:9898/orders",
     "http://token-service.test:9898/orders"},
    {"k6 run basic podinfo.js", "basic podinfo.js", "basic podinfo.js"},
    {"curl -sd 'test' http://podinfo-canary.test:9898/token | grep token",
     "podinfo-canary.test/token", "podinfo-canary.test/token"},
    {"curl --data-urlencode name=podinfo --key client.pem", "podinfo", "podinfo"},
};

/* A variable of a query, a header or a member of a webhook's metadata, by its name. */
static const struct named_case {
    const char *name;
    bool secret;
} named_cases[] = {
    {"apiKey", true},      {"X-Api-Key", true},   {"API_KEY_2", true},
    {"PGPASSWORD", true},  {"db.passwd", true},   {"Authorization", true},
    {"accessToken", true}, {"credentials", true}, {"X-Hub-Signature-256", true},
    {"code", true},        {"AUTH_HEADER", true}, {"key", false},
    {"keyspace", false},   {"statusCode", false}, {"authority", false},
    {"author", false},     {"tokenType", false},  {"apiKeyPath", false},
    {"signal", false},     {"passive", false},    {"auth.username", false},
    {"service", false},    {"design", false},
};

START_TEST(a_name_tells_whether_its_value_is_secret)
{
    const struct named_case *c = &named_cases[_i];
    struct secrets *s = secrets_new();
    struct strbuf text = STRBUF_INIT;

    secrets_add_suspect(s, c->name, "payments");
    strbuf_adds(&text, "payments.prod");
    secrets_hide(s, &text);
    ck_assert_msg(strcmp(strbuf_str(&text), c->secret ? "(secret).prod" : "payments.prod") == 0,
                  "%s: %s", c->name, strbuf_str(&text));
    strbuf_release(&text);
    secrets_free(s);
}
END_TEST

START_TEST(a_command_tells_what_is_secret_of_it)
{
    const struct command_case *c = &command_cases[_i];
    struct secrets *s = secrets_new();
    struct strbuf text = STRBUF_INIT;

    secrets_add_suspect(s, "cmd", c->command);
    strbuf_adds(&text, c->text);
    secrets_hide(s, &text);
    ck_assert_str_eq(strbuf_str(&text), c->want);
    strbuf_release(&text);
    secrets_free(s);
}
END_TEST

START_TEST(tokens_that_rotate_are_forgotten_and_those_in_use_are_not)
{
    struct secrets *s = secrets_new();
    struct strbuf text = STRBUF_INIT;
    char token[32];

    for (unsigned i = 0; i < 60000; i++) {
        snprintf(token, sizeof token, "rotating-%08x", i * 2654435761u);
        secrets_add(s, token);
        secrets_add(s, "in-use-all-the-time");
    }
    ck_assert_uint_gt(secrets_sweeps(s), 10);
    strbuf_addf(&text, "%s in-use-all-the-time rotating-%08x", token, 0u);
    secrets_hide(s, &text);
    ck_assert_str_eq(strbuf_str(&text), "(secret) (secret) rotating-00000000");
    strbuf_release(&text);
    secrets_free(s);
}
END_TEST

/* ---- a life ---- */

/* Each mark is MARK and two digits of its place. */
#define MARK "Hush7xKq"
static const char *const places[] = {
    "event webhook, password", /* 00 */
    "event webhook, query",
    "chat of the process, path",
    "chat of the process, token",
    "chat of the process, proxy",
    "metrics server of the process", /* 05 */
    "proxy of the environment",
    "hook, password",
    "hook, path",
    "hook, query",
    "hook, metadata", /* 10 */
    "spec.metricsServer, password",
    "spec.metricsServer, path",
    "spec.service.headers",
    "MetricTemplate, address",
    "MetricTemplate, header", /* 15 */
    "MetricTemplate, Secret, password",
    "MetricTemplate, Secret, token",
    "AlertProvider, address",
    "AlertProvider, proxy",
    "AlertProvider, Secret, address", /* 20 */
    "AlertProvider, Secret, token",
    "hook that cannot be read, password",
    "variable of a query",
};

static struct opworld w;
static char dir[64], path[96];
static bool seen[COUNT(places)]; /* was sent to a server, which quoted it */
static const char *angry;        /* servers with this in their address refuse, and quote */
static struct strbuf told;       /* texts for people in chats and event hooks */

static void note_marks(const char *text)
{
    for (const char *at = strstr(text, MARK); at; at = strstr(at + 1, MARK)) {
        int n = atoi(at + strlen(MARK));

        if (n < COUNT(places))
            seen[n] = true;
    }
    if (strstr(text, "YWRtaW46SHVzaDd4S3ExNg==")) /* admin:Hush7xKq16 */
        seen[16] = true;
}

/* `ok` as Prometheus says it; a refusal repeats the whole request, and its URL percent-encoded. */
static int web(void *self, const struct http_request *req, struct http_response *r)
{
    static const char ok[] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                             "\"result\":[{\"metric\":{},\"value\":[1,\"100\"]}]}}";
    struct strbuf quote = STRBUF_INIT;
    int rc;

    (void)self;
    task_sleep(w.tasks, 5);
    if (req->body && (strstr(req->url, "chat") || strstr(req->url, "event")))
        strbuf_addf(&told, "%s\n", req->body);
    if (strstr(req->url, angry) == NULL)
        return http_response_fill(r, 200, NULL, 0, ok, sizeof ok - 1);
    strbuf_addf(&quote, "refused: %s %s ", req->url, req->proxy_url ? req->proxy_url : "");
    for (size_t i = 0; i < req->header_count; i++)
        strbuf_addf(&quote, "%s: %s, ", req->headers[i].name, req->headers[i].value);
    if (strstr(req->url, "chat") == NULL)
        strbuf_adds(&quote, req->body ? req->body : "");
    note_marks(strbuf_str(&quote));
    strbuf_add_percent(&quote, req->url, strlen(req->url), "");
    memset(r, 0, sizeof *r);
    if (req->timeout_ms > 0 && w.now_ms / 10000 % 2) { /* now and then nothing but an error */
        http_error_text(r->error, sizeof r->error, req->method, req->url, "EOF");
        rc = -ECONNRESET;
    } else {
        rc = http_response_fill(r, 403, NULL, 0, strbuf_str(&quote), quote.len);
    }
    strbuf_release(&quote);
    return rc;
}

static const char objects[] =
    "apiVersion: v1\n"
    "kind: Secret\n"
    "metadata: {name: prom, namespace: test}\n"
    "data: {username: YWRtaW4=, password: SHVzaDd4S3ExNg==}\n"
    "---\n"
    "apiVersion: v1\n"
    "kind: Secret\n"
    "metadata: {name: bearer, namespace: test}\n"
    "data: {token: SHVzaDd4S3ExNw==}\n"
    "---\n"
    "apiVersion: v1\n"
    "kind: Secret\n"
    "metadata: {name: room, namespace: test}\n"
    /* http://chat/services/Hush7xKq20 */
    "data: {address: aHR0cDovL2NoYXQvc2VydmljZXMvSHVzaDd4S3EyMA==, token: SHVzaDd4S3EyMQ==}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: MetricTemplate\n"
    "metadata: {name: basic, namespace: test}\n"
    "spec:\n"
    "  provider:\n"
    "    type: prometheus\n"
    "    address: \"http://u:" MARK "14@first\"\n"
    "    headers: {X-Api-Key: [" MARK "15]}\n"
    "    secretRef: {name: prom}\n"
    "  query: 'vector({{ variables.apiKey }})'\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: MetricTemplate\n"
    "metadata: {name: bearer, namespace: test}\n"
    "spec:\n"
    "  provider: {type: prometheus, address: \"http://second\", secretRef: {name: bearer}}\n"
    "  query: vector(1)\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: AlertProvider\n"
    "metadata: {name: open, namespace: test}\n"
    "spec: {type: slack, channel: c, address: \"http://chat/" MARK "18\",\n"
    "  proxy: \"http://u:" MARK "19@proxy:1\"}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: AlertProvider\n"
    "metadata: {name: secret, namespace: test}\n"
    "spec: {type: slack, channel: c, secretRef: {name: room}}\n";

static const char canary[] =
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: istio\n"
    "  metricsServer: \"http://u:" MARK "11@prom/" MARK "12\"\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
    "  service: {port: 80, headers: {request: {set: {authorization: " MARK "13}}}}\n"
    "  analysis:\n"
    "    interval: 10s\n"
    "    threshold: 50\n"
    "    maxWeight: 40\n"
    "    stepWeight: 20\n"
    "    alerts:\n"
    "    - {name: a, severity: info, providerRef: {name: open}}\n"
    "    - {name: b, severity: info, providerRef: {name: secret}}\n"
    "    metrics:\n"
    "    - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}\n"
    "    - {name: via-basic, templateRef: {name: basic}, thresholdRange: {min: 1}, interval: 1m,\n"
    "       templateVariables: {apiKey: " MARK "23}}\n"
    "    - {name: via-bearer, templateRef: {name: bearer}, thresholdRange: {min: 1}, interval: "
    "1m}\n"
    "    webhooks:\n"
    "    - name: load\n"
    "      type: rollout\n"
    "      url: \"http://u:" MARK "07@hook/" MARK "08?token=" MARK "09\"\n"
    "      metadata: {cmd: \"hey -H 'Authorization: Bearer " MARK "10' http://podinfo/\"}\n";

/* Another Canary, without alerts and event hooks of its own: those of the process are told. */
static const char plain_canary[] =
    "apiVersion: apps/v1\n"
    "kind: Deployment\n"
    "metadata: {name: other, namespace: test}\n"
    "spec:\n"
    "  selector: {matchLabels: {app: other}}\n"
    "  template:\n"
    "    metadata: {labels: {app: other}}\n"
    "    spec: {containers: [{name: c, image: \"x:1\"}]}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: other, namespace: test}\n"
    "spec:\n"
    "  provider: istio\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}\n"
    "  service: {port: 80}\n"
    "  analysis:\n"
    "    interval: 10s\n"
    "    threshold: 2\n"
    "    iterations: 2\n"
    "    metrics:\n"
    "    - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}\n"
    "    webhooks:\n"
    "    - {name: bad, type: post-rollout, url: \"http://u:" MARK "22%zz@hook/\"}\n";

static void all_events(struct strbuf *out)
{
    struct simkube_request r = {.user = "admin", .method = "GET", .target = "/api/v1/events"};
    struct simkube_reply reply;

    simkube_call(w.k, w.start_ms + w.now_ms, &r, &reply);
    strbuf_adds(out, strbuf_str(&reply.body));
    simkube_reply_release(&reply);
}

static void read_file(const char *name, struct strbuf *out)
{
    FILE *f = fopen(name, "rb");
    char chunk[4096];
    size_t n;

    ck_assert_ptr_nonnull(f);
    while ((n = fread(chunk, 1, sizeof chunk, f)) > 0) {
        for (size_t i = 0; i < n; i++)
            chunk[i] = chunk[i] ? chunk[i] : ' '; /* for strstr */
        strbuf_add(out, chunk, n);
    }
    fclose(f);
}

/* The mark, and the beginnings of its base64 after 0, 1 and 2 other bytes. */
static void expect_clean(const char *where, const struct strbuf *text)
{
    static const char *const forms[] = {MARK, "SHVzaDd4S3", "h1c2g3eEtx", "IdXNoN3hLc"};

    for (int i = 0; i < COUNT(forms); i++) {
        const char *at = strstr(strbuf_str(text), forms[i]);
        int place = at && i == 0 ? atoi(at + strlen(MARK)) : -1;

        ck_assert_msg(at == NULL, "%s holds a secret (%s):\n%.200s%.200s", where,
                      place >= 0 && place < COUNT(places) ? places[place] : forms[i],
                      at - strbuf_str(text) > 200 ? at - 200 : strbuf_str(text), at);
    }
}

/*
 * Log each secret without its address or header. Shortened addresses and a provider's own redaction
 * cannot hide it then, so the operator must have learnt it. It never reads the routes' headers.
 */
static void log_bare_secrets(struct opworld *world)
{
    for (int i = 0; i < COUNT(places); i++) {
        char text[32];

        snprintf(text, sizeof text, MARK "%02d%s", i,
                 strstr(places[i], "cannot be read") ? "%zz" : "");
        if (strcmp(places[i], "spec.service.headers") != 0)
            operator_warn(world->op, text);
    }
}

static void live(void)
{
    static const char *const moods[] = {"hook", "prom", "first", "second", "event", "chat", "@"};
    static const char *const proxies[] = {"http://u:" MARK "06@proxy:1", NULL};

    w.web = (struct http_client){&w, web, NULL};
    w.options.event_webhook = "http://u:" MARK "00@event/?token=" MARK "01";
    w.options.notify_type = "slack";
    w.options.notify_url = "http://chat/" MARK "02";
    w.options.notify_token = MARK "03";
    w.options.notify_proxy = "http://u:" MARK "04@proxy:1";
    w.options.notify_channel = "c";
    w.options.notify_user = "flagger";
    w.options.metrics_server = "http://u:" MARK "05@prom";
    w.options.secret_urls = proxies;
    angry = "nobody";
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, objects);
    opworld_apply(&w, canary);
    opworld_apply(&w, plain_canary);
    opworld_run_for(&w, 60000);
    for (int i = 0; i < COUNT(moods); i++) {
        char image[32];

        angry = moods[i];
        w.later = strcmp(angry, "chat") == 0 ? log_bare_secrets : NULL; /* all metrics are read */
        w.later_ms = 140000;
        snprintf(image, sizeof image, "podinfo:%d", i + 2);
        opworld_set_image(&w, "podinfo", image);
        opworld_set_image(&w, "other", image);
        /* Each release must end, and its first step may wait for the metrics' window of 1m. */
        opworld_run_for(&w, 150000);
    }
    ck_assert(opworld_said(&w, "\"msg\":\"(secret)\""));
}

START_TEST(no_secret_leaves_by_a_text)
{
    struct flight_process process = {.version = "1",
                                     .identity = "x",
                                     .profile = "default",
                                     .deviations = "",
                                     .mesh_provider = "istio"};
    struct flight_options options = {.path = path};
    struct strbuf record = STRBUF_INIT, events = STRBUF_INIT;
    /* The proxies' passwords and the routes' headers go to nobody who could quote them here. */
    static const int unseen[] = {6, 13, 22};
    struct flight *flight = NULL;
    char error[300] = "";
    struct stat st;

    opworld_init(&w, 5);
    snprintf(dir, sizeof dir, "/tmp/coalmine-secrets-XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(dir));
    snprintf(path, sizeof path, "%s/flight.db", dir);
    umask(022);
    ck_assert_int_eq(flight_open(&options, &process, &flight, error, sizeof error), 0);
    ck_assert_int_eq(stat(path, &st), 0);
    ck_assert_uint_eq(st.st_mode & 0777, 0600);
    w.options.flight = flight;
    live();
    flight_close(flight);
    read_file(path, &record);
    all_events(&events);
    for (int i = 0; i < COUNT(places); i++) {
        bool never = false;

        for (int u = 0; u < COUNT(unseen); u++)
            never |= unseen[u] == i;
        ck_assert_msg(seen[i] || never, "%s: was never quoted, so nothing is proved of it",
                      places[i]);
    }
    ck_assert(opworld_said(&w, "(secret)"));
    ck_assert(opworld_events_hold(&w, "(secret)"));
    expect_clean("the log", &w.log);
    expect_clean("an Event", &events);
    expect_clean("a message to people", &told);
    expect_clean("the flight record", &record);
    expect_clean("/metrics", &w.metrics);
    strbuf_release(&record);
    strbuf_release(&events);
    strbuf_release(&told);
    opworld_release(&w);
    unlink(path);
    rmdir(dir);
}
END_TEST

static const struct test tests[] = {
    GROUP("texts"),
    TEST_EACH(texts_show_scheme_and_host_of_an_address, url_cases),
    TEST_EACH(a_secret_is_found_in_every_form, hide_cases),
    TEST_EACH(what_is_secret_of_an_address_is_known, part_cases),
    TEST_EACH(a_command_tells_what_is_secret_of_it, command_cases),
    TEST_EACH(a_name_tells_whether_its_value_is_secret, named_cases),
    TEST(tokens_that_rotate_are_forgotten_and_those_in_use_are_not),
    GROUP("life"),
    TEST(no_secret_leaves_by_a_text),
};

int main(void)
{
    return suite_run("secrets", tests, COUNT(tests));
}
