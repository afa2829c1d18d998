/*
 * What `status`, `why`, `replay` and `scenario` make of the rules of engine/counted.h. The real
 * operator runs and records each release. It checks every minute, at 20% and at 40%.
 */
#include <check.h>
#include <sqlite3.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/scenario_of.h"
#include "adapters/flight/why.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"
#include "tests/support/user.h"
#include "tools/replay/recorded.h"

#define SPELLS_MAX 4
#define FOR_GOOD 1000

/* What the store answers in so many checks, for any window. The last spell has no end. */
struct spell {
    int checks;
    double requests, errors, primary_requests;
};

static const struct spell *spells;
static const char *interval;
static bool refuses_counts;
static struct http_client web;
static int64_t first_check_ms;

/* ---- the store ---- */

static int respond(struct http_response *ret, double value, bool has_value)
{
    struct strbuf body = STRBUF_INIT;
    int rc;

    strbuf_adds(&body, "{\"data\":{\"result\":[");
    if (has_value)
        strbuf_addf(&body, "{\"value\":[%lld,\"%.3f\"]}", (long long)(w.start_ms + w.now_ms) / 1000,
                    value);
    strbuf_adds(&body, "]}}");
    rc = http_response_fill(ret, 200, NULL, 0, strbuf_str(&body), body.len);
    strbuf_release(&body);
    return rc;
}

static const struct spell *present_spell(void)
{
    const ms_t interval_ms = strcmp(interval, "1m") == 0 ? MINUTE_MS : 10 * SECOND_MS;
    const struct spell *s = spells;
    int64_t check;

    first_check_ms = first_check_ms ? first_check_ms : w.now_ms;
    for (check = (w.now_ms - first_check_ms + SECOND_MS) / interval_ms; check >= s->checks; s++)
        check -= s->checks;
    return s;
}

static int store(void *self, const struct http_request *req, struct http_response *ret)
{
    const char *query = req->body ? req->body : req->url;
    const struct spell *s;

    if (!strstr(req->url, "/api/v1/query") || !strstr(query, "podinfo") ||
        strstr(query, "timestamp"))
        return web.perform(self, req, ret);
    memset(ret, 0, sizeof *ret);
    if (refuses_counts && strstr(query, "last_over_time"))
        return http_response_fill(ret, 422, NULL, 0, "too many samples",
                                  strlen("too many samples"));
    s = present_spell();
    if (!strstr(query, "%2F"))
        return strstr(query, "-primary") ? respond(ret, s->primary_requests, true)
                                         : respond(ret, s->requests, true);
    if (strstr(query, "-primary"))
        return respond(ret, 100, s->primary_requests > 0);
    return respond(ret, 100 - 100 * s->errors / s->requests, s->requests > 0);
}

static void prepare(const struct spell *script, const char *every)
{
    struct strbuf patch = STRBUF_INIT;

    spells = script;
    interval = every;
    web = w.web;
    w.web.perform = store;
    w.metric = 100;
    w.hooks_allow = true;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    strbuf_addf(&patch, "{\"spec\":{\"analysis\":{\"interval\":\"%s\",\"threshold\":4}}}", every);
    opworld_patch(&w, USER_CANARY, strbuf_str(&patch));
    strbuf_release(&patch);
}

static void expect_in(const char *whole, const char *words)
{
    ck_assert_msg(strstr(whole, words), "no '%s' in:\n%.3000s", words, whole);
}

/* ---- status ---- */

/* clang-format off */
static const struct shown {
    struct spell spells[SPELLS_MAX];
    const char *wait, *limit;
} shown[] = {
    {{{FOR_GOOD, 51, 0, 80}}, "more requests before its verdict (51 of 100 requests)", "at most 13m more"},
    {{{FOR_GOOD, 50, 1, 80}}, "step 2 of 2", "; one bad request fails no check"},
    {{{FOR_GOOD, 51, 1, 80}}, "more requests before its verdict (51 of 100 requests)", "at most 13m more"},
    {{{1, 500, 0, 900}, {1, 500, 50, 900}, {FOR_GOOD, 51, 0, 80}}, "(51 of 200 requests)", "at most 59m more"},
    /* Without any request, the deadline of ten minutes follows. */
    {{{FOR_GOOD, 0, 0, 1}}, "waits for more requests", "deadline in 23m)"},
};
/* clang-format on */
static const struct shown *tried;

static void look_at_wait(void)
{
    user_awaits("Initialized");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits(tried->wait);
    user_waits(2 * SECOND_MS);
    expect_in(user_status(), tried->limit);
    ck_assert_msg(!strstr(user_status(), "no series"), "%s", user_status());
    ck_assert_msg(!strstr(user_status(), "✗"), "%s", user_status());
}

START_TEST(status_shows_each_wait_with_its_limit)
{
    tried = &shown[_i];
    prepare(tried->spells, "1m");
    user_acts(&w, look_at_wait);
}
END_TEST

static void look_at_short_waits(void)
{
    user_awaits("Initialized");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("(no value yet)");
    user_awaits("a whole good window after a failed check");
    expect_in(user_status(), "; at most 4");
    expect_in(user_status(), "- request-success-rate  100%");
    user_awaits("Succeeded");
}

START_TEST(status_names_the_waits_for_a_first_value_and_for_a_window)
{
    prepare((const struct spell[]){{2, 0, 0, 900}, {1, 500, 50, 900}, {FOR_GOOD, 500, 0, 900}},
            "10s");
    user_acts(&w, look_at_short_waits);
}
END_TEST

static void lose_traffic_in_last_wait(void)
{
    user_awaits("Initialized");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("51 of 100 requests");
    user_waits(5 * MINUTE_MS);
    expect_in(user_status(), "51 of 100 requests");
    user_awaits("Succeeded");
}

START_TEST(status_keeps_the_count_when_the_traffic_ends)
{
    prepare((const struct spell[]){{2, 51, 0, 80}, {FOR_GOOD, 0, 0, 0}}, "1m");
    user_acts(&w, lose_traffic_in_last_wait);
}
END_TEST

/* ---- the record ---- */

/* clang-format off */
static const struct recorded {
    const char *interval;
    struct spell spells[SPELLS_MAX];
    const char *phase, *why, *more;
    bool refuses_counts;
} recorded[] = {
    {"1m", {{1, 30, 1, 99}, {FOR_GOOD, 500, 0, 900}}, "Succeeded",
     "no check failed; one bad request was forgiven in 1 check of request-success-rate", "", false},
    {"1m", {{5, 51, 0, 80}, {FOR_GOOD, 500, 0, 900}}, "Succeeded", "no check failed", "", false},
    {"1m", {{FOR_GOOD, 51, 0, 80}}, "Succeeded", "passed on few requests, because the wait", "", false},
    {"1m", {{2, 51, 0, 80}, {FOR_GOOD, 0, 0, 0}}, "Succeeded", "passed on few requests", "", false},
    /* Chance explains twelve empty checks, which are more than the deadline allows. */
    {"1m", {{12, 0, 0, 1}, {FOR_GOOD, 500, 0, 900}}, "Succeeded", "no check failed", "", false},
    {"1m", {{3, 0, 0, 0}, {FOR_GOOD, 500, 0, 900}}, "Succeeded", "no check failed", "", false},
    {"1m", {{FOR_GOOD, 0, 0, 0}}, "Failed", "no check was completed for too long", "", false},
    {"10s", {{1, 500, 50, 900}, {FOR_GOOD, 500, 0, 900}}, "Succeeded", "90% where", "over 1m;", false},
    {"10s", {{FOR_GOOD, 500, 50, 900}}, "Failed", ", over 10s;", "[10s]", false},
    {"10s", {{2, 0, 0, 900}, {FOR_GOOD, 500, 500, 900}}, "Failed",
     "in 2 checks; 2 earlier checks had waited for its first value, and failed too", "", false},
    {"1m", {{FOR_GOOD, 500, 50, 900}}, "Failed", "in 4 checks", "rate(", true},
};
/* clang-format on */

struct findings {
    struct strbuf why;
    int releases;
};

static bool examine_first(void *ctx, const struct recorded_release *r)
{
    struct findings *f = ctx;
    const struct why_about about = {
        .ns = r->ns, .name = r->name, .ending = r->ending, .is_whole = r->is_whole};
    struct strbuf scenario = STRBUF_INIT;
    struct arena *arena;

    if (!r->is_release)
        return true;
    f->releases++;
    arena = arena_new(0);
    strbuf_adds(&f->why, why_explain(r->ticks, &about, arena)->sentence);
    why_print(why_explain(r->ticks, &about, arena), WHY_TEXT, NULL, &f->why);
    ck_assert_pstr_eq(scenario_of(r, false, arena, &scenario), NULL);
    ck_assert_msg(recorded_plays("scenario", &scenario, arena), "%.3000s", strbuf_str(&scenario));
    strbuf_release(&scenario);
    arena_free(arena);
    return false;
}

START_TEST(a_recorded_release_is_explained_replayed_and_simulated_alike)
{
    const struct recorded *r = &recorded[_i];
    struct findings f = {.why = STRBUF_INIT};
    struct sqlite3 *db;
    char error[300];

    start_recording((struct flight_options){0});
    refuses_counts = r->refuses_counts;
    prepare(r->spells, r->interval);
    opworld_run_for(&w, 3 * MINUTE_MS);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 21 * MINUTE_MS);
    stop_recording();
    ck_assert_int_eq(decide_again(error, sizeof error), 0);
    ck_assert_uint_eq(recorded_replay.different, 0);
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof error), 0);
    ck_assert_int_eq(releases_read(db, &(struct replay_choice){.every_tick = true}, examine_first,
                                   &f, error, sizeof error),
                     0);
    ck_assert_int_eq(f.releases, 1);
    expect_in(strbuf_str(&f.why),
              strcmp(r->phase, "Failed") == 0 ? "was rolled back" : "was promoted");
    expect_in(strbuf_str(&f.why), r->why);
    expect_in(strbuf_str(&f.why), r->more);
    ck_assert(!r->refuses_counts || !strstr(strbuf_str(&f.why), "last_over_time"));
    sqlite3_close(db);
    strbuf_release(&f.why);
}
END_TEST

static void setup(void)
{
    recorded_setup();
    refuses_counts = false;
    first_check_ms = 0;
}

static const struct test tests[] = {
    GROUP("commands", .setup = setup, .teardown = recorded_teardown, .timeout_s = 120),
    TEST_EACH(status_shows_each_wait_with_its_limit, shown),
    TEST(status_names_the_waits_for_a_first_value_and_for_a_window),
    TEST(status_keeps_the_count_when_the_traffic_ends),
    TEST_EACH(a_recorded_release_is_explained_replayed_and_simulated_alike, recorded),
};

int main(void)
{
    return suite_run("counted commands", tests, COUNT(tests));
}
