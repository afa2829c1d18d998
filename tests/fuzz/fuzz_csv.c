/* CSV: times never go back, and mistakes stand in a line that exists. */
#include "tools/scenario/data/series.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(64u << 20);
    struct samples got;
    struct series_error error = {0};
    size_t lines = 1;

    for (size_t i = 0; i < size; i++)
        lines += data[i] == '\n' || (data[i] == '\r' && (i + 1 == size || data[i + 1] != '\n'));
    if (arena && csv_parse(arena, (const char *)data, size, NULL, (enum table_unit)(size % 3), 0,
                           &got, &error) == 0) {
        for (size_t i = 1; i < got.count; i++)
            if (got.points[i].at_ms < got.points[i - 1].at_ms)
                abort();
    } else if (error.what && (error.line < 1 || error.line > lines)) {
        abort();
    }
    arena_free(arena);
    return 0;
}
