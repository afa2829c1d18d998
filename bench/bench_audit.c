/*
 * What `coalmine audit` costs for a fleet with 30 days each, and how that grows from a tenth of it.
 *
 *     build/bench/bench_audit [CANARIES]      300
 */
#define _DEFAULT_SOURCE /* wait4 */ /* NOLINT(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) \
                                     */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/audit/matrix.h"
#include "adapters/base/strbuf.h"
#include "bench/figure.h"

#define FLEET 300
#define MINUTES 43200
#define SERIES 22 /* Istio's 20 buckets, and two counters */

struct cost {
    double cpu_s, wall_s, megabytes;
};

/* While it only generates, a budget that always holds spares it the search for advice. */
static struct cost run(const char *program, const char *file, const char *db, bool generates)
{
    double began_s = wall_s();
    struct rusage usage;
    pid_t child = fork();
    int status;

    if (child == 0) {
        if (freopen("/dev/null", "w", stdout) && freopen("/dev/null", "w", stderr))
            execl(program, program, "audit", file, "--threads=2", "--history", db,
                  generates ? "--generate" : NULL, "--runs=100", "--max-false-rollbacks=100%",
                  "--catch=100%@0%", NULL);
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

static struct cost audit(const char *program, long count)
{
    char file[] = "/tmp/coalmine-bench-XXXXXX", db[sizeof file + 3];
    int fd = mkstemp(file);
    struct cost cost;

    for (long i = 0; fd >= 0 && i < count; i++)
        dprintf(
            fd,
            "---\n{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: s%ld}, spec: "
            "{targetRef: {apiVersion: apps/v1, kind: Deployment, name: s%ld}, service: {port: "
            "80}, analysis: {interval: 1m, threshold: %ld, stepWeight: 10, maxWeight: 50, "
            "metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, "
            "{name: request-duration, interval: 1m, thresholdRange: {max: 500}}]}}}\n",
            i, i, 2 + i % 4);
    if (fd < 0 || close(fd) != 0)
        exit(1);
    snprintf(db, sizeof db, "%s.db", file);
    run(program, file, db, true);
    cost = run(program, file, db, false);
    unlink(file);
    unlink(db);
    return cost;
}

static void add_sample(void *ctx, double le, int64_t at_ms, double value)
{
    (void)le;
    (void)at_ms;
    *(double *)ctx += value;
}

/* Our share of fetching one Canary: reading the server's answers. */
static double reading_s(void)
{
    struct strbuf answer = STRBUF_INIT;
    double began_s, sum = 0;

    strbuf_adds(&answer,
                "{\"data\":{\"resultType\":\"matrix\",\"result\":[{\"metric\":{},\"values\":[");
    for (int i = 0; i < MINUTES; i++)
        strbuf_addf(&answer, "%s[%d,\"%.17g\"]", i ? "," : "", 1767571200 + 60 * i, i / 7.0);
    strbuf_adds(&answer, "]}]}}");
    began_s = cpu_s();
    for (int i = 0; i < SERIES; i++)
        if (matrix_read(strbuf_str(&answer), answer.len, add_sample, &sum) != NULL)
            exit(1);
    strbuf_release(&answer);
    return cpu_s() - began_s;
}

int main(int argc, char **argv)
{
    long count = argc > 1 ? strtol(argv[1], NULL, 10) : FLEET;
    struct strbuf program = STRBUF_INIT;
    const char *slash = strrchr(argv[0], '/');
    struct cost tenth, all;
    double read_s = reading_s() * (double)count;

    if (count < 10)
        return 2;
    strbuf_addf(&program, "%.*s../coalmine", slash ? (int)(slash + 1 - argv[0]) : 0, argv[0]);
    tenth = audit(strbuf_str(&program), count / 10);
    all = audit(strbuf_str(&program), count);
    figure("audit-canaries", (double)count, "count", NO_LIMIT);
    figure("audit-judging-cpu", all.cpu_s, "s", NO_LIMIT);
    figure("audit-reading-answers-cpu", read_s, "s", NO_LIMIT);
    figure("audit-on-two-threads", all.wall_s + read_s, "s", NO_LIMIT);
    figure_at_most("audit-memory", all.megabytes, "MB", NO_LIMIT, 500);
    figure_at_most("audit-ten-times-cpu", all.cpu_s / tenth.cpu_s, "times", NO_LIMIT, 12);
    figure_at_most("audit-ten-times-memory", all.megabytes / tenth.megabytes, "times", NO_LIMIT,
                   1.5);
    strbuf_release(&program);
    return 0;
}
