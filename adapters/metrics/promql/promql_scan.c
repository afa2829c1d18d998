/* Read the signs, names, strings, numbers and durations of a PromQL query. */
#include "adapters/metrics/promql/promql_scan.h"

#include <string.h>

#include "adapters/base/chars.h"

#define COUNT(table) (sizeof(table) / sizeof *(table))

/* ---- findings ---- */

void scan_report(struct promql_scan *l, size_t offset, size_t len, const char *what,
                 const char *hint)
{
    struct promql_finding f = {offset, len, what ? what : "out of memory", hint, l->is_typo};

    l->is_typo = false;
    if (l->stopped)
        return;
    l->bad = true;
    if (l->on_finding)
        l->on_finding(l->ctx, &f);
}

struct promql_tree *scan_stop(struct promql_scan *l, size_t offset, size_t len, const char *what,
                              const char *hint)
{
    l->is_typo = l->is_typo || l->pos >= l->len; /* the query ends too early */
    scan_report(l, offset, len, what, hint);
    l->stopped = true;
    return &l->nothing;
}

/* ---- reading ---- */

void scan_skip(struct promql_scan *l)
{
    while (l->pos < l->len) {
        char c = l->text[l->pos];

        if (c == '#') {
            while (l->pos < l->len && l->text[l->pos] != '\n' && l->text[l->pos] != '\r')
                l->pos++;
        } else if (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
            l->pos++;
        } else {
            return;
        }
    }
}

bool scan_accept(struct promql_scan *l, const char *sign)
{
    size_t n;

    scan_skip(l);
    if (scan_at(l, 0) != sign[0]) /* the parser tries many signs at each place */
        return false;
    n = strlen(sign);
    if (l->len - l->pos < n || memcmp(l->text + l->pos, sign, n) != 0)
        return false;
    l->pos += n;
    return true;
}

size_t scan_name_len(const struct promql_scan *l, bool colons)
{
    size_t n = 0;

    while (is_name_start(scan_at(l, n)) || (colons && scan_at(l, n) == ':') ||
           (n > 0 && is_digit(scan_at(l, n))))
        n++;
    return n;
}

bool scan_is_word(const char *s, size_t len, const char *word)
{
    if (strlen(word) != len)
        return false;
    for (size_t i = 0; i < len; i++) {
        char c = s[i];

        if ((c >= 'A' && c <= 'Z' ? c + 32 : c) != word[i])
            return false;
    }
    return true;
}

bool scan_accept_word(struct promql_scan *l, const char *word)
{
    size_t n;

    scan_skip(l);
    n = scan_name_len(l, true);
    if (!scan_is_word(l->text + l->pos, n, word))
        return false;
    l->pos += n;
    return true;
}

struct promql_tree *scan_unexpected(struct promql_scan *l, const char *wanted)
{
    scan_skip(l);
    if (l->pos >= l->len)
        return scan_stop(l, l->len, 0,
                         arena_printf(l->arena, "the query ends where %s is expected", wanted),
                         NULL);
    if (scan_at(l, 0) == '}' || scan_at(l, 0) == ')' || scan_at(l, 0) == ']')
        return scan_stop(l, l->pos, 1,
                         arena_printf(l->arena, "'%c' where %s is expected", scan_at(l, 0), wanted),
                         "check that brackets are balanced");
    return scan_stop(l, l->pos, 1, arena_printf(l->arena, "%s is expected here", wanted), NULL);
}

bool scan_want(struct promql_scan *l, const char *sign, const char *shown)
{
    if (l->stopped || scan_accept(l, sign))
        return !l->stopped;
    scan_unexpected(l, shown);
    return false;
}

/* Return an upper bound for the length of the quoted string that starts at l->pos. */
static size_t string_room(const struct promql_scan *l)
{
    const char quote = scan_at(l, 0);
    size_t end = l->pos + 1;

    while (end < l->len && l->text[end] != quote)
        end += l->text[end] == '\\' && quote != '`' ? 2 : 1;
    return end - l->pos;
}

const char *scan_string(struct promql_scan *l)
{
    size_t from = l->pos, len = 0;
    char quote = scan_at(l, 0), *out = arena_alloc(l->arena, string_room(l) + 1);

    if (out == NULL) {
        scan_stop(l, from, 0, NULL, NULL);
        return NULL;
    }
    for (l->pos++; l->pos < l->len && l->text[l->pos] != quote; l->pos++) {
        char c = l->text[l->pos];

        if (c == '\n' && quote != '`')
            break;
        if (c == '\\' && quote != '`' && l->pos + 1 < l->len) {
            l->pos++;
            if (l->text[l->pos] != quote && !strchr("abfnrtv\\xuU01234567", l->text[l->pos])) {
                scan_stop(l, l->pos - 1, 2, "unknown escape in a string",
                          "a backslash is written \\\\");
                return NULL;
            }
        }
        out[len++] = scan_at(l, 0);
    }
    if (l->pos >= l->len || l->text[l->pos] != quote) {
        scan_stop(l, from, 1, "a string without its closing quote", NULL);
        return NULL;
    }
    l->pos++;
    out[len] = '\0';
    return out;
}

size_t scan_duration_len(const struct promql_scan *l)
{
    static const char *const units[] = {"y", "w", "d", "h", "ms", "m", "s"};
    static const int order[] = {0, 1, 2, 3, 6, 4, 5};
    size_t n = 0;
    int last = -1;

    while (is_digit(scan_at(l, n))) {
        size_t digits = n, u = 0;

        while (is_digit(scan_at(l, digits)))
            digits++;
        for (; u < COUNT(units); u++) {
            size_t len = strlen(units[u]);

            if (l->len - l->pos >= digits + len &&
                memcmp(l->text + l->pos + digits, units[u], len) == 0)
                break;
        }
        if (u == COUNT(units) || order[u] <= last)
            return 0;
        last = order[u];
        n = digits + strlen(units[u]);
    }
    return is_name_start(scan_at(l, n)) ? 0 : n;
}

/* Return the offset after the digits that start at offset `n`. They may have underscores: 1_000. */
static size_t digits_end(const struct promql_scan *l, size_t n, bool hex)
{
    size_t from = n;

    for (;; n++) {
        size_t next = scan_at(l, n) == '_' && n > from ? n + 1 : n;
        char c = scan_at(l, next);

        if (!is_digit(c) && !(hex && (c | 0x20) >= 'a' && (c | 0x20) <= 'f'))
            return n;
        n = next;
    }
}

size_t scan_number_len(const struct promql_scan *l)
{
    size_t n = 0, name = scan_name_len(l, false);

    if (name)
        return scan_is_word(l->text + l->pos, name, "inf") ||
                       scan_is_word(l->text + l->pos, name, "nan")
                   ? name
                   : 0;
    if (scan_at(l, 0) == '0' && (scan_at(l, 1) | 0x20) == 'x') {
        n = digits_end(l, 2, true);
        return n > 2 ? n : 0;
    }
    n = digits_end(l, 0, false);
    if (scan_at(l, n) == '.' && (n > 0 || is_digit(scan_at(l, 1))))
        n = digits_end(l, n + 1, false);
    if (n > 0 && (scan_at(l, n) | 0x20) == 'e') {
        size_t e = n + 1;

        if (scan_at(l, e) == '+' || scan_at(l, e) == '-')
            e++;
        if (is_digit(scan_at(l, e)))
            n = digits_end(l, e, false);
    }
    return is_name_start(scan_at(l, n)) ? 0 : n;
}

bool scan_duration(struct promql_scan *l)
{
    size_t n, wrong;

    scan_accept(l, "-");
    scan_skip(l);
    n = scan_duration_len(l);
    if (!n)
        n = scan_number_len(l); /* seconds */
    if (n) {
        l->pos += n;
        return true;
    }
    for (wrong = 0; is_name_start(scan_at(l, wrong)) || is_digit(scan_at(l, wrong)) ||
                    scan_at(l, wrong) == '.';)
        wrong++;
    /* MetricsQL has more durations, such as 5i and 1.5h, but no unit of three letters. */
    l->is_typo = wrong > 3 && is_digit(scan_at(l, 0));
    for (size_t back = 1; l->is_typo && back <= 3; back++)
        l->is_typo = is_name_start(scan_at(l, wrong - back));
    scan_stop(l, l->pos, wrong, "not a duration", "write it as 30s, 5m, 1h30m or 1d");
    return false;
}
