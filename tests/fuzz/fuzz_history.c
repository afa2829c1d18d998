/* Any bytes as a database of histories: a history that is read from it is one that can be used. */
#include <assert.h>
#include <sqlite3.h>
#include <string.h>

#include "adapters/store/history.h"

#define CANARY "prod/checkout"
#define PERIODS_MAX 8

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void read_history(sqlite3 *db, struct arena *arena, const char *name)
{
    struct history_label label = {.canary = name};
    struct history_sum sum;
    struct history h;

    if (name == NULL || history_get(db, arena, &label, true, &h) != 0)
        return;
    sum = history_sum(&h, 0, h.count);
    assert(h.step_ms > 0 && sum.failed <= sum.requests && sum.slots + sum.gaps == h.count);
    (void)history_note_get(db, arena, name, label.queries);
    history_release(&h);
}

static void read_all(sqlite3 *db, struct arena *arena)
{
    const struct history_label label = {.canary = CANARY, .queries = ""};
    const char *name = "";
    ms_t from_ms, until_ms;

    read_history(db, arena, CANARY);
    if (history_any(db, NULL) && history_newest_period(db, &label, &from_ms, &until_ms)) {
        assert(from_ms < until_ms);
        read_history(db, arena,
                     history_name_around(db, arena, &label, from_ms + 1, from_ms, until_ms));
    }
    for (int i = 0; name && i < PERIODS_MAX; i++) {
        name = history_next_period(db, arena, CANARY, name, &from_ms);
        read_history(db, arena, name);
    }
}

/* A database may define a table as a view that never ends. */
static int stop_query(void *unused)
{
    (void)unused;
    return 1;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    unsigned char *copy = size > 0 ? sqlite3_malloc64(size) : NULL;
    struct arena *arena = arena_new(0);
    sqlite3 *db = NULL;

    if (copy && arena && sqlite3_open(":memory:", &db) == SQLITE_OK) {
        memcpy(copy, data, size);
        sqlite3_progress_handler(db, 1000000, stop_query, NULL);
        if (sqlite3_deserialize(db, "main", copy, (sqlite3_int64)size, (sqlite3_int64)size,
                                SQLITE_DESERIALIZE_READONLY) == SQLITE_OK)
            read_all(db, arena);
    }
    sqlite3_close(db);
    sqlite3_free(copy);
    arena_free(arena);
    return 0;
}
