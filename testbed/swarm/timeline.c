#include "testbed/swarm/timeline.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/args/profile.h"
#include "adapters/base/quote.h"
#include "tools/scenario/trace/show.h"
#include "tools/scenario/output/timeline.h"
#include "testbed/story/story.h"
#include "testbed/swarm/run.h"

#define BLOCK_MS 1000 /* what a Canary does within this time is one block */

/* What is known of one Canary, and its block that is still open. */
struct track {
    char name[64], phase[24];
    int share, shown_share, highest;
    bool lost, open;
    ms_t opened_ms, phase_ms;
    struct strbuf lines; /* each ends in a newline */
};

struct follower {
    struct timeline timeline;
    struct track *tracks;
    size_t count;
};

static struct timeline_block block_of(const struct follower *f, size_t canary, ms_t at_ms)
{
    return (struct timeline_block){.at_ms = at_ms - at_ms % BLOCK_MS,
                                   .canary = canary,
                                   .name = f->count > 1 ? f->tracks[canary].name : NULL,
                                   .ns = STORY_NS};
}

/* The operator reports a step before it takes it, so a block shows the state at its end. */
static void close_block(struct follower *f, struct track *t)
{
    struct timeline_block b = block_of(f, (size_t)(t - f->tracks), t->opened_ms);

    b.phase = *t->phase ? t->phase : "-";
    b.weight = t->share;
    if (t->lines.len == 0 && t->share != t->shown_share)
        (void)timeline_line(&f->timeline, &b);
    for (const char *line = strbuf_str(&t->lines); *line; line += strcspn(line, "\n") + 1)
        strbuf_add(timeline_line(&f->timeline, &b), line, strcspn(line, "\n"));
    timeline_block_end(&f->timeline, &b);
    t->shown_share = t->share;
    t->open = false;
    strbuf_clear(&t->lines);
}

/* Close the blocks that were opened up to this time, oldest first. */
static void close_blocks(struct follower *f, ms_t until_ms)
{
    for (;;) {
        struct track *oldest = NULL;

        for (struct track *t = f->tracks; t < f->tracks + f->count; t++) {
            if (t->open && t->opened_ms <= until_ms &&
                (!oldest || t->opened_ms < oldest->opened_ms))
                oldest = t;
        }
        if (oldest == NULL)
            return;
        close_block(f, oldest);
    }
}

static void add_action(struct follower *f, const struct story_moment *m)
{
    struct timeline_block b = block_of(f, m->canary, m->at_ms);
    struct strbuf *line = timeline_line(&f->timeline, &b);
    cJSON *value = node_to_json(m->event->value);
    char *text = cJSON_IsString(value) ? NULL : json_print(value);

    timeline_ink(&f->timeline, line, INK_BOLD);
    strbuf_addf(line, "▶ %s ", story_action_name(m->event->action));
    quote_line(line, cJSON_IsString(value) ? value->valuestring : text ? text : "");
    timeline_ink(&f->timeline, line, INK_NONE);
    timeline_block_end(&f->timeline, &b);
    free(text);
    json_free(value);
}

static void note_state(const struct follower *f, struct track *t, const struct story_moment *m)
{
    if (m->lost != t->lost) {
        timeline_ink(&f->timeline, &t->lines, m->lost ? INK_RED : INK_GREEN);
        strbuf_adds(&t->lines, m->lost ? "⚠ some requests meet no ready pod"
                                       : "⚠ every request meets a ready pod again");
        timeline_ink(&f->timeline, &t->lines, INK_NONE);
        strbuf_addc(&t->lines, '\n');
    }
    if (strcmp(t->phase, m->phase) != 0)
        t->phase_ms = m->at_ms - m->at_ms % BLOCK_MS;
    snprintf(t->phase, sizeof t->phase, "%s", m->phase);
    t->lost = m->lost;
    t->share = m->share;
    /* Until the Canary is installed, the target serves because it is not a canary yet. */
    if (*m->phase != '\0' && strcmp(m->phase, "Initializing") != 0 && m->share > t->highest)
        t->highest = m->share;
}

static void on_moment(void *ctx, const struct story_moment *m)
{
    struct follower *f = ctx;
    struct track *t;

    if (m->kind == MOMENT_HOOK)
        return;
    if (f->tracks == NULL)
        f->tracks = calloc(m->canary_count, sizeof *f->tracks);
    if (f->tracks == NULL) {
        f->timeline.out->failed = true;
        return;
    }
    f->count = m->canary_count;
    t = &f->tracks[m->canary];
    snprintf(t->name, sizeof t->name, "%s", m->name);
    close_blocks(f, m->kind == MOMENT_ACTION ? m->at_ms : m->at_ms - BLOCK_MS);
    if (m->kind == MOMENT_ACTION) {
        add_action(f, m);
        return;
    }
    if (!t->open)
        t->opened_ms = m->at_ms;
    t->open = true;
    note_state(f, t, m);
    if (m->kind == MOMENT_SAID) {
        quote_line(&t->lines, m->text);
        strbuf_addc(&t->lines, '\n');
    }
}

static void add_summary(const struct timeline *timeline, const struct track *t)
{
    struct timeline_block end = {
        .at_ms = t->phase_ms, .name = t->name, .ns = STORY_NS, .phase = t->phase};

    timeline_verdict(timeline, &end, *t->phase == '\0');
    strbuf_addf(timeline->out, "; max canary traffic: %d%%\n", t->highest);
}

/* The options of the command line win over those of the file. Returns the profile's name. */
static const char *apply_options(struct story *story, const struct scenario_options *o)
{
    struct story_options *own = &story->options;

    if (o->profile)
        own->flagger = strcmp(o->profile, "default") != 0;
    if (o->has_seed)
        story->seed = (int64_t)o->seed;
    own->deviate = o->deviate;
    own->comply = o->comply;
    story->rules = 0; /* `coalmine swarm` judges a life; here it is only shown */
    story->expectation_count = 0;
    return profile_name(story_deviations(own));
}

static int play(struct swarm *from, struct story *story, const struct scenario_options *options,
                struct follower *f)
{
    struct timeline_title title = {.title = story->title, .file = story->file};
    struct story_result result;
    int code;

    title.profile = apply_options(story, options);
    title.seed = (uint64_t)story->seed;
    timeline_begin(&f->timeline, &title);
    code = story_follow(from, story, on_moment, f, &result);
    close_blocks(f, MS_NEVER);
    timeline_end(&f->timeline);
    for (size_t i = 0; i < f->count; i++) {
        add_summary(&f->timeline, &f->tracks[i]);
        strbuf_release(&f->tracks[i].lines);
    }
    free(f->tracks);
    if (code != 0 || f->timeline.out->failed)
        return EXIT_WORLD;
    if (result.wrong_count > 0) /* the API server has refused an object or an action */
        swarm_print_wrongs(stderr, story->file, &result);
    return result.wrong_count > 0 ? EXIT_INPUT : EXIT_YES;
}

bool is_life(const char *source, size_t len)
{
    return story_is_one(source, len);
}

int life_timeline(const struct swarm_text *text, const struct scenario_options *options, bool color,
                  struct strbuf *out)
{
    struct follower f = {.timeline = {.out = out, .color = color}};
    struct arena *arena = arena_new(0);
    struct swarm *from = swarm_new();
    struct story story;
    int code = arena && from ? swarm_read_story(arena, text, &story) : EXIT_WORLD;

    if (code == EXIT_YES)
        code = play(from, &story, options, &f);
    if (code != EXIT_YES)
        strbuf_clear(out);
    swarm_free(from);
    arena_free(arena);
    return code;
}
