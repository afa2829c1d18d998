/* The last check and the course of a release, as the Canary's status carries them. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/last_check.h"
#include "tests/support/canary.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define BEGAN_MS 1714557610000 /* 2024-05-01T10:00:10Z */

static struct arena *arena;
static const struct spec *spec;
static cJSON *canary;

static void setup(void)
{
    static const char text[] =
        "{\"metadata\":{\"name\":\"shop\",\"namespace\":\"prod\"},\"spec\":{\"targetRef\":{"
        "\"kind\":"
        "\"Deployment\",\"name\":\"shop\"},\"service\":{\"port\":80},\"analysis\":{\"interval\":"
        "\"1m\",\"stepWeight\":10,\"metrics\":[{\"name\":\"request-success-rate\","
        "\"thresholdRange\":{\"min\":99}}]}},\"status\":{\"conditions\":[{\"type\":\"Promoted\"}]}"
        "}";

    arena = arena_new(0);
    canary = json_parse(text, strlen(text), NULL);
    spec = &canary_of(arena, canary)->spec;
}

static void teardown(void)
{
    json_free(canary);
    arena_free(arena);
}

/* A tick that tells one Event, and measures `rate` where that is not 0. */
static void tick(int64_t at_ms, const char *message, bool warning, double rate)
{
    struct tick_news news = {0};
    cJSON *values =
        rate != 0 ? build_object("request-success-rate", cJSON_CreateNumber(rate), NULL) : NULL;
    cJSON *conditions = json_at(canary, "status", "conditions", NULL), *condition;

    tick_news_add(&news, spec, message, warning);
    condition = last_check_build(canary, &news, values, at_ms);
    if (cJSON_GetArraySize(conditions) > 1)
        cJSON_DeleteItemFromArray(conditions, 1);
    cJSON_AddItemToArray(conditions, condition);
    json_free(values);
}

START_TEST(a_release_is_read_as_it_was_written)
{
    struct last_check c;
    double value = 0;

    tick(BEGAN_MS, "New revision detected! Scaling up shop.prod", false, 0);
    tick(BEGAN_MS + 60000, "Advance shop.prod canary weight 10", false, 99.98765);
    tick(BEGAN_MS + 120000, "Halt shop.prod advancement success rate 91.00% < 99%", true, 91);
    tick(BEGAN_MS + 180000, "Halt shop.prod advancement success rate 90.50% < 99%", true, 90.5);
    last_check_read(&c, arena, canary);
    ck_assert_str_eq(c.message, "Halt shop.prod advancement success rate 90.50% < 99%");
    ck_assert(c.warning);
    ck_assert_int_eq(c.at_ms, BEGAN_MS + 180000);
    ck_assert_int_eq(c.since_ms, BEGAN_MS + 120000); /* the same but for its numbers */
    ck_assert_int_eq(c.began_ms, BEGAN_MS);
    ck_assert_uint_eq(c.point_count, 4);
    ck_assert_int_eq(c.points[0].weight, 0);
    ck_assert_int_eq(c.points[3].weight, 10);
    ck_assert_int_eq(c.points[2].at_ms, BEGAN_MS + 120000);
    ck_assert(!last_check_value(&c, "request-success-rate", 0, &value));
    ck_assert(last_check_value(&c, "request-success-rate", 1, &value));
    ck_assert_double_eq(value, 99.988);
    ck_assert(last_check_value(&c, "request-success-rate", 3, &value));
    ck_assert_double_eq(value, 90.5);
    last_check_release(&c);
}
END_TEST

START_TEST(another_release_begins_a_course_of_its_own)
{
    struct last_check c;

    tick(BEGAN_MS, "New revision detected! Scaling up shop.prod", false, 0);
    tick(BEGAN_MS + 60000, "Advance shop.prod canary weight 10", false, 99);
    tick(BEGAN_MS + 90000, "New revision detected! Restarting analysis for shop.prod", false, 0);
    last_check_read(&c, arena, canary);
    ck_assert_uint_eq(c.point_count, 1);
    ck_assert_int_eq(c.began_ms, BEGAN_MS + 90000);
    ck_assert_int_eq(c.points[0].weight, 0);
    last_check_release(&c);
}
END_TEST

START_TEST(a_long_release_keeps_its_newest_steps)
{
    struct last_check c;
    double value;
    char *text;

    tick(BEGAN_MS, "New revision detected! Scaling up shop.prod", false, 0);
    for (int i = 1; i <= 3 * COURSE_POINTS_MAX; i++)
        tick(BEGAN_MS + i * 60000, "Halt shop.prod advancement success rate 91.00% < 99%", true,
             90 + i % 7);
    last_check_read(&c, arena, canary);
    ck_assert_uint_eq(c.point_count, 120); /* as limits.md says */
    ck_assert_int_eq(c.points[COURSE_POINTS_MAX - 1].at_ms,
                     BEGAN_MS + 3 * COURSE_POINTS_MAX * 60000);
    ck_assert(last_check_value(&c, "request-success-rate", COURSE_POINTS_MAX - 1, &value));
    ck_assert_double_eq(value, 90 + 3 * COURSE_POINTS_MAX % 7);
    last_check_release(&c);
    text = json_print(canary);
    ck_assert_uint_lt(strlen(text), 4096);
    free(text);
}
END_TEST

static const char *const strange[] = {
    "",
    "no course",
    "\n",
    "\n{}",
    "a\n[1]",
    "a\n{\"began\":5,\"seconds\":[0],\"weight\":[0]}",
    "a\n{\"began\":\"2024-05-01T10:00:10Z\",\"seconds\":[-1],\"weight\":[0]}",
    "a\n{\"began\":\"2024-05-01T10:00:10Z\",\"seconds\":[0],\"weight\":[1000]}",
    "a\n{\"began\":\"2024-05-01T10:00:10Z\",\"seconds\":[0,1],\"weight\":[0]}",
};

START_TEST(what_others_write_there_is_no_course)
{
    struct last_check c;
    double value;

    build_append(
        json_at(canary, "status", "conditions", NULL),
        build_object("type", build_str(LAST_CHECK_TYPE), "message", build_str(strange[_i]), NULL));
    last_check_read(&c, arena, canary);
    ck_assert_uint_eq(c.point_count, 0);
    ck_assert(!last_check_value(&c, "request-success-rate", 0, &value));
    last_check_release(&c);
    tick(BEGAN_MS, "Advance shop.prod canary weight 10", false, 99); /* and it is written over */
    last_check_read(&c, arena, canary);
    ck_assert_uint_ge(c.point_count, 1);
    ck_assert_int_eq(c.points[c.point_count - 1].weight, 10);
    last_check_release(&c);
}
END_TEST

static void release(struct opworld *w)
{
    opworld_set_image(w, "podinfo", "podinfo:2");
}

static void errors_begin(struct opworld *w)
{
    w->metric = 91;
}

/* A release of fifty steps, of which the API server gets half of the Events. */
START_TEST(the_status_tells_what_events_do_not)
{
    static const struct opworld_act acts[] = {{60000, release}, {465000, errors_begin}, {0, NULL}};
    struct opworld w;
    struct last_check c;

    opworld_init(&w, 1);
    w.metric = 100;
    w.hooks_allow = true;
    w.acts = acts;
    opworld_install(&w, "istio", "    maxWeight: 50\n    stepWeight: 1\n");
    opworld_run_for(&w, 475000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    ck_assert(!opworld_events_hold(&w, "91.00% < 99%"));
    last_check_read(&c, arena, simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"));
    ck_assert_ptr_nonnull(c.message);
    ck_assert_msg(strstr(c.message, "91.00% < 99%") != NULL, "%s", c.message);
    ck_assert_uint_gt(c.point_count, 30);
    for (uint32_t i = 3; i + 2 < c.point_count; i++)
        ck_assert_int_eq(c.points[i].weight, c.points[i - 1].weight + 1);
    last_check_release(&c);
    opworld_release(&w);
}
END_TEST

static void slow_primary(struct opworld *w)
{
    opworld_patch(w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"minReadySeconds\":15}}");
    release(w);
}

/* Neither a wait for the primary's pods before the end, nor a webhook after it, has the last word.
 */
START_TEST(an_ended_release_keeps_what_decided_it)
{
    static const struct opworld_act acts[] = {{60000, slow_primary}, {0, NULL}};
    struct opworld w;
    struct last_check c;

    opworld_init(&w, 1);
    w.metric = _i ? 100 : 91;
    w.hooks_allow = true;
    w.acts = acts;
    opworld_install(&w, "kubernetes", OPWORLD_BLUE_GREEN);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"after\",\"type\":"
                  "\"post-rollout\",\"url\":\"http://hook/\"}]}}}");
    opworld_run_for(&w, 400000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i ? "Succeeded" : "Failed");
    last_check_read(&c, arena, simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"));
    ck_assert_ptr_nonnull(c.message);
    ck_assert_msg(strstr(c.message, _i ? "Promotion completed" : "was 91%") != NULL, "%s",
                  c.message);
    ck_assert_int_eq(c.warning, !_i);
    last_check_release(&c);
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    GROUP("last_check", .setup = setup, .teardown = teardown),
    TEST(a_release_is_read_as_it_was_written),
    TEST(another_release_begins_a_course_of_its_own),
    TEST(a_long_release_keeps_its_newest_steps),
    TEST_EACH(what_others_write_there_is_no_course, strange),
    TEST(the_status_tells_what_events_do_not),
    TEST_TIMES(an_ended_release_keeps_what_decided_it, 2),
};

int main(void)
{
    return suite_run("last_check", tests, COUNT(tests));
}
