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
    r->waits.since_ms = r->waits.due_until_ms = at_ms;
    r->waits.due = 0;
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

double waits_due(struct run *r, ms_t at_ms, ms_t window_ms)
{
    struct run_waits *w = &r->waits;

    if (r->c->policy->gather_checks == 0 || at_ms - window_ms != w->since_ms)
        return requests_between(r, at_ms - window_ms, at_ms);
    w->due += requests_between(r, w->due_until_ms, at_ms);
    w->due_until_ms = at_ms;
    return w->due;
}

/* Does the check have an end, although a metric waits? Another one may fail, or be unreadable. */
static bool is_decided(const struct policy *p, uint32_t state, uint32_t symbol, unsigned gaps)
{
    const size_t entry = (size_t)state * p->symbol_count + symbol;

    return (gaps & GAP_UNREAD) || p->failing[entry] ||
           p->states[p->next[entry]].end == END_ROLLED_BACK;
}

uint32_t waits_symbol(struct run *r, uint32_t state, const uint8_t *digits, bool gate_closed,
                      ms_t at_ms)
{
    const struct policy *p = r->c->policy;
    uint32_t symbol = policy_symbol(p, digits, gate_closed);

    if (!p->states[state].checks)
        return symbol;
    if (r->gaps != 0 && !is_decided(p, state, symbol, r->gaps)) {
        if (r->gaps == GAP_GATHERING)
            return ++r->waits.gathered < p->gather_checks ? p->stay_symbol : p->give_up_symbol;
        if (!gaps_show_silence(r->gaps, ++r->waits.unjudged))
            return memchr(digits, DIGIT_FEW, p->metric_count) ? symbol : p->stay_symbol;
        symbol = p->silent_symbol;
    }
    if (r->gaps & GAP_UNREAD)
        return symbol;
    r->waits.gathered = r->waits.unjudged = 0;
    if (p->gather_checks > 0 && !r->waits.is_scarce)
        begin_gathering(r, at_ms);
    return symbol;
}
