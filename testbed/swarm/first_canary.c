/* The Canary that `coalmine init` writes, with users whose single requests chance sends to a side.
 */
#include "testbed/swarm/draft.h"

enum { FIRST_WEIGHT = 25, MAX_WAIT_S = 1200 };

static void draw_route(struct draft *d)
{
    d->by_pods = d->in_place || draft_chance(d, 50);
    d->provider = d->by_pods ? "kubernetes" : "istio";
    d->taken_over = d->in_place;
    if (d->in_place)
        draft_item(&d->annotations, "coalmine.dev/in-place: 'true'");
    else if (d->by_pods)
        draft_item(&d->annotations, "coalmine.dev/weight-by: pods");
}

static void add_judge(struct draft *d, const char *metric, int gather, const char *words)
{
    draft_item(&d->annotations, "coalmine.dev/judge.%s: threshold gather=%d max-wait=%ds%s", metric,
               gather, MAX_WAIT_S, words);
}

void draw_first_canary(struct draft *d)
{
    static const struct {
        int per_minute, gather;
    } services[] = {{6, 7}, {30, 40}, {60, 100}, {300, 100}, {1200, 100}};
    const int size = draft_number(d, 0, 4), gather = services[size].gather;

    d->strategy = STEPS;
    d->interval_s = 60;
    d->deadline_s = 600;
    d->threshold = 3;
    d->steps = 2;
    d->replicas = draft_between(d, 2, 8);
    d->release_s = draft_between(d, 180, 240);
    d->traffic = services[size].per_minute;
    d->gather_s = INT64_C(60) * 100 * gather / (FIRST_WEIGHT * d->traffic);
    d->judged = true;
    draw_route(d);
    draft_item(&d->annotations, "coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, "
                                "coalmine.dev/series: http_seconds_count status=code");
    add_judge(d, "request-success-rate", gather, " disaster=50");
    add_judge(d, "request-duration", gather, "");
    add_judge(d, "request-mean-duration", gather, "");
    add_judge(d, "request-4xx-rate", gather, "");
    draft_item(&d->analysis,
               "interval: 1m, threshold: 3, stepWeights: [%d, 50], metrics: ["
               "{name: request-success-rate, thresholdRange: {min: 99}}, "
               "{name: request-duration, thresholdRange: {max: 500}}, "
               "{name: request-mean-duration, thresholdRange: {max: 200}}, "
               "{name: request-4xx-rate, thresholdRange: {max: 30}}]",
               FIRST_WEIGHT);
}

static void is_reverted(struct draft *d)
{
    const int64_t at = draft_under_way(d) + (draft_chance(d, 50) ? 0 : 1800000);

    draft_happen(d, at, "deploy: v1");
    if (draft_chance(d, 50))
        draft_happen(d, at + draft_between(d, 10000, 900000), "deploy: v2");
    else
        d->ends_with = "promoted: v1";
}

static void is_paused(struct draft *d)
{
    const int64_t at = draft_under_way(d);

    draft_happen(d, at, "command: pause");
    draft_happen(d, at + draft_between(d, 60000, 3000000), "command: resume");
}

static void is_replaced(struct draft *d)
{
    draft_happen(d, draft_under_way(d), "deploy: v3");
    d->ends_with = "promoted: v3";
}

static void loses_its_operator(struct draft *d)
{
    draft_happen(d, draft_under_way(d), "restart: true");
}

/* ---- mishaps that must not cost a good version ---- */

static void nodes_are_drained(struct draft *d)
{
    const int64_t at = draft_under_way(d);

    draft_happen(d, at, "pods: {canary: preempt-one}");
    draft_happen(d, at + draft_between(d, 120000, 300000), "pods: {canary: preempt-one}");
}

/* Together, the outages last longer than the deadline. */
static void prometheus_is_away(struct draft *d)
{
    int64_t at = draft_under_way(d);

    for (int i = 0; i < 3; i++, at += 360000) {
        draft_happen(d, at, "metrics: {request-success-rate: {error: connection refused}}");
        draft_happen(d, at + 240000, "metrics: {request-success-rate: 100}");
    }
}

static void secret_is_rotated(struct draft *d)
{
    draft_rotation(d, draft_under_way(d));
}

static void pods_are_cold(struct draft *d)
{
    draft_item(&d->metrics, "request-duration: {versions: {v2: 5000}}");
    draft_item(&d->metrics, "request-mean-duration: {versions: {v2: 2000}}");
    draft_happen(d, (d->release_s + 3 * d->interval_s) * 1000,
                 "metrics: {request-duration: 100, request-mean-duration: 100}");
}

static void night_falls(struct draft *d)
{
    const int64_t at = draft_under_way(d);

    draft_happen(d, at, "traffic: 0");
    draft_happen(d, at + draft_between(d, 120000, INT64_C(2000) * MAX_WAIT_S), "traffic: %d",
                 (int)d->traffic);
}

/* Returns whether it needs a warm-up. */
static bool draw_mishap(struct draft *d)
{
    static void (*const mishaps[])(struct draft *) = {nodes_are_drained, prometheus_is_away,
                                                      secret_is_rotated, trouble_slow_pods,
                                                      pods_are_cold,     night_falls};
    const int64_t drawn = draft_between(d, 0, sizeof mishaps / sizeof *mishaps - 1);

    d->calm = false;
    d->ends_with = "promoted: v2";
    mishaps[drawn](d);
    return mishaps[drawn] == pods_are_cold;
}

void draw_first_releases(struct draft *d)
{
    static const char *const faults[] = {
        "request-success-rate: {versions: {v2: 10}}", "request-success-rate: {versions: {v2: 70}}",
        "request-duration: {versions: {v2: 5000}}", "request-mean-duration: {versions: {v2: 300}}",
        "request-4xx-rate: {versions: {v2: 100}}"};
    static void (*const events[])(struct draft *) = {is_reverted,
                                                     is_paused,
                                                     is_replaced,
                                                     loses_its_operator,
                                                     trouble_webhook_says_no,
                                                     trouble_webhook_says_no,
                                                     trouble_before_its_window};
    bool is_cold = false;

    draft_happen(d, d->release_s * 1000 + draft_between(d, 0, 999), "deploy: v2");
    d->good = draft_chance(d, 50);
    if (!d->good) {
        draft_item(&d->metrics, "%s",
                   faults[draft_between(d, 0, sizeof faults / sizeof *faults - 1)]);
        d->ends_with = "promoted: v1";
    }
    if (draft_chance(d, 70)) {
        d->calm = false;
        events[draft_between(d, 0, sizeof events / sizeof *events - 1)](d);
    } else if (d->good && draft_chance(d, 80)) {
        is_cold = draw_mishap(d);
    }
    if (is_cold || draft_chance(d, 70))
        draft_item(&d->annotations, "coalmine.dev/warm-up: 1m");
}
