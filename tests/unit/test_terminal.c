/* What `coalmine status` and `simulate` make of a terminal's width. */
#include <string.h>

#include "adapters/base/terminal.h"
#include "tools/client/status_print.h"
#include "tests/support/suite.h"

static const struct {
    const char *text;
    size_t columns, indent;
    const char *want;
} wraps[] = {
    {"a pipe  has no width \n\n", 0, 4, "a pipe  has no width \n\n"},
    {"name  one two three four five six seven\nnext\n", 36, 6,
     "name  one two three four five six\n      seven\nnext\n"},
    {"name  one two\n", 10, 6, "name  one\n    two\n"},
    {"\033[31m██ 12345\033[0m\n", 8, 0, "\033[31m██ 12345\033[0m\n"},
    {"one-long-word\n", 5, 0, "one-long-word\n"},
};

START_TEST(long_lines_break_between_words)
{
    struct strbuf out = STRBUF_INIT;

    terminal_wrap(&out, wraps[_i].text, wraps[_i].columns, wraps[_i].indent);
    ck_assert_str_eq(strbuf_str(&out), wraps[_i].want);
    strbuf_release(&out);
}
END_TEST

START_TEST(a_screen_keeps_the_first_lines)
{
    ck_assert_uint_eq(terminal_fit("a\nb\nc\nd\n", 4), strlen("a\nb\n"));
    ck_assert_uint_eq(terminal_fit("a\nb\nc\nd\n", 0), strlen("a\nb\nc\nd\n"));
}
END_TEST

#define STEP(second, weight, what)                                                                 \
    "{\"at\":\"1970-01-01T00:00:" second "Z\",\"weight\":" weight ",\"audience\":\"" weight        \
    "% of the traffic\",\"what\":\"" what "\"}"

START_TEST(one_rollout_shows_its_step_the_next_one_and_earlier_releases)
{
    /* clang-format off */
    static const char json[] =
        "{\"namespace\":\"prod\",\"name\":\"shop\",\"phase\":\"Progressing\",\"weight\":10,"
        "\"audience\":\"10% of the traffic\","
        "\"change\":\"shop:2 → shop:3\",\"progress\":{\"step\":2,\"of\":5},"
        "\"promotionAt\":\"1970-01-01T00:00:45Z\",\"next\":" STEP("15", "15", "1 metric") ","
        "\"earlier\":[{\"change\":\"shop:1 → shop:2\",\"result\":\"Succeeded\","
        "\"began\":\"1970-01-01T00:00:01Z\"},{\"change\":\"configmap/a changed\","
        "\"result\":\"Failed\",\"began\":\"1970-01-01T00:00:00Z\"}]}";
    /* clang-format on */
    cJSON *detail = json_parse(json, strlen(json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_print_one(&out, detail, &(struct client_status_form){.columns = 80, .now_ms = 10000});
    ck_assert_str_eq(strbuf_str(&out),
                     "prod/shop  shop:2 → shop:3  Progressing, step 2 of 5, 10% of the traffic\n"
                     "\nNot blocked; next: 15% of the traffic, in 5s.\n"
                     "If all goes well, it succeeds in 35s.\n"
                     "\nEarlier  shop:2 promoted (began 9s ago); "
                     "configmap/a changed: rolled back (began\n           10s ago)\n");
    strbuf_release(&out);
    json_free(detail);
}
END_TEST

static const struct {
    size_t columns;
    const char *want;
} tables[] = {
    {60, "RELEASE    PHASE             NEW VERSION TRAFFIC  FAILED\n"
         "prod/shop  Progressing       matching requests    1/3\n"
         "    next: 100% of the traffic, in 5s; gates a, b are open\n"
         "    for every release\n"
         "prod/cart  Initialized       no traffic           -\n"},
    {109, "RELEASE    PHASE             NEW VERSION TRAFFIC  FAILED/THRESHOLD  STATUS\n"
          "prod/shop  Progressing       matching requests    1/3               "
          "next: 100% of the traffic, in 5s; gates\n"
          "                                                                    "
          "a, b are open for every release\n"
          "prod/cart  Initialized       no traffic           -                 \n"},
};

START_TEST(the_table_fits_its_terminal)
{
    static const char json[] =
        "[{\"namespace\":\"prod\",\"name\":\"cart\",\"phase\":\"Initialized\",\"audience\":\"no traffic\"},"
        "{\"namespace\":\"prod\",\"name\":\"shop\",\"phase\":\"Progressing\",\"weight\":100,"
        "\"audience\":\"matching requests\",\"failedChecks\":1,\"threshold\":3,\"openGates\":[\"a\",\"b\"],"
        "\"next\":" STEP("05", "100", "1 metric") "}]";
    cJSON *rows = json_parse(json, strlen(json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_print_all(&out, rows, &(struct client_status_form){.columns = tables[_i].columns});
    ck_assert_str_eq(strbuf_str(&out), tables[_i].want);
    strbuf_release(&out);
    json_free(rows);
}
END_TEST

START_TEST(the_table_shows_images_without_their_registry)
{
    static const char json[] =
        "[{\"change\":\"r.example:5000/a/shop:1 → r.example:5000/a/shop@sha256:ab, "
        "configmap/settings changed\"}]";
    cJSON *rows = json_parse(json, strlen(json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_print_all(&out, rows, &(struct client_status_form){0});
    ck_assert_pstr_eq(strstr(strbuf_str(&out), "  shop:1"),
                      "  shop:1 → shop@sha256:ab, configmap/settings changed\n");
    strbuf_release(&out);
    json_free(rows);
}
END_TEST

static const struct {
    const char *json, *want;
} values[] = {
    {"{\"value\":278.4047388826568,\"max\":500}", " is 278.4, must be at most 500"},
    {"{\"value\":500.0001,\"max\":500}", " is 500.01, must be at most 500"},
    {"{\"value\":98.9999,\"min\":99}", " is 98.99, must be at least 99"},
    {"{\"value\":99.996,\"min\":99.995}", " is 100, must be at least 99.995"},
    {"{\"value\":0.0012345}", " is 0.00123"},
    {"{\"value\":null,\"min\":1,\"max\":2}", ", must be at least 1 and at most 2"},
};

START_TEST(a_value_is_rounded_but_not_across_its_bound)
{
    cJSON *check = json_parse(values[_i].json, strlen(values[_i].json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_add_check(&out, check, false);
    ck_assert_str_eq(strbuf_str(&out), values[_i].want);
    strbuf_release(&out);
    json_free(check);
}
END_TEST

START_TEST(a_failure_stands_above_a_pause_at_rest)
{
    static const char json[] =
        "[{\"name\":\"idle\",\"paused\":true,\"inSync\":true,\"needsPerson\":true},"
        "{\"namespace\":\"prod\",\"name\":\"shop\",\"phase\":\"Failed\",\"needsPerson\":true,"
        "\"waits\":\"shop.prod was rolled back\"}]";
    cJSON *rows = json_parse(json, strlen(json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_print_all(&out, rows, &(struct client_status_form){0});
    ck_assert_ptr_nonnull(strstr(strbuf_str(&out), "  it was rolled back\n/idle"));
    strbuf_release(&out);
    json_free(rows);
}
END_TEST

START_TEST(a_metric_that_was_not_asked_again_has_no_verdict)
{
    static const char json[] =
        "{\"checks\":[{\"metric\":\"rate\",\"verdict\":\"fail\",\"value\":90,\"min\":99,"
        "\"at\":\"1970-01-01T00:02:00Z\"},{\"metric\":\"time\",\"verdict\":\"pass\",\"value\":230,"
        "\"max\":500,\"at\":\"1970-01-01T00:01:00Z\"}]}";
    cJSON *detail = json_parse(json, strlen(json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_print_one(&out, detail, &(struct client_status_form){.columns = 80});
    ck_assert_pstr_eq(strstr(strbuf_str(&out), "✗"), "✗ rate  90, must be at least 99\n"
                                                     "- time  was 230, must be at most 500\n");
    strbuf_release(&out);
    json_free(detail);
}
END_TEST

START_TEST(a_metric_that_cannot_be_read_shows_the_error)
{
    static const char json[] =
        "{\"checks\":[{\"metric\":\"rate\",\"verdict\":\"error\",\"error\":\"bad gateway\"}]}";
    cJSON *detail = json_parse(json, strlen(json), NULL);
    struct strbuf out = STRBUF_INIT;

    status_print_one(&out, detail, &(struct client_status_form){.columns = 80});
    ck_assert_pstr_eq(strstr(strbuf_str(&out), "✗"), "✗ rate  no answer: bad gateway\n");
    strbuf_release(&out);
    json_free(detail);
}
END_TEST

static const struct test tests[] = {
    GROUP("terminal"),
    TEST_EACH(long_lines_break_between_words, wraps),
    TEST(a_screen_keeps_the_first_lines),
    TEST_EACH(the_table_fits_its_terminal, tables),
    TEST(the_table_shows_images_without_their_registry),
    TEST_EACH(a_value_is_rounded_but_not_across_its_bound, values),
    TEST(a_failure_stands_above_a_pause_at_rest),
    TEST(a_metric_that_was_not_asked_again_has_no_verdict),
    TEST(a_metric_that_cannot_be_read_shows_the_error),
    TEST(one_rollout_shows_its_step_the_next_one_and_earlier_releases),
};

int main(void)
{
    return suite_run("terminal", tests, COUNT(tests));
}
