/* A revert ends as its life expects, after whichever write the operator dies. */
#include <stdio.h>

#include "testbed/story/story.h"
#include "tests/support/suite.h"

enum { LIFE_SIZE_MAX = 1 << 14 };

static const char *const lives[] = {
    "tests/swarm/reverts/way-back-in-a-promotion.yaml",
    "tests/swarm/replica-steps/way-back-in-a-promotion-by-pods.yaml",
    "tests/swarm/in-place/way-back-in-a-promotion-in-place.yaml",
    "tests/swarm/reverts/way-back-of-a-config.yaml",
    "tests/swarm/reverts/way-back-quick-revert.yaml",
    "tests/swarm/reverts/urgent-revert-after-a-failed-fix.yaml",
};

static struct story read_life(struct arena *arena, const char *path)
{
    char *source = arena_alloc(arena, LIFE_SIZE_MAX);
    FILE *file = fopen(path, "rb");
    struct story story;
    struct diags diags;
    size_t len;

    ck_assert(source && file);
    len = fread(source, 1, LIFE_SIZE_MAX, file);
    ck_assert(fclose(file) == 0 && len < LIFE_SIZE_MAX);
    diags_init(&diags, arena);
    ck_assert_int_eq(story_read(arena, &diags, path, source, len, &story), 0);
    diags_release(&diags);
    return story;
}

/* A restart moves the ticks, so only what is expected at the end or never still holds. */
static void drop_timed_expectations(struct story *story)
{
    size_t kept = 0;

    for (size_t i = 0; i < story->expectation_count; i++) {
        if (story->expectations[i].at_ms == MS_NEVER || story->expectations[i].kind == STORY_NEVER)
            story->expectations[kept++] = story->expectations[i];
    }
    story->expectation_count = kept;
}

/* How many writes come before the revert, which is the last thing that happens. */
static uint64_t changes_before_revert(struct swarm *from, struct story story)
{
    struct story_result result;

    story.until_ms = story.events[story.event_count - 1].at_ms;
    story.expectation_count = story.rules = 0;
    ck_assert_int_eq(story_play(from, &story, NULL, NULL, &result), 0);
    return result.changes;
}

START_TEST(a_revert_survives_a_kill_after_any_write)
{
    static const struct story_event restart = {
        .action = ACTION_RESTART,
        .options = {.flagger = -1, .config_tracking = -1, .max_rollouts = -1}};
    struct arena *arena = arena_new(0);
    struct story story = read_life(arena, lives[_i]);
    struct swarm *from = swarm_new();
    const uint64_t first = changes_before_revert(from, story) + 1;
    struct story_result whole, cut;

    ck_assert_int_eq(story_play(from, &story, NULL, NULL, &whole), 0);
    ck_assert_uint_gt(whole.changes, first + 5);
    drop_timed_expectations(&story);
    story.cut.events = &restart;
    story.cut.count = 1;
    for (uint64_t n = first + suite_offset(); n <= whole.changes; n += suite_step()) {
        story.cut.change = n;
        ck_assert_int_eq(story_play(from, &story, NULL, NULL, &cut), 0);
        ck_assert_msg(cut.wrong_count == 0, "%s, write %d: %s", lives[_i], (int)n,
                      cut.wrongs[0].text);
    }
    swarm_free(from);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    GROUP("way back", .timeout_s = 600),
    TEST_EACH(a_revert_survives_a_kill_after_any_write, lives),
};

int main(void)
{
    return suite_run("way_back", tests, COUNT(tests));
}
