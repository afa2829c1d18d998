#include "adapters/flight/flight.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <sqlite3.h>

#include "adapters/base/clock.h"
#include "adapters/base/strbuf.h"
#include "adapters/flight/flight_file.h"
#include "adapters/flight/known_specs.h"
#include "adapters/flight/seal.h"
#include "adapters/flight/upgrade.h"
#include "adapters/store/sql.h"
#include "sim/array.h"

#define BYTES_MAX ((size_t)256 << 20)
#define WAITING_MAX ((size_t)16 << 20)
#define GATHER_MS 250

/* Texts of a tick, NUL-terminated, one after another in `text`. */
struct flight_tick {
    struct strbuf text;
    size_t *steps; /* offsets: notes, ask, answer of each; SIZE_MAX = no answer */
    size_t step_count, step_cap;
    size_t ns, name, hash, spec, kind, phase, before, after; /* SIZE_MAX = none */
    int64_t at_ms;
    bool failed, is_aside; /* an aside has one step: what was asked and answered */
    struct flight_tick *next;
};

struct flight {
    sqlite3 *db;
    sqlite3_stmt *put_spec, *put_tick, *put_step, *put_aside;
    size_t bytes_max, waiting_max;
    int64_t keep_ms, process;
    struct sealer *sealer;
    struct known known; /* specs that are in the file, or on their way */
    /* shared with the writer */
    pthread_t writer;
    pthread_mutex_t lock;
    pthread_cond_t more;
    bool running, stopping, has_log;
    struct flight_tick *first, *last;
    size_t waiting;
    bool specs_lost; /* a transaction failed: what was known may not be in the file */
    struct flight_counts counts;
    char trouble[300];
};

/* ---- opening ---- */

/* Another operator may have written since we did: the one that held the Lease before. */
static bool begin_writing(struct flight *f)
{
    return sqlite3_exec(f->db, "BEGIN IMMEDIATE", NULL, NULL, NULL) == SQLITE_OK &&
           sealer_restore(f->sealer);
}

static int put_process(struct flight *f, const struct flight_process *p)
{
    static const char sql[] = "INSERT INTO processes (began_ms, version, identity, profile, "
                              "deviations, mesh_provider, cluster_name, config_tracking, dry_run) "
                              "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)";
    const char *texts[] = {p->version,    p->identity,      p->profile,
                           p->deviations, p->mesh_provider, p->cluster_name};
    sqlite3_stmt *s = NULL;
    int rc = sqlite3_prepare_v2(f->db, sql, -1, &s, NULL);

    if (rc == SQLITE_OK) {
        sqlite3_bind_int64(s, 1, p->began_ms);
        for (int i = 0; i < 6; i++)
            sqlite3_bind_text(s, 2 + i, texts[i] ? texts[i] : "", -1, SQLITE_TRANSIENT);
        sqlite3_bind_int(s, 8, p->config_tracking);
        sqlite3_bind_int(s, 9, p->dry_run);
        rc = sqlite3_step(s) == SQLITE_DONE ? SQLITE_OK : SQLITE_ERROR;
    }
    sqlite3_finalize(s);
    f->process = sqlite3_last_insert_rowid(f->db);
    return rc == SQLITE_OK && sealer_add(f->sealer, CHAIN_PROCESSES, f->process) &&
                   sealer_commit(f->sealer)
               ? 0
               : -EIO;
}

/* Specs that no tick has are left over from ticks that went; the others are known. */
static int load_specs(struct flight *f)
{
    sqlite3_stmt *s = NULL;
    int rc;

    sqlite3_exec(f->db, "DELETE FROM specs WHERE spec NOT IN (SELECT spec FROM ticks)", NULL, NULL,
                 NULL);
    rc = sqlite3_prepare_v2(
        f->db,
        "SELECT hash FROM specs UNION ALL SELECT namespace || '/' || name || ' ' "
        "|| json_extract(answer, '$.hash') FROM asides WHERE ask = '" TARGET_ASK "'",
        -1, &s, NULL);
    while (rc == SQLITE_OK && sqlite3_step(s) == SQLITE_ROW) {
        const unsigned char *hash = sqlite3_column_text(s, 0);

        if (hash)
            known_add(&f->known, (const char *)hash);
    }
    sqlite3_finalize(s);
    return rc == SQLITE_OK ? 0 : -EIO;
}

static int prepare(struct flight *f)
{
    static const char put_spec[] = "INSERT OR IGNORE INTO specs (hash, canary) VALUES (?1, ?2)",
                      put_tick[] = "INSERT INTO ticks (process, namespace, name, spec, kind, "
                                   "at_ms, phase, before, after) SELECT ?1, ?2, ?3, spec, ?5, ?6, "
                                   "?7, ?8, ?9 FROM specs WHERE hash = ?4",
                      put_step[] = "INSERT INTO steps (tick, step, notes, ask, answer) VALUES "
                                   "(?1, ?2, ?3, ?4, ?5)",
                      put_aside[] = "INSERT INTO asides (process, namespace, name, at_ms, ask, "
                                    "answer) VALUES (?1, ?2, ?3, ?4, ?5, ?6)";

    return sqlite3_prepare_v2(f->db, put_spec, -1, &f->put_spec, NULL) == SQLITE_OK &&
                   sqlite3_prepare_v2(f->db, put_tick, -1, &f->put_tick, NULL) == SQLITE_OK &&
                   sqlite3_prepare_v2(f->db, put_step, -1, &f->put_step, NULL) == SQLITE_OK &&
                   sqlite3_prepare_v2(f->db, put_aside, -1, &f->put_aside, NULL) == SQLITE_OK
               ? 0
               : -EIO;
}

/*
 * Check the pages of `db`, because writing into a damaged file could destroy what can still be
 * read of it. Returns 0, or -EIO with the damage or SQLite's own error in `reterr`.
 */
static int check_whole(sqlite3 *db, const char *path, char *reterr, size_t reterr_size)
{
    sqlite3_stmt *s = NULL;
    int rc = sqlite3_prepare_v2(db, "PRAGMA quick_check(1)", -1, &s, NULL);

    if (rc == SQLITE_OK)
        rc = sqlite3_step(s);
    if (rc == SQLITE_ROW && strcmp(sql_column_text(s, 0), "ok") == 0)
        rc = 0;
    else if (rc == SQLITE_ROW || rc == SQLITE_CORRUPT)
        rc = flight_fail(db, -EIO, path, "the file is damaged", reterr, reterr_size);
    else
        rc = flight_fail(db, -EIO, path, NULL, reterr, reterr_size);
    sqlite3_finalize(s);
    return rc;
}

static int open_file(struct flight *f, const struct flight_options *o,
                     const struct flight_process *process, char *reterr, size_t reterr_size)
{
    struct stat st;
    bool has_room;
    int rc;

    if (stat(o->path, &st) == 0 && !S_ISREG(st.st_mode))
        return flight_fail(NULL, -EEXIST, o->path, "not a file", reterr, reterr_size);
    has_room = flight_make_private(o->path);
    rc = sqlite3_open_v2(o->path, &f->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, NULL);
    if (rc != SQLITE_OK)
        return flight_fail(f->db, has_room ? -EACCES : -EIO, o->path, NULL, reterr, reterr_size);
    sqlite3_busy_timeout(f->db, FLIGHT_BUSY_MS);
    sqlite3_db_config(f->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    rc = flight_look(f->db, o->path, reterr, reterr_size);
    if (rc == -EEXIST && sqlite3_errcode(f->db) == SQLITE_NOTADB)
        return -EIO; /* damage may have hit the header */
    if (rc < 0)
        return rc;
    if (check_whole(f->db, o->path, reterr, reterr_size) != 0)
        return -EIO;
    f->has_log = true;
    sqlite3_db_config(f->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, NULL);
    sqlite3_exec(f->db, "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL", NULL, NULL, NULL);
    if (rc == 1 && (rc = flight_create(f->db, o->path, reterr, reterr_size)) != 0)
        return rc;
    if ((rc = flight_complete(f->db, o->path, reterr, reterr_size)) != 0)
        return rc;
    f->sealer = sealer_new(f->db);
    if (f->sealer && begin_writing(f) && load_specs(f) == 0 && prepare(f) == 0 &&
        put_process(f, process) == 0 &&
        sqlite3_exec(f->db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK)
        return 0;
    rc = flight_fail(f->db, -EIO, o->path, NULL, reterr, reterr_size);
    sqlite3_exec(f->db, "ROLLBACK", NULL, NULL, NULL);
    return rc;
}

/* ---- writing, in the thread ---- */

static void bind_text(sqlite3_stmt *s, int at, const struct flight_tick *t, size_t offset)
{
    if (offset == SIZE_MAX)
        sqlite3_bind_null(s, at);
    else
        sqlite3_bind_text(s, at, t->text.data + offset, -1, SQLITE_STATIC);
}

static bool write_tick(struct flight *f, const struct flight_tick *t, uint64_t *ret_skipped)
{
    int64_t tick;

    if (t->spec != SIZE_MAX) {
        bind_text(f->put_spec, 1, t, t->hash);
        bind_text(f->put_spec, 2, t, t->spec);
        if (!sql_run(f->put_spec))
            return false;
    }
    sqlite3_bind_int64(f->put_tick, 1, f->process);
    bind_text(f->put_tick, 2, t, t->ns);
    bind_text(f->put_tick, 3, t, t->name);
    bind_text(f->put_tick, 4, t, t->hash);
    bind_text(f->put_tick, 5, t, t->kind);
    sqlite3_bind_int64(f->put_tick, 6, t->at_ms);
    bind_text(f->put_tick, 7, t, t->phase);
    bind_text(f->put_tick, 8, t, t->before);
    bind_text(f->put_tick, 9, t, t->after);
    if (!sql_run(f->put_tick))
        return false;
    if (sqlite3_changes(f->db) != 1) {
        ++*ret_skipped; /* its spec was in a transaction that failed, or another operator removed it
                         */
        return true;
    }
    tick = sqlite3_last_insert_rowid(f->db);
    for (size_t i = 0; i < t->step_count; i++) {
        sqlite3_bind_int64(f->put_step, 1, tick);
        sqlite3_bind_int64(f->put_step, 2, (int64_t)i);
        bind_text(f->put_step, 3, t, t->steps[3 * i]);
        bind_text(f->put_step, 4, t, t->steps[3 * i + 1]);
        bind_text(f->put_step, 5, t, t->steps[3 * i + 2]);
        if (!sql_run(f->put_step))
            return false;
    }
    return sealer_add(f->sealer, CHAIN_TICKS, tick);
}

static bool write_aside(struct flight *f, const struct flight_tick *t)
{
    sqlite3_bind_int64(f->put_aside, 1, f->process);
    bind_text(f->put_aside, 2, t, t->ns);
    bind_text(f->put_aside, 3, t, t->name);
    sqlite3_bind_int64(f->put_aside, 4, t->at_ms);
    bind_text(f->put_aside, 5, t, t->steps[1]);
    bind_text(f->put_aside, 6, t, t->steps[2]);
    return sql_run(f->put_aside) &&
           sealer_add(f->sealer, CHAIN_ASIDES, sqlite3_last_insert_rowid(f->db));
}

/* And the asides that belong to them. */
static bool drop_ticks_up_to(struct flight *f, int64_t tick)
{
    char sql[300];
    int64_t aside;

    snprintf(
        sql, sizeof(sql),
        "SELECT coalesce((SELECT min(aside) FROM asides WHERE at_ms > (SELECT at_ms FROM ticks "
        "WHERE tick <= %lld ORDER BY tick DESC LIMIT 1)), (SELECT max(aside) + 1 FROM asides), "
        "1) - 1",
        (long long)tick);
    aside = sql_query_int(f->db, sql, 0);
    snprintf(sql, sizeof(sql),
             "DELETE FROM steps WHERE tick <= %lld; DELETE FROM ticks WHERE tick <= %lld; DELETE "
             "FROM asides WHERE aside <= %lld",
             (long long)tick, (long long)tick, (long long)aside);
    return sqlite3_exec(f->db, sql, NULL, NULL, NULL) == SQLITE_OK &&
           sealer_trim(f->sealer, CHAIN_TICKS, tick) && sealer_trim(f->sealer, CHAIN_ASIDES, aside);
}

static size_t bytes_used(sqlite3 *db)
{
    int64_t pages =
        sql_query_int(db, "PRAGMA page_count", 0) - sql_query_int(db, "PRAGMA freelist_count", 0);

    return (size_t)(pages * sql_query_int(db, "PRAGMA page_size", 4096));
}

static int64_t first_tick(sqlite3 *db)
{
    return sql_query_int(db, "SELECT min(tick) FROM ticks", 0);
}

/*
 * What is too old goes, up to the first that is not: no commit looks at more. Of what is too much,
 * a tenth at a time goes. Pages that fall free are used again.
 */
static bool make_room(struct flight *f, int64_t now_ms)
{
    char sql[120];

    if (f->keep_ms > 0) {
        int64_t young;

        snprintf(sql, sizeof(sql), "SELECT min(tick) FROM ticks WHERE at_ms >= %lld",
                 (long long)(now_ms - f->keep_ms));
        young = sql_query_int(f->db, sql, 0);
        if (young > first_tick(f->db) && !drop_ticks_up_to(f, young - 1))
            return false;
    }
    while (bytes_used(f->db) > f->bytes_max) {
        int64_t first = first_tick(f->db),
                last = sql_query_int(f->db, "SELECT max(tick) FROM ticks", 0);

        if (first >= last)
            break;
        if (!drop_ticks_up_to(f, first + (last - first) / 10))
            return false;
    }
    return true;
}

static void free_ticks(struct flight_tick *t)
{
    while (t) {
        struct flight_tick *next = t->next;

        strbuf_release(&t->text);
        free(t->steps);
        free(t);
        t = next;
    }
}

static size_t tick_bytes(const struct flight_tick *t)
{
    return sizeof(*t) + t->text.cap + t->step_cap * sizeof(*t->steps);
}

/* One transaction; the outcome goes into the counts. */
static void write_batch(struct flight *f, struct flight_tick *batch)
{
    uint64_t count = 0, skipped = 0, bytes;
    int64_t newest_ms = 0;
    bool ok = begin_writing(f);
    size_t waited = 0;
    char why[200] = "";

    for (const struct flight_tick *t = batch; t; t = t->next) {
        ok = ok && (t->is_aside ? write_aside(f, t) : write_tick(f, t, &skipped));
        count += !t->is_aside;
        waited += tick_bytes(t);
        newest_ms = t->at_ms > newest_ms ? t->at_ms : newest_ms;
    }
    ok = ok && make_room(f, newest_ms) && sealer_commit(f->sealer) &&
         sqlite3_exec(f->db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK;
    if (!ok) {
        snprintf(why, sizeof(why), "%s", sqlite3_errmsg(f->db));
        sqlite3_exec(f->db, "ROLLBACK", NULL, NULL, NULL);
    }
    bytes = bytes_used(f->db);
    pthread_mutex_lock(&f->lock);
    f->waiting -= waited;
    f->counts.bytes = bytes;
    if (ok) {
        f->counts.ticks += count - skipped;
        f->counts.dropped += skipped;
        f->specs_lost |= skipped > 0;
    } else {
        f->specs_lost = true;
        f->counts.dropped += count;
        snprintf(f->trouble, sizeof(f->trouble), "%llu ticks were not recorded: %s",
                 (unsigned long long)count, why);
    }
    pthread_mutex_unlock(&f->lock);
}

/* More of them may come soon: one commit then does for all. With the lock held. */
static void gather(struct flight *f)
{
    const struct clock *clock = clock_real();
    int64_t until_ms = clock->mono_ms(clock->self) + GATHER_MS;
    struct timespec until = {.tv_sec = (time_t)(until_ms / 1000),
                             .tv_nsec = (long)(until_ms % 1000 * 1000000)};

    while (!f->stopping && f->waiting < f->waiting_max / 2 &&
           pthread_cond_timedwait(&f->more, &f->lock, &until) == 0)
        ;
}

static void *run_writer(void *arg)
{
    struct flight *f = arg;

    for (;;) {
        struct flight_tick *batch;

        pthread_mutex_lock(&f->lock);
        while (f->first == NULL && !f->stopping)
            pthread_cond_wait(&f->more, &f->lock);
        gather(f);
        batch = f->first;
        f->first = f->last = NULL;
        pthread_mutex_unlock(&f->lock);
        if (batch == NULL)
            return NULL;
        write_batch(f, batch);
        free_ticks(batch);
    }
}

/* Signals stay with the threads that were there before. */
static bool start_writer(struct flight *f)
{
    sigset_t all, before;

    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &before);
    f->running = pthread_create(&f->writer, NULL, run_writer, f) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return f->running;
}

struct flight *flight_without_file(void)
{
    struct flight *f = calloc(1, sizeof(*f));
    pthread_condattr_t monotonic;

    if (f == NULL)
        return NULL;
    pthread_mutex_init(&f->lock, NULL);
    pthread_condattr_init(&monotonic);
#ifndef __APPLE__                                           /* there gather does not wait */
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC); /* gather's */
#endif
    pthread_cond_init(&f->more, &monotonic);
    pthread_condattr_destroy(&monotonic);
    return f;
}

int flight_open(const struct flight_options *options, const struct flight_process *process,
                struct flight **ret_flight, char *reterr, size_t reterr_size)
{
    struct flight *f = flight_without_file();
    int rc;

    if (f == NULL)
        return flight_fail(NULL, -ENOMEM, options->path, "out of memory", reterr, reterr_size);
    f->bytes_max = options->bytes_max ? options->bytes_max : BYTES_MAX;
    f->waiting_max = options->waiting_bytes ? options->waiting_bytes : WAITING_MAX;
    f->keep_ms = options->keep_ms;
    rc = open_file(f, options, process, reterr, reterr_size);
    if (rc == 0 && !start_writer(f))
        rc = flight_fail(NULL, -ENOMEM, options->path, "no thread for the recorder", reterr,
                         reterr_size);
    if (rc != 0) {
        flight_close(f);
        return rc;
    }
    *ret_flight = f;
    return 0;
}

void flight_close(struct flight *f)
{
    if (f == NULL)
        return;
    if (f->running) {
        pthread_mutex_lock(&f->lock);
        f->stopping = true;
        pthread_cond_signal(&f->more);
        pthread_mutex_unlock(&f->lock);
        pthread_join(f->writer, NULL);
    }
    sqlite3_finalize(f->put_spec);
    sqlite3_finalize(f->put_tick);
    sqlite3_finalize(f->put_step);
    sqlite3_finalize(f->put_aside);
    sealer_free(f->sealer);
    /* The log goes into the file, which can then be read where nothing may be written. */
    if (f->has_log)
        sqlite3_exec(f->db, "PRAGMA journal_mode = DELETE", NULL, NULL, NULL);
    sqlite3_close(f->db);
    pthread_cond_destroy(&f->more);
    pthread_mutex_destroy(&f->lock);
    known_clear(&f->known);
    free(f);
}

/* ---- one tick ---- */

bool flight_knows_spec(struct flight *f, const char *hash)
{
    pthread_mutex_lock(&f->lock);
    if (f->specs_lost)
        known_clear(&f->known);
    f->specs_lost = false;
    pthread_mutex_unlock(&f->lock);
    return known_has(&f->known, hash);
}

static size_t keep(struct flight_tick *t, const char *s)
{
    size_t at = t->text.len;

    if (s == NULL)
        return SIZE_MAX;
    strbuf_add(&t->text, s, strlen(s) + 1);
    t->failed = t->failed || t->text.failed;
    return at;
}

struct flight_tick *flight_begin(struct flight *f, const struct flight_head *head)
{
    struct flight_tick *t = calloc(1, sizeof(*t));

    if (t == NULL)
        return NULL;
    t->ns = keep(t, head->ns);
    t->name = keep(t, head->name);
    t->hash = keep(t, head->spec_hash);
    t->spec = keep(t, head->spec);
    t->kind = keep(t, head->kind);
    t->phase = keep(t, head->phase);
    t->before = keep(t, head->before);
    t->after = SIZE_MAX;
    t->at_ms = head->at_ms;
    if (head->spec && !t->failed)
        known_add(&f->known, head->spec_hash);
    return t;
}

void flight_step(struct flight_tick *t, const char *notes, const char *ask, const char *answer)
{
    if (t == NULL)
        return;
    if (!RESERVE(t->steps, t->step_cap, 3 * (t->step_count + 1))) {
        t->failed = true;
        return;
    }
    t->steps[3 * t->step_count] = keep(t, notes);
    t->steps[3 * t->step_count + 1] = keep(t, ask);
    t->steps[3 * t->step_count + 2] = keep(t, answer);
    t->step_count++;
}

void flight_end(struct flight *f, struct flight_tick *t, const char *after)
{
    size_t bytes;

    if (t)
        t->after = keep(t, after);
    bytes = t ? tick_bytes(t) : 0;
    pthread_mutex_lock(&f->lock);
    if (f->db == NULL) {
        f->counts.dropped += t == NULL || !t->is_aside;
    } else if (t == NULL || t->failed || f->waiting + bytes > f->waiting_max) {
        f->counts.dropped++;
        f->specs_lost = true;
        snprintf(f->trouble, sizeof(f->trouble), "a tick was not recorded: %s",
                 t == NULL || t->failed ? "out of memory" : "the disk is too slow");
    } else {
        if (f->last)
            f->last->next = t;
        else
            f->first = t;
        f->last = t;
        f->waiting += bytes;
        if (f->first == t || f->waiting >= f->waiting_max / 2)
            pthread_cond_signal(&f->more);
        t = NULL;
    }
    pthread_mutex_unlock(&f->lock);
    free_ticks(t);
}

void flight_aside(struct flight *f, const struct flight_note *note)
{
    struct flight_tick *t = calloc(1, sizeof(*t));

    if (t == NULL)
        return;
    t->is_aside = true;
    t->ns = keep(t, note->ns);
    t->name = keep(t, note->name);
    t->at_ms = note->at_ms;
    flight_step(t, "", note->ask, note->answer);
    if (note->known_as && !t->failed)
        known_add(&f->known, note->known_as);
    flight_end(f, t, NULL);
}

void flight_counts(struct flight *f, struct flight_counts *ret_counts)
{
    pthread_mutex_lock(&f->lock);
    *ret_counts = f->counts;
    pthread_mutex_unlock(&f->lock);
}

bool flight_trouble(struct flight *f, char *out, size_t size)
{
    bool any;

    pthread_mutex_lock(&f->lock);
    any = f->trouble[0] != '\0';
    if (any)
        snprintf(out, size, "%s", f->trouble);
    f->trouble[0] = '\0';
    pthread_mutex_unlock(&f->lock);
    return any;
}
