#include "adapters/flight/seal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/evp.h>
#include <sqlite3.h>

#include "adapters/store/sql.h"

/*
 * What a seal is made of: every column of these rows, in order. Seals are stored, so what stands
 * here never changes; a later release that adds a column leaves it out, or begins another chain.
 */
static const char *const parts[CHAIN_COUNT][2] = {
    [CHAIN_TICKS] =
        {"SELECT t.tick, t.namespace, t.name, t.kind, t.at_ms, t.phase, t.before, t.after, s.hash, "
         "p.process, p.began_ms, p.version, p.identity, p.profile, p.deviations, p.mesh_provider, "
         "p.cluster_name, p.config_tracking, p.dry_run FROM ticks AS t LEFT JOIN specs AS s USING "
         "(spec) LEFT JOIN processes AS p USING (process) WHERE t.tick = ?1",
         "SELECT step, notes, ask, answer FROM steps WHERE tick = ?1 ORDER BY step"},
    [CHAIN_ASIDES] = {"SELECT aside, process, namespace, name, at_ms, ask, answer FROM asides "
                      "WHERE aside = ?1",
                      NULL},
    [CHAIN_PROCESSES] = {"SELECT process, began_ms, version, identity, profile, deviations, "
                         "mesh_provider, cluster_name, config_tracking, dry_run FROM processes "
                         "WHERE process = ?1",
                         NULL},
};
static const char *const names[CHAIN_COUNT] = {"ticks", "asides", "processes"};

struct sealer {
    sqlite3 *db;
    sqlite3_stmt *parts[CHAIN_COUNT][2], *put, *end;
    struct end {
        int64_t last;
        char seal[SEAL_SIZE];
        bool moved; /* since the last commit */
    } ends[CHAIN_COUNT];
};

/* ---- one row ---- */

/*
 * Add a column to the digest. Its type and length go first, so that no two lists of fields give the
 * same bytes.
 */
static bool add_column(EVP_MD_CTX *sum, sqlite3_stmt *s, int column)
{
    const unsigned char *text = sqlite3_column_text(s, column);
    int len = sqlite3_column_bytes(s, column);
    char head[40];
    int head_len = snprintf(head, sizeof(head), "%d:%d;", sqlite3_column_type(s, column), len);

    return EVP_DigestUpdate(sum, head, (size_t)head_len) == 1 &&
           (text == NULL || EVP_DigestUpdate(sum, text, (size_t)len) == 1);
}

/*
 * Add to the digest all rows that the statement `s` selects for `row`. Returns how many, or -EIO.
 */
static int add_part(EVP_MD_CTX *sum, sqlite3_stmt *s, int64_t row)
{
    int count = 0, rc;

    sqlite3_reset(s);
    sqlite3_bind_int64(s, 1, row);
    while ((rc = sqlite3_step(s)) == SQLITE_ROW) {
        for (int i = 0; i < sqlite3_column_count(s); i++) {
            if (!add_column(sum, s, i)) {
                sqlite3_reset(s);
                return -EIO;
            }
        }
        count++;
    }
    sqlite3_reset(s);
    return rc == SQLITE_DONE ? count : -EIO;
}

static bool finish(EVP_MD_CTX *sum, char out[SEAL_SIZE])
{
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned len = 0;

    if (EVP_DigestFinal_ex(sum, hash, &len) != 1)
        return false;
    for (unsigned i = 0; i < len && 2 * i + 2 < SEAL_SIZE; i++)
        snprintf(out + (size_t)2 * i, 3, "%02x", hash[i]);
    return true;
}

int seal_row(struct sealer *s, enum chain chain, int64_t row, const char *before,
             char out[SEAL_SIZE])
{
    EVP_MD_CTX *sum = EVP_MD_CTX_new();
    int rc = -EIO, more;

    out[0] = '\0';
    if (sum && EVP_DigestInit_ex(sum, EVP_sha256(), NULL) == 1 &&
        EVP_DigestUpdate(sum, before, strlen(before)) == 1) {
        rc = add_part(sum, s->parts[chain][0], row);
        more = rc > 0 && s->parts[chain][1] ? add_part(sum, s->parts[chain][1], row) : 0;
        rc = more < 0 ? more : rc;
        if (rc > 0 && !finish(sum, out))
            rc = -EIO;
    }
    EVP_MD_CTX_free(sum);
    return rc;
}

/* ---- a file ---- */

static bool prepare(struct sealer *s)
{
    static const char end[] =
        "INSERT INTO chains (chain, base, last, seal) VALUES (?1, '', ?2, ?3) "
        "ON CONFLICT (chain) DO UPDATE SET last = ?2, seal = ?3";

    for (int c = 0; c < CHAIN_COUNT; c++) {
        for (int i = 0; i < 2; i++) {
            if (parts[c][i] &&
                sqlite3_prepare_v2(s->db, parts[c][i], -1, &s->parts[c][i], NULL) != SQLITE_OK)
                return false;
        }
    }
    return sqlite3_prepare_v2(s->db,
                              "INSERT OR REPLACE INTO seals (chain, row, seal) VALUES (?1, ?2, ?3)",
                              -1, &s->put, NULL) == SQLITE_OK &&
           sqlite3_prepare_v2(s->db, end, -1, &s->end, NULL) == SQLITE_OK;
}

struct sealer *sealer_new(sqlite3 *db)
{
    struct sealer *s = calloc(1, sizeof(*s));

    if (s == NULL)
        return NULL;
    s->db = db;
    if (prepare(s))
        return s;
    sealer_free(s);
    return NULL;
}

void sealer_free(struct sealer *s)
{
    if (s == NULL)
        return;
    for (int c = 0; c < CHAIN_COUNT; c++) {
        sqlite3_finalize(s->parts[c][0]);
        sqlite3_finalize(s->parts[c][1]);
    }
    sqlite3_finalize(s->put);
    sqlite3_finalize(s->end);
    free(s);
}

/* ---- writing ---- */

bool sealer_add(struct sealer *s, enum chain chain, int64_t row)
{
    struct end *e = &s->ends[chain];
    char seal[SEAL_SIZE];

    if (seal_row(s, chain, row, e->seal, seal) != 1)
        return false;
    memcpy(e->seal, seal, sizeof(seal));
    e->last = row;
    e->moved = true;
    sqlite3_bind_text(s->put, 1, names[chain], -1, SQLITE_STATIC);
    sqlite3_bind_int64(s->put, 2, row);
    sqlite3_bind_text(s->put, 3, seal, -1, SQLITE_TRANSIENT);
    return sql_run(s->put);
}

bool sealer_commit(struct sealer *s)
{
    for (int c = 0; c < CHAIN_COUNT; c++) {
        if (!s->ends[c].moved)
            continue;
        sqlite3_bind_text(s->end, 1, names[c], -1, SQLITE_STATIC);
        sqlite3_bind_int64(s->end, 2, s->ends[c].last);
        sqlite3_bind_text(s->end, 3, s->ends[c].seal, -1, SQLITE_TRANSIENT);
        if (!sql_run(s->end))
            return false;
        s->ends[c].moved = false;
    }
    return true;
}

bool sealer_restore(struct sealer *s)
{
    sqlite3_stmt *st = NULL;
    bool ok = sqlite3_prepare_v2(s->db, "SELECT last, seal FROM chains WHERE chain = ?1", -1, &st,
                                 NULL) == SQLITE_OK;

    memset(s->ends, 0, sizeof(s->ends));
    for (int c = 0; ok && c < CHAIN_COUNT; c++) {
        int rc;

        sqlite3_reset(st);
        sqlite3_bind_text(st, 1, names[c], -1, SQLITE_STATIC);
        rc = sqlite3_step(st);
        ok = rc == SQLITE_ROW || rc == SQLITE_DONE;
        if (rc == SQLITE_ROW) {
            const unsigned char *seal = sqlite3_column_text(st, 1);

            s->ends[c].last = sqlite3_column_int64(st, 0);
            snprintf(s->ends[c].seal, SEAL_SIZE, "%s", seal ? (const char *)seal : "");
        }
    }
    sqlite3_finalize(st);
    return ok;
}

bool sealer_trim(struct sealer *s, enum chain chain, int64_t row)
{
    static const char *const sql[] = {
        "UPDATE chains SET base = coalesce((SELECT seal FROM seals WHERE chain = ?1 AND row <= ?2 "
        "ORDER BY row DESC LIMIT 1), base) WHERE chain = ?1",
        "DELETE FROM seals WHERE chain = ?1 AND row <= ?2"};
    bool ok = sealer_commit(s); /* the row of the chain has to be there */

    for (int i = 0; ok && i < 2; i++) {
        sqlite3_stmt *st = NULL;

        ok = sqlite3_prepare_v2(s->db, sql[i], -1, &st, NULL) == SQLITE_OK;
        if (ok) {
            sqlite3_bind_text(st, 1, names[chain], -1, SQLITE_STATIC);
            sqlite3_bind_int64(st, 2, row);
            ok = sql_run(st);
        }
        sqlite3_finalize(st);
    }
    return ok;
}
