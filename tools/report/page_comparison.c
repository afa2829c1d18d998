#include "tools/report/page_comparison.h"

#include <string.h>

#include "adapters/store/sql.h"

#define ROWS_MAX 2000

/* Append the first line of `text` as an element. Returns the remaining lines. */
static const char *add_line(struct strbuf *out, const char *tag, const char *text)
{
    const size_t len = strcspn(text, "\n");
    struct strbuf line = STRBUF_INIT;

    strbuf_add(&line, text, len);
    strbuf_addf(out, "<%s>", tag);
    html_add(out, strbuf_str(&line));
    strbuf_addf(out, "</%s>\n", tag);
    strbuf_release(&line);
    return text + len + (text[len] == '\n');
}

static void add_paragraphs(struct strbuf *out, const char *lines)
{
    while (*lines)
        lines = add_line(out, "p", lines);
}

bool page_add_comparison(struct page *p)
{
    static const struct page_column columns[] = {{"setting", PAGE_TEXT},    {"scenario", PAGE_TEXT},
                                                 {"expect", PAGE_WORD},     {"ends", PAGE_DURATION},
                                                 {"max weight", PAGE_WORD}, {"result", PAGE_TEXT},
                                                 {"run", PAGE_NUMBER}};
    sqlite3_stmt *st = NULL;
    /* An older version lacks the table, and leaves it behind when it replaces the runs. */
    const bool is_found =
        sqlite3_prepare_v2(p->d.db,
                           "SELECT conclusion, comparisons.notes FROM comparisons "
                           "JOIN runs USING (run, version)",
                           -1, &st, NULL) == SQLITE_OK &&
        sqlite3_step(st) == SQLITE_ROW;

    if (is_found) {
        struct strbuf *out = page_slot(p, "comparison");

        strbuf_adds(out, "<header>\n<p class=\"kicker\">Comparison of simulated releases</p>\n");
        add_paragraphs(out, add_line(out, "h1", sql_column_text(st, 0)));
        strbuf_adds(out, "</header>\n");
        page_table(
            p, out,
            drawing_query(&p->d,
                          "SELECT setting, scenario, CASE expect WHEN 'met' THEN '✓ ' "
                          "WHEN 'missed' THEN '✗ ' ELSE '' END || expect, ends_s, "
                          "max_weight || '%', result, run FROM compared_runs ORDER BY rowid"),
            columns, sizeof columns / sizeof *columns,
            "Each scenario under each setting. The first run follows, and --run shows another",
            ROWS_MAX);
        add_paragraphs(out, sql_column_text(st, 1));
    }
    sqlite3_finalize(st);
    return is_found;
}
