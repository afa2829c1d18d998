/* Judges that compare the canary with the primary, in the runs of a what-if. */
#include <string.h>

#include "engine/pace.h"
#include "sim/models/internal.h"

/* What the primary served in the window that ends at at_ms: drawn by itself, since checks of these
 * judges do not share windows. */
struct served {
    uint64_t n, failed, buckets[MODEL_BUCKETS];
};

uint64_t run_draw_primary(const struct run *r, struct rng *rng, ms_t from_ms, ms_t length_ms,
                          int32_t weight, uint64_t *ret_buckets)
{
    const struct whatif_model *m = &r->c->model;
    double share = run_share_now(r, weight), rate = run_rate(r, from_ms), errors;
    uint64_t n, failed;

    rate *= run_slot(r, m->burst_ppm, m->burst_slot_ms, from_ms, 0, m->burst_factor, 1);
    errors = run_slot(r, m->blip_ppm, m->blip_slot_ms, from_ms, 1, m->blip_errors, 0);
    errors = m->old_errors > errors || m->blip_spares_primary ? m->old_errors : errors;
    n = stat_poisson(rng, rate * (1 - share) * (double)length_ms / 1000);
    failed = stat_binomial(rng, n, errors);
    run_spread(rng, r->c, r->c->old_shares, n, ret_buckets);
    return failed;
}

static void draw_primary(const struct run *r, uint32_t metric, ms_t at_ms, uint32_t place,
                         int32_t weight, struct served *out)
{
    ms_t window = r->c->policy->metrics[metric].window_ms;
    struct rng rng = rng_init(r->seed, r->number, STREAM_PRIMARY + metric);

    if (r->c->model.history) {
        out->n = run_look_back(r, r->old_sums, at_ms, window, &out->failed, out->buckets);
        return;
    }
    rng.next = (uint64_t)place << 20;
    out->failed = run_draw_primary(r, &rng, at_ms - window, window, weight, out->buckets);
    out->n = 0;
    for (uint32_t b = 0; b < r->c->bucket_count; b++)
        out->n += out->buckets[b];
}

static void add_sample(double *samples, uint32_t count, double value)
{
    if (count == SAMPLES_MAX)
        memmove(samples, samples + 1, (SAMPLES_MAX - 1) * sizeof *samples);
    samples[count < SAMPLES_MAX ? count : SAMPLES_MAX - 1] = value;
}

/* A value of each side for each window of the interval; those without requests have none. */
static void add_samples(struct run *r, uint32_t metric, ms_t at_ms, uint32_t tick, int32_t weight)
{
    const struct whatif_case *c = r->c;
    ms_t window = c->policy->metrics[metric].window_ms;
    uint32_t windows = (uint32_t)(c->policy->spec->analysis.interval_ms / window);
    struct samples *s = &r->samples[metric];

    for (uint32_t k = 0; k < windows; k++) {
        ms_t end_ms = at_ms - (ms_t)(windows - 1 - k) * window;
        struct served primary;
        uint64_t buckets[MODEL_BUCKETS], failed;
        uint64_t n = run_look_back(r, r->sums, end_ms, window, &failed, buckets);

        draw_primary(r, metric, end_ms, tick * windows + k, weight, &primary);
        if (n == 0 || primary.n == 0)
            continue;
        add_sample(s->canary, s->count, metric_of_counts(c, metric, n, failed, buckets));
        add_sample(s->primary, s->count,
                   metric_of_counts(c, metric, primary.n, primary.failed, primary.buckets));
        s->count += s->count < SAMPLES_MAX;
    }
}

enum check_digit run_judge(struct run *r, uint32_t metric, ms_t at_ms, uint32_t tick,
                           int32_t weight, uint64_t n, uint64_t failed)
{
    const struct policy_metric *m = &r->c->policy->metrics[metric];
    const struct judge_spec *judge = &m->spec->judge;
    struct answer a = {.outcome = OUTCOME_OK, .canary_requests = n, .canary_errors = failed};
    struct served primary;
    bool outside;

    a.value = metric_of_counts(r->c, metric, n, failed, r->seen.counts.bucket);
    outside =
        (r->c->model.latency || !metric_is_latency(m)) && metric_out_of_bounds(&m->bounds, a.value);
    if (judge->kind == JUDGE_ANYTIME) {
        draw_primary(r, metric, at_ms, tick, weight, &primary);
        a.primary_requests = primary.n;
        a.primary_errors = primary.failed;
    } else {
        add_samples(r, metric, at_ms, tick, weight);
        a.canary_samples = r->samples[metric].canary;
        a.primary_samples = r->samples[metric].primary;
        a.canary_sample_count = a.primary_sample_count = r->samples[metric].count;
    }
    switch (judge_look(&r->judges[metric], judge, outside, &a)) {
    case VERDICT_FAIL:
        return DIGIT_OUT;
    case VERDICT_WAIT:
        return DIGIT_FEW;
    case VERDICT_PASS:
        break;
    }
    return DIGIT_IN;
}

/* Cell by cell, so that the primary meets the same incidents as the canary. */
static uint64_t primary_in_window(const struct run *r, uint32_t metric, int32_t weight, ms_t at_ms,
                                  struct cell *counts)
{
    const struct whatif_case *c = r->c;
    const struct policy_metric *m = &c->policy->metrics[metric];
    const bool gathers = judge_gathers(&m->spec->judge);
    const ms_t from_ms = gathers ? r->waits.since_ms : at_ms - m->window_ms;
    struct rng rng = rng_init(r->seed, r->number, STREAM_PRIMARY + metric);
    uint64_t n = 0, buckets[MODEL_BUCKETS];

    if (c->model.history && gathers)
        return waits_add_side(r, true, at_ms, counts);
    if (c->model.history)
        return run_look_back(r, r->old_sums, at_ms, m->window_ms, &counts->failed, counts->bucket);
    for (ms_t cell_ms = from_ms > 0 ? from_ms : 0; cell_ms < at_ms; cell_ms += c->unit_ms) {
        rng.next = (uint64_t)(cell_ms / c->unit_ms) << 20;
        counts->failed += run_draw_primary(r, &rng, cell_ms, c->unit_ms, weight, buckets);
        for (uint32_t b = 0; b < c->bucket_count; b++) {
            counts->bucket[b] += buckets[b];
            n += buckets[b];
        }
    }
    return n;
}

enum check_digit run_weigh_failure(struct run *r, uint32_t metric, const struct policy_state *state,
                                   ms_t at_ms, enum check_digit digit)
{
    const struct policy *p = r->c->policy;
    const struct metric_spec *m = p->metrics[metric].spec;
    const enum check_digit waits = judge_gathers(&m->judge) ? DIGIT_GATHERS : DIGIT_NOT_DUE;
    struct answer a = {.outcome = OUTCOME_OK, .canary_requests = r->seen.n};
    struct cell old = {0};
    uint64_t n;

    a.value =
        metric_of_counts(r->c, metric, r->seen.n, r->seen.counts.failed, r->seen.counts.bucket);
    if (!evidence_needs_primary(m, &a) || p->metrics[metric].diluted)
        return digit;
    if (pace_gives_all_users(p->spec, state->weight, state->watching))
        return m->judge.excused_by_primary ? waits : digit;
    n = primary_in_window(r, metric, state->weight, at_ms, &old);
    if (n == 0)
        return digit;
    a.has_primary_value = true;
    a.primary_value = metric_of_counts(r->c, metric, n, old.failed, old.bucket);
    if (evidence_is_disaster(m, &a))
        r->is_disaster = true;
    if (!m->judge.excused_by_primary || !evidence_is_shared(m, &a))
        return digit;
    return r->seen.n >= m->judge.min_samples ? DIGIT_IN : waits;
}
