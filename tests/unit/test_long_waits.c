/* A release that waits for long does not grow, and its rollback is explained as after a short wait.
 */
#include <sqlite3.h>
#include <string.h>

#include "adapters/flight/releases.h"
#include "adapters/flight/why.h"
#include "adapters/operator/tell/tell.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"

#define MINUTE ((int64_t)60000)
#define HALF_WAIT (15 * MINUTE) /* 90 ticks */
#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define ANALYSIS(members) "{\"spec\":{\"analysis\":{" members "}}}"
#define GATE(type)                                                                                 \
    ANALYSIS("\"webhooks\":[{\"name\":\"gate\",\"type\":\"" type "\",\"url\":\"http://hook/\"}]")
#define REASON "request-success-rate was 98% where at least 99% is required, in 2 checks"

static const struct wait {
    const char *patch, *step_lengths, *observed;
    bool fails_before, pauses;
} waits[] =
    {
        {.patch = GATE("confirm-rollout")},
        {.patch = GATE("confirm-traffic-increase")},
        {.patch = GATE("confirm-promotion")},
        {.step_lengths = "20=manual"},
        {.step_lengths = "20=manual", .pauses = true},
        {.step_lengths = "20=manual", .fails_before = true},
        {.step_lengths = "20=manual",
         .observed = "request-duration",
         .patch =
             ANALYSIS("\"metrics\":[{\"name\":\"request-success-rate\",\"thresholdRange\":{\"min\":"
                      "99}},{\"name\":\"request-duration\",\"thresholdRange\":{\"max\":1}}]")},
},
  *chosen;

static size_t stored_bytes(const struct release *r)
{
    return r->tick_count * sizeof(*r->ticks) + r->heard_count * sizeof(*r->heard) +
           arena_used(r->arena) + r->tick_bytes + arena_used(r->tick_arena);
}

static void wait_for(int64_t ms)
{
    cond_notify(w.tasks, &w.moved);
    task_sleep(w.tasks, ms);
}

static void wait_and_fail(struct opworld *world)
{
    const struct job *j = jobs_find(&world->op->jobs, "test", "podinfo");
    size_t bytes;

    world->metric = chosen->fails_before ? 98 : 100;
    wait_for(10000);
    world->metric = 100;
    if (chosen->pauses)
        opworld_command(world, "pause");
    wait_for(HALF_WAIT);
    bytes = stored_bytes(j->tell->release);
    world->metric = 99.5;
    wait_for(HALF_WAIT);
    ck_assert_uint_eq(stored_bytes(j->tell->release), bytes);
    world->metric = 98;
    world->hooks_allow = true;
    if (chosen->pauses)
        opworld_command(world, "resume");
    wait_for(1);
}

struct explanation {
    struct arena *arena;
    const struct why *why;
    uint32_t ticks;
};

static bool explain(void *ctx, const struct recorded_release *r)
{
    const struct why_about about = {
        .ns = r->ns, .name = r->name, .ending = r->ending, .is_whole = r->is_whole};
    struct explanation *e = ctx;

    if (r->is_release) {
        e->why = why_explain(r->ticks, &about, e->arena);
        e->ticks = r->ticks->tick_count;
    }
    return true;
}

static struct explanation explain_record(struct arena *arena, bool every_tick)
{
    const struct replay_choice choice = {.every_tick = every_tick};
    struct explanation e = {.arena = arena};
    struct sqlite3 *db;
    char error[600];

    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &choice, explain, &e, error, sizeof(error)), 0);
    sqlite3_close(db);
    ck_assert_ptr_nonnull(e.why);
    return e;
}

static void record_release(void)
{
    start_recording((struct flight_options){0});
    install("istio", STEPS);
    if (chosen->patch)
        opworld_patch(&w, CANARY, chosen->patch);
    if (chosen->step_lengths)
        opworld_annotate(&w, "step-lengths", chosen->step_lengths);
    if (chosen->observed)
        opworld_annotate(&w, "observe-only", chosen->observed);
    opworld_run_for(&w, MINUTE);
    w.hooks_allow = chosen->step_lengths != NULL;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = wait_and_fail;
    w.later_ms = 2 * MINUTE + 5000;
    opworld_run_for(&w, 2 * HALF_WAIT + 6 * MINUTE);
    stop_recording();
}

START_TEST(a_long_wait_takes_no_memory_and_changes_no_explanation)
{
    struct arena *arena = arena_new(0);
    struct explanation merged, whole;

    chosen = &waits[_i];
    record_release();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    merged = explain_record(arena, false);
    whole = explain_record(arena, true);
    ck_assert_uint_lt(merged.ticks, whole.ticks / 2);
    ck_assert_msg(strstr(merged.why->sentence, REASON), "%s", merged.why->sentence);
    ck_assert(opworld_events_hold(&w, REASON));
    ck_assert_str_eq(merged.why->sentence, whole.why->sentence);
    ck_assert_uint_eq(merged.why->check_count, chosen->observed ? 2 : 1);
    for (size_t i = 0; i < merged.why->check_count; i++) {
        ck_assert_uint_eq(merged.why->checks[i].count, whole.why->checks[i].count);
        ck_assert_int_eq(merged.why->checks[i].last_ms, whole.why->checks[i].last_ms);
    }
    arena_free(arena);
}
END_TEST

/*
 * Divide the replay's memory limit by `*divisor`. This happens once the Canary's installation has
 * been read, so that the lower limit applies to the release after it.
 */
static bool divide_memory(void *divisor, const struct recorded_release *r)
{
    struct release *release;

    memcpy(&release, &r->ticks, sizeof(struct release *)); /* without its const */
    if (!r->is_release)
        release->bytes_max /= *(size_t *)divisor;
    return true;
}

/* Check whether a release that is so many times longer would be refused. */
static bool is_too_long(size_t times, bool every_tick)
{
    const struct replay_choice choice = {.every_tick = every_tick};
    struct sqlite3 *db;
    char error[600];
    int rc;

    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    rc = releases_read(db, &choice, divide_memory, &times, error, sizeof(error));
    sqlite3_close(db);
    ck_assert_msg(rc == 0 || strstr(error, "is too long"), "%s", error);
    return rc != 0;
}

/* The recorded release has about 200 ticks. */
START_TEST(a_reader_of_every_tick_takes_about_20000)
{
    static const struct wait manual = {.step_lengths = "20=manual"};

    chosen = &manual;
    record_release();
    ck_assert(!is_too_long(75, true));
    ck_assert(is_too_long(150, true));
    ck_assert(!is_too_long(150, false));
}
END_TEST

static void fill_and_fail(struct opworld *world)
{
    struct release *r = jobs_find(&world->op->jobs, "test", "podinfo")->tell->release;

    r->bytes_max = 40 * sizeof(*r->heard);
    while (!r->failed && world->now_ms < HALF_WAIT)
        wait_for(5000);
    ck_assert(r->failed);
    world->metric = 98;
}

START_TEST(a_release_with_more_checks_than_fit_is_explained_by_its_last_ones)
{
    install("istio", "    iterations: 1000\n");
    opworld_run_for(&w, MINUTE);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = fill_and_fail;
    w.later_ms = MINUTE + 2000;
    opworld_run_for(&w, HALF_WAIT);
    ck_assert(opworld_events_hold(&w, REASON));
}
END_TEST

static const struct test tests[] = {
    GROUP("waits", .setup = recorded_setup, .teardown = recorded_teardown),
    TEST_EACH(a_long_wait_takes_no_memory_and_changes_no_explanation, waits),
    TEST(a_reader_of_every_tick_takes_about_20000),
    TEST(a_release_with_more_checks_than_fit_is_explained_by_its_last_ones),
};

int main(void)
{
    return suite_run("long_waits", tests, COUNT(tests));
}
