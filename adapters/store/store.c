#include "adapters/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "adapters/base/strbuf.h"
#include "adapters/store/comparison.h"
#include "adapters/store/rows.h"
#include "adapters/store/sql.h"
#include "adapters/store/undo.h"
#include "reports/schema.sql.h"
#include "reports/views.sql.h"

#define BUSY_MS 5000

void store_fail(struct store *s, int error, const char *format, ...)
{
    char cause[256];
    va_list args;

    if (s->failed != 0)
        return;
    s->failed = error;
    va_start(args, format);
    vsnprintf(cause, sizeof cause, format, args);
    va_end(args);
    snprintf(s->error, sizeof s->error, "%s: %s", s->path, cause);
}

void store_fail_sql(struct store *s)
{
    char cause[256];

    sql_say_error(s->db, cause, sizeof cause);
    store_fail(s, sqlite3_errcode(s->db) == SQLITE_FULL ? -ENOSPC : -EIO, "%s", cause);
}

static void fail_with_errno(struct store *s, int error)
{
    store_fail(s, error == ENOSPC || error == ENOMEM ? -error : -EIO, "%s", strerror(error));
}

static bool is_empty_file(const char *path)
{
    struct stat st;

    return lstat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_size == 0;
}

static bool run_sql(struct store *s, const char *sql)
{
    if (s->failed == 0 && sqlite3_exec(s->db, sql, NULL, NULL, NULL) != SQLITE_OK)
        store_fail_sql(s);
    return s->failed == 0;
}

/* Run and free a statement from sqlite3_mprintf(), which returns NULL when memory is out. */
static void run_printed(struct store *s, char *sql)
{
    if (sql)
        run_sql(s, sql);
    else
        store_fail(s, -ENOMEM, "out of memory");
    sqlite3_free(sql);
}

enum kind_of_file { FILE_ABSENT, FILE_EMPTY, FILE_OURS, FILE_NEWER, FILE_FOREIGN, FILE_BROKEN };

/* What stands in an open database. */
static enum kind_of_file database_kind(sqlite3 *db)
{
    int rc = sqlite3_exec(db, "SELECT count(*) FROM sqlite_schema", NULL, NULL, NULL);

    if (rc != SQLITE_OK)
        return rc == SQLITE_NOTADB ? FILE_FOREIGN : FILE_BROKEN;
    if (sql_query_int(db, "PRAGMA application_id", 0) == STORE_APPLICATION_ID)
        return sql_query_int(db, "PRAGMA user_version", 0) > STORE_SCHEMA_VERSION ? FILE_NEWER
                                                                                  : FILE_OURS;
    return sql_query_int(db, "SELECT count(*) FROM sqlite_schema", 1) == 0 ? FILE_EMPTY
                                                                           : FILE_FOREIGN;
}

/*
 * What stands at `path`. Opened for writing where that is allowed, because the journal of a killed
 * writer can only be undone so. reterr   why a FILE_BROKEN cannot be read ret_db   the open
 * database of a FILE_OURS, NULL = not wanted
 */
static enum kind_of_file file_kind(const char *path, char *reterr, size_t reterr_size,
                                   sqlite3 **ret_db)
{
    struct stat st;
    sqlite3 *db = NULL;
    enum kind_of_file kind = FILE_BROKEN;

    if (stat(path, &st) != 0)
        return FILE_ABSENT;
    if (!S_ISREG(st.st_mode))
        return FILE_FOREIGN;
    if (st.st_size == 0)
        return FILE_EMPTY;
    if (sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK) {
        sqlite3_busy_timeout(db, BUSY_MS);
        kind = database_kind(db);
    }
    if (kind == FILE_BROKEN)
        snprintf(reterr, reterr_size, "%s: %s", path, db ? sqlite3_errmsg(db) : "out of memory");
    if (kind == FILE_OURS && ret_db)
        *ret_db = db;
    else
        sqlite3_close(db);
    return kind;
}

/* Says why a file cannot be used; `kind` is FILE_NEWER, FILE_FOREIGN or FILE_BROKEN (already
 * told). */
static int refuse(const char *path, enum kind_of_file kind, char *reterr, size_t reterr_size)
{
    if (kind == FILE_BROKEN)
        return -EIO;
    if (kind == FILE_NEWER) {
        snprintf(reterr, reterr_size, "%s was written by a newer Coalmine (schema above %d)", path,
                 STORE_SCHEMA_VERSION);
        return -EPROTO;
    }
    snprintf(reterr, reterr_size, "%s is not a Coalmine database", path);
    return -EEXIST;
}

/* The views of this release. `before`, when given, comes with the name of each ahead of it. */
static void add_views(struct strbuf *out, const char *create, const char *before)
{
    static const char made[] = "CREATE VIEW IF NOT EXISTS ";
    const char *at = views_sql, *next;

    while ((next = strstr(at, made)) != NULL) {
        const char *name = next + sizeof made - 1;

        strbuf_add(out, at, (size_t)(next - at));
        if (before) {
            strbuf_adds(out, before);
            strbuf_add(out, name, strcspn(name, " "));
            strbuf_adds(out, ";\n");
        }
        strbuf_adds(out, create);
        at = name;
    }
    strbuf_adds(out, at);
}

static bool has_column(sqlite3 *db, const char *table, const char *column)
{
    return sqlite3_table_column_metadata(db, NULL, table, column, NULL, NULL, NULL, NULL, NULL) ==
           SQLITE_OK;
}

/* Add a column of texts to a table, if an older version has created the table without it. */
static void add_column(struct store *s, const char *table, const char *column)
{
    if (!has_column(s->db, table, column))
        run_printed(s, sqlite3_mprintf("ALTER TABLE %s ADD %s TEXT", table, column));
}

static void create_schema(struct store *s)
{
    struct strbuf views = STRBUF_INIT;
    char sql[128];

    snprintf(sql, sizeof sql, "PRAGMA application_id = %d; PRAGMA user_version = %d",
             STORE_APPLICATION_ID, STORE_SCHEMA_VERSION);
    run_sql(s, sql);
    run_sql(s, schema_sql);
    add_column(s, "runs", "warnings");
    add_column(s, "runs", "notes");
    add_column(s, "runs", "assumed");
    add_column(s, "canaries", "not_known");
    add_column(s, "rollouts", "cause");
    add_column(s, "sweeps", "options");
    add_column(s, "sweeps", "written");
    add_column(s, "sweeps", "caveat");
    add_column(s, "sweeps", "namespace");
    add_views(&views, "CREATE VIEW ", "DROP VIEW IF EXISTS ");
    if (views.failed)
        store_fail(s, -ENOMEM, "out of memory");
    run_sql(s, strbuf_str(&views));
    strbuf_release(&views);
}

/* A file of our own beside the final one, so that the link at the end stays on one disk. */
static void open_temporary(struct store *s)
{
    struct strbuf name = STRBUF_INIT;
    int fd;

    file_name_temporary(&name, s->path);
    fd = name.failed ? -1 : open(name.data, O_CREAT | O_EXCL | O_RDWR, 0666);
    if (fd < 0) {
        fail_with_errno(s, name.failed ? ENOMEM : errno);
        strbuf_release(&name);
        return;
    }
    close(fd);
    s->temporary = name.data;
    if (sqlite3_open_v2(s->temporary, &s->db, SQLITE_OPEN_READWRITE, NULL) != SQLITE_OK)
        store_fail_sql(s);
    /* Nobody else knows the file, and it is thrown away when anything fails. */
    run_sql(s,
            "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA locking_mode = EXCLUSIVE");
    run_sql(s, "BEGIN");
    s->in_transaction = s->failed == 0;
    if (s->failed == 0)
        create_schema(s);
}

static void drop_table(struct store *s, const char *table)
{
    run_printed(s, sqlite3_mprintf("DROP TABLE IF EXISTS %s", table));
}

/* Copy a table of the temporary file, and number its runs from s->run + 1. */
static void copy_table(struct store *s, const char *table)
{
    if (s->run > 0) /* in two steps, so that no two rows ever have the same key */
        run_printed(s, sqlite3_mprintf("UPDATE ours.%s SET run = -run; "
                                       "UPDATE ours.%s SET run = %lld - run",
                                       table, table, (long long)s->run));
    run_printed(s, sqlite3_mprintf("INSERT INTO main.%s SELECT * FROM ours.%s", table, table));
}

/* Call `act` for the tables of runs, which are those that begin with the column `run`. */
static void each_table_of_runs(struct store *s, void (*act)(struct store *s, const char *table))
{
    static const char made[] = "CREATE TABLE IF NOT EXISTS ", first[] = " (\n    run ";
    char table[64];

    for (const char *name = schema_sql; (name = strstr(name, made)) != NULL;) {
        int len;

        name += strlen(made);
        len = (int)strcspn(name, " ");
        snprintf(table, sizeof table, "%.*s", len, name);
        if (strncmp(name + len, first, strlen(first)) == 0)
            act(s, table);
    }
}

/*
 * Open or create the final file, and begin a transaction. Returns false, with the file closed
 * again, if its creator has removed it while we waited for the lock.
 */
static bool lock_file(struct store *s)
{
    const bool was_absent = access(s->path, F_OK) != 0;
    int has_moved = 0;

    if (sqlite3_open_v2(s->path, &s->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, NULL) !=
        SQLITE_OK) {
        store_fail_sql(s);
        return true;
    }
    sqlite3_busy_timeout(s->db, BUSY_MS);
    s->in_transaction = sqlite3_exec(s->db, "BEGIN IMMEDIATE", NULL, NULL, NULL) == SQLITE_OK;
    s->is_new = was_absent && sqlite3_errcode(s->db) != SQLITE_BUSY && is_empty_file(s->path);
    if (!s->in_transaction)
        store_fail_sql(s);
    sqlite3_file_control(s->db, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
    if (!has_moved)
        return true;
    sqlite3_close(s->db);
    s->db = NULL;
    s->in_transaction = s->is_new = false;
    s->failed = 0;
    return false;
}

static void open_existing(struct store *s, enum store_mode mode)
{
    if (!lock_file(s) && !lock_file(s))
        store_fail(s, -EIO, "another command has removed it");
    if (s->failed != 0)
        return;
    if (mode == STORE_REPLACE)
        each_table_of_runs(s, drop_table);
    /* A file of an older Coalmine gets the tables that it does not have, and today's views. */
    create_schema(s);
    s->run = sql_query_int(s->db, "SELECT max(run) FROM runs", 0);
}

int store_open(const char *path, enum store_mode mode, struct store **ret_store, char *reterr,
               size_t reterr_size)
{
    enum kind_of_file kind = file_kind(path, reterr, reterr_size, NULL);
    struct store *s;

    if (kind >= FILE_NEWER)
        return refuse(path, kind, reterr, reterr_size);
    s = calloc(1, sizeof *s);
    if (s) {
        s->mode = mode;
        s->path = malloc(strlen(path) + 1);
        s->text = malloc(STORE_TEXT_BYTES);
    }
    if (!s || !s->path || !s->text) {
        store_close(s);
        snprintf(reterr, reterr_size, "out of memory");
        return -ENOMEM;
    }
    memcpy(s->path, path, strlen(path) + 1);
    s->unfinished = (struct unfinished){.undo = store_undo, .ctx = s};
    unfinished_add(&s->unfinished);
    if (mode == STORE_REPLACE && kind != FILE_OURS)
        open_temporary(s);
    else
        open_existing(s, mode);
    if (s->failed == 0)
        store_prepare(s);
    if (s->failed != 0) {
        int rc = s->failed;
        snprintf(reterr, reterr_size, "%s", s->error);
        store_close(s);
        return rc;
    }
    *ret_store = s;
    return 0;
}

static void remove_temporary(struct store *s)
{
    unlink(s->temporary);
    free(s->temporary);
    s->temporary = NULL;
}

void store_close(struct store *s)
{
    if (!s)
        return;
    store_finalize(s);
    /* Remove a file that never got a commit, before the rollback lets another command in. */
    if (s->is_new && (sqlite3_txn_state(s->db, NULL) == SQLITE_TXN_WRITE || is_empty_file(s->path)))
        unlink(s->path);
    if (s->in_transaction)
        sqlite3_exec(s->db, "ROLLBACK", NULL, NULL, NULL);
    unfinished_drop(&s->unfinished);
    sqlite3_close(s->db);
    if (s->temporary)
        remove_temporary(s);
    free(s->path);
    free(s->ticks);
    free(s->text);
    free(s);
}

/* After a commit, the next run of a STORE_APPEND opens the next transaction. */
static void ensure_transaction(struct store *s)
{
    if (s->in_transaction || s->failed != 0)
        return;
    if (s->committed && s->mode == STORE_REPLACE) {
        store_fail(s, -EINVAL, "it is already written");
        return;
    }
    s->in_transaction = run_sql(s, "BEGIN IMMEDIATE");
}

void store_begin_run(struct store *s, const struct run_info *info, int64_t *ret_run)
{
    ensure_transaction(s);
    s->run++;
    s->seq = 0;
    s->epoch_ms = info->epoch_ms;
    if (s->tick_cap > 0)
        memset(s->ticks, 0, s->tick_cap * sizeof *s->ticks);
    if (s->failed == 0)
        rows_put_run(s, info);
    if (ret_run)
        *ret_run = s->run;
}

static void sink_put(void *self, const struct row *row)
{
    ensure_transaction(self);
    rows_put(self, row);
}

struct sink store_sink(struct store *s, bool asks)
{
    return (struct sink){.self = s, .put = sink_put, .wants_asks = asks, .wants_gauges = true};
}

void store_end_run(struct store *s, ms_t end_ms)
{
    ensure_transaction(s);
    if (s->failed != 0)
        return;
    rows_flush_ticks(s);
    sqlite3_bind_int64(s->end_run, 1, end_ms);
    sqlite3_bind_int64(s->end_run, 2, s->run);
    if (sqlite3_step(s->end_run) != SQLITE_DONE)
        store_fail_sql(s);
    sqlite3_reset(s->end_run);
}

void store_put_record(struct store *s, const struct record *record)
{
    store_begin_run(s, &record->info, NULL);
    if (record->failed)
        store_fail(s, -ENOMEM, "out of memory: the record of %s is not whole", record->info.name);
    for (size_t i = 0; i < record->count && s->failed == 0; i++)
        rows_put(s, &record->rows[i]);
    store_end_run(s, record->info.end_ms);
}

void store_put_warnings(struct store *s, const char *lines)
{
    run_printed(s, sqlite3_mprintf("UPDATE runs SET warnings = nullif(rtrim(%Q, char(10)), '') "
                                   "WHERE run = %lld",
                                   lines, (long long)s->run));
}

void store_put_notes(struct store *s, const char *lines, const char *assumed)
{
    run_printed(s, sqlite3_mprintf("UPDATE runs SET notes = nullif(rtrim(%Q, char(10)), ''), "
                                   "assumed = nullif(%Q, '[]') WHERE run = %lld",
                                   lines, assumed, (long long)s->run));
}

void store_put_late_rows(struct store *s, uint32_t canary, const char *onset, const char *advice)
{
    run_printed(s, sqlite3_mprintf("INSERT INTO late_rows SELECT run, version, %u, %Q, %Q "
                                   "FROM runs WHERE run = %lld",
                                   canary, onset, advice, (long long)s->run));
}

void store_put_cause(struct store *s, uint32_t canary, uint32_t rollout, const char *cause)
{
    run_printed(s, sqlite3_mprintf("UPDATE rollouts SET cause = %Q WHERE run = %lld AND "
                                   "canary = %u AND rollout = %u",
                                   cause, (long long)s->run, canary, rollout));
}

void store_put_not_known(struct store *s, uint32_t canary, const char *why)
{
    run_printed(s, sqlite3_mprintf("UPDATE canaries SET not_known = %Q WHERE run = %lld AND "
                                   "canary = %u",
                                   why, (long long)s->run, canary));
}

int64_t store_last_run(const struct store *s)
{
    return s->run;
}

void store_put_compared_run(struct store *s, const struct compared_run *r)
{
    run_printed(s, sqlite3_mprintf("INSERT INTO compared_runs SELECT run, %Q, %Q, %Q, "
                                   "iif(run, %lld / 1000.0, NULL), iif(run, %d, NULL), %Q "
                                   "FROM (SELECT nullif(%lld, 0) AS run)",
                                   r->setting, r->scenario, r->expect, (long long)r->ends_ms,
                                   r->max_weight, r->result, (long long)r->run));
}

void store_put_comparison(struct store *s, const char *conclusion, const char *notes)
{
    run_printed(s, sqlite3_mprintf("INSERT INTO comparisons SELECT run, version, %Q, %Q FROM runs "
                                   "WHERE run = %lld",
                                   conclusion, notes, (long long)s->run));
}

/* Add the runs of the temporary file to the final one, which another writer may have created. */
static void copy_runs(struct store *s)
{
    const enum kind_of_file kind = file_kind(s->path, s->error, sizeof s->error, NULL);

    if (kind >= FILE_NEWER) {
        s->failed = refuse(s->path, kind, s->error, sizeof s->error);
        return;
    }
    open_existing(s, STORE_APPEND);
    run_printed(s, sqlite3_mprintf("ATTACH %Q AS ours", s->temporary));
    each_table_of_runs(s, copy_table);
    if (run_sql(s, "COMMIT"))
        s->in_transaction = s->is_new = false;
}

/* Bytes to the disk first, then the name: whoever looks sees the old file or the whole new one. */
static void put_in_place(struct store *s)
{
    store_finalize(s);
    if (sqlite3_close(s->db) != SQLITE_OK)
        store_fail(s, -EIO, "cannot be closed");
    else
        s->db = NULL;
    int fd = open(s->temporary, O_RDONLY);
    file_mark_in_use(fd);
    if (fd < 0 || fsync(fd) != 0)
        fail_with_errno(s, errno);
    if (fd >= 0) /* before the link, because the lock would block writers of the final file */
        close(fd);
    if (s->failed == 0 && link(s->temporary, s->path) != 0) /* a link never replaces a file */
        copy_runs(s);
    if (s->failed == 0)
        remove_temporary(s);
}

int store_commit(struct store *s)
{
    if (s->failed == 0)
        rows_flush_ticks(s);
    if (s->in_transaction && run_sql(s, "COMMIT"))
        s->in_transaction = s->is_new = false;
    if (s->failed == 0 && s->temporary)
        put_in_place(s);
    s->committed = s->failed == 0;
    return s->failed;
}

const char *store_error(struct store *s)
{
    const int code = s->db ? sqlite3_errcode(s->db) : SQLITE_OK;

    if (code != SQLITE_OK && code != SQLITE_ROW && code != SQLITE_DONE)
        store_fail_sql(s);
    return s->error;
}

sqlite3 *store_database(struct store *s)
{
    ensure_transaction(s);
    return s->db;
}

int store_open_read(const char *path, sqlite3 **ret_db, char *reterr, size_t reterr_size)
{
    struct strbuf views = STRBUF_INIT;
    sqlite3 *db = NULL;
    enum kind_of_file kind = file_kind(path, reterr, reterr_size, &db);

    if (kind == FILE_ABSENT) {
        snprintf(reterr, reterr_size, "%s: %s", path, strerror(ENOENT));
        return -ENOENT;
    }
    if (kind != FILE_OURS)
        return refuse(path, kind, reterr, reterr_size);
    if (!has_column(db, "sweep_notes", "what")) /* files of version 0.4 lack it */
        strbuf_adds(&views, "CREATE TEMP TABLE sweep_notes (sweep, what, why);\n");
    if (!has_column(db, "sweeps", "written")) /* files before version 0.17 lack both */
        strbuf_adds(&views, "CREATE TEMP VIEW sweeps AS SELECT *, NULL AS written, NULL AS caveat "
                            "FROM main.sweeps;\n");
    if (!has_column(db, "canaries", "not_known")) /* files before version 0.21 lack it */
        strbuf_adds(&views, "CREATE TEMP VIEW canaries AS SELECT *, NULL AS not_known "
                            "FROM main.canaries;\n");
    add_views(&views, "CREATE TEMP VIEW ",
              NULL); /* temporary views hide those of the file, which is not written to */
    sqlite3_exec(db, strbuf_str(&views), NULL, NULL, NULL);
    strbuf_release(&views);
    sqlite3_exec(db, "PRAGMA query_only = 1", NULL, NULL, NULL);
    *ret_db = db;
    return 0;
}
