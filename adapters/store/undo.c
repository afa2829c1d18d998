#include "adapters/store/undo.h"

#include <fcntl.h>
#include <stdbool.h>
#include <unistd.h>

#include "adapters/base/out_of_memory.h"
#include "adapters/store/rows.h"

static sqlite3_mem_methods usual;
static _Thread_local bool is_inside_sqlite;

static void *checked_realloc(void *block, int size)
{
    is_inside_sqlite = true; /* the static program reports the failure from within the next call */
    block = block ? usual.xRealloc(block, size) : usual.xMalloc(size);
    if (!block)
        out_of_memory_report();
    is_inside_sqlite = false;
    return block;
}

static void *checked_malloc(int size)
{
    return checked_realloc(NULL, size);
}

void store_check_allocations(void)
{
    sqlite3_mem_methods checked;

    if (sqlite3_config(SQLITE_CONFIG_GETMALLOC, &usual) != SQLITE_OK)
        return;
    checked = usual;
    checked.xMalloc = checked_malloc;
    checked.xRealloc = checked_realloc;
    (void)sqlite3_config(SQLITE_CONFIG_MALLOC, &checked);
}

/* Check whether a journal begins with a zero, as it does until SQLite changes the database. */
static bool is_unused(const char *journal)
{
    const int fd = open(journal, O_RDONLY | O_CLOEXEC);
    char first = 0;
    const bool is_read = fd >= 0 && read(fd, &first, 1) >= 0;

    if (fd >= 0)
        close(fd);
    return is_read && first == 0;
}

/*
 * The connection stays locked, so that no other thread writes after the rollback. If SQLite itself
 * is out of memory, it cannot roll back, and a journal that the database needs must stay.
 */
void store_undo(void *store)
{
    const struct store *s = store;
    const char *journal;

    if (s->temporary)
        unlink(s->temporary);
    if (!s->db)
        return;
    if (!is_inside_sqlite)
        sqlite3_mutex_enter(sqlite3_db_mutex(s->db));
    else if (sqlite3_mutex_try(sqlite3_db_mutex(s->db)) != SQLITE_OK)
        return;
    if (sqlite3_txn_state(s->db, NULL) != SQLITE_TXN_WRITE)
        return;
    journal = sqlite3_filename_journal(sqlite3_db_filename(s->db, "main"));
    if (s->is_new)
        unlink(s->path);
    if (s->is_new || is_unused(journal))
        unlink(journal);
    else if (!is_inside_sqlite)
        sqlite3_exec(s->db, "ROLLBACK", NULL, NULL, NULL);
}
