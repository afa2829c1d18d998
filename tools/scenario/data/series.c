#include "tools/scenario/data/series.h"

#include "engine/num.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/chars.h"

struct series_reader {
    struct arena *arena;
    const char *text;
    size_t len, at;
    struct series_sample *samples;
    size_t count, cap;
    enum table_unit unit;
    bool has_units;
    struct series_error *error;
};

static int fail_at(struct series_reader *r, size_t at, const char *what)
{
    r->error->line = 1;
    r->error->col = 1;
    for (size_t i = 0; i < at && i < r->len; i++) {
        r->error->col++;
        if (r->text[i] == '\n') {
            r->error->line++;
            r->error->col = 1;
        }
    }
    r->error->what = what;
    return -EINVAL;
}

static int append(struct series_reader *r, double value, bool present)
{
    if (r->count == SERIES_SAMPLES_MAX)
        return fail_at(r, r->at, "more than 1000000 samples");
    if (r->count == r->cap) {
        size_t cap = r->cap ? r->cap * 2 : 32;
        struct series_sample *samples = arena_alloc(r->arena, cap * sizeof *samples);

        if (!samples)
            return -ENOMEM;
        if (r->count > 0)
            memcpy(samples, r->samples, r->count * sizeof *samples);
        r->samples = samples;
        r->cap = cap;
    }
    r->samples[r->count++] = (struct series_sample){.value = value, .present = present};
    return 0;
}

static char peek(const struct series_reader *r)
{
    return r->at < r->len ? r->text[r->at] : '\0';
}

static bool is_alpha(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

static bool is_space(char c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

static void skip_digits(struct series_reader *r)
{
    while (is_digit(peek(r)))
        r->at++;
}

static bool word_is(const char *word, size_t len, const char *name)
{
    for (size_t i = 0; i < len; i++)
        if (!name[i] || lower(word[i]) != name[i])
            return false;
    return name[len] == '\0';
}

/* Whole numbers are read as in Go with base 0: a leading zero means octal where that is
 * possible. */
static bool number_value(const char *s, size_t len, double *ret_value)
{
    uint64_t octal = 0;
    size_t i = 0;

    if (len > 1 && s[0] == '0') {
        while (i < len && s[i] >= '0' && s[i] <= '7' && octal < (uint64_t)1 << 60)
            octal = octal * 8 + (uint64_t)(s[i++] - '0');
        if (i == len) {
            *ret_value = (double)octal;
            return true;
        }
    }
    return num_parse(s, len, ret_value);
}

/* Reads the unit, if any, behind the number that begins at `start`, and converts `value`. */
static int read_unit(struct series_reader *r, size_t start, double *value)
{
    static const char *const expected[] = {
        [TABLE_NO_UNIT] = "this metric's unit is unknown; write the number that its query returns",
        [TABLE_PERCENT] = "expected a percentage, such as 97 or 97%",
        [TABLE_MILLISECONDS] = "expected a duration, such as 220ms or 1.2s"};
    const size_t from = r->at + (peek(r) == ' ');
    const char *word = r->text + from;
    size_t len = 0;
    double factor;

    while (from + len < r->len && word[len] != 'x' &&
           (is_alpha(word[len]) || word[len] == '%' || word[len] & 0x80))
        len++;
    factor = table_unit_factor(r->unit, word, len);
    if (factor > 0) {
        *value = table_convert(*value, factor);
        r->at = from + len;
        r->has_units = true;
        return 0;
    }
    if (table_unit_factor(TABLE_PERCENT, word, len) > 0 ||
        table_unit_factor(TABLE_MILLISECONDS, word, len) > 0)
        return fail_at(r, start, expected[r->unit]);
    return peek(r) != 'x' && is_alpha(peek(r)) ? fail_at(r, start, "bad number") : 0;
}

/* NUMBER of the grammar, without a sign: digits, Inf or NaN. */
static int read_number(struct series_reader *r, double *ret_value)
{
    size_t start = r->at;

    if (is_alpha(peek(r))) {
        while (is_alpha(peek(r)) || is_digit(peek(r)) || peek(r) == ':')
            r->at++;
        if (!word_is(r->text + start, r->at - start, "inf") &&
            !word_is(r->text + start, r->at - start, "nan"))
            return fail_at(r, start, "expected a number, _ or stale");
        return num_parse(r->text + start, r->at - start, ret_value)
                   ? 0
                   : fail_at(r, start, "expected a number, _ or stale");
    }
    if (!is_digit(peek(r)) && peek(r) != '.')
        return fail_at(r, start, "expected a number, _ or stale");
    skip_digits(r);
    if (peek(r) == '.') {
        r->at++;
        skip_digits(r);
    }
    if (peek(r) == 'e' || peek(r) == 'E') {
        r->at++;
        if (peek(r) == '+' || peek(r) == '-')
            r->at++;
        skip_digits(r);
    }
    if (!number_value(r->text + start, r->at - start, ret_value))
        return fail_at(r, start, "bad number");
    return read_unit(r, start, ret_value);
}

static int read_signed(struct series_reader *r, double *ret_value)
{
    bool negative = peek(r) == '-';
    double value = 0;
    int rc;

    if (peek(r) == '-' || peek(r) == '+')
        r->at++;
    rc = read_number(r, &value);
    if (rc == 0)
        *ret_value = negative ? -value : value;
    return rc;
}

/* xN, already at the x. */
static int read_times(struct series_reader *r, uint64_t *ret_times)
{
    size_t start = ++r->at;
    uint64_t n = 0;

    if (!is_digit(peek(r)))
        return fail_at(r, start, "expected a count after x");
    while (is_digit(peek(r))) {
        n = n * 10 + (uint64_t)(peek(r) - '0');
        if (n > SERIES_SAMPLES_MAX)
            return fail_at(r, start, "more than 1000000 samples");
        r->at++;
    }
    *ret_times = n;
    return 0;
}

static int read_gap(struct series_reader *r)
{
    uint64_t times = 1;
    int rc = 0;

    r->at++;
    if (peek(r) == 'x')
        rc = read_times(r, &times);
    for (uint64_t i = 0; rc == 0 && i < times; i++)
        rc = append(r, 0, false);
    return rc;
}

static int read_values(struct series_reader *r)
{
    double value, step = 0;
    uint64_t times = 0;
    int rc = read_signed(r, &value);

    if (rc == 0 && (peek(r) == '+' || peek(r) == '-')) {
        rc = read_signed(r, &step);
        if (rc == 0 && peek(r) != 'x')
            return fail_at(r, r->at, "expected x and a count after the step");
    }
    if (rc == 0 && peek(r) == 'x')
        rc = read_times(r, &times);
    for (uint64_t i = 0; rc == 0 && i <= times; i++) {
        rc = append(r, value, true);
        value += step; /* added up as promtool does */
    }
    return rc;
}

static int read_item(struct series_reader *r)
{
    static const char stale[] = "stale";

    if (peek(r) == '{')
        return fail_at(r, r->at, "histograms are not supported");
    if (peek(r) == '_')
        return read_gap(r);
    if (r->len - r->at >= sizeof stale - 1 &&
        memcmp(r->text + r->at, stale, sizeof stale - 1) == 0 &&
        !(r->at + 5 < r->len && (is_alpha(r->text[r->at + 5]) || is_digit(r->text[r->at + 5])))) {
        r->at += sizeof stale - 1;
        return append(r, 0, false);
    }
    return read_values(r);
}

int series_parse(struct arena *arena, const char *text, size_t len, enum table_unit unit,
                 struct series_values *ret_values, struct series_error *reterr_error)
{
    struct series_reader r = {
        .arena = arena, .text = text, .len = len, .unit = unit, .error = reterr_error};

    for (;;) {
        int rc;

        while (is_space(peek(&r)))
            r.at++;
        if (r.at == len)
            break;
        rc = read_item(&r);
        if (rc)
            return rc;
        if (r.at < len && !is_space(peek(&r)))
            return fail_at(&r, r.at, "expected a blank between values");
    }
    *ret_values = (struct series_values){r.samples, r.count, r.has_units};
    return 0;
}
