/*
 * bench/count.h — what a piece of work costs in instructions: the same on every machine of a kind
 * and under every load, so that a promise can be made of it.
 *
 * A program runs itself again under valgrind with an argument that says what to do. There it counts
 * what stands between two COUNT_TOGGLE, and prints how often that was done:
 *
 *     if (argc > 1) { COUNT_TOGGLE; work(100); COUNT_TOGGLE; return count_done(100); }
 *     count_at_most("work", argv[0], "once", 4000);
 */
#ifndef COALMINE_BENCH_COUNT_H
#define COALMINE_BENCH_COUNT_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#if defined(__has_include)
#if __has_include(<valgrind/callgrind.h>)
#include <valgrind/callgrind.h>
#endif
#endif

#include "bench/figure.h"

#ifdef CALLGRIND_TOGGLE_COLLECT
#define COUNT_TOGGLE CALLGRIND_TOGGLE_COLLECT
#else
#define COUNT_TOGGLE ((void)0)
#endif

static inline int count_done(unsigned long times)
{
    printf("done %lu\n", times);
    return 0;
}

/* Instructions of each time; `whole`: of the process from start to exit. 0 without valgrind. */
static inline double count(const char *program, const char *arguments, bool whole)
{
    char command[4096], line[256];
    unsigned long times = whole, instructions = 0;
    const int len = snprintf(
        command, sizeof command,
        "valgrind --tool=callgrind --collect-atstart=%s --callgrind-out-file=/dev/null '%s' %s 2>&1",
        whole ? "yes" : "no", program, arguments);
    FILE *f;

    if (len < 0 || (size_t)len >= sizeof command) {
        fprintf(stderr, "%s: the command is too long\n", program);
        exit(4);
    }
    f = popen(command, "r");
    while (f && fgets(line, sizeof line, f)) {
        const char *collected = strstr(line, "Collected : ");

        if (collected)
            instructions = strtoul(collected + strlen("Collected : "), NULL, 10);
        else if (!whole && strncmp(line, "done ", 5) == 0)
            times = strtoul(line + 5, NULL, 10);
    }
    if (f)
        pclose(f);
    return times > 0 ? (double)instructions / (double)times : 0;
}

static inline void count_print(const char *name, double instructions, double wanted)
{
    if (instructions > 0)
        figure_at_most(name, instructions, "instructions", NO_LIMIT, wanted);
    else
        fprintf(stderr, "%s: not counted: valgrind is not here\n", name);
}

static inline void count_at_most(const char *name, const char *program, const char *arguments,
                                 double wanted)
{
    count_print(name, count(program, arguments, false), wanted);
}

/* A program of the build, such as "coalmine". */
static inline const char *built(char out[512], const char *name)
{
    const char *build = getenv("BUILD");

    snprintf(out, 512, "%s/%s", build ? build : "build", name);
    return out;
}

/* What the libraries take to start and end, in a program that does nothing (bench/empty.c). */
static inline double count_libraries(void)
{
    char empty[512];

    return count(built(empty, "bench/empty"), "", true);
}

/* A command from start to exit, its threads and its own start included, but not the libraries'. */
static inline double count_command(const char *program, const char *arguments)
{
    return count(program, arguments, true) - count_libraries();
}

#endif
