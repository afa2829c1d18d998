/* How long `coalmine test FOLDER` takes for 100 Canaries with two queries each, and no scenario. */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "adapters/yaml/node.h"
#include "bench/figure.h"

#define SAMPLE "tests/golden/queries/istio.yaml"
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

static bool passes(const char *program, const char *folder)
{
    const pid_t child = fork();
    int status;

    if (child == 0) {
        if (freopen("/dev/null", "w", stdout))
            execl(program, program, "test", "--require-expect", folder, (char *)NULL);
        _exit(127);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

/* Processor time, which depends less on what else the machine does. */
static double children_s(void)
{
    struct rusage used = {0};

    (void)getrusage(RUSAGE_CHILDREN, &used);
    return (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
           (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
}

int main(void)
{
    const char *build = getenv("BUILD"), *text = "", *path;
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
        ok = ok && passes(arena_printf(arena, "%s/coalmine", build ? build : "build"), folder);
        if (ok)
            figure_at_most("test-100-canaries", children_s(), "s", NO_LIMIT, 2);
        if (path)
            (void)unlink(path);
        (void)rmdir(folder);
    }
    if (!ok)
        fputs("bench_policy_tests: coalmine test has not passed 100 copies of " SAMPLE "\n", stderr);
    strbuf_release(&all);
    arena_free(arena);
    return ok ? 0 : 1;
}
