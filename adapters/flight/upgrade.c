#include "adapters/flight/upgrade.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/flight/code.h"
#include "adapters/flight/release.h"
#include "adapters/flight/ticks.h"
#include "adapters/flight/upgrade_int.h"

#define TICKS_LOOKED_AT 8 /* the last of a Canary: what each answered last is known */

struct looking {
    sqlite3 *db;
    struct recording record;
    struct release *release;
    upgrade_on_start *on_start;
    void *ctx;
    struct upgrade_report *report;
    const char *ns, *name;
    const struct recorded_spec *spec;
    struct rollout last; /* as the process left it */
    ms_t last_ms;
    bool is_over;  /* the last tick removed the Canary, or was cut short */
    bool rehashed; /* this program hashes the same target differently */
};

/* ---- what is known of a Canary ---- */

static int hear(struct looking *l, const struct recorded_tick *t)
{
    for (size_t i = 0; i < t->step_count; i++) {
        struct answer answer;
        struct ask ask;
        const char *why;

        if (t->steps[i].answer == NULL)
            continue;
        if ((why = decode_ask(l->record.arena, t->steps[i].ask, &ask)) != NULL ||
            (why = decode_answer(l->record.arena, t->steps[i].answer, &answer)) != NULL)
            return recording_bad(&l->record, t->tick, (int64_t)i, "answer", why);
        release_hear(l->release, &ask, &answer, false);
    }
    return 0;
}

static int take(struct looking *l, const struct recorded_tick *t)
{
    const char *why = decode_rollout(l->record.arena, t->after ? t->after : t->before, &l->last);
    int rc = why ? recording_bad(&l->record, t->tick, -1, "after", why)
                 : recording_spec(&l->record, t, &l->spec);

    if (rc != 0)
        return rc;
    l->is_over = t->kind == TICK_FINALIZE || t->after == NULL;
    l->last_ms = t->at_ms;
    release_add_tick(l->release, &l->spec->decoded->spec, t->kind, t->at_ms, COMMAND_NONE);
    if (l->release->tick_count > 0)
        l->release->ticks[l->release->tick_count - 1].is_past = true;
    return hear(l, t);
}

/*
 * Hash the last recorded target again, and set `l->rehashed` if that differs from the recorded
 * hash. Returns false if the record has no target.
 */
static bool look_at_target(struct looking *l)
{
    static const char sql[] =
        "SELECT answer FROM asides WHERE namespace = ?1 AND name = ?2 AND ask = '" TARGET_ASK
        "' ORDER BY aside DESC LIMIT 1";
    char hash[WORKLOAD_HASH_SIZE];
    sqlite3_stmt *s = NULL;
    cJSON *note = NULL;
    bool found;

    if (sqlite3_prepare_v2(l->db, sql, -1, &s, NULL) == SQLITE_OK) {
        sqlite3_bind_text(s, 1, l->ns, -1, SQLITE_STATIC);
        sqlite3_bind_text(s, 2, l->name, -1, SQLITE_STATIC);
        if (sqlite3_step(s) == SQLITE_ROW && sqlite3_column_text(s, 0))
            note = json_parse((const char *)sqlite3_column_text(s, 0),
                              (size_t)sqlite3_column_bytes(s, 0), NULL);
    }
    sqlite3_finalize(s);
    found = json_str(note, "hash") != NULL;
    l->rehashed = found && (!target_hash(l->spec->decoded, json_get(note, "object"), hash) ||
                            strcmp(hash, json_str(note, "hash")) != 0);
    json_free(note);
    return found;
}

/* ---- its first tick ---- */

static int decide(struct looking *l)
{
    const struct spec *spec = &l->spec->decoded->spec;
    struct release *r = l->release;
    struct play how = {.assume_last = true};
    struct played played;

    /* A new process knows what is stored, and nothing else. */
    rollout_load(&r->start, &l->last.stored, l->last.release.memory);
    for (uint32_t i = 0; l->rehashed && i < r->heard_count; i++)
        r->heard[i].answer.target ^= r->heard[i].kind == ASK_TARGET;
    release_add_tick(r, spec, TICK_ANALYSIS, l->last_ms + spec->analysis.interval_ms, COMMAND_NONE);
    if (r->failed || release_play(r, &how, &played) != 0)
        return -ENOMEM;
    if (played.ending == ENDING_UNKNOWN && played.unknown != ASK_HOOK) {
        l->report->undecided++;
    } else if (played.ending == ENDING_UNKNOWN || played.ending == ENDING_PROMOTED ||
               !phase_is_at_rest(played.status.phase)) {
        l->report->starts++;
        l->on_start(l->ctx, l->ns, l->name,
                    l->rehashed ? "this program hashes the same target differently"
                                : "its first tick mistakes the running version for a new revision");
    }
    return 0;
}

static int look_at_canary(struct looking *l, const struct replay_choice *choice, int64_t since_ms)
{
    struct replay_choice one = *choice;
    char *reterr = l->record.reterr;
    size_t size = l->record.reterr_size;
    struct recorded_tick t;
    int rc, more = 1;

    one.ns = l->ns;
    one.name = l->name;
    one.since_ms = since_ms;
    rollout_init(&l->last);
    release_begin(l->release, &l->last);
    l->spec = NULL;
    rc = recording_open(&l->record, l->db, &one, reterr, size);
    while (rc == 0 && (more = recording_next(&l->record, &t)) > 0)
        rc = take(l, &t);
    rc = rc == 0 && more < 0 ? more : rc;
    if (rc == 0 && l->spec && !l->is_over && phase_is_at_rest(l->last.stored.phase)) {
        l->report->canaries++;
        l->report->unhashed += !look_at_target(l);
        rc = decide(l);
    }
    recording_close(&l->record);
    return rc;
}

/* Return the time of the earliest of the Canary's last TICKS_LOOKED_AT ticks. */
static int64_t since(struct looking *l, const struct replay_choice *choice)
{
    static const char sql[] =
        "SELECT min(at_ms) FROM (SELECT at_ms FROM ticks WHERE namespace = ?1 "
        "AND name = ?2 AND at_ms <= ?3 ORDER BY tick DESC LIMIT ?4)";
    sqlite3_stmt *s = NULL;
    int64_t at_ms = 0;

    if (sqlite3_prepare_v2(l->db, sql, -1, &s, NULL) == SQLITE_OK) {
        sqlite3_bind_text(s, 1, l->ns, -1, SQLITE_STATIC);
        sqlite3_bind_text(s, 2, l->name, -1, SQLITE_STATIC);
        sqlite3_bind_int64(s, 3, choice->until_ms ? choice->until_ms : INT64_MAX);
        sqlite3_bind_int64(s, 4, TICKS_LOOKED_AT);
        if (sqlite3_step(s) == SQLITE_ROW)
            at_ms = sqlite3_column_int64(s, 0);
    }
    sqlite3_finalize(s);
    return at_ms;
}

int upgrade_check(sqlite3 *db, const struct replay_choice *choice, upgrade_on_start *on_start,
                  void *ctx, struct upgrade_report *ret_report, char *reterr, size_t reterr_size)
{
    static const char sql[] = "SELECT DISTINCT namespace, name FROM ticks WHERE (?1 IS NULL OR "
                              "namespace = ?1) AND (?2 IS NULL OR name = ?2) ORDER BY 1, 2";
    struct looking *l = calloc(1, sizeof(*l));
    sqlite3_stmt *names = NULL;
    int rc = l && (l->release = release_new(0)) ? 0 : -ENOMEM;

    memset(ret_report, 0, sizeof(*ret_report));
    if (rc == 0 && sqlite3_prepare_v2(db, sql, -1, &names, NULL) != SQLITE_OK)
        rc = -EIO;
    if (rc == 0) {
        *l = (struct looking){.db = db,
                              .release = l->release,
                              .on_start = on_start,
                              .ctx = ctx,
                              .report = ret_report};
        sqlite3_bind_text(names, 1, choice->ns, -1, SQLITE_STATIC); /* NULL binds NULL */
        sqlite3_bind_text(names, 2, choice->name, -1, SQLITE_STATIC);
    }
    while (rc == 0 && sqlite3_step(names) == SQLITE_ROW) {
        l->ns = (const char *)sqlite3_column_text(names, 0);
        l->name = (const char *)sqlite3_column_text(names, 1);
        l->record.reterr = reterr;
        l->record.reterr_size = reterr_size;
        if (l->ns && l->name)
            rc = look_at_canary(l, choice, since(l, choice));
    }
    if (rc != 0 && *reterr == '\0')
        snprintf(reterr, reterr_size, "%s", rc == -ENOMEM ? "out of memory" : sqlite3_errmsg(db));
    sqlite3_finalize(names);
    release_free(l ? l->release : NULL);
    free(l);
    return rc;
}
