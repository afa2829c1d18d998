/* `coalmine swarm` with lives that are told as stories: by people, or drawn from seeds. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "tools/args/args.h"
#include "adapters/base/file_write.h"
#include "adapters/base/shell_word.h"
#include "testbed/story/rules.h"
#include "testbed/story/story.h"
#include "testbed/swarm/draw.h"
#include "testbed/swarm/run.h"
#include "testbed/swarm/troubles.h"

#define SHRINK_LIVES 400

void swarm_print_line(void *ctx, const char *line)
{
    fprintf(ctx, "%s\n", line);
}

void swarm_print_failure(const struct swarm_run *run, uint64_t seed, const char *what)
{
    printf("FAILED seed=%llu: %s\n  again: coalmine swarm --seeds 1 --seed %llu%s%s --trace\n",
           (unsigned long long)seed, what, (unsigned long long)seed,
           run->troubles_option ? " --troubles " : "",
           run->troubles_option ? run->troubles_option : "");
}

int swarm_print_file(const struct swarm_run *run, const char *name, uint64_t seed,
                     const struct strbuf *text)
{
    char path[1024];

    for (const char *line = strbuf_str(text); *line;) {
        size_t len = strcspn(line, "\n");

        printf("    %.*s\n", (int)len, line);
        line += len + (line[len] == '\n');
    }
    if (run->keep == NULL)
        return EXIT_NO;
    snprintf(path, sizeof(path), "%s/%s-%llu.yaml", run->keep, name, (unsigned long long)seed);
    if ((mkdir(run->keep, 0777) != 0 && errno != EEXIST) || !file_write(path, text)) {
        fprintf(stderr, "coalmine swarm: %s: %s\n", path, strerror(errno));
        return EXIT_WORLD;
    }
    printf("  again: coalmine swarm %s --trace\n", shell_word(path).text);
    return EXIT_NO;
}

void swarm_print_findings(const struct swarm_text *text, struct diags *diags)
{
    diags_sort(diags);
    for (size_t i = 0; i < diags->count; i++)
        diag_print(stderr, &diags->items[i], text->source, text->len, false);
    diags_release(diags);
}

int swarm_exit_of(int code)
{
    return code == 0 ? EXIT_YES : code == -ENOMEM ? EXIT_WORLD : EXIT_INPUT;
}

#define FIRST_CANARY "first-canary"

bool swarm_read_troubles(const char *list, struct swarm_run *run)
{
    const char *name;

    run->troubles_option = list;
    run->troubles = list ? 0 : troubles_all();
    for (const char *at = list ? list : ""; *at;) {
        size_t len = strcspn(at, ",");
        uint64_t found = troubles_find(at, len);

        if (len == strlen(FIRST_CANARY) && strncmp(at, FIRST_CANARY, len) == 0) {
            run->first_canary = true;
        } else if (found == 0) {
            fprintf(
                stderr,
                "coalmine swarm: --troubles: unknown trouble \"%.*s\"; there are all, verdicts, "
                "everyday, " FIRST_CANARY,
                (int)len, at);
            for (int i = 0; i < RULE_COUNT && story_rule_switch((enum story_rule)i); i++)
                fprintf(stderr, ", %s", story_rule_switch((enum story_rule)i));
            for (size_t i = 0; (name = troubles_name(i)) != NULL; i++)
                fprintf(stderr, ", %s", name);
            fprintf(stderr, "\n");
            return false;
        }
        run->troubles |= found;
        at += len + (at[len] == ',');
    }
    if (run->first_canary && (run->troubles & ~TROUBLES_IN_PLACE)) {
        fprintf(stderr,
                "coalmine swarm: --troubles: " FIRST_CANARY " combines only with in-place\n");
        return false;
    }
    return true;
}

int swarm_read_story(struct arena *arena, const struct swarm_text *text, struct story *ret_story)
{
    struct diags diags;
    int code;

    diags_init(&diags, arena);
    code = swarm_exit_of(story_read(arena, &diags, text->path, text->source, text->len, ret_story));
    swarm_print_findings(text, &diags);
    return code;
}

/* Read and play it. An exit code: EXIT_NO when it went wrong. */
static int play(const struct swarm_run *run, struct arena *arena, const struct swarm_text *text,
                struct story *ret_story, struct story_result *ret_result)
{
    int code = swarm_read_story(arena, text, ret_story);

    if (code == EXIT_YES && story_play(run->from, ret_story, run->trace ? swarm_print_line : NULL,
                                       stdout, ret_result) != 0)
        code = EXIT_WORLD;
    return code == EXIT_YES && ret_result->wrong_count > 0 ? EXIT_NO : code;
}

void swarm_print_wrongs(FILE *out, const char *path, const struct story_result *r)
{
    for (size_t i = 0; i < r->wrong_count && i < STORY_WRONGS_MAX; i++) {
        fprintf(out, "  %s:", path);
        if (r->wrongs[i].line > 0) /* a rule has none */
            fprintf(out, "%d:", (int)r->wrongs[i].line);
        fprintf(out, " %s\n", r->wrongs[i].text);
    }
    fprintf(out, "  at the end: %s\n", r->end);
}

int swarm_play_story(const struct swarm_run *run, struct arena *arena,
                     const struct swarm_text *text)
{
    struct story_result result;
    struct story story;
    int code = play(run, arena, text, &story, &result);

    if (code != EXIT_YES && code != EXIT_NO)
        return code;
    printf("%s %s: %s\n", code == EXIT_NO ? "FAILED" : "right ", text->path, story.title);
    if (code == EXIT_NO)
        swarm_print_wrongs(stdout, text->path, &result);
    return code;
}

int swarm_live_story(const struct swarm_run *run, uint64_t seed)
{
    const char *name = run->troubles & TROUBLES_IN_PLACE ? "in-place-story" : "story";
    struct arena *arena = arena_new(0);
    struct strbuf text = STRBUF_INIT;
    struct story_result result;
    struct swarm_text file = {.path = "-"};
    struct story story;
    int code = EXIT_WORLD;

    if (run->first_canary)
        name = run->troubles & TROUBLES_IN_PLACE ? "in-place-" FIRST_CANARY : FIRST_CANARY;
    (run->first_canary ? story_draw_first_canary : story_draw)(seed, run->troubles, &text);
    file.source = strbuf_str(&text);
    file.len = text.len;
    if (arena && !text.failed)
        code = play(run, arena, &file, &story, &result);
    if (code == EXIT_NO) {
        swarm_print_failure(run, seed, result.wrongs[0].text);
        if (!run->whole)
            printf("  shrunk in %u lives\n", story_shrink(run->from, &text, SHRINK_LIVES));
        code = swarm_print_file(run, name, seed, &text);
    } else if (code == EXIT_INPUT) {
        fprintf(stderr, "%s", strbuf_str(&text)); /* drawn, and yet no story */
    }
    fflush(stdout);
    strbuf_release(&text);
    arena_free(arena);
    return code;
}
