#include "adapters/store/sql.h"

#include <stdio.h>
#include <string.h>

#include <stddef.h>

int64_t sql_query_int(sqlite3 *db, const char *sql, int64_t otherwise)
{
    sqlite3_stmt *statement = NULL;
    int64_t value = otherwise;

    if (sqlite3_prepare_v2(db, sql, -1, &statement, NULL) == SQLITE_OK &&
        sqlite3_step(statement) == SQLITE_ROW)
        value = sqlite3_column_int64(statement, 0);
    sqlite3_finalize(statement);
    return value;
}

bool sql_run(sqlite3_stmt *statement)
{
    const bool is_done = statement && sqlite3_step(statement) == SQLITE_DONE;

    sqlite3_reset(statement);
    return is_done;
}

const char *sql_column_text(sqlite3_stmt *statement, int column)
{
    const char *text = (const char *)sqlite3_column_text(statement, column);

    return text ? text : "";
}

void sql_say_error(sqlite3 *db, char *reterr, size_t reterr_size)
{
    const int code = sqlite3_errcode(db);
    const int error =
        code == SQLITE_IOERR || code == SQLITE_CANTOPEN ? sqlite3_system_errno(db) : 0;

    (void)snprintf(reterr, reterr_size, "%s%s%s", sqlite3_errmsg(db), error ? ": " : "",
                   error ? strerror(error) : "");
}
