/* Numbers and durations against what Go printed and parsed (tests/conformance/go-formats.jsonl). */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json.h"
#include "engine/duration.h"
#include "engine/num.h"
#include "engine/text.h"
#include "tests/support/suite.h"

static char line[8192];

static void float_prints_and_reads(const cJSON *record)
{
    uint64_t bits = strtoull(json_str(record, "bits"), NULL, 16);
    char buffer[512];
    struct text t;
    double value, back = 0;

    memcpy(&value, &bits, sizeof value);
    text_init(&t, buffer, sizeof buffer);
    text_add_float(&t, value);
    ck_assert_str_eq(buffer, json_str(record, "%v"));
    if (num_is_finite(value)) {
        ck_assert(num_parse(buffer, t.len, &back));
        /* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): the same bits, -0 is not 0 */
        ck_assert_int_eq(memcmp(&back, &value, sizeof back), 0);
    }
    text_init(&t, buffer, sizeof buffer);
    text_add_fixed2(&t, value);
    ck_assert_str_eq(buffer, json_str(record, "%.2f"));
}

static bool recorded_ns(const cJSON *record, int64_t *ret_ns)
{
    const char *text = json_str(record, "ns");

    return num_parse_int(text, strlen(text), ret_ns);
}

static void duration_prints(const cJSON *record)
{
    char buffer[64];
    struct text t;
    int64_t ns = 0;

    ck_assert(recorded_ns(record, &ns));
    text_init(&t, buffer, sizeof buffer);
    text_add_duration(&t, ns);
    ck_assert_str_eq(buffer, json_str(record, "text"));
}

static void duration_reads(const cJSON *record)
{
    const char *in = json_str(record, "in"), *error = json_str(record, "error"), *unit;
    char buffer[256];
    struct text t;
    size_t unit_len;
    int64_t ns = 0, want = 0;
    enum duration_error e = duration_parse(in, strlen(in), &ns, &unit, &unit_len);

    text_init(&t, buffer, sizeof buffer);
    duration_error_text(&t, e, in, strlen(in), unit, unit_len);
    if (error) {
        ck_assert_str_eq(buffer, error);
        return;
    }
    ck_assert_msg(e == DURATION_OK, "%s: %s", in, buffer);
    ck_assert(recorded_ns(record, &want));
    ck_assert_int_eq(ns, want);
}

START_TEST(every_recorded_format_is_reproduced)
{
    FILE *f = fopen("tests/conformance/go-formats.jsonl", "r");
    int floats = 0, durations = 0, inputs = 0;

    ck_assert_ptr_nonnull(f);
    while (fgets(line, sizeof line, f)) {
        cJSON *record = json_parse(line, strlen(line), NULL);
        ck_assert_ptr_nonnull(record);
        if (json_get(record, "bits")) {
            float_prints_and_reads(record);
            floats++;
        } else if (json_get(record, "text")) {
            duration_prints(record);
            durations++;
        } else {
            duration_reads(record);
            inputs++;
        }
        json_free(record);
    }
    fclose(f);
    ck_assert_int_eq(floats, 428);
    ck_assert_int_eq(durations, 300);
    ck_assert_int_eq(inputs, 34);
}
END_TEST

START_TEST(shortest_digits_read_back_and_no_shorter_ones_do)
{
    uint64_t state = 88172645463325252u;

    for (int i = 0; i < 20000; i++) {
        char buffer[64], shorter[64];
        struct text t;
        double value, back;
        int digits = 1;

        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        memcpy(&value, &state, sizeof value);
        if (i % 2 == 0)
            value = (double)(state >> 11) / 9007199254740992.0 * 100;
        if (!num_is_finite(value))
            continue;
        text_init(&t, buffer, sizeof buffer);
        text_add_float(&t, value);
        ck_assert(num_parse(buffer, t.len, &back));
        ck_assert_msg(back == value, "%s", buffer);
        while (snprintf(shorter, sizeof shorter, "%.*e", digits - 1, value),
               strtod(shorter, NULL) != value)
            digits++;
        text_init(&t, shorter, sizeof shorter);
        for (const char *c = buffer; *c && *c != 'e'; c++) {
            if (*c >= '0' && *c <= '9' && (t.len > 0 || *c != '0'))
                text_addc(&t, *c);
        }
        ck_assert_msg((int)t.len <= digits, "%s has more than %d digits", buffer, digits);
    }
}
END_TEST

/* clang-format off */
static const struct {
    const char *text;
    double value;
} numbers[] = {
    {"99.94", 99.94}, {"-.5", -0.5}, {"+5.", 5}, {"1.5E3", 1500}, {"12.5e-1", 1.25}, {"1e2", 100},
    {"0.30000000000000004", 0.1 + 0.2}, {"1.0e-99999999999999999999", 0},
};
static const char *const no_numbers[] = {
    "", ".", "-", "1,5", " 1", "1 ", "0x10", "nan(1)", "1.5e", "1.5e+", ".e5", "1.2.3", "1e5.3", "inf.",
};
/* clang-format on */

START_TEST(a_decimal_number_is_read)
{
    double value = -1;

    ck_assert(num_parse(numbers[_i].text, strlen(numbers[_i].text), &value));
    ck_assert_msg(value == numbers[_i].value, "%s: %g", numbers[_i].text, value);
}
END_TEST

START_TEST(round_numbers_print_as_the_c_library_prints_them)
{
    for (int i = 0; i < 30000; i++) {
        const double value = i % 2 == 0 ? i / 1000.0 : i * 30.1;
        char got[64], want[64];
        struct text t;

        text_init(&t, got, sizeof got);
        text_add_fixed2(&t, value);
        (void)snprintf(want, sizeof want, "%.2f", value);
        ck_assert_str_eq(got, want);
        text_init(&t, got, sizeof got);
        text_add_float(&t, value);
        (void)snprintf(want, sizeof want, "%.15g", value);
        ck_assert_msg(strtod(want, NULL) == value ? strcmp(got, want) == 0
                                                  : strtod(got, NULL) == value,
                      "%s", got);
    }
}
END_TEST

START_TEST(other_texts_are_no_numbers)
{
    double value;

    ck_assert_msg(!num_parse(no_numbers[_i], strlen(no_numbers[_i]), &value), "%s", no_numbers[_i]);
}
END_TEST

START_TEST(bytes_beyond_ascii_are_numbers_in_the_error_of_a_duration)
{
    static const char in[] = "+\xce\xbcs\n\"";
    char buffer[128];
    struct text t;

    text_init(&t, buffer, sizeof buffer);
    duration_error_text(&t, DURATION_INVALID, in, sizeof in - 1, "", 0);
    ck_assert_str_eq(buffer, "time: invalid duration \"+\\xce\\xbcs\\x0a\\\"\"");
}
END_TEST

START_TEST(text_is_cut_at_the_end_of_its_buffer)
{
    char buffer[8];
    struct text t;

    text_init(&t, buffer, sizeof buffer);
    text_adds(&t, "four");
    ck_assert(!t.cut);
    text_adds(&t, "teen eggs");
    ck_assert(t.cut);
    ck_assert_str_eq(buffer, "fourtee");
    ck_assert_uint_eq(t.len, 13);
}
END_TEST

START_TEST(a_duration_for_people_has_no_part_that_is_zero)
{
    static const struct {
        ms_t ms;
        const char *text;
    } cases[] = {{0, "0s"},         {230, "230ms"},
                 {1500, "1.5s"},    {60250, "1m250ms"},
                 {90000, "1m30s"},  {540000, "9m"},
                 {7205000, "2h5s"}, {259200000, "72h"},
                 {-61000, "-1m1s"}, {INT64_MIN, "-2562047788015h12m55.808s"}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct duration_text spelled = duration_text(cases[i].ms);

        ck_assert_str_eq(spelled.text, cases[i].text);
    }
}
END_TEST

static const struct test tests[] = {
    TEST(every_recorded_format_is_reproduced),
    TEST(shortest_digits_read_back_and_no_shorter_ones_do),
    TEST_EACH(a_decimal_number_is_read, numbers),
    TEST(round_numbers_print_as_the_c_library_prints_them),
    TEST_EACH(other_texts_are_no_numbers, no_numbers),
    TEST(bytes_beyond_ascii_are_numbers_in_the_error_of_a_duration),
    TEST(text_is_cut_at_the_end_of_its_buffer),
    TEST(a_duration_for_people_has_no_part_that_is_zero),
};

int main(void)
{
    return suite_run("num", tests, COUNT(tests));
}
