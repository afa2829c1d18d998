/* The windows that queries name: see adapters/metrics/promql/query_window.h. */
#include "adapters/metrics/promql/query_window.h"
#include "tests/support/suite.h"

static const struct {
    const char *promql;
    int64_t ms;
} ranges[] = {
    {"sum(rate(errors{a=\"][9h]\"}[1m])) / sum(rate(all[1h30m:1m] offset 5m))", 5400000},
    {"rate(errors[ 5m])", 300000},
    {"label_replace(x[90s], 'a', '\\'[3m]', `b`, `\\`)", 90000},
    {"count_over_time(x[1d])", 86400000},
    {"last_over_time(x[1m]) - last_over_time(x[5m] offset 1m) >= 0 or last_over_time(x[1m])", 60000},
    {"up", 0},
    {"\"never closed [3m]", 0},
    {"x[", 0},
    {"x[999999999999y]", 0},
};

START_TEST(the_longest_range_of_promql_counts)
{
    ck_assert_int_eq(promql_window_ms(ranges[_i].promql), ranges[_i].ms);
}
END_TEST

START_TEST(a_length_stands_behind_its_word)
{
    ck_assert_int_eq(query_span_behind("SELECT sum(v) FROM e GROUP BY Time( 1m)", "time("), 60000);
    ck_assert_int_eq(query_span_behind("aggregateWindow(every: 1h30m, fn: sum)", "every:"),
                     5400000);
    ck_assert_int_eq(query_span_behind("aggregateWindow(every: v.windowPeriod)", "every:"), 0);
    ck_assert_int_eq(query_span_behind(NULL, "every:"), 0);
    ck_assert_int_eq(query_span_ms("250ms"), 250);
    ck_assert_int_eq(query_span_ms("1mo"), 0); /* of no fixed length */
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(the_longest_range_of_promql_counts, ranges),
    TEST(a_length_stands_behind_its_word),
};

int main(void)
{
    return suite_run("query window", tests, COUNT(tests));
}
