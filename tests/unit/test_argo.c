/* Argo's conditions and its division of pods. tests/golden/argo.sh has the rules and `convert`. */
#include <math.h>
#include <stdio.h>

#include "tools/argo/condition_syntax.h"
#include "tools/argo/rollout.h"
#include "tests/support/suite.h"

#define S ARGO_VERDICT_SUCCESSFUL
#define F ARGO_VERDICT_FAILED
#define I ARGO_VERDICT_INCONCLUSIVE
#define E ARGO_VERDICT_ERROR
#define U ARGO_VERDICT_UNKNOWN

/* clang-format off */
static const struct {
    struct argo_conditions c;
    bool is_list;
    enum argo_verdict high, middle, empty, nan; /* of 0.99, 0.92, no data and NaN */
} verdicts[] = {
    {{"result >= 0.95", ""},                                 true,  E, E, E, E},
    {{"result[0] >= 0.95", ""},                              true,  S, F, E, F},
    {{"len(result) == 0 || result[0] >= 0.95", ""},          true,  S, F, S, F},
    {{"result[0] >= 0.95 || len(result) == 0", ""},          true,  S, F, E, F},
    {{"len(result) > 0 and not isNaN(result[0])", ""},       true,  S, S, F, F},
    {{"isNaN(result[0]) ||\n(.95 <= result[0])\n", ""},      true,  S, F, E, S},
    {{"len(result) == 0 || result >= 0.95", ""},             true,  E, E, E, E},
    {{"", "result[0] < 0.9"},                                true,  S, S, E, S},
    {{"result[0] >= 0.95", "result[0] < 0.9"},               true,  S, I, E, I},
    {{"", ""},                                               true,  S, S, S, S},
    {{"result[0] >= args.limit", ""},                        true,  E, E, E, E},
    {{"result >= 95e-2", ""},                                false, S, F, E, F},
    {{"default(result, 1) >= 0.95", ""},                     false, S, F, S, F},
    {{"result == nil || result >= 0.95", ""},                false, S, F, S, F},
    {{"result[0] >= 0.95", ""},                              false, E, E, E, E},
    {{"all(result, {# >= 0.95})", ""},                       true,  U, U, U, U},
    {{"result >= 0.95 * 1", ""},                             true,  U, U, U, U},
    {{"0.9 < result[0] < 1", ""},                            true,  U, U, U, U},
    {{"results[0] > 1", ""},                                 true,  U, U, U, U},
    {{"result[1] > 1", ""},                                  true,  U, U, U, U},
    {{"result[0] >= 0.95", "result[0] in [0]"},              true,  U, U, U, U},
};
/* clang-format on */

START_TEST(a_condition_is_judged_as_argo_judges_it)
{
    const struct argo_conditions *c = &verdicts[_i].c;
    const bool list = verdicts[_i].is_list;

    ck_assert_int_eq(argo_judge(c, (struct argo_answer){list, false, 0.99}), verdicts[_i].high);
    ck_assert_int_eq(argo_judge(c, (struct argo_answer){list, false, 0.92}), verdicts[_i].middle);
    ck_assert_int_eq(argo_judge(c, (struct argo_answer){list, true, 0}), verdicts[_i].empty);
    ck_assert_int_eq(argo_judge(c, (struct argo_answer){list, false, (double)NAN}),
                     verdicts[_i].nan);
}
END_TEST

static const struct {
    struct argo_conditions c;
    const char *range;
} ranges[] = {
    {{"result[0] >= 0.95", ""}, "[0.95,"},
    {{"500 > result[0]", ""}, ",500)"},
    {{"result[0] == 0", ""}, "[0,0]"},
    {{"result[0] > -1 && result[0] <= 1", ""}, "(-1,1]"},
    {{"len(result) == 0 || result[0] < 5", ""}, ",5)"},
    {{"", "result[0] < 0.9"}, "[0.9,"},
    {{"result[0] >= 0.95", "result[0] < 0.9"}, "[0.95, inconclusive"},
    {{"true", ""}, ","},
    {{"result[0] != 0", ""}, "none"},
    {{"result[0] < 1 || result[0] > 2", ""}, "none"},
    {{"result[0] > 2 && result[0] < 1", ""}, "none"},
};

START_TEST(the_values_that_succeed_become_bounds)
{
    struct strbuf text = STRBUF_INIT;
    struct argo_bounds b;

    if (argo_bounds_of(&ranges[_i].c, true, &b)) {
        if (b.min.given)
            strbuf_addf(&text, "%c%g", b.min.strict ? '(' : '[', b.min.value);
        strbuf_addc(&text, ',');
        if (b.max.given)
            strbuf_addf(&text, "%g%c", b.max.value, b.max.strict ? ')' : ']');
        strbuf_adds(&text, b.has_inconclusive ? " inconclusive" : "");
    }
    ck_assert_str_eq(text.len ? strbuf_str(&text) : "none", ranges[_i].range);
    strbuf_release(&text);
}
END_TEST

/* clang-format off */
static const struct {
    const char *condition;
    int kind;
    const char *word;
} slips[] = {
    {"result[0] => 0.99",                     SLIP_UNEXPECTED,   "=>"},
    {"result[0] = 1",                         SLIP_UNEXPECTED,   "="},
    {"result[0] >= 0,99",                     SLIP_UNEXPECTED,   ","},
    {"result[0] < 500ms",                     SLIP_UNEXPECTED,   "500ms"},
    {"result[0] > 0 AND result[0] < 1",       SLIP_UNEXPECTED,   "AND"},
    {"result[0] > 1 | result[0] < 0",         SLIP_UNEXPECTED,   "|"},
    {"result[0] \xe2\x89\xa5 1",              SLIP_UNEXPECTED,   "\xe2\x89\xa5"},
    {">= 0.99",                               SLIP_UNEXPECTED,   ">="},
    {"result[0) > 1",                         SLIP_UNEXPECTED,   ")"},
    {"result[0] >= 99%",                      SLIP_UNFINISHED,   "%"},
    {"(result[0] > 1",                        SLIP_UNFINISHED,   "1"},
    {"results[0] > 1",                        SLIP_UNKNOWN_NAME, "results"},
    {"isNan(result[0])",                      SLIP_UNKNOWN_NAME, "isNan"},
    {"result[0] >= '0.99'",                   SLIP_TEXT,         "'0.99'"},
    {"result[0] * 100",                       SLIP_NO_TRUTH,     "result[0] * 100"},
    {"\"result[0] > 1\"",                     SLIP_NO_TRUTH,     "\"result[0] > 1\""},
    {"all(result, {# >= 0.95})",              SLIP_NONE,         ""},
    {"0.9 < result[0] < 1",                   SLIP_NONE,         ""},
    {"result[0] % 2 == 0",                    SLIP_NONE,         ""},
    {"result[0] not in [0, 1]",               SLIP_NONE,         ""},
    {"len(result) > 0 ? result[0] > 1 : true", SLIP_NONE,        ""},
    {"result | len() > 0",                    SLIP_NONE,         ""},
    {"result[0] >= asFloat('0.99')",          SLIP_NONE,         ""},
    {"let x = result[0]; x > 1",              SLIP_NONE,         ""},
    {"result[0] > 1 // it's enough",          SLIP_NONE,         ""},
};
/* clang-format on */

START_TEST(only_certain_slips_of_a_condition_are_reported)
{
    const struct argo_slip slip = argo_slip_of(slips[_i].condition, true);

    ck_assert_int_eq(slip.kind, slips[_i].kind);
    ck_assert_uint_eq(slip.len, strlen(slips[_i].word));
    ck_assert_mem_eq(slip.word, slips[_i].word, slip.len);
}
END_TEST

/* Replicas and weight; new and stable pods with a surge, and without. */
static const int32_t divisions[][6] = {
    {1, 10, 1, 1, 0, 1},  {2, 20, 1, 2, 1, 1},   {2, 80, 2, 1, 1, 1},
    {3, 50, 2, 2, 2, 1},  {4, 25, 1, 3, 1, 3},   {10, 1, 1, 10, 1, 9},
    {10, 25, 3, 8, 3, 7}, {20, 5, 1, 19, 1, 19}, {20, 50, 10, 10, 10, 10},
};

START_TEST(pods_are_divided_as_argo_divides_them)
{
    const int32_t *d = divisions[_i];
    const struct argo_pods with = argo_pods_for(d[0], d[1], true),
                           without = argo_pods_for(d[0], d[1], false);

    ck_assert_int_eq(with.new, d[2]);
    ck_assert_int_eq(with.stable, d[3]);
    ck_assert_int_eq(without.new, d[4]);
    ck_assert_int_eq(without.stable, d[5]);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_condition_is_judged_as_argo_judges_it, verdicts),
    TEST_EACH(the_values_that_succeed_become_bounds, ranges),
    TEST_EACH(only_certain_slips_of_a_condition_are_reported, slips),
    TEST_EACH(pods_are_divided_as_argo_divides_them, divisions),
};

int main(void)
{
    return suite_run("argo", tests, COUNT(tests));
}
