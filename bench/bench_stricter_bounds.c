/* What `diff` costs for stricter bounds on the Canary that `init` writes, and what it decides. */
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "adapters/yaml/node.h"
#include "bench/count.h"

#define CANARY "bench/from-init-by-pods.yaml"
#define WITHOUT_KNOWN_TICKS 6.056e9 /* the instructions of 0.18.1 for the first edit */
#define DECIDED "no check is weaker"

/* The old and the new text of each bound. */
static const char *const edits[][2] = {
    {"{max: 250}", "{max: 200}"},
    {"{min: 99}", "{min: 99.5}"},
    {"{max: 100}", "{max: 80}"},
};

/* Write the Canary with its first `count` edits to `path`. */
static bool write_stricter(struct arena *arena, const char *path, size_t count)
{
    struct strbuf file = STRBUF_INIT;
    const char *text = NULL;
    size_t len;
    bool ok = file_read(arena, CANARY, 0, &text, &len) == 0;

    for (size_t i = 0; ok && i < count; i++) {
        const char *at = strstr(text, edits[i][0]);

        text = at ? arena_printf(arena, "%.*s%s%s", (int)(at - text), text, edits[i][1],
                                 at + strlen(edits[i][0]))
                  : NULL;
        ok = text != NULL;
    }
    if (ok) {
        strbuf_adds(&file, text);
        ok = file_write(path, &file);
    }
    strbuf_release(&file);
    return ok;
}

/* Check whether the comment of `diff` says that the proof has succeeded. */
static bool is_decided(const char *command)
{
    /* The command is made of this program's own paths. */
    /* NOLINTNEXTLINE(cert-env33-c) */
    FILE *comment = popen(command, "r");
    bool decided = false;
    char line[1024];

    while (comment && fgets(line, sizeof line, comment))
        decided = decided || strstr(line, DECIDED) != NULL;
    return comment && pclose(comment) == 0 && decided;
}

static bool print_figures(struct arena *arena, const char *path)
{
    char program[512];
    const char *arguments = arena_printf(arena, "diff --runs=100 " CANARY " %s", path);
    const char *command = arena_printf(arena, "'%s' %s", built(program, "coalmine"), arguments);

    if (!arguments || !command || !write_stricter(arena, path, 1) || !is_decided(command))
        return false;
    count_print("diff-one-stricter-bound", count(program, arguments, true),
                0.4 * WITHOUT_KNOWN_TICKS);
    if (!write_stricter(arena, path, 3))
        return false;
    figure_at_most("diff-three-stricter-bounds-undecided", !is_decided(command), "comments",
                   NO_LIMIT, 0);
    return true;
}

int main(void)
{
    char folder[] = "/tmp/coalmine-bench-XXXXXX";
    struct arena *arena = arena_new(0);
    bool ok = false;

    if (arena && mkdtemp(folder)) {
        const char *path = arena_printf(arena, "%s/stricter.yaml", folder);

        ok = path && print_figures(arena, path);
        if (path)
            (void)unlink(path);
        (void)rmdir(folder);
    }
    if (!ok)
        (void)fputs("bench_stricter_bounds: coalmine diff has failed\n", stderr);
    arena_free(arena);
    return ok ? 0 : 1;
}
