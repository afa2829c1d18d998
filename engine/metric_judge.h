/* engine/metric_judge.h — what the answers about one metric mean. */
#ifndef COALMINE_ENGINE_METRIC_JUDGE_H
#define COALMINE_ENGINE_METRIC_JUDGE_H

#include "engine/judge.h"
#include "engine/metric_check.h"

struct metric_verdict {
    enum verdict verdict;
    enum event_id reason; /* of all verdicts but a pass */
    double x, bound;      /* the numbers of that Event */
    uint8_t gaps;         /* enum check_gap, of VERDICT_WAIT */
    bool is_excused;      /* `value` is out of bounds, and the primary's value excuses it */
    bool is_disaster;
    double value; /* that was judged: with min-samples, the mean of several windows */
};

/* Judge an answer that could be read. `state` keeps the metric's sums; NULL = it has none. */
struct metric_verdict metric_judge(const struct metric_check *c, struct judge_state *state,
                                   const struct answer *a);
/*
 * A short cut for sweeps. Does a value within its bounds, of so many requests, pass whatever else
 * is measured? Then `state` forgets all waits. It is not for checks that count the traffic.
 */
static inline bool metric_passes_at_once(const struct judge_spec *judge, struct judge_state *state,
                                         uint64_t requests)
{
    if (judge_compares(judge) || requests < judge->min_samples)
        return false;
    state->surprise = 0;
    state->canary_requests = state->primary_requests = 0;
    state->value_sum = 0;
    return true;
}
/* The value as it is judged. Flagger cuts a duration to whole milliseconds. */
double metric_judged_value(enum metric_ask query, double value);

/*
 * A check has these gaps, and is the last of `unjudged` ticks without a verdict. Must the users
 * leave a canary that has all of them? A single short window may be empty for a lost scrape.
 */
static inline bool gaps_show_silence(unsigned gaps, int32_t unjudged)
{
    return (gaps & GAP_SILENT_TOO_LONG) || ((gaps & GAP_SILENT) && unjudged >= 2);
}

#endif
