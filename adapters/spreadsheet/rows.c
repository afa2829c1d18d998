#include "adapters/spreadsheet/rows.h"

#include <string.h>

void rows_init(struct rows *r, const char *text, size_t len, char separator)
{
    *r = (struct rows){.text = text, .len = len, .separator = separator, .next = 1};
}

/* Bytes of a blank at `s`, or 0; a tab that separates is none. */
static size_t blank_at(const char *s, size_t len, char separator)
{
    if (len == 0)
        return 0;
    if (!(*s & 0x80))
        return *s == ' ' || (*s == '\t' && separator != '\t');
    if (len >= 2 && memcmp(s, "\xc2\xa0", 2) == 0)
        return 2;
    return len >= 3 && (memcmp(s, "\xe2\x80\xaf", 3) == 0 || memcmp(s, "\xef\xbb\xbf", 3) == 0) ? 3
                                                                                                : 0;
}

static bool is_visible(char c)
{
    return c > ' ' && !(c & 0x80);
}

static void trim(struct spreadsheet_cell *c, char separator)
{
    size_t n;

    while (c->len > 0 && !is_visible(*c->s) && (n = blank_at(c->s, c->len, separator)) > 0) {
        c->s += n;
        c->len -= n;
        c->col += (uint32_t)n;
    }
    while (c->len > 0 && !is_visible(c->s[c->len - 1])) {
        n = blank_at(c->s + c->len - 1, 1, separator);
        if (n == 0 && c->len >= 2)
            n = blank_at(c->s + c->len - 2, 2, separator) == 2 ? 2 : 0;
        if (n == 0 && c->len >= 3)
            n = blank_at(c->s + c->len - 3, 3, separator) == 3 ? 3 : 0;
        if (n == 0)
            break;
        c->len -= n;
    }
}

static bool at_end(const struct rows *r)
{
    return r->at >= r->len || r->text[r->at] == '\n' || r->text[r->at] == '\r';
}

/* Return the offset of the next separator or end of a line. */
static size_t cell_end(const struct rows *r)
{
    static const bool may_end[256] = {
        ['\t'] = true, ['\n'] = true, ['\r'] = true, [','] = true, [';'] = true};
    const char *at = r->text + r->at, *const end = r->text + r->len;

    for (;; at++) {
        while (at < end && !may_end[(unsigned char)*at])
            at++;
        if (at == end || *at == r->separator || *at == '\n' || *at == '\r')
            return (size_t)(at - r->text);
    }
}

/* The closing quote of the one at `from`, or the end of the text. */
static size_t closing(const struct rows *r, size_t from)
{
    size_t i = from + 1;

    while (i < r->len) {
        const char *quote = memchr(r->text + i, '"', r->len - i);

        if (!quote)
            break;
        i = (size_t)(quote - r->text);
        if (i + 1 >= r->len || r->text[i + 1] != '"')
            return i;
        i += 2; /* a doubled quote is one letter */
    }
    return r->len;
}

static void count_lines(struct rows *r, size_t from, size_t to)
{
    for (size_t i = from; i < to; i++)
        r->next += r->text[i] == '\n' ||
                   (r->text[i] == '\r' && (i + 1 >= r->len || r->text[i + 1] != '\n'));
}

/* One cell; `at` stands on its separator or the end of the line afterwards. */
static struct spreadsheet_cell next_cell(struct rows *r, size_t line_start, bool *ret_quoted)
{
    struct spreadsheet_cell c;
    size_t start = r->at, n, close;

    while (r->at < r->len && !is_visible(r->text[r->at]) &&
           (n = blank_at(r->text + r->at, r->len - r->at, r->separator)) > 0)
        r->at += n;
    *ret_quoted = false;
    if (r->at < r->len && r->text[r->at] == '"' && !r->unpaired) {
        close = closing(r, r->at);
        r->unpaired = close == r->len;
        if (!r->unpaired) {
            count_lines(r, r->at, close);
            c = (struct spreadsheet_cell){r->text + r->at + 1, close - r->at - 1,
                                          (uint32_t)(r->at + 1 - line_start) + 1};
            r->at = close + 1;
            while ((n = blank_at(r->text + r->at, r->len - r->at, r->separator)) > 0)
                r->at += n;
            if (at_end(r) || r->text[r->at] == r->separator) {
                *ret_quoted = true;
                trim(&c, r->separator);
                return c;
            }
        }
    }
    r->at = cell_end(r);
    c = (struct spreadsheet_cell){r->text + start, r->at - start,
                                  (uint32_t)(start - line_start) + 1};
    trim(&c, r->separator);
    return c;
}

/* What a spreadsheet writes where a formula has failed, or a column is too narrow, is no comment.
 */
static bool is_cell(const char *s, size_t len, char separator)
{
    static const char *const errors[] = {"#N/A",   "#REF!",  "#DIV/0!", "#VALUE!",
                                         "#NAME?", "#NULL!", "#NUM!"};
    size_t signs = 0;

    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++)
        if (len >= strlen(errors[i]) && memcmp(s, errors[i], strlen(errors[i])) == 0)
            return true;
    while (signs < len && s[signs] == '#')
        signs++;
    return signs > 1 && signs < len && s[signs] == separator; /* ########, */
}

bool rows_next(struct rows *r, struct row_cells *ret_row)
{
    size_t line_start = r->at;
    bool unpaired = r->unpaired;

    if (r->at >= r->len)
        return false;
    r->line = r->next;
    ret_row->count = ret_row->filled = 0;
    ret_row->comment =
        (r->text[r->at] == '#' && !is_cell(r->text + r->at, r->len - r->at, r->separator)) ||
        (r->len - r->at >= 3 && memcmp(r->text + r->at, "```", 3) == 0);
    if (ret_row->comment) {
        r->at++;
        r->unpaired = true; /* a quote in prose does not hold lines together */
    }
    for (;;) {
        bool quoted;
        struct spreadsheet_cell c = next_cell(r, line_start, &quoted);

        if (ret_row->count < ROW_CELLS_MAX) {
            ret_row->cells[ret_row->count] = c;
            ret_row->quoted[ret_row->count++] = quoted;
            if (c.len > 0)
                ret_row->filled = ret_row->count;
        }
        if (at_end(r))
            break;
        r->at++;
    }
    if (ret_row->comment)
        r->unpaired = unpaired;
    if (r->at < r->len) {
        r->at += r->text[r->at] == '\r' && r->at + 1 < r->len && r->text[r->at + 1] == '\n' ? 2 : 1;
        r->next++;
    }
    return true;
}
