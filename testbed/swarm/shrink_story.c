/* A story that goes wrong made smaller: line after line is left out while its cause stays. */
#include <string.h>

#include "adapters/base/arena.h"
#include "adapters/base/words.h"
#include "testbed/story/story.h"
#include "testbed/swarm/draw.h"

enum { WRONG_MAX = 200 };

struct failure {
    /* What went wrong first, without numbers; "" = nothing, or the file cannot be read. */
    char text[WRONG_MAX];
    struct story_cause cause;
};

static struct failure play(struct swarm *from, const struct strbuf *text)
{
    struct failure failure = {0};
    struct arena *arena = arena_new(0);
    struct story_result r = {0};
    struct story story;
    struct diags diags;

    if (arena == NULL)
        return failure;
    diags_init(&diags, arena);
    if (story_read(arena, &diags, "-", strbuf_str(text), text->len, &story) == 0 &&
        story_play(from, &story, NULL, NULL, &r) == 0 && r.wrong_count > 0) {
        /* `expected phase Failed, it is …`; the text of a rule holds no numbers */
        const char *what = r.wrongs[0].text;
        size_t len = r.wrongs[0].line > 0 ? strcspn(what, ",") : strlen(what);

        len = len < WRONG_MAX ? len : WRONG_MAX - 1;
        memcpy(failure.text, what, len);
        failure.cause = r.cause;
    }
    diags_release(&diags);
    arena_free(arena);
    return failure;
}

static size_t next_line(const char *all, size_t at)
{
    at += strcspn(all + at, "\n");
    return at + (all[at] == '\n');
}

/*
 * Without the line that begins at `at`. Entries of the same time are one commit, such as a new port
 * in the Deployment and in the Canary, and go together. Returns the index of the next line.
 */
static size_t cut(const struct strbuf *text, size_t at, struct strbuf *out)
{
    const char *all = strbuf_str(text);
    const size_t time_len = starts_with(all + at, "- {at: ") ? strcspn(all + at, ",") + 1 : 0;
    size_t end = next_line(all, at);

    while (time_len > 0 && strncmp(all + at, all + end, time_len) == 0)
        end = next_line(all, end);
    strbuf_clear(out);
    strbuf_add(out, all, at);
    strbuf_add(out, all + end, text->len - end);
    return end;
}

/* The other documents fit only the Canary as it is, and nothing can be expected without a deploy. */
static bool must_stay(const char *line, size_t len, const struct failure *whole)
{
    const char *deploy = strstr(line, "deploy: ");

    return starts_with(line, "canary: ") || starts_with(line, DRAWN_CANARY) ||
           (starts_with(whole->text, "expected ") && deploy && deploy < line + len);
}

unsigned story_shrink(struct swarm *from, struct strbuf *text, unsigned lives_max)
{
    struct strbuf less = STRBUF_INIT;
    const struct failure whole = play(from, text);
    struct failure part;
    unsigned lives = 1;
    bool smaller = true;

    while (smaller && *whole.text) {
        smaller = false;
        for (size_t at = 0; at < text->len && lives < lives_max;) {
            size_t next = cut(text, at, &less);

            if (must_stay(strbuf_str(text) + at, next - at, &whole)) {
                at = next;
                continue;
            }
            lives++;
            part = play(from, &less);
            if (strcmp(part.text, whole.text) != 0 ||
                !story_keeps_cause(&whole.cause, &part.cause)) {
                at = next;
                continue;
            }
            strbuf_clear(text);
            strbuf_add(text, strbuf_str(&less), less.len);
            smaller = true;
        }
    }
    strbuf_release(&less);
    return lives;
}
