/*
 * Why a release ended so. A small world drives the engine, with metrics and webhooks that answer as
 * the test says; what it hears becomes the explanation. What that claims is then tried in the same
 * world, under the changed Canary.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "adapters/flight/why.h"
#include "adapters/manifest/canary.h"
#include "tests/support/suite.h"

#define TICKS_MAX 200

/* ---- the world ---- */

struct world {
    const char *canary;                          /* JSON */
    double rate[TICKS_MAX], duration[TICKS_MAX]; /* by check; 0 = as the one before */
    int hook_fails_from;                         /* that check; 0 = never */
    const char *hook_text;                       /* what is heard of it; NULL = that tests failed */
    int unread_from;      /* the metric server is away from that check on; 0 = never */
    int unread_until;     /* it is back at that check; 0 = never */
    double primary_rate;  /* 0 = not known */
    int never_ready;      /* 1: the canary misses its deadline */
    bool primary_is_late; /* the primary misses its deadline with the new version */
    enum command command; /* at the third tick */
    bool extras;          /* what the engine does not ask is asked for information */
    bool next_tick;       /* as with `rollback: next-tick` */
};

static struct arena *arena;
static const struct spec *spec;

static void read_canary(const struct world *w, int32_t threshold, double min, double max)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    const char *json = w->canary;
    struct canary *canary = arena_alloc(arena, sizeof(*canary));
    cJSON *object = json_parse(json, strlen(json), NULL);
    struct diags diags;

    ck_assert_ptr_nonnull(object);
    diags_init(&diags, arena);
    ck_assert_int_eq(
        canary_read(arena, &diags, document_of_json(arena, "", object), &options, canary), 0);
    diags_release(&diags);
    json_free(object);
    canary->spec.rolls_back_at_once = !w->next_tick;
    if (threshold)
        canary->spec.analysis.threshold = threshold;
    for (uint32_t i = 0; i < canary->spec.analysis.metric_count; i++) {
        struct metric_spec *metrics = arena_alloc(arena, 4 * sizeof(*metrics));

        memcpy(metrics, canary->spec.analysis.metrics,
               canary->spec.analysis.metric_count * sizeof(*metrics));
        if (min > 0 && metrics[i].range.has_min)
            metrics[i].range.min = min;
        if (max > 0 && metrics[i].range.has_max)
            metrics[i].range.max = max;
        canary->spec.analysis.metrics = metrics;
    }
    spec = &canary->spec;
}

static double value_at(const double *values, int check)
{
    double value = 0;

    for (int i = 0; i <= check && i < TICKS_MAX; i++)
        value = values[i] > 0 ? values[i] : value;
    return value;
}

static double metric(const struct world *w, uint32_t index, int check)
{
    return metric_is_duration(&spec->analysis.metrics[index]) ? value_at(w->duration, check)
                                                              : value_at(w->rate, check);
}

struct routes {
    int32_t primary, canary;
    bool promoted;
};

static void answer(const struct world *w, const struct ask *ask, int check, struct routes *routes,
                   struct answer *a)
{
    *a = (struct answer){.id = ask->id};
    if (ask->kind == ASK_TARGET || (ask->kind == ASK_SAVE && ask->save.op == SAVE_SYNC))
        a->target = 2;
    if (ask->kind == ASK_ROUTES_SET)
        *routes = (struct routes){ask->primary, ask->canary, routes->promoted};
    routes->promoted = routes->promoted || ask->kind == ASK_PROMOTE;
    a->primary = routes->primary;
    a->canary = routes->canary;
    if (ask->kind == ASK_METRIC)
        a->value = metric(w, ask->index, check);
    a->has_primary_value = ask->kind == ASK_METRIC && ask->index == 0 && w->primary_rate > 0;
    a->primary_value = w->primary_rate;
    if (ask->kind == ASK_METRIC && w->unread_from && check >= w->unread_from &&
        (!w->unread_until || check < w->unread_until)) {
        a->outcome = OUTCOME_FAILED;
        a->text = "connection refused";
    }
    if ((ask->kind == ASK_CANARY_READY && w->never_ready) ||
        (ask->kind == ASK_PRIMARY_READY && w->primary_is_late && routes->promoted)) {
        a->outcome = OUTCOME_FAILED;
        a->text = "exceeded its progressDeadlineSeconds";
    }
    if (ask->kind == ASK_HOOK && w->hook_fails_from && check >= w->hook_fails_from) {
        a->outcome = OUTCOME_FAILED;
        a->text = w->hook_text ? w->hook_text : "3 of 9 tests failed";
    }
    a->text_len = a->text ? (uint32_t)strlen(a->text) : 0;
}

/* What nobody asked in this check. */
static void ask_extra(const struct world *w, struct release *r, int check, unsigned asked)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];
        struct ask ask = {.kind = ASK_METRIC,
                          .metric = metric_is_duration(m) ? METRIC_DURATION : METRIC_RATE,
                          .index = (uint16_t)i};
        struct answer a = {.value = metric(w, i, check),
                           .measured_from_ms = (ms_t)check * 60000,
                           .measured_to_ms = (ms_t)(check + 1) * 60000};

        if (!(asked >> i & 1))
            release_hear(r, &ask, &a, true);
    }
}

/* One release of revision 2, from its start to its end. */
static enum phase fly(const struct world *w, struct release *r)
{
    struct rollout rollout;
    struct routes routes = {100, 0, false};
    struct step step;
    int check = 0;

    rollout_init(&rollout);
    rollout.stored.phase = PHASE_INITIALIZED;
    rollout.stored.applied = rollout.stored.promoted = 1;
    if (r)
        release_begin(r, &rollout);
    for (int tick = 0; tick < TICKS_MAX; tick++) {
        ms_t now_ms = 1767225600000 + tick * spec->analysis.interval_ms;
        unsigned asked = 0;
        struct answer a;

        rollout.command = (uint8_t)(tick == 2 ? w->command : COMMAND_NONE);
        if (r)
            release_add_tick(r, spec, TICK_ANALYSIS, now_ms, (enum command)rollout.command);
        engine_begin(&rollout, spec, TICK_ANALYSIS, now_ms, &step);
        while (step.ask.kind != ASK_DONE) {
            struct ask ask = step.ask;

            answer(w, &ask, check, &routes, &a);
            if (r)
                release_hear(r, &ask, &a, false);
            asked |= ask.kind == ASK_METRIC ? 1u << ask.index : 0;
            engine_answer(&rollout, spec, &a, &step);
        }
        if (r && w->extras && tick > 1)
            ask_extra(w, r, check, asked);
        check += tick > 1;
        if (rollout.stored.phase == PHASE_SUCCEEDED || rollout.stored.phase == PHASE_FAILED)
            break;
    }
    return (enum phase)rollout.stored.phase;
}

static struct why *explain(const struct world *w, int32_t threshold, double min, double max)
{
    struct release *r = release_new(0);
    enum phase end;
    struct why *why;

    read_canary(w, threshold, min, max);
    end = fly(w, r);
    why = why_explain(r,
                      &(struct why_about){.ns = "prod",
                                          .name = "shop",
                                          .ending = end == PHASE_FAILED      ? ENDING_ROLLED_BACK
                                                    : end == PHASE_SUCCEEDED ? ENDING_PROMOTED
                                                                             : ENDING_NONE,
                                          .began_ms = 1767225600000,
                                          .is_whole = true},
                      arena);
    ck_assert_ptr_nonnull(why);
    release_free(r);
    return why;
}

static enum phase ends(const struct world *w, int32_t threshold, double min, double max)
{
    read_canary(w, threshold, min, max);
    return fly(w, NULL);
}

static void setup(void)
{
    arena = arena_new(0);
}

static void teardown(void)
{
    arena_free(arena);
}

#define CANARY(more)                                                                               \
    "{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\",\"metadata\":{\"name\":\"shop\"," \
    "\"namespace\":\"prod\"},\"spec\":{\"targetRef\":{\"apiVersion\":\"apps/v1\",\"kind\":"        \
    "\"Deployment\",\"name\":\"shop\"},\"analysis\":{\"interval\":\"1m\",\"threshold\":3,"         \
    "\"maxWeight\":50,\"stepWeight\":10,\"metrics\":[{\"name\":\"request-success-rate\","          \
    "\"thresholdRange\":{\"min\":99},\"interval\":\"1m\"},{\"name\":\"request-duration\","         \
    "\"thresholdRange\":{\"max\":500},\"interval\":\"1m\"}]" more "}}}"

/* ---- what is said ---- */

static const struct told {
    struct world world;
    const char *sentence;
} told[] = {
    {{.canary = CANARY(""), .rate = {99.9, 99.9, 97.4}, .duration = {120}},
     "shop.prod was rolled back at 30% of the traffic: request-success-rate was 97.4% where at "
     "least 99% is required, in 3 checks; a minimum of 97.4% would have let it continue at 30%, "
     "where request-duration was not measured"},
    /* All that it needed has been measured: it had no more steps to take. */
    {{.canary = CANARY(""),
      .rate = {99.9, 99.9, 99.9, 99.9, 97.4},
      .duration = {120},
      .extras = true},
     "shop.prod was rolled back at 50% of the traffic: request-success-rate was 97.4% where at "
     "least 99% is required, in 3 checks; a minimum of 97.4% would have promoted it"},
    {{.canary = CANARY(""), .rate = {99.9, 97.123, 96.5, 98.9}, .duration = {120}},
     "shop.prod was rolled back at 20% of the traffic: request-success-rate was between 96.5% and "
     "98.9% where at least 99% is required, in 3 checks; a minimum of 98.9% would have let it "
     "continue at 20%, where request-duration was not measured"
     " (fewer than 3 checks would have failed)"},
    /* 98.57 * 100 is less than 9857 */
    {{.canary = CANARY(""), .rate = {98.57}, .duration = {120}, .extras = true},
     "shop.prod was rolled back at 10% of the traffic: request-success-rate was 98.57% where at "
     "least 99% is required, in 3 checks; a minimum of 98.57% would have let it reach 20%, "
     "which was not measured"},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120, 640}},
     "shop.prod was rolled back at 20% of the traffic: request-duration was 640ms where at most "
     "500ms is required, in 3 checks; a maximum of 640ms would have let it reach 30%, "
     "which was not measured"},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120}},
     "shop.prod was promoted: no check failed"},
    {{.canary = CANARY("}, \"skipAnalysis\": true, \"service\": {\"port\": 80")},
     "shop.prod was promoted: no metric or webhook checked it"},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120}, .primary_is_late = true},
     "shop.prod missed the deadline of its promotion: the primary did not become ready with it: "
     "exceeded its progressDeadlineSeconds"},
    {{.canary = CANARY(""), .rate = {99.9, 97, 99.9}, .duration = {120}},
     "shop.prod was promoted, though request-success-rate was 97% where at least 99% is required, "
     "in 1 check"},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120}, .never_ready = 1},
     "shop.prod was rolled back: its pods did not become ready in time: exceeded its "
     "progressDeadlineSeconds"},
    {{.canary = CANARY("}, \"progressDeadlineSeconds\": 120, \"service\": {\"port\": 80"),
      .rate = {99.9},
      .duration = {120},
      .unread_from = 2},
     "shop.prod was rolled back at 30% of the traffic: its metrics could not be read: connection "
     "refused"},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120}, .command = COMMAND_ABORT},
     "shop.prod was rolled back at 10% of the traffic: a person asked for it"},
    {{.canary = CANARY(""), .rate = {97.4}, .duration = {120}, .command = COMMAND_PROMOTE},
     "shop.prod was promoted: a person asked for it, without checks"},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120}, .command = COMMAND_PAUSE},
     "shop.prod is under way at 10% of the traffic: a person has paused it"},
    {{.canary = CANARY(",\"webhooks\":[{\"name\":\"smoke\",\"url\":\"http://t/\"}]"),
      .rate = {99.9},
      .duration = {120},
      .hook_fails_from = 1},
     "shop.prod was rolled back at 20% of the traffic: webhook smoke said no: 3 of 9 tests failed, "
     "in 3 checks"},
    {{.canary = CANARY(",\"webhooks\":[{\"name\":\"smoke\",\"url\":\"http://t/\"}]"),
      .rate = {99.9},
      .duration = {120},
      .hook_fails_from = 1,
      .hook_text = "POST http://t/... giving up after 1 attempt(s): Post \"http://t/...\": EOF"},
     "shop.prod was rolled back at 20% of the traffic: webhook smoke did not answer: Post "
     "\"http://t/...\": EOF, in 3 checks"},
    {{.canary = CANARY(""), .rate = {99.9, 97.4}, .duration = {120, 640}, .extras = true},
     "shop.prod was rolled back at 20% of the traffic: request-success-rate was 97.4% where at "
     "least 99% is required, in 3 checks; a minimum of 97.4%, together with a maximum of 640ms for "
     "request-duration, would have let it reach 30%, which was not measured"},
    /* What has decided comes first, and what has not counted comes last. */
    {{.canary = CANARY(""),
      .rate = {99.9, 99.9, 99.9, 80},
      .duration = {120, 120, 640, 120},
      .unread_from = 1,
      .unread_until = 2,
      .primary_rate = 81},
     "shop.prod was rolled back at 20% of the traffic: request-success-rate was 80% where at least "
     "99% is required, in 2 checks (the old version failed too, with 81%); request-duration was "
     "640ms where at most 500ms is required, in 1 check; request-success-rate could not be asked: "
     "connection refused, in 1 check; request-duration could not be asked: connection refused, in "
     "1 check; if that was an incident of both versions, run coalmine retry prod/shop when it is "
     "over"},
    /* It had recovered when the third failure was counted. */
    {{.canary = CANARY(""),
      .rate = {99.9, 97.4, 97.4, 97.4, 99.9},
      .duration = {120},
      .extras = true},
     "shop.prod was rolled back at 20% of the traffic: request-success-rate was 97.4% where at "
     "least 99% is required, in 3 checks; a minimum of 97.4% would have let it reach 30%, "
     "which was not measured"},
};

START_TEST(a_release_is_explained_in_one_sentence)
{
    struct why *why = explain(&told[_i].world, 0, 0, 0);

    ck_assert_str_eq(why->sentence, told[_i].sentence);
}
END_TEST

START_TEST(no_looser_policy_is_advised_after_a_shared_incident)
{
    const struct world w = {
        .canary = CANARY(""), .rate = {99.9, 80}, .duration = {120}, .primary_rate = 81};

    ck_assert_uint_eq(explain(&w, 0, 0, 0)->change_count, 0);
}
END_TEST

static const struct {
    struct world world;
    bool names_a_bound;
} bad_versions[] = {
    {{.canary = CANARY(""), .rate = {99.9, 92}, .duration = {120}, .extras = true}, false},
    {{.canary = CANARY(""), .rate = {99.9, 96.9}, .duration = {120}, .extras = true}, false},
    {{.canary = CANARY(""), .rate = {99.9, 97.1}, .duration = {120}, .extras = true}, true},
    {{.canary = CANARY(""), .rate = {99.9, 50, 50, 98.9}, .duration = {120}, .extras = true}, false},
    {{.canary = CANARY(""), .rate = {99.9, 50, 98.9}, .duration = {120}, .extras = true}, true},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120, 1600}}, false},
    {{.canary = CANARY(""), .rate = {99.9}, .duration = {120, 1400}}, true},
    {{.canary = CANARY(""), .rate = {99.9, 98}, .duration = {120, 1600}, .extras = true}, false},
};

START_TEST(no_bound_is_named_that_lets_a_clearly_broken_version_pass)
{
    const struct why *why = explain(&bad_versions[_i].world, 0, 0, 0);
    bool names_a_bound = false;

    ck_assert_int_eq(why->ending, ENDING_ROLLED_BACK);
    for (size_t i = 0; i < why->change_count; i++)
        names_a_bound = names_a_bound || strstr(why->changes[i].path, "thresholdRange");
    ck_assert_msg(names_a_bound == bad_versions[_i].names_a_bound, "%s", why->sentence);
}
END_TEST

START_TEST(a_warm_up_is_suggested_if_only_the_first_checks_of_steps_failed)
{
    const struct world cold = {
        .canary = CANARY(""), .rate = {99.9}, .duration = {900, 120, 900, 120, 900}};
    const struct world slow = {.canary = CANARY(""), .rate = {99.9}, .duration = {900, 120, 900}};

    ck_assert_ptr_nonnull(strstr(explain(&cold, 0, 0, 0)->sentence, "coalmine.dev/warm-up"));
    ck_assert_ptr_null(strstr(explain(&slow, 0, 0, 0)->sentence, "coalmine.dev/warm-up"));
}
END_TEST

START_TEST(a_check_without_an_answer_has_not_decided)
{
    const struct world w = {.canary = CANARY(""),
                            .rate = {99.9, 99.9, 80},
                            .duration = {120},
                            .unread_from = 1,
                            .unread_until = 2};
    struct strbuf page = STRBUF_INIT;
    const char *decided, *unread;

    why_print(explain(&w, 0, 0, 0), WHY_TEXT, NULL, &page);
    decided = strstr(strbuf_str(&page), "The checks that decided");
    ck_assert_ptr_nonnull(decided);
    unread = strstr(decided, "Without an answer, and not counted");
    ck_assert(unread && strstr(decided, "could not be asked") > unread);
    strbuf_release(&page);
}
END_TEST

START_TEST(a_late_promotion_has_its_own_ending_in_json)
{
    const struct world late = {
        .canary = CANARY(""), .rate = {99.9}, .duration = {120}, .primary_is_late = true};
    struct strbuf json = STRBUF_INIT;

    why_print(explain(&late, 0, 0, 0), WHY_JSON, NULL, &json);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&json), "\"ending\":\"promotion was late\""));
    strbuf_release(&json);
}
END_TEST

static const struct root_case {
    const char *text, *root;
} roots[] = {
    {"POST http://t/ giving up after 3 attempt(s): Post \"http://t/\": EOF",
     "Post \"http://t/\": EOF"},
    {"running query failed: request failed: connection refused", "connection refused"},
    {"the shop says: request failed: no stock", "the shop says: request failed: no stock"},
    {"running query", "running query"},
    {"", ""},
};

START_TEST(an_error_is_told_from_its_cause_on)
{
    const char *text = roots[_i].text;

    ck_assert_str_eq(why_root(text, strlen(text)), roots[_i].root);
}
END_TEST

/* A message may go on behind its error: what stands there is not looked at. */
START_TEST(the_cause_of_an_error_is_within_it)
{
    static const char text[] = "no route; giving up after 3 attempt(s): EOF";

    ck_assert_ptr_eq(why_root(text, strlen("no route")), text);
    ck_assert_ptr_eq(why_root(text, strlen("no route; giving up after 3 att")), text);
}
END_TEST

/* ---- what is claimed ---- */

static const struct why_change *change_of(const struct why *why, const char *path)
{
    for (size_t i = 0; i < why->change_count; i++) {
        if (strcmp(why->changes[i].path, path) == 0)
            return &why->changes[i];
    }
    ck_abort_msg("nothing is said of %s: %s", path, why->sentence);
    return NULL;
}

/* The bound that is named promotes the same release; a hair tighter one does not. */
START_TEST(the_bound_that_is_named_promotes_and_no_tighter_one_does)
{
    static const struct world worlds[] = {
        {.canary = CANARY(""), .rate = {99.9, 97.4}, .duration = {120}},
        {.canary = CANARY(""), .rate = {99.9, 98.123456, 95, 97.7}, .duration = {120}},
        {.canary = CANARY(""), .rate = {98.996}, .duration = {120}, .extras = true},
    };
    const struct world *w = &worlds[_i];
    double min =
        change_of(explain(w, 0, 0, 0), "spec.analysis.metrics[0].thresholdRange.min")->value;

    ck_assert_int_eq(ends(w, 0, 0, 0), PHASE_FAILED);
    ck_assert_msg(ends(w, 0, min, 0) == PHASE_SUCCEEDED, "%f does not promote it", min);
    ck_assert_msg(ends(w, 0, min + 0.011, 0) == PHASE_FAILED, "%f is not the nearest", min);
}
END_TEST

START_TEST(the_threshold_that_is_named_promotes_and_no_lower_one_does)
{
    static const struct world worlds[] = {
        {.canary = CANARY(""),
         .rate = {99.9, 97.4, 97.4, 97.4, 99.9},
         .duration = {120},
         .extras = true,
         .next_tick = true}, /* so the good value after the last failed check is measured */
    };
    const struct world *w = &worlds[_i];
    int threshold = (int)change_of(explain(w, 0, 0, 0), "spec.analysis.threshold")->value;

    ck_assert_int_eq(threshold, 4);
    ck_assert_int_eq(ends(w, threshold, 0, 0), PHASE_SUCCEEDED);
    ck_assert_int_eq(ends(w, threshold - 1, 0, 0), PHASE_FAILED);
}
END_TEST

#define PROMISING(strategy)                                                                        \
    "{\"apiVersion\":\"flagger.app/"                                                               \
    "v1beta1\",\"kind\":\"Canary\",\"metadata\":{\"name\":\"shop\"},"                              \
    "\"spec\":{\"targetRef\":{\"apiVersion\":\"apps/"                                              \
    "v1\",\"kind\":\"Deployment\",\"name\":\"shop\"},"                                             \
    "\"service\":{\"port\":80},\"analysis\":{\"interval\":\"1m\",\"threshold\":2," strategy        \
    ",\"metrics\":[{\"name\":\"request-success-rate\",\"thresholdRange\":{\"min\":99}}]}}}"
#define TESTED ",\"webhooks\":[{\"name\":\"tests\",\"url\":\"http://tests/\"}]"
static const char *const promising[] = {
    PROMISING("\"stepWeight\":10,\"maxWeight\":30"),
    PROMISING("\"stepWeight\":10,\"maxWeight\":30" TESTED),
    PROMISING("\"iterations\":4"),
    PROMISING("\"iterations\":4" TESTED),
    PROMISING("\"iterations\":4,\"match\":[{\"headers\":{\"x\":{\"exact\":\"y\"}}}]"),
};

/* Every course of five good or bad checks, after which all fails, with tests that fail from any
 * check on. Whatever is promised, with a bound, a threshold or without the tests, is played. */
START_TEST(every_promise_holds_when_it_is_followed)
{
    unsigned promises = 0;

    for (int course = 0; course < 32 * 7; course++) {
        struct world w = {.canary = promising[_i], .extras = true, .hook_fails_from = course / 32};
        const struct why *why;

        for (int i = 0; i < 5; i++)
            w.rate[i] = course >> i & 1 ? 98.8 - 0.4 * i : 99.9;
        w.rate[5] = 97.1; /* the worst, but a bound is still named for it */
        why = explain(&w, 0, 0, 0);
        for (size_t i = 0; i < why->change_count; i++) {
            const struct why_change *c = &why->changes[i];
            bool threshold = strcmp(c->path, "spec.analysis.threshold") == 0;
            struct world then = w;

            if (c->would != ENDING_PROMOTED)
                continue;
            then.hook_fails_from = c->to ? w.hook_fails_from : 0;
            promises++;
            ck_assert_msg(ends(&then, threshold ? (int)c->value : 0, threshold ? 0 : c->value, 0) ==
                              PHASE_SUCCEEDED,
                          "course %d, %s: %s", course, c->path, why->sentence);
        }
    }
    ck_assert_uint_gt(promises, 5);
}
END_TEST

START_TEST(where_no_threshold_helps_none_is_named)
{
    static const struct world w = {.canary = CANARY(""), .rate = {99.9, 97.4}, .duration = {120}};
    const struct why_change *c = change_of(explain(&w, 0, 0, 0), "spec.analysis.threshold");

    ck_assert_int_eq(c->would, ENDING_ROLLED_BACK);
    ck_assert_int_eq(ends(&w, 60, 0, 0), PHASE_FAILED);
}
END_TEST

/* The first metric failed from the start, so the second one was never asked. */
START_TEST(what_nobody_had_asked_is_not_claimed)
{
    static const struct world w = {.canary = CANARY(""), .rate = {97}, .duration = {120}};
    const struct why_change *c =
        change_of(explain(&w, 0, 0, 0), "spec.analysis.metrics[0].thresholdRange.min");

    ck_assert_int_eq(c->would, ENDING_UNKNOWN);
    ck_assert_str_eq(c->also, "request-duration");
}
END_TEST

/* Two metrics of one name are two: each has a bound of its own. */
START_TEST(metrics_of_one_name_are_told_apart)
{
    static const char twins[] =
        "{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\",\"metadata\":{\"name\":"
        "\"shop\",\"namespace\":\"prod\"},\"spec\":{\"targetRef\":{\"apiVersion\":\"apps/v1\","
        "\"kind\":\"Deployment\",\"name\":\"shop\"},\"analysis\":{\"interval\":\"1m\","
        "\"threshold\":3,\"maxWeight\":50,\"stepWeight\":10,\"metrics\":["
        "{\"name\":\"lat\",\"query\":\"a\",\"thresholdRange\":{\"max\":100}},"
        "{\"name\":\"lat\",\"query\":\"b\",\"thresholdRange\":{\"max\":120}}]}}}";
    static const struct world w = {.canary = twins, .rate = {10, 150}, .extras = true};
    struct why *why = explain(&w, 0, 0, 0);
    const struct why_change *c = change_of(why, "spec.analysis.metrics[0].thresholdRange.max");

    ck_assert_uint_eq(why->check_count, 2);
    ck_assert_str_eq(why->checks[1].path, "spec.analysis.metrics[1].thresholdRange.max");
    ck_assert_str_eq(c->to, "a maximum of 150");
    ck_assert_str_eq(c->also, "a maximum of 150 for lat");
}
END_TEST

START_TEST(what_was_bad_as_well_is_told_apart)
{
    static const struct world w = {
        .canary = CANARY(""), .rate = {99.9, 97.4}, .duration = {120, 640}, .extras = true};
    struct why *why = explain(&w, 0, 0, 0);

    ck_assert_uint_eq(why->check_count, 2);
    ck_assert(!why->checks[0].is_extra && why->checks[1].is_extra);
    ck_assert_str_eq(why->checks[1].was, "640ms");
    ck_assert_int_eq(ends(&w, 0, 97.4, 0), PHASE_FAILED);
    ck_assert_int_eq(ends(&w, 0, 97.4, 640), PHASE_SUCCEEDED);
}
END_TEST

START_TEST(an_extra_metric_has_the_window_in_which_it_failed)
{
    static const struct world w = {
        .canary = CANARY(""), .rate = {99.9, 97.4}, .duration = {120, 640, 120}, .extras = true};
    struct why *why = explain(&w, 0, 0, 0);

    ck_assert_uint_eq(why->check_count, 2);
    ck_assert_int_eq(why->checks[1].measured_from_ms, 60000);
    ck_assert_int_eq(why->checks[1].measured_to_ms, 120000);
}
END_TEST

/* ---- the page ---- */

START_TEST(texts_of_users_stay_text_on_every_page)
{
    static const struct world w = {
        .canary = CANARY(",\"webhooks\":[{\"name\":\"<b>|`x`\\u001b[31m\",\"url\":\"http://t/\"}]"),
        .rate = {99.9},
        .duration = {120},
        .hook_fails_from = 1};
    struct why *why = explain(&w, 0, 0, 0);

    for (int form = WHY_TEXT; form <= WHY_HTML; form++) {
        struct strbuf out = STRBUF_INIT;

        why_print(why, (enum why_form)form, "coalmine <x>", &out);
        ck_assert_ptr_nonnull(strstr(strbuf_str(&out), "3 of 9 tests failed"));
        ck_assert_ptr_null(strchr(strbuf_str(&out), '\x1b'));
        if (form == WHY_HTML)
            ck_assert_ptr_null(strstr(strbuf_str(&out), "<b>"));
        strbuf_release(&out);
    }
}
END_TEST

static const struct {
    double duration[8];
    const char *would;
} observed[] = {
    {{400, 700}, "would have rolled it back at 20%"},
    {{400, 700, 400}, "would only have delayed it"},
};

START_TEST(what_an_observed_metric_would_have_done_is_told)
{
    struct world w = {
        .canary = "{\"metadata\":{\"name\":\"shop\",\"annotations\":"
                  "{\"coalmine.dev/observe-only\":\"request-duration\"}},"
                  "\"spec\":{\"targetRef\":{\"kind\":\"Deployment\",\"name\":\"shop\"},"
                  "\"analysis\":{\"threshold\":5,\"stepWeight\":10,\"maxWeight\":60,\"metrics\":"
                  "[{\"name\":\"request-duration\",\"thresholdRange\":{\"max\":500}}]}}}"};

    memcpy(w.duration, observed[_i].duration, sizeof observed[_i].duration);
    ck_assert_str_eq(
        explain(&w, 0, 0, 0)->sentence,
        arena_printf(
            arena,
            "shop.prod was promoted: no check failed; request-duration is only observed, and %s",
            observed[_i].would));
}
END_TEST

START_TEST(a_member_of_a_group_is_replayed_alone_and_says_so)
{
    const struct world w = {
        .canary = "{\"metadata\":{\"name\":\"shop\",\"annotations\":"
                  "{\"coalmine.dev/group\":\"checkout\"}},"
                  "\"spec\":{\"targetRef\":{\"kind\":\"Deployment\",\"name\":\"shop\"},"
                  "\"analysis\":{\"threshold\":2,\"stepWeight\":10,\"maxWeight\":60,\"metrics\":"
                  "[{\"name\":\"request-duration\",\"thresholdRange\":{\"max\":500}}]}}}",
        .duration = {400, 700}};

    ck_assert_ptr_nonnull(strstr(explain(&w, 0, 0, 0)->sentence,
                                 "the other members of group checkout were not replayed"));
}
END_TEST

static const struct test tests[] = {
    GROUP("why", .setup = setup, .teardown = teardown),
    TEST_EACH(an_error_is_told_from_its_cause_on, roots),
    TEST(the_cause_of_an_error_is_within_it),
    TEST_EACH(a_release_is_explained_in_one_sentence, told),
    TEST(no_looser_policy_is_advised_after_a_shared_incident),
    TEST_EACH(no_bound_is_named_that_lets_a_clearly_broken_version_pass, bad_versions),
    TEST(a_warm_up_is_suggested_if_only_the_first_checks_of_steps_failed),
    TEST(a_check_without_an_answer_has_not_decided),
    TEST(a_late_promotion_has_its_own_ending_in_json),
    TEST_TIMES(the_bound_that_is_named_promotes_and_no_tighter_one_does, 3),
    TEST_TIMES(the_threshold_that_is_named_promotes_and_no_lower_one_does, 1),
    TEST_EACH(every_promise_holds_when_it_is_followed, promising),
    TEST(where_no_threshold_helps_none_is_named),
    TEST(what_nobody_had_asked_is_not_claimed),
    TEST(metrics_of_one_name_are_told_apart),
    TEST(what_was_bad_as_well_is_told_apart),
    TEST(an_extra_metric_has_the_window_in_which_it_failed),
    TEST_EACH(what_an_observed_metric_would_have_done_is_told, observed),
    TEST(a_member_of_a_group_is_replayed_alone_and_says_so),
    TEST(texts_of_users_stay_text_on_every_page),
};

int main(void)
{
    return suite_run("why", tests, COUNT(tests));
}
