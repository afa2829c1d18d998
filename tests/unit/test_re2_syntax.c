/* Which patterns RE2 takes. The verdicts in the tables are those of Go's regexp.Compile. */
#include <check.h>
#include <string.h>

#include "adapters/base/re2_syntax.h"
#include "tests/support/suite.h"

static const char *const taken[] = {
    "",           ".*Firefox.*", "^(.*?;)?(canary=always)(;.*)?$",
    "(?i)safari", "(?i:a)|b",    "(?P<v>\\d+)\\.\\w{2,}",
    "[]a-]",      "[^]]",        "[[:alpha:]\\d_-]+",
    "\\pL\\PN",   "\\p{Greek}",  "\\x41\\x{1F600}\\012",
    "a{,3}",      "a{2}?",       "\\Q(?!\\E+",
    "()",         "a|",          "(a{10}){100}",
    "{{ .x }}",   "${NAME}",     "\\/api\\-v1\\z",
    "[ä-ü]",      "^*",          "(?s-i)a",
};

static const struct refused {
    const char *pattern, *why;
} refused[] = {
    {"^(?!.*Chrome).*Safari.*", "look-ahead"},
    {"a(?=b)", "look-ahead"},
    {"(?<=a)b", "look-behind"},
    {"(?<!a)b", "look-behind"},
    {"(a)\\1", "back-references"},
    {"*.example.com", "nothing before it"},
    {"a|+", "nothing before it"},
    {"a*+", "right after another"},
    {"a{2}{3}", "right after another"},
    {"(?>a)", "what follows (?"},
    {"(?x)a", "what follows (?"},
    {"(a", "not closed"},
    {"a)", "closes nothing"},
    {"[a", "not closed"},
    {"[]", "not closed"},
    {"[z-a]", "backwards"},
    {"a{3,2}", "backwards"},
    {"a{1001}", "1000 times"},
    {"(a{10}){101}", "1000 times"},
    {"a\\", "backslash"},
    {"a\\Z", "escapes"},
    {"\\u00e4", "escapes"},
    {"[\\b]", "escapes"},
    {"\\xg", "hexadecimal"},
    {"\\p{Alpha}", "class after"},
    {"[[:letter:]]", "class between"},
};

START_TEST(a_pattern_is_taken)
{
    ck_assert_msg(re2_problem(taken[_i]) == NULL, "%s: %s", taken[_i], re2_problem(taken[_i]));
}
END_TEST

START_TEST(a_pattern_is_refused_with_its_reason)
{
    const char *why = re2_problem(refused[_i].pattern);

    ck_assert_msg(why && strstr(why, refused[_i].why), "%s: %s", refused[_i].pattern, why);
}
END_TEST

START_TEST(deep_groups_do_not_exhaust_the_stack)
{
    static char pattern[1000000];

    memset(pattern, '(', sizeof(pattern) - 1);
    ck_assert_str_eq(re2_problem(pattern), "its groups are nested too deeply");
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_pattern_is_taken, taken),
    TEST_EACH(a_pattern_is_refused_with_its_reason, refused),
    TEST(deep_groups_do_not_exhaust_the_stack),
};

int main(void)
{
    return suite_run("RE2 syntax", tests, COUNT(tests));
}
