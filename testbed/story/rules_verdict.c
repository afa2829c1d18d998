/*
 * A bad version is never promoted, a good one is, and an unclear one must only end. The life says
 * which it is. No statistical test is computed here: where one may decide, the version is unclear.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "engine/least.h"
#include "testbed/story/rules_parts.h"

#define OUTAGE_PERMILLE 500 /* of queries that fail: a release may then never be judged */
#define REQUESTS_WAIT_MS 900000 /* from the first step or the last failed check */
#define LONG_WAIT_MS 3600000    /* the same after errors have failed a check */
#define SHARED_OUTAGE_MS 180000
#define GATHERED_CHECKS 3 /* the last check waits for so many times the number of `gather` */
#define SCRAPE_MS 60000
#define ENOUGH_USUAL 100
#define SURELY_BAD_PERCENT 25 /* at this success rate, two of two requests fail */

static const char *judge_of(const struct stage *s, const struct watched *w, const cJSON *metric)
{
    const cJSON *annotations = annotations_of(s, w);
    char name[200];

    (void)snprintf(name, sizeof(name), "coalmine.dev/judge.%s", json_text(metric, "name"));
    return json_str_or(annotations, name,
                       json_str_or(annotations, "coalmine.dev/judge", "threshold"));
}

/* ---- the metrics whose requests are counted ---- */

static bool counts_requests(const struct stage *s, const struct watched *w, const cJSON *metric)
{
    const char *judge = judge_of(s, w, metric);

    return starts_with(asked_metric_name(metric), "request-") &&
           !starts_with(judge, "mann-whitney") && !strstr(judge, "bounds=ignore");
}

/* The number of `gather` or `min-samples`, or 0. */
static int64_t minimum_of(const char *judge)
{
    const char *word = strstr(judge, strstr(judge, "gather=") ? "gather=" : "min-samples=");

    return word ? strtoll(strchr(word, '=') + 1, NULL, 10) : 0;
}

/* The requests of which one may be bad within the metric's bounds. */
static int64_t enough_for(const cJSON *metric)
{
    const cJSON *min = json_at(metric, "thresholdRange", "min", NULL);

    return cJSON_IsNumber(min) && min->valuedouble < 100
               ? (int64_t)(100 / (100 - min->valuedouble) + 0.999)
               : ENOUGH_USUAL;
}

/* The most requests that the last check may wait for. */
static int64_t most_wanted(const char *judge, const cJSON *metric)
{
    return strstr(judge, "gather=") ? GATHERED_CHECKS * minimum_of(judge)
                                    : 2 * most(enough_for(metric), minimum_of(judge));
}

static bool has_one_bad_request(const cJSON *metric, const struct story_reading *r)
{
    return strcmp(r->metric, "request-success-rate") == 0 && r->requests > 1 &&
           r->requests < enough_for(metric) && reading_errors(r) <= 1;
}

/* Would a pass promote the version, or give it all traffic? */
static bool is_at_last_check(const struct stage *s, const struct watched *w,
                             const struct story_asked *a)
{
    const cJSON *status = status_of(s, w), *step;
    const int64_t weight = json_int(status, "canaryWeight", 0);

    if (a->last_step == 0 || weight == 0)
        return json_int(status, "iterations", 0) + 1 >= a->checks;
    cJSON_ArrayForEach(step, a->step_weights)
    {
        if (step->valueint > weight)
            return step->valueint >= 100;
    }
    return weight >= a->last_step || weight + a->step >= 100;
}

void note_counts_from(const struct stage *s, struct watched *w, const struct story_asked *a)
{
    const cJSON *status = status_of(s, w);
    const int64_t failed = json_int(status, "failedChecks", 0);
    const bool has_all_users = w->seen.users.share[SIDE_CANARY] >= 100;
    struct check_facts *c = &w->checks;
    const bool gathers_again = a->gather_ms > 0 && has_all_users && !c->has_all_users;

    if (failed < c->failed) { /* another release has begun */
        c->may_have_errors = c->has_errors = c->waits_long = false;
        c->overtime_ms = 0;
    } else if (failed > c->failed) {
        if (c->waits_long && c->counts_from_ms > 0)
            c->overtime_ms += most(stage_now(s) - c->counts_from_ms - REQUESTS_WAIT_MS, 0);
        c->waits_long = c->has_errors;
    }
    if (json_int(status, "canaryWeight", 0) == 0 && json_int(status, "iterations", 0) == 0)
        c->counts_from_ms = 0;
    else if (c->counts_from_ms == 0 || failed > c->failed || gathers_again)
        c->counts_from_ms = stage_now(s);
    c->failed = failed;
    c->has_all_users = has_all_users;
}

/* How long after the first step or the last failed check a check may still wait for requests. */
static ms_t wait_limit_ms(const struct watched *w, const struct story_asked *a)
{
    const struct check_facts *c = &w->checks;
    const ms_t long_ms = c->failed > 0 && c->may_have_errors ? LONG_WAIT_MS - c->overtime_ms : 0;
    const ms_t usual_ms = most(long_ms, REQUESTS_WAIT_MS);

    if (a->gather_ms == 0)
        return usual_ms;
    return (json_count(a->metrics) > 1 ? most(a->gather_ms, usual_ms) : a->gather_ms) +
           a->more_checks * a->interval_ms;
}

bool may_wait_by_clock(const struct stage *s, const struct watched *w, const struct story_asked *a)
{
    const ms_t age_ms = stage_now(s) - w->checks.counts_from_ms;
    const bool is_quiet = s->story->traffic > 0 || a->matches;

    if (w->checks.counts_from_ms == 0)
        return false;
    if (w->checks.is_scarce && (is_quiet || a->gather_ms > 0 || w->checks.lacks_minimum ||
                                is_at_last_check(s, w, a)))
        return age_ms <= wait_limit_ms(w, a) + a->warm_up_checks * a->interval_ms;
    return w->checks.is_empty && w->checks.failed == 0 && age_ms <= SCRAPE_MS + a->interval_ms;
}

bool may_excuse_outage(const struct stage *s, const struct watched *w, const struct story_asked *a)
{
    return w->checks.shared_ms > 0 && awaits_approval(s, w, a) &&
           stage_now(s) - w->checks.shared_ms <=
               most(SHARED_OUTAGE_MS, a->interval_ms) + (1 + lost_ticks(s)) * a->interval_ms;
}

/* ---- good, bad or unclear ---- */

static bool is_mean_without_bound(const cJSON *metric)
{
    return strcmp(asked_metric_name(metric), METRIC_MEAN_DURATION) == 0 &&
           !json_get(metric, "thresholdRange") && !json_get(metric, "threshold");
}

static enum quality quality_of_reading(const struct stage *s, const struct watched *w,
                                       const cJSON *metric, const struct story_reading *r)
{
    const char *judge = judge_of(s, w, metric), *name = asked_metric_name(metric);
    const struct story_reading old = answers_reading(s, name, w->seen.version[SIDE_PRIMARY]);
    const bool compares = strcmp(name, METRIC_REFUSAL_RATE) == 0 || strstr(judge, "if-primary");

    if (r->kind != READING_VALUE)
        return QUALITY_UNCLEAR;
    /* Whether a slower version fails depends on its requests, and on the primary's errors. */
    if (is_mean_without_bound(metric))
        return old.kind == READING_VALUE && r->value <= 2 * old.value &&
                       asked_by(s, w).last_step > 0
                   ? QUALITY_GOOD
                   : QUALITY_UNCLEAR;
    if (!reading_is_bad(r, metric))
        return starts_with(judge, "threshold") || r->value == old.value ? QUALITY_GOOD
                                                                        : QUALITY_UNCLEAR;
    if (counts_requests(s, w, metric) && has_one_bad_request(metric, r))
        return QUALITY_UNCLEAR;
    if (strstr(judge, " k=") || strstr(judge, "bounds=ignore"))
        return QUALITY_UNCLEAR;
    return compares && old.value != answers_healthy(name) ? QUALITY_UNCLEAR : QUALITY_BAD;
}

enum quality quality_of_metrics(const struct stage *s, const struct watched *w,
                                const struct story_asked *a)
{
    enum quality worst = QUALITY_GOOD;

    for (const cJSON *m = a->metrics ? a->metrics->child : NULL; m; m = m->next) {
        const struct story_reading r =
            answers_reading(s, asked_metric_name(m), w->seen.version[SIDE_CANARY]);

        if (!is_only_observed(s, w, m))
            worst = (enum quality)most(worst, r.requests >= 0 ? QUALITY_UNCLEAR
                                                              : quality_of_reading(s, w, m, &r));
    }
    return worst;
}

/* May a command, a revert, a webhook or a fault decide the release instead of its metrics? */
static bool others_may_decide(const struct stage *s, struct watched *w, const struct story_asked *a)
{
    const struct story_faults *f = &s->story->faults;

    if (a->skips || *group_of(s, w) || in_place_was_let_through(w, stage_workload(s, w->target)) ||
        release_has(s, PROMOTES | CALLS_BACK | REVERTS | CLOCK_JUMPS | PODS_FALL | ANSWERS_VARY) ||
        hooks_may_fail(s, a) || f->metric_error + f->api.silence >= OUTAGE_PERMILLE)
        return true;
    return (asked_has_hook(a, "rollout") || asked_has_hook(a, "pre-rollout")) &&
           (f->hook_error > 0 || f->hook_late > 0 || f->api.silence > 0);
}

/* Can a quiet service have so few requests that at most one of them fails? */
static bool may_show_one_error(const struct stage *s, const struct watched *w,
                               const struct story_asked *a)
{
    const struct story_reading r =
        answers_reading(s, "request-success-rate", w->seen.version[SIDE_CANARY]);

    return s->story->traffic > 0 && a->gather_ms == 0 && r.value > SURELY_BAD_PERCENT &&
           r.value < 100;
}

enum quality quality_of_release(const struct stage *s, struct watched *w,
                                const struct story_asked *a)
{
    const enum quality quality = quality_of_metrics(s, w, a);
    /* Too few requests or slow pods may fail a good version. */
    const bool may_lack_checks = s->story->traffic > 0 || s->story->startup_ms > a->deadline_ms;

    return others_may_decide(s, w, a) || (quality == QUALITY_GOOD && may_lack_checks) ||
                   may_show_one_error(s, w, a)
               ? QUALITY_UNCLEAR
               : quality;
}

/* ---- the count of failed checks ---- */

static bool is_undisturbed(const struct stage *s)
{
    return is_prompt(s) && is_plain(s) && lost_ticks(s) == 0;
}

/* Only the plain threshold is counted exactly. Anything else may end a release at its first check.
 */
bool threshold_may_be_reached(const struct stage *s, const struct watched *w,
                              const struct story_asked *a)
{
    const bool is_exact = is_undisturbed(s) && !a->watches && !w->checks.is_inexact;

    return w->failed >= (is_exact ? most(a->threshold, 1) : 1);
}

static bool has_enough_requests(const char *judge, const struct story_reading *r)
{
    return r->kind == READING_VALUE && (r->requests < 0 || r->requests >= minimum_of(judge));
}

/* A built-in query can see that the primary has got the few requests there were. */
static bool is_empty_by_chance(const struct stage *s, const struct watched *w,
                               const struct story_reading *r)
{
    return s->story->traffic > 0 && starts_with(r->metric, "request-") &&
           w->seen.users.share[SIDE_CANARY] < 100 &&
           answers_reading(s, r->metric, w->seen.version[SIDE_CANARY]).kind == READING_VALUE;
}

/* `w->failed` counts the checks that may have failed, and `checks.bad` those that must have. */
static void count_check(struct stage *s, struct watched *w, const struct story_asked *a,
                        bool may_fail, bool must_fail)
{
    struct check_facts *c = &w->checks;
    const ms_t now_ms = stage_now(s); /* a check asks for each metric, and may ask twice */

    w->progress.was_bad |= may_fail;
    if (may_fail && now_ms >= w->failed_ms + a->interval_ms / 2) {
        w->failed++;
        w->failed_ms = now_ms;
    }
    if (!is_analysing(&w->seen) || now_ms < c->bad_ms + a->interval_ms / 2)
        return;
    if (c->bad >= most(a->threshold, 1) && is_undisturbed(s))
        rule_broken(s, RULE_THRESHOLD, w, "a version is checked again after %d bad checks",
                    (int)c->bad);
    /* A check that began before the deploy was for the version before. */
    if (must_fail && now_ms > w->pushed_ms + TICK_MS + hooks_take_ms(s, a)) {
        c->bad++;
        c->bad_ms = now_ms;
    }
}

/* Note since when both versions have been out of bounds. */
static void note_outage(const struct stage *s, struct watched *w, const cJSON *metric, bool is_bad)
{
    const struct story_reading old =
        answers_reading(s, asked_metric_name(metric), w->seen.version[SIDE_PRIMARY]);

    if (is_bad && old.kind == READING_VALUE && reading_is_bad(&old, metric) &&
        w->checks.shared_ms == 0)
        w->checks.shared_ms = stage_now(s);
}

/* Returns whether the reading is bad. */
static bool hear_metric(struct stage *s, struct watched *w, const struct story_asked *a,
                        const cJSON *metric, const struct story_reading *r)
{
    const char *judge = judge_of(s, w, metric);
    const enum quality quality = quality_of_reading(s, w, metric, r);
    const bool is_enough = has_enough_requests(judge, r);
    const bool warms_up = a->warm_up_checks > 0 && (strcmp(r->metric, "request-duration") == 0 ||
                                                    strcmp(r->metric, METRIC_MEAN_DURATION) == 0);
    const bool may_fail = r->kind == READING_NONE
                              ? !is_empty_by_chance(s, w, r)
                              : r->kind == READING_VALUE && quality != QUALITY_GOOD;
    bool must_fail;

    note_outage(s, w, metric, quality == QUALITY_BAD);
    must_fail = quality == QUALITY_BAD && is_enough && !warms_up && !may_excuse_outage(s, w, a);
    count_check(s, w, a, may_fail, must_fail);
    if (r->kind == READING_VALUE && strstr(r->metric, "-rate")) {
        w->checks.may_have_errors |= may_fail;
        w->checks.has_errors |= must_fail && counts_requests(s, w, metric);
    }
    w->checks.is_inexact |=
        may_fail && (!starts_with(judge, "threshold") || strstr(judge, "disaster="));
    w->checks.is_empty = r->kind == READING_NONE;
    if (counts_requests(s, w, metric)) {
        w->checks.is_scarce =
            w->checks.is_empty || (r->requests >= 0 && r->requests < most_wanted(judge, metric));
        w->checks.lacks_minimum = r->kind == READING_VALUE && !is_enough;
    }
    w->unread |= r->kind == READING_FAULT;
    if (r->kind != READING_FAULT && (!is_enough || (may_fail && quality == QUALITY_UNCLEAR)))
        w->progress.was_quiet = w->checks.may_wait = true;
    return quality == QUALITY_BAD;
}

void rules_heard(struct stage *s, struct watched *w, const struct story_reading *r)
{
    const struct story_asked a = asked_by(s, w);
    uint64_t all = 0;
    bool is_bad = false, is_answer = r->kind == READING_VALUE;

    for (const cJSON *m = a.metrics ? a.metrics->child : NULL; m; m = m->next) {
        if (is_only_observed(s, w, m))
            continue;
        all = all << 1 | 1;
        if (strcmp(asked_metric_name(m), r->metric) != 0)
            continue;
        is_bad |= hear_metric(s, w, &a, m, r);
        is_answer |= r->kind == READING_NONE && strstr(judge_of(s, w, m), " k="); /* may pass */
        w->heard |= is_answer ? (all + 1) >> 1 : 0;
    }
    w->waiting_ms = 0; /* it waits for its metrics, if at all, and not for pods */
    if (!is_answer || (!is_bad && w->heard != all))
        return;
    w->checked[checked_index(w, w->seen.revision[SIDE_CANARY])].good += !is_bad;
    w->heard = 0;
    if (!is_bad)
        w->checks.shared_ms = 0;
    w->unjudged_ms = 0;
    if (!w->checks.may_wait)
        w->unchecked_ms = 0;
    w->unread = w->unseen = w->checks.may_wait = false;
}

void threshold_change(struct watched *w, const struct seen *now)
{
    if (now->revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY] ||
        (is_analysing(now) && !is_analysing(&w->seen)))
        w->checks.bad = w->checks.shared_ms = 0;
    if (is_rest(w->seen.phase))
        w->checks.is_inexact = w->checks.may_wait = w->checks.is_scarce = false;
}
