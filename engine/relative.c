#include "engine/relative.h"

#include "engine/num.h"
#include "engine/pace.h"

double relative_limit_beside(double primary_ms)
{
    const double times = RELATIVE_FACTOR * primary_ms, plus = primary_ms + RELATIVE_MARGIN_MS;
    const double limit = times > plus ? times : plus;

    /* Events print the limit with all its digits. */
    return limit < 1e12 ? (double)(int64_t)(limit * 100 + 0.5) / 100 : limit;
}

bool relative_limit(const struct answer *a, double *ret_limit_ms)
{
    if (!a->has_primary_value || a->primary_is_broken || a->canary_requests < RELATIVE_REQUESTS)
        return false;
    *ret_limit_ms = relative_limit_beside(a->primary_value);
    return true;
}

struct threshold_range relative_bounds_of(const struct metric_spec *m, const struct answer *a)
{
    struct threshold_range b;

    metric_bounds(m, &b);
    if (m->judge.is_relative)
        b.has_max = relative_limit(a, &b.max);
    return b;
}

/* A version that is being reverted may have been quick because it was broken. */
bool relative_compares(const struct metric_check *c)
{
    return !c->is_revert && !c->audience.watching &&
           !pace_gives_all_users(c->spec, c->weight, c->audience.watching);
}

bool relative_consults(const struct metric_spec *m)
{
    return m->series && (metric_is_success_rate(m) || m->is_refusal_rate) && !m->observe_only &&
           (m->has_range || m->threshold > 0);
}

/* Errors and refusals are often quick, so a primary with too many is no measure for its fix. */
static bool measure_primary_health(const struct spec *spec, const struct metric_reader *reader,
                                   void *self, struct answer *a)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count && !a->primary_is_broken; i++) {
        const struct metric_spec *other = &spec->analysis.metrics[i];
        enum read_result got;
        double value = 0;

        if (!relative_consults(other))
            continue;
        got = reader->primary_value_of(self, i, &value);
        if (got == READ_FAILED || got == READ_REFUSED)
            return false;
        a->primary_is_broken = got == READ_VALUE && evidence_is_outside(other, value);
    }
    return true;
}

bool relative_measure(const struct metric_check *c, ms_t window_ms,
                      const struct metric_reader *reader, void *self, struct answer *a)
{
    struct request_count count = {0};
    enum read_result got;
    double primary_ms = 0;

    if (c->metric->judge.is_relative)
        a->has_primary_value = false;
    if (!relative_may_fail(c->metric, a->value) || !relative_compares(c))
        return true;
    if (a->canary_requests == 0) {
        if (!reader->count(self, OF_CANARY, window_ms, false, &count))
            return false;
        a->canary_requests = count.requests;
    }
    if (a->canary_requests < RELATIVE_REQUESTS)
        return true;
    got = reader->primary_value(self, &primary_ms);
    if (got != READ_VALUE || !num_is_finite(primary_ms))
        return got == READ_VALUE || got == READ_NOTHING;
    a->has_primary_value = true;
    a->primary_value = primary_ms;
    return a->value <= relative_limit_beside(primary_ms) ||
           measure_primary_health(c->spec, reader, self, a);
}
