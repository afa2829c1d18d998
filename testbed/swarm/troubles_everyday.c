/* Lives of ordinary days: load and traffic vary, and people edit Secrets, bounds and replicas. */
#include <string.h>

#include "testbed/swarm/draft.h"

#define LATE_MS 2700000 /* the first releases have ended by then */
#define SECRET(password)                                                                           \
    "{apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: " password "}}"

/* Before the release, during it, or at rest after it. */
static int64_t any_time(struct draft *d)
{
    if (draft_chance(d, 20))
        return draft_between(d, 1000, d->release_s * 1000);
    return draft_under_way(d) + (draft_chance(d, 50) ? 0 : 900000);
}

/* When the line of v2 happens. */
static int64_t push_ms(const struct draft *d)
{
    for (size_t i = 0; i < d->line_count; i++) {
        if (strcmp(d->lines[i].text, "deploy: v2") == 0)
            return d->lines[i].at_ms;
    }
    return d->release_s * 1000;
}

static void make_v2_fail(struct draft *d)
{
    if (d->metrics.len == 0)
        draft_item(&d->metrics, "request-success-rate: {versions: {v2: 10}}");
}

/* It moves at any time, or grows while the release waits for a person. */
static void load_changes(struct draft *d)
{
    trouble_autoscaled(d);
    if (d->load == 0)
        return;
    d->load = draft_between(d, 2, 6);
    if (draft_chance(d, 50)) {
        draft_item(&d->webhooks,
                   "{name: review, type: confirm-promotion, url: \"http://review/\"}");
        draft_item(&d->hooks, "review: closed");
        if (d->strategy == STEPS && !d->manual && !d->has_troubles) /* each side has half */
            strbuf_adds(&d->documents,
                        "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: "
                        "podinfo}, spec: {analysis: {maxWeight: 50, stepWeight: 25}}}\n");
        draft_happen(d, d->release_s * 1000 + 420000, "load: %d", draft_number(d, 10, 16));
        draft_happen(d, d->release_s * 1000 + 1020000, "open: review");
        return;
    }
    for (int times = draft_number(d, 1, 3); times > 0; times--) {
        const int64_t at = any_time(d);

        draft_happen(d, at, "load: %d", draft_number(d, 1, 14));
    }
}

/* Only weights give a canary users during its checks. */
static void traffic_is_low(struct draft *d)
{
    static const int64_t per_minute[] = {1, 3, 3, 10, 30, 120};

    if (d->strategy == STEPS && !d->judged && !d->worker)
        d->traffic = per_minute[draft_between(d, 0, 5)];
}

/* The new version exports no metrics, or a ratio of nothing. */
static void version_has_no_values(struct draft *d)
{
    if (d->metrics.len > 0)
        return;
    draft_item(&d->metrics, "request-success-rate: {versions: {v2: %s}}",
               draft_chance(d, 50) ? "none" : "NaN");
    if (d->is_alone)
        d->ends_with = "promoted: v1";
}

static void read_secret(struct draft *d)
{
    if (!d->secret)
        strbuf_adds(&d->documents, "--- " SECRET("b2xk") "\n");
    d->secret = true;
}

void draft_rotation(struct draft *d, int64_t at_ms)
{
    read_secret(d);
    draft_happen(d, at_ms, "apply: " SECRET("bmV3"));
}

static void secret_is_rotated(struct draft *d)
{
    draft_rotation(d, any_time(d));
    if (draft_chance(d, 50)) {
        make_v2_fail(d);
        draft_happen(d, LATE_MS, "deploy: v1");
        if (draft_chance(d, 50))
            draft_happen(d, LATE_MS, "apply: " SECRET("b2xk"));
    } else if (draft_chance(d, 40) && !d->loses_secret) {
        d->loses_secret = true;
        draft_happen(d, draft_under_way(d), "delete: Secret/db");
        draft_happen(d, LATE_MS, "apply: " SECRET("bmV3"));
    }
}

/* No pod can start without it. It may come back, with the same password or with another. */
static void secret_is_missing(struct draft *d)
{
    const int64_t at = draft_between(d, d->release_s * 1000 - 5000, push_ms(d));

    if (d->loses_secret)
        return;
    d->loses_secret = true;
    read_secret(d);
    draft_happen(d, at, "delete: Secret/db");
    if (draft_chance(d, 30)) {
        if (d->is_alone)
            d->ends_with = "promoted: v1, phase: Failed";
        return;
    }
    if (draft_chance(d, 50))
        draft_happen(d, at + draft_between(d, 1000, d->deadline_s * 2000), "apply: " SECRET("b2xk"));
    else
        draft_happen(d, at + draft_between(d, 1000, d->deadline_s * 2000), "apply: " SECRET("bmV3"));
}

/* No pod of v1 gets ready, and v2 is its repair. */
static void first_version_is_broken(struct draft *d)
{
    d->starts_broken = true;
    if (d->is_alone && d->metrics.len == 0)
        d->ends_with = "promoted: v2";
}

/* A deploy tool applies both bounds, although only one has changed. */
static void autoscaler_is_edited(struct draft *d)
{
    int minimum = 2, maximum = 30;
    int64_t at;

    trouble_autoscaled(d);
    if (d->load == 0 || d->syncs_scaler || d->scaler_is_late)
        return;
    d->load = draft_between(d, 2, 6);
    at = any_time(d);
    for (int times = draft_number(d, 1, 3); times > 0; times--) {
        if (draft_chance(d, 50))
            minimum = draft_number(d, 1, 8);
        else
            maximum = draft_number(d, 8, 40);
        draft_happen(d, at,
                     "apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: "
                     "{name: podinfo}, spec: {minReplicas: %d, maxReplicas: %d}}",
                     minimum, maximum);
        at += draft_between(d, 1000, 1200000);
    }
    if (draft_chance(d, 50))
        draft_happen(d, any_time(d),
                     "apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: "
                     "{name: podinfo}, spec: {behavior: {scaleDown: {selectPolicy: Min}}}}");
}

/* The commit of v2 also asks for more pods, and Prometheus is away until after the rollback. */
static void replicas_need_a_second_try(struct draft *d)
{
    if (d->autoscaled)
        return;
    draft_happen(d, push_ms(d), "scale: %d", (int)d->replicas + draft_number(d, 1, 4));
    draft_happen(d, push_ms(d), "metrics: {request-success-rate: {error: starting}}");
    draft_happen(d, push_ms(d) + 1200000, "metrics: {request-success-rate: 100}");
}

void draw_everyday(struct draft *d, uint64_t seed)
{
    void (*kinds[])(struct draft *) = {
        load_changes,         traffic_is_low,    version_has_no_values,
        secret_is_rotated,    secret_is_missing, first_version_is_broken,
        autoscaler_is_edited, replicas_need_a_second_try};
    const struct rng others = d->r;
    int64_t left = sizeof(kinds) / sizeof(kinds[0]), count;

    d->r = rng_init(seed, 0, 10);
    count = draft_chance(d, 30) ? 2 : 1;
    d->is_alone = d->calm && !d->has_troubles && count == 1;
    d->good = d->calm = false;
    for (; count > 0; count--) {
        const int64_t i = draft_between(d, 0, --left);

        kinds[i](d);
        kinds[i] = kinds[left];
    }
    if (d->by_pods && !d->in_place && !d->ends_with && draft_chance(d, 30))
        traffic_is_low(d); /* few lives go by pods, and their shares differ from the weights */
    d->r = others;
}
