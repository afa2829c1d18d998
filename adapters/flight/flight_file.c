#include "adapters/flight/flight_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/out_of_memory.h"
#include "adapters/flight/flight.h"
#include "adapters/store/sql.h"
#include "reports/flight.sql.h"
#include "reports/flight_more.sql.h"

int flight_fail(sqlite3 *db, int code, const char *path, const char *why, char *reterr,
                size_t reterr_size)
{
    char cause[256];

    if (!why)
        sql_say_error(db, cause, sizeof cause);
    snprintf(reterr, reterr_size, "%s: %s", path, why ? why : cause);
    return code;
}

int flight_look(sqlite3 *db, const char *path, char *reterr, size_t reterr_size)
{
    int rc = sqlite3_exec(db, "SELECT count(*) FROM sqlite_schema", NULL, NULL, NULL);
    int64_t id, version;

    if (rc == SQLITE_NOTADB)
        return flight_fail(db, -EEXIST, path, "not a flight record", reterr, reterr_size);
    if (rc != SQLITE_OK)
        return flight_fail(db, -EIO, path, NULL, reterr, reterr_size);
    id = sql_query_int(db, "PRAGMA application_id", 0);
    version = sql_query_int(db, "PRAGMA user_version", 0);
    if (id == 0 && sql_query_int(db, "SELECT count(*) FROM sqlite_schema", 1) == 0)
        return 1;
    if (id == 0x434d494e)
        return flight_fail(db, -EEXIST, path,
                           "a database of runs, not a flight record; see 'coalmine report --help'",
                           reterr, reterr_size);
    if (id != FLIGHT_APPLICATION_ID)
        return flight_fail(db, -EEXIST, path, "not a flight record", reterr, reterr_size);
    if (version > FLIGHT_SCHEMA_VERSION)
        return flight_fail(db, -EPROTO, path, "written by a newer Coalmine", reterr, reterr_size);
    return 0;
}

int flight_create(sqlite3 *db, const char *path, char *reterr, size_t reterr_size)
{
    char sql[160];

    snprintf(sql, sizeof(sql), "BEGIN; PRAGMA application_id = %d; PRAGMA user_version = %d;",
             FLIGHT_APPLICATION_ID, FLIGHT_SCHEMA_VERSION);
    if (sqlite3_exec(db, sql, NULL, NULL, NULL) != SQLITE_OK ||
        sqlite3_exec(db, flight_sql, NULL, NULL, NULL) != SQLITE_OK ||
        sqlite3_exec(db, "COMMIT", NULL, NULL, NULL) != SQLITE_OK)
        return flight_fail(db, -EIO, path, NULL, reterr, reterr_size);
    return 0;
}

int flight_complete(sqlite3 *db, const char *path, char *reterr, size_t reterr_size)
{
    return sqlite3_exec(db, flight_more_sql, NULL, NULL, NULL) == SQLITE_OK
               ? 0
               : flight_fail(db, -EIO, path, NULL, reterr, reterr_size);
}

/*
 * Create the file for its owner only, because the recorded answers are private. SQLite gives its
 * other files the same permissions. Returns false if there is no space; SQLite reports other
 * errors.
 */
bool flight_make_private(const char *path)
{
    int fd = open(path, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);

    if (fd < 0)
        return errno != ENOSPC && errno != EDQUOT;
    close(fd);
    return true;
}

/* ---- reading ---- */

int flight_open_read(const char *path, sqlite3 **ret_db, char *reterr, size_t reterr_size)
{
    struct stat st;
    sqlite3 *db = NULL;
    int rc;

    if (stat(path, &st) != 0)
        return flight_fail(NULL, -ENOENT, path, strerror(errno), reterr, reterr_size);
    if (!S_ISREG(st.st_mode))
        return flight_fail(NULL, -EEXIST, path, "not a file", reterr, reterr_size);
    /* For writing where that is allowed: only so the log of a killed writer can be read. */
    rc = sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL);
    if (rc == SQLITE_OK) {
        sqlite3_busy_timeout(db, FLIGHT_BUSY_MS);
        rc = flight_look(db, path, reterr, reterr_size);
    } else {
        rc = flight_fail(db, -EIO, path, NULL, reterr, reterr_size);
    }
    if (rc == 1)
        rc = flight_fail(NULL, -EEXIST, path, "an empty database, not a flight record", reterr,
                         reterr_size);
    if (rc != 0) {
        sqlite3_close(db);
        return rc;
    }
    sqlite3_exec(db, "PRAGMA query_only = 1", NULL, NULL, NULL);
    *ret_db = db;
    return 0;
}

int flight_copy(sqlite3 *db, const char *to, char *reterr, size_t reterr_size)
{
    char journal_path[PATH_MAX + sizeof "-journal"];
    struct unfinished copy = {.path = to}, journal = {.path = journal_path};
    sqlite3_stmt *s = NULL;
    struct stat st;
    int rc;

    if (stat(to, &st) == 0)
        return flight_fail(NULL, -EEXIST, to, "is there already", reterr, reterr_size);
    flight_make_private(to);
    snprintf(journal_path, sizeof journal_path, "%s-journal", to);
    unfinished_add(&copy);
    unfinished_add(&journal);
    sqlite3_exec(db, "PRAGMA query_only = 0", NULL, NULL, NULL);
    rc = sqlite3_prepare_v2(db, "VACUUM INTO ?1", -1, &s, NULL);
    if (rc == SQLITE_OK) {
        sqlite3_bind_text(s, 1, to, -1, SQLITE_STATIC);
        rc = sqlite3_step(s) == SQLITE_DONE ? SQLITE_OK : SQLITE_ERROR;
    }
    sqlite3_finalize(s);
    unfinished_drop(&journal);
    unfinished_drop(&copy);
    if (rc == SQLITE_OK)
        return 0;
    rc = flight_fail(db, -EIO, to, NULL, reterr, reterr_size);
    unlink(to);
    return rc;
}
