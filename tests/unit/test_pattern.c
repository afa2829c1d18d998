/* Regular expressions: what they match, and that no text of a tenant makes them expensive. */
#include <check.h>
#include <regex.h>
#include <string.h>

#include "adapters/base/pattern.h"
#include "adapters/base/strbuf.h"
#include "adapters/http/fiber.h"
#include "sim/rng.h"
#include "tests/support/suite.h"

static const char *const names[] = {"",     "team-42", "team-x", "dev-a",    "test",
                                    "prod", "PRODuct", "a",      "b1",       "1x",
                                    "xxx",  "a.b",     "aab",    "my-dev-1", "_x-"};

/* What Go's regexp.MatchString answered for each name above: y or -. */
static const struct pattern_case {
    const char *re2, *want;
} pattern_cases[] = {
    {"^team-\\d+$", "-y-------------"},  {"(?:dev|test)-\\w+", "---y---------y-"},
    {"^(?:a|b)$", "-------y-------"},    {"[\\d_]x", "---------y----y"},
    {"[^\\d]$", "--yyyyyy-yyyy-y"},      {"(?i)^PROD", "-----yy--------"},
    {"a+?b", "------------y--"},         {"x{2,3}?$", "----------y----"},
    {"\\Aprod\\z", "-----y---------"},   {"^\\D+$", "--yyyyyy--yyy-y"},
    {"\\.", "-----------y---"},          {"[[:alpha:]]\\d", "--------y------"},
    {"prod|test", "----yy---------"},    {"^$", "y--------------"},
    {"\\S", "-yyyyyyyyyyyyyy"},          {"[a-c\\w]-", "-yyy---------yy"},
    {"^[a-z\\-_]+$", "--yyyy-y--y-y-y"}, {"^[\\-_]", "--------------y"},
    {"\\bdev\\b", "---y---------y-"},    {"te?s*t", "----y----------"},
};

static struct pattern *compiled(const char *re2)
{
    const char *why = "";
    struct pattern *p = pattern_compile(re2, &why);

    ck_assert_msg(p != NULL, "%.100s: %s", re2, why);
    return p;
}

START_TEST(expressions_mean_what_they_mean_to_go)
{
    const struct pattern_case *c = &pattern_cases[_i];
    struct pattern *p = compiled(c->re2);

    for (int i = 0; i < COUNT(names); i++)
        ck_assert_msg(pattern_is_in(p, names[i]) == (c->want[i] == 'y'), "%s, '%s'", c->re2,
                      names[i]);
    pattern_free(p);
}
END_TEST

static const struct whole_case {
    const char *re2, *fits, *does_not;
} whole_cases[] = {
    {"a|bc", "bc", "abc"},       {"", "", "a"},
    {"a(?i)b", "aB", "AB"},      {"(?i:a)b", "Ab", "AB"},
    {"(?i)[^a]", "b", "A"},      {"(?P<x>a)+", "aa", ""},
    {"[\\D]", "x", "1"},         {"[[:^alpha:]]", "1", "x"},
    {"\\Qa.\\E+", "a..", "ab"},  {"\\x41\\.", "A.", "Ab"},
    {"a{,2}", "a{,2}", "aa"},    {"[ä-ü].", "öß", "ö"},
    {"a\\Bb", "ab", "a b"},      {"a{0}b", "b", "ab"},
    {"[\\]\\^]+", "]^", "\\"},   {"a.b", "a\nb", "ab"},
    {"a{1,1000}", "aaa", "aab"},
};

START_TEST(an_expression_fits_a_whole_text)
{
    const struct whole_case *c = &whole_cases[_i];
    struct pattern *p = compiled(c->re2);

    ck_assert_msg(pattern_fits(p, c->fits), "%s", c->re2);
    ck_assert_msg(!pattern_fits(p, c->does_not), "%s", c->re2);
    pattern_free(p);
}
END_TEST

static const struct refused {
    const char *re2, *why;
} refused[] = {
    {"\\p{Greek}", "Unicode"},
    {"(?m)^a", "flag m"},
    {"a\\", "backslash"},
    {"[a", "not closed"},
    {"(a{1,1000}){1,100}", "1000 times"},
    {"a{1000}b{1000}c{1000}", "too large"},
};

START_TEST(an_expression_is_refused_with_its_reason)
{
    const char *why = "";

    ck_assert_ptr_null(pattern_compile(refused[_i].re2, &why));
    ck_assert_msg(strstr(why, refused[_i].why), "%s: %s", refused[_i].re2, why);
}
END_TEST

/* ---- against the C library ---- */

static void draw_expression(struct rng *rng, struct strbuf *out, int depth)
{
    static const char *const atoms[] = {"a", "b", "c", ".", "[ab]", "[^a]"};
    static const char *const times[] = {"", "", "", "*", "+", "?", "{2}", "{0,2}", "{1,3}", "{2,}"};

    for (uint64_t parts = 1 + rng_below(rng, 3); parts > 0; parts--) {
        if (depth > 0 && rng_below(rng, 3) == 0) {
            strbuf_addc(out, '(');
            draw_expression(rng, out, depth - 1);
            strbuf_addc(out, ')');
        } else {
            strbuf_adds(out, atoms[rng_below(rng, COUNT(atoms))]);
        }
        strbuf_adds(out, times[rng_below(rng, COUNT(times))]);
        if (parts > 1 && rng_below(rng, 3) == 0)
            strbuf_addc(out, '|');
    }
}

START_TEST(small_expressions_match_as_in_the_c_library)
{
    struct rng rng = {.seed = 1};

    for (int i = 0; i < 1000; i++) {
        struct strbuf re2 = STRBUF_INIT;
        struct pattern *p;
        regex_t theirs;

        strbuf_adds(&re2, i % 2 ? "^(" : "(");
        draw_expression(&rng, &re2, 1);
        strbuf_adds(&re2, i % 3 ? ")$" : ")");
        p = compiled(strbuf_str(&re2));
        ck_assert_int_eq(regcomp(&theirs, strbuf_str(&re2), REG_EXTENDED | REG_NOSUB), 0);
        for (size_t n = 0; n < 32; n++) {
            char text[8] = "";

            for (size_t k = 0; k < n % sizeof text; k++)
                text[k] = "abc"[rng_below(&rng, 3)];
            if (pattern_is_in(p, text) != (regexec(&theirs, text, 0, NULL, 0) == 0))
                ck_abort_msg("%s, '%s'", strbuf_str(&re2), text);
        }
        regfree(&theirs);
        pattern_free(p);
        strbuf_release(&re2);
    }
}
END_TEST

/* ---- large ones ---- */

/* `count` times `open`, then `middle`, then `count` times `close`. Each fits "web-1". */
static const struct large_case {
    const char *open, *middle, *close;
    int count;
} large_cases[] = {
    {".*", "1", "", 100000},        {"web-0|", "web-1", "", 30000},
    {"(", "web-1", ")+", 200},      {"(a?|b?)", "web-1", "", 30000},
    {"(^|\\b)*", "web-1", "", 500},
};

static void match_large(void *arg)
{
    struct pattern *p = compiled(arg);

    ck_assert(pattern_fits(p, "web-1"));
    ck_assert(!pattern_fits(p, "web-2"));
    pattern_free(p);
}

START_TEST(a_large_expression_needs_little_stack)
{
    const struct large_case *c = &large_cases[_i];
    struct fiber_pool *pool = fiber_pool_new(96U << 10);
    struct strbuf re2 = STRBUF_INIT;
    struct fiber *fiber;

    for (int i = 0; i < c->count; i++)
        strbuf_adds(&re2, c->open);
    strbuf_adds(&re2, c->middle);
    for (int i = 0; i < c->count; i++)
        strbuf_adds(&re2, c->close);
    fiber = fiber_new(pool, match_large, re2.data);
    ck_assert(!fiber_resume(fiber));
    fiber_free(fiber);
    fiber_pool_free(pool);
    strbuf_release(&re2);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(expressions_mean_what_they_mean_to_go, pattern_cases),
    TEST_EACH(an_expression_fits_a_whole_text, whole_cases),
    TEST_EACH(an_expression_is_refused_with_its_reason, refused),
    TEST(small_expressions_match_as_in_the_c_library),
    TEST_EACH(a_large_expression_needs_little_stack, large_cases),
};

int main(void)
{
    return suite_run("patterns", tests, COUNT(tests));
}
