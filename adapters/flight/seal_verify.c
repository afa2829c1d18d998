/* The chains of a flight record, followed from their first row to their last. */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <sqlite3.h>

#include "adapters/flight/flight_file.h"
#include "adapters/flight/seal.h"
#include "adapters/store/sql.h"
#include "adapters/workload/workload.h"

#define WORDS_MAX 200

/* For each hash chain, its name in the database and the word for one of its rows in messages. */
static const struct {
    const char *chain, *row;
} chains[CHAIN_COUNT] = {
    [CHAIN_TICKS] = {"ticks", "tick"},
    [CHAIN_ASIDES] = {"asides", "aside"},
    [CHAIN_PROCESSES] = {"processes", "process"},
};

struct verifying {
    sqlite3 *db;
    struct sealer *sealer;
    seal_on_broken *on_broken;
    void *ctx;
    struct seal_report *report;
};

static void broken(struct verifying *v, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static void broken(struct verifying *v, const char *format, ...)
{
    char words[WORDS_MAX];
    va_list args;

    va_start(args, format);
    vsnprintf(words, sizeof(words), format, args);
    va_end(args);
    v->report->broken++;
    v->on_broken(v->ctx, words);
}

static void missing(struct verifying *v, enum chain c, int64_t from, int64_t to)
{
    if (from == to)
        broken(v, "%s %" PRId64 " is missing", chains[c].row, from);
    else
        broken(v, "%s %" PRId64 " to %" PRId64 " are missing", chains[c].chain, from, to);
}

/* ---- one chain ---- */

struct link {
    int64_t row;
    char seal[SEAL_SIZE];
};

static void copy_seal(char out[SEAL_SIZE], sqlite3_stmt *s, int column)
{
    const unsigned char *text = sqlite3_column_text(s, column);

    snprintf(out, SEAL_SIZE, "%s", text ? (const char *)text : "");
}

/* Read where the chain should begin and end. If the file does not say, the chain must be empty. */
static void read_ends(struct verifying *v, enum chain c, struct link *ret_base,
                      struct link *ret_end)
{
    sqlite3_stmt *s = NULL;
    bool found = false;

    if (sqlite3_prepare_v2(v->db, "SELECT base, last, seal FROM chains WHERE chain = ?1", -1, &s,
                           NULL) == SQLITE_OK) {
        sqlite3_bind_text(s, 1, chains[c].chain, -1, SQLITE_STATIC);
        found = sqlite3_step(s) == SQLITE_ROW;
    }
    if (found) {
        copy_seal(ret_base->seal, s, 0);
        ret_end->row = sqlite3_column_int64(s, 1);
        copy_seal(ret_end->seal, s, 2);
    }
    sqlite3_finalize(s);
}

static int follow_link(struct verifying *v, enum chain c, struct link *last,
                       const struct link *next)
{
    char seal[SEAL_SIZE];
    int rc;

    if (last->row != 0 && next->row != last->row + 1)
        missing(v, c, last->row + 1, next->row - 1);
    rc = seal_row(v->sealer, c, next->row, last->seal, seal);
    if (rc < 0)
        return rc;
    if (rc == 0)
        missing(v, c, next->row, next->row);
    else if (strcmp(seal, next->seal) != 0 && (last->row == 0 || next->row == last->row + 1))
        broken(v, "%s %" PRId64 " is not as it was written", chains[c].row, next->row);
    *last = *next;
    v->report->ticks += c == CHAIN_TICKS;
    return 0;
}

static int follow(struct verifying *v, enum chain c)
{
    struct link last = {0}, end = {0};
    sqlite3_stmt *s = NULL;
    int rc, step = SQLITE_DONE;

    read_ends(v, c, &last, &end);
    rc = sqlite3_prepare_v2(v->db, "SELECT row, seal FROM seals WHERE chain = ?1 ORDER BY row", -1,
                            &s, NULL) == SQLITE_OK
             ? 0
             : -EIO;
    if (rc == 0)
        sqlite3_bind_text(s, 1, chains[c].chain, -1, SQLITE_STATIC);
    while (rc == 0 && (step = sqlite3_step(s)) == SQLITE_ROW) {
        struct link next = {.row = sqlite3_column_int64(s, 0)};

        copy_seal(next.seal, s, 1);
        rc = follow_link(v, c, &last, &next);
    }
    sqlite3_finalize(s);
    if (rc != 0 || step != SQLITE_DONE)
        return -EIO;
    if (last.row == 0 && strcmp(last.seal, end.seal) == 0)
        last.row = end.row; /* every row has expired, so the chain begins at its end */
    if (last.row < end.row)
        missing(v, c, last.row + 1, end.row);
    else if (last.row > end.row || strcmp(last.seal, end.seal) != 0)
        broken(v, "the end of the %s is not as it was written", chains[c].chain);
    if (c == CHAIN_TICKS) {
        v->report->last = last.row;
        memcpy(v->report->seal, last.seal, SEAL_SIZE);
    }
    return 0;
}

/* ---- what no chain holds ---- */

/*
 * Report a problem for each row number that `sql` selects. The message joins `what`, the number and
 * `how`, as in "tick 14 has no seal". Returns 0 or -EIO.
 */
static int none_of(struct verifying *v, const char *sql, const char *what, const char *how)
{
    sqlite3_stmt *s = NULL;
    int rc = sqlite3_prepare_v2(v->db, sql, -1, &s, NULL);

    while (rc == SQLITE_OK && (rc = sqlite3_step(s)) == SQLITE_ROW) {
        broken(v, "%s %lld %s", what, sqlite3_column_int64(s, 0), how);
        rc = SQLITE_OK;
    }
    sqlite3_finalize(s);
    return rc == SQLITE_DONE ? 0 : -EIO;
}

/*
 * Report the rows of the tables `ticks` and `asides` that lack a seal (their hash in a chain).
 * Ticks from a Coalmine version that made no seals are only counted; later versions seal every
 * tick. Returns 0 or -EIO.
 */
static int look_for_strangers(struct verifying *v)
{
    static const char unsealed[] = "SELECT count(*) FROM ticks WHERE process NOT IN "
                                   "(SELECT row FROM seals WHERE chain = 'processes')";
    int rc = none_of(v,
                     "SELECT tick FROM ticks WHERE process IN (SELECT row FROM seals WHERE chain = "
                     "'processes') AND tick NOT IN (SELECT row FROM seals WHERE chain = 'ticks')",
                     "tick", "has no seal");

    if (rc == 0)
        rc = none_of(v,
                     "SELECT aside FROM asides WHERE aside NOT IN (SELECT row FROM seals WHERE "
                     "chain = 'asides')",
                     "aside", "has no seal");
    if (rc == 0)
        v->report->unsealed = (uint64_t)sql_query_int(v->db, unsealed, 0);
    return rc;
}

/* Report specs that do not match their hashes. Seals cover only the hash of a spec. */
static int look_at_specs(struct verifying *v)
{
    sqlite3_stmt *s = NULL;
    int rc = sqlite3_prepare_v2(v->db, "SELECT spec, hash, canary FROM specs ORDER BY spec", -1, &s,
                                NULL);

    while (rc == SQLITE_OK && (rc = sqlite3_step(s)) == SQLITE_ROW) {
        const unsigned char *hash = sqlite3_column_text(s, 1), *canary = sqlite3_column_text(s, 2);
        char is[20];

        snprintf(is, sizeof(is), "%016" PRIx64, text_revision(canary ? (const char *)canary : ""));
        if (hash == NULL || strcmp((const char *)hash, is) != 0)
            broken(v, "spec %lld is not as it was written", sqlite3_column_int64(s, 0));
        rc = SQLITE_OK;
    }
    sqlite3_finalize(s);
    return rc == SQLITE_DONE ? 0 : -EIO;
}

/* Run SQLite's own integrity check of its pages and indexes, and report what it finds. */
static int look_at_pages(struct verifying *v)
{
    sqlite3_stmt *s = NULL;
    int rc = sqlite3_prepare_v2(v->db, "PRAGMA integrity_check(5)", -1, &s, NULL);

    while (rc == SQLITE_OK && (rc = sqlite3_step(s)) == SQLITE_ROW) {
        const unsigned char *text = sqlite3_column_text(s, 0);

        if (text && strcmp((const char *)text, "ok") != 0)
            broken(v, "the file is damaged: %s", (const char *)text);
        rc = SQLITE_OK;
    }
    sqlite3_finalize(s);
    return rc == SQLITE_DONE ? 0 : -EIO;
}

/* Is `text` the SQL that defines the schema object `name`? */
static bool is_made_by(sqlite3 *db, const char *name, const char *text)
{
    sqlite3_stmt *s = NULL;
    bool same = false;

    if (sqlite3_prepare_v2(db, "SELECT 1 FROM sqlite_schema WHERE name = ?1 AND sql = ?2", -1, &s,
                           NULL) == SQLITE_OK) {
        sqlite3_bind_text(s, 1, name, -1, SQLITE_STATIC);
        sqlite3_bind_text(s, 2, text, -1, SQLITE_STATIC);
        same = sqlite3_step(s) == SQLITE_ROW;
    }
    sqlite3_finalize(s);
    return same;
}

/*
 * Compare the file's schema with that of a new file, because people read the record through its
 * views, which no seal covers. Skip this if another version wrote last, since its views may differ.
 */
static int look_at_schema(struct verifying *v)
{
    static const char ours[] =
        "SELECT version = '" COALMINE_VERSION "' FROM processes ORDER BY process DESC LIMIT 1";
    static const char texts[] = "SELECT name, sql FROM sqlite_schema WHERE sql IS NOT NULL";
    char unused[WORDS_MAX];
    sqlite3 *new = NULL;
    sqlite3_stmt *s = NULL;
    int rc;

    if (!sql_query_int(v->db, ours, 0))
        return 0;
    rc = sqlite3_open(":memory:", &new) == SQLITE_OK &&
                 flight_create(new, "", unused, sizeof(unused)) == 0 &&
                 flight_complete(new, "", unused, sizeof(unused)) == 0
             ? sqlite3_prepare_v2(new, texts, -1, &s, NULL)
             : SQLITE_ERROR;
    while (rc == SQLITE_OK && (rc = sqlite3_step(s)) == SQLITE_ROW) {
        const char *name = (const char *)sqlite3_column_text(s, 0);

        if (!is_made_by(v->db, name, (const char *)sqlite3_column_text(s, 1)))
            broken(v, "what makes '%s' is not as it was written", name);
        rc = SQLITE_OK;
    }
    sqlite3_finalize(s);
    sqlite3_close(new);
    return rc == SQLITE_DONE ? 0 : -EIO;
}

static int look_at_all(struct verifying *v)
{
    static const char has_seals[] = "SELECT 1 FROM sqlite_schema WHERE name IN ('seals', 'chains')";
    int rc = look_at_pages(v);

    if (rc == 0)
        rc = look_at_specs(v);
    if (rc == 0 && !sql_query_int(v->db, has_seals, 0)) {
        v->report->unsealed = (uint64_t)sql_query_int(v->db, "SELECT count(*) FROM ticks", 0);
        return 0;
    }
    if (rc == 0)
        rc = look_at_schema(v);
    v->sealer = sealer_new(v->db);
    if (v->sealer == NULL)
        return -EIO;
    for (int c = 0; rc == 0 && c < CHAIN_COUNT; c++)
        rc = follow(v, (enum chain)c);
    if (rc == 0)
        rc = look_for_strangers(v);
    sealer_free(v->sealer);
    return rc;
}

int seals_verify(sqlite3 *db, seal_on_broken *on_broken, void *ctx, struct seal_report *ret_report,
                 char *reterr, size_t reterr_size)
{
    struct verifying v = {.db = db, .on_broken = on_broken, .ctx = ctx, .report = ret_report};
    int rc;

    memset(ret_report, 0, sizeof(*ret_report));
    sqlite3_exec(db, "BEGIN", NULL, NULL, NULL); /* one moment of a file that is being written */
    rc = look_at_all(&v);
    if (rc != 0)
        snprintf(reterr, reterr_size, "%s", sqlite3_errmsg(db));
    sqlite3_exec(db, "COMMIT", NULL, NULL, NULL);
    return rc;
}
