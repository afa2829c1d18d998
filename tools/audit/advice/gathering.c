/*
 * Advice for a quiet service: let the last check wait longer for requests, with `gather`. The
 * number, the wait and the threshold depend on each other, so they make one change.
 */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/manifest/annotations.h"
#include "engine/counted.h"
#include "engine/duration.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "tools/audit/advice/advice.h"
#include "tools/init/objects/objects.h"

enum {
    GATHER_MOST = ENOUGH_USUAL,
    GATHER_UNIT = 5,
    THRESHOLD_LEAST = 2, /* one failed check must not end a release */
    TICKS_BESIDE_CHECKS = 3,
};

struct fitting {
    const struct whatif_setup *setup;
    const struct spec *spec;
    const struct budget *budget;
    bool gathers[POLICY_METRICS_MAX];
    double rps; /* of a quiet hour */
    struct audit_change *changes;
    size_t count, room;
};

/* ---- the numbers ---- */

static int by_size(const void *a, const void *b)
{
    const double x = *(const double *)a, y = *(const double *)b;

    return (x > y) - (x < y);
}

/* Return the quantile `share` of the history's hourly averages of requests a second. */
static double hourly_rps(const struct history *h, double share)
{
    const uint32_t slots = (uint32_t)((HOUR_MS + h->step_ms - 1) / h->step_ms);
    double *rates = calloc(h->count / slots + 1, sizeof *rates), rps;
    size_t count = 0;

    if (rates == NULL)
        return 0;
    for (uint32_t first = 0; first + slots <= h->count; first += slots) {
        const struct history_sum sum = history_sum(h, first, slots);

        if (sum.slots > 0)
            rates[count++] = 1000 * (double)sum.requests / (double)(sum.slots * h->step_ms);
    }
    qsort(rates, count, sizeof *rates, by_size);
    rps = rates[(size_t)(share * (double)count)];
    free(rates);
    return rps;
}

static double canary_rps(const struct fitting *f, int32_t weight)
{
    const struct whatif_model *m = &f->setup->plan.model;

    return (f->rps + m->arrivals.routed_load_rps) * spec_share(f->spec, weight) / 100 +
           m->arrivals.load_rps;
}

/* Count the requests that the new version gets in `length_s`, if it stays at its last step. */
static double requests_within(const struct fitting *f, double length_s)
{
    const double interval_s = (double)f->spec->analysis.interval_ms / 1000;
    double requests = 0;

    for (int32_t weight = 0;;) {
        weight = pace_next_weight(f->spec, weight);
        const int32_t checks = pace_step_checks(f->spec, weight);

        if (counted_is_last(f->spec, weight, checks, false) || checks * interval_s >= length_s)
            return requests + length_s * canary_rps(f, weight);
        requests += checks * interval_s * canary_rps(f, weight);
        length_s -= checks * interval_s;
    }
}

/*
 * Return the largest `gather` whose requests come within the budget's time, up to GATHER_MOST. A
 * tenth of the time is reserved for chance and for failed checks.
 */
static int most_requests(const struct fitting *f)
{
    const struct metric_spec gathers_one = {.judge = {.enough = 1, .max_wait_ms = HOUR_MS}};
    const double interval_s = (double)f->spec->analysis.interval_ms / 1000;
    const double left_s = f->budget->duration_s - (double)TICKS_BESIDE_CHECKS * interval_s;
    const double requests = left_s > 0 ? requests_within(f, 0.9 * left_s) : 0;

    return (int)fmin(requests / (double)counted_wanted(f->spec, &gathers_one, false), GATHER_MOST);
}

/*
 * Choose a max-wait in whole hours, up to 24. It is long enough for `requests`, without which the
 * release is rolled back, even with a quarter of a quiet hour's traffic.
 */
static ms_t max_wait_ms(const struct fitting *f, int requests)
{
    ms_t hours = 1;

    while (hours < 24 && requests_within(f, 3600 * (double)hours) < 4 * requests)
        hours++;
    return hours * HOUR_MS;
}

/* ---- the change ---- */

/*
 * Return the judge annotation `path` as a JSON string, with `words` in place of its gather,
 * max-wait and min-samples settings.
 */
static const char *judge_with(const struct whatif_setup *s, const char *path, const char *words)
{
    const cJSON *annotations = json_at(s->source.object, "metadata", "annotations", NULL);
    const char *key = arena_printf(s->arena, ANNOTATION_PREFIX "%s", path);
    const char *at = key ? json_str_or(annotations, key, "threshold") : "", *judge;
    struct strbuf kept = STRBUF_INIT;

    for (; *(at += strspn(at, " \t\n")); at += strcspn(at, " \t\n"))
        if (!text_starts(at, "gather=") && !text_starts(at, "max-wait=") &&
            !text_starts(at, "min-samples="))
            strbuf_addf(&kept, "%.*s ", (int)strcspn(at, " \t\n"), at);
    judge = arena_printf(s->arena, "\"%s%s\"", strbuf_str(&kept), words);
    strbuf_release(&kept);
    return judge;
}

static void add_field(struct audit_change *c, const char *path, const char *value)
{
    c->fields[c->field_count++] = (struct changed_field){path, value};
}

static void offer(struct fitting *f, const struct audit_change *c)
{
    if (f->count < f->room)
        f->changes[f->count++] = *c;
}

static void offer_with_thresholds(struct fitting *f, const struct audit_change *c)
{
    struct arena *arena = f->setup->arena;
    const int own = (int)f->spec->analysis.threshold;

    offer(f, c);
    for (int threshold = THRESHOLD_LEAST + 1; c->text && threshold >= THRESHOLD_LEAST;
         threshold--) {
        struct audit_change lower = *c;

        add_field(&lower, "analysis.threshold", arena_printf(arena, "%d", threshold));
        lower.text = arena_printf(arena, "%s, threshold: %d → %d", c->text, own, threshold);
        if (threshold < own)
            offer(f, &lower);
    }
}

static void offer_requests(struct fitting *f, int requests)
{
    struct arena *arena = f->setup->arena;
    const char *words = arena_printf(arena, "gather=%d max-wait=%s", requests,
                                     duration_text(max_wait_ms(f, requests)).text);
    struct audit_change c = {.annotations = ""};

    if (requests == 0 || arena_failed(arena))
        return;
    for (uint32_t i = 0; i < f->spec->analysis.metric_count; i++) {
        const char *path = arena_printf(arena, "judge.%s", f->spec->analysis.metrics[i].name);
        const char *judge = path && f->gathers[i] ? judge_with(f->setup, path, words) : NULL;

        if (judge == NULL || c.annotations == NULL)
            continue;
        add_field(&c, path, judge);
        c.annotations =
            arena_printf(arena, "%s" ANNOTATION_PREFIX "%s: %s\n", c.annotations, path, judge);
    }
    c.text = arena_printf(arena, "wait for %d requests per check", requests);
    offer_with_thresholds(f, &c);
}

/*
 * Mark the metrics that can wait for enough requests (`gather`), and return whether one of them
 * gets too few in the first step. Returns false if a simulated metric cannot wait, because the
 * progress deadline would end the release when its window stays empty.
 */
static bool choose_metrics(struct fitting *f)
{
    struct policy_options options;
    bool lacks_requests = false;

    whatif_choose_metrics(f->spec, &f->setup->metrics, &options);
    for (uint32_t i = 0; i < f->spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &f->spec->analysis.metrics[i];
        const bool is_counted = m->judge_requests || metric_is_success_rate(m) || metric_is_duration(m);
        const double requests =
            canary_rps(f, pace_next_weight(f->spec, 0)) * (double)metric_window_ms(m) / 1000;

        f->gathers[i] = is_counted && m->judge.kind == JUDGE_THRESHOLD;
        if (!f->gathers[i] && options.kinds[i] != POLICY_PASSES)
            return false;
        lacks_requests =
            lacks_requests || (f->gathers[i] && requests > 0 && requests < (double)GATHER_MOST);
    }
    return lacks_requests;
}

size_t changes_that_gather(const struct whatif_setup *s, const struct spec *spec,
                           const struct budget *budget, size_t room,
                           struct audit_change *ret_changes)
{
    struct fitting f = {
        .setup = s, .spec = spec, .budget = budget, .changes = ret_changes, .room = room};
    int units;

    if (whatif_is_for_flagger(&s->source) || !pace_has_weights(spec) ||
        pace_next_weight(spec, 0) <= 0 || spec->analysis.metric_count > POLICY_METRICS_MAX)
        return 0;
    /* The budget's time holds for nine releases in ten. A release window avoids the night. */
    f.rps = hourly_rps(s->plan.model.history, spec->calendar ? 0.4 : 0.1);
    if (!choose_metrics(&f))
        return 0;
    /* More is not always better: a bound may allow no more errors in 90 requests than in 60. */
    units = most_requests(&f) / GATHER_UNIT;
    offer_requests(&f, units * 2 / 3 * GATHER_UNIT);
    offer_requests(&f, units * GATHER_UNIT);
    return arena_failed(s->arena) ? 0 : f.count;
}
