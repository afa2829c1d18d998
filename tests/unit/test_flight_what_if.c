/*
 * What a flight record is asked afterwards: what another spec would have done, why a release ended
 * as it did, and what a new program would start.
 */
#include <check.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/flight/releases.h"
#include "adapters/flight/scenario_of.h"
#include "adapters/flight/upgrade.h"
#include "adapters/flight/why.h"
#include "adapters/manifest/canary.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"
#include "tools/replay/recorded.h"

/* ---- as it would have been ---- */

static struct {
    struct replay_outcome outcome;
    struct strbuf lines;
} told;

static void on_line(void *ctx, char side, int64_t at_ms, const char *phase, const char *message)
{
    (void)ctx;
    (void)at_ms;
    strbuf_addf(&told.lines, "%c %s: %s\n", side, phase, message);
}

static void on_outcome(void *ctx, const struct replay_outcome *outcome)
{
    (void)ctx;
    told.outcome = *outcome;
    told.outcome.undecided = outcome->undecided ? "undecided" : NULL;
}

struct set {
    const char *member;
    cJSON *value;
};

static const char *set_one(void *ctx, cJSON *canary, struct arena *arena)
{
    const struct set *s = ctx;

    (void)arena;
    if (s->member)
        json_set(json_at(canary, "spec", "analysis", NULL), s->member, json_copy(s->value));
    return NULL;
}

static void ask_what_if(const char *member, const char *value, bool assume_last)
{
    struct set set = {member, member ? json_parse(value, strlen(value), NULL) : NULL};
    struct replay_change change = {.change = set_one, .ctx = &set, .assume_last = assume_last};
    struct replay_choice all = {0};
    struct sqlite3 *db;
    char error[600];
    int rc;

    strbuf_release(&told.lines);
    memset(&told, 0, sizeof(told));
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    rc = replay_whatif(db, &all, &change, on_line, on_outcome, NULL, error, sizeof(error));
    sqlite3_close(db);
    json_free(set.value);
    ck_assert_msg(rc == 0, "%s", error);
}

START_TEST(with_nothing_changed_both_stories_are_one)
{
    const struct flown *f = &flights[_i];

    fly(f->provider, f->strategy, f->metric);
    ask_what_if(NULL, NULL, false);
    ck_assert_ptr_null(strstr(strbuf_str(&told.lines), "\n+"));
    ck_assert_ptr_null(strstr(strbuf_str(&told.lines), "\n-"));
    ck_assert_ptr_null(told.outcome.undecided);
    ck_assert_uint_eq(told.outcome.carried, 0);
    ck_assert_uint_eq(told.outcome.taken_for_done, 0);
    ck_assert_int_eq(told.outcome.changed.phase, told.outcome.recorded.phase);
}
END_TEST

START_TEST(a_lower_threshold_rolls_back_earlier)
{
    fly("istio", STEPS, 50);
    ask_what_if("threshold", "1", false);
    ck_assert_int_eq(told.outcome.recorded.phase, PHASE_FAILED);
    ck_assert_int_eq(told.outcome.changed.phase, PHASE_FAILED);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&told.lines),
                                 "+ Progressing: Rolling back podinfo.test failed checks threshold "
                                 "reached 1"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&told.lines),
                                 "- Progressing: Rolling back podinfo.test failed checks threshold "
                                 "reached 2"));
}
END_TEST

/* The recorded rollout ended at two failed checks. What a third would have said was asked for
 * information, a fourth takes that for as fresh; a fifth nobody knows. */
START_TEST(where_nobody_had_asked_the_story_ends)
{
    fly("istio", STEPS, 50);
    ask_what_if("threshold", "9", false);
    ck_assert_int_eq(told.outcome.changed.phase, PHASE_PROGRESSING);
    ck_assert_int_eq(told.outcome.changed.failed_checks, 2); /* as many as were measured */
    ck_assert_ptr_null(strstr(strbuf_str(&told.lines), "+ Failed"));
}
END_TEST

START_TEST(bigger_steps_take_fewer_ticks)
{
    fly("istio", STEPS, 100);
    ask_what_if("stepWeight", "40", false);
    ck_assert_int_eq(told.outcome.changed.phase, PHASE_SUCCEEDED);
    ck_assert_ptr_nonnull(
        strstr(strbuf_str(&told.lines), "+ Progressing: Advance podinfo.test canary weight 40"));
    ck_assert_ptr_nonnull(
        strstr(strbuf_str(&told.lines), "- Progressing: Advance podinfo.test canary weight 20"));
    ck_assert_int_lt(told.outcome.changed.at_ms, told.outcome.recorded.at_ms + 1);
}
END_TEST

static void lose_some_requests(struct opworld *world)
{
    world->metric = 99.2;
}

/* Only the last check breaks the new bound. In the record's next tick, the primary is promoted. */
START_TEST(a_recorded_promotion_does_not_pass_a_check_that_now_fails)
{
    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = lose_some_requests;
    w.later_ms = 25000;
    opworld_run_for(&w, 200000);
    stop_recording();
    ck_assert_int_eq(sql_int("SELECT count(*) FROM checks WHERE value = 99.2"), 1);
    ask_what_if("metrics",
                "[{\"name\":\"request-success-rate\",\"thresholdRange\":{\"min\":99.9}}]", false);
    ck_assert_int_eq(told.outcome.recorded.phase, PHASE_SUCCEEDED);
    ck_assert_int_ne(told.outcome.changed.phase, PHASE_SUCCEEDED);
    ck_assert_uint_eq(told.outcome.flipped + told.outcome.unknown, 1);
}
END_TEST

START_TEST(a_deploy_of_an_image_and_a_config_is_one_release)
{
    start_recording((struct flight_options){0});
    opworld_install(&w, "istio", STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/settings", "{\"data\":{\"new\":\"1\"}}");
    opworld_run_for(&w, 200000);
    stop_recording();
    ask_what_if(NULL, NULL, false);
    ck_assert_ptr_null(strstr(strbuf_str(&told.lines), "\n+"));
    ck_assert_ptr_null(strstr(strbuf_str(&told.lines), "\n-"));
    ck_assert_int_eq(told.outcome.changed.phase, PHASE_SUCCEEDED);
    ck_assert_int_eq(told.outcome.changed.at_ms, told.outcome.recorded.at_ms);
}
END_TEST

static const struct {
    const char *metric; /* its members besides the name and the bound, with ' for " */
    bool is_known;
} edited_metrics[] = {
    {"'query':'avg(up{a=~{{variables.a}}})','templateVariables':{'a':'1','token':'hush-hush'}",
     true},
    {"'query':'min(up{a=~{{ variables.a }}})','templateVariables':{'a':'1','token':'hush-hush'}",
     false},
    {"'query':'avg(up{a=~{{ variables.a }}})','templateVariables':{'a':'2','token':'hush-hush'}",
     false},
    {"'templateRef':{'name':'up'},'templateVariables':{'a':'1','token':'hush-hush'}", false},
};

static const char *list_of_one_metric(struct arena *arena, const char *members)
{
    return text_replaced(
        arena, arena_printf(arena, "[{'name':'up','thresholdRange':{'min':99},%s}]", members), "'",
        "\"");
}

START_TEST(the_values_of_one_query_do_not_answer_another)
{
    struct arena *arena = arena_new(0);
    const char *recorded =
        list_of_one_metric(arena, "'query':'avg(up{a=~{{ variables.a }}})',"
                                  "'templateVariables':{'a':'1','token':'hush-hush'}");

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  arena_printf(arena, "{\"spec\":{\"analysis\":{\"metrics\":%s}}}", recorded));
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    stop_recording();
    ck_assert_int_eq(sql_int("SELECT count(*) FROM specs WHERE canary LIKE '%(secret)%'"), 1);
    ask_what_if("metrics", list_of_one_metric(arena, edited_metrics[_i].metric), false);
    ck_assert_int_eq(told.outcome.recorded.phase, PHASE_SUCCEEDED);
    ck_assert_uint_eq(told.outcome.flipped, 0);
    ck_assert_uint_eq(told.outcome.unknown, !edited_metrics[_i].is_known);
    arena_free(arena);
}
END_TEST

/* ---- explained ---- */

static char *sentence;

static bool explain(void *ctx, const struct recorded_release *r)
{
    struct arena *arena = ctx;
    struct why *why = why_explain(r->ticks,
                                  &(struct why_about){.ns = r->ns,
                                                      .name = r->name,
                                                      .ending = r->ending,
                                                      .began_ms = r->began_ms,
                                                      .is_whole = r->is_whole},
                                  arena);

    ck_assert_ptr_nonnull(why);
    sentence = arena_strdup(arena, why->sentence);
    return true;
}

static void release_a_bad_one(struct opworld *world)
{
    world->metric = 50;
    opworld_set_image(world, "podinfo", "podinfo:3");
}

/* Only the record's sentence goes on to say which looser bound would have helped. */
static void an_event_gives_the_cause(struct arena *arena, const char *of_record)
{
    const char *cause = arena_strndup(arena, of_record, strcspn(of_record, ";"));

    ck_assert_msg(opworld_events_hold(&w, cause), "no Event says: %s", cause);
    ck_assert(!opworld_events_hold(&w, "; a minimum of"));
}

/* One cause, whoever gives it: the operator as it rolls back, or its record later. */
START_TEST(the_event_says_what_the_record_says)
{
    struct arena *arena = arena_new(0);
    struct replay_choice all = {0};
    struct sqlite3 *db;
    char error[600];

    fly("istio", STEPS, 98);
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &all, explain, arena, error, sizeof(error)), 0);
    sqlite3_close(db);
    ck_assert_ptr_nonnull(strstr(sentence, "a minimum of 98% would have let it reach "));
    an_event_gives_the_cause(arena, sentence);
    arena_free(arena);
}
END_TEST

static const char *explain_record(struct arena *arena)
{
    struct replay_choice all = {0};
    struct sqlite3 *db;
    char error[600];

    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &all, explain, arena, error, sizeof(error)), 0);
    sqlite3_close(db);
    return sentence;
}

/* What replaces a release under way is one of its own. */
START_TEST(a_release_on_top_of_another_is_explained)
{
    struct arena *arena = arena_new(0);

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = release_a_bad_one;
    w.later_ms = 25000;
    opworld_run_for(&w, 200000);
    stop_recording();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_ptr_nonnull(strstr(explain_record(arena), "request-success-rate was 50%"));
    an_event_gives_the_cause(arena, sentence);
    arena_free(arena);
}
END_TEST

static bool add_ending(void *ctx, const struct recorded_release *r)
{
    if (r->is_release)
        strbuf_addf(ctx, "%s; ", ending_name(r->ending));
    return true;
}

START_TEST(a_version_that_waits_at_its_gate_ends_the_release_that_it_replaces)
{
    struct strbuf endings = STRBUF_INIT;
    struct replay_choice all = {0};
    struct sqlite3 *db;
    char error[600];

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    w.hooks_allow = false;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Waiting");
    w.hooks_allow = true;
    opworld_run_for(&w, 200000);
    stop_recording();
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &all, add_ending, &endings, error, sizeof(error)), 0);
    sqlite3_close(db);
    ck_assert_str_eq(strbuf_str(&endings), "replaced; promoted; ");
    strbuf_release(&endings);
}
END_TEST

/* The last step counts, though no check has seen it yet. */
START_TEST(a_release_under_way_tells_its_weight)
{
    struct arena *arena = arena_new(0);

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    stop_recording();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    ck_assert_str_eq(explain_record(arena), "podinfo.test is under way at 40% of the traffic");
    arena_free(arena);
}
END_TEST

/* The ticks that are left still say why, and how many checks are missing. */
START_TEST(a_record_with_a_gap_is_explained)
{
    struct arena *arena = arena_new(0);

    fly("istio", STEPS, 50);
    sql("DELETE FROM ticks WHERE tick = (SELECT min(tick) FROM events WHERE event = 'M_RATE_LOW')");
    ck_assert_ptr_nonnull(
        strstr(explain_record(arena),
               "request-success-rate was 50% where at least 99% is required, in 1 check"
               "; 1 more is not in the record"));
    arena_free(arena);
}
END_TEST

static void recover(struct opworld *world)
{
    world->metric = 100;
}

/* The tick of the failed check has expired, or another leader has recorded it. */
START_TEST(a_failed_check_before_the_record_is_not_denied)
{
    struct arena *arena = arena_new(0);

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_run_for(&w, 60000);
    w.metric = 50;
    w.later = recover;
    w.later_ms = 25000;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    stop_recording();
    sql("DELETE FROM ticks WHERE tick <= (SELECT tick FROM events WHERE event = 'M_RATE_LOW')");
    ck_assert_str_eq(explain_record(arena), "podinfo.test was promoted, though 1 check failed");
    arena_free(arena);
}
END_TEST

static const char two_metrics[] =
    "{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"request-success-rate\",\"thresholdRange\":{"
    "\"min\":60},\"interval\":\"1m\"},{\"name\":\"queue\",\"query\":\"avg(queue)\","
    "\"thresholdRange\":{\"max\":20},\"interval\":\"1m\"}]}}}";

/* A release of which both metrics are bad. */
static void fly_with_two_metrics(void)
{
    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", two_metrics);
    opworld_run_for(&w, 60000);
    w.metric = 50;
    w.primary_metric = 100;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    stop_recording();
}

/* The first metric fails, so the engine never asks the second one; the record knows it all the
 * same, and no tick came later for that. */
START_TEST(what_the_engine_did_not_ask_is_in_the_record)
{
    struct arena *arena = arena_new(0);
    struct replay_choice all = {0};
    struct sqlite3 *db;
    char error[600];

    fly_with_two_metrics();
    expect_all_the_same();
    ck_assert_int_eq(sql_int("SELECT count(*) FROM checks WHERE metric = 'queue' AND counted"), 0);
    /* of both failed checks */
    ck_assert_int_eq(sql_int("SELECT count(*) FROM checks WHERE metric = 'queue' AND value = 50"),
                     2);
    ck_assert_int_eq(sql_int("SELECT count(*) FROM checks WHERE NOT counted"), 2);
    ck_assert_int_eq(
        sql_int("SELECT max(at_ms) - min(at_ms) FROM asides WHERE ask LIKE '%metric%'"), 10000);
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &all, explain, arena, error, sizeof(error)), 0);
    sqlite3_close(db);
    ck_assert_msg(strstr(sentence,
                         "a minimum of 50%, together with a maximum of 50 for queue, would "
                         "have let it reach 40%, which was not measured") != NULL,
                  "%s", sentence);
    an_event_gives_the_cause(arena, sentence);
    arena_free(arena);
}
END_TEST

static bool keep_start(void *ctx, const struct recorded_release *r)
{
    int64_t *began_ms = ctx;

    if (r->is_release)
        began_ms[began_ms[0] != 0] = r->began_ms; /* of the first, and of the last */
    return true;
}

START_TEST(a_long_record_is_read_from_near_its_end)
{
    struct replay_choice choice = {.ns = "test", .name = "podinfo"};
    int64_t all[2] = {0}, near[2] = {0};
    char error[600], image[32];
    struct sqlite3 *db;

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    for (int i = 2; i < 40; i++) {
        /* Each release must end, and its first step may wait for the metrics' window of 1m. */
        opworld_run_for(&w, 130000);
        snprintf(image, sizeof image, "podinfo:%d", i);
        opworld_set_image(&w, "podinfo", image);
    }
    stop_recording();
    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_int_eq(releases_read(db, &choice, keep_start, all, error, sizeof(error)), 0);
    releases_skip_old(db, &choice, 0);
    ck_assert_int_eq(releases_read(db, &choice, keep_start, near, error, sizeof(error)), 0);
    ck_assert_int_gt(near[0], all[0]);
    ck_assert_int_eq(near[1], all[1]);
    releases_skip_old(db, &choice, all[0]);
    ck_assert_int_eq(choice.first_tick, 0);
    sqlite3_close(db);
}
END_TEST

/* A metric server that hangs does not hold up the next tick. */
START_TEST(nothing_waits_for_what_is_asked_for_information)
{
    static const char pace[] = "SELECT max(n.at_ms - t.at_ms) FROM ticks AS t JOIN ticks AS n ON "
                               "n.tick = t.tick + 1 WHERE t.phase = 'Progressing'";

    w.slow_query = "queue";
    fly_with_two_metrics();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_int_eq(sql_int("SELECT count(*) FROM checks WHERE metric = 'queue'"), 0);
    ck_assert_int_ge(sql_int(pace), 10000);
    ck_assert_int_le(sql_int(pace), 10100);
}
END_TEST

static void abort_it(struct opworld *world)
{
    opworld_command(world, "abort");
}

START_TEST(a_persons_command_does_not_wait_for_it_either)
{
    static const char wish[] =
        "SELECT at_ms - (SELECT min(at_ms) FROM ticks) FROM ticks WHERE kind = "
        "'command' AND after LIKE '%Failed%'";

    start_recording((struct flight_options){0});
    install("istio", STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", two_metrics);
    opworld_run_for(&w, 60000);
    w.metric = 50;
    w.slow_query = "queue";
    w.later = abort_it;
    w.later_ms = 21000; /* a second after the first failed check, of which the rest hangs */
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 29000);
    stop_recording();
    ck_assert_int_ge(sql_int(wish), 80900);
    ck_assert_int_le(sql_int(wish), 81700);
}
END_TEST

/* ---- the day of an upgrade ---- */

static void on_start(void *ctx, const char *ns, const char *name, const char *why)
{
    struct strbuf *told_of = ctx;

    strbuf_addf(told_of, "%s/%s: %s", ns, name, why);
}

static struct upgrade_report look_ahead(struct strbuf *told_of)
{
    struct replay_choice all = {0};
    struct upgrade_report report;
    struct sqlite3 *db;
    char error[600] = "";

    ck_assert_int_eq(flight_open_read(path, &db, error, sizeof(error)), 0);
    ck_assert_msg(upgrade_check(db, &all, on_start, told_of, &report, error, sizeof(error)) == 0,
                  "%s", error);
    sqlite3_close(db);
    return report;
}

/* The record's own program would start nothing; one that makes another hash of the target would,
 * whatever the last release came to. */
START_TEST(an_upgrade_that_would_start_rollouts_is_found)
{
    const struct flown *f = &flights[_i];
    struct strbuf told_of = STRBUF_INIT;
    struct upgrade_report report;

    fly(f->provider, f->strategy, f->metric);
    report = look_ahead(&told_of);
    ck_assert_msg(report.canaries == 1 && report.starts == 0 && report.unhashed == 0 &&
                      report.undecided == 0,
                  "%s", strbuf_str(&told_of));
    sql("UPDATE asides SET answer = replace(answer, '\"hash\":\"', '\"hash\":\"x') WHERE ask LIKE "
        "'%target%'");
    report = look_ahead(&told_of);
    ck_assert_uint_eq(report.starts, 1);
    ck_assert_str_eq(strbuf_str(&told_of),
                     "test/podinfo: this program hashes the same target differently");
    strbuf_release(&told_of);
}
END_TEST

/* The next process says what one would that had seen it all. _i = 1: an edit comes in between. */
START_TEST(what_an_earlier_process_saw_is_told)
{
    install("istio", STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"analysis\":{\"threshold\":4}}}");
    opworld_run_for(&w, 60000);
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    ck_assert(opworld_events_hold(&w, "success rate 50.00% < 99%"));
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    w.metric = 60;
    opworld_run_for(&w, 10000);
    if (_i == 1)
        opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                      "{\"spec\":{\"analysis\":{\"maxWeight\":60}}}");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert(opworld_events_hold(&w, "request-success-rate was between 50% and 60% where at least "
                                      "99% is required, in 4 checks"));
    ck_assert(!opworld_events_hold(&w, "had failed before"));
}
END_TEST

/* Nobody's Canary has no name of anybody's, and judges its metrics as the recorded one. */
START_TEST(a_canary_without_names_judges_as_before)
{
    static const char text[] =
        "{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\",\"metadata\":{\"name\":"
        "\"shop\",\"annotations\":{\"team\":\"shop\",\"coalmine.dev/metric-error-budget\":\"7\","
        "\"coalmine.dev/judge.shop-orders\":\"anytime alpha=0.02\","
        "\"coalmine.dev/judge-requests.shop-orders\":\"sum(shop)\","
        "\"coalmine.dev/judge-errors.shop-orders\":\"sum(shop{failed='yes'})\"}},"
        "\"spec\":{\"provider\":\"istio\",\"targetRef\":{\"kind\":\"Deployment\",\"name\":\"shop\"}"
        ","
        "\"service\":{\"port\":80},\"analysis\":{\"interval\":\"1m\",\"stepWeight\":10,"
        "\"maxWeight\":50,\"threshold\":5,\"metrics\":[{\"name\":\"shop-orders\",\"interval\":"
        "\"1m\",\"query\":\"sum(shop)\",\"thresholdRange\":{\"min\":99}}]}}}";
    struct canary_options options = {.deviations = PROFILE_DEFAULT};
    struct arena *arena = arena_new(0);
    struct diags diags;
    struct canary canary;
    cJSON *was = json_parse(text, strlen(text), NULL),
          *nobody = anonymous_canary(was, &(struct spec){0});
    char *printed = json_print(nobody);

    ck_assert_ptr_null(strstr(printed, "shop"));
    diags_init(&diags, arena);
    ck_assert_int_eq(
        canary_read(arena, &diags, document_of_json(arena, "", nobody), &options, &canary), 0);
    ck_assert_int_eq(canary.spec.analysis.unread_checks, 7);
    ck_assert_int_eq(canary.spec.analysis.metrics[0].judge.kind, JUDGE_ANYTIME);
    free(printed);
    arena_free(arena);
    json_free(nobody);
    json_free(was);
}
END_TEST

/* ---- in place ---- */

static void fly_in_place(double metric)
{
    start_recording((struct flight_options){0});
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w,
                  "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                  "namespace: test, annotations: {coalmine.dev/in-place: 'true'}}, spec: "
                  "{provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, "
                  "name: podinfo}, service: {port: 80}, analysis: {interval: 30s, threshold: 2, "
                  "stepWeights: [20, 50], metrics: [{name: request-success-rate, interval: 1m, "
                  "thresholdRange: {min: 99}}]}}}");
    opworld_run_for(&w, 70000);
    w.metric = metric;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    stop_recording();
}

START_TEST(a_promotion_in_place_answers_nothing_for_a_longer_analysis)
{
    fly_in_place(100);
    expect_all_the_same();
    ask_what_if(NULL, NULL, false);
    ck_assert_int_eq(told.outcome.changed.phase, PHASE_SUCCEEDED);
    ck_assert_int_eq(told.outcome.changed.at_ms, told.outcome.recorded.at_ms);
    ask_what_if("stepWeights", "[20, 50, 80]", false);
    ck_assert_ptr_nonnull(told.outcome.undecided);
    ck_assert_int_eq(told.outcome.changed.weight, 80);
}
END_TEST

START_TEST(a_release_in_place_becomes_a_scenario_that_plays)
{
    struct flight_args record = {.file = path, .choice = {.ns = "test", .name = "podinfo"}};
    const struct recorded_want want = {.flight = &record, .anonymous = _i / 2};
    const bool is_bad = _i % 2;
    struct arena *arena = arena_new(0);
    struct strbuf text = STRBUF_INIT;
    char error[600];

    fly_in_place(is_bad ? 50 : 100);
    ck_assert_int_eq(flight_open_read(path, &record.db, error, sizeof error), 0);
    ck_assert_int_eq(recorded_scenario(&want, arena, &text), 0);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&text), is_bad ? "phase: Failed" : "phase: Succeeded"));
    ck_assert_msg(recorded_plays("podinfo", &text, arena), "%s", strbuf_str(&text));
    sqlite3_close(record.db);
    strbuf_release(&text);
    arena_free(arena);
}
END_TEST

START_TEST(a_scenario_without_names_keeps_a_manual_step)
{
    struct flight_args record = {.file = path, .choice = {.ns = "test", .name = "podinfo"}};
    const struct recorded_want want = {.flight = &record, .anonymous = true};
    struct arena *arena = arena_new(0);
    struct strbuf text = STRBUF_INIT;
    char error[600];

    start_recording((struct flight_options){0});
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(
        &w,
        arena_printf(arena,
                     "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                     "namespace: test, annotations: {coalmine.dev/%s, coalmine.dev/step-lengths: "
                     "20=manual}}, spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, "
                     "kind: Deployment, name: podinfo}, service: {port: 80}, analysis: {interval: "
                     "30s, threshold: 2, stepWeights: [20, 50]}}}",
                     _i ? "in-place: 'true'" : "weight-by: pods"));
    opworld_run_for(&w, 70000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    opworld_command(&w, "approve");
    opworld_run_for(&w, 200000);
    stop_recording();
    ck_assert_int_eq(flight_open_read(path, &record.db, error, sizeof error), 0);
    ck_assert_int_eq(recorded_scenario(&want, arena, &text), 0);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&text), "20=manual"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&text), "command: approve"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&text), "phase: Succeeded"));
    ck_assert_msg(recorded_plays("podinfo", &text, arena), "%s", strbuf_str(&text));
    sqlite3_close(record.db);
    strbuf_release(&text);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    GROUP("flights", .setup = recorded_setup, .teardown = recorded_teardown),
    TEST_TIMES(with_nothing_changed_both_stories_are_one, 4),
    TEST(a_lower_threshold_rolls_back_earlier),
    TEST(where_nobody_had_asked_the_story_ends),
    TEST(bigger_steps_take_fewer_ticks),
    TEST(a_recorded_promotion_does_not_pass_a_check_that_now_fails),
    TEST(a_deploy_of_an_image_and_a_config_is_one_release),
    TEST_EACH(the_values_of_one_query_do_not_answer_another, edited_metrics),
    TEST(the_event_says_what_the_record_says),
    TEST(a_release_on_top_of_another_is_explained),
    TEST(a_version_that_waits_at_its_gate_ends_the_release_that_it_replaces),
    TEST(a_record_with_a_gap_is_explained),
    TEST(a_failed_check_before_the_record_is_not_denied),
    TEST(a_release_under_way_tells_its_weight),
    TEST(a_long_record_is_read_from_near_its_end),
    TEST(what_the_engine_did_not_ask_is_in_the_record),
    TEST(nothing_waits_for_what_is_asked_for_information),
    TEST(a_persons_command_does_not_wait_for_it_either),
    TEST_TIMES(an_upgrade_that_would_start_rollouts_is_found, 4),
    TEST_TIMES(what_an_earlier_process_saw_is_told, 2),
    TEST(a_canary_without_names_judges_as_before),
    TEST(a_promotion_in_place_answers_nothing_for_a_longer_analysis),
    TEST_TIMES(a_release_in_place_becomes_a_scenario_that_plays, 4),
    TEST_TIMES(a_scenario_without_names_keeps_a_manual_step, 2),
};

int main(void)
{
    return suite_run("flight what-if", tests, COUNT(tests));
}
