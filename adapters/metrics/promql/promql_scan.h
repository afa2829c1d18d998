/*
 * adapters/metrics/promql/promql_scan.h — the words of a PromQL query, for the parser in promql_lint.c.
 *
 * A scan walks through the text once and reports findings on its way.
 */
#ifndef COALMINE_METRICS_PROMQL_SCAN_H
#define COALMINE_METRICS_PROMQL_SCAN_H

#include "adapters/metrics/promql/promql_lint.h"
#include "adapters/metrics/promql/promql_tree.h"

struct promql_scan {
    struct arena *arena;
    const char *text;
    size_t len, pos;
    unsigned depth, operators;
    bool stopped; /* a syntax error: nothing after it means anything */
    bool bad;
    bool is_typo;       /* for the next finding */
    bool has_long_list; /* of matchers or labels */
    bool selector; /* what was read last is a bare selector: the only thing a range may follow */
    promql_on_finding *on_finding;
    void *ctx;
    struct promql_tree nothing; /* stands for what could not be read; then `stopped` is set */
};

static inline bool is_name_start(char c)
{
    return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

static inline bool is_quote(char c)
{
    return c == '"' || c == '\'' || c == '`';
}

static inline char scan_at(const struct promql_scan *l, size_t ahead)
{
    return l->pos + ahead < l->len ? l->text[l->pos + ahead] : '\0';
}

/* Report a mistake after which the scan can go on. A `what` of NULL means that memory is out. */
void scan_report(struct promql_scan *l, size_t offset, size_t len, const char *what,
                 const char *hint);
/* Report a syntax error and end the scan. Returns the placeholder node &l->nothing. */
struct promql_tree *scan_stop(struct promql_scan *l, size_t offset, size_t len, const char *what,
                              const char *hint);
/* Report that `wanted` is expected next, and end the scan. Returns the placeholder &l->nothing. */
struct promql_tree *scan_unexpected(struct promql_scan *l, const char *wanted);

/* Move past blanks and comments. */
void scan_skip(struct promql_scan *l);
/* Move past the text `sign` if it comes next, and return whether it did. */
bool scan_accept(struct promql_scan *l, const char *sign);
/* Move past the lower-case `word` if it comes next, ignoring case, and return whether it did. */
bool scan_accept_word(struct promql_scan *l, const char *word);
/* Move past `sign`, or report a syntax error that expects `shown`. Returns false after an error. */
bool scan_want(struct promql_scan *l, const char *sign, const char *shown);
/* Read a string in ", ' or `. Its quotes and backslashes are dropped. NULL after an error. */
const char *scan_string(struct promql_scan *l);
/* Move past a duration or a number of seconds. False after an error. */
bool scan_duration(struct promql_scan *l);

/* Return the length of the name at l->pos, or 0. `colons` allows colons, as in a metric's name. */
size_t scan_name_len(const struct promql_scan *l, bool colons);
/* Return the length of the number at l->pos, such as 1.5, 1e3, 0xff, Inf or NaN, or 0 if none. */
size_t scan_number_len(const struct promql_scan *l);
/*
 * Return the length in bytes of the duration at l->pos, such as 1h30m, or 0 if there is none. Each
 * unit may appear once, from large to small.
 */
size_t scan_duration_len(const struct promql_scan *l);

/* Are these `len` bytes the lower-case `word`, in any case? */
bool scan_is_word(const char *s, size_t len, const char *word);

#endif
