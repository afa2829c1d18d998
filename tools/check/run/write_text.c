/*
 * The findings for people: errors last, where they look first, and what is said again and again
 * said once.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/base/utf8.h"
#include "tools/check/internal.h"
#include "engine/hash.h"

enum {
    FOLD_MIN = 3,   /* so many equal findings become one */
    LINE_WIDTH = 80 /* after that many bytes of places a new line begins */
};

static const char *const severity_names[] = {"error", "warning", "info"};

static size_t next_character(const char *s, size_t at)
{
    at++;
    while (utf8_is_tail(s[at]))
        at++;
    return at;
}

/* The source line and a caret below its `col`-th character, at most 100 characters of it. */
static void write_source(const struct finding *f, bool color, struct strbuf *out)
{
    size_t from = 0, to, caret, end;
    uint32_t col = 1, shown = 0;
    char number[16];
    int width = snprintf(number, sizeof number, "%4u", f->line);

    while (f->col > 80 && f->source[from] &&
           col + 40 < f->col) { /* a long line: begin near the place */
        from = next_character(f->source, from);
        col++;
    }
    for (to = from, caret = from; f->source[to] && shown < 100; shown++) {
        if (col + shown == f->col)
            caret = to;
        to = next_character(f->source, to);
    }
    strbuf_addf(out, "%s | %s", number, from ? "…" : "");
    quote_source(out, f->source + from, to - from);
    strbuf_addf(out, "%s\n", f->source[to] ? "…" : "");
    if (f->col == 0 || f->col < col || f->col > col + shown)
        return;
    strbuf_addf(out, "%*s | %s", width, "", from ? " " : "");
    for (size_t i = from, n = col; n < f->col && f->source[i];
         i = next_character(f->source, i), n++)
        strbuf_addc(out, f->source[i] == '\t' ? '\t' : ' ');
    strbuf_adds(out, color ? "\033[1;32m^" : "^");
    end = f->end_col > f->col + 1 ? f->end_col : 0;
    (void)caret;
    for (uint32_t n = f->col + 1; n < end && n < col + shown; n++)
        strbuf_addc(out, '~');
    strbuf_adds(out, color ? "\033[0m\n" : "\n");
}

void check_write_finding(const struct finding *f, bool color, struct strbuf *out)
{
    static const char *const colors[] = {"\033[1;31m", "\033[1;35m", "\033[1;36m"};

    strbuf_adds(out, color ? "\033[1m" : "");
    quote_line(out, f->file);
    if (f->line)
        strbuf_addf(out, ":%u", f->line);
    if (f->line && f->col)
        strbuf_addf(out, ":%u", f->col);
    strbuf_addf(out, ": %s%s%s", color ? colors[f->severity] : "", severity_names[f->severity],
                color ? "\033[0m" : "");
    strbuf_adds(out, ": ");
    quote_line(out, f->path);
    strbuf_adds(out, *f->path ? ": " : "");
    quote_line(out, f->what);
    strbuf_addf(out, " [%s]\n", check_rules[f->rule].id);
    if (f->source)
        write_source(f, color, out);
    if (f->origin) {
        strbuf_adds(out, "from: ");
        quote_line(out, f->origin);
        strbuf_addc(out, '\n');
    }
    if (f->hint) {
        strbuf_adds(out, "hint: ");
        quote_line(out, f->hint);
        strbuf_addc(out, '\n');
    }
}

/* ---- equal findings ---- */

/* What two findings must share to be one: everything but the place, and the numbers of list items.
 */
static uint64_t words_of(const struct finding *f)
{
    uint64_t h =
        fnv1a_64_text(fnv1a_64_text(1469598103934665603u, check_rules[f->rule].id), f->what);

    h = fnv1a_64_text(h, f->hint ? f->hint : "");
    for (const char *s = f->path; *s; s++)
        if (*s < '0' || *s > '9')
            h = fnv1a_64(h, s, 1);
    return h * 4 + f->severity;
}

struct group {
    uint64_t words;
    size_t first; /* index of the finding, in order of the files */
    size_t index;
};

static int compare_groups(const void *a, const void *b)
{
    const struct group *x = a, *y = b;

    if (x->words != y->words)
        return x->words < y->words ? -1 : 1;
    return x->index < y->index ? -1 : x->index > y->index;
}

/* Errors last; within a severity by the first finding of each group. */
static int compare_shown(const void *a, const void *b)
{
    const struct group *x = a, *y = b;

    if (x->words % 4 != y->words % 4)
        return x->words % 4 > y->words % 4 ? -1 : 1;
    if (x->first != y->first)
        return x->first < y->first ? -1 : 1;
    return x->index < y->index ? -1 : x->index > y->index;
}

/* All places: who mends the first finding wants to find the others. */
static void write_places(const struct findings *r, const struct group *rest, size_t count,
                         struct strbuf *out)
{
    size_t start;

    strbuf_addf(out, "the same in %zu more places:\n  ", count);
    start = out->len;
    for (size_t i = 0; i < count; i++) {
        const struct finding *f = &r->items[rest[i].index];

        if (out->len - start > LINE_WIDTH) {
            strbuf_adds(out, "\n  ");
            start = out->len;
        }
        quote_line(out, f->file);
        if (f->line)
            strbuf_addf(out, ":%u", f->line);
        strbuf_adds(out, i + 1 < count ? ", " : "\n");
    }
}

void check_write_text(const struct check *c, bool color, struct strbuf *out)
{
    const struct findings *r = check_findings(c);
    struct group *groups = malloc((r->count + 1) * sizeof *groups);
    size_t count = 0, size;

    if (groups == NULL) {
        out->failed = true;
        return;
    }
    for (size_t i = 0; i < r->count; i++)
        if (!r->items[i].known)
            groups[count++] = (struct group){words_of(&r->items[i]), i, i};
    qsort(groups, count, sizeof *groups, compare_groups);
    for (size_t i = 0; i < count; i += size) {
        for (size = 1; i + size < count && groups[i + size].words == groups[i].words; size++)
            ;
        for (size_t k = 1; k < size && size >= FOLD_MIN; k++)
            groups[i + k].first = groups[i].index;
    }
    qsort(groups, count, sizeof *groups, compare_shown);
    for (size_t i = 0; i < count; i += size) {
        for (size = 1; i + size < count && groups[i + size].first == groups[i].first; size++)
            ;
        check_write_finding(&r->items[groups[i].index], color, out);
        if (size > 1)
            write_places(r, &groups[i + 1], size - 1, out);
        strbuf_addc(out, '\n');
    }
    free(groups);
}

/* ---- counts ---- */

void check_counts(const struct check *c, struct strbuf *out)
{
    const struct findings *r = check_findings(c);
    size_t counts[RULE_COUNT][3] = {{0}};

    if (r->errors + r->warnings + r->infos < 10)
        return;
    for (size_t i = 0; i < r->count; i++)
        if (!r->items[i].known)
            counts[r->items[i].rule][r->items[i].severity]++;
    for (int severity = SEVERITY_INFO; severity >= SEVERITY_ERROR; severity--)
        for (size_t i = 0; i < RULE_COUNT; i++)
            if (counts[i][severity])
                strbuf_addf(out, "%5zu %-7s  %s  %s\n", counts[i][severity],
                            severity_names[severity], check_rules[i].id, check_rules[i].title);
}
