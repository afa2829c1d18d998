/* adapters/store/sql.h — small steps with SQLite that all our databases share. */
#ifndef COALMINE_STORE_SQL_H
#define COALMINE_STORE_SQL_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Run a query, and return the first column of its first row; `otherwise` if it gives no row. */
int64_t sql_query_int(sqlite3 *db, const char *sql, int64_t otherwise);
/* Run a statement that returns no rows, and reset it. Returns false if it fails or is NULL. */
bool sql_run(sqlite3_stmt *statement);
/* Write why the last call on `db` has failed, with the system's own reason if it has one. */
void sql_say_error(sqlite3 *db, char *reterr, size_t reterr_size);
/* Return a column's text, or "" if it is NULL. */
const char *sql_column_text(sqlite3_stmt *statement, int column);

#endif
