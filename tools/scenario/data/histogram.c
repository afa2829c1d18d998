#include "tools/scenario/data/histogram.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/decode.h"
#include "adapters/base/json.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/query_meaning.h"
#include "adapters/spreadsheet/table.h"
#include "engine/num.h"

/* Counts by bound while they are read, in order of bounds. */
#define BOUNDS_MAX 512

struct buckets {
    struct arena *arena;
    struct diags *diags;
    const char *file;
    const char *name; /* of the histogram, NULL = not said */
    size_t name_len;
    uint32_t count;
    double bounds[BOUNDS_MAX], counts[BOUNDS_MAX];
    double unit_ms; /* of a table whose header says it, else 0 */
    bool has_rest;  /* le="+Inf": all requests */
    double rest;
};

static int wrong(struct buckets *b, uint32_t line, const char *what, const char *hint)
{
    diags_add(b->diags,
              &(struct diag){
                  .file = b->file, .line = line, .col = line ? 1 : 0, .what = what, .hint = hint});
    return -EINVAL;
}

/* So many requests took at most `bound`; several series add up. */
static int add(struct buckets *b, uint32_t line, double bound, double count)
{
    uint32_t i = 0;

    if (!(count >= 0) || !num_is_finite(count))
        return wrong(b, line, "the count is not a number of at least 0", NULL);
    if (!num_is_finite(bound)) {
        if (num_is_nan(bound) || bound < 0)
            return wrong(b, line, "the bound is not a number", "a bound is a number or +Inf");
        b->has_rest = true;
        b->rest += count;
        return 0;
    }
    if (bound <= 0)
        return count > 0 ? wrong(b, line, "a bucket up to 0 or less has requests", NULL) : 0;
    while (i < b->count && b->bounds[i] < bound)
        i++;
    if (i < b->count && b->bounds[i] <= bound) {
        b->counts[i] += count;
        return 0;
    }
    if (b->count == BOUNDS_MAX)
        return wrong(b, line, "too many buckets", "at most 512 bounds are read");
    memmove(&b->bounds[i + 1], &b->bounds[i], (b->count - i) * sizeof(double));
    memmove(&b->counts[i + 1], &b->counts[i], (b->count - i) * sizeof(double));
    b->bounds[i] = bound;
    b->counts[i] = count;
    b->count++;
    return 0;
}

/* ---- the answer of a query ---- */

static bool pair_value(const cJSON *pair, double *ret_value)
{
    const cJSON *value = cJSON_GetArrayItem(pair, 1);

    return cJSON_IsString(value) &&
           num_parse(value->valuestring, strlen(value->valuestring), ret_value);
}

static int read_name(struct buckets *b, uint32_t line, const char *name, size_t len)
{
    if (b->name && (b->name_len != len || memcmp(b->name, name, len) != 0))
        return wrong(b, line,
                     arena_printf(b->arena, "a second histogram, %.*s beside %.*s", (int)len, name,
                                  (int)b->name_len, b->name),
                     "keep the lines of one");
    b->name = name;
    b->name_len = len;
    return 0;
}

static int read_json(struct buckets *b, const cJSON *root)
{
    const cJSON *series, *result = json_at(root, "data", "result", NULL);

    if (cJSON_IsArray(result) && cJSON_GetArraySize(result) == 0)
        return wrong(b, 0, "the answer is empty: the query found no series in that time", NULL);
    cJSON_ArrayForEach(series, result)
    {
        const cJSON *values = json_get(series, "values");
        const char *le = json_str(json_get(series, "metric"), "le");
        const char *name = json_str(json_get(series, "metric"), "__name__");
        int last = cJSON_GetArraySize(values) - 1;
        double bound, count, before = 0;
        int rc = 0;

        if (!le || !num_parse(le, strlen(le), &bound))
            return wrong(b, 0, "a series without a bound: its label le is missing or no number",
                         "ask for sum by (le) (increase(NAME_bucket[1h]))");
        if (!pair_value(values ? cJSON_GetArrayItem(values, last) : json_get(series, "value"),
                        &count) ||
            (values && !pair_value(cJSON_GetArrayItem(values, 0), &before)))
            return wrong(b, 0, "a value is not [time, \"value\"]", NULL);
        if (name) {
            const char *kept = arena_printf(b->arena, "%s", name);
            rc = kept ? read_name(b, 0, kept, strlen(kept)) : -ENOMEM;
        }
        if (rc == 0)
            rc = add(b, 0, bound, last > 0 ? count - before : count);
        if (rc != 0)
            return rc;
    }
    return 0;
}

/* ---- lines ---- */

/* The value of label `le` in `a="b",le="5"`. */
static bool find_bound(const char *labels, size_t len, double *ret_bound)
{
    for (size_t i = 0; i + 4 < len; i++) {
        size_t end = i + 4;

        if ((i > 0 && labels[i - 1] != ',' && labels[i - 1] != '{' && labels[i - 1] != ' ') ||
            memcmp(labels + i, "le=\"", 4) != 0)
            continue;
        while (end < len && labels[end] != '"')
            end++;
        return num_parse(labels + i + 4, end - i - 4, ret_bound);
    }
    return false;
}

/* Find the brace that closes the labels, or else `end`. A label's value may contain braces. */
static const char *end_of_labels(const char *at, const char *end)
{
    for (bool is_quoted = false; at < end && (is_quoted || *at != '}'); at++) {
        if (*at == '"')
            is_quoted = !is_quoted;
        else if (*at == '\\' && at + 1 < end)
            at++;
    }
    return at;
}

/* NAME_bucket{…,le="5"} 12 [time] */
static int read_exposed(struct buckets *b, uint32_t line, const char *s, size_t len)
{
    const char *brace = memchr(s, '{', len), *close = brace ? end_of_labels(brace, s + len) : NULL;
    size_t value;
    double bound, count;
    int rc;

    if (!brace || close == s + len || !part_ends_with(s, (size_t)(brace - s), "_bucket"))
        return 0; /* a line of another series */
    if (!find_bound(brace, (size_t)(close - brace), &bound))
        return wrong(b, line, "the bucket has no label le that is a number", NULL);
    rc = read_name(b, line, s, (size_t)(brace - s));
    if (rc != 0)
        return rc;
    for (close++; close < s + len && *close == ' ';)
        close++;
    for (value = 0; close + value < s + len && close[value] != ' ';)
        value++;
    if (!num_parse(close, value, &count))
        return wrong(b, line, "expected a count behind the labels", NULL);
    return add(b, line, bound, count);
}

static const struct table_form bucket_form = {
    .keys = (const char *const[]){"le", "bound", "upper", "max", NULL},
    .values = (const char *const[]){"count", "value", "requests", "cumulative", NULL},
    .expected = "a bound and a count, le,count",
};

static int read_buckets(struct buckets *b, const char *text, size_t len)
{
    struct table_error error = {0};
    struct table table;
    int rc = table_read(&table, b->arena, &bucket_form, text, len, &error);

    if (rc == -EINVAL) {
        diags_add(b->diags, &(struct diag){.file = b->file,
                                           .line = error.line,
                                           .col = error.col,
                                           .what = error.what,
                                           .hint = "or lines NAME_bucket{le=\"5\"} 12, or the "
                                                   "answer of a query"});
        return rc;
    }
    if (rc != 0)
        return rc;
    for (size_t i = 0; rc == 0 && i < table.count; i++)
        rc = add(b, table.rows[i].line, table.rows[i].key, table.rows[i].value);
    b->unit_ms = table.unit * 1000;
    table_release(&table);
    return rc;
}

static int read_lines(struct buckets *b, const char *text, size_t len)
{
    struct text_line line = {0};
    bool exposed = false;
    size_t at = 0;
    int rc = 0;

    for (size_t i = 0; i + 7 < len && !exposed; i++)
        exposed = memcmp(text + i, "_bucket{", 8) == 0;
    if (!exposed)
        return read_buckets(b, text, len);
    while (rc == 0 && text_next_line(text, len, &at, &line))
        if (line.len > 0 && line.s[0] != '#')
            rc = read_exposed(b, line.number, line.s, line.len);
    return rc;
}

/* ---- all of it ---- */

/* Bounds in seconds begin below 1 and end with what nobody waits for longer. */
#define SECONDS_MOST 600

static int finish(struct buckets *b, double unit_ms, struct latency *out)
{
    double total = b->has_rest ? b->rest : b->count > 0 ? b->counts[b->count - 1] : 0, before = 0;

    if (b->count == 0 || total <= 0)
        return wrong(b, 0, "no requests: this is not a histogram of latencies", NULL);
    if (unit_ms <= 0)
        unit_ms = b->unit_ms;
    if (unit_ms <= 0 && b->name)
        unit_ms = query_name_unit_ms(or_default(arena_strndup(b->arena, b->name, b->name_len), ""));
    if (unit_ms <= 0 && b->bounds[0] < 1 && b->bounds[b->count - 1] <= SECONDS_MOST)
        return wrong(
            b, 0,
            arena_printf(b->arena, "the bounds, %g to %g, can be seconds or milliseconds",
                         b->bounds[0], b->bounds[b->count - 1]),
            "choose with --latency-unit, `unit: s` in a scenario, or a column called le_ms");
    if (unit_ms <= 0)
        unit_ms = 1;
    for (uint32_t i = 0; i < b->count; i++) {
        if (b->counts[i] < before || b->counts[i] > total)
            return wrong(b, 0,
                         arena_printf(b->arena, "the counts do not grow with their bounds, at %g",
                                      b->bounds[i]),
                         "each counts the requests that took at most its bound");
        before = b->counts[i];
    }
    for (uint32_t i = 0; i < b->count; i++) {
        b->bounds[i] *= unit_ms;
        b->counts[i] /= total;
    }
    *out = latency_of_histogram(b->bounds, b->counts, b->count);
    return 0;
}

int histogram_read(struct latency *ret_latency, struct arena *arena, struct diags *diags,
                   const char *file, const char *text, size_t len, double unit_ms)
{
    struct buckets b = {.arena = arena, .diags = diags, .file = file};
    size_t first = 0;
    int rc;

    if (!text_decode(arena, &text, &len))
        return -ENOMEM;
    while (first < len && (text[first] == ' ' || text[first] == '\n' || text[first] == '\t'))
        first++;
    if (first < len && text[first] == '{') {
        cJSON *root = json_parse(text, len, NULL);

        rc = root ? read_json(&b, root) : wrong(&b, 0, "not valid JSON", NULL);
        json_free(root);
    } else {
        rc = read_lines(&b, text, len);
    }
    if (rc == 0)
        rc = finish(&b, unit_ms, ret_latency);
    return rc;
}
