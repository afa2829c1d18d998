/*
 * What a scenario costs: a 30-minute rollout with its full timeline in memory; one file from start
 * to exit, in time and memory; the whole library under `coalmine test`. Work and memory of a
 * command are those beyond a program that only loads the same libraries (bench/empty.c).
 */
#define _DEFAULT_SOURCE /* wait4 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/scenario/scenario.h"
#include "tools/scenario/trace/show.h"
#include "bench/count.h"

#define ROUNDS 7
#define RUNS 200
#define COMMAND_RUNS (ROUNDS * 3)

static double resident_mib[COMMAND_RUNS]; /* of each run of the last command */

static _Noreturn void die(const char *what)
{
    fprintf(stderr, "bench_scenario: %s\n", what);
    exit(4);
}

/* A good release of 26 steps, two metrics and two webhooks: 30 ticks of one minute. */
static const char scenario[] =
    "canary:\n"
    "  provider: istio\n"
    "  analysis:\n"
    "    interval: 1m\n"
    "    threshold: 5\n"
    "    maxWeight: 52\n"
    "    stepWeight: 2\n"
    "    metrics:\n"
    "      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}\n"
    "      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}\n"
    "    webhooks:\n"
    "      - {name: acceptance-test, type: pre-rollout, url: \"http://t/\"}\n"
    "      - {name: load-test, type: rollout, url: \"http://t/\"}\n"
    "metrics: {request-success-rate: 99.5x60, request-duration: 180x60}\n";

/* The best of some rounds in us, or once under valgrind. */
static double rollout_us(bool counted)
{
    struct arena *arena = arena_new(0);
    struct scenario_options options = {0};
    struct scenario *s = NULL;
    struct canary_result result;
    struct record record;
    struct sink sink;
    struct strbuf out = STRBUF_INIT;
    struct sim *sim = sim_new();
    struct diags diags;
    double best = 1e9;
    ms_t end = 0;

    diags_init(&diags, arena);
    if (!sim || scenario_load(arena, &diags, "bench", scenario, sizeof scenario - 1, &options, &s))
        die("the scenario cannot be read");
    record_init(&record);
    sink = record_sink(&record, false); /* as coalmine simulate does */
    for (int round = 0; round < (counted ? 1 : ROUNDS); round++) {
        double start = cpu_s();

        COUNT_TOGGLE;
        for (int i = 0; i < RUNS; i++) {
            record_clear(&record);
            record.info = s->runs[0].plan.info;
            if (sim_run(sim, &s->runs[0].plan, &s->runs[0].options, &sink, &result, &end) != 0)
                die("the run failed");
            strbuf_clear(&out);
            show_timeline(&out, s, &s->runs[0], &record, &result, false);
        }
        COUNT_TOGGLE;
        start = (cpu_s() - start) / RUNS * 1e6;
        best = start < best ? start : best;
    }
    if (result.status.phase != PHASE_SUCCEEDED || end < 29 * 60000)
        die("the rollout is not the one that was meant");
    strbuf_release(&out);
    record_release(&record);
    sim_free(sim);
    scenario_free(s);
    diags_release(&diags);
    arena_free(arena);
    return best;
}

/* The best of some rounds, in ms; below 0 when it does not run. */
static double command_ms(const char *const *argv)
{
    double best = 1e9;

    for (int round = 0; round < COMMAND_RUNS; round++) {
        double start = wall_s();
        struct rusage usage;
        int status;
        pid_t child = fork();

        if (child == 0) {
            int null = open("/dev/null", O_WRONLY);

            dup2(null, 1);
            dup2(null, 2);
            execvp(argv[0], (char *const *)(uintptr_t)argv);
            _exit(127);
        }
        if (child < 0 || wait4(child, &status, 0, &usage) < 0)
            die(strerror(errno));
        if (!WIFEXITED(status) || WEXITSTATUS(status) == 127)
            return -1;
        start = (wall_s() - start) * 1000;
        best = start < best ? start : best;
        resident_mib[round] = (double)usage.ru_maxrss / 1024;
    }
    return best;
}

static int compare_doubles(const void *a, const void *b)
{
    const double x = *(const double *)a, y = *(const double *)b;

    return (x > y) - (x < y);
}

/* The median of the largest resident sets in the last command_ms(). They vary between runs. */
static double median_mib(void)
{
    qsort(resident_mib, COMMAND_RUNS, sizeof *resident_mib, compare_doubles);
    return resident_mib[COMMAND_RUNS / 2];
}

/* How many scenarios `coalmine test` plays, by its last line. */
static double library_size(const char *program)
{
    char command[600], line[256] = "";
    FILE *f;

    snprintf(command, sizeof command, "'%s' test scenarios | tail -n 1", program);
    f = popen(command, "r");
    if (!f || !fgets(line, sizeof line, f) || pclose(f) != 0 || strtoul(line, NULL, 10) == 0)
        die("the library of scenarios cannot be played");
    return (double)strtoul(line, NULL, 10);
}

int main(int argc, char **argv)
{
    char program[512], empty[512];
    double ms, libraries_mib;

    if (argc > 1) {
        rollout_us(true);
        return count_done(RUNS);
    }
    built(program, "coalmine");
    if (command_ms((const char *const[]){built(empty, "bench/empty"), NULL}) < 0)
        die("bench/empty does not run");
    libraries_mib = median_mib();
    ms = command_ms((const char *const[]){program, "simulate", "scenarios/bad-release.yaml", NULL});
    if (ms < 0)
        die("the program does not run");
    figure("scenario-file-start-to-exit", ms, "ms", NO_LIMIT);
    figure_at_most("scenario-file-memory", median_mib() - libraries_mib, "MiB", NO_LIMIT, 4.4);
    figure("start-libraries-memory", libraries_mib, "MiB", NO_LIMIT);
    figure("start-work", count(program, "--version", true), "instructions", count_libraries());
    /* half of it checks the Canary, as `coalmine check` does */
    count_print("scenario-file-work", count_command(program, "simulate scenarios/bad-release.yaml"),
                8.2e6);
    figure("scenario-30min-rollout-with-timeline", rollout_us(false), "us", NO_LIMIT);
    count_at_most("scenario-30min-rollout-work", argv[0], "once", 860e3);
    ms = command_ms((const char *const[]){program, "test", "scenarios", NULL});
    figure("scenario-library-test", ms, "ms", NO_LIMIT);
    /* About half of it simulates, a third reads the scenario, and a tenth checks its files. */
    count_print("scenario-library-work-of-each",
                count_command(program, "test scenarios") / library_size(program), 1200e3);
    return 0;
}
