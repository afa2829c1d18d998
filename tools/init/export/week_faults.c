#include "tools/init/export/week_faults.h"

#include <math.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/init/export/week_rows.h"
#include "tools/init/series/pod_spans.h"
#include "tools/whatif/own_faults.h"

/* ---- the deploys ---- */

/* Return the label in which the series of `selector` name the application's pods, or NULL. */
static const char *ask_pod_label(struct init_search *s, const char *selector)
{
    static const char *const labels[] = {"pod",          LIBRARY_POD, "k8s_pod_name",
                                         "exported_pod", "pod_name",  "k8s.pod.name"};

    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++) {
        const char *query = pod_spans_query(s->app->all->arena, selector, RECURRENCE_SLOT_MS / 1000,
                                            labels[i], s->app->deployment->name);
        const cJSON *all = search_ask(s, query, "");

        for (const cJSON *one = all ? all->child : nullptr; one; one = one->next)
            if (pod_spans_prefix_of(one))
                return labels[i];
    }
    return nullptr;
}

/* Add the minutes in which one series of pod_spans_query() has a value. */
static void add_spans(struct pod_spans *spans, const cJSON *series, const char *target)
{
    const char *prefix = pod_spans_prefix_of(series);
    const cJSON *values = prefix ? json_get(series, "values") : nullptr;

    for (const cJSON *p = values ? values->child : nullptr; p; p = p->next) {
        const double at_s = p->child && cJSON_IsNumber(p->child) ? p->child->valuedouble : 0;
        const ms_t end_ms = at_s > 0 && at_s < 1e12 ? (ms_t)(1000 * at_s) : 0;
        const struct pod_span seen = {.replica_set = prefix,
                                      .from_ms = end_ms - MINUTE_MS,
                                      .until_ms = end_ms,
                                      .of_primary = pod_spans_is_primary(prefix, target)};

        if (end_ms > 0)
            (void)or_abort(pod_spans_add(spans, seen) ? spans : nullptr);
    }
}

/* Query the deploys of the week, as `audit` lists them. The result is in `arena`. */
static struct deploy_times ask_deploys(struct init_search *s, struct arena *arena,
                                       const struct requests *r, const struct measured_week *w)
{
    const char *target = s->app->deployment->name;
    const char *selector = prometheus_selector(arena, r->counter, "", search_trial_of(r).matchers);
    const char *label = ask_pod_label(s, or_default(selector, ""));
    const struct metric_range minutes = {measured_week_time(w, 1), w->slots.end_ms, MINUTE_MS};
    const cJSON *answer =
        label ? search_try_range(s, arena, pod_spans_query(arena, selector, 60, label, target),
                                 &minutes)
              : nullptr;
    struct deploy_times deploys = {};
    struct pod_spans seen = {}, joined;

    for (const cJSON *series = answer ? answer->child : nullptr; series; series = series->next)
        add_spans(&seen, series, target);
    joined = pod_spans_join(arena, &seen);
    free(seen.items);
    deploys.items = or_abort(arena_alloc(arena, (joined.count + 1) * sizeof *deploys.items));
    for (size_t i = 0; i < joined.count; i++)
        if (pod_spans_is_deploy(&joined, &joined.items[i]))
            deploys.items[deploys.count++] =
                (struct deploy_time){joined.items[i].from_ms, joined.items[i].until_ms};
    return deploys;
}

/* ---- the week as a history, and back ---- */

static uint32_t count_of(double requests)
{
    return requests > 0 ? (uint32_t)fmin(requests + 0.5, HISTORY_GAP - 1) : 0;
}

static void fill_slot(const struct history *h, const struct measured_week *w, size_t slot)
{
    const struct week_traffic t =
        week_traffic_of(w, slot * SLOT_MINUTES, (slot + 1) * SLOT_MINUTES);
    struct measured_latency latency;

    history_column(h, HISTORY_REQUESTS)[slot] = t.minutes > 0 ? count_of(t.requests) : HISTORY_GAP;
    history_column(h, HISTORY_FAILED)[slot] = count_of(t.failed);
    measured_week_latency(w, &slot, 1, &latency);
    if (h->bound_count > 0 ? !latency.has_shares : latency.mean_ms <= 0)
        return;
    history_column(h, HISTORY_TIMED)[slot] = count_of(t.requests);
    for (uint32_t b = 0; b < h->bound_count; b++)
        history_column(h, HISTORY_SLOWER + b)[slot] =
            count_of(t.requests * (1 - latency.shares[b]));
    if (latency.mean_ms > 0)
        history_set_mean(h, (uint32_t)slot, latency.mean_ms);
}

/* Return the week in slots of five minutes, because its latency is known no more exactly. */
static struct history history_of(const struct measured_week *w)
{
    struct history h = {.start_ms = measured_week_time(w, 0),
                        .step_ms = RECURRENCE_SLOT_MS,
                        .count = WEEK_SLOTS,
                        .bound_count = (uint32_t)w->bound_count,
                        .has_means = true};

    for (uint32_t b = 0; b < h.bound_count; b++)
        h.bounds_ms[b] = w->buckets[b].ms;
    (void)or_abort(history_allocate(&h) == 0 ? &h : nullptr);
    for (size_t slot = 0; slot < WEEK_SLOTS; slot++)
        fill_slot(&h, w, slot);
    return h;
}

/* Give a slot of the week the values in which `rest` differs from `recorded`. */
static void take_changes(struct measured_week *w, const struct history *recorded,
                         const struct history *rest, uint32_t slot)
{
    const double requests = history_column(rest, HISTORY_REQUESTS)[slot];
    const uint32_t failed = history_column(rest, HISTORY_FAILED)[slot];
    const double timed = history_column(rest, HISTORY_TIMED)[slot];
    bool has_other_latency = false;

    if (failed != history_column(recorded, HISTORY_FAILED)[slot])
        for (size_t i = 0; i < SLOT_MINUTES; i++)
            w->errors[(size_t)slot * SLOT_MINUTES + i] = failed / fmax(requests, 1);
    for (uint32_t c = HISTORY_SLOWER; c < history_column_count(rest); c++)
        has_other_latency |= history_column(rest, c)[slot] != history_column(recorded, c)[slot];
    if (!has_other_latency || timed <= 0)
        return;
    for (uint32_t b = 0; b < rest->bound_count; b++)
        w->buckets[b].counts[slot] = w->buckets[w->bound_count].counts[slot] *
                                     (1 - history_column(rest, HISTORY_SLOWER + b)[slot] / timed);
    if (w->timed[slot] > 0)
        w->total_ms[slot] = w->timed[slot] * history_mean_ms(rest, slot, slot + 1);
}

void week_faults_remove(const struct init_search *s, const struct requests *r,
                        struct measured_week *w)
{
    struct arena *scratch = or_abort(arena_new(0));
    struct init_search optional = *s;
    const struct deploy_times deploys = ask_deploys(&optional, scratch, r, w);
    struct history recorded = history_of(w), rest = history_of(w);

    w->bad_versions = own_faults_remove(&recorded, &deploys, &rest);
    for (uint32_t slot = 0; slot < WEEK_SLOTS; slot++)
        take_changes(w, &recorded, &rest, slot);
    history_release(&recorded);
    history_release(&rest);
    arena_free(scratch);
}
