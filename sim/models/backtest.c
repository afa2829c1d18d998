/* Runs on a history: when they start, and which of the recorded requests the canary gets. */
#include <errno.h>
#include <stdlib.h>

#include "engine/calendar.h"
#include "engine/pace.h"
#include "sim/models/internal.h"

#define GOLDEN UINT32_C(2654435769) /* 2^32 over the golden ratio */
#define USUAL_STRIDE 13             /* so few slots tell what is usual */
#define RECENT_SLOTS 5              /* of an incident: a load test looks back so far ... */
#define RECENT_REQUESTS 1000        /* ... or until it has so many recorded requests */
#define TIMED_REQUESTS 30           /* so many in a slot tell its latency */

/* ---- made ready once ---- */

/* Mark more bounds, evenly spaced, until a run has as many as it can keep apart. */
static void spread_bounds(uint32_t bound_count, bool *wanted)
{
    uint32_t others = 0, room;

    for (uint32_t b = 0; b < bound_count; b++)
        others += !wanted[b];
    room = MODEL_BUCKETS - 1 - (bound_count - others);
    for (uint32_t b = 0, due = 0; b < bound_count; b++) {
        due += wanted[b] ? 0 : room;
        if (due >= others) {
            wanted[b] = true;
            due -= others;
        }
    }
}

/*
 * Whether a quantile is above a bound depends only on the bucket that holds the bound, so the other
 * buckets are merged. Judges that compare values need more of them, and a mean needs all. If a
 * run cannot hold all, those metrics get a coarser histogram of the same range.
 */
static void choose_bounds(struct whatif_case *c)
{
    const struct history *h = c->model.history;
    const struct policy *p = c->policy;
    bool wanted[HISTORY_BOUNDS_MAX] = {false}, is_coarser = false;

    for (uint32_t i = 0; i < p->metric_count; i++) {
        const struct policy_metric *m = &p->metrics[i];
        uint32_t reach = m->judged || m->bounds.has_min ? MODEL_BUCKETS / 2 - 1 : 1, above = 0;

        reach = policy_is_mean(m->quantile) ? HISTORY_BOUNDS_MAX : reach;
        if (metric_is_latency(m) && reach > 1 && h->bound_count >= MODEL_BUCKETS) {
            is_coarser = true;
            reach = 1;
        }
        while (above < h->bound_count && h->bounds_ms[above] <= metric_bound_ms(m))
            above++;
        for (uint32_t b = 0; metric_is_latency(m) && b < h->bound_count; b++)
            wanted[b] = wanted[b] || (b + reach >= above && b < above + reach);
        /* A duration is cut to whole milliseconds, so a bound of 447.4 does not exceed 447. */
        while (above < h->bound_count && h->bounds_ms[above] < metric_bound_ms(m) + 1)
            above++;
        if (metric_is_latency(m) && above < h->bound_count)
            wanted[above] = true;
    }
    if (is_coarser)
        spread_bounds(h->bound_count, wanted);
    c->bucket_count = 1;
    for (uint32_t b = 0; b < h->bound_count && c->bucket_count < MODEL_BUCKETS; b++)
        if (wanted[b])
            c->bounds[c->bucket_count++ - 1] = h->bounds_ms[b];
    for (uint32_t b = 0; b < c->bucket_count; b++)
        c->means[b] = history_middle_ms(c->bounds, c->bucket_count - 1, b);
}

/* The share of a slot's requests that have failed (mark 0), or were slower than bound mark - 1. */
static double share_of(const struct whatif_case *c, const struct history *h, uint32_t slot,
                       uint32_t mark, double slowdown)
{
    uint32_t n = history_column(h, HISTORY_REQUESTS)[slot];

    if (n == 0 || n == HISTORY_GAP)
        return 0;
    if (mark == 0)
        return (double)history_column(h, HISTORY_FAILED)[slot] / n;
    return history_slower(h, slot, c->bounds[mark - 1] / slowdown);
}

/* The record that tells how the new version answers. */
static const struct history *answers_of(const struct whatif_case *c)
{
    return c->model.incident ? c->model.incident : c->model.history;
}

/* More than chance explains: three standard deviations and one request. */
static bool is_unusual(double share, double n, double usual)
{
    return share * n > usual * n + 3 * stat_sqrt(usual * n) + 1;
}

/* The share in ordinary slots: the mean of all, then the mean of those that fit it. */
static double usual_share(const struct whatif_case *c, uint32_t mark)
{
    const struct history *h = answers_of(c);
    double usual = 1;

    for (int round = 0; round < 2; round++) {
        double hits = 0, all = 0;

        for (uint32_t slot = 0; slot<h->count; slot += h->count> 1000 ? USUAL_STRIDE : 1) {
            uint32_t n = history_column(h, HISTORY_REQUESTS)[slot];
            double share = share_of(c, h, slot, mark, c->model.slowdown);

            if (n != HISTORY_GAP && !is_unusual(share, n, usual)) {
                hits += share * n;
                all += n;
            }
        }
        usual = all > 0 ? hits / all : 0;
    }
    return usual;
}

/* A release may start where its window lets it, and where data lasts if no check waits. */
static void list_starts(struct whatif_case *c)
{
    const struct history *h = c->model.history;
    const struct spec *spec = c->policy->spec;
    const uint32_t *requests = history_column(h, HISTORY_REQUESTS);
    ms_t release_ms = pace_release_ms(spec), opens_ms = 0, last_ms = spec->calendar ? -1 : MS_NEVER;
    ms_t needed = (release_ms + spec->analysis.threshold * spec->analysis.interval_ms) / h->step_ms;
    uint32_t gap = 0; /* the next slot without data */

    if (!c->starts) {
        c->start_count = h->count > needed ? h->count - (uint32_t)needed : 0;
        return;
    }
    for (uint32_t slot = 0; slot < h->count && opens_ms != MS_NEVER; slot++) {
        ms_t at_ms = h->start_ms + slot * h->step_ms;

        while (gap < slot || (gap < h->count && requests[gap] != HISTORY_GAP))
            gap++;
        if (at_ms > last_ms) {
            opens_ms = calendar_next_start(spec->calendar, at_ms, release_ms);
            last_ms = opens_ms == MS_NEVER ? MS_NEVER : calendar_closes(spec->calendar, opens_ms);
            last_ms -= last_ms == MS_NEVER ? 0 : release_ms;
        }
        if (at_ms >= opens_ms && gap - slot > needed)
            c->starts[c->start_count++] = slot;
    }
}

static bool has_gaps(const struct history *h)
{
    const uint32_t *requests = history_column(h, HISTORY_REQUESTS);

    for (uint32_t slot = 0; slot < h->count; slot++)
        if (requests[slot] == HISTORY_GAP)
            return true;
    return false;
}

/* List the slots with data, and make room for the starts. Returns 0 or -ENOMEM. */
static int list_filled(struct whatif_case *c)
{
    const struct history *h = c->model.history;
    const uint32_t *requests = history_column(h, HISTORY_REQUESTS), slots = h->count;
    uint32_t count = 0;

    c->filled_count = slots;
    if (!c->policy->spec->calendar && !has_gaps(h)) /* the usual case needs no lists */
        return 0;
    c->starts = malloc(3 * ((size_t)slots + 1) * sizeof *c->starts);
    if (!c->starts)
        return -ENOMEM;
    c->filled = c->starts + slots + 1;
    c->filled_before = c->filled + slots + 1;
    for (uint32_t slot = 0; slot < slots; slot++) {
        c->filled_before[slot] = count;
        if (requests[slot] != HISTORY_GAP)
            c->filled[count++] = slot;
    }
    c->filled_count = count;
    return 0;
}

static bool reads_recorded_means(const struct whatif_case *c)
{
    for (uint32_t i = 0; c->model.latency && i < c->policy->metric_count; i++)
        if (metric_is_latency(&c->policy->metrics[i]) &&
            policy_is_mean(c->policy->metrics[i].quantile))
            return c->model.history->has_means;
    return false;
}

int backtest_prepare(struct whatif_case *c)
{
    if (list_filled(c) != 0)
        return -ENOMEM;
    c->model.latency =
        c->model.history->bound_count > 0 &&
        (!c->model.history->latency_is_assumed || c->model.slowdown != 1 || c->model.incident);
    c->model.latency_counts = false;
    choose_bounds(c);
    c->has_times = reads_recorded_means(c);
    if (c->has_times)
        times_prepare(c, answers_of(c));
    for (uint32_t mark = 0; mark < c->bucket_count; mark++)
        c->usual[mark] = usual_share(c, mark);
    list_starts(c);
    return c->start_count > 0 ? 0 : -ENODATA;
}

/* ---- one run ---- */

/* However many runs are played, their starts lie evenly over the history. */
ms_t backtest_start(const struct run *r)
{
    const struct whatif_case *c = r->c;
    uint32_t place = (r->number + (uint32_t)r->seed * 1000003u) * GOLDEN;
    const uint32_t index = (uint32_t)((uint64_t)place * c->start_count >> 32);

    return (c->starts ? c->starts[index] : index) * c->model.history->step_ms;
}

/*
 * A release that waits for requests may outlast its data. A gap does not mean that no requests
 * came, so the release goes on in the next slot with data, and after the last one in the first.
 */
uint32_t backtest_slot(const struct run *r, ms_t at_ms)
{
    const struct whatif_case *c = r->c;
    const struct history *h = c->model.history;
    const ms_t slot = (r->start_ms + at_ms) / h->step_ms;
    ms_t start;

    if (c->filled_count == h->count)
        return (uint32_t)(slot % h->count);
    start = r->start_ms / h->step_ms;
    return c->filled[(c->filled_before[start % h->count] + slot - start) % c->filled_count];
}

/* The slot of answers_of() for this moment. An incident begins with the first request. */
static uint32_t answers_slot_at(const struct run *r, ms_t at_ms)
{
    const struct history *incident = r->c->model.incident;

    if (!incident)
        return backtest_slot(r, at_ms);
    if (at_ms < r->reached_ms)
        return 0;
    return (uint32_t)((at_ms - r->reached_ms) / incident->step_ms % incident->count);
}

/* `n` requests that end as those of a slot did. `slowdown` moves them to later buckets. */
static void recall(const struct whatif_case *c, uint32_t n, const struct history *h, uint32_t slot,
                   double slowdown, double dice, struct cell *ret)
{
    uint64_t left = n == HISTORY_GAP ? 0 : n;

    if (h == c->model.history)
        ret->failed = left > 0 ? history_column(h, HISTORY_FAILED)[slot] : 0;
    else
        ret->failed = (uint64_t)(share_of(c, h, slot, 0, 1) * (double)left + dice);
    for (uint32_t b = 0; b < c->bucket_count; b++) {
        double share =
            left > 0 && b + 1 < c->bucket_count ? share_of(c, h, slot, b + 1, slowdown) : 0;
        uint64_t slower = share > 0 ? (uint64_t)(share * n + dice) : 0;

        slower = slower < left ? slower : left;
        ret->bucket[b] = left - slower;
        left = slower;
    }
}

/* Keep each request with chance `share`. Failures count as the fastest. Returns how many stay. */
static uint64_t thin(struct rng *rng, uint32_t bucket_count, double share, struct cell *cell)
{
    uint64_t failures = cell->failed, n = 0;

    cell->failed = 0;
    for (uint32_t b = 0; b < bucket_count; b++) {
        uint64_t here = failures < cell->bucket[b] ? failures : cell->bucket[b];
        uint64_t failed = here > 0 ? stat_binomial(rng, here, share) : 0;

        cell->bucket[b] = failed + stat_binomial(rng, cell->bucket[b] - here, share);
        cell->failed += failed;
        failures -= here;
        n += cell->bucket[b];
    }
    return n;
}

/*
 * The share of an ordinary slot. What is usual in an incident includes its later minutes, so the
 * share is at most that of the last few slots.
 */
static double ordinary_share(const struct whatif_case *c, uint32_t slot, uint32_t mark)
{
    const struct history *h = c->model.incident;
    double hits = 0, all = 0;

    for (uint32_t ago = 0; h && ago <= slot && ago < RECENT_SLOTS && all < RECENT_REQUESTS; ago++) {
        const double n = history_column(h, HISTORY_REQUESTS)[slot - ago];

        hits += n * share_of(c, h, slot - ago, mark, c->model.slowdown);
        all += n;
    }
    return hits < c->usual[mark] * all ? hits / all : c->usual[mark];
}

/*
 * A load test is in no record. It fails as the service did, but one failure among a few recorded
 * requests says nothing about thousands, so ordinary slots give it the usual shares.
 */
static uint64_t add_load(const struct whatif_case *c, struct rng *rng, uint32_t slot, double mean,
                         struct cell *cell)
{
    double recorded = history_column(answers_of(c), HISTORY_REQUESTS)[slot], before = 1;
    uint64_t n = stat_poisson(rng, mean), left = n;

    for (uint32_t mark = 0; n > 0 && mark < c->bucket_count; mark++) {
        double share = share_of(c, answers_of(c), slot, mark, c->model.slowdown);
        uint64_t hit;

        share = is_unusual(share, recorded, c->usual[mark]) ? share : ordinary_share(c, slot, mark);
        hit = stat_binomial(rng, left, before > 0 ? share / before : 0);
        if (mark == 0) {
            cell->failed += hit;
            continue;
        }
        cell->bucket[mark - 1] += left - hit;
        left = hit;
        before = share;
    }
    cell->bucket[c->bucket_count - 1] += left;
    return n;
}

/* `cell` has only the requests of this slot so far. */
static void add_times(const struct whatif_case *c, const struct history *h, uint32_t slot,
                      double slowdown, struct cell *cell)
{
    double ms[MODEL_BUCKETS];

    times_of_slot(c, h, slot, slowdown, ms);
    cell->bucket[c->bucket_count] = 0;
    times_add(c, ms, cell->bucket, cell);
}

/* As with its shares, a few recorded requests say little about the times of a load test. */
static uint64_t add_timed_load(const struct whatif_case *c, struct rng *rng, uint32_t slot,
                               double mean, struct cell *cell)
{
    const struct history *h = answers_of(c);
    struct cell load = {0};
    const uint64_t n = add_load(c, rng, slot, mean, &load);
    double ms[MODEL_BUCKETS];

    if (n == 0)
        return 0;
    times_of_slot(c, h, slot, c->model.slowdown, ms);
    times_add(c, history_column(h, HISTORY_TIMED)[slot] < TIMED_REQUESTS ? c->means : ms,
              load.bucket, cell);
    cell->failed += load.failed;
    for (uint32_t b = 0; b < c->bucket_count; b++)
        cell->bucket[b] += load.bucket[b];
    return n;
}

uint64_t backtest_draw(const struct run *r, struct rng *rng, const struct serving *s,
                       struct cell *ret_canary, struct cell *ret_primary)
{
    const struct whatif_case *c = r->c;
    uint32_t slot = backtest_slot(r, s->at_ms), answers_slot = answers_slot_at(r, s->at_ms);
    uint32_t recorded = history_column(c->model.history, HISTORY_REQUESTS)[slot];
    double part = (double)c->unit_ms / (double)c->model.history->step_ms;
    bool has_fractions = c->model.incident || c->model.slowdown > 1 || c->model.slowdown < 1;
    double dice = has_fractions ? rng_unit(rng) : 0.5;
    double reaching = s->share + run_copied(c, s->mirrored, s->share);
    uint64_t n, live;

    recall(c, recorded, answers_of(c), answers_slot, c->model.slowdown, dice, ret_canary);
    n = thin(rng, c->bucket_count, part * reaching, ret_canary);
    live = s->mirrored ? (uint64_t)((double)n * s->share / reaching) : n;
    if (c->has_times)
        add_times(c, answers_of(c), answers_slot, c->model.slowdown, ret_canary);
    n += (c->has_times ? add_timed_load : add_load)(c, rng, answers_slot, s->load, ret_canary);
    ret_canary->failed += stat_binomial(rng, n - ret_canary->failed, s->errors);
    if (ret_primary) {
        recall(c, recorded, c->model.history, slot, 1, 0.5, ret_primary);
        thin(rng, c->bucket_count, part * (1 - s->share), ret_primary);
        if (c->has_times)
            add_times(c, c->model.history, slot, 1, ret_primary);
    }
    return live;
}

/* A rate reaches from the first scrape in its window to the last one, so it misses the rest. */
ms_t backtest_span(const struct run *r, uint32_t tick, ms_t window_ms)
{
    struct rng rng = rng_init(r->seed, r->number, STREAM_SCRAPE);
    ms_t scrape_ms = r->c->model.history->scrape_ms, spans;

    if (scrape_ms <= 0)
        return window_ms;
    rng.next = ((uint64_t)tick << 20) + (1u << 19); /* clear of the draws of backtest_scrape */
    spans = window_ms / scrape_ms - 1;
    if (window_ms % scrape_ms != 0)
        spans += (ms_t)rng_below(&rng, (uint64_t)scrape_ms) < window_ms % scrape_ms;
    return spans > 0 ? spans * scrape_ms : 0;
}

uint64_t backtest_scrape(const struct run *r, uint32_t tick, ms_t span_ms, struct cell *seen)
{
    struct rng rng = rng_init(r->seed, r->number, STREAM_SCRAPE);
    const ms_t unit_ms = r->c->unit_ms, cells_ms = (span_ms + unit_ms - 1) / unit_ms * unit_ms;
    const struct cell whole = *seen;
    uint64_t n;

    rng.next = (uint64_t)tick << 20;
    n = thin(&rng, r->c->bucket_count, span_ms > 0 ? (double)span_ms / (double)cells_ms : 0, seen);
    if (r->c->has_times)
        times_thin(r->c, &whole, seen);
    return n;
}

/* `mark` is that of the metric's bound. */
static bool is_usually_slow(const struct whatif_case *c, const struct policy_metric *m,
                            uint32_t mark)
{
    double mean_ms = c->means[0];

    if (!policy_is_mean(m->quantile))
        return c->usual[mark] > 1 - m->quantile;
    for (uint32_t b = 1; b < c->bucket_count; b++)
        mean_ms += c->usual[b] * (c->means[b] - c->means[b - 1]);
    return mean_ms > metric_bound_ms(m);
}

/* The mean of fewer requests may be high by chance. */
static bool is_slow_minute(const struct history *h, uint32_t slot, double bound_ms)
{
    return history_column(h, HISTORY_TIMED)[slot] >= TIMED_REQUESTS &&
           history_mean_ms(h, slot, slot + 1) > bound_ms;
}

enum whatif_cause backtest_cause(const struct run *r, uint32_t metric, enum check_digit digit,
                                 ms_t at_ms)
{
    const struct whatif_case *c = r->c;
    const struct policy_metric *m = &c->policy->metrics[metric];
    const struct history *h = c->model.history;
    bool latency = metric_is_latency(m);
    uint32_t mark = 0;

    if (digit != DIGIT_OUT && digit != DIGIT_FEW_BAD)
        return case_is_always_empty(c, m) ? FAILED_SHORT_WINDOW : FAILED_WITHOUT_REQUESTS;
    if (m->spec->judge.is_relative) /* both versions have the same slow minutes */
        return FAILED_BY_CHANCE;
    while (latency && mark + 1 < c->bucket_count &&
           (mark == 0 || c->bounds[mark] <= metric_bound_ms(m)))
        mark++;
    if (latency ? is_usually_slow(c, m, mark)
                : metric_out_of_bounds(&m->bounds, metric_of_errors(m->kind, 1, c->usual[0])))
        return latency ? FAILED_ALWAYS_SLOW : FAILED_ALWAYS_ERRORS;
    for (ms_t ago = 1; ago <= m->window_ms && ago <= at_ms; ago += h->step_ms) {
        uint32_t slot = backtest_slot(r, at_ms - ago);

        if (latency && c->has_times && policy_is_mean(m->quantile) &&
            is_slow_minute(h, slot, metric_bound_ms(m)))
            return FAILED_IN_SLOW_MINUTES;
        if (is_unusual(share_of(c, h, slot, mark, 1), history_column(h, HISTORY_REQUESTS)[slot],
                       c->usual[mark]))
            return latency ? FAILED_IN_SLOW_MINUTES : FAILED_IN_ERROR_BURSTS;
    }
    return FAILED_BY_CHANCE;
}
