/*
 * What `coalmine audit` costs for a fleet with 30 days each, and how that grows with the fleet.
 *
 *     build/bench/bench_audit [CANARIES]      300; a multiple of 30
 *
 * A Canary that needs advice costs several times as much as one that is fine. So a fleet is made of
 * the same 30 generated services again and again, and fleets of all sizes have the same mix.
 */
#define _DEFAULT_SOURCE /* wait4 */ /* NOLINT(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) \
                                     */
#include <netinet/in.h>
#include <signal.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/base/strbuf.h"
#include "bench/figure.h"

#define FLEET 300
#define SERVICES 30
#define FETCHED 6  /* Canaries whose month is really fetched */
#define BUCKETS 20 /* as Istio has */

struct cost {
    double cpu_s, wall_s, megabytes;
};

static char file[] = "/tmp/coalmine-bench-XXXXXX", db[sizeof file + 3];
static pid_t server;

static void clean_up(void)
{
    if (server > 0)
        kill(server, SIGTERM);
    unlink(file);
    unlink(db);
}

/* `more` may be NULL. With `brief`, a budget that always holds spares it the search for advice. */
static struct cost run(const char *program, bool brief, const char *more, const char *since)
{
    double began_s = wall_s();
    struct rusage usage;
    pid_t child = fork();
    int status;

    if (child == 0) {
        if (freopen("/dev/null", "w", stdout) && freopen("/dev/null", "w", stderr))
            execl(program, program, "audit", file, "--threads=2", "--history", db,
                  brief ? "--runs=100" : NULL, "--max-false-rollbacks=100%", "--catch=100%@0%",
                  more, since, NULL);
        _exit(127);
    }
    if (child < 0 || wait4(child, &status, 0, &usage) != child || status != 0) {
        fprintf(stderr, "%s audit has failed\n", program);
        exit(1);
    }
    return (struct cost){(double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
                             (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6,
                         wall_s() - began_s, (double)usage.ru_maxrss / 1024};
}

/* Namespace default has the first 30 Canaries, copy1 the next 30, and so on. */
static void write_canaries(long count)
{
    FILE *f = fopen(file, "w");

    for (long i = 0; f && i < count; i++)
        fprintf(f,
                "---\n{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: s%ld, "
                "namespace: %s%.0ld}, spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, "
                "name: s%ld}, service: {port: 80}, analysis: {interval: 1m, threshold: %ld, "
                "stepWeight: 10, maxWeight: 50, metrics: [{name: request-success-rate, interval: "
                "1m, thresholdRange: {min: 99}}, {name: request-duration, interval: 1m, "
                "thresholdRange: {max: 500}}]}}}\n",
                i % SERVICES, i < SERVICES ? "default" : "copy", i / SERVICES, i % SERVICES,
                2 + i % SERVICES % 4);
    if (!f || fclose(f) != 0)
        exit(1);
}

static void copy_histories(long count)
{
    sqlite3 *handle = NULL;
    char *sql = sqlite3_mprintf(
        "WITH RECURSIVE copies (n) AS (SELECT 1 UNION SELECT n + 1 FROM copies WHERE n + 1 < %ld) "
        "INSERT INTO histories SELECT replace(canary, 'default', 'copy' || n), queries, metrics, "
        "start_ms, step_ms, scrape_ms, slots, bounds_ms, counts, server FROM copies, histories",
        count / SERVICES);

    if (sqlite3_open(db, &handle) != SQLITE_OK ||
        sqlite3_exec(handle, sql, NULL, NULL, NULL) != SQLITE_OK)
        exit(1);
    sqlite3_free(sql);
    sqlite3_close(handle);
}

/* Generate the past of a fleet; then audit `few` of its Canaries, and `many`. */
static void audit(const char *program, const char *since, bool brief, long few, long many,
                  struct cost *ret_few, struct cost *ret_many)
{
    unlink(db);
    write_canaries(SERVICES);
    run(program, true, "--generate", since);
    copy_histories(many);
    write_canaries(few);
    *ret_few = run(program, brief, NULL, NULL);
    write_canaries(many);
    *ret_many = run(program, brief, NULL, NULL);
}

/* ---- fetching ---- */

static double parameter(const char *request, const char *name)
{
    const char *at = strstr(request, name);

    return at ? strtod(at + strlen(name), NULL) : 1;
}

/* As Prometheus answers: each value has all of its digits, and the scrapes are 15 s apart. */
static void answer(FILE *out, const char *request)
{
    long start = (long)parameter(request, "&start="), end = (long)parameter(request, "&end=");
    long step = (long)parameter(request, "&step=");
    bool counts_samples = strstr(request, "count_over_time") != NULL;
    long failed = strstr(request, "response_code") != NULL; /* one request of each slot */
    int series = strstr(request, "_bucket") ? BUCKETS : strstr(request, "vector") ? 0 : 1;

    fputs("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"
          "{\"data\":{\"resultType\":\"matrix\",\"result\":[",
          out);
    for (int i = 1; i <= series; i++) {
        fprintf(out, "%s{\"metric\":{\"le\":\"%s%.0d\"},\"values\":[", i > 1 ? "," : "",
                i == BUCKETS ? "+Inf" : "", i == BUCKETS ? 0 : 50 * i);
        for (long at = start; at <= end; at += step) {
            long count = counts_samples ? 40 : 600 + at % 997 + (long)i * (at % 7) - failed;

            fprintf(out, "%s[%ld,\"%ld.0714285714286\"]", at > start ? "," : "", at, count);
        }
        fputs("]}", out);
    }
    fputs("]}}", out);
}

/* Prometheus encodes an answer first, and then writes it all at once. */
static void serve(int listener)
{
    static char whole[4 << 20];

    for (int fd; (fd = accept(listener, NULL, NULL)) >= 0;) {
        char request[4096] = "";
        FILE *out = fdopen(fd, "w");

        if (!out || setvbuf(out, whole, _IOFBF, sizeof whole) != 0 ||
            read(fd, request, sizeof request - 1) <= 0)
            break;
        answer(out, request);
        fclose(out);
    }
}

/* What a run with a server costs more than a run without one, for each Canary. */
static struct cost fetch(const char *program)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    socklen_t len = sizeof address;
    struct cost cost;
    char option[64];

    if (listener < 0 || bind(listener, (struct sockaddr *)&address, len) != 0 ||
        listen(listener, 1) != 0 || getsockname(listener, (struct sockaddr *)&address, &len) != 0 ||
        (server = fork()) < 0)
        exit(1);
    if (server == 0) {
        serve(listener);
        _exit(1);
    }
    close(listener);
    snprintf(option, sizeof option, "--prometheus=http://127.0.0.1:%d", ntohs(address.sin_port));
    unlink(db);
    write_canaries(FETCHED);
    cost = run(program, true, option, NULL);
    cost.cpu_s = (cost.cpu_s - run(program, true, NULL, NULL).cpu_s) / FETCHED;
    return cost;
}

int main(int argc, char **argv)
{
    long count = argc > 1 ? strtol(argv[1], NULL, 10) : FLEET;
    struct strbuf program = STRBUF_INIT;
    const char *slash = strrchr(argv[0], '/');
    struct cost tenth, all, few, many, fetching;
    int fd;

    if (count < SERVICES || count % SERVICES != 0)
        return 2;
    if ((fd = mkstemp(file)) < 0 || close(fd) != 0 || atexit(clean_up) != 0)
        return 1;
    snprintf(db, sizeof db, "%s.db", file);
    strbuf_addf(&program, "%.*s../coalmine", slash ? (int)(slash + 1 - argv[0]) : 0, argv[0]);
    audit(strbuf_str(&program), "--since=30d", false, SERVICES, count, &tenth, &all);
    fetching = fetch(strbuf_str(&program));
    figure("audit-canaries", (double)count, "count", NO_LIMIT);
    figure("audit-judging-cpu", all.cpu_s, "s", NO_LIMIT);
    figure("audit-judging-wall", all.wall_s, "s", NO_LIMIT);
    figure("audit-fetching-cpu-for-each", fetching.cpu_s, "s", NO_LIMIT);
    /* One thread fetches, and two judge. Unlike the wall, this sum holds on a busy machine too. */
    figure("audit-on-two-cores", fetching.cpu_s * (double)count + all.cpu_s / 2, "s", NO_LIMIT);
    figure_at_most("audit-fetching-memory", fetching.megabytes, "MB", NO_LIMIT, 500);
    figure_at_most("audit-judging-memory", all.megabytes, "MB", NO_LIMIT, 500);
    figure_at_most("audit-cpu-over-that-of-30", all.cpu_s / tenth.cpu_s, "times", NO_LIMIT,
                   1.2 * (double)count / SERVICES);
    figure_at_most("audit-memory-over-that-of-30", all.megabytes / tenth.megabytes, "times",
                   NO_LIMIT, 1.2);
    /* With one day and 100 releases, little hides what grows with the number of Canaries. */
    audit(strbuf_str(&program), "--since=1d", true, count, 10 * count, &few, &many);
    figure_at_most("audit-brief-ten-times-cpu", many.cpu_s / few.cpu_s, "times", NO_LIMIT, 12);
    /* While the files are checked, each Canary keeps 2 KB to find a takeover's losses. */
    figure_at_most("audit-brief-ten-times-memory", many.megabytes / few.megabytes, "times",
                   NO_LIMIT, 1.45);
    strbuf_release(&program);
    return 0;
}
