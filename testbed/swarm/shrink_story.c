/* A story that goes wrong made smaller: line after line is left out while it still does. */
#include <string.h>

#include "adapters/base/arena.h"
#include "testbed/story/story.h"
#include "testbed/swarm/draw.h"

enum { WRONG_MAX = 200 };

/* What went wrong first, without the numbers that a smaller life has otherwise; "" = nothing, or
 * the file cannot be read. */
static void play(struct swarm *from, const struct strbuf *text, char out[WRONG_MAX])
{
    struct arena *arena = arena_new(0);
    struct story_result r = {0};
    struct story story;
    struct diags diags;

    out[0] = '\0';
    if (arena == NULL)
        return;
    diags_init(&diags, arena);
    if (story_read(arena, &diags, "-", strbuf_str(text), text->len, &story) == 0 &&
        story_play(from, &story, NULL, NULL, &r) == 0 && r.wrong_count > 0) {
        /* `expected phase Failed, it is …`; the text of a rule holds no numbers */
        const char *what = r.wrongs[0].text;
        size_t len = r.wrongs[0].line > 0 ? strcspn(what, ",") : strlen(what);

        len = len < WRONG_MAX ? len : WRONG_MAX - 1;
        memcpy(out, what, len);
        out[len] = '\0';
    }
    diags_release(&diags);
    arena_free(arena);
}

/* Without the line that begins at `at`; the index of the next one. */
static size_t cut(const struct strbuf *text, size_t at, struct strbuf *out)
{
    const char *all = strbuf_str(text);
    size_t end = at + strcspn(all + at, "\n");

    end += all[end] == '\n';
    strbuf_clear(out);
    strbuf_add(out, all, at);
    strbuf_add(out, all + end, text->len - end);
    return end;
}

static bool is_release(const struct strbuf *text, size_t at)
{
    const char *line = strbuf_str(text) + at, *deploy = strstr(line, "deploy: ");

    return deploy && deploy < line + strcspn(line, "\n");
}

unsigned story_shrink(struct swarm *from, struct strbuf *text, unsigned lives_max)
{
    struct strbuf less = STRBUF_INIT;
    char wrong[WRONG_MAX], still[WRONG_MAX];
    unsigned lives = 1;
    bool smaller = true;

    play(from, text, wrong);
    while (smaller && *wrong) {
        smaller = false;
        for (size_t at = 0; at < text->len && lives < lives_max;) {
            size_t next = cut(text, at, &less);

            if (strncmp(wrong, "expected ", strlen("expected ")) == 0 && is_release(text, at)) {
                at = next; /* without it nothing can be expected */
                continue;
            }
            lives++;
            play(from, &less, still);
            if (strcmp(still, wrong) != 0) {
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
