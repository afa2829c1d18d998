/*
 * Each life of tests/swarm runs with a flight record. The record must replay identically, and `why`
 * must read each release to its recorded ending.
 *
 * LIVES=PATTERN chooses other files.
 */
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/flight/releases.h"
#include "adapters/flight/why.h"
#include "testbed/swarm/swarm.h"
#include "tests/support/lives.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"

enum { PARTS = 8 };

/* What the records of some lives have shown. */
struct findings {
    const char *life;
    struct strbuf wrong;
    unsigned ticks, releases, not_comparable;
};

static struct flight *open_record(const struct story_options *o)
{
    return open_recording((struct flight_options){}, story_deviations(o), o->mesh_provider,
                          o->config_tracking);
}

static bool look_at_release(void *ctx, const struct recorded_release *r)
{
    const struct why_about about = {.ns = r->ns,
                                    .name = r->name,
                                    .ending = r->ending,
                                    .began_ms = r->began_ms,
                                    .is_whole = r->is_whole};
    struct findings *f = ctx;
    struct arena *arena;
    const struct why *why;
    struct played played;

    if (!r->is_release)
        return true;
    arena = arena_new(0);
    why = why_explain(r->ticks, &about, arena);
    ck_assert_ptr_nonnull(why);
    ck_assert_int_eq(release_play(r->ticks, &(struct play){.as_recorded = true}, &played), 0);
    if (played.ending != r->ending)
        strbuf_addf(&f->wrong, "%s: %s is read as %s\n", f->life, ending_name(r->ending),
                    ending_name(played.ending));
    f->releases++;
    f->not_comparable += release_is_comparable(r->ticks) != 1;
    arena_free(arena);
    return true;
}

static void record_life(struct swarm *from, const char *file, struct findings *f)
{
    struct arena *arena = arena_new(0);
    struct story_result result;
    struct story story;
    struct sqlite3 *db;
    char error[600];

    recorded_setup();
    life_read(arena, file, &story);
    story.open_record = open_record;
    ck_assert_int_eq(story_play(from, &story, nullptr, nullptr, &result), 0);
    f->life = file;
    if (decide_again(error, sizeof error) != 0)
        strbuf_addf(&f->wrong, "%s: %s\n", file, error);
    if (recorded_replay.different > 0)
        strbuf_addf(&f->wrong, "%s: %s\n", file, recorded_replay.difference);
    f->ticks += (unsigned)recorded_replay.ticks;
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof error), 0);
    if (releases_read(db, &(struct replay_choice){}, look_at_release, f, error, sizeof error) != 0)
        strbuf_addf(&f->wrong, "%s: %s\n", file, error);
    sqlite3_close(db);
    recorded_teardown();
    arena_free(arena);
}

START_TEST(the_record_of_each_life_replays_identically)
{
    const char *pattern = getenv("LIVES");
    const size_t step = pattern ? 1 : suite_step(), offset = pattern ? 0 : suite_offset();
    struct swarm *from = swarm_new();
    struct findings f = {};
    glob_t lives;

    ck_assert_ptr_nonnull(from);
    if (pattern)
        ck_assert_int_eq(glob(pattern, 0, nullptr, &lives), 0);
    else
        lives_list(&lives);
    for (size_t i = (size_t)_i * step + offset; i < lives.gl_pathc; i += PARTS * step)
        record_life(from, lives.gl_pathv[i], &f);
    fputs(strbuf_str(&f.wrong), stdout);
    fflush(stdout);
    ck_assert_msg(f.wrong.len == 0, "the records above are wrong");
    /* Some lives change routes or targets behind the operator's back, or restart it in a group. */
    ck_assert(pattern || (f.ticks > 0 && 3 * f.not_comparable < f.releases));
    strbuf_release(&f.wrong);
    globfree(&lives);
    swarm_free(from);
}
END_TEST

/* Nothing but the record's own answers and specs has moved these releases. */
static const char *const comparable_lives[] = {
    "tests/swarm/second-deploys/released-while-promoting.yaml", /* deployed in the installation */
    "tests/swarm/commands/backup-of-an-abort.yaml",
    "tests/swarm/api-faults/status-refused.yaml",
    "tests/swarm/edits/test-edited-after-bad-results.yaml",
};

START_TEST(the_unchanged_canary_reproduces_the_ending)
{
    struct swarm *from = swarm_new();
    struct findings f = {};

    ck_assert_ptr_nonnull(from);
    record_life(from, comparable_lives[_i], &f);
    ck_assert_uint_gt(f.releases, 0);
    ck_assert_msg(f.not_comparable == 0, "%s is not comparable", f.life);
    strbuf_release(&f.wrong);
    swarm_free(from);
}
END_TEST

static const struct test tests[] = {
    GROUP("recorded lives", .timeout_s = 3600),
    TEST_TIMES(the_record_of_each_life_replays_identically, PARTS),
    TEST_EACH(the_unchanged_canary_reproduces_the_ending, comparable_lives),
};

int main(void)
{
    return suite_run("recorded lives", tests, COUNT(tests));
}
