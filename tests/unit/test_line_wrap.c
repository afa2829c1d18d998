/* How long lines are broken for a terminal. */
#include "tests/support/suite.h"
#include "tools/terminal/line_wrap.h"

/* clang-format off */
static const struct {
    const char *name, *line, *want;
} lines[] = {
    {"a short line stays", "one  two", "one  two"},
    {"a sentence is indented",
     "coalmine init: no Deployment in the files that were named",
     "coalmine init: no Deployment in the\n"
     "  files that were named"},
    {"colours and accents take their real room",
     "\033[32m✓\033[0m éééé éééé éééé éééé éééé éééé éééé ééé next",
     "\033[32m✓\033[0m éééé éééé éééé éééé éééé éééé éééé ééé\n"
     "  next"},
    {"a numbered step stays aligned",
     "  12. Apply the Canary, and wait until it is ready",
     "  12. Apply the Canary, and wait until\n"
     "      it is ready"},
    {"a last column goes on below itself",
     "  6m    webhook load-test, check of two metrics",
     "  6m    webhook load-test, check of two\n"
     "        metrics"},
    {"a cell without room moves down whole",
     "prod/cart    1 in 200    after 7m    none needed",
     "prod/cart    1 in 200    after 7m\n"
     "      none needed"},
    {"a comment stays a comment",
     "  # typically seven minutes after its fault gets traffic",
     "  # typically seven minutes after its\n"
     "  # fault gets traffic"},
    {"a command can be pasted",
     "  kubectl -n shop annotate canary web note='two words' --overwrite",
     "  kubectl -n shop annotate canary web \\\n"
     "    note='two words' --overwrite"},
    {"a command behind a hint gets its own line",
     "hint: this is a chart; run: helm template web . | wc",
     "hint: this is a chart; run:\n"
     "    helm template web . | wc"},
    {"prose about a command is prose",
     "hint: coalmine status lists the Canaries, and more",
     "hint: coalmine status lists the\n"
     "  Canaries, and more"},
    {"a long word stays whole",
     "see https://example.com/a/very/long/path/to/a/page now",
     "see\n"
     "  https://example.com/a/very/long/path/to/a/page\n"
     "  now"},
    {"an excerpt is cut",
     "  14 | stepWeights: [10, 20, 30, 40, 50, 60, 70]",
     "  14 | stepWeights: [10, 20, 30, 40, 50…"},
    {"a wide character takes two columns, and is not cut in two",
     "  14 | note: 日本語日本語日本語日本語日本語日本語",
     "  14 | note: 日本語日本語日本語日本語日…"},
    {"a combining accent takes no room",
     "cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 next",
     "cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301 cafe\u0301\n"
     "  next"},
};
/* clang-format on */

START_TEST(a_line_is_broken_by_its_shape)
{
    struct strbuf out = STRBUF_INIT;

    line_wrap(&out, lines[_i].line, 40);
    ck_assert_msg(strcmp(strbuf_str(&out), lines[_i].want) == 0, "%s: got\n%s", lines[_i].name,
                  strbuf_str(&out));
    strbuf_release(&out);
}
END_TEST

START_TEST(without_a_width_nothing_changes)
{
    struct strbuf out = STRBUF_INIT;

    line_wrap(&out, lines[_i].line, 0);
    ck_assert_str_eq(strbuf_str(&out), lines[_i].line);
    strbuf_release(&out);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_line_is_broken_by_its_shape, lines),
    TEST_EACH(without_a_width_nothing_changes, lines),
};

int main(void)
{
    return suite_run("line_wrap", tests, COUNT(tests));
}
