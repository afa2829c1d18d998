/*
 * The lives of tests/swarm once more, except drawn/ and gates/: after one of its writes the
 * operator dies, and every Canary is replaced by its manifest, without the operator's annotations.
 *
 * Each life is cut at a sample of its writes. CUT_STEP=1 takes all of them, CUT_LIVES=PATTERN
 * chooses other files, and CUT_TRACE=FILE:WRITE shows one such life.
 */
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/operator/stored.h"
#include "adapters/base/strbuf.h"
#include "testbed/swarm/swarm.h"
#include "tests/support/lives.h"
#include "tests/support/suite.h"

enum { CUT_STEP = 29, PARTS = 8 };
enum { CANARIES_MAX = 16 };

static struct swarm *from;

static void setup(void)
{
    from = swarm_new();
    ck_assert_ptr_nonnull(from);
}

static void teardown(void)
{
    swarm_free(from);
}

/* What a life has shown. */
struct outcome {
    struct story_result result;
    char names[CANARIES_MAX][64];
    size_t canary_count;
    struct strbuf promoted; /* a line "CANARY VERSION" for each version that a primary has had */
    /* The installation copies whatever serves by then, so a Canary's first line is no promotion. */
    char installed[CANARIES_MAX][200];
    bool lost_command; /* a command stood in a Canary that was replaced */
    /* An abort that waits for the n-th request may come too late: the line of what ran by then. */
    char before_abort[200];
    bool is_by_request; /* the last command was such a one */
};

static void hear(void *ctx, const struct story_moment *m)
{
    struct outcome *o = ctx;
    char line[200];

    ck_assert_uint_lt(m->canary, CANARIES_MAX);
    snprintf(o->names[m->canary], sizeof o->names[0], "%s", m->name);
    o->canary_count = m->canary_count;
    if (m->kind == MOMENT_ACTION && m->event->action == ACTION_REPLACE)
        o->lost_command |=
            json_at(m->object, "metadata", "annotations", COMMAND_ANNOTATION, NULL) != NULL;
    snprintf(line, sizeof line, "\n%s %s\n", m->name, m->primary_version);
    if (m->kind == MOMENT_ACTION && m->event->action == ACTION_COMMAND)
        o->is_by_request = m->event->request > 0;
    if (m->kind == MOMENT_SAID && o->is_by_request && strstr(m->text, "abort asked for"))
        snprintf(o->before_abort, sizeof o->before_abort, "%s", line);
    if (!*m->primary_version || strstr(strbuf_str(&o->promoted), line))
        return;
    strbuf_adds(&o->promoted, line);
    if (!*o->installed[m->canary])
        snprintf(o->installed[m->canary], sizeof o->installed[0], "%s", line);
}

static bool was_installed(const struct outcome *o, const char *line)
{
    for (size_t i = 0; i < o->canary_count; i++) {
        if (strcmp(o->installed[i], line) == 0)
            return true;
    }
    return false;
}

static void play(const struct story *story, struct outcome *ret)
{
    memset(ret, 0, sizeof *ret);
    ck_assert_int_eq(story_follow(from, story, hear, ret, &ret->result), 0);
}

static bool promotes_more(const struct outcome *a, const struct outcome *than)
{
    char line[200];

    for (const char *at = strbuf_str(&a->promoted); *at;) {
        int len = (int)(strchr(at + 1, '\n') + 1 - at);

        snprintf(line, sizeof line, "%.*s", len, at);
        if (!was_installed(a, line) && strcmp(line, a->before_abort) != 0 &&
            !strstr(strbuf_str(&than->promoted), line))
            return true;
        at += len;
    }
    return false;
}

/* The restart comes first, so that it can also be played alone. */
static size_t events_of_cut(const struct outcome *whole, struct story_event *ret)
{
    ret[0] =
        (struct story_event){.action = ACTION_RESTART,
                             .options = {.flagger = -1, .config_tracking = -1, .max_rollouts = -1}};
    for (size_t i = 0; i < whole->canary_count; i++)
        ret[1 + i] = (struct story_event){.action = ACTION_REPLACE, .canary = whole->names[i]};
    return 1 + whole->canary_count;
}

static bool breaks_other_rule(const struct outcome *a, const struct outcome *than)
{
    const char *rule = a->result.broken_rule, *known = than->result.broken_rule;

    return a->result.wrong_count > 0 && (!rule || !known || strcmp(rule, known) != 0);
}

/* What went worse in `cut` than in `than`; NULL = nothing. */
static const char *harm_of(const struct outcome *cut, const struct outcome *than)
{
    if (breaks_other_rule(cut, than))
        return cut->result.wrongs[0].text;
    if (!cut->lost_command && promotes_more(cut, than))
        return "a version is promoted that is otherwise not";
    return NULL;
}

/*
 * A restart shifts the ticks against the timeline, so a hook may hang in another tick, or a push
 * come after a promotion. The replacement is to blame for what the restart alone does not do.
 */
static void judge_cut(struct story story, const struct outcome *whole, struct strbuf *wrong)
{
    struct outcome cut, restarted = {0};

    play(&story, &cut);
    if (harm_of(&cut, whole)) {
        story.cut.count = 1;
        play(&story, &restarted);
        if (harm_of(&cut, &restarted))
            strbuf_addf(wrong, "%s:%llu: %s\n", story.file, (unsigned long long)story.cut.change,
                        harm_of(&cut, &restarted));
    }
    strbuf_release(&restarted.promoted);
    strbuf_release(&cut.promoted);
}

static void print_line(void *ctx, const char *line)
{
    (void)ctx;
    puts(line);
}

static bool is_default_profile(const struct story *story)
{
    for (size_t i = 0; i < story->event_count; i++) {
        if (story->events[i].action == ACTION_RESTART && story->events[i].options.flagger > 0)
            return false;
    }
    return story->options.flagger <= 0;
}

/* False for a life in Flagger's profile, which stores nothing beyond the status. */
static bool read_life(struct arena *arena, const char *path, struct story *ret)
{
    life_read(arena, path, ret);
    ret->expectation_count = 0; /* they name times, which a restart moves */
    return is_default_profile(ret);
}

/* Cut at the writes `first`, `first + step`, and so on. Returns how many lives that made. */
static unsigned cut_life(const char *path, uint64_t first, uint64_t step, struct strbuf *wrong)
{
    struct story_event events[1 + CANARIES_MAX];
    struct arena *arena = arena_new(0);
    struct outcome whole = {0};
    struct story story;
    unsigned count = 0;

    if (read_life(arena, path, &story))
        play(&story, &whole);
    story.cut.events = events;
    story.cut.count = events_of_cut(&whole, events);
    for (uint64_t n = first; n <= whole.result.changes; n += step, count++) {
        struct story_result unused;

        story.cut.change = n;
        if (getenv("CUT_TRACE"))
            ck_assert_int_eq(story_play(from, &story, print_line, NULL, &unused), 0);
        judge_cut(story, &whole, wrong);
    }
    strbuf_release(&whole.promoted);
    arena_free(arena);
    return count;
}

static bool is_skipped(const char *path)
{
    return strstr(path, "/drawn/") || strstr(path, "/gates/");
}

/* Hash a life's name without its folder, so that no new or moved life changes a cut. */
static uint32_t name_hash(const char *path)
{
    const char *slash = strrchr(path, '/');
    char name[300];

    snprintf(name, sizeof name, "tests/swarm/%s", slash ? slash + 1 : path);
    return command_hash(name);
}

static unsigned cut_part(int part, struct strbuf *wrong)
{
    const char *given = getenv("CUT_STEP"), *pattern = getenv("CUT_LIVES");
    const uint64_t step = given ? strtoull(given, NULL, 10) : CUT_STEP;
    /* Each life is first played whole, so a sample leaves out lives and not writes. */
    const uint64_t life_step = given || pattern ? 1 : suite_step();
    unsigned count = 0;
    glob_t lives;

    ck_assert_uint_gt(step, 0);
    if (pattern)
        ck_assert_int_eq(glob(pattern, 0, NULL, &lives), 0);
    else
        lives_list(&lives);
    for (size_t i = (size_t)part; i < lives.gl_pathc; i += PARTS) {
        const char *path = lives.gl_pathv[i];

        if (!pattern && is_skipped(path))
            continue;
        if (name_hash(path) % life_step == suite_offset() % life_step)
            count += cut_life(path, 1 + name_hash(path) % step, step, wrong);
    }
    globfree(&lives);
    return count;
}

static unsigned cut_one(const char *place, struct strbuf *wrong)
{
    char path[300];

    snprintf(path, sizeof path, "%.*s", (int)strcspn(place, ":"), place);
    ck_assert_msg(place[strlen(path)] == ':', "CUT_TRACE=%s: expected FILE:WRITE", place);
    return cut_life(path, strtoull(place + strlen(path) + 1, NULL, 10), UINT32_MAX, wrong);
}

START_TEST(a_replaced_manifest_and_a_restart_break_no_rule_and_promote_nothing)
{
    const char *traced = getenv("CUT_TRACE");
    struct strbuf wrong = STRBUF_INIT;
    unsigned count;

    if (traced && _i > 0)
        return;
    count = traced ? cut_one(traced, &wrong) : cut_part(_i, &wrong);
    ck_assert(count > 0 || getenv("CUT_LIVES")); /* a few files leave some parts empty */
    fputs(strbuf_str(&wrong), stdout);
    fflush(stdout);
    ck_assert_msg(wrong.len == 0, "the lives above go wrong; CUT_TRACE=FILE:WRITE shows one");
    strbuf_release(&wrong);
}
END_TEST

/* A command or an edit is at risk after only a few writes, which a sample would miss. */
static const char *const steered[] = {
    "tests/swarm/reverts/aborted-then-reverted.yaml",
    "tests/swarm/reverts/reverted-during-a-pause.yaml",
    "tests/swarm/commands/promote-removed-while-no-operator-runs.yaml",
    "tests/swarm/commands/target-edited-back-while-suspended.yaml"};

START_TEST(commands_and_edits_hold_after_any_write)
{
    struct strbuf wrong = STRBUF_INIT;

    if (getenv("CUT_TRACE"))
        return;
    ck_assert_uint_gt(cut_life(steered[_i], 1, 1, &wrong), 0);
    ck_assert_msg(wrong.len == 0, "%s", strbuf_str(&wrong));
    strbuf_release(&wrong);
}
END_TEST

static const struct test tests[] = {
    GROUP("replaced", .setup = setup, .teardown = teardown, .timeout_s = 3600),
    TEST_TIMES(a_replaced_manifest_and_a_restart_break_no_rule_and_promote_nothing, PARTS),
    TEST_EACH(commands_and_edits_hold_after_any_write, steered),
};

int main(void)
{
    return suite_run("replaced", tests, COUNT(tests));
}
