/* Lives in which one answer decides the release: of a webhook, a window, a metric or a judge. */
#include <string.h>

#include "engine/least.h"
#include "testbed/swarm/draft.h"

#define SUCCESS_RATE "{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}"
#define WINDOW_MS 60000      /* of that metric */
#define LONG_WAITS_STREAM 22 /* of the seed's randomness */

/* A webhook says no from the start or from some time on, and may say yes again later. */
void trouble_webhook_says_no(struct draft *d)
{
    static const char *const types[] = {"confirm-rollout", "pre-rollout", "rollout",
                                        "confirm-promotion"};
    const char *type = d->strategy == STEPS && draft_chance(d, 50) ? "confirm-traffic-increase"
                                                                   : types[draft_between(d, 0, 3)];
    int64_t at = draft_chance(d, 70) ? 1000 : draft_under_way(d);

    draft_item(&d->webhooks, "{name: judge, type: %s, url: \"http://judge/\"}", type);
    draft_happen(d, at, "close: judge");
    if (draft_chance(d, 60))
        draft_happen(d, at + draft_under_way(d), "open: judge");
}

/* confirm-rollout closes during the analysis, and then another version or config comes. */
static void deploy_at_closed_gate(struct draft *d)
{
    const int64_t at = draft_under_way(d);

    draft_item(&d->webhooks, "{name: board, type: confirm-rollout, url: \"http://board/\"}");
    draft_happen(d, at, "close: board");
    if (d->in_place || draft_chance(d, 70)) {
        draft_happen(d, at + 1000, "deploy: v16");
    } else {
        d->config = true;
        draft_happen(d, at + 1000,
                     "apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: "
                     "{color: blue}}");
    }
    if (draft_chance(d, 20))
        draft_happen(d, at + draft_under_way(d), "deploy: v1");
    if (draft_chance(d, 60))
        draft_happen(d, at + draft_under_way(d), "open: board");
}

/* It takes about an interval, or several, so the next tick is overdue when it has answered. */
static void webhook_is_slow(struct draft *d)
{
    static const char *const types[] = {"pre-rollout", "rollout", "confirm-traffic-increase"};
    const char *type = types[draft_between(d, 0, 2)];
    int64_t takes_s = draft_between(d, d->interval_s / 2, d->interval_s * 3 / 2);

    d->deadline_s = 600;
    draft_item(&d->webhooks, "{name: slow, type: %s, url: \"http://slow/\", timeout: 5m}", type);
    draft_item(&d->hooks, "slow: {status: 200, takes: %ds}", (int)takes_s);
    if (draft_chance(d, 40)) {
        const char *side = draft_chance(d, 70) ? "canary" : "primary";

        draft_happen(d, draft_under_way(d), "during: slow, pods: {%s: down}", side);
    }
}

/* The second metric has an upper bound, is built in or a template, and may be the one that fails.
 */
static void second_metric(struct draft *d)
{
    /* For these providers the built-in duration is in seconds, and a life gives milliseconds. */
    bool is_template = draft_chance(d, 40) || strcmp(d->provider, "kubernetes") == 0 ||
                       strcmp(d->provider, "gatewayapi:v1") == 0;
    const char *name = is_template ? "queue" : "request-duration";

    draft_item(&d->analysis,
               "metrics: [" SUCCESS_RATE
               ", {name: %s, interval: 1m, thresholdRange: {max: 500}%s}]",
               name, is_template ? ", templateRef: {name: queue}" : "");
    if (is_template)
        strbuf_adds(&d->documents,
                    "--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: "
                    "queue}, spec: {provider: {type: prometheus, address: \"http://prometheus\"}, "
                    "query: 'max(queue{pod=~\"{{ pods }}\"})'}}\n");
    if (draft_chance(d, 70))
        draft_item(&d->metrics, "%s: {versions: {v2: 900}}", name);
}

/* The judge waits for its requests: there are enough at once, or too few until its limit. */
static void judge_gathers(struct draft *d)
{
    static const char *const words[] = {"", " disaster=10", " if-primary-fails=pass"};
    int64_t at = draft_under_way(d);
    int requests = draft_number(d, 1, 99);

    if (d->judged)
        return;
    d->judged = true;
    draft_item(&d->annotations,
               "coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=%ds%s",
               (int)(3 * d->interval_s), words[requests % 3]);
    if (draft_chance(d, 50))
        draft_happen(d, at, "metrics: {request-success-rate: {value: %d, requests: %d}}",
                     requests % 2 ? 0 : 100, requests);
}

/*
 * Good and bad checks alternate. A statistical test may forgive some, and a fix may come. A step
 * lies between two bad checks only if the good time fills the metric's window.
 */
static void metric_is_flaky(struct draft *d, bool fills_window)
{
    static const char *const judges[] = {"consecutive k=2", "k-of-n k=3 n=5"};
    int64_t at = (d->release_s + d->interval_s) * 1000 + 500, least_good_ms = 0;

    if (!d->judged && draft_chance(d, 30)) {
        d->judged = true;
        draft_item(&d->annotations, "coalmine.dev/judge.request-success-rate: %s",
                   judges[draft_between(d, 0, 1)]);
    }
    if (draft_chance(d, 40))
        draft_happen(d, draft_under_way(d), "deploy: v15");
    for (int64_t times = draft_between(d, 1, 6); times > 0; times--) {
        at += most(draft_between(d, 1, 2) * d->interval_s * 1000, least_good_ms);
        draft_happen(d, at, "metrics: {request-success-rate: 90}");
        at += d->interval_s * 1000;
        draft_happen(d, at, "metrics: {request-success-rate: 100}");
        least_good_ms = fills_window ? WINDOW_MS : 0;
    }
}

/* The operator's settings forbid a webhook for a while, maybe for longer than every deadline. */
static void webhook_is_denied(struct draft *d)
{
    static const char *const types[] = {"pre-rollout", "rollout", "rollout", "confirm-promotion"};
    const char *type = types[draft_between(d, 0, 3)];
    const int64_t at = draft_chance(d, 40) ? 1000 : draft_under_way(d);

    draft_item(&d->webhooks, "{name: tenant, type: %s, url: \"http://tenant/\"}", type);
    draft_happen(d, at, "hook: {tenant: denied}");
    if (d->metrics.len == 0 && draft_chance(d, 40)) /* as without its load test */
        draft_item(&d->metrics, "request-success-rate: {versions: {v2: none}}");
    draft_happen(d, at + draft_between(d, 60, 1500) * 1000, "hook: {tenant: open}");
}

/* A service has a few requests a minute. Some of them may fail, and they may end for a while. */
static void service_is_quiet(struct draft *d)
{
    const int64_t at = draft_under_way(d);

    if (d->strategy != STEPS || d->judged || d->worker)
        return;
    d->traffic = draft_between(d, 1, 60);
    if (d->metrics.len == 0 && draft_chance(d, 40))
        draft_item(&d->metrics, "request-success-rate: {versions: {v2: %d}}",
                   draft_number(d, 85, 98));
    if (draft_chance(d, 30)) {
        draft_happen(d, at, "traffic: 0");
        draft_happen(d, at + draft_between(d, 60, 1500) * 1000, "traffic: %d", (int)d->traffic);
    }
}

/* These draw from a stream of their own, so the rest of the life is the same without them. */
static void draw_long_waits(struct draft *d, uint64_t seed)
{
    const struct rng others = d->r;

    d->r = rng_init(seed, 0, LONG_WAITS_STREAM);
    if (!d->ends_with && draft_chance(d, 25))
        (draft_chance(d, 50) ? webhook_is_denied : service_is_quiet)(d);
    d->r = others;
}

/* The end can be foreseen only if nobody has to approve, and no other trouble was drawn. */
static bool ends_by_itself(const struct draft *d)
{
    return !d->manual && !d->in_place && !d->has_troubles;
}

/* A config changes during or after a release that fails, and the team reverts the image. */
static void config_changes_before_a_revert(struct draft *d)
{
    int64_t at = draft_under_way(d);

    if (!ends_by_itself(d))
        return;
    if (draft_chance(d, 50))
        at += 900000;
    d->config = true;
    d->ends_with = "promoted: v1, config: {color: blue}";
    if (d->metrics.len == 0)
        draft_item(&d->metrics, "request-success-rate: {versions: {v2: 10}}");
    draft_happen(d, at,
                 "apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: "
                 "{color: blue}}");
    draft_happen(d, 2700000, "deploy: v1");
}

static void autoscaler_is_raised_at_rest(struct draft *d)
{
    if (!ends_by_itself(d))
        return;
    trouble_autoscaled(d);
    d->ends_with = "primaryPods: 20";
    draft_happen(d, 2700000,
                 "apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: "
                 "{name: podinfo}, spec: {minReplicas: 20}}");
}

void draw_verdicts(struct draft *d, uint64_t seed)
{
    static void (*const kinds[])(struct draft *) = {trouble_webhook_says_no,
                                                    trouble_webhook_says_no,
                                                    trouble_webhook_says_no,
                                                    webhook_is_slow,
                                                    webhook_is_slow,
                                                    second_metric,
                                                    trouble_before_its_window,
                                                    second_metric,
                                                    judge_gathers,
                                                    config_changes_before_a_revert,
                                                    autoscaler_is_raised_at_rest};
    struct rng flaky = rng_init(seed, 0, 11);

    d->good = d->calm = false; /* v2 need not be promoted */
    if (d->metrics.len == 0 && d->threshold > 1 && rng_chance(&flaky, 250000)) {
        metric_is_flaky(d, rng_chance(&flaky, 750000));
        return; /* a long wait would hide its checks */
    }
    if (rng_chance(&flaky, 150000))
        deploy_at_closed_gate(d);
    else
        kinds[draft_between(d, 0, (int64_t)(sizeof(kinds) / sizeof(kinds[0])) - 1)](d);
    draw_long_waits(d, seed);
}
