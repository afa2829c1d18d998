/* coalmine replay: decide a production flight record again, or ask what another spec would have
 * done. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <sqlite3.h>

#include "adapters/base/file_write.h"
#include "tools/args/profile.h"
#include "adapters/base/quote.h"
#include "adapters/base/time.h"
#include "tools/cli/verbs.h"
#include "tools/terminal/screen.h"
#include "adapters/flight/flight.h"
#include "adapters/flight/replay.h"
#include "adapters/flight/seal.h"
#include "adapters/flight/upgrade.h"
#include "tools/replay/replay_change.h"
#include "tools/replay/replay_forecast.h"

#define ERROR_MAX 600

/* What the user asked for, and what has come out so far. */
struct job {
    const struct args *args;
    const char *file;
    struct arena *arena;
    bool json, quiet;
    struct replay_choice choice;
    uint64_t ticks, different, cut_short, other_version, gaps;
    struct strbuf versions; /* the other versions that have recorded ticks, in order */
    char last_version[64];
};

/* ---- output ---- */

static void print_json_text(const char *s)
{
    struct strbuf b = STRBUF_INIT;

    strbuf_add_json(&b, s, strlen(s));
    fputs(strbuf_str(&b), stdout);
    strbuf_release(&b);
}

/* "info" of an alert by its name in the record; a name we do not know is shown as it is. */
static const char *severity_of(const char *alert)
{
    for (unsigned id = 0; id < ALERT_ID_COUNT; id++)
        if (strcmp(alert_name((enum alert_id)id), alert) == 0)
            return alert_severity_name(alert_id_severity((enum alert_id)id));
    return alert;
}

/* The rest of a line: words of webhooks and metric servers among them. */
static void print_words(const char *words)
{
    struct strbuf b = STRBUF_INIT;

    quote_line(&b, words);
    puts(strbuf_str(&b));
    strbuf_release(&b);
}

static void print_events(const struct replay_tick *t, const char *notes)
{
    cJSON *list = json_parse(notes, strlen(notes), NULL);
    char at[KUBE_TIME_MAX];

    for (const cJSON *n = list && cJSON_IsArray(list) ? list->child : NULL; n; n = n->next) {
        const char *message = json_str(n, "message");
        bool event = json_str(n, "event") != NULL;

        if (!message)
            continue;
        printf("%s  %s/%s  %-16s %s%s%s", kube_time_format(at, t->at_ms), t->ns, t->name,
               event ? json_str_or(n, "phase", "") : t->phase, event ? "" : "alert (",
               event ? "" : severity_of(json_str_or(n, "alert", "")), event ? "" : "): ");
        print_words(message);
    }
    json_free(list);
}

static void print_difference(const struct replay_tick *t)
{
    char at[KUBE_TIME_MAX];

    printf("✗ tick %lld of %s/%s at %s, step %lld: another %s\n", (long long)t->tick, t->ns,
           t->name, kube_time_format(at, t->at_ms), (long long)t->step, t->difference);
    fputs("    recorded: ", stdout);
    print_words(t->recorded);
    fputs("    decided:  ", stdout);
    print_words(t->decided);
    if (t->other_version) {
        fputs("    recorded by Coalmine ", stdout);
        print_words(t->other_version);
    }
}

static void print_gap(const struct replay_tick *t)
{
    char at[KUBE_TIME_MAX];

    printf("✗ a gap before tick %lld of %s/%s at %s: ticks are missing, or somebody else changed "
           "the status\n",
           (long long)t->tick, t->ns, t->name, kube_time_format(at, t->at_ms));
}

static void print_tick_json(const struct replay_tick *t)
{
    char at[KUBE_TIME_MAX];

    printf("{\"tick\":%lld,\"namespace\":", (long long)t->tick);
    print_json_text(t->ns);
    printf(",\"name\":");
    print_json_text(t->name);
    printf(",\"at\":\"%s\",\"phase\":\"%s\",\"whole\":%s,\"same\":%s%s",
           kube_time_format(at, t->at_ms), t->phase, t->cut_short ? "false" : "true",
           t->difference ? "false" : "true", t->gap ? ",\"gap\":true" : "");
    if (t->difference) {
        printf(",\"step\":%lld,\"differs\":\"%s\",\"recorded\":", (long long)t->step,
               t->difference);
        print_json_text(t->recorded);
        printf(",\"decided\":");
        print_json_text(t->decided);
    }
    if (t->difference && t->other_version) {
        printf(",\"recordedBy\":");
        print_json_text(t->other_version);
    }
    printf(",\"notes\":[");
    for (size_t i = 0, written = 0; i < t->note_count; i++) {
        size_t len = strlen(t->notes[i]);

        if (len > 2) /* "[a,b]" becomes "a,b" */
            printf("%s%.*s", written++ ? "," : "", (int)(len - 2), t->notes[i] + 1);
    }
    printf("]}\n");
}

/* ---- as it was ---- */

static void note_version(struct job *j, const char *version)
{
    char name[sizeof j->last_version];

    j->other_version++;
    snprintf(name, sizeof name, "%s", version);
    if (strcmp(name, j->last_version) == 0)
        return;
    memcpy(j->last_version, name, sizeof name);
    strbuf_adds(&j->versions, j->versions.len > 0 ? ", then " : "");
    quote_line(&j->versions, name);
}

static bool on_tick(void *ctx, const struct replay_tick *t)
{
    struct job *j = ctx;

    j->ticks++;
    j->cut_short += t->cut_short;
    if (t->other_version)
        note_version(j, t->other_version);
    j->different += t->difference != NULL;
    j->gaps += t->gap;
    if (j->json) {
        print_tick_json(t);
        return true;
    }
    if (t->gap)
        print_gap(t);
    for (size_t i = 0; !j->quiet && i < t->note_count; i++)
        print_events(t, t->notes[i]);
    if (t->difference && j->different == 1)
        print_difference(t);
    return true;
}

static int verify(struct job *j, sqlite3 *db)
{
    char error[ERROR_MAX] = "";
    int rc = replay_verify(db, &j->choice, on_tick, j, error, sizeof(error));

    if (rc != 0) {
        fflush(stdout);
        fprintf(stderr, "%s: error: %s\n", j->file, error);
        return EXIT_INPUT;
    }
    if (j->ticks == 0) {
        fprintf(stderr, "%s: error: no tick of %s%s%s%s\n", j->file,
                j->choice.ns ? j->choice.ns : "any Canary", j->choice.ns ? "/" : "",
                j->choice.ns ? j->choice.name : "",
                j->choice.since_ms || j->choice.until_ms ? " in that time" : "");
        return EXIT_INPUT;
    }
    if (j->json) {
        printf("{\"ticks\":%llu,\"different\":%llu,\"cut_short\":%llu",
               (unsigned long long)j->ticks, (unsigned long long)j->different,
               (unsigned long long)j->cut_short);
        if (j->gaps)
            printf(",\"gaps\":%llu", (unsigned long long)j->gaps);
        puts("}");
    } else if (j->different) {
        printf("✗ %llu of %llu ticks were decided differently\n", (unsigned long long)j->different,
               (unsigned long long)j->ticks);
    } else {
        printf("✓ %llu ticks replayed, all decisions identical%s\n", (unsigned long long)j->ticks,
               j->cut_short ? " (the last one only until its process stopped)" : "");
    }
    if (j->other_version)
        fprintf(stderr,
                "%s: %llu ticks were recorded by another version than " COALMINE_VERSION ": %s\n",
                j->file, (unsigned long long)j->other_version, strbuf_str(&j->versions));
    if (j->gaps && !j->json)
        printf("✗ %llu gap%s: what happened in between is not in this record\n",
               (unsigned long long)j->gaps, j->gaps == 1 ? "" : "s");
    return j->different || j->gaps ? EXIT_NO : EXIT_YES;
}

/* ---- what would this program do first? ---- */

static void on_start(void *ctx, const char *ns, const char *name, const char *why)
{
    const struct job *j = ctx;

    if (j->json) {
        printf("{\"wouldStart\":");
        print_json_text(ns);
        printf(",\"name\":");
        print_json_text(name);
        printf(",\"why\":\"%s\"}\n", why);
    } else {
        printf("✗ %s/%s would start a release: %s\n", ns, name, why);
    }
}

/* Returns an exit code. Said of a record of this version only when something is wrong. */
static int look_ahead(struct job *j, sqlite3 *db)
{
    struct upgrade_report r;
    char error[ERROR_MAX] = "";

    if (upgrade_check(db, &j->choice, on_start, j, &r, error, sizeof(error)) != 0) {
        fprintf(stderr, "%s: error: %s\n", j->file, error);
        return EXIT_INPUT;
    }
    if (!j->json && r.starts)
        printf("✗ with this binary %llu of %llu Canaries would start a release\n",
               (unsigned long long)r.starts, (unsigned long long)r.canaries);
    else if (!j->json && j->other_version && r.canaries)
        printf("✓ with this binary none of %llu Canaries would start a release\n",
               (unsigned long long)r.canaries);
    if (j->other_version && r.unhashed + r.undecided > 0)
        fprintf(stderr, "%s: not enough recorded data for %llu of the Canaries\n", j->file,
                (unsigned long long)(r.unhashed > r.undecided ? r.unhashed : r.undecided));
    return r.starts ? EXIT_NO : EXIT_YES;
}

/* ---- is the file as it was written? ---- */

static void on_broken(void *ctx, const char *what)
{
    const struct job *j = ctx;

    if (j->json) {
        printf("{\"broken\":");
        print_json_text(what);
        puts("}");
    } else {
        printf("✗ ");
        print_words(what);
    }
}

static int verify_seals(struct job *j, sqlite3 *db)
{
    struct seal_report r;
    char error[ERROR_MAX] = "";

    if (seals_verify(db, on_broken, j, &r, error, sizeof(error)) != 0) {
        fprintf(stderr, "%s: error: %s\n", j->file, error);
        return EXIT_INPUT;
    }
    if (j->json) {
        printf("{\"sealed\":%llu,\"unsealed\":%llu,\"brokenPlaces\":%llu,\"lastTick\":%lld,"
               "\"seal\":\"%s\"}\n",
               (unsigned long long)r.ticks, (unsigned long long)r.unsealed,
               (unsigned long long)r.broken, (long long)r.last, r.seal);
        return r.broken ? EXIT_NO : EXIT_YES;
    }
    if (r.unsealed)
        printf("%llu ticks have no seals: an earlier version of Coalmine recorded them, so they "
               "cannot be verified\n",
               (unsigned long long)r.unsealed);
    if (r.broken)
        printf("✗ %llu place%s not as written\n", (unsigned long long)r.broken,
               r.broken == 1 ? " is" : "s are");
    else if (r.ticks)
        printf("✓ %llu ticks are as they were written, up to tick %lld with seal\n  %s\n",
               (unsigned long long)r.ticks, (long long)r.last, r.seal);
    return r.broken ? EXIT_NO : EXIT_YES;
}

/* A file's bytes to standard output; `main` sees whether they arrived. */
static bool send_file(const char *path)
{
    FILE *in = fopen(path, "rb");
    char bytes[16384];
    size_t n;
    bool read_all;

    unlink(path); /* open, it can be read to its end, and nothing stays when we are killed */
    if (!in)
        return false;
    while ((n = fread(bytes, 1, sizeof(bytes), in)) > 0 && fwrite(bytes, 1, n, stdout) == n)
        continue;
    read_all = !ferror(in);
    fclose(in);
    return read_all;
}

/* `-` is the way out of a container that has no `tar` for `kubectl cp`: the copy is made beside the
 * record, where there are room and the right to write. */
static int copy(struct job *j, sqlite3 *db)
{
    const char *to = args_get(j->args, "copy-to", NULL);
    bool sends = strcmp(to, "-") == 0;
    char error[ERROR_MAX] = "";

    if (sends) {
        struct strbuf name = STRBUF_INIT;

        screen_begin_data();
        file_name_temporary(&name, j->file);
        to = name.failed ? NULL : arena_strdup(j->arena, name.data);
        strbuf_release(&name);
        if (!to)
            return EXIT_WORLD;
    }
    if (flight_copy(db, to, error, sizeof(error)) != 0) {
        fprintf(stderr, "coalmine replay: %s\n", error);
        return EXIT_WORLD;
    }
    if (!sends) {
        printf("%s: a whole copy\n", to);
    } else if (!send_file(to)) {
        fprintf(stderr, "coalmine replay: %s: %s\n", to, strerror(errno));
        return EXIT_WORLD;
    }
    return EXIT_YES;
}

/* As it was, and with what this program would do first. */
static int decide_again(struct job *j, sqlite3 *db)
{
    int rc = verify(j, db), ahead = rc <= EXIT_NO ? look_ahead(j, db) : rc;

    return ahead > rc ? ahead : rc;
}

static int work(struct job *j)
{
    struct flight_args flight = {0};
    int rc;

    if (!flight_args_time(j->args, "since", &flight.choice.since_ms) ||
        !flight_args_time(j->args, "until", &flight.choice.until_ms))
        return EXIT_USAGE;
    if (!replay_is_changed(j->args) &&
        (args_has(j->args, "fail-on") || args_has(j->args, "assume-last")))
        return usage_error(j->args, "--fail-on and --assume-last need a change: --set, --spec, "
                                    "--profile, --deviate or --comply");
    if (args_has(j->args, "forecast") &&
        (replay_is_changed(j->args) || args_has(j->args, "verify") || args_has(j->args, "copy-to")))
        return usage_error(j->args, "--forecast excludes --verify, --copy-to and changes");
    if (args_has(j->args, "rps") && !args_has(j->args, "forecast"))
        return usage_error(j->args, "--rps: needs --forecast");
    rc = flight_args_open(j->args, j->arena, &flight);
    if (rc != EXIT_YES)
        return rc;
    j->file = flight.file;
    j->choice = flight.choice;
    if (args_has(j->args, "copy-to"))
        rc = copy(j, flight.db);
    else if (args_has(j->args, "verify"))
        rc = verify_seals(j, flight.db);
    else if (args_has(j->args, "forecast"))
        rc = replay_forecast(j->args, &flight);
    else if (replay_is_changed(j->args))
        rc = replay_changed(j->args, &flight, j->arena);
    else
        rc = decide_again(j, flight.db);
    flight_args_close(&flight);
    return rc;
}

static int run(const struct args *args)
{
    struct job j = {.args = args,
                    .arena = arena_new(0),
                    .json = strcmp(args_get(args, "output", "text"), "json") == 0,
                    .quiet = args_has(args, "quiet")};
    int rc = j.arena ? work(&j) : EXIT_WORLD;

    strbuf_release(&j.versions);
    arena_free(j.arena);
    return rc;
}

const struct verb verb_replay = {
    .name = "replay",
    .usage = "[OPTION]... FLIGHT.db [[NAMESPACE/]NAME]",
    .options =
        (const struct option_spec[]){
            {.name = "namespace", .letter = 'n', .value = "NAME"},
            {.name = "since", .value = "TIME"},
            {.name = "until", .value = "TIME"},
            {.name = "quiet", .letter = 'q'},
            OUTPUT_OPTION("text|json"),
            {.name = "verify"},
            {.name = "copy-to", .value = "FILE"},
            {.name = "forecast"},
            {.name = "rps", .value = "R"},
            {.name = "spec", .value = "FILE", .group = "What if"},
            {.name = "set", .value = "PATH=VALUE", .repeats = true, .group = "What if"},
            {.name = "fail-on",
             .value = "WHAT",
             .choices = "flip|unknown|any",
             .fallback = "unknown",
             .group = "What if"},
            {.name = "assume-last", .group = "What if"},
            PROFILE_OPTIONS,
            {0},
        },
    .values_min = 1,
    .values_max = 2,
    .prints = PRINTS_PROSE,
    .run = run,
};
