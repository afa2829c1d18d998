#include "tools/replay/report_flight.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <sqlite3.h>

#include "adapters/base/out_of_memory.h"
#include "adapters/base/shell_word.h"
#include "adapters/base/time.h"
#include "adapters/flight/flight.h"
#include "adapters/flight/release_rows.h"
#include "tools/replay/recorded.h"
#include "adapters/store/store.h"

#define ERROR_MAX 600

bool report_is_flight(const char *path)
{
    char error[ERROR_MAX];
    sqlite3 *db = NULL;
    bool is = flight_open_read(path, &db, error, sizeof(error)) == 0;

    sqlite3_close(db);
    return is;
}

/*
 * Set flight->choice to the recorded Canary that --canary names. Without that option, all match. If
 * several match, take the first by namespace and name, and say so on stderr. Returns an exit code.
 */
static int choose_canary(const struct args *args, struct arena *arena, struct flight_args *flight)
{
    static const char sql[] =
        "SELECT DISTINCT namespace || '/' || name FROM ticks WHERE ?1 IS NULL "
        "OR ?1 IN (name, namespace || '/' || name, name || '.' || namespace) ORDER BY 1";
    const char *wanted = args_get(args, "canary", NULL), *name = NULL;
    sqlite3_stmt *s = NULL;
    size_t count = 0;

    if (sqlite3_prepare_v2(flight->db, sql, -1, &s, NULL) == SQLITE_OK)
        sqlite3_bind_text(s, 1, wanted, -1, SQLITE_STATIC); /* NULL binds NULL */
    while (s && sqlite3_step(s) == SQLITE_ROW) {
        const unsigned char *text = sqlite3_column_text(s, 0);

        if (text && count++ == 0)
            name = arena_strdup(arena, (const char *)text);
    }
    sqlite3_finalize(s);
    if (name == NULL) {
        fprintf(stderr, "coalmine report: %s: no such Canary\n", flight->file);
        return EXIT_INPUT;
    }
    if (count > 1)
        fprintf(stderr, "coalmine report: %zu Canaries in %s; this is %s (choose with --canary)\n",
                count, flight->file, name);
    return flight_args_name(args, arena, name, &flight->choice) ? EXIT_YES : EXIT_USAGE;
}

/* ---- the release as a database of one run ---- */

struct drawn {
    const char *file;
    struct arena *arena;
    struct store *store;
    struct page_origin *origin;
    char error[ERROR_MAX];
};

static bool store_release(void *ctx, const struct recorded_release *r)
{
    struct drawn *d = ctx;
    const struct sink sink = store_sink(d->store, false);
    struct run_info info = release_run_info(r, d->arena);
    char began[KUBE_TIME_MAX];

    kube_time_format(began, r->began_ms);
    d->origin->change = r->change ? arena_strdup(d->arena, r->change) : NULL;
    d->origin->command =
        arena_printf(d->arena, "coalmine why %s %s/%s --at %s", shell_word(d->file).text,
                     shell_word(r->ns).text, shell_word(r->name).text, began);
    info.file = d->file;
    store_begin_run(d->store, &info, NULL);
    (void)release_rows(r, &sink, d->error, sizeof d->error);
    store_end_run(d->store, info.end_ms);
    return true;
}

static int fill(const struct flight_args *flight, int64_t at_ms, struct drawn *d)
{
    const int rc = recorded_find(flight, at_ms, store_release, d);

    if (rc != EXIT_YES || *d->error)
        return EXIT_INPUT;
    if (store_commit(d->store) == 0)
        return EXIT_YES;
    snprintf(d->error, sizeof d->error, "%s", store_error(d->store));
    return EXIT_WORLD;
}

/*
 * Copy the last release begun by `at_ms` (0 for the newest) to a temporary database, and open that
 * for reading. Returns an exit code. The file is unlinked at once, because SQLite keeps it open
 * until the database is closed.
 */
static int open_as_run(const struct flight_args *flight, int64_t at_ms, struct drawn *d,
                       struct sqlite3 **ret_db)
{
    char dir[] = "/tmp/coalmine-report-XXXXXX", path[sizeof(dir) + 10];
    struct unfinished folder = {.path = dir}, file = {.path = path};
    int rc = EXIT_WORLD;

    if (mkdtemp(dir) == NULL) {
        snprintf(d->error, sizeof d->error, "no place for a file in /tmp");
        return rc;
    }
    snprintf(path, sizeof(path), "%s/run.db", dir);
    unfinished_add(&folder);
    unfinished_add(&file);
    if (store_open(path, STORE_REPLACE, &d->store, d->error, sizeof d->error) == 0)
        rc = fill(flight, at_ms, d);
    store_close(d->store);
    if (rc == EXIT_YES && store_open_read(path, ret_db, d->error, sizeof d->error) != 0)
        rc = EXIT_WORLD;
    unlink(path);
    rmdir(dir);
    unfinished_drop(&file);
    unfinished_drop(&folder);
    return rc;
}

int report_open_flight(const struct args *args, const char *path, struct arena *arena,
                       struct sqlite3 **ret_db, struct page_origin *ret_origin)
{
    struct flight_args flight = {.file = path};
    struct drawn d = {.file = path, .arena = arena, .origin = ret_origin};
    int64_t at_ms = 0;
    int rc = EXIT_INPUT;

    if (!flight_args_time(args, "at", &at_ms))
        return EXIT_USAGE;
    if (flight_open_read(path, &flight.db, d.error, sizeof d.error) == 0)
        rc = choose_canary(args, arena, &flight);
    if (rc == EXIT_YES)
        rc = open_as_run(&flight, at_ms, &d, ret_db);
    if (*d.error)
        fprintf(stderr, "coalmine report: %s\n", d.error);
    flight_args_close(&flight);
    return rc;
}
