/*
 * Any bytes as a table: a located mistake, or rows that mean the same when a German spreadsheet
 * saves them again, in UTF-16, with semicolons, decimal commas and another order of columns.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/decode.h"
#include "adapters/base/strbuf.h"
#include "adapters/spreadsheet/table.h"
#include "engine/num.h"

#define ROWS_MAX 200u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct table_form form = {
    .times = true,
    .keys = table_time_names,
    .values = (const char *const[]){"value", NULL},
    .expected = "time,value",
};

static void add_number(struct strbuf *b, double value)
{
    size_t start = b->len;
    char *point;

    if (num_is_nan(value))
        return; /* an empty cell */
    strbuf_addf(b, "%.17e", value);
    point = strchr(b->data + start, '.');
    if (point)
        *point = ',';
}

static void saved_again(struct arena *arena, const struct table *t)
{
    struct strbuf text = STRBUF_INIT, wide = STRBUF_INIT;
    struct table_error error;
    struct table again;
    const char *bytes;
    size_t len;

    strbuf_adds(&text, "Export\r\n\r\nValue;\"Time\"\r\n");
    for (size_t i = 0; i < t->count; i++) {
        add_number(&text, t->rows[i].value);
        strbuf_addc(&text, ';');
        add_number(&text, t->rows[i].key);
        strbuf_adds(&text, "\r\n");
    }
    strbuf_adds(&wide, "\xff\xfe");
    for (size_t i = 0; i < text.len; i++) {
        strbuf_addc(&wide, text.data[i]);
        strbuf_addc(&wide, '\0');
    }
    bytes = wide.data;
    len = wide.len;
    assert(text_decode(arena, &bytes, &len));
    assert(table_read(&again, arena, &form, bytes, len, &error) == 0);
    assert(again.count == t->count);
    for (size_t i = 0; i < t->count; i++) {
        assert(again.rows[i].key <= t->rows[i].key && again.rows[i].key >= t->rows[i].key);
        /* The same bits are asked for: -0 is not 0.
         * NOLINTNEXTLINE(bugprone-suspicious-memory-comparison) */
        assert(num_is_nan(t->rows[i].value)
                   ? num_is_nan(again.rows[i].value)
                   : memcmp(&again.rows[i].value, &t->rows[i].value, sizeof(double)) == 0);
    }
    table_release(&again);
    strbuf_release(&text);
    strbuf_release(&wide);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(64u << 20);
    const char *text = (const char *)data;
    struct table_error error = {0};
    struct table t = {0};
    size_t lines = 1;
    bool small = true;

    if (!arena || !text_decode(arena, &text, &size)) {
        arena_free(arena);
        return 0;
    }
    for (size_t i = 0; i < size; i++)
        lines += text[i] == '\n' || text[i] == '\r';
    if (table_read(&t, arena, &form, text, size, &error) != 0) {
        assert(error.what && error.line >= 1 && error.line <= lines && error.col >= 1);
    } else {
        for (size_t i = 0; i < t.count; i++) /* from 1e8 on a number is a date */
            small = small && t.rows[i].key < 1e8 && t.rows[i].line <= lines;
        if (small && t.count > 0 && t.count <= ROWS_MAX)
            saved_again(arena, &t);
    }
    table_release(&t);
    arena_free(arena);
    return 0;
}
