/* Texts of users in every format: what a reader of the format makes of them is the text. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/yaml/yaml_out.h"
#include "tests/support/suite.h"

static const struct {
    void (*quote)(struct strbuf *b, const char *s);
    const char *text, *want;
} cases[] = {
    {quote_line, "plain, 100% שלום 发布", "plain, 100% שלום 发布"},
    {quote_line,
     "a\nb\r\tc\xe2\x80\xa8"
     "d",
     "a b  c d"},
    {quote_line,
     "\033[2J\a\x7f\xc2\x9b"
     "31m \xff",
     "?[2J???31m ?"},
    {quote_line, "\xe2\x80\xaeright to left", "?right to left"},
    {quote_line, "::error file=x::no", ": :error file=x::no"},
    {quote_line, "  ::error::no", "  : :error::no"},
    {quote_line, "std::string, ##[error]x ##vso[task.x] ##teamcity[y]",
     "std::string, # #[error]x # #vso[task.x] # #teamcity[y]"},
    {quote_tap, "a # SKIP b\\\n", "a \\# SKIP b\\\\ "},
    {quote_markdown, "<b>*a*</b> _b_ [l](u) `c` a|b \\ ~x~ &amp;",
     "&lt;b&gt;\\*a\\*&lt;/b&gt; \\_b\\_ \\[l\\](u) \\`c\\` a\\|b \\\\ \\~x\\~ &amp;amp;"},
    {quote_markdown, "@team #1\nx",
     "@\xe2\x81\xa0team \\#\xe2\x81\xa0"
     "1 x"},
    {quote_markdown_code, "a`b|c\nd", "`a'b\\|c d`"},
    {quote_markdown_query, "a`b|c\nd", "`` a`b|c d ``"},
    {quote_markdown_query, "`a``", "``` `a`` ```"},
    {quote_markdown_code, "##[error]", "`#\xe2\x81\xa0#[error]`"},
    {quote_markup, "<a b=\"c\">'&' ]]> \x01\x7f\xef\xbf\xbf\xed\xa0\x80\n",
     "&lt;a b=&quot;c&quot;&gt;&#39;&amp;&#39; ]]&gt; \xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd"
     "\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd\n"},
    {quote_gnuplot, "'a''b'", "''.\"'\".'a'''.\"'\".'b'''"},
    {quote_gnuplot, "it's `touch x` \\n\n", "'it''s `touch x` \\n '"},
    {yaml_write_text,
     "a\x7f"
     "b\xc2\x85"
     "c\xe2\x80\xa8"
     "d\xef\xbb\xbf",
     "\"a\\u007fb\\u0085c\\u2028d\\ufeff\""},
    {yaml_write_text, "naïve 发布", "naïve 发布"},
    {yaml_write_text, "::error::x", "'::error::x'"},
    {yaml_write_text, "a ##[error]x ##", "\"a \\u0023#[error]x ##\""},
    {yaml_write_text,
     "a\xe2\x80\xae"
     "b\xe2\x81\xa6",
     "\"a\\u202eb\\u2066\""},
};

START_TEST(a_text_stays_text)
{
    struct strbuf b = STRBUF_INIT;

    cases[_i].quote(&b, cases[_i].text);
    ck_assert_str_eq(strbuf_str(&b), cases[_i].want);
    strbuf_release(&b);
}
END_TEST

START_TEST(data_of_gnuplot_ends_with_a_whole_character)
{
    struct strbuf b = STRBUF_INIT;

    quote_gnuplot_data(&b, "a\"b\\é", 5);
    ck_assert_str_eq(strbuf_str(&b), "\"a\\042b\\\\\"");
    strbuf_release(&b);
}
END_TEST

/* The line of a source may end in the middle of a character, and of the memory it is in. */
START_TEST(a_source_is_read_up_to_its_end)
{
    struct strbuf b = STRBUF_INIT;
    char *bytes = malloc(5);

    ck_assert_ptr_nonnull(bytes);
    memcpy(bytes, "\t##\0\xe2", 5);
    quote_source(&b, bytes, 5);
    ck_assert_str_eq(strbuf_str(&b), "\t##??");
    strbuf_release(&b);
    free(bytes);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_text_stays_text, cases),
    TEST(data_of_gnuplot_ends_with_a_whole_character),
    TEST(a_source_is_read_up_to_its_end),
};

int main(void)
{
    return suite_run("quote", tests, COUNT(tests));
}
