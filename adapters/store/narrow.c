/* Hides all but one rollout of a database behind temporary views with the names of its tables. */
#include <errno.h>

#include "adapters/base/strbuf.h"
#include "adapters/store/sql.h"
#include "adapters/store/store.h"

/* This query writes the statement for each table. ?1 = run, ?2 = Canary, ?3 = time. */
static const char write_views[] =
    "WITH chosen AS (SELECT rollout, ifnull(ended_ms, 1 << 62) AS to_ms, "
    "lag(ended_ms, 1, 0) OVER (ORDER BY rollout) AS after_ms FROM rollouts "
    "WHERE run = ?1 AND canary = ?2 AND began_ms <= ?3 ORDER BY rollout DESC LIMIT 1) "
    "SELECT printf('CREATE TEMP VIEW \"%w\" AS SELECT * FROM main.\"%w\" WHERE run = %d AND "
    "canary = %d AND %s;', t.name, t.name, ?1, ?2, iif(t.name = 'rollouts', 'rollout = ' || "
    "rollout, printf('at_ms <= %d AND (rollout = %d OR rollout < %d AND at_ms > %d)', to_ms, "
    "rollout, rollout, after_ms))) FROM chosen, sqlite_schema t WHERE t.type = 'table' AND "
    "EXISTS (SELECT 1 FROM pragma_table_info(t.name) c WHERE c.name = 'rollout')";

int store_narrow(sqlite3 *db, int64_t run, int64_t canary, ms_t at_ms)
{
    struct strbuf sql = STRBUF_INIT;
    sqlite3_stmt *st = NULL;
    int rc = -ENOENT;

    if (sqlite3_prepare_v2(db, write_views, -1, &st, NULL) != SQLITE_OK)
        return -EIO;
    sqlite3_bind_int64(st, 1, run);
    sqlite3_bind_int64(st, 2, canary);
    sqlite3_bind_int64(st, 3, at_ms);
    strbuf_adds(&sql, "PRAGMA query_only = 0;");
    for (; sqlite3_step(st) == SQLITE_ROW; rc = 0)
        strbuf_adds(&sql, sql_column_text(st, 0));
    strbuf_adds(&sql, "PRAGMA query_only = 1");
    if (sqlite3_finalize(st) != SQLITE_OK || sql.failed ||
        sqlite3_exec(db, strbuf_str(&sql), NULL, NULL, NULL) != SQLITE_OK)
        rc = -EIO;
    strbuf_release(&sql);
    return rc;
}
