/* A password that breaks its URL, or a URL that breaks around it, puts no part of it into a text. */
#include <check.h>
#include <errno.h>
#include <string.h>

#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

/* Each password has two parts, which are too short for the table of known secrets. */
#define ONE "Qzx"
#define TWO "Wvk"

static const struct url_case {
    const char *url, *redacted;
} malformed[] = {
    {"http://bot:" ONE "#" TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "?" TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "/" TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE " " TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "\"" TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "\\" TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "\t" TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:%" ONE TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "/a?" TWO "#@host/", "http://bot:xxxxx@host/"},
    {"http://bot:" ONE "@host:port/", "http://bot:xxxxx@host:port/"},
    {"http://bot:" ONE "@host/%zz", "http://bot:xxxxx@host/%zz"},
    {"http://" ONE " " TWO "@host/", "http://xxxxx@host/"},
    {" http://bot:" ONE "@host/", " http://bot:xxxxx@host/"},
    {"bot:" ONE "@host/", "bot:xxxxx@host/"},
    {"http:/bot:" ONE "@host/", "http:xxxxx@host/"},
    {"http//bot:" ONE "@host/", "http//bot:xxxxx@host/"},
    {"http:///bot:" ONE "@host/", "http:///bot:xxxxx@host/"},
    /* These are URLs of other hosts than their authors meant. */
    {"http://bot:1#" ONE TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:1?" ONE TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:/" ONE TWO "@host/", "http://bot:xxxxx@host/"},
    {"http://bot:a@b/" ONE TWO "@host/", "http://bot:xxxxx@host/"},
};

START_TEST(the_password_is_found)
{
    struct arena *arena = arena_new(0);

    ck_assert_str_eq(url_redact(arena, malformed[_i].url), malformed[_i].redacted);
    arena_free(arena);
}
END_TEST

static const char *const without_password[] = {
    "", "%zz", "http://host:80/@scope/name", "http://host:80/hook?mail=a@b", "http://host/users/a@b",
    "http://host?mail=a@b", "http://[::1]:80/a",
};

START_TEST(another_at_sign_hides_nothing)
{
    struct arena *arena = arena_new(0);

    ck_assert_str_eq(url_redact(arena, without_password[_i]), without_password[_i]);
    arena_free(arena);
}
END_TEST

static const struct url_case errors[] = {
    {"http://bot:" ONE "#" TWO "@host/",
     "parse \"http://bot:xxxxx@host/\": invalid password or port; percent-encode special characters"},
    {"http://bot:" ONE "@host/%zz", "parse \"http://bot:xxxxx@host/%zz\": invalid URL escape \"%zz\""},
};

START_TEST(the_error_still_says_what_to_fix)
{
    struct arena *arena = arena_new(0);
    const char *why;

    ck_assert_int_eq(url_parse(arena, errors[_i].url, &(struct url){}, &why), -EINVAL);
    ck_assert_str_eq(why, errors[_i].redacted);
    arena_free(arena);
}
END_TEST

static void expect_no_password(const char *text)
{
    const char *at = strstr(text, ONE) ? strstr(text, ONE) : strstr(text, TWO);

    ck_assert_msg(at == nullptr, "a password in: %.400s", at - text > 200 ? at - 200 : text);
}

/* libcurl refuses these proxies before it connects. */
static const char *const proxies[] = {
    "http://bot:" ONE "#" TWO "@127.0.0.1:1",
    "http://bot:" ONE " " TWO "@127.0.0.1:1",
    "htp://bot:" ONE "@127.0.0.1:1",
};

START_TEST(a_proxy_is_not_quoted)
{
    const struct http_request request = {
        .method = "GET", .url = "http://127.0.0.1:1/", .proxy_url = proxies[_i]};
    struct http_client *client = http_client_curl_new();
    struct http_response response;

    ck_assert_int_ne(client->perform(client->self, &request, &response), 0);
    ck_assert_msg(strstr(response.error, "the proxy's address is invalid"), "%s", response.error);
    expect_no_password(response.error);
    http_response_release(&response);
    http_client_curl_free(client);
}
END_TEST

/* ---- a life with one such URL in every place ---- */

static int refuse(void *self, const struct http_request *req, struct http_response *response)
{
    (void)self;
    *response = (struct http_response){};
    http_error_text(response->error, sizeof response->error, req->method, req->url, "EOF");
    return -ECONNRESET;
}

#define APPLICATION(name, spec, analysis)                                                          \
    "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: " name ", namespace: test},\n"  \
    " spec: {selector: {matchLabels: {app: " name "}}, template: {metadata: {labels: {app: " name  \
    "}},\n spec: {containers: [{name: c, image: 'i:1'}]}}}}\n"                                     \
    "---\n{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: " name                  \
    ", namespace: test},\n spec: {provider: istio, service: {port: 80}, " spec                     \
    "targetRef: {apiVersion: apps/v1, kind: Deployment, name: " name "},\n"                        \
    " analysis: {interval: 10s, threshold: 2, iterations: 2, " analysis "}}}\n"
#define OBJECT(kind, name, spec)                                                                   \
    "---\n{apiVersion: flagger.app/v1beta1, kind: " kind ", metadata: {name: " name                \
    ", namespace: test}, spec: {" spec "}}\n"
#define TEMPLATE(type) OBJECT("MetricTemplate", type, "provider: {type: " type ", address: 'URL'}, query: q") \
    APPLICATION(type, "", "metrics: [{name: m, templateRef: {name: " type "}, thresholdRange: {max: 1}}]")
#define BUILT_IN "metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]"

/* clang-format off */
static const struct {
    const char *name, *objects;
} places[] = {
    {"hook", APPLICATION("hook", "", "webhooks: [{name: h, url: 'URL'}, {name: e, type: event, url: 'URL'}]")},
    {"server", APPLICATION("server", "metricsServer: 'URL', ", BUILT_IN)},
    {"flags", APPLICATION("flags", "", BUILT_IN)},
    {"prometheus", TEMPLATE("prometheus")},
    {"graphite", TEMPLATE("graphite")},
    {"influxdb", TEMPLATE("influxdb")},
    {"chat", OBJECT("AlertProvider", "chat", "type: slack, address: 'URL'")
             APPLICATION("chat", "", "alerts: [{name: a, severity: info, providerRef: {name: chat}}]")},
    {"proxy", OBJECT("AlertProvider", "proxy", "type: slack, address: 'http://chat/', proxy: 'URL'")
              APPLICATION("proxy", "", "alerts: [{name: a, severity: info, providerRef: {name: proxy}}]")},
};
/* clang-format on */

START_TEST(no_log_line_or_event_has_the_password)
{
    static struct opworld w;
    const char *url = malformed[_i].url;
    struct arena *arena = arena_new(0);

    opworld_init(&w, 1);
    w.web = (struct http_client){.perform = refuse};
    w.options.metrics_server = w.options.event_webhook = w.options.notify_url = url;
    w.options.notify_type = "slack";
    w.options.notify_channel = w.options.notify_user = "c";
    for (int i = 0; i < COUNT(places); i++)
        opworld_apply(&w, text_replaced(arena, places[i].objects, "URL", url));
    opworld_run_for(&w, 60000);
    for (int i = 0; i < COUNT(places); i++)
        opworld_set_image(&w, places[i].name, "i:2");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "hook", "phase"), "Failed");
    expect_no_password(strbuf_str(&w.log));
    ck_assert(!opworld_events_hold(&w, ONE) && !opworld_events_hold(&w, TWO));
    opworld_release(&w);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(the_password_is_found, malformed),
    TEST_EACH(another_at_sign_hides_nothing, without_password),
    TEST_EACH(the_error_still_says_what_to_fix, errors),
    TEST_EACH(a_proxy_is_not_quoted, proxies),
    TEST_EACH(no_log_line_or_event_has_the_password, malformed),
};

int main(void)
{
    return suite_run("malformed URLs", tests, COUNT(tests));
}
