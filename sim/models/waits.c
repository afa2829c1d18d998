/*
 * Checks that wait for requests, in the runs of a what-if. How long they have waited is kept in the
 * run: in the table, it would multiply the states by the limit.
 */
#include <string.h>

#include "sim/models/internal.h"

static void total_at(const struct run *r, const uint64_t *sums, ms_t at_ms, uint64_t *ret_columns)
{
    const struct whatif_case *c = r->c;
    const uint32_t columns = c->bucket_count + 1;

    memcpy(ret_columns, &sums[(uint64_t)(at_ms / c->unit_ms) % c->ring * columns],
           columns * sizeof *sums);
}

static void begin_gathering(struct run *r, ms_t at_ms)
{
    r->waits.since_ms = at_ms;
    total_at(r, r->sums, at_ms, r->waits.before[0]);
    if (r->old_sums)
        total_at(r, r->old_sums, at_ms, r->waits.before[1]);
}

void waits_follow(struct run *r, uint32_t state, ms_t at_ms)
{
    const struct policy_state *was = &r->c->policy->states[r->waits.state];
    const struct policy_state *is = &r->c->policy->states[state];

    if (is->weight != was->weight || is->mirrored != was->mirrored ||
        is->iterations != was->iterations || is->failed_checks != was->failed_checks)
        begin_gathering(r, at_ms);
    r->waits.state = state;
}

uint64_t waits_add_side(const struct run *r, bool primary, ms_t at_ms, struct cell *counts)
{
    const uint64_t *before = r->waits.before[primary];
    uint64_t n = 0, now[COLUMNS];

    total_at(r, primary ? r->old_sums : r->sums, at_ms, now);
    counts->failed += now[0] - before[0];
    for (uint32_t b = 0; b < r->c->bucket_count; b++) {
        counts->bucket[b] += now[b + 1] - before[b + 1];
        n += now[b + 1] - before[b + 1];
    }
    return n;
}

uint64_t waits_gathered(const struct run *r, const struct policy_metric *m, ms_t at_ms,
                        struct cell *ret_counts)
{
    uint64_t n;

    *ret_counts = (struct cell){0};
    n = waits_add_side(r, false, at_ms, ret_counts);
    return m->diluted ? n + waits_add_side(r, true, at_ms, ret_counts) : n;
}

/* What the whole service gets in that time: as recorded, or else on average. */
static double requests_between(const struct run *r, ms_t from_ms, ms_t to_ms)
{
    const struct whatif_case *c = r->c;
    const struct history *h = c->model.history;
    double requests = 0;

    if (c->stationary)
        return c->model.rps * (double)(to_ms - from_ms) / 1000;
    for (ms_t at_ms = from_ms > 0 ? from_ms : 0; at_ms < to_ms; at_ms += c->unit_ms) {
        uint32_t recorded;

        if (h == NULL) {
            requests += run_rate(r, at_ms) * (double)c->unit_ms / 1000;
            continue;
        }
        recorded =
            history_column(h, HISTORY_REQUESTS)[(r->start_ms + at_ms) / h->step_ms % h->count];
        if (recorded != HISTORY_GAP)
            requests += recorded * (double)c->unit_ms / (double)h->step_ms;
    }
    return requests;
}

enum check_digit waits_judge_empty(struct run *r, uint32_t metric, const struct policy_state *state,
                                   ms_t at_ms)
{
    const struct policy *p = r->c->policy;
    const struct policy_metric *m = &p->metrics[metric];
    const bool gathers = judge_gathers(&m->spec->judge);
    const ms_t window_ms = gathers ? at_ms - r->waits.since_ms : m->window_ms;
    const struct audience audience = {state->weight, state->watching, window_ms};
    struct answer empty = {.outcome = OUTCOME_NO_VALUE};
    double requests;
    enum silence silence;
    bool is_quiet;

    if (!m->counts_primary || state->weight <= 0 || window_ms <= 0)
        return DIGIT_NONE;
    /* A window that is too short for two scrapes is empty at any traffic. */
    if (!gathers && r->c->model.history && m->window_ms < 2 * r->c->model.history->scrape_ms)
        return DIGIT_NONE;
    requests = requests_between(r, at_ms - window_ms, at_ms);
    empty.primary_requests = (uint64_t)((1 - run_share(r->c, state->weight)) * requests + 0.5);
    empty.traffic_per_hour = evidence_traffic(requests, window_ms);
    silence = evidence_of_silence(&r->judges[metric], p->spec, m->spec, audience, &empty);
    is_quiet = state->weight < WEIGHT_TOTAL && empty.primary_requests == 0;
    if (silence != SILENCE_BY_CHANCE && !is_quiet)
        return DIGIT_NONE;
    return gathers ? DIGIT_GATHERS : DIGIT_NOT_DUE;
}

enum check_digit waits_add_window(struct run *r, uint32_t metric, uint64_t n, uint64_t failed)
{
    const struct policy *p = r->c->policy;
    const struct policy_metric *m = &p->metrics[metric];
    struct answer all = {.canary_requests = n};
    bool outside;

    all.value = metric_of_counts(r->c, metric, n, failed, r->seen.counts.bucket);
    judge_add_window(&r->judges[metric], p->spec, m->spec, &all);
    outside = (r->c->model.latency || !metric_is_latency(m)) &&
              metric_out_of_bounds(&m->bounds, all.value);
    if (all.canary_requests < m->spec->judge.min_samples &&
        !(outside && judge_is_certain(&m->spec->judge, &all)))
        return DIGIT_FEW;
    judge_forget_windows(&r->judges[metric]);
    return outside ? DIGIT_OUT : DIGIT_IN;
}

/* Does the check have an end, although a metric waits? Another one may fail, or be unreadable. */
static bool is_decided(const struct policy *p, uint32_t state, uint32_t symbol, bool unread)
{
    const size_t entry = (size_t)state * p->symbol_count + symbol;

    return unread || p->failing[entry] || p->states[p->next[entry]].end == END_ROLLED_BACK;
}

uint32_t waits_symbol(struct run *r, uint32_t state, uint8_t *digits, bool gate_closed, ms_t at_ms)
{
    const struct policy *p = r->c->policy;
    bool gathers = false, not_due = false, few = false, unread = false;
    uint32_t symbol;

    for (uint32_t i = 0; i < p->metric_count; i++) {
        if (!p->metrics[i].spec->observe_only) {
            gathers = gathers || digits[i] == DIGIT_GATHERS;
            not_due = not_due || digits[i] == DIGIT_NOT_DUE;
            few = few || digits[i] == DIGIT_FEW;
            unread = unread || digits[i] == DIGIT_ERROR;
        }
        if (digits[i] == DIGIT_GATHERS || digits[i] == DIGIT_NOT_DUE)
            digits[i] = DIGIT_IN;
    }
    symbol = policy_symbol(p, digits, gate_closed);
    if (!p->states[state].checks)
        return symbol;
    if ((gathers || not_due || few) && !is_decided(p, state, symbol, unread)) {
        if (!not_due && !few)
            return ++r->waits.gathered < p->gather_checks ? p->stay_symbol : p->give_up_symbol;
        r->waits.unjudged++;
        return few ? symbol : p->stay_symbol;
    }
    if (unread)
        return symbol;
    r->waits.gathered = r->waits.unjudged = 0;
    if (p->gather_checks > 0 && !r->waits.is_scarce)
        begin_gathering(r, at_ms);
    return symbol;
}
