/*
 * How long `coalmine test FOLDER` takes for 100 Canaries with two queries each and no scenario, and
 * how the times of `test` and `diff` grow with applications that have a scenario each. Also what
 * `diff` costs for a stricter bound on the Canary that `init` writes.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "adapters/yaml/node.h"
#include "bench/figure.h"

#define SAMPLE "tests/golden/queries/istio.yaml"
#define FROM_INIT "bench/from-init.yaml"
#define LATENCY_BOUND "max: 250"
#define NAMESPACE "namespace: shop"

enum { CANARIES = 100 };

/* Each copy gets a namespace of its own. */
static void add_copy(struct strbuf *out, const char *text, int number)
{
    const char *at;

    strbuf_adds(out, "---\n");
    for (; (at = strstr(text, NAMESPACE)) != NULL; text = at + strlen(NAMESPACE)) {
        strbuf_add(out, text, (size_t)(at - text));
        strbuf_addf(out, NAMESPACE "%d", number);
    }
    strbuf_adds(out, text);
}

/* The arguments end at the first NULL. */
static bool succeeds(const char *program, const char *const words[5])
{
    const pid_t child = fork();
    int status;

    if (child == 0) {
        if (freopen("/dev/null", "w", stdout))
            execl(program, program, words[0], words[1], words[2], words[3], words[4], (char *)NULL);
        _exit(127);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

static bool passes(const char *program, const char *folder)
{
    return succeeds(program, (const char *[5]){"test", "--require-expect", folder});
}

/* Processor time, which depends less on what else the machine does. */
static double children_s(void)
{
    struct rusage used = {0};

    (void)getrusage(RUSAGE_CHILDREN, &used);
    return (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
           (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
}

/* Every scenario names the folder of all applications. Returns 0 if the test does not pass. */
static double with_scenarios_s(struct arena *arena, const char *program, const char *top,
                               const char *text, int count)
{
    const char *deploy = arena_printf(arena, "%s/deploy", top);
    const double before_s = children_s();
    struct strbuf file = STRBUF_INIT;
    bool ok = mkdir(deploy, 0700) == 0;

    for (int i = 0; ok && i < count; i++) {
        strbuf_clear(&file);
        add_copy(&file, text, i);
        ok = file_write(arena_printf(arena, "%s/%d.yaml", deploy, i), &file);
        strbuf_clear(&file);
        strbuf_addf(&file,
                    "canary: {from: deploy, name: shop%d/shop}\n"
                    "model: {requests: 100, versions: {v2: {errors: 50%%}}}\n"
                    "expect: {phase: Failed}\n",
                    i);
        ok = ok && file_write(arena_printf(arena, "%s/%d.yaml", top, i), &file);
    }
    ok = ok && passes(program, top);
    for (int i = 0; i < count; i++) {
        (void)unlink(arena_printf(arena, "%s/%d.yaml", deploy, i));
        (void)unlink(arena_printf(arena, "%s/%d.yaml", top, i));
    }
    (void)rmdir(deploy);
    strbuf_release(&file);
    return ok ? children_s() - before_s : 0;
}

/* Each Canary has a loosened bound and two scenarios. Returns 0 if `diff` fails. */
static double diff_s(struct arena *arena, const char *program, const char *top, int count)
{
    const char *sides[] = {arena_printf(arena, "%s/before", top),
                           arena_printf(arena, "%s/after", top)};
    const double before_s = children_s();
    struct strbuf file = STRBUF_INIT;
    bool ok = true;

    for (int side = 0; side < 2; side++, strbuf_clear(&file)) {
        for (int i = 0; i < count; i++)
            strbuf_addf(
                &file,
                "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: s%d}, spec: "
                "{targetRef: {apiVersion: apps/v1, kind: Deployment, name: s%d}, service: {port: "
                "80}, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 50], metrics: "
                "[{name: request-success-rate, thresholdRange: {min: %d}}]}}}\n",
                i, i, 99 - side);
        ok = ok && file_write(sides[side], &file);
    }
    for (int i = 0; i < 2 * count; i++, strbuf_clear(&file)) {
        strbuf_addf(&file, "canary: {from: '-', name: s%d}\nmodel: {requests: 50}\n", i / 2);
        ok = ok && file_write(arena_printf(arena, "%s/%d.yaml", top, i), &file);
    }
    ok = ok && succeeds(program, (const char *[5]){"diff", "--runs=100", sides[0], sides[1], top});
    for (int i = 0; i < 2 * count; i++)
        (void)unlink(arena_printf(arena, "%s/%d.yaml", top, i));
    (void)unlink(sides[0]);
    (void)unlink(sides[1]);
    strbuf_release(&file);
    return ok ? children_s() - before_s : 0;
}

static bool print_growth(struct arena *arena, const char *program, const char *top,
                         const char *text)
{
    const double few_s = with_scenarios_s(arena, program, top, text, 200);
    const double many_s = with_scenarios_s(arena, program, top, text, 2000);
    const double four_s = diff_s(arena, program, top, 4), forty_s = diff_s(arena, program, top, 40);

    if (few_s == 0 || many_s == 0 || four_s == 0 || forty_s == 0)
        return false;
    figure_at_most("test-2000-scenarios-over-200", many_s / few_s, "times", NO_LIMIT, 13);
    figure_at_most("diff-40-canaries-over-4", forty_s / four_s, "times", NO_LIMIT, 13);
    return true;
}

/* Print the time of `diff` for a stricter bound, over that of one proof without faults. */
static bool print_stricter_bound(struct arena *arena, const char *program, const char *top)
{
    const char *path = arena_printf(arena, "%s/stricter.yaml", top), *text, *bound;
    const double start_s = children_s();
    struct strbuf file = STRBUF_INIT;
    double compared_s;
    size_t len;
    bool ok;

    if (!path || file_read(arena, FROM_INIT, 0, &text, &len) != 0)
        return false;
    bound = strstr(text, LATENCY_BOUND);
    if (!bound)
        return false;
    strbuf_addf(&file, "%.*smax: 200%s", (int)(bound - text), text, bound + strlen(LATENCY_BOUND));
    ok = file_write(path, &file) &&
         succeeds(program, (const char *[5]){"diff", "--runs=100", FROM_INIT, path});
    compared_s = children_s();
    ok = ok &&
         succeeds(program, (const char *[5]){"prove", "--mishaps=0", "--no-stories", FROM_INIT});
    if (ok)
        figure_at_most("diff-stricter-bound-over-proof",
                       (compared_s - start_s) / (children_s() - compared_s), "times", NO_LIMIT,
                       0.8);
    (void)unlink(path);
    strbuf_release(&file);
    return ok;
}

int main(void)
{
    const char *build = getenv("BUILD"), *text = "", *path, *program;
    char folder[] = "/tmp/coalmine-bench-XXXXXX";
    struct arena *arena = arena_new(0);
    struct strbuf all = STRBUF_INIT;
    bool ok = false;
    size_t len;

    if (arena && file_read(arena, SAMPLE, 0, &text, &len) == 0 && mkdtemp(folder)) {
        for (int i = 0; i < CANARIES; i++)
            add_copy(&all, text, i);
        path = arena_printf(arena, "%s/canaries.yaml", folder);
        ok = path && file_write(path, &all);
        program = arena_printf(arena, "%s/coalmine", build ? build : "build");
        ok = ok && passes(program, folder);
        if (ok)
            figure_at_most("test-100-canaries", children_s(), "s", NO_LIMIT, 2);
        if (path)
            (void)unlink(path);
        ok = ok && print_growth(arena, program, folder, text);
        ok = ok && print_stricter_bound(arena, program, folder);
        (void)rmdir(folder);
    }
    if (!ok)
        fputs("bench_policy_tests: coalmine test or coalmine diff has failed\n", stderr);
    strbuf_release(&all);
    arena_free(arena);
    return ok ? 0 : 1;
}
