/*
 * A life that a person wrote: it is refused with at least one finding, or it is a story whose
 * events stand in order, within its time, and name what there is.
 */
#include <stdlib.h>
#include <string.h>

#include "testbed/story/rules.h"
#include "testbed/story/story.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void hold(const struct story *s)
{
    if (s->until_ms < 0 || s->replicas < 1 || s->startup_ms < 0 || (s->rules & ~RULES_ALL))
        abort();
    for (size_t i = 0; i < s->event_count; i++) {
        const struct story_event *e = &s->events[i];

        if ((unsigned)e->action >= ACTION_COUNT || e->at_ms > s->until_ms ||
            (i > 0 && e->at_ms < s->events[i - 1].at_ms))
            abort();
        if ((e->action == ACTION_FAIL) != (e->fault.plural != NULL) ||
            ((e->action == ACTION_EDIT || e->action == ACTION_APPLY) && e->object == NULL))
            abort();
    }
    for (size_t i = 0; i < s->expectation_count; i++) {
        const struct story_expectation *x = &s->expectations[i];

        if ((unsigned)x->fact >= FACT_COUNT || x->n == NULL ||
            (x->at_ms != MS_NEVER && x->at_ms > s->until_ms))
            abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(64u << 20);
    struct diags diags;
    struct story story;
    const char *source;
    int code;

    if (arena == NULL)
        return 0;
    diags_init(&diags, arena);
    source = arena_strndup(arena, (const char *)data, size);
    code = source ? story_read(arena, &diags, "f", source, size, &story) : -1;
    if (code == 0)
        hold(&story);
    else if (diags.errors == 0 && !arena_failed(arena))
        abort();
    diags_release(&diags);
    arena_free(arena);
    return 0;
}
