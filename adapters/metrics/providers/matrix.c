#include "adapters/metrics/providers/matrix.h"

#include <math.h>
#include <string.h>

#include "adapters/base/json_scan.h"
#include "engine/num.h"

#define DEPTH_MAX 32
#define SECONDS_MAX 1e12
#define PLACES_MAX 15 /* a double holds so many digits exactly */

struct reader {
    struct json_scanner s;
    matrix_on_sample *on_sample;
    void *ctx;
    bool is_matrix, is_partial;
};

static bool is(const struct json_token *t, const char *text)
{
    return t->len == strlen(text) && memcmp(t->text, text, t->len) == 0;
}

static bool opens(struct reader *r, enum json_token_kind kind)
{
    struct json_token t;

    return json_scan_value(&r->s, &t) && t.kind == kind;
}

/* Skip one JSON value, and set `ret` to its first token. */
static bool skip(struct reader *r, int depth, struct json_token *ret)
{
    struct json_token part;

    if (depth > DEPTH_MAX || !json_scan_value(&r->s, ret))
        return false;
    for (bool first = true; ret->kind == TOKEN_ARRAY    ? json_scan_item(&r->s, first)
                            : ret->kind == TOKEN_OBJECT ? json_scan_member(&r->s, first, &part)
                                                        : false;
         first = false)
        if (!skip(r, depth + 1, &part))
            return false;
    return !r->s.failed;
}

/* Append the digits at `at` to a number. Returns their end. */
static const char *add_digits(const char *at, const char *end, uint64_t *number)
{
    for (; at < end && *at >= '0' && *at <= '9'; at++)
        *number = *number * 10 + (uint64_t)(*at - '0');
    return at;
}

/*
 * Parse a token as a finite number. Plain decimals, which are nearly all of the input, take a fast
 * path that may round inexactly. That does not matter for counts.
 */
static bool number_of(const struct json_token *t, double *ret_value)
{
    static const double tens[PLACES_MAX + 1] = {1e0, 1e1, 1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                                1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15};
    uint64_t whole = 0, part = 0, dropped = 0;
    const char *end = t->text + t->len, *point = add_digits(t->text, end, &whole);
    const char *fraction = point < end && *point == '.' ? point + 1 : point;
    size_t left = (size_t)(end - fraction), places = left < PLACES_MAX ? left : PLACES_MAX;

    if (point == t->text || point - t->text > PLACES_MAX ||
        add_digits(add_digits(fraction, fraction + places, &part), end, &dropped) != end)
        return num_parse(t->text, t->len, ret_value) && num_is_finite(*ret_value);
    *ret_value = (double)whole + (double)part / tens[places];
    return true;
}

static bool read_labels(struct reader *r, double *ret_le)
{
    struct json_token name, value;

    if (!opens(r, TOKEN_OBJECT))
        return false;
    for (bool first = true; json_scan_member(&r->s, first, &name); first = false) {
        if (!skip(r, 0, &value))
            return false;
        if (!is(&name, "le") || value.kind != TOKEN_STRING)
            continue;
        if (is(&value, "+Inf") || is(&value, "Inf") || is(&value, "inf"))
            *ret_le = (double)INFINITY;
        else if (!num_parse(value.text, value.len, ret_le))
            *ret_le = (double)NAN;
    }
    return !r->s.failed;
}

static bool read_samples(struct reader *r, double le)
{
    if (!opens(r, TOKEN_ARRAY))
        return false;
    for (bool first = true; json_scan_item(&r->s, first); first = false) {
        struct json_token time, text;
        double seconds, value;

        if (!opens(r, TOKEN_ARRAY) || !json_scan_item(&r->s, true) ||
            !json_scan_value(&r->s, &time) || time.kind != TOKEN_NUMBER ||
            !json_scan_item(&r->s, false) || !json_scan_value(&r->s, &text) ||
            text.kind != TOKEN_STRING || json_scan_item(&r->s, false) || r->s.failed ||
            !number_of(&time, &seconds) || seconds < 0 || seconds > SECONDS_MAX)
            return false;
        if (number_of(&text, &value))
            r->on_sample(r->ctx, le, (int64_t)(seconds * 1000 + 0.5), value);
    }
    return !r->s.failed;
}

/* Read one series and report its samples. If they precede the labels, read the labels first. */
static bool read_series(struct reader *r)
{
    struct json_scanner samples = {0}, end;
    struct json_token name, unused;
    double le = (double)NAN;
    bool ok = opens(r, TOKEN_OBJECT), labelled = false;

    for (bool first = true; ok && json_scan_member(&r->s, first, &name); first = false) {
        if (is(&name, "metric")) {
            ok = labelled = read_labels(r, &le);
        } else if (is(&name, "values") && labelled) {
            ok = read_samples(r, le);
        } else {
            samples = is(&name, "values") ? r->s : samples;
            ok = skip(r, 0, &unused);
        }
    }
    if (!ok || r->s.failed || !samples.at)
        return ok && !r->s.failed;
    end = r->s;
    r->s = samples;
    ok = read_samples(r, le);
    r->s = end;
    return ok;
}

static bool read_data(struct reader *r)
{
    struct json_token name, value;
    bool ok = opens(r, TOKEN_OBJECT);

    for (bool first = true; ok && json_scan_member(&r->s, first, &name); first = false) {
        if (!is(&name, "result")) {
            ok = skip(r, 0, &value);
            if (ok && is(&name, "resultType"))
                r->is_matrix = value.kind == TOKEN_STRING && is(&value, "matrix");
            continue;
        }
        ok = json_scan_value(&r->s, &value) &&
             (value.kind == TOKEN_ARRAY || value.kind == TOKEN_NULL);
        for (bool item = true; ok && value.kind == TOKEN_ARRAY && json_scan_item(&r->s, item);
             item = false)
            ok = read_series(r);
    }
    return ok && !r->s.failed;
}

/*
 * Read the warnings, and mark the answer as partial: Thanos warns of stores that did not answer.
 * Warnings that begin with "PromQL" are about the query, and are ignored.
 */
static bool read_warnings(struct reader *r)
{
    struct json_token t;

    if (!json_scan_value(&r->s, &t) || (t.kind != TOKEN_ARRAY && t.kind != TOKEN_NULL))
        return false;
    for (bool first = true, more = t.kind == TOKEN_ARRAY; more && json_scan_item(&r->s, first);
         first = false) {
        if (!skip(r, 0, &t))
            return false;
        r->is_partial = r->is_partial ||
                        (t.kind == TOKEN_STRING && (t.len < 6 || memcmp(t.text, "PromQL", 6) != 0));
    }
    return !r->s.failed;
}

/* Read the whole response. Its data is skipped if the reader has no `on_sample`. */
static bool read_answer(struct reader *r)
{
    struct json_token name, value;
    bool ok = opens(r, TOKEN_OBJECT);

    for (bool first = true; ok && json_scan_member(&r->s, first, &name); first = false) {
        if (is(&name, "data") && r->on_sample) {
            ok = read_data(r);
        } else if (is(&name, "warnings")) {
            ok = read_warnings(r);
        } else {
            ok = skip(r, 0, &value);
            r->is_partial |= ok && is(&name, "isPartial") && value.kind == TOKEN_TRUE;
        }
    }
    return ok && !r->s.failed && json_scan_end(&r->s);
}

const char *matrix_read(const char *text, size_t len, matrix_on_sample *on_sample, void *ctx)
{
    struct reader r = {.s = {.at = text, .end = text + len, .lax = true}, on_sample, ctx, 0, 0};

    if (!read_answer(&r) || !r.is_matrix)
        return "this is not Prometheus' answer to a range query";
    return r.is_partial ? MATRIX_PARTIAL_WORDS : NULL;
}

bool matrix_is_partial(const char *text, size_t len)
{
    struct reader r = {.s = {.at = text, .end = text + len, .lax = true}};

    return read_answer(&r) && r.is_partial;
}
