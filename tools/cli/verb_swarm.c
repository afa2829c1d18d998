/* coalmine swarm: play lives of the operator, from seeds or files. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/cli/verbs.h"
#include "testbed/story/story.h"
#include "testbed/swarm/run.h"
#include "testbed/swarm/swarm.h"
#include "testbed/swarm/troubles.h"

#define SHRINK_LIVES 400
#define IN_PLACE_EVERY 5 /* of so many seeds, one is also lived in place */
#define FILE_BYTES_MAX (1u << 20)

/* A seed that failed: what broke, the line that repeats it, and the smallest plan that still
 * does. */
static int report(const struct swarm_run *run, uint64_t seed, const struct swarm_plan *plan,
                  const struct story_result *result)
{
    struct swarm_plan small = *plan;
    struct story_result r = *result;
    struct strbuf text = STRBUF_INIT;
    int code;

    swarm_print_failure(run, seed, r.wrongs[0].text);
    if (run->whole) {
        fflush(stdout);
        return EXIT_NO;
    }
    printf("  shrunk in %u lives: %s\n", swarm_shrink(run->from, &small, &r, SHRINK_LIVES),
           r.wrongs[0].text);
    swarm_plan_write(&small, &text);
    code = swarm_print_file(run, plan->in_place ? "in-place-swarm" : "swarm", seed, &text);
    strbuf_release(&text);
    fflush(stdout);
    return code;
}

static int live(const struct swarm_run *run, const struct swarm_plan *plan,
                struct story_result *ret_result)
{
    if (swarm_live(run->from, plan, run->trace ? swarm_print_line : NULL, stdout, ret_result) != 0)
        return EXIT_WORLD;
    if (run->trace)
        printf("%s\n", ret_result->end);
    return EXIT_YES;
}

static int live_plan(const struct swarm_run *run, uint64_t seed)
{
    struct swarm_plan plan;
    struct story_result result;
    int code;

    if (run->troubles == TROUBLES_IN_PLACE)
        swarm_plan_draw_in_place(&plan, seed);
    else
        swarm_plan_draw(&plan, seed);
    code = live(run, &plan, &result);
    return code == EXIT_YES && result.wrong_count > 0 ? report(run, seed, &plan, &result) : code;
}

static int live_seed(const struct swarm_run *run, uint64_t seed)
{
    bool has_plan =
        !run->first_canary && (!run->troubles_option || run->troubles == TROUBLES_IN_PLACE);
    int plan = has_plan ? live_plan(run, seed) : EXIT_YES, story = swarm_live_story(run, seed);

    return plan > story ? plan : story;
}

/* Every `stride`-th seed from `first`. Returns an exit code. */
static int live_all(const struct swarm_run *run, uint64_t first, uint64_t count, uint64_t offset,
                    uint64_t stride)
{
    struct swarm_run in_place = *run, first_canary = *run;
    int code = EXIT_YES, one;

    in_place.troubles = TROUBLES_IN_PLACE;
    in_place.troubles_option = "in-place";
    first_canary.first_canary = true;
    first_canary.troubles_option = "first-canary";
    for (uint64_t i = offset; i < count && code != EXIT_WORLD; i += stride) {
        one = live_seed(run, first + i);
        code = one > code ? one : code;
        if (!run->troubles_option && (first + i) % IN_PLACE_EVERY == 0)
            one = live_seed(&in_place, first + i);
        if (!run->troubles_option && (first + i) % IN_PLACE_EVERY == 1)
            one = live_seed(&first_canary, first + i);
        code = one > code ? one : code;
    }
    return code;
}

static int wait_for_jobs(int64_t jobs, int code)
{
    for (int64_t i = 0; i < jobs; i++) {
        int status, child;

        if (wait(&status) < 0)
            return EXIT_WORLD;
        child = WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_WORLD;
        if (child > code)
            code = child;
    }
    return code;
}

static int run_seeds(const struct swarm_run *run, int64_t seeds, int64_t first, int64_t jobs)
{
    int64_t started = 0;
    int code = EXIT_YES;

    fflush(stdout);
    for (; jobs > 1 && started < jobs; started++) {
        pid_t pid = fork();

        if (pid < 0)
            break;
        if (pid == 0) {
            code =
                live_all(run, (uint64_t)first, (uint64_t)seeds, (uint64_t)started, (uint64_t)jobs);
            fflush(stdout);
            _exit(code);
        }
    }
    if (jobs == 1)
        code = live_all(run, (uint64_t)first, (uint64_t)seeds, 0, 1);
    else
        code = wait_for_jobs(started, started < jobs ? EXIT_WORLD : EXIT_YES);
    if (code == EXIT_YES)
        printf("%lld seeds from %lld: no rule was broken\n", (long long)seeds, (long long)first);
    return code;
}

/* ---- files ---- */

/* A plan that a seed drew. */
static int run_plan(const struct swarm_run *run, struct arena *arena, const struct swarm_text *text)
{
    struct swarm_plan plan;
    struct story_result result;
    struct diags diags;
    int code;

    diags_init(&diags, arena);
    code = swarm_exit_of(swarm_plan_read(arena, &diags, text->path, text->source, text->len, &plan));
    swarm_print_findings(text, &diags);
    if (code == EXIT_YES)
        code = live(run, &plan, &result);
    if (code != EXIT_YES)
        return code;
    if (result.wrong_count > 0)
        printf("FAILED %s: %s\n", text->path, result.wrongs[0].text);
    else
        printf("%s: no rule was broken: %s\n", text->path, result.end);
    return result.wrong_count > 0 ? EXIT_NO : EXIT_YES;
}

static int run_file(const struct swarm_run *run, const char *path)
{
    struct arena *arena = arena_new(0);
    struct swarm_text text = {.path = path};
    int code = arena ? file_read(arena, path, FILE_BYTES_MAX, &text.source, &text.len) : -ENOMEM;

    if (code != 0) {
        fprintf(stderr, "coalmine swarm: %s: %s\n", path, strerror(-code));
        code = EXIT_INPUT;
    } else if (story_is_one(text.source, text.len)) {
        code = swarm_play_story(run, arena, &text);
    } else {
        code = run_plan(run, arena, &text);
    }
    fflush(stdout);
    arena_free(arena);
    return code;
}

static int run(const struct args *args)
{
    struct swarm_run run = {.keep = args_get(args, "keep", NULL),
                            .trace = args_has(args, "trace"),
                            .whole = args_has(args, "whole")};
    int64_t seeds, first, jobs;
    int code = EXIT_YES, one;

    if (!args_int(args, "seeds", 1, INT64_MAX / 2, 1000, &seeds) ||
        !args_int(args, "seed", 0, INT64_MAX / 2, 1, &first) ||
        !args_int(args, "jobs", 1, 256, 1, &jobs) ||
        !swarm_read_troubles(args_get(args, "troubles", NULL), &run))
        return EXIT_USAGE;
    run.from = swarm_new();
    if (run.from == NULL)
        return EXIT_WORLD;
    for (size_t i = 0; i < args->value_count; i++) {
        one = run_file(&run, args->values[i]);
        code = one > code ? one : code;
    }
    if (args->value_count == 0)
        code = run_seeds(&run, seeds, first, jobs);
    swarm_free(run.from);
    return code;
}

const struct verb verb_swarm = {
    .name = "swarm",
    .usage = "[OPTION]... [FILE]...",
    .options =
        (const struct option_spec[]){
            {.name = "seeds", .value = "N", .fallback = "1000"},
            {.name = "seed", .value = "S", .fallback = "1"},
            {.name = "jobs", .value = "J", .fallback = "1"},
            {.name = "keep", .value = "DIR"},
            {.name = "troubles", .value = "LIST"},
            {.name = "whole"},
            {.name = "trace"},
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = SIZE_MAX,
    .run = run,
};
