/* Which Datadog queries count both versions. */
#include "adapters/metrics/queries/query_tags.h"
#include "tests/support/suite.h"

static const struct query {
    const char *text;
    bool selects_both;
} queries[] = {
    {"sum:trace.http.request.errors{service:web}.as_rate()", true},
    {"sum:trace.http.request.errors{env:prod}", true},
    {"sum:errors{service:web, env:prod} / sum:hits{service:web AND env:prod}", true},
    {"p99:latency{pod_name:web*}", true},
    {"avg:latency{kube_deployment:web-*} by {pod_name}", true},
    {"sum:errors{service:web,kube_deployment:web}", false},
    {"sum:errors{kube_deployment:web} / sum:hits{service:web}", false},
    {"sum:errors{pod_name:web*,!pod_name:web-primary*}", false},
    {"sum:errors{service:web,version:v2}", false},
    {"sum:errors{kube_service:web-canary}", false},
    {"avg:postgresql.connections{env:prod}", false},
    {"SELECT count(*) FROM Transaction WHERE appName = 'web'", false},
    {"sum:", false},
    {"sum:a{:", false},
};

START_TEST(only_tags_that_both_versions_have_select_both)
{
    ck_assert_msg(query_tags_select_both(queries[_i].text, "web") == queries[_i].selects_both, "%s",
                  queries[_i].text);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_tags_that_both_versions_have_select_both, queries),
};

int main(void)
{
    return suite_run("query tags", tests, COUNT(tests));
}
