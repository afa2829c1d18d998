#include "tests/support/recorded_release.h"

#include <check.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct opworld w;
char path[96];
static char dir[64];
struct flight *flight;

static void remove_files(void)
{
    static const char *const tails[] = {"", "-wal", "-shm", ".copy"};

    for (size_t i = 0; i < 4; i++) {
        char name[120];

        snprintf(name, sizeof(name), "%s%s", path, tails[i]);
        unlink(name);
    }
    rmdir(dir);
}

void recorded_setup(void)
{
    opworld_init(&w, 11);
    snprintf(dir, sizeof(dir), "/tmp/coalmine-flight-XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(dir));
    snprintf(path, sizeof(path), "%s/flight.db", dir);
    flight = NULL;
}

void recorded_teardown(void)
{
    flight_close(flight);
    opworld_release(&w);
    remove_files();
}

struct flight *open_recording(struct flight_options options, struct deviations deviations,
                              const char *mesh_provider, bool config_tracking)
{
    struct strbuf names = STRBUF_INIT;
    struct flight_process process = {.began_ms = w.start_ms,
                                     .version = COALMINE_VERSION,
                                     .identity = "pod-1",
                                     .profile = "default",
                                     .mesh_provider = mesh_provider,
                                     .config_tracking = config_tracking};
    struct flight *opened;
    char error[300] = "";
    int rc;

    for (int d = 0; d < DEVIATION_COUNT; d++) { /* as the operator records them */
        if (deviations_have(&deviations, (enum deviation)d))
            strbuf_addf(&names, "%s%s", names.len ? "," : "", deviation_name((enum deviation)d));
    }
    process.deviations = strbuf_str(&names);
    options.path = path;
    rc = flight_open(&options, &process, &opened, error, sizeof(error));
    ck_assert_msg(rc == 0, "%s", error);
    strbuf_release(&names);
    return opened;
}

void start_recording(struct flight_options options)
{
    w.options.flight = flight = open_recording(options, w.options.deviations, "istio", true);
}

void stop_recording(void)
{
    flight_close(flight);
    flight = w.options.flight = NULL;
}

#define CANARY                                                                                     \
    "apiVersion: flagger.app/v1beta1\n"                                                            \
    "kind: Canary\n"                                                                               \
    "metadata: {name: podinfo, namespace: test}\n"                                                 \
    "spec:\n"                                                                                      \
    "  provider: %s\n"                                                                             \
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"                        \
    "  service: {port: 80, headers: {request: {set: {x-token: hush-header}}}}\n"                   \
    "  analysis:\n"                                                                                \
    "    interval: 10s\n"                                                                          \
    "    threshold: 2\n"                                                                           \
    "%s"                                                                                           \
    "    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]\n"       \
    "    webhooks:\n"                                                                              \
    "    - {name: gate, type: confirm-rollout, url: "                                              \
    "\"http://bob:hush-url@hook/x?key=hush-key\",\n"                                               \
    "       metadata: {cmd: \"curl -H hush-meta\"}}\n"

void install(const char *provider, const char *strategy)
{
    char text[4000];

    opworld_apply(&w, opworld_podinfo);
    snprintf(text, sizeof(text), CANARY, provider, strategy);
    opworld_apply(&w, text);
}

/* An installation and a release that ends as `metric` says, all recorded. */
void fly(const char *provider, const char *strategy, double metric)
{
    start_recording((struct flight_options){0});
    install(provider, strategy);
    opworld_run_for(&w, 60000);
    w.metric = metric;
    w.primary_metric = 100;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    stop_recording();
}

void sql(const char *text)
{
    sqlite3 *db;
    char *error = NULL;

    ck_assert_int_eq(sqlite3_open(path, &db), SQLITE_OK);
    ck_assert_msg(sqlite3_exec(db, text, NULL, NULL, &error) == SQLITE_OK, "%s: %s", text, error);
    ck_assert_msg(sqlite3_changes(db) > 0, "%s changes nothing", text);
    sqlite3_close(db);
}

int64_t sql_int(const char *text)
{
    sqlite3 *db;
    sqlite3_stmt *s;
    int64_t value = -1;

    ck_assert_int_eq(sqlite3_open(path, &db), SQLITE_OK);
    ck_assert_int_eq(sqlite3_prepare_v2(db, text, -1, &s, NULL), SQLITE_OK);
    if (sqlite3_step(s) == SQLITE_ROW)
        value = sqlite3_column_int64(s, 0);
    sqlite3_finalize(s);
    sqlite3_close(db);
    return value;
}

/* ---- decided again ---- */

struct decided_again recorded_replay;

static bool on_tick(void *ctx, const struct replay_tick *t)
{
    (void)ctx;
    recorded_replay.ticks++;
    recorded_replay.cut_short += t->cut_short;
    recorded_replay.gaps += t->gap;
    for (size_t i = 0; i < t->note_count; i++)
        strbuf_adds(&recorded_replay.events, t->notes[i]);
    if (t->difference && recorded_replay.different++ == 0)
        snprintf(recorded_replay.difference, sizeof(recorded_replay.difference), "%s: %s / %s",
                 t->difference, t->recorded, t->decided);
    return true;
}

int decide_again(char *error, size_t size)
{
    struct replay_choice all = {0};
    struct sqlite3 *db;
    int rc;

    strbuf_release(&recorded_replay.events);
    memset(&recorded_replay, 0, sizeof(recorded_replay));
    error[0] = '\0';
    ck_assert_msg(flight_open_read(path, &db, error, size) == 0, "%s", error);
    rc = replay_verify(db, &all, on_tick, NULL, error, size);
    sqlite3_close(db);
    return rc;
}

void expect_all_the_same(void)
{
    char error[600];

    ck_assert_msg(decide_again(error, sizeof(error)) == 0, "%s", error);
    ck_assert_msg(recorded_replay.different == 0, "%zu differ, first %s", recorded_replay.different,
                  recorded_replay.difference);
    ck_assert_msg(recorded_replay.gaps == 0, "%zu gaps", recorded_replay.gaps);
}

const struct flown flights[FLIGHTS] = {
    {"canary", "istio", STEPS, 100, "Promotion completed! Scaling down podinfo.test"},
    {"rollback", "istio", STEPS, 50, "Canary failed! Scaling down podinfo.test"},
    {"blue/green", "kubernetes", "    iterations: 3\n", 100,
     "Promotion completed! Scaling down podinfo.test"},
    {"A/B with affinity", "istio",
     "    iterations: 2\n    match: [{headers: {x-canary: {exact: insider}}}]\n", 100,
     "Promotion completed! Scaling down podinfo.test"},
};
