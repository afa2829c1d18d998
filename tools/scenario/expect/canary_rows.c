#include "tools/scenario/expect/canary_rows.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "sim/array.h"

struct canary_rows canary_rows_index(const struct record *record, uint32_t canary_count)
{
    struct canary_rows rows = {.all = record, .own = {.info = record->info}};

    if (canary_count <= 1)
        return rows;
    rows.first = or_abort(calloc(canary_count + record->count, sizeof *rows.first));
    rows.next = rows.first + canary_count;
    for (uint32_t i = 0; i < canary_count; i++)
        rows.first[i] = record->count;
    for (size_t i = record->count; i-- > 0;) {
        rows.next[i] = rows.first[record->rows[i].canary];
        rows.first[record->rows[i].canary] = i;
    }
    return rows;
}

const struct record *canary_rows_of(struct canary_rows *rows, uint16_t canary)
{
    struct record *own = &rows->own;

    if (!rows->first)
        return rows->all;
    own->count = 0;
    for (size_t i = rows->first[canary]; i < rows->all->count; i = rows->next[i]) {
        if (!RESERVE(own->rows, own->cap, own->count + 1))
            abort();
        own->rows[own->count++] = rows->all->rows[i];
    }
    return own;
}

void canary_rows_release(struct canary_rows *rows)
{
    free(rows->first);
    free(rows->own.rows);
}
