/* Credentials and addresses lose the line break that `echo` and editors leave at their end. */
#include <check.h>
#include <string.h>

#include "adapters/base/credential.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static const struct trim_case {
    const char *text, *as_text, *as_address;
} trim_cases[] = {
    {"", "", ""},
    {"\n", "", ""},
    {"k3y", "k3y", "k3y"},
    {"k3y\n", "k3y", "k3y"},
    {"k3y\r\n\r\n", "k3y", "k3y"},
    {" pass word \n", " pass word ", " pass word "},
    {"k3y\nX-Other: 1\n", "k3y\nX-Other: 1", "k3y\nX-Other: 1"},
    {"http://me\n:pw\r\n@host\n/a\n?b=c\n&d=e\n", "http://me\n:pw\r\n@host\n/a\n?b=c\n&d=e",
     "http://me:pw@host/a?b=c&d=e"},
    {"http://one\nhttp://two", "http://one\nhttp://two", "http://one\nhttp://two"},
};

START_TEST(only_trailing_line_breaks_go)
{
    const struct trim_case *c = &trim_cases[_i];
    struct arena *arena = arena_new(0);

    ck_assert_str_eq(credential_text(arena, c->text), c->as_text);
    ck_assert_str_eq(credential_address(arena, c->text), c->as_address);
    arena_free(arena);
}
END_TEST

START_TEST(an_environment_is_trimmed_in_a_copy)
{
    char key[] = "AWS_SECRET_ACCESS_KEY=k3y\n", region[] = "AWS_REGION=eu-west-1";
    struct arena *arena = arena_new(0);
    char *const *trimmed = credential_environment(arena, (char *[]){key, region, nullptr});

    ck_assert_str_eq(trimmed[0], "AWS_SECRET_ACCESS_KEY=k3y");
    ck_assert_str_eq(trimmed[1], "AWS_REGION=eu-west-1");
    ck_assert_ptr_null(trimmed[2]);
    ck_assert_str_eq(key, "AWS_SECRET_ACCESS_KEY=k3y\n");
    arena_free(arena);
}
END_TEST

/* The values are those of `echo k3y | base64` and `echo http://chat/room | base64`. */
static const char objects[] =
    "apiVersion: v1\n"
    "kind: Secret\n"
    "metadata: {name: keys, namespace: test}\n"
    "data: {token: azN5Cg==, address: aHR0cDovL2NoYXQvcm9vbQo=}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: MetricTemplate\n"
    "metadata: {name: up, namespace: test}\n"
    "spec:\n"
    "  provider: {type: prometheus, address: \"http://prom\", secretRef: {name: keys}}\n"
    "  query: vector(100)\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: AlertProvider\n"
    "metadata: {name: room, namespace: test}\n"
    "spec: {type: slack, channel: c, secretRef: {name: keys}}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: kubernetes\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
    "  service: {port: 80}\n"
    "  analysis:\n"
    "    interval: 10s\n"
    "    threshold: 2\n"
    "    iterations: 2\n"
    "    alerts: [{name: a, severity: info, providerRef: {name: room}}]\n"
    "    metrics: [{name: up, templateRef: {name: up}, thresholdRange: {min: 1}, interval: 1m}]\n";

static int queries, alerts;

static int serve(void *self, const struct http_request *req, struct http_response *response)
{
    static const char value[] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                                "\"result\":[{\"metric\":{},\"value\":[1,\"1\"]}]}}";
    bool has_token = false;

    (void)self;
    for (size_t i = 0; i < req->header_count; i++)
        has_token |= strcmp(req->headers[i].value, "Bearer k3y") == 0;
    if (!has_token)
        return http_response_fill(response, 401, nullptr, 0, "", 0);
    if (strcmp(req->url, "http://chat/room") == 0) {
        alerts++;
        return http_response_fill(response, 200, nullptr, 0, "ok", 2);
    }
    queries++;
    return http_response_fill(response, 200, nullptr, 0, value, sizeof value - 1);
}

START_TEST(a_release_is_measured_and_announced_with_such_a_secret)
{
    static struct opworld w;

    opworld_init(&w, 1);
    w.web = (struct http_client){.perform = serve};
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, objects);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_gt(queries, 0);
    ck_assert_int_gt(alerts, 0);
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_trailing_line_breaks_go, trim_cases),
    TEST(an_environment_is_trimmed_in_a_copy),
    TEST(a_release_is_measured_and_announced_with_such_a_secret),
};

int main(void)
{
    return suite_run("credential", tests, COUNT(tests));
}
