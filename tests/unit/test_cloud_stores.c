/* Who gets which login of a cloud. No request leaves this process: its own client gets them all. */
#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/chars.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"
#include "adapters/metrics/providers/server_login.h"
#include "tests/support/suite.h"

#define GOOGLE "https://monitoring.googleapis.com/v1/projects/p/location/global/prometheus"
#define AMAZON "https://aps-workspaces.eu-west-1.amazonaws.com/workspaces/ws-1"
#define AZURE "https://shop.westeurope.prometheus.monitor.azure.com"

static struct arena *arena;
static struct token_store *tokens;
static char *environment[8], token_file[32];
static struct strbuf logins; /* "URL BODY\n" of each request for a token */
static struct {
    const char *url, *login;
    bool is_careless; /* it would follow a redirect, or take any certificate */
} asked;
static int login_status, store_status;

static int perform(void *self, const struct http_request *req, struct http_response *ret)
{
    const char *body = "{\"data\":{\"result\":[{\"metric\":{},\"value\":[1,\"1\"]}]}}";

    (void)self;
    if (ends_with(req->url, "/token")) {
        ck_assert(!req->follow_redirects && !req->tls);
        strbuf_addf(&logins, "%s %s\n", req->url, or_default(req->body, ""));
        body = arena_printf(arena, "{\"access_token\":\"token-of-%s\",\"expires_in\":3600}",
                            strstr(req->url, "oauth2") ? "azure" : "google");
        body = login_status == 200 ? body : req->body;
        return http_response_fill(ret, login_status, NULL, 0, body, strlen(body));
    }
    asked.url = arena_strdup(arena, req->url);
    asked.is_careless = req->follow_redirects || req->tls;
    asked.login = req->aws ? arena_printf(arena, "%s signs %s in %s", req->aws->id,
                                          req->aws->service, req->aws->region)
                           : "";
    for (size_t i = 0; i < req->header_count; i++)
        asked.login = arena_printf(arena, "%s%s", asked.login, req->headers[i].value);
    body = store_status == 200 ? body : asked.login;
    return http_response_fill(ret, store_status, NULL, 0, body, strlen(body));
}

static const struct http_client http = {.perform = perform};

static void setup(void)
{
    static const char *const variables[] = {"GCE_METADATA_HOST=machine", "AWS_ACCESS_KEY_ID=pod",
                                            "AWS_SECRET_ACCESS_KEY=made-up",
                                            "AZURE_CLIENT_ID=pod", "AZURE_TENANT_ID=ours"};
    int fd;

    arena = arena_new(0);
    tokens = tokens_new();
    login_status = store_status = 200;
    strcpy(token_file, "/tmp/coalmine-token-XXXXXX");
    fd = mkstemp(token_file);
    ck_assert(fd >= 0 && write(fd, "of.the.kubelet\n", 15) == 15);
    close(fd);
    for (int i = 0; i < COUNT(variables); i++)
        environment[i] = arena_strdup(arena, variables[i]);
    environment[COUNT(variables)] =
        arena_printf(arena, "AZURE_FEDERATED_TOKEN_FILE=%s", token_file);
}

static void teardown(void)
{
    unlink(token_file);
    strbuf_release(&logins);
    tokens_free(tokens);
    arena_free(arena);
}

/* "" if the query has a value, or else why not. */
static const char *ask(struct metric_provider_spec spec, const struct server_login *login)
{
    const struct server_access access = {login, environment, tokens, NULL, NULL};
    struct metric_answer answer;
    const char *why = NULL;
    const struct metric_provider *p;

    spec.type = or_default(spec.type, "prometheus");
    spec.has_secret = spec.secret != NULL;
    while (spec.secret && spec.secret[spec.secret_count].key)
        spec.secret_count++;
    memset(&asked, 0, sizeof asked);
    p = server_open(&access, &spec, arena, &why);
    if (!p)
        return why;
    metric_provider_query(p, &http, clock_real(), "a + b*c", arena, &answer);
    return answer.outcome == ANSWER_VALUE ? "" : answer.text;
}

#define ASK(...) ask((struct metric_provider_spec){__VA_ARGS__}, NULL)
#define SECRET(...) .secret = ((const struct metric_secret[]){__VA_ARGS__, {NULL, NULL}})

static const struct {
    const char *address, *login;
} addresses[] = {
    {GOOGLE, "Bearer token-of-google"},
    {AMAZON, "pod signs aps in eu-west-1"},
    {AZURE, "Bearer token-of-azure"},
    {"https://Shop.EastUS.Prometheus.Monitor.Azure.us:443/", "Bearer token-of-azure"},
    {"https://aps-workspaces-fips.us-gov-west-1.amazonaws.com", "pod signs aps in us-gov-west-1"},
    {"https://aps-workspaces.cn-north-1.amazonaws.com.cn", "pod signs aps in cn-north-1"},
    {"https://aps-workspaces.us-east-2.api.aws", "pod signs aps in us-east-2"},
    {"https://vpce-1a.aps-workspaces.us-east-2.vpce.amazonaws.com", "pod signs aps in us-east-2"},
    {"http://monitoring.googleapis.com", ""},
    {"https://monitoring.googleapis.com.example", ""},
    {"https://monitoring.googleapis.com:8443", ""},
    {"https://monitoring.googleapis.com@other.example", ""},
    {"https://storage.googleapis.com/monitoring.googleapis.com", ""},
    {"http://aps-workspaces.eu-west-1.amazonaws.com", ""},
    {"https://aps-workspaces.s3-eu-west-1.amazonaws.com", ""},
    {"https://aps-workspaces.s3.eu-west-1.amazonaws.com", ""},
    {"https://aps-workspaces.eu-west-1.elb.amazonaws.com", ""},
    {"https://aps-workspaces.eu-west-1.amazonaws.com.example", ""},
    {"https://my-aps-workspaces.eu-west-1.amazonaws.com", ""},
    {"http://shop.westeurope.prometheus.monitor.azure.com", ""},
    {"https://shop.prometheus.monitor.azure.com.example", ""},
    {"https://myprometheus.monitor.azure.com", ""},
    {"https://other.example/.prometheus.monitor.azure.com", ""},
    {"https://other.example#.prometheus.monitor.azure.com", ""},
};

START_TEST(the_identity_goes_only_to_a_store)
{
    const bool is_store = *addresses[_i].login != '\0';

    ck_assert_str_eq(
        ASK(.address = addresses[_i].address, .region = "other", .insecure_skip_verify = true), "");
    ck_assert_str_eq(asked.login, addresses[_i].login);
    ck_assert(asked.is_careless != is_store);
    ck_assert(is_store || logins.len == 0);
}
END_TEST

START_TEST(a_given_token_wins)
{
    const struct server_login login = {.token_file = token_file};

    ck_assert_str_eq(ask((struct metric_provider_spec){.address = addresses[_i].address}, &login),
                     "");
    ck_assert_str_eq(asked.login, "Bearer of.the.kubelet");
    ck_assert_str_eq(ASK(.address = addresses[_i].address, SECRET({"token", "mine"})), "");
    ck_assert_str_eq(asked.login, "Bearer mine");
    ck_assert_str_eq(ASK(.address = addresses[_i].address, SECRET({"tokn", "mine"})),
                     "prometheus credentials does not contain a username");
    ck_assert_uint_eq(logins.len, 0);
}
END_TEST

START_TEST(a_redirect_is_an_error)
{
    store_status = 302;
    ck_assert_ptr_nonnull(strstr(ASK(.address = addresses[_i].address), "Status 302"));
    ck_assert_ptr_null(strstr(ASK(.address = addresses[_i].address), "token-of"));
}
END_TEST

START_TEST(amazon_gets_the_query_as_it_checks_the_signature)
{
    ck_assert_str_eq(ASK(.address = AMAZON "?a=b", .at_ms = 1500,
                         SECRET({"AWS_ACCESS_KEY_ID", "team"}, {"AWS_SECRET_ACCESS_KEY", "x"})),
                     "");
    ck_assert_str_eq(asked.url, AMAZON "/api/v1/query?a=b&query=a%20%2B%20b%2Ac&time=1.500");
    ck_assert_str_eq(asked.login, "team signs aps in eu-west-1");
}
END_TEST

#define ASSERTION                                                                                  \
    "client_assertion=of.the.kubelet&client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3A"         \
    "client-assertion-type%3Ajwt-bearer&"
#define SCOPE(domain)                                                                              \
    "grant_type=client_credentials&scope=https%3A%2F%2Fprometheus.monitor.azure." domain           \
    "%2F.default\n"
#define IDS {"clientId", "team"}, {"tenantId", "theirs"}

START_TEST(each_identity_of_azure_has_its_own_token)
{
    for (int i = 0; i < 2; i++) {
        ck_assert_str_eq(ASK(.type = "azuremonitor", .address = AZURE), "");
        ck_assert_str_eq(ASK(.type = "azuremonitor", .address = AZURE, SECRET(IDS)), "");
        ck_assert_str_eq(ASK(.type = "azuremonitor",
                             .address = "https://a.b.prometheus.monitor.azure.cn",
                             SECRET(IDS, {"clientSecret", "made-up"})),
                         "");
    }
    /* clang-format off */
    ck_assert_str_eq(strbuf_str(&logins),
        "https://login.microsoftonline.com/ours/oauth2/v2.0/token " ASSERTION "client_id=pod&" SCOPE("com")
        "https://login.microsoftonline.com/theirs/oauth2/v2.0/token " ASSERTION "client_id=team&" SCOPE("com")
        "https://login.chinacloudapi.cn/theirs/oauth2/v2.0/token client_id=team&client_secret=made-up&" SCOPE("cn"));
    /* clang-format on */
    login_status = 401;
    ck_assert_str_ne(ASK(.type = "azuremonitor",
                         .address = "https://a.b.prometheus.monitor.azure.cn",
                         SECRET(IDS, {"clientSecret", "a-guess"})),
                     "");
}
END_TEST

static void is_refused(const char *why, const char *words)
{
    ck_assert_msg(strstr(why, words), "'%s' lacks '%s'", why, words);
    ck_assert_ptr_null(asked.url);
}

START_TEST(a_wrong_source_is_refused_with_its_reason)
{
    is_refused(ASK(.type = "azuremonitor", .address = "https://other.example"), "address below");
    is_refused(ASK(.type = "azuremonitor", .address = AZURE, .insecure_skip_verify = true),
               "insecureSkipVerify");
    is_refused(ASK(.type = "azuremonitor", .address = AZURE, SECRET({"clientId", "a"})),
               "does not contain a tenantId");
    is_refused(ASK(.type = "azuremonitor", .address = AZURE, SECRET({"tenantId", "a"})),
               "does not contain a clientId");
    is_refused(ASK(.address = AZURE, SECRET({"clientId", "a"}, {"tenantId", "../b"})),
               "only letters");
    is_refused(ASK(.type = "loki", .address = AZURE), "unknown metric provider 'loki'");
    ck_assert_uint_eq(logins.len, 0);
    login_status = 401;
    is_refused(ASK(.address = AZURE), "status 401: client_assertion=(secret)&");
    environment[0] = NULL;
    for (int i = 0; i < 3; i++)
        is_refused(ASK(.address = addresses[i].address), "no credentials");
    ck_assert_str_eq(ASK(.type = "loki", .address = "http://loki", .any_type = true), "");
}
END_TEST

static const struct test tests[] = {
    GROUP("stores", .setup = setup, .teardown = teardown),
    TEST_EACH(the_identity_goes_only_to_a_store, addresses),
    TEST_TIMES(a_given_token_wins, 3),
    TEST_TIMES(a_redirect_is_an_error, 3),
    TEST(amazon_gets_the_query_as_it_checks_the_signature),
    TEST(each_identity_of_azure_has_its_own_token),
    TEST(a_wrong_source_is_refused_with_its_reason),
};

int main(void)
{
    return suite_run("cloud stores", tests, COUNT(tests));
}
