/* No client of a metric source or a chat quotes a private response, whatever its form. */
#include <string.h>

#include "adapters/metrics/providers/provider.h"
#include "adapters/notify/notify.h"
#include "tests/support/suite.h"

static const char *const pages[] = {
    "made-up",
    "<html><body>made-up failed with an HTTP error</body></html>",
    "{\"salary\":\"made-up\"}",
    "{\"ok\":false,\"made-up\":1}",
    "{\"data\":\"made-up\",\"series\":\"made-up\",\"result\":\"made-up\",\"results\":\"made-up\"}",
    "{\"message\":\"made-up\",\"code\":\"made-up\",\"status\":\"made-up\"}",
    "[\"made-up\",{\"target\":\"made-up\"}]",
    "name,salary\nann,made-up\n",
    "<Page><Message>made-up</Message></Page>",
    "event: made-up\ndata: made-up\n\n",
};

static int answer(void *page, const struct http_request *req, struct http_response *ret_response)
{
    const char *body = *(const char **)page;
    const int rc = http_response_fill(ret_response, 200, NULL, 0, body, strlen(body));

    (void)req;
    ret_response->is_private = true;
    return rc;
}

static const char *const sources[] = {"prometheus", "datadog",  "cloudwatch", "newrelic",
                                      "graphite",   "influxdb", "dynatrace",  "splunk"};

static const struct metric_secret secret[] = {
    {"token", "a-key"},           {"org", "a-key"},
    {"username", "a-key"},        {"password", "a-key"},
    {"datadog_api_key", "a-key"}, {"datadog_application_key", "a-key"},
    {"dynatrace_token", "a-key"}, {"newrelic_query_key", "a-key"},
    {"sf_token_key", "a-key"},    {"newrelic_account_id", "a-key"},
};

START_TEST(a_metric_source_quotes_no_private_response)
{
    static char id[] = "AWS_ACCESS_KEY_ID=an-id", key[] = "AWS_SECRET_ACCESS_KEY=a-key";
    char *const environment[] = {id, key, NULL};
    const struct metric_provider_spec spec = {.type = sources[_i],
                                              .address = "http://pages.example",
                                              .region = "eu-west-1",
                                              .has_secret = true,
                                              .secret = secret,
                                              .secret_count = COUNT(secret),
                                              .interval = "1m",
                                              .environment = environment};
    const char *query = strcmp(spec.type, "cloudwatch") == 0
                            ? "[{\"Id\":\"e\",\"Expression\":\"up\",\"Period\":60}]"
                            : "up";
    struct arena *arena = arena_new(0);
    const char *why = NULL, *page;
    const struct metric_provider *provider = metric_provider_new(arena, &spec, &why);
    const struct http_client http = {.self = (void *)&page, .perform = answer};

    ck_assert_msg(provider, "%s", why);
    for (int i = 0; i < COUNT(pages); i++) {
        struct metric_answer got;

        page = pages[i];
        metric_provider_query(provider, &http, clock_real(), query, arena, &got);
        ck_assert_ptr_nonnull(got.text);
        ck_assert_msg(!strstr(got.text, "made-up"), "%s: %s", spec.type, got.text);
        why = metric_provider_online(provider, &http, clock_real(), arena);
        ck_assert_msg(!why || !strstr(why, "made-up"), "%s: %s", spec.type, why);
    }
    arena_free(arena);
}
END_TEST

START_TEST(a_chat_quotes_no_private_response)
{
    const struct notify_target teams = {.type = "msteams"};
    struct arena *arena = arena_new(0);
    const char *page = pages[_i], *why;
    struct http_response response;
    int64_t pause_ms;

    ck_assert_int_eq(answer((void *)&page, NULL, &response), 0);
    why = notify_answer(&teams, &response, arena, &pause_ms);
    ck_assert_msg(!why || !strstr(why, "made-up"), "%s", why);
    http_response_release(&response);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_metric_source_quotes_no_private_response, sources),
    TEST_EACH(a_chat_quotes_no_private_response, pages),
};

int main(void)
{
    return suite_run("private responses", tests, COUNT(tests));
}
