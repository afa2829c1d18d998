/* What the operator makes of metric answers that are no evidence: old ones and very large ones. */
#include <check.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct opworld w;
static struct http_client web;
static struct strbuf body;
static int64_t late_ms; /* of Datadog's newest point, whose end is kept in `until_ms` */
static int64_t until_ms;
static bool frozen;

static int source(void *self, const struct http_request *req, struct http_response *ret)
{
    if (!strstr(req->url, "://source"))
        return web.perform(self, req, ret);
    if (strstr(req->url, "&from=") || strstr(req->url, "?from=")) {
        until_ms = frozen ? until_ms : w.start_ms + w.now_ms - late_ms;
        strbuf_clear(&body);
        strbuf_addf(&body, "{\"series\":[{\"interval\":60,\"pointlist\":[[%lld,0]]}]}",
                    (long long)until_ms - 60000);
    }
    memset(ret, 0, sizeof *ret);
    return http_response_fill(ret, 200, NULL, 0, strbuf_str(&body), body.len);
}

static void release_with(const char *type)
{
    struct strbuf yaml = STRBUF_INIT;

    opworld_init(&w, 1);
    web = w.web;
    w.web.perform = source;
    strbuf_addf(&yaml,
                "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: test}, stringData:\n"
                " {token: t, datadog_api_key: a, datadog_application_key: b}}\n---\n"
                "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate,\n"
                " metadata: {name: m, namespace: test}, spec: {query: errors,\n"
                "  provider: {type: %s, address: 'http://source', secretRef: {name: s}}}}",
                type);
    opworld_apply(&w, strbuf_str(&yaml));
    strbuf_release(&yaml);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"progressDeadlineSeconds\":90,\"analysis\":{\"metrics\":[{\"name\":"
                  "\"m\",\"interval\":\"1m\",\"threshold\":1,\"templateRef\":{\"name\":\"m\"}}],"
                  "\"webhooks\":[{\"name\":\"h\",\"type\":\"post-rollout\",\"url\":"
                  "\"http://hook/\"}]}}}");
    opworld_run_for(&w, 40000);
    until_ms = w.start_ms + w.now_ms;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 300000); /* a minute for the first value comes before the deadline */
}

static void end(void)
{
    strbuf_release(&body);
    body = (struct strbuf)STRBUF_INIT;
    opworld_release(&w);
}

START_TEST(a_late_source_holds_the_release_and_an_old_point_never_promotes_it)
{
    late_ms = 45000;
    frozen = _i;
    release_with("datadog");
    ck_assert(opworld_events_hold(&w, "when the canary had no traffic yet"));
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), frozen ? "Failed" : "Succeeded");
    end();
}
END_TEST

START_TEST(a_rollback_after_large_answers_is_announced)
{
    strbuf_adds(&body, "{\"data\":{\"result\":[{}");
    for (int i = 0; i < 20000; i++)
        strbuf_addf(&body, ",{\"metric\":{\"path\":\"/%d\",\"a\":\"b\"},\"value\":[1,\"40\"]}", i);
    strbuf_adds(&body, "]}}");
    release_with("prometheus");
    ck_assert(opworld_events_hold(&w, "write a query that combines them"));
    ck_assert(opworld_events_hold(&w, "Canary failed!"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.hooks), "Failed"));
    end();
}
END_TEST

static const struct test tests[] = {
    GROUP("operator", .timeout_s = 120),
    TEST_TIMES(a_late_source_holds_the_release_and_an_old_point_never_promotes_it, 2),
    TEST(a_rollback_after_large_answers_is_announced),
};

int main(void)
{
    return suite_run("doubtful answers", tests, COUNT(tests));
}
