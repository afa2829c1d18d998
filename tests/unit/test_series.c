/* Time series in scenarios: promtool's notation and CSV. */
#include "tools/scenario/data/series.h"

#include <check.h>
#include <string.h>

#include "engine/num.h"
#include "tests/support/suite.h"

/* What promtool 2.42 makes of each notation: samples in all, present ones, the last, the sum. */
static const struct notation {
    const char *text;
    size_t count, present;
    double last, sum;
} notations[] = {
    {"1 2 3", 3, 3, 3, 6},
    {"99.5x10 97 99x2", 15, 15, 99, 1488.5},
    {"1+2x3", 4, 4, 7, 16},
    {"10-3x4", 5, 5, -2, 20},
    {"_ 1 _x3 2", 6, 2, 2, 3},
    {"stale 1", 2, 1, 1, 1},
    {"010x1", 2, 2, 8, 16},
    {"09x1", 2, 2, 9, 18},
    {"1e3x1", 2, 2, 1000, 2000},
    {".5x2", 3, 3, 0.5, 1.5},
    {"5.", 1, 1, 5, 5},
    {"-1-2x3", 4, 4, -7, -16},
    {"+4", 1, 1, 4, 4},
    {"1x0", 1, 1, 1, 1},
    {"0+0.1x3", 4, 4, 0.30000000000000004, 0.6000000000000001},
    {"0x10", 11, 11, 0, 0},
    {"_x0", 0, 0, 0, 0},
    {"1x010", 11, 11, 1, 11},
    {"007.5", 1, 1, 7.5, 7.5},
    {"1\t2", 2, 2, 2, 3},
    {"stale stale", 2, 0, 0, 0},
    {"1e+2x2", 3, 3, 100, 300},
    {"1+1e2x2", 3, 3, 201, 303},
    {"", 0, 0, 0, 0},
    {"  7  ", 1, 1, 7, 7},
};

START_TEST(notation_means_what_promtool_makes_of_it)
{
    const struct notation *n = &notations[_i];
    struct arena *arena = arena_new(0);
    struct series_values got;
    struct series_error error;
    double last = 0, sum = 0;
    size_t present = 0;

    ck_assert_msg(series_parse(arena, n->text, strlen(n->text), TABLE_NO_UNIT, &got, &error) == 0,
                  "%s was refused", n->text);
    for (size_t i = 0; i < got.count; i++)
        if (got.samples[i].present) {
            present++;
            last = got.samples[i].value;
            sum += got.samples[i].value;
        }
    ck_assert_msg(got.count == n->count && present == n->present, "%s: %zu samples, %zu present",
                  n->text, got.count, present);
    ck_assert_msg(last <= n->last && last >= n->last, "%s: last is %.17g", n->text, last);
    ck_assert_msg(sum <= n->sum && sum >= n->sum, "%s: sum is %.17g", n->text, sum);
    arena_free(arena);
}
END_TEST

static const struct refused {
    const char *text;
    uint32_t col;
} refused[] = {
    {"x3", 1},     {"1 x3", 3},      {"1+2", 4},     {"NaNx2", 1},  {"infx2", 1},
    {"1e", 1},     {"1_", 1},        {"1x1e1", 4},   {"__", 2},     {"1__", 1},
    {"1,2", 2},    {"1x2x3", 4},     {"1+Infx1", 3}, {"1--1x2", 3}, {"1x", 3},
    {"1 {{}}", 3}, {"1x9999999", 3}, {"stalex2", 1}, {"one", 1},    {"1 2\n3 b", 3},
};

START_TEST(what_promtool_refuses_is_refused_with_its_place)
{
    const struct refused *r = &refused[_i];
    struct arena *arena = arena_new(0);
    struct series_values got;
    struct series_error error = {0};

    ck_assert_msg(series_parse(arena, r->text, strlen(r->text), TABLE_NO_UNIT, &got, &error) != 0,
                  "%s was accepted", r->text);
    ck_assert_msg(error.col == r->col, "%s: column %u, want %u (%s)", r->text, error.col, r->col,
                  error.what);
    ck_assert_ptr_nonnull(error.what);
    arena_free(arena);
}
END_TEST

START_TEST(special_values_keep_their_meaning)
{
    struct arena *arena = arena_new(0);
    struct series_values got;
    struct series_error error;

    ck_assert_int_eq(series_parse(arena, "NaN Inf -inf +INF", 17, TABLE_NO_UNIT, &got, &error), 0);
    ck_assert_uint_eq(got.count, 4);
    ck_assert(num_is_nan(got.samples[0].value) && got.samples[0].present);
    ck_assert(got.samples[1].value > 1e308 && got.samples[2].value < -1e308 &&
              got.samples[3].value > 1e308);
    arena_free(arena);
}
END_TEST

START_TEST(csv_takes_seconds_durations_and_dates)
{
    static const char text[] = "time,value\n0,1.5\n# a comment\n90,\n\n2m,3\r\n";
    static const char dates[] = "2024-01-01T00:00:00Z,1\n2024-01-01T01:00:30+01:00,2\n"
                                "\"2024-01-01 00:01:00.250Z\",\"3\"\n";
    struct arena *arena = arena_new(0);
    struct samples got;
    struct series_error error;

    ck_assert_int_eq(csv_parse(arena, text, sizeof text - 1, NULL, TABLE_NO_UNIT, 0, &got, &error),
                     0);
    ck_assert_uint_eq(got.count, 3);
    ck_assert_int_eq(got.points[1].at_ms, 90000);
    ck_assert(num_is_nan(got.points[1].value));
    ck_assert_int_eq(got.points[2].at_ms, 120000);
    ck_assert_double_eq(got.points[2].value, 3);
    ck_assert_int_eq(
        csv_parse(arena, dates, sizeof dates - 1, NULL, TABLE_NO_UNIT, 0, &got, &error), 0);
    ck_assert_uint_eq(got.count, 3);
    ck_assert_int_eq(got.points[0].at_ms, 0);
    ck_assert_int_eq(got.points[1].at_ms, 30000);
    ck_assert_int_eq(got.points[2].at_ms, 60250);
    arena_free(arena);
}
END_TEST

START_TEST(csv_mistakes_are_located)
{
    struct arena *arena = arena_new(0);
    struct samples got;
    struct series_error error;

    ck_assert_int_ne(csv_parse(arena, "0,1\n1,two\n", 10, NULL, TABLE_NO_UNIT, 0, &got, &error), 0);
    ck_assert_uint_eq(error.line, 2);
    ck_assert_uint_eq(error.col, 3);
    ck_assert_int_ne(csv_parse(arena, "5,1\n1,2\n", 8, NULL, TABLE_NO_UNIT, 0, &got, &error), 0);
    ck_assert_str_eq(error.what, "time goes back");
    ck_assert_int_ne(csv_parse(arena, "5\n", 2, NULL, TABLE_NO_UNIT, 0, &got, &error), 0);
    ck_assert_int_ne(csv_parse(arena, "0,1\nsoon,2\n", 11, NULL, TABLE_NO_UNIT, 0, &got, &error),
                     0);
    ck_assert_uint_eq(error.line, 2);
    arena_free(arena);
}
END_TEST

START_TEST(prometheus_range_answers_are_read_relative_to_their_first_sample)
{
    static const char text[] =
        "{\"status\":\"success\",\"data\":{\"resultType\":\"matrix\",\"result\":[{\"metric\":{},"
        "\"values\":[[1700000000,\"99.5\"],[1700000060.5,\"NaN\"],[1700000120,\"+Inf\"]]}]}}";
    static const char two[] =
        "{\"status\":\"success\",\"data\":{\"result\":[{\"values\":[]},{\"values\":[]}]}}";
    struct arena *arena = arena_new(0);
    struct samples got;
    struct series_error error;

    ck_assert_int_eq(prometheus_parse(arena, text, sizeof text - 1, &got, &error), 0);
    ck_assert_uint_eq(got.count, 3);
    ck_assert_int_eq(got.points[1].at_ms, 60500);
    ck_assert(num_is_nan(got.points[1].value));
    ck_assert_double_eq(got.points[0].value, 99.5);
    ck_assert_int_ne(prometheus_parse(arena, two, sizeof two - 1, &got, &error), 0);
    ck_assert_int_ne(prometheus_parse(arena, "{", 1, &got, &error), 0);
    ck_assert_int_ne(prometheus_parse(arena, "{\"status\":\"error\"}", 18, &got, &error), 0);
    arena_free(arena);
}
END_TEST

static const char exposition[] = "# TYPE http_errors gauge\n"
                                 "http_errors{app=\"podinfo\",code=\"500\"} 0.1 1700000000\n"
                                 "http_errors{app=\"podinfo\",code=\"404\"} 7 1700000000\n"
                                 "http_errors{app=\"podinfo\",code=\"500\"} 0.2 1700000060.5\n"
                                 "old_style{a=\"}\"} 3 1700000000000\n"
                                 "# EOF\n";

START_TEST(openmetrics_selects_one_series_by_name_and_labels)
{
    struct arena *arena = arena_new(0);
    struct samples got;
    struct series_error error;

    ck_assert_int_eq(openmetrics_parse(arena, exposition, sizeof exposition - 1,
                                       "http_errors{code=\"500\"}", &got, &error),
                     0);
    ck_assert_uint_eq(got.count, 2);
    ck_assert_int_eq(got.points[1].at_ms, 60500);
    ck_assert_double_eq(got.points[1].value, 0.2);
    ck_assert_int_eq(
        openmetrics_parse(arena, exposition, sizeof exposition - 1, "old_style", &got, &error), 0);
    ck_assert_uint_eq(got.count, 1);
    ck_assert_int_ne(
        openmetrics_parse(arena, exposition, sizeof exposition - 1, "http_errors", &got, &error),
        0);
    ck_assert_uint_eq(error.line, 3);
    ck_assert_int_ne(openmetrics_parse(arena, "a 1\n", 4, NULL, &got, &error), 0);
    ck_assert_str_eq(error.what, "the sample has no timestamp");
    arena_free(arena);
}
END_TEST

/* As others speak the language of Prometheus, or jq cuts out of its answers. */
START_TEST(answers_of_its_relatives_are_read)
{
    static const char *const texts[] = {
        "{\"resultType\":\"matrix\",\"result\":[{\"values\":[[1,\"5\"],[61,\"6\"]]}]}",
        "{\"status\":\"success\",\"data\":{\"result\":[{\"values\":[[1,5],[61,6]]}]}}",
    };
    static const char *const lines[] = {
        "  a\t{b=\"c\"}\t5  1700000000\na {b=\"c\"} 6 1700000060\n",
        "{\"a.b\",c=\"d\"} 5 1700000000\n{\"a.b\",c=\"d\"} 6 1700000060\n",
    };
    static const char nothing[] =
        "{\"status\":\"success\",\"data\":{\"result\":[{\"values\":[[1,\"NaN\"],[61,\"NaN\"]]}]}}";
    struct arena *arena = arena_new(0);
    struct samples got;
    struct series_error error;

    for (size_t i = 0; i < 4; i++) {
        const char *text = i < 2 ? texts[i] : lines[i - 2];
        int rc = i < 2 ? prometheus_parse(arena, text, strlen(text), &got, &error)
                       : openmetrics_parse(arena, text, strlen(text), NULL, &got, &error);

        ck_assert_msg(rc == 0, "%s: %s", text, error.what);
        ck_assert(got.count == 2 && got.points[1].at_ms == 60000 && got.points[1].value == 6);
    }
    ck_assert_int_ne(prometheus_parse(arena, nothing, sizeof nothing - 1, &got, &error), 0);
    ck_assert_str_eq(error.what, "no values: all samples are NaN");
    arena_free(arena);
}
END_TEST

/* `promtool query range`, as text and with -o json; a scalar as the API answers it */
START_TEST(what_promtool_prints_is_an_answer)
{
    static const char *const texts[] = {
        "{job=\"a\"} =>\n99.5 @[1772618400]\n98.25 @[1772618460.000]\n",
        "[{\"metric\":{\"job\":\"a\"},\"values\":[[1772618400,\"99.5\"],[1772618460,\"98.25\"]]}]\n",
        "up{job=\"a\"} => 99.5 @[1772618400]\n",
        "{\"status\":\"success\",\"data\":{\"resultType\":\"scalar\",\"result\":[1772618400,\"99.5\"]}}",
    };
    static const char two[] = "{job=\"a\"} =>\n1 @[1]\n{job=\"b\"} =>\n1 @[1]\n";
    struct arena *arena = arena_new(0);
    struct samples got;
    struct series_error error;

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        ck_assert_msg(prometheus_parse(arena, texts[i], strlen(texts[i]), &got, &error) == 0,
                      "%s: %s", texts[i], error.what);
        ck_assert_msg(got.count == (i < 2 ? 2 : 1) && got.points[0].value == 99.5, "%s", texts[i]);
        ck_assert(got.count == 1 || (got.points[1].at_ms == 60000 && got.points[1].value == 98.25));
    }
    ck_assert_int_ne(prometheus_parse(arena, two, sizeof two - 1, &got, &error), 0);
    ck_assert(error.line == 3 && strstr(error.what, "more than one series"));
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(notation_means_what_promtool_makes_of_it, notations),
    TEST_EACH(what_promtool_refuses_is_refused_with_its_place, refused),
    TEST(special_values_keep_their_meaning),
    TEST(csv_takes_seconds_durations_and_dates),
    TEST(csv_mistakes_are_located),
    TEST(prometheus_range_answers_are_read_relative_to_their_first_sample),
    TEST(openmetrics_selects_one_series_by_name_and_labels),
    TEST(what_promtool_prints_is_an_answer),
    TEST(answers_of_its_relatives_are_read),
};

int main(void)
{
    return suite_run("series", tests, COUNT(tests));
}
