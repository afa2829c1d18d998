/* A comment never changes what a server is asked, unless Flagger's text is wanted. */
#include <string.h>

#include "adapters/metrics/providers/provider.h"
#include "adapters/metrics/promql/query_window.h"
#include "tests/support/suite.h"

static const struct {
    const char *query, *sent, *sent_by_flagger;
} queries[] = {
    {"a # b\n- c", "a+-+c", "a+%23+b+-+c"},
    {"#it's\r\na #\"\n- b", "+a+-+b", "%23it%27s+a+%23%22+-+b"},
    {"\"\\\"#\" #a", "%22%5C%22%23%22+", "%22%5C%22%23%22+%23a"},
    {"`\\`#a\nb", "%60%5C%60+b", "%60%5C%60%23a+b"},
};

static const char *sent(struct arena *arena, const char *query, struct deviations profile)
{
    struct metric_provider_spec spec = {.type = "prometheus", .address = "http://prometheus"};
    const struct metric_provider *p;
    struct http_request request;
    const char *why;

    metric_reading(&spec, &profile);
    p = metric_provider_new(arena, &spec, &why);
    ck_assert_int_eq(metric_provider_request(p, query, 0, arena, &request, &why), 0);
    return strchr(request.url, '=') + 1;
}

START_TEST(comments_are_dropped_before_the_lines_are_joined)
{
    struct arena *arena = arena_new_small(0);

    ck_assert_str_eq(sent(arena, queries[_i].query, PROFILE_DEFAULT), queries[_i].sent);
    ck_assert_str_eq(sent(arena, queries[_i].query, PROFILE_FLAGGER_1_44),
                     queries[_i].sent_by_flagger);
    arena_free(arena);
}
END_TEST

START_TEST(a_comment_has_no_window)
{
    ck_assert_int_eq(promql_window_ms("# [5m] isn't needed\nrate(a[1m])"), 60000);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(comments_are_dropped_before_the_lines_are_joined, queries),
    TEST(a_comment_has_no_window),
};

int main(void)
{
    return suite_run("promql text", tests, COUNT(tests));
}
