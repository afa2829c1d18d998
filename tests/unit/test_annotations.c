/* Annotations of a Canary: how they are read, how long a release takes, and when it may start. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/manifest/canary.h"
#include "adapters/manifest/zone.h"
#include "engine/pace.h"
#include "sim/forecast.h"
#include "sim/prove/prove.h"
#include "tests/support/suite.h"

#define STEPS "analysis: {stepWeights: [1, 10, 50], metrics: [{name: request-duration}]}"

static struct arena *arena;
static struct diags diags;
static struct canary canary;

static void setup(void)
{
    arena = arena_new(0);
    diags_init(&diags, arena);
}

static void teardown(void)
{
    diags_release(&diags);
    arena_free(arena);
}

static int read_canary(const char *annotation, const char *spec)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    const char *text = arena_printf(arena,
                                    "metadata:\n  name: a\n  annotations:\n    coalmine.dev/%s\n"
                                    "spec: {targetRef: {kind: Deployment, name: a}, %s}\n",
                                    annotation, spec);
    struct documents docs = {0};

    ck_assert_int_eq(node_parse_all(arena, &diags, "-", text, strlen(text), NULL, &docs), 0);
    return canary_read(arena, &diags, &docs.items[0], &options, &canary);
}

static const char *const mistakes[][3] = {
    {"rollback: atonce", STEPS, "did you mean at-once?"},
    {"watch: 10", STEPS, "not a length of time"},
    {"metric-error-budget: 5", STEPS, "not a string"},
    {"watch: 10M", STEPS, "not a length of time"},
    {"watch: 1h 30", STEPS, "not a length of time"},
    {"watch: -1m", STEPS, "not a length of time"},
    {"watch: 167h", STEPS, "10020 checks"},
    {"watch: 1m", "provider: kubernetes, analysis: {iterations: 2}", "kubernetes cannot"},
    {"watch: 1m", "analysis: {iterations: 2, match: [{}]}", "A/B test cannot"},
    {"warm-up: 1m request-duration", STEPS, "not a length of time"},
    {"warm-up: 1m, request-duraton", STEPS, "did you mean request-duration?"},
    {"warm-up: 9m", STEPS, "hold a step for 10m, which uses up the progress deadline"},
    {"warm-up: 4m\n    coalmine.dev/judge.request-duration: threshold gather=100 max-wait=5m",
     STEPS, "raise max-wait"},
    {"quick-revert: 2 months", STEPS, "not a length of time"},
    {"step-lengths: 5=1m", STEPS, "its steps are 1, 10, 50"},
    {"step-lengths: 5=manual", STEPS, "its steps are 1, 10, 50"},
    {"step-lengths: 10=manuel", STEPS, "or manual"},
    {"step-lengths: promotion=5m", STEPS, "write promotion=manual"},
    {"step-lengths: 10=manual", "analysis: {iterations: 2}", "promotion=manual needs neither"},
    {"step-lengths: 30m", STEPS, "not WEIGHT=LENGTH"},
    {"step-lengths: 1=1m, 1=2m", STEPS, "two lengths"},
    {"step-lengths: 1=0s", STEPS, "takes no time"},
    {"step-lengths: 1=5m", "analysis: {iterations: 2}", "no weights"},
    {"judge.request-duration: consecutive k=3 5", STEPS, "'5' is not an option"},
    {"judge.request-duration: threshold gather=9 max-wait=2d", STEPS, "from 1s to 24h"},
    {"series: a_ms_count ignore.path= only.zone=a", STEPS, "'ignore.path=' is not NAME=VALUE"},
    {"observe-only: request-duraton", STEPS, "did you mean request-duration?"},
    {"judge.request-mean-duration: threshold", STEPS, "remove it here too"},
    {"window: ''", STEPS, "no days and no hours"},
    {"window: Montag 9-16", STEPS, "'Montag' is neither"},
    {"window: Mon 1-5pm", STEPS, "range of hours"},
    {"window: Mon 9am-17pm", STEPS, "range of hours"},
    {"window: 9-16 Mon", STEPS, "before its hours"},
    {"window: Mon 9-9", STEPS, "range of hours"},
    {"window: Mon 9-24:01", STEPS, "range of hours"},
    {"window: Mon 9:60-11", STEPS, "range of hours"},
    {"window: Mon 9-", STEPS, "range of hours"},
    {"window: Mon Europe/Berln", STEPS, "no time zone 'Europe/Berln'"},
    {"window: Mon XYT", STEPS, "tzdata-legacy"},
    {"window: Mon US/Nowhere", STEPS, "tzdata-legacy"},
    {"window: Mon Europe/../UTC", STEPS, "no time zone"},
    {"window: Mon UTC; Tue Asia/Tokyo", STEPS, "share one time zone"},
    {"window: 0-1 1-2 2-3 3-4 4-5 5-6 6-7 7-8 8-9 9-10 10-11", STEPS, "70 windows"},
};

START_TEST(a_mistake_is_reported_at_its_line)
{
    const struct diag *d;

    ck_assert_int_ne(read_canary(mistakes[_i][0], mistakes[_i][1]), 0);
    ck_assert_uint_eq(diags.count, 1);
    d = &diags.items[0];
    ck_assert_uint_eq(d->line, 4);
    ck_assert_msg(strstr(d->what, mistakes[_i][2]) || (d->hint && strstr(d->hint, mistakes[_i][2])),
                  "%s: %s", mistakes[_i][0], d->what);
}
END_TEST

#define JUDGE "judge.request-duration: "
#define GATHER "threshold gather=100 max-wait="

/* As somebody typed it, and as the manual writes it. */
static const char *const spellings[][2] = {
    {"window: monday-friday 9-17 utc", "window: Mon-Fri 9-17"},
    {"window: Mon–Fri 09:00—17:00 cet", "window: Mon-Fri 9-17 CET"},
    {"window: Mon - Fri\u00a09 - 17 america/new_york", "window: Mon-Fri 9-17 America/New_York"},
    {"window: 'Tues to THURS: 9 am to 5:30 PM (Asia/Tokyo)'", "window: Tue-Thu 9-17:30 Asia/Tokyo"},
    {"window: Sun 12am-12pm", "window: Sun 0-12"},
    {"watch: 10 min", "watch: 10m"},
    {"watch: \"1 Hour 30 minutes\\n\"", "watch: 90m"},
    {"quick-revert: |\n      1 day\n      2 hours", "quick-revert: 26h"},
    {"quick-revert: 1d", "quick-revert: 24h"},
    {"quick-revert: 1w1.1d", "quick-revert: 194h24m"},
    {"step-lengths: 1 % = 1 day; 10=2 hrs", "step-lengths: 1=24h, 10=2h"},
    {"metric-error-budget: 30 min", "metric-error-budget: 30m"},
    {"rollback: At once", "rollback: at-once"},
    {"step-lengths: >\n      1=1h 30 min\n      10 = 5m", "step-lengths: 1=90m, 10=5m"},
    {JUDGE ">\n      threshold gather=100\n      max-wait=30m", JUDGE GATHER "30m"},
    {JUDGE "\"threshold\\tgather = 100\\r\\nmax-wait=1 h\\u00a030 min\"", JUDGE GATHER "90m"},
    {JUDGE GATHER "1d", JUDGE GATHER "24h"},
    {"series: |\n      a_ms_count\u00a0status = code\n      ignore.path=/a, /b",
     "series: a_ms_count status=code ignore.path=/a,/b"},
    {"group: >\n      checkout", "group: checkout"},
    {"git-path: >\n      apps/shop", "git-path: apps/shop"},
    {"observe-only: \"\\u00a0request-duration\\r\\n\"", "observe-only: request-duration"},
};

static const char *meaning_of(const char *annotation)
{
    const struct spec *s = &canary.spec;
    const struct metric_spec *metric;
    const char *text;

    ck_assert_msg(read_canary(annotation, STEPS) == 0, "%s is refused", annotation);
    metric = &s->analysis.metrics[0];
    text = arena_printf(arena, "%lld %lld %lld %d %d %s", (long long)pace_release_ms(s),
                        (long long)s->watch_ms, (long long)s->quick_revert_ms,
                        (int)s->analysis.unread_checks, s->rolls_back_at_once,
                        s->calendar ? s->calendar->zone.name : "");
    text = arena_printf(arena, "%s %s %s %lld %d %s", text, or_default(s->group_key, ""),
                        or_default(s->git_path, ""), (long long)metric->judge.max_wait_ms,
                        metric->observe_only, or_default(metric->series, ""));
    for (uint32_t i = 0; s->calendar && i < s->calendar->window_count; i++)
        text = arena_printf(arena, "%s %lld+%lld", text, (long long)s->calendar->windows[i].from_ms,
                            (long long)s->calendar->windows[i].length_ms);
    return text;
}

START_TEST(a_spelling_with_one_meaning_is_accepted)
{
    const char *typed = meaning_of(spellings[_i][0]), *plain = meaning_of(spellings[_i][1]);

    ck_assert_str_eq(typed, plain);
}
END_TEST

#define PLAIN "window: Sun 1-5"
static const char *const releases[][2] = {
    {PLAIN, "analysis: {stepWeight: 30, maxWeight: 50}"},
    {PLAIN, "analysis: {stepWeight: 30, stepWeightPromotion: 30}"},
    {PLAIN, "analysis: {stepWeights: [5, 3, 40], mirror: true, stepWeightPromotion: 20}"},
    {PLAIN, "analysis: {iterations: 3, mirror: true, stepWeightPromotion: 40}"},
    {PLAIN, "analysis: {iterations: 3, match: [{}]}"},
    {PLAIN, "provider: kubernetes, analysis: {stepWeight: 10, stepWeightPromotion: 10}"},
    {PLAIN, "skipAnalysis: true"},
    {"step-lengths: 10=10h, 20=61s", "analysis: {stepWeight: 10, maxWeight: 20}"},
    {"watch: 1s", "analysis: {stepWeight: 10, maxWeight: 20, stepWeightPromotion: 25}"},
    {"watch: 5m\n    coalmine.dev/step-lengths: 100=3m", "analysis: {stepWeight: 50}"},
    {"watch: 5m", "analysis: {iterations: 2, mirror: true}"},
};

START_TEST(a_release_takes_as_long_as_its_window_reckons)
{
    struct forecast f;

    ck_assert_int_eq(read_canary(releases[_i][0], releases[_i][1]), 0);
    ck_assert_int_eq(forecast_make(&f, &canary.spec), 0);
    ck_assert(f.ended);
    ck_assert_int_eq(pace_release_ms(&canary.spec), f.took_ms);
    forecast_release(&f);
}
END_TEST

static const char *const claims[][3] = {
    {"rollback: at-once", "at-once", "takes all traffic back at once"},
    {"step-lengths: 10=3m, 50=90s", "step-lengths",
     "after 3m of passed checks, the one at 50% after 5m"},
    {"observe-only: request-duration", "observe-only", "neither delay"},
    {"watch: 2m", "watch", "stands by for 2m"},
    {"quick-revert: 1h", "quick-revert", "that the primary has run"},
    {"window: Tue 9-16", "window", "no release"},
};

START_TEST(each_annotation_has_a_claim_that_is_proved)
{
    static struct proof proof;
    const struct claim *claim;

    ck_assert_int_eq(read_canary(claims[_i][0],
                                 "analysis: {threshold: 2, stepWeights: [10, 50], "
                                 "metrics: [{name: request-duration, threshold: 500}]}"),
                     0);
    prove(&canary.spec, &PROVE_DEFAULTS, &proof);
    claim = proof_claim(&proof, claims[_i][1]);
    ck_assert_ptr_nonnull(claim);
    ck_assert_msg(claim->verdict == CLAIM_HOLDS && strstr(claim->text, claims[_i][2]), "%s",
                  claim->text);
    proof_release(&proof);
}
END_TEST

/* In 2026 Berlin skips 02:00 to 03:00 on Sunday 29 March, and has that hour twice on 25 October. */
static const struct {
    const char *window, *found;
    int minutes;
    const char *starts; /* NULL = never */
} starts[] = {
    {"Mon-Thu 9-16", "2026-03-26T15:30:00Z", 30, "2026-03-26T15:30:00Z"},
    {"Mon-Thu 9-16", "2026-03-26T15:30:01Z", 30, "2026-03-30T09:00:00Z"},
    {"Mon-Thu 9-16", "2026-03-26T15:30:00Z", 421, NULL},
    {"9-10, 13:30-16", "2026-03-26T08:00:00Z", 61, "2026-03-26T13:30:00Z"},
    {"Mon 9-10, Fri 11-12", "2026-03-26T08:00:00Z", 5, "2026-03-27T11:00:00Z"},
    {"Sun 22-6", "2026-03-30T05:00:00Z", 60, "2026-03-30T05:00:00Z"},
    {"sat-mon", "2026-03-26T00:00:00Z", 72 * 60, "2026-03-28T00:00:00Z"},
    {"0-24", "2026-03-26T23:59:00Z", 100000, "2026-03-26T23:59:00Z"},
    {"Fri 9-10 Asia/Kathmandu", "2026-03-26T00:00:00Z", 5, "2026-03-27T03:15:00Z"},
    {"Sun 2-3 Europe/Berlin", "2026-03-22T02:00:00Z", 5, "2026-04-05T02:00:00+02:00"},
    {"Sun 2:30-4 Europe/Berlin", "2026-03-28T00:00:00Z", 5, "2026-03-29T03:00:00+02:00"},
    {"Sun 1-4 Europe/Berlin", "2026-03-28T00:00:00Z", 150, "2026-04-05T01:00:00+02:00"},
    {"Sun 1-4 Europe/Berlin", "2026-10-24T00:00:00Z", 240, "2026-10-25T01:00:00+02:00"},
    {"Sun 2-2:30 Europe/Berlin", "2026-10-25T02:40:00+02:00", 5, "2026-10-25T02:00:00+01:00"},
};

START_TEST(a_release_starts_when_it_can_finish_in_its_window)
{
    int64_t found_ms, want_ms = MS_NEVER;

    ck_assert_int_eq(read_canary(arena_printf(arena, "window: %s", starts[_i].window), STEPS), 0);
    ck_assert(kube_time_parse(starts[_i].found, &found_ms));
    ck_assert(!starts[_i].starts || kube_time_parse(starts[_i].starts, &want_ms));
    ck_assert_int_eq(calendar_next_start(canary.spec.calendar, found_ms,
                                         starts[_i].minutes * MINUTE_MS),
                     want_ms);
}
END_TEST

/* Half hours, the south, a winter time, and changes at -1, 24 and 26 o'clock. */
static const char *const zones[] = {
    "Europe/Berlin",    "America/New_York", "Australia/Lord_Howe", "Europe/Dublin", "America/Nuuk",
    "America/Santiago", "Asia/Jerusalem",   "Africa/Casablanca",   "Asia/Kolkata",  "Etc/GMT+5"};

static void expect_offset_of_libc(const struct zone *zone, ms_t at_ms)
{
    time_t at_s = (time_t)(at_ms / 1000);
    struct tm tm;
    int64_t days, local_s;

    localtime_r(&at_s, &tm);
    days = days_from_date(tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday);
    local_s = ((days * 24 + tm.tm_hour) * 60 + tm.tm_min) * 60 + tm.tm_sec;
    if (zone_offset_ms(zone, at_ms) != (local_s - at_s) * 1000)
        ck_abort_msg("%s differs at %lld", zone->name, (long long)at_s);
}

START_TEST(zones_are_those_of_the_c_library)
{
    struct zone zone;

    ck_assert_int_eq(zone_load(arena, zones[_i], &zone), 0);
    setenv("TZ", zones[_i], 1);
    tzset();
    for (int64_t day = days_from_date(2000, 1, 1); day < days_from_date(2100, 1, 1); day += 20)
        expect_offset_of_libc(&zone, day * DAY_MS);
    for (uint32_t i = 0; i < zone.change_count; i++) {
        expect_offset_of_libc(&zone, zone.changes[i].at_ms - 1);
        expect_offset_of_libc(&zone, zone.changes[i].at_ms);
    }
}
END_TEST

static const struct test tests[] = {
    GROUP("annotations", .setup = setup, .teardown = teardown),
    TEST_EACH(a_mistake_is_reported_at_its_line, mistakes),
    TEST_EACH(a_spelling_with_one_meaning_is_accepted, spellings),
    TEST_EACH(a_release_takes_as_long_as_its_window_reckons, releases),
    TEST_EACH(each_annotation_has_a_claim_that_is_proved, claims),
    TEST_EACH(a_release_starts_when_it_can_finish_in_its_window, starts),
    TEST_EACH(zones_are_those_of_the_c_library, zones),
};

int main(void)
{
    return suite_run("annotations", tests, COUNT(tests));
}
