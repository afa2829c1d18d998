/* The golden trace beside a scenario: its runs as lines, compared or written anew. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "tools/suite/test_suite.h"

static char *trace_path(const char *path)
{
    const char *dot = strrchr(path, '.');
    size_t stem = dot ? (size_t)(dot - path) : strlen(path);
    char *out = malloc(stem + sizeof ".trace");

    if (out) {
        memcpy(out, path, stem);
        memcpy(out + stem, ".trace", sizeof ".trace");
    }
    return out;
}

static char *read_all(const char *path, size_t *ret_len)
{
    FILE *file = fopen(path, "rb");
    struct strbuf b = STRBUF_INIT;
    char bytes[4096];
    size_t n;

    if (!file)
        return NULL;
    strbuf_adds(&b, "");
    while ((n = fread(bytes, 1, sizeof bytes, file)) > 0)
        strbuf_add(&b, bytes, n);
    fclose(file);
    *ret_len = b.len;
    return strbuf_detach(&b);
}

#define DIFF_CONTEXT 3
#define DIFF_LINES 40

static bool is_same_line(const char *a, const char *b)
{
    size_t len = (size_t)(line_end(a) - a);

    return (size_t)(line_end(b) - b) == len && strncmp(a, b, len) == 0;
}

/* Is the stored line the one that was played, perhaps in an Event's earlier wording? */
static bool line_agrees(const char *want, const char *got, const struct trace *trace)
{
    if (is_same_line(want, got))
        return true;
    for (const char *pair = strbuf_str(&trace->reworded); *pair; pair = line_end(line_end(pair)))
        if (is_same_line(pair, got) && is_same_line(line_end(pair), want))
            return true;
    return false;
}

static bool is_same_trace(const char *want, const struct trace *trace)
{
    const char *got = strbuf_str(&trace->lines);

    for (; *want && *got && line_agrees(want, got, trace); got = line_end(got))
        want = line_end(want);
    return !*want && !*got;
}

/* The first stretch in which two texts differ, with a few lines around it. */
static void trace_diff(struct strbuf *out, const char *want, const struct trace *trace)
{
    const char *context[DIFF_CONTEXT], *got = strbuf_str(&trace->lines);
    size_t contexts = 0, lines = 0;

    while (*want && *got && line_agrees(want, got, trace)) {
        if (contexts == DIFF_CONTEXT)
            memmove(context, context + 1, (DIFF_CONTEXT - 1) * sizeof *context);
        else
            contexts++;
        context[contexts - 1] = want;
        want = line_end(want);
        got = line_end(got);
    }
    for (size_t i = 0; i < contexts; i++) {
        strbuf_adds(out, "      ");
        strbuf_add(out, context[i], (size_t)(line_end(context[i]) - context[i]));
    }
    for (; *want && lines < DIFF_LINES / 2; want = line_end(want), lines++) {
        strbuf_adds(out, "    - ");
        strbuf_add(out, want, (size_t)(line_end(want) - want));
    }
    for (; *got && lines < DIFF_LINES; got = line_end(got), lines++) {
        strbuf_adds(out, "    + ");
        strbuf_add(out, got, (size_t)(line_end(got) - got));
    }
    if (out->len > 0 && out->data[out->len - 1] != '\n')
        strbuf_addc(out, '\n');
}

bool suite_has_trace(const struct test_case *c, const struct scenario *scenario)
{
    char *path = strcmp(c->path, "-") != 0 ? trace_path(c->path) : NULL;
    bool has = path && (scenario->golden || access(path, F_OK) == 0);

    free(path);
    return has;
}

void suite_judge_trace(struct suite *s, struct test_case *c, const struct scenario *scenario,
                       const struct trace *trace)
{
    char *path = trace_path(c->path), *old;
    size_t len = 0;

    if (!path)
        return;
    old = read_all(path, &len);
    if (old || scenario->golden)
        c->idle = NULL; /* the trace is what it expects */
    if (s->update && (old || scenario->golden)) {
        if (!file_write(path, &trace->lines)) {
            strbuf_addf(&c->report, "  %s: %s\n", path, strerror(errno));
            c->outcome = CASE_BROKEN;
        }
    } else if (!old && scenario->golden) {
        strbuf_addf(&c->report, "  %s is missing; coalmine test --update writes it\n", path);
        c->mismatches++;
    } else if (old && (len != strlen(old) || !is_same_trace(old, trace))) {
        strbuf_addf(&c->report, "  the timeline differs from %s (- expected, + actual)\n", path);
        trace_diff(&c->report, old, trace);
        c->mismatches++;
    }
    free(old);
    free(path);
}
