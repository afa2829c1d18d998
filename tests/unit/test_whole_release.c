/* The operator with annotated Canaries: killed at any request, and decided again from its record.
 */
#include <sqlite3.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/scenario_of.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"

static const char *primary_image(void)
{
    const cJSON *primary = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");

    return json_text(json_at(primary, "spec", "template", "spec", "containers", NULL)->child,
                     "image");
}

static void release(const char *annotation, const char *value)
{
    install("istio", STEPS);
    opworld_annotate(&w, annotation, value);
    w.metric = 100;
    opworld_run(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void fail_from_now(struct opworld *v)
{
    v->metric = 50;
}

static void revert(struct opworld *v)
{
    ck_assert_str_eq(primary_image(), "podinfo:2");
    fail_from_now(v);
    opworld_set_image(v, "podinfo", "podinfo:1");
}

/* Without its annotation each release is promoted by 100 s, and the new version stays. */
static const struct {
    const char *annotation, *value;
    void (*at_110s)(struct opworld *v);
    const char *phase;
} releases[] = {
    {"step-lengths", "20=40s, 40=1m", fail_from_now, "Failed"},
    {"watch", "80s", fail_from_now, "Failed"},
    {"quick-revert", "1h", revert, "Succeeded"},
    {"window", "00:02-01:00", fail_from_now, "Failed"},
};

/* Was the operator killed? It is at its `request`-th request of the release; 0 = never. */
static bool live(int i, uint64_t request)
{
    static struct opworld_act acts[2];
    bool killed;

    release(releases[i].annotation, releases[i].value);
    acts[0] = (struct opworld_act){110000, releases[i].at_110s};
    w.acts = acts;
    w.kill_at = request ? w.requests + request : 0;
    w.kill_after = w.ends_when_dead = true;
    killed = opworld_run(&w, 200000);
    w.kill_at = 0;
    if (killed)
        opworld_run(&w, 220000);
    ck_assert_msg(strcmp(opworld_status(&w, "podinfo", "phase"), releases[i].phase) == 0 &&
                      strcmp(primary_image(), "podinfo:1") == 0,
                  "%s, killed at request %d: %s with %s", releases[i].annotation, (int)request,
                  opworld_status(&w, "podinfo", "phase"), primary_image());
    return killed;
}

START_TEST(the_old_version_serves_in_the_end_wherever_the_operator_is_killed)
{
    uint64_t request = 1;

    while (live(_i, request++)) {
        opworld_release(&w);
        opworld_init(&w, 11);
    }
    ck_assert_uint_gt(request, 20);
}
END_TEST

START_TEST(the_record_is_decided_again_the_same)
{
    start_recording((struct flight_options){0});
    live(_i, 0);
    stop_recording();
    expect_all_the_same();
}
END_TEST

static bool write_scenario(void *out, const struct recorded_release *r)
{
    struct arena *arena = arena_new(0);

    if (r->is_release)
        ck_assert_pstr_eq(scenario_of(r, true, arena, out), NULL);
    arena_free(arena);
    return true;
}

/* One tick waits, one starts the pods, one takes the first step, and two fail. */
START_TEST(the_wait_for_a_window_is_read_as_one_tick)
{
    struct strbuf scenario = STRBUF_INIT;
    struct sqlite3 *db;
    char error[300];

    start_recording((struct flight_options){0});
    live(COUNT(releases) - 1, 0);
    stop_recording();
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &(struct replay_choice){0}, write_scenario, &scenario, error,
                                   sizeof(error)),
                     0);
    sqlite3_close(db);
    ck_assert_msg(strstr(strbuf_str(&scenario), "2026-01-01T00:01:5") &&
                      strstr(strbuf_str(&scenario), "finished: 40s"),
                  "%s", strbuf_str(&scenario));
    strbuf_release(&scenario);
}
END_TEST

static const struct test tests[] = {
    GROUP("operator", .setup = recorded_setup, .teardown = recorded_teardown),
    TEST_EACH(the_old_version_serves_in_the_end_wherever_the_operator_is_killed, releases),
    TEST_EACH(the_record_is_decided_again_the_same, releases),
    TEST(the_wait_for_a_window_is_read_as_one_tick),
};

int main(void)
{
    return suite_run("whole_release", tests, COUNT(tests));
}
