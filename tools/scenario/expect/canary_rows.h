/* tools/scenario/expect/canary_rows.h — the rows of one Canary, out of the record of many. */
#ifndef COALMINE_SCENARIO_EXPECT_CANARY_ROWS_H
#define COALMINE_SCENARIO_EXPECT_CANARY_ROWS_H

#include "sim/record.h"

struct canary_rows {
    const struct record *all;
    size_t *first, *next; /* for each Canary its first row, and for each row the Canary's next */
    struct record own;    /* of the Canary that was asked for last */
};

/* Index the rows of `record`, which must outlive the index. Aborts if memory is out. */
struct canary_rows canary_rows_index(const struct record *record, uint32_t canary_count);
/* Return a record with only the rows of one Canary. It lasts until the next call. */
const struct record *canary_rows_of(struct canary_rows *rows, uint16_t canary);
void canary_rows_release(struct canary_rows *rows);

#endif
