/*
 * Every rule has a page in docs/checks/, the example of which fires and the fix of which does not.
 * So the pages, --explain and the rules cannot drift apart.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "tests/support/fragments.h"
#include "tests/support/suite.h"

static void dump(const struct check *c)
{
    struct strbuf b = STRBUF_INIT;

    check_write(c, FORMAT_TEXT, false, &b);
    fputs(strbuf_str(&b), stderr);
    strbuf_release(&b);
}

static struct check *check_side(int rule, bool fixed, char **ret_text)
{
    const char *page = check_page(check_rules[rule].id);
    char info[80];

    ck_assert_msg(page != NULL, "%s has no page", check_rules[rule].id);
    *ret_text = page_fragment(page, fixed, info, sizeof info);
    return check_fragment(*ret_text, info);
}

static void walk(int rule, bool fixed)
{
    char *text;
    struct check *c = check_side(rule, fixed, &text);

    if (has_rule(c, (enum rule_id)rule) == fixed) {
        dump(c);
        ck_abort_msg("%s %s:\n%s", check_rules[rule].id,
                     fixed ? "fires on its fix" : "is silent on its example", text);
    }
    check_free(c);
    free(text);
}

START_TEST(the_example_of_each_page_fires)
{
    if (_i != CM318) /* only `test` reports it, see tests/golden/test_gaps.sh */
        walk(_i, false);
}
END_TEST

START_TEST(the_fix_of_each_page_is_silent)
{
    walk(_i, true);
}
END_TEST

START_TEST(the_fix_of_each_page_leads_to_nothing_new)
{
    char *text, *mended;
    struct check *before = check_side(_i, false, &text), *after = check_side(_i, true, &mended);
    const struct findings *left = check_findings(after);

    for (size_t i = 0; i < left->count; i++)
        if (!has_rule(before, left->items[i].rule)) {
            dump(after);
            ck_abort_msg("the fix of %s leads to %s:\n%s", check_rules[_i].id,
                         check_rules[left->items[i].rule].id, mended);
        }
    check_free(before);
    check_free(after);
    free(text);
    free(mended);
}
END_TEST

START_TEST(each_page_is_titled_like_its_rule)
{
    const struct check_rule *r = &check_rules[_i];
    const char *page = check_page(r->id);
    char title[160];

    snprintf(title, sizeof title, "# %s: %s\n", r->id, r->title);
    ck_assert_msg(page && strncmp(page, title, strlen(title)) == 0, "%s does not begin with: %s",
                  r->id, title);
}
END_TEST

START_TEST(the_base_of_the_fragments_has_no_findings)
{
    char *text = lay_over_base("{}");
    struct check *c = check_fragment(text, "");

    if (check_findings(c)->count)
        dump(c);
    ck_assert_uint_eq(check_findings(c)->count, 0);
    check_free(c);
    free(text);
}
END_TEST

static const struct test tests[] = {
    TEST_TIMES(the_example_of_each_page_fires, RULE_COUNT),
    TEST_TIMES(the_fix_of_each_page_is_silent, RULE_COUNT),
    TEST_TIMES(the_fix_of_each_page_leads_to_nothing_new, RULE_COUNT),
    TEST_TIMES(each_page_is_titled_like_its_rule, RULE_COUNT),
    TEST(the_base_of_the_fragments_has_no_findings),
};

int main(void)
{
    return suite_run("check pages", tests, COUNT(tests));
}
