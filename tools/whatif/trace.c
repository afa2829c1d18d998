#include "tools/whatif/trace.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/decode.h"
#include "adapters/base/json.h"
#include "adapters/spreadsheet/table.h"
#include "engine/num.h"

#define POINTS_MAX 10000000u

struct point {
    ms_t at_ms;
    double value;
};

static int wrong(struct diags *diags, const char *file, uint32_t line, const char *what)
{
    diags_add(diags, &(struct diag){.file = file, .line = line, .col = line ? 1 : 0, .what = what});
    return -EINVAL;
}

static const struct table_form trace_form = {
    .times = true,
    .keys = table_time_names,
    .values = (const char *const[]){"value", "requests", "rps", "rate", NULL},
    .expected = "TimeStamp,Value",
};

static int add_row(struct diags *diags, const char *file, const struct table_row *row,
                   struct point *points, uint32_t *count)
{
    ms_t at = (ms_t)(row->key * 1000 + 0.5);

    if (num_is_nan(row->value))
        return 0; /* a gap */
    if (!num_is_finite(row->value) || row->value < 0)
        return wrong(diags, file, row->line, "the value is not a number of at least 0");
    if (!(row->key >= 0 && row->key < 1e12))
        return wrong(diags, file, row->line, "times must grow from line to line");
    if (*count > 0 && at == points[*count - 1].at_ms) {
        diags_add(
            diags,
            &(struct diag){
                .severity = SEVERITY_WARNING,
                .file = file,
                .line = row->line,
                .col = 1,
                .what =
                    "skipped: it repeats the previous line's time, as when clocks are set back"});
        return 0;
    }
    if (*count > 0 && at < points[*count - 1].at_ms)
        return wrong(diags, file, row->line, "times must grow from line to line");
    points[(*count)++] = (struct point){at, row->value};
    return 0;
}

/* Add a warning about the whole file, unless `what` is NULL. */
static void warn(struct diags *diags, const char *file, const char *what, const char *hint)
{
    if (what)
        diags_add(
            diags,
            &(struct diag){.severity = SEVERITY_WARNING, .file = file, .what = what, .hint = hint});
}

static int read_table(struct arena *arena, struct diags *diags, const char *file, const char *text,
                      size_t len, struct point *points, uint32_t max, uint32_t *ret_count)
{
    struct table_error error = {0};
    struct table table;
    int rc = table_read(&table, arena, &trace_form, text, len, &error);

    if (rc == -EINVAL) {
        diags_add(
            diags,
            &(struct diag){.file = file, .line = error.line, .col = error.col, .what = error.what});
        return rc;
    }
    if (rc != 0)
        return rc;
    warn(diags, file, table.choice.near_miss, "call the right column \"value\"");
    warn(diags, file, table.choice.labels, "export their sum");
    for (size_t i = 0; i < table.count && *ret_count < max && rc == 0; i++) {
        if (table.period_s > 0)
            table.rows[i].value /= table.period_s;
        rc = add_row(diags, file, &table.rows[i], points, ret_count);
    }
    table_release(&table);
    return rc;
}

static int read_range(struct diags *diags, const char *file, const cJSON *root,
                      struct point *points, uint32_t max, uint32_t *ret_count)
{
    const cJSON *result = json_at(root, "data", "result", NULL), *pair;
    const cJSON *series = cJSON_GetArrayItem(result, 0);
    uint32_t count = 0;

    if (cJSON_GetArraySize(result) > 1) {
        diags_add(diags, &(struct diag){.file = file,
                                        .what = "the answer holds more than one series",
                                        .hint = "ask for their sum: sum(rate(…[1m]))"});
        return -EINVAL;
    }

    if (cJSON_IsArray(result) && cJSON_GetArraySize(result) == 0)
        return wrong(diags, file, 0, "the answer is empty: the query found no series in that time");
    cJSON_ArrayForEach(pair, json_get(series, "values"))
    {
        const cJSON *time = cJSON_GetArrayItem(pair, 0), *value = cJSON_GetArrayItem(pair, 1);
        double at, v;
        char *text = time ? json_print(time) : NULL;
        bool ok = text && cJSON_IsString(value) && num_parse(text, strlen(text), &at) &&
                  num_parse(value->valuestring, strlen(value->valuestring), &v);

        free(text);
        if (!ok || count == max)
            return wrong(diags, file, 0, "a point of the range is not [time, \"value\"]");
        if (!num_is_finite(v) || v < 0)
            continue; /* NaN is a gap */
        points[count++] = (struct point){(ms_t)(at * 1000 + 0.5), v};
    }
    *ret_count = count;
    return count > 0 ? 0 : wrong(diags, file, 0, "no values: not the answer of a range query");
}

static int by_length(const void *a, const void *b)
{
    ms_t x = *(const ms_t *)a, y = *(const ms_t *)b;

    return (x > y) - (x < y);
}

/*
 * The usual distance: scrapes come a little early or late, and single samples are missing.
 * 0 = a time goes back or none goes on, -1 = no memory.
 */
static ms_t usual_step(struct arena *arena, const struct point *points, uint32_t count)
{
    ms_t *steps = arena_alloc(arena, (count - 1) * sizeof *steps);

    if (!steps)
        return -1;
    for (uint32_t i = 1; i < count; i++)
        steps[i - 1] = points[i].at_ms - points[i - 1].at_ms;
    qsort(steps, count - 1, sizeof *steps, by_length);
    return steps[0] < 0 ? 0 : steps[(count - 1) / 2];
}

/* The slot whose beginning is nearest. */
static uint64_t slot_of(const struct trace *t, const struct point *points, uint32_t i)
{
    return (uint64_t)((points[i].at_ms - points[0].at_ms + t->step_ms / 2) / t->step_ms);
}

static int fill_slots(struct trace *t, struct arena *arena, struct diags *diags, const char *file,
                      const struct point *points, uint32_t count)
{
    uint64_t slots, filled = 0, last = UINT64_MAX;

    if (count == 0)
        return wrong(diags, file, 0, "no samples");
    if (count < 2)
        return wrong(diags, file, 0, "a trace needs at least two points");
    t->step_ms = usual_step(arena, points, count);
    if (t->step_ms < 0)
        return -ENOMEM;
    if (t->step_ms == 0)
        return wrong(diags, file, 0, "times must grow from point to point");
    slots = slot_of(t, points, count - 1) + 1;
    if (slots > POINTS_MAX)
        return wrong(diags, file, 0, "the trace has too many slots");
    t->count = (uint32_t)slots;
    t->values = arena_alloc(arena, t->count * sizeof *t->values);
    if (!t->values)
        return -ENOMEM;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t slot = slot_of(t, points, i);

        t->values[slot] = points[i].value;
        filled += slot != last;
        last = slot;
    }
    /* Only the changes were written down, say: nobody knows what held between them. */
    if (filled * 2 < slots)
        return wrong(diags, file, 0,
                     "most of the trace has no values: write one for each step, not only "
                     "the changes");
    return 0;
}

int trace_read(struct trace *ret_trace, struct arena *arena, struct diags *diags, const char *file,
               const char *text, size_t len)
{
    struct trace t = {0};
    size_t lines = 2, first = 0;
    struct point *points;
    uint32_t count = 0;
    int rc;

    if (!text_decode(arena, &text, &len))
        return -ENOMEM;
    while (first < len && strchr(" \t\r\n", text[first]))
        first++;
    for (size_t i = 0; i < len; i++)
        lines += text[i] == '\n' || text[i] == '\r' || text[i] == '[';
    if (lines > POINTS_MAX)
        return wrong(diags, file, 0, "the trace has too many lines");
    points = arena_alloc(arena, lines * sizeof *points);
    if (!points)
        return -ENOMEM;
    if (first < len && text[first] == '{') {
        cJSON *root = json_parse(text, len, NULL);
        rc = root ? read_range(diags, file, root, points, (uint32_t)lines, &count)
                  : wrong(diags, file, 0, "not valid JSON");
        json_free(root);
    } else {
        rc = read_table(arena, diags, file, text, len, points, (uint32_t)lines, &count);
    }
    if (rc == 0)
        rc = fill_slots(&t, arena, diags, file, points, count);
    if (rc == 0)
        *ret_trace = t;
    return rc;
}

double trace_mean(const double *values, uint32_t count, double factor)
{
    double mean = 0, scale = 1;

    for (uint32_t i = 0; i < count; i++)
        mean += values[i] / count * (factor > 0 ? factor : 1);
    while (mean * scale < 100 && scale < 1e9)
        scale *= 10;
    return mean < 1e15 ? (double)(int64_t)(mean * scale + 0.5) / scale : mean;
}
