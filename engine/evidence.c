#include "engine/evidence.h"

#include "engine/judge.h"

#define ROUNDING 1e-6 /* a percentage gives a count back only nearly */

/* ---- a value out of bounds ---- */

bool evidence_is_outside(const struct metric_spec *m, double value)
{
    struct threshold_range b;

    metric_bounds(m, &b);
    return (b.has_min && value < b.min) || (b.has_max && value > b.max);
}

bool evidence_suffices(const struct metric_spec *m, const struct answer *a)
{
    const struct judge_spec *judge = &m->judge;

    if (a->outcome != OUTCOME_OK || !judge_uses_bounds(judge) || judge->excused_by_primary)
        return false;
    return evidence_is_outside(m, a->value) &&
           (a->canary_requests >= judge->min_samples || judge_is_certain(judge, a));
}

double evidence_disaster_percent(const struct judge_spec *judge)
{
    const double percent = judge->disaster * (100 - judge->bound);

    return percent < 100 ? percent : 100;
}

static bool has_errors_of_disaster(const struct metric_spec *m, const struct answer *a)
{
    const double percent = 100 - a->value + ROUNDING;

    return m->judge.disaster > 0 && m->judge.has_bound && evidence_suffices(m, a) &&
           percent >= evidence_disaster_percent(&m->judge) &&
           (double)a->canary_requests * percent / 100 >= DISASTER_ERRORS_MIN;
}

bool evidence_needs_primary(const struct metric_spec *m, const struct answer *a)
{
    const bool may_add_windows_up = m->judge.min_samples > 0 && !judge_gathers(&m->judge);

    if (!m->judge.excused_by_primary)
        return has_errors_of_disaster(m, a);
    return a->outcome == OUTCOME_OK && (may_add_windows_up || evidence_is_outside(m, a->value));
}

bool evidence_is_shared(const struct metric_spec *m, const struct answer *a)
{
    return a->has_primary_value && evidence_is_outside(m, a->primary_value);
}

bool evidence_is_disaster(const struct metric_spec *m, const struct answer *a)
{
    return has_errors_of_disaster(m, a) && a->has_primary_value && !evidence_is_shared(m, a);
}

bool evidence_may_be_certain(const struct metric_spec *m, const struct answer *a)
{
    const struct judge_spec *judge = &m->judge;

    return a->outcome == OUTCOME_OK && judge_gathers(judge) && judge->has_bound &&
           !judge->low_is_bad && a->value > judge->bound && a->canary_requests < judge->min_samples;
}

double evidence_best_quantile(const struct judge_spec *judge, double quantile, uint64_t requests)
{
    /* Half a request more, so that no rounding fails a check with just the allowed number. */
    const double may_be_slow = (1 - quantile) * (double)judge->min_samples + 0.5;

    if (quantile <= 0 || quantile > 1 || (double)requests <= may_be_slow)
        return 0;
    return 1 - may_be_slow / (double)requests;
}
